//! The ways in which people ask and tell things, read from `english.toml`.

use super::pattern::ClausePattern;
use foldhash::{HashMap, HashSet};
use serde::{Deserialize, Deserializer};
use std::sync::LazyLock;

/// Read when the first person speaks, so that it does not delay a start.
pub(super) static ENGLISH: LazyLock<English> =
    LazyLock::new(|| toml::from_str(include_str!("english.toml")).expect("a test reads it"));

/// What stands for another character's name in the text that patterns see.
pub(super) const SOMEBODY: &str = "SOMEBODY";
/// A shorter word with one other letter is too often another word: "brother", "bother".
const LONG_WORD_BYTES_MIN: usize = 8;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct English {
    pub(super) fillers: HashSet<String>,
    pub(super) greetings: HashSet<String>,
    pub(super) openers: HashSet<String>,
    pub(super) not_names: HashSet<String>,
    /// Words by which a person refers to themselves.
    pub(super) own_words: HashSet<String>,
    /// Words that speak of what is to come.
    pub(super) plan_words: HashSet<String>,
    /// Matches a clause that is a question even without a question mark.
    #[serde(deserialize_with = "one_pattern")]
    pub(super) asks: ClausePattern,
    /// The questions that are offered as buttons: each one's key and its text.
    pub(super) offers: Vec<(String, String)>,
    pub(super) further_offers: Vec<(String, String)>,
    pub(super) spellings: HashMap<String, String>,
    often_mistyped: Vec<String>,
    pub(super) jobs: HashSet<String>,
    pub(super) workplaces: HashSet<String>,
    pub(super) pets: HashSet<String>,
    pub(super) pastimes: HashSet<String>,
    pub(super) subject_words: HashMap<String, HashSet<String>>,
    /// Maps a word to the synonym that stands for it.
    pub(super) same: HashMap<String, String>,
    pub(super) forms: Vec<ClauseForm>,
}

impl English {
    /// The word of which `typed` is a misspelling, if any.
    pub(super) fn corrected_spelling(&self, typed: &str) -> Option<&str> {
        let words = self.often_mistyped.iter().map(String::as_str);
        if words.clone().any(|word| word == typed) {
            return None;
        }
        words
            .filter(|word| word.len().abs_diff(typed.len()) <= 1)
            .find(|word| is_slip(typed.as_bytes(), word.as_bytes()))
    }
}

/// True if two neighbouring letters are swapped, or a long word has one letter wrong, missing or too many.
fn is_slip(typed: &[u8], word: &[u8]) -> bool {
    let is_long = word.len() >= LONG_WORD_BYTES_MIN;
    let prefix_len = typed.iter().zip(word).take_while(|(a, b)| a == b).count();
    let typed_rest = &typed[prefix_len..];
    let word_rest = &word[prefix_len..];
    match (typed_rest, word_rest) {
        ([a, b, typed_tail @ ..], [c, d, word_tail @ ..])
            if a == d && b == c && typed_tail == word_tail =>
        {
            true
        }
        ([_, typed_tail @ ..], [_, word_tail @ ..]) if is_long => {
            let has_wrong_letter = typed_tail == word_tail;
            let has_extra_letter = typed_tail == word_rest;
            let lacks_letter = typed_rest == word_tail;
            has_wrong_letter || has_extra_letter || lacks_letter
        }
        _ => false,
    }
}

/// The ways to say one thing.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ClauseForm {
    /// A shared question, or `and-you`.
    pub(super) means: String,
    /// The wider question that is answered by a speaker who has no answer to `means`.
    pub(super) otherwise: Option<String>,
    /// The kind of clause that the form applies to. `None` for both questions and statements.
    pub(super) when: Option<ClauseKind>,
    /// What about the person is told or asked for.
    #[serde(default)]
    pub(super) subjects: Vec<String>,
    /// True if what follows the match is often not a name.
    #[serde(default)]
    pub(super) is_unsure: bool,
    /// True if it asks for more than the plain answer: "Do you like your job?"
    #[serde(default)]
    pub(super) is_further: bool,
    /// For a form that is remembered: the words that come before the value when it is given back.
    pub(super) given_as: Option<String>,
    /// How many words may follow the match, in a statement or in a question about the person.
    pub(super) rest_max: Option<usize>,
    #[serde(deserialize_with = "any_pattern")]
    pub(super) patterns: ClausePattern,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum ClauseKind {
    Asked,
    Stated,
}

fn one_pattern<'de, D: Deserializer<'de>>(from: D) -> Result<ClausePattern, D::Error> {
    Ok(ClausePattern::new(String::deserialize(from)?))
}

fn any_pattern<'de, D: Deserializer<'de>>(from: D) -> Result<ClausePattern, D::Error> {
    let any = Vec::<String>::deserialize(from)?.join("|");
    Ok(ClausePattern::new(format!(r"\b(?:{any})(?: |$)")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_world::answers::SHARED_QUESTIONS;

    #[test]
    fn every_english_phrase_maps_to_a_known_question() {
        for form in &ENGLISH.forms {
            assert!(!form.patterns.is_match("xyzzy"), "{}", form.means);
            for means in form.otherwise.iter().chain([&form.means]) {
                let is_shared = SHARED_QUESTIONS.iter().any(|(name, _)| name == means);
                assert!(is_shared || means == "and-you", "{means}");
            }
        }
        for (question, _) in ENGLISH.offers.iter().chain(&ENGLISH.further_offers) {
            let is_shared = SHARED_QUESTIONS.iter().any(|(name, _)| name == question);
            assert!(is_shared, "{question}");
        }
    }
}
