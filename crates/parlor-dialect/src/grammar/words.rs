//! Analyzes a heard line: its words, the cues they match, and the most distinctive word.

use foldhash::HashMap;
use parlor_model::text::tail;
use parlor_model::text::words::{Commonness, is_apostrophe, is_common, tokens};
use std::ops::RangeInclusive;

/// How many bytes of a heard line are analyzed. The end is used, since the last words matter most.
const HEARD_BYTES_MAX: usize = 2_000;
/// The allowed length, in characters, of a word that is repeated back to someone.
const KEYWORD_CHARS: RangeInclusive<usize> = 3..=24;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct CueId(pub(crate) u16);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct LineWord<'a> {
    /// Letters and digits, with apostrophes inside.
    pub(super) text: &'a str,
    /// The index of its sentence.
    pub(super) sentence: u32,
    /// Whether it is the first word of its sentence.
    pub(super) starts_sentence: bool,
}

pub(super) fn words(line: &str) -> impl Iterator<Item = LineWord<'_>> {
    let mut sentence = 0;
    let mut is_sentence_empty = true;
    tokens(line).filter_map(move |token| {
        if token.kind.ends_sentence() && !is_sentence_empty {
            sentence += 1;
            is_sentence_empty = true;
        }
        if !token.kind.is_word() {
            return None;
        }

        let starts_sentence = is_sentence_empty;
        is_sentence_empty = false;
        Some(LineWord {
            text: token.text,
            sentence,
            starts_sentence,
        })
    })
}

/// A phrase that triggers a cue, stored without its first word.
#[derive(Debug, Clone)]
struct CuePhrase {
    rest: Vec<Box<str>>,
    cue: CueId,
    /// The length of the whole phrase, by which matches are ranked.
    chars: usize,
}

/// The cues found in a line.
#[derive(Debug, Clone, Default)]
pub(crate) struct LineAnalysis {
    /// Strongest first.
    pub(crate) cues: Vec<CueId>,
    /// The first cue matched a multi-word phrase in the last sentence, the strongest kind of match.
    pub(super) has_final_phrase: bool,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct CueIndex {
    by_first_word: HashMap<Box<str>, Vec<CuePhrase>>,
}

impl CueIndex {
    /// Makes `phrase` (one or more words) trigger `cue`. Returns false if it contains no word.
    pub(crate) fn add(&mut self, phrase: &str, cue: CueId) -> bool {
        let lower = phrase.to_lowercase();
        let mut parts = words(&lower).map(|word| Box::<str>::from(word.text));
        let Some(first) = parts.next() else {
            return false;
        };
        let rest = parts.collect();
        let phrase = CuePhrase {
            rest,
            cue,
            chars: lower.chars().count(),
        };
        self.by_first_word.entry(first).or_default().push(phrase);
        true
    }

    /// The cues in `line`, strongest first: those in its last sentence (which is what people answer), then by phrase
    /// length, then by position.
    pub(crate) fn find(&self, line: &str) -> LineAnalysis {
        if self.by_first_word.is_empty() {
            return LineAnalysis::default();
        }
        let lower = tail(line, HEARD_BYTES_MAX).to_lowercase();
        let words: Vec<_> = words(&lower).collect();
        let last_sentence = words.last().map_or(0, |word| word.sentence);

        let mut hits = Vec::new();
        for (at, word) in words.iter().enumerate() {
            for phrase in self.starting_with(word.text) {
                let rest = &words[at + 1..];
                let mut pairs = phrase.rest.iter().zip(rest);
                if rest.len() >= phrase.rest.len()
                    && pairs.all(|(cue_word, heard)| matches_word(cue_word, heard.text))
                {
                    hits.push(CueHit {
                        phrase,
                        is_in_last_sentence: word.sentence == last_sentence,
                    });
                }
            }
        }

        // The sort is stable, so ties stay in order of position.
        hits.sort_by_key(|hit| std::cmp::Reverse((hit.is_in_last_sentence, hit.phrase.chars)));
        let mut cues = Vec::with_capacity(hits.len());
        for hit in &hits {
            if !cues.contains(&hit.phrase.cue) {
                cues.push(hit.phrase.cue);
            }
        }
        let has_final_phrase = hits
            .first()
            .is_some_and(|hit| hit.is_in_last_sentence && !hit.phrase.rest.is_empty());
        LineAnalysis {
            cues,
            has_final_phrase,
        }
    }

    /// The phrases that begin with `word`, or else with the word without its possessive ending.
    fn starting_with(&self, word: &str) -> &[CuePhrase] {
        let stem = Some(without_possessive(word)).filter(|stem| stem.len() < word.len());
        self.by_first_word
            .get(word)
            .or_else(|| self.by_first_word.get(stem?))
            .map_or(&[], Vec::as_slice)
    }
}

/// A phrase that was found in a line.
struct CueHit<'a> {
    phrase: &'a CuePhrase,
    is_in_last_sentence: bool,
}

fn matches_word(cue_word: &str, heard_word: &str) -> bool {
    cue_word == heard_word || cue_word == without_possessive(heard_word)
}

/// A word without the possessive `'s`.
fn without_possessive(word: &str) -> &str {
    word.strip_suffix('s')
        .and_then(|rest| rest.strip_suffix(is_apostrophe))
        .unwrap_or(word)
}

/// The word that best indicates what `line` is about: the first longest one that is neither a stop word nor in
/// `names`. It is lowercased if it was only capitalized because it starts a sentence.
pub(super) fn keyword_of(line: &str, names: &[&str]) -> Option<String> {
    most_distinctive(words(tail(line, HEARD_BYTES_MAX)), names)
}

