//! The transcript of the conversation that the user is following.

use super::data::{ConversationRow, MessageRow, RefusalReason};
use std::collections::{HashSet, VecDeque};

/// Maximum number of lines kept; the oldest are dropped.
const LINES_MAX: usize = 500;

/// The lines received of a followed conversation.
#[derive(Debug, Default)]
pub(super) struct LiveTranscript {
    pub(super) conversation: ConversationRow,
    pub(super) over: bool,
    /// Why no lines are arriving for now.
    pub(super) interruption: Option<RefusalReason>,
    /// How many lines the view is scrolled back.
    back: usize,
    lines: VecDeque<MessageRow>,
    heard: HashSet<String>,
    /// Lines that arrived since the screen was frozen, and are not shown.
    unseen: usize,
}

impl LiveTranscript {
    pub(super) fn new(conversation: ConversationRow) -> Self {
        Self {
            over: !conversation.goes_on(),
            conversation,
            ..Self::default()
        }
    }

    /// Adds lines in the order they were said, skipping duplicates.
    pub(super) fn hear(&mut self, lines: Vec<MessageRow>, held: bool) {
        self.interruption = None;
        for said in lines {
            if !self.heard.insert(said.id.clone()) {
                continue;
            }
            if self.lines.len() == LINES_MAX {
                let forgotten = self.lines.pop_front();
                self.heard.remove(&forgotten.unwrap_or_default().id);
            }
            self.lines.push_back(said);
            self.unseen += usize::from(held);
            // If the user has scrolled back, keep the view in place.
            self.back += usize::from(self.back > 0 && !held);
        }
        self.unseen = self.unseen.min(self.lines.len());
        self.scroll(0);
    }

    /// Scrolls back by this many lines, or forward if negative.
    pub(super) fn scroll(&mut self, by: isize) {
        let last = self.shown().count().saturating_sub(1);
        self.back = self.back.saturating_add_signed(by).min(last);
    }

    pub(super) fn back(&self) -> usize {
        self.back
    }

    /// Shows the lines that arrived while the screen was frozen.
    pub(super) fn catch_up(&mut self) {
        self.unseen = 0;
    }

    pub(super) fn shown(&self) -> impl Iterator<Item = &MessageRow> {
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
        transcript.hear((0..LINES_MAX).map(said).collect(), false);
        transcript.hear((LINES_MAX - 5..LINES_MAX + 5).map(said).collect(), false);
        let ids: Vec<_> = transcript.shown().map(|said| said.id.clone()).collect();
        let expected: Vec<_> = (5..LINES_MAX + 5).map(|n| n.to_string()).collect();
        assert_eq!(ids, expected);
    }

    #[test]
    fn a_scrolled_view_stays_in_place_when_lines_arrive() {
        let mut transcript = LiveTranscript::new(ConversationRow::default());
        transcript.hear((0..10).map(said).collect(), false);
        transcript.scroll(3);
        transcript.hear(vec![said(10)], false);
        assert_eq!(transcript.back(), 4);
        transcript.scroll(isize::MAX);
        assert_eq!(transcript.back(), 10, "the first line");
        transcript.scroll(isize::MIN);
        transcript.hear(vec![said(11)], false);
        assert_eq!(transcript.back(), 0);
    }

    #[test]
    fn a_held_screen_shows_nothing_new_until_it_catches_up() {
        let mut transcript = LiveTranscript::new(ConversationRow::default());
        transcript.hear(vec![said(1)], false);
        transcript.hear(vec![said(2), said(3)], true);
        assert_eq!(transcript.shown().count(), 1);
        transcript.catch_up();
        assert_eq!(transcript.shown().count(), 3);
    }
}
