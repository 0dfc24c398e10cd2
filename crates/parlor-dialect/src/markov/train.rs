//! Training: counts which tokens follow which, in bounded memory, and writes the model file.

use super::file::{self, MAGIC, PLAIN, VERSION};
use super::ngram::{EDGE, MarkovOrder, NGram, WORDS_MAX};
use super::tokens::{TOKEN_BYTES_MAX, is_unspaced, sentences, tokens};
use std::collections::HashMap;

/// Maximum total size of the distinct tokens, in bytes.
const WORDS_BYTES_MAX: usize = 16 << 20;
/// Maximum tokens per sentence. A longer sentence is learned in pieces.
const SENTENCE_TOKENS_MAX: usize = 60;
/// Maximum distinct n-grams kept per direction. Beyond that, the rarest are dropped.
const GRAMS_MAX: usize = 1 << 20;
/// How many n-grams are buffered before they are sorted and counted.
const CHUNK: usize = 1 << 18;

/// Statistics of a training run.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TrainingStats {
    pub sentences: u64,
    /// Tokens: words and marks.
    pub tokens: u64,
    /// Distinct tokens.
    pub words: usize,
    /// Sentences skipped because they contain an overlong token or the vocabulary is full.
    pub passed_over: u64,
    /// True if the rarest n-grams were dropped to keep the model small.
    pub is_thinned: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TrainError {
    #[error("there is no sentence to learn from: give a file with text")]
    NoText,
}

/// Learns from texts, one after the other.
#[derive(Debug, Default)]
pub struct Trainer {
    words: TokenTable,
    /// Counts of letters in scripts without spaces, and of all letters. They determine the default order.
    unspaced_letters: u64,
    all_letters: u64,
    /// The sentences' tokens, each sentence preceded by an [`EDGE`]. Buffered until the order is chosen.
    waiting: Vec<u32>,
    order: Option<MarkovOrder>,
    forward: Grams,
    backward: Grams,
    stats: TrainingStats,
}

/// How many tokens are sampled before the order is chosen.
const WAITING_MAX: usize = 100_000;

impl Trainer {
    /// `None` picks the order from the text: 2, or 4 for scripts without spaces, where each token is one character.
    pub fn new(order: Option<MarkovOrder>) -> Self {
        Self {
            order,
            ..Self::default()
        }
    }

    /// Learns from each sentence of a text separately.
    pub fn add(&mut self, text: &str) {
        for sentence in sentences(text) {
            let tokens = tokens(sentence);
            for part in tokens.chunks(SENTENCE_TOKENS_MAX) {
                let ids: Option<Vec<u32>> = part
                    .iter()
                    .enumerate()
                    .map(|(n, token)| self.words.id(token.follows_space && n > 0, token.text))
                    .collect();
                let Some(ids) = ids else {
                    self.stats.passed_over += 1;
                    continue;
                };
                self.stats.sentences += 1;
                self.stats.tokens += ids.len() as u64;
                self.learn(&ids, sentence);
            }
        }
    }

    /// Counts a sentence's n-grams, or buffers the sentence while the order is not chosen yet.
    fn learn(&mut self, ids: &[u32], sentence: &str) {
        if let Some(order) = self.order {
            self.count(ids, order);
            return;
        }
        let letters = sentence.chars().filter(|c| c.is_alphabetic());
        self.all_letters += letters.clone().count() as u64;
        self.unspaced_letters += letters.filter(|c| is_unspaced(*c)).count() as u64;
        self.waiting.push(EDGE);
        self.waiting.extend(ids);
        if self.waiting.len() > WAITING_MAX {
            self.settle_order();
        }
    }

    /// Returns the order. If it is not chosen yet, chooses it and counts the buffered sentences.
    fn settle_order(&mut self) -> MarkovOrder {
        if let Some(order) = self.order {
            return order;
        }
        let is_unspaced = self.unspaced_letters * 2 > self.all_letters;
        let order = MarkovOrder(if is_unspaced { 4 } else { 2 });
        self.order = Some(order);
        let waiting = std::mem::take(&mut self.waiting);
        let sentences = waiting.split(|id| *id == EDGE);
        for ids in sentences.filter(|ids| !ids.is_empty()) {
            self.count(ids, order);
        }
        order
    }

    fn count(&mut self, ids: &[u32], order: MarkovOrder) {
        let mut tokens = [&[EDGE], ids].concat();
        self.forward.add(&tokens, order.get());
        // Read backwards, a sentence also begins at an edge.
        tokens[1..].reverse();
        self.backward.add(&tokens, order.backward());
    }

    /// Returns the model's bytes. [`super::pack`] compresses them for a file.
    pub fn finish(mut self) -> Result<(Vec<u8>, TrainingStats), TrainError> {
        let order = self.settle_order();
        if self.stats.sentences == 0 {
            return Err(TrainError::NoText);
        }
        let (texts, new_ids) = self.words.by_frequency();
        self.stats.words = texts.len();
        let mut bytes = MAGIC.to_vec();
        bytes.extend([VERSION, order.get(), PLAIN]);
        file::write_words(&mut bytes, &texts);
        for (grams, order) in [
            (self.forward, order.get()),
            (self.backward, order.backward()),
        ] {
            let (grams, thinned) = grams.finish(&new_ids);
            self.stats.is_thinned |= thinned;
            file::write_trie(&mut bytes, &grams, order);
        }
        Ok((bytes, self.stats))
    }
}

