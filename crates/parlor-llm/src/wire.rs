//! Converts a request to the `genai` crate's types and builds its URL. (For Ollama, see `ollama`.)

use genai::adapter::AdapterKind;
use genai::chat::{
    ChatMessage, ChatOptions, ChatRequest, ChatResponseFormat, JsonSchemaDialect, JsonSpec,
    sanitize_json_schema,
};
use genai::resolver::{AuthData, Endpoint};
use genai::{Headers, ModelIden, ServiceTarget};
use parlor_model::ReasoningEffort;
use serde_json::{Value, json};

use super::messages;
use super::model::{ModelRequest, TurnRole};
use super::parameters::{FurtherParameters, samplers};
use super::settings::{RequestSetting, effort_in, reply_tokens, sampling_settings, schema_in};
use super::spec::{NamedModel, Provider};
use super::tools;

/// The options of a request: exactly the given `settings`, and the `further` parameters.
pub(super) fn chat_options(
    request: &ModelRequest,
    model: &NamedModel,
    settings: &[RequestSetting],
    further: &FurtherParameters,
) -> ChatOptions {
    let provider = model.provider();
    let tokens = reply_tokens(request, settings);
    // Servers with OpenAI's API report the usage of a stream only on request, which some of them refuse.
    let captures_usage =
        provider != Provider::OpenAi || settings.contains(&RequestSetting::StreamUsage);
    let mut options = ChatOptions::default().with_capture_usage(captures_usage);
    // The library merges these fields into the body that it builds.
    let mut body = json!({});

    if matches!(provider, Provider::OpenAi | Provider::Anthropic) {
        body["model"] = json!(model.model());
    }
    if settings.contains(&RequestSetting::MaxTokens) {
        options = options.with_max_tokens(tokens);
    }
    if settings.contains(&RequestSetting::MaxCompletionTokens) {
        body["max_completion_tokens"] = json!(tokens);
    }

    // Sampling and stop sequences.
    if settings.contains(&RequestSetting::Temperature) {
        options.temperature = provider.temperature_for(request.sampling.temperature);
    }
    if settings.contains(&RequestSetting::TopP) {
        options.top_p = request.sampling.top_p;
    }
    if settings.contains(&RequestSetting::Stop) {
        options = options.with_stop_sequences(request.stop.clone());
    }

    // The form of the reply: a schema, tools, or a client's format.
    if let Some((named, schema)) = request.schema.as_ref().zip(schema_in(request, settings)) {
        let format = JsonSpec::new(named.name.clone(), schema);
        options = options.with_response_format(format);
    }
    if let Some(format) = tools::add_form(&mut body, &request.form, provider) {
        options = options.with_response_format(format);
        // The library doesn't ask Gemini for JSON unless there is a schema, so the settings are written here.
        if provider == Provider::Gemini {
            body["generationConfig"] = generation_config(&options);
        }
    }

    messages::add(
        &mut body,
        request,
        model,
        settings.contains(&RequestSetting::CacheMarks),
    );
    add_penalties(&mut body, request, provider, settings, &options);
    if let Some(effort) = effort_in(settings) {
        add_effort(&mut body, effort, provider, &options);
    }

    // The seed and the further parameters go into Gemini's `generationConfig`, which replaces the library's and so has
    // to repeat its settings.
    if provider == Provider::Gemini
        && (settings.contains(&RequestSetting::Seed) || !further.is_empty())
        && samplers(&mut body, provider).is_null()
    {
        *samplers(&mut body, provider) = generation_config(&options);
    }
    further.add_to(&mut body, provider);
    if settings.contains(&RequestSetting::Seed) {
        samplers(&mut body, provider)["seed"] = json!(request.seed);
    }
    options.with_extra_body(body)
}

