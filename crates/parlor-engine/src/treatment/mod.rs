//! What a line does to the one it is said to, whatever it is about.
//!
//! "My mother died" is sad, and treats nobody badly; "you are an idiot" does. So this is told from what
//! is aimed at the listener alone: an insult, a threat, contempt; praise and affection; thanks and
//! apologies. What is quoted, said of others or of the speaker, or said to somebody else does not count,
//! and neither does anything in a language that has no file in `languages/`. Where it can't be told there
//! is no answer: silence is better than a wrong reading.
//!
//! A line is cut into sentences and clauses. A clause counts when all of it is understood: "you are an
//! idiot, honestly" does, "when you are useless" does not. `languages/en.toml` tells how a file is
//! written.

mod cache;
mod language;
mod line;
mod pattern;
mod reading;
mod tokens;

use language::Languages;
use parlor_model::Message;

/// How a line treats its listener.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Treatment {
    /// An insult, a threat, contempt.
    Hostile,
    /// Thanks or an apology: makes up for something, and wins nobody.
    Polite,
    /// Praise or affection.
    Kind,
}

impl Treatment {
    /// How `text` treats the one called `listener` to whom it is said; `None` where that can't be told.
    #[must_use]
    pub fn of(text: &str, listener: &str) -> Option<Self> {
        Languages::built_in().treatment(text, listener)
    }

    /// How a line treats those to whom it is said.
    #[must_use]
    pub fn of_line(line: &Message) -> Option<Self> {
        let of = |listener: &str| {
            cache::or_read(&line.text, listener, || Self::of(&line.text, listener))
        };
        match line.to.as_slice() {
            [one] => of(one),
            many => of(&many.join(" ")),
        }
    }

    /// The sentiment of a line that does nothing but treat its listener so, -1.0 to 1.0.
    #[must_use]
    pub fn sentiment(self) -> f64 {
        match self {
            Self::Hostile => -0.7,
            Self::Polite => 0.2,
            Self::Kind => 0.7,
        }
    }
}

/// How angry a line is with those to whom it is said: 0.0 (not at all) to 1.0, where an insult is shouted.
#[must_use]
pub fn anger(line: &Message) -> f64 {
    match Treatment::of_line(line) {
        Some(Treatment::Hostile) if is_shouted(&line.text) => 1.0,
        Some(Treatment::Hostile) => -Treatment::Hostile.sentiment(),
        _ => 0.0,
    }
}

/// With an exclamation mark, or in capitals.
fn is_shouted(text: &str) -> bool {
    let (mut capitals, mut small) = (0, 0);
    for letter in text.chars().filter(|letter| letter.is_alphabetic()) {
        capitals += usize::from(letter.is_uppercase());
        small += usize::from(letter.is_lowercase());
    }
    text.contains(['!', '！']) || capitals > small.max(1)
}
