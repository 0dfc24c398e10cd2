//! A room: several people and several characters in one talk, where each line has its own audience.
//!
//! Lines and turns name members by seat. Only [`RoomMember`] says who that is, so a person's name leaves with their
//! account.

use crate::conversation::SpeakerRole;
use crate::id::{ConversationId, MessageId};
use crate::name::{Name, Slug};
use crate::session::SessionLine;
use crate::session::{LineChanges, LineEdit};
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Tells the members of one room apart. Never given twice.
pub type SeatNumber = u32;

/// A room as it stands.
#[derive(Debug, Clone, PartialEq)]
pub struct Room {
    /// Its id.
    pub id: ConversationId,
    /// The world.
    pub world: Slug,
    /// The account that made it.
    pub owner: Uuid,
    /// Grows by one with each change; 0 before it is stored.
    pub revision: u32,
    /// When it was made.
    pub created_at: DateTime<Utc>,
    /// When something was last said.
    pub updated_at: DateTime<Utc>,
    /// What else changes.
    pub state: RoomState,
    /// Everybody who has or had a part in it, by seat.
    pub members: Vec<RoomMember>,
}

/// What is stored of a room as one document.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RoomState {
    /// For lists.
    pub title: String,
    /// Name of the place at which a person joined in.
    pub place: Option<String>,
    /// What the characters were talking about when a person joined in.
    pub topic: Option<String>,
    /// A person joined in where characters talked, so what people say is passed on.
    pub joined_in: bool,
    /// Digest of the code that gives a seat.
    pub invitation: Option<String>,
    /// The order of the latest line.
    pub lines: u32,
    /// The latest seat that was given.
    pub seats: SeatNumber,
    /// What characters are still to say, oldest first.
    pub turns: Vec<RoomTurn>,
    /// The order of each character's latest line.
    pub spoke: BTreeMap<SeatNumber, u32>,
    /// For each person, the character who answered them last.
    pub partners: BTreeMap<SeatNumber, SeatNumber>,
    /// How each character stands to others, -1.0 to 1.0; strangers are left out.
    pub bonds: BTreeMap<SeatNumber, BTreeMap<SeatNumber, f64>>,
    /// Somebody is sad, or has spoken of a crisis: up to the line of this order characters only answer.
    pub gentle_until: u32,
    /// How often a line was changed.
    pub changes: u32,
    /// The lines of the latest of these changes, oldest first: other processes find by them what to tell.
    pub changed: Vec<MessageId>,
}

/// A character as rooms know them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomCharacter {
    /// Their slug in the world.
    pub slug: Slug,
    /// The companion, where it is somebody's own copy of the character.
    pub companion: Option<Uuid>,
}

/// A person or a character in a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomMember {
    /// Their seat.
    pub seat: SeatNumber,
    /// What they are called; nobody else in the room is.
    pub name: Name,
    /// Of a person.
    pub account: Option<Uuid>,
    /// Of a character.
    pub character: Option<RoomCharacter>,
    /// What part they have.
    pub standing: MemberStanding,
    /// The processes that hold connections of a person.
    pub hosts: Vec<Uuid>,
}

/// What part somebody has in a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MemberStanding {
    /// At the table; a person only while they are connected.
    Seated,
    /// Has left the table for a while.
    Away,
    /// Has no seat: has given it up, or has only heard gossip.
    Outside,
    /// Was removed, and the invitation of that time is not for them.
    Removed,
}

/// A line that a character is still to say.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomTurn {
    /// The id that the line will have.
    pub id: MessageId,
    /// Why it is said.
    pub kind: RoomTurnKind,
    /// Who says it.
    pub speaker: SeatNumber,
    /// To whom.
    pub to: SeatNumber,
    /// The line that it answers, or passes on.
    pub cause: MessageId,
    /// The person whose line began it all.
    pub asker: SeatNumber,
    /// Who may hear it: nobody who missed its cause, unless it is gossip.
    pub audience: Vec<SeatNumber>,
    /// It is whispered.
    pub whisper: bool,
    /// How many more lines may follow from it.
    pub lines_left: u32,
    /// Not before.
    pub due_at: DateTime<Utc>,
    /// The process that finds its words.
    pub host: Uuid,
    /// The line of which it becomes another version, in place of being one of its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rewrites: Option<MessageId>,
}

/// Why a character speaks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RoomTurnKind {
    /// A person has spoken.
    Answer,
    /// Another character has.
    GoOn,
    /// They tell somebody outside what they heard.
    Gossip,
}

