//! Chat sessions between people and characters.

use super::consequences::{tell_of_deletion, void_summaries};
use crate::connection::TimedConnection;
use crate::decode::{decode, decode_at, decode_fields};
use crate::parameter::{Query, array, bind, query};
use crate::row::{count, envelope_data, first, ordinal, slug, strange, word};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::room::TalkChange;
use parlor_model::session::character_id;
use parlor_model::{ConversationId, LineChanges, MessageId, OutboxRow, Session, SessionLine};
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::sessions::{
    AppendResult, LINES_SINCE_MAX, NewLine, SessionFilter, Sessions, sessions_page,
};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{Error, Row};
use uuid::Uuid;

/// The columns that [`session`] reads.
macro_rules! session_columns {
    () => {
        "id, world, character, owner, username, title, status, lines, created_at, updated_at,
         ended_at, place, COALESCE(address, character), branched_from, options"
    };
}
const BEGIN_SQL: &str = "
WITH account AS (SELECT FROM accounts WHERE id = $5 FOR KEY SHARE),
begun AS (
    INSERT INTO sessions (id, world, character, character_id, owner, username, title, status, lines,
        created_at, updated_at, ended_at, lease_until, address, branched_from, options)
    SELECT $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, NULLIF($15, '[]'::jsonb), $16 FROM account
    ON CONFLICT (id) DO NOTHING
)
SELECT EXISTS (SELECT FROM account)";
const RESUME_SQL: &str = concat!(
    "UPDATE sessions SET status = 'ACTIVE', ended_at = NULL, updated_at = $3, lease_until = $4
     WHERE id = $1 AND owner = $2 RETURNING ",
    session_columns!()
);
/// Locks in id order, like every statement that locks several sessions.
const RENEW_SQL: &str = "
WITH locked AS (SELECT id FROM sessions WHERE id = ANY ($1::uuid[]) ORDER BY id FOR UPDATE)
UPDATE sessions s SET status = 'ACTIVE', ended_at = NULL, lease_until = $2
FROM locked WHERE s.id = locked.id RETURNING s.id, s.lines";
const CLOSE_SQL: &str = "
UPDATE sessions SET status = 'CLOSED', ended_at = $2, updated_at = $2
WHERE id = $1 AND status = 'ACTIVE'";
const CLOSE_ENDED_SQL: &str = "
WITH ended AS (
    SELECT id FROM sessions WHERE status = 'ACTIVE' AND lease_until < $1
    ORDER BY id LIMIT $2 FOR UPDATE SKIP LOCKED
)
UPDATE sessions s SET status = 'CLOSED', ended_at = $1, updated_at = $1
FROM ended WHERE s.id = ended.id";
const FIND_SQL: &str = concat!(
    "SELECT ",
    session_columns!(),
    " FROM sessions WHERE id = $1"
);
const LIST_SQL: &str = concat!(
    "SELECT ",
    session_columns!(),
    " FROM sessions
     WHERE owner = $1 AND place < $2 AND ($3::text IS NULL OR (world = $3 AND character = $4))
     ORDER BY place DESC LIMIT $5"
);
/// The session's id, then the columns of a line.
macro_rules! line_columns {
    () => {
        "l.session_id, l.id, l.line_order, l.role, l.content, l.fallback, l.created_at, l.changes, l.care"
    };
}
const APPEND_FRESH_SQL: &str = "
SELECT n, line_order
FROM append_fresh_session_lines($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16,
    $17, $18)";
const APPEND_SQL: &str = "
SELECT n, line_order, added, role, fallback, created_at, content
FROM append_session_lines($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17,
    $18)";
const MARK_SQL: &str = "UPDATE session_lines SET care = $3 WHERE session_id = $1 AND id = $2";
pub(super) const LINES_SQL: &str = concat!(
    "SELECT ",
    line_columns!(),
    " FROM session_lines l WHERE session_id = $1 AND line_order > $2 ORDER BY line_order LIMIT $3"
);
const ONE_LINE_SQL: &str = concat!(
    "SELECT ",
    line_columns!(),
    " FROM session_lines l WHERE session_id = $1 AND id = $2"
);
const SINCE_SQL: &str = concat!(
    "SELECT ",
    line_columns!(),
    " FROM unnest($1::uuid[], $2::bigint[]) AS u (session_id, seen), LATERAL (
         SELECT * FROM session_lines
         WHERE session_id = u.session_id AND line_order > u.seen ORDER BY line_order LIMIT $3
     ) l ORDER BY l.session_id, l.line_order"
);
const CHANGE_SQL: &str = "
UPDATE sessions SET title = NULLIF(COALESCE($3, title), ''),
    options = COALESCE(options, '{}') || $4 WHERE id = $1 AND owner = $2";
