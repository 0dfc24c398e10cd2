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
        let mut partners = prompt.to.iter().map(|name| name.as_str());
        let heard = prompt.heard().map(|line| line.from.as_str());
        let is_among_characters = partners.all(|name| speakers.is_cast(name))
            && heard.is_none_or(|name| speakers.is_cast(name));

        let own = prompt.speaker.name.as_str();
        let looked_at = prompt.chat.as_ref().map_or(usize::MAX, |_| CHAT_LINES_MAX);
        let lines = prompt
            .memory
            .iter()
            .rev()
            .take(looked_at)
            .filter(|line| is_among_characters || line.from == own)
            .filter(|line| !(speakers.is_with_person() && is_document(&line.text)));
        Self {
            lines: lines.map(|line| key(&line.text)).collect(),
            is_among_characters,
        }
    }

    /// True if the line was said before, too often to be a coincidence.
    pub(super) fn has(&self, line: &str) -> bool {
        let line = key(line);
        let times = self.lines.iter().filter(|said| **said == line).count();
        let is_distinctive = line.split(' ').count() >= DISTINCTIVE_WORDS_MIN || !line.is_ascii();
        times > usize::from(!is_distinctive)
    }

    pub(super) fn watch(&self) -> RepeatWatch<'_> {
        RepeatWatch {
            rests: self.lines.iter().map(String::as_str).collect(),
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

/// Follows a line as it grows.
pub(super) struct RepeatWatch<'b> {
    /// The remainder of each earlier line that begins the same way as this one.
    rests: Vec<&'b str>,
    words: KeyWriter,
}

impl RepeatWatch<'_> {
    pub(super) fn add(&mut self, more: &str) {
        if self.rests.is_empty() {
            return;
        }
        let more = self.words.write(more);
        self.rests = self
            .rests
            .iter()
            .filter_map(|rest| rest.strip_prefix(&more))
            .collect();
    }

    /// True while the line is the beginning of an earlier one.
    pub(super) fn may_become_one(&self) -> bool {
        !self.rests.is_empty()
    }
}

/// Writes the [`key`] of a line that comes in pieces.
#[derive(Default)]
struct KeyWriter {
    has_word: bool,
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
        assert!(before.has("we were on a break"));
        assert!(!before.has("We were on a boat."));
        assert!(!before.has("Yes!"));
        assert!(said(&["Yes.", "Yes!"]).has("yes"));
        let mut watch = before.watch();
        for piece in ["We w", "ere, ", " on"] {
            watch.add(piece);
            assert!(watch.may_become_one(), "{piece}");
        }
        watch.add(" time");
        assert!(!watch.may_become_one());
    }
}
