//! A talk: people and characters in one conversation, where each line has its own audience.
//!
//! Lines and turns refer to members by seat. Only [`TalkMember`] maps a seat to a member, so a person's name is
//! deleted with their account.

mod chat;
mod former;
mod merge;
mod narration;
mod options;
mod personas;
mod sharing;

pub use crate::id::SeatNumber;
pub use crate::talks::talk_options::{NOTE_CHARS_MAX, TalkChange, TalkOptions, TalkSetup};
pub use chat::{CHARACTER_SEAT, ChatDetails, PERSON_SEAT};
pub use merge::SeatMerge;
pub use narration::{NARRATOR, NARRATOR_SEAT};
pub use sharing::TimeAlone;

use crate::ChatTask;
use crate::conversations::conversation::SpeakerRole;
use crate::id::{ConversationId, MessageId};
use crate::talks::branch::TalkLineage;
use crate::talks::care::{CareLevel, Emergency, LineCare};
use crate::talks::earlier_personas::EarlierPersonas;
use crate::talks::session::{LineChanges, LineEdit};
use crate::text::name::{Name, Slug};
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use uuid::Uuid;

/// How a talk is stored and carried.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum TalkKind {
    /// One person and one character.
    Chat,
    Room,
}

impl TalkKind {
    pub const ALL: [Self; 2] = [Self::Chat, Self::Room];

    pub fn name(self) -> &'static str {
        match self {
            Self::Chat => "chat",
            Self::Room => "room",
        }
    }
}

/// A chat or a room.
#[derive(Debug, Clone, PartialEq)]
pub struct Talk {
    pub id: ConversationId,
    pub kind: TalkKind,
    pub world: Slug,
    /// The account that made it.
    pub owner: Uuid,
    /// Incremented by each change, beginning with 1. A chat has no revisions.
    pub revision: u32,
    pub created_at: DateTime<Utc>,
    /// When something was last said.
    pub updated_at: DateTime<Utc>,
    pub state: TalkState,
    /// All current and former members, by seat.
    pub members: Vec<TalkMember>,
    /// `None` for a room.
    pub chat_details: Option<Box<ChatDetails>>,
}

/// The part of a talk that a room stores as one document.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TalkState {
    /// The title shown in lists.
    #[serde(deserialize_with = "stored_title")]
    pub title: String,
    /// See [`Talk::title_giver`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub titled_by: Option<SeatNumber>,
    /// The people who had left when the title was given, and must not learn it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub missed_title: Vec<SeatNumber>,
    /// See [`TalkLineage::branched_from`].
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub branched_from: Vec<ConversationId>,
    #[serde(skip_serializing_if = "TalkOptions::is_default")]
    pub options: TalkOptions,
    /// The members who had a seat when the author's note was last changed. Empty for the note that a talk began with.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub note_audience: Vec<SeatNumber>,
    /// Who the people at these seats are here.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub personas: BTreeMap<SeatNumber, SeatPersona>,
    #[serde(skip_serializing_if = "TimeAlone::is_default")]
    pub alone: TimeAlone,
    /// The lines up to this order were said while the room was still a chat.
    pub confided_through: u32,
    /// True if it began as a chat, or branched off from a room that did. See [`Talk::began_as_chat`].
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub was_chat: bool,
    /// The answer that was still pending when the chat became a room. It is confided too, whatever its order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confided_answer: Option<MessageId>,
    /// The members with whom the owner has shared the story.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub story_told_to: Vec<SeatNumber>,
    /// The answers up to this order that the owner heard aloud count as open, unless they drew on a whisper.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answers_shared_through: Option<u32>,
    /// Name of the place at which a person joined in.
    pub place: Option<String>,
    /// What the characters were talking about when a person joined in.
    pub topic: Option<String>,
    /// True if a person joined characters who were already talking, so what people say is passed on.
    pub joined_in: bool,
    /// Digest of the latest invitation code; [`Talk::invitation`] says whether it grants a seat.
    pub invitation: Option<String>,
    /// The order of the latest line.
    pub lines: u32,
    /// The characters who have left the room only because their world no longer has them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub missing: Vec<SeatNumber>,
    /// The last seat number assigned.
    pub seats: SeatNumber,
    /// The characters' pending turns, oldest first.
    pub turns: Vec<RoomTurn>,
    /// The turn that was stopped last. The process that was writing it stores the text that it had already shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped: Option<RoomTurn>,
    /// The order of each character's latest line.
    pub spoke: BTreeMap<SeatNumber, u32>,
    /// For each person, the character who spoke with them last.
    pub partners: BTreeMap<SeatNumber, SeatNumber>,
    /// How each character feels about the others, -1.0 to 1.0; strangers are left out.
    pub bonds: BTreeMap<SeatNumber, BTreeMap<SeatNumber, f64>>,
    /// Up to the line with this order, characters only speak in answer, because somebody has said something painful.
    pub gentle_until: u32,
    /// The number of edits made to lines.
    pub changes: u32,
    /// The most recently edited lines, oldest first; other processes use them to find what to announce.
    pub changed: Vec<MessageId>,
    /// The connections that are presumed dead but may still be open.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub lapses: Vec<RoomLapse>,
    /// How many times somebody has been added to the audience of earlier lines. An edit that began before such a change
    /// starts over.
    pub admissions: u32,
}

