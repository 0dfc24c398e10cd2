//! Seeded, pronounceable nonsense, for characters that have no words of their own.
//!
//! A sentence is a statement, a question, an exclamation or one that trails off; longer ones have a comma. Short
//! function words are mixed in with the made-up ones. Now and then a word from the heard line is echoed, so that two
//! people seem to be talking about something.
//!
//! # Adding a dialect like it
//! This is the smallest dialect: a function from a prompt to a line, which rolls the prompt's dice under its own
//! label, plus an implementation of [`Dialect`].

use async_trait::async_trait;
use parlor_model::process::dice::Roll;
use parlor_ports::error::PortResult;
use parlor_services::dialect::{Dialect, Utterance};
use parlor_world::Prompt;
use std::ops::RangeInclusive;

/// Sentence forms: the ending, and the minimum and maximum word count. Common forms are repeated.
const FORMS: [(&str, (usize, usize)); 8] = [
    (".", (4, 12)),
    (".", (4, 12)),
    (".", (5, 10)),
    (".", (3, 8)),
    ("?", (3, 9)),
    ("?", (4, 8)),
    ("!", (3, 6)),
    ("…", (3, 7)),
];
/// Minimum word count for a sentence to have a comma.
const COMMA_WORDS_MIN: usize = 6;
/// Minimum and maximum syllables in a word.
const SYLLABLES: (usize, usize) = (1, 3);
/// The probabilities of a function word, of a comma in a long sentence, and of echoing a heard word.
const SMALL_WORD_CHANCE: f64 = 0.3;
const COMMA_CHANCE: f64 = 0.6;
const ECHO_CHANCE: f64 = 0.4;
/// The allowed length of an echoed word.
const ECHO_LETTERS: RangeInclusive<usize> = 4..=12;
/// How many bytes of the heard line are searched.
const HEARD_BYTES_MAX: usize = 200;

const SMALL_WORDS: [&str; 10] = ["a", "lo", "mi", "da", "um", "ta", "ne", "oo", "ki", "sho"];
const ONSETS: [&str; 24] = [
    "b", "bl", "br", "d", "dr", "f", "fl", "g", "gl", "h", "j", "k", "l", "m", "n", "p", "pl", "r",
    "s", "sn", "t", "v", "w", "z",
];
const VOWELS: [&str; 10] = ["a", "e", "i", "o", "u", "oo", "ee", "ai", "o", "a"];
const CODAS: [&str; 12] = ["", "", "", "", "n", "m", "r", "l", "sh", "ck", "mp", "zz"];

/// The dialect without rules.
#[derive(Debug, Clone, Copy, Default)]
pub struct Gibberish;

impl Gibberish {
    /// One sentence of 3 to 12 words. The same prompt gives the same words.
    pub fn line(prompt: &Prompt) -> String {
        let mut roll = prompt.dice.roll("dialect.gibberish");
        let (end, length) = FORMS[roll.below(FORMS.len())];
        let word_count = between(&mut roll, length);
        let has_comma = word_count >= COMMA_WORDS_MIN && roll.chance(COMMA_CHANCE);
        // The comma follows neither the first word nor the last.
        let comma_after = has_comma.then(|| 1 + roll.below(word_count - 2));
        let echo = echo(prompt).filter(|_| roll.chance(ECHO_CHANCE));
        let echo_at = roll.below(word_count);
        let mut line = String::with_capacity(96);
        let mut was_small = false;
        for n in 0..word_count {
            if n > 0 {
                line.push(' ');
            }
            match echo {
                Some(word) if n == echo_at => {
                    line.extend(word.chars().map(|c| c.to_ascii_lowercase()))
                }
                _ => {
                    let may_be_small = !was_small && n + 1 < word_count;
                    was_small = push_word(&mut line, may_be_small, &mut roll);
                }
            }
            if comma_after == Some(n) {
                line.push(',');
            }
        }
        // Syllables and echoes are ASCII, so the first byte is the first letter.
        if let Some(first) = line.get_mut(..1) {
            first.make_ascii_uppercase();
        }
        line.push_str(end);
        line
    }
}

/// The longest word in the heard line that could pass for gibberish.
fn echo(prompt: &Prompt) -> Option<&str> {
    let heard = prompt.line_to_answer()?.text.as_bytes();
    let longest = heard[..heard.len().min(HEARD_BYTES_MAX)]
        .split(|byte| byte.is_ascii() && !byte.is_ascii_alphanumeric())
        .filter(|word| {
            ECHO_LETTERS.contains(&word.len()) && word.iter().all(u8::is_ascii_alphabetic)
        })
        .max_by_key(|word| word.len())?;
    std::str::from_utf8(longest).ok()
}

/// Returns true if it added a function word. Those never follow each other or end a sentence.
fn push_word(line: &mut String, may_be_small: bool, roll: &mut Roll) -> bool {
    if may_be_small && roll.chance(SMALL_WORD_CHANCE) {
        line.push_str(pick_part(roll, &SMALL_WORDS));
        return true;
    }
    for _ in 0..between(roll, SYLLABLES) {
        line.push_str(pick_part(roll, &ONSETS));
        line.push_str(pick_part(roll, &VOWELS));
    }
    line.push_str(pick_part(roll, &CODAS));
    false
}

fn between(roll: &mut Roll, (least, most): (usize, usize)) -> usize {
    least + roll.below(most - least + 1)
}

fn pick_part(roll: &mut Roll, parts: &[&'static str]) -> &'static str {
    roll.pick(parts).copied().unwrap_or_default()
}

#[async_trait]
impl Dialect for Gibberish {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        Ok(Utterance {
            // Nonsense is neutral, even if it happens to contain a real word.
            sentiment: Some(0.0),
            ..Utterance::new(Self::line(prompt))
        })
    }

    fn looks_back(&self) -> Option<u32> {
        Some(1)
    }

    fn shows_feelings(&self) -> bool {
        false
    }
}
