//! What a language model is told of a character. Talks, conversations, travel, companions and bots all use this
//! description, cut to the space that they have.

use super::{Character, World};
use parlor_model::text::{shorten, tidy};
use std::collections::BTreeMap;

/// How many likes, dislikes or catchphrases are listed, and how long each may be.
const LIST_MAX: usize = 8;
const ITEM_CHARS_MAX: usize = 80;

/// The poles of the Big Five traits: the description of a high score, then of a low one.
#[rustfmt::skip] // a table
const POLES: [(&str, &str, &str); 5] = [
    ("openness", "curious and inventive", "cautious and conventional"),
    ("conscientiousness", "organised and thorough", "careless and spontaneous"),
    ("extraversion", "outgoing and talkative", "reserved and quiet"),
    ("agreeableness", "warm and accommodating", "critical and stubborn"),
    ("neuroticism", "nervous and easily hurt", "calm and hard to rattle"),
];

/// Whom a description is written for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DescribedTo {
    /// The model that speaks as the character.
    Speaker,
    /// The same, for a line that must be gentle. It gets no catchphrases.
    GentleSpeaker,
    /// A model that writes about several characters.
    Narrator,
}

impl Character {
    /// The sentences that follow the persona in a description, the most important first. The author's texts in them are
    /// not sanitized.
    pub fn details(&self, reader: DescribedTo) -> Vec<String> {
        let [are, want, like, dislike, sayings] = match reader {
            DescribedTo::Narrator => ["Is", "Wants", "Likes", "Dislikes", "Says now and then"],
            DescribedTo::Speaker | DescribedTo::GentleSpeaker => [
                "You are",
                "What you want",
                "You like",
                "You dislike",
                "Sayings of yours, to be used rarely",
            ],
        };

        let wants = Some(&self.wants).filter(|wants| !wants.is_empty());
        let catchphrases = match reader {
            DescribedTo::GentleSpeaker => None,
            _ => join_items(&self.catchphrases, " / "),
        };
        let details = [
            notable_traits(&self.traits).map(|traits| format!("{are} {traits}.")),
            wants.map(|wants| format!("{want}: {wants}")),
            join_items(&self.likes, "; ").map(|likes| format!("{like}: {likes}.")),
            join_items(&self.dislikes, "; ").map(|dislikes| format!("{dislike}: {dislikes}.")),
            catchphrases.map(|catchphrases| format!("{sayings}: {catchphrases}")),
        ];
        details.into_iter().flatten().collect()
    }
}

impl World {
    /// Describes a character to a narrator, on one line of at most `chars_max` characters. The persona is shortened if it
    /// must be. Its details and its life follow, as far as they fit in whole sentences.
    pub fn description_within(&self, character: &Character, chars_max: usize) -> String {
        let persona = match character.description().trim() {
            "" => String::new(),
            persona => tidy(persona.to_owned()),
        };
        // One character is reserved for the ellipsis.
        let mut text = shorten(&persona, chars_max.saturating_sub(1));
        let mut chars_left = chars_max.saturating_sub(text.chars().count());

        let life = self
            .visiting
            .answers
            .life_of(character)
            .into_iter()
            .map(|entry| format!("In their own words, on {entry}"));
        for row in character
            .details(DescribedTo::Narrator)
            .into_iter()
            .chain(life)
        {
            let row = tidy(row);
            if let Some(remaining) = chars_left.checked_sub(row.chars().count() + 1) {
                chars_left = remaining;
                text = format!("{text} {row}");
            }
        }
        text.trim_start().to_owned()
    }
}

fn join_items(items: &[String], separator: &str) -> Option<String> {
    let items: Vec<_> = items
        .iter()
        .take(LIST_MAX)
        .map(|item| shorten(item, ITEM_CHARS_MAX))
        .collect();
    (!items.is_empty()).then(|| items.join(separator))
}

/// Describes a character's notable traits: "very curious and inventive, rather reserved and quiet". Traits from 0.4
/// to 0.6 are average and omitted. `None` if none remain.
fn notable_traits(traits: &BTreeMap<String, f64>) -> Option<String> {
    let words: Vec<String> = POLES
        .iter()
        .filter_map(|(name, high, low)| match *traits.get(*name)? {
            value if value >= 0.8 => Some(format!("very {high}")),
            value if value > 0.6 => Some(format!("rather {high}")),
            value if value <= 0.2 => Some(format!("very {low}")),
            value if value < 0.4 => Some(format!("rather {low}")),
            _ => None,
        })
        .collect();
    (!words.is_empty()).then(|| words.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_notable_traits_are_described() {
        let of = |pairs: &[(&str, f64)]| {
            notable_traits(&pairs.iter().map(|(n, v)| ((*n).to_owned(), *v)).collect())
        };
        assert_eq!(of(&[("openness", 0.5), ("mischief", 1.0)]), None);
        assert_eq!(
            of(&[("extraversion", 0.1), ("openness", 0.7)]).as_deref(),
            Some("rather curious and inventive, very reserved and quiet")
        );
    }
}
