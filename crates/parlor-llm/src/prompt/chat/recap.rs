//! Formats the recap of a talk's earlier lines, and limits its size.

use super::{ChatLayout, marks};
use crate::prompt::data;
use crate::tokens::head;

/// The recap takes at most 1/n of the context.
const CONTEXT_SHARE: usize = 8;
/// It takes at most 1/n of what the card leaves.
const BUDGET_SHARE: usize = 4;
const RECAP_TOKENS_MAX: usize = 2_500;
/// The part of the recap's tokens that its heading takes.
const HEADING_TOKENS: usize = 24;
/// No recap is shorter than this, however small the context is.
const RECAP_TOKENS_MIN: usize = 24;

impl ChatLayout<'_> {
    /// The most tokens that the recap's text may have.
    pub(crate) fn recap_tokens(&self) -> usize {
        (self.context() / CONTEXT_SHARE)
            .min(self.budget.beside_card / BUDGET_SHARE)
            .min(RECAP_TOKENS_MAX)
            .saturating_sub(HEADING_TOKENS)
            .max(RECAP_TOKENS_MIN)
    }

    /// The text that ends the system text; empty if there is no recap.
    pub(super) fn recap(&self) -> String {
        let recap = &self.chat.memories.recap;
        if recap.text.is_empty() {
            return String::new();
        }

        let missed = if recap.missed_by.is_empty() {
            String::new()
        } else {
            format!(" ({} missed some of it)", marks::listed(&recap.missed_by))
        };
        let text = data::summary(&recap.text, &self.names);
        let title = if recap.has_gap {
            "How the story began"
        } else {
            "The story so far"
        };
        format!("\n\n{title}{missed}:\n{}", head(&text, self.recap_tokens()))
    }
}
