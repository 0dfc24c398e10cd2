//! The error type of all ports, which says whether a call is worth retrying.

use parlor_model::AnswerState;
use std::fmt;
use std::time::Duration;

pub type PortResult<T> = Result<T, PortError>;

/// Why a port call failed. The only question that callers ask is whether trying again can help.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct PortError {
    is_retryable: bool,
    is_disk_full: bool,
    retry_after: Option<Duration>,
    state: Option<AnswerState>,
    objection: Option<ModelObjection>,
    message: String,
}

/// Why a language model gave no answer, in cases where the client's request is the cause.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ModelObjection {
    /// The required parts of the prompt do not fit into the context.
    TooLong,
    /// The provider rejects the tools or the format, or the model did not follow them.
    Form,
    /// A content filter withheld the reply.
    Filtered,
}

impl PortError {
    /// The other side is unavailable, busy or restarting, so the same call may succeed later. The call had no
    /// effect, or repeating it is harmless.
    pub fn retryable(context: &str, cause: impl fmt::Display) -> Self {
        Self {
            is_retryable: true,
            is_disk_full: false,
            retry_after: None,
            state: None,
            objection: None,
            message: format!("{context}: {cause}"),
        }
    }

    /// The store has no space for the call, which may succeed once somebody has made some.
    pub fn disk_full(context: &str) -> Self {
        Self {
            is_disk_full: true,
            ..Self::retryable(
                context,
                "the disk is full: free some space on it, or enlarge it",
            )
        }
    }

    pub fn is_disk_full(&self) -> bool {
        self.is_disk_full
    }

    /// The same call can never succeed.
    pub fn terminal(context: &str, cause: impl fmt::Display) -> Self {
        Self {
            is_retryable: false,
            ..Self::retryable(context, cause)
        }
    }

    /// Sets how long the other side asks the caller to wait before retrying.
    #[must_use]
    pub fn with_retry_after(self, retry_after: Option<Duration>) -> Self {
        Self {
            retry_after,
            ..self
        }
    }

    /// How long the other side asks the caller to wait before retrying; `None` if it doesn't say.
    pub fn retry_after(&self) -> Option<Duration> {
        self.retry_after
    }

    /// Sets the status shown to a person who is waiting for an answer.
    #[must_use]
    pub fn with_state(self, state: AnswerState) -> Self {
        let state = Some(state);
        Self { state, ..self }
    }

    /// The status shown to a person who is waiting for an answer.
    pub fn state(&self) -> AnswerState {
        self.state.unwrap_or(AnswerState::Unavailable)
    }

    #[must_use]
    pub fn with_objection(self, objection: Option<ModelObjection>) -> Self {
        Self { objection, ..self }
    }

    pub fn objection(&self) -> Option<ModelObjection> {
        self.objection
    }

    pub fn is_retryable(&self) -> bool {
        self.is_retryable
    }
}
