//! Recall of older lines, for scenes and for searches.

use crate::connection::TimedConnection;
use crate::core::words;
use crate::decode::decode;
use crate::parameter::{array, query};
use crate::row::{conversation_columns, first, message_columns};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::conversations::recall::{
    CANDIDATES_MAX, COMMON_LINES, QueryWord, Reminder, Scale, Volume, distinctive_words,
};
use parlor_model::text::words::world_mark;
use parlor_model::{Conversation, Message, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::recall::{
    BEST_OF, Hits, RECENT_LINES_SEARCHED, Recall, SearchRequest, SearchResult, Sort, best_page,
    newest_page, reminder,
};
use parlor_ports::store::{SceneRecord, SceneRequest};
use sqlx::Error;
use std::collections::HashMap;

/// Maximum number of lines that a search for common words scans, across all its worlds.
const WALK_MAX: i64 = 10_000;
/// Minimum number of lines scanned per world.
const WALK_MIN: i64 = 500;

const WITNESSED_SQL: &str = concat!(
    "SELECT ",
    message_columns!(),
    " FROM (
        SELECT * FROM messages WHERE world = $1 ORDER BY seq DESC LIMIT $2
    ) m
    WHERE $3 = ANY (m.audience) ORDER BY m.seq DESC LIMIT $4"
);

const LATEST_SQL: &str =
    "SELECT coalesce((SELECT seq FROM line_words ORDER BY seq DESC LIMIT 1), 0)";

const CONVERSATIONS_SQL: &str = concat!(
    "SELECT ",
    conversation_columns!(),
    " FROM unnest($1::uuid[]) AS u (id)
    CROSS JOIN LATERAL (SELECT * FROM conversations WHERE id = u.id LIMIT 1) c"
);

#[async_trait]
impl Recall for PostgresStore {
    async fn index_words(&self, limit: u32) -> PortResult<u32> {
        self.with_transaction("can't index words", |mut transaction| async move {
            let indexed = words::index(&mut transaction, limit).await?;
            transaction.commit().await?;
            Ok(indexed)
        })
        .await
    }

    async fn unindexed_since(&self) -> PortResult<Option<DateTime<Utc>>> {
        let find = query!(words::UNINDEXED_SINCE_SQL);
        self.row("can't read the progress of the word index", find, first)
            .await
    }