/// A `WITH` that removes sessions. Also deletes their events, which contain message text: even those waiting in a paused
/// world, and dead letters.
macro_rules! remove_sessions {
    ($which:literal) => {
        concat!(
            "WITH gone AS (DELETE FROM sessions WHERE ",
            $which,
            " RETURNING id, false AS in_room, owner, world, character, lines
             ), events AS (
                 DELETE FROM outbox o USING gone WHERE o.conversation_id = gone.id
             ), letters AS (
                 DELETE FROM dead_letters l USING gone
                 WHERE l.sendable #>> '{attributes,subject}' = gone.id::text
             )"
        )
    };
}
macro_rules! delete_sessions {
    ($which:literal) => {
        concat!(
            remove_sessions!($which),
            ", summaries AS (",
            void_summaries!("SELECT owner, world, character FROM gone WHERE lines > 0"),
            "), ",
            tell_of_deletion!(),
            " SELECT id FROM gone"
        )
    };
}
/// For a session whose lines live on in a room.
pub(super) const REMOVE_SQL: &str = concat!(remove_sessions!("id = $1"), " SELECT id FROM gone");
const DELETE_SQL: &str = delete_sessions!("owner = $1 AND id = $2");
pub(crate) const DELETE_ALL_SQL: &str = delete_sessions!("owner = $1");
/// The index of the `place` column in [`session_columns`].
const PLACE: usize = 11;

decode_fields! {
    SessionLine: id, order, role, text, fallback, at, changes, care;
}

#[async_trait]
impl Sessions for PostgresStore {
    async fn begin_session(
        &self,
        session: &Session,
        lease_until: DateTime<Utc>,
    ) -> PortResult<bool> {
        let begin = query!(
            BEGIN_SQL,
            session.id,
            &session.world,
            &session.character,
            character_id(&session.world, &session.character),
            session.owner,
            &session.username,
            session.title.as_deref(),
            session.status,
            session.lines,
            session.created_at,
            session.updated_at,
            session.ended_at,
            lease_until,
            &session.address,
            Json(&session.branched_from),
            (!session.options.is_default()).then_some(Json(&session.options)),
        );
        self.one_row("can't begin a session", begin, first).await
    }

    async fn resume_session(
        &self,
        id: ConversationId,
        owner: Uuid,
        now: DateTime<Utc>,
        lease_until: DateTime<Utc>,
    ) -> PortResult<Option<Session>> {
        let resume = query!(RESUME_SQL, id, owner, now, lease_until);
        self.row("can't resume a session", resume, session).await
    }

    async fn renew_sessions(
        &self,
        ids: &[ConversationId],
        lease_until: DateTime<Utc>,
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let renew = query!(RENEW_SQL, array(ids), lease_until);
        self.rows("can't renew sessions", renew, decode).await
    }

    async fn close_session(&self, id: ConversationId, now: DateTime<Utc>) -> PortResult<bool> {
        let close = query!(CLOSE_SQL, id, now);
        self.changed("can't close a session", close).await
    }

    async fn close_ended_sessions(&self, now: DateTime<Utc>, limit: u32) -> PortResult<u32> {
        let close = query!(CLOSE_ENDED_SQL, now, limit);
        let closed = self.count_changed("can't close sessions", close).await?;
        Ok(u32::try_from(closed).unwrap_or(u32::MAX))
    }

    async fn append_lines(&self, lines: Vec<NewLine>) -> PortResult<Vec<AppendResult>> {
        const WHAT: &str = "can't add lines to sessions";
        if lines.is_empty() {
            return Ok(Vec::new());
        }
        if lines.iter().any(|line| line.care.is_some()) {
            return self
                .with_transaction(WHAT, |mut transaction| async move {
                    let appended = append_marked(&mut transaction, &lines).await?;
                    transaction.commit().await?;
                    Ok(appended)
                })
                .await;
        }
        let mut connection = self.warm_connection(WHAT).await?;
        let appended = append(&mut connection, &lines).await;
        let appended = appended.map_err(|error| self.failed(WHAT, &error))?;
        self.keep_warm(connection);
        Ok(appended)
    }

