//! Tracks the position within a row of text: in code, in a quotation, or in the middle of a sentence.

use super::shape::is_quote;
use parlor_model::text::markdown::CodeTracker;
use parlor_model::text::words::{ends_sentence, is_dense};

/// A row that is indented by this many spaces belongs to code or to a list item.
pub(crate) const INDENT_MIN: usize = 2;

/// The context that the characters so far establish for the next one.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Surroundings {
    code: CodeTracker,
    row: Row,
}

#[derive(Debug, Clone, Copy, Default)]
struct Row {
    indent: usize,
    is_quoting: bool,
    last: Option<char>,
    /// The last character that is not white space.
    last_visible: Option<char>,
}

impl Surroundings {
    pub(super) fn within(code: CodeTracker) -> Self {
        let row = Row::default();
        Self { code, row }
    }

    /// Advances past the character `c`, updating the row's indentation and whether code or a quotation is open.
    pub(super) fn push(&mut self, c: char) {
        self.code.push(c);
        let row = &mut self.row;
        match c {
            '\n' => {
                *row = Row::default();
                return;
            }
            ' ' if row.last_visible.is_none() => row.indent += 1,
            '\t' if row.last_visible.is_none() => row.indent += INDENT_MIN,
            '"' | '“' | '„' | '«' | '「' if !row.is_quoting => {
                // Directly after a letter or digit, as in `6"`, the mark opens no quotation.
                row.is_quoting = !row.last.is_some_and(|c| c.is_ascii_alphanumeric());
            }
            // An escaped mark doesn't close one.
            '"' if row.last == Some('\\') => {}
            '"' | '“' | '”' | '»' | '」' => row.is_quoting = false,
            _ => {}
        }

        row.last = Some(c);
        if !c.is_whitespace() {
            row.last_visible = Some(c);
        }
    }

    pub(super) fn last(&self) -> Option<char> {
        self.row.last
    }

    pub(super) fn is_code(&self) -> bool {
        self.code.is_in_code()
    }

    pub(super) fn is_quoting(&self) -> bool {
        self.row.is_quoting
    }

    pub(super) fn is_indented(&self) -> bool {
        self.row.indent >= INDENT_MIN
    }

    pub(super) fn begins_row(&self) -> bool {
        self.row.last_visible.is_none()
    }

    /// True at a position where another sentence of the row could begin.
    pub(super) fn follows_sentence(&self) -> bool {
        // Scripts outside ASCII may put no space after a sentence.
        let has_gap = self.row.last.is_some_and(|c| c == ' ' || !c.is_ascii());
        has_gap && self.row.last_visible.is_some_and(ends_sentence)
    }

    /// True at a position where the next word of a sentence could begin.
    pub(super) fn follows_word(&self) -> bool {
        let has_gap = self.row.last.is_some_and(|c| c == ' ' || is_dense(c));
        let is_within_sentence = self
            .row
            .last_visible
            .is_some_and(|c| !(ends_sentence(c) || is_quote(c) || c == '*'));
        has_gap && is_within_sentence
    }
}
