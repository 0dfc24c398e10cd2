//! A chat is a talk with two seats, both of which hear every line. The chat tables don't store the seats.

use super::{
    MemberStanding, NARRATOR_SEAT, Privacy, RoomCharacter, SeatNumber, SeatPersona, Talk, TalkKind,
    TalkLine, TalkMember, TalkOptions, TalkState,
};
use crate::conversations::conversation::{ConversationStatus, SpeakerRole};
use crate::talks::earlier_personas::EarlierPersonas;
use crate::talks::session::{Session, SessionLine};
use crate::text::name::{Name, Slug};
use crate::text::nameless::NAMELESS;
use chrono::{DateTime, Utc};
use std::collections::BTreeMap;
use uuid::Uuid;

/// The seats of a chat, numbered as in a room that is made with one character.
pub const CHARACTER_SEAT: SeatNumber = 1;
pub const PERSON_SEAT: SeatNumber = 2;

/// What the released formats of a chat say, and a room has no use for. The fields are those of [`Session`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChatDetails {
    pub address: Slug,
    pub username: String,
    pub status: ConversationStatus,
    pub ended_at: Option<DateTime<Utc>>,
}

impl Talk {
    pub fn is_chat(&self) -> bool {
        self.kind == TalkKind::Chat
    }

    /// The character whom a chat is with. `None` for a room.
    pub fn partner(&self) -> Option<&Slug> {
        if !self.is_chat() {
            return None;
        }
        self.first_character()
    }

    /// The character with whom the talk began.
    pub fn first_character(&self) -> Option<&Slug> {
        Some(&self.member(CHARACTER_SEAT)?.character.as_ref()?.slug)
    }

    /// True while the person in this seat is connected.
    pub fn is_attended_by(&self, seat: SeatNumber) -> bool {
        match &self.chat_details {
            Some(chat) => chat.status == ConversationStatus::Active,
            None => self.member(seat).is_some_and(TalkMember::is_present),
        }
    }

    /// True if the owner goes by their account's name here, which a chat doesn't store.
    pub fn lacks_owner_name(&self) -> bool {
        self.is_chat() && self.persona_in(PERSON_SEAT).is_none()
    }

    /// Gives the owner their account's name, if the talk lacks it.
    pub fn fill_in_owner_name(&mut self, account_name: Option<&str>) {
        if let Some(name) = account_name
            && self.lacks_owner_name()
            && let Some(owner) = self.member_mut(PERSON_SEAT)
        {
            owner.name = name.into();
        }
    }

    /// True for a room that a chat has become. One that was stored without that mark is known by the chat's lines.
    pub fn began_as_chat(&self) -> bool {
        self.state.was_chat || self.state.confided_through > 0
    }

    /// True for a line from the time when this room was a chat.
    pub fn is_from_chat(&self, line: &TalkLine) -> bool {
        line.order <= self.state.confided_through || self.state.confided_answer == Some(line.id)
    }

    /// The talk that a stored chat is, with these names for its two seats.
    pub fn of_chat(session: &Session, character: Name, person: Name) -> Self {
        let character = TalkMember {
            character: Some(RoomCharacter {
                slug: session.character.clone(),
                companion: None,
            }),
            ..seated_member(CHARACTER_SEAT, character)
        };
        let person = TalkMember {
            account: Some(session.owner),
            earlier_personas: session.options.earlier_personas.clone(),
            ..seated_member(PERSON_SEAT, person)
        };
        let persona = session.options.persona.iter().map(|persona| SeatPersona {
            id: persona.id,
            is_confided: true,
        });

        Self {
            id: session.id,
            kind: TalkKind::Chat,
            world: session.world.clone(),
            owner: session.owner,
            revision: 0,
            created_at: session.created_at,
            updated_at: session.updated_at,
            state: TalkState {
                title: session.title.clone().unwrap_or_default(),
                branched_from: session.branched_from.clone(),
                options: TalkOptions {
                    persona: None,
                    earlier_personas: EarlierPersonas::default(),
                    ..session.options.clone()
                },
                personas: persona.map(|persona| (PERSON_SEAT, persona)).collect(),
                lines: session.line_count,
                seats: PERSON_SEAT,
                ..TalkState::default()
            },
            members: vec![character, person],
            chat_details: Some(Box::new(ChatDetails {
                address: session.address.clone(),
                username: session.username.clone(),
                status: session.status,
                ended_at: session.ended_at,
            })),
        }
    }
}

fn seated_member(seat: SeatNumber, name: Name) -> TalkMember {
    TalkMember {
        seat,
        name,
        account: None,
        character: None,
        standing: MemberStanding::Seated,
        hosts: Vec::new(),
        had_seat: false,
        known_as: BTreeMap::new(),
        earlier_personas: EarlierPersonas::default(),
    }
}

impl From<&Session> for Talk {
    /// Uses the names that the chat itself has: the character's address, and the name of the owner's persona.
    fn from(session: &Session) -> Self {
        let person = session.person_name(None).unwrap_or(NAMELESS);
        Self::of_chat(session, session.address.as_str().into(), person.into())
    }
}

impl TalkLine {
    /// Converts a line from a chat that belongs to `owner`.
    pub fn of_chat(line: SessionLine, owner: Uuid) -> Self {
        let (seat, to) = match line.role {
            _ if line.changes.plot.is_narration() => (NARRATOR_SEAT, PERSON_SEAT),
            SpeakerRole::Ai => (CHARACTER_SEAT, PERSON_SEAT),
            SpeakerRole::User => (PERSON_SEAT, CHARACTER_SEAT),
        };
        Self {
            id: line.id,
            order: line.order,
            seat,
            role: line.role,
            text: line.text,
            to: vec![to],
            audience: vec![CHARACTER_SEAT, PERSON_SEAT],
            whisper: false,
            fallback: line.fallback,
            passes_on: None,
            drawn_from: Privacy::default(),
            account: Some(owner),
            at: line.at,
            changes: line.changes,
            care: line.care,
        }
    }
}

impl From<TalkLine> for SessionLine {
    /// Keeps the parts of a line that the chat tables store.
    fn from(line: TalkLine) -> Self {
        Self {
            id: line.id,
            order: line.order,
            role: line.role,
            text: line.text,
            fallback: line.fallback,
            at: line.at,
            changes: line.changes,
            care: line.care,
        }
    }
}
