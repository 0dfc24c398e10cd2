//! What people ask of rooms.

use chrono::{DateTime, Utc};
use parlor_model::talks::talk::{RoomCharacter, SeatNumber, TalkChange, TalkSetup};
use parlor_model::{MessageId, Name, Slug};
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
    /// What has just happened at the place, and when.
    pub scene: Option<(String, DateTime<Utc>)>,
    /// The latest lines: the speaker's index in [`NewRoom::characters`], the text and the time.
    pub lines: Vec<(usize, String, DateTime<Utc>)>,
    /// The person's other companions, who may be told of it.
    pub companions: Vec<(RoomCharacter, Name)>,
    /// True if one of the characters is to greet the person.
    pub has_welcome: bool,
}

/// A member's command about the seats of a room.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RoomCommand {
    /// A character (by name, slug or seat), or else the member themselves, becomes present in the room (`true`) or
    /// leaves it.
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

/// The last line that a reconnecting client has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LastLine {
    /// By its id; if the room has no such line, all lines count as missed.
    Id(MessageId),
    /// By its order.
    Order(u32),
}
