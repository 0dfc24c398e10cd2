//! Which of a talk's pending turns can be taken, and what is written for them.

use super::{MemberStanding, Privacy, RoomTurn, RoomTurnKind, SeatNumber, Talk, TalkMember};
use crate::id::MessageId;
use crate::talks::care::CareVerdict;
use crate::talks::session::{AnswerState, LineMarks};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The [`RoomTurn::host`] of a turn that has been requested from `mind`.
pub const ON_THE_BUS: Uuid = Uuid::max();

/// What a character says in its turn.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TurnWords {
    pub text: String,
    /// True if no model was asked.
    pub is_scripted: bool,
    /// True if lines take too long in this talk for characters to go on among themselves.
    pub is_slow: bool,
    /// The privacy of the most private thing in the prompt.
    pub privacy: Privacy,
    /// What went wrong with the model, if this is a fallback line or an incomplete one.
    pub trouble: Option<AnswerState>,
    /// The model's verdict on a possible danger in the line that is answered.
    pub verdict: Option<CareVerdict>,
    pub marks: LineMarks,
}

/// Words, and the turn as it was when they were written.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WrittenTurn {
    pub turn: RoomTurn,
    pub words: TurnWords,
}

impl Talk {
    /// The next turn. An answer waits until a person who may hear it is present, and gossip waits until no other turn
    /// can be taken.
    pub fn next_turn(&self) -> Option<&RoomTurn> {
        let turns = &self.state.turns;

        turns
            .iter()
            .find(|turn| turn.kind != RoomTurnKind::Gossip && self.awaits(turn))
            .or_else(|| turns.iter().find(|turn| turn.kind == RoomTurnKind::Gossip))
    }

    /// The process that has to take a turn or to request one from `mind`, if any has.
    pub fn turn_host(&self) -> Option<Uuid> {
        self.turns_due()
            .map(|turn| turn.host)
            .find(|host| *host != ON_THE_BUS)
    }

    /// True if a person in the turn's audience attends to it.
    pub fn awaits(&self, turn: &RoomTurn) -> bool {
        turn.audience.iter().any(|seat| {
            self.member(*seat).is_some_and(TalkMember::is_person) && self.attends(turn, *seat)
        })
    }

    /// True if the member in this seat is there for a turn's line. Somebody who has left the room is owed nothing.
    pub fn attends(&self, turn: &RoomTurn, seat: SeatNumber) -> bool {
        let is_owed = (turn.is_owed || turn.kind == RoomTurnKind::Answer) && turn.asker == seat;

        self.member(seat).is_some_and(|member| {
            self.is_present(member) || (is_owed && member.standing == MemberStanding::Seated)
        })
    }

    /// The turn with this id, if it is pending or was stopped last.
    pub fn turn(&self, id: MessageId) -> Option<&RoomTurn> {
        let state = &self.state;

        state
            .turns
            .iter()
            .chain(&state.stopped)
            .find(|turn| turn.id == id)
    }
}