/// The persona that a person has chosen in a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatPersona {
    /// The id of a persona of the account at this seat. That persona may have been deleted since.
    pub id: Uuid,
    /// True if the owner has played it while alone, which makes it as private as those lines.
    #[serde(rename = "is_from_chat")]
    pub is_confided: bool,
}

/// What a person has missed since the process that holds their connection was presumed dead.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomLapse {
    pub seat: SeatNumber,
    pub host: Uuid,
    pub since: DateTime<Utc>,
    /// The orders of the lines that they would have heard.
    pub lines: Vec<RangeInclusive<u32>>,
    /// The pending turns that follow from those lines.
    pub turns: Vec<MessageId>,
}

/// Removes invisible characters, because earlier releases stored titles without checking them.
fn stored_title<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    String::deserialize(deserializer).map(|title| crate::text::without_invisible(&title))
}

/// Identifies a character in a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomCharacter {
    pub slug: Slug,
    /// The companion's id, if this is somebody's own copy of the character.
    pub companion: Option<Uuid>,
}

/// A person or a character in a talk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TalkMember {
    pub seat: SeatNumber,
    /// Their name, which does not look like any other in the room ([`crate::text::likeness`]).
    pub name: Name,
    /// Set for a person.
    pub account: Option<Uuid>,
    /// Set for a character.
    pub character: Option<RoomCharacter>,
    pub standing: MemberStanding,
    /// The processes that hold this person's connections.
    pub hosts: Vec<Uuid>,
    /// True if this person once gave up or lost a seat here, as opposed to somebody who is only named in a branch.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub had_seat: bool,
    /// For each person who has left, the name that this member had at that time, if it has changed since.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub known_as: BTreeMap<SeatNumber, Name>,
    #[serde(default, skip_serializing_if = "EarlierPersonas::is_empty")]
    pub earlier_personas: EarlierPersonas,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MemberStanding {
    /// In the room; a person counts as present only while connected.
    Seated,
    /// Has left the room for a while.
    Away,
    /// Has no seat: has given it up, or has only heard gossip.
    Outside,
    /// Was removed, and no invitation has been made since.
    Removed,
}

/// A line that a character has yet to say.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomTurn {
    /// The id that the line will have.
    pub id: MessageId,
    pub kind: RoomTurnKind,
    pub speaker: SeatNumber,
    /// To whom.
    pub to: SeatNumber,
    /// The line that it answers, or passes on.
    pub cause: MessageId,
    /// The person whose line started this chain of turns.
    pub asker: SeatNumber,
    /// Who may hear it: nobody who missed its cause, unless it is gossip.
    pub audience: Vec<SeatNumber>,
    pub whisper: bool,
    /// True if the asker hears it even while disconnected, because they will fetch it later.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_owed: bool,
    /// How many more lines may follow from it.
    pub lines_left: u32,
    /// The earliest time at which it is said.
    pub due_at: DateTime<Utc>,
    /// The process that generates its text.
    pub host: Uuid,
    /// If set, the turn adds a version to this line instead of becoming a new line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rewrites: Option<MessageId>,
    /// [`ChatTask::Continue`] continues the line in `rewrites`. A check-in has no cause.
    #[serde(default, skip_serializing_if = "ChatTask::is_answer")]
    pub task: ChatTask,
    /// What the person wants of this version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instruction: Option<String>,
    /// The mark that its line gets.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub care: Option<LineCare>,
    /// How many times the turn has restarted because a line changed. Text that was written before a restart is
    /// discarded.
    #[serde(default)]
    pub restarts: u32,
}

