//! What is to be drafted: a person's options, checked and completed.

use crate::language;
use crate::phrasebook::DraftPhrases;
use crate::story::{self, PASSAGES_MAX};
use parlor_llm::prompt::data;
use parlor_model::Slug;
use parlor_model::text::{with_thousands_separators, words};
use parlor_services::world_drafter::DraftOptions;
use serde::{Deserialize, Serialize};
use std::ops::RangeInclusive;

/// No story within the limit is longer than this, so a larger file need not be read.
pub const SOURCE_BYTES_MAX: usize = 1 << 20;
const CAST_MAX: usize = 8;
/// How many words of a sentence go into the world's name.
const SLUG_WORDS_MAX: usize = 4;
const DERIVED_SLUG_BYTES_MAX: usize = 40;
/// A number counts as the size of the cast only among the first words, as in "the three keepers".
const COUNTING_WORDS: usize = 2;
/// Beside one of these words, a number counts something else.
const NOT_PEOPLE: [&str; 7] = [
    "hundred", "thousand", "years", "months", "weeks", "days", "hours",
];

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DraftBrief {
    pub name: Slug,
    /// The sentence or the story, as one line that is safe in a prompt.
    pub(crate) source: String,
    pub(crate) is_mystery: bool,
    pub(crate) cast_size: usize,
    /// The language's English name.
    pub(crate) language: String,
    /// True if the model is to name the language, because the text is too short to tell.
    #[serde(default)]
    pub(crate) asks_language: bool,
    /// True if the size of the cast follows from the text.
    #[serde(default)]
    derives_size: bool,
    pub(crate) hides_solution: bool,
    pub seed: u64,
}

impl DraftBrief {
    /// Completes the options. The name is derived from their text, and the caller may replace it. `any_seed` is used if the
    /// options have none.
    ///
    /// # Errors
    /// Returns what is wrong with the options, and the remedy.
    pub fn new(options: &DraftOptions, any_seed: u64) -> Result<Self, String> {
        if options.source.len() > SOURCE_BYTES_MAX {
            return Err(too_long_message(&options.source, None));
        }
        if options.source.contains('\0') {
            return Err("the story is not plain text: save it as a .txt file".to_owned());
        }
        let source = data::line(&options.source);
        let language = match &options.language {
            Some(name) => language::named(name)?,
            None => language::of_text(&source),
        };

        let brief = Self {
            name: name_of(&source),
            is_mystery: options.is_mystery,
            cast_size: options
                .characters
                .unwrap_or_else(|| derived_size(&source, language, options.is_mystery)),
            asks_language: options.language.is_none() && !language::is_evident(&source),
            derives_size: options.characters.is_none(),
            language: language.to_owned(),
            hides_solution: options.hides_solution,
            seed: options.seed.unwrap_or(any_seed),
            source,
        };
        brief.check()?;
        Ok(brief)
    }

    /// Returns an error that names the remedy if the text or the options are outside the limits of a draft.
    pub(crate) fn check(&self) -> Result<(), String> {
        if !self.source.contains(char::is_alphabetic) {
            return Err(
                "there are no words to draft from: describe the world in a sentence".to_owned(),
            );
        }
        let passages = story::passages(&self.source);
        if passages.len() > PASSAGES_MAX {
            let readable_chars = passages[..PASSAGES_MAX]
                .iter()
                .map(|passage| passage.chars().count())
                .sum();
            return Err(too_long_message(&self.source, Some(readable_chars)));
        }

        let sizes = cast_sizes(self.is_mystery);
        if !sizes.contains(&self.cast_size) {
            let kind = if self.is_mystery { "mystery" } else { "world" };
            return Err(format!(
                "a drafted {kind} has {} to {CAST_MAX} characters, not {}; you can add more to its file",
                sizes.start(),
                self.cast_size
            ));
        }
        if self.hides_solution && !self.is_mystery {
            return Err("only a mystery has a solution to hide".to_owned());
        }
        language::named(&self.language).map(drop)
    }

    /// True if both ask for the same draft. A seed that was drawn doesn't count, and nor does a language that was guessed.
    pub fn is_like(&self, other: &Self, compares_seeds: bool) -> bool {
        let mut other = other.clone();
        if self.asks_language && other.asks_language {
            other.language.clone_from(&self.language);
            other.derive_cast_size_again();
        }
        if !compares_seeds {
            other.seed = self.seed;
        }
        // These two flags only record how a value was arrived at, so they are left out of the comparison.
        *self
            == Self {
                asks_language: self.asks_language,
                derives_size: self.derives_size,
                ..other
            }
    }

    /// Reads the size of the cast again, after the language has changed.
    pub(crate) fn derive_cast_size_again(&mut self) {
        if self.derives_size {
            self.cast_size = derived_size(&self.source, &self.language, self.is_mystery);
        }
    }

