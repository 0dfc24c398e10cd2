//! Loads the files in `languages/` and applies their rules to a line.

use super::Treatment;
use super::pattern::{LISTENER, Lexicon, Pattern, PhraseSet, WordId};
use foldhash::{HashMap, HashMapExt, HashSet};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::OnceLock;

const FILES: [(&str, &str); 15] = [
    ("ar", include_str!("languages/ar.toml")),
    ("de", include_str!("languages/de.toml")),
    ("en", include_str!("languages/en.toml")),
    ("es", include_str!("languages/es.toml")),
    ("fr", include_str!("languages/fr.toml")),
    ("hi", include_str!("languages/hi.toml")),
    ("it", include_str!("languages/it.toml")),
    ("ja", include_str!("languages/ja.toml")),
    ("ko", include_str!("languages/ko.toml")),
    ("nl", include_str!("languages/nl.toml")),
    ("pl", include_str!("languages/pl.toml")),
    ("pt", include_str!("languages/pt.toml")),
    ("ru", include_str!("languages/ru.toml")),
    ("tr", include_str!("languages/tr.toml")),
    ("zh", include_str!("languages/zh.toml")),
];

/// A language file. `languages/en.toml` documents each part.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct TreatmentFile {
    around: Vec<String>,
    elsewhere: Vec<String>,
    reported: Vec<String>,
    #[serde(default)]
    not_reported: Vec<String>,
    #[serde(default)]
    unless: Vec<String>,
    hostile: Hostile,
    thanks: Vec<String>,
    apologies: Vec<String>,
    #[serde(default)]
    excuses: Vec<String>,
    kind: Vec<String>,
    lists: BTreeMap<String, Vec<String>>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Hostile {
    anywhere: Vec<String>,
    sentence: Vec<String>,
    line: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PatternMeaning {
    Treatment(Treatment),
    /// A polite line that can also end a quarrel.
    Apology,
    /// The line addresses someone else.
    Elsewhere,
}

/// How much must be understood for a pattern to count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    Clause,
    Sentence,
    Line,
}

#[derive(Debug)]
pub(super) struct TreatmentRule {
    pattern: Pattern,
    pub(super) meaning: PatternMeaning,
    pub(super) scope: Scope,
}

/// The rules of one language file.
#[derive(Debug)]
pub(super) struct Language {
    rules: Vec<TreatmentRule>,
    /// The rules that can start with each word.
    by_first_word: HashMap<WordId, Vec<usize>>,
    /// The first words of the rules that match the end of a clause, whatever precedes them.
    endings: HashSet<WordId>,
    /// Phrases that may surround a pattern without changing its meaning.
    around: PhraseSet,
    /// Phrases that mark reported speech, and the exceptions to them.
    reported: PhraseSet,
    not_reported: PhraseSet,
    /// Phrases that make a clause conditional.
    unless: PhraseSet,
    excuses: PhraseSet,
}

#[derive(Debug)]
pub(super) struct Languages {
    pub(super) vocabulary: Lexicon,
    languages: Vec<Language>,
    /// For each word, a bit for each language in which a clause may begin with it.
    beginnings: Vec<u32>,
    /// For each word, a bit for each language in which the known end of a clause may begin with it.
    endings: Vec<u32>,
}

impl Languages {
    pub(super) fn built_in() -> &'static Self {
        static LANGUAGES: OnceLock<Languages> = OnceLock::new();
        LANGUAGES.get_or_init(|| Self::read(&FILES).expect("a test reads the same files"))
    }

    /// Parses the language files, given as pairs of a name and a text, and indexes the languages by the words with
    /// which their patterns can start.
    fn read(files: &[(&str, &str)]) -> Result<Self, String> {
        let mut vocabulary = Lexicon::default();
        let mut languages = Vec::new();
        for (name, text) in files {
            let file = toml::from_str(text).map_err(|error| format!("{name}: {error}"))?;
            let language = Language::new(&file, &mut vocabulary);
            languages.push(language.map_err(|error| format!("{name}: {error}"))?);
        }

        // Both tables hold a set of languages for each word, with one bit for each language.
        let mut beginnings = vec![0; vocabulary.len()];
        let mut endings = beginnings.clone();
        // A clause in any language may begin with the listener's name.
        beginnings[LISTENER as usize] = u32::MAX;
        for (number, language) in languages.iter().enumerate() {
            let first_words = [&language.around, &language.unless]
                .into_iter()
                .flat_map(PhraseSet::first_words)
                .chain(language.by_first_word.keys().copied());
            for word in first_words {
                beginnings[word as usize] |= 1 << number;
            }
            for &word in &language.endings {
                endings[word as usize] |= 1 << number;
            }
        }
        Ok(Self {
            vocabulary,
            languages,
            beginnings,
            endings,
        })
    }

    /// The languages that a clause may be in, with their indexes.
    pub(super) fn candidates_for(
        &self,
        words: &[WordId],
    ) -> impl Iterator<Item = (usize, &Language)> {
        let mut language_bits = words
            .first()
            .map_or(0, |word| self.beginnings[*word as usize]);
        for word in words {
            language_bits |= self.endings[*word as usize];
        }
        self.in_bit_set(language_bits)
    }

    /// The subset of the bit set `languages` in which the words are reported speech.
    pub(super) fn that_report(&self, words: &[WordId], languages: u32) -> u32 {
        self.in_bit_set(languages)
            .filter(|(_, language)| language.reports(words))
            .fold(0, |bits, (number, _)| bits | 1 << number)
    }

    /// True if the words contain a "but" in one of the bit set `languages`.
    pub(super) fn have_excuse(&self, words: &[WordId], languages: u32) -> bool {
        self.in_bit_set(languages)
            .any(|(_, language)| language.excuses.are_in(words))
    }

    /// The languages whose bits are set, with their indexes.
    fn in_bit_set(&self, bits: u32) -> impl Iterator<Item = (usize, &Language)> {
        self.languages
            .iter()
            .enumerate()
            .filter(move |(number, _)| bits >> number & 1 == 1)
    }
}

