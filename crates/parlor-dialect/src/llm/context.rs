//! Asks the provider for a model's context size. Each reports it in a different place, and some don't. llama.cpp also
//! reports whether the model's chat template has a place for tools.

use super::spec::{NamedModel, Provider};
use reqwest::RequestBuilder;
use serde_json::{Value, json};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use tokio::sync::Mutex;

/// Short, because someone is waiting for a line.
const TIME_MAX: Duration = Duration::from_secs(3);
/// Results expire: a local server may restart with another size, and an unavailable one may come back.
const KNOWN_FOR: Duration = Duration::from_secs(600);
const UNKNOWN_FOR: Duration = Duration::from_secs(30);
/// Model lists can be long.
const BODY_BYTES_MAX: usize = 8 << 20;
/// Ollama allocates memory for the whole requested context, and reports only the model's trained size.
const OLLAMA_TOKENS_MAX: u32 = 32_768;
/// What LM Studio loads a model with by default.
const LM_STUDIO_TOKENS: u32 = 4_096;
/// The field names used by LM Studio, vLLM, OpenRouter, Groq, Mistral, llama.cpp, Anthropic and Gemini.
const NAMES: [&str; 8] = [
    "/loaded_context_length",
    "/max_model_len",
    "/context_length",
    "/context_window",
    "/max_context_length",
    "/meta/n_ctx",
    "/max_input_tokens",
    "/inputTokenLimit",
];

/// Smaller than the context of the usual hosted models.
const ASSUMED_CONTEXT_TOKENS: u32 = 32_768;

