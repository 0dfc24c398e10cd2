//! Conversations as their owner sees them.

use super::rows::named;
use crate::connection::TimedConnection;
use crate::decode::decode;
use crate::parameter::{array, query};
use crate::row::{CONVERSATION_COLUMNS, conversation_columns, message_columns, slug};
use chrono::{DateTime, Datelike, Utc};
use parlor_model::{AccountId, ConversationId, Message, Slug};
use parlor_ports::companions::{TalkDetails, TalkParticipant, TalkRecord};
use parlor_ports::page::{Cursor, Page};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{Error, Row};
use std::collections::HashMap;
use uuid::Uuid;

/// $1 owner, $2 world, $3 and $4 the last row of the previous page, $5 limit.
pub(super) const TALKS_SQL: &str = concat!(
    "SELECT ",
    conversation_columns!(),
    ", c.details, c.read_at, c.seq FROM conversations c
    WHERE c.owner = $1 AND c.world = $2
        AND c.created_at <= $3 AND (c.created_at < $3 OR c.seq < $4)
    ORDER BY c.owner, c.created_at DESC, c.seq DESC LIMIT $5"
);
const TALK_SQL: &str = concat!(
    "SELECT ",
    conversation_columns!(),
    ", c.details, c.read_at, c.seq FROM conversations c WHERE c.id = $1 AND c.owner = $2"
);
/// $1 conversations, $2 and $3 the earliest and latest possible time of a line.
const LINES_SQL: &str = concat!(
    "SELECT ",
    message_columns!(),
    " FROM messages m
    WHERE m.conversation_id = ANY ($1) AND m.created_at BETWEEN $2 AND $3
    ORDER BY m.conversation_id, m.position"
);
const PARTICIPANTS_SQL: &str = "
SELECT conversation_id, companion_id, character, name, opinion, mood_before, mood_after
FROM conversation_participants WHERE conversation_id = ANY ($1)
ORDER BY conversation_id, place";
/// Later than everything: the year 9999.
const END_OF_TIMES: DateTime<Utc> = match DateTime::from_timestamp(253_402_300_799, 0) {
    Some(time) => time,
    None => DateTime::UNIX_EPOCH,
};
pub(super) const READ_SQL: &str = "
UPDATE conversations SET read_at = coalesce(read_at, $3) WHERE id = $1 AND owner = $2";
pub(super) const UNREAD_SQL: &str = "
SELECT count(*) FROM (
    SELECT read_at FROM conversations WHERE owner = $1 AND world = $2
    ORDER BY owner, created_at DESC LIMIT $3
) latest WHERE latest.read_at IS NULL";
pub(super) const MOODS_SQL: &str = "
SELECT c.created_at, p.companion_id, p.mood_after
FROM conversations c JOIN conversation_participants p ON p.conversation_id = c.id
WHERE c.owner = $1 AND c.world = $2 AND c.created_at >= $3
ORDER BY c.created_at, c.seq, p.place";

pub(super) async fn list(
    connection: &mut TimedConnection,
    world: &Slug,
    owner: AccountId,
    after: Option<Cursor>,
    limit: u32,
) -> Result<Page<TalkRecord>, Error> {
    let (time, seq) = after.map_or((END_OF_TIMES, i64::MAX), |last| (time_of(last), last.minor));
    let list = query!(TALKS_SQL, owner, world, time, seq, i64::from(limit) + 1);
    let placed = |row: &PgRow| {
        let record = record(row)?;
        let major = record.conversation.created_at.timestamp_micros();
        let minor = row.try_get(CONVERSATION_COLUMNS + 2)?;
        Ok((Cursor { major, minor }, record))
    };
    let mut page = Page::of_items(connection.rows(list, placed).await?, limit);
    complete(connection, &mut page.items).await?;
    Ok(page)
}

pub(super) async fn find(
    connection: &mut TimedConnection,
    owner: AccountId,
    id: ConversationId,
) -> Result<Option<TalkRecord>, Error> {
    let mut found = connection.rows(query!(TALK_SQL, id, owner), record).await?;
    complete(connection, &mut found).await?;
    Ok(found.pop())
}

/// The time in a cursor, or `END_OF_TIMES` if it has no valid time.
pub(crate) fn time_of(cursor: Cursor) -> DateTime<Utc> {
    let given = DateTime::from_timestamp_micros(cursor.major);
    given
        .filter(|time| time.year() < 10_000)
        .unwrap_or(END_OF_TIMES)
}

/// Reads a record without its participants and lines.
fn record(row: &PgRow) -> Result<TalkRecord, Error> {
    let details: Option<Json<TalkDetails>> = row.try_get(CONVERSATION_COLUMNS)?;
    Ok(TalkRecord {
        conversation: decode(row)?,
        details: details.map(|details| details.0).unwrap_or_default(),
        read_at: row.try_get(CONVERSATION_COLUMNS + 1)?,
        participants: Vec::new(),
        messages: Vec::new(),
    })
}

/// Adds the participants and the lines.
async fn complete(conn: &mut TimedConnection, records: &mut [TalkRecord]) -> Result<(), Error> {
    let ids: Vec<Uuid> = records.iter().map(|one| one.conversation.id.0).collect();
    let starts = records.iter().map(|record| record.conversation.created_at);
    let ends = records.iter().map(|record| {
        let conversation = &record.conversation;
        conversation.ended_at.unwrap_or(conversation.created_at)
    });
    let (Some(from), Some(to)) = (starts.min(), ends.max()) else {
        return Ok(());
    };
    let places: HashMap<Uuid, usize> = ids.iter().copied().zip(0..).collect();
    let find = query!(PARTICIPANTS_SQL, array(&ids));
    for row in &find.fetch_all(&mut *conn).await? {
        if let Some(place) = places.get(&row.try_get(0)?) {
            records[*place].participants.push(participant(row)?);
        }
    }
    let find = query!(LINES_SQL, array(&ids), from, to);
    for line in conn.rows(find, decode::<Message>).await? {
        if let Some(place) = places.get(&line.conversation_id.0) {
            records[*place].messages.push(line);
        }
    }
    Ok(())
}

fn participant(row: &PgRow) -> Result<TalkParticipant, Error> {
    Ok(TalkParticipant {
        companion: row.try_get(1)?,
        character: slug(row.try_get(2)?)?,
        name: row.try_get(3)?,
        opinion: f64::from(row.try_get::<f32, _>(4)?),
        before: named(row.try_get(5)?)?,
        after: named(row.try_get(6)?)?,
    })
}
