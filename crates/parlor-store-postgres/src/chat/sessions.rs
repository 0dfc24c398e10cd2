//! Chat sessions between people and characters.

use crate::connection::TimedConnection;
use crate::row::{
    conversation_status, conversation_status_text, count, first, slug, speaker_role,
    speaker_role_text, strange,
};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::session::character_id;
use parlor_model::{ConversationId, LineChanges, MessageId, OutboxRow, Session, SessionLine};
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::sessions::{
    AppendResult, LINES_SINCE_MAX, NewLine, SessionFilter, Sessions, sessions_page,
};
use sqlx::postgres::{PgArguments, PgBindIterExt, PgRow};
use sqlx::query::Query;
use sqlx::types::Json;
use sqlx::{Error, Postgres, Row};
use uuid::Uuid;

/// The columns that [`session`] reads.
macro_rules! session_columns {
    () => {
        "id, world, character, owner, username, title, status, lines, created_at, updated_at,
         ended_at, place, COALESCE(address, character)"
    };
}
const BEGIN_SQL: &str = "
WITH account AS (SELECT FROM accounts WHERE id = $5 FOR KEY SHARE),
begun AS (
    INSERT INTO sessions (id, world, character, character_id, owner, username, title, status, lines,
        created_at, updated_at, ended_at, lease_until, address)
    SELECT $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14 FROM account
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
/// The columns that [`line`] reads.
macro_rules! line_columns {
    () => {
        "l.session_id, l.id, l.line_order, l.role, l.content, l.fallback, l.created_at, l.changes"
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
const LINES_SQL: &str = concat!(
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
const RENAME_SQL: &str = "UPDATE sessions SET title = $3 WHERE id = $1 AND owner = $2";
/// Also deletes the sessions' events, which contain message text: even those waiting in a paused world, and dead
/// letters.
macro_rules! delete_sessions {
    ($which:literal) => {
        concat!(
            "WITH gone AS (DELETE FROM sessions WHERE ",
            $which,
            " RETURNING id, owner, world, character, lines
             ), summaries AS (
                 UPDATE memories
                 SET summary = '', pinned = '', pinned_for = '', through = since, revision = revision + 1
                 WHERE (owner, world, character) IN (SELECT owner, world, character FROM gone WHERE lines > 0)
             ), events AS (
                 DELETE FROM outbox o USING gone WHERE o.conversation_id = gone.id
             ), letters AS (
                 DELETE FROM dead_letters l USING gone
                 WHERE l.sendable #>> '{attributes,subject}' = gone.id::text
             )
             SELECT id FROM gone"
        )
    };
}
const DELETE_SQL: &str = delete_sessions!("owner = $1 AND id = $2");
pub(crate) const DELETE_ALL_SQL: &str = delete_sessions!("owner = $1");
/// The index of the `place` column in [`session_columns`].
const PLACE: usize = 11;

#[async_trait]
impl Sessions for PostgresStore {
    async fn begin_session(
        &self,
        session: &Session,
        lease_until: DateTime<Utc>,
    ) -> PortResult<bool> {
        let begin = sqlx::query(BEGIN_SQL)
            .bind(session.id.0)
            .bind(session.world.as_str())
            .bind(session.character.as_str())
            .bind(character_id(&session.world, &session.character))
            .bind(session.owner)
            .bind(&session.username)
            .bind(&session.title)
            .bind(conversation_status_text(session.status))
            .bind(i64::from(session.lines))
            .bind(session.created_at)
            .bind(session.updated_at)
            .bind(session.ended_at)
            .bind(lease_until)
            .bind(session.address.as_str());
        self.one_row("can't begin a session", begin, first).await
    }

    async fn resume_session(
        &self,
        id: ConversationId,
        owner: Uuid,
        now: DateTime<Utc>,
        lease_until: DateTime<Utc>,
    ) -> PortResult<Option<Session>> {
        let resume = sqlx::query(RESUME_SQL)
            .bind(id.0)
            .bind(owner)
            .bind(now)
            .bind(lease_until);
        self.row("can't take up a session", resume, session).await
    }

    async fn renew_sessions(
        &self,
        ids: &[ConversationId],
        lease_until: DateTime<Utc>,
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let renewed = |row: &PgRow| Ok((ConversationId(row.try_get(0)?), count(row.try_get(1)?)?));
        let renew = sqlx::query(RENEW_SQL)
            .bind(ids.iter().map(|id| id.0).bind_iter())
            .bind(lease_until);
        self.rows("can't renew sessions", renew, renewed).await
    }

    async fn close_session(&self, id: ConversationId, now: DateTime<Utc>) -> PortResult<bool> {
        let close = sqlx::query(CLOSE_SQL).bind(id.0).bind(now);
        self.changed("can't close a session", close).await
    }

    async fn close_ended_sessions(&self, now: DateTime<Utc>, limit: u32) -> PortResult<u32> {
        let close = sqlx::query(CLOSE_ENDED_SQL)
            .bind(now)
            .bind(i64::from(limit));
        let closed = self.count_changed("can't close sessions", close).await?;
        Ok(u32::try_from(closed).unwrap_or(u32::MAX))
    }

    async fn append_lines(&self, lines: Vec<NewLine>) -> PortResult<Vec<AppendResult>> {
        if lines.is_empty() {
            return Ok(Vec::new());
        }
        self.with_connection("can't add lines to sessions", |mut connection| async move {
            append(&mut connection, &lines).await
        })
        .await
    }

    async fn session(&self, id: ConversationId) -> PortResult<Option<Session>> {
        let find = sqlx::query(FIND_SQL).bind(id.0);
        self.row("can't look for a session", find, session).await
    }

    async fn sessions(
        &self,
        filter: &SessionFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Session>> {
        let with = filter.with.as_ref();
        let placed = |row: &PgRow| Ok((session(row)?, row.try_get(PLACE)?));
        let list = sqlx::query(LIST_SQL)
            .bind(filter.owner)
            .bind(after.map_or(i64::MAX, |cursor| cursor.minor))
            .bind(with.map(|(world, _)| world.as_str()))
            .bind(with.map(|(_, character)| character.as_str()))
            .bind(i64::from(limit));
        let found = self.rows("can't list sessions", list, placed).await?;
        Ok(sessions_page(found, limit))
    }

    async fn session_lines(
        &self,
        id: ConversationId,
        after: u32,
        limit: u32,
    ) -> PortResult<Vec<SessionLine>> {
        let list = sqlx::query(LINES_SQL)
            .bind(id.0)
            .bind(i64::from(after))
            .bind(i64::from(limit));
        let read = |row: &PgRow| Ok(line(row)?.1);
        self.rows("can't read lines of a session", list, read).await
    }

    async fn session_line(
        &self,
        id: ConversationId,
        line: MessageId,
    ) -> PortResult<Option<SessionLine>> {
        let find = sqlx::query(ONE_LINE_SQL).bind(id.0).bind(line.0);
        let found = self.row("can't read a line of a session", find, self::line);
        Ok(found.await?.map(|(_, line)| line))
    }

    async fn lines_since(
        &self,
        seen: &[(ConversationId, u32)],
    ) -> PortResult<Vec<(ConversationId, SessionLine)>> {
        if seen.is_empty() {
            return Ok(Vec::new());
        }
        let list = sqlx::query(SINCE_SQL)
            .bind(seen.iter().map(|(id, _)| id.0).bind_iter())
            .bind(seen.iter().map(|(_, order)| i64::from(*order)).bind_iter())
            .bind(i64::from(LINES_SINCE_MAX));
        self.rows("can't read new lines of sessions", list, line)
            .await
    }

    async fn rename_session(
        &self,
        id: ConversationId,
        owner: Uuid,
        title: &str,
    ) -> PortResult<bool> {
        let rename = sqlx::query(RENAME_SQL).bind(id.0).bind(owner).bind(title);
        self.changed("can't rename a session", rename).await
    }

    async fn delete_session(&self, id: ConversationId, owner: Uuid) -> PortResult<bool> {
        let delete = sqlx::query(DELETE_SQL).bind(owner).bind(id.0);
        let deleted = self.row("can't delete a session", delete, |_| Ok(()));
        Ok(deleted.await?.is_some())
    }

    async fn delete_sessions_of(&self, owner: Uuid) -> PortResult<Vec<ConversationId>> {
        self.with_connection("can't delete sessions", |mut connection| async move {
            let deleted: Vec<Uuid> = sqlx::query_scalar(DELETE_ALL_SQL)
                .bind(owner)
                .fetch_all(connection.patient())
                .await?;
            Ok(deleted.into_iter().map(ConversationId).collect())
        })
        .await
    }
}

/// Appends lines, nearly always by the fast path: a line that already exists only arrives after a crash.
async fn append(
    connection: &mut TimedConnection,
    lines: &[NewLine],
) -> Result<Vec<AppendResult>, Error> {
    let tells: Vec<_> = lines.iter().map(Tell::of).collect();
    let fresh = bind_lines(sqlx::query(APPEND_FRESH_SQL), lines, &tells);
    let (rows, all_fresh) = match fresh.fetch_all(&mut *connection).await {
        Err(Error::Database(error)) if error.is_unique_violation() => {
            let some_known = bind_lines(sqlx::query(APPEND_SQL), lines, &tells);
            (some_known.fetch_all(&mut *connection).await?, false)
        }
        rows => (rows?, true),
    };
    let mut appended = vec![AppendResult::Gone; lines.len()];
    for row in &rows {
        let place = usize::try_from(row.try_get::<i64, _>(0)? - 1).unwrap_or(usize::MAX);
        let (Some(new), Some(slot)) = (lines.get(place), appended.get_mut(place)) else {
            return Err(strange("place of a line", &place.to_string()));
        };
        let order = count(row.try_get(1)?)?;
        *slot = if all_fresh || row.try_get(2)? {
            AppendResult::Added(new.line(order), new.told(order))
        } else {
            AppendResult::Known(SessionLine {
                id: new.id,
                order,
                role: speaker_role(row.try_get(3)?)?,
                fallback: row.try_get(4)?,
                changes: LineChanges::default(),
                at: row.try_get(5)?,
                text: row.try_get(6)?,
            })
        };
    }
    // A line that already existed may have been edited since.
    for (new, appended) in lines.iter().zip(&mut appended) {
        if let AppendResult::Known(known) = appended {
            let find = sqlx::query(ONE_LINE_SQL).bind(new.session.0).bind(new.id.0);
            if let Some(row) = find.fetch_optional(&mut *connection).await? {
                *known = line(&row)?.1;
            }
        }
    }
    Ok(appended)
}

/// Binds the arguments of the two SQL functions that append lines.
fn bind_lines<'q>(
    query: Query<'q, Postgres, PgArguments>,
    lines: &'q [NewLine],
    tells: &'q [Tell],
) -> Query<'q, Postgres, PgArguments> {
    let tell = |of: fn(&OutboxRow) -> &str| tells.iter().map(move |t| t.row().map(of));
    query
        .bind(lines.iter().map(|line| line.session.0).bind_iter())
        .bind(lines.iter().map(|line| line.id.0).bind_iter())
        .bind(
            lines
                .iter()
                .map(|line| speaker_role_text(line.role))
                .bind_iter(),
        )
        .bind(lines.iter().map(|line| line.fallback).bind_iter())
        .bind(lines.iter().map(|line| line.at).bind_iter())
        .bind(lines.iter().map(|line| line.text.as_str()).bind_iter())
        .bind(lines.iter().map(|line| line.title.as_deref()).bind_iter())
        .bind(
            tells
                .iter()
                .map(|t| t.row().map(|row| row.envelope.id.0))
                .bind_iter(),
        )
        .bind(tell(|row| row.envelope.world.as_str()).bind_iter())
        .bind(tell(|row| &row.inbox).bind_iter())
        .bind(
            tells
                .iter()
                .map(|t| t.row().map(|row| row.due_at))
                .bind_iter(),
        )
        .bind(
            tells
                .iter()
                .map(|t| t.row().map(|row| row.parked))
                .bind_iter(),
        )
        .bind(tell(|row| row.envelope.kind()).bind_iter())
        .bind(tell(|row| row.envelope.recipient.as_str()).bind_iter())
        .bind(
            tells
                .iter()
                .map(|t| t.row().map(|row| row.envelope.time))
                .bind_iter(),
        )
        .bind(
            tells
                .iter()
                .map(|t| t.row().map(|row| row.envelope.traceparent.to_string()))
                .bind_iter(),
        )
        .bind(
            tells
                .iter()
                .map(|t| t.0.as_ref().map(|(_, head, _)| head.as_str()))
                .bind_iter(),
        )
        .bind(tells.iter().map(|t| t.0.as_ref()?.2.as_deref()).bind_iter())
}

/// The event that announces a line: its outbox row, and its data split around the line's order, which the database
/// fills in. Data that contains no order has no second half.
struct Tell(Option<(OutboxRow, String, Option<String>)>);

impl Tell {
    fn of(line: &NewLine) -> Self {
        // Quotes inside a JSON string are escaped, so this can't match anywhere else.
        const ORDER: &str = ",\"order\":4294967295";
        Self(line.told(u32::MAX).map(|row| {
            let data = String::from_utf8(row.envelope.record()).expect("serde_json writes UTF-8");
            match data.split_once(ORDER) {
                Some((head, tail)) => (row, format!("{head},\"order\":"), Some(tail.to_owned())),
                None => (row, data, None),
            }
        }))
    }

    fn row(&self) -> Option<&OutboxRow> {
        self.0.as_ref().map(|(row, ..)| row)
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
        status: conversation_status(row.try_get(6)?)?,
        lines: count(row.try_get(7)?)?,
        created_at: row.try_get(8)?,
        updated_at: row.try_get(9)?,
        ended_at: row.try_get(10)?,
    })
}

pub(super) fn line(row: &PgRow) -> Result<(ConversationId, SessionLine), Error> {
    let changes: Option<Json<LineChanges>> = row.try_get(7)?;
    Ok((
        ConversationId(row.try_get(0)?),
        SessionLine {
            id: MessageId(row.try_get(1)?),
            order: count(row.try_get(2)?)?,
            role: speaker_role(row.try_get(3)?)?,
            text: row.try_get(4)?,
            fallback: row.try_get(5)?,
            at: row.try_get(6)?,
            changes: changes.map(|changes| changes.0).unwrap_or_default(),
        },
    ))
}
