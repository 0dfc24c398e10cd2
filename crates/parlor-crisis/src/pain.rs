//! Detects painful subjects: a death, an illness, abuse, despair.

use super::crisis::pick_unsaid;
use super::file::LanguageFile;
use super::index::PhraseCandidate;
use super::letters::Letters;
use super::phrase::{PhraseSearch, find_all};
use super::phrase_list::{NamedWords, PhraseList, each_of};
use parlor_model::process::dice::Dice;
use std::ops::Range;
use std::sync::Arc;

/// The language of the bundled worlds. It is chosen if a line could be in several languages.
pub(super) const DEFAULT_LANGUAGE: &str = "en";
/// Where several languages match, a typical word counts as much as this many letters of the match.
const TYPICAL_WORD_LETTERS: usize = 3;

/// How painful a line is. No such line is passed on as gossip.
#[derive(Debug, Clone)]
pub enum Pain {
    /// It may be painful.
    Hinted,
    /// It tells of a death, an illness, abuse or despair.
    Told(Arc<PainLanguage>),
    /// It speaks of a danger, such as suicide, poisoning or violence.
    Crisis(Arc<PainLanguage>),
}

/// The care that an answer takes because of what people have said.
#[derive(Debug, Clone, Default)]
pub enum Tact {
    #[default]
    Usual,
    /// Something painful was hinted at, or told a moment ago.
    Careful,
    /// The lines being answered tell of something painful.
    Consoling(Arc<PainLanguage>),
}

impl Tact {
    /// The answer of a character without a language model, preferring one that is not in `said`. `None` if the
    /// character should answer as usual.
    pub fn answer(&self, said: &[&str], dice: &Dice) -> Option<&str> {
        match self {
            Self::Usual | Self::Careful => None,
            Self::Consoling(language) => {
                let answers: Vec<_> = language.answers.iter().map(String::as_str).collect();
                pick_unsaid(&answers, said, dice)
            }
        }
    }
}

/// How people tell of pain in one language, and the answers to give.
#[derive(Debug)]
pub struct PainLanguage {
    /// Its tag: `de`.
    pub tag: String,
    /// Answers of scripted characters.
    pub answers: Vec<String>,
    has_blanks: bool,
    counts_doubles: bool,
    /// The phrases that state something painful, followed by the hints.
    phrases: PhraseList,
    /// How many of the phrases are not hints.
    non_hint_count: usize,
    harmless: PhraseList,
    typical: PhraseList,
}

impl PainLanguage {
    pub(super) fn new(file: &LanguageFile, words: &Arc<NamedWords>) -> Self {
        // The first list that has any answers is used.
        let lists = [&file.pain.answers, &file.later, &file.answers];
        let answers = lists.into_iter().find(|answers| !answers.is_empty());
        Self {
            tag: file.language.clone(),
            answers: answers.cloned().unwrap_or_default(),
            has_blanks: file.blanks.unwrap_or(true),
            counts_doubles: file.doubles.unwrap_or(false),
            phrases: file.pain_phrases(words),
            non_hint_count: each_of(&file.pain.phrases).count(),
            harmless: PhraseList::new(words, each_of(&file.pain.harmless)),
            typical: PhraseList::new(words, &file.typical),
        }
    }

    /// True for the language that the bundled worlds speak.
    pub fn is_default(&self) -> bool {
        self.tag == DEFAULT_LANGUAGE
    }
}

/// What the phrases of one language found in a text.
struct PainMatches<'a> {
    language: &'a Arc<PainLanguage>,
    told: Vec<Range<usize>>,
    hinted: Vec<Range<usize>>,
    /// How many words of the text are typical of the language.
    typical: usize,
}

/// The pain that was found in a text.
pub(super) struct FoundPain {
    pub(super) pain: Pain,
    /// Where it is told. Empty for a hint.
    pub(super) told: Vec<Range<usize>>,
}

/// Searches a text for every kind of pain except [`Pain::Crisis`]. If two languages have the same tag, only the first
/// is used.
pub(super) fn search<'a>(
    text: &Letters,
    candidates: impl Iterator<Item = (&'a Arc<PainLanguage>, Vec<PhraseCandidate>)>,
) -> Option<FoundPain> {
    let mut matches_by_language: Vec<PainMatches<'_>> = Vec::new();
    // Neighbouring languages share words, so an idiom of one counts for all.
    let mut harmless = Vec::new();
    let mut searched_tags: Vec<&str> = Vec::new();
    for (language, candidates) in candidates {
        if searched_tags.contains(&language.tag.as_str()) {
            continue;
        }
        searched_tags.push(&language.tag);

        let search = PhraseSearch::of_whole_words(text, language.has_blanks)
            .counting_doubles(language.counts_doubles);
        let mut told = Vec::new();
        let mut hinted = Vec::new();
        for PhraseCandidate { index, passages } in &candidates {
            let ranges = if *index < language.non_hint_count {
                &mut told
            } else {
                &mut hinted
            };
            language.phrases.get(*index).find(&search, passages, ranges);
        }

        if !told.is_empty() || !hinted.is_empty() {
            harmless.extend(find_all(language.harmless.iter(), &search));
            let typical = find_all(language.typical.iter(), &search).len();
            matches_by_language.push(PainMatches {
                language,
                told,
                hinted,
                typical,
            });
        }
    }

    pain_outside_idioms(&matches_by_language, &harmless)
}

/// Judges the matches that are not part of a `harmless` idiom. Pain that is told outranks a hint, and gets the language
/// with the longest match, where the words that are typical of a language count too.
fn pain_outside_idioms(
    matches_by_language: &[PainMatches<'_>],
    harmless: &[Range<usize>],
) -> Option<FoundPain> {
    let is_not_idiom = |range: &&Range<usize>| is_outside(range, harmless);
    // Reversed, so that the first language wins a tie: `zh` before `zh-Hant`.
    let scored = matches_by_language.iter().rev().filter_map(|matches| {
        let lengths = matches
            .told
            .iter()
            .filter(is_not_idiom)
            .map(ExactSizeIterator::len);
        let letters = lengths.max()? + TYPICAL_WORD_LETTERS * matches.typical;
        let score = (letters, matches.language.is_default());
        Some((score, matches))
    });
    if let Some((_, best)) = scored.max_by_key(|(score, _)| *score) {
        return Some(FoundPain {
            pain: Pain::Told(best.language.clone()),
            told: best.told.iter().filter(is_not_idiom).cloned().collect(),
        });
    }

    matches_by_language
        .iter()
        .flat_map(|matches| &matches.hinted)
        .any(|hint| is_not_idiom(&hint))
        .then(|| FoundPain {
            pain: Pain::Hinted,
            told: Vec::new(),
        })
}

/// True if a match shares no letter with any of `others`.
fn is_outside(found: &Range<usize>, others: &[Range<usize>]) -> bool {
    !others
        .iter()
        .any(|other| other.start < found.end && found.start < other.end)
}
