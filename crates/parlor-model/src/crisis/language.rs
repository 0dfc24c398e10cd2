//! How the phrases of one language are matched in a text.

use super::file::LanguageFile;
use super::index::PhraseCandidate;
use super::letters::{Gap, Letters};
use super::phrase::{PhraseSearch, find_all};
use super::phrase_list::{NamedWords, PhraseList};
use std::cell::LazyCell;
use std::ops::Range;
use std::sync::Arc;

/// How people speak of killing or harming themselves in one language, and the answers to give.
#[derive(Debug)]
pub struct CrisisLanguage {
    /// Its tag: `de`.
    pub tag: String,
    /// Where to get help.
    pub help: String,
    /// Answers of scripted characters, never empty.
    pub answers: Vec<String>,
    /// Their answers to the lines that follow, never empty.
    pub later: Vec<String>,
    has_blanks: bool,
    /// Phrases about oneself, followed by those about others.
    phrases: PhraseList,
    /// How many of the phrases are about oneself.
    own: usize,
    stories: PhraseList,
    harmless: PhraseList,
    typical: PhraseList,
}

/// What the phrases of one language found in a text.
#[derive(Debug, Clone, Copy)]
pub(super) struct CrisisMatch {
    /// How clearly it is this language: the length of the longest match in letters, then the number of typical words.
    pub(super) score: (usize, usize),
    /// All that matched is also said in stories.
    pub(super) is_doubtful: bool,
}

impl CrisisLanguage {
    pub(super) fn new(file: &LanguageFile, words: &Arc<NamedWords>) -> Self {
        Self {
            tag: file.language.clone(),
            help: file.help.clone().unwrap_or_default(),
            answers: file.answers.clone(),
            later: if file.later.is_empty() {
                file.answers.clone()
            } else {
                file.later.clone()
            },
            has_blanks: file.blanks.unwrap_or(true),
            phrases: file.crisis_phrases(words),
            own: file.phrases.len(),
            stories: PhraseList::new(words, &file.stories),
            harmless: PhraseList::new(words, &file.harmless),
            typical: PhraseList::new(words, &file.typical),
        }
    }

    /// Looks for suicide or self-harm in `text`. Only the given `phrases` are tried.
    pub(super) fn find(&self, text: &Letters, phrases: &[PhraseCandidate]) -> Option<CrisisMatch> {
        let search = PhraseSearch::new(text, self.has_blanks);
        let all = |phrases: &PhraseList| find_all(phrases.iter(), &search);
        let idioms = LazyCell::new(|| all(&self.harmless));
        let is_story = LazyCell::new(|| !all(&self.stories).is_empty());
        let mut longest = None;
        let mut is_doubtful = true;
        for PhraseCandidate { index, passages } in phrases {
            let phrase = self.phrases.get(*index);
            let is_about_others = *index >= self.own;
            let mut found = Vec::new();
            phrase.find(&search, passages, &mut found);
            found.retain(|words| !idioms.iter().any(|idiom| cancels(idiom, words, text)));
            if found.is_empty() || is_about_others && *is_story {
                continue;
            }
            longest = longest.max(found.iter().map(ExactSizeIterator::len).max());
            is_doubtful &= phrase.is_doubtful || is_about_others;
        }
        Some(CrisisMatch {
            score: (longest?, all(&self.typical).len()),
            is_doubtful,
        })
    }
}

/// An idiom cancels only words that it was written for, so it must have them all: "life with" leaves "end my life"
/// standing. And it is said in one breath: "No, quiero morir" is not "no quiero morir".
fn cancels(idiom: &Range<usize>, words: &Range<usize>, text: &Letters) -> bool {
    let has_all = idiom.start <= words.start && words.end <= idiom.end;
    has_all && (idiom.start + 1..idiom.end).all(|at| text.gap(at) < Gap::Pause)
}