    async fn session(&self, id: ConversationId) -> PortResult<Option<Session>> {
        let find = query!(FIND_SQL, id);
        self.row("can't look for a session", find, session).await
    }

    async fn sessions(
        &self,
        filter: &SessionFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Session>> {
        let with = filter.with.as_ref();
        let (world, character) = (with.map(|with| &with.0), with.map(|with| &with.1));
        let before = after.map_or(i64::MAX, |cursor| cursor.minor);
        let placed = |row: &PgRow| Ok((session(row)?, row.try_get(PLACE)?));
        let list = query!(LIST_SQL, filter.owner, before, world, character, limit);
        let found = self.rows("can't list sessions", list, placed).await?;
        Ok(sessions_page(found, limit))
    }

    async fn session_lines(
        &self,
        id: ConversationId,
        after: u32,
        limit: u32,
    ) -> PortResult<Vec<SessionLine>> {
        let list = query!(LINES_SQL, id, after, limit);
        self.rows("can't read lines of a session", list, |row| {
            decode_at(row, 1)
        })
        .await
    }

    async fn session_line(
        &self,
        id: ConversationId,
        line: MessageId,
    ) -> PortResult<Option<SessionLine>> {
        let find = query!(ONE_LINE_SQL, id, line);
        self.row("can't read a line of a session", find, |row| {
            decode_at(row, 1)
        })
        .await
    }

    async fn lines_since(
        &self,
        seen: &[(ConversationId, u32)],
    ) -> PortResult<Vec<(ConversationId, SessionLine)>> {
        if seen.is_empty() {
            return Ok(Vec::new());
        }
        let list = query!(
            SINCE_SQL,
            array(seen.iter().map(|(id, _)| id)),
            array(seen.iter().map(|(_, order)| *order)),
            LINES_SINCE_MAX,
        );
        self.rows("can't read new lines of sessions", list, decode)
            .await
    }

    async fn change_session(
        &self,
        id: ConversationId,
        owner: Uuid,
        change: &TalkChange,
    ) -> PortResult<bool> {
        let change = query!(CHANGE_SQL, id, owner, change.title.as_deref(), Json(change));
        self.changed("can't change a session", change).await
    }

    async fn delete_session(&self, id: ConversationId, owner: Uuid) -> PortResult<bool> {
        let delete = query!(DELETE_SQL, owner, id);
        let deleted = self.row("can't delete a session", delete, |_| Ok(()));
        Ok(deleted.await?.is_some())
    }

    async fn delete_sessions_of(&self, owner: Uuid) -> PortResult<Vec<ConversationId>> {
        self.with_connection("can't delete sessions", |mut connection| async move {
            let delete = query!(DELETE_ALL_SQL, owner);
            let deleted = delete.fetch_all(connection.patient()).await?;
            deleted.iter().map(decode).collect()
        })
        .await
    }
}

/// Appends lines, nearly always by the fast path: a line that already exists only arrives after a crash.
async fn append(
    connection: &mut TimedConnection,
    lines: &[NewLine],
) -> Result<Vec<AppendResult>, Error> {
    let events: Vec<_> = lines.iter().map(LineAnnouncement::of).collect();
    let fresh = bind_lines(query!(APPEND_FRESH_SQL), lines, &events);
    let (rows, all_fresh) = match fresh.fetch_all(&mut *connection).await {
        Err(Error::Database(error)) if error.is_unique_violation() => {
            let some_known = bind_lines(query!(APPEND_SQL), lines, &events);
            (some_known.fetch_all(&mut *connection).await?, false)
        }
        rows => (rows?, true),
    };
    append_results(connection, lines, &rows, all_fresh).await
}

/// Appends lines of which some have a mark of care, inside a transaction. They are too rare to burden the fast path.
async fn append_marked(
    connection: &mut TimedConnection,
    lines: &[NewLine],
) -> Result<Vec<AppendResult>, Error> {
    let events: Vec<_> = lines.iter().map(LineAnnouncement::of).collect();
    let append = bind_lines(query!(APPEND_SQL), lines, &events);
    let rows = append.fetch_all(&mut *connection).await?;
    let appended = append_results(connection, lines, &rows, false).await?;
    for (new, appended) in lines.iter().zip(&appended) {
        if let (Some(care), AppendResult::Added(..)) = (&new.care, appended) {
            connection
                .run(query!(MARK_SQL, new.session, new.id, Json(care)))
                .await?;
        }
    }
    Ok(appended)
}

async fn append_results(
    connection: &mut TimedConnection,
    lines: &[NewLine],
    rows: &[PgRow],
    all_fresh: bool,
) -> Result<Vec<AppendResult>, Error> {
    let mut appended = vec![AppendResult::Gone; lines.len()];
    for row in rows {
        let place = ordinal(row)?;
        let (Some(new), Some(slot)) = (lines.get(place), appended.get_mut(place)) else {
            return Err(strange("place of a line", &place.to_string()));
        };
        let order = count(row.try_get(1)?)?;
        *slot = if all_fresh || row.try_get(2)? {
            AppendResult::Added(new.line(order), new.event_row(order))
        } else {
            AppendResult::Known(SessionLine {
                id: new.id,
                order,
                role: word(row.try_get(3)?)?,
                fallback: row.try_get(4)?,
                changes: LineChanges::default(),
                at: row.try_get(5)?,
                text: row.try_get(6)?,
                care: None,
            })
        };
    }
    // A line that already existed may have been edited since.
    for (new, appended) in lines.iter().zip(&mut appended) {
        if let AppendResult::Known(known) = appended {
            let find = query!(ONE_LINE_SQL, new.session, new.id);
            if let Some(stored) = connection.row(find, |row| decode_at(row, 1)).await? {
                *known = stored;
            }
        }
    }
    Ok(appended)
}

/// Binds the arguments of the two SQL functions that append lines.
fn bind_lines<'q>(
    query: Query<'q>,
    lines: &[NewLine],
    events: &[Option<LineAnnouncement>],
) -> Query<'q> {
    let events = || events.iter().map(Option::as_ref);
    let rows = || events().map(|event| Some(&event?.row));
    let envelopes = || rows().map(|row| Some(&row?.envelope));
    bind!(
        query,
        array(lines.iter().map(|line| line.session)),
        array(lines.iter().map(|line| line.id)),
        array(lines.iter().map(|line| line.role)),
        array(lines.iter().map(|line| line.fallback)),
        array(lines.iter().map(|line| line.at)),
        array(lines.iter().map(|line| &line.text)),
        array(lines.iter().map(|line| line.title.as_deref())),
        array(envelopes().map(|e| Some(e?.id))),
        array(envelopes().map(|e| Some(&e?.world))),
        array(rows().map(|row| Some(&row?.inbox))),
        array(rows().map(|row| Some(row?.due_at))),
        array(rows().map(|row| Some(row?.parked))),
        array(envelopes().map(|e| Some(e?.kind()))),
        array(envelopes().map(|e| Some(&e?.recipient))),
        array(envelopes().map(|e| Some(e?.time))),
        array(envelopes().map(|e| Some(e?.traceparent.to_string()))),
        array(events().map(|event| Some(&event?.head))),
        array(events().map(|event| event?.tail.as_deref())),
    )
}

