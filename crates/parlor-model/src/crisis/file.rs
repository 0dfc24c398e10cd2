//! The file of one language.

use super::phrase_list::{NamedWords, PhraseList, each_of};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A language as its file has it. In a file of a world's own, what is left out stays as Parlor has it,
/// and phrases are added to those that Parlor has.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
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
    /// Idioms. One cancels a phrase only if it has all the words that the phrase matched.
    pub harmless: Vec<String>,
    /// What else is painful to speak of.
    pub pain: PainTable,
}

/// `[pain]` in a language's file. An entry of a list may hold several phrases, separated by `|`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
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

    /// Its phrases about oneself, followed by those about others.
    pub(super) fn crisis_phrases(&self, words: &Arc<NamedWords>) -> PhraseList {
        PhraseList::new(words, self.phrases.iter().chain(&self.others))
    }

    /// Its phrases that tell of pain, followed by the hints.
    pub(super) fn pain_phrases(&self, words: &Arc<NamedWords>) -> PhraseList {
        PhraseList::new(
            words,
            each_of(&self.pain.phrases).chain(each_of(&self.pain.hints)),
        )
    }

    /// Everything that is wrong with it, one sentence each. Only a file without problems may be used.
    pub(super) fn problems(&self) -> Vec<String> {
        let words = NamedWords::new(&self.words);
        let mut wrong = words.problems();
        for (key, texts) in [
            ("'phrases'", &self.phrases),
            ("'others'", &self.others),
            ("'stories'", &self.stories),
            ("'harmless'", &self.harmless),
            ("'typical'", &self.typical),
        ] {
            wrong.extend(PhraseList::new(&words, texts).problems(key));
        }
        for (key, texts) in [
            ("[pain] 'phrases'", &self.pain.phrases),
            ("[pain] 'hints'", &self.pain.hints),
            ("[pain] 'harmless'", &self.pain.harmless),
        ] {
            wrong.extend(PhraseList::new(&words, each_of(texts)).problems(key));
        }
        let is_empty = |text: &String| text.trim().is_empty();
        for (key, is_missing) in [
            ("language", is_empty(&self.language)),
            ("help", self.help.as_ref().is_none_or(is_empty)),
            ("answers", self.answers.is_empty()),
            ("phrases", self.phrases.is_empty()),
        ] {
            if is_missing {
                wrong.push(format!("'{key}' is missing"));
            }
        }
        if self.answers.iter().chain(&self.later).any(is_empty) {
            wrong.push("an answer is empty".to_owned());
        }
        if self.pain.answers.iter().any(is_empty) {
            wrong.push("[pain] an answer is empty".to_owned());
        }
        wrong
    }
}
