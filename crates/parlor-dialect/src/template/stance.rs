//! A speaker's opinion of the topic, which determines the lines they use.

use super::condition::LineOccasion;
use parlor_model::process::dice::Roll;
use parlor_model::{Mood, SpeechAct};
use parlor_world::{Prompt, Purpose};

/// A mood at or above this is happy; at or below its negative, unhappy.
const STRONG_MOOD: f64 = 0.3;
/// An opinion at or above this agrees; at or below its negative, disagrees.
const FIRM_OPINION: f64 = 0.15;
/// The probability of asking a question back, for a quiet speaker and a lively one (extraversion 1).
const QUESTION_CHANCES: (f64, f64) = (0.05, 0.2);
/// The weight of the speaker's whim in an opinion. The whim is fixed for a speaker and topic.
const WHIM: f64 = 0.5;
/// How much an opinion varies from line to line.
const WAVERING: f64 = 0.2;

/// A group of lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stance {
    Act(SpeechAct),
    /// Passes on what somebody said.
    Gossip,
    /// Answers a person.
    Person,
}

/// The stances' names in a file.
pub(super) const STANCES: [(&str, Stance); 13] = [
    ("agree", Stance::Act(SpeechAct::Agree)),
    ("disagree", Stance::Act(SpeechAct::Disagree)),
    ("neutral", Stance::Act(SpeechAct::Neutral)),
    ("question", Stance::Act(SpeechAct::Question)),
    ("opening", Stance::Act(SpeechAct::Opening)),
    ("closing", Stance::Act(SpeechAct::Closing)),
    ("answer", Stance::Act(SpeechAct::Answer)),
    ("friend", Stance::Act(SpeechAct::Friend)),
    ("rival", Stance::Act(SpeechAct::Rival)),
    ("missing", Stance::Act(SpeechAct::Missing)),
    ("again", Stance::Act(SpeechAct::Again)),
    ("gossip", Stance::Gossip),
    ("person", Stance::Person),
];

/// The circumstances of a line of this stance in a live conversation. `feeling` is as for [`of`].
pub(super) fn occasion(prompt: &Prompt, stance: Stance, feeling: Option<f64>) -> LineOccasion {
    let side = match stance {
        Stance::Act(SpeechAct::Agree) => Mood::Happy,
        Stance::Act(SpeechAct::Disagree) => Mood::Unhappy,
        Stance::Act(SpeechAct::Neutral) => Mood::Neutral,
        _ => match opinion(prompt, feeling) {
            firm if firm >= FIRM_OPINION => Mood::Happy,
            firm if firm <= -FIRM_OPINION => Mood::Unhappy,
            _ => Mood::Neutral,
        },
    };
    let mood = mood(prompt);
    LineOccasion {
        tone: mood,
        side,
        mood,
    }
}

/// The speaker's mood, or neutral if it is unknown.
fn mood(prompt: &Prompt) -> Mood {
    match prompt.mood {
        Some(mood) if mood >= STRONG_MOOD => Mood::Happy,
        Some(mood) if mood <= -STRONG_MOOD => Mood::Unhappy,
        _ => Mood::Neutral,
    }
}

/// The stance of a line. `feeling` is how most people feel about the topic, -1 to 1.
pub(super) fn of(prompt: &Prompt, feeling: Option<f64>, roll: &mut Roll) -> Stance {
    match prompt.purpose {
        Purpose::Open | Purpose::Gossip(_) => return Stance::Act(SpeechAct::Opening),
        Purpose::Reply | Purpose::Aside if prompt.is_last => {
            return Stance::Act(SpeechAct::Closing);
        }
        Purpose::Reply | Purpose::Aside => {}
    }
    let extraversion = trait_of(prompt, "extraversion");
    let (quiet_chance, lively_chance) = QUESTION_CHANCES;
    let asks = roll.chance(quiet_chance + (lively_chance - quiet_chance) * extraversion);
    let wavering = WAVERING * (2.0 * roll.unit() - 1.0);
    if asks && matches!(prompt.purpose, Purpose::Reply) {
        return Stance::Act(SpeechAct::Question);
    }
    match opinion(prompt, feeling) + wavering {
        firm if firm >= FIRM_OPINION => Stance::Act(SpeechAct::Agree),
        firm if firm <= -FIRM_OPINION => Stance::Act(SpeechAct::Disagree),
        _ => Stance::Act(SpeechAct::Neutral),
    }
}

/// The speaker's opinion of the topic, roughly -1 to 1. It combines their likes, how most people feel about it, a
/// personal whim, and their agreeableness and openness.
fn opinion(prompt: &Prompt, feeling: Option<f64>) -> f64 {
    let topic = prompt.topic.as_deref().unwrap_or_default();
    let agreeable = trait_of(prompt, "agreeableness") - 0.5;
    let open = trait_of(prompt, "openness") - 0.5;
    let bond = prompt.bond.unwrap_or(0.0);
    0.8 * f64::from(likes(&prompt.speaker.likes, topic))
        + 0.5 * feeling.unwrap_or(0.0)
        + WHIM * whim(prompt.speaker.slug.as_str(), topic)
        + 0.8 * agreeable
        + 0.3 * open
        + 0.3 * bond
}

/// A trait of the speaker, from 0 to 1. A missing one is average.
fn trait_of(prompt: &Prompt, name: &str) -> f64 {
    prompt.speaker.traits.get(name).copied().unwrap_or(0.5)
}

/// True if a word from one of `likes` occurs in the topic, ignoring case.
fn likes(likes: &[String], topic: &str) -> bool {
    if likes.is_empty() || topic.is_empty() {
        return false;
    }
    let topic = long_words(topic);
    likes
        .iter()
        .any(|like| long_words(like).iter().any(|word| topic.contains(word)))
}

fn long_words(text: &str) -> Vec<String> {
    text.split(|c: char| !c.is_alphanumeric())
        .filter(|word| word.chars().count() > 3)
        .map(str::to_lowercase)
        .collect()
}

/// A number from -1 to 1, from the FNV-1a hash of the speaker and topic. It is the same in every conversation.
fn whim(speaker: &str, topic: &str) -> f64 {
    let hash = speaker
        .bytes()
        .chain([0])
        .chain(topic.bytes())
        .fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
            (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
        });
    // The high bits are the well mixed ones.
    let mixed = (hash ^ (hash >> 32)).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32;
    f64::from(mixed as u32) / f64::from(u32::MAX) * 2.0 - 1.0
}
