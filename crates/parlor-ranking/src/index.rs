//! An index of the lines of several talks, searchable by words, time and meaning.

use super::passages::passages;
use super::subjects::{LineTraits, SUBJECTS};
use super::terms::{Term, TermCache, folded_words};
use super::vector::Embedding;
use crate::recallable::{self, PainfulQuotes, TalkSoFar, tells_of_crisis};
use chrono::{DateTime, TimeDelta, Utc};
use foldhash::HashMap;
use parlor_crisis::CrisisHelp;
use parlor_model::conversations::conversation::SpeakerRole;
use parlor_model::id::{ConversationId, MessageId};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{LineKey, LineOrigin};
use std::sync::{Arc, OnceLock};

/// A sitting is a run of lines in one talk. It ends at a pause of this length, or after this many
/// lines.
const SITTING_PAUSE: TimeDelta = TimeDelta::hours(3);
const SITTING_LINES_MAX: u32 = 40;
/// How many of a line's rarest words determine its novelty.
const RAREST_WORDS: usize = 4;
/// The estimated memory use of a line (without its text, terms and embeddings) and of a talk.
const LINE_BYTES: usize = 400;
const TALK_BYTES: usize = 400;
/// The same for a root, without its postings.
const ROOT_BYTES: usize = 100;
/// Once an index has this many roots, words with further ones can't be found. Made-up words would otherwise take twenty times
/// their size.
const ROOTS_MAX: usize = 200_000;

/// A line's position in its index. Slots are never reused.
pub(super) type Slot = u32;

/// An occurrence of a root in a line.
#[derive(Debug, Clone, Copy)]
pub(super) struct Posting {
    pub(super) slot: Slot,
    pub(super) stem: u16,
    /// How often the stem occurs in the line.
    pub(super) count: u16,
}

#[derive(Debug, Clone)]
pub struct IndexedLine {
    pub line: TalkLine,
    pub key: LineKey,
    /// For a character's line, the person's line that it answers. For gossip, the line that was
    /// originally passed on.
    pub origin: Option<LineOrigin>,
    /// Whether the line mentions suicide or self-harm.
    pub(super) is_painful: bool,
    /// False if it is painful, answers a painful line, has no words or was a fallback.
    pub(super) is_recallable: bool,
    /// The position of its talk in [`LineIndex::talks`].
    pub(super) talk: usize,
    /// The line's position in [`IndexedTalk::slots`], and the position of the first line of its
    /// sitting.
    pub(super) position: u32,
    pub(super) sitting: u32,
    pub(super) traits: LineTraits,
    /// How rare the line's words were when it was said. Later lines don't change this, so that the
    /// start of a prompt stays the same.
    pub(super) novelty: f32,
    /// A cache for [`PainfulQuotes::are_in`].
    pub(super) word_runs: OnceLock<Vec<u64>>,
    /// A cache for [`super::RecapDigest`].
    pub(super) text_digest: OnceLock<u128>,
    /// Computed when the line is first recalled, since it is often recalled again for the next answers.
    terms: OnceLock<Box<LineTerms>>,
}

/// The distinct terms of a line, sorted.
#[derive(Debug, Clone)]
pub(super) struct LineTerms {
    pub(super) all: Vec<Term>,
    /// The terms of each passage. Empty if there is only one passage.
    pub(super) by_passage: Vec<Vec<Term>>,
}

impl IndexedLine {
    pub(super) fn terms(&self) -> &LineTerms {
        self.terms.get_or_init(|| {
            let mut cache = TermCache::default();
            let mut by_passage: Vec<_> = passages(&self.line.text)
                .map(|passage| cache.distinct_terms(passage))
                .collect();

            let mut all = by_passage.concat();
            all.sort_unstable();
            all.dedup();
            if by_passage.len() == 1 {
                by_passage = Vec::new();
            }
            Box::new(LineTerms { all, by_passage })
        })
    }
}

#[derive(Debug, Clone)]
pub struct IndexedTalk {
    pub id: ConversationId,
    /// The talks that it descends from.
    pub branched_from: Vec<ConversationId>,
    /// The first line that a person said. A branch shares it with its source.
    pub first_said: Option<LineKey>,
    /// Its lines, oldest first.
    pub(super) slots: Vec<Slot>,
    so_far: TalkSoFar,
}

