//! Collects what is understood of a line, and derives its treatment.

use super::Treatment;
use super::language::{Languages, PatternMeaning, Scope};
use super::line::TokenizedLine;

/// A set of languages, one bit per language index.
type Bits = u32;

/// A pattern match in a clause.
#[derive(Debug, Clone, Copy)]
struct ClauseFinding {
    meaning: PatternMeaning,
    scope: Scope,
    clause: usize,
    sentence: usize,
    language: Bits,
}

#[derive(Debug, Clone, Copy)]
struct Sentence {
    /// All of it is understood.
    is_understood: bool,
    /// It may address someone by a name that isn't the listener's.
    calls_others: bool,
    /// The index of its last clause that is neither understood nor a name.
    last_unknown: Option<usize>,
    /// The languages in which it is conditional, and so could mean anybody.
    conditional: Bits,
}

/// A line, as far as it is understood.
pub(super) struct LineReading {
    sentences: Vec<Sentence>,
    /// In the order of the clauses.
    findings: Vec<ClauseFinding>,
    /// The languages in which the line addresses someone else, or is reported speech.
    not_aimed: Bits,
}

impl LineReading {
    /// Matches each clause of `line` against the rules of every language that it may be in. A set of languages is a bit
    /// mask, with one bit for each.
    pub(super) fn new(line: &TokenizedLine, languages: &Languages) -> Self {
        let empty_sentence = Sentence {
            is_understood: true,
            calls_others: false,
            last_unknown: None,
            conditional: 0,
        };
        let sentence_count = line.clauses.last().map_or(0, |clause| clause.sentence + 1);
        let mut sentences = vec![empty_sentence; sentence_count];
        let mut findings = Vec::new();

        for (index, clause) in line.clauses.iter().enumerate() {
            let words = &line.words[clause.words.clone()];
            let sentence = &mut sentences[clause.sentence];
            let mut is_understood = false;
            for (number, language) in languages.candidates_for(words) {
                let language_bit = 1 << number;
                if language.is_condition(words) {
                    sentence.conditional |= language_bit;
                }
                let rules = language.read_clause(words);
                is_understood |= rules.is_some();
                findings.extend(rules.into_iter().flatten().map(|rule| ClauseFinding {
                    meaning: rule.meaning,
                    scope: rule.scope,
                    clause: index,
                    sentence: clause.sentence,
                    language: language_bit,
                }));
            }
            sentence.is_understood &= is_understood;
            sentence.calls_others |= clause.may_be_name && !is_understood;
            if !is_understood && !clause.may_be_name {
                sentence.last_unknown = Some(index);
            }
        }

        // A language's findings are not aimed at the listener if the line turns to somebody else in that language, or
        // only reports what was said.
        let mut matched_languages = 0;
        let mut addressing_others = 0;
        for finding in &findings {
            matched_languages |= finding.language;
            if finding.meaning == PatternMeaning::Elsewhere {
                addressing_others |= finding.language;
            }
        }
        Self {
            not_aimed: addressing_others | languages.that_report(&line.words, matched_languages),
            sentences,
            findings,
        }
    }

    /// An insult outweighs thanks, an apology makes up for what was said before it, and an insult combined with
    /// praise is teasing.
    pub(super) fn treatment(&self) -> Option<Treatment> {
        use Treatment::{Hostile, Kind, Polite};
        let is_whole = self.sentences.iter().all(|sentence| sentence.is_understood);
        let treatments = self
            .findings
            .iter()
            .filter_map(|finding| match finding.meaning {
                PatternMeaning::Treatment(Polite) | PatternMeaning::Apology => Some(Polite),
                PatternMeaning::Treatment(other) => {
                    self.is_aimed(finding, is_whole).then_some(other)
                }
                PatternMeaning::Elsewhere => None,
            });
        treatments.fold(None, |before, next| match (before, next) {
            (Some(Hostile), Kind) | (Some(Kind), Hostile) => None,
            (Some(Kind), Polite) => before,
            _ => Some(next),
        })
    }

    /// True if the line has an apology whose sentence is no question ("Sorry, what?"), has no excuse ("Sorry, but no"),
    /// and goes on with nothing unknown ("Sorry, I didn't know that you were the Queen").
    pub(super) fn has_apology(&self, line: &TokenizedLine, languages: &Languages) -> bool {
        let mut apologies = self
            .findings
            .iter()
            .filter(|finding| finding.meaning == PatternMeaning::Apology);
        apologies.any(|finding| {
            let sentence = self.sentences[finding.sentence];
            let apology_clause = &line.clauses[finding.clause];
            let last_clause = line
                .clauses
                .iter()
                .rev()
                .find(|clause| clause.sentence == finding.sentence)
                .unwrap_or(apology_clause);

            let words = &line.words[apology_clause.words.start..last_clause.words.end];
            !last_clause.ends_question
                && sentence
                    .last_unknown
                    .is_none_or(|unknown_clause| unknown_clause < finding.clause)
                && !languages.have_excuse(words, finding.language)
        })
    }

    /// True if as much of the line is understood as the finding's scope requires, and nothing suggests that someone
    /// else is meant. `is_whole` means that the whole line is understood.
    fn is_aimed(&self, finding: &ClauseFinding, is_whole: bool) -> bool {
        let sentence = self.sentences[finding.sentence];
        let is_understood = match finding.scope {
            Scope::Clause => !sentence.calls_others,
            Scope::Sentence => sentence.is_understood,
            Scope::Line => is_whole,
        };
        let doubtful_languages = self.not_aimed | sentence.conditional;
        is_understood && doubtful_languages & finding.language == 0
    }
}
