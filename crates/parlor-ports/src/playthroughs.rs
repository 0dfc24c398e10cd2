//! Playthroughs and their saves. Part of the store; deleted with the account.
//!
//! A player has one playthrough of each world, which consists of their talks there, what characters remember of them,
//! and a [`Playthrough`]. A save is a copy of all that. Loading deletes the playthrough and restores the copy, so no
//! reader has to know about saves.

mod content;

pub use self::content::{SaveContent, SavedChat, SavedMemory, SavedRoom};

use crate::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::talks::plot::{Playthrough, PlaythroughChange};
use parlor_model::{ConversationId, Slug, TalkKind};
use serde_json::Value;
use uuid::Uuid;

/// Limits on the saves of one player in one world.
pub const SAVES_MAX: u32 = 50;
pub const SAVE_BYTES_MAX: usize = 8 << 20;
pub const ALL_SAVES_BYTES_MAX: usize = 64 << 20;
pub const SAVE_NAME_CHARS_MAX: usize = 80;
/// The maximum size of a game's own data in a save, as JSON.
pub const SAVE_DATA_BYTES_MAX: usize = 32 << 10;

/// A person in a world.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WorldPlayer {
    pub owner: Uuid,
    pub world: Slug,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewSave {
    pub name: String,
    /// The game's own state, which Parlor only stores.
    pub data: Value,
    pub at: DateTime<Utc>,
}

/// A save as it is listed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListedSave {
    pub world: Slug,
    pub name: String,
    pub saved_at: DateTime<Utc>,
    pub lines: u32,
    pub bytes: u32,
}

/// Why a playthrough was left as it was.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PlaythroughRefusal {
    #[error("the player's account is gone")]
    NoAccount,
    #[error(
        "the playthrough has {} events and given facts: withdraw those that no longer matter",
        parlor_model::talks::plot::PLAYTHROUGH_FACTS_MAX
    )]
    TooManyFacts,
    #[error(
        "a player can have {SAVES_MAX} saves and {} MiB of them in a world: delete one, or save under its name",
        ALL_SAVES_BYTES_MAX >> 20
    )]
    TooManySaves,
    #[error(
        "the playthrough is larger than the {} MiB that a save can hold: delete talks that no longer matter",
        SAVE_BYTES_MAX >> 20
    )]
    TooLarge,
    #[error("you have no save of this name in this world: your playthrough lists its saves")]
    UnknownSave,
}

/// A request to replace a playthrough.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SaveChoice {
    /// `None` starts over.
    pub name: Option<String>,
    /// A new random id, from which the ids of the restored talks are derived.
    pub seed: Uuid,
    pub now: DateTime<Utc>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LoadedSave {
    pub data: Value,
    /// Chats and then rooms, each oldest first.
    pub talks: Vec<RestoredTalk>,
    /// The chats that were deleted, whose connections are still to be ended.
    pub deleted_chats: Vec<ConversationId>,
}

/// A restored talk has a new id, so that an answer which is still being written for the old one is never stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RestoredTalk {
    pub id: ConversationId,
    /// Its id when it was saved.
    pub saved_as: ConversationId,
    pub kind: TalkKind,
    pub characters: Vec<Slug>,
}

/// Stores playthroughs and saves. Each change is one transaction, and is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait Playthroughs: Send + Sync {
    /// False if [`Self::playthrough`] is empty for every player of this world.
    async fn has_playthroughs(&self, world: &Slug) -> PortResult<bool>;

    /// Empty if nothing is stored.
    async fn playthrough(&self, of: &WorldPlayer) -> PortResult<Playthrough>;

    /// Returns the playthrough after the change.
    async fn change_playthrough(
        &self,
        of: &WorldPlayer,
        change: &PlaythroughChange,
    ) -> PortResult<Result<Playthrough, PlaythroughRefusal>>;

    /// Saves a playthrough, in place of any save with the same name. Rooms in which other people have or had a part are
    /// not saved.
    async fn save_playthrough(
        &self,
        of: &WorldPlayer,
        save: &NewSave,
    ) -> PortResult<Result<ListedSave, PlaythroughRefusal>>;

    /// Replaces a playthrough with a save, or with nothing. Rooms with other people stay, and the time since the save
    /// counts as [abandoned](Playthrough::abandoned).
    async fn load_playthrough(
        &self,
        of: &WorldPlayer,
        choice: &SaveChoice,
    ) -> PortResult<Result<LoadedSave, PlaythroughRefusal>>;

    /// A person's saves in one world or in all, newest first.
    async fn saves(&self, owner: Uuid, world: Option<&Slug>) -> PortResult<Vec<ListedSave>>;

    async fn save_content(&self, of: &WorldPlayer, name: &str) -> PortResult<Option<SaveContent>>;

    /// Returns false if there is no such save.
    async fn delete_save(&self, of: &WorldPlayer, name: &str) -> PortResult<bool>;

    /// Up to `limit` of the playthroughs that are stored for a world, the most recently changed first.
    async fn playthroughs_in(&self, world: &Slug, limit: u32) -> PortResult<Vec<Playthrough>>;

    /// A person's playthroughs that are stored, each with its world.
    async fn playthroughs_of(&self, owner: Uuid) -> PortResult<Vec<(Slug, Playthrough)>>;
}
