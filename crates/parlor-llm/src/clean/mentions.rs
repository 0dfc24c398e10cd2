//! Distinguishes a marker that a model uses from one that it only mentions: in code, in a quotation, as a word in a
//! sentence, or as an HTML or XML tag.

use super::markers::Marker;
use super::surroundings::Surroundings;
use parlor_model::text::markdown::CodeTracker;

/// The number of characters after a marker that are needed to tell whether the sentence continues.
const AFTER_CHARS: usize = 2;

/// A marker as it was written, and what has arrived after it.
pub(super) struct FoundMarker<'t> {
    pub(super) marker: Marker,
    pub(super) written: &'t str,
    pub(super) after: &'t str,
    /// Nothing more will arrive.
    pub(super) is_last: bool,
}

impl FoundMarker<'_> {
    /// Returns the characters after the marker, or `None` until enough of them have arrived.
    fn next_chars(&self) -> Option<[Option<char>; AFTER_CHARS]> {
        let mut after = self.after.chars();
        let next = [after.next(), after.next()];
        (self.is_last || next[0] == Some('\n') || next[1].is_some()).then_some(next)
    }

    /// Whether the sentence continues after the marker, which suggests that it is only mentioned. `None` until that is
    /// clear.
    fn sentence_goes_on(&self) -> Option<bool> {
        Some(match self.next_chars()? {
            [Some(' '), Some(letter)] => letter.is_lowercase() || letter == '(',
            [Some('*'), Some(second)] => !second.is_alphanumeric(),
            [Some(sign), _] => ".,;:?)'’".contains(sign),
            [None, _] => false,
        })
    }

    /// True for a marker that could be a tag in any document, unlike `<|END_RESPONSE|>` and `[THINK]`.
    fn is_ordinary(&self) -> bool {
        self.written.starts_with('<') && !self.written.contains(['|', '｜'])
    }
}

/// Tracks mentioned markers within one section of a reply.
#[derive(Debug, Default)]
pub(super) struct Mentions {
    pub(super) surroundings: Surroundings,
    /// The number of tags that were opened as text in this row. Their closing tags are text too.
    open_in_row: usize,
    /// A tag has been kept as text in this section.
    has_kept_any: bool,
}

impl Mentions {
    pub(super) fn within(code: CodeTracker) -> Self {
        Self {
            surroundings: Surroundings::within(code),
            ..Self::default()
        }
    }

    pub(super) fn push(&mut self, c: char) {
        self.surroundings.push(c);
        if c == '\n' {
            self.open_in_row = 0;
        }
    }

    /// Records a tag that stays as text.
    pub(super) fn keep(&mut self, written: &str) {
        self.has_kept_any = true;
        if written.contains('/') {
            self.open_in_row = self.open_in_row.saturating_sub(1);
        } else {
            self.open_in_row += 1;
        }
    }

    /// Whether a marker after the first words of an answer is only mentioned, and so stays as text. `None` until enough
    /// has arrived to tell.
    pub(super) fn is_text_in_answer(&self, found: &FoundMarker<'_>) -> Option<bool> {
        let surroundings = &self.surroundings;
        if surroundings.is_code() {
            return Some(true);
        }
        // A quotation may never have been closed, so a marker at the end of its row, or before another one, still
        // counts.
        if surroundings.is_quoting() && !matches!(found.next_chars()?[0], None | Some('\n' | '<')) {
            return Some(true);
        }

        let is_tag = found.is_ordinary();
        match found.marker {
            // Tags such as `<output>` and `<text>` are common in documents.
            Marker::Answer if is_tag && !found.written.eq_ignore_ascii_case("<answer>") => {
                Some(true)
            }
            Marker::Thought(_) | Marker::Answer | Marker::Head(_) | Marker::Empty => {
                // The marker may be a type's parameter, as in `Vec<Thought>`.
                let is_type = surroundings.last().is_some_and(char::is_alphanumeric)
                    && found.written.chars().nth(1).is_some_and(char::is_uppercase);
                let is_inside_text = surroundings.follows_word()
                    || (is_tag && (surroundings.is_indented() || is_type));
                Some(is_inside_text || found.sentence_goes_on()?)
            }
            Marker::AnswerEnd if is_tag && self.has_kept_any => Some(true),
            Marker::ThoughtEnd(_) if is_tag && surroundings.is_indented() => Some(true),
            // The marker may close a tag that this row has opened as text.
            _ if self.open_in_row > 0 && found.written.contains('/') => Some(true),
            _ => {
                let is_wrapped = surroundings.last().is_some_and(|c| "(*'‘".contains(c));
                Some((surroundings.follows_word() || is_wrapped) && found.sentence_goes_on()?)
            }
        }
    }

    /// Like `is_text_in_answer`, but within reasoning. Code and quotations there may never be closed, so only the
    /// characters directly around the marker count.
    pub(super) fn is_text_in_reasoning(&self, found: &FoundMarker<'_>) -> Option<bool> {
        let follows_opening_quote = match self.surroundings.last() {
            Some('`') => self.surroundings.is_code(),
            Some('"') => self.surroundings.is_quoting(),
            _ => false,
        };
        Some(follows_opening_quote && found.next_chars()?[0] == self.surroundings.last())
    }
}
