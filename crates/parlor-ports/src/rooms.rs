//! The port through which people create rooms and talk in them.

use crate::chat::Visitor;
use crate::talk::command::{TalkCommand, TalkOutcome};
use crate::talk::connection::{TalkConnection, TalkSlot};
use crate::talk::error::TalkError;
use crate::talk::prompt_view::{PromptRequest, PromptView};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::plot::CastCircle;
use parlor_model::room::{
    NamedRoomLine, Room, RoomCharacter, RoomLine, SeatNumber, TalkChange, TalkSetup,
};
use parlor_model::transcript::TranscriptSpeaker;
use parlor_model::{ConversationId, MessageId, Name, SessionLine, Slug};
use std::sync::Arc;
use uuid::Uuid;

/// Maximum number of rooms in which one person has a seat.
pub const ROOMS_PER_PERSON_MAX: usize = 200;
/// Maximum number of a person's rooms that are read. It exceeds [`ROOMS_PER_PERSON_MAX`] because a guest's rooms are
/// added on signing in.
pub const ROOMS_LISTED_MAX: u32 = 10_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewRoom {
    pub world: Slug,
    pub setup: TalkSetup,
    /// The characters seated in it, each with its name.
    pub characters: Vec<(RoomCharacter, Name)>,
    /// Set if the person joins an ongoing conversation.
    pub joined: Option<JoinedTalk>,
}

/// The ongoing conversation that a person joins.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct JoinedTalk {
    pub place: Option<String>,
    pub topic: Option<String>,
    /// The latest lines: the speaker's index in [`NewRoom::characters`], the text and the time.
    pub lines: Vec<(usize, String, DateTime<Utc>)>,
    /// The person's other companions, who may be told of it.
    pub companions: Vec<(RoomCharacter, Name)>,
}

/// A member's command about the seats of a room.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RoomCommand {
    /// A character (by name, slug or seat), or else the member themselves, joins or leaves the table.
    SetPresent(Option<String>, bool),
    /// Adds a character; only for the owner.
    Bring(RoomCharacter, Name),
    /// Removes a seat: the member's own, or any seat if they are the owner. Removing another person ends the
    /// invitation.
    Remove(SeatNumber),
    /// Revokes the invitation; only for the owner.
    RevokeInvitation,
    /// Changes the title or the options; only for the owner.
    Change(TalkChange),
    /// The member appears as the persona with this id, or as themselves, and under this name.
    Appear {
        persona: Option<Uuid>,
        name: Option<String>,
    },
}

/// A line that a person sends.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SentRoomLine {
    /// Repeating an id refers to the same line.
    pub id: MessageId,
    pub text: String,
    /// Who is addressed: names, slugs or seats.
    pub to: Vec<String>,
    /// True if only the addressees hear it.
    pub whisper: bool,
    /// True if its sender hears the answers even when they are no longer connected by then.
    pub is_owed: bool,
    /// The only actions that the answers may take; `None`: all.
    pub actions: Option<Vec<String>>,
}

/// The last line that a reconnecting client has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LastLine {
    /// By its id; if the room has no such line, all lines count as missed.
    Id(MessageId),
    /// By its order.
    Order(u32),
}

/// Rooms. Every change is on disk when its call returns, and everybody who may know of it is notified, whichever
/// process they are connected to.
#[async_trait]
pub trait RoomApi: Send + Sync {
    /// Creates a room and returns it with its invitation code.
    async fn create(&self, owner: &Visitor, new: NewRoom)
    -> Result<(Arc<Room>, String), TalkError>;

    /// Creates a room with lines that all its members have heard, whole or not at all. Nothing answers them, and the
    /// room has no invitation. A speaker's index refers to [`NewRoom::characters`].
    async fn import(
        &self,
        owner: &Visitor,
        new: NewRoom,
        lines: Vec<(TranscriptSpeaker, SessionLine)>,
    ) -> Result<Room, TalkError>;

    /// The prompt behind an answer that this person got, in a chat or in a room. Nothing is written.
    async fn prompt_view(
        &self,
        viewer: &Visitor,
        request: PromptRequest,
    ) -> Result<PromptView, TalkError>;

    /// Atomically turns one of the owner's chats into a room with the same id and gives `newcomer` a seat in it. An
    /// answer that is still pending in the chat is said in the room. The caller must deal with the chat's connections.
    async fn make_of_chat(
        &self,
        owner: &Visitor,
        chat: ConversationId,
        newcomer: Option<(RoomCharacter, Name)>,
    ) -> Result<Arc<Room>, TalkError>;

    /// Replaces the room's invitation with a new one, which removed members may accept too.
    async fn invite(
        &self,
        owner: Uuid,
        room: ConversationId,
    ) -> Result<(Arc<Room>, String), TalkError>;

    /// The room to which an invitation, given by its code or link, currently admits people.
    async fn invited_to(&self, invitation: &str) -> Result<Room, TalkError>;

    /// Accepts an invitation by its code or link. A person who already has a seat keeps it.
    async fn accept(&self, visitor: &Visitor, invitation: &str) -> Result<Arc<Room>, TalkError>;

    async fn command(
        &self,
        account: Uuid,
        room: ConversationId,
        command: RoomCommand,
    ) -> Result<Arc<Room>, TalkError>;

    /// Carries out a command, as [`Chat::command`](crate::chat::Chat::command) does in a chat.
    async fn talk_command(
        &self,
        visitor: &Visitor,
        room: ConversationId,
        id: Uuid,
        command: TalkCommand,
    ) -> Result<TalkOutcome, TalkError>;

    /// Deletes a room and disconnects everybody in it.
    async fn delete(&self, owner: Uuid, room: ConversationId) -> Result<(), TalkError>;

    /// Connects a person to the room's table. With `pieces`, lines are also sent as they are generated.
    async fn connect(
        &self,
        visitor: &Visitor,
        room: ConversationId,
        after: Option<LastLine>,
        pieces: bool,
    ) -> Result<TalkConnection, TalkError>;

    /// Says a line. If it had been said before, returns that line and notifies nobody a second time.
    ///
    /// # Errors
    /// [`TalkError`]; after a retryable port error the line may have been said, so retry with the same id.
    async fn say(
        &self,
        slot: TalkSlot,
        line: SentRoomLine,
    ) -> Result<Option<NamedRoomLine>, TalkError>;

    /// Adds a [`RoomLine::narration`], unless the room has a line with its id. Its audience is the people at the table
    /// and the `witnesses` among the room's characters.
    async fn narrate(
        &self,
        room: ConversationId,
        line: RoomLine,
        witnesses: &CastCircle,
    ) -> Result<(), TalkError>;

    /// Confirms, after `TalkUpdate::Withheld`, that a connection is still open and that all that its client has sent
    /// is handled. Its person joins the audience of the lines that they would have heard, and is sent them.
    ///
    /// # Errors
    /// [`TalkError`]; lines are then still withheld, so call it again.
    async fn confirm(&self, slot: TalkSlot) -> Result<(), TalkError>;

    /// Ends a connection. A person leaves the table when their last connection ends.
    async fn disconnect(&self, slot: TalkSlot);
}
