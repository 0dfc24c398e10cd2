//! Formats an answer independently of how it is generated: each of the two APIs has its own JSON.

use super::cut::FinishReason;
use crate::problem::Problem;
use bytes::Bytes;
use parlor_model::card::lore::tokens;
use serde_json::Value;
use uuid::Uuid;

pub(super) trait AnswerFormat: Send + 'static {
    fn whole(&self, end: &FinalAnswer<'_>) -> Value;

    /// The frames that precede the text of a stream.
    fn first(&mut self) -> Vec<Bytes>;

    /// A frame with a piece of text.
    fn words(&mut self, text: &str) -> Bytes;

    /// The frames that follow the text.
    fn last(&mut self, end: &FinalAnswer<'_>) -> Vec<Bytes>;

    /// The frames that end a stream which failed after `shown`.
    fn failed(&mut self, shown: &str, problem: &Problem) -> Vec<Bytes>;
}

#[derive(Debug, Clone, Copy)]
pub(super) struct FinalAnswer<'a> {
    pub(super) text: &'a str,
    pub(super) finish: FinishReason,
    /// The approximate number of input tokens.
    pub(super) tokens_in: u64,
    /// A fallback dialect spoke instead of the character's own.
    pub(super) fallback: bool,
}

impl FinalAnswer<'_> {
    /// The approximate number of output tokens.
    pub(super) fn tokens_out(&self) -> u64 {
        tokens(self.text) as u64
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
