//! Where rooms are stored. Part of the store; like sessions, they appear in no list, search or live view of a world.
//!
//! Deleting an account deletes its rooms. Other rooms lose its member and the lines that name it as
//! [`TalkLine::account`] and a title that it gave ([`Talk::forget_title_by`]), and their revision is incremented.

use crate::error::PortResult;
use crate::session_edits::SessionState;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine, TalkMember};
use parlor_model::{ConversationId, MessageId};
use std::ops::RangeInclusive;
use uuid::Uuid;

/// How many lines, and about how many bytes, are read at a time when iterating over a talk.
pub const PIECE_LINES: u32 = 200;
const PIECE_BYTES: u32 = 512 << 10;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TalkLineFilter {
    pub talk: ConversationId,
    /// Only those with this seat in their audience.
    pub heard_by: Option<SeatNumber>,
    /// Only gossip that originates from this person.
    pub gossip_about: Option<Uuid>,
    /// Only lines with a greater order than this.
    pub after: u32,
    /// Only lines with a smaller order than this.
    pub before: u32,
    /// If more than `limit` match: true returns the latest, false the earliest.
    pub prefers_latest: bool,
    pub limit: u32,
    /// No further line is read once the lines so far, as they are stored, have this many bytes.
    pub bytes_max: Option<u32>,
}

impl TalkLineFilter {
    /// The first lines of a talk.
    pub fn first(talk: ConversationId, limit: u32) -> Self {
        Self {
            talk,
            heard_by: None,
            gossip_about: None,
            after: 0,
            before: u32::MAX,
            prefers_latest: false,
            limit,
            bytes_max: None,
        }
    }

    /// Also limits the size in bytes. A result with fewer lines than `limit` then doesn't mean that there are no more.
    #[must_use]
    pub fn in_pieces(self) -> Self {
        Self {
            bytes_max: Some(PIECE_BYTES),
            ..self
        }
    }

    /// The first piece of the lines after this order.
    pub fn piece_after(talk: ConversationId, after: u32) -> Self {
        Self {
            after,
            ..Self::first(talk, PIECE_LINES).in_pieces()
        }
    }

    /// The last piece of the lines after the order `after`, up to the order `through`.
    pub fn last_piece(talk: ConversationId, after: u32, through: u32) -> Self {
        Self {
            before: through.saturating_add(1),
            prefers_latest: true,
            ..Self::piece_after(talk, after)
        }
    }

    /// The latest lines that somebody heard.
    pub fn latest_heard_by(talk: ConversationId, seat: SeatNumber, limit: u32) -> Self {
        Self {
            heard_by: Some(seat),
            prefers_latest: true,
            ..Self::first(talk, limit)
        }
    }
}

/// A room and the lines to write with it.
#[derive(Debug, Clone, PartialEq)]
pub struct RoomCommit {
    pub room: Talk,
    pub lines: Vec<TalkLine>,
}

impl RoomCommit {
    /// The members to write: all of them for a new room, and none for an existing one.
    pub fn new_members(&self) -> &[TalkMember] {
        match self.room.revision {
            1 => &self.room.members,
            _ => &[],
        }
    }
}

/// Stores rooms. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait RoomStore: Send + Sync {
    /// Writes a room, the given members and the given lines in one transaction, if its revision is one more than the
    /// stored one (1 for a new room). Returns false and writes nothing otherwise, or if the room already has a line
    /// with a new line's id. A line with [`TalkLine::changes`] is not new: it replaces the line with its id, whose
    /// text is erased from the files. The room's characters then lose those summaries of its [`TalkLine::account`]
    /// that cover it. A note is replaced in a commit without lines, and is then erased too.
    ///
    /// # Errors
    /// Retryable if the store is unavailable; either everything or nothing was written.
    async fn commit_room(
        &self,
        room: &Talk,
        members: &[&TalkMember],
        lines: &[TalkLine],
    ) -> PortResult<bool>;

    /// Like [`Self::commit_room`] for several rooms in one transaction: all are written, or none.
    async fn commit_rooms(&self, commits: Vec<RoomCommit>) -> PortResult<bool>;

    /// Turns the session with this room's id and owner into the room, whose revision is 1, in one transaction. Its
    /// lines become [`TalkLine::of_chat`], and its events that wait in the outbox are dropped. Summaries and pending
    /// deliveries stay, and webhooks are told nothing. Returns false and does nothing unless the session still has the
    /// `lines` and `changes` of `seen`.
    async fn chat_to_room(&self, room: &Talk, seen: SessionState) -> PortResult<bool>;

    /// Writes a new room with lines that were said earlier, in one transaction. Webhooks are told nothing. Returns false
    /// and writes nothing if the room exists.
    async fn import_room(&self, new: RoomCommit) -> PortResult<bool>;

    /// One room with all its members.
    async fn room(&self, id: ConversationId) -> PortResult<Option<Talk>>;

    /// The rooms in which a person has a seat, most recently active first.
    async fn rooms_of(&self, account: Uuid, limit: u32) -> PortResult<Vec<Talk>>;

    /// The ids of the rooms that name a person who has no seat there, newest first. These include other people's
    /// branches, which must not be revealed to the person, so check [`Talk::is_known_to`].
    async fn rooms_without_seat(&self, account: Uuid) -> PortResult<Vec<ConversationId>>;

    /// The rooms that name a person, with or without a seat, and have a line with this id. Each is returned with that
    /// line, from a consistent snapshot.
    async fn rooms_with_line(
        &self,
        account: Uuid,
        line: MessageId,
    ) -> PortResult<Vec<(Talk, TalkLine)>>;

    /// The revisions of rooms, in any order; those that are gone are left out.
    async fn room_revisions(
        &self,
        ids: &[ConversationId],
    ) -> PortResult<Vec<(ConversationId, u32)>>;

    /// Lines of a room, oldest first.
    async fn room_lines(&self, filter: TalkLineFilter) -> PortResult<Vec<TalkLine>>;

    async fn room_line(&self, room: ConversationId, id: MessageId) -> PortResult<Option<TalkLine>>;

    /// Deletes a room with all its lines, and its characters' summaries of the people who have any there.
    async fn delete_room(&self, id: ConversationId) -> PortResult<()>;

    /// Records that a process holds room connections until `until`. Returns all hosts whose time has not run out at
    /// `now`.
    async fn renew_room_host(
        &self,
        host: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<Vec<Uuid>>;

    /// Adds a seat to the audience of the lines with these orders, where it is missing. Audiences stay sorted, and the
    /// room's revision stays as it is.
    async fn add_to_audience(
        &self,
        room: ConversationId,
        seat: SeatNumber,
        orders: RangeInclusive<u32>,
    ) -> PortResult<()>;
}
