//! JSON types for the export.

use super::playthroughs::{ExportedPlaythrough, ExportedSave};
use crate::api::accounts::json::{Account, Coins, Grant};
use crate::api::chat::characters;
use crate::api::chat::check_ins::CheckInShape;
use crate::api::chat::memories::MemoryShape;
use crate::api::companions::json::{CompanionTalk, Mood, Notification};
use crate::api::talk::session_shapes::ExportedSession;
use crate::api::talk::shapes::ExportedRoom;
use crate::described::ToSchema;
use crate::person_usage::PersonDayUsage;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chrono::{DateTime, Utc};
use parlor_cards::Media;
use parlor_model::people::companion::{Companion, Tie};
use parlor_model::talks::persona::Persona;
use parlor_model::talks::session::character_id;
use parlor_model::{AccountId, ConversationId, Slug};
use parlor_ports::belongings::{Home, StoredRecoveryAttempt};
use parlor_ports::catalogue::OwnedCharacter;
use parlor_ports::companions::{RunawayRecord, companion_id};
use parlor_ports::recaps::StoredRecap;
use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};
use uuid::Uuid;

/// Everything that is stored about a person.
// Only used for the schema: the export is streamed and never held in memory as a whole.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct PersonExport {
    /// Their account.
    account: Account,
    /// Their active sign-ins.
    sign_ins: Vec<Grant>,
    /// Coins given and taken, the newest first.
    payments: Vec<Coins>,
    /// The worlds in which they have companions.
    households: Vec<ExportedHousehold>,
    /// Their companions, in all worlds.
    companions: Vec<ExportedCompanion>,
    /// The friendships between their companions.
    friendships: Vec<ExportedFriendship>,
    /// Companions that ran away.
    runaways: Vec<ExportedRunaway>,
    /// Attempts to win them back, the newest first.
    recoveries: Vec<ExportedAttempt>,
    /// Their notifications, the newest first.
    notifications: Vec<Notification>,
    /// What their companions said among themselves, the newest first in each world.
    conversations: Vec<CompanionTalk>,
    /// The characters that they made, in all worlds.
    characters: Vec<ExportedCharacter>,
    /// Who they are in their talks.
    personas: Vec<ExportedPersona>,
    /// What characters remember of them beside the lines of their talks.
    memories: Vec<MemoryShape>,
    /// Which characters may write to them first.
    check_ins: Vec<CheckInShape>,
    /// Language model usage on their behalf.
    usage: Vec<PersonDayUsage>,
    /// What games have added to their playthroughs.
    playthroughs: Vec<ExportedPlaythrough>,
    /// Their saved playthroughs, newest first.
    saves: Vec<ExportedSave>,
    /// The rooms in which they have or had a seat.
    rooms: Vec<ExportedRoom>,
    /// Their talks with characters, newest first.
    sessions: Vec<ExportedSession>,
    /// The summaries of their long talks.
    summaries: Vec<ExportedSummaries>,
    /// The earlier versions of their characters, each character's newest first.
    earlier_characters: Vec<ExportedCharacter>,
}

/// The summaries of a talk. If other people have been in it, these are only the ones that its owner has written.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ExportedSummaries {
    /// Id of the chat or room.
    talk: Uuid,
    /// Each covers the talk from its beginning.
    items: Vec<ExportedSummary>,
}

/// A summary of the beginning of a talk.
#[derive(Debug, Serialize, ToSchema)]
struct ExportedSummary {
    /// The `order` of the last line that it covers.
    through: u32,
    /// The summary.
    text: String,
    /// True if it is known that the person wrote it.
    corrected: bool,
}

impl ExportedSummaries {
    /// `None` if there are none.
    pub(super) fn of(talk: ConversationId, summaries: Vec<StoredRecap>) -> Option<Self> {
        let items: Vec<_> = summaries
            .into_iter()
            .map(|summary| ExportedSummary {
                through: summary.through,
                text: summary.text,
                corrected: summary.is_corrected,
            })
            .collect();
        (!items.is_empty()).then_some(Self {
            talk: talk.0,
            items,
        })
    }
}

/// Who somebody is in their talks.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ExportedPersona {
    /// Its id, by which talks refer to it.
    id: Uuid,
    /// What they are called there.
    name: String,
    /// What characters are told about them there.
    description: String,
    /// Its picture in base64; null if there is none.
    #[schema(required = true)]
    picture: Option<String>,
}

impl ExportedPersona {
    pub(super) fn of(persona: Persona, picture: Option<Vec<u8>>) -> Self {
        Self {
            id: persona.id,
            name: persona.name,
            description: persona.description,
            picture: picture.map(|bytes| STANDARD.encode(bytes)),
        }
    }
}

/// A world in which somebody has companions.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ExportedHousehold {
    /// Slug of the world.
    world: String,
    /// When they got the first companion.
    since: DateTime<Utc>,
    /// When they last looked after them.
    #[schema(required = true)]
    seen_at: Option<DateTime<Utc>>,
}

impl ExportedHousehold {
    pub(super) fn of(home: &Home, seen_at: Option<DateTime<Utc>>) -> Self {
        Self {
            world: home.world.to_string(),
            since: home.since,
            seen_at,
        }
    }
}

