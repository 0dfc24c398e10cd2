//! The full-text index: filling it, off the hot path, and looking up lines in it.

use crate::codec::{self, CONTEXT, MESSAGE, MESSAGE_AUDIENCE, MESSAGE_SEQ, first};
use crate::decode::decode;
use crate::fault::{Fault, Result};
use crate::parameter::params;
use crate::statements::Statements;
use crate::writer::Tx;
use chrono::{DateTime, Utc};
use parlor_model::conversations::recall::{QueryWord, Volume};
use parlor_model::text::words::{self, marks_of};
use parlor_model::{Message, Name};
use rusqlite::{Connection, OptionalExtension, Row, ffi};
use std::collections::{BTreeMap, BTreeSet};

/// The `seq` up to which messages are indexed.
pub(crate) const DONE: &str = "SELECT seq FROM words_done";
/// The time of the oldest message after a position. In this and the next, the long number is `FIRST_BULK`.
pub(crate) const NEXT: &str = "SELECT created_at FROM messages WHERE seq > ?1 AND seq < 4611686018427387904 ORDER BY seq LIMIT 1";
pub(crate) const UNINDEXED: &str = "SELECT m.seq, m.world, w.name, m.speaker, m.addressees, \
     m.audience, m.text FROM messages AS m CROSS JOIN worlds AS w ON w.id = m.world \
     WHERE m.seq > ?1 AND m.seq < 4611686018427387904 ORDER BY m.seq LIMIT ?2";
const ADD: &str = "INSERT INTO line_words (rowid, terms) VALUES (?1, ?2)";
/// Selects a message, if the indexer has reached it.
const INDEXED: &str = "SELECT m.seq, m.world, w.name, m.speaker, m.addressees, m.audience, m.text
     FROM messages AS m CROSS JOIN worlds AS w ON w.id = m.world
     WHERE m.seq = ?1 AND m.seq <= (SELECT seq FROM words_done)";
/// The index stores no text, so removing a line requires the terms that it was added with.
const REMOVE: &str = "INSERT INTO line_words (line_words, rowid, terms) VALUES ('delete', ?1, ?2)";
const START_OVER: &str = "INSERT INTO line_words (line_words) VALUES ('delete-all');
     DELETE FROM word_counts; DELETE FROM word_volumes; UPDATE words_done SET seq = 0";
const FORGET_WORD: &str = "DELETE FROM word_counts WHERE world = ?1 AND word = ?2 AND lines <= 0";
/// Pages for one step of [`merge`]. To FTS5 a negative number means to merge all of the index.
pub(crate) const MERGE_BEGIN: i64 = -200;
pub(crate) const MERGE_CONTINUE: i64 = 200;
const COUNT_WORD: &str = "INSERT INTO word_counts (world, word, lines) VALUES (?1, ?2, ?3) \
     ON CONFLICT (world, word) DO UPDATE SET lines = lines + excluded.lines";
const COUNT_LINES: &str = "INSERT INTO word_volumes (world, lines, words) VALUES (?1, ?2, ?3) \
     ON CONFLICT (world) DO UPDATE \
     SET lines = max(lines + excluded.lines, 0), words = max(words + excluded.words, 0)";
pub(crate) const COUNTED: &str = "SELECT lines FROM word_counts WHERE world = ?1 AND word = ?2";
pub(crate) const VOLUME: &str = "SELECT lines, words FROM word_volumes WHERE world = ?1";

/// Matching lines between two positions (the upper one excluded), newest first. CROSS JOIN makes the index the outer
/// table, read in its own order, which is the log's.
pub(crate) fn matching_query() -> String {
    format!(
        "SELECT {MESSAGE}, {CONTEXT} FROM line_words
         CROSS JOIN messages AS m ON m.seq = line_words.rowid
         CROSS JOIN conversations AS c ON c.seq = m.conversation
         WHERE line_words MATCH ?1 AND line_words.rowid < ?2 AND line_words.rowid >= ?3
         ORDER BY line_words.rowid DESC LIMIT ?4"
    )
}

