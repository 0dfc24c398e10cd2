//! Chat sessions between people and characters.

use super::session_deletion;
use super::session_lines::{EARLIEST, LATEST, LINE, LINES, LINES_SINCE};
use crate::database::Database;
use crate::decode_fields;
use crate::parameter::{AsJson, each};
use crate::query::{Query, query};
use crate::statement::{SKIP, Statement, statements};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::talks::session::character_id;
use parlor_model::talks::talk::TalkChange;
use parlor_model::{ConversationId, MessageId, Session, SessionLine};
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::sessions::{LINES_SINCE_MAX, SessionFilter, Sessions, sessions_page};
use uuid::Uuid;

pub(super) const COLUMNS: &str =
    "id, world, character, coalesce(address, character), owner, username, title, status, lines,
    created_at, updated_at, ended_at, branched_from, options";

decode_fields! {
    Session: id, world, character, address, owner, username, title, status, line_count,
        created_at, updated_at, ended_at, branched_from, options;
}

statements! {
    BEGIN = "INSERT INTO sessions ({character_id,|} lease_until, id, world, character, address, owner, username, title,
            status, lines, created_at, updated_at, ended_at, branched_from, options)
        SELECT {$1,|} $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, nullif($15, '[]'), $16
        FROM accounts WHERE id = $7 FOR KEY SHARE ON CONFLICT (id) DO NOTHING";
    HAS_ACCOUNT = "SELECT EXISTS (SELECT 1 FROM accounts WHERE id = $1)";
    RESUME = "UPDATE sessions SET status = 'ACTIVE', ended_at = NULL, updated_at = greatest(updated_at, $3), lease_until = $4
        WHERE id = $1 AND owner = $2 RETURNING", COLUMNS;
    /// Locks in id order, like every statement that locks several sessions.
    RENEW = "{WITH locked AS (SELECT id FROM sessions WHERE id = ANY ($1) ORDER BY id FOR UPDATE)|}
        UPDATE sessions SET status = 'ACTIVE', ended_at = NULL, lease_until = $2
        {FROM locked WHERE sessions.id = locked.id|WHERE id = $1} RETURNING sessions.id, lines";
    CLOSE = "UPDATE sessions SET status = 'CLOSED', ended_at = $2, updated_at = greatest(updated_at, $2)
        WHERE id = $1 AND status = 'ACTIVE'";
    /// Closes up to $2 sessions whose lease ended before $1.
    CLOSE_ENDED = "WITH ended AS (SELECT id FROM sessions WHERE status = 'ACTIVE' AND lease_until < $1
            ORDER BY {id|lease_until} LIMIT $2 FOR UPDATE SKIP LOCKED)
        UPDATE sessions SET status = 'CLOSED', ended_at = $1, updated_at = greatest(updated_at, $1)
        WHERE id IN (SELECT id FROM ended)";
    FIND = "SELECT", COLUMNS, "FROM sessions WHERE id = $1";
    LIST = "SELECT", COLUMNS, ", {place|seq} FROM sessions
        WHERE owner = $1 AND {place|seq} < $2 AND ($3 IS NULL OR (world = $3 AND character = $4))
        ORDER BY {place|seq} DESC LIMIT $5";
    /// Finds a row if the change overwrites the session's note. It is only run to make SQLite erase the old note.
    REPLACES_NOTE = SKIP
        => sqlite: "SELECT 1 FROM sessions WHERE id = $1 AND owner = $2 AND options ->> 'note' NOT IN ('', $3)";
    /// A null title $3 keeps the old one, and an empty one clears it. $4 is a patch for the options.
    CHANGE = "UPDATE sessions SET title = nullif(coalesce($3, title), ''),
        options = {coalesce(options, '{}') || $4|json_patch(coalesce(options, '{}'), $4)} WHERE id = $1 AND owner = $2";
}

/// Builds a query for new lines. `seen` has each session with the order after which to read.
pub(super) fn lines_after(statement: &'static Statement, seen: &[(ConversationId, u32)]) -> Query {
    query!(
        *statement,
        each(seen.iter().map(|(session, _)| session)),
        each(seen.iter().map(|(_, order)| order)),
        LINES_SINCE_MAX
    )
}

#[async_trait]
impl Sessions for dyn Database {
    async fn begin_session(
        &self,
        session: &Session,
        lease_until: DateTime<Utc>,
    ) -> PortResult<bool> {
        const DOING: &str = "begin a session";
        if self
            .changed_any_row(DOING, begin(session, lease_until))
            .await?
        {
            return Ok(true);
        }
        // Nothing was inserted: either the session was begun before, which is a success, or its owner is gone.
        self.one_row(DOING, query!(HAS_ACCOUNT, session.owner))
            .await
    }

