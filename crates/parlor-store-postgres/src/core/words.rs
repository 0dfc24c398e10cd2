//! The full-text index: filling it, off the hot path, and looking up lines in it.

use crate::connection::TimedConnection;
use crate::decode::{decode, decode_at};
use crate::parameter::{Query, array, query};
use crate::row::{array_text, first, message_columns, names, request_index};
use chrono::{DateTime, Utc};
use parlor_model::conversations::recall::{QueryWord, Volume};
use parlor_model::text::words::{self, marks_of};
use parlor_model::{Message, Name};
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};
use std::collections::{BTreeMap, BTreeSet};

/// Returns no row while another process is indexing.
const LOCK_SQL: &str = "SELECT xact::text::bigint, seq FROM words_done FOR UPDATE SKIP LOCKED";

/// Reads up to the point where a running transaction could still add a message.
const UNINDEXED_SQL: &str = "
SELECT xact::text::bigint, seq, world, conversation_id, position, created_at, sender, recipients,
    audience, body
FROM messages
WHERE (xact, seq) > ($1::text::xid8, $2) AND xact < pg_snapshot_xmin(pg_current_snapshot())
ORDER BY xact, seq LIMIT $3";

/// The same columns for the message `t`. A message that is not in the log of changes is never indexed, and has `xact`
/// 0.
pub(crate) const LINE_COLUMNS: &str =
    "coalesce(t.xact::text::bigint, 0), t.seq, t.world, t.conversation_id, t.position,
    t.created_at, t.sender, t.recipients, t.audience, t.body";
const REMOVE_SQL: &str = "DELETE FROM line_words WHERE seq = ANY ($1) RETURNING seq";
const FORGET_WORDS_SQL: &str =
    "DELETE FROM word_counts WHERE world = $1 AND word = ANY ($2) AND lines <= 0";

/// Returns the `seq` of each new row. Some may exist already, as indexing can restart after a restore.
const ADD_SQL: &str = "
INSERT INTO line_words (seq, world, conversation_id, position, created_at, terms)
SELECT u.seq, u.world, u.conversation_id, u.position, u.created_at,
    array_to_tsvector(u.terms::text[])
FROM unnest($1::bigint[], $2::text[], $3::uuid[], $4::bigint[], $5::timestamptz[], $6::text[])
    AS u (seq, world, conversation_id, position, created_at, terms)
ON CONFLICT (seq) DO NOTHING
RETURNING seq";

const COUNT_WORDS_SQL: &str = "
INSERT INTO word_counts AS c (world, word, lines)
SELECT * FROM unnest($1::text[], $2::text[], $3::bigint[])
ON CONFLICT (world, word) DO UPDATE SET lines = c.lines + excluded.lines";

const COUNT_LINES_SQL: &str = "
INSERT INTO word_volumes AS v (world, lines, words)
SELECT * FROM unnest($1::text[], $2::bigint[], $3::bigint[])
ON CONFLICT (world) DO UPDATE
SET lines = GREATEST(v.lines + excluded.lines, 0), words = GREATEST(v.words + excluded.words, 0)";

const DONE_SQL: &str = "UPDATE words_done SET xact = $1::text::xid8, seq = $2";

/// The time of the oldest message that is not indexed, even if a running transaction still holds it back.
pub(super) const UNINDEXED_SINCE_SQL: &str = "
SELECT created_at FROM messages
WHERE (xact, seq) > ((SELECT xact FROM words_done), (SELECT seq FROM words_done))
    AND xact < pg_snapshot_xmax(pg_current_snapshot())
ORDER BY xact, seq LIMIT 1";

/// For each (world, word) pair: lines containing the word, and the world's total lines and words.
const COUNTED_SQL: &str = "
SELECT coalesce(c.lines, 0), coalesce(v.lines, 0), coalesce(v.words, 0)
FROM unnest($1::text[], $2::text[]) WITH ORDINALITY AS u (world, word, n)
LEFT JOIN word_counts c ON c.world = u.world AND c.word = u.word
LEFT JOIN word_volumes v ON v.world = u.world
ORDER BY u.n";

/// Looks rare words up in the term index and then sorts the hits. `+ 0` keeps the planner from scanning all lines in
/// sort order instead, and `LIMIT 1` keeps it from reading all messages to join a few.
const RARE_SQL: &str = concat!(
    "SELECT u.n, w.seq, m.audience, ",
    message_columns!(),
    " FROM unnest($1::text[], $2::bigint[]) WITH ORDINALITY AS u (terms, before, n)
    CROSS JOIN LATERAL (
        SELECT seq, conversation_id, position, created_at FROM line_words
        WHERE terms @@ u.terms::tsquery AND seq < u.before
        ORDER BY seq + 0 DESC LIMIT $3
    ) w
    CROSS JOIN LATERAL (
        SELECT * FROM messages
        WHERE conversation_id = w.conversation_id AND position = w.position
            AND created_at = w.created_at
        LIMIT 1
    ) m
    ORDER BY u.n, w.seq DESC"
);

