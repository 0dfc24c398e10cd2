//! What the owner of a talk has chosen for it.

use super::{Room, RoomMember, SeatNumber};
use crate::world::{Character, World};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The longest author's note, in characters.
pub const NOTE_CHARS_MAX: usize = 2_000;

/// The same for a chat and a room. A branch begins with those of its source.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TalkOptions {
    /// Which of the card's greetings opens it ([`crate::Character::greeting`]).
    pub greeting: usize,
    /// An author's note: what the characters are to keep in mind in this talk alone.
    pub note: String,
    /// True if the characters recall nothing from other talks in it.
    pub is_blank: bool,
}

impl TalkOptions {
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// What a talk begins with.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TalkSetup {
    /// `None`: a chat is called after its first line, a room after its characters.
    pub title: Option<String>,
    pub options: TalkOptions,
}

/// What the owner changes later; `None` leaves a value as it is. As JSON it is a merge patch of [`TalkOptions`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct TalkChange {
    #[serde(skip)]
    pub title: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub greeting: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

impl Room {
    /// The character whose greeting opens the talk: the first. Somebody who joins in is not greeted.
    pub fn greeter<'a>(&self, world: &'a World) -> Option<(SeatNumber, &'a Character)> {
        let first = self.members.iter().find(|member| !member.is_person());
        let first = first.filter(|_| !self.state.joined_in)?;
        let character = world.character(&first.character.as_ref()?.slug)?;
        Some((first.seat, character))
    }

    /// The options of a branch that this person makes. The note is the owner's alone.
    pub fn options_for(&self, account: Uuid) -> TalkOptions {
        let mut options = self.state.options.clone();
        if account != self.owner {
            options.note.clear();
        }
        options
    }

    /// Makes a change that the owner has asked for.
    pub fn apply(&mut self, change: &TalkChange) {
        let title = change.title.as_ref();
        if let Some(title) = title.filter(|title| **title != self.state.title) {
            let has_left = |member: &&RoomMember| member.is_person() && !member.has_seat();
            let former = self.members.iter().filter(has_left);
            self.state.missed_title = former.map(|member| member.seat).collect();
            self.state.titled_by = self.person(self.owner).map(|owner| owner.seat);
            self.state.title.clone_from(title);
        }
        if let Some(greeting) = change.greeting {
            self.state.options.greeting = greeting;
        }
        if let Some(note) = &change.note {
            self.state.options.note.clone_from(note);
        }
    }
}
