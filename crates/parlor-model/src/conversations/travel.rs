//! Travel: a world's characters are at places and move from one to the next, several in one message. The same
//! [`Move`] serves as envelope data, store row and live event.

use crate::conversations::pace::Pace;
use crate::id::{ConversationId, EventId, RunId};
use crate::text::name::{Name, Slug};
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};

/// A character or a place, by both of its names.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct NameAndSlug {
    /// For URLs and rows.
    pub slug: Slug,
    pub name: String,
}

impl NameAndSlug {
    pub fn new(slug: Slug, name: impl Into<String>) -> Self {
        Self {
            slug,
            name: name.into(),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MovedBy {
    /// The start of a run: a group begins at a place, nobody moves.
    Start,
    /// The rules: preferences, friends, tiredness and dice.
    Script,
    /// A language model.
    Model,
    /// A person.
    Hand,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MoveState {
    /// On the way: they have left, and the destination has not received them yet.
    Sent,
    /// The destination has received them.
    Arrived,
}

/// What happened at a place.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Incident {
    /// One sentence of at most [`SCENE_WORDS_MAX`] words.
    #[serde(rename = "scene")]
    pub text: String,
    /// Who took part (display names).
    pub took_part: Vec<Name>,
    /// What came of it, in a few words.
    pub consequence: String,
    /// The storyline that the travellers are in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub storyline: Option<StorylineProgress>,
    /// Which of the world's written lines their group has used, including this one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deck: Option<GroupDeck>,
}

impl Incident {
    /// The storyline of which this scene is a part. On a detour, the scene is not a part of it.
    pub fn current_storyline(&self) -> Option<&StorylineProgress> {
        self.storyline
            .as_ref()
            .filter(|progress| progress.detours == 0)
    }
}

/// How far a storyline has come. Its characters are those of the move, in the order of its roles.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct StorylineProgress {
    /// Its title as the world file has it, which identifies it.
    pub storyline: String,
    /// Its title with the placeholders filled in.
    pub title: String,
    /// The latest part that was told, from 1.
    pub part: u32,
    pub parts: u32,
    /// The thing that it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub thing: Option<String>,
    /// The points of its first two roles.
    pub points: [u32; 2],
    /// The number of moves since that part.
    pub detours: u32,
}

/// A group's share of the world's written lines, and which lines it has used.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct GroupDeck {
    /// Which share is the group's, from 0.
    pub share: u32,
    pub shares: u32,
    /// The [`Move::hop`] at which `used` was last emptied.
    pub since: u32,
    /// One bit for each line, in hexadecimal digits.
    pub used: String,
}

/// Longest scene, in words.
pub const SCENE_WORDS_MAX: usize = 20;
/// Longest scene, in characters, regardless of the word count.
pub const SCENE_CHARS_MAX: usize = 240;

/// Characters going from one place to another, in one message. Its id is that of its envelope.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Move {
    pub id: EventId,
    pub world: Slug,
    pub run: RunId,
    /// Its group within the run; each arrival sends the group onward. The `subject` of its envelopes.
    pub group: ConversationId,
    /// Its index among its group's moves, from 0 (the start).
    pub hop: u32,
    /// Moves that the group has left after this one; `None`: unlimited.
    pub left: Option<u32>,
    /// From where; `None` at the start of a group.
    pub from: Option<NameAndSlug>,
    /// The next stop.
    pub to: NameAndSlug,
    /// Their final destination, if `to` is only a stop on the way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bound_for: Option<NameAndSlug>,
    /// The queue or topic that it is sent to.
    pub inbox: String,
    /// Who goes. Nobody at the start of a group: they are there already.
    pub characters: Vec<NameAndSlug>,
    /// Moves since each of them left home, in the order of `characters`. Only a hint for the receiving place;
    /// senders that do not know it leave it out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tired: Vec<u32>,
    /// What happened at the place they left.
    #[serde(flatten)]
    pub incident: Incident,
    pub by: MovedBy,
    pub state: MoveState,
    /// When they left.
    pub sent_at: DateTime<Utc>,
    /// When the destination received them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub arrived_at: Option<DateTime<Utc>>,
}

impl Move {
    /// Marks a move that is still in its initial state as arrived, if there is an arrival time.
    #[must_use]
    pub fn with_arrival(self, arrived_at: Option<DateTime<Utc>>) -> Self {
        match arrived_at {
            Some(_) => Self {
                state: MoveState::Arrived,
                arrived_at,
                ..self
            },
            None => self,
        }
    }

    /// What came of the scene. `None` unless a model decided the move, since a scripted sentence already says so.
    pub fn outcome(&self) -> Option<&str> {
        Some(self.incident.consequence.as_str())
            .filter(|text| self.by == MovedBy::Model && !text.is_empty())
    }

    /// True if the group continues from this move's destination.
    pub fn group_continues(&self) -> bool {
        self.by != MovedBy::Hand && self.left != Some(0)
    }

    /// The id of the single move with which a group continues after the move `arrival`. Because each id can exist
    /// only once, the number of groups stays constant, whoever sends them on.
    pub fn onward_id(arrival: EventId) -> EventId {
        EventId::derive(arrival.0, "onward")
    }
}

/// A departing character, with their tiredness once under way.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Traveller {
    pub slug: Slug,
    /// Moves since they left home; 0 if they are going home.
    pub tired: u32,
}

/// Somebody who is at a place, or has just come there.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Occupant {
    pub slug: Slug,
    /// Moves since they left home; 0 at home.
    pub tired: u32,
    /// When they arrived or, if they are just arriving, when they left.
    pub since: DateTime<Utc>,
    /// True if they arrive with the move that was queried.
    pub is_arriving: bool,
}

/// The state of a place, as loaded for one arrival.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PlaceRecord {
    /// The world's run; `None` before the first.
    pub run: Option<RunId>,
    /// The state of the arriving move; `None` if there is no such move.
    pub arrival: Option<MoveState>,
    /// True if the arriving move's group continued from elsewhere while this place was down.
    pub group_has_moved_on: bool,
    /// Who is here in this run, including those arriving; longest-present first, and at most [`OCCUPANTS_MAX`] besides
    /// those arriving.
    pub occupants: Vec<Occupant>,
    /// How many are at, or on their way to, each of the queried places, in order.
    pub crowd_sizes: Vec<u32>,
    pub is_paused: bool,
    /// The pace, if overridden; `None`: the world's own.
    pub pace: Option<Pace>,
}

/// Maximum number of a place's occupants that one arrival considers.
pub const OCCUPANTS_MAX: u32 = 64;
