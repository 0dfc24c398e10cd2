//! An answer to a person, as the model wrote it: paragraphs, lists, tables, code, indentation. Only invisible
//! characters go, the speaker's own label, and what is not the speaker's to say.

use super::labels::Speakers;
use super::shape::{CUT, is_hidden, is_shaped, is_word_sign};
use super::surroundings::{INDENT_MIN, Surroundings};
use super::turns::{Beginning, Start};
use parlor_model::markdown::is_block_row;
use parlor_model::words::is_dense;

/// The most bytes that wait for what follows them, to tell whether they begin somebody's turn.
const HELD_BYTES_MAX: usize = 240;
/// A longer word is shown before it is whole.
const WORD_BYTES_MAX: usize = 32;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Floor {
    Speaker,
    /// The reply began with another's turn, and the speaker's may still come.
    Other,
    Nobody,
}

/// Takes an answer one character at a time, so it can't matter how the reply was cut. What it has kept only grows.
#[derive(Debug)]
pub(super) struct AnswerText<'s> {
    speakers: &'s Speakers,
    chars_left: usize,
    floor: Floor,
    last_read: char,
    around: Surroundings,
    /// The start of a row or sentence that may be somebody's turn, and whether it has a label by now.
    held: String,
    is_labelled: bool,
    /// White space that nothing has followed yet.
    gap: String,
    kept: String,
    /// Where in `kept` its last row begins, and its last whole word ends.
    row_start: usize,
    words_end: usize,
    is_row_prose: Option<bool>,
    has_words: bool,
    /// How many bytes were read a further time.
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

    /// The whole words so far.
    pub(super) fn showable(&self) -> &str {
        &self.kept[..if self.has_words { self.words_end } else { 0 }]
    }

    pub(super) fn is_over(&self) -> bool {
        self.floor == Floor::Nobody
    }

    /// The answer, if there is one. One that `is_cut` keeps the white space at its end, where it will be continued.
    pub(super) fn finish(&mut self, is_cut: bool) -> Option<String> {
        while !self.held.is_empty() {
            self.judge(true);
        }
        let end = if is_cut && !self.is_over() {
            self.gap.as_str()
        } else {
            ""
        };
        (self.has_words && !self.kept.is_empty()).then(|| format!("{}{end}", self.kept))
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
            Beginning::Text => self.release(),
            Beginning::OwnTurn(label) => {
                self.floor = Floor::Speaker;
                let held = std::mem::take(&mut self.held);
                held[label..].chars().for_each(|c| self.take(c));
            }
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

    /// What was held begins no turn, but one may begin further on in it.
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
            // A single blank is how many models begin any text.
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

/// `row` may end with the number of an item, whose blank has not been kept yet.
fn is_prose(row: &str) -> bool {
    !is_block_row(&format!("{row} "))
}