/// The privacy of the most private thing in an answer's prompt. The answer may repeat that thing, so it is treated as
/// equally private.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Privacy {
    /// Said aloud in this room.
    Open,
    /// From another talk, a time when one person was alone here, a note or a crisis, and so kept from the people who missed
    /// it until it is shared. This is the default when nothing is known.
    #[default]
    Confided,
    /// From a whisper in this room, and so shared only line by line.
    Whispered,
}

impl Privacy {
    fn is_confided(&self) -> bool {
        *self == Self::Confided
    }
}

/// Why a character speaks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RoomTurnKind {
    /// A person has spoken.
    Answer,
    /// Another character has spoken.
    GoOn,
    /// They tell somebody outside what they heard.
    Gossip,
}

/// One line said in a talk, or passed on from it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TalkLine {
    pub id: MessageId,
    /// 1..n over all lines of the room; most members know only some.
    pub order: u32,
    /// Who said it.
    pub seat: SeatNumber,
    pub role: SpeakerRole,
    pub text: String,
    /// Who is addressed.
    pub to: Vec<SeatNumber>,
    /// Everybody who said or heard it.
    pub audience: Vec<SeatNumber>,
    pub whisper: bool,
    /// True if a dialect other than the character's own spoke the line.
    pub fallback: bool,
    /// For gossip: the line that it passes on.
    pub passes_on: Option<MessageId>,
    /// The person who said it or caused it to be said. The line is deleted with their account.
    pub account: Option<Uuid>,
    pub at: DateTime<Utc>,
    #[serde(default, skip_serializing_if = "LineChanges::is_empty")]
    pub changes: LineChanges,
    /// Set on the lines of a painful stretch. It is removed only if the person says that it was a false alarm.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub care: Option<LineCare>,
    /// Only meaningful for a character's answer.
    #[serde(default, skip_serializing_if = "Privacy::is_confided")]
    pub drawn_from: Privacy,
}

impl TalkLine {
    /// The time that people and characters are told. It differs from `at` for an imported line.
    pub fn said_at(&self) -> DateTime<Utc> {
        self.changes.first_said_at.unwrap_or(self.at)
    }

    /// The line's mark of care, if the mark is due to a crisis.
    pub fn crisis_care(&self) -> Option<&LineCare> {
        self.care.as_ref().filter(|care| care.is_crisis())
    }

    /// True for a line of a crisis, which is neither recalled nor told to anybody who missed it.
    pub fn is_of_crisis(&self) -> bool {
        self.crisis_care().is_some() || self.changes.ended_emergency
    }

    /// The emergency during which the line was said.
    pub fn emergency(&self) -> Option<Emergency> {
        self.care.as_ref()?.emergency
    }

    /// The mark of an alarm that the line has raised although its own words don't show it: it ends a sentence that
    /// began in earlier lines, or a model has noticed a danger in it.
    pub fn implicit_alarm(&self) -> Option<&LineCare> {
        self.crisis_care().filter(|care| {
            self.changes.noticed_danger || (care.parts > 1 && self.changes.is_unedited())
        })
    }

    /// True if this is a doubtful match whose answers show whether it was harmless. A line that became doubtful by an
    /// edit was answered before it had its mark.
    pub fn awaits_verdict(&self) -> bool {
        self.role == SpeakerRole::User
            && self
                .care
                .as_ref()
                .is_some_and(|care| care.level == CareLevel::DoubtfulCrisis)
            && self.changes.is_unedited()
    }

    /// True for a doubtful match that a model has found harmless. Otherwise the answers to it, which are among the
    /// `later` lines, would have a mark of care.
    pub fn is_found_harmless(&self, later: &[Self]) -> bool {
        // An answer to an earlier line may come in between, so all answers up to the person's next line must be unmarked.
        let mut answers = later
            .iter()
            .take_while(|next| next.seat != self.seat)
            .filter(|next| next.to.contains(&self.seat))
            .peekable();
        self.awaits_verdict()
            && answers.peek().is_some()
            && answers.all(|next| next.role == SpeakerRole::Ai && next.care.is_none())
    }