/// Assigns ids to tokens, starting at 1.
#[derive(Debug, Default)]
struct TokenTable {
    ids: HashMap<Box<str>, u32>,
    counts: Vec<u64>,
    bytes: usize,
    /// A reused buffer, so that a lookup does not allocate.
    key: String,
}

impl TokenTable {
    /// Counts an occurrence of a token, and returns its id. `None` for a token that can't be learned.
    fn id(&mut self, follows_space: bool, text: &str) -> Option<u32> {
        if text.len() > TOKEN_BYTES_MAX {
            return None;
        }
        self.key.clear();
        if follows_space {
            self.key.push(' ');
        }
        self.key.push_str(text);
        if let Some(id) = self.ids.get(self.key.as_str()) {
            self.counts[*id as usize - 1] += 1;
            return Some(*id);
        }
        let is_full =
            self.counts.len() + 1 >= WORDS_MAX || self.bytes + self.key.len() > WORDS_BYTES_MAX;
        if is_full {
            return None;
        }
        self.bytes += self.key.len();
        self.counts.push(1);
        let id = u32::try_from(self.counts.len()).ok()?;
        self.ids.insert(self.key.as_str().into(), id);
        Some(id)
    }

    /// The token texts, most common first, and a map from old to new ids. Small ids take less file space.
    fn by_frequency(self) -> (Vec<Box<str>>, Vec<u32>) {
        let Self { ids, counts, .. } = self;
        let mut texts: Vec<(u64, Box<str>, u32)> = ids
            .into_iter()
            .map(|(text, id)| (counts[id as usize - 1], text, id))
            .collect();
        texts.sort_unstable_by(|(count_a, text_a, _), (count_b, text_b, _)| {
            count_b.cmp(count_a).then_with(|| text_a.cmp(text_b))
        });
        let mut new_ids = vec![EDGE; texts.len() + 1];
        for (new, (_, _, old)) in (1..).zip(&texts) {
            new_ids[*old as usize] = new;
        }
        let texts = texts.into_iter().map(|(_, text, _)| text).collect();
        (texts, new_ids)
    }
}

/// Counts n-grams: the incoming chunk, and the sorted counts so far. Keys and counts are stored separately, because
/// keys are wide and padding would cost a third more.
#[derive(Debug, Default)]
struct Grams {
    chunk: Vec<NGram>,
    keys: Vec<NGram>,
    counts: Vec<u32>,
    is_thinned: bool,
}

impl Grams {
    /// Counts every n-gram of `order + 1` tokens in a sentence that starts with an [`EDGE`]. The end is padded with
    /// edges.
    fn add(&mut self, sentence: &[u32], order: u8) {
        for start in 0..sentence.len() {
            let run = sentence[start..].iter().copied();
            self.chunk.push(NGram::of(run.take(usize::from(order) + 1)));
        }
        if self.chunk.len() >= CHUNK {
            self.count_chunk();
        }
    }

    /// Merges the chunk into the counts.
    fn count_chunk(&mut self) {
        self.chunk.sort_unstable();
        let len_max = self.keys.len() + self.chunk.len();
        let mut keys = Vec::with_capacity(len_max);
        let mut counts = Vec::<u32>::with_capacity(len_max);
        let mut push = |key: NGram, count: u32| match (keys.last(), counts.last_mut()) {
            (Some(last), Some(sum)) if *last == key => *sum = sum.saturating_add(count),
            _ => {
                keys.push(key);
                counts.push(count);
            }
        };
        let mut old = self
            .keys
            .iter()
            .copied()
            .zip(self.counts.iter().copied())
            .peekable();
        for key in self.chunk.drain(..) {
            while let Some((before, count)) = old.next_if(|(before, _)| *before <= key) {
                push(before, count);
            }
            push(key, 1);
        }
        old.for_each(|(key, count)| push(key, count));
        (self.keys, self.counts) = (keys, counts);
        self.thin();
    }

    /// Drops the rarest n-grams until three quarters of the maximum are left. Among equally rare ones it drops an
    /// evenly spread sample, so that a text without repetitions stays usable.
    fn thin(&mut self) {
        let target = GRAMS_MAX / 4 * 3;
        let mut rare_count = 1;
        while self.keys.len() > GRAMS_MAX {
            self.is_thinned = true;
            let excess = (self.keys.len() - target) as u64;
            let candidates = self
                .counts
                .iter()
                .filter(|count| **count == rare_count)
                .count() as u64;
            let mut kept = 0;
            for at in 0..self.keys.len() {
                let key = self.keys[at];
                let count = self.counts[at];
                // The hash drops each candidate with a probability of `excess / candidates`.
                if count != rare_count || key.sampling_hash() % candidates.max(1) >= excess {
                    (self.keys[kept], self.counts[kept]) = (key, count);
                    kept += 1;
                }
            }
            self.keys.truncate(kept);
            self.counts.truncate(kept);
            rare_count += 1;
        }
    }

    /// Returns the sorted n-grams with their counts, and whether any were dropped.
    fn finish(mut self, new_ids: &[u32]) -> (Vec<(NGram, u32)>, bool) {
        self.count_chunk();
        let mut grams: Vec<(NGram, u32)> = self
            .keys
            .into_iter()
            .zip(self.counts)
            .map(|(key, count)| (key.renumbered(new_ids), count))
            .collect();
        grams.sort_unstable();
        (grams, self.is_thinned)
    }
}
