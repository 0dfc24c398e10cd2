//! Lines from a Markov chain of words, trained on text.
//!
//! `train` counts which token follows each sequence of up to four others, [`file`] stores the counts, and `trie`
//! walks them. A line starts from a distinctive word of the heard line, if the model knows one, and grows in both
//! directions: backward to a possible sentence start, and forward to a sentence end. If a sequence was never seen,
//! or only ever had one continuation, a shorter one is used.
//!
//! # Adding a dialect like it
//! This one shows three things. Training is separate from speaking. A custom file format has a magic word and a
//! version, is written in one place, and is validated number by number when read, because it is untrusted. Speaking
//! gets its randomness only from the prompt's dice.

mod file;
mod ngram;
mod tokens;
mod train;
mod trie;

pub use file::{InvalidModel, pack, unpacked_len};
pub use ngram::MarkovOrder;
pub use train::{TrainError, Trainer, TrainingStats};

use crate::phrases::heard;
use async_trait::async_trait;
use ngram::EDGE;
use parlor_model::process::dice::Roll;
use parlor_model::text::{tail, tidy};
use parlor_ports::error::PortResult;
use parlor_services::dialect::{Dialect, Utterance};
use parlor_world::Prompt;
use std::collections::HashMap;
use tokens::balance;
use trie::{ROOT, Trie};
use unicode_segmentation::UnicodeSegmentation;

/// Maximum tokens in a line, and in the part before its seed word.
const TOKENS_MAX: usize = 40;
const TOKENS_BEFORE_MAX: usize = 15;
/// Maximum attempts at a line. It is redrawn if it reached no sentence end or repeats a recent one.
const DRAWS_MAX: usize = 4;
/// How many bytes at the end of a heard line are analyzed.
const HEARD_BYTES_MAX: usize = 240;
/// A word that makes up more than this share of the training text is too common to be distinctive.
const SEED_SHARE_MAX: f64 = 0.01;
/// The probability that a line is seeded with a heard word, if there is one.
const SEEDING_CHANCE: f64 = 0.8;
/// How many candidate seed words are kept. The rarest are the most distinctive.
const SEED_WORDS_MAX: usize = 3;

/// A trained chain, ready to speak.
#[derive(Debug, Clone)]
pub struct Markov {
    order: u8,
    /// All tokens, concatenated. A space before a token is stored as its first character.
    text: String,
    /// Where each token ends in `text`. Ids start at 1, so token `id` ends at `ends[id - 1]`.
    ends: Vec<u32>,
    /// Maps each lower-case word to its most common token.
    by_word: HashMap<Box<str>, u32>,
    forward: Trie,
    backward: Trie,
}

/// True if the bytes start like a model file, whether or not it is complete.
pub fn is_model(bytes: &[u8]) -> bool {
    bytes.starts_with(file::MAGIC)
}

impl Markov {
    /// Reads a model produced by [`Trainer::finish`], compressed or not.
    /// Untrusted bytes are safe to read, and the resulting model is safe to use.
    pub fn read(bytes: &[u8]) -> Result<Self, InvalidModel> {
        let mut model = file::read(bytes)?;
        model.index_words();
        Ok(model)
    }

    /// How many tokens the next one depends on.
    pub fn order(&self) -> u8 {
        self.order
    }

    /// How many different tokens it knows.
    pub fn words(&self) -> usize {
        self.ends.len()
    }

    fn index_words(&mut self) {
        for id in 1..=self.ends.len() as u32 {
            let word = self.word(id).trim_start();
            if word.contains(char::is_alphabetic) {
                // Tokens are sorted by frequency, so keep the first.
                self.by_word.entry(word.to_lowercase().into()).or_insert(id);
            }
        }
    }

    /// A token's text, including its leading space. Empty for an edge.
    fn word(&self, id: u32) -> &str {
        let Some(at) = (id as usize).checked_sub(1) else {
            return "";
        };
        let start = if at == 0 { 0 } else { self.ends[at - 1] };
        &self.text[start as usize..self.ends[at] as usize]
    }