/// A companion.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ExportedCompanion {
    /// Its id.
    id: Uuid,
    /// Slug of the world.
    world: String,
    /// Slug of the character that it is a copy of.
    character: String,
    /// What its owner calls it.
    name: String,
    /// How it feels.
    mood: Mood,
    /// Conflicts that it had while already unhappy.
    unhappy_count: u32,
    /// `available` or `meditating`.
    #[schema(value_type = crate::word_sets::ActivityName)]
    activity: String,
    /// When its meditation ends.
    #[schema(required = true)]
    busy_until: Option<DateTime<Utc>>,
    /// Its place in the team.
    #[schema(required = true)]
    team_slot: Option<u8>,
    /// When it came, or came back.
    #[schema(required = true)]
    added_at: Option<DateTime<Utc>>,
}

impl ExportedCompanion {
    pub(super) fn of(home: &Home, companion: Companion) -> Self {
        Self {
            id: companion.id,
            world: home.world.to_string(),
            character: companion.character.to_string(),
            name: companion.name,
            mood: companion.mood.into(),
            unhappy_count: companion.unhappy_count,
            activity: companion.activity.to_string(),
            busy_until: companion.busy_until,
            team_slot: companion.team_slot,
            added_at: Some(companion.added_at),
        }
    }
}

/// The friendship between two companions.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ExportedFriendship {
    /// Slug of the world.
    world: String,
    /// Id of one companion; it may have run away.
    companion: Uuid,
    /// Id of the other.
    other_companion: Uuid,
    /// -100 (cannot stand each other) to 100 (inseparable).
    affinity: i32,
}

impl ExportedFriendship {
    pub(super) fn of(world: &Slug, owner: AccountId, tie: Tie) -> Self {
        Self {
            world: world.to_string(),
            companion: companion_id(world, owner, tie.a),
            other_companion: companion_id(world, owner, tie.b),
            affinity: tie.affinity.into(),
        }
    }
}

/// A companion that ran away.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ExportedRunaway {
    /// Its id.
    id: Uuid,
    /// Slug of the world.
    world: String,
    /// Slug of the character that it is a copy of.
    character: String,
    /// What its owner calls it.
    name: String,
    /// When it ran away.
    ran_at: DateTime<Utc>,
    /// How hard it is to win it back: `easy`, `normal` or `hard`.
    #[schema(value_type = crate::word_sets::DifficultyName)]
    difficulty: String,
    /// Attempts so far.
    attempts: u32,
}

impl ExportedRunaway {
    pub(super) fn of(world: &Slug, runaway: RunawayRecord) -> Self {
        Self {
            id: runaway.id,
            world: world.to_string(),
            character: runaway.character.to_string(),
            name: runaway.name,
            ran_at: runaway.ran_at,
            difficulty: runaway.difficulty.to_string(),
            attempts: runaway.attempts,
        }
    }
}

/// An attempt to win a runaway back.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ExportedAttempt {
    /// The `Idempotency-Key` of the request.
    key: String,
    /// When.
    at: DateTime<Utc>,
    /// Id of the companion.
    companion: Uuid,
    /// It came back.
    success: bool,
    /// What happened, in a sentence.
    text: String,
    /// The difficulty after the attempt: `easy`, `normal` or `hard`.
    #[schema(value_type = crate::word_sets::DifficultyName)]
    difficulty: String,
    /// What it cost, in coins.
    price: u32,
    /// Coins that were left.
    coins: u64,
}

impl From<StoredRecoveryAttempt> for ExportedAttempt {
    fn from(StoredRecoveryAttempt { key, outcome, at }: StoredRecoveryAttempt) -> Self {
        Self {
            key,
            at,
            companion: outcome.companion,
            success: outcome.success,
            text: outcome.text,
            difficulty: outcome.difficulty.to_string(),
            price: outcome.price,
            coins: outcome.coins,
        }
    }
}

/// A character that a person made.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ExportedCharacter {
    /// Their id.
    id: Uuid,
    /// Slug of the world.
    world: String,
    /// Slug of the character.
    slug: String,
    /// Display name.
    name: String,
    /// The URL of their picture, valid as long as the character exists.
    picture: Option<String>,
    /// The picture itself, as a `data:` URL.
    #[schema(required = true, example = "data:image/png;base64,iVBORw0KGgo=")]
    picture_data: Option<String>,
    /// Their card (version 3), as stored.
    #[schema(value_type = Object)]
    card: Box<RawValue>,
}

impl ExportedCharacter {
    pub(super) fn of(owned: OwnedCharacter, card: String, picture: Option<&[u8]>) -> Self {
        let id = character_id(&owned.world, &owned.slug);
        Self {
            id,
            world: owned.world.to_string(),
            slug: owned.address.to_string(),
            name: owned.name,
            picture: owned.has_picture.then(|| characters::picture_of(id)),
            picture_data: picture.map(data_url),
            // A card that is not valid JSON is exported as a string.
            card: serde_json::from_str(&card)
                .unwrap_or_else(|_| to_raw_value(&card).expect("a text is JSON")),
        }
    }
}

fn data_url(picture: &[u8]) -> String {
    let media = Media::of(picture).map_or("application/octet-stream", Media::as_str);
    let mut url = format!("data:{media};base64,");
    STANDARD.encode_string(picture, &mut url);
    url
}
