//! Companions, and what they say among themselves, as the API shows them.

use crate::described::ToSchema;
use chrono::{DateTime, Utc};
use parlor_engine::companions::CompanionRules;
use parlor_engine::settings::friendship::Friendship;
use parlor_engine::settings::runaway::Runaway as Rule;
use parlor_model::{Companion, Household, Message, Mood as ModelMood, Slug};
use parlor_ports::companions::{
    BulkConversation, ConversationParticipant, ConversationRecord, MoodPoint, Notice,
    RecoveryRecord, RunawayRecord,
};
use serde::Serialize;
use uuid::Uuid;

/// How a companion feels.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Mood {
    /// Happy.
    Happy,
    /// Neither.
    Neutral,
    /// Unhappy: after a few more conflicts it may run away.
    Unhappy,
}

impl From<ModelMood> for Mood {
    fn from(mood: ModelMood) -> Self {
        match mood {
            ModelMood::Happy => Self::Happy,
            ModelMood::Neutral => Self::Neutral,
            ModelMood::Unhappy => Self::Unhappy,
        }
    }
}

/// A conversation among somebody's companions.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(as = Talk)]
pub(crate) struct CompanionTalk {
    /// Its id.
    pub(crate) id: Uuid,
    /// Slug of the world.
    pub(crate) world: String,
    /// What it is about.
    pub(crate) topic: String,
    /// Where the topic comes from: `topic` (the pool), `absence` (you were missed), `rare_event`.
    #[schema(value_type = crate::word_sets::TopicSourceName)]
    pub(crate) about: String,
    /// They fell out.
    pub(crate) conflict: bool,
    /// Coins that were found.
    pub(crate) coins: u32,
    /// When it began.
    pub(crate) created_at: DateTime<Utc>,
    /// When you read it; null: not yet.
    #[schema(required = true)]
    pub(crate) read_at: Option<DateTime<Utc>>,
    /// Who took part, the one who opened it first.
    pub(crate) participants: Vec<TalkPerson>,
    /// What was said.
    pub(crate) messages: Vec<CompanionLine>,
}

impl CompanionTalk {
    pub(crate) fn of(record: ConversationRecord) -> Self {
        let participants = record.participants.into_iter();
        Self {
            id: record.conversation.id.0,
            world: record.conversation.world.to_string(),
            topic: record.conversation.topic.unwrap_or_default(),
            about: record.details.about,
            conflict: record.details.conflict,
            coins: record.details.coins,
            created_at: record.conversation.created_at,
            read_at: record.read_at,
            participants: participants.map(TalkPerson::of).collect(),
            messages: record.messages.into_iter().map(CompanionLine::of).collect(),
        }
    }

    /// A conversation that is not stored, and so earns nobody any coins.
    pub(crate) fn made_up(sample: BulkConversation, world: &Slug, now: DateTime<Utc>) -> Self {
        let participants = sample.participants;
        let messages = (1_u32..)
            .zip(sample.lines)
            .map(|(order, line)| CompanionLine {
                id: Uuid::new_v5(&sample.id.0, &order.to_be_bytes()),
                order,
                from: participants[line.speaker].name.clone(),
                to: vec![participants[line.to].name.clone()],
                text: line.text,
                sentiment: line.sentiment,
            });
        Self {
            id: sample.id.0,
            world: world.to_string(),
            topic: sample.topic,
            about: sample.details.about,
            conflict: sample.details.conflict,
            coins: 0,
            created_at: now,
            read_at: None,
            messages: messages.collect(),
            participants: participants.into_iter().map(TalkPerson::of).collect(),
        }
    }
}

/// Somebody in a conversation.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct TalkPerson {
    /// The companion's id; it may have run away since.
    pub(crate) creature_id: Uuid,
    /// The character that it is a copy of.
    pub(crate) character: String,
    /// Its name.
    pub(crate) name: String,
    /// What it thinks of the topic, -1 (against) to 1 (for).
    #[schema(minimum = -1.0, maximum = 1.0)]
    pub(crate) opinion: f64,
    /// Its mood before.
    pub(crate) mood_before: Mood,
    /// Its mood after.
    pub(crate) mood_after: Mood,
}

impl TalkPerson {
    fn of(participant: ConversationParticipant) -> Self {
        Self {
            creature_id: participant.companion,
            character: participant.character.to_string(),
            name: participant.name,
            opinion: (participant.opinion * 1_000.0).round() / 1_000.0,
            mood_before: participant.mood_before.into(),
            mood_after: participant.mood_after.into(),
        }
    }
}

