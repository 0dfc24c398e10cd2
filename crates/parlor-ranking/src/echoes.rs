//! Finds the answers that drew on lines that are taken back.
//!
//! A model's prompt may contain a person's whole history. If every answer whose prompt contained
//! the line counted, deleting one line would withhold all later answers. So an answer counts only
//! if it repeats words that the line introduced, or replies to a line that is deleted.

use super::index::{IndexedLine, LineIndex};
use super::taken_back::{LostWord, TakenBack, TakenBackLine, WordRarity};
use super::terms::{Term, TermCache, folded_words};
use chrono::{DateTime, Utc};
use foldhash::{HashMap, HashSet};
use parlor_model::LineKey;
use parlor_model::conversations::conversation::SpeakerRole;
use parlor_model::id::ConversationId;
use parlor_model::talks::talk::TalkLine;

/// If no more uncommon words than this are taken back, repeating any one of them counts. Among more, some would be
/// repeated by chance.
const FEW_WORDS: usize = 16;

/// How many letters an inflection may add to a name.
const ENDING_CHARS_MAX: usize = 3;

/// The words that prompts have regardless of what is said, such as those of a card. No line introduces them.
#[derive(Debug, Default)]
pub struct GivenWords(HashSet<Term>);

impl GivenWords {
    pub fn of(texts: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        let mut cache = TermCache::default();
        Self(
            texts
                .into_iter()
                .flat_map(|text| cache.distinct_terms(text.as_ref()))
                .collect(),
        )
    }

    /// True if an answer could have all that it repeats from these words.
    pub fn explain(&self, answer: &EchoingAnswer) -> bool {
        !answer.is_reply && answer.repeated.iter().all(|term| self.0.contains(term))
    }
}

/// An answer that drew on what is taken back.
#[derive(Debug, Clone)]
pub struct EchoingAnswer {
    pub line: TalkLine,
    pub talk: ConversationId,
    /// False if the answer can only have recalled the words from another talk.
    pub shares_talk: bool,
    is_reply: bool,
    repeated: Vec<Term>,
}

/// A line that is taken back.
struct EchoSource {
    key: LineKey,
    at: DateTime<Utc>,
    /// The words that the line loses.
    lost: HashMap<Term, LostWord>,
    is_deleted: bool,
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
    /// True if an answer, which has these words and terms, repeats this word by more than chance.
    fn is_echoed(
        &self,
        words: &[String],
        terms: &[Term],
        answer: &IndexedLine,
        is_one_of_few: bool,
    ) -> bool {
        let at = answer.line.at;
        // The answer can't have the word from this line if it is earlier, or if a person has used the word again since.
        if at < self.source.at || self.said_again_at.is_some_and(|again| again <= at) {
            return false;
        }

        let lost = &self.source.lost;
        let lost_words_repeated = terms.iter().filter(|term| lost.contains_key(term)).count();
        match self.rarity {
            WordRarity::NameOrNumber => {
                terms.contains(&self.term)
                    || words
                        .iter()
                        .any(|word| is_inflection(word, &lost[&self.term].folded))
            }
            _ if !terms.contains(&self.term) => false,
            // Among many uncommon words, the answer must repeat at least half of what the line loses.
            WordRarity::Uncommon => is_one_of_few || 2 * lost_words_repeated >= lost.len(),
            WordRarity::Everyday => {
                // When an edit exchanges one such word, only the reply is likely to have it from that line.
                let is_reply = answer
                    .origin
                    .is_some_and(|origin| origin.key == self.source.key);
                2 * lost_words_repeated > lost.len()
                    && (lost_words_repeated > 1 || is_reply || self.source.is_deleted)
            }
        }
    }
}

/// Many languages change the last letter of a name, or add an ending to it.
fn is_inflection(word: &str, name: &str) -> bool {
    let stem = name.strip_suffix(char::is_alphabetic).unwrap_or(name);
    word.strip_prefix(stem).is_some_and(|ending| {
        ending.chars().count() <= 1 + ENDING_CHARS_MAX && !ending.contains(char::is_numeric)
    })
}

