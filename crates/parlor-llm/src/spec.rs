//! Model names such as `gemini:gemini-3.5-flash-lite` and `openai:MODEL@http://host/v1`.

use std::fmt;
use std::str::FromStr;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use reqwest::Url;
use serde::{Deserialize, Serialize};

/// Maximum length of a model's name, in characters.
const MODEL_CHARS_MAX: usize = 200;

/// Maximum length of an address, in bytes.
const URL_BYTES_MAX: usize = 500;

const WITHOUT_SCHEME: &str = "must begin with http:// or https://";

/// Where the address begins. A name may contain other `@`s, as LM Studio's `MODEL@4bit` does.
const ADDRESS_MARK: &str = "@http";

/// All but the unreserved characters of a URL (RFC 3986, 2.3).
const ESCAPED_IN_PATHS: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'.')
    .remove(b'_')
    .remove(b'~');

/// The API through which a model is called.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Provider {
    Gemini,
    /// OpenAI's chat completions API, and every compatible server.
    OpenAi,
    Anthropic,
    Ollama,
}

impl Provider {
    pub const ALL: [Self; 4] = [Self::Gemini, Self::OpenAi, Self::Anthropic, Self::Ollama];

    /// The temperature that is sent in place of the `wanted` one. Anthropic's scale ends at 1.
    pub fn temperature_for(self, wanted: Option<f64>) -> Option<f64> {
        wanted.map(|wanted| match self {
            Self::Anthropic => wanted.min(1.0),
            _ => wanted,
        })
    }

    /// The provider's name in a [`ModelSpec`].
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Gemini => "gemini",
            Self::OpenAi => "openai",
            Self::Anthropic => "anthropic",
            Self::Ollama => "ollama",
        }
    }

    /// Its name in OpenTelemetry's conventions.
    pub const fn telemetry_name(self) -> &'static str {
        match self {
            Self::Gemini => "gcp.gemini",
            other => other.as_str(),
        }
    }

    /// The environment variable that holds its key. With the suffix `_FILE`, it names a file instead.
    pub const fn key_variable(self) -> &'static str {
        match self {
            Self::Gemini => "GEMINI_API_KEY",
            Self::OpenAi => "OPENAI_API_KEY",
            Self::Anthropic => "ANTHROPIC_API_KEY",
            Self::Ollama => "OLLAMA_API_KEY",
        }
    }

    /// The default endpoint, used unless a spec names another.
    const fn default_base(self) -> &'static str {
        match self {
            Self::Gemini => "https://generativelanguage.googleapis.com/v1beta",
            Self::OpenAi => "https://api.openai.com/v1",
            Self::Anthropic => "https://api.anthropic.com/v1",
            Self::Ollama => "http://127.0.0.1:11434",
        }
    }

    /// The API's default path, for an address without one.
    const fn path(self) -> &'static str {
        match self {
            Self::Gemini => "/v1beta",
            Self::OpenAi | Self::Anthropic => "/v1",
            Self::Ollama => "",
        }
    }
}

impl fmt::Display for Provider {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// A model as named in settings and world files: `none`, or `PROVIDER:MODEL[@URL]`.
///
/// Parsing the [`Display`](fmt::Display) output gives the same spec.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum ModelSpec {
    /// No model: dialects of kind `llm` fall back.
    #[default]
    None,
    Named(NamedModel),
}

/// A provider's model, at the default endpoint or another address.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct NamedModel {
    provider: Provider,
    model: String,
    /// Without the slash at the end.
    url: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SpecError {
    /// Neither `none` nor `PROVIDER:MODEL`.
    #[error(
        "'{0}' names no model; write none, gemini:MODEL, openai:MODEL, anthropic:MODEL or \
         ollama:MODEL, and where it is not at the provider's own address, @http://host after it"
    )]
    Form(String),
    #[error("there is no provider '{0}'; the providers are gemini, openai, anthropic and ollama")]
    Provider(String),
    #[error("'{0}' is not a valid model name: {1}")]
    Model(String, &'static str),
    /// Invalid address. It is not included in the message, since it may contain a password.
    #[error("the address after @ {0}")]
    Url(String),
}

impl ModelSpec {
    pub fn named(&self) -> Option<&NamedModel> {
        match self {
            Self::None => None,
            Self::Named(named) => Some(named),
        }
    }

    pub fn is_none(&self) -> bool {
        matches!(self, Self::None)
    }
}

impl NamedModel {
    /// A model from its parts. Without `url` it is at the provider's own address.
    pub fn new(provider: &str, model: &str, url: Option<&str>) -> Result<Self, SpecError> {
        let provider = Provider::ALL
            .into_iter()
            .find(|known| known.as_str() == provider)
            .ok_or_else(|| SpecError::Provider(safe_excerpt(provider)))?;
        // Whatever follows the `@` is most likely an address without its scheme. If it were taken for a part of the
        // name, the talk would be sent to the provider's own address instead.
        if url.is_none() && model.contains('@') {
            return Err(wrong_url(WITHOUT_SCHEME));
        }
        check_model(model)?;
        Ok(Self {
            provider,
            model: model.to_owned(),
            url: url.map(check_url).transpose()?,
        })
    }

