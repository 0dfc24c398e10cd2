//! How a line treats its listener, whatever its subject.
//!
//! "My mother died" is sad but treats nobody badly; "you are an idiot" does. So only what is aimed at the listener
//! counts: insults, threats and contempt; praise and affection; thanks and apologies. Anything that is quoted, said
//! about others or the speaker, or said to someone else is ignored, and so is any language without a file in
//! `languages/`. If in doubt there is no result, which is better than a wrong reading.
//!
//! A line is split into sentences and clauses. A clause counts if all of it is understood: "you are an idiot,
//! honestly" counts, "when you are useless" does not. `languages/en.toml` documents the file format.

mod language;
mod line;
mod pattern;
mod reading;

use crate::rating_cache::RatingCache;
use language::Languages;
use line::TokenizedLine;
use parlor_model::Message;
use reading::LineReading;

/// In a cached [`Conduct`], the bits below this one hold the treatment.
const APOLOGY_BIT: u16 = 0b100;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Treatment {
    /// An insult, a threat, contempt.
    Hostile,
    /// Thanks or an apology. It makes amends, but does not win anyone over.
    Polite,
    /// Praise or affection.
    Kind,
}

/// All that a line does to its listener.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Conduct {
    pub(crate) treatment: Option<Treatment>,
    /// True if it apologises without an excuse, and adds no insult.
    pub(crate) is_apology: bool,
}

impl Conduct {
    fn of(text: &str, listener: &str) -> Self {
        let languages = Languages::built_in();
        let line = TokenizedLine::read(text, listener, &languages.vocabulary);
        let reading = LineReading::new(&line, languages);
        let treatment = reading.treatment();
        Self {
            treatment,
            is_apology: treatment != Some(Treatment::Hostile)
                && reading.has_apology(&line, languages),
        }
    }

    pub(crate) fn of_line(line: &Message) -> Self {
        match line.to.as_slice() {
            [one] => Self::cached(&line.text, one),
            many => Self::cached(&line.text, &many.join(" ")),
        }
    }

    fn cached(text: &str, listener: &str) -> Self {
        static CACHE: RatingCache = RatingCache::new();
        Self::from_bits(
            CACHE.get_or_compute((text, listener), || Self::of(text, listener).to_bits()),
        )
    }

    fn to_bits(self) -> u16 {
        let treatment = match self.treatment {
            None => 0,
            Some(Treatment::Hostile) => 1,
            Some(Treatment::Polite) => 2,
            Some(Treatment::Kind) => 3,
        };
        treatment | if self.is_apology { APOLOGY_BIT } else { 0 }
    }

    fn from_bits(bits: u16) -> Self {
        Self {
            treatment: match bits & !APOLOGY_BIT {
                0 => None,
                1 => Some(Treatment::Hostile),
                2 => Some(Treatment::Polite),
                _ => Some(Treatment::Kind),
            },
            is_apology: bits & APOLOGY_BIT != 0,
        }
    }
}

impl Treatment {
    /// How `text` treats its addressee, named `listener`. `None` if that can't be determined.
    pub fn of(text: &str, listener: &str) -> Option<Self> {
        Conduct::of(text, listener).treatment
    }

    pub fn of_line(line: &Message) -> Option<Self> {
        Conduct::of_line(line).treatment
    }

    /// The sentiment of a line that consists only of this treatment, -1.0 to 1.0.
    pub fn sentiment(self) -> f64 {
        match self {
            Self::Hostile => -0.7,
            Self::Polite => 0.2,
            Self::Kind => 0.7,
        }
    }
}

/// How angry a line is at its addressees, from 0.0 (not at all) to 1.0 (a shouted insult).
pub fn anger(line: &Message) -> f64 {
    match Treatment::of_line(line) {
        Some(Treatment::Hostile) if is_shouted(&line.text) => 1.0,
        Some(Treatment::Hostile) => -Treatment::Hostile.sentiment(),
        _ => 0.0,
    }
}

/// With an exclamation mark, or in capitals.
fn is_shouted(text: &str) -> bool {
    let mut capitals = 0;
    let mut lowercase_letters = 0;
    for letter in text.chars().filter(|letter| letter.is_alphabetic()) {
        capitals += usize::from(letter.is_uppercase());
        lowercase_letters += usize::from(letter.is_lowercase());
    }
    text.contains(['!', '！']) || capitals > lowercase_letters.max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_conduct_is_unchanged_after_encoding_and_decoding() {
        use Treatment::{Hostile, Kind, Polite};

        for treatment in [None, Some(Hostile), Some(Polite), Some(Kind)] {
            for is_apology in [false, true] {
                let conduct = Conduct {
                    treatment,
                    is_apology,
                };
                assert_eq!(Conduct::from_bits(conduct.to_bits()), conduct);
            }
        }
    }
}
