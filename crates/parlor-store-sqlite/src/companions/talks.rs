//! Conversations as their owner sees them.

use crate::codec::{self, CONVERSATION, CONVERSATION_COLUMNS, MESSAGE, MessageContext, message};
use crate::decode::{conversation, decode, decode_fields};
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use parlor_model::{AccountId, ConversationId};
use parlor_ports::companions::{MoodPoint, TalkParticipant, TalkRecord};
use parlor_ports::page::{Cursor, Page};
use rusqlite::{Connection, Row};

pub(crate) const READ: &str = "UPDATE conversations SET read_at = ifnull(read_at, ?3) \
     WHERE id = ?1 AND owner = ?2";
pub(crate) const UNREAD: &str = "SELECT count(*) FROM (SELECT read_at FROM conversations \
     WHERE owner = ?1 AND world = ?2 ORDER BY created_at DESC, seq DESC LIMIT ?3) \
     WHERE read_at IS NULL";
pub(crate) const MOODS: &str = "SELECT c.created_at, p.companion, p.mood_after \
     FROM conversations AS c CROSS JOIN conversation_participants AS p ON p.conversation = c.seq \
     WHERE c.owner = ?1 AND c.world = ?2 AND c.created_at >= ?3 \
     ORDER BY c.created_at, c.seq, p.place";
const PARTICIPANTS: &str = "SELECT companion, character, name, opinion, mood_before, mood_after \
     FROM conversation_participants WHERE conversation = ?1 ORDER BY place";

/// ?1 owner, ?2 world, ?3 and ?4 the last row of the previous page.
pub(crate) fn talks_query() -> String {
    format!(
        "SELECT {CONVERSATION}, c.details, c.read_at FROM conversations AS c
         CROSS JOIN worlds AS w ON w.id = c.world
         WHERE c.owner = ?1 AND c.world = ?2 AND c.created_at <= ?3
            AND (c.created_at < ?3 OR c.seq < ?4)
         ORDER BY c.created_at DESC, c.seq DESC LIMIT ?5"
    )
}

decode_fields! {
    MoodPoint: at, companion, mood;
    TalkParticipant: companion, character, name, opinion, before, after;
}

pub(super) fn list(
    conn: &Connection,
    world: i64,
    owner: AccountId,
    after: Option<Cursor>,
    limit: u32,
) -> Result<Page<TalkRecord>> {
    let (time, seq) = after.map_or((i64::MAX, i64::MAX), |last| (last.major, last.minor));
    let values = params![owner, world, time, seq, limit + 1];
    let found = conn.rows(&talks_query(), values, record)?;
    let placed = |(minor, record): (i64, TalkRecord)| {
        let major = codec::micros(record.conversation.created_at);
        (Cursor { major, minor }, (minor, record))
    };
    let page = Page::of_items(found.into_iter().map(placed).collect(), limit);
    let items = page.items.into_iter().map(|found| whole(conn, found));
    Ok(Page {
        items: items.collect::<Result<_>>()?,
        next: page.next,
    })
}

pub(super) fn find(
    conn: &Connection,
    owner: AccountId,
    id: ConversationId,
) -> Result<Option<TalkRecord>> {
    let sql = format!(
        "SELECT {CONVERSATION}, c.details, c.read_at FROM conversations AS c
         CROSS JOIN worlds AS w ON w.id = c.world WHERE c.id = ?1 AND c.owner = ?2"
    );
    let found = conn.row(&sql, params![id, owner], record)?;
    found.map(|found| whole(conn, found)).transpose()
}

/// Reads a record without its lines and participants.
fn record(row: &Row<'_>) -> rusqlite::Result<(i64, TalkRecord)> {
    let record = TalkRecord {
        conversation: conversation(row)?,
        details: codec::json_or_default(row, CONVERSATION_COLUMNS)?,
        read_at: codec::optional_time(row, CONVERSATION_COLUMNS + 1)?,
        participants: Vec::new(),
        messages: Vec::new(),
    };
    Ok((row.get(0)?, record))
}

fn whole(conn: &Connection, (seq, mut record): (i64, TalkRecord)) -> Result<TalkRecord> {
    record.participants = conn.rows(PARTICIPANTS, params![seq], decode)?;
    let place = MessageContext::of(&record.conversation);
    let sql =
        format!("SELECT {MESSAGE} FROM messages AS m WHERE m.conversation = ?1 ORDER BY m.seq");
    record.messages = conn.rows(&sql, params![seq], |row| message(row, place))?;
    Ok(record)
}
