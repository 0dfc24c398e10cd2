//! Converts a failed request to a [`ModelError`] and, where possible, a clue about what the model supports.
//!
//! An error's message contains only the provider's status and code. The provider's own text is kept separately, for the
//! operator.

mod daily_quota;
mod echoes;
mod meaning;
mod provider_error;

use std::error::Error;
use std::io;

use chrono::{DateTime, Utc};
use genai::webc;
use parlor_model::process::container;
use reqwest::StatusCode;
use reqwest::header::HeaderMap;
use serde_json::Value;

use super::keys::ProviderKey;
use super::model::{ConnectionFault, ModelError, ModelFault, ModelRequest};
use super::prompt_size::StatedSize;
use provider_error::{ProviderError, retry_after};

// Message endings that are used in more than one place.
pub(super) const UNREADABLE: &str = "sent a reply that can't be read";
pub(super) const NOT_JSON: &str = "sent something other than JSON; is it the right address?";
pub(super) const TOO_SLOW: &str =
    "did not answer in time; raise llm_timeout, or use a quicker model";
pub(super) const FELL_SILENT: &str = "stopped sending half-way through its reply";

/// A failure, and what it reveals about the model.
pub(super) struct RequestFailure {
    /// Boxed, because it is returned through many functions.
    pub(super) error: Box<ModelError>,
    pub(super) clue: Option<Clue>,
    /// The model has probably read the prompt, so the request is billed. A rejected request is not.
    pub(super) is_processed: bool,
}

/// What a failure reveals about the model. The client uses it to adapt the next attempt.
pub(super) enum Clue {
    /// What the provider says is wrong with the request.
    Complaint(String),
    NoSystemRole,
    /// The model accepts tools only if it is told not to reason.
    ToolsOrReasoning,
    TooLong(Option<StatedSize>),
    OutOfMemory,
    /// The time ran out while reasoning was arriving.
    StillReasoning,
    /// The tokens ran out before anything was said, or the provider reports that they ran out as an error.
    RanOut,
    /// The response to a streaming request can't be read as a stream.
    CannotStream,
}

impl RequestFailure {
    pub(super) fn processed(error: ModelError) -> Self {
        Self {
            is_processed: true,
            ..error.into()
        }
    }

    pub(super) fn with_clue(mut self, clue: Clue) -> Self {
        self.clue = Some(clue);
        self
    }
}

impl From<ModelError> for RequestFailure {
    fn from(error: ModelError) -> Self {
        Self {
            error: Box::new(error),
            clue: None,
            is_processed: false,
        }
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
    /// The request, so that its text can be kept out of errors too.
    pub(super) request: Option<&'a ModelRequest>,
    /// The current time, for a `Retry-After` that holds a date.
    pub(super) now: DateTime<Utc>,
}

impl ErrorContext<'_> {
    /// An error whose message is the model's name and host, followed by `problem`.
    pub(super) fn error(&self, kind: ModelFault, problem: &str) -> ModelError {
        ModelError::new(kind, format!("{} at {} {problem}", self.name, self.host))
    }

    /// Classifies an error of the client library.
    pub(super) fn classify(&self, error: &genai::Error) -> RequestFailure {
        match error {
            genai::Error::HttpError {
                status,
                body,
                headers,
                ..
            } => self.rejection(*status, body, headers),
            genai::Error::WebModelCall { webc_error, .. }
            | genai::Error::WebAdapterCall { webc_error, .. } => {
                self.classify_web_error(webc_error)
            }
            genai::Error::WebStream { error, .. } => self.classify_stream_error(error.as_ref()),
            // The client library can't read events that contain an empty `error` field.
            genai::Error::ChatResponse { body, .. } if body.is_null() || body == "" => {
                self.garbage(UNREADABLE).with_clue(Clue::CannotStream)
            }
            genai::Error::ChatResponse { body, .. } => self.in_place_of_reply(body),
            genai::Error::ChatResponseGeneration { .. }
            | genai::Error::StreamParse { .. }
            | genai::Error::InvalidJsonResponseElement { .. }
            | genai::Error::NoChatResponse { .. }
            | genai::Error::JsonValueExt(_)
            | genai::Error::SerdeJson(_) => self.garbage(UNREADABLE),
            _ => self
                .error(ModelFault::BadRequest, "does not support this request")
                .into(),
        }
    }

