//! Finds the answers that drew on lines that are taken back.
//!
//! A model's prompt may contain a person's whole history. If every answer whose prompt contained
//! the line counted, deleting one line would withhold all later answers. So an answer counts only
//! if it replies to the line, or repeats words that the line introduced.

use super::index::{IndexedLine, LineIndex};
use super::taken_back::{TakenBack, TakenBackLine, WordRarity};
use super::terms::{Term, TermCache, distinct_terms, folded_words};
use crate::conversation::SpeakerRole;
use crate::id::ConversationId;
use crate::line_key::LineKey;
use crate::name::Name;
use crate::room::RoomLine;
use chrono::{DateTime, Utc};
use foldhash::{HashMap, HashSet};

/// If no more uncommon words than this are taken back, repeating any one of them counts. Among more, some would be
/// repeated by chance.
const FEW_WORDS: usize = 16;

/// An answer that drew on what is taken back.
#[derive(Debug, Clone, Copy)]
pub struct EchoingAnswer<'a> {
    pub line: &'a RoomLine,
    pub talk: ConversationId,
    /// False if the answer can only have recalled the words from another talk.
    pub shares_talk: bool,
}

/// A line that is taken back.
struct EchoSource {
    key: LineKey,
    at: DateTime<Utc>,
    lost: HashMap<Term, WordRarity>,
}

/// A word that a line introduced.
struct IntroducedWord<'a> {
    term: Term,
    source: &'a EchoSource,
    rarity: WordRarity,
    /// When a person first used the word again in a line that is kept. Later answers may have taken
    /// it from that line.
    said_again_at: Option<DateTime<Utc>>,
}

impl IntroducedWord<'_> {
    /// True if an answer that was given at `at`, and has `terms`, repeats this word by more than chance.
    fn is_echoed(&self, terms: &[Term], at: DateTime<Utc>, is_one_of_few: bool) -> bool {
        if at < self.source.at || self.said_again_at.is_some_and(|again| again <= at) {
            return false;
        }

        let lost = &self.source.lost;
        let shared = terms.iter().filter(|term| lost.contains_key(term)).count();
        match self.rarity {
            // Many languages inflect names, so any word with the same root counts.
            WordRarity::NameOrNumber => true,
            _ if !terms.contains(&self.term) => false,
            WordRarity::Uncommon => is_one_of_few || 2 * shared >= lost.len(),
            WordRarity::Everyday => 2 * shared > lost.len(),
        }
    }
}

/// A search among all lines that a character shares with a person.
pub struct EchoSearch<'a> {
    pub indexes: &'a [&'a LineIndex],
    pub taken_back: &'a TakenBack,
    /// The names that appear in the prompts regardless of what was said.
    pub names: &'a [Name],
    /// Returns true for a line that is already excluded from prompts.
    pub is_gone: &'a dyn Fn(&RoomLine) -> bool,
}

impl<'a> EchoSearch<'a> {
    /// The characters' lines that drew on what is taken back, including their copies.
    pub fn answers(&self) -> Vec<EchoingAnswer<'a>> {
        let sources = self.sources();
        let Some(earliest) = sources.first().map(|source| source.at) else {
            return Vec::new();
        };

        let introduced = self.introduced_words(&sources);
        let uncommon = introduced
            .iter()
            .filter(|word| word.rarity > WordRarity::Everyday);
        let are_few = uncommon.count() <= FEW_WORDS;
        let mut by_root: HashMap<u64, Vec<_>> = HashMap::default();
        for word in &introduced {
            by_root.entry(word.term.root).or_default().push(word);
        }

        let mut known_terms = TermCache::default();
        let mut repeats_a_word = |answer: &RoomLine| {
            let mut terms = known_terms.terms(&folded_words(&answer.text));
            terms.dedup();
            let mut words = terms
                .iter()
                .filter_map(|term| by_root.get(&term.root))
                .flatten();
            words.any(|word| word.is_echoed(&terms, answer.at, are_few))
        };