#[derive(Debug, Clone, Default)]
pub struct LineIndex {
    lines: Vec<Option<Arc<IndexedLine>>>,
    /// How many terms each line has.
    pub(super) lengths: Vec<u16>,
    /// The embeddings of each line's passages, or `None` if they are not known.
    pub(super) embeddings: Vec<Option<Arc<[Embedding]>>>,
    /// The postings of each root, sorted by slot.
    postings: HashMap<u64, Vec<Posting>>,
    pub(super) talks: Vec<IndexedTalk>,
    talk_numbers: HashMap<ConversationId, usize>,
    /// The recallable lines, oldest first.
    pub(super) by_time: Vec<(DateTime<Utc>, Slot)>,
    /// The lines that may report a change: first by subject, then all of them.
    pub(super) changes_of: [Vec<Slot>; SUBJECTS.len()],
    pub(super) changes: Vec<Slot>,
    pub(super) quotes: PainfulQuotes,
    /// The total number of terms in all lines.
    pub(super) length: usize,
    has_left_out_roots: bool,
    bytes: usize,
    embedding_bytes: usize,
}

impl LineIndex {
    /// Returns an estimate of the index's memory use.
    pub fn bytes(&self) -> usize {
        self.bytes_without_embeddings() + self.embedding_bytes
    }

    pub fn bytes_without_embeddings(&self) -> usize {
        self.bytes + self.postings.len() * ROOT_BYTES
    }

    /// Estimates the memory that a line with this text adds to an index, without splitting it into words.
    pub fn bytes_for_line(text: &str) -> usize {
        // A term is counted for each ASCII separator, and for each letter of three bytes or more, which may be a term.
        let estimated_terms = text
            .bytes()
            .filter(|byte| *byte >= 0xe0 || (byte.is_ascii() && !byte.is_ascii_alphanumeric()))
            .count();
        LINE_BYTES + text.len() + estimated_terms * size_of::<Posting>()
    }

    /// Returns the number of lines ever added, including those that were removed.
    pub fn slots_used(&self) -> usize {
        self.lines.len()
    }

    pub fn talks(&self) -> &[IndexedTalk] {
        &self.talks
    }

    /// Returns the lines of a talk, oldest first, including those that may not be recalled.
    pub fn lines_of(&self, talk: ConversationId) -> impl Iterator<Item = &IndexedLine> {
        self.talk(talk)
            .into_iter()
            .flat_map(|talk| &talk.slots)
            .filter_map(|slot| self.line(*slot))
    }

    fn talk(&self, id: ConversationId) -> Option<&IndexedTalk> {
        self.talk_numbers
            .get(&id)
            .map(|number| &self.talks[*number])
    }

    pub(super) fn line(&self, slot: Slot) -> Option<&IndexedLine> {
        self.lines[slot as usize].as_deref()
    }

    /// True if every word of every recallable line has its postings.
    pub(super) fn has_all_roots(&self) -> bool {
        !self.has_left_out_roots
    }

    pub(super) fn postings(&self, term: Term) -> &[Posting] {
        self.postings.get(&term.root).map_or(&[], Vec::as_slice)
    }

    /// Adds a talk without lines, unless it is already indexed.
    pub fn add_talk(&mut self, id: ConversationId, branched_from: &[ConversationId]) {
        if self.talk(id).is_none() {
            self.talk_numbers.insert(id, self.talks.len());
            self.bytes += TALK_BYTES;
            self.talks.push(IndexedTalk {
                id,
                branched_from: branched_from.to_vec(),
                first_said: None,
                slots: Vec::new(),
                so_far: TalkSoFar::default(),
            });
        }
    }

    /// Appends lines to their talks. Lines of unknown talks are ignored.
    pub fn append(
        &mut self,
        phrases: &CrisisHelp,
        lines: impl IntoIterator<Item = (ConversationId, TalkLine)>,
    ) {
        let mut term_cache = TermCache::default();
        let last_old_entry = self.by_time.len().saturating_sub(1);
        let is_first_batch = self.lines.is_empty();
        for (talk, line) in lines {
            if let Some(&talk) = self.talk_numbers.get(&talk) {
                self.push(phrases, &mut term_cache, talk, line);
            }
        }

        // The old entries are sorted, so only the new ones and the last old one have to be checked.
        if !self.by_time[last_old_entry..].is_sorted() {
            self.by_time.sort();
        }
        if is_first_batch {
            self.postings.values_mut().for_each(Vec::shrink_to_fit);
        }
    }