    async fn search(
        &self,
        question: &SearchRequest,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<SearchResult>> {
        self.with_connection("can't search", |mut connection| async move {
            search(&mut connection, question, after, limit).await
        })
        .await
    }

    async fn remind(&self, reminder: &Reminder) -> PortResult<Vec<Message>> {
        const WHAT: &str = "can't recall earlier lines";
        self.with_connection(WHAT, |mut connection| async move {
            let found = remind(&mut connection, std::slice::from_ref(reminder)).await?;
            Ok(found.into_iter().next().unwrap_or_default())
        })
        .await
    }

    async fn witnessed(&self, world: &Slug, name: &str, limit: u32) -> PortResult<Vec<Message>> {
        let list = query!(WITNESSED_SQL, world, RECENT_LINES_SEARCHED, name, limit);
        self.rows("can't read what somebody witnessed", list, decode)
            .await
    }
}

/// Adds recalled lines to scenes. Makes no query if no scene has a reminder.
pub(crate) async fn recall(
    connection: &mut TimedConnection,
    requests: &[SceneRequest],
    records: &mut [Option<SceneRecord>],
) -> Result<(), Error> {
    let mut record_indexes = Vec::new();
    let mut reminders = Vec::new();
    for (index, (request, record)) in requests.iter().zip(&*records).enumerate() {
        if let Some(reminder) = record.as_ref().and_then(|record| reminder(request, record)) {
            record_indexes.push(index);
            reminders.push(reminder);
        }
    }
    if reminders.is_empty() {
        return Ok(());
    }
    let recalled_lines = remind(connection, &reminders).await?;
    for (index, recalled) in record_indexes.into_iter().zip(recalled_lines) {
        if let Some(Some(record)) = records.get_mut(index) {
            record.recalled = recalled;
        }
    }
    Ok(())
}

/// The recalled lines for each of `reminders`, best first. Uses two queries in total.
async fn remind(
    connection: &mut TimedConnection,
    reminders: &[Reminder],
) -> Result<Vec<Vec<Message>>, Error> {
    let words_by_reminder = query_words(connection, reminders).await?;

    // Each word of each reminder makes one question to the index.
    let mut questions = Vec::new();
    let mut reminder_of_question = Vec::new();
    for (index, (reminder, (words, _))) in reminders.iter().zip(&words_by_reminder).enumerate() {
        questions.extend(words.iter().map(|word| question_of(reminder, &word.word)));
        reminder_of_question.extend(words.iter().map(|_| index));
    }

    let mut hits_by_reminder: Vec<Vec<(Message, Vec<Name>)>> = vec![Vec::new(); reminders.len()];
    if !questions.is_empty() {
        for hit in words::find_rare(connection, &questions, i64::MAX, CANDIDATES_MAX).await? {
            if let Some(index) = reminder_of_question.get(hit.question)
                && let Some(hits) = hits_by_reminder.get_mut(*index)
            {
                hits.push((hit.message, hit.audience));
            }
        }
    }

    Ok(reminders
        .iter()
        .zip(words_by_reminder)
        .zip(hits_by_reminder)
        .map(|((reminder, (words, volume)), hits)| {
            reminder.select_best(&Scale::new(&words, volume, reminder.at), hits)
        })
        .collect())
}

/// The index query for lines that contain `word` and have one of the reminder's marks.
fn question_of(reminder: &Reminder, word: &str) -> String {
    let marks = reminder.index_marks();
    words::all_of(&[vec![word], marks.iter().map(String::as_str).collect()])
}

/// The words of each reminder that are worth searching for.
async fn query_words(
    connection: &mut TimedConnection,
    reminders: &[Reminder],
) -> Result<Vec<(Vec<QueryWord>, Volume)>, Error> {
    let pairs: Vec<(&str, &str)> = reminders
        .iter()
        .flat_map(|r| r.words.iter().map(|word| (r.world.as_str(), word.as_str())))
        .collect();
    let mut counted = words::count_words(connection, &pairs).await?.into_iter();
    Ok(reminders
        .iter()
        .map(|reminder| {
            let counts: Vec<_> = counted.by_ref().take(reminder.words.len()).collect();
            // All of a reminder's words are of one world, so each comes with the same volume.
            let volume = counts
                .first()
                .map(|(_, volume)| *volume)
                .unwrap_or_default();
            let candidates = counts.into_iter().map(|(word, _)| word).collect();
            (distinctive_words(candidates, volume), volume)
        })
        .collect())
}

/// A page of the lines that contain all of the question's words, each with its conversation.
async fn search(
    connection: &mut TimedConnection,
    question: &SearchRequest,
    after: Option<Cursor>,
    limit: u32,
) -> Result<Page<SearchResult>, Error> {
    let (counted_words, volume) = counted_everywhere(connection, question).await?;
    let rarest_word_lines = counted_words
        .iter()
        .map(|word| word.lines)
        .min()
        .unwrap_or(0);
    // A hit must contain every word, so there is none if one word never occurs.
    if rarest_word_lines == 0 || limit == 0 {
        return Ok(Page::empty());
    }
    // Only lines before this position are searched. A later page takes it from its cursor.
    let end = match after {
        Some(cursor) => cursor.minor,
        None => {
            let latest: i64 = connection.one_row(query!(LATEST_SQL), first).await?;
            latest.saturating_add(1)
        }
    };
    let hits_max = match question.sort {
        Sort::Newest => limit.saturating_add(1),
        Sort::Best => BEST_OF,
    };
    let (hits, floor) = find_hits(connection, question, (end, hits_max), rarest_word_lines).await?;
    let page = match question.sort {
        Sort::Newest => newest_page(hits, floor, limit),
        Sort::Best => best_page(hits, (&counted_words, volume), after, end, limit),
    };
    with_conversations(connection, page).await
}

/// Finds lines before `end`, newest first. Also returns the position the scan went down to (0: the beginning).
async fn find_hits(
    connection: &mut TimedConnection,
    question: &SearchRequest,
    (end, hits_max): (i64, u32),
    rarest_word_lines: u64,
) -> Result<(Hits, i64), Error> {
    // A line must have the mark of one of the worlds, and every word.
    let worlds: Vec<_> = (question.worlds.iter())
        .map(|world| world_mark(world.as_str()))
        .collect();
    let mut groups: Vec<Vec<&str>> = vec![worlds.iter().map(String::as_str).collect()];
    groups.extend(question.words.iter().map(|word| vec![word.as_str()]));
    let terms = words::all_of(&groups);

    if rarest_word_lines <= COMMON_LINES {
        let hits = words::find_rare(connection, &[terms], end, hits_max).await?;
        return Ok((
            hits.into_iter().map(|hit| (hit.seq, hit.message)).collect(),
            0,
        ));
    }

    find_common_hits(connection, question, &terms, (end, hits_max)).await
}

/// [`find_hits`] for common words: scans a limited number of each world's lines for those that match `terms`.
async fn find_common_hits(
    connection: &mut TimedConnection,
    question: &SearchRequest,
    terms: &str,
    (end, hits_max): (i64, u32),
) -> Result<(Hits, i64), Error> {
    let world_count = i64::try_from(question.worlds.len()).unwrap_or(i64::MAX);
    let lines_per_world = (WALK_MAX / world_count.max(1)).max(WALK_MIN);
    let mut hits = Hits::new();
    let mut floor = 0;
    for world in &question.worlds {
        let bounds = (hits_max, lines_per_world);
        let (world_hits, world_floor) =
            words::find_common(connection, terms, world.as_str(), end, bounds).await?;
        hits.extend(world_hits.into_iter().map(|hit| (hit.seq, hit.message)));
        floor = floor.max(world_floor);
    }

    // Below the highest position at which a world's scan stopped, hits of that world could be missing.
    hits.retain(|(seq, _)| *seq >= floor);
    hits.sort_by_key(|(seq, _)| std::cmp::Reverse(*seq));
    hits.truncate(usize::try_from(hits_max).unwrap_or(usize::MAX));
    Ok((hits, floor))
}

/// For each word, the number of lines that contain it across the searched worlds.
async fn counted_everywhere(
    connection: &mut TimedConnection,
    question: &SearchRequest,
) -> Result<(Vec<QueryWord>, Volume), Error> {
    let pairs: Vec<(&str, &str)> = question
        .worlds
        .iter()
        .flat_map(|world| question.words.iter().map(|w| (world.as_str(), w.as_str())))
        .collect();
    let counted = words::count_words(connection, &pairs).await?;

    // `counted` has all the words for the first world, then all for the second, and so on.
    let mut totals: Vec<QueryWord> = Vec::with_capacity(question.words.len());
    let mut volume = Volume::default();
    for (n, (word, world_volume)) in counted.into_iter().enumerate() {
        let word_index = n % question.words.len();
        // A world's volume comes with each of its words, and is added only once.
        if word_index == 0 {
            volume.lines += world_volume.lines;
            volume.words += world_volume.words;
        }
        match totals.get_mut(word_index) {
            Some(total) => total.lines += word.lines,
            None => totals.push(word),
        }
    }
    Ok((totals, volume))
}

/// Pairs each message with its conversation.
async fn with_conversations(
    connection: &mut TimedConnection,
    page: Page<Message>,
) -> Result<Page<SearchResult>, Error> {
    let ids = page.items.iter().map(|message| message.conversation_id.0);
    let list = query!(CONVERSATIONS_SQL, array(ids));
    let found: Vec<Conversation> = connection.rows(list, decode).await?;
    let conversations: HashMap<_, _> = found.into_iter().map(|c| (c.id, c)).collect();
    let items = page.items.into_iter().filter_map(|message| {
        let conversation = conversations.get(&message.conversation_id)?.clone();
        Some(SearchResult {
            message,
            conversation,
        })
    });
    Ok(Page {
        items: items.collect(),
        next: page.next,
    })
}
