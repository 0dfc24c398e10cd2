//! Formats the summary of a talk's earlier lines, and limits its size.

use super::{ChatLayout, marks};
use crate::prompt::data;
use crate::tokens::head;

/// The summary takes at most 1/n of the context.
const CONTEXT_SHARE: usize = 8;
/// It takes at most 1/n of what the card leaves.
const BUDGET_SHARE: usize = 4;
const STORY_TOKENS_MAX: usize = 2_500;
/// The part of the summary's tokens that its heading takes.
const HEADING_TOKENS: usize = 24;
/// No summary is shorter than this, however small the context is.
const STORY_TOKENS_MIN: usize = 24;

impl ChatLayout<'_> {
    /// The most tokens that the summary's text may have.
    pub(crate) fn story_tokens(&self) -> usize {
        (self.context() / CONTEXT_SHARE)
            .min(self.budget.beside_card / BUDGET_SHARE)
            .min(STORY_TOKENS_MAX)
            .saturating_sub(HEADING_TOKENS)
            .max(STORY_TOKENS_MIN)
    }

    /// The text that ends the system text; empty if there is no summary.
    pub(super) fn story(&self) -> String {
        let story = &self.chat.memories.story;
        if story.text.is_empty() {
            return String::new();
        }

        let missed = if story.missed_by.is_empty() {
            String::new()
        } else {
            format!(" ({} missed some of it)", marks::listed(&story.missed_by))
        };
        let text = data::summary(&story.text, &self.names);
        let title = if story.has_gap {
            "How the story began"
        } else {
            "The story so far"
        };
        format!("\n\n{title}{missed}:\n{}", head(&text, self.story_tokens()))
    }
}