impl Language {
    /// Compiles the patterns of a language file into rules, and adds their words to `vocabulary`.
    fn new(file: &TreatmentFile, vocabulary: &mut Lexicon) -> Result<Self, String> {
        let treatment = PatternMeaning::Treatment;
        let hostile = treatment(Treatment::Hostile);
        let parts = [
            (&file.hostile.anywhere, hostile, Scope::Clause),
            (&file.hostile.sentence, hostile, Scope::Sentence),
            (&file.hostile.line, hostile, Scope::Line),
            (&file.thanks, treatment(Treatment::Polite), Scope::Clause),
            (&file.apologies, PatternMeaning::Apology, Scope::Clause),
            (&file.kind, treatment(Treatment::Kind), Scope::Clause),
            (&file.elsewhere, PatternMeaning::Elsewhere, Scope::Clause),
        ];

        let mut rules = Vec::new();
        let mut by_first_word: HashMap<WordId, Vec<usize>> = HashMap::new();
        for (patterns, meaning, scope) in parts {
            for pattern in patterns {
                let pattern = Pattern::parse(pattern, &file.lists, vocabulary)?;
                let rule_index = rules.len();
                for word in pattern.first_words() {
                    let rule_indexes = by_first_word.entry(word).or_default();
                    // Several alternatives of a pattern may begin with the same word.
                    if rule_indexes.last() != Some(&rule_index) {
                        rule_indexes.push(rule_index);
                    }
                }
                rules.push(TreatmentRule {
                    pattern,
                    meaning,
                    scope,
                });
            }
        }

        let mut phrases =
            |list: &[String]| PhraseSet::new(list.iter().map(String::as_str), vocabulary);
        let endings = rules
            .iter()
            .filter(|rule| rule.pattern.is_open_before)
            .flat_map(|rule| rule.pattern.first_words());
        Ok(Self {
            endings: endings.collect(),
            rules,
            by_first_word,
            around: phrases(&file.around)?,
            reported: phrases(&file.reported)?,
            not_reported: phrases(&file.not_reported)?,
            unless: phrases(&file.unless)?,
            excuses: phrases(&file.excuses)?,
        })
    }

    /// The rules that together cover a clause. `None` if part of it is not understood.
    pub(super) fn read_clause(&self, words: &[WordId]) -> Option<Vec<&TreatmentRule>> {
        let mut rules = Vec::new();
        let mut position = 0;
        while position < words.len() {
            let rest = &words[position..];
            if let Some((rule, length)) = self.longest_rule(rest) {
                rules.push(rule);
                position += length;
            } else if let Some(length) = self.surrounding_length(rest) {
                position += length;
            } else {
                return self.rule_at_end(words).map(|rule| vec![rule]);
            }
        }
        Some(rules)
    }

    /// The rule with the longest match at the start of `words`, and the number of words it covers.
    fn longest_rule(&self, words: &[WordId]) -> Option<(&TreatmentRule, usize)> {
        let (rule, length) = self
            .by_first_word
            .get(words.first()?)?
            .iter()
            .map(|rule| &self.rules[*rule])
            .filter_map(|rule| Some((rule, rule.pattern.length(words)?)))
            // A rule that anything may follow doesn't count if what follows is a condition.
            .filter(|(rule, length)| {
                !rule.pattern.is_open_behind || !self.unless.are_in(&words[*length..])
            })
            .max_by_key(|(rule, length)| (*length, rule.pattern.is_open_behind))?;
        let is_open = rule.pattern.is_open_behind;
        Some((rule, if is_open { words.len() } else { length }))
    }

    /// The length of the phrase at the start of `words` that may surround a pattern, such as the listener's name.
    fn surrounding_length(&self, words: &[WordId]) -> Option<usize> {
        match words {
            [LISTENER, ..] => Some(1),
            _ => self.around.longest(words),
        }
    }

    /// The rule that matches the end of a clause, whatever precedes it.
    fn rule_at_end(&self, words: &[WordId]) -> Option<&TreatmentRule> {
        (1..words.len())
            .filter(|start| self.endings.contains(&words[*start]))
            .find_map(|start| {
                let (rule, length) = self.longest_rule(&words[start..])?;
                let mut end = start + length;
                while let Some(extra_length) = words
                    .get(end..)
                    .and_then(|rest| self.surrounding_length(rest))
                {
                    end += extra_length;
                }
                (rule.pattern.is_open_before && end == words.len()).then_some(rule)
            })
    }

    /// True if a clause is conditional: "if you trust them, you are a fool" could mean anybody.
    pub(super) fn is_condition(&self, words: &[WordId]) -> bool {
        let mut rest = words;
        while self.unless.longest(rest).is_none() {
            match self.surrounding_length(rest) {
                Some(length) => rest = &rest[length..],
                None => return false,
            }
        }
        true
    }

    /// True if the words are reported speech.
    fn reports(&self, words: &[WordId]) -> bool {
        let mut position = 0;
        while position < words.len() {
            let rest = &words[position..];
            match self.not_reported.longest(rest) {
                Some(length) => position += length,
                None if self.reported.longest(rest).is_some() => return true,
                None => position += 1,
            }
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bundled_language_files_are_valid() {
        assert!(Languages::read(&FILES).is_ok_and(|read| read.languages.len() == FILES.len()));
    }
}