    /// Appends a line to the talk with this number. A line that may not be recalled gets a slot too, but its words are
    /// not indexed.
    fn push(
        &mut self,
        phrases: &CrisisHelp,
        term_cache: &mut TermCache,
        talk: usize,
        line: TalkLine,
    ) {
        let slot = self.lines.len() as Slot;
        let position = self.talks[talk].slots.len() as u32;
        let sitting = self.sitting_of_next(talk, position, &line);

        let is_painful = tells_of_crisis(phrases, &line);
        self.withhold_earlier_parts(talk, &line);
        let origin = match line.passes_on {
            Some(passed_on) => self.origin_of_gossip(talk, passed_on),
            None => self.talks[talk].so_far.answered_by(&line),
        };
        // Gossip may be recalled only if the line that it passes on may be.
        let is_unprotected = self.note(talk, &line, is_painful);
        let is_plain = is_unprotected && (line.passes_on.is_none() || origin.is_some());
        // A doubtful line of a story raises no alarm, but it may have been meant, so it isn't brought up again.
        let may_be_meant =
            line.changes.in_story == Some(true) && !recallable::is_recallable(phrases, &line.text);
        let is_recallable = is_plain && !may_be_meant && !line.fallback && !line.text.is_empty();

        let words = if is_recallable {
            folded_words(&line.text)
        } else {
            Vec::new()
        };
        let terms = term_cache.terms(&words);
        let traits = LineTraits::of(&line.text, &words);
        let novelty = self.add_postings(slot, &terms);

        if is_recallable {
            self.by_time.push((line.at, slot));
        }
        self.list_if_change(slot, traits);

        let length = u16::try_from(terms.len()).unwrap_or(u16::MAX);
        self.length += usize::from(length);
        self.bytes += LINE_BYTES + line.text.len() + terms.len() * size_of::<Posting>();
        self.lengths.push(length);
        self.embeddings.push(None);
        self.talks[talk].slots.push(slot);
        self.lines.push(Some(Arc::new(IndexedLine {
            key: LineKey::of(line.id, line.at),
            line,
            origin,
            is_painful,
            is_recallable,
            talk,
            position,
            sitting,
            traits,
            novelty,
            word_runs: OnceLock::new(),
            text_digest: OnceLock::new(),
            terms: OnceLock::new(),
        })));
    }

    /// The sitting of a line that is appended to a talk at `position`: that of the previous line, or a new one after a
    /// long pause or many lines. A sitting is identified by the position of its first line.
    fn sitting_of_next(&self, talk: usize, position: u32, line: &TalkLine) -> u32 {
        let previous = self.talks[talk]
            .slots
            .last()
            .and_then(|slot| self.line(*slot));
        match previous {
            Some(previous)
                if line.at - previous.line.at < SITTING_PAUSE
                    && position - previous.sitting < SITTING_LINES_MAX =>
            {
                previous.sitting
            }
            _ => position,
        }
    }

    /// Lists a line that states a change among all changes, and under each of its subjects.
    fn list_if_change(&mut self, slot: Slot, traits: LineTraits) {
        if traits.has_change && !traits.is_request {
            self.changes.push(slot);
            for subject in traits.subjects() {
                self.changes_of[subject].push(slot);
            }
        }
    }

    /// If `last` completes a sentence about a crisis that spans several lines, excludes the
    /// sentence's first line and everything after it from recall.
    fn withhold_earlier_parts(&mut self, talk: usize, last: &TalkLine) {
        let mut parts_left = last.crisis_care().map_or(0, |care| care.parts);
        for slot in self.talks[talk].slots.iter().rev() {
            if parts_left <= 1 {
                return;
            }
            let Some(earlier) = &mut self.lines[*slot as usize] else {
                return;
            };
            // Only the speaker's own lines are parts of the sentence, but the lines between them are withheld too.
            parts_left -= usize::from(earlier.line.seat == last.seat);
            Arc::make_mut(earlier).is_recallable = false;
        }
    }

    /// Returns `None` if the gossip derives from a line that is deleted or painful, which the
    /// gossip's own words may not reveal.
    fn origin_of_gossip(&self, talk: usize, passed_on: MessageId) -> Option<LineOrigin> {
        let heard = self.talks[talk]
            .slots
            .iter()
            .rev()
            .filter_map(|slot| self.line(*slot))
            .find(|indexed| indexed.line.id == passed_on)
            .filter(|indexed| !indexed.is_painful && !indexed.line.changes.deleted)?;
        match heard.line.passes_on {
            Some(_) => heard.origin,
            None => Some(LineOrigin::of(&heard.line)),
        }
    }

    /// Records the next line of a talk. Returns false if a crisis excludes it from recall.
    fn note(&mut self, talk: usize, line: &TalkLine, is_painful: bool) -> bool {
        let talk = &mut self.talks[talk];
        if line.role == SpeakerRole::User && !line.changes.deleted {
            talk.first_said.get_or_insert(LineKey::of(line.id, line.at));
        }
        if line.role == SpeakerRole::User && is_painful {
            self.quotes.add(&line.text);
        }
        talk.so_far.note(line, is_painful)
    }

