//! The transcript of the conversation that the user is following.

use super::data::{ConversationRow, MessageRow, RefusalReason};
use std::collections::{HashSet, VecDeque};

/// Maximum number of lines kept; the oldest are dropped.
const LINES_MAX: usize = 500;

/// The lines received of a followed conversation.
#[derive(Debug, Default)]
pub(super) struct LiveTranscript {
    pub(super) conversation: ConversationRow,
    pub(super) is_over: bool,
    /// Why no lines are arriving for now.
    pub(super) interruption: Option<RefusalReason>,
    /// How many lines the view is scrolled back.
    scroll_offset: usize,
    lines: VecDeque<MessageRow>,
    /// The ids of the messages in `lines`.
    line_ids: HashSet<String>,
    /// Lines that arrived since the screen was frozen, and are not shown.
    unseen: usize,
}

impl LiveTranscript {
    pub(super) fn new(conversation: ConversationRow) -> Self {
        Self {
            is_over: !conversation.is_active(),
            conversation,
            ..Self::default()
        }
    }

    /// Adds lines in the order they were said, skipping duplicates.
    pub(super) fn add_lines(&mut self, lines: Vec<MessageRow>, is_frozen: bool) {
        self.interruption = None;
        for message in lines {
            let is_new = self.line_ids.insert(message.id.clone());
            if !is_new {
                continue;
            }
            if self.lines.len() == LINES_MAX {
                let forgotten = self.lines.pop_front();
                self.line_ids.remove(&forgotten.unwrap_or_default().id);
            }
            self.lines.push_back(message);
            if is_frozen {
                self.unseen += 1;
            } else if self.scroll_offset > 0 {
                // The user has scrolled back, so the view is kept in place.
                self.scroll_offset += 1;
            }
        }
        self.unseen = self.unseen.min(self.lines.len());
        // Scrolling by nothing clamps the offset to the lines that remain.
        self.scroll(0);
    }

    /// Scrolls back by this many lines, or forward if negative.
    pub(super) fn scroll(&mut self, lines: isize) {
        let last = self.visible_lines().count().saturating_sub(1);
        self.scroll_offset = self.scroll_offset.saturating_add_signed(lines).min(last);
    }

    pub(super) fn scroll_offset(&self) -> usize {
        self.scroll_offset
    }

    /// Shows the lines that arrived while the screen was frozen.
    pub(super) fn catch_up(&mut self) {
        self.unseen = 0;
    }

    pub(super) fn visible_lines(&self) -> impl Iterator<Item = &MessageRow> {
        self.lines.iter().take(self.lines.len() - self.unseen)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn said(n: usize) -> MessageRow {
        MessageRow {
            id: n.to_string(),
            ..MessageRow::default()
        }
    }

    #[test]
    fn duplicate_lines_are_skipped_and_the_oldest_are_dropped() {
        let mut transcript = LiveTranscript::new(ConversationRow::default());
        transcript.add_lines((0..LINES_MAX).map(said).collect(), false);
        transcript.add_lines((LINES_MAX - 5..LINES_MAX + 5).map(said).collect(), false);
        let ids: Vec<_> = transcript
            .visible_lines()
            .map(|said| said.id.clone())
            .collect();
        let expected: Vec<_> = (5..LINES_MAX + 5).map(|n| n.to_string()).collect();
        assert_eq!(ids, expected);
    }

    #[test]
    fn a_scrolled_view_stays_in_place_when_lines_arrive() {
        let mut transcript = LiveTranscript::new(ConversationRow::default());
        transcript.add_lines((0..10).map(said).collect(), false);
        transcript.scroll(3);
        transcript.add_lines(vec![said(10)], false);
        assert_eq!(transcript.scroll_offset(), 4);
        transcript.scroll(isize::MAX);
        assert_eq!(transcript.scroll_offset(), 10, "the first line");
        transcript.scroll(isize::MIN);
        transcript.add_lines(vec![said(11)], false);
        assert_eq!(transcript.scroll_offset(), 0);
    }

    #[test]
    fn a_held_screen_shows_nothing_new_until_it_catches_up() {
        let mut transcript = LiveTranscript::new(ConversationRow::default());
        transcript.add_lines(vec![said(1)], false);
        transcript.add_lines(vec![said(2), said(3)], true);
        assert_eq!(transcript.visible_lines().count(), 1);
        transcript.catch_up();
        assert_eq!(transcript.visible_lines().count(), 3);
    }
}