/// One line said in a room, or passed on from it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomLine {
    /// Its id.
    pub id: MessageId,
    /// 1..n over all lines of the room; most members know only some.
    pub order: u32,
    /// Who said it.
    pub seat: SeatNumber,
    /// A person or a character.
    pub role: SpeakerRole,
    /// The words.
    pub text: String,
    /// Who is addressed.
    pub to: Vec<SeatNumber>,
    /// Everybody who said or heard it.
    pub audience: Vec<SeatNumber>,
    /// It was whispered.
    pub whisper: bool,
    /// Another dialect than the character's own has spoken.
    pub fallback: bool,
    /// For gossip: the line that it passes on.
    pub passes_on: Option<MessageId>,
    /// The person who said it, or because of whom it was said. It is deleted with them.
    pub account: Option<Uuid>,
    /// When it was said.
    pub at: DateTime<Utc>,
    /// What has been done to it since.
    #[serde(default, skip_serializing_if = "LineChanges::is_none")]
    pub changes: LineChanges,
}

impl RoomLine {
    /// The line after a change, as [`SessionLine::edited`] makes it.
    #[must_use]
    pub fn edited(&self, edit: &LineEdit) -> Option<Self> {
        let words = SessionLine {
            id: self.id,
            order: self.order,
            role: self.role,
            text: self.text.clone(),
            fallback: self.fallback,
            at: self.at,
            changes: self.changes.clone(),
        };
        let SessionLine {
            text,
            fallback,
            changes,
            ..
        } = words.edited(edit)?;
        Some(Self {
            text,
            fallback,
            changes,
            ..self.clone()
        })
    }
}

/// A line with the names of its seats.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NamedRoomLine {
    /// The line.
    pub line: RoomLine,
    /// Who said it.
    pub from: Name,
    /// Who is addressed.
    pub to: Vec<Name>,
    /// Everybody who said or heard it.
    pub audience: Vec<Name>,
}

impl RoomMember {
    /// True for a member who may come to the table.
    #[must_use]
    pub fn has_seat(&self) -> bool {
        matches!(self.standing, MemberStanding::Seated | MemberStanding::Away)
    }

    /// True while they hear what is said at the table.
    #[must_use]
    pub fn is_present(&self) -> bool {
        self.standing == MemberStanding::Seated && !(self.is_person() && self.hosts.is_empty())
    }

    /// True for a person.
    #[must_use]
    pub fn is_person(&self) -> bool {
        self.account.is_some()
    }
}

impl Room {
    /// Who has this seat; nobody once a person's account is deleted.
    #[must_use]
    pub fn member(&self, seat: SeatNumber) -> Option<&RoomMember> {
        self.members.iter().find(|member| member.seat == seat)
    }

    /// The same, to change.
    pub fn member_mut(&mut self, seat: SeatNumber) -> Option<&mut RoomMember> {
        self.members.iter_mut().find(|member| member.seat == seat)
    }

    /// This person, whether or not they still have a seat.
    #[must_use]
    pub fn person(&self, account: Uuid) -> Option<&RoomMember> {
        let mut members = self.members.iter();
        members.find(|member| member.account == Some(account))
    }

    /// The seat of a person who has one.
    #[must_use]
    pub fn seat_of(&self, account: Uuid) -> Option<SeatNumber> {
        let member = self.person(account).filter(|member| member.has_seat());
        member.map(|member| member.seat)
    }

    /// This character, whether or not they have a seat.
    #[must_use]
    pub fn character(&self, character: &RoomCharacter) -> Option<&RoomMember> {
        let mut members = self.members.iter();
        members.find(|member| member.character.as_ref() == Some(character))
    }

    /// Everybody who has a seat.
    pub fn seated(&self) -> impl Iterator<Item = &RoomMember> {
        self.members.iter().filter(|member| member.has_seat())
    }

    /// Everybody who is at the table.
    pub fn present(&self) -> impl Iterator<Item = &RoomMember> {
        self.members.iter().filter(|member| member.is_present())
    }

    /// The name of a seat.
    #[must_use]
    pub fn name_of(&self, seat: SeatNumber) -> Name {
        let member = self.member(seat);
        member.map_or_else(|| "Somebody".into(), |member| member.name.clone())
    }

    /// The names of those of these seats that are still anybody's.
    #[must_use]
    pub fn names_of(&self, seats: &[SeatNumber]) -> Vec<Name> {
        let members = seats.iter().filter_map(|seat| self.member(*seat));
        members.map(|member| member.name.clone()).collect()
    }

    /// A line with its names.
    #[must_use]
    pub fn named(&self, line: RoomLine) -> NamedRoomLine {
        NamedRoomLine {
            from: self.name_of(line.seat),
            to: self.names_of(&line.to),
            audience: self.names_of(&line.audience),
            line,
        }
    }
}
