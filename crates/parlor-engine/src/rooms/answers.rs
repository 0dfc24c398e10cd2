//! Which lines answer a person's line.

use super::RoomRules;
use parlor_model::MessageId;
use parlor_model::talks::talk::{RoomTurn, RoomTurnKind, SeatNumber, Talk, TalkLine};

/// The lines and turns that have come of a line in a room, apart from gossip.
#[derive(Debug, Default)]
pub struct LineAnswers {
    /// The answers, and what characters said to those; oldest first.
    pub said: Vec<TalkLine>,
    /// The ids of the turns that will add to them.
    pub pending: Vec<MessageId>,
}

impl RoomRules {
    /// Finds what follows from `line` among the `later` lines and the room's turns. `expected` are the ids of turns
    /// that are known to follow. They are needed for turns that a command has asked for, whose ids don't derive from
    /// `line`.
    pub fn answers_to(
        room: &Talk,
        line: &TalkLine,
        later: Vec<TalkLine>,
        expected: &[MessageId],
    ) -> LineAnswers {
        let mut answers = Vec::new();
        for next in later {
            let is_answer = expected.contains(&next.id)
                || follows_from(&next, line)
                || answers.iter().any(|cause| follows_from(&next, cause));
            if is_answer {
                answers.push(next);
            }
        }

        let pending = room
            .state
            .turns
            .iter()
            .filter(|turn| {
                answers
                    .iter()
                    .chain([line])
                    .any(|cause| leads_on_from(turn, cause))
            })
            .map(|turn| turn.id)
            .collect();
        answers.retain(|answer| !answer.changes.deleted);
        LineAnswers {
            said: answers,
            pending,
        }
    }

    /// True if `turn` is one of several answers to `cause`, and another among `lines` has already shown that a script
    /// did not understand it. An answer that somebody has asked for by a command is not one of those.
    pub fn follows_unmatched_answer(turn: &RoomTurn, cause: &TalkLine, lines: &[TalkLine]) -> bool {
        turn.id == turn_id(cause, RoomTurnKind::Answer, turn.speaker)
            && turn.rewrites.is_none()
            && lines
                .iter()
                .any(|line| line.changes.is_unmatched() && follows_from(line, cause))
    }
}

/// True if the turn adds a new line to the room because of `cause`. Gossip and rewrites don't.
pub(super) fn leads_on_from(turn: &RoomTurn, cause: &TalkLine) -> bool {
    turn.cause == cause.id && turn.kind != RoomTurnKind::Gossip && turn.rewrites.is_none()
}

/// True if a character said `line` in the room because of `cause`.
fn follows_from(line: &TalkLine, cause: &TalkLine) -> bool {
    let kinds = [RoomTurnKind::Answer, RoomTurnKind::GoOn];
    kinds
        .into_iter()
        .any(|kind| turn_id(cause, kind, line.seat) == line.id)
}

/// The id of what `speaker` says after `cause`.
pub(super) fn turn_id(cause: &TalkLine, kind: RoomTurnKind, speaker: SeatNumber) -> MessageId {
    MessageId::derive(cause.id.0, &format!("{kind:?} {speaker} {}", cause.order))
}
