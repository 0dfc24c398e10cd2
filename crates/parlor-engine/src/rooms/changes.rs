//! Regenerating and editing lines after they were said. Only those who heard a line learn of a change, and of those
//! only the people who still have a seat.

use super::{RoomRules, queue, turn_after};
use parlor_model::room::{Room, RoomLine, RoomTurn, RoomTurnKind, SeatNumber};
use parlor_model::text::printable;
use parlor_model::{LineEdit, MessageId};
use uuid::Uuid;

/// How many recently changed lines a room's state lists.
const CHANGED_MAX: usize = 32;
/// How often a scripted dialect is asked again if it repeats an earlier version of the line.
const REPEATS_MAX: u32 = 6;

impl RoomRules {
    /// Edits a line. `None` if it is deleted or has no such version. Pending turns that depend on retracted words
    /// are dropped.
    pub fn edit(room: &mut Room, line: &RoomLine, edit: &LineEdit) -> Option<RoomLine> {
        let mut edited = line.edited(edit)?;
        edited.text = printable(edited.text);
        let reads_on = |seat: &SeatNumber| *seat == line.seat || !room.is_unseated_person(*seat);
        edited.audience.retain(reads_on);
        let state = &mut room.state;
        state.changes += 1;
        state.changed.push(line.id);
        let surplus = state.changed.len().saturating_sub(CHANGED_MAX);
        state.changed.drain(..surplus);
        if edit.takes_back() {
            let is_void = |turn: &RoomTurn| {
                let is_answer = turn.kind != RoomTurnKind::Gossip && !edited.changes.deleted;
                turn.rewrites == Some(line.id) || (turn.cause == line.id && !is_answer)
            };
            state.turns.retain(|turn| !is_void(turn));
        }
        Some(edited)
    }

    /// Plans answers to a person's line that has none.
    pub fn answer_again(&self, room: &mut Room, line: &RoomLine, host: Uuid) {
        let answers = |turn: &RoomTurn| turn.kind == RoomTurnKind::Answer && turn.cause == line.id;
        if room.state.turns.iter().any(answers) {
            return;
        }
        let mut line = line.clone();
        line.audience.retain(|seat| {
            room.member(*seat)
                .is_some_and(|member| member.is_person() || member.is_present())
        });
        self.plan_answers(room, &line, true, host);
        // New ids, so that the dice differ from those of the first answers.
        let occasion = format!("{} {}", room.id, room.revision);
        for turn in room.state.turns.iter_mut().filter(|turn| answers(turn)) {
            turn.id = MessageId::derive(turn.id.0, &occasion);
        }
    }

    /// Queues a turn in which a character writes another version of their line, which answers `cause`.
    pub fn rewrite(
        room: &mut Room,
        line: &RoomLine,
        cause: &RoomLine,
        (asker, host): (SeatNumber, Uuid),
    ) {
        room.state
            .turns
            .retain(|turn| turn.rewrites != Some(line.id));
        let turn = RoomTurn {
            id: MessageId::derive(line.id.0, &format!("anew {}", room.revision)),
            asker,
            audience: line.audience.clone(),
            whisper: line.whisper,
            lines_left: REPEATS_MAX,
            rewrites: Some(line.id),
            ..turn_after(cause, RoomTurnKind::Answer, line.seat, host)
        };
        queue(room, turn);
    }

    /// Adds the version that a turn produced. `None` if the turn is no longer pending, or is retried with new dice
    /// because a scripted dialect repeated itself.
    pub fn settle_rewrite(
        room: &mut Room,
        turn: MessageId,
        line: &RoomLine,
        text: &str,
        (is_scripted, fallback): (bool, bool),
    ) -> Option<RoomLine> {
        let index = room.state.turns.iter().position(|one| one.id == turn)?;
        let is_repeat = line.text == text || line.changes.versions.iter().any(|one| one == text);
        let again = &mut room.state.turns[index];
        if is_scripted && is_repeat && again.lines_left > 0 {
            again.id = MessageId::derive(turn.0, "again");
            again.lines_left -= 1;
            return None;
        }
        room.state.turns.remove(index);
        // A fallback's words don't count as a new version.
        if fallback && !line.fallback {
            return None;
        }
        let edited = Self::edit(room, line, &LineEdit::Add(text.to_owned()))?;
        Some(RoomLine { fallback, ..edited })
    }
}