    pub fn provider(&self) -> Provider {
        self.provider
    }

    /// The model's name, as the provider knows it.
    pub fn model(&self) -> &str {
        &self.model
    }

    /// The model's name as one segment of a URL's path.
    pub(super) fn model_in_path(&self) -> impl fmt::Display {
        utf8_percent_encode(&self.model, ESCAPED_IN_PATHS)
    }

    /// Another model at the same endpoint. `None` if `name` is invalid.
    pub(super) fn with_model_name(&self, name: &str) -> Option<Self> {
        Self::new(self.provider.as_str(), name, self.url()).ok()
    }

    /// The address that the spec names, if it names one.
    pub fn url(&self) -> Option<&str> {
        self.url.as_deref()
    }

    /// True at a hosted provider's own endpoint, which needs a key and keeps reasoning out of its replies.
    pub(super) fn is_official(&self) -> bool {
        self.url.is_none() && self.provider != Provider::Ollama
    }

    /// True at the provider's own address, whether or not the spec spells it out.
    pub fn is_at_default_address(&self) -> bool {
        self.base() == self.provider.default_base()
    }

    /// True for an address without TLS. Only a server on the same machine or network is assumed to work without it.
    pub fn is_local(&self) -> bool {
        self.base().starts_with("http://")
    }

    /// True if both are asked through the same API at the same address.
    pub fn shares_endpoint_with(&self, other: &Self) -> bool {
        self.provider == other.provider && self.base() == other.base()
    }

    /// True if this model's API is at the address that `other` names. An address without a path covers every API there.
    pub(super) fn is_at(&self, other: &Self) -> bool {
        let with_own_api = Self {
            url: other.url.clone(),
            ..self.clone()
        };
        with_own_api.base() == self.base()
    }

    /// Provider and model, without the address: `gemini:gemini-3.5-flash-lite`.
    pub fn name(&self) -> String {
        format!("{}:{}", self.provider, self.model)
    }

    /// The base URL of all calls: the named address or the provider's default, without a trailing slash. An address
    /// without a path gets the API's default path.
    pub fn base(&self) -> String {
        let Some(url) = &self.url else {
            return self.provider.default_base().to_owned();
        };
        match url.split_once("://") {
            Some((_, rest)) if !rest.contains('/') => format!("{url}{}", self.provider.path()),
            _ => url.clone(),
        }
    }

    /// Host and port of [`NamedModel::base`], for messages and metrics.
    pub fn host(&self) -> String {
        let base = self.base();
        // `scheme://host/path`
        base.split('/').nth(2).unwrap_or_default().to_owned()
    }
}

impl FromStr for ModelSpec {
    type Err = SpecError;

    fn from_str(text: &str) -> Result<Self, SpecError> {
        let text = text.trim();
        if text == "none" {
            return Ok(Self::None);
        }
        let (name, url) = match text.find(ADDRESS_MARK) {
            None => (text, None),
            Some(mark) => (&text[..mark], Some(&text[mark + 1..])),
        };
        let (provider, model) = name
            .split_once(':')
            .ok_or_else(|| SpecError::Form(safe_excerpt(name)))?;
        NamedModel::new(provider, model, url).map(Self::Named)
    }
}

impl TryFrom<String> for ModelSpec {
    type Error = SpecError;

    fn try_from(text: String) -> Result<Self, SpecError> {
        text.parse()
    }
}

impl From<ModelSpec> for String {
    fn from(spec: ModelSpec) -> Self {
        spec.to_string()
    }
}

impl fmt::Display for ModelSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::None => f.write_str("none"),
            Self::Named(named) => named.fmt(f),
        }
    }
}

impl fmt::Display for NamedModel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.provider, self.model)?;
        match &self.url {
            Some(url) => write!(f, "@{url}"),
            None => Ok(()),
        }
    }
}

fn wrong_url(problem: impl Into<String>) -> SpecError {
    SpecError::Url(problem.into())
}

fn check_model(model: &str) -> Result<(), SpecError> {
    let problem = if model.is_empty() {
        "it is empty"
    } else if model.chars().count() > MODEL_CHARS_MAX {
        "it is longer than 200 characters"
    } else if model.contains(|c: char| c.is_control() || (c.is_whitespace() && c != ' ')) {
        "it has a character that can't be printed"
    } else if model.trim() != model {
        "it begins or ends with a space"
    } else if model.contains(ADDRESS_MARK) {
        "it contains @http, which begins an address"
    } else if model == "." || model.contains("..") {
        // Dots in a path are resolved even if they are escaped.
        "it is a dot, or has two dots in a row"
    } else {
        return Ok(());
    };
    Err(SpecError::Model(safe_excerpt(model), problem))
}

