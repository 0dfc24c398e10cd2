//! All that the doors need to know of a shape of talk.

use super::awaited::{AskedLine, AwaitedAnswer};
use crate::auth::Auth;
use crate::ids::Ids;
use crate::limits::ChatLimits;
use crate::ws::CloseReason;
use crate::ws::client_frame::{ClientFrame, FrameMistake};
use parlor_model::MessageId;
use parlor_model::room::{NamedRoomLine, Room};
use parlor_ports::PortResult;
use parlor_ports::chat::ChatError;
use parlor_ports::rooms::{RoomCommand, RoomError, SentRoomLine};
use parlor_ports::talk::command::{TalkCommand, TalkOutcome};
use parlor_ports::talk::connection::TalkSlot;
use parlor_ports::worlds::Worlds;
use std::future::ready;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// What a client asks for, through whichever door.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum ClientRequest {
    Line(SentRoomLine),
    Command(TalkCommand),
    Seating(RoomCommand),
}

impl ClientRequest {
    /// A frame that addresses nobody. `new_id` provides the id for a line without one.
    pub(crate) fn of(frame: ClientFrame, new_id: impl Fn() -> Uuid) -> Self {
        match frame {
            ClientFrame::Line {
                content,
                id,
                actions,
            } => Self::Line(SentRoomLine {
                id: id.unwrap_or_else(|| MessageId(new_id())),
                text: content,
                to: Vec::new(),
                whisper: false,
                is_owed: false,
                actions,
            }),
            ClientFrame::Command(command) => Self::Command(command),
        }
    }
}

/// The parts of the process that a door uses.
pub(crate) struct DoorParts<'a> {
    pub(crate) auth: &'a Auth,
    pub(crate) worlds: &'a Worlds,
    pub(crate) ids: &'a Ids,
    pub(crate) limits: ChatLimits,
    pub(crate) shutdown: &'a CancellationToken,
}

/// One connection of a person, and the service that holds it.
pub(crate) trait TalkSeat: Clone + Send + Sync + 'static {
    /// Closes a socket once the talk, or the seat in it, is gone.
    const GONE: CloseReason;

    fn slot(&self) -> TalkSlot;

    fn parts(&self) -> DoorParts<'_>;

    /// Parses a client's frame.
    fn read(&self, frame: &str) -> Result<ClientRequest, FrameMistake>;

    /// False once the talk's character is hidden from the person.
    fn may_meet(&self) -> bool {
        true
    }

    /// Says a line. Returns it at least if it had been said before.
    fn say(
        &self,
        line: SentRoomLine,
    ) -> impl Future<Output = Result<Option<NamedRoomLine>, RoomError>> + Send;

    fn command(
        &self,
        command: TalkCommand,
    ) -> impl Future<Output = Result<TalkOutcome, RoomError>> + Send;

    /// Changes who is at the table.
    fn rearrange(&self, _: RoomCommand) -> impl Future<Output = Result<(), RoomError>> + Send {
        let why = "nobody comes or goes in a chat: invite somebody to make it a room";
        ready(Err(ChatError::Impossible(why).into()))
    }

    /// Asks for the lines that were withheld.
    fn confirm(&self) -> impl Future<Output = Result<(), RoomError>> + Send {
        ready(Ok(()))
    }

    /// Begins to wait for what follows a line, which may be there already. `talk` is as it was on connecting.
    fn await_answer(
        &self,
        talk: &Room,
        asked: AskedLine,
    ) -> impl Future<Output = PortResult<AwaitedAnswer>> + Send;

    /// Ends a socket's connection.
    fn leave(&self) -> impl Future<Output = ()> + Send;

    /// Ends a request's connection, which another may soon follow.
    fn step_out(&self) -> impl Future<Output = ()> + Send {
        self.leave()
    }
}
