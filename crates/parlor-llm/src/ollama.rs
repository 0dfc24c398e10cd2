//! Ollama's native API. The client library supports it too, but can't set the context size, and Ollama silently
//! truncates a prompt that exceeds its default.

use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::ReasoningEffort;
use serde::Deserialize;
use serde_json::{Value, json};

use super::context::ContextSize;
use super::model::ModelRequest;
use super::parameters::FurtherParameters;
use super::settings::{RequestSetting, effort_in, reply_tokens, sampling_settings, schema_in};
use super::spec::Provider;
use super::tools;

/// The minimum context size to request, which is Ollama's default.
const WINDOW_TOKENS_MIN: u32 = 4_096;
/// If a context of this size doesn't fit into memory, the model itself doesn't fit.
const SHRUNK_TOKENS_MIN: u32 = 2_048;
/// How long a lack of memory is remembered. It may be temporary, because another program may have held the memory.
const SHRUNK_FOR: TimeDelta = TimeDelta::hours(1);

/// The size of the context (`num_ctx`) that all requests to one model share.
#[derive(Debug, Default)]
pub(super) struct ContextWindow {
    /// The size that was requested last.
    requested: u32,
    /// The size of the last request that was answered.
    last_accepted: Option<u32>,
    /// The largest size that fits into memory, and when that knowledge expires.
    shrunk: Option<(u32, DateTime<Utc>)>,
}

impl ContextWindow {
    /// Chooses the size for a request that needs `needed` tokens, where the settings allow for `configured`. Any change
    /// reloads the model and empties its cache. So the size is that of the settings from the start, grows to a power of two
    /// for a larger request, and shrinks only for lack of memory. A model that has a size of its own keeps it.
    pub(super) fn choose(
        &mut self,
        needed: usize,
        configured: u32,
        reported: Option<ContextSize>,
        now: DateTime<Utc>,
    ) -> u32 {
        let current = configured
            .min(reported.map_or(u32::MAX, |size| size.tokens))
            .max(WINDOW_TOKENS_MIN)
            .max(self.requested);
        let wanted = match reported {
            Some(size) if size.is_fixed => size.tokens,
            _ if needed <= current as usize => current,
            _ => u32::try_from(needed.next_power_of_two()).unwrap_or(u32::MAX),
        };
        self.requested = wanted.min(self.ceiling(now).unwrap_or(u32::MAX));
        self.requested
    }

    /// The largest size that fits into memory, while a lack of memory is remembered.
    pub(super) fn ceiling(&self, now: DateTime<Utc>) -> Option<u32> {
        let (tokens, until) = self.shrunk?;
        (now < until).then_some(tokens)
    }

    pub(super) fn note_accepted(&mut self, window: Option<u32>) {
        self.last_accepted = window;
    }

    /// Records that there was not enough memory for `refused` tokens. Returns the next size to try, if a smaller one
    /// could help.
    pub(super) fn shrink(&mut self, refused: u32, now: DateTime<Utc>) -> Option<u32> {
        // Go back to a size that has worked, or else halve the size.
        let smaller = self
            .last_accepted
            .filter(|accepted| *accepted < refused)
            .unwrap_or(refused / 2);
        if smaller < SHRUNK_TOKENS_MIN {
            // The context was not the reason, so its size must not stay small once the model loads.
            *self = Self::default();
            return None;
        }

        let smaller = smaller.min(self.ceiling(now).unwrap_or(smaller));
        self.shrunk = Some((smaller, now + SHRUNK_FOR));
        Some(smaller)
    }
}

/// The body of a request to `model`, with a context of `context` tokens.
pub(super) fn body(
    request: &ModelRequest,
    model: &str,
    settings: &[RequestSetting],
    context: Option<u32>,
    further: &FurtherParameters,
) -> Value {
    let mut options = json!({ "num_ctx": context });
    if settings.contains(&RequestSetting::MaxTokens) {
        options["num_predict"] = json!(reply_tokens(request, settings));
    }
    for (setting, value) in sampling_settings(&request.sampling) {
        if settings.contains(&setting) {
            options[setting.name(Provider::Ollama)] = json!(value);
        }
    }
    if settings.contains(&RequestSetting::Stop) {
        options["stop"] = json!(request.stop);
    }

    let system = (!request.system.is_empty())
        .then(|| json!({ "role": "system", "content": request.system }));
    let turns = request.alternating().into_iter().flat_map(|turn| {
        if turn.uses.is_empty() {
            vec![json!({ "role": turn.role, "content": turn.text })]
        } else {
            tools::raw_messages(&turn, Provider::Ollama)
        }
    });

    let mut body = json!({
        "model": model,
        "stream": settings.contains(&RequestSetting::Stream),
        "options": options,
        "messages": system.into_iter().chain(turns).collect::<Vec<_>>(),
    });
    match effort_in(settings) {
        Some(ReasoningEffort::Off) => body["think"] = json!(false),
        Some(level) => body["think"] = json!(level),
        None => {}
    }
    if let Some(schema) = schema_in(request, settings) {
        body["format"] = schema;
    }
    tools::add_form(&mut body, &request.form, Provider::Ollama);

    further.add_to(&mut body, Provider::Ollama);
    // The seed is set last, so that a client's seed overrides one in the operator's parameters.
    if settings.contains(&RequestSetting::Seed) {
        body["options"]["seed"] = json!(request.seed);
    }
    body
}

