//! Detects a model that repeats itself. Two characters using one model can echo each other forever.

use super::clean::Speakers;
use parlor_world::Prompt;

/// Minimum word count for a line to count as a repeat when it first recurs: people do say "Yes." twice.
const DISTINCTIVE_WORDS_MIN: usize = 3;

/// In a chat with a person, only this many recent lines are checked for repeats.
const CHAT_LINES_MAX: usize = 30;

/// An answer to a person is not checked if it is longer than this or contains code. Such an answer may be worth
/// repeating, and may differ only in punctuation that [`key`] drops.
const CHAT_LINE_BYTES_MAX: usize = 1_000;

/// The lines that a new one must not repeat.
#[derive(Debug, Default)]
pub(super) struct SaidBefore {
    /// Normalized for comparison.
    lines: Vec<String>,
    /// The addressees are in the cast, and may use the same model.
    is_among_characters: bool,
}

impl SaidBefore {
    /// The lines that the prompt's speaker remembers. With a person, only the speaker's own lines count.
    pub(super) fn of(prompt: &Prompt, speakers: &Speakers) -> Self {
        let mut addressees = prompt.to.iter().map(|name| name.as_str());
        let last_speaker = prompt.line_to_answer().map(|line| line.from.as_str());
        let is_among_characters = addressees.all(|name| speakers.is_cast(name))
            && last_speaker.is_none_or(|name| speakers.is_cast(name));

        let own_name = prompt.speaker.name.as_str();
        let lines_max = if prompt.chat.is_some() {
            CHAT_LINES_MAX
        } else {
            usize::MAX
        };
        let lines = prompt
            .memory
            .iter()
            .rev()
            .take(lines_max)
            .filter(|line| is_among_characters || line.from == own_name)
            .filter(|line| !(speakers.is_with_person() && is_document(&line.text)));
        Self {
            lines: lines.map(|line| key(&line.text)).collect(),
            is_among_characters,
        }
    }

    /// True if the line was said before, too often to be a coincidence.
    pub(super) fn is_repeat(&self, line: &str) -> bool {
        let line = key(line);
        let times = self
            .lines
            .iter()
            .filter(|earlier| **earlier == line)
            .count();
        // Many other scripts put no spaces between words, so their words can't be counted.
        let is_distinctive = line.split(' ').count() >= DISTINCTIVE_WORDS_MIN || !line.is_ascii();
        if is_distinctive {
            times >= 1
        } else {
            times >= 2
        }
    }

    pub(super) fn watch(&self) -> RepeatWatch<'_> {
        RepeatWatch {
            remainders: self.lines.iter().map(String::as_str).collect(),
            words: KeyWriter::default(),
        }
    }

    /// True if no person is listening who could break a loop.
    pub(super) fn is_among_characters(&self) -> bool {
        self.is_among_characters
    }
}

/// True for a long text or code, as opposed to a spoken line.
fn is_document(text: &str) -> bool {
    text.len() > CHAT_LINE_BYTES_MAX || text.contains('`')
}

/// Compares a line with the earlier ones while it is still arriving.
pub(super) struct RepeatWatch<'b> {
    /// The remainder of each earlier line that begins the same way as this one.
    remainders: Vec<&'b str>,
    words: KeyWriter,
}

impl RepeatWatch<'_> {
    pub(super) fn add(&mut self, piece: &str) {
        if self.remainders.is_empty() {
            return;
        }
        let normalized = self.words.write(piece);
        self.remainders = self
            .remainders
            .iter()
            .filter_map(|rest| rest.strip_prefix(&normalized))
            .collect();
    }

    /// True while the line is the beginning of an earlier one, so that it may yet turn out to be a repeat.
    pub(super) fn may_be_repeat(&self) -> bool {
        !self.remainders.is_empty()
    }
}

/// Writes the [`key`] of a line that comes in pieces.
#[derive(Default)]
struct KeyWriter {
    /// A letter or digit has been written.
    has_word: bool,
    /// Other characters have followed it, so the next word needs a space before it.
    has_gap: bool,
}

impl KeyWriter {
    fn write(&mut self, piece: &str) -> String {
        let mut key = String::with_capacity(piece.len());
        for c in piece.chars() {
            if !c.is_alphanumeric() {
                self.has_gap = self.has_word;
                continue;
            }
            if std::mem::take(&mut self.has_gap) {
                key.push(' ');
            }
            self.has_word = true;
            key.extend(c.to_lowercase());
        }
        key
    }
}

/// Normalizes a line for comparison: only its words, in lower case.
fn key(line: &str) -> String {
    KeyWriter::default().write(line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeats_ignore_punctuation_and_a_short_line_may_repeat_once() {
        let said = |lines: &[&str]| SaidBefore {
            lines: lines.iter().map(|line| key(line)).collect(),
            is_among_characters: true,
        };
        let before = said(&["We were on a break!", "Yes."]);
        assert!(before.is_repeat("we were on a break"));
        assert!(!before.is_repeat("We were on a boat."));
        assert!(!before.is_repeat("Yes!"));
        assert!(said(&["Yes.", "Yes!"]).is_repeat("yes"));
        let mut watch = before.watch();
        for piece in ["We w", "ere, ", " on"] {
            watch.add(piece);
            assert!(watch.may_be_repeat(), "{piece}");
        }
        watch.add(" time");
        assert!(!watch.may_be_repeat());
    }
}