    pub(crate) fn is_english(&self) -> bool {
        self.language == language::ENGLISH
    }

    /// The phrases of its language, or else the English ones.
    pub(crate) fn phrasebook(&self) -> &'static DraftPhrases {
        DraftPhrases::of(&self.language).unwrap_or_else(DraftPhrases::english)
    }

    /// True if the model has to translate the English phrases.
    pub(crate) fn needs_translation(&self) -> bool {
        DraftPhrases::of(&self.language).is_none()
    }
}

fn cast_sizes(is_mystery: bool) -> RangeInclusive<usize> {
    if is_mystery {
        3..=CAST_MAX
    } else {
        2..=CAST_MAX
    }
}

/// The size of the cast that the text asks for, if that is an allowed size, or else the default.
fn derived_size(source: &str, language: &str, is_mystery: bool) -> usize {
    leading_number(source, language)
        .filter(|count| cast_sizes(is_mystery).contains(count))
        .unwrap_or(if is_mystery { 5 } else { 4 })
}

/// The message for a story that is too long. `readable_chars` is how many of its characters a draft could read, if
/// they have been counted.
fn too_long_message(story: &str, readable_chars: Option<usize>) -> String {
    let limit = readable_chars.map_or_else(
        || "about 50,000 of English".to_owned(),
        |count| {
            format!(
                "about {} of this text",
                with_thousands_separators(count / 100 * 100)
            )
        },
    );
    format!(
        "the story has {} characters, and a draft reads {limit} at most: shorten it, or use its first chapters",
        with_thousands_separators(story.chars().count())
    )
}

/// The number with which a one-sentence idea begins, as in "three keepers of a lighthouse". A longer story has none.
fn leading_number(source: &str, language: &str) -> Option<usize> {
    if !story::passages(source).is_empty() {
        return None;
    }
    let lower = source.to_lowercase();
    let words: Vec<_> = lower.split(' ').take(COUNTING_WORDS + 1).collect();
    if words.iter().any(|word| NOT_PEOPLE.contains(word)) {
        return None;
    }
    words
        .iter()
        .take(COUNTING_WORDS)
        .find_map(|word| language::number_in(word, language))
}

/// A name from the words before the first comma or full stop, without the filler words.
fn name_of(source: &str) -> Slug {
    let key_words: Vec<_> = source
        .split([',', '.', ';', ':', '，', '。', '、'])
        .find(|clause| clause.contains(char::is_alphabetic))
        .unwrap_or(source)
        .split_whitespace()
        .filter(|word| !words::is_filler(&word.to_lowercase()))
        .take(SLUG_WORDS_MAX)
        .collect();

    let full_slug = Slug::candidates(&key_words.join(" "))
        .next()
        .expect("every name has some");
    // A slug is ASCII, so it can be cut at any byte.
    let truncated = &full_slug.as_str()[..full_slug.as_str().len().min(DERIVED_SLUG_BYTES_MAX)];
    Slug::new(truncated.trim_end_matches('-')).unwrap_or(full_slug)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn brief(source: &str, is_mystery: bool) -> Result<DraftBrief, String> {
        let options = DraftOptions {
            source: source.to_owned(),
            is_mystery,
            ..DraftOptions::default()
        };
        DraftBrief::new(&options, 7)
    }

    #[test]
    fn the_name_the_size_of_the_cast_and_the_language_follow_from_the_sentence() {
        for (source, is_mystery, name, size, language) in [
            (
                "three lighthouse keepers, one of whom is lying",
                true,
                "three-lighthouse-keepers",
                3,
                "English",
            ),
            (
                "Fünf Nonnen und ein Geheimnis",
                false,
                "funf-nonnen-und-ein",
                5,
                "German",
            ),
            (
                "a hotel with two towers",
                false,
                "hotel-two-towers",
                4,
                "English",
            ),
            (
                "Two hundred years later",
                false,
                "two-hundred-years-later",
                4,
                "English",
            ),
            (
                "三个灯塔看守人",
                false,
                "san-ge-deng-ta-kan-shou-ren",
                3,
                "Chinese",
            ),
            ("two sisters", true, "two-sisters", 5, "English"),
        ] {
            let brief = brief(source, is_mystery).unwrap();
            assert_eq!(
                (brief.name.as_str(), brief.cast_size, &*brief.language),
                (name, size, language)
            );
        }
    }

    #[test]
    fn a_text_without_words_or_beyond_the_limit_is_refused_with_the_remedy() {
        assert!(
            brief(" 12 \n", false)
                .unwrap_err()
                .contains("describe the world")
        );

        let sentence = "The lamp went out at midnight, and nobody had touched it. ";
        assert!(brief(&sentence.repeat(800), false).is_ok());
        for copies in [1_200, 30_000] {
            assert!(
                brief(&sentence.repeat(copies), false)
                    .unwrap_err()
                    .contains("shorten it")
            );
        }
    }
}