/// One line of a response. A non-streamed response is a single line.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct OllamaChunk {
    pub(super) message: OllamaMessage,
    /// Whether this is the last chunk.
    pub(super) done: bool,
    done_reason: Option<String>,
    prompt_eval_count: Option<u64>,
    eval_count: Option<u64>,
    /// An error reported mid-stream.
    pub(super) error: Option<Value>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct OllamaMessage {
    pub(super) content: String,
    pub(super) thinking: String,
    pub(super) tool_calls: Option<Vec<Value>>,
}

impl OllamaChunk {
    pub(super) fn stop_reason(&self) -> &str {
        self.done_reason.as_deref().unwrap_or("stop")
    }

    pub(super) fn tokens_read(&self) -> u64 {
        self.prompt_eval_count.unwrap_or_default()
    }

    pub(super) fn tokens_written(&self) -> u64 {
        self.eval_count.unwrap_or_default()
    }
}

/// Splits a response into lines as it arrives. Each byte is searched once.
#[derive(Debug, Default)]
pub(super) struct ChunkSplitter {
    bytes: Vec<u8>,
    /// Where the next line begins.
    start: usize,
    /// How far the search for the end of that line has advanced.
    searched: usize,
}

impl ChunkSplitter {
    pub(super) fn add(&mut self, bytes: &[u8]) {
        // Drop the lines that have been returned already.
        self.bytes.drain(..self.start);
        self.searched -= self.start;
        self.start = 0;
        self.bytes.extend_from_slice(bytes);
    }

    /// The number of buffered bytes that don't form a complete line yet.
    pub(super) fn buffered_bytes(&self) -> usize {
        self.bytes.len() - self.start
    }

    /// The next complete line. At the end of the response, this includes an unterminated one.
    pub(super) fn next(&mut self, is_end: bool) -> Option<Result<OllamaChunk, serde_json::Error>> {
        while self.buffered_bytes() > 0 {
            let newline = memchr::memchr(b'\n', &self.bytes[self.searched..]);
            self.searched = newline.map_or(self.bytes.len(), |offset| self.searched + offset + 1);
            if newline.is_none() && !is_end {
                return None;
            }

            let line = self.bytes[self.start..self.searched].trim_ascii();
            self.start = self.searched;
            if !line.is_empty() {
                return Some(serde_json::from_slice(line));
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_context_has_the_configured_size_until_a_request_needs_more() {
        let mut window = ContextWindow::default();
        let sizes = [300, 9_216, 9_217, 300]
            .map(|needed| window.choose(needed, 9_216, None, DateTime::UNIX_EPOCH));
        assert_eq!(sizes, [9_216, 9_216, 16_384, 16_384]);
    }

    #[test]
    fn the_configured_size_is_limited_to_what_the_model_has() {
        for (tokens, is_fixed, size) in [
            (8_192, false, 8_192),
            (32_768, false, 9_216),
            (32_768, true, 32_768),
        ] {
            let reported = Some(ContextSize { tokens, is_fixed });
            assert_eq!(
                ContextWindow::default().choose(300, 9_216, reported, DateTime::UNIX_EPOCH),
                size
            );
        }
    }

    #[test]
    fn a_response_yields_the_same_lines_however_it_is_chunked() {
        let answer = b"{\"message\":{\"content\":\"Yes\"}}\n\n{\"message\":{\"content\":\".\"},\"done\":true}";
        for size in 1..answer.len() {
            let mut lines = ChunkSplitter::default();
            let mut said = String::new();
            for piece in answer.chunks(size) {
                lines.add(piece);
                while let Some(part) = lines.next(false) {
                    said.push_str(&part.unwrap().message.content);
                }
            }
            let last = lines.next(true).unwrap().unwrap();
            assert!(last.done && lines.next(true).is_none());
            assert_eq!(said + &last.message.content, "Yes.", "{size}");
        }
    }
}
