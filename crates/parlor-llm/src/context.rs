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

/// How long the provider has to report the size. It is short, because someone is waiting for a line.
const LOOKUP_TIME_MAX: Duration = Duration::from_secs(3);
/// Results expire: a local server may restart with another size, and an unavailable one may come back.
const KNOWN_FOR: Duration = Duration::from_secs(600);
const UNKNOWN_FOR: Duration = Duration::from_secs(30);
/// Model lists can be long.
const BODY_BYTES_MAX: usize = 8 << 20;
/// Ollama allocates memory for the whole requested context, and reports only the model's trained size.
const OLLAMA_TOKENS_MAX: u32 = 32_768;
/// What LM Studio loads a model with by default.
const LM_STUDIO_TOKENS: u32 = 4_096;
/// Where LM Studio, vLLM, OpenRouter, Groq, Mistral, llama.cpp, Anthropic and Gemini report a model's context size.
const CONTEXT_SIZE_POINTERS: [&str; 8] = [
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

/// This is safe to assume, because the usual hosted models have a larger context.
const ASSUMED_CONTEXT_TOKENS: u32 = 32_768;

/// The size to assume for a model that reports none. Local servers report theirs, so such a model is nearly always
/// hosted. If the guess is too large, the real size is learned when the model rejects a prompt. Nothing is assumed for
/// Ollama, which cuts a long prompt silently instead of rejecting it.
pub(super) fn assumed_context(model: &NamedModel) -> Option<u32> {
    (model.provider() != Provider::Ollama).then_some(ASSUMED_CONTEXT_TOKENS)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ContextSize {
    pub(super) tokens: u32,
    /// The Ollama model was created with this `num_ctx`, so requests must not set another.
    pub(super) is_fixed: bool,
}

/// What the provider has reported about a model.
#[derive(Default)]
pub(super) struct ReportedContext {
    /// The last answer, which may be that the size is unknown, and when it was given.
    size: Mutex<Option<(Option<ContextSize>, Instant)>>,
    ignores_tools: AtomicBool,
    is_small: AtomicBool,
    is_forwarded: AtomicBool,
}

impl ReportedContext {
    /// What the server said when [`Self::size`] last asked it.
    pub(super) fn ignores_tools(&self) -> bool {
        self.ignores_tools.load(Ordering::Relaxed)
    }

    pub(super) fn is_small(&self) -> bool {
        self.is_small.load(Ordering::Relaxed)
    }

    pub(super) fn is_forwarded(&self) -> bool {
        self.is_forwarded.load(Ordering::Relaxed)
    }

    fn note_parameters(&self, count: &Value) {
        let is_small = count
            .as_u64()
            .is_some_and(|count| (1..SMALL_MODEL_PARAMETERS).contains(&count));
        self.is_small.store(is_small, Ordering::Relaxed);
    }

    /// Returns the model's context size. It asks the provider unless the cached answer is recent, and keeps the old
    /// value if there is no new one.
    pub(super) async fn size(
        &self,
        model: &NamedModel,
        entry: &ListEntry,
        http: &reqwest::Client,
        options: &ClientOptions,
    ) -> Option<ContextSize> {
        let mut cached = self.size.lock().await;
        let cached_size = cached.and_then(|(size, _)| size);
        let valid_for = cached_size.map_or(UNKNOWN_FOR, |_| KNOWN_FOR);
        if cached.is_some_and(|(_, asked_at)| asked_at.elapsed() < valid_for) {
            return cached_size;
        }

        let began = Instant::now();
        let entry = entry.get(model, http, UNKNOWN_FOR).await;
        // An unloaded model answers only after it has loaded. That is worth the wait, because the line needs it loaded
        // anyway.
        let time_max = if options.loads_models && is_unloaded(&entry) {
            options.timeout
        } else {
            LOOKUP_TIME_MAX
        };

        let asking = self.ask(model, &entry, http, options);
        let size = tokio::time::timeout(time_max.saturating_sub(began.elapsed()), asking)
            .await
            .ok()
            .flatten()
            .or(cached_size);
        *cached = Some((size, Instant::now()));
        size
    }

    /// Asks the provider for the context size, in that provider's own way. `entry` is the model's entry in its list.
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
                context_in(&fetch_json(http.get(address)).await?)
            }
            Provider::Ollama => {
                let show = http.post(format!("{base}/api/show"));
                let shown = fetch_json(show.json(&json!({ "model": name }))).await?;
                self.note_parameters(&shown["model_info"]["general.parameter_count"]);
                let is_forwarded = super::list_entry::remote_host(&shown).is_some();
                self.is_forwarded.store(is_forwarded, Ordering::Relaxed);
                return ollama_context(&shown);
            }
            // OpenAI itself reports the size nowhere.
            Provider::OpenAi if model.is_at_default_address() => None,
            Provider::OpenAi => self.ask_compatible(model, entry, http, options).await,
        };
        Some(ContextSize {
            tokens: tokens?,
            is_fixed: false,
        })
    }

    /// Asks a server that imitates OpenAI's API. It tries the model list, then llama.cpp's own route, then LM Studio's.
    async fn ask_compatible(
        &self,
        model: &NamedModel,
        entry: &Value,
        http: &reqwest::Client,
        options: &ClientOptions,
    ) -> Option<u32> {
        self.note_parameters(&entry["meta"]["n_params"]);
        let listed_tokens = context_in(entry);
        // llama.cpp is asked further even if it lists a size, because only `/props` says whether it supports tools.
        if listed_tokens.is_some() && entry["owned_by"] != "llamacpp" {
            return listed_tokens;
        }

        let base = model.base();
        let root = base.trim_end_matches("/v1");
        // llama.cpp's model list has the trained size; `/props` has the size it was started with.
        let props = fetch_json(http.get(props_address(root, model.model(), options)?)).await;
        if let Some(props) = &props {
            self.note_tool_support(model, props);
        }
        let started_with =
            props.and_then(|props| positive_count(&props["default_generation_settings"]["n_ctx"]));
        if let Some(tokens) = listed_tokens
            .or(started_with)
            .or_else(|| positive_count(&entry["meta"]["n_ctx_train"]))
        {
            return Some(tokens);
        }

        let studio = fetch_json(http.get(format!("{root}/api/v0/models"))).await?;
        loaded_by_lm_studio(entry_of(&studio, model.model())?)
    }

    fn note_tool_support(&self, model: &NamedModel, props: &Value) {
        let ignores_tools = props["chat_template_caps"]["supports_tools"] == false;
        let was_known = self.ignores_tools.swap(ignores_tools, Ordering::Relaxed);
        // This is logged once, and not at every refresh.
        if ignores_tools && !was_known {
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

/// The size that LM Studio has loaded a model with. For a model that isn't loaded, only a maximum below LM Studio's
/// default tells what the size will be.
fn loaded_by_lm_studio(entry: &Value) -> Option<u32> {
    let small_maximum =
        positive_count(&entry["max_context_length"]).filter(|tokens| *tokens <= LM_STUDIO_TOKENS);
    positive_count(&entry["loaded_context_length"]).or(small_maximum)
}

/// Reads the answer of Ollama's `/api/show`. A `num_ctx` that the model was created with overrides its trained size.
fn ollama_context(shown: &Value) -> Option<ContextSize> {
    let fixed_tokens = shown["parameters"]
        .as_str()
        .unwrap_or_default()
        .lines()
        .filter_map(|line| line.trim().strip_prefix("num_ctx"))
        .find_map(|tokens| positive_count(&tokens.trim().parse().ok()?));
    if let Some(tokens) = fixed_tokens {
        return Some(ContextSize {
            tokens,
            is_fixed: true,
        });
    }

    // The key begins with the model's architecture, as in `llama.context_length`.
    let (_, trained_tokens) = shown["model_info"]
        .as_object()?
        .iter()
        .find(|(key, _)| key.ends_with(".context_length"))?;
    Some(ContextSize {
        tokens: positive_count(trained_tokens)?.min(OLLAMA_TOKENS_MAX),
        is_fixed: false,
    })
}

fn context_in(entry: &Value) -> Option<u32> {
    CONTEXT_SIZE_POINTERS
        .iter()
        .find_map(|name| positive_count(entry.pointer(name)?))
}

fn positive_count(tokens: &Value) -> Option<u32> {
    u32::try_from(tokens.as_u64()?).ok().filter(|n| *n > 0)
}

/// Any failure gives `None`, because many servers lack the routes that are tried.
async fn fetch_json(request: RequestBuilder) -> Option<Value> {
    super::http::fetch_json(request, BODY_BYTES_MAX).await.ok()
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
