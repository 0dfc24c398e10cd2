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
    Nobody,
}

/// Processes an answer one character at a time, so the result does not depend on how the reply was split into pieces.
/// Text that has been kept is never removed.
#[derive(Debug)]
pub(super) struct AnswerText<'s> {
    speakers: &'s Speakers,
    chars_left: usize,
    floor: Floor,
    last_read: char,
    around: Surroundings,
    /// The start of a row or sentence that may begin somebody's turn. `is_labelled` says whether it has a label yet.
    held: String,
    is_labelled: bool,
    /// White space that nothing has followed yet.
    gap: String,
    kept: String,
    /// The label that was removed from the start. It is put back if the answer turns out to have several speakers.
    own_label: String,
    /// The offsets in `kept` at which the last row begins and the last complete word ends.
    row_start: usize,
    words_end: usize,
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
            around: Surroundings::within(speakers.continued().unwrap_or_default()),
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
            match c {
                '\n' if before == '\r' => {}
                '\r' | '\u{85}' | '\u{2028}' | '\u{2029}' => self.take('\n'),
                '\n' | '\t' => self.take(c),
                '\u{200c}' | '\u{200d}' if is_shaped(before) => self.take(c),
                c if c.is_control() || is_hidden(c) => {}
                c => self.take(c),
            }
        }
    }

    /// Returns the complete words read so far.
    pub(super) fn showable(&self) -> &str {
        &self.kept[..if self.has_words { self.words_end } else { 0 }]
    }

    pub(super) fn is_over(&self) -> bool {
        self.floor == Floor::Nobody
    }

    /// Returns the answer, if there is one. With `is_cut`, trailing white space is kept, because the answer will be
    /// continued there.
    pub(super) fn finish(&mut self, is_cut: bool) -> Option<String> {
        while !self.held.is_empty() {
            self.judge(true);
        }
        let end = if is_cut && !self.is_over() {
            self.gap.as_str()
        } else {
            ""
        };
        let mut later_rows = self.kept.lines().skip(1);
        let has_several = !self.own_label.is_empty()
            && later_rows.any(|row| is_further_voice(row, self.speakers));
        let label = if has_several { &*self.own_label } else { "" };
        (self.has_words && !self.kept.is_empty()).then(|| format!("{label}{}{end}", self.kept))
    }

    fn take(&mut self, c: char) {
        if self.is_over() {
            return;
        }
        if self.held.is_empty() && !self.may_begin_turn(c) {
            return self.keep(c);
        }

        self.held.push(c);
        let is_full = self.held.len() > HELD_BYTES_MAX;
        if is_full || !self.is_labelled || c.is_whitespace() {
            self.judge(is_full);
        }
    }

    fn may_begin_turn(&mut self, c: char) -> bool {
        let around = &self.around;
        if self.speakers.marks().may_begin_with(c) && !around.is_code() {
            return true;
        }
        if c.is_whitespace() || !(around.begins_row() || around.follows_sentence()) {
            return false;
        }

        let is_free = !(around.is_code() || around.is_indented() || around.is_quoting());
        let row = &self.kept[self.row_start..];
        is_free && (around.begins_row() || *self.is_row_prose.get_or_insert_with(|| is_prose(row)))
    }

    fn judge(&mut self, is_whole: bool) {
        let start = Start {
            text: &self.held,
            above: self
                .around
                .begins_row()
                .then(|| &self.kept[self.row_start..]),
            is_whole,
        };
        self.bytes_reread += self.held.len();
        let beginning = start.judge(self.speakers);
        self.is_labelled = beginning == Beginning::Labelled;

        match beginning {
            Beginning::Unclear | Beginning::Labelled => {}
            Beginning::OwnTurn(label) if self.kept.is_empty() => {
                self.floor = Floor::Speaker;
                let held = std::mem::take(&mut self.held);
                held[..label].clone_into(&mut self.own_label);
                held[label..].chars().for_each(|c| self.take(c));
            }
            Beginning::Mark(length) => {
                // What follows the mark brings its own space, or needs none.
                self.gap.truncate(self.gap.trim_end_matches(' ').len());
                let held = std::mem::take(&mut self.held);
                held[length..].chars().for_each(|c| self.take(c));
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
        chars.for_each(|c| self.take(c));
    }

    fn keep(&mut self, c: char) {
        self.around.push(c);
        if self.floor != Floor::Speaker {
            return;
        }

        if self.chars_left <= 1 {
            self.kept.push(CUT);
            self.floor = Floor::Nobody;
            return;
        }
        self.chars_left -= 1;

        if c.is_whitespace() {
            self.words_end = self.kept.len();
            return self.gap.push(c);
        }

        if !self.gap.is_empty() {
            self.close_gap();
        }
        self.kept.push(c);
        self.has_words = self.has_words || is_word_sign(c);
        if is_dense(c) || self.kept.len() - self.words_end > WORD_BYTES_MAX {
            self.words_end = self.kept.len();
        }
    }

    fn close_gap(&mut self) {
        let row = self.gap.rfind('\n').map(|at| at + 1);
        if self.kept.is_empty() && self.speakers.continued().is_none() {
            // A single leading space is not indentation: many models begin every text with one.
            let indent = &self.gap[row.unwrap_or(0)..];
            if indent.len() >= INDENT_MIN || indent == "\t" {
                self.kept.push_str(indent);
            }
        } else {
            if let Some(row) = row {
                self.row_start = self.kept.len() + row;
                self.is_row_prose = None;
            }
            self.kept.push_str(&self.gap);
        }
        self.gap.clear();
    }
}

/// `row` may end with a list item's number, and the space after that has not been kept yet.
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
