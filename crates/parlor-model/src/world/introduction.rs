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

/// Up to one of these, a sentence says what somebody is. After it often comes what they have done.
const CLAUSE_OPENERS: [&str; 16] = [
    " who ",
    " whose ",
    " whom ",
    " that ",
    " which ",
    " but ",
    " yet ",
    " though ",
    " although ",
    " because ",
    " and is ",
    " and has ",
    " and was ",
    ", der ",
    ", die ",
    ";",
];
/// The fields of a description in the form of a list that anybody can see.
const VISIBLE_FIELDS: [&str; 12] = [
    "appearance",
    "looks",
    "body",
    "build",
    "height",
    "hair",
    "eyes",
    "clothes",
    "clothing",
    "outfit",
    "gender",
    "sex",
];

impl World {
    /// The character's `about`, or else the start of its description. In a mystery, a description may give the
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
        public_part(&of_card.unwrap_or_else(|| character.description().into_owned()))
    }
}

fn public_part(description: &str) -> String {
    let sentence = first_sentence(description);
    let is_list = sentence.contains([':', '=', '[', '<', '#']) || sentence.contains("(\"");
    let public = if is_list {
        visible_fields(description)
    } else {
        let end = CLAUSE_OPENERS
            .iter()
            .filter_map(|opener| sentence.find(opener))
            .min();
        sentence[..end.unwrap_or(sentence.len())].to_owned()
    };
    shorten(public.trim().trim_end_matches(','), INTRODUCTION_CHARS_MAX)
}

fn visible_fields(description: &str) -> String {
    let fields = description
        .split([';', '\n', ')', ']'])
        .map(|field| field.trim_start_matches(|c: char| !c.is_alphabetic()))
        .filter_map(|field| field.split_once([':', '=', '(', '>']))
        .filter_map(|(key, value)| {
            let key = key.trim_end_matches(['*', ' ']).rsplit(' ').next()?;
            let value = first_sentence(value.split('<').next()?);
            (VISIBLE_FIELDS.contains(&&*key.to_lowercase()) && !value.is_empty())
                .then(|| format!("{key}: {value}"))
        });
    Vec::from_iter(fields).join("; ")
}

fn first_sentence(description: &str) -> String {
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
    sentence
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
            ("Age: 30\nSecret: a spy\nHair: red", "Hair: red"),
            ("Tobin is a monk who poisoned the abbot.", "Tobin is a monk"),
            (
                "[Name: Pip; Role: mechanic, spy; Appearance: small, oily]",
                "Appearance: small, oily",
            ),
        ] {
            assert_eq!(public_part(description), public);
        }
    }
}