/// How many log positions a search for common words scans.
pub(crate) const COMMON_WORD_RANGE: i64 = 50_000;

/// Messages that are not indexed yet, with their terms.
pub(crate) struct IndexBatch {
    /// The `seq` up to which messages were indexed when the batch was read.
    after: i64,
    lines: Vec<UnindexedLine>,
}

struct UnindexedLine {
    seq: i64,
    world: i64,
    /// The line's marks and distinct words, joined by spaces.
    terms: String,
    /// The distinct words.
    words: BTreeSet<String>,
    /// The number of words, including repeated ones.
    length: i64,
}

impl IndexBatch {
    /// Reads the next unindexed messages; `None` if there are none.
    pub(crate) fn read(conn: &Connection, limit: u32) -> Result<Option<Self>> {
        let after = conn.one_row(DONE, [], first)?;
        let lines = conn.rows(UNINDEXED, params![after, limit], read_line)?;
        Ok((!lines.is_empty()).then_some(Self { after, lines }))
    }

    /// Indexes the batch, unless another process has done so meanwhile. Returns the number of lines indexed.
    pub(crate) fn write(&self, tx: &mut Tx<'_>) -> Result<u32> {
        let last_indexed: i64 = tx.one_row(DONE, [], first)?;
        if last_indexed != self.after {
            return Ok(0);
        }
        let Some(last) = self.lines.last() else {
            return Ok(0);
        };

        // Lines may have been removed or restored meanwhile.
        let count_between = "SELECT count(*) FROM messages WHERE seq > ?1 AND seq <= ?2";
        let stored_count = tx.one_row(count_between, [last_indexed, last.seq], first::<u32>)?;
        if stored_count as usize != self.lines.len() {
            return Ok(0);
        }

        update_index(tx.conn, &self.lines, ADD, 1)?;
        tx.run("UPDATE words_done SET seq = ?1", params![last.seq])?;
        Ok(u32::try_from(self.lines.len()).unwrap_or(u32::MAX))
    }
}

/// Runs `sql` for each line, and adjusts the word counts. `sign` is 1 for added lines and -1 for removed ones.
fn update_index(conn: &Connection, lines: &[UnindexedLine], sql: &str, sign: i64) -> Result<()> {
    let mut counts: BTreeMap<(i64, &str), i64> = BTreeMap::new();
    let mut volumes: BTreeMap<i64, (i64, i64)> = BTreeMap::new();
    let mut change = conn.prepare_cached(sql)?;
    for line in lines {
        change.execute(params![line.seq, line.terms])?;
        for word in &line.words {
            *counts.entry((line.world, word)).or_default() += sign;
        }
        let (line_count, word_count) = volumes.entry(line.world).or_default();
        *line_count += sign;
        *word_count += sign * line.length;
    }

    let mut count = conn.prepare_cached(COUNT_WORD)?;
    for ((world, word), line_count_change) in counts {
        count.execute(params![world, word, line_count_change])?;
        if line_count_change < 0 {
            conn.run(FORGET_WORD, params![world, word])?;
        }
    }

    for (world, (lines, words)) in volumes {
        conn.run(COUNT_LINES, params![world, lines, words])?;
    }
    Ok(())
}

/// Reads those of the messages that the indexer has reached.
fn indexed_lines(conn: &Connection, messages: &[i64]) -> Result<Vec<UnindexedLine>> {
    messages
        .iter()
        .filter_map(|seq| conn.row(INDEXED, [seq], read_line).transpose())
        .collect()
}

/// Removes messages from the index. Call this before they are deleted.
pub(crate) fn forget(conn: &Connection, messages: &[i64]) -> Result<()> {
    match update_index(conn, &indexed_lines(conn, messages)?, REMOVE, -1) {
        // The index lacks terms that were to be removed, because another version split these lines into fewer words.
        Err(Fault::Sqlite(error))
            if error
                .sqlite_error()
                .is_some_and(|error| error.extended_code == ffi::SQLITE_CORRUPT_VTAB) =>
        {
            tracing::warn!("the word index does not match the lines, and is built again");
            Ok(conn.execute_batch(START_OVER)?)
        }
        other => other,
    }
}

