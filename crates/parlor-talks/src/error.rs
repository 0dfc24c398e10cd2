//! Errors that repeat a caller's text.

use parlor_services::talk::error::TalkError;

/// The start of a caller's text, short enough to repeat in a message.
pub(crate) fn excerpt(text: &str) -> String {
    text.chars().take(80).collect()
}

pub(crate) fn unknown_character(text: &str) -> TalkError {
    TalkError::UnknownCharacter(excerpt(text))
}
