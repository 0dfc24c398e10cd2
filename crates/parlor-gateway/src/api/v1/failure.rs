//! Converts completion failures to problems.

use crate::problem::Problem;
use axum::http::{HeaderValue, StatusCode, header};
use parlor_ports::PortError;
use parlor_ports::completion::CompletionError;

/// Converts a completion error to a problem. The provider's message is logged, not shown to the caller.
pub(super) fn failed(error: CompletionError) -> Problem {
    let detail = error.to_string();
    match error {
        CompletionError::UnknownCharacter(..) => {
            Problem::not_found("model_not_found", detail).with("param", "model")
        }
        CompletionError::Busy => {
            Problem::new(StatusCode::TOO_MANY_REQUESTS, "rate_limit_exceeded", detail)
                .with_header(header::RETRY_AFTER, HeaderValue::from(1))
        }
        CompletionError::NoModel(_) => Problem::malformed("invalid_value", detail),
        CompletionError::NoWords { character, cause } => no_words(character.as_str(), &cause),
        CompletionError::Port(cause) => cause.into(),
    }
}

fn no_words(character: &str, cause: &PortError) -> Problem {
    tracing::warn!(character, error = %cause, "no words found for a request");
    if !cause.is_retryable() {
        let detail = format!("'{character}' finds no words; the server's log says why");
        return Problem::new(StatusCode::INTERNAL_SERVER_ERROR, "no_words", detail);
    }
    let seconds = cause.retry_after().unwrap_or_default().as_secs().max(1);
    let detail = format!("'{character}' finds no words just now: try again in a moment");
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "no_words_yet", detail)
        .with_header(header::RETRY_AFTER, HeaderValue::from(seconds))
}
