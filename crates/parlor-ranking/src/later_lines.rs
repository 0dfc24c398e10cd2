//! Adds to a recalled line what its speaker later said on the same subject, so that an outdated
//! fact is not mistaken for the current one.

use std::cmp::Reverse;

use super::index::Slot;
use super::past::{FoundLine, Past};
use super::ranking::closest;
use foldhash::{HashMap, HashSet};
use parlor_model::conversations::conversation::SpeakerRole;

/// For this many top-ranked lines, every kind of link is followed. For the rest, the later line
/// must contain a word that signals a change, such as "moved".
const CLOSELY_FOLLOWED: usize = 4;
/// For lower-ranked lines, links by words are followed only while later lines make up at most 1/n
/// of the bytes.
const LATER_SHARE: usize = 4;
/// A word links two lines if it occurs in at most this many lines, or in at most one line in
/// `LINK_SHARE`.
const LINK_LINES: usize = 8;
const LINK_SHARE: usize = 100;
/// How many of the latest lines with a given word, subject or change are examined.
const LOOKED_AT_MAX: usize = 200;
/// How many possible changes to its subjects a top-ranked line brings along, besides the latest one.
const PLAIN_CHANGES_MAX: usize = 3;
/// The weight of a link to a line that signals a change.
const CHANGE_WEIGHT: f32 = 3.0;

/// Which later lines a link by words may lead to.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LaterLineKind {
    Any,
    SignalsChange,
}

impl<'a> Past<'a> {
    /// Returns the lines in order, each preceded by the later lines that may update it. Wherever
    /// the list is truncated, it never contains an earlier line without its update.
    pub fn with_later_lines(
        &self,
        lines: Vec<FoundLine<'a>>,
    ) -> impl Iterator<Item = FoundLine<'a>> + use<'a, '_> {
        let mut seen = HashSet::default();
        let mut bytes = 0;
        let mut later_bytes = 0;

