//! A chat is a room with a mark, which it keeps until somebody joins. It has two seats, and both hear every line.

use super::{
    MemberStanding, Privacy, RoomCharacter, RoomTurn, SeatNumber, SeatPersona, Talk, TalkKind,
    TalkLine, TalkMember, TalkSetup, TalkState,
};
use crate::conversations::conversation::{ConversationStatus, SpeakerRole};
use crate::id::{ConversationId, MessageId};
use crate::talks::earlier_personas::EarlierPersonas;
use crate::talks::session::{LineChanges, title_of};
use crate::text::name::{Name, Slug};
use crate::text::nameless::NAMELESS;
use chrono::{DateTime, Utc};
use std::collections::BTreeMap;
use uuid::Uuid;

/// The seats of a chat, numbered as in a room that is made with one character.
pub const CHARACTER_SEAT: SeatNumber = 1;
pub const PERSON_SEAT: SeatNumber = 2;

/// What the wire format of a chat says beyond the room.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChatMark {
    /// The slug by which people found the character when the chat began.
    pub address: Slug,
    /// The name that the owner signs in with.
    pub username: String,
    /// When its last connection ended; `None` while somebody is connected. It changes without a new revision.
    pub ended_at: Option<DateTime<Utc>>,
}

impl ChatMark {
    pub fn status(&self) -> ConversationStatus {
        match self.ended_at {
            Some(_) => ConversationStatus::Closed,
            None => ConversationStatus::Active,
        }
    }
}

impl Talk {
    /// A new chat without lines. Its character goes by its address, and its owner by their persona's name if they have
    /// chosen one.
    pub fn new_chat(
        id: ConversationId,
        (world, character): (Slug, Slug),
        owner: Uuid,
        mark: ChatMark,
        setup: TalkSetup,
        now: DateTime<Utc>,
    ) -> Self {
        let mut options = setup.options;
        let persona = options.persona.take();
        let name = persona.as_ref().map_or(NAMELESS, |persona| &persona.name);

        let character = TalkMember {
            character: Some(RoomCharacter {
                slug: character,
                companion: None,
            }),
            ..seated_member(CHARACTER_SEAT, mark.address.as_str().into())
        };
        let person = TalkMember {
            account: Some(owner),
            earlier_personas: std::mem::take(&mut options.earlier_personas),
            ..seated_member(PERSON_SEAT, name.into())
        };
        let persona = persona.map(|persona| SeatPersona {
            id: persona.id,
            is_confided: true,
        });

        Self {
            id,
            world,
            owner,
            revision: 1,
            created_at: now,
            updated_at: now,
            state: TalkState {
                title: setup.title.unwrap_or_default(),
                options,
                personas: persona.map(|it| (PERSON_SEAT, it)).into_iter().collect(),
                seats: PERSON_SEAT,
                ..TalkState::default()
            },
            members: vec![character, person],
            chat: Some(Box::new(mark)),
        }
    }

    pub fn is_chat(&self) -> bool {
        self.chat.is_some()
    }

    pub fn kind(&self) -> TalkKind {
        match self.chat {
            Some(_) => TalkKind::Chat,
            None => TalkKind::Room,
        }
    }

    /// Takes a chat's mark away. What was said so far, and the answer that is still to come, stay confided.
    pub fn become_table(&mut self) {
        if self.chat.take().is_none() {
            return;
        }

        let state = &mut self.state;
        let pending = state.turns.iter().rfind(|turn| turn.rewrites.is_none());
        state.was_chat = true;
        state.confided_through = state.lines;
        state.confided_answer = pending.map(|turn| turn.id);
        for persona in state.personas.values_mut() {
            persona.is_confided = true;
        }

        self.share_story(self.state.options.shares_story);
    }

    /// The character whom a chat is with. `None` for a table.
    pub fn partner(&self) -> Option<&Slug> {
        self.chat.as_ref().and(self.first_character())
    }

    /// The character with whom the talk began.
    pub fn first_character(&self) -> Option<&Slug> {
        Some(&self.member(CHARACTER_SEAT)?.character.as_ref()?.slug)
    }

    /// True while this member hears what is said. Nobody comes or goes in a chat, so it records no connections.
    pub fn is_present(&self, member: &TalkMember) -> bool {
        self.is_chat() || member.is_present()
    }

    /// True while the person in this seat is connected.
    pub fn is_attended_by(&self, seat: SeatNumber) -> bool {
        match &self.chat {
            Some(chat) => chat.ended_at.is_none(),
            None => self.member(seat).is_some_and(TalkMember::is_present),
        }
    }

    /// The turns that may be requested now. In a chat these are all, because each line goes to the broker at once.
    pub fn turns_due(&self) -> impl Iterator<Item = &RoomTurn> {
        match self.chat {
            Some(_) => self.state.turns.as_slice(),
            None => self.next_turn().map_or_default(std::slice::from_ref),
        }
        .iter()
    }

    /// Gives a chat without a title the beginning of this line, if the person has said it and it is not painful.
    pub fn take_title_from(&mut self, line: &TalkLine) {
        let may_give_title =
            line.role == SpeakerRole::User && line.care.is_none() && !line.changes.hidden;

        if self.is_chat() && self.state.title.is_empty() && may_give_title {
            self.state.title = title_of(&line.text);
        }
    }

    /// Drops a chat's title if it is the beginning of this text. Returns true if it did.
    pub fn drop_title_from(&mut self, text: &str) -> bool {
        let is_dropped = self.is_chat() && self.state.title == title_of(text);
        if is_dropped {
            self.state.title.clear();
        }

        is_dropped
    }

    /// True if the owner goes by their account's name here, which may have changed since the chat last stored it.
    pub fn lacks_owner_name(&self) -> bool {
        self.is_chat() && self.persona_in(PERSON_SEAT).is_none()
    }

    /// Gives the owner their account's name, if the talk lacks it.
    pub fn fill_in_owner_name(&mut self, account_name: Option<&str>) {
        if self.lacks_owner_name() {
            self.rename(PERSON_SEAT, account_name.unwrap_or(NAMELESS).into());
        }
    }

    /// True for a table that a chat has become. One that was stored without that mark is known by the chat's lines.
    pub fn began_as_chat(&self) -> bool {
        self.state.was_chat || self.state.confided_through > 0
    }

    /// True for a line from the time when this table was a chat.
    pub fn is_from_chat(&self, line: &TalkLine) -> bool {
        line.order <= self.state.confided_through || self.state.confided_answer == Some(line.id)
    }
}

impl TalkLine {
    /// A line without marks that one seat of `owner`'s chat says to the other.
    pub fn in_chat(
        id: MessageId,
        order: u32,
        role: SpeakerRole,
        text: impl Into<String>,
        at: DateTime<Utc>,
        owner: Uuid,
    ) -> Self {
        let (seat, to) = match role {
            SpeakerRole::Ai => (CHARACTER_SEAT, PERSON_SEAT),
            SpeakerRole::User => (PERSON_SEAT, CHARACTER_SEAT),
        };

        Self {
            id,
            order,
            seat,
            role,
            text: text.into(),
            to: vec![to],
            audience: vec![CHARACTER_SEAT, PERSON_SEAT],
            whisper: false,
            fallback: false,
            passes_on: None,
            drawn_from: Privacy::default(),
            account: Some(owner),
            at,
            changes: LineChanges::default(),
            care: None,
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
