//! The port by which people make rooms and talk in them.

use crate::chat::{ChatError, Visitor};
use crate::error::PortError;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::room::{NamedRoomLine, Room, RoomCharacter, SeatNumber};
use parlor_model::{AnswerState, ConversationId, LineEdit, MessageId, Name, Slug};
use std::sync::Arc;
use tokio::sync::mpsc;
use uuid::Uuid;

/// Rooms in which one person has a seat, at most.
pub const ROOMS_PER_PERSON_MAX: usize = 200;
/// Rooms of one person that are looked at, with those that they have left.
pub const ROOMS_LISTED_MAX: u32 = 10_000;

/// A room to be made.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewRoom {
    /// The world.
    pub world: Slug,
    /// For lists; `None`: the names of its characters.
    pub title: Option<String>,
    /// Who sits there, each with their name.
    pub characters: Vec<(RoomCharacter, Name)>,
    /// There where a person joins in.
    pub joined: Option<JoinedTalk>,
}

/// What was going on where a person joins in.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct JoinedTalk {
    /// Name of the place.
    pub place: Option<String>,
    /// What it was about.
    pub topic: Option<String>,
    /// The latest lines: the place of the speaker in [`NewRoom::characters`], the words and the time.
    pub lines: Vec<(usize, String, DateTime<Utc>)>,
    /// The person's other companions, who may be told of it.
    pub companions: Vec<(RoomCharacter, Name)>,
}

/// What a member wants of a room, besides saying a line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RoomCommand {
    /// A character by name, slug or seat, or else the member themselves, comes to the table or leaves it.
    SetPresent(Option<String>, bool),
    /// The characters say no more until somebody speaks.
    Stop,
    /// One more character; for the owner.
    Bring(RoomCharacter, Name),
    /// Takes a seat away: the member's own, or any for the owner.
    Remove(SeatNumber),
    /// The invitation is worth nothing any more; for the owner.
    RevokeInvitation,
}

/// What a member wants of a line that they heard.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RoomLineCommand {
    /// Another version of a character's line, or of the answer to a person's; a first one where it has none.
    Regenerate,
    /// This change.
    Edit(LineEdit),
    /// A room of their own with what they heard up to it.
    Branch,
}

/// What came of a [`RoomLineCommand`].
#[derive(Debug, Clone, PartialEq)]
pub enum RoomLineResult {
    /// A character is writing.
    Writing,
    /// The line is like this now.
    Changed(Box<NamedRoomLine>),
    /// The new room.
    Branched(Arc<Room>),
}

/// A line that a person sends.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SentRoomLine {
    /// The same id again is the same line.
    pub id: MessageId,
    /// The words.
    pub text: String,
    /// Who is addressed: names, slugs or seats.
    pub to: Vec<String>,
    /// Only they hear it.
    pub whisper: bool,
}

/// The last line that somebody has who connects again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LastLine {
    /// By its id; all is missed where the room has none such.
    Id(MessageId),
    /// By its order.
    Order(u32),
}

/// One connection to a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RoomSlot {
    /// The room.
    pub room: ConversationId,
    /// Whose it is.
    pub account: Uuid,
    /// Their seat.
    pub seat: SeatNumber,
    /// They were a guest when they came.
    pub is_guest: bool,
    /// Tells connections of one process apart.
    pub number: u64,
}

/// What a connection is told. Lines come in their order, each once, and only those that its person heard.
#[derive(Debug, Clone, PartialEq)]
pub enum RoomUpdate {
    /// Somebody said this.
    Line(Arc<NamedRoomLine>),
    /// A line is like this now.
    Changed(Arc<NamedRoomLine>),
    /// A character writes another version of this line.
    Rewriting(MessageId),
    /// A piece of that.
    RewritePiece(MessageId, String),
    /// Somebody came or went: the room as it is now.
    Presence(Arc<Room>),
    /// A character is looking for words.
    Typing(SeatNumber, Name),
    /// A piece of a character's line; the whole line comes afterwards, and stands.
    Piece {
        /// Who speaks.
        speaker: (SeatNumber, Name),
        /// The line that is answered.
        answers: MessageId,
        /// The piece.
        text: String,
    },
    /// How it stands with what is being written, and whether nothing more comes of it.
    Status(AnswerState, bool),
    /// The room is gone, or the person's seat is; nothing more is told.
    Gone,
}