    fn garbage(&self, problem: &str) -> RequestFailure {
        RequestFailure::processed(self.error(ModelFault::Garbage, problem))
    }

    pub(super) fn closed_early(&self, problem: &str) -> RequestFailure {
        let mut failure = self.garbage(problem);
        failure.error.connection = Some(ConnectionFault::ClosedEarly);
        failure
    }

    fn classify_web_error(&self, error: &webc::Error) -> RequestFailure {
        match error {
            webc::Error::ResponseFailedStatus {
                status,
                body,
                headers,
            } => self.rejection(*status, body, headers),
            webc::Error::Reqwest(error) => self.connection_failure(error),
            webc::Error::ResponseFailedNotJson { .. } => {
                self.error(ModelFault::Garbage, NOT_JSON).into()
            }
            webc::Error::ResponseFailedInvalidJson { .. } | webc::Error::JsonValueExt(_) => {
                self.closed_early("sent broken JSON")
            }
        }
    }

    fn classify_stream_error(&self, error: &(dyn Error + Send + Sync + 'static)) -> RequestFailure {
        if let Some(error) = error.downcast_ref::<genai::Error>() {
            return self.classify(error);
        }
        match error.downcast_ref::<reqwest::Error>() {
            Some(error) => self.connection_failure(error),
            None => self.garbage(UNREADABLE),
        }
    }

    pub(super) fn connection_failure(&self, error: &reqwest::Error) -> RequestFailure {
        let failure = if error.is_timeout() && !error.is_connect() {
            self.error(ModelFault::Timeout, TOO_SLOW)
        } else {
            let mut problem = format!("can't be reached: {}", cause_of(error));
            if error.is_connect()
                && let Some(advice) = container::connection_advice(self.host)
            {
                problem = format!("{problem}; {advice}");
            }
            ModelError {
                connection: error.is_connect().then_some(ConnectionFault::Unopened),
                ..self.error(ModelFault::Unreachable, &problem)
            }
        };
        RequestFailure {
            // These errors occur while the response is being read, so the provider has received the request.
            is_processed: error.is_body() || error.is_decode(),
            ..failure.into()
        }
    }

    /// An HTTP error status.
    pub(super) fn rejection(
        &self,
        status: StatusCode,
        body: &str,
        headers: &HeaderMap,
    ) -> RequestFailure {
        let mut reported = ProviderError::parse(body);
        reported.status = Some(status.as_u16());
        reported.retry_delay = retry_after(headers, self.now).or(reported.retry_delay);
        self.reported_failure(&reported, &format!("answered {}", status.as_u16()))
    }

    /// Handles an error in the body of a response that had a success status.
    pub(super) fn in_place_of_reply(&self, error: &Value) -> RequestFailure {
        let reported = ProviderError::of(error);
        let status = reported.status.map(|status| format!(" {status}"));
        let problem = format!(
            "sent an error{} in place of a reply",
            status.unwrap_or_default()
        );
        self.reported_failure(&reported, &problem)
    }

    /// The most specific remedy for a reported error. It is empty if the provider's own message says enough.
    fn advice_for(
        &self,
        reported: &ProviderError,
        kind: ModelFault,
        clue: Option<&Clue>,
    ) -> &'static str {
        match clue {
            Some(Clue::OutOfMemory) => "it is out of memory: free some, or name a smaller model",
            Some(Clue::TooLong(_))
                if self.request.is_some_and(|request| request.wants_embeddings) =>
            {
                "the text is too long for it to embed"
            }
            _ if reported.is_about_workspace() => {
                "the key needs the ID of a workspace that it may use: enter that in \"Connect a model\", or set \
                 ANTHROPIC_WORKSPACE_ID"
            }
            _ if kind == ModelFault::BadKey && self.key.is_none() => {
                "it was sent no key: set a key that it accepts (llm_keys gives an address its own)"
            }
            _ if kind == ModelFault::BadRequest && reported.explains_itself() => "",
            _ => advice(kind),
        }
    }

