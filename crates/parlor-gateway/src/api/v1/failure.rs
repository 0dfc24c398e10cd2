//! Converts completion failures to problems.

use super::form::FormFields;
use crate::problem::Problem;
use axum::http::{HeaderName, HeaderValue, StatusCode, header};
use parlor_model::AnswerState;
use parlor_model::generation::client::ReplyForm;
use parlor_ports::PortError;
use parlor_ports::error::ModelObjection;
use parlor_services::completion::CompletionError;

const SHOULD_RETRY: HeaderName = HeaderName::from_static("x-should-retry");

/// Converts a completion error to a problem. The provider's message is logged, not shown to the caller.
pub(super) fn completion_problem(
    error: CompletionError,
    character: &str,
    form: &ReplyForm,
    fields: FormFields,
) -> Problem {
    let detail = error.to_string();
    match error {
        CompletionError::UnknownCharacter(..) => {
            Problem::not_found("model_not_found", detail).with("param", "model")
        }
        CompletionError::TooLong => too_long(character, fields),
        CompletionError::Busy => {
            Problem::new(StatusCode::TOO_MANY_REQUESTS, "rate_limit_exceeded", detail)
                .with_header(header::RETRY_AFTER, HeaderValue::from(1))
        }
        CompletionError::NoModel(_) => {
            let param = if form.must_call_tool() {
                "tool_choice"
            } else {
                fields.format
            };
            let detail = format!(
                "{detail}, so it can neither call tools nor write JSON: leave '{param}' out, or \
                 start the server with --llm"
            );
            Problem::malformed("unsupported_parameter", detail).with("param", param)
        }
        CompletionError::NoWords { cause, .. } => {
            tracing::warn!(character, error = %cause, "no words found for a request");
            match cause.objection() {
                Some(ModelObjection::TooLong) => too_long(character, fields),
                Some(ModelObjection::Form) => form_refused(character, form, fields),
                // Parlor has retried already, and the official clients would triple its paid attempts.
                _ => no_words(character, &cause)
                    .with_header(SHOULD_RETRY, HeaderValue::from_static("false")),
            }
        }
        CompletionError::Port(cause) => cause.into(),
    }
}

fn too_long(character: &str, fields: FormFields) -> Problem {
    let detail = format!(
        "this request exceeds the maximum context length of '{character}': shorten the system \
         messages, the tools or the latest message, or raise the server's llm_context_tokens_max or its world's \
         [llm] context_tokens_max"
    );
    Problem::malformed("context_length_exceeded", detail).with("param", fields.messages)
}

fn form_refused(character: &str, form: &ReplyForm, fields: FormFields) -> Problem {
    let (param, field_names) = match (&form.json, form.tools.is_empty()) {
        (None, _) => ("tools", "'tools'".to_owned()),
        (Some(_), true) => (fields.format, format!("'{}'", fields.format)),
        (Some(_), false) => ("tools", format!("'tools' or '{}'", fields.format)),
    };
    let missed_call = if form.must_call_tool() {
        "did not make the required call, or "
    } else {
        ""
    };
    let detail = format!(
        "the language model of '{character}' {missed_call}does not support {field_names} as sent: change the \
         request, or use another model; the server's log says more"
    );
    Problem::malformed("unsupported_parameter", detail).with("param", param)
}

/// The problem for a model's failure: 503 with a remedy and `Retry-After` if trying again may help, and otherwise 500.
fn no_words(character: &str, cause: &PortError) -> Problem {
    if !cause.is_retryable() {
        let detail = format!("'{character}' finds no words; the server's log says why");
        return Problem::new(StatusCode::INTERNAL_SERVER_ERROR, "no_words", detail);
    }
    let seconds = cause.retry_after().unwrap_or_default().as_secs().max(1);
    let remedy = match cause.state() {
        AnswerState::OutOfBudget => "the budget for its model is spent until midnight UTC",
        AnswerState::TooSlow => "its model is too slow; raise the server's llm_timeout",
        AnswerState::BadKey => {
            "the key for its model is wrong or missing; give the server one that the provider accepts"
        }
        AnswerState::UnknownModel => {
            "the provider doesn't know its model; give the server another one"
        }
        AnswerState::NoCredit => {
            "the account at its model's provider has no credit or quota left; add some"
        }
        AnswerState::QuotaSpentUntil(at) => &format!(
            "the daily quota at its model's provider is used up; try again at {}",
            at.format("%H:%M UTC")
        ),
        AnswerState::RateLimited => {
            "its model's provider limits the rate of requests; try again in a moment"
        }
        _ => "its model has failed, and the server's log says why; try again in a moment",
    };
    let detail = format!("'{character}' finds no words just now: {remedy}");
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "no_words_yet", detail)
        .with_header(header::RETRY_AFTER, HeaderValue::from(seconds))
}
