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
    /// The limit that the model has reached, if the provider has said so in an error, which has no counts.
    used_up: u64,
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

    pub(super) fn used_up(&mut self, tokens: u32) {
        self.used_up = tokens.into();
    }

    /// True if the reply was not read to its end, where the provider reports its tokens.
    pub(super) fn is_unfinished(&self) -> bool {
        self.used_up == 0 && self.watch.lock().facts().stop.is_none()
    }

    /// The tokens of a finished reply without its reasoning, or zero if the provider has not reported them.
    pub(super) fn reported_spoken_tokens(&self) -> u64 {
        let mut watch = self.watch.lock();
        let facts = watch.facts();
        if facts.stop.is_none() {
            return 0;
        }

        let tokens = facts.tokens.count();
        tokens.written.saturating_sub(tokens.reasoning)
    }

    pub(super) fn add_other(&mut self, bytes: usize) {
        self.other_bytes += bytes;
    }

    pub(super) fn bytes(&self) -> usize {
        self.text.len() + self.other_bytes + self.calls.lock().bytes()
    }

    /// True if reasoning has arrived and nothing else. See [`is_all_thought`] for `begins`.
    pub(super) fn is_only_thought(&self, begins: bool) -> bool {
        if self.text.trim().is_empty() {
            self.thought_tokens > 0 || self.watch.lock().is_thinking()
        } else {
            is_all_thought(&self.text, begins)
        }
    }

    /// Returns the token counts that the provider has reported, and estimates for the rest. Returns `None` if there is
    /// no sign that the model has done any work.
    pub(super) fn tokens(&self, prompt_tokens: usize) -> Option<TokenCount> {
        let mut watch = self.watch.lock();
        let facts = watch.facts();
        let mut tokens = facts.tokens.count();
        if tokens.total() == 0 && self.bytes() == 0 && self.used_up == 0 {
            return None;
        }

        if tokens.read == 0 {
            tokens.read = prompt_tokens as u64;
        }

        let said = (estimate(&self.text) + call_tokens(self.calls.lock().calls())) as u64;
        // A count from the middle of a stream may be behind.
        if tokens.written == 0 || facts.stop.is_none() {
            tokens.written = tokens.written.max(said + self.thought_tokens);
        }
        if tokens.written < self.used_up {
            tokens.written = self.used_up;
            tokens.reasoning = self.used_up.saturating_sub(said);
        }
        if tokens.reasoning == 0 {
            tokens.reasoning = self.thought_tokens.min(tokens.written.saturating_sub(said));
        }
        Some(tokens)
    }
}
