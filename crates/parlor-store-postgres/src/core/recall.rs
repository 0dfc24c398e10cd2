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

const LATELY_SQL: &str = concat!(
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
        let list = query!(LATELY_SQL, world, RECENT_LINES_SEARCHED, name, limit);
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
    let mut places = Vec::new();
    let mut reminders = Vec::new();
    for (place, (request, record)) in requests.iter().zip(&*records).enumerate() {
        if let Some(reminder) = record.as_ref().and_then(|record| reminder(request, record)) {
            places.push(place);
            reminders.push(reminder);
        }
    }
    if reminders.is_empty() {
        return Ok(());
    }
    let found = remind(connection, &reminders).await?;
    for (place, recalled) in places.into_iter().zip(found) {
        if let Some(Some(record)) = records.get_mut(place) {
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
    let asked = query_words(connection, reminders).await?;
    let mut questions = Vec::new();
    let mut askers = Vec::new();
    for (n, (reminder, (asked, _))) in reminders.iter().zip(&asked).enumerate() {
        questions.extend(asked.iter().map(|asked| question_of(reminder, &asked.word)));
        askers.extend(asked.iter().map(|_| n));
    }
    let mut found: Vec<Vec<(Message, Vec<Name>)>> = vec![Vec::new(); reminders.len()];
    if !questions.is_empty() {
        for hit in words::find_rare(connection, &questions, i64::MAX, CANDIDATES_MAX).await? {
            if let Some(found) = askers.get(hit.question).and_then(|n| found.get_mut(*n)) {
                found.push((hit.message, hit.audience));
            }
        }
    }
    Ok(reminders
        .iter()
        .zip(asked)
        .zip(found)
        .map(|((reminder, (asked, volume)), found)| {
            reminder.best(&Scale::new(&asked, volume, reminder.at), found)
        })
        .collect())
}

fn question_of(reminder: &Reminder, word: &str) -> String {
    let marks = reminder.marks();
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
    let mut counted = words::counted(connection, &pairs).await?.into_iter();
    Ok(reminders
        .iter()
        .map(|reminder| {
            let own: Vec<_> = counted.by_ref().take(reminder.words.len()).collect();
            let volume = own.first().map(|(_, volume)| *volume).unwrap_or_default();
            let asked = own.into_iter().map(|(asked, _)| asked).collect();
            (distinctive_words(asked, volume), volume)
        })
        .collect())
}

async fn search(
    connection: &mut TimedConnection,
    question: &SearchRequest,
    after: Option<Cursor>,
    limit: u32,
) -> Result<Page<SearchResult>, Error> {
    let (asked, volume) = counted_everywhere(connection, question).await?;
    let rarest = asked.iter().map(|asked| asked.lines).min().unwrap_or(0);
    if rarest == 0 || limit == 0 {
        return Ok(Page::empty());
    }
    let end = match after {
        Some(cursor) => cursor.minor,
        None => {
            let latest: i64 = connection.one_row(query!(LATEST_SQL), first).await?;
            latest.saturating_add(1)
        }
    };
    let most = match question.sort {
        Sort::Newest => limit.saturating_add(1),
        Sort::Best => BEST_OF,
    };
    let (hits, floor) = find_hits(connection, question, (end, most), rarest).await?;
    let page = match question.sort {
        Sort::Newest => newest_page(hits, floor, limit),
        Sort::Best => best_page(hits, (&asked, volume), after, end, limit),
    };
    with_conversations(connection, page).await
}

/// Finds lines before `end`, newest first. Also returns the position the scan went down to.
async fn find_hits(
    connection: &mut TimedConnection,
    question: &SearchRequest,
    (end, most): (i64, u32),
    rarest: u64,
) -> Result<(Hits, i64), Error> {
    let worlds: Vec<_> = (question.worlds.iter())
        .map(|world| world_mark(world.as_str()))
        .collect();
    let mut groups: Vec<Vec<&str>> = vec![worlds.iter().map(String::as_str).collect()];
    groups.extend(question.words.iter().map(|word| vec![word.as_str()]));
    let terms = words::all_of(&groups);

    if rarest <= COMMON_LINES {
        let hits = words::find_rare(connection, &[terms], end, most).await?;
        return Ok((
            hits.into_iter().map(|hit| (hit.seq, hit.message)).collect(),
            0,
        ));
    }

    let count = i64::try_from(question.worlds.len()).unwrap_or(i64::MAX);
    let walk = (WALK_MAX / count.max(1)).max(WALK_MIN);
    let mut hits = Hits::new();
    let mut floor = 0;
    for world in &question.worlds {
        let bounds = (most, walk);
        let (more, down_to) =
            words::find_common(connection, &terms, world.as_str(), end, bounds).await?;
        hits.extend(more.into_iter().map(|hit| (hit.seq, hit.message)));
        floor = floor.max(down_to);
    }

    // Below the highest position at which a world's scan stopped, hits of that world could be missing.
    hits.retain(|(seq, _)| *seq >= floor);
    hits.sort_by_key(|(seq, _)| std::cmp::Reverse(*seq));
    hits.truncate(usize::try_from(most).unwrap_or(usize::MAX));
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
    let counted = words::counted(connection, &pairs).await?;
    let mut asked: Vec<QueryWord> = Vec::with_capacity(question.words.len());
    let mut volume = Volume::default();
    for (n, (one, whole)) in counted.into_iter().enumerate() {
        if n % question.words.len() == 0 {
            volume.lines += whole.lines;
            volume.words += whole.words;
        }
        match asked.get_mut(n % question.words.len()) {
            Some(sum) => sum.lines += one.lines,
            None => asked.push(one),
        }
    }
    Ok((asked, volume))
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
