//! Asks the provider for a model's context size. Each reports it in a different place, and some don't. Ollama and
//! llama.cpp also report how large the model is, and the latter whether its chat template has a place for tools.

use super::list_entry::{ListEntry, entry_of};
use super::options::ClientOptions;
use super::spec::{NamedModel, Provider};
use reqwest::{RequestBuilder, Url};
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

/// A model with fewer parameters counts as small. One with three billion has been measured, and the next usual size is seven.
const SMALL_MODEL_PARAMETERS: u64 = 5_000_000_000;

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
    is_small: AtomicBool,
}

impl ReportedContext {
    /// What the server said when [`Self::of`] last asked it.
    pub(super) fn ignores_tools(&self) -> bool {
        self.ignores_tools.load(Ordering::Relaxed)
    }

    pub(super) fn is_small(&self) -> bool {
        self.is_small.load(Ordering::Relaxed)
    }

    fn note_parameters(&self, count: &Value) {
        let is_small = count
            .as_u64()
            .is_some_and(|count| (1..SMALL_MODEL_PARAMETERS).contains(&count));
        self.is_small.store(is_small, Ordering::Relaxed);
    }

    /// Asks the provider unless the cached answer is recent. Keeps the old value if there is no new one.
    pub(super) async fn of(
        &self,
        model: &NamedModel,
        entry: &ListEntry,
        http: &reqwest::Client,
        options: &ClientOptions,
    ) -> Option<ContextSize> {
        let mut known = self.size.lock().await;
        let before = known.and_then(|(tokens, _)| tokens);
        let holds_for = before.map_or(UNKNOWN_FOR, |_| KNOWN_FOR);
        if known.is_some_and(|(_, at)| at.elapsed() < holds_for) {
            return before;
        }

        let began = Instant::now();
        let entry = entry.get(model, http, UNKNOWN_FOR).await;
        // The line that is waiting needs the model loaded anyway.
        let time_max = if options.loads_models && is_unloaded(&entry) {
            options.timeout
        } else {
            TIME_MAX
        };

        let asking = self.ask(model, &entry, http, options);
        let tokens = tokio::time::timeout(time_max.saturating_sub(began.elapsed()), asking)
            .await
            .ok()
            .flatten()
            .or(before);
        *known = Some((tokens, Instant::now()));
        tokens
    }

    async fn ask(
        &self,
        model: &NamedModel,
        entry: &Value,
        http: &reqwest::Client,
        options: &ClientOptions,
    ) -> Option<ContextSize> {
        let base = model.base();
        let name = model.model();
        let tokens = match model.provider() {
            Provider::Gemini | Provider::Anthropic => {
                let address = format!("{base}/models/{}", model.model_in_path());
                context_in(&body(http.get(address)).await?)
            }
            Provider::Ollama => {
                let show = http.post(format!("{base}/api/show"));
                let shown = body(show.json(&json!({ "model": name }))).await?;
                self.note_parameters(&shown["model_info"]["general.parameter_count"]);
                return shown_by_ollama(&shown);
            }
            // OpenAI's own model list does not include it.
            Provider::OpenAi if model.is_at_home() => None,
            Provider::OpenAi => self.ask_compatible(model, entry, http, options).await,
        };
        Some(ContextSize {
            tokens: tokens?,
            is_fixed: false,
        })
    }

    async fn ask_compatible(
        &self,
        model: &NamedModel,
        entry: &Value,
        http: &reqwest::Client,
        options: &ClientOptions,
    ) -> Option<u32> {
        self.note_parameters(&entry["meta"]["n_params"]);
        let listed = context_in(entry);
        if listed.is_some() && entry["owned_by"] != "llamacpp" {
            return listed;
        }

        let base = model.base();
        let root = base.trim_end_matches("/v1");
        // llama.cpp's model list has the trained size; `/props` has the size it was started with.
        let props = body(http.get(props_address(root, model.model(), options)?)).await;
        if let Some(props) = &props {
            self.note_tool_support(model, props);
        }
        let started = props.and_then(|props| count(&props["default_generation_settings"]["n_ctx"]));
        if let Some(tokens) = listed
            .or(started)
            .or_else(|| count(&entry["meta"]["n_ctx_train"]))
        {
            return Some(tokens);
        }

        let studio = body(http.get(format!("{root}/api/v0/models"))).await?;
        loaded_by_lm_studio(entry_of(&studio, model.model())?)
    }

    fn note_tool_support(&self, model: &NamedModel, props: &Value) {
        let has_no_place = props["chat_template_caps"]["supports_tools"] == false;
        let was_known = self.ignores_tools.swap(has_no_place, Ordering::Relaxed);
        if has_no_place && !was_known {
            tracing::info!(
                model = model.name(),
                "the model's chat template has no place for tools, so actions are asked for as JSON"
            );
        }
    }
}

/// True if this entry of llama.cpp's router is a model that has to be loaded before it can be described.
fn is_unloaded(entry: &Value) -> bool {
    entry["status"]["value"]
        .as_str()
        .is_some_and(|status| status != "loaded")
}

/// Without the model's name, llama.cpp's router would describe itself. A server with one model ignores the name.
fn props_address(root: &str, name: &str, options: &ClientOptions) -> Option<Url> {
    let no_loading = (!options.loads_models).then_some(("autoload", "false"));
    let query = std::iter::once(("model", name)).chain(no_loading);
    Url::parse_with_params(&format!("{root}/props"), query).ok()
}

/// LM Studio loads a model with a context far below the model's maximum, unless that maximum is small.
fn loaded_by_lm_studio(entry: &Value) -> Option<u32> {
    let most = count(&entry["max_context_length"]).filter(|most| *most <= LM_STUDIO_TOKENS);
    count(&entry["loaded_context_length"]).or(most)
}

fn shown_by_ollama(shown: &Value) -> Option<ContextSize> {
    let own = shown["parameters"]
        .as_str()
        .unwrap_or_default()
        .lines()
        .filter_map(|line| line.trim().strip_prefix("num_ctx"))
        .find_map(|tokens| count(&tokens.trim().parse().ok()?));
    Some(ContextSize {
        tokens: own.or_else(|| {
            let (_, tokens) = shown["model_info"]
                .as_object()?
                .iter()
                .find(|(key, _)| key.ends_with(".context_length"))?;
            Some(count(tokens)?.min(OLLAMA_TOKENS_MAX))
        })?,
        is_fixed: own.is_some(),
    })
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
