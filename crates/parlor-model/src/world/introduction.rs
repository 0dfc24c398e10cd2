//! The sentence that the others in a room know about a character.

use super::{Character, World};
use crate::card::MacroValues;
use crate::text::shorten;

const INTRODUCTION_CHARS_MAX: usize = 240;
/// A full stop earlier than this belongs to a title such as "Dr.".
const SENTENCE_BYTES_MIN: usize = 8;
/// An introduction that is taken from a description ends before the clause in which one of these occurs.
const SECRECY_WORDS: [&str; 14] = [
    "secret",
    "hidden",
    "hides",
    "hiding",
    "disguise",
    "pretend",
    "undercover",
    "nobody knows",
    "no one knows",
    "unknown to",
    "unbeknown",
    "geheim",
    "heimlich",
    "тайн",
];

impl World {
    /// The character's `about`, or else the first sentence of its description. In a mystery, a description may give the
    /// solution away, so it is never used. `macros` are those of this character.
    pub fn introduction_of(&self, character: &Character, macros: &MacroValues) -> String {
        if !character.about.trim().is_empty() || self.plot.mystery.is_some() {
            return shorten(
                macros.fill("about", &character.about).trim(),
                INTRODUCTION_CHARS_MAX,
            );
        }

        let of_card = character
            .card
            .as_ref()
            .and_then(|card| card.description(macros));
        public_beginning(of_card.as_deref().unwrap_or(&character.persona))
    }
}

fn public_beginning(description: &str) -> String {
    let mut sentence = String::new();
    for clause in description
        .trim()
        .split_inclusive(['.', '!', '?', '。', ',', ';', '\n'])
    {
        let lower = clause.to_lowercase();
        if SECRECY_WORDS.iter().any(|word| lower.contains(word)) {
            break;
        }

        sentence.push_str(clause);
        let has_ended = sentence.ends_with(['.', '!', '?', '。']) || sentence.ends_with("\n\n");
        if has_ended && sentence.len() >= SENTENCE_BYTES_MIN {
            break;
        }
    }
    shorten(
        sentence.trim().trim_end_matches([',', ';']),
        INTRODUCTION_CHARS_MAX,
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_introduction_ends_with_the_first_sentence_or_before_a_secret() {
        for (description, public) in [
            (
                "Dr. Vane is tall and grey. She poisoned him.",
                "Dr. Vane is tall and grey.",
            ),
            ("A baker, secretly a spy.", "A baker"),
            ("Age: 30\nSecret: a spy\nHair: red", "Age: 30"),
        ] {
            assert_eq!(public_beginning(description), public);
        }
    }
}