/// A search among all lines that a character shares with a person.
pub struct EchoSearch<'a> {
    pub indexes: &'a [&'a LineIndex],
    pub taken_back: &'a TakenBack,
    pub given: &'a GivenWords,
    /// Returns true for a line that is already excluded from prompts.
    pub is_gone: &'a dyn Fn(&TalkLine) -> bool,
}

impl<'a> EchoSearch<'a> {
    /// The characters' lines that drew on what is taken back, including their copies.
    pub fn answers(&self) -> Vec<EchoingAnswer> {
        let sources = self.sources();
        let Some(earliest) = sources.first().map(|source| source.at) else {
            return Vec::new();
        };

        let introduced = self.introduced_words(&sources);
        let mut repeated_in = repetition_finder(&introduced);

        let talks_with_source = self.talks_with(&sources);
        // A talk's replies are deleted with it, and its branches keep theirs.
        let deleted: HashSet<_> = sources
            .iter()
            .filter(|source| source.is_deleted && !matches!(self.taken_back, TakenBack::Talk(_)))
            .map(|source| source.key)
            .collect();

        let may_repeat = self.may_repeat_one_of(&introduced);
        let later_answers = self.lines().filter(|(talk, indexed)| {
            // Narration is written by a game, and shares words with a line without drawing on it.
            let is_answer = indexed.line.role == SpeakerRole::Ai && !indexed.line.is_narration();
            // An answer that is withheld already counts too, since its mark may be deleted with somebody's account.
            is_answer && indexed.line.at >= earliest && self.remains(*talk, indexed)
        });
        later_answers
            .filter_map(|(talk, answer)| {
                let is_reply = answer
                    .origin
                    .is_some_and(|origin| deleted.contains(&origin.key));
                let repeated = if may_repeat(answer) {
                    repeated_in(answer)
                } else {
                    Vec::new()
                };
                (is_reply || !repeated.is_empty()).then(|| EchoingAnswer {
                    line: answer.line.clone(),
                    talk,
                    shares_talk: talks_with_source.contains(&talk),
                    is_reply,
                    repeated,
                })
            })
            .collect()
    }

    /// Returns a test that rules out most answers by the postings, without reading their text.
    fn may_repeat_one_of(
        &self,
        words: &[IntroducedWord<'_>],
    ) -> impl Fn(&IndexedLine) -> bool + use<> {
        let mut with_root = HashSet::default();
        for index in self.indexes {
            let lines = words
                .iter()
                .flat_map(|word| index.postings(word.term))
                .filter_map(|posting| index.line(posting.slot));
            with_root.extend(lines.map(|indexed| indexed.key));
        }

        let has_words = !words.is_empty();
        let has_all_roots = self.indexes.iter().all(|index| index.has_all_roots());
        // A line that can't be recalled has no postings.
        move |indexed| {
            has_words
                && (!has_all_roots || !indexed.is_recallable || with_root.contains(&indexed.key))
        }
    }

    /// The talks in which the words were said.
    fn talks_with(&self, sources: &[EchoSource]) -> HashSet<ConversationId> {
        if let TakenBack::Persona { talks, .. } = self.taken_back {
            return talks.iter().copied().collect();
        }
        let keys: HashSet<_> = sources.iter().map(|source| source.key).collect();
        self.lines()
            .filter(|(_, indexed)| keys.contains(&indexed.key))
            .map(|(talk, _)| talk)
            .collect()
    }

    fn lines(&self) -> impl Iterator<Item = (ConversationId, &'a IndexedLine)> + use<'a> {
        self.indexes.iter().flat_map(|index| {
            index
                .talks()
                .iter()
                .map(|talk| talk.id)
                .flat_map(|talk| index.lines_of(talk).map(move |indexed| (talk, indexed)))
        })
    }

    /// The lines that are taken back. Those of a talk or a person are looked up in the indexes.
    pub fn taken_back_lines(&self) -> Vec<TakenBackLine> {
        match self.taken_back {
            TakenBack::Lines(lines)
            | TakenBack::Persona {
                sentences: lines, ..
            } => lines.clone(),
            TakenBack::Talk(_) | TakenBack::Person(_) => self
                .lines()
                .filter(|(talk, indexed)| {
                    indexed.line.role == SpeakerRole::User && self.is_taken_back(*talk, indexed)
                })
                .map(|(_, indexed)| TakenBackLine::of(&indexed.line, ""))
                .collect(),
        }
    }

    /// The lines that are deleted or lose a word, oldest first.
    fn sources(&self) -> Vec<EchoSource> {
        let mut sources = Vec::new();
        for line in self.taken_back_lines() {
            let lost = line.lost_terms();
            let is_deleted = line.replacement.is_empty();
            if !lost.is_empty() || is_deleted {
                let TakenBackLine { key, at, .. } = line;
                sources.push(EchoSource {
                    key,
                    at,
                    lost,
                    is_deleted,
                });
            }
        }
        sources.sort_by_key(|source| source.at);
        sources
    }

    fn is_taken_back(&self, talk: ConversationId, indexed: &IndexedLine) -> bool {
        match self.taken_back {
            TakenBack::Lines(lines) => lines.iter().any(|line| line.key == indexed.key),
            TakenBack::Talk(deleted) => talk == *deleted,
            TakenBack::Person(account) => indexed.line.account == Some(*account),
            TakenBack::Persona { .. } => false,
        }
    }

    /// True if a line is neither taken back nor deleted.
    fn remains(&self, talk: ConversationId, indexed: &IndexedLine) -> bool {
        !self.is_taken_back(talk, indexed) && !indexed.line.changes.deleted
    }

    /// The lost terms that nobody had used before.
    fn introduced_words<'s>(&self, sources: &'s [EchoSource]) -> Vec<IntroducedWord<'s>> {
        let mut first_uses: HashMap<Term, IntroducedWord<'_>> = HashMap::default();
        for source in sources {
            for (&term, &LostWord { rarity, .. }) in &source.lost {
                let word = first_uses.entry(term).or_insert(IntroducedWord {
                    term,
                    source,
                    rarity,
                    said_again_at: None,
                });
                word.rarity = word.rarity.max(rarity);
            }
        }

        let mut words: Vec<_> = first_uses.into_values().collect();
        words.retain_mut(|word| self.trace_other_uses(word));
        words
    }

