//! Finds the answers that drew on lines that are taken back.
//!
//! A model's prompt may hold a person's whole history, so having been in the prompt says too little: one deleted line
//! would cost every later answer. An answer counts if it replies to the line, or repeats words that the line introduced.

use super::index::{IndexedLine, LineIndex};
use super::passages::passages;
use super::terms::{Term, TermCache, distinct_terms, folded_words};
use crate::conversation::SpeakerRole;
use crate::id::ConversationId;
use crate::line_key::LineKey;
use crate::name::Name;
use crate::room::RoomLine;
use crate::words::{self, is_dense, is_filler};
use chrono::{DateTime, Utc};
use foldhash::{HashMap, HashSet};

/// If no more words than this are taken back, repeating any one of them counts. Among more, some would be repeated by
/// chance, so it takes a name, a number, or half of a line's words.
const FEW_WORDS: usize = 16;

/// What a person takes back.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TakenBack {
    /// These lines, and their copies in branches.
    Lines(Vec<TakenBackLine>),
    /// What people have said in a talk. Its branches keep their copies.
    Talk(ConversationId),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TakenBackLine {
    pub key: LineKey,
    pub at: DateTime<Utc>,
    pub text: String,
    /// The text that replaces it, which is empty if nothing does.
    pub replacement: String,
}

impl TakenBackLine {
    pub fn of(line: &RoomLine, replacement: &str) -> Self {
        Self {
            key: LineKey::of(line.id, line.at),
            at: line.at,
            text: line.text.clone(),
            replacement: replacement.to_owned(),
        }
    }

    /// The terms that the replacement lacks, each with whether it looks like a name or a number.
    fn lost_terms(&self) -> HashMap<Term, bool> {
        let kept = distinct_terms(&self.replacement);
        let mut lost = HashMap::default();
        for passage in passages(&self.text) {
            for word in words::words(passage) {
                let is_single_sign =
                    word.text.starts_with(is_dense) && word.text.chars().count() == 1;
                let term = Term::of(&word.text);
                if is_filler(&word.text) || is_single_sign || kept.contains(&term) {
                    continue;
                }

                let written = &passage[word.start..word.end];
                let before = passage[..word.start].trim_end();
                let begins_sentence =
                    before.is_empty() || before.ends_with(['.', '!', '?', '"', '*']);
                let is_name = written.starts_with(char::is_uppercase) && !begins_sentence;
                *lost.entry(term).or_default() |= is_name || written.contains(char::is_numeric);
            }
        }
        lost
    }
}

/// A word that a line introduced.
struct IntroducedWord {
    /// The line's place among those that are taken back.
    line: usize,
    is_distinctive: bool,
    /// When a person first said it again in a line that stays. Later answers may have it from there.
    said_again_at: Option<DateTime<Utc>>,
}

/// A search among all lines that a character shares with a person.
pub struct EchoSearch<'a> {
    pub indexes: &'a [&'a LineIndex],
    pub taken_back: &'a TakenBack,
    /// The names that are in the prompts anyway.
    pub names: &'a [Name],
    /// True for a line that has left the prompts already.
    pub is_gone: &'a dyn Fn(&RoomLine) -> bool,
}

impl<'a> EchoSearch<'a> {
    /// The characters' lines that drew on what is taken back, including their copies.
    pub fn answers(&self) -> Vec<&'a RoomLine> {
        let mut sources: Vec<_> = self
            .source_lines()
            .into_iter()
            .map(|line| (line.lost_terms(), line))
            .collect();
        sources.retain(|(lost, line)| !lost.is_empty() || line.replacement.is_empty());
        let Some(earliest) = sources.iter().map(|(_, line)| line.at).min() else {
            return Vec::new();
        };

