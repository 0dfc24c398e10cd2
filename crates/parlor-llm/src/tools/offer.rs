//! The tools and the format in a request.
//!
//! The client library is not used for tools, because it rewrites their schemas and mistakes some names, such as
//! `web_search`, for the provider's built-in tools.

use crate::spec::Provider;
use genai::chat::{ChatResponseFormat, JsonSchemaDialect, JsonSpec, sanitize_json_schema};
use parlor_model::generation::client::{OfferedTool, ReplyForm, ToolChoice, WantedJson};
use serde_json::{Value, json};

/// Adds `form` to a request's `body`. Returns the format if the library is to write it.
pub(crate) fn add_form(
    body: &mut Value,
    form: &ReplyForm,
    provider: Provider,
) -> Option<ChatResponseFormat> {
    if !form.tools.is_empty() {
        match provider {
            Provider::OpenAi => openai_tools(body, form),
            Provider::Anthropic => anthropic_tools(body, form),
            Provider::Gemini => gemini_tools(body, form),
            Provider::Ollama => ollama_tools(body, form),
        }
    }

    match (provider, form.json.as_ref()?) {
        (Provider::OpenAi, WantedJson::Object) => {
            body["response_format"] = json!({ "type": "json_object" });
        }
        (Provider::OpenAi, WantedJson::Schema(named)) => {
            let named = without_nulls(json!(named));
            body["response_format"] = json!({ "type": "json_schema", "json_schema": named });
        }
        (Provider::Ollama, WantedJson::Object) => body["format"] = json!("json"),
        (Provider::Ollama, WantedJson::Schema(named)) => body["format"] = named.schema.clone(),
        // Anthropic has no mode for JSON without a schema: there the prompt alone asks for it.
        (Provider::Anthropic, WantedJson::Object) => {}
        (Provider::Gemini, WantedJson::Object) => return Some(ChatResponseFormat::JsonMode),
        (Provider::Anthropic | Provider::Gemini, WantedJson::Schema(named)) => {
            return Some(JsonSpec::new(&named.name, named.schema.clone()).into());
        }
    }
    None
}

fn function_entry(tool: &OfferedTool) -> Value {
    json!({ "type": "function", "function": without_nulls(json!(tool)) })
}

/// True unless the tool choice names another tool.
pub(super) fn is_allowed(form: &ReplyForm, tool: &str) -> bool {
    !matches!(&form.tool_choice, Some(ToolChoice::Named(name)) if name != tool)
}

/// If the tool choice names a tool, only that tool is offered, because llama.cpp, LM Studio and Ollama don't accept a
/// name as the choice.
fn allowed_functions(form: &ReplyForm) -> Value {
    form.tools
        .iter()
        .filter(|tool| is_allowed(form, &tool.name))
        .map(function_entry)
        .collect()
}

fn openai_tools(body: &mut Value, form: &ReplyForm) {
    body["tools"] = allowed_functions(form);
    if let Some(choice) = &form.tool_choice {
        body["tool_choice"] = match choice {
            ToolChoice::Auto => json!("auto"),
            ToolChoice::Never => json!("none"),
            ToolChoice::Any | ToolChoice::Named(_) => json!("required"),
        };
    }
    if let Some(parallel) = form.parallel_calls {
        body["parallel_tool_calls"] = json!(parallel);
    }
}

/// Writes the tools of `form`, and the choice among them, into `body` in Anthropic's format.
fn anthropic_tools(body: &mut Value, form: &ReplyForm) {
    let tools = form.tools.iter().map(|tool| {
        let strict = tool.strict.filter(|strict| *strict);
        let mut schema = tool.parameters.clone().unwrap_or_else(|| json!({}));
        // OpenAI accepts `{}` for a tool without parameters, so a client may have omitted the type.
        if let Some(fields) = schema.as_object_mut() {
            fields.entry("type").or_insert(json!("object"));
        }
        if strict.is_some() {
            schema = sanitize_json_schema(&schema, JsonSchemaDialect::AnthropicStructured);
        }
        without_nulls(json!({
            "name": tool.name, "description": tool.description, "input_schema": schema,
            "strict": strict,
        }))
    });
    body["tools"] = tools.collect();

    let is_serial = form.parallel_calls == Some(false);
    let mut choice = match &form.tool_choice {
        None if !is_serial => return,
        None | Some(ToolChoice::Auto) => json!({ "type": "auto" }),
        Some(ToolChoice::Never) => json!({ "type": "none" }),
        Some(ToolChoice::Any) => json!({ "type": "any" }),
        Some(ToolChoice::Named(name)) => json!({ "type": "tool", "name": name }),
    };
    if is_serial && form.may_call_tools() {
        choice["disable_parallel_tool_use"] = json!(true);
    }
    body["tool_choice"] = choice;
}

fn gemini_tools(body: &mut Value, form: &ReplyForm) {
    let tools = form.tools.iter().map(|tool| {
        without_nulls(json!({
            "name": tool.name, "description": tool.description,
            "parametersJsonSchema": tool.parameters,
        }))
    });
    body["tools"] = json!([{ "functionDeclarations": Vec::from_iter(tools) }]);

    let config = match &form.tool_choice {
        None => return,
        Some(ToolChoice::Auto) => json!({ "mode": "AUTO" }),
        Some(ToolChoice::Never) => json!({ "mode": "NONE" }),
        Some(ToolChoice::Any) => json!({ "mode": "ANY" }),
        Some(ToolChoice::Named(name)) => json!({ "mode": "ANY", "allowedFunctionNames": [name] }),
    };
    body["toolConfig"] = json!({ "functionCallingConfig": config });
}

/// Ollama does not support a tool choice, so it is offered only the tools that it may call.
fn ollama_tools(body: &mut Value, form: &ReplyForm) {
    if form.may_call_tools() {
        body["tools"] = allowed_functions(form);
    }
}

fn without_nulls(mut object: Value) -> Value {
    if let Some(fields) = object.as_object_mut() {
        fields.retain(|_, value| !value.is_null());
    }
    object
}
