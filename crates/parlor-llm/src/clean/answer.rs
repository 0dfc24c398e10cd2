//! Keeps an answer to a person as the model wrote it, with its paragraphs, lists, tables, code and indentation. Only
//! invisible characters, the speaker's own label at the start, other speakers' turns and copies of the prompt's marks are
//! removed.

use super::beginning::{Beginning, Start};
use super::labels::Speakers;
use super::shape::{CUT, is_hidden, is_shaped, is_word_sign};
use super::surroundings::{INDENT_MIN, Surroundings};
use super::turns::is_further_voice;
use parlor_model::text::markdown::is_block_row;
use parlor_model::text::words::is_dense;

/// At most this many bytes are held back while it is unclear whether they begin somebody's turn.
const HELD_BYTES_MAX: usize = 240;
/// A word longer than this is shown before it is complete.
const WORD_BYTES_MAX: usize = 32;

/// Who holds the floor, that is, whose text is currently being read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Floor {
    Speaker,
    /// The reply began with another's turn, and the speaker's may still come.
    Other,
    /// The answer has ended, and the rest of the reply is ignored.
    Nobody,
}

/// Whether more text can be added to the held text before it is judged.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Completeness {
    Partial,
    Whole,
}

/// Processes an answer one character at a time, so the result does not depend on how the reply was split into pieces.
/// Text that has been kept is never removed.
#[derive(Debug)]
pub(super) struct AnswerText<'s> {
    speakers: &'s Speakers,
    chars_left: usize,
    floor: Floor,
    last_read: char,
    surroundings: Surroundings,
    /// The start of a row or sentence, which is held back because it may begin somebody's turn.
    held: String,
    /// Whether `held` has a complete label.
    is_labelled: bool,
    /// White space that nothing has followed yet.
    gap: String,
    /// The answer so far.
    kept: String,
    /// The label that was removed from the start. It is put back if the answer turns out to have several speakers.
    own_label: String,
    /// The offset in `kept` at which the last row begins.
    row_start: usize,
    /// The offset in `kept` at which the last complete word ends.
    words_end: usize,
    /// Whether the last row is prose, and not a list item or the like. It is computed when it is first needed.
    is_row_prose: Option<bool>,
    has_words: bool,
    /// The number of bytes that were read more than once.
    pub(super) bytes_reread: usize,
}

impl<'s> AnswerText<'s> {
    pub(super) fn new(speakers: &'s Speakers, chars_max: usize) -> Self {
        Self {
            speakers,
            chars_left: chars_max,
            floor: Floor::Speaker,
            last_read: ' ',
            surroundings: Surroundings::within(speakers.continued().unwrap_or_default()),
            held: String::new(),
            is_labelled: false,
            gap: String::new(),
            kept: String::new(),
            own_label: String::new(),
            row_start: 0,
            words_end: 0,
            is_row_prose: None,
            // A continuation may be no more than a full stop, or the end of a fence.
            has_words: speakers.continued().is_some(),
            bytes_reread: 0,
        }
    }

    pub(super) fn feed(&mut self, text: &str) {
        for c in text.chars() {
            let before = std::mem::replace(&mut self.last_read, c);
            // Line breaks of every kind become `\n`. The zero-width joiners stay only where they shape letters or
            // emoji.
            match c {
                '\n' if before == '\r' => {}
                '\r' | '\u{85}' | '\u{2028}' | '\u{2029}' => self.read_char('\n'),
                '\n' | '\t' => self.read_char(c),
                '\u{200c}' | '\u{200d}' if is_shaped(before) => self.read_char(c),
                c if c.is_control() || is_hidden(c) => {}
                c => self.read_char(c),
            }
        }
    }

    /// Returns the complete words read so far.
    pub(super) fn showable(&self) -> &str {
        if self.has_words {
            &self.kept[..self.words_end]
        } else {
            ""
        }
    }

    pub(super) fn is_over(&self) -> bool {
        self.floor == Floor::Nobody
    }

    /// Returns the answer, if there is one. With `is_cut`, trailing white space is kept, because the answer will be
    /// continued there.
    pub(super) fn finish(&mut self, is_cut: bool) -> Option<String> {
        while !self.held.is_empty() {
            self.judge_held(Completeness::Whole);
        }
        let trailing_space = if is_cut && !self.is_over() {
            self.gap.as_str()
        } else {
            ""
        };
        let mut later_rows = self.kept.lines().skip(1);
        let has_several_voices = !self.own_label.is_empty()
            && later_rows.any(|row| is_further_voice(row, self.speakers));
        let label = if has_several_voices {
            &*self.own_label
        } else {
            ""
        };
        (self.has_words && !self.kept.is_empty())
            .then(|| format!("{label}{}{trailing_space}", self.kept))
    }

    /// Keeps a character, or holds it back while it may belong to the beginning of a turn.
    fn read_char(&mut self, c: char) {
        if self.is_over() {
            return;
        }
        if self.held.is_empty() && !self.may_begin_turn(c) {
            return self.keep(c);
        }

        self.held.push(c);
        if self.held.len() > HELD_BYTES_MAX {
            self.judge_held(Completeness::Whole);
        } else if !self.is_labelled || c.is_whitespace() {
            // After a label, only a complete word can change the verdict.
            self.judge_held(Completeness::Partial);
        }
    }

    /// Whether a turn, a note or a mark may begin with `c` at the current position.
    fn may_begin_turn(&mut self, c: char) -> bool {
        let surroundings = &self.surroundings;
        if self.speakers.marks().may_begin_with(c) && !surroundings.is_code() {
            return true;
        }
        if c.is_whitespace() || !(surroundings.begins_row() || surroundings.follows_sentence()) {
            return false;
        }

        if surroundings.is_code() || surroundings.is_indented() || surroundings.is_quoting() {
            return false;
        }
        // A turn can begin in the middle of a row only in prose.
        let row = &self.kept[self.row_start..];
        surroundings.begins_row() || *self.is_row_prose.get_or_insert_with(|| is_prose(row))
    }

