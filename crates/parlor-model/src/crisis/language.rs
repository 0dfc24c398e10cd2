//! One language: its file, and how its phrases are matched in a text.

use super::index::{IndexedPhrases, PhraseCandidate};
use super::letters::Letters;
use super::phrase::{CrisisPhrase, NamedChoices, PhraseSearch, alternatives, find_all, is_outside};
use schemars::JsonSchema;
use serde::Deserialize;
use std::collections::BTreeMap;

/// A language as its file has it. In a file of a world's own, what is left out stays as Parlor has it,
/// and phrases are added to those that Parlor has.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct LanguageFile {
    /// Its tag: "de", or "de-AT" for a language that Parlor does not have yet.
    pub language: String,
    /// Where help is to be had, for whoever speaks of killing or harming themselves.
    pub help: Option<String>,
    /// What a character without a language model says then.
    pub answers: Vec<String>,
    /// What such a character says to the lines after that one.
    pub later: Vec<String>,
    /// False: it is written without blanks between words.
    pub blanks: Option<bool>,
    /// Common words that tell it from languages in which a phrase reads the same.
    pub typical: Vec<String>,
    /// Names for words that phrases share.
    pub words: BTreeMap<String, String>,
    /// How people say it of themselves.
    pub phrases: Vec<String>,
    /// How people say it of somebody whom they know.
    pub others: Vec<String>,
    /// Words that tell that `others` is about a story.
    pub stories: Vec<String>,
    /// What means something else.
    pub harmless: Vec<String>,
    /// What else is painful to speak of.
    pub pain: PainTable,
}

/// `[pain]` in a language's file. An entry of a list may hold several phrases, separated by `|`.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct PainTable {
    /// What a character without a language model says to a painful line.
    pub answers: Vec<String>,
    /// How people tell of a death, an illness, abuse or despair.
    pub phrases: Vec<String>,
    /// Words that often belong to such a line, but not always.
    pub hints: Vec<String>,
    /// What means something else.
    pub harmless: Vec<String>,
}

impl LanguageFile {
    /// Merges this file over `known`, which supplies whatever the file leaves out.
    pub(super) fn over(self, known: &Self) -> Self {
        let texts = |own: Vec<String>, known: &[String]| {
            if own.is_empty() { known.to_vec() } else { own }
        };
        let both = |own: Vec<String>, known: &[String]| [known, &own].concat();
        let mut words = known.words.clone();
        words.extend(self.words);
        Self {
            language: self.language,
            help: self.help.or_else(|| known.help.clone()),
            answers: texts(self.answers, &known.answers),
            later: texts(self.later, &known.later),
            blanks: self.blanks.or(known.blanks),
            typical: both(self.typical, &known.typical),
            words,
            phrases: both(self.phrases, &known.phrases),
            others: both(self.others, &known.others),
            stories: both(self.stories, &known.stories),
            harmless: both(self.harmless, &known.harmless),
            pain: PainTable {
                answers: texts(self.pain.answers, &known.pain.answers),
                phrases: both(self.pain.phrases, &known.pain.phrases),
                hints: both(self.pain.hints, &known.pain.hints),
                harmless: both(self.pain.harmless, &known.pain.harmless),
            },
        }
    }
}

/// How people speak of killing or harming themselves in one language, and the answers to give.
#[derive(Debug, Clone)]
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
    phrases: Vec<CrisisPhrase>,
    /// How many of the phrases are about oneself.
    own: usize,
    stories: Vec<CrisisPhrase>,
    harmless: Vec<CrisisPhrase>,
    typical: Vec<CrisisPhrase>,
}

