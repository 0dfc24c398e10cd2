//! Finds cards by what a person types, without parsing their long texts.

use super::Card;
use parlor_model::text::words::plain_spelling;
use regex::{Regex, RegexBuilder};

/// The texts that are searched besides the name, the tags and the creator.
const SEARCHED_TEXTS: [&str; 5] = [
    "nickname",
    "creator_notes",
    "personality",
    "scenario",
    "description",
];

/// A name or a tag in the form in which it is compared: in lower case, and without accents.
pub fn search_key(text: &str) -> String {
    plain_spelling(text).to_lowercase()
}

/// One word of a search.
pub struct SearchWord {
    key: String,
    /// Finds it in any case; `None` if it is too long for that.
    pattern: Option<Regex>,
    /// True if JSON never writes any of its characters as an escape.
    is_plain: bool,
}

impl SearchWord {
    pub fn new(word: &str) -> Self {
        Self {
            key: search_key(word),
            pattern: RegexBuilder::new(&regex::escape(word))
                .case_insensitive(true)
                .build()
                .ok(),
            is_plain: word.bytes().all(|byte| byte.is_ascii_alphanumeric()),
        }
    }

    /// True if it occurs in a text that [`search_key`] has returned.
    pub fn is_in(&self, key: &str) -> bool {
        key.contains(&self.key)
    }
}

impl Card {
    pub fn creator(&self) -> String {
        self.data.text("creator")
    }

    /// True if the word occurs in one of the texts that say who the character is.
    pub fn mentions(&self, word: &SearchWord) -> bool {
        let Some(pattern) = &word.pattern else {
            return false;
        };
        SEARCHED_TEXTS
            .iter()
            .any(|key| match self.data.string_as_written(key) {
                None => false,
                Some(json) if !word.is_plain && json.contains("\\u") => {
                    pattern.is_match(&self.data.text(key))
                }
                // The letter after a backslash belongs to an escape such as `\n`.
                Some(json) => pattern
                    .find_iter(json)
                    .any(|found| !json[..found.start()].ends_with('\\')),
            })
    }

    /// The start of the first message as plain words. Without one, it is the start of the description, if
    /// `may_read_description`.
    pub fn opening_words(&self, may_read_description: bool) -> String {
        let name = self.name();
        ["first_mes"]
            .into_iter()
            .chain(may_read_description.then_some("description"))
            .map(|key| super::blurb::blurb(&self.data.text(key), &name))
            .find(|words| !words.is_empty())
            .unwrap_or_default()
    }
}