    /// A line for a prompt. The same prompt gives the same line.
    pub fn line(&self, prompt: &Prompt) -> String {
        let mut roll = prompt.dice.roll("dialect.markov");
        let seeds = self.seed_words(heard(prompt).unwrap_or_default());
        let mut line = String::new();
        for draw in 0..DRAWS_MAX {
            // After two draws, give up on the seed word.
            let is_seeded = !seeds.is_empty() && draw < 2 && roll.chance(SEEDING_CHANCE);
            let start = if is_seeded {
                roll.pick(&seeds).copied()
            } else {
                None
            };
            let MarkovSentence {
                tokens,
                is_complete,
            } = self.sentence(start, &mut roll);
            line = self.join_tokens(&tokens, is_complete);
            if is_complete && !prompt.memory.iter().any(|said| said.text == line) {
                break;
            }
        }
        line
    }

    /// The rarest words of a line that the model knows.
    fn seed_words(&self, heard: &str) -> Vec<u32> {
        // The added constant leaves some seed words in a very small training text.
        let count_max = f64::from(self.forward.total()) * SEED_SHARE_MAX + 3.0;
        let mut by_count: Vec<(u32, u32)> = tail(heard, HEARD_BYTES_MAX)
            .unicode_words()
            .filter_map(|word| self.by_word.get(word.to_lowercase().as_str()).copied())
            .map(|id| (self.forward.count(id), id))
            .filter(|(count, _)| f64::from(*count) <= count_max)
            .collect();
        by_count.sort_unstable();
        by_count.dedup();
        by_count.truncate(SEED_WORDS_MAX);
        by_count.into_iter().map(|(_, id)| id).collect()
    }

    /// Draws a sentence. With a `start` token, it first grows backward from that token, and then forward.
    fn sentence(&self, start: Option<u32>, roll: &mut Roll) -> MarkovSentence {
        let mut tokens = Vec::with_capacity(TOKENS_MAX);
        if let Some(start) = start {
            self.grow_backward(start, &mut tokens, roll);
        }

        // Walk the forward trie along the tokens so far, and go on from there.
        let begin = self.forward.advance(ROOT, EDGE);
        let mut node = tokens
            .iter()
            .fold(begin, |node, token| self.forward.advance(node, *token));
        while tokens.len() < TOKENS_MAX {
            let (token, next) = self.forward.step(node, roll);
            if token == EDGE {
                return MarkovSentence {
                    tokens,
                    is_complete: true,
                };
            }
            tokens.push(token);
            node = next;
        }
        MarkovSentence {
            tokens,
            is_complete: false,
        }
    }

    /// Fills the empty `tokens` with the beginning of a sentence that leads up to `start`, and ends with it.
    fn grow_backward(&self, start: u32, tokens: &mut Vec<u32>, roll: &mut Roll) {
        let mut node = self.backward.advance(ROOT, start);
        tokens.push(start);
        while tokens.len() < TOKENS_BEFORE_MAX {
            let (token, next) = self.backward.step(node, roll);
            if token == EDGE {
                break;
            }
            tokens.push(token);
            node = next;
        }
        tokens.reverse();
    }

    fn join_tokens(&self, tokens: &[u32], is_complete: bool) -> String {
        let mut line = String::with_capacity(tokens.len() * 8);
        for token in tokens {
            line.push_str(self.word(*token));
        }
        if !is_complete {
            line.push('…');
        }
        tidy(balance(line.trim_start()))
    }
}

struct MarkovSentence {
    tokens: Vec<u32>,
    /// False if it was cut off at [`TOKENS_MAX`].
    is_complete: bool,
}

#[async_trait]
impl Dialect for Markov {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        Ok(Utterance::new(self.line(prompt)))
    }
}
