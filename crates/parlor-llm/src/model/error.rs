//! Why a call to a language model failed.

use super::{ReasoningBudget, SentSettings};
use chrono::{DateTime, Utc};
use parlor_model::TokenCount;
use parlor_model::text::words::ends_sentence;
use parlor_ports::PortError;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::time::Duration;

/// Maximum length of a [`ModelError`]'s message, in characters.
pub const MESSAGE_CHARS_MAX: usize = 300;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ModelFault {
    /// The provider rejects the key, or requires one.
    BadKey,
    /// The provider has no such model, or not for this key.
    UnknownModel,
    /// Too many requests, or the provider's quota is used up.
    RateLimited,
    /// The provider is overloaded or failed.
    ServerError,
    /// The reply did not complete in time.
    Timeout,
    /// No connection, or it broke.
    Unreachable,
    /// A content filter withheld the reply.
    Refused,
    /// A reply that can't be read, or an empty one.
    Garbage,
    /// Too many calls failed; none is made for a while.
    BreakerOpen,
    /// The request is longer than the model can read.
    TooLong,
    /// The provider rejects the request as invalid.
    BadRequest,
    /// A budget is spent: the world's, a person's, or the credit at the provider.
    BudgetSpent,
}

impl ModelFault {
    /// Every kind, for tables and metrics.
    pub const ALL: [Self; 12] = [
        Self::BadKey,
        Self::UnknownModel,
        Self::RateLimited,
        Self::ServerError,
        Self::Timeout,
        Self::Unreachable,
        Self::Refused,
        Self::Garbage,
        Self::BreakerOpen,
        Self::TooLong,
        Self::BadRequest,
        Self::BudgetSpent,
    ];

    /// The kind as one word, for metrics, logs and tables.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::BadKey => "bad_key",
            Self::UnknownModel => "unknown_model",
            Self::RateLimited => "rate_limited",
            Self::ServerError => "server_error",
            Self::Timeout => "timeout",
            Self::Unreachable => "unreachable",
            Self::Refused => "refused",
            Self::Garbage => "garbage",
            Self::BreakerOpen => "breaker_open",
            Self::TooLong => "too_long",
            Self::BadRequest => "bad_request",
            Self::BudgetSpent => "budget_spent",
        }
    }

    /// True when the same call may succeed later.
    pub const fn is_retryable(self) -> bool {
        matches!(
            self,
            Self::RateLimited
                | Self::ServerError
                | Self::Timeout
                | Self::Unreachable
                | Self::Garbage
                | Self::BreakerOpen
                | Self::BudgetSpent
        )
    }
}

impl fmt::Display for ModelFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// Why a call failed. The message is one line of at most [`MESSAGE_CHARS_MAX`] characters, and contains no keys and
/// no request or reply text.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct ModelError {
    pub kind: ModelFault,
    /// What happened where, and how to fix it.
    pub message: String,
    /// How long the other side asks to wait, if it does.
    pub retry_after: Option<Duration>,
    /// Set if a daily quota at the provider is used up.
    pub quota_returns_at: Option<Box<DateTime<Utc>>>,
    /// How many requests were made before giving up.
    pub requests: u32,
    /// The tokens of all attempts.
    pub spent: TokenCount,
    /// The provider's own error message, without keys or people's text. For the operator only.
    pub provider_said: Option<String>,
    /// The spent budget is the payer's own, so other people can still make calls.
    pub is_payers_budget: bool,
    /// Set if the connection itself failed in a way that decides whether waiting can help.
    pub connection: Option<ConnectionFault>,
    /// If a client's request was too long, the sizes that may fit.
    pub fitting: Option<Box<FittingSize>>,
    /// The settings of the last request, if one went to a provider.
    pub sent: Option<Box<SentSettings>>,
    /// Set if the model ran out of tokens before it said anything, and a second try with this reasoning budget may succeed.
    pub next_reasoning_budget: Option<Box<ReasoningBudget>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConnectionFault {
    /// No connection to the provider could be opened.
    Unopened,
    /// It ended without an error, but in the middle of the reply.
    ClosedEarly,
}