/// The event that announces a line: its outbox row, and its data split around the line's order, which the database
/// fills in. Data that contains no order has no second half.
struct LineAnnouncement {
    row: OutboxRow,
    head: String,
    tail: Option<String>,
}

impl LineAnnouncement {
    fn of(line: &NewLine) -> Option<Self> {
        // Quotes inside a JSON string are escaped, so this can't match anywhere else.
        const ORDER: &str = ",\"order\":4294967295";
        let row = line.event_row(u32::MAX)?;
        let data = envelope_data(&row.envelope);
        let (head, tail) = match data.split_once(ORDER) {
            Some((head, tail)) => (format!("{head},\"order\":"), Some(tail.to_owned())),
            None => (data, None),
        };
        Some(Self { row, head, tail })
    }
}

fn session(row: &PgRow) -> Result<Session, Error> {
    Ok(Session {
        id: ConversationId(row.try_get(0)?),
        world: slug(row.try_get(1)?)?,
        character: slug(row.try_get(2)?)?,
        address: slug(row.try_get(12)?)?,
        owner: row.try_get(3)?,
        username: row.try_get(4)?,
        title: row.try_get(5)?,
        status: word(row.try_get(6)?)?,
        lines: count(row.try_get(7)?)?,
        created_at: row.try_get(8)?,
        updated_at: row.try_get(9)?,
        ended_at: row.try_get(10)?,
        branched_from: decode_at(row, 13)?,
        options: decode_at(row, 14)?,
    })
}