/// Somebody has connected.
pub struct RoomConnection {
    /// Their place.
    pub slot: RoomSlot,
    /// The room.
    pub room: Arc<Room>,
    /// Lines that they heard and don't have, oldest first.
    pub missed: Vec<NamedRoomLine>,
    /// What is new from then on. Ends with [`RoomUpdate::Gone`], or without it when they read too slowly.
    pub updates: mpsc::Receiver<RoomUpdate>,
}

/// Why a wish is not granted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RoomError {
    /// There is no such room, or they have no seat in it.
    #[error("you have no seat in such a room: ask its owner for an invitation")]
    UnknownRoom,
    /// The code gives no seat, or none to them.
    #[error("this invitation is not valid any more: ask the room's owner for a new one")]
    UnknownInvitation,
    /// Nobody in the room goes by this.
    #[error("'{0}' is not one member of this room: name them by their seat")]
    UnknownMember(String),
    /// The world has no rooms.
    #[error("the world '{0}' has no rooms: its file can allow them with [mechanics.rooms]")]
    NoRooms(Slug),
    /// That is for the owner.
    #[error("only who made the room may do that")]
    NotOwner,
    /// The line is somebody else's.
    #[error(
        "only who said a line may change it; a character's, who was answered or who made the room"
    )]
    NotTheirLine,
    /// No seat is free; as a sentence.
    #[error("{0}")]
    Full(String),
    /// They have as many rooms as they may.
    #[error("you have a seat in {ROOMS_PER_PERSON_MAX} rooms: leave or delete one")]
    TooManyRooms,
    /// What can go wrong in any chat.
    #[error(transparent)]
    Chat(#[from] ChatError),
}

impl From<PortError> for RoomError {
    fn from(error: PortError) -> Self {
        Self::Chat(error.into())
    }
}

/// Rooms. Every change is on disk when its call returns, and everybody who may know of it is told, in whichever
/// process they are connected.
#[async_trait]
pub trait RoomApi: Send + Sync {
    /// Makes a room. Gives it with the code of its invitation.
    ///
    /// # Errors
    /// [`RoomError`].
    async fn create(&self, owner: &Visitor, new: NewRoom)
    -> Result<(Arc<Room>, String), RoomError>;

    /// Makes another invitation in place of the room's; those who were removed may take it, too.
    ///
    /// # Errors
    /// [`RoomError`].
    async fn invite(
        &self,
        owner: Uuid,
        room: ConversationId,
    ) -> Result<(Arc<Room>, String), RoomError>;

    /// Takes the seat that an invitation gives, by its code or link. Whoever has one keeps it.
    ///
    /// # Errors
    /// [`RoomError`].
    async fn accept(&self, visitor: &Visitor, invitation: &str) -> Result<Arc<Room>, RoomError>;

    /// Carries out a command.
    ///
    /// # Errors
    /// [`RoomError`].
    async fn command(
        &self,
        account: Uuid,
        room: ConversationId,
        command: RoomCommand,
    ) -> Result<Arc<Room>, RoomError>;

    /// Does something with a line: with their own, and with a character's that was said because of them or in a room
    /// that they made. Anybody may branch off at a line that they heard.
    ///
    /// # Errors
    /// [`RoomError`].
    async fn command_line(
        &self,
        visitor: &Visitor,
        room: ConversationId,
        line: MessageId,
        command: RoomLineCommand,
    ) -> Result<RoomLineResult, RoomError>;

    /// Deletes a room; who is in it is shown out.
    ///
    /// # Errors
    /// [`RoomError`].
    async fn delete(&self, owner: Uuid, room: ConversationId) -> Result<(), RoomError>;

    /// Comes to the table.
    ///
    /// # Errors
    /// [`RoomError`].
    async fn connect(
        &self,
        visitor: &Visitor,
        room: ConversationId,
        after: Option<LastLine>,
    ) -> Result<RoomConnection, RoomError>;

    /// Says a line. Gives it where it had been said before: nobody is told of it a second time.
    ///
    /// # Errors
    /// [`RoomError`]; after a retryable one of a port the line may have been said: say it again with its id.
    async fn say(
        &self,
        slot: RoomSlot,
        line: SentRoomLine,
    ) -> Result<Option<NamedRoomLine>, RoomError>;

    /// Ends a connection. With their last one a person leaves the table.
    async fn disconnect(&self, slot: RoomSlot);
}