/// Indexes restored messages that the indexer has passed.
pub(crate) fn restore(conn: &Connection, messages: &[i64]) -> Result<()> {
    update_index(conn, &indexed_lines(conn, messages)?, ADD, 1)
}

/// Runs one step of rewriting the index without its removed entries. Returns false if there was nothing left to do.
pub(crate) fn merge(conn: &Connection, pages: i64) -> Result<bool> {
    let changes_before = conn.total_changes();
    conn.run(
        "INSERT INTO line_words (line_words, rank) VALUES ('merge', ?1)",
        [pages],
    )?;
    // By FTS5's documentation, a merge did some work if the count of changes rose by two or more.
    Ok(conn.total_changes() - changes_before > 1)
}

/// Reads a row of [`UNINDEXED`] or [`INDEXED`], and splits its text into terms.
fn read_line(row: &Row<'_>) -> rusqlite::Result<UnindexedLine> {
    let world: String = row.get(2)?;
    let speaker: String = row.get(3)?;
    let text_words = words::words(codec::text(row, 6)?);
    let to = codec::names(row, 4)?;
    let audience = codec::names(row, 5)?;
    let mut terms = marks_of(&world, &speaker, &to, &audience);
    let length = i64::try_from(text_words.len()).unwrap_or(i64::MAX);
    let words: BTreeSet<String> = text_words.into_iter().map(|word| word.text).collect();
    terms.extend(words.iter().cloned());
    Ok(UnindexedLine {
        seq: row.get(0)?,
        world: row.get(1)?,
        terms: terms.join(" "),
        words,
        length,
    })
}

/// The time of the oldest message that is not indexed.
pub(crate) fn unindexed_since(conn: &Connection) -> Result<Option<DateTime<Utc>>> {
    let last_indexed: i64 = conn.one_row(DONE, [], first)?;
    conn.row(NEXT, params![last_indexed], decode)
}

/// For each word, the number of a world's lines that contain it.
pub(crate) fn line_counts(
    conn: &Connection,
    world: i64,
    words: &[String],
) -> Result<Vec<QueryWord>> {
    let mut statement = conn.prepare_cached(COUNTED)?;
    words
        .iter()
        .map(|word| {
            let lines = statement.query_row(params![world, word], decode);
            Ok(QueryWord {
                word: word.clone(),
                lines: lines.optional()?.unwrap_or(0),
            })
        })
        .collect()
}

/// How much of a world is indexed.
pub(crate) fn volume(conn: &Connection, world: i64) -> Result<Volume> {
    let volume = conn.row(VOLUME, params![world], decode)?;
    Ok(volume.unwrap_or_default())
}

/// The lines in `from..before` that have a term of every group, newest first. Terms are words or marks, made of
/// letters and digits, so they only need quoting.
pub(crate) fn find(
    conn: &Connection,
    groups: &[Vec<&str>],
    (from, before): (i64, i64),
    limit: u32,
) -> Result<Vec<IndexHit>> {
    let groups: Vec<_> = groups
        .iter()
        .map(|terms| {
            let quoted: Vec<_> = terms.iter().map(|term| format!("\"{term}\"")).collect();
            format!("({})", quoted.join(" OR "))
        })
        .collect();
    let values = params![groups.join(" AND "), before, from, limit];
    conn.rows(&matching_query(), values, |row| {
        Ok(IndexHit {
            seq: row.get(MESSAGE_SEQ)?,
            audience: codec::names(row, MESSAGE_AUDIENCE)?,
            message: codec::message_with_context(row)?,
        })
    })
}

/// A line that was found.
pub(crate) struct IndexHit {
    pub(crate) seq: i64,
    pub(crate) audience: Vec<Name>,
    pub(crate) message: Message,
}