    /// Adds the postings of a line, and returns the novelty of its terms.
    fn add_postings(&mut self, slot: Slot, terms: &[Term]) -> f32 {
        let mut earlier_line_counts = Vec::new();
        for occurrences in terms.chunk_by(Term::eq) {
            if self.postings.len() >= ROOTS_MAX && !self.postings.contains_key(&occurrences[0].root)
            {
                self.has_left_out_roots = true;
                continue;
            }
            let postings = self.postings.entry(occurrences[0].root).or_default();
            earlier_line_counts.push(postings.len());
            postings.push(Posting {
                slot,
                stem: occurrences[0].stem,
                count: u16::try_from(occurrences.len()).unwrap_or(u16::MAX),
            });
        }

        // A term that fewer earlier lines have adds more novelty.
        earlier_line_counts.sort_unstable();
        earlier_line_counts
            .into_iter()
            .take(RAREST_WORDS)
            .map(|lines| (1.0 + lines as f32).sqrt().recip())
            .sum()
    }

    /// Removes a talk's indexed lines, starting at the first that differs from `lines`, and leaves
    /// in `lines` only those that must now be appended. A new version of the last answer therefore
    /// reindexes one line, not the whole talk.
    pub fn drop_changed(&mut self, talk: ConversationId, lines: &mut Vec<TalkLine>) {
        let Some(&number) = self.talk_numbers.get(&talk) else {
            return;
        };
        let unchanged_count = self
            .lines_of(talk)
            .zip(lines.iter())
            .take_while(|(indexed, line)| indexed.line == **line)
            .count();
        lines.drain(..unchanged_count);

        let dropped = self.talks[number].slots.split_off(unchanged_count);
        for slot in &dropped {
            self.remove(*slot);
        }
        let is_kept = |slot: &Slot| dropped.binary_search(slot).is_err();
        self.by_time.retain(|(_, slot)| is_kept(slot));
        self.changes.retain(is_kept);
        self.changes_of
            .iter_mut()
            .for_each(|slots| slots.retain(is_kept));

        let talk = &mut self.talks[number];
        talk.so_far = TalkSoFar::default();
        if unchanged_count == 0 {
            talk.first_said = None;
        }
        let remaining = talk
            .slots
            .iter()
            .flat_map(|slot| &self.lines[*slot as usize]);
        for indexed in remaining {
            talk.so_far.note(&indexed.line, indexed.is_painful);
        }
    }

    /// Leaves `quotes` unchanged, so that lines which quote a painful line stay excluded after it
    /// is removed.
    fn remove(&mut self, slot: Slot) {
        let Some(gone) = self.lines[slot as usize].take() else {
            return;
        };
        self.length -= usize::from(std::mem::take(&mut self.lengths[slot as usize]));
        self.embeddings[slot as usize] = None;

        for term in &gone.terms().all {
            if let Some(postings) = self.postings.get_mut(&term.root) {
                let from = postings.partition_point(|posting| posting.slot < slot);
                let to = postings.partition_point(|posting| posting.slot <= slot);
                postings.drain(from..to);
                if postings.is_empty() {
                    self.postings.remove(&term.root);
                }
            }
        }
    }

    /// Returns the talk and order of each line without embeddings, among the latest `lines_max`
    /// recallable lines.
    pub fn without_embeddings(&self, lines_max: usize) -> Vec<(ConversationId, u32)> {
        self.by_time
            .iter()
            .rev()
            .take(lines_max)
            .filter(|(_, slot)| self.embeddings[*slot as usize].is_none())
            .filter_map(|(_, slot)| self.line(*slot))
            .map(|indexed| (self.talks[indexed.talk].id, indexed.line.order))
            .collect()
    }

    /// Stores the embeddings of a line's passages.
    pub fn set_embeddings(&mut self, talk: ConversationId, order: u32, embeddings: Vec<Embedding>) {
        let slots = self.talk(talk).map_or(&[][..], |talk| &talk.slots);
        let found = slots.binary_search_by_key(&Some(order), |slot| {
            self.line(*slot).map(|indexed| indexed.line.order)
        });
        if let Ok(position) = found {
            let slot = slots[position] as usize;
            let bytes: usize = embeddings.iter().map(Embedding::dimensions).sum();
            if self.embeddings[slot].replace(embeddings.into()).is_none() {
                self.embedding_bytes += bytes;
            }
        }
    }

    /// Discards all embeddings, for when the embedding model changes.
    pub fn drop_embeddings(&mut self) {
        self.embeddings.fill(None);
        self.embedding_bytes = 0;
    }
}