    async fn resume_session(
        &self,
        id: ConversationId,
        owner: Uuid,
        now: DateTime<Utc>,
        lease_until: DateTime<Utc>,
    ) -> PortResult<Option<Session>> {
        let resume = query!(RESUME, id, owner, now, lease_until);
        self.row("resume a session", resume).await
    }

    async fn renew_sessions(
        &self,
        ids: &[ConversationId],
        lease_until: DateTime<Utc>,
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        let renew = query!(RENEW, each(ids), lease_until);
        self.rows("renew sessions", renew).await
    }

    async fn close_session(&self, id: ConversationId, now: DateTime<Utc>) -> PortResult<bool> {
        let close = query!(CLOSE, id, now);
        self.changed_any_row("close a session", close).await
    }

    async fn close_ended_sessions(&self, now: DateTime<Utc>, limit: u32) -> PortResult<u32> {
        let close = query!(CLOSE_ENDED, now, limit);
        let closed = self.count_changed("close sessions", close).await?;
        Ok(u32::try_from(closed).unwrap_or(u32::MAX))
    }

    async fn session(&self, id: ConversationId) -> PortResult<Option<Session>> {
        self.row("look for a session", query!(FIND, id)).await
    }

    async fn sessions(
        &self,
        filter: &SessionFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Session>> {
        let (world, character) = filter.character.clone().unzip();
        let before = after.map_or(i64::MAX, |cursor| cursor.minor);
        let list = query!(LIST, filter.owner, before, world, character, limit);
        let rows = self.rows("list sessions", list).await?;
        Ok(sessions_page(rows, limit))
    }

    async fn session_lines(
        &self,
        id: ConversationId,
        after: u32,
        limit: u32,
    ) -> PortResult<Vec<SessionLine>> {
        let list = query!(LINES, id, after, limit);
        self.rows("read lines of a session", list).await
    }

    async fn matching_session_lines(&self, filter: TalkLineFilter) -> PortResult<Vec<SessionLine>> {
        let statement = if filter.prefers_latest {
            &LATEST
        } else {
            &EARLIEST
        };
        let TalkLineFilter {
            talk,
            after,
            before,
            limit,
            bytes_max,
            ..
        } = filter;
        let list = query!(*statement, talk, after, before, limit, bytes_max).up_to_bytes(bytes_max);

        let mut lines: Vec<SessionLine> = self.rows("read a piece of a session", list).await?;
        lines.sort_by_key(|line| line.order);
        Ok(lines)
    }

    async fn session_line(
        &self,
        id: ConversationId,
        line: MessageId,
    ) -> PortResult<Option<SessionLine>> {
        let find = query!(LINE, id, line);
        self.row("read a line of a session", find).await
    }

    async fn lines_since(
        &self,
        seen: &[(ConversationId, u32)],
    ) -> PortResult<Vec<(ConversationId, SessionLine)>> {
        let list = lines_after(&LINES_SINCE, seen);
        self.rows("read new lines of sessions", list).await
    }

    async fn change_session(
        &self,
        id: ConversationId,
        owner: Uuid,
        change: &TalkChange,
    ) -> PortResult<bool> {
        let erase_old_note = query!(REPLACES_NOTE, id, owner, change.note).erasing();
        let update = query!(CHANGE, id, owner, change.title, AsJson(change));
        self.atomically("change a session", vec![erase_old_note, update])
            .await
    }

    async fn delete_session(&self, id: ConversationId, owner: Uuid) -> PortResult<bool> {
        self.transaction("delete a session", move |tx| async move {
            let deleted = session_deletion::delete(&tx, owner, Some(id)).await?;
            Ok(!deleted.is_empty())
        })
        .await
    }

    async fn delete_sessions_of(&self, owner: Uuid) -> PortResult<Vec<ConversationId>> {
        session_deletion::delete_in_batches(self, owner).await
    }
}

/// The query that stores a session without lines, unless it exists or its owner is gone.
pub(super) fn begin(session: &Session, lease_until: DateTime<Utc>) -> Query {
    query!(
        BEGIN,
        character_id(&session.world, &session.character),
        lease_until,
        session.id,
        session.world,
        session.character,
        session.address,
        session.owner,
        session.username,
        session.title,
        session.status,
        session.line_count,
        session.created_at,
        session.updated_at,
        session.ended_at,
        AsJson(&session.branched_from),
        (!session.options.is_default()).then_some(AsJson(&session.options))
    )
}
