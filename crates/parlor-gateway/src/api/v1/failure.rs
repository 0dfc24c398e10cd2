//! Converts completion failures to problems.

use crate::problem::Problem;
use axum::http::{HeaderValue, StatusCode, header};
use parlor_ports::PortError;
use parlor_ports::completion::CompletionError;

/// Converts a completion error to a problem. The provider's message is logged, not shown to the caller.
pub(super) fn failed(error: CompletionError) -> Problem {
    let retry_after = error.retry_after();
    let problem = match &error {
        CompletionError::UnknownCharacter(..) => {
            Problem::not_found("model_not_found", error.to_string()).with("param", "model")
        }
        CompletionError::Busy => {
            let status = StatusCode::TOO_MANY_REQUESTS;
            Problem::new(status, "rate_limit_exceeded", error.to_string())
        }
        CompletionError::NoWords { character, cause } => no_words(character.as_str(), cause),
        CompletionError::Port(cause) => return cause.clone().into(),
    };
    match retry_after {
        Some(wait) => {
            let seconds = wait.as_secs().max(1);
            problem.with_header(header::RETRY_AFTER, HeaderValue::from(seconds))
        }
        None => problem,
    }
}

fn no_words(character: &str, cause: &PortError) -> Problem {
    tracing::warn!(character, error = %cause, "no words found for a request");
    if cause.is_retryable() {
        let detail = format!("'{character}' finds no words just now: try again in a moment");
        Problem::new(StatusCode::SERVICE_UNAVAILABLE, "no_words_yet", detail)
    } else {
        let detail = format!("'{character}' finds no words; the server's log says why");
        Problem::new(StatusCode::INTERNAL_SERVER_ERROR, "no_words", detail)
    }
}
