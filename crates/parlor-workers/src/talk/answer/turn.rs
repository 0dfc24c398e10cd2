//! A turn that is about to be taken in a stored talk, and what the talk adds to its prompt.

use super::heard::{HeardLine, HeardTalk};
use parlor_model::room::{Room, RoomLine, RoomMember, RoomTurn, SeatNumber};
use parlor_model::{Character, ChatTask, Name, Prompt, Purpose, SpeakerRole, World};
use parlor_ports::memories::Acquaintance;
use std::sync::Arc;
use uuid::Uuid;

/// How many of a world's characters have their names guarded in a talk that they are not in.
const GUARDED_CAST_MAX: usize = 200;

pub(crate) struct TurnContext<'a> {
    pub(crate) room: &'a Room,
    pub(crate) turn: &'a RoomTurn,
    pub(crate) speaker: &'a RoomMember,
    pub(crate) me: Arc<Character>,
    /// Who will hear it, and the speaker.
    pub(crate) audience: Vec<SeatNumber>,
}

/// The lines of its own talk that a character answers from. None is deleted.
pub(crate) struct TalkHistory {
    /// The latest lines, oldest first, and then the one to answer or continue.
    pub(crate) lines: Vec<RoomLine>,
    /// What else was read, oldest first: older lines, and gossip about those who listen.
    pub(crate) others: Vec<RoomLine>,
    /// True if `lines` begin where the talk does, after its greeting.
    pub(crate) is_whole: bool,
}

impl TurnContext<'_> {
    /// The account of the person in a seat.
    pub(crate) fn account_at(&self, seat: SeatNumber) -> Option<Uuid> {
        self.room.member(seat)?.account
    }

    /// The accounts of the people who will hear it.
    pub(crate) fn listeners(&self) -> Vec<Uuid> {
        let seats = self.audience.iter();
        seats.filter_map(|seat| self.account_at(*seat)).collect()
    }

    /// The person addressed, if nobody else will hear it: no other person, and no other character.
    pub(crate) fn confidant(&self) -> Option<Uuid> {
        let two = [self.turn.speaker, self.turn.to];
        let is_alone = self.audience.iter().all(|seat| two.contains(seat));
        self.account_at(self.turn.to).filter(|_| is_alone)
    }

    /// The speaker's acquaintance with a person.
    pub(crate) fn acquaintance(&self, person: Uuid) -> Acquaintance {
        Acquaintance {
            owner: person,
            world: self.room.world.clone(),
            character: self.me.slug.clone(),
        }
    }

    /// False for deleted lines, and for lines heard by an earlier character with the same slug.
    pub(crate) fn is_own_memory(&self, line: &RoomLine) -> bool {
        !line.changes.deleted && self.me.since.is_none_or(|since| since <= line.at)
    }

    /// Those whom a line in this talk could pretend to come from, whether or not they are there.
    pub(crate) fn guarded_names(&self, world: &World) -> Vec<Name> {
        let members = self.room.members.iter().map(|member| &member.name);
        let cast = world.public_cast().take(GUARDED_CAST_MAX);
        members.chain(cast.map(|me| &me.name)).cloned().collect()
    }

    /// The greeting comes before the first line, since people see it there and answer it.
    pub(super) fn heard_talk<'a>(
        &'a self,
        greeting: Option<&'a (SeatNumber, String)>,
        lines: &'a [RoomLine],
    ) -> HeardTalk<'a> {
        let greeting = greeting.map(|(seat, text)| HeardLine {
            from: self.room.name_of(*seat),
            text,
            is_own: *seat == self.turn.speaker,
            person: None,
            to: std::slice::from_ref(&self.turn.to),
        });
        let lines = lines.iter().map(|line| HeardLine {
            from: self.room.name_of(line.seat),
            text: &line.text,
            is_own: line.seat == self.turn.speaker,
            person: (line.role == SpeakerRole::User).then_some(line.seat),
            to: &line.to,
        });
        HeardTalk {
            id: self.room.id,
            me: &self.me,
            to: self.room.name_of(self.turn.to),
            to_seat: self.turn.to,
            present: self.room.names_of(&self.audience),
            lines: greeting.into_iter().chain(lines).collect(),
        }
    }

    /// Adds what only a stored talk has. In the prompt, `greetings` lines come before `lines`.
    pub(super) fn complete(&self, prompt: &mut Prompt, lines: &[RoomLine], greetings: usize) {
        let state = &self.room.state;
        prompt.payer = self.account_at(self.turn.asker);
        prompt.topic = state.topic.clone();
        prompt.place = state.place.clone();
        prompt.note = state.place.as_ref().map(|at| format!("The place: {at}."));
        if matches!(self.turn.task, ChatTask::CheckIn(_)) {
            prompt.purpose = Purpose::Open;
            prompt.leave_answered();
        }
        let chat = prompt.chat.get_or_insert_default();
        chat.task = self.turn.task.clone();
        chat.in_session = true;
        chat.greeting = (!state.joined_in).then_some(state.options.greeting);
        chat.authors_note = state.options.note.clone();
        for (place, line) in (greetings..).zip(lines) {
            let is_own = line.seat == self.turn.speaker;
            if line.fallback && is_own {
                chat.stand_ins.push(place);
            }
            // Who whispered is kept apart from the texts, in which anybody could type it.
            if line.whisper && !is_own {
                chat.whispers.insert(place, self.room.names_of(&line.to));
            }
        }
    }
}
