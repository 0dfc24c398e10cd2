//! The fake store has no rooms. They are tested with the binary, on real stores.

use crate::house::House;
use crate::usage::not_here;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::room::{Room, RoomLine, RoomMember, SeatNumber};
use parlor_model::{ConversationId, MessageId, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::room_store::{RoomCommit, RoomLineFilter, RoomStore};
use parlor_ports::session_edits::SessionState;
use parlor_ports::witnesses::{PrivateSearch, Witnesses};
use std::collections::HashMap;
use std::ops::RangeInclusive;
use uuid::Uuid;

#[async_trait]
impl RoomStore for House {
    async fn commit_room(&self, _: &Room, _: &[&RoomMember], _: &[RoomLine]) -> PortResult<bool> {
        not_here()
    }

    async fn commit_rooms(&self, _: Vec<RoomCommit>) -> PortResult<bool> {
        not_here()
    }

    async fn chat_to_room(&self, _: &Room, _: SessionState) -> PortResult<bool> {
        not_here()
    }

    async fn room(&self, _: ConversationId) -> PortResult<Option<Room>> {
        self.ask().map(|()| None)
    }

    async fn rooms_of(&self, _: Uuid, _: u32) -> PortResult<Vec<Room>> {
        self.ask().map(|()| Vec::new())
    }

    async fn rooms_without_seat(&self, _: Uuid) -> PortResult<Vec<ConversationId>> {
        self.ask().map(|()| Vec::new())
    }

    async fn rooms_with_line(&self, _: Uuid, _: MessageId) -> PortResult<Vec<(Room, RoomLine)>> {
        not_here()
    }

    async fn room_revisions(&self, _: &[ConversationId]) -> PortResult<Vec<(ConversationId, u32)>> {
        not_here()
    }

    async fn room_lines(&self, _: RoomLineFilter) -> PortResult<Vec<RoomLine>> {
        not_here()
    }

    async fn room_line(&self, _: ConversationId, _: MessageId) -> PortResult<Option<RoomLine>> {
        not_here()
    }

    async fn delete_room(&self, _: ConversationId) -> PortResult<()> {
        not_here()
    }

    async fn renew_room_host(
        &self,
        _: Uuid,
        _: DateTime<Utc>,
        _: DateTime<Utc>,
    ) -> PortResult<Vec<Uuid>> {
        not_here()
    }

    async fn add_to_audience(
        &self,
        _: ConversationId,
        _: SeatNumber,
        _: RangeInclusive<u32>,
    ) -> PortResult<()> {
        not_here()
    }
}

#[async_trait]
impl Witnesses for House {
    async fn audiences(&self, _: ConversationId) -> PortResult<HashMap<MessageId, Vec<Name>>> {
        self.ask().map(|()| HashMap::new())
    }

    async fn private_talks(&self, _: &Slug, _: u32) -> PortResult<Vec<ConversationId>> {
        self.ask().map(|()| Vec::new())
    }

    async fn note_private_search(&self, _: &PrivateSearch) -> PortResult<()> {
        not_here()
    }

    async fn private_searches(&self, _: u32) -> PortResult<Vec<PrivateSearch>> {
        not_here()
    }
}