        lines
            .into_iter()
            .enumerate()
            .flat_map(move |(rank, found)| {
                let mut group = Vec::new();
                if found.indexed.traits.is_request {
                    // A request states nothing that could change.
                } else if rank < CLOSELY_FOLLOWED {
                    group.extend(self.later_on_subject(found));
                    group.extend(self.plainest_changes(found));
                    group.extend(self.later_by_words(found, LaterLineKind::Any));
                    group.extend(self.later_by_meaning(found));
                } else {
                    group.extend(self.later_on_subject(found));
                    if later_bytes * LATER_SHARE <= bytes {
                        group.extend(self.later_by_words(found, LaterLineKind::SignalsChange));
                    }
                }

                // A line that an earlier group already has is left out.
                group.retain(|later| seen.insert(later.indexed.key));
                later_bytes += group
                    .iter()
                    .map(|later| later.indexed.line.text.len())
                    .sum::<usize>();
                if seen.insert(found.indexed.key) {
                    group.push(found);
                }
                bytes += group
                    .iter()
                    .map(|member| member.indexed.line.text.len())
                    .sum::<usize>();
                group
            })
    }

    /// Returns the statements that the same speaker made after `found`, among the latest of
    /// `slots`.
    fn later_statements<'s>(
        &'s self,
        found: FoundLine<'a>,
        source: usize,
        slots: impl DoubleEndedIterator<Item = Slot> + 's,
    ) -> impl Iterator<Item = FoundLine<'a>> + 's {
        slots
            .rev()
            .take(LOOKED_AT_MAX)
            .filter_map(move |slot| self.line(source, slot))
            .filter(move |other| is_later_statement(*other, found))
            .filter_map(move |other| self.recallable(source, other.slot))
    }

    /// Returns the later lines of one index that may report a change to a subject, newest first.
    fn later_changes(
        &self,
        found: FoundLine<'a>,
        source: usize,
        subject: usize,
    ) -> impl Iterator<Item = FoundLine<'a>> + use<'a, '_> {
        self.later_statements(
            found,
            source,
            self.indexes[source].changes_of[subject].iter().copied(),
        )
    }

    /// Returns, for each subject of `found`, the latest line that has a phrase for a change to it.
    fn later_on_subject(&self, found: FoundLine<'a>) -> Vec<FoundLine<'a>> {
        found
            .indexed
            .traits
            .subjects()
            .filter_map(|subject| {
                (0..self.indexes.len())
                    .filter_map(|source| {
                        self.later_changes(found, source, subject)
                            .find(|later| later.indexed.traits.changes & 1 << subject != 0)
                    })
                    .max_by_key(|later| later.indexed.line.at)
            })
            .collect()
    }

    /// Returns the shortest later lines that may report a change to a subject of `found`. The latest one is often about
    /// something else ("her speech moved me"), and the less else a line says, the likelier it is that the change is its point.
    fn plainest_changes(&self, found: FoundLine<'a>) -> Vec<FoundLine<'a>> {
        let mut changes = Vec::new();
        for subject in found.indexed.traits.subjects() {
            for source in 0..self.indexes.len() {
                changes.extend(self.later_changes(found, source, subject));
            }
        }

        changes.sort_by_key(|later| {
            let length = self.indexes[later.source].lengths[later.slot as usize];
            (length, Reverse(later.indexed.line.at))
        });
        let mut texts = HashSet::default();
        changes
            .into_iter()
            .filter(|later| texts.insert(&later.indexed.line.text))
            .take(PLAIN_CHANGES_MAX)
            .collect()
    }

    /// Returns the later line that shares the rarest words with `found`.
    fn later_by_words(&self, found: FoundLine<'a>, kind: LaterLineKind) -> Option<FoundLine<'a>> {
        let lines_max = LINK_LINES.max(self.line_count() / LINK_SHARE);
        let mut links: HashMap<_, (f32, FoundLine<'a>)> = HashMap::default();
        for &term in &found.indexed.terms().all {
            let lines_with_root = self.lines_with_root(term);
            if lines_with_root > lines_max {
                continue;
            }
            for (source, index) in self.indexes.iter().enumerate() {
                let with_stem = index
                    .postings(term)
                    .iter()
                    .filter(|posting| posting.stem == term.stem);
                for later in
                    self.later_statements(found, source, with_stem.map(|posting| posting.slot))
                {
                    let has_change = later.indexed.traits.has_change;
                    if kind == LaterLineKind::SignalsChange && !has_change {
                        continue;
                    }
                    let weight = if has_change { CHANGE_WEIGHT } else { 1.0 };
                    let (score, _) = links.entry(later.indexed.key).or_insert((0.0, later));
                    *score += weight * self.rarity(lines_with_root);
                }
            }
        }
        strongest(links.into_values())
    }

    /// Returns the later line that signals a change and is closest in meaning to `found`.
    fn later_by_meaning(&self, found: FoundLine<'a>) -> Option<FoundLine<'a>> {
        let embeddings = |line: FoundLine<'_>| {
            self.indexes[line.source].embeddings[line.slot as usize].as_deref()
        };
        let meaning = embeddings(found)?.first()?;
        let later = self.indexes.iter().enumerate().flat_map(|(source, index)| {
            self.later_statements(found, source, index.changes.iter().copied())
        });
        strongest(later.filter_map(|later| {
            let (_, similarity) = closest(embeddings(later)?, meaning);
            Some((similarity, later))
        }))
    }
}

/// Returns the line with the highest score. The latest line wins a tie.
fn strongest<'a>(links: impl Iterator<Item = (f32, FoundLine<'a>)>) -> Option<FoundLine<'a>> {
    links
        .max_by(|(score, found), (other_score, other)| {
            score
                .total_cmp(other_score)
                .then(found.recency().cmp(&other.recency()))
        })
        .map(|(_, found)| found)
}

/// True if `other` is a statement that the speaker of `found` made after it.
fn is_later_statement(other: FoundLine<'_>, found: FoundLine<'_>) -> bool {
    let earlier = &found.indexed.line;
    let line = &other.indexed.line;
    let is_same_speaker = match earlier.role {
        SpeakerRole::User => line.account == earlier.account,
        SpeakerRole::Ai => other.source == found.source && line.seat == earlier.seat,
    };
    let is_statement = !other.indexed.traits.is_request;
    line.role == earlier.role && is_same_speaker && line.at > earlier.at && is_statement
}
