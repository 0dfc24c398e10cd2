//! Ranks lines by their relevance to what was just said. One list is ranked by words and one by
//! meaning, and the two are interleaved. If the scores were added instead, lines found only by
//! meaning would rank too low.

use super::cue::RecallCue;
use super::index::Slot;
use super::passages::{PASSAGE_BYTES_MAX, excerpt};
use super::past::{FoundLine, Past};
use super::terms::{Term, rarity};
use super::vector::Embedding;
use foldhash::{HashMap, HashSet};
use std::collections::BinaryHeap;

/// The usual values of BM25's `k1` and `b`.
const SATURATION: f32 = 1.2;
const LENGTH_WEIGHT: f32 = 0.75;
/// No line counts as longer than this many average lines, because a long post spends only a few
/// lines on each of its subjects.
const RELATIVE_LENGTH_MAX: f32 = 3.0;
/// The weight of a different stem with the same root.
const RELATED_STEM: f32 = 0.5;
/// The number of matches in each list before their neighbours are added.
const MATCHES_MAX: usize = 200;
/// The share of a line's score that is added to the lines one and two positions away, because an
/// answer seldom repeats the words of its question.
const NEIGHBOURS: [f32; 2] = [0.4, 0.2];
/// The share of a sitting's best score that is added to each of its lines in the list.
const SAME_SITTING: f32 = 0.2;
/// The weight of a line whose speaker is named, and of one that only asks.
const NAMED_SPEAKER: f32 = 1.5;
const REQUEST: f32 = 0.5;
/// How many passages of a long post are quoted.
const QUOTED_PASSAGES: usize = 2;

/// A line with a positive score.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct ScoredSlot {
    /// Positive floats sort in the same order as their bit patterns.
    score_bits: u32,
    source: usize,
    slot: Slot,
}

impl<'a> Past<'a> {
    /// Returns the relevant lines, best first. Lines with the same text are returned once.
    pub fn relevant(&self, cue: &RecallCue) -> Vec<FoundLine<'a>> {
        let by_words = self.in_context(&self.best(self.word_scores(cue)));
        let mut by_meaning = self.best(self.meaning_scores(cue));
        // Subtract a baseline, because models differ in how similar they rate unrelated lines.
        let baseline = by_meaning
            .get(MATCHES_MAX - 1)
            .map_or(0.0, |(score, _)| *score);
        for (score, _) in &mut by_meaning {
            *score -= baseline;
        }
        let by_meaning = self.in_context(&by_meaning);

