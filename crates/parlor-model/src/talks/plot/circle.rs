//! Subsets of a cast, which name characters individually, by their home or by their group.

use crate::Slug;
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CircleMember {
    Everybody,
    Character(Slug),
    /// The characters whose home is this place.
    Place(Slug),
    Group(String),
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct CastCircle(pub Vec<CircleMember>);

impl CastCircle {
    pub fn everybody() -> Self {
        Self(vec![CircleMember::Everybody])
    }
}
