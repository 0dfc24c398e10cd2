//! Sessions: what people say to characters, and the characters' answers. Part of the store, but separate from the
//! conversations of worlds: no list, search, live view or memory of a world ever shows them, only a query for a
//! person's own sessions.
//!
//! A session is *active* while its lease runs, which the holder of its connections renews. A session whose process
//! is gone is closed by [`Sessions::close_ended_sessions`]. A closed session can be resumed.

use crate::error::PortResult;
use crate::page::{Cursor, Page};
use crate::room_store::TalkLineFilter;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::talks::talk::TalkChange;
use parlor_model::{
    ConversationId, EventBody, LineChanges, LineMarks, MessageId, OutboxRow, Session, SessionLine,
    Slug, SpeakerRole,
};
use std::sync::Arc;
use uuid::Uuid;

/// Maximum number of lines per session that one call of [`Sessions::lines_since`] returns.
pub const LINES_SINCE_MAX: u32 = 64;

#[derive(Debug, Clone, PartialEq)]
pub struct NewLine {
    pub session: ConversationId,
    /// Its id; repeating an id adds nothing.
    pub id: MessageId,
    pub role: SpeakerRole,
    pub text: String,
    pub at: DateTime<Utc>,
    /// The title that the session gets with it, if it has none.
    pub title: Option<String>,
    /// If the line is new, this row is written to the outbox in the same transaction, for the caller to send. Its
    /// event gets the line's order.
    pub event: Option<OutboxRow>,
    pub marks: LineMarks,
}

#[derive(Debug, Clone, PartialEq)]
pub enum AppendResult {
    /// It is now the session's latest line; the caller must send this row.
    Added(SessionLine, Option<OutboxRow>),
    /// It already existed, as this line. Nothing changed.
    Duplicate(SessionLine),
    /// There is no such session. Nothing happened.
    NoSession,
}

impl AppendResult {
    pub fn line(&self) -> Option<&SessionLine> {
        match self {
            Self::Added(line, _) | Self::Duplicate(line) => Some(line),
            Self::NoSession => None,
        }
    }
}

/// Whose sessions are listed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SessionFilter {
    pub owner: Uuid,
    /// Only those with one character, given as the slugs of its world and of itself.
    pub character: Option<(Slug, Slug)>,
}

/// Stores sessions. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait Sessions: Send + Sync {
    /// Begins a session, active until `lease_until` unless renewed. Repeating an id changes nothing. Returns false
    /// if its owner has no account (any more).
    async fn begin_session(
        &self,
        session: &Session,
        lease_until: DateTime<Utc>,
    ) -> PortResult<bool>;

    /// Resumes a session, which is then active until `lease_until`. `None` if the owner has no session with this id.
    async fn resume_session(
        &self,
        id: ConversationId,
        owner: Uuid,
        now: DateTime<Utc>,
        lease_until: DateTime<Utc>,
    ) -> PortResult<Option<Session>>;

    /// Renews leases and reactivates closed sessions. Returns each session's line count, in any order; sessions that
    /// are gone are left out.
    async fn renew_sessions(
        &self,
        ids: &[ConversationId],
        lease_until: DateTime<Utc>,
    ) -> PortResult<Vec<(ConversationId, u32)>>;

    /// Closes a session. Returns false if it was already closed or does not exist.
    async fn close_session(&self, id: ConversationId, now: DateTime<Utc>) -> PortResult<bool>;

    /// Closes up to `limit` active sessions whose lease ended before `now`. Returns how many.
    async fn close_ended_sessions(&self, now: DateTime<Utc>, limit: u32) -> PortResult<u32>;

    /// One session, whoever owns it.
    async fn session(&self, id: ConversationId) -> PortResult<Option<Session>>;

    /// Somebody's sessions, most recently begun first.
    async fn sessions(
        &self,
        filter: &SessionFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Session>>;

    /// Lines of a session after the line with the order `after` (0: from the first), oldest first.
    async fn session_lines(
        &self,
        id: ConversationId,
        after: u32,
        limit: u32,
    ) -> PortResult<Vec<SessionLine>>;

    /// The lines of a session that match a filter, oldest first. A session has no seats and no gossip, so the filter's
    /// conditions on those are ignored.
    async fn matching_session_lines(&self, filter: TalkLineFilter) -> PortResult<Vec<SessionLine>>;

    async fn session_line(
        &self,
        id: ConversationId,
        line: MessageId,
    ) -> PortResult<Option<SessionLine>>;

    /// Lines of several sessions after an order in each: up to [`LINES_SINCE_MAX`] of each, oldest first. One query.
    async fn lines_since(
        &self,
        seen: &[(ConversationId, u32)],
    ) -> PortResult<Vec<(ConversationId, SessionLine)>>;

    /// Changes the title or the options of a session; an empty title removes it, and a note that is replaced is erased
    /// from the files. Returns false if the owner has no session with this id.
    async fn change_session(
        &self,
        id: ConversationId,
        owner: Uuid,
        change: &TalkChange,
    ) -> PortResult<bool>;

    /// Deletes a session with all its lines. Returns false if the owner has no session with this id.
    async fn delete_session(&self, id: ConversationId, owner: Uuid) -> PortResult<bool>;

    /// Deletes all of a person's sessions with their lines, in several transactions if they are large. Returns their ids.
    async fn delete_sessions_of(&self, owner: Uuid) -> PortResult<Vec<ConversationId>>;
}

/// The hot path of chats.
#[async_trait]
#[delegable]
pub trait SessionAppends: Send + Sync {
    /// Appends lines in one transaction: each gets the next order of its session, in the sequence given. Returns the
    /// result for each.
    ///
    /// # Errors
    /// Retryable if the store is unavailable; either all or none were added.
    async fn append_lines(&self, lines: Vec<NewLine>) -> PortResult<Vec<AppendResult>>;
}

impl NewLine {
    /// What is stored beside the text; `None` for most lines.
    pub fn changes(&self) -> Option<LineChanges> {
        Some(self.marks.changes()).filter(|changes| !changes.is_empty())
    }

    /// The session line that this becomes at `order`.
    pub fn line(&self, order: u32) -> SessionLine {
        SessionLine {
            id: self.id,
            order,
            role: self.role,
            text: self.text.clone(),
            fallback: self.marks.fallback,
            at: self.at,
            changes: self.marks.changes(),
            care: self.marks.care.clone(),
        }
    }

    /// The outbox row that announces the line, with this order.
    pub fn event_row(&self, order: u32) -> Option<OutboxRow> {
        let mut row = self.event.clone()?;
        let envelope = Arc::make_mut(&mut row.envelope);
        if let EventBody::Wrote(event) | EventBody::Answered(event) = &mut envelope.body {
            event.order = order;
        }
        Some(row)
    }
}

/// Builds a page of [`Sessions::sessions`] from up to `limit` sessions, each with its position. A full page always has
/// a next cursor.
pub fn sessions_page(sessions: Vec<(Session, i64)>, limit: u32) -> Page<Session> {
    let last = sessions.last().filter(|_| sessions.len() == limit as usize);
    Page {
        next: last.map(|&(_, minor)| Cursor { major: 0, minor }),
        items: sessions.into_iter().map(|(session, _)| session).collect(),
    }
}