/// Limits for one call, in tokens.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FittingSize {
    pub prompt: u32,
    pub reply: u32,
}

impl ModelError {
    /// Creates an error with a one-line message: control characters become spaces, and long text is cut.
    pub fn new(kind: ModelFault, message: impl fmt::Display) -> Self {
        Self {
            kind,
            message: one_line(&message.to_string()),
            retry_after: None,
            quota_returns_at: None,
            requests: 0,
            spent: TokenCount::default(),
            provider_said: None,
            is_payers_budget: false,
            connection: None,
            fitting: None,
            sent: None,
            next_reasoning_budget: None,
        }
    }

    #[must_use]
    pub fn with_retry_after(mut self, wait: Option<Duration>) -> Self {
        self.retry_after = wait;
        self
    }

    /// Appends the provider's own message to a `description` of this error. For the operator only.
    pub fn with_providers_words(&self, description: impl fmt::Display) -> String {
        match &self.provider_said {
            Some(message) => format!(
                "{} It says: {message}",
                as_sentence(&description.to_string())
            ),
            None => description.to_string(),
        }
    }

    /// What happened, and what the provider says about it. For the operator only.
    pub fn without_advice(&self) -> String {
        // A message has the form "what happened; advice".
        let problem = self.message.split("; ").next().unwrap_or_default();
        self.with_providers_words(problem)
    }

    /// What happened, what the provider says about it, and then Parlor's advice. For the operator only.
    pub fn explained(&self) -> String {
        match self.message.split_once("; ") {
            Some((_, advice)) if self.provider_said.is_some() => {
                format!(
                    "{} What may help: {advice}",
                    as_sentence(&self.without_advice())
                )
            }
            _ => self.with_providers_words(self),
        }
    }

    pub fn is_retryable(&self) -> bool {
        self.kind.is_retryable()
    }
}

impl From<ModelError> for PortError {
    fn from(error: ModelError) -> Self {
        if error.is_retryable() {
            Self::retryable("language model", error)
        } else {
            Self::terminal("language model", error)
        }
    }
}

fn as_sentence(text: &str) -> String {
    let stop = if text.ends_with(ends_sentence) {
        ""
    } else {
        "."
    };
    format!("{text}{stop}")
}

/// Collapses control characters and runs of whitespace into single spaces, and truncates at [`MESSAGE_CHARS_MAX`]
/// characters.
fn one_line(text: &str) -> String {
    let words: Vec<_> = text
        .split(|c: char| c.is_control() || c.is_whitespace())
        .filter(|word| !word.is_empty())
        .collect();
    let line = words.join(" ");
    let mut excess = line.char_indices().skip(MESSAGE_CHARS_MAX - 1);
    match excess.find(|(_, c)| *c != ' ') {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_providers_words_follow_one_mark_of_punctuation() {
        let mut error = ModelError::new(ModelFault::BadRequest, "refused");
        error.provider_said = Some("No.".to_owned());

        assert_eq!(error.with_providers_words("Why?"), "Why? It says: No.");
        assert_eq!(error.with_providers_words("So"), "So. It says: No.");
    }

    #[test]
    fn the_providers_words_come_before_the_advice() {
        let mut error = ModelError::new(ModelFault::RateLimited, "it answered 429; ask less often");
        assert_eq!(error.explained(), error.message);

        error.provider_said = Some("Slow down".to_owned());
        assert_eq!(
            error.explained(),
            "it answered 429. It says: Slow down. What may help: ask less often"
        );
    }

    #[test]
    fn a_message_is_one_line_and_bounded() {
        let error = ModelError::new(
            ModelFault::Garbage,
            format!("first\n\tsecond\r\n{}", "é".repeat(1_000)),
        );

        assert!(error.message.starts_with("first second é"));
        assert!(error.message.chars().count() <= MESSAGE_CHARS_MAX);
        assert!(!error.message.contains(char::is_control));
    }

    #[test]
    fn a_port_error_is_retryable_if_the_fault_is() {
        for kind in ModelFault::ALL {
            let port = PortError::from(ModelError::new(kind, "x"));

            assert_eq!(port.is_retryable(), kind.is_retryable(), "{kind}");
        }
    }
}