/// A line of a conversation.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(as = TalkLine)]
pub(crate) struct CompanionLine {
    /// Its id.
    pub(crate) id: Uuid,
    /// 1..n.
    #[schema(minimum = 1)]
    pub(crate) order: u32,
    /// Who said it.
    pub(crate) from: String,
    /// To whom.
    pub(crate) to: Vec<String>,
    /// The words.
    pub(crate) text: String,
    /// VADER compound score.
    #[schema(minimum = -1.0, maximum = 1.0)]
    pub(crate) sentiment: f64,
}

impl CompanionLine {
    fn of(message: Message) -> Self {
        Self {
            id: message.id.0,
            order: message.order,
            from: message.from.into(),
            to: crate::json::strings(message.to),
            text: message.text,
            sentiment: message.sentiment,
        }
    }
}

/// The number of unread conversations.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct Unread {
    /// Up to a hundred.
    pub(crate) unread: u32,
}

/// A companion that ran away.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Runaway {
    /// The companion's id.
    pub(crate) creature_id: Uuid,
    /// The character that it is a copy of.
    pub(crate) character: String,
    /// Its name.
    pub(crate) name: String,
    /// When it ran away.
    pub(crate) ran_at: DateTime<Utc>,
    /// `easy`, `normal` or `hard`.
    #[schema(value_type = crate::word_sets::DifficultyName)]
    pub(crate) difficulty: String,
    /// Chance that an attempt succeeds.
    #[schema(minimum = 0.0, maximum = 1.0)]
    pub(crate) odds: f64,
    /// What an attempt costs, in coins.
    pub(crate) price: u32,
    /// Attempts so far.
    pub(crate) attempts: u32,
}

impl Runaway {
    pub(crate) fn of(record: RunawayRecord, rule: &Rule) -> Self {
        Self {
            creature_id: record.id,
            character: record.character.to_string(),
            name: record.name,
            ran_at: record.ran_at,
            odds: rule.odds(record.difficulty),
            price: rule.price(record.difficulty),
            difficulty: record.difficulty.to_string(),
            attempts: record.attempts,
        }
    }
}

/// An attempt to win somebody back.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Recovered {
    /// Which companion.
    pub(crate) creature_id: Uuid,
    /// It came back.
    pub(crate) success: bool,
    /// What happened, in a sentence.
    pub(crate) message: String,
    /// The new difficulty, if it did not come back.
    pub(crate) difficulty: String,
    /// What it cost, in coins.
    pub(crate) price: u32,
    /// Coins that are left.
    pub(crate) coins: u64,
}

impl Recovered {
    pub(crate) fn of(record: RecoveryRecord) -> Self {
        Self {
            creature_id: record.companion,
            success: record.success,
            message: record.text,
            difficulty: record.difficulty.to_string(),
            price: record.price,
            coins: record.coins,
        }
    }
}

/// How companions feel.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Moods {
    /// Coins that you have.
    pub(crate) coins: u64,
    /// How many are happy.
    pub(crate) happy: u32,
    /// How many are neither.
    pub(crate) neutral: u32,
    /// How many are unhappy.
    pub(crate) unhappy: u32,
    /// The maximum size of the team; 0 if the world has no teams.
    pub(crate) team_places: u8,
    /// Each of them.
    pub(crate) companions: Vec<Creature>,
    /// Who are friends, and who rivals; those who are neither are left out.
    pub(crate) bonds: Vec<CreatureBond>,
}

impl Moods {
    /// Builds a household's moods under the rules of its world.
    pub(crate) fn of(
        household: Household,
        rules: &CompanionRules,
        points: &[MoodPoint],
        coins: u64,
    ) -> Self {
        let bonds = rules
            .friendship
            .as_ref()
            .map_or_else(Vec::new, |rule| CreatureBond::all(&household, rule));
        let companions = household.companions;

        let count = |mood: ModelMood| {
            let matching = companions.iter().filter(|companion| companion.mood == mood);
            u32::try_from(matching.count()).unwrap_or(u32::MAX)
        };
        let creatures = companions
            .iter()
            .map(|companion| {
                let trend = points
                    .iter()
                    .filter(|point| point.companion == companion.id)
                    .map(|point| MoodAt {
                        at: point.at,
                        mood: point.mood.into(),
                    })
                    .collect();
                Creature::of(companion, trend)
            })
            .collect();

        Self {
            coins,
            happy: count(ModelMood::Happy),
            neutral: count(ModelMood::Neutral),
            unhappy: count(ModelMood::Unhappy),
            team_places: rules.synergy.map_or(0, |synergy| synergy.places),
            companions: creatures,
            bonds,
        }
    }
}