    /// The line after an edit, applied as in [`crate::SessionLine::edited`].
    #[must_use]
    pub fn edited(&self, edit: &LineEdit) -> Option<Self> {
        let mut line = self.clone();
        line.changes
            .apply(edit, &mut line.text, &mut line.fallback)?;
        if *edit == LineEdit::FalseAlarm {
            line.changes.end_alarm(line.care.take());
        }
        Some(line)
    }
}

/// A line with its seats resolved to names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NamedTalkLine {
    pub line: TalkLine,
    /// Who said it.
    pub from: Name,
    /// Who is addressed.
    pub to: Vec<Name>,
    /// Everybody who said or heard it.
    pub audience: Vec<Name>,
}

impl TalkMember {
    /// True for a member who may enter the room.
    pub fn has_seat(&self) -> bool {
        matches!(self.standing, MemberStanding::Seated | MemberStanding::Away)
    }

    /// True while they hear what is said in the room.
    pub fn is_present(&self) -> bool {
        let is_disconnected_person = self.is_person() && self.hosts.is_empty();
        self.standing == MemberStanding::Seated && !is_disconnected_person
    }

    pub fn is_person(&self) -> bool {
        self.account.is_some()
    }
}

impl Talk {
    pub fn lineage(&self) -> TalkLineage {
        TalkLineage {
            id: self.id,
            created_at: self.created_at,
            branched_from: self.state.branched_from.clone(),
        }
    }

    /// The member in this seat; `None` once a person's account is deleted.
    pub fn member(&self, seat: SeatNumber) -> Option<&TalkMember> {
        self.members.iter().find(|member| member.seat == seat)
    }

    pub fn member_mut(&mut self, seat: SeatNumber) -> Option<&mut TalkMember> {
        self.members.iter_mut().find(|member| member.seat == seat)
    }

    /// This person, whether or not they still have a seat.
    pub fn person(&self, account: Uuid) -> Option<&TalkMember> {
        self.members
            .iter()
            .find(|member| member.account == Some(account))
    }

    /// The seat of a person who has one.
    pub fn seat_of(&self, account: Uuid) -> Option<SeatNumber> {
        self.person(account)
            .filter(|member| member.has_seat())
            .map(|member| member.seat)
    }

    /// True if no other person has ever had a part in this room. A person whose account is deleted leaves a gap in the
    /// seats.
    pub fn has_had_only_person(&self, account: Uuid) -> bool {
        let mut people = self.members.iter().filter_map(|member| member.account);
        self.members.len() == self.state.seats as usize && people.all(|person| person == account)
    }

    /// This character, whether or not they have a seat.
    pub fn character(&self, character: &RoomCharacter) -> Option<&TalkMember> {
        self.members
            .iter()
            .find(|member| member.character.as_ref() == Some(character))
    }

    /// Everybody who has a seat.
    pub fn seated(&self) -> impl Iterator<Item = &TalkMember> {
        self.members.iter().filter(|member| member.has_seat())
    }

    /// Everybody who is in the room now.
    pub fn present(&self) -> impl Iterator<Item = &TalkMember> {
        self.members.iter().filter(|member| member.is_present())
    }

    /// What this seat has missed at this host.
    pub fn lapse(&self, seat: SeatNumber, host: Uuid) -> Option<&RoomLapse> {
        self.state
            .lapses
            .iter()
            .find(|lapse| lapse.seat == seat && lapse.host == host)
    }

    pub fn name_of(&self, seat: SeatNumber) -> Name {
        let member = self.member(seat);
        let fallback_name = if seat == NARRATOR_SEAT {
            NARRATOR
        } else {
            "Somebody"
        };
        member.map_or_else(|| fallback_name.into(), |member| member.name.clone())
    }

    /// The names for those of `seats` that still have a member.
    pub fn names_of(&self, seats: &[SeatNumber]) -> Vec<Name> {
        seats
            .iter()
            .filter_map(|seat| self.member(*seat))
            .map(|member| member.name.clone())
            .collect()
    }

    pub fn named_lines(&self, lines: Vec<TalkLine>) -> Vec<NamedTalkLine> {
        lines.into_iter().map(|line| self.named(line)).collect()
    }

    /// Resolves a line's seats to names.
    pub fn named(&self, line: TalkLine) -> NamedTalkLine {
        NamedTalkLine {
            from: self.name_at(line.seat, line.at),
            to: line
                .to
                .iter()
                .filter(|seat| self.member(**seat).is_some())
                .map(|seat| self.name_at(*seat, line.at))
                .collect(),
            audience: self.names_of(&line.audience),
            line,
        }
    }
}
