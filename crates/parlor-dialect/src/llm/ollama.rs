//! Ollama's native API. The client library supports it too, but can't set the context size, and Ollama silently
//! truncates a prompt that exceeds its default.

use genai::chat::{StopReason, Usage};
use serde::Deserialize;
use serde_json::{Value, json};

use super::model::ModelRequest;
use super::settings::{RequestSetting, reply_tokens, sampling_settings};
use super::spec::Provider;

/// The minimum context size to request, which is Ollama's default. Larger sizes are powers of two, because each
/// change of size reloads the model.
const CONTEXT_TOKENS_MIN: usize = 4_096;

/// The context size needed for `request` and its reply.
pub(super) fn context_tokens(request: &ModelRequest, settings: &[RequestSetting]) -> usize {
    let reply = reply_tokens(request, settings) as usize;
    let needed = request.tokens().saturating_add(reply);
    let tokens = needed.max(CONTEXT_TOKENS_MIN);
    tokens.checked_next_power_of_two().unwrap_or(tokens)
}

/// The body of a request to `model`, with a context of `context` tokens.
pub(super) fn body(
    request: &ModelRequest,
    model: &str,
    settings: &[RequestSetting],
    context: usize,
) -> Value {
    let has = |setting| settings.contains(&setting);
    let mut options = json!({ "num_ctx": context });
    if has(RequestSetting::MaxTokens) {
        options["num_predict"] = json!(reply_tokens(request, settings));
    }
    for (setting, value) in sampling_settings(&request.sampling) {
        if has(setting) {
            options[setting.name(Provider::Ollama)] = json!(value);
        }
    }
    if has(RequestSetting::Stop) {
        options["stop"] = json!(request.stop);
    }
    let system = (!request.system.is_empty())
        .then(|| json!({ "role": "system", "content": request.system }));
    let turns = request.alternating().into_iter();
    let turns = turns.map(|turn| json!({ "role": turn.role, "content": turn.text }));
    let mut body = json!({
        "model": model,
        "stream": has(RequestSetting::Stream),
        "options": options,
        "messages": system.into_iter().chain(turns).collect::<Vec<_>>(),
    });
    if has(RequestSetting::Effort) {
        body["think"] = json!(false);
    }
    if has(RequestSetting::Schema) {
        // The schema is in the prompt as well.
        body["format"] = json!("json");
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
    prompt_eval_count: Option<i32>,
    eval_count: Option<i32>,
    /// An error reported mid-stream.
    pub(super) error: Option<Value>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct OllamaMessage {
    pub(super) content: String,
    pub(super) thinking: String,
}

impl OllamaChunk {
    pub(super) fn stop(&self) -> Option<StopReason> {
        self.done_reason.clone().map(StopReason::from)
    }

    pub(super) fn usage(&self) -> Usage {
        Usage {
            prompt_tokens: self.prompt_eval_count,
            completion_tokens: self.eval_count,
            ..Usage::default()
        }
    }
}

/// Splits a response into lines as it arrives.
#[derive(Debug, Default)]
pub(super) struct ChunkSplitter {
    waiting: Vec<u8>,
}

impl ChunkSplitter {
    pub(super) fn add(&mut self, bytes: &[u8]) {
        self.waiting.extend_from_slice(bytes);
    }

    /// The number of buffered bytes that don't form a complete line yet.
    pub(super) fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// The next complete line. At the end of the response, this includes an unterminated one.
    pub(super) fn next(&mut self, is_end: bool) -> Option<Result<OllamaChunk, serde_json::Error>> {
        loop {
            let end = self.waiting.iter().position(|byte| *byte == b'\n');
            let end = end.or((is_end && !self.waiting.is_empty()).then_some(self.waiting.len()))?;
            let rest = self.waiting.split_off((end + 1).min(self.waiting.len()));
            let line = std::mem::replace(&mut self.waiting, rest);
            let line = line.trim_ascii();
            if !line.is_empty() {
                return Some(serde_json::from_slice(line));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_prompt_asks_for_a_longer_context() {
        let tokens = |words: usize| {
            let request = ModelRequest {
                system: "word ".repeat(words),
                tokens_out_max: 1_000,
                ..ModelRequest::default()
            };
            context_tokens(&request, &[])
        };
        assert_eq!(tokens(10), 4_096);
        assert_eq!(tokens(3_096), 4_096);
        assert_eq!(tokens(3_097), 8_192);
        assert_eq!(tokens(20_000), 32_768);
    }

    #[test]
    fn an_answer_has_the_same_lines_however_it_is_cut() {
        let answer = b"{\"message\":{\"content\":\"Yes\"}}\n\n{\"message\":{\"content\":\".\"},\"done\":true}";
        for size in 1..answer.len() {
            let (mut lines, mut said) = (ChunkSplitter::default(), String::new());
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
