//! Companions: the creatures that a person owns in a world, and the state of each.

use crate::id::AccountId;
use crate::text::name::Slug;
use chrono::{DateTime, Utc};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;
use uuid::Uuid;

/// How many days a conversation is remembered.
const REMEMBERED_DAYS: u16 = 14;
/// Maximum number of companions per person and world.
pub const COMPANIONS_MAX: usize = 200;
/// Minimum number of companions for a conversation.
pub const TALKERS_MIN: usize = 2;

/// How a companion feels, on the ladder happy, neutral, unhappy. Below unhappy it runs away and is no longer a
/// companion.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Mood {
    Unhappy,
    #[default]
    Neutral,
    Happy,
}

impl Mood {
    /// All of them, best first.
    pub const ALL: [Self; 3] = [Self::Happy, Self::Neutral, Self::Unhappy];

    /// The mood `steps` rungs higher, capped at happy.
    #[must_use]
    pub fn raised_by(self, steps: u32) -> Self {
        match (self, steps) {
            (mood, 0) => mood,
            (Self::Unhappy, 1) => Self::Neutral,
            _ => Self::Happy,
        }
    }

    /// The mood `steps` rungs lower, capped at unhappy.
    #[must_use]
    pub fn lowered_by(self, steps: u32) -> Self {
        match (self, steps) {
            (mood, 0) => mood,
            (Self::Happy, 1) => Self::Neutral,
            _ => Self::Unhappy,
        }
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Activity {
    /// Takes part in conversations.
    #[default]
    Available,
    /// Meditates: recovers its mood and takes no part in conversations.
    Meditating,
}

/// How hard it is to win a runaway back.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Difficulty {
    /// It wants to be asked.
    Easy,
    /// It wants to be asked nicely.
    #[default]
    Normal,
    /// It isn't sure that it wants to be asked.
    Hard,
}

impl Difficulty {
    /// All of them, easiest first.
    pub const ALL: [Self; 3] = [Self::Easy, Self::Normal, Self::Hard];

    /// The difficulty after a failed attempt.
    #[must_use]
    pub fn harder(self) -> Self {
        match self {
            Self::Easy => Self::Normal,
            Self::Normal | Self::Hard => Self::Hard,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("'{0}' is not a known name")]
pub struct UnknownName(String);

/// Implements `as_str`, `FromStr` and `Display` for an enum, given its serialized names.
macro_rules! names {
    ($kind:ty: $($variant:ident = $name:literal),+) => {
        impl $kind {
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $name),+
                }
            }
        }

        impl FromStr for $kind {
            type Err = UnknownName;
            fn from_str(name: &str) -> Result<Self, Self::Err> {
                match name {
                    $($name => Ok(Self::$variant),)+
                    _ => Err(UnknownName(name.chars().take(40).collect())),
                }
            }
        }

        impl fmt::Display for $kind {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(self.as_str())
            }
        }
    };
}

names!(Mood: Happy = "happy", Neutral = "neutral", Unhappy = "unhappy");
names!(Activity: Available = "available", Meditating = "meditating");
names!(Difficulty: Easy = "easy", Normal = "normal", Hard = "hard");

/// A person's own copy of a character.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Companion {
    pub id: Uuid,
    /// The character that it is a copy of.
    pub character: Slug,
    /// What its owner calls it.
    pub name: String,
    /// Distinguishes it from the owner's other companions; never changes.
    pub number: u8,
    pub mood: Mood,
    /// Strikes: conflicts that it had while already unhappy.
    pub unhappy_count: u32,
    pub activity: Activity,
    /// When the activity ends; `None`: indefinitely.
    pub busy_until: Option<DateTime<Utc>>,
    /// Its slot in the owner's team, if any.
    pub team_slot: Option<u8>,
    /// Counts changes to this row; a writer passes the version that it read.
    pub version: i64,
    /// When it moved in, or was last won back.
    pub added_at: DateTime<Utc>,
}

/// A companion to be given to somebody.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewCompanion {
    /// The character that it is a copy of.
    pub character: Slug,
    pub name: String,
    pub mood: Mood,
    /// The strikes that it starts with.
    pub unhappy_count: u32,
    pub team_slot: Option<u8>,
}

/// The relationship between two of a person's companions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tie {
    /// The smaller number of the two.
    pub a: u8,
    /// The greater one.
    pub b: u8,
    /// -100 (cannot stand each other) to 100 (inseparable).
    pub affinity: i8,
}

impl Tie {
    /// Ties as stores keep them: three bytes a pair.
    pub fn to_bytes(ties: &[Self]) -> Vec<u8> {
        ties.iter()
            .flat_map(|tie| [tie.a, tie.b, tie.affinity.cast_unsigned()])
            .collect()
    }

    /// Reads what [`Self::to_bytes`] wrote.
    pub fn from_bytes(bytes: &[u8]) -> Vec<Self> {
        bytes
            .as_chunks()
            .0
            .iter()
            .map(|&[a, b, affinity]| Self {
                a,
                b,
                affinity: affinity.cast_signed(),
            })
            .collect()
    }
}