    /// Returns false if the word is given, or a line that prompts may still have used it before its source did.
    /// Otherwise sets when a person first said it again.
    fn trace_other_uses(&self, word: &mut IntroducedWord<'_>) -> bool {
        if self.given.0.contains(&word.term) {
            return false;
        }

        for (talk, indexed) in self.lines_with(word.term) {
            let line = &indexed.line;
            if line.at < word.source.at {
                if !(self.is_gone)(line) {
                    return false;
                }
            } else if line.role == SpeakerRole::User
                && self.remains(talk, indexed)
                && !(self.is_gone)(line)
            {
                let first = word.said_again_at.get_or_insert(line.at);
                *first = line.at.min(*first);
            }
        }
        true
    }

    fn lines_with(
        &self,
        term: Term,
    ) -> impl Iterator<Item = (ConversationId, &'a IndexedLine)> + use<'a> {
        self.indexes.iter().flat_map(move |index| {
            index
                .postings(term)
                .iter()
                .filter(move |posting| posting.stem == term.stem)
                .filter_map(|posting| index.line(posting.slot))
                .map(|indexed| (index.talks[indexed.talk].id, indexed))
        })
    }
}

/// Returns a function that lists which of the `introduced` words an answer repeats by more than chance.
fn repetition_finder(introduced: &[IntroducedWord<'_>]) -> impl FnMut(&IndexedLine) -> Vec<Term> {
    let uncommon = introduced
        .iter()
        .filter(|word| word.rarity > WordRarity::Everyday);
    let are_few = uncommon.count() <= FEW_WORDS;
    let mut by_root: HashMap<u64, Vec<_>> = HashMap::default();
    for word in introduced {
        by_root.entry(word.term.root).or_default().push(word);
    }

    let mut term_cache = TermCache::default();
    move |answer: &IndexedLine| {
        let words = folded_words(&answer.line.text);
        let mut terms = term_cache.terms(&words);
        terms.dedup();
        terms
            .iter()
            .filter_map(|term| by_root.get(&term.root))
            .flatten()
            .filter(|word| word.is_echoed(&words, &terms, answer, are_few))
            .map(|word| word.term)
            .collect()
    }
}
