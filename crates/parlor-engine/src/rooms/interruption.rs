//! What becomes of an answer when somebody acts while a model writes it: the same in a chat and in a room. A script's
//! answer takes no time, so it answers every line.

use super::RoomRules;
use chrono::TimeDelta;
use parlor_model::talks::talk::{RoomTurn, RoomTurnKind, SeatNumber, Talk};

/// A line that follows this soon is the rest of what the person was saying.
const SAME_BREATH: TimeDelta = TimeDelta::seconds(1);

/// What has happened in a talk since the prompt of an answer was built.
#[derive(Debug, Clone, Copy, Default)]
pub struct Meanwhile {
    /// The talk or the turn is gone, or a line that the speaker heard was edited or deleted.
    pub has_changed: bool,
    pub is_stopped: bool,
    /// How long after the line that is answered the person wrote their next one.
    pub next_line_after: Option<TimeDelta>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Interruption {
    /// The answer's words are void. It begins again, if there is still something to answer.
    Outdated,
    /// The answer was stopped. This is the part of it that stays, if any.
    Stopped(Option<String>),
    /// The answer to the person's next line covers both.
    Overtaken,
}

impl Meanwhile {
    /// Returns why the answer is interrupted, or `None` if it goes on. `shown` is the part that people have already
    /// seen.
    pub fn interruption(self, shown: &str) -> Option<Interruption> {
        if self.has_changed {
            return Some(Interruption::Outdated);
        }
        if self.is_stopped {
            return Some(Interruption::Stopped(broken_off(shown)));
        }
        let gap = self.next_line_after?;
        (shown.is_empty() || gap <= SAME_BREATH).then_some(Interruption::Overtaken)
    }

    /// Derives from the room's state what has happened to `turn` since it began.
    pub fn of(room: &Talk, turn: &RoomTurn) -> Self {
        let mut later_turns = room
            .state
            .turns
            .iter()
            .skip_while(|pending| *pending != turn);
        // The iterator starts at `turn` itself, if that is still queued unchanged.
        let is_pending = later_turns.next().is_some();
        let is_stopped = !is_pending && room.state.stopped.as_ref() == Some(turn);
        Self {
            has_changed: !is_pending && !is_stopped,
            is_stopped,
            next_line_after: later_turns
                .find(|next| covers(next, turn))
                .map(|next| next.due_at - turn.due_at),
        }
    }
}

impl RoomRules {
    /// Drops the pending turns that this seat would have heard, but no answer to somebody else who is in pain.
    pub fn stop(room: &mut Talk, seat: SeatNumber) {
        let is_stopped = |turn: &RoomTurn| {
            turn.audience.contains(&seat) && (turn.care.is_none() || turn.asker == seat)
        };
        if let Some(current_turn) = Self::next_turn(room).filter(|turn| is_stopped(turn)) {
            room.state.stopped = Some(current_turn.clone());
        }
        room.state.turns.retain(|turn| !is_stopped(turn));
    }

    /// Runs `settle` if words that were written for `turn` still count, which is when the turn is pending or has just
    /// been stopped. No further lines follow a stopped turn.
    pub fn if_current<T>(
        room: &mut Talk,
        turn: &RoomTurn,
        settle: impl FnOnce(&mut Talk) -> Option<T>,
    ) -> Option<T> {
        if room.state.turns.contains(turn) {
            return settle(room);
        }
        let stopped = room.state.stopped.take_if(|stopped| stopped == turn)?;
        // `settle` looks for the turn in the queue, so it is put back for the duration of the call.
        room.state.turns.push(RoomTurn {
            lines_left: 0,
            ..stopped
        });
        let settled = settle(room);
        room.state.turns.retain(|other| other.id != turn.id);
        settled
    }
}

/// True if `next` answers the same person's next line, before the same people.
fn covers(next: &RoomTurn, turn: &RoomTurn) -> bool {
    is_plain_answer(turn)
        && is_plain_answer(next)
        && next.cause != turn.cause
        && next.due_at >= turn.due_at
        && next.speaker == turn.speaker
        && next.asker == turn.asker
        && next.whisper == turn.whisper
        && next.audience == turn.audience
        && (next.is_owed || !turn.is_owed)
}

fn is_plain_answer(turn: &RoomTurn) -> bool {
    turn.kind == RoomTurnKind::Answer && turn.rewrites.is_none() && turn.task.is_answer()
}

/// The text to keep of a stopped answer, with an ellipsis if it ends in mid-sentence. `None` if nothing was shown.
fn broken_off(shown: &str) -> Option<String> {
    let shown = shown.trim_end();
    let breaks_off = shown.ends_with(|c: char| c.is_alphanumeric() || c == ',');
    if shown.is_empty() {
        return None;
    }
    Some(format!("{shown}{}", if breaks_off { "…" } else { "" }))
}