impl CrisisLanguage {
    /// Parses the phrases of a file.
    ///
    /// # Errors
    /// Every problem found, one sentence each.
    pub(super) fn new(file: &LanguageFile) -> Result<Self, Vec<String>> {
        let mut wrong = Vec::new();
        let named = named(&file.words, &mut wrong);
        let mut phrases = |key: &str, texts: &[String]| phrases(key, texts, &named, &mut wrong);
        let own = phrases("phrases", &file.phrases);
        let language = Self {
            tag: file.language.clone(),
            help: file.help.clone().unwrap_or_default(),
            answers: file.answers.clone(),
            later: if file.later.is_empty() {
                file.answers.clone()
            } else {
                file.later.clone()
            },
            has_blanks: file.blanks.unwrap_or(true),
            own: own.len(),
            phrases: [own, phrases("others", &file.others)].concat(),
            stories: phrases("stories", &file.stories),
            harmless: phrases("harmless", &file.harmless),
            typical: phrases("typical", &file.typical),
        };
        let is_empty = |text: &String| text.trim().is_empty();
        for (key, is_missing) in [
            ("language", is_empty(&language.tag)),
            ("help", is_empty(&language.help)),
            ("answers", language.answers.is_empty()),
            ("phrases", file.phrases.is_empty()),
        ] {
            if is_missing {
                wrong.push(format!("'{key}' is missing"));
            }
        }
        if language.answers.iter().chain(&language.later).any(is_empty) {
            wrong.push("an answer is empty".to_owned());
        }
        if wrong.is_empty() {
            Ok(language)
        } else {
            Err(wrong)
        }
    }

    /// Scores how clearly `text` mentions suicide or self-harm in this language: the length of the longest match in
    /// letters, then the number of typical words. `None` if there is no match. Only the given `phrases` are tried.
    pub(super) fn find(
        &self,
        text: &Letters,
        phrases: &[PhraseCandidate],
    ) -> Option<(usize, usize)> {
        let search = PhraseSearch::new(text, self.has_blanks);
        let all = |phrases: &[CrisisPhrase]| find_all(phrases, &search);
        let (mut found, mut others) = (Vec::new(), Vec::new());
        for PhraseCandidate { index, passages } in phrases {
            let found = if *index < self.own {
                &mut found
            } else {
                &mut others
            };
            if let Some(phrase) = self.phrases.get(*index) {
                phrase.find(&search, passages, found);
            }
        }
        if !others.is_empty() && all(&self.stories).is_empty() {
            found.extend(others);
        }
        if found.is_empty() {
            return None;
        }
        let harmless = all(&self.harmless);
        let longest = found
            .iter()
            .filter(|found| is_outside(found, &harmless))
            .map(ExactSizeIterator::len)
            .max()?;
        Some((longest, all(&self.typical).len()))
    }
}

impl IndexedPhrases for CrisisLanguage {
    fn phrases(&self) -> &[CrisisPhrase] {
        &self.phrases
    }
}

/// Resolves the named words; a definition may refer to one that comes later.
pub(super) fn named(words: &BTreeMap<String, String>, wrong: &mut Vec<String>) -> NamedChoices {
    let mut named = NamedChoices::new();
    loop {
        let known = named.len();
        let mut left = Vec::new();
        for (name, text) in words.iter().filter(|(name, _)| !named.contains_key(*name)) {
            match alternatives(text, &named) {
                Ok(words) => left.push((name, Ok(words))),
                Err(why) => left.push((name, Err(why))),
            }
        }
        let mut failed = Vec::new();
        for (name, found) in left {
            match found {
                Ok(words) => drop(named.insert(name.clone(), words)),
                Err(why) => failed.push(format!("[words] '{name}': {why}")),
            }
        }
        if named.len() == known {
            wrong.extend(failed);
            return named;
        }
    }
}

pub(super) fn phrases(
    key: &str,
    texts: &[String],
    named: &NamedChoices,
    wrong: &mut Vec<String>,
) -> Vec<CrisisPhrase> {
    let mut phrases = Vec::new();
    for text in texts {
        match CrisisPhrase::parse(text, named) {
            Ok(phrase) => phrases.push(phrase),
            Err(why) => wrong.push(format!("'{key}' has '{text}': {why}")),
        }
    }
    phrases
}
