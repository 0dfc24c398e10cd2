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
    pub(super) fn new(line: &TokenizedLine, languages: &Languages) -> Self {
        let nothing = Sentence {
            is_understood: true,
            calls_others: false,
            last_unknown: None,
            conditional: 0,
        };
        let count = line.clauses.last().map_or(0, |clause| clause.sentence + 1);
        let mut sentences = vec![nothing; count];
        let mut findings = Vec::new();

        for (index, clause) in line.clauses.iter().enumerate() {
            let words = &line.words[clause.words.clone()];
            let sentence = &mut sentences[clause.sentence];
            let mut is_understood = false;
            for (number, language) in languages.of(words) {
                let bit = 1 << number;
                sentence.conditional |= Bits::from(language.is_condition(words)) * bit;
                let rules = language.read_clause(words);
                is_understood |= rules.is_some();
                findings.extend(rules.into_iter().flatten().map(|rule| ClauseFinding {
                    meaning: rule.meaning,
                    scope: rule.scope,
                    clause: index,
                    sentence: clause.sentence,
                    language: bit,
                }));
            }
            sentence.is_understood &= is_understood;
            sentence.calls_others |= clause.may_be_name && !is_understood;
            if !is_understood && !clause.may_be_name {
                sentence.last_unknown = Some(index);
            }
        }

        let found = findings.iter().fold(0, |bits, found| bits | found.language);
        let elsewhere = findings
            .iter()
            .filter(|found| found.meaning == PatternMeaning::Elsewhere);
        Self {
            not_aimed: elsewhere.fold(0, |bits, found| bits | found.language)
                | languages.that_report(&line.words, found),
            sentences,
            findings,
        }
    }

    /// An insult outweighs thanks, an apology makes up for what was said before it, and an insult combined with
    /// praise is teasing.
    pub(super) fn treatment(&self) -> Option<Treatment> {
        use Treatment::{Hostile, Kind, Polite};
        let is_whole = self.sentences.iter().all(|sentence| sentence.is_understood);
        let counting = self
            .findings
            .iter()
            .filter_map(|found| match found.meaning {
                PatternMeaning::Treatment(Polite) | PatternMeaning::Apology => Some(Polite),
                PatternMeaning::Treatment(other) => self.is_aimed(found, is_whole).then_some(other),
                PatternMeaning::Elsewhere => None,
            });
        counting.fold(None, |before, next| match (before, next) {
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
            .filter(|found| found.meaning == PatternMeaning::Apology);
        apologies.any(|found| {
            let sentence = self.sentences[found.sentence];
            let first = &line.clauses[found.clause];
            let last = line
                .clauses
                .iter()
                .rev()
                .find(|clause| clause.sentence == found.sentence)
                .unwrap_or(first);

            let words = &line.words[first.words.start..last.words.end];
            !last.ends_question
                && sentence.last_unknown.is_none_or(|at| at < found.clause)
                && !languages.have_excuse(words, found.language)
        })
    }

    /// True if as much of the line is understood as the finding's scope requires, and nothing suggests that someone
    /// else is meant. `is_whole` means that the whole line is understood.
    fn is_aimed(&self, found: &ClauseFinding, is_whole: bool) -> bool {
        let sentence = self.sentences[found.sentence];
        let is_understood = match found.scope {
            Scope::Clause => !sentence.calls_others,
            Scope::Sentence => sentence.is_understood,
            Scope::Line => is_whole,
        };
        is_understood && (self.not_aimed | sentence.conditional) & found.language == 0
    }
}