/// Two companions who are friends, or rivals.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct CreatureBond {
    /// The ids of both.
    pub(crate) creature_ids: Vec<Uuid>,
    /// True for friends, false for rivals.
    pub(crate) friends: bool,
    /// -1 (can't stand each other) to 1 (inseparable).
    #[schema(minimum = -1.0, maximum = 1.0)]
    pub(crate) affinity: f64,
}

impl CreatureBond {
    /// The ties that are strong enough for friendship or rivalry, between companions who are both at home.
    fn all(household: &Household, rule: &Friendship) -> Vec<Self> {
        let id_of = |number: u8| {
            let companion = household
                .companions
                .iter()
                .find(|companion| companion.number == number)?;
            Some(companion.id)
        };
        household
            .ties
            .iter()
            .filter_map(|tie| {
                let affinity = f64::from(tie.affinity) / 100.0;
                Some(Self {
                    friends: rule.are_friends(affinity)?,
                    creature_ids: vec![id_of(tie.a)?, id_of(tie.b)?],
                    affinity,
                })
            })
            .collect()
    }
}

/// A companion.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Creature {
    /// Its id.
    pub(crate) creature_id: Uuid,
    /// The character that it is a copy of.
    pub(crate) character: String,
    /// Its name.
    pub(crate) name: String,
    /// How it feels.
    pub(crate) mood: Mood,
    /// Conflicts that it had while already unhappy.
    pub(crate) unhappy_count: u32,
    /// `available` or `meditating`.
    #[schema(value_type = crate::word_sets::ActivityName)]
    pub(crate) activity: String,
    /// When its meditation ends.
    #[schema(required = true)]
    pub(crate) busy_until: Option<DateTime<Utc>>,
    /// Its place in the team.
    #[schema(required = true)]
    pub(crate) team_slot: Option<u8>,
    /// Its mood after each conversation of the last days, oldest first.
    pub(crate) trend: Vec<MoodAt>,
}

impl Creature {
    pub(crate) fn of(companion: &Companion, trend: Vec<MoodAt>) -> Self {
        Self {
            creature_id: companion.id,
            character: companion.character.to_string(),
            name: companion.name.clone(),
            mood: companion.mood.into(),
            unhappy_count: companion.unhappy_count,
            activity: companion.activity.to_string(),
            busy_until: companion.busy_until,
            team_slot: companion.team_slot,
            trend,
        }
    }
}

/// A mood at a time.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, ToSchema)]
pub(crate) struct MoodAt {
    /// When.
    pub(crate) at: DateTime<Utc>,
    /// The mood.
    pub(crate) mood: Mood,
}

/// A notification.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Notification {
    /// Its id.
    pub(crate) id: Uuid,
    /// `runaway`, `recovered` or `rare_event`.
    #[schema(value_type = crate::word_sets::NotificationKindName)]
    pub(crate) kind: String,
    /// The sentence.
    pub(crate) text: String,
    /// The companion that it is about.
    #[schema(required = true)]
    pub(crate) creature_id: Option<Uuid>,
    /// Coins that came with it.
    pub(crate) coins: u32,
    /// When.
    pub(crate) created_at: DateTime<Utc>,
    /// When it was read; null: not yet.
    #[schema(required = true)]
    pub(crate) read_at: Option<DateTime<Utc>>,
}

impl Notification {
    pub(crate) fn of(notice: Notice) -> Self {
        Self {
            id: notice.id,
            kind: notice.kind,
            text: notice.text,
            creature_id: notice.companion,
            coins: notice.coins,
            created_at: notice.created_at,
            read_at: notice.read_at,
        }
    }
}

/// A run that has begun.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct Generated {
    /// Its id.
    pub(crate) run: Uuid,
    /// Slug of the world.
    pub(crate) world: String,
    /// People in it.
    pub(crate) accounts: u64,
    /// The percentage of them that it reaches.
    pub(crate) percent: f64,
}
