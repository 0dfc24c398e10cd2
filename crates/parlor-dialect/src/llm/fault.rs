//! Maps the client library's errors to a [`ModelError`].
//!
//! Response bodies are read only for the fields that providers document (`code`, `type`, `status`, `reason`). Text
//! that people wrote never appears in an error.

use std::error::Error as _;
use std::io;

use chrono::{DateTime, Utc};
use genai::webc;
use reqwest::StatusCode;
use reqwest::header::HeaderMap;
use serde_json::Value;

use super::keys::ProviderKey;
use super::model::{ModelError, ModelFault};
use super::provider_error::{ProviderError, complaint, retry_after};

// The endings of messages that more than one place gives.
pub(super) const UNREADABLE: &str = "sent a reply that can't be read";
pub(super) const NOT_JSON: &str = "sent something other than JSON; is it the right address?";
pub(super) const TOO_SLOW: &str = "did not answer in time";
pub(super) const FELL_SILENT: &str = "stopped sending half-way through its reply";
pub(super) const FILTERED: &str = "withheld its reply (content filter)";

/// A failure, and what it reveals about the model.
pub(super) struct RequestFailure {
    pub(super) error: ModelError,
    pub(super) clue: Option<Clue>,
}

pub(super) enum Clue {
    /// What the provider says is wrong with the request.
    Complaint(String),
    /// The tokens ran out before anything was said.
    RanOut,
    /// A streamed response had no events.
    NoEvents,
}

impl From<ModelError> for RequestFailure {
    fn from(error: ModelError) -> Self {
        Self { error, clue: None }
    }
}

/// Which model an error is about, and when it happened.
pub(super) struct ErrorContext<'a> {
    /// Provider and model.
    pub(super) name: &'a str,
    /// Host and port.
    pub(super) host: &'a str,
    /// The key that was sent, so that it can be kept out of errors.
    pub(super) key: Option<&'a ProviderKey>,
    /// The current time, for a `Retry-After` that holds a date.
    pub(super) now: DateTime<Utc>,
}

impl ErrorContext<'_> {
    /// An error of `kind`: `NAME at HOST WHAT`.
    pub(super) fn error(&self, kind: ModelFault, what: &str) -> ModelError {
        ModelError::new(kind, format!("{} at {} {what}", self.name, self.host))
    }

    pub(super) fn fault(&self, error: &genai::Error) -> RequestFailure {
        let error = match error {
            genai::Error::HttpError {
                status,
                body,
                headers,
                ..
            } => return self.rejection(*status, body, headers),
            genai::Error::WebModelCall { webc_error, .. }
            | genai::Error::WebAdapterCall { webc_error, .. } => return self.web(webc_error),
            genai::Error::WebStream { error, .. } => match error.downcast_ref::<genai::Error>() {
                Some(inner) => return self.fault(inner),
                None => self.stream(error.as_ref()),
            },
            genai::Error::ChatResponse { body, .. } => self.refusal_or(body),
            genai::Error::ChatResponseGeneration { response_body, .. } => {
                self.refusal_or(response_body)
            }
            genai::Error::StreamParse { .. }
            | genai::Error::InvalidJsonResponseElement { .. }
            | genai::Error::NoChatResponse { .. }
            | genai::Error::JsonValueExt(_)
            | genai::Error::SerdeJson(_) => self.error(ModelFault::Garbage, UNREADABLE),
            _ => self.error(ModelFault::BadRequest, "does not support this request"),
        };
        error.into()
    }

    fn web(&self, error: &webc::Error) -> RequestFailure {
        let error = match error {
            webc::Error::ResponseFailedStatus {
                status,
                body,
                headers,
            } => return self.rejection(*status, body, headers),
            webc::Error::Reqwest(error) => self.connection(error),
            webc::Error::ResponseFailedNotJson { .. } => self.error(ModelFault::Garbage, NOT_JSON),
            webc::Error::ResponseFailedInvalidJson { .. } | webc::Error::JsonValueExt(_) => {
                self.error(ModelFault::Garbage, "sent broken JSON")
            }
        };
        error.into()
    }

    fn stream(&self, error: &(dyn std::error::Error + Send + Sync + 'static)) -> ModelError {
        if let Some(error) = error.downcast_ref::<reqwest::Error>() {
            return self.connection(error);
        }
        if error.is::<webc::StreamTimeout>() {
            return self.error(ModelFault::Timeout, FELL_SILENT);
        }
        self.error(ModelFault::Garbage, UNREADABLE)
    }

    pub(super) fn connection(&self, error: &reqwest::Error) -> ModelError {
        if error.is_timeout() {
            return self.error(ModelFault::Timeout, TOO_SLOW);
        }
        let cause = system_error(error).map_or("the connection broke", |kind| match kind {
            io::ErrorKind::ConnectionRefused => "nothing is listening there",
            io::ErrorKind::ConnectionReset | io::ErrorKind::ConnectionAborted => {
                "the connection was cut"
            }
            io::ErrorKind::UnexpectedEof => "the reply ended early",
            io::ErrorKind::InvalidData => "TLS failed; is it the right address and scheme?",
            _ => "there is no connection",
        });
        let what = format!("can't be reached: {cause}");
        self.error(ModelFault::Unreachable, &what)
    }

    /// An HTTP error status, with the provider's complaint if it rejected the request as invalid.
    pub(super) fn rejection(
        &self,
        status: StatusCode,
        body: &str,
        headers: &HeaderMap,
    ) -> RequestFailure {
        let error = self.status(status, body, headers);
        let is_invalid =
            matches!(status.as_u16(), 400 | 422) && error.kind == ModelFault::BadRequest;
        let clue = is_invalid.then(|| Clue::Complaint(complaint(body)));
        RequestFailure { error, clue }
    }

    fn status(&self, status: StatusCode, body: &str, headers: &HeaderMap) -> ModelError {
        let reported = ProviderError::read(body);
        let kind = kind_of(status, &reported);
        let is_safe = |word: &&String| !self.key.is_some_and(|key| key.is_in(word));
        let word = reported.words.iter().find(is_safe);
        let word = word.map(|word| format!(" ({word})")).unwrap_or_default();
        let what = format!("answered {}{word}; {}", status.as_u16(), advice(kind));
        let wait = retry_after(headers, self.now).or(reported.retry_delay);
        self.error(kind, &what).with_retry_after(wait)
    }

    /// Converts a successful response whose body holds an error: a content filter's or the provider's own.
    pub(super) fn refusal_or(&self, body: &Value) -> ModelError {
        if is_refusal(body) {
            return self.error(ModelFault::Refused, FILTERED);
        }
        let reported = ProviderError::of(body);
        let kind = reported.kind().unwrap_or(ModelFault::Garbage);
        self.error(kind, "sent an error in place of a reply")
            .with_retry_after(reported.retry_delay)
    }
}

