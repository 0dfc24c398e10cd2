//! What the writer of a room's turn reports to the process that holds the room, which may be the same process.

use parlor_model::talks::care::CareVerdict;
use parlor_model::talks::talk::Privacy;
use parlor_model::{AnswerState, LineMarks};
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TurnNews {
    /// The prompt is ready; says what the turn's words will be drawn from.
    Prompted {
        privacy: Privacy,
        is_scripted: bool,
    },
    /// The character begins to write, or begins again.
    Begun,
    Piece(String),
    /// The model can't answer yet.
    Delayed(AnswerState),
    Ended(TurnEnd),
}

/// The result of an attempt to write a turn.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TurnEnd {
    Said(TurnWords),
    /// The turn can never be taken, because a member or a line that it needs is gone, or it is gossip that is refused.
    Void,
    /// No text could be generated, and there will be no retry.
    Failed,
    /// It was stopped, or the turn has changed.
    Unwanted,
    /// It should be retried.
    Again,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TurnWords {
    pub text: String,
    /// True if no model was asked.
    pub is_scripted: bool,
    /// What went wrong with the model, if this is a fallback line or an incomplete one.
    pub trouble: Option<AnswerState>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verdict: Option<CareVerdict>,
    #[serde(flatten)]
    pub marks: LineMarks,
}