/// Maximum number of conversations that companions remember.
pub const PAST_CONVERSATIONS_MAX: usize = 16;

/// The topic and day of a stored record that lists the templates of the conversation before it. Earlier releases read
/// it as a conversation on a day that never comes.
const TEMPLATES_MARKER: [u8; 6] = [0xff; 6];

/// A conversation that companions of one person remember.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PastConversation {
    /// What it was about: [`PastConversation::topic_number`].
    pub topic: u32,
    /// The day it took place, in days since the start of 1970.
    pub day: u16,
    /// Who took part, by their numbers.
    pub participants: Vec<u8>,
    /// The numbers of the templates that were said, so that they are not said again soon.
    pub used_templates: Vec<u16>,
}

impl PastConversation {
    /// A hash (FNV-1a) that identifies a topic.
    pub fn topic_number(topic: &str) -> u32 {
        crate::text::fnv1a(topic)
    }

    /// The day of `at`, in days since the start of 1970.
    pub fn day_of(at: DateTime<Utc>) -> u16 {
        u16::try_from(at.timestamp() / 86_400).unwrap_or(0)
    }

    /// Encodes conversations for the store: topic, day, number of participants, then the participants. A second
    /// record of the same shape has what was said.
    pub fn to_bytes(conversations: &[Self]) -> Vec<u8> {
        let mut bytes = Vec::new();
        for conversation in conversations {
            let participants =
                &conversation.participants[..conversation.participants.len().min(u8::MAX.into())];
            bytes.extend(conversation.topic.to_be_bytes());
            bytes.extend(conversation.day.to_be_bytes());
            // The list was cut to fit, so the conversion succeeds and adds one byte.
            bytes.extend(u8::try_from(participants.len()));
            bytes.extend(participants);

            // Each template takes two bytes, and their total length must fit in one byte.
            let templates = &conversation.used_templates[..conversation
                .used_templates
                .len()
                .min(usize::from(u8::MAX / 2))];
            if !templates.is_empty() {
                bytes.extend(TEMPLATES_MARKER);
                bytes.extend(u8::try_from(2 * templates.len()));
                bytes.extend(templates.iter().flat_map(|number| number.to_be_bytes()));
            }
        }
        bytes
    }

    /// Decodes the output of [`PastConversation::to_bytes`], ignoring an incomplete last record.
    pub fn from_bytes(mut bytes: &[u8]) -> Vec<Self> {
        let mut conversations: Vec<Self> = Vec::new();
        while let Some((header, rest)) = bytes.split_first_chunk::<7>() {
            let [topic_and_day @ .., body_len] = *header;
            let Some((body, rest)) = rest.split_at_checked(body_len.into()) else {
                break;
            };
            if topic_and_day != TEMPLATES_MARKER {
                let [topic @ .., day_high, day_low] = topic_and_day;
                conversations.push(Self {
                    topic: u32::from_be_bytes(topic),
                    day: u16::from_be_bytes([day_high, day_low]),
                    participants: body.to_vec(),
                    used_templates: Vec::new(),
                });
            } else if let Some(last) = conversations.last_mut() {
                last.used_templates = body
                    .as_chunks()
                    .0
                    .iter()
                    .map(|pair| u16::from_be_bytes(*pair))
                    .collect();
            }
            bytes = rest;
        }
        conversations
    }
}

/// All companions of one person in one world.
#[derive(Debug, Clone, PartialEq)]
pub struct Household {
    pub owner: AccountId,
    /// When the owner was last here; `None`: never.
    pub seen_at: Option<DateTime<Utc>>,
    /// The companions, by number.
    pub companions: Vec<Companion>,
    /// Their relationships; pairs that have not talked have no entry.
    pub ties: Vec<Tie>,
    /// What they talked about lately, oldest first; at most [`PAST_CONVERSATIONS_MAX`].
    pub past_conversations: Vec<PastConversation>,
}

impl Household {
    /// The affinity of two companions: -1.0 to 1.0, 0 for strangers.
    pub fn affinity(&self, one: u8, other: u8) -> f64 {
        let a = one.min(other);
        let b = one.max(other);
        self.ties
            .iter()
            .find(|tie| (tie.a, tie.b) == (a, b))
            .map_or(0.0, |tie| f64::from(tie.affinity) / 100.0)
    }

    /// True if the two talked about `topic` on a recent day before the day of `now`.
    pub fn talked_about(&self, topic: &str, one: u8, other: u8, now: DateTime<Utc>) -> bool {
        let topic = PastConversation::topic_number(topic);
        let today = PastConversation::day_of(now);
        let days = today.saturating_sub(REMEMBERED_DAYS)..today;
        self.past_conversations.iter().any(|conversation| {
            conversation.topic == topic
                && days.contains(&conversation.day)
                && conversation.participants.contains(&one)
                && conversation.participants.contains(&other)
        })
    }

