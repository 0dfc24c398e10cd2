//! Converts a request to the `genai` crate's types and builds its URL. (For Ollama, see `ollama`.)

use genai::adapter::AdapterKind;
use genai::chat::{ChatMessage, ChatOptions, ChatRequest, JsonSpec, ReasoningEffort};
use genai::resolver::{AuthData, Endpoint};
use genai::{Headers, ModelIden, ServiceTarget};
use serde_json::json;

use super::model::{ModelRequest, TurnRole};
use super::settings::{RequestSetting, reply_tokens};
use super::spec::{NamedModel, Provider};

/// The options of a request: exactly the given `settings`.
pub(super) fn chat_options(
    request: &ModelRequest,
    model: &NamedModel,
    settings: &[RequestSetting],
) -> ChatOptions {
    let provider = model.provider();
    let has = |setting| settings.contains(&setting);
    let tokens = reply_tokens(request, settings);
    let mut options = ChatOptions::default()
        .with_capture_usage(provider != Provider::OpenAi || has(RequestSetting::StreamUsage));
    let mut body = json!({});
    if matches!(provider, Provider::OpenAi | Provider::Anthropic) {
        body["model"] = json!(model.model());
    }
    if has(RequestSetting::MaxTokens) {
        options = options.with_max_tokens(tokens);
    }
    if has(RequestSetting::MaxCompletionTokens) {
        body["max_completion_tokens"] = json!(tokens);
    }
    if has(RequestSetting::Effort) {
        options = options.with_reasoning_effort(ReasoningEffort::Low);
    }
    if has(RequestSetting::Temperature) {
        options.temperature = request.sampling.temperature;
    }
    if has(RequestSetting::TopP) {
        options.top_p = request.sampling.top_p;
    }
    if has(RequestSetting::Stop) {
        options = options.with_stop_sequences(request.stop.clone());
    }
    let schema = request.schema.as_ref();
    if let Some(schema) = schema.filter(|_| has(RequestSetting::Schema)) {
        let format = JsonSpec::new(schema.name.clone(), schema.schema.clone());
        options = options.with_response_format(format);
    }
    options.with_extra_body(body)
}

/// The turns in the library's format.
pub(super) fn chat_request(request: &ModelRequest) -> ChatRequest {
    let messages = request
        .alternating()
        .into_iter()
        .map(|turn| match turn.role {
            TurnRole::User => ChatMessage::user(turn.text),
            TurnRole::Assistant => ChatMessage::assistant(turn.text),
        })
        .collect();
    let chat = ChatRequest::new(messages);
    if request.system.is_empty() {
        chat
    } else {
        chat.with_system(request.system.clone())
    }
}

/// The URLs for a plain and a streamed request.
pub(super) fn addresses(model: &NamedModel) -> (String, String) {
    let base = model.base();
    let same = |path: &str| (format!("{base}/{path}"), format!("{base}/{path}"));
    match model.provider() {
        Provider::OpenAi => same("chat/completions"),
        Provider::Anthropic => same("messages"),
        Provider::Ollama => same("api/chat"),
        Provider::Gemini => {
            let path = format!("{base}/models/{}", model.model());
            (
                format!("{path}:generateContent"),
                format!("{path}:streamGenerateContent?alt=sse"),
            )
        }
    }
}

/// Passes the full URL and none of the library's headers, because the HTTP client holds the key.
///
/// The library picks settings by model name, and its knowledge of names is soon outdated. So it is given a name for
/// which it passes settings through unchanged ([`ReasoningEffort::Low`] is "low", unset stays unset). The real name
/// bypasses it, in the URL or through [`chat_options`] in the body.
pub(super) fn target(model: &NamedModel, url: String) -> ServiceTarget {
    let (kind, name) = match model.provider() {
        Provider::Gemini => (AdapterKind::Gemini, "gemini-3"),
        Provider::OpenAi => (AdapterKind::OpenAI, "model"),
        Provider::Anthropic => (AdapterKind::Anthropic, "claude-opus-4-5"),
        Provider::Ollama => (AdapterKind::Ollama, model.model()),
    };
    ServiceTarget {
        endpoint: Endpoint::from_owned(format!("{}/", model.base())),
        auth: AuthData::RequestOverride {
            url,
            headers: Headers::default(),
        },
        model: ModelIden::new(kind, name.to_owned()),
    }
}
