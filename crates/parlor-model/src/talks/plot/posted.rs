//! The facts that programs post while a world runs.

use super::CastCircle;
use crate::FactId;
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};

pub const FACT_CHARS_MAX: usize = 1_000;

/// The maximum number of facts in a world file. The same number may be posted in addition.
pub const FACTS_MAX: usize = 20_000;

/// A fact that a program has posted, as it is stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PostedFact {
    pub id: FactId,
    pub text: String,
    pub known_by: CastCircle,
    pub secret: bool,
    pub at: DateTime<Utc>,
    #[serde(default)]
    pub poster: FactPoster,
}

/// Who has posted a fact. It can be withdrawn only by a caller of the same rank or a higher one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FactPoster {
    /// Anybody who may enter the world.
    Visitor,
    /// An operator who has not signed in as an administrator. A fact that was stored without its poster counts as theirs.
    #[default]
    Operator,
    /// A backend's key, an administrator, or a program that embeds Parlor.
    Game,
}