    /// The index of the first of the most recently added companions, if it has not talked yet. For a new owner, that is
    /// the one that they chose.
    pub fn silent_newcomer_index(&self) -> Option<usize> {
        let latest = self
            .companions
            .iter()
            .map(|companion| companion.added_at)
            .max()?;
        let index = self
            .companions
            .iter()
            .position(|companion| companion.added_at == latest)?;
        let number = self.companions[index].number;
        self.past_conversations
            .iter()
            .all(|conversation| !conversation.participants.contains(&number))
            .then_some(index)
    }

    /// The remembered conversations after adding `conversation`.
    pub fn past_conversations_with(&self, conversation: PastConversation) -> Vec<PastConversation> {
        let forgotten_count =
            (self.past_conversations.len() + 1).saturating_sub(PAST_CONVERSATIONS_MAX);
        self.past_conversations
            .iter()
            .skip(forgotten_count)
            .cloned()
            .chain([conversation])
            .collect()
    }
}

/// The default number of conversations started, or people written for, in one batch.
pub const DEFAULT_BATCH: u32 = 100;

#[cfg(test)]
mod tests {
    use super::*;

    fn conversation(topic: &str, day: u16, who: &[u8]) -> PastConversation {
        PastConversation {
            topic: PastConversation::topic_number(topic),
            day,
            participants: who.to_vec(),
            used_templates: Vec::new(),
        }
    }

    #[test]
    fn a_topic_that_two_talked_about_is_remembered_for_a_while() {
        let on = |day: i64| DateTime::from_timestamp(day * 86_400 + 5, 0).unwrap();
        let home = Household {
            owner: AccountId(Uuid::nil()),
            seen_at: None,
            companions: Vec::new(),
            ties: Vec::new(),
            past_conversations: vec![conversation("mud", 100, &[1, 4, 7])],
        };
        assert!(home.talked_about("mud", 7, 1, on(101)));
        assert!(!home.talked_about("mud", 7, 1, on(100)), "that was today");
        assert!(!home.talked_about("mud", 7, 1, on(130)), "long ago");
        assert!(!home.talked_about("mud", 7, 2, on(101)), "2 was not there");
        assert!(!home.talked_about("rain", 7, 1, on(101)));

        let mut home = home;
        for day in 0..40 {
            home.past_conversations =
                home.past_conversations_with(conversation("rain", day, &[1, 2]));
        }
        assert_eq!(
            (
                home.past_conversations.len(),
                home.past_conversations[0].day
            ),
            (PAST_CONVERSATIONS_MAX, 24)
        );
    }

    proptest::proptest! {
        #[test]
        fn past_conversations_round_trip_through_bytes(conversations in proptest::collection::vec((0u32.., 0..u16::MAX, proptest::collection::vec(0u8.., 0..6), proptest::collection::vec(0u16.., 0..20)), 0..20), cut: u8) {
            let conversations: Vec<_> = conversations.into_iter().map(|(topic, day, who, said)| PastConversation { topic, day, participants: who, used_templates: said }).collect();
            let bytes = PastConversation::to_bytes(&conversations);
            proptest::prop_assert_eq!(PastConversation::from_bytes(&bytes), conversations.clone());
            let part = &bytes[..bytes.len() - bytes.len().min(cut.into())];
            let mut read = PastConversation::from_bytes(part);
            if let Some(last) = read.pop() {
                let whole = &conversations[read.len()];
                let wordless = PastConversation { used_templates: Vec::new(), ..whole.clone() };
                proptest::prop_assert!(last == *whole || last == wordless);
            }
            proptest::prop_assert!(conversations.starts_with(&read));
        }
    }

    #[test]
    fn mood_rises_by_steps_and_stops_at_happy() {
        assert_eq!(Mood::Unhappy.raised_by(1), Mood::Neutral);
        assert_eq!(Mood::Neutral.raised_by(1), Mood::Happy);
        assert_eq!(Mood::Happy.raised_by(1), Mood::Happy);
        assert_eq!(Mood::Unhappy.raised_by(2), Mood::Happy);
        assert_eq!(Mood::Happy.raised_by(0), Mood::Happy);
    }

    #[test]
    fn a_failed_recovery_attempt_raises_the_difficulty() {
        let steps = [Difficulty::Easy, Difficulty::Normal, Difficulty::Hard];
        assert_eq!(
            steps.map(Difficulty::harder),
            [Difficulty::Normal, Difficulty::Hard, Difficulty::Hard]
        );
    }

    #[test]
    fn names_round_trip_through_text() {
        for mood in Mood::ALL {
            assert_eq!(mood.to_string().parse(), Ok(mood));
        }
        assert!("glad".parse::<Mood>().is_err());
        assert!("Easy".parse::<Difficulty>().is_err());
    }

    #[test]
    fn ties_round_trip_through_bytes() {
        let tie = |a, b, affinity| Tie { a, b, affinity };
        let given = [tie(0, 199, -100), tie(3, 4, 100)];
        assert_eq!(Tie::from_bytes(&Tie::to_bytes(&given)), given);
        assert_eq!(Tie::from_bytes(&[]), []);
    }
}
