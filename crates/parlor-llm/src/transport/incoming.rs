//! The part of a reply that has arrived so far, and what it has cost. It outlives its attempt, because a failed attempt
//! is paid for too.

use std::sync::Arc;

use parking_lot::Mutex;
use parlor_model::TokenCount;
use parlor_model::generation::client::ReplyForm;

use super::frames::StreamWatch;
use crate::clean::is_all_thought;
use crate::tokens::{call_tokens, estimate};
use crate::tools::CallReader;

#[derive(Default)]
pub(super) struct IncomingReply {
    pub(super) text: String,
    pub(super) version: Option<String>,
    /// The estimated tokens of reasoning that arrived separately from the text.
    thought_tokens: u64,
    /// The token limit, if the provider has said in an error that the model has reached it. Such an error has no
    /// counts. Otherwise this is zero.
    reached_limit: u64,
    /// The size of all that is not text.
    other_bytes: usize,
    /// Shared with the client library, which passes each event to it.
    pub(super) watch: Arc<Mutex<StreamWatch>>,
    pub(super) calls: Arc<Mutex<CallReader>>,
}

impl IncomingReply {
    pub(super) fn new(form: &ReplyForm) -> Self {
        Self {
            calls: Arc::new(Mutex::new(CallReader::new(form))),
            ..Self::default()
        }
    }

    pub(super) fn add_thought(&mut self, thought: &str) {
        self.thought_tokens += estimate(thought) as u64;
        self.add_other(thought.len());
    }

    pub(super) fn note_limit_reached(&mut self, tokens: u32) {
        self.reached_limit = tokens.into();
    }

    /// True if the reply was not read to its end, where the provider reports its tokens.
    pub(super) fn is_unfinished(&self) -> bool {
        self.reached_limit == 0 && self.watch.lock().facts().stop.is_none()
    }

    /// The tokens of a finished reply without its reasoning, or zero if the provider has not reported them.
    pub(super) fn reported_spoken_tokens(&self) -> u64 {
        let mut watch = self.watch.lock();
        let facts = watch.facts();
        if facts.stop.is_none() {
            return 0;
        }

        let tokens = facts.tokens.count();
        tokens.output.saturating_sub(tokens.reasoning)
    }

    pub(super) fn add_other(&mut self, bytes: usize) {
        self.other_bytes += bytes;
    }

    pub(super) fn bytes(&self) -> usize {
        self.text.len() + self.other_bytes + self.calls.lock().bytes()
    }

    /// True if reasoning has arrived and nothing else. See [`is_all_thought`] for the argument.
    pub(super) fn is_only_thought(&self, begins_with_thoughts: bool) -> bool {
        if self.text.trim().is_empty() {
            self.thought_tokens > 0 || self.watch.lock().is_thinking()
        } else {
            is_all_thought(&self.text, begins_with_thoughts)
        }
    }

    /// Returns the token counts that the provider has reported, and estimates for the rest. Returns `None` if there is
    /// no sign that the model has done any work.
    pub(super) fn tokens(&self, prompt_tokens: usize) -> Option<TokenCount> {
        let mut watch = self.watch.lock();
        let facts = watch.facts();
        let mut tokens = facts.tokens.count();
        if tokens.total() == 0 && self.bytes() == 0 && self.reached_limit == 0 {
            return None;
        }

        if tokens.input == 0 {
            tokens.input = prompt_tokens as u64;
        }

        let spoken = (estimate(&self.text) + call_tokens(self.calls.lock().calls())) as u64;
        // A count from the middle of a stream may be behind.
        if tokens.output == 0 || facts.stop.is_none() {
            tokens.output = tokens.output.max(spoken + self.thought_tokens);
        }
        // A reply that is known to have reached its limit has used that many tokens, and what wasn't spoken was
        // reasoning.
        if tokens.output < self.reached_limit {
            tokens.output = self.reached_limit;
            tokens.reasoning = self.reached_limit.saturating_sub(spoken);
        }
        if tokens.reasoning == 0 {
            tokens.reasoning = self
                .thought_tokens
                .min(tokens.output.saturating_sub(spoken));
        }
        Some(tokens)
    }
}
