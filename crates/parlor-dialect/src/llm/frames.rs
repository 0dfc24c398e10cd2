//! What a stream's events report besides text: a content filter's refusal, the token usage so far, and that the
//! stream has gone silent. The library only reports usage at the end, and not every stream is read that far.

use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use serde_json::Value;
use tokio::time::{Instant, Sleep};

/// These can't match inside the reply's text, where the quotes would be escaped.
const REFUSALS: [&str; 3] = ["\"blockReason\"", "\"refusal\":\"", "\"refusal\": \""];
const USAGES: [&str; 2] = ["\"usageMetadata\"", "\"usage\""];

/// The idle timeout of a stream. Pieces arrive by the thousand, so each only moves the deadline, which is checked
/// when the timer fires.
pub(super) struct StreamTimeout {
    timer: Pin<Box<Sleep>>,
    until: Instant,
}

impl StreamTimeout {
    pub(super) fn new(timeout: Duration) -> Self {
        let until = Instant::now() + timeout;
        let timer = Box::pin(tokio::time::sleep_until(until));
        Self { timer, until }
    }

    pub(super) fn renew(&mut self, timeout: Duration) {
        self.until = Instant::now() + timeout;
        if self.until < self.timer.deadline() {
            self.timer.as_mut().reset(self.until);
        }
    }

    /// Resolves when the timeout expires.
    pub(super) async fn ends(&mut self) {
        loop {
            self.timer.as_mut().await;
            if self.until <= self.timer.deadline() {
                return;
            }
            self.timer.as_mut().reset(self.until);
        }
    }
}

/// What one stream's events have reported.
#[derive(Default)]
pub(super) struct StreamState {
    any: AtomicBool,
    refused: AtomicBool,
    /// The latest event with token counts.
    counted: Mutex<String>,
}

/// Tokens so far, as a provider counts them.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct TokensSoFar {
    pub(super) read: Option<u64>,
    /// Includes reasoning tokens.
    pub(super) written: u64,
}

impl StreamState {
    pub(super) fn see(&self, data: &str) {
        let has = |marks: &[&str]| marks.iter().any(|mark| data.contains(mark));
        if !data.is_empty() {
            self.any.store(true, Ordering::Relaxed);
        }
        if has(&REFUSALS) {
            self.refused.store(true, Ordering::Relaxed);
        }
        if has(&USAGES) {
            data.clone_into(&mut self.counted.lock());
        }
    }

    pub(super) fn has_events(&self) -> bool {
        self.any.load(Ordering::Relaxed)
    }

    /// True if an event said that a filter withheld the reply.
    pub(super) fn is_refused(&self) -> bool {
        self.refused.load(Ordering::Relaxed)
    }

    /// The usage so far. Gemini reports it in every event, Anthropic in the first, OpenAI at the end.
    pub(super) fn tokens(&self) -> TokensSoFar {
        let frame: Value = serde_json::from_str(&self.counted.lock()).unwrap_or_default();
        let places = ["/usageMetadata", "/message/usage", "/usage"];
        let usage = places.iter().find_map(|place| frame.pointer(place));
        let sum = |names: &[&str]| -> u64 {
            let counts = names.iter().filter_map(|name| usage?.get(name)?.as_u64());
            counts.sum()
        };
        let read = sum(&[
            "promptTokenCount",
            "prompt_tokens",
            "input_tokens",
            "cache_creation_input_tokens",
            "cache_read_input_tokens",
        ]);
        TokensSoFar {
            read: Some(read).filter(|read| *read > 0),
            written: sum(&[
                "candidatesTokenCount",
                "thoughtsTokenCount",
                "completion_tokens",
                "output_tokens",
            ]),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_count_of_each_provider_is_read() {
        let tokens = |frames: &[&str]| {
            let seen = StreamState::default();
            frames.iter().for_each(|frame| seen.see(frame));
            let tokens = seen.tokens();
            (tokens.read, tokens.written)
        };

        let gemini = r#"{"usageMetadata": {"promptTokenCount": 9, "candidatesTokenCount": 3,
            "thoughtsTokenCount": 40}}"#;
        assert_eq!(tokens(&["{}", gemini]), (Some(9), 43));
        let anthropic = r#"{"type": "message_start", "message": {"usage": {"input_tokens": 9,
            "cache_read_input_tokens": 5, "output_tokens": 1}}}"#;
        assert_eq!(tokens(&[anthropic, r#"{"delta": {}}"#]), (Some(14), 1));
        assert_eq!(tokens(&[r#"{"choices": []}"#]), (None, 0));
    }
}
