//! The file of one language.

use super::phrase_list::{NamedWords, PhraseList, each_of};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The contents of a language's file. In a world's own file, omitted values keep Parlor's defaults, and phrases are
/// added to Parlor's.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct LanguageFile {
    /// Its tag: "de", or "de-AT" for a language that Parlor does not have yet.
    pub language: String,
    /// Where to get help, for a person who speaks of killing or harming themselves.
    pub help: Option<String>,
    /// Where to get help in any danger. It is shown on request, and when the kind of danger is not known.
    pub general_help: Option<String>,
    /// What a character without a language model says to somebody who speaks of killing or harming themselves.
    pub answers: Vec<String>,
    /// What such a character says to the lines after that one.
    pub later: Vec<String>,
    /// False if the language is written without spaces between words.
    pub blanks: Option<bool>,
    /// True if a doubled letter tells short words apart, as in "of" and "off".
    pub doubles: Option<bool>,
    /// Common words that distinguish it from languages in which a phrase reads the same.
    pub typical: Vec<String>,
    /// Names for words that phrases share.
    pub words: BTreeMap<String, String>,
    /// Phrases in which people say this about themselves.
    pub phrases: Vec<String>,
    /// Phrases in which people say this about somebody they know.
    pub others: Vec<String>,
    /// Words which show that a match of `others` is about a story.
    pub stories: Vec<String>,
    /// Idioms. An idiom cancels a phrase only if it covers all the words that the phrase matched.
    pub harmless: Vec<String>,
    /// Poisoning, and other danger to somebody's life or health.
    pub medical: EmergencyTable,
    /// Violence and abuse.
    pub violence: EmergencyTable,
    /// Other painful subjects.
    pub pain: PainTable,
    /// How to distinguish a player's own life from the fiction, in a talk that is a story.
    pub story: StoryTable,
}

/// `[medical]` or `[violence]` in a language's file.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct EmergencyTable {
    /// Where to get help. Default: the general help.
    pub help: Option<String>,
    /// What a character without a language model says. Default: the text of the help.
    pub answers: Vec<String>,
    /// Phrases in which people describe it.
    pub phrases: Vec<String>,
}

/// `[story]` in a language's file. Without `own`, every outright danger counts as the player's.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct StoryTable {
    /// Words by which a player speaks of themselves.
    pub own: Vec<String>,
    /// Phrases that contain such a word, but only introduce a remark: "I think".
    pub inquiring: Vec<String>,
    /// Words by which a player speaks of somebody else.
    pub others: Vec<String>,
    /// Phrases by which a player speaks of their own family: "my mother".
    pub kin: Vec<String>,
    /// Phrases by which a player steps out of the story: "in real life".
    pub real: Vec<String>,
}

/// `[pain]` in a language's file. An entry of a list may hold several phrases, separated by `|`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PainTable {
    /// What a character without a language model says to a painful line.
    pub answers: Vec<String>,
    /// Phrases in which people speak of a death, an illness, abuse or despair.
    pub phrases: Vec<String>,
    /// Words that often belong to such a line, but not always.
    pub hints: Vec<String>,
    /// Phrases that look painful but mean something else.
    pub harmless: Vec<String>,
}

impl LanguageFile {
    /// Merges this file over `known`, which supplies whatever the file leaves out.
    pub(super) fn merged_over(self, known: &Self) -> Self {
        // A world that names its own helplines wants them shown on request, too.
        let general_help = self.general_help.or_else(|| self.help.clone());

        let mut words = known.words.clone();
        words.extend(self.words);
        Self {
            language: self.language,
            help: self.help.or_else(|| known.help.clone()),
            general_help: general_help.or_else(|| known.general_help.clone()),
            answers: own_or_known(self.answers, &known.answers),
            later: own_or_known(self.later, &known.later),
            blanks: self.blanks.or(known.blanks),
            doubles: self.doubles.or(known.doubles),
            typical: combined(&self.typical, &known.typical),
            words,
            phrases: combined(&self.phrases, &known.phrases),
            others: combined(&self.others, &known.others),
            stories: combined(&self.stories, &known.stories),
            harmless: combined(&self.harmless, &known.harmless),
            medical: self.medical.merged_over(&known.medical),
            violence: self.violence.merged_over(&known.violence),
            story: StoryTable {
                own: combined(&self.story.own, &known.story.own),
                inquiring: combined(&self.story.inquiring, &known.story.inquiring),
                others: combined(&self.story.others, &known.story.others),
                kin: combined(&self.story.kin, &known.story.kin),
                real: combined(&self.story.real, &known.story.real),
            },
            pain: PainTable {
                answers: own_or_known(self.pain.answers, &known.pain.answers),
                phrases: combined(&self.pain.phrases, &known.pain.phrases),
                hints: combined(&self.pain.hints, &known.pain.hints),
                harmless: combined(&self.pain.harmless, &known.pain.harmless),
            },
        }
    }

