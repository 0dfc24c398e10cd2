//! What a stored talk adds to the prompt of a turn.

use super::heard::{AudibleLine, HeardTalk};
use crate::turn::{TalkHistory, TurnContext};
use parlor_engine::rooms::RoomRules;
use parlor_model::room::{RoomLine, SeatNumber};
use parlor_model::{ChatTask, Prompt, Purpose, SpeakerRole};

impl TurnContext<'_> {
    /// The greeting comes before the first line, since people see it there and answer it.
    pub(super) fn heard_talk<'a>(
        &'a self,
        greeting: Option<&'a (SeatNumber, String)>,
        history: &'a TalkHistory,
    ) -> HeardTalk<'a> {
        let greeting = greeting.map(|(seat, text)| AudibleLine {
            from: self.room.name_of(*seat),
            text,
            is_own: *seat == self.turn.speaker,
            person: None,
            to: std::slice::from_ref(&self.turn.to),
        });
        let lines = history.lines.iter().map(|line| AudibleLine {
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
            present: self
                .room
                .names_of(&RoomRules::audience(self.room, self.turn)),
            lines: greeting.into_iter().chain(lines).collect(),
            care: history.care.as_ref(),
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
            chat.marks
                .extend(self.hearers().mark(line).map(|mark| (place, mark)));
        }
    }
}
