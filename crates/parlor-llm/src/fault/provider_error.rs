//! Parses providers' errors: their codes, their explanation, and how long to wait.

use std::time::Duration;

use chrono::{DateTime, Utc};
use chrono_tz::Tz;
use parlor_model::process::http;
use reqwest::header::HeaderMap;
use serde_json::{Map, Value};

/// The largest error body that is parsed, in bytes. Some repeat the whole request.
const BODY_BYTES_READ: usize = 4 << 20;
/// How much of an explanation is kept, in characters.
const TEXT_CHARS_MAX: usize = 4_096;
/// How many of an error's codes are kept.
const CODES_MAX: usize = 16;
/// A shorter text, such as "404 page not found", doesn't count as an explanation.
const EXPLANATION_WORDS_MIN: usize = 5;
/// Maximum length of a provider's code that may be quoted in an error.
const CODE_CHARS_MAX: usize = 40;

/// Google's days follow Pacific time, according to its page on rate limits.
const GOOGLE_ZONE: Tz = Tz::America__Los_Angeles;
const OPENROUTER_ZONE: Tz = Tz::UTC;

/// The fields in which providers explain what is wrong. OpenRouter puts the upstream provider's error in
/// `metadata.raw`. Fields that repeat the request (`input`, `flagged_input`, `failed_generation`) are left out.
const EXPLAINING_FIELDS: [&str; 16] = [
    "error",
    "errors",
    "title",
    "loc",
    "field",
    "message",
    "msg",
    "description",
    "detail",
    "details",
    "fieldViolations",
    "violations",
    "innererror",
    "metadata",
    "reasons",
    "raw",
];
const CODE_FIELDS: [&str; 7] = [
    "reason",
    "error_code",
    "error_type",
    "limit_source",
    "code",
    "status",
    "type",
];
/// In a message from a Python server, the text after any of these repeats the request.
const ECHO_MARKS: [&str; 3] = ["'input':", "\"input\":", "input_value="];

/// The documented fields of a provider's error.
#[derive(Debug, Default)]
pub(super) struct ProviderError {
    /// Its codes, such as `rate_limit_error`, most specific first.
    pub(super) codes: Vec<String>,
    /// Its explanation, which may repeat a key or people's text.
    pub(super) text: String,
    /// The field of the request that it blames.
    field: Option<String>,
    /// The HTTP status that it names.
    pub(super) status: Option<u16>,
    /// The size of the context, which llama.cpp names in a field.
    pub(super) context: Option<u32>,
    pub(super) retry_delay: Option<Duration>,
    /// Set if Gemini or OpenRouter has named a daily quota, which lasts until midnight in this zone.
    pub(super) daily_quota_zone: Option<Tz>,
}

impl ProviderError {
    /// Parses the body of an error response. An HTML page, as a proxy may send, yields an empty error.
    pub(super) fn parse(body: &str) -> Self {
        let mut error = Self::default();
        let is_page = body.trim_start().starts_with('<');
        if body.len() <= BODY_BYTES_READ && !is_page {
            match serde_json::from_str(body) {
                Ok(body) => error.gather(&body),
                Err(_) => error.add_text(body),
            }
        }
        error
    }

    pub(super) fn of(body: &Value) -> Self {
        let mut error = Self::default();
        error.gather(body);
        error
    }

    /// What is wrong with the request: the field that the provider names, or else its explanation.
    pub(super) fn complaint(&self) -> String {
        self.field.as_ref().unwrap_or(&self.text).clone()
    }

    /// True if the error has a sentence, and not just the name of its status.
    pub(super) fn explains_itself(&self) -> bool {
        self.text.split_whitespace().count() >= EXPLANATION_WORDS_MIN
    }