    /// Builds the failure for an error that the provider has reported: its kind, its clue, and a message with a remedy.
    fn reported_failure(&self, reported: &ProviderError, problem: &str) -> RequestFailure {
        let (_, model) = self.name.split_once(':').unwrap_or_default();
        let kind = reported.kind_for(model);
        let clue = clue_in(reported, kind);
        // The provider's first error code is shown, unless it echoes the key.
        let code = reported
            .codes
            .iter()
            .find(|code| !self.key.is_some_and(|key| key.is_in(code)))
            .map(|code| format!(" ({code})"))
            .unwrap_or_default();

        let quota_returns_at = match kind {
            ModelFault::BudgetSpent | ModelFault::RateLimited => {
                reported.quota_returns_at(self.now)
            }
            _ => None,
        };
        let quota_advice = quota_returns_at.map(|returns_at| {
            format!(
                "its daily quota is used up: wait until {}",
                returns_at.format("%H:%M UTC")
            )
        });
        let advice = match &quota_advice {
            Some(quota_advice) => quota_advice,
            None => self.advice_for(reported, kind, clue.as_ref()),
        };

        let message = format!("{problem}{code}; {advice}");
        let mut error = self.error(kind, message.trim_end_matches("; "));
        error.retry_after = reported.retry_delay;
        error.quota_returns_at = quota_returns_at.map(Box::new);
        error.provider_said = echoes::for_operator(&reported.text, self.key, self.request);
        RequestFailure {
            clue,
            ..error.into()
        }
    }

    /// A reply that was withheld, for the `reason` that the provider names.
    pub(super) fn filtered(&self, reason: &str) -> RequestFailure {
        let mut error = self.error(ModelFault::Refused, "withheld its reply (content filter)");
        error.provider_said = echoes::for_operator(reason, self.key, self.request);
        RequestFailure::processed(error)
    }

    /// A reply that can't be used, because it ended for this `reason` of the provider's.
    pub(super) fn unfinished(&self, reason: &str) -> RequestFailure {
        let mut failure =
            self.garbage("did not finish its reply; try again, or name another model");
        failure.error.provider_said = echoes::for_operator(reason, self.key, self.request);
        failure
    }
}

fn clue_in(reported: &ProviderError, kind: ModelFault) -> Option<Clue> {
    use ModelFault::{BadRequest, ServerError, TooLong};
    match kind {
        TooLong => Some(Clue::TooLong(reported.stated_size())),
        BadRequest | ServerError if reported.has_run_out() => Some(Clue::RanOut),
        BadRequest | ServerError if reported.refuses_system_role() => Some(Clue::NoSystemRole),
        BadRequest | ServerError if reported.is_out_of_memory() => Some(Clue::OutOfMemory),
        BadRequest if reported.refuses_tools_with_reasoning() => Some(Clue::ToolsOrReasoning),
        BadRequest if matches!(reported.status, Some(400 | 422)) => {
            Some(Clue::Complaint(reported.complaint()))
        }
        ServerError if reported.blames_effort_or_schema() => {
            Some(Clue::Complaint(reported.complaint()))
        }
        _ => None,
    }
}

/// The remedy to suggest for an HTTP error status.
fn advice(kind: ModelFault) -> &'static str {
    match kind {
        ModelFault::BadKey => "set a key that it accepts",
        ModelFault::UnknownModel => "name a model that it has",
        ModelFault::RateLimited => "ask less often, or raise the quota",
        ModelFault::BudgetSpent => {
            "it has no credit or quota left: add some, or name another model"
        }
        ModelFault::TooLong => {
            "the prompt is too long for it: lower llm_context_tokens_max, or [llm] context_tokens_max"
        }
        ModelFault::Refused => "its content filter withheld the reply",
        ModelFault::BadRequest => {
            "it does not accept such a request; is it the right address, and does it know all llm_parameters?"
        }
        _ => "try again later",
    }
}

