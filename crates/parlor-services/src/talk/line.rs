//! A line on its way into a talk.

use parlor_model::MessageId;

/// A line that a person sends.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SentRoomLine {
    /// Repeating an id refers to the same line.
    pub id: MessageId,
    pub text: String,
    /// Who is addressed: names, slugs or seats.
    pub to: Vec<String>,
    /// True if only the addressees hear it.
    pub is_whisper: bool,
    /// True if its sender hears the answers even when they are no longer connected by then.
    pub is_owed: bool,
    /// The only actions that the answers may take; `None`: all.
    pub actions: Option<Vec<String>>,
}

impl SentRoomLine {
    /// A line that is said aloud, to nobody in particular.
    pub fn aloud(id: MessageId, text: impl Into<String>) -> Self {
        Self {
            id,
            text: text.into(),
            to: Vec::new(),
            is_whisper: false,
            is_owed: false,
            actions: None,
        }
    }
}