    /// Collects the error's fields recursively. The JSON parser bounds the depth.
    fn gather(&mut self, value: &Value) {
        match value {
            // A gateway may quote the upstream provider's JSON as a string.
            Value::String(text) => match serde_json::from_str(text) {
                Ok(inner @ (Value::Object(_) | Value::Array(_))) => self.gather(&inner),
                _ => self.add_text(text),
            },
            Value::Array(items) => items.iter().for_each(|item| self.gather(item)),
            Value::Object(fields) => {
                EXPLAINING_FIELDS
                    .iter()
                    .filter_map(|name| fields.get(*name))
                    .for_each(|inner| self.gather(inner));
                self.add_fields(fields);
            }
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }

    fn add_text(&mut self, text: &str) {
        let echo_start = ECHO_MARKS.iter().filter_map(|mark| text.find(mark)).min();
        let text = text[..echo_start.unwrap_or(text.len())].trim();
        if self.text.len() < TEXT_CHARS_MAX && !self.text.contains(text) {
            if !self.text.is_empty() {
                self.text.push(' ');
            }
            self.text.extend(text.chars().take(TEXT_CHARS_MAX));
        }
    }

    /// Takes what one JSON object of an error says: codes, the HTTP status, the context size, a daily quota, the delay
    /// before a retry, and the field that is to blame. Each provider uses only some of these keys.
    fn add_fields(&mut self, fields: &Map<String, Value>) {
        let text = |name: &str| fields.get(name)?.as_str();
        let number = |name: &str| {
            fields
                .get(name)?
                .as_u64()
                .or_else(|| text(name)?.parse().ok())
        };

        let codes = CODE_FIELDS
            .into_iter()
            .filter_map(text)
            .filter(|code| is_identifier(code) && *code != "error");
        self.codes.extend(codes.map(str::to_owned));
        self.codes.truncate(CODES_MAX);

        self.status = ["code", "status", "status_code"]
            .into_iter()
            .filter_map(number)
            .filter_map(|status| u16::try_from(status).ok())
            .find(|status| (400..600).contains(status))
            .or(self.status);

        self.context = number("n_ctx")
            .and_then(|tokens| u32::try_from(tokens).ok())
            .filter(|tokens| *tokens > 0)
            .or(self.context);
        if text("quotaId").is_some_and(|id| id.contains("PerDay")) {
            self.daily_quota_zone = Some(GOOGLE_ZONE);
        }
        if text("limit_source").is_some_and(|source| source.ends_with("_daily"))
            || text("message").is_some_and(|message| message.contains("-per-day"))
        {
            self.daily_quota_zone = Some(OPENROUTER_ZONE);
        }
        self.retry_delay = text("retryDelay")
            .and_then(|delay| http::parse_wait_seconds(delay.strip_suffix('s')?))
            .or(self.retry_delay);

        if let Some(field) = text("param").filter(|field| !field.is_empty()) {
            self.field = Some(field.to_owned());
        }
    }
}

/// How long the provider asks to wait: `retry-after-ms`, or `Retry-After` in seconds or as a date
/// (RFC 9110, 10.2.3).
pub(super) fn retry_after(headers: &HeaderMap, now: DateTime<Utc>) -> Option<Duration> {
    if let Some(wait) =
        header_text(headers, "retry-after-ms").and_then(|ms| ms.trim().parse::<u32>().ok())
    {
        return Some(Duration::from_millis(wait.into()));
    }
    http::retry_after(header_text(headers, "retry-after")?, now)
}

fn header_text<'h>(headers: &'h HeaderMap, name: &str) -> Option<&'h str> {
    headers.get(name)?.to_str().ok()
}

fn is_identifier(word: &str) -> bool {
    !word.is_empty()
        && word.len() <= CODE_CHARS_MAX
        && word.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

#[cfg(test)]
mod tests {
    use super::*;
    use reqwest::header::HeaderValue;
    use serde_json::json;

    #[test]
    fn a_complaint_says_what_is_wrong_without_repeating_the_request() {
        let complaint = |body: &str| ProviderError::parse(body).complaint();
        let named = json!({"error": {"message": "Use 'max_completion_tokens' instead.",
            "param": "max_tokens"}});
        assert_eq!(complaint(&named.to_string()), "max_tokens");
        let listed = json!({"detail": [{"loc": ["body", "reasoning_effort"], "input": "a secret",
            "msg": "Extra inputs are not permitted"}]});
        let said = complaint(&listed.to_string());
        assert!(said.contains("reasoning_effort"), "{said}");
        assert!(!said.contains("secret"), "{said}");
        assert_eq!(complaint("no such field"), "no such field");
    }

    #[test]
    fn retry_after_is_read_in_every_form() {
        let read = |name: &'static str, value: &'static str| {
            let mut headers = HeaderMap::new();
            headers.insert(name, HeaderValue::from_static(value));
            retry_after(&headers, DateTime::UNIX_EPOCH)
        };

        assert_eq!(read("retry-after", "7"), Some(Duration::from_secs(7)));
        assert_eq!(read("retry-after", "0.5"), Some(Duration::from_millis(500)));
        assert_eq!(
            read("retry-after-ms", "250"),
            Some(Duration::from_millis(250))
        );
        let date = "Thu, 01 Jan 1970 00:00:09 GMT";
        assert_eq!(read("retry-after", date), Some(Duration::from_secs(9)));
        let past = "Wed, 31 Dec 1969 00:00:00 GMT";
        assert_eq!(read("retry-after", past), Some(Duration::ZERO));
        for nonsense in ["-1", "soon", "NaN", "inf", "1e99", ""] {
            assert_eq!(read("retry-after", nonsense), None, "{nonsense}");
        }
        let delay = json!({"error": {"details": [{"retryDelay": "17s"}]}});
        assert_eq!(
            ProviderError::of(&delay).retry_delay,
            Some(Duration::from_secs(17))
        );
    }
}