/// Why a connection failed, by the innermost I/O error.
fn cause_of(error: &reqwest::Error) -> &'static str {
    let causes: Vec<_> =
        std::iter::successors(error.source(), |&cause| direct_cause(cause)).collect();
    let tls = causes.iter().find_map(|cause| cause.downcast_ref());
    if let Some(rustls::Error::InvalidCertificate(problem)) = tls {
        return match problem {
            rustls::CertificateError::UnknownIssuer => {
                "its certificate is from an unknown authority; name that authority's file in SSL_CERT_FILE"
            }
            _ => "its certificate is not valid: expired, or for another name",
        };
    }

    let innermost = causes
        .iter()
        .rev()
        .find_map(|cause| cause.downcast_ref::<io::Error>());
    innermost.map_or("the connection broke", |error| match error.kind() {
        io::ErrorKind::ConnectionRefused => "nothing is listening there",
        io::ErrorKind::ConnectionReset | io::ErrorKind::ConnectionAborted => {
            "the connection was cut"
        }
        io::ErrorKind::UnexpectedEof => "the reply ended early",
        io::ErrorKind::InvalidData => "TLS failed; is it the right address and scheme?",
        _ => "there is no connection",
    })
}

/// The error's direct cause. `source` alone is not enough, because an I/O error's `source` skips the error that it
/// wraps.
fn direct_cause<'e>(error: &'e (dyn Error + 'static)) -> Option<&'e (dyn Error + 'static)> {
    match error
        .downcast_ref::<io::Error>()
        .and_then(io::Error::get_ref)
    {
        Some(wrapped) => Some(wrapped),
        None => error.source(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn no_cause_is_guessed_where_the_provider_explains_itself() {
        use ModelFault::{BadKey, BadRequest, UnknownModel};
        let asked = ErrorContext {
            name: "openai:oak-7b",
            host: "h:1",
            key: None,
            request: None,
            now: DateTime::UNIX_EPOCH,
        };

        for (status, said, kind, has_advice) in [
            (
                404,
                "No endpoints found matching your data policy.",
                BadRequest,
                false,
            ),
            (
                404,
                "There are no endpoints for Oak-7B.",
                UnknownModel,
                true,
            ),
            (404, "Not Found", UnknownModel, true),
            (
                404,
                "The requested model was retired in May.",
                UnknownModel,
                true,
            ),
            (
                403,
                "Your country or region is not supported.",
                BadRequest,
                false,
            ),
            (403, "This key may not use that route.", BadKey, true),
            (
                400,
                "User location is not supported for the API use.",
                BadRequest,
                false,
            ),
            (400, "Bad Request", BadRequest, true),
        ] {
            let body = json!({"error": {"message": said}}).to_string();
            let status = StatusCode::from_u16(status).unwrap();
            let error = asked.rejection(status, &body, &HeaderMap::new()).error;

            assert_eq!(
                (error.kind, error.message.contains("; ")),
                (kind, has_advice),
                "{said}"
            );
        }
    }

    #[test]
    fn an_error_quotes_the_code_but_never_the_message_or_the_key() {
        let key = ProviderKey::new("sk_secret").unwrap();
        let asked = ErrorContext {
            name: "openai:m",
            host: "h:1",
            key: Some(&key),
            request: None,
            now: DateTime::UNIX_EPOCH,
        };
        let body = json!({"error": {"message": "no key sk_secret", "type": "sk_secret",
            "code": "invalid_api_key"}});

        let RequestFailure { error, .. } = asked.rejection(
            StatusCode::UNAUTHORIZED,
            &body.to_string(),
            &HeaderMap::new(),
        );

        assert_eq!(
            error.message,
            "openai:m at h:1 answered 401 (invalid_api_key); set a key that it accepts"
        );
        assert_eq!(error.provider_said.as_deref(), Some("no key ***"));
    }
}
