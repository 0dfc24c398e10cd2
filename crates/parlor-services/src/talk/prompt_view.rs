//! The prompt behind an answer, as one person may see it.

use parlor_model::{ConversationId, MessageId};
use parlor_ports::recaps::RecapPoint;
use parlor_world::prompt::PromptPartKind;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PromptRequest {
    pub talk: ConversationId,
    pub answer: MessageId,
    /// True if the person operates the server, and so can read its world files.
    pub is_operator: bool,
}

/// The prompt behind an answer. Prompts are not stored, so it has been built anew.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromptView {
    /// What this prompt is, and how it relates to the answer.
    pub explanation: String,
    /// `None` if a script speaks for the character.
    pub size: Option<PromptViewSize>,
    pub parts: Vec<ViewedPart>,
    /// The story so far, if the prompt has one that this person may correct.
    pub summary: Option<ViewedSummary>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ViewedSummary {
    pub point: RecapPoint,
    pub text: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PromptViewSize {
    pub tokens: usize,
    pub tokens_max: usize,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ViewedPart {
    pub kind: PromptPartKind,
    pub tokens: usize,
    /// True if some or all of it didn't fit.
    pub is_shortened: bool,
    /// Its text, or the reason why this person doesn't get that.
    pub text: Result<String, &'static str>,
}
