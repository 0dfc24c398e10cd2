//! The one list of common English words. Those of other languages are recognised by their frequency.

use foldhash::HashMap;
use std::sync::LazyLock;

/// How little a word says, the least first. Whoever leaves out the words of one degree leaves out those before it too.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Commonness {
    /// It is not worth searching for: "the".
    Filler,
    /// It is not worth repeating back to somebody: "probably".
    Stop,
    /// It names no subject: "morning".
    Vague,
    /// It names no subject either, but may be a detail that somebody wants forgotten: "seven".
    Number,
    /// Any answer may contain it by chance: "door".
    Everyday,
}

static COMMON_WORDS: LazyLock<HashMap<&str, Commonness>> =
    LazyLock::new(|| common_words().collect());

/// Every listed word.
pub fn common_words() -> impl Iterator<Item = (&'static str, Commonness)> {
    let mut section = Commonness::Filler;
    include_str!("common_words.txt")
        .lines()
        .filter(|line| !line.starts_with('#'))
        .flat_map(str::split_whitespace)
        .filter_map(move |word| {
            section = match word {
                "[filler]" => Commonness::Filler,
                "[stop]" => Commonness::Stop,
                "[vague]" => Commonness::Vague,
                "[number]" => Commonness::Number,
                "[everyday]" => Commonness::Everyday,
                _ => return Some((word, section)),
            };
            None
        })
}

/// True if a word, in lower case, says no more than the words of this degree.
pub fn is_common(word: &str, degree: Commonness) -> bool {
    COMMON_WORDS
        .get(word)
        .is_some_and(|listed| *listed <= degree)
}

/// True for the commonest words, which say nothing about a line's subject.
pub fn is_filler(word: &str) -> bool {
    is_common(word, Commonness::Filler)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_word_is_listed_once_and_in_lower_case() {
        assert_eq!(common_words().count(), COMMON_WORDS.len());
        assert!(common_words().all(|(word, _)| word.bytes().all(|byte| byte.is_ascii_lowercase())));
    }

    #[test]
    fn a_degree_includes_the_commoner_ones() {
        assert!(is_filler("the") && !is_filler("probably"));
        assert!(is_common("the", Commonness::Stop) && is_common("probably", Commonness::Stop));
        assert!(!is_common("sandwich", Commonness::Everyday));
    }
}
