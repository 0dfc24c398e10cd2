//! Where rooms are kept. Part of the store; like sessions, no list, search or live view of a world shows them.
//!
//! When an account is deleted its rooms go, and from other rooms its member and the lines that name it as
//! [`RoomLine::account`]; the revision of those rooms grows.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::room::{Room, RoomLine, RoomMember, SeatNumber};
use parlor_model::{ConversationId, MessageId};
use uuid::Uuid;

/// Which lines of a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RoomLineFilter {
    /// The room.
    pub room: ConversationId,
    /// Only those with this seat in their audience.
    pub heard_by: Option<SeatNumber>,
    /// Only gossip that goes back to this person.
    pub gossip_about: Option<Uuid>,
    /// With a greater order than this.
    pub after: u32,
    /// With a smaller order than this.
    pub before: u32,
    /// Where there are more than `limit`, the latest ones; else the earliest.
    pub latest: bool,
    /// How many at most.
    pub limit: u32,
}

impl RoomLineFilter {
    /// The first lines of a room.
    #[must_use]
    pub fn first(room: ConversationId, limit: u32) -> Self {
        Self {
            room,
            heard_by: None,
            gossip_about: None,
            after: 0,
            before: u32::MAX,
            latest: false,
            limit,
        }
    }

    /// The latest lines that somebody heard.
    #[must_use]
    pub fn latest_of(room: ConversationId, seat: SeatNumber, limit: u32) -> Self {
        Self {
            heard_by: Some(seat),
            latest: true,
            ..Self::first(room, limit)
        }
    }
}

/// Where rooms are kept. On disk when a change returns.
#[async_trait]
pub trait RoomStore: Send + Sync {
    /// Writes a room, these of its members and these lines in one transaction, if its revision is one more than
    /// the stored one, or 1 for a new room. False, and nothing is written, where it is not, or where the room has a
    /// line with the id of a new one. A line with [`RoomLine::changes`] is not new: it takes the place of the one
    /// with its id, whose words leave the files.
    ///
    /// # Errors
    /// Retryable when the store is away; then all or nothing was written.
    async fn commit_room(
        &self,
        room: &Room,
        members: &[&RoomMember],
        lines: &[RoomLine],
    ) -> PortResult<bool>;

    /// One room with all its members.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn room(&self, id: ConversationId) -> PortResult<Option<Room>>;

    /// The rooms of which a person is or was a member; where something was said last comes first.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn rooms_of(&self, account: Uuid, limit: u32) -> PortResult<Vec<Room>>;

    /// The revisions of rooms, in any order; those that are gone are left out.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn room_revisions(
        &self,
        ids: &[ConversationId],
    ) -> PortResult<Vec<(ConversationId, u32)>>;

    /// Lines of a room, oldest first.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn room_lines(&self, filter: RoomLineFilter) -> PortResult<Vec<RoomLine>>;

    /// A line by its id.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn room_line(&self, room: ConversationId, id: MessageId) -> PortResult<Option<RoomLine>>;

    /// Deletes a room with all that was said in it.
    ///
    /// # Errors
    /// Retryable when the store is away; then it may have happened.
    async fn delete_room(&self, id: ConversationId) -> PortResult<()>;

    /// Notes that a process holds connections to rooms until a time. Gives all whose time is not over `now`.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn renew_room_host(
        &self,
        host: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<Vec<Uuid>>;
}
