//! Posted facts as JSON.

use crate::access::Viewer;
use parlor_model::World;
use parlor_model::plot::{CastCircle, CircleMember, PostedFact};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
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
    /// Id of the chat or room in which alone it happens: one of yours, or any for an administrator or operator.
    pub(super) talk: Option<Uuid>,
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
        let name = |member: &CircleMember| match member {
            CircleMember::Everybody => None,
            CircleMember::Character(slug) => {
                let me = world.character(slug).filter(|me| viewer.may_list(me));
                me.map(|me| me.address().to_string())
            }
            CircleMember::Place(slug) => Some(slug.to_string()),
            CircleMember::Group(group) => Some(group.clone()),
        };
        let is_for_some = fact.known_by != CastCircle::everybody();
        Self {
            id: fact.id.0,
            known_by: is_for_some.then(|| fact.known_by.0.iter().filter_map(name).collect()),
            text: fact.text,
            secret: fact.secret,
        }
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
