//! Recall of older lines, for scenes and for searches.

use crate::codec::{self, CONTEXT, MESSAGE, MESSAGE_AUDIENCE, first};
use crate::core::conversations;
use crate::core::words::{self, COMMON_WORD_RANGE, IndexBatch};
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::transfer::POSITIONS_PER_MOVE;
use crate::writer::find_world;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::conversations::recall::{
    CANDIDATES_MAX, COMMON_LINES, QueryWord, Reminder, Scale, Volume, distinctive_words,
};
use parlor_model::text::words::world_mark;
use parlor_model::{Message, Slug};
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::recall::{
    BEST_OF, Hits, RECENT_LINES_SEARCHED, Recall, SearchRequest, SearchResult, Sort, best_page,
    newest_page,
};
use rusqlite::Connection;

/// If at most this many lines contain a word, reading them all is faster than having the index also filter by mark.
const FEW_LINES: u32 = 48;

/// The latest messages of a world, newest first, without those from `FIRST_BULK` (the long number) up. CROSS JOIN makes
/// messages the outer table, read in order.
pub(crate) fn recent_lines_query() -> String {
    format!(
        "SELECT {MESSAGE}, {CONTEXT} FROM messages AS m
         CROSS JOIN conversations AS c ON c.seq = m.conversation
         WHERE m.world = (SELECT id FROM worlds WHERE name = ?1) AND m.seq < 4611686018427387904
         ORDER BY m.seq DESC LIMIT ?2"
    )
}

#[async_trait]
impl Recall for SqliteStore {
    async fn index_words(&self, limit: u32) -> PortResult<u32> {
        const DOING: &str = "index words";
        let batch = self
            .read(DOING, move |conn| IndexBatch::read(conn, limit))
            .await?;
        match batch {
            None => Ok(0),
            Some(batch) => self.write(DOING, move |tx| batch.write(tx)).await,
        }
    }

    async fn unindexed_since(&self) -> PortResult<Option<DateTime<Utc>>> {
        const DOING: &str = "read the progress of the word index";
        self.read(DOING, words::unindexed_since).await
    }

    async fn search(
        &self,
        question: &SearchRequest,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<SearchResult>> {
        let question = question.clone();
        self.read("search", move |conn| search(conn, &question, after, limit))
            .await
    }

    async fn remind(&self, reminder: &Reminder) -> PortResult<Vec<Message>> {
        let reminder = reminder.clone();
        self.read("recall earlier lines", move |conn| remind(conn, &reminder))
            .await
    }

    async fn witnessed(&self, world: &Slug, name: &str, limit: u32) -> PortResult<Vec<Message>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.witnessed(world, name, limit));
        }
        let world = world.clone();
        let name = name.to_owned();
        self.read("read what somebody witnessed", move |conn| {
            witnessed(conn, &world, &name, limit)
        })
        .await
    }
}

/// The recalled lines for a reminder, best first.
pub(crate) fn remind(conn: &Connection, reminder: &Reminder) -> Result<Vec<Message>> {
    let Some(world) = find_world(conn, reminder.world.as_str())? else {
        return Ok(Vec::new());
    };
    let volume = words::volume(conn, world)?;
    if volume.lines == 0 {
        return Ok(Vec::new());
    }
    let query_words = distinctive_words(words::line_counts(conn, world, &reminder.words)?, volume);
    let marks = reminder.index_marks();
    let mut candidates = Vec::new();
    for QueryWord { word, lines } in &query_words {
        let mut groups = vec![vec![word.as_str()]];
        let mut hits_max = FEW_LINES;
        if *lines > u64::from(FEW_LINES) {
            // For a frequent word, the index also requires one of the reminder's marks.
            groups.push(marks.iter().map(String::as_str).collect());
            hits_max = CANDIDATES_MAX;
        }
        let hits = words::find(conn, &groups, (0, i64::MAX), hits_max)?;
        candidates.extend(hits.into_iter().map(|hit| (hit.message, hit.audience)));
    }
    let scale = Scale::new(&query_words, volume, reminder.at);
    Ok(reminder.select_best(&scale, candidates))
}

