//! Gives the summary of a talk's earlier lines its room in the prompt.

use super::{ChatLayout, marks};
use crate::prompt::data;
use crate::tokens::head;

/// The summary takes 1/n of the context, but at most 1/n of the history's room, and at most this many tokens.
const CONTEXT_SHARE: usize = 8;
const STORY_SHARE_OF_HISTORY: usize = 4;
const STORY_TOKENS_MAX: usize = 2_500;
/// Of those, this many are for the heading.
const HEADING_TOKENS: usize = 24;
/// No summary is shorter than this, however small the context is.
const STORY_TOKENS_MIN: usize = 24;

impl ChatLayout<'_> {
    /// Takes the summary's room from the history. It is kept free from the first line on, so that the history needn't
    /// shrink when the first summary arrives.
    pub(super) fn reserve_story_room(&mut self) {
        if self.chat.in_session {
            self.story_room = (self.limits.context_tokens_max as usize / CONTEXT_SHARE)
                .min(self.history_tokens / STORY_SHARE_OF_HISTORY)
                .min(STORY_TOKENS_MAX);
            self.history_tokens -= self.story_room;
        }
    }

    /// The most tokens that the summary's text may have.
    pub(crate) fn story_tokens(&self) -> usize {
        self.story_room
            .saturating_sub(HEADING_TOKENS)
            .max(STORY_TOKENS_MIN)
    }

    /// The text that ends the system text; empty if there is no summary.
    pub(super) fn story(&self) -> String {
        let story = &self.chat.memories.story;
        if story.text.is_empty() {
            return String::new();
        }

        let missed = match story.missed_by.is_empty() {
            true => String::new(),
            false => format!(" ({} missed some of it)", marks::listed(&story.missed_by)),
        };
        let text = data::noted(&story.text, &self.names);
        let title = if story.has_gap {
            "How the story began"
        } else {
            "The story so far"
        };
        format!("\n\n{title}{missed}:\n{}", head(&text, self.story_tokens()))
    }
}