        let ranks = 0..by_words.len().max(by_meaning.len());
        let interleaved = ranks.flat_map(|rank| [by_words.get(rank), by_meaning.get(rank)]);
        let mut texts = HashSet::default();
        interleaved
            .flatten()
            .filter(|found| texts.insert(&found.indexed.line.text))
            .copied()
            .collect()
    }

    /// Returns the inverse document frequency of a word that occurs in `matching_lines` lines.
    pub(super) fn rarity(&self, matching_lines: usize) -> f32 {
        rarity(matching_lines, self.line_count())
    }

    pub(super) fn line_count(&self) -> usize {
        self.indexes.iter().map(|index| index.by_time.len()).sum()
    }

    pub(super) fn lines_with_root(&self, term: Term) -> usize {
        self.indexes
            .iter()
            .map(|index| index.postings(term).len())
            .sum()
    }

    /// Scores every line that shares a root with the cue, by BM25.
    fn word_scores(&self, cue: &RecallCue) -> Vec<ScoredSlot> {
        let total_length: usize = self.indexes.iter().map(|index| index.length).sum();
        let average_length = (total_length as f32 / self.line_count().max(1) as f32).max(1.0);
        let mut scores: Vec<_> = self
            .indexes
            .iter()
            .map(|index| index.slots_used())
            .map(|slots| vec![0.0_f32; slots])
            .collect();

        for term in &cue.terms {
            let postings = self.indexes.iter().flat_map(|index| index.postings(*term));
            let same_stem_rarity =
                self.rarity(postings.filter(|posting| posting.stem == term.stem).count());
            let related_stem_rarity = RELATED_STEM * self.rarity(self.lines_with_root(*term));
            for (index, scores) in self.indexes.iter().zip(&mut scores) {
                for posting in index.postings(*term) {
                    let rarity = if posting.stem == term.stem {
                        same_stem_rarity
                    } else {
                        related_stem_rarity
                    };
                    let relative_length =
                        f32::from(index.lengths[posting.slot as usize]) / average_length;
                    let damping = length_damping(relative_length);
                    let count = f32::from(posting.count);
                    scores[posting.slot as usize] +=
                        rarity * count / (count + SATURATION * damping);
                }
            }
        }

        scores
            .into_iter()
            .enumerate()
            .flat_map(|(source, scores)| positive_scores(source, scores.into_iter()))
            .collect()
    }

    fn meaning_scores(&self, cue: &RecallCue) -> Vec<ScoredSlot> {
        let Some(meaning) = &cue.meaning else {
            return Vec::new();
        };
        self.indexes
            .iter()
            .enumerate()
            .flat_map(|(source, index)| {
                let lines = index
                    .embeddings
                    .iter()
                    .map(|line| line.as_deref().unwrap_or_default());
                let similarities = lines.map(|passages| {
                    let (_, similarity) = closest(passages, meaning);
                    similarity
                });
                positive_scores(source, similarities)
            })
            .collect()
    }

    /// Returns the best lines that may be recalled. A repeated text is returned once.
    fn best(&self, mut scored: Vec<ScoredSlot>) -> Vec<(f32, FoundLine<'a>)> {
        scored.retain(|candidate| {
            self.scope
                .is_candidate(candidate.source, candidate.slot as usize)
        });
        let mut heap = BinaryHeap::from(scored);
        let mut texts = HashSet::default();
        std::iter::from_fn(|| heap.pop())
            .filter_map(|candidate| {
                let found = self.recallable(candidate.source, candidate.slot)?;
                let is_new = texts.insert(&found.indexed.line.text);
                is_new.then_some((f32::from_bits(candidate.score_bits), found))
            })
            .take(MATCHES_MAX)
            .collect()
    }

    /// Returns the matches and their neighbours, best first. The later line wins a tie.
    fn in_context(&self, matches: &[(f32, FoundLine<'a>)]) -> Vec<FoundLine<'a>> {
        let scores = scores_with_neighbours(matches);
        let mut best_by_sitting = HashMap::default();
        for (score, found) in matches {
            // The matches are best first, so a sitting keeps its best score.
            best_by_sitting
                .entry((found.talk.id, found.indexed.sitting))
                .or_insert(*score);
        }

        let weighed = scores.into_iter().filter_map(|((source, slot), score)| {
            let found = self.recallable(source, slot)?;
            let sitting_bonus = best_by_sitting
                .get(&(found.talk.id, found.indexed.sitting))
                .map_or(0.0, |best| SAME_SITTING * best);
            let weight = if self.scope.is_by_somebody_named(found) {
                NAMED_SPEAKER
            } else {
                1.0
            };
            Some((weight * (score + sitting_bonus), found))
        });

        let mut weighed: Vec<_> = weighed.collect();
        weighed.sort_by(|(score, found), (other_score, other)| {
            other_score
                .total_cmp(score)
                .then_with(|| other.recency().cmp(&found.recency()))
        });
        weighed.into_iter().map(|(_, found)| found).collect()
    }

    /// Returns the line's text or, if it is long, the passages that match the cue best.
    pub fn quote(&self, found: FoundLine<'_>, cue: &RecallCue) -> String {
        let text = &found.indexed.line.text;
        if text.len() <= PASSAGE_BYTES_MAX {
            return text.clone();
        }

        let mut scored: Vec<_> = found
            .indexed
            .terms()
            .by_passage
            .iter()
            .map(|terms| {
                cue.terms
                    .iter()
                    .filter(|asked| terms.iter().any(|term| term.root == asked.root))
                    .map(|term| self.rarity(self.lines_with_root(*term)))
                    .sum::<f32>()
            })
            .enumerate()
            .collect();
        scored.sort_by(|(_, one), (_, other)| other.total_cmp(one));
        let by_words = scored.into_iter().filter(|(_, score)| *score > 0.0);

        // The passage that is closest in meaning comes first, then those that match by words.
        let embeddings = &self.indexes[found.source].embeddings[found.slot as usize];
        let mut numbers = Vec::new();
        if let Some(passages) = embeddings
            && let Some(meaning) = &cue.meaning
        {
            let (number, _) = closest(passages, meaning);
            numbers.push(number);
        }
        numbers.extend(by_words.map(|(number, _)| number));
        numbers.dedup();
        numbers.truncate(QUOTED_PASSAGES);

        if numbers.is_empty() {
            found.first_passage()
        } else {
            excerpt(text, &numbers)
        }
    }
}

/// BM25's length normalisation, for a line that is `relative_length` times as long as the average.
fn length_damping(relative_length: f32) -> f32 {
    1.0 - LENGTH_WEIGHT + LENGTH_WEIGHT * relative_length.min(RELATIVE_LENGTH_MAX)
}

/// Scores the matches and the lines around them, which get a share of a match's score that depends on their distance.
/// The keys are the number of an index and a slot in it.
fn scores_with_neighbours(matches: &[(f32, FoundLine<'_>)]) -> HashMap<(usize, Slot), f32> {
    let mut scores: HashMap<(usize, Slot), f32> = HashMap::default();
    for (score, found) in matches {
        let own_weight = if found.indexed.traits.is_request {
            REQUEST
        } else {
            1.0
        };
        *scores.entry((found.source, found.slot)).or_default() += own_weight * score;

        let position = found.indexed.position as usize;
        for (distance, share) in (1..).zip(NEIGHBOURS) {
            let neighbours = [position.checked_sub(distance), Some(position + distance)];
            for slot in neighbours
                .into_iter()
                .filter_map(|neighbour| found.talk.slots.get(neighbour?))
            {
                *scores.entry((found.source, *slot)).or_default() += share * score;
            }
        }
    }
    scores
}

/// The slots of one index that have a positive score, given the scores of all its slots in order.
fn positive_scores(
    source: usize,
    scores: impl Iterator<Item = f32>,
) -> impl Iterator<Item = ScoredSlot> {
    (0..)
        .zip(scores)
        .filter(|(_, score)| *score > 0.0)
        .map(move |(slot, score)| ScoredSlot {
            score_bits: score.to_bits(),
            source,
            slot,
        })
}

/// Returns the number of the passage that is most similar to `meaning`, and its similarity.
pub(super) fn closest(passages: &[Embedding], meaning: &Embedding) -> (usize, f32) {
    passages
        .iter()
        .map(|passage| passage.similarity(meaning))
        .enumerate()
        .max_by(|(_, one), (_, other)| one.total_cmp(other))
        .unwrap_or_default()
}