/// Common words are found quickly by scanning $4 of a world's lines, newest first.
const COMMON_SQL: &str = concat!(
    "SELECT 1::bigint, w.seq, m.audience, ",
    message_columns!(),
    " FROM (
        SELECT * FROM (
            SELECT * FROM line_words WHERE world = $5 AND seq < $2 ORDER BY seq DESC LIMIT $4
        ) walked
        WHERE terms @@ $1::tsquery ORDER BY seq DESC LIMIT $3
    ) w
    CROSS JOIN LATERAL (
        SELECT * FROM messages
        WHERE conversation_id = w.conversation_id AND position = w.position
            AND created_at = w.created_at
        LIMIT 1
    ) m
    ORDER BY w.seq DESC"
);
/// The position that the scan of [`COMMON_SQL`] goes down to. Returns no row if it reaches the beginning.
const FLOOR_SQL: &str = "
SELECT min(seq) FROM (
    SELECT seq FROM line_words WHERE world = $1 AND seq < $2 ORDER BY seq DESC LIMIT $3
) walked HAVING count(*) = $3";

/// A message that is not indexed yet.
struct UnindexedLine {
    xact: i64,
    seq: i64,
    world: String,
    conversation: uuid::Uuid,
    position: i64,
    created_at: DateTime<Utc>,
    /// Terms for the world, the speaker and the listeners, which are indexed like words.
    marks: Vec<String>,
    /// The distinct words.
    words: BTreeSet<String>,
    /// The number of words, including repeated ones.
    length: i64,
}

/// Indexes up to `limit` messages in the caller's transaction, and returns how many.
pub(crate) async fn index(connection: &mut TimedConnection, limit: u32) -> Result<u32, Error> {
    let progress: Option<(i64, i64)> = connection.row(query!(LOCK_SQL), decode).await?;
    let Some((xact, seq)) = progress else {
        return Ok(0);
    };

    let list = query!(UNINDEXED_SQL, xact.to_string(), seq, limit);
    let lines = connection.rows(list, read_line).await?;
    let Some(last) = lines.last() else {
        return Ok(0);
    };

    add_lines(connection, &lines).await?;
    let save_progress = query!(DONE_SQL, last.xact.to_string(), last.seq);
    connection.run(save_progress).await?;
    Ok(u32::try_from(lines.len()).unwrap_or(u32::MAX))
}

/// Locks the index against other writers until the transaction ends, waiting for the current writer if there is one.
pub(crate) async fn lock(connection: &mut TimedConnection) -> Result<(), Error> {
    connection
        .run(query!("SELECT FROM words_done FOR UPDATE"))
        .await
        .map(drop)
}

/// Removes messages of one world from the index. `select` must return their [`LINE_COLUMNS`].
pub(crate) async fn forget(
    connection: &mut TimedConnection,
    select: Query<'_>,
) -> Result<(), Error> {
    let lines = connection.rows(select, read_line).await?;
    let remove = query!(REMOVE_SQL, array(lines.iter().map(|line| line.seq)));
    change_index(connection, &lines, remove, -1).await?;

    let world = lines.first().map(|line| &line.world);
    let words: BTreeSet<_> = lines.iter().flat_map(|line| &line.words).collect();
    let forget = query!(FORGET_WORDS_SQL, world, array(words));
    connection.run(forget).await.map(drop)
}

/// Indexes restored messages, whose positions in the log the indexer may already have passed.
pub(crate) async fn restore(
    connection: &mut TimedConnection,
    select: Query<'_>,
) -> Result<(), Error> {
    let mut lines = connection.rows(select, read_line).await?;
    // A message that is not in the log of changes has `xact` 0, and is never indexed.
    lines.retain(|line| line.xact != 0);
    add_lines(connection, &lines).await
}

fn read_line(row: &PgRow) -> Result<UnindexedLine, Error> {
    let world: String = row.try_get(2)?;
    let speaker: String = row.try_get(6)?;
    let to = names(row, 7)?;
    let audience = names(row, 8)?;
    let body_words = words::words(row.try_get(9)?);
    Ok(UnindexedLine {
        xact: row.try_get(0)?,
        seq: row.try_get(1)?,
        conversation: row.try_get(3)?,
        position: row.try_get(4)?,
        created_at: row.try_get(5)?,
        length: i64::try_from(body_words.len()).unwrap_or(i64::MAX),
        words: body_words.into_iter().map(|word| word.text).collect(),
        marks: marks_of(&world, &speaker, &to, &audience),
        world,
    })
}