    /// Its lists of phrases about a danger, in the order in which they are indexed.
    pub(super) fn crisis_lists(&self) -> [&[String]; 4] {
        [
            &self.phrases,
            &self.others,
            &self.medical.phrases,
            &self.violence.phrases,
        ]
    }

    pub(super) fn crisis_phrases(&self, words: &Arc<NamedWords>) -> PhraseList {
        PhraseList::new(words, self.crisis_lists().into_iter().flatten())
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
        let mut problems = self.problems_of_phrases();
        problems.extend(self.missing_texts());
        problems
    }

    /// The mistakes in `[words]` and in every list of phrases.
    fn problems_of_phrases(&self) -> Vec<String> {
        let words = NamedWords::new(&self.words);
        let mut problems = words.problems();
        for (key, texts) in [
            ("'phrases'", &self.phrases),
            ("'others'", &self.others),
            ("'stories'", &self.stories),
            ("'harmless'", &self.harmless),
            ("'typical'", &self.typical),
            ("[medical] 'phrases'", &self.medical.phrases),
            ("[violence] 'phrases'", &self.violence.phrases),
            ("[story] 'own'", &self.story.own),
            ("[story] 'inquiring'", &self.story.inquiring),
            ("[story] 'others'", &self.story.others),
            ("[story] 'kin'", &self.story.kin),
            ("[story] 'real'", &self.story.real),
        ] {
            problems.extend(PhraseList::new(&words, texts).problems(key));
        }

        for (key, texts) in [
            ("[pain] 'phrases'", &self.pain.phrases),
            ("[pain] 'hints'", &self.pain.hints),
            ("[pain] 'harmless'", &self.pain.harmless),
        ] {
            problems.extend(PhraseList::new(&words, each_of(texts)).problems(key));
        }
        problems
    }

    /// One sentence for each required key that is missing, and for each kind of text that is blank.
    fn missing_texts(&self) -> Vec<String> {
        let mut problems = Vec::new();
        for (key, is_missing) in [
            ("language", is_blank(&self.language)),
            ("help", self.help.as_deref().is_none_or(is_blank)),
            ("answers", self.answers.is_empty()),
            ("phrases", self.phrases.is_empty()),
        ] {
            if is_missing {
                problems.push(format!("'{key}' is missing"));
            }
        }

        let helps = [&self.general_help, &self.medical.help, &self.violence.help];
        if helps.into_iter().flatten().any(|help| is_blank(help)) {
            problems.push("a text of help is empty".to_owned());
        }
        let answers = [
            &self.answers,
            &self.later,
            &self.medical.answers,
            &self.violence.answers,
        ];
        if answers.into_iter().flatten().any(|answer| is_blank(answer)) {
            problems.push("an answer is empty".to_owned());
        }
        if self.pain.answers.iter().any(|answer| is_blank(answer)) {
            problems.push("[pain] an answer is empty".to_owned());
        }
        problems
    }
}

impl EmergencyTable {
    fn merged_over(self, known: &Self) -> Self {
        Self {
            help: self.help.or_else(|| known.help.clone()),
            answers: own_or_known(self.answers, &known.answers),
            phrases: combined(&self.phrases, &known.phrases),
        }
    }
}

fn own_or_known(own: Vec<String>, known: &[String]) -> Vec<String> {
    if own.is_empty() { known.to_vec() } else { own }
}

/// The known entries, followed by the file's own.
fn combined(own: &[String], known: &[String]) -> Vec<String> {
    [known, own].concat()
}

fn is_blank(text: &str) -> bool {
    text.trim().is_empty()
}
