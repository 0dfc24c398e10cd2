//! What a store knows about worlds whose files are elsewhere: the outline of the version that last ran, and how much of
//! people's data depends on a world, a character or a fact.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::{FactId, Name, Slug};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// The identities in a world's file, with those that earlier versions had. It is stored as JSON, so a new field needs a
/// default.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct WorldOutline {
    pub uid: Option<Uuid>,
    pub title: String,
    /// The absolute path of the file, on the machine that last ran it.
    pub file: Option<String>,
    /// True if people can talk with its characters.
    pub has_talks: bool,
    /// Those of the file in their order, and then those who have left, the latest first.
    pub cast: Vec<OutlinedCharacter>,
    /// In the same order as the cast.
    pub facts: Vec<OutlinedFact>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutlinedCharacter {
    pub slug: Slug,
    pub name: Name,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_names: Vec<Name>,
    /// A digest of what the file says about them apart from their name; `None` if it says nothing.
    pub description: Option<Uuid>,
    /// When it took a name that another character had before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<DateTime<Utc>>,
    pub has_left: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutlinedFact {
    pub id: FactId,
    /// Its `id` in the file.
    pub name: Option<String>,
    pub text: String,
    pub is_secret: bool,
    pub has_left: bool,
}

/// What people have in a world.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct WorldStakes {
    /// The accounts that have anything there.
    pub people: u64,
    /// Chats and rooms.
    pub talks: u64,
    pub saves: u64,
    /// The characters of its catalogue, including the operator's.
    pub characters: u64,
}

/// What people have with one character.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct CharacterStakes {
    /// The accounts that own such a talk, are remembered by the character, or have it as a companion.
    pub people: u64,
    /// Chats and rooms.
    pub talks: u64,
}

/// The counts read whole tables, so they are for an operator's requests only.
#[async_trait]
#[delegable]
pub trait WorldRecords: Send + Sync {
    async fn world_outline(&self, world: &Slug) -> PortResult<Option<WorldOutline>>;

    async fn world_outlines(&self) -> PortResult<BTreeMap<Slug, WorldOutline>>;

    async fn put_world_outline(&self, world: &Slug, outline: &WorldOutline) -> PortResult<()>;

    /// The worlds in which people have anything, or that have a catalogue.
    async fn world_stakes(&self) -> PortResult<BTreeMap<Slug, WorldStakes>>;

    /// The characters of a world with whom people have anything, by slug.
    async fn character_stakes(&self, world: &Slug) -> PortResult<BTreeMap<Slug, CharacterStakes>>;

    /// Counts the people who were told or given a fact, including those who have it only in a save.
    async fn players_knowing(&self, world: &Slug, fact: FactId) -> PortResult<u64>;

    async fn people_counts(&self) -> PortResult<PeopleCounts>;
}

/// What people have in all worlds together.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PeopleCounts {
    /// Guests are included.
    pub accounts: u64,
    /// Chats and rooms.
    pub talks: u64,
}