/// The half-open range of the log to search for a word that occurs in `lines` lines. It ends at `before` at the latest.
/// For a common word it covers only a limited part of the log.
fn search_range(conn: &Connection, lines: u64, before: i64) -> Result<(i64, i64)> {
    let last_indexed: i64 = conn.one_row(words::DONE, [], first)?;
    let end = before.min(last_indexed.saturating_add(1));
    if lines <= COMMON_LINES {
        return Ok((0, end));
    }

    // Below the base of the store's latest move to another database, positions have wide gaps, so messages must be
    // counted.
    let store_moves: i64 = conn.one_row("SELECT store_moves FROM identity", [], first)?;
    let from = end.saturating_sub(COMMON_WORD_RANGE).max(0);
    if from >= store_moves * POSITIONS_PER_MOVE {
        return Ok((from, end));
    }
    let earlier = "SELECT seq FROM messages WHERE seq < ?1 ORDER BY seq DESC LIMIT 1 OFFSET ?2";
    let start = conn.row(earlier, [end, COMMON_WORD_RANGE], first)?;
    Ok((start.unwrap_or(0), end))
}

/// A page of the lines that contain all of the question's words, each with its conversation.
fn search(
    conn: &Connection,
    question: &SearchRequest,
    after: Option<Cursor>,
    limit: u32,
) -> Result<Page<SearchResult>> {
    let (query_words, volume) = count_in_all_worlds(conn, question)?;
    let rarest_word_lines = query_words.iter().map(|word| word.lines).min().unwrap_or(0);
    // A hit must contain every word, so there is none if one word never occurs.
    if rarest_word_lines == 0 || limit == 0 {
        return Ok(Page::empty());
    }

    let before = after.map_or(i64::MAX, |cursor| cursor.minor);
    let (range_start, range_end) = search_range(conn, rarest_word_lines, before)?;
    // A line must have the mark of one of the worlds, and every word.
    let world_marks: Vec<_> = (question.worlds.iter())
        .map(|world| world_mark(world.as_str()))
        .collect();
    let mut groups: Vec<Vec<&str>> = vec![world_marks.iter().map(String::as_str).collect()];
    groups.extend(
        query_words
            .iter()
            .map(|query_word| vec![query_word.word.as_str()]),
    );

    let hits_max = match question.sort {
        Sort::Newest => limit.saturating_add(1),
        Sort::Best => BEST_OF,
    };
    let hits: Hits = words::find(conn, &groups, (range_start, range_end), hits_max)?
        .into_iter()
        .map(|hit| (hit.seq, hit.message))
        .collect();
    let page = match question.sort {
        Sort::Newest => newest_page(hits, range_start, limit),
        Sort::Best => best_page(hits, (&query_words, volume), after, range_end, limit),
    };
    with_conversations(conn, page)
}

/// For each word, the number of lines that contain it across the searched worlds, and how much of those is indexed.
fn count_in_all_worlds(
    conn: &Connection,
    question: &SearchRequest,
) -> Result<(Vec<QueryWord>, Volume)> {
    let mut query_words: Vec<_> = question
        .words
        .iter()
        .cloned()
        .map(|word| QueryWord { word, lines: 0 })
        .collect();
    let mut volume = Volume::default();
    for world in &question.worlds {
        let Some(world) = find_world(conn, world.as_str())? else {
            continue;
        };
        let counts_in_world = words::line_counts(conn, world, &question.words)?;
        for (sum, in_world) in query_words.iter_mut().zip(counts_in_world) {
            sum.lines += in_world.lines;
        }
        let world_volume = words::volume(conn, world)?;
        volume.lines += world_volume.lines;
        volume.words += world_volume.words;
    }
    Ok((query_words, volume))
}

/// Pairs each message with its conversation.
fn with_conversations(conn: &Connection, page: Page<Message>) -> Result<Page<SearchResult>> {
    let mut items = Vec::with_capacity(page.items.len());
    for message in page.items {
        if let Some(conversation) = conversations::find(conn, message.conversation_id)? {
            items.push(SearchResult {
                message,
                conversation,
            });
        }
    }
    Ok(Page {
        items,
        next: page.next,
    })
}

fn witnessed(conn: &Connection, world: &Slug, name: &str, limit: u32) -> Result<Vec<Message>> {
    let mut recent = conn.prepare_cached(&recent_lines_query())?;
    let mut rows = recent.query(params![world, RECENT_LINES_SEARCHED])?;
    let mut witnessed = Vec::new();
    while witnessed.len() < usize::try_from(limit).unwrap_or(usize::MAX) {
        let Some(row) = rows.next()? else { break };
        if codec::contains_name(codec::text(row, MESSAGE_AUDIENCE)?, name) {
            witnessed.push(codec::message_with_context(row)?);
        }
    }
    Ok(witnessed)
}
