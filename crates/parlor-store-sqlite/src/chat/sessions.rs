//! Chat sessions between people and characters.

use super::{deliveries, summaries};
use crate::codec::{self, first, to_json};
use crate::core::commit::send_one;
use crate::core::outbox::EncodedRow;
use crate::decode::{decode, decode_at, decode_fields};
use crate::fault::Result;
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::room::TalkChange;
use parlor_model::{ConversationId, MessageId, Session, SessionLine};
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::sessions::{
    AppendResult, LINES_SINCE_MAX, NewLine, SessionFilter, Sessions, sessions_page,
};
use rusqlite::{Connection, OptionalExtension, Row};
use uuid::Uuid;

const HAS_ACCOUNT: &str = "SELECT EXISTS (SELECT 1 FROM accounts WHERE id = ?1)";
const BEGIN: &str = "INSERT INTO sessions (id, world, character, owner, username, title, status, \
     lines, created_at, updated_at, ended_at, lease_until, address, branched_from, options) \
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, nullif(?14, '[]'), ?15) \
     ON CONFLICT (id) DO NOTHING";
/// The columns that [`session`] reads.
macro_rules! session_columns {
    () => {
        "id, world, character, owner, username, title, status, lines, created_at, updated_at, \
         ended_at, seq, ifnull(address, character), branched_from, options"
    };
}
const RESUME: &str = concat!(
    "UPDATE sessions SET status = 0, ended_at = NULL, updated_at = ?3, lease_until = ?4 \
     WHERE id = ?1 AND owner = ?2 RETURNING ",
    session_columns!()
);
const RENEW: &str = "UPDATE sessions SET status = 0, ended_at = NULL, lease_until = ?2 \
     WHERE id = ?1 RETURNING lines";
const CLOSE: &str = "UPDATE sessions SET status = 1, ended_at = ?2, updated_at = ?2 \
     WHERE id = ?1 AND status = 0";
const CLOSE_ENDED: &str = "UPDATE sessions SET status = 1, ended_at = ?1, updated_at = ?1 \
     WHERE seq IN (SELECT seq FROM sessions WHERE status = 0 AND lease_until < ?1 \
                   ORDER BY lease_until LIMIT ?2)";
const FIND: &str = concat!(
    "SELECT ",
    session_columns!(),
    " FROM sessions WHERE id = ?1"
);
const LIST: &str = concat!(
    "SELECT ",
    session_columns!(),
    " FROM sessions WHERE owner = ?1 AND seq < ?2 AND (?3 IS NULL OR (world = ?3 AND character = ?4))
     ORDER BY seq DESC LIMIT ?5"
);
const PLACE: &str = "SELECT seq, lines FROM sessions WHERE id = ?1";
const FIND_LINE: &str = "SELECT id, ord, role, text, fallback, at, changes, care FROM session_lines \
     WHERE session = ?1 AND id = ?2";
const ADD_LINE: &str = "INSERT INTO session_lines (session, ord, id, role, fallback, at, text, care) \
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)";
const COUNT_LINE: &str = "UPDATE sessions SET lines = ?2, updated_at = max(updated_at, ?3), \
     title = ifnull(title, ?4) WHERE seq = ?1";
pub(super) const LINES: &str = "SELECT l.id, l.ord, l.role, l.text, l.fallback, l.at, l.changes, l.care \
     FROM sessions AS s JOIN session_lines AS l ON l.session = s.seq \
     WHERE s.id = ?1 AND l.ord > ?2 ORDER BY l.ord LIMIT ?3";
const ONE_LINE: &str = "SELECT l.id, l.ord, l.role, l.text, l.fallback, l.at, l.changes, l.care \
     FROM sessions AS s JOIN session_lines AS l ON l.session = s.seq \
     WHERE s.id = ?1 AND l.id = ?2";
const CHANGE: &str = "UPDATE sessions SET title = nullif(ifnull(?3, title), ''), \
     options = json_patch(ifnull(options, '{}'), ?4) WHERE id = ?1 AND owner = ?2";
const HAS_OTHER_NOTE: &str =
    "SELECT 1 FROM sessions WHERE id = ?1 AND owner = ?2 AND options ->> 'note' NOT IN ('', ?3)";