/// Validates and normalizes an address, removing any trailing slash.
fn check_url(text: &str) -> Result<String, SpecError> {
    if !text.starts_with("http://") && !text.starts_with("https://") {
        return Err(wrong_url(WITHOUT_SCHEME));
    }
    if text.len() > URL_BYTES_MAX {
        return Err(wrong_url("is longer than 500 bytes"));
    }
    let url =
        Url::parse(text).map_err(|error| wrong_url(format!("is not a valid URL: {error}")))?;
    if !url.username().is_empty() || url.password().is_some() {
        return Err(wrong_url(
            "must not hold a user or password; a key comes from the environment",
        ));
    }
    if url.query().is_some() || url.fragment().is_some() {
        return Err(wrong_url("must not have a ? or # part"));
    }
    Ok(url.as_str().trim_end_matches('/').to_owned())
}

/// `text`, made safe to quote in an error. It is cut at an `@`, because an address with a password may follow.
fn safe_excerpt(text: &str) -> String {
    text.chars()
        .take_while(|c| *c != '@')
        .filter(|c| !c.is_control())
        .take(60)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn named(text: &str) -> NamedModel {
        let spec: ModelSpec = text.parse().unwrap();
        spec.named().unwrap().clone()
    }

    #[test]
    fn every_documented_form_is_read_and_written() {
        for text in [
            "none",
            "gemini:gemini-3.5-flash-lite",
            "gemini:gemini-3.5-flash-lite@http://127.0.0.1:8080",
            "openai:gpt-4o",
            "openai:meta-llama/Llama-3.1-8B@http://gpu:8000/v1",
            "ollama:llama3.2:3b",
            "ollama:llama3.2:3b@http://gpu:11434",
            "anthropic:claude-haiku-4-5@https://proxy.example/anthropic/v1",
            "openai:~openai/gpt-latest@https://openrouter.ai/api/v1",
            "openai:ft:gpt-6-luna:acme::9xq",
            "openai:qwen2.5-72b-instruct@4bit@http://127.0.0.1:1234/v1",
            "openai:SmolLM2 135M.Q8_0.gguf@http://127.0.0.1:8080/v1",
        ] {
            let spec: ModelSpec = text.parse().unwrap();

            assert_eq!(spec.to_string(), text);
        }
    }

    #[test]
    fn an_address_without_a_path_gets_the_providers_default_path() {
        assert_eq!(named("openai:m@http://h:1").base(), "http://h:1/v1");
        assert_eq!(named("openai:m@http://h:1/").base(), "http://h:1/v1");
        assert_eq!(named("openai:m@http://h:1/x/").base(), "http://h:1/x");
        assert_eq!(named("gemini:m@http://h:1").base(), "http://h:1/v1beta");
        assert_eq!(named("ollama:m@http://h:1").base(), "http://h:1");
        assert_eq!(named("openai:m@http://h:1/v1").host(), "h:1");
        assert_eq!(named("openai:m").host(), "api.openai.com");
    }

    #[test]
    fn a_name_never_changes_the_address() {
        let spec = named("openai:m@4bit@http://h:1/x@http/");
        assert_eq!(
            (spec.model(), &*spec.base()),
            ("m@4bit", "http://h:1/x@http")
        );

        let path = named("gemini:a/b:c?d#e %2e\\f-1.0")
            .model_in_path()
            .to_string();
        assert_eq!(path, "a%2Fb%3Ac%3Fd%23e%20%252e%5Cf-1.0");
        assert!(NamedModel::new("openai", "m@http://other", Some("http://h")).is_err());
    }

    #[test]
    fn an_invalid_spec_is_refused_with_a_reason() {
        for (text, reason) in [
            ("", "names no model"),
            ("gpt-4o", "names no model"),
            ("mistral:large", "no provider 'mistral'"),
            ("openai:", "empty"),
            ("openai:a\nb", "can't be printed"),
            ("openai:a @http://h", "ends with a space"),
            ("gemini:../v1/files", "two dots"),
            ("gemini:.", "is a dot"),
            ("openai:..", "two dots"),
            ("openai:gpt@localhost:8000", "must begin with http"),
            ("openai:gpt@ftp://h", "must begin with http"),
            ("openai:gpt@http://", "is not a valid URL"),
            ("openai:gpt@http://h/?key=1", "? or #"),
        ] {
            let error = text.parse::<ModelSpec>().unwrap_err().to_string();

            assert!(error.contains(reason), "{text}: {error}");
        }
    }

    #[test]
    fn a_key_in_an_address_is_refused_and_not_repeated() {
        let error = "openai:gpt@http://user:sk-secret@h/v1"
            .parse::<ModelSpec>()
            .unwrap_err();

        assert!(!format!("{error} {error:?}").contains("sk-secret"));
        assert!(error.to_string().contains("environment"));
    }
}