    /// Decides what the held text begins with, and then keeps it, drops it, or goes on holding it.
    fn judge_held(&mut self, completeness: Completeness) {
        let start = Start {
            text: &self.held,
            above: self
                .surroundings
                .begins_row()
                .then(|| &self.kept[self.row_start..]),
            is_whole: completeness == Completeness::Whole,
        };
        self.bytes_reread += self.held.len();
        let beginning = start.judge(self.speakers);
        self.is_labelled = beginning == Beginning::Labelled;

        match beginning {
            Beginning::Unclear | Beginning::Labelled => {}
            Beginning::OwnTurn(label_length) if self.kept.is_empty() => {
                self.floor = Floor::Speaker;
                let held = std::mem::take(&mut self.held);
                held[..label_length].clone_into(&mut self.own_label);
                held[label_length..].chars().for_each(|c| self.read_char(c));
            }
            Beginning::Mark(length) => {
                // What follows the mark brings its own space, or needs none.
                self.gap.truncate(self.gap.trim_end_matches(' ').len());
                let held = std::mem::take(&mut self.held);
                held[length..].chars().for_each(|c| self.read_char(c));
            }
            Beginning::Text | Beginning::OwnTurn(_) => self.release(),
            Beginning::OthersTurn if self.kept.is_empty() => {
                self.floor = Floor::Other;
                self.release();
            }
            Beginning::OthersTurn | Beginning::Note => {
                self.floor = Floor::Nobody;
                self.held.clear();
            }
        }
    }

    /// Releases held text that does not begin a turn. The rest is read again, because a turn may begin later in it.
    fn release(&mut self) {
        let held = std::mem::take(&mut self.held);
        let mut chars = held.chars();
        if let Some(first) = chars.next() {
            self.keep(first);
        }
        chars.for_each(|c| self.read_char(c));
    }

    /// Adds a character to the answer, if it is the speaker's turn and the answer is not too long.
    fn keep(&mut self, c: char) {
        self.surroundings.push(c);
        if self.floor != Floor::Speaker {
            return;
        }

        // The last character that is allowed is the ellipsis.
        if self.chars_left <= 1 {
            self.kept.push(CUT);
            self.floor = Floor::Nobody;
            return;
        }
        self.chars_left -= 1;

        if c.is_whitespace() {
            self.words_end = self.kept.len();
            self.gap.push(c);
            return;
        }

        if !self.gap.is_empty() {
            self.close_gap();
        }
        self.kept.push(c);
        self.has_words = self.has_words || is_word_sign(c);
        // Scripts without spaces, and very long words, are shown without waiting for the end of the word.
        if is_dense(c) || self.kept.len() - self.words_end > WORD_BYTES_MAX {
            self.words_end = self.kept.len();
        }
    }

    /// Moves the pending white space into the answer, now that text follows it.
    fn close_gap(&mut self) {
        let last_row_start = self.gap.rfind('\n').map(|at| at + 1);
        if self.kept.is_empty() && self.speakers.continued().is_none() {
            // A single leading space is not indentation: many models begin every text with one.
            let indent = &self.gap[last_row_start.unwrap_or(0)..];
            if indent.len() >= INDENT_MIN || indent == "\t" {
                self.kept.push_str(indent);
            }
        } else {
            if let Some(last_row_start) = last_row_start {
                self.row_start = self.kept.len() + last_row_start;
                self.is_row_prose = None;
            }
            self.kept.push_str(&self.gap);
        }
        self.gap.clear();
    }
}

/// True unless `row` is a list item, a heading or the like. A space is appended, because the row may end with a list
/// item's number whose space has not been kept yet.
fn is_prose(row: &str) -> bool {
    !is_block_row(&format!("{row} "))
}

#[cfg(test)]
mod tests {
    use crate::clean::{Speakers, clean};
    use std::sync::Arc;

    fn speakers(name: &str) -> Speakers {
        Speakers::new(name, &Arc::default(), [name, "Ann"]).in_roleplay()
    }

    #[test]
    fn an_answer_with_several_speakers_keeps_their_names() {
        for (name, reply) in [
            (
                "Mira & Tace",
                "Tace: \"I took the coin.\"\n\nMira: \"No, I did.\"",
            ),
            (
                "Mira and Tace",
                "**Mira:** Mine.\n**Tace:** Hers.\n**Mira:** Mine.",
            ),
            ("Mira & Tace", "Mira: \"Out.\""),
            ("Mira", "Mira: \"Run.\"\nGuard: \"Halt!\""),
        ] {
            let with_player = format!("{reply}\nAnn: \"I run.\"");
            assert_eq!(clean(&with_player, &speakers(name), 500).unwrap(), reply);
        }
        let alone = clean("Mira: \"Run.\"\n\nHealth: 12", &speakers("Mira"), 500);
        assert_eq!(alone.unwrap(), "\"Run.\"\n\nHealth: 12");
    }

    #[test]
    fn a_section_stays_only_if_the_card_asks_for_it() {
        let reply = "<think>Be coy.</think><thoughts>He knows.</thoughts>\nTea?";
        let card = "Plan in <think>, then show her <Thoughts>.";
        let asking = speakers("Mira").with_sections_of([card]);
        assert_eq!(
            clean(reply, &asking, 500).unwrap(),
            "<thoughts>He knows.</thoughts>\nTea?"
        );
        assert_eq!(clean(reply, &speakers("Mira"), 500).unwrap(), "Tea?");
    }
}