const OWNED: &str = "SELECT seq, id FROM sessions WHERE owner = ?1 AND (?2 IS NULL OR id = ?2)";
const FORGET_LINES: &str = "DELETE FROM session_lines WHERE session = ?1";
const FORGET: &str = "DELETE FROM sessions WHERE seq = ?1";
/// Also deletes the sessions' events, which contain message text: even those waiting in a paused world, and dead
/// letters.
const FORGET_EVENTS: [&str; 2] = [
    "DELETE FROM outbox WHERE conversation IN \
     (SELECT id FROM sessions WHERE owner = ?1 AND (?2 IS NULL OR id = ?2))",
    "DELETE FROM dead_letters WHERE conversation IN \
     (SELECT id FROM sessions WHERE owner = ?1 AND (?2 IS NULL OR id = ?2))",
];
/// The index of the `seq` column in [`session_columns`].
const SEQ: usize = 11;

decode_fields! {
    SessionLine: id, order, role, text, fallback, at, changes, care;
}

#[async_trait]
impl Sessions for SqliteStore {
    async fn begin_session(
        &self,
        session: &Session,
        lease_until: DateTime<Utc>,
    ) -> PortResult<bool> {
        let session = session.clone();
        self.write("begin a session", move |tx| {
            if !tx.one_row(HAS_ACCOUNT, params![session.owner], first::<bool>)? {
                return Ok(false);
            }
            let options = &session.options;
            let options = (!options.is_default()).then(|| to_json(options));
            let values = params![
                session.id,
                session.world,
                session.character,
                session.owner,
                session.username,
                session.title,
                session.status,
                session.lines,
                session.created_at,
                session.updated_at,
                session.ended_at,
                lease_until,
                session.address,
                to_json(&session.branched_from),
                options,
            ];
            tx.run(BEGIN, values)?;
            Ok(true)
        })
        .await
    }

    async fn resume_session(
        &self,
        id: ConversationId,
        owner: Uuid,
        now: DateTime<Utc>,
        lease_until: DateTime<Utc>,
    ) -> PortResult<Option<Session>> {
        self.write("resume a session", move |tx| {
            tx.row(RESUME, params![id, owner, now, lease_until], session)
        })
        .await
    }

    async fn renew_sessions(
        &self,
        ids: &[ConversationId],
        lease_until: DateTime<Utc>,
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        let ids = ids.to_vec();
        self.write("renew sessions", move |tx| {
            let mut renew = tx.conn.prepare_cached(RENEW)?;
            let mut renewed = Vec::with_capacity(ids.len());
            for id in &ids {
                let values = params![id, lease_until];
                let lines = renew.query_row(values, first).optional()?;
                renewed.extend(lines.map(|lines| (*id, lines)));
            }
            Ok(renewed)
        })
        .await
    }

    async fn close_session(&self, id: ConversationId, now: DateTime<Utc>) -> PortResult<bool> {
        let close = query!(CLOSE, id, now);
        self.changed("close a session", close).await
    }

    async fn close_ended_sessions(&self, now: DateTime<Utc>, limit: u32) -> PortResult<u32> {
        self.write("close sessions", move |tx| {
            let closed = tx.run(CLOSE_ENDED, params![now, limit])?;
            Ok(u32::try_from(closed).unwrap_or(u32::MAX))
        })
        .await
    }

    async fn append_lines(&self, lines: Vec<NewLine>) -> PortResult<Vec<AppendResult>> {
        self.write("add lines to sessions", move |tx| {
            lines.iter().map(|line| append(tx, line)).collect()
        })
        .await
    }

    async fn session(&self, id: ConversationId) -> PortResult<Option<Session>> {
        let find = query!(FIND, id);
        self.row("look for a session", find, session).await
    }

