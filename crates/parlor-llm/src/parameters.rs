//! The operator's further parameters, such as `min_p`, which go to the provider as they are.

use super::spec::Provider;
use serde_json::{Map, Value};

/// The parameters that an operator may not set, because Parlor relies on them to fit the prompt, read the reply and
/// count the cost.
const RESERVED: [&str; 15] = [
    "model",
    "messages",
    "contents",
    "system",
    "systemInstruction",
    "stream",
    "stream_options",
    "n",
    "candidateCount",
    "tools",
    "max_tokens",
    "max_completion_tokens",
    "maxOutputTokens",
    "num_predict",
    "num_ctx",
];
/// These belong at the top of a request, even where samplers have an object of their own.
const TOP_LEVEL: [&str; 3] = ["keep_alive", "think", "safetySettings"];
const OLLAMA_SAMPLERS: &str = "options";
const GEMINI_SAMPLERS: &str = "generationConfig";

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FurtherParameters(Map<String, Value>);

impl FurtherParameters {
    pub fn new(parameters: Map<String, Value>) -> Self {
        Self(parameters)
    }

    /// Says what is wrong with a parameter that can't be sent, if there is one.
    pub fn mistake(&self) -> Option<String> {
        self.0.keys().find_map(|name| match name.as_str() {
            OLLAMA_SAMPLERS | GEMINI_SAMPLERS => {
                Some(format!("write the parameters without '{name}' around them"))
            }
            name if RESERVED.contains(&name) => {
                Some(format!("Parlor sets '{name}' itself: remove it"))
            }
            _ => None,
        })
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the parameters to the body of a request, replacing any values that it has for them.
    pub(super) fn add_to(&self, body: &mut Value, provider: Provider) {
        for (name, value) in &self.0 {
            let object = if TOP_LEVEL.contains(&name.as_str()) {
                &mut *body
            } else {
                samplers(body, provider)
            };
            object[name] = value.clone();
        }
    }
}

/// The object of a request's body in which the provider expects samplers.
pub(super) fn samplers(body: &mut Value, provider: Provider) -> &mut Value {
    match provider {
        Provider::OpenAi | Provider::Anthropic => body,
        Provider::Ollama => &mut body[OLLAMA_SAMPLERS],
        Provider::Gemini => &mut body[GEMINI_SAMPLERS],
    }
}