        let introduced = self.introduced_words(&sources);
        let replied_to: HashSet<_> = sources.iter().map(|(_, line)| line.key).collect();
        let mut known_terms = TermCache::default();
        let mut repeats_something = |answer: &RoomLine| {
            let mut terms = known_terms.terms(&folded_words(&answer.text));
            terms.dedup();
            let words = terms.iter().filter_map(|term| introduced.get(term));
            let mut words = words.filter(|word| {
                sources[word.line].1.at <= answer.at
                    && word.said_again_at.is_none_or(|at| answer.at < at)
            });
            words.any(|word| {
                let lost = &sources[word.line].0;
                let shared = terms.iter().filter(|term| lost.contains_key(term));
                introduced.len() <= FEW_WORDS
                    || word.is_distinctive
                    || 2 * shared.count() >= lost.len()
            })
        };

        let is_reply = |one: &IndexedLine| {
            matches!(self.taken_back, TakenBack::Lines(_))
                && one
                    .origin
                    .is_some_and(|origin| replied_to.contains(&origin.key))
        };
        let later_answers = self.lines().filter(|(talk, one)| {
            one.line.role == SpeakerRole::Ai && one.line.at >= earliest && self.stays(*talk, one)
        });
        later_answers
            .filter(|(_, one)| is_reply(one) || repeats_something(&one.line))
            .map(|(_, one)| &one.line)
            .collect()
    }

    fn lines(&self) -> impl Iterator<Item = (ConversationId, &'a IndexedLine)> + use<'a> {
        self.indexes.iter().flat_map(|index| {
            let talks = index.talks().iter().map(|talk| talk.id);
            talks.flat_map(|talk| index.lines_of(talk).map(move |one| (talk, one)))
        })
    }

    fn source_lines(&self) -> Vec<TakenBackLine> {
        match self.taken_back {
            TakenBack::Lines(lines) => lines.clone(),
            TakenBack::Talk(talk) => {
                let lines = self.indexes.iter().flat_map(|index| index.lines_of(*talk));
                let said = lines.filter(|one| one.line.role == SpeakerRole::User);
                said.map(|one| TakenBackLine::of(&one.line, "")).collect()
            }
        }
    }

    fn stays(&self, talk: ConversationId, one: &IndexedLine) -> bool {
        let is_taken_back = match self.taken_back {
            TakenBack::Lines(lines) => lines.iter().any(|line| line.key == one.key),
            TakenBack::Talk(deleted) => talk == *deleted,
        };
        !is_taken_back && !one.line.changes.deleted && !(self.is_gone)(&one.line)
    }

    /// The lost terms that nobody had used before.
    fn introduced_words(
        &self,
        sources: &[(HashMap<Term, bool>, TakenBackLine)],
    ) -> HashMap<Term, IntroducedWord> {
        let mut introduced: HashMap<Term, IntroducedWord> = HashMap::default();
        let mut oldest_first: Vec<_> = sources.iter().enumerate().collect();
        oldest_first.sort_by_key(|(_, (_, line))| line.at);
        for (line, (lost, _)) in oldest_first {
            for term in lost.keys() {
                let word = introduced.entry(*term).or_insert(IntroducedWord {
                    line,
                    is_distinctive: false,
                    said_again_at: None,
                });
                word.is_distinctive |= lost[term];
            }
        }

        let names: HashSet<_> = self
            .names
            .iter()
            .flat_map(|name| distinct_terms(name))
            .collect();
        introduced.retain(|term, word| {
            let at = sources[word.line].1.at;
            let mut is_new = !names.contains(term);
            for (talk, one) in self.lines_with(*term) {
                if one.line.at < at {
                    is_new &= (self.is_gone)(&one.line);
                } else if one.line.role == SpeakerRole::User && self.stays(talk, one) {
                    let first = word.said_again_at.get_or_insert(one.line.at);
                    *first = one.line.at.min(*first);
                }
            }
            // A branch keeps its copy of the line, which has the same time.
            is_new && word.said_again_at != Some(at)
        });
        introduced
    }

    fn lines_with(
        &self,
        term: Term,
    ) -> impl Iterator<Item = (ConversationId, &'a IndexedLine)> + use<'a> {
        self.indexes.iter().flat_map(move |index| {
            let postings = index.postings(term).iter();
            let same = postings.filter(move |posting| posting.stem == term.stem);
            let lines = same.filter_map(|posting| index.line(posting.slot));
            lines.map(|one| (index.talks[one.talk].id, one))
        })
    }
}