    async fn sessions(
        &self,
        filter: &SessionFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Session>> {
        let (world, character) = filter.with.clone().unzip();
        let before = after.map_or(i64::MAX, |cursor| cursor.minor);
        let placed = |row: &Row<'_>| Ok((session(row)?, row.get(SEQ)?));
        let list = query!(LIST, filter.owner, before, world, character, limit);
        let found = self.rows("list sessions", list, placed).await?;
        Ok(sessions_page(found, limit))
    }

    async fn session_lines(
        &self,
        id: ConversationId,
        after: u32,
        limit: u32,
    ) -> PortResult<Vec<SessionLine>> {
        let list = query!(LINES, id, after, limit);
        self.rows("read lines of a session", list, decode).await
    }

    async fn session_line(
        &self,
        id: ConversationId,
        line: MessageId,
    ) -> PortResult<Option<SessionLine>> {
        let find = query!(ONE_LINE, id, line);
        self.row("read a line of a session", find, decode).await
    }

    async fn lines_since(
        &self,
        seen: &[(ConversationId, u32)],
    ) -> PortResult<Vec<(ConversationId, SessionLine)>> {
        let seen = seen.to_vec();
        self.read("read new lines of sessions", move |conn| {
            let mut all = Vec::new();
            for (id, after) in &seen {
                let lines = conn.rows(LINES, params![id, after, LINES_SINCE_MAX], decode)?;
                all.extend(lines.into_iter().map(|line| (*id, line)));
            }
            Ok(all)
        })
        .await
    }

    async fn change_session(
        &self,
        id: ConversationId,
        owner: Uuid,
        change: &TalkChange,
    ) -> PortResult<bool> {
        let change = change.clone();
        self.write("change a session", move |tx| {
            if let Some(note) = &change.note
                && tx.exists(HAS_OTHER_NOTE, params![id, owner, note])?
            {
                tx.erase();
            }
            let values = params![id, owner, change.title, to_json(&change)];
            Ok(tx.run(CHANGE, values)? > 0)
        })
        .await
    }

    async fn delete_session(&self, id: ConversationId, owner: Uuid) -> PortResult<bool> {
        self.write("delete a session", move |tx| {
            Ok(!delete(tx, owner, Some(id))?.is_empty())
        })
        .await
    }

    async fn delete_sessions_of(&self, owner: Uuid) -> PortResult<Vec<ConversationId>> {
        self.write("delete sessions", move |tx| delete(tx, owner, None))
            .await
    }
}

fn append(tx: &mut Tx<'_>, new: &NewLine) -> Result<AppendResult> {
    let place: Option<(i64, u32)> = tx.row(PLACE, params![new.session], decode)?;
    let Some((session, lines)) = place else {
        return Ok(AppendResult::Gone);
    };
    let known = tx.row(FIND_LINE, params![session, new.id], decode)?;
    if let Some(known) = known {
        return Ok(AppendResult::Known(known));
    }
    let order = lines + 1;
    let values = params![
        session,
        order,
        new.id,
        new.role,
        new.fallback,
        new.at,
        new.text,
        new.care.as_ref().map(to_json),
    ];
    tx.run(ADD_LINE, values)?;
    tx.run(COUNT_LINE, params![session, order, new.at, new.title])?;
    let event = new.event_row(order);
    if let Some(row) = &event {
        send_one(tx, &EncodedRow::encode(row))?;
    }
    Ok(AppendResult::Added(new.line(order), event))
}

/// Deletes somebody's sessions, or one of them, with everything said there.
pub(crate) fn delete(
    tx: &mut Tx<'_>,
    owner: Uuid,
    only: Option<ConversationId>,
) -> Result<Vec<ConversationId>> {
    let values = params![owner, only];
    let found: Vec<(i64, ConversationId)> = tx.rows(OWNED, values, decode)?;
    if found.is_empty() {
        return Ok(Vec::new());
    }
    forget_events(tx.conn, owner, only)?;
    for (seq, id) in &found {
        tx.run(summaries::VOID_OF_CHAT, params![seq])?;
        deliveries::of_deletion(tx.conn, *id)?;
        remove(tx, *seq)?;
    }
    Ok(found.into_iter().map(|(_, id)| id).collect())
}

pub(super) fn forget_events(
    conn: &Connection,
    owner: Uuid,
    only: Option<ConversationId>,
) -> Result<()> {
    for events in FORGET_EVENTS {
        conn.run(events, params![owner, only])?;
    }
    Ok(())
}

/// Erases a session's row and its lines.
pub(super) fn remove(tx: &mut Tx<'_>, seq: i64) -> Result<()> {
    tx.run(FORGET_LINES, params![seq])?;
    tx.run(FORGET, params![seq])?;
    tx.erase();
    Ok(())
}

fn session(row: &Row<'_>) -> rusqlite::Result<Session> {
    Ok(Session {
        id: ConversationId(codec::uuid(row, 0)?),
        world: codec::slug(row, 1)?,
        character: codec::slug(row, 2)?,
        address: codec::slug(row, 12)?,
        owner: codec::uuid(row, 3)?,
        username: row.get(4)?,
        title: row.get(5)?,
        status: codec::variant(row, 6)?,
        lines: row.get(7)?,
        created_at: codec::time(row, 8)?,
        updated_at: codec::time(row, 9)?,
        ended_at: codec::optional_time(row, 10)?,
        branched_from: decode_at(row, 13)?,
        options: decode_at(row, 14)?,
    })
}