/// Like [`keyword_of`], among the words that look like nouns: names, and words between a determiner and a stop word
/// or the end of the sentence. That avoids answering "Where do you live?" with "Tell me more about live".
pub(super) fn noun_of(line: &str, names: &[&str]) -> Option<String> {
    let all: Vec<_> = words(tail(line, HEARD_BYTES_MAX)).collect();
    let nouns = (0..all.len())
        .filter(|at| looks_like_noun(&all, *at))
        .map(|at| all[at]);
    most_distinctive(nouns, names)
}

fn looks_like_noun(words: &[LineWord<'_>], at: usize) -> bool {
    const DETERMINERS: [&str; 8] = ["a", "an", "the", "my", "your", "his", "our", "their"];
    let word = &words[at];
    if word.starts_sentence {
        return false;
    }

    let is_name =
        word.text.starts_with(char::is_uppercase) && word.text.contains(char::is_lowercase);
    if is_name {
        return true;
    }
    let follows_determiner = DETERMINERS.contains(&words[at - 1].text.to_lowercase().as_str());
    follows_determiner
        && words
            .get(at + 1)
            .is_none_or(|next| next.starts_sentence || is_stop_word(&next.text.to_lowercase()))
}

/// True for a word, in lower case, that says nothing about a line's subject.
pub(crate) fn is_stop_word(word: &str) -> bool {
    word.len() < *KEYWORD_CHARS.start() || is_common(word, Commonness::Stop)
}

/// The longest distinctive word, and the first among equals. It is put in lower case if its capitals come only from
/// starting a sentence or from shouting.
fn most_distinctive<'a>(
    words: impl Iterator<Item = LineWord<'a>>,
    names: &[&str],
) -> Option<String> {
    let mut best: Option<(usize, LineWord<'_>)> = None;
    for word in words {
        let text = without_possessive(word.text);
        let chars = text.chars().count();
        let longer = best.as_ref().is_none_or(|(most, _)| chars > *most);
        if longer && KEYWORD_CHARS.contains(&chars) && is_distinctive(text, names) {
            best = Some((chars, LineWord { text, ..word }));
        }
    }
    let (chars, word) = best?;
    // A short word in capitals may be an abbreviation, so it keeps them.
    let shouted = chars > 4 && !word.text.chars().any(char::is_lowercase);
    Some(if word.starts_sentence || shouted {
        word.text.to_lowercase()
    } else {
        word.text.to_owned()
    })
}

fn is_distinctive(word: &str, names: &[&str]) -> bool {
    let lower = word.to_lowercase();
    !word.contains(is_apostrophe)
        && word.chars().any(char::is_alphabetic)
        && !is_stop_word(&lower)
        && !names
            .iter()
            .any(|name| name.split(' ').any(|part| part.eq_ignore_ascii_case(word)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn index(cues: &[(&str, u16)]) -> CueIndex {
        let mut index = CueIndex::default();
        for (phrase, cue) in cues {
            assert!(index.add(phrase, CueId(*cue)));
        }
        index
    }

    fn found(index: &CueIndex, line: &str) -> Vec<u16> {
        index.find(line).cues.into_iter().map(|cue| cue.0).collect()
    }

    #[test]
    fn a_cue_is_a_whole_word_whatever_its_case() {
        let index = index(&[("art", 1)]);
        assert_eq!(found(&index, "ART!"), [1]);
        assert_eq!(found(&index, "art's end"), [1]);
        assert_eq!(found(&index, "party"), [0u16; 0]);
        assert_eq!(found(&index, ""), [0u16; 0]);
    }

    #[test]
    fn cues_are_ordered_by_length_and_then_by_position() {
        let index = index(&[("job", 1), ("dinosaur", 2), ("cat", 3)]);
        assert_eq!(found(&index, "a job for a dinosaur"), [2, 1]);
        assert_eq!(found(&index, "a cat with a job"), [3, 1]);
    }

    #[test]
    fn cues_in_the_last_sentence_rank_first() {
        let index = index(&[("job", 1), ("dinosaur", 2)]);
        assert_eq!(found(&index, "I saw a dinosaur. How is the job?"), [1, 2]);
    }

    #[test]
    fn a_cue_may_be_a_phrase() {
        let index = index(&[("who ate my", 1), ("ate", 2)]);
        assert_eq!(found(&index, "So who ate my soup?"), [1, 2]);
        assert_eq!(found(&index, "So who ate?"), [2]);
        assert_eq!(found(&index, "who"), [0u16; 0]);
    }

    #[test]
    fn the_keyword_of_a_line_is_its_longest_meaningful_word() {
        let word = |line| keyword_of(line, &["Ross", "Rachel"]);
        assert_eq!(
            word("Somebody should really feed the pigeons").as_deref(),
            Some("pigeons")
        );
        assert_eq!(word("Pigeons, Rachel!").as_deref(), Some("pigeons"));
        assert_eq!(word("I met Barnaby").as_deref(), Some("Barnaby"));
        assert_eq!(word("MAGNIFICENT").as_deref(), Some("magnificent"));
        assert_eq!(word("what? you and I?"), None);
    }

    #[test]
    fn a_verb_is_not_taken_for_a_noun() {
        let noun = |line| noun_of(line, &["Ross"]);
        assert_eq!(noun("Where do you live, Ross?"), None);
        assert_eq!(noun("My old dog snores"), None);
        assert_eq!(noun("I repainted the shed today").as_deref(), Some("shed"));
        assert_eq!(noun("We discovered Lisbon").as_deref(), Some("Lisbon"));
    }

    #[test]
    fn only_the_end_of_a_very_long_line_is_searched_for_cues() {
        let line = format!("dinosaur {} job", "é".repeat(500_000));
        assert_eq!(found(&index(&[("job", 1), ("dinosaur", 2)]), &line), [1]);
    }
}