async fn add_lines(connection: &mut TimedConnection, lines: &[UnindexedLine]) -> Result<(), Error> {
    let add = query!(
        ADD_SQL,
        array(lines.iter().map(|l| l.seq)),
        array(lines.iter().map(|l| &l.world)),
        array(lines.iter().map(|l| l.conversation)),
        array(lines.iter().map(|l| l.position)),
        array(lines.iter().map(|l| l.created_at)),
        array(lines.iter().map(terms_text)),
    );
    change_index(connection, lines, add, 1).await
}

fn terms_text(line: &UnindexedLine) -> String {
    let terms: Vec<String> = line.marks.iter().chain(&line.words).cloned().collect();
    array_text(&terms)
}

/// Runs `change`, and adjusts the word counts for the lines whose `seq` it returns. `sign` is 1 for added lines and -1
/// for removed ones.
async fn change_index(
    connection: &mut TimedConnection,
    lines: &[UnindexedLine],
    change: Query<'_>,
    sign: i64,
) -> Result<(), Error> {
    let changed = BTreeSet::<i64>::from_iter(connection.rows(change, first).await?);

    let mut counts: BTreeMap<(&str, &str), i64> = BTreeMap::new();
    let mut volumes: BTreeMap<&str, (i64, i64)> = BTreeMap::new();
    for line in lines.iter().filter(|line| changed.contains(&line.seq)) {
        for word in &line.words {
            *counts.entry((&line.world, word)).or_default() += sign;
        }
        let (line_count, word_count) = volumes.entry(&line.world).or_default();
        *line_count += sign;
        *word_count += sign * line.length;
    }

    let count_words = query!(
        COUNT_WORDS_SQL,
        array(counts.keys().map(|(world, _)| *world)),
        array(counts.keys().map(|(_, word)| *word)),
        array(counts.values().copied()),
    );
    connection.run(count_words).await?;

    let count_lines = query!(
        COUNT_LINES_SQL,
        array(volumes.keys().copied()),
        array(volumes.values().map(|(lines, _)| *lines)),
        array(volumes.values().map(|(_, words)| *words)),
    );
    connection.run(count_lines).await.map(drop)
}

/// How common each word is in its world, and how much of that world is indexed, in order.
pub(crate) async fn count_words(
    connection: &mut TimedConnection,
    pairs: &[(&str, &str)],
) -> Result<Vec<(QueryWord, Volume)>, Error> {
    let list = query!(
        COUNTED_SQL,
        array(pairs.iter().map(|(world, _)| *world)),
        array(pairs.iter().map(|(_, word)| *word)),
    );
    let found: Vec<(u64, Volume)> = connection.rows(list, decode).await?;
    Ok(found
        .into_iter()
        .zip(pairs)
        .map(|((lines, volume), (_, word))| {
            let word = (*word).to_owned();
            (QueryWord { word, lines }, volume)
        })
        .collect())
}

/// Builds an index query in which every group must match through one of its terms. Terms are words or marks, made of
/// letters and digits, so they only need quoting.
pub(crate) fn all_of(groups: &[Vec<&str>]) -> String {
    let groups: Vec<_> = groups
        .iter()
        .map(|terms| {
            let quoted: Vec<_> = terms.iter().map(|term| format!("'{term}'")).collect();
            format!("({})", quoted.join(" | "))
        })
        .collect();
    groups.join(" & ")
}

/// A line that was found.
pub(crate) struct IndexHit {
    /// The index of the query it matches.
    pub(crate) question: usize,
    pub(crate) seq: i64,
    pub(crate) audience: Vec<Name>,
    pub(crate) message: Message,
}

/// Up to `limit` lines for each query, before the position `before`, newest first. For rare words.
pub(crate) async fn find_rare(
    connection: &mut TimedConnection,
    questions: &[String],
    before: i64,
    limit: u32,
) -> Result<Vec<IndexHit>, Error> {
    let list = query!(
        RARE_SQL,
        array(questions),
        array(questions.iter().map(|_| before)),
        limit,
    );
    connection.rows(list, read_hit).await
}

/// Scans `scan_length` lines of a world before a position, newest first. Returns up to `limit` matches and the position
/// the scan went down to (0: the beginning). For common words.
pub(crate) async fn find_common(
    connection: &mut TimedConnection,
    question: &str,
    world: &str,
    before: i64,
    (limit, scan_length): (u32, i64),
) -> Result<(Vec<IndexHit>, i64), Error> {
    let list = query!(COMMON_SQL, question, before, limit, scan_length, world);
    let hits = connection.rows(list, read_hit).await?;
    let find = query!(FLOOR_SQL, world, before, scan_length);
    let floor: Option<i64> = connection.row(find, first).await?;
    Ok((hits, floor.unwrap_or(0)))
}

fn read_hit(row: &PgRow) -> Result<IndexHit, Error> {
    Ok(IndexHit {
        question: request_index(row)?,
        seq: row.try_get(1)?,
        audience: names(row, 2)?,
        message: decode_at(row, 3)?,
    })
}
