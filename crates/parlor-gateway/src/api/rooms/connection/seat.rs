//! A person's seat in a room: translates between the doors and the room service.

use super::frames::read;
use crate::api::talk::awaited::{AskedLine, AwaitedAnswer};
use crate::api::talk::seat::{ClientRequest, DoorParts, TalkSeat};
use crate::state::AppState;
use crate::ws::CloseReason;
use crate::ws::client_frame::FrameMistake;
use parlor_model::ConversationId;
use parlor_model::room::{NamedRoomLine, Room};
use parlor_ports::PortResult;
use parlor_ports::chat::Visitor;
use parlor_ports::rooms::{LastLine, RoomApi, RoomCommand, RoomError, SentRoomLine};
use parlor_ports::talk::command::{TalkCommand, TalkOutcome};
use parlor_ports::talk::connection::{TalkConnection, TalkSlot};
use std::sync::Arc;

#[derive(Clone)]
pub(crate) struct RoomSeat {
    app: AppState,
    rooms: Arc<dyn RoomApi>,
    visitor: Visitor,
    slot: TalkSlot,
}

/// How somebody comes to a room's table.
pub(crate) struct RoomEntry {
    pub(crate) visitor: Visitor,
    pub(crate) room: ConversationId,
    pub(crate) after: Option<LastLine>,
    /// They want lines piece by piece too, as they are written.
    pub(crate) pieces: bool,
}

impl RoomSeat {
    pub(crate) async fn take(
        app: AppState,
        rooms: Arc<dyn RoomApi>,
        entry: RoomEntry,
    ) -> Result<(Self, TalkConnection), RoomError> {
        let connecting = rooms.connect(&entry.visitor, entry.room, entry.after, entry.pieces);
        let connection = connecting.await?;
        let seat = Self {
            app,
            rooms,
            visitor: entry.visitor,
            slot: connection.slot,
        };
        Ok((seat, connection))
    }
}

impl TalkSeat for RoomSeat {
    const GONE: CloseReason = CloseReason::ROOM_GONE;

    fn slot(&self) -> TalkSlot {
        self.slot
    }

    fn parts(&self) -> DoorParts<'_> {
        let app = &self.app;
        DoorParts {
            auth: &app.auth,
            worlds: &app.worlds,
            ids: &app.ids,
            limits: app.limits.chat,
            shutdown: &app.shutdown,
        }
    }

    fn read(&self, frame: &str) -> Result<ClientRequest, FrameMistake> {
        read(frame, self.app.limits.text_bytes_max, &*self.app.ids)
    }

    async fn say(&self, line: SentRoomLine) -> Result<Option<NamedRoomLine>, RoomError> {
        self.rooms.say(self.slot, line).await
    }

    async fn command(&self, command: TalkCommand) -> Result<TalkOutcome, RoomError> {
        let id = (self.app.ids)();
        self.rooms
            .talk_command(&self.visitor, self.slot.talk, id, command)
            .await
    }

    async fn rearrange(&self, command: RoomCommand) -> Result<(), RoomError> {
        let slot = self.slot;
        let changed = self.rooms.command(slot.account, slot.talk, command);
        changed.await.map(drop)
    }

    async fn confirm(&self) -> Result<(), RoomError> {
        self.rooms.confirm(self.slot).await
    }

    async fn await_answer(&self, talk: &Room, asked: AskedLine) -> PortResult<AwaitedAnswer> {
        AwaitedAnswer::in_room(&*self.app.store, self.slot, talk, asked).await
    }

    async fn leave(&self) {
        self.rooms.disconnect(self.slot).await;
    }
}
