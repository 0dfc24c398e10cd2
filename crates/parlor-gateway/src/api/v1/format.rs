//! Formats an answer independently of how it is generated: each of the two APIs has its own JSON.

use crate::problem::Problem;
use bytes::Bytes;
use parlor_model::TokenCount;
use parlor_services::completion::{AnswerEnding, CharacterAnswer};
use serde_json::{Value, json};
use uuid::Uuid;

pub(super) trait AnswerFormat: Send + 'static {
    /// The body of a response that is not streamed.
    fn whole(&self, end: &FinalAnswer<'_>) -> Value;

    /// The frames that precede the text of a stream.
    fn first(&mut self) -> Vec<Bytes>;

    /// The frames for a piece of text.
    fn words(&mut self, text: &str) -> Vec<Bytes>;

    /// The frames that follow the text.
    fn last(&mut self, end: &FinalAnswer<'_>) -> Vec<Bytes>;

    /// The frames that end a stream which failed after `shown`.
    fn failed(&mut self, shown: &str, problem: &Problem) -> Vec<Bytes>;
}

#[derive(Debug, Clone, Copy)]
pub(super) struct FinalAnswer<'a> {
    /// The whole text that the caller is shown.
    pub(super) text: &'a str,
    pub(super) answer: &'a CharacterAnswer,
    /// One of the caller's stop sequences ended the text.
    pub(super) has_stopped: bool,
    /// Where to get help in a crisis, if it can't be part of the text.
    pub(super) help_apart: Option<&'a str>,
}

impl FinalAnswer<'_> {
    /// How the answer ended. If a stop sequence ended it, it is complete even if the model's reply
    /// was cut later.
    pub(super) fn ending(&self) -> AnswerEnding {
        match self.answer.ending {
            AnswerEnding::Cut if self.has_stopped => AnswerEnding::Complete,
            ending => ending,
        }
    }

    pub(super) fn tokens(&self) -> TokenCount {
        self.answer.tokens
    }

    /// Adds Parlor's own fields, if they apply.
    pub(super) fn add_own_fields(&self, object: &mut Value) {
        if self.answer.is_fallback {
            object["fallback"] = json!(true);
        }
        if self.answer.is_unmatched {
            object["unmatched"] = json!(true);
        }
        if let Some(help) = self.help_apart {
            object["crisis_help"] = json!(help);
        }
    }
}

/// Identifies the answer to one request.
#[derive(Debug, Clone)]
pub(super) struct AnswerHeader {
    pub(super) id: Uuid,
    /// In seconds since 1970.
    pub(super) created: i64,
    /// The model name as the client sent it.
    pub(super) model: String,
}