        let keys: HashSet<_> = sources.iter().map(|source| source.key).collect();
        let with_source = self.lines().filter(|(_, one)| keys.contains(&one.key));
        let talks_with_source: HashSet<_> = with_source.map(|(talk, _)| talk).collect();
        // A talk's replies are deleted with it, and its branches keep theirs.
        let is_reply = |one: &IndexedLine| {
            !matches!(self.taken_back, TakenBack::Talk(_))
                && one.origin.is_some_and(|origin| keys.contains(&origin.key))
        };

        let later_answers = self.lines().filter(|(talk, one)| {
            // Narration is written by a game, and shares words with a line without drawing on it.
            let is_answer = one.line.role == SpeakerRole::Ai && !one.line.is_narration();
            is_answer && one.line.at >= earliest && self.stays(*talk, one)
        });
        later_answers
            .filter(|(_, one)| is_reply(one) || repeats_a_word(&one.line))
            .map(|(talk, one)| EchoingAnswer {
                line: &one.line,
                talk,
                shares_talk: talks_with_source.contains(&talk),
            })
            .collect()
    }

    fn lines(&self) -> impl Iterator<Item = (ConversationId, &'a IndexedLine)> + use<'a> {
        self.indexes.iter().flat_map(|index| {
            let talks = index.talks().iter().map(|talk| talk.id);
            talks.flat_map(|talk| index.lines_of(talk).map(move |one| (talk, one)))
        })
    }

    /// The lines that are deleted or lose a word, oldest first.
    fn sources(&self) -> Vec<EchoSource> {
        let lines = if let TakenBack::Lines(lines) = self.taken_back {
            lines.clone()
        } else {
            let said = self.lines().filter(|(talk, one)| {
                one.line.role == SpeakerRole::User && self.is_taken_back(*talk, one)
            });
            said.map(|(_, one)| TakenBackLine::of(&one.line, ""))
                .collect()
        };

        let mut sources = Vec::new();
        for line in lines {
            let lost = line.lost_terms();
            if !lost.is_empty() || line.replacement.is_empty() {
                let TakenBackLine { key, at, .. } = line;
                sources.push(EchoSource { key, at, lost });
            }
        }
        sources.sort_by_key(|source| source.at);
        sources
    }

    fn is_taken_back(&self, talk: ConversationId, one: &IndexedLine) -> bool {
        match self.taken_back {
            TakenBack::Lines(lines) => lines.iter().any(|line| line.key == one.key),
            TakenBack::Talk(deleted) => talk == *deleted,
            TakenBack::Person(account) => one.line.account == Some(*account),
        }
    }

    fn stays(&self, talk: ConversationId, one: &IndexedLine) -> bool {
        !self.is_taken_back(talk, one) && !one.line.changes.deleted && !(self.is_gone)(&one.line)
    }

    /// The lost terms that nobody had used before.
    fn introduced_words<'s>(&self, sources: &'s [EchoSource]) -> Vec<IntroducedWord<'s>> {
        let mut first_uses: HashMap<Term, IntroducedWord<'_>> = HashMap::default();
        for source in sources {
            for (&term, &rarity) in &source.lost {
                let word = first_uses.entry(term).or_insert(IntroducedWord {
                    term,
                    source,
                    rarity,
                    said_again_at: None,
                });
                word.rarity = word.rarity.max(rarity);
            }
        }

        let names: HashSet<_> = self
            .names
            .iter()
            .flat_map(|name| distinct_terms(name))
            .collect();
        let mut words: Vec<_> = first_uses.into_values().collect();
        words.retain_mut(|word| {
            let mut is_new = !names.contains(&word.term);
            for (talk, one) in self.lines_with(word.term) {
                if one.line.at < word.source.at {
                    is_new &= (self.is_gone)(&one.line);
                } else if one.line.role == SpeakerRole::User && self.stays(talk, one) {
                    let first = word.said_again_at.get_or_insert(one.line.at);
                    *first = one.line.at.min(*first);
                }
            }
            is_new
        });
        words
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
