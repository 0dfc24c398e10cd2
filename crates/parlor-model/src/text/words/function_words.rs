//! Articles, prepositions and the like in many languages. They say nothing about the subject of a text.
//!
//! One language's article is another's noun ("die", "son"), so a text loses only those of the language that it seems to
//! be written in.

use super::{is_filler, words};
use foldhash::HashMap;
use std::sync::LazyLock;

/// The languages whose lists hold little else than function words.
#[rustfmt::skip] // one word a line would be half a page
const LANGUAGES: [&str; 33] = [
    "ar", "bg", "bn", "ca", "cs", "da", "de", "el", "es", "fa", "fi", "fr", "he", "hi", "hr", "hu", "id", "it", "ja",
    "ko", "nl", "no", "pl", "pt", "ro", "ru", "sk", "sl", "sv", "th", "tr", "uk", "zh",
];
/// The English prepositions that are not among the fillers.
#[rustfmt::skip]
const PREPOSITIONS: [&str; 22] = [
    "above", "across", "against", "along", "among", "around", "behind", "below", "beneath", "beside", "between",
    "during", "near", "off", "onto", "over", "through", "toward", "towards", "under", "upon", "without",
];
/// Prepositions of place and time that the lists lack.
const MORE_PREPOSITIONS: [(&str, &str); 5] = [
    ("de", "beim gegenüber hinterm neben unterm"),
    (
        "es",
        "bajo cerca debajo dentro detrás encima hacia junto tras",
    ),
    (
        "fr",
        "après avant chez contre derrière dessous dessus devant entre pendant près sans sous vers",
    ),
    (
        "it",
        "davanti dentro dietro dopo senza sopra sotto verso vicino",
    ),
    (
        "pt",
        "após atrás cima contra debaixo dentro desde durante embaixo junto perto sob sobre",
    ),
];
/// A single listed word shows a language only if it is no longer than this, since longer ones may be English nouns.
const SHORT_WORD_CHARS_MAX: usize = 2;

/// For each folded word, the languages that list it: one bit for each of [`LANGUAGES`].
static LANGUAGES_BY_WORD: LazyLock<HashMap<String, u64>> = LazyLock::new(|| {
    let mut listed = HashMap::default();
    for (bit, language) in LANGUAGES.into_iter().enumerate() {
        let more = MORE_PREPOSITIONS
            .iter()
            .filter(|(listed_for, _)| *listed_for == language)
            .flat_map(|(_, words)| words.split(' '));

        for entry in stop_words::lookup(language)
            .unwrap_or_default()
            .iter()
            .copied()
            .chain(more)
        {
            // Only an entry that is a single word as a whole is used.
            let whole = words(entry)
                .into_iter()
                .find(|word| word.end - word.start == entry.len());
            if let Some(word) = whole {
                *listed.entry(word.text).or_default() |= 1 << bit;
            }
        }
    }
    listed
});

/// The languages other than English that a text may be in, judged by its function words.
struct LikeliestLanguages {
    /// One bit for each of [`LANGUAGES`].
    bits: u64,
    /// How many of the text's words each of them lists.
    word_count: usize,
}

impl LikeliestLanguages {
    /// `None` if English is as likely as any other.
    fn of(words: &[String]) -> Option<Self> {
        let languages_per_word: Vec<_> = words.iter().map(|word| languages_of(word)).collect();
        let counts: [usize; LANGUAGES.len()] = std::array::from_fn(|bit| {
            languages_per_word
                .iter()
                .filter(|bits| *bits & (1 << bit) != 0)
                .count()
        });
        let count_max = counts.into_iter().max()?;

        let likeliest = counts
            .into_iter()
            .enumerate()
            .filter(|(_, count)| *count == count_max);
        let english_count = words
            .iter()
            .filter(|word| is_english_function_word(word))
            .count();
        if count_max <= english_count {
            return None;
        }
        Some(Self {
            bits: likeliest.fold(0, |bits, (bit, _)| bits | 1 << bit),
            word_count: count_max,
        })
    }

    fn has_function_word(&self, word: &str) -> bool {
        let is_language_certain =
            self.word_count > 1 || word.chars().count() <= SHORT_WORD_CHARS_MAX;
        is_language_certain && languages_of(word) & self.bits != 0
    }
}

/// Removes the function words from the folded words of one text.
pub fn remove_function_words(words: &mut Vec<String>) {
    let foreign = LikeliestLanguages::of(words);
    words.retain(|word| {
        let is_listed = match &foreign {
            Some(languages) => languages.has_function_word(word),
            None => is_english_function_word(word),
        };
        !is_listed && !is_hiragana_ending(word)
    });
}

/// True if the function words of a text show that it is not in English.
pub fn is_foreign(text: &str) -> bool {
    let folded: Vec<_> = words(text).into_iter().map(|word| word.text).collect();
    LikeliestLanguages::of(&folded).is_some_and(|languages| languages.word_count > 1)
}

fn languages_of(word: &str) -> u64 {
    LANGUAGES_BY_WORD.get(word).copied().unwrap_or(0)
}

fn is_english_function_word(word: &str) -> bool {
    is_filler(word) || PREPOSITIONS.contains(&word)
}

/// Japanese writes its particles and endings in hiragana, which [`words`] cuts into single letters and pairs.
fn is_hiragana_ending(word: &str) -> bool {
    word.chars().all(|c| ('\u{3041}'..='\u{309f}').contains(&c))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn left_of(text: &str) -> String {
        let mut folded: Vec<_> = words(text).into_iter().map(|word| word.text).collect();
        remove_function_words(&mut folded);
        folded.join(" ")
    }

    #[test]
    fn every_language_has_a_list() {
        assert!(
            LANGUAGES
                .iter()
                .all(|language| stop_words::lookup(language).is_some())
        );
    }

    #[test]
    fn a_text_loses_the_function_words_of_its_own_language() {
        for (text, left) in [
            (
                "Uma gaivota entrou pela claraboia e roubou o robalo",
                "gaivota entrou claraboia roubou robalo",
            ),
            ("O Joaquim?", "joaquim"),
            ("Che vende nella bottega?", "vende bottega"),
            ("Die Möwe saß auf dem Dach", "mowe sass dach"),
            ("Kto jest na targu?", "targu"),
            ("The key is under the hat", "key hat"),
            ("Did his son die in the war?", "son die war"),
            ("Marit hates men", "marit hates men"),
        ] {
            assert_eq!(left_of(text), left);
        }
    }
}
