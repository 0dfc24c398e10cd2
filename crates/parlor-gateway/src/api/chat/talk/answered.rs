//! A chat's answer as JSON.

use crate::api::chat::json::LineShape;
use crate::api::talk::answer::AnswerOutcome;
use crate::ws::frame::state_in_words;
use parlor_model::room::NamedRoomLine;
use parlor_model::{AnswerState, SessionLine};
use serde::Serialize;
use utoipa::ToSchema;

/// A line and the character's answer.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct AnsweredLine {
    /// The line that was answered; for a regenerated or continued line, its previous state.
    line: LineShape,
    /// The character's line; omitted if there is none, or none yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    answer: Option<LineShape>,
    /// Omitted if all went well; otherwise `writing`, `slow`, `stopped`, `broken_off`, `cut_off`, `too_slow`, `refused`,
    /// `unavailable` or `out_of_budget`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    state: Option<AnswerState>,
    /// The same in a sentence for the person.
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<&'static str>,
}

impl From<AnswerOutcome> for AnsweredLine {
    fn from(outcome: AnswerOutcome) -> Self {
        let shape = |named: NamedRoomLine| LineShape::from(SessionLine::from(named.line));
        let mut line = shape(outcome.line);
        line.help = outcome.help;
        Self {
            line,
            answer: outcome.answers.into_iter().next().map(shape),
            state: outcome.state,
            message: outcome.state.map(state_in_words),
        }
    }
}