/// The size to assume for a model that reports none. Local servers report theirs, so such a model is nearly always
/// hosted, and otherwise its size is learned when it rejects a prompt. Ollama would cut the prompt without saying so.
pub(super) fn assumed_context(model: &NamedModel) -> Option<u32> {
    (model.provider() != Provider::Ollama).then_some(ASSUMED_CONTEXT_TOKENS)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ContextSize {
    pub(super) tokens: u32,
    /// The Ollama model was created with this `num_ctx`, so requests must not set another.
    pub(super) is_fixed: bool,
}

/// The provider's last answer, and when it was asked.
#[derive(Default)]
pub(super) struct ReportedContext {
    size: Mutex<Option<(Option<ContextSize>, Instant)>>,
    ignores_tools: AtomicBool,
}

impl ReportedContext {
    /// What the server said when [`Self::of`] last asked it.
    pub(super) fn ignores_tools(&self) -> bool {
        self.ignores_tools.load(Ordering::Relaxed)
    }

    /// Asks the provider unless the cached answer is recent. Keeps the old value if there is no new one.
    pub(super) async fn of(
        &self,
        model: &NamedModel,
        http: &reqwest::Client,
    ) -> Option<ContextSize> {
        let mut known = self.size.lock().await;
        let before = known.and_then(|(tokens, _)| tokens);
        let holds_for = before.map_or(UNKNOWN_FOR, |_| KNOWN_FOR);
        if known.is_some_and(|(_, at)| at.elapsed() < holds_for) {
            return before;
        }

        let asked = tokio::time::timeout(TIME_MAX, ask(model, http, &self.ignores_tools)).await;
        let tokens = asked.ok().flatten().or(before);
        *known = Some((tokens, Instant::now()));
        tokens
    }
}

async fn ask(
    model: &NamedModel,
    http: &reqwest::Client,
    ignores_tools: &AtomicBool,
) -> Option<ContextSize> {
    let base = model.base();
    let name = model.model();
    let tokens = match model.provider() {
        Provider::Gemini | Provider::Anthropic => {
            context_in(&body(http.get(format!("{base}/models/{name}"))).await?)
        }
        Provider::Ollama => {
            let show = http.post(format!("{base}/api/show"));
            return shown_by_ollama(&body(show.json(&json!({ "model": name }))).await?);
        }
        // OpenAI's own model list does not include it.
        Provider::OpenAi if model.url().is_none() => None,
        Provider::OpenAi => ask_compatible(&base, name, http, ignores_tools).await,
    };
    Some(ContextSize {
        tokens: tokens?,
        is_fixed: false,
    })
}

async fn ask_compatible(
    base: &str,
    name: &str,
    http: &reqwest::Client,
    ignores_tools: &AtomicBool,
) -> Option<u32> {
    let list = body(http.get(format!("{base}/models"))).await;
    let entry = list.as_ref().and_then(|list| entry_of(list, name));
    let listed = entry.and_then(context_in);
    let is_llama_cpp = entry.is_some_and(|entry| entry["owned_by"] == "llamacpp");
    if listed.is_some() && !is_llama_cpp {
        return listed;
    }

    let root = base.trim_end_matches("/v1");
    // llama.cpp's model list has the trained size; `/props` has the size it was started with.
    let props = body(http.get(format!("{root}/props"))).await;
    if let Some(props) = &props {
        let has_no_place = props["chat_template_caps"]["supports_tools"] == false;
        ignores_tools.store(has_no_place, Ordering::Relaxed);
    }
    let started = props.and_then(|props| count(&props["default_generation_settings"]["n_ctx"]));
    if let Some(tokens) = listed
        .or(started)
        .or_else(|| count(&entry?["meta"]["n_ctx_train"]))
    {
        return Some(tokens);
    }

    let studio = body(http.get(format!("{root}/api/v0/models"))).await?;
    loaded_by_lm_studio(entry_of(&studio, name)?)
}

/// LM Studio loads a model with a context far below the model's maximum, unless that maximum is small.
fn loaded_by_lm_studio(entry: &Value) -> Option<u32> {
    let most = count(&entry["max_context_length"]).filter(|most| *most <= LM_STUDIO_TOKENS);
    count(&entry["loaded_context_length"]).or(most)
}

fn shown_by_ollama(shown: &Value) -> Option<ContextSize> {
    let parameters = shown["parameters"].as_str().unwrap_or_default().lines();
    let mut own = parameters.filter_map(|line| line.trim().strip_prefix("num_ctx"));
    let own = own.find_map(|tokens| count(&tokens.trim().parse().ok()?));
    let trained = || {
        let mut facts = shown["model_info"].as_object()?.iter();
        let (_, tokens) = facts.find(|(key, _)| key.ends_with(".context_length"))?;
        Some(count(tokens)?.min(OLLAMA_TOKENS_MAX))
    };
    Some(ContextSize {
        tokens: own.or_else(trained)?,
        is_fixed: own.is_some(),
    })
}

/// A server with only one model serves it under any name.
pub(super) fn entry_of<'a>(list: &'a Value, name: &str) -> Option<&'a Value> {
    match list.get("data").unwrap_or(list).as_array()?.as_slice() {
        [only] => Some(only),
        all => all.iter().find(|entry| entry["id"] == name),
    }
}

fn context_in(entry: &Value) -> Option<u32> {
    NAMES.iter().find_map(|name| count(entry.pointer(name)?))
}

fn count(tokens: &Value) -> Option<u32> {
    u32::try_from(tokens.as_u64()?).ok().filter(|n| *n > 0)
}

async fn body(request: RequestBuilder) -> Option<Value> {
    super::http::json(request, BODY_BYTES_MAX).await.ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_context_size_is_found_in_each_servers_model_list() {
        let tokens = |list: Value| entry_of(&list, "b").and_then(context_in);
        let two =
            json!({"data": [{"id": "a", "context_length": 1}, {"id": "b", "context_length": 9}]});
        assert_eq!(tokens(two), Some(9));
        assert_eq!(
            tokens(json!({"data": [{"id": "x", "max_model_len": 7}]})),
            Some(7)
        );
        assert_eq!(
            tokens(json!([{"id": "x.gguf", "meta": {"n_ctx": 5}}])),
            Some(5)
        );
        assert_eq!(
            tokens(json!({"data": [{"id": "b", "context_window": 0}]})),
            None
        );
        assert_eq!(tokens(json!({"data": [{"id": "a"}, {"id": "c"}]})), None);
    }
}