/// Adds the effort directly, because the library replaces levels that it doesn't know a model to have.
fn add_effort(
    body: &mut Value,
    effort: ReasoningEffort,
    provider: Provider,
    options: &ChatOptions,
) {
    use ReasoningEffort::{Minimal, Off};
    match (provider, effort) {
        (Provider::Anthropic, Off) => body["thinking"] = json!({ "type": "disabled" }),
        // This is the lowest setting of the models that can't switch thinking off.
        (Provider::Anthropic, Minimal) => body["thinking"] = json!({ "type": "between_tools" }),
        (Provider::Anthropic, _) => {
            // This object replaces the library's, so it must repeat the format.
            body["output_config"] = json!({ "effort": effort });
            if let Some(schema) = format_schema(options) {
                let schema = sanitize_json_schema(schema, JsonSchemaDialect::AnthropicStructured);
                body["output_config"]["format"] =
                    json!({ "type": "json_schema", "schema": schema });
            }
        }
        (Provider::Gemini, _) => {
            let config = samplers(body, provider);
            if config.is_null() {
                *config = generation_config(options);
            }
            config["thinkingConfig"] = match effort {
                Off => json!({ "thinkingBudget": 0 }),
                level => json!({ "thinkingLevel": level.as_str().to_uppercase() }),
            };
        }
        (Provider::OpenAi | Provider::Ollama, _) => body["reasoning_effort"] = json!(effort),
    }
}

fn format_schema(options: &ChatOptions) -> Option<&Value> {
    match &options.response_format {
        Some(ChatResponseFormat::JsonSpec(spec)) => Some(&spec.schema),
        _ => None,
    }
}

/// Adds the penalties directly, because the library does not support them. Anthropic has none.
fn add_penalties(
    body: &mut Value,
    request: &ModelRequest,
    provider: Provider,
    settings: &[RequestSetting],
    options: &ChatOptions,
) {
    use RequestSetting::{FrequencyPenalty, PresencePenalty};
    for (setting, value) in sampling_settings(&request.sampling) {
        if provider == Provider::Anthropic
            || !matches!(setting, FrequencyPenalty | PresencePenalty)
            || !settings.contains(&setting)
        {
            continue;
        }
        let config = samplers(body, provider);
        // Only Gemini's settings can still be missing here.
        if config.is_null() {
            *config = generation_config(options);
        }
        config[setting.name(provider)] = json!(value);
    }
}

/// Gemini's settings as the library writes them. The library replaces its whole object with this one, so this one must
/// repeat them.
fn generation_config(options: &ChatOptions) -> Value {
    let mut config = json!({
        "temperature": options.temperature,
        "topP": options.top_p,
        "maxOutputTokens": options.max_tokens,
        "stopSequences": Some(&options.stop_sequences).filter(|stop| !stop.is_empty()),
        "responseMimeType": options.response_format.as_ref().map(|_| "application/json"),
        "responseJsonSchema": format_schema(options),
    });
    if let Some(config) = config.as_object_mut() {
        config.retain(|_, value| !value.is_null());
    }
    config
}

/// The turns in the library's format.
pub(super) fn chat_request(request: &ModelRequest, provider: Provider) -> ChatRequest {
    let messages = request
        .alternating()
        .into_iter()
        .flat_map(|turn| match turn.role {
            TurnRole::User => vec![ChatMessage::user(turn.text)],
            TurnRole::Assistant if turn.uses.is_empty() => vec![ChatMessage::assistant(turn.text)],
            TurnRole::Assistant => tools::library_messages(&turn, provider).into(),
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
    let path = match model.provider() {
        Provider::OpenAi => "chat/completions",
        Provider::Anthropic => "messages",
        Provider::Ollama => "api/chat",
        Provider::Gemini => {
            let path = format!("{base}/models/{}", model.model_in_path());
            return (
                format!("{path}:generateContent"),
                format!("{path}:streamGenerateContent?alt=sse"),
            );
        }
    };
    let url = format!("{base}/{path}");
    (url.clone(), url)
}

/// Where the library is to send requests. It gets the full URL and adds no headers, because the HTTP client holds the
/// key.
///
/// The library picks settings by model name, and its knowledge of names is soon outdated. So it is given a name for
/// which it passes settings through unchanged. The real name bypasses it, in the URL or through [`chat_options`] in the
/// body.
pub(super) fn target(model: &NamedModel, url: String) -> ServiceTarget {
    let (kind, name) = match model.provider() {
        Provider::Gemini => (AdapterKind::Gemini, "gemini-3"),
        Provider::OpenAi => (AdapterKind::OpenAI, "model"),
        Provider::Anthropic => (AdapterKind::Anthropic, "claude-opus-4-5"),
        Provider::Ollama => (AdapterKind::Ollama, "model"),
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
