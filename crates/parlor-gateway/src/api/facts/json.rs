//! Posted facts as JSON.

use crate::access::Viewer;
use crate::described::ToSchema;
use parlor_engine::plot::PlayerCase;
use parlor_model::talks::plot::{
    CastCircle, CircleMember, Playthrough, PlaythroughFact, PostedFact,
};
use parlor_world::World;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Something that happens.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"text": "The espresso machine has exploded.", "known_by": ["rachel"]}))]
pub(crate) struct NewFact {
    /// A sentence or two that stand by themselves.
    #[schema(max_length = 1000)]
    pub(super) text: String,
    /// Its witnesses: characters, groups, or places with those who are there now. Default: everybody.
    #[schema(max_items = 1000)]
    pub(super) known_by: Option<Vec<String>>,
    /// True if they are to keep it. A model may be talked out of it.
    #[serde(default)]
    pub(super) secret: bool,
    /// Id of the chat or room in which alone it happens: one of yours, or any for a backend, an administrator or an
    /// operator.
    pub(super) talk: Option<Uuid>,
    /// The player in whose playthrough alone it happens: your backend's id of them, or the id of their account. Needs a
    /// backend's key or an administrator.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) player: Option<String>,
}

/// Something that has happened.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct FactShape {
    /// Its id; in a talk, that of its line too.
    id: Uuid,
    /// The words.
    text: String,
    /// Slugs of its witnesses, or of their groups and places; null for everybody.
    #[schema(required = true)]
    known_by: Option<Vec<String>>,
    /// They keep it.
    secret: bool,
}

impl FactShape {
    pub(super) fn of(fact: PostedFact, viewer: &Viewer, world: &World) -> Self {
        let is_for_some = fact.known_by != CastCircle::everybody();
        Self {
            id: fact.id.0,
            known_by: is_for_some.then(|| {
                fact.known_by
                    .0
                    .iter()
                    .filter_map(|member| member_name(member, viewer, world))
                    .collect()
            }),
            text: fact.text,
            secret: fact.secret,
        }
    }
}

/// The name under which the viewer sees a member of a circle; `None` for a character that they may not list.
fn member_name(member: &CircleMember, viewer: &Viewer, world: &World) -> Option<String> {
    match member {
        CircleMember::Everybody => None,
        CircleMember::Character(slug) => world
            .character(slug)
            .filter(|character| viewer.may_list(character))
            .map(|character| character.address().to_string()),
        CircleMember::Place(slug) => Some(slug.to_string()),
        CircleMember::Group(group) => Some(group.clone()),
    }
}

/// One page of a world's posted facts.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct FactList {
    /// Oldest first.
    pub(super) items: Vec<FactShape>,
    /// Pass it as `after` to get the next page; null on the last page.
    #[schema(required = true)]
    pub(super) next_after: Option<u64>,
}

/// A fact for a player. Give `id`, `text` or both.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"id": "letter"}))]
pub(crate) struct FactGift {
    /// The `id` of a fact in the world file, or of one that was posted. With `text`, also a new name of your choice.
    pub(super) id: Option<String>,
    /// The words in which the player learns it. Without `id`, it is the fact of the world file that has exactly this
    /// text, or else a new one.
    #[schema(max_length = 1000)]
    pub(super) text: Option<String>,
}

/// An event or a given fact of one playthrough.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PlayerFact {
    /// Its id.
    id: Uuid,
    /// The words; null for a fact that was posted to the whole world.
    #[schema(required = true)]
    text: Option<String>,
    /// True if the player was given it.
    given: bool,
    /// True if it is a fact of the world file, which conditions there can name.
    in_world_file: bool,
}

impl PlayerFact {
    pub(super) fn of(fact: PlaythroughFact, world: &World) -> Self {
        let file_fact = world.plot.facts.get(fact.id);
        Self {
            id: fact.id.0,
            text: fact.text.or_else(|| Some(file_fact?.text.clone())),
            given: fact.given_at.is_some(),
            in_world_file: file_fact.is_some(),
        }
    }
}

/// The events and given facts of one playthrough.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PlayerFactList {
    /// Oldest first.
    items: Vec<PlayerFact>,
    /// All facts that the player was told or given, in that order: each by its `id` in the world file, or else by its UUID.
    known: Vec<String>,
    /// The ids of the facts of the world file that are off for the player.
    off: Vec<String>,
    /// The trust that you have set, by the character's slug.
    standings: BTreeMap<String, f64>,
}

impl PlayerFactList {
    /// What a player knows, which of the world's facts are off for them, their standings, and their playthrough's own
    /// facts.
    pub(super) fn of(world: &World, case: &PlayerCase, playthrough: Playthrough) -> Self {
        let file_facts = &world.plot.facts;
        Self {
            known: case
                .learned()
                .iter()
                .map(|id| {
                    file_facts
                        .get(*id)
                        .map_or_else(|| id.to_string(), |fact| fact.public_id())
                })
                .collect(),
            off: file_facts
                .all()
                .filter(|fact| !fact.is_on_in(&playthrough))
                .map(|fact| fact.public_id())
                .collect(),
            standings: playthrough
                .standings
                .iter()
                .filter_map(|(slug, trust)| {
                    Some((world.character(slug)?.address().to_string(), trust.value()))
                })
                .collect(),
            items: playthrough
                .facts
                .into_iter()
                .map(|fact| PlayerFact::of(fact, world))
                .collect(),
        }
    }
}

/// Whether a fact holds for a player.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"on": false}))]
pub(crate) struct FactSwitch {
    /// False if no character is to know it.
    pub(super) on: bool,
}

/// How a character stands with a player.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"trust": 0.8}))]
pub(crate) struct PlayerStanding {
    /// From -1 (a grudge) to 1 (a friend). With null, it follows from the talk again.
    #[serde(deserialize_with = "Option::deserialize")]
    #[schema(required = true)]
    pub(super) trust: Option<f64>,
}

/// The date in a story.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"date": "1931-11-15"}))]
pub(crate) struct PlayerDate {
    /// A day (`1931-11-15`), up to 80 characters of your own, `none` or `real`.
    pub(super) date: String,
}