/// True when a reply says that a filter withheld it.
pub(super) fn is_refusal(body: &Value) -> bool {
    let blocked = body.pointer("/promptFeedback/blockReason");
    let refused = body.pointer("/choices/0/message/refusal");
    blocked.or(refused).is_some_and(Value::is_string)
}

/// Classifies an HTTP error status. The provider's error body refines a 4xx.
fn kind_of(status: StatusCode, reported: &ProviderError) -> ModelFault {
    match status.as_u16() {
        402 => ModelFault::BudgetSpent,
        400 | 429 if reported.kind() == Some(ModelFault::BudgetSpent) => ModelFault::BudgetSpent,
        300..=399 => ModelFault::BadRequest,
        401 | 403 => ModelFault::BadKey,
        404 => ModelFault::UnknownModel,
        408 => ModelFault::Timeout,
        413 => ModelFault::TooLong,
        429 => ModelFault::RateLimited,
        500..=599 => match reported.kind() {
            Some(ModelFault::TooLong) => ModelFault::TooLong,
            _ => ModelFault::ServerError,
        },
        _ => reported.kind().unwrap_or(ModelFault::BadRequest),
    }
}

/// The remedy to suggest for an HTTP error status.
fn advice(kind: ModelFault) -> &'static str {
    match kind {
        ModelFault::BadKey => "set a key that it accepts",
        ModelFault::UnknownModel => "name a model that it has",
        ModelFault::RateLimited => "ask less often, or raise the quota",
        ModelFault::BudgetSpent => "the credit there is used up: add more",
        ModelFault::TooLong => "give it less context",
        ModelFault::Refused => "its content filter withheld the reply",
        ModelFault::BadRequest => "it does not accept such a request; is it the right address?",
        _ => "try again later",
    }
}

/// The innermost I/O error behind a connection error.
fn system_error(error: &reqwest::Error) -> Option<io::ErrorKind> {
    let causes = std::iter::successors(error.source(), |&cause| cause.source());
    let innermost = causes
        .filter_map(|cause| cause.downcast_ref::<io::Error>())
        .last();
    innermost.map(io::Error::kind)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn asked() -> ErrorContext<'static> {
        ErrorContext {
            name: "openai:m",
            host: "h:1",
            key: None,
            now: DateTime::UNIX_EPOCH,
        }
    }

    fn status(code: u16, body: &Value) -> ModelError {
        let status = StatusCode::from_u16(code).unwrap();
        asked().status(status, &body.to_string(), &HeaderMap::new())
    }

    #[test]
    fn documented_errors_are_told_apart() {
        for (code, body, kind) in [
            (
                400,
                json!({"error": {"code": 400, "status": "INVALID_ARGUMENT", "details":
                [{"reason": "API_KEY_INVALID"}]}}),
                ModelFault::BadKey,
            ),
            (
                401,
                json!({"error": {"code": "invalid_api_key"}}),
                ModelFault::BadKey,
            ),
            (
                400,
                json!({"error": {"code": "context_length_exceeded"}}),
                ModelFault::TooLong,
            ),
            (
                400,
                json!({"type": "error", "error": {"type": "invalid_request_error",
                "message": "prompt is too long: 9 tokens"}}),
                ModelFault::TooLong,
            ),
            (
                404,
                json!({"error": "model 'x' not found"}),
                ModelFault::UnknownModel,
            ),
            (
                429,
                json!({"error": {"type": "rate_limit_error"}}),
                ModelFault::RateLimited,
            ),
            (
                529,
                json!({"error": {"type": "overloaded_error"}}),
                ModelFault::ServerError,
            ),
            (
                400,
                json!({"error": {"code": "content_filter"}}),
                ModelFault::Refused,
            ),
            (302, json!(null), ModelFault::BadRequest),
            (400, json!("nonsense"), ModelFault::BadRequest),
        ] {
            assert_eq!(status(code, &body).kind, kind, "{code} {body}");
        }
    }

    #[test]
    fn an_error_repeats_a_code_and_never_a_message_or_the_key() {
        let key = ProviderKey::new("sk_secret").unwrap();
        let asked = ErrorContext {
            key: Some(&key),
            ..asked()
        };
        let body = json!({"error": {"message": "no key sk_secret", "type": "sk_secret",
            "code": "invalid_api_key"}});

        let error = asked.status(
            StatusCode::UNAUTHORIZED,
            &body.to_string(),
            &HeaderMap::new(),
        );

        assert_eq!(
            error.message,
            "openai:m at h:1 answered 401 (invalid_api_key); set a key that it accepts"
        );
    }
}
