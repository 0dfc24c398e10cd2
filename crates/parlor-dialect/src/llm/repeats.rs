//! Detects a model that repeats itself. Two characters using one model can echo each other forever.

use super::clean::Speakers;
use parlor_model::Prompt;

/// Minimum word count for a line to count as a repeat when it first recurs: people do say "Yes." twice.
const DISTINCTIVE_WORDS_MIN: usize = 3;

/// In a chat with a person, only this many recent lines are checked for repeats.
const CHAT_LINES_MAX: usize = 30;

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
        let lines = prompt.memory.iter().rev().take(looked_at);
        let lines = lines.filter(|line| is_among_characters || line.from == own);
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

    /// True while the partial line is a prefix of an earlier one.
    pub(super) fn may_become(&self, begun: &str) -> bool {
        let begun = key(begun);
        self.lines.iter().any(|said| said.starts_with(&begun))
    }

    /// True if no person is listening who could break a loop.
    pub(super) fn is_among_characters(&self) -> bool {
        self.is_among_characters
    }
}

/// Normalizes a line for comparison: only its words, in lower case.
fn key(line: &str) -> String {
    let words = line.split(|c: char| !c.is_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    words.join(" ").to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_comes_again_whatever_its_marks_and_a_short_one_may_once() {
        let said = |lines: &[&str]| SaidBefore {
            lines: lines.iter().map(|line| key(line)).collect(),
            is_among_characters: true,
        };
        let before = said(&["We were on a break!", "Yes."]);
        assert!(before.has("we were on a break"));
        assert!(!before.has("We were on a boat."));
        assert!(!before.has("Yes!"));
        assert!(said(&["Yes.", "Yes!"]).has("yes"));
        assert!(before.may_become("We were on"));
        assert!(!before.may_become("We went"));
    }
}
