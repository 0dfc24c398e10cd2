//! The catalogue port: characters that are added to a world while its server runs.
//!
//! A world's catalogue has a *version*, a number that grows by one with every change; a process that keeps a cast in memory
//! compares it with the last one it saw and reads what has changed.
//!
//! A character has a *slug*, under which all of its data is stored, and an *address*, the slug by which people find
//! it. In chat worlds the slug is a fresh id; in other worlds the two are the same.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::Slug;
use std::sync::Arc;
use uuid::Uuid;

/// Maximum number of characters in a world's catalogue.
pub const CATALOGUE_MAX: u64 = 50_000;

/// A character as the catalogue keeps it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CatalogueEntry {
    pub world: Slug,
    /// The character's key in the world and the store.
    pub slug: Slug,
    /// The slug by which people find the character.
    pub address: Slug,
    pub name: String,
    /// The account that created the character, according to the card.
    pub owner: Option<Uuid>,
    /// True if the name is not reserved, and the address only among the owner's characters. Otherwise both are unique
    /// in the world's catalogue, ignoring the name's case.
    pub is_owner_scoped: bool,
    /// The card, as version 3 JSON.
    pub card: String,
    /// The picture's file.
    pub picture: Option<Vec<u8>>,
}

impl CatalogueEntry {
    pub fn size(&self) -> CatalogueSize {
        CatalogueSize {
            characters: 1,
            card_bytes: self.card.len() as u64,
            picture_bytes: self.picture.as_ref().map_or(0, Vec::len) as u64,
        }
    }
}

/// What is known of a character without reading its card.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CatalogueListing {
    pub slug: Slug,
    /// See [`CatalogueEntry::address`].
    pub address: Slug,
    pub name: String,
    /// See [`CatalogueEntry::owner`].
    pub owner: Option<Uuid>,
    /// See [`CatalogueEntry::is_owner_scoped`].
    pub is_owner_scoped: bool,
    /// The catalogue version produced by its latest change.
    pub version: u64,
    /// True when there is a picture.
    pub has_picture: bool,
    pub added_at: DateTime<Utc>,
    pub changed_at: DateTime<Utc>,
    /// True if an operator stored it, or if its owner is an administrator.
    pub is_from_operator: bool,
    pub is_owner_suspended: bool,
}

impl CatalogueListing {
    /// True if this entry's address is unavailable to a character with this `owner` and `is_owner_scoped`.
    pub fn blocks_address_for(&self, owner: Option<Uuid>, is_owner_scoped: bool) -> bool {
        let are_both_shared = !self.is_owner_scoped && !is_owner_scoped;
        let has_same_owner = owner.is_some() && self.owner == owner;
        are_both_shared || has_same_owner
    }
}

/// A character's current card.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeptCard {
    /// See [`CatalogueEntry::address`].
    pub address: Slug,
    /// The catalogue version produced by its latest change.
    pub version: u64,
    /// The card's JSON.
    pub card: String,
    /// True when there is a picture.
    pub has_picture: bool,
}

/// How many earlier versions of a person's own character are kept.
pub const EARLIER_CARDS_MAX: u32 = 5;

/// A version of a person's own character that has been replaced.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EarlierCard {
    /// The card's JSON.
    pub card: String,
    /// The picture's file.
    pub picture: Option<Vec<u8>>,
}

/// A character that belongs to somebody.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OwnedCharacter {
    pub world: Slug,
    /// The character's key in the world and the store.
    pub slug: Slug,
    /// See [`CatalogueEntry::address`].
    pub address: Slug,
    pub name: String,
    /// True when there is a picture.
    pub has_picture: bool,
}

/// Which existing character a new one may replace.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplacePolicy {
    /// None: the character must be new.
    Nobody,
    /// The character with the same slug, if it is still at this version ([`KeptCard::version`]).
    Version(u64),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PutResult {
    /// It is new. `dropped` of its owner's earlier versions were deleted to make space for it.
    Added { dropped: usize },
    /// It replaced the character with the same slug.
    Replaced { dropped: usize },
    /// This other character of the catalogue has the same name. Nothing changed.
    NameTaken(Slug),
    /// Another character of the catalogue has its slug or address. Nothing happened.
    SlugTaken,
    /// The character to be replaced belongs to somebody else. Nothing changed.
    NotTheirs,
    /// There is no space; the sentence says why. Nothing changed.
    Full(String),
    /// The character to be replaced is gone or has changed, or the owner has no account. Nothing changed.
    StaleOrNoAccount,
}

/// Stores the catalogue's characters. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait Catalogue: Send + Sync {
    /// Stores a character, if it may replace any existing one with its slug. Of concurrent calls with the same name
    /// (ignoring case), the first wins, unless a name is scoped to its owner.
    async fn put_character(
        &self,
        entry: &CatalogueEntry,
        over: ReplacePolicy,
        quota: Arc<dyn QuotaRule>,
        now: DateTime<Utc>,
    ) -> PortResult<PutResult>;

    /// Replaces the card of a person's character by one that is not public, if it is still at `version`. This keeps no
    /// earlier version, and needs no space. Returns false if the character has changed or is gone.
    async fn unlist_character(
        &self,
        world: &Slug,
        slug: &Slug,
        version: u64,
        card: String,
    ) -> PortResult<bool>;

    /// Removes a character and its position in the world; if `owner` is given, only a character of theirs. Returns
    /// false if there was none.
    async fn remove_character(
        &self,
        world: &Slug,
        slug: &Slug,
        owner: Option<Uuid>,
    ) -> PortResult<bool>;

    /// The characters that an account created in any world, ordered by world and slug.
    async fn characters_of(&self, owner: Uuid) -> PortResult<Vec<OwnedCharacter>>;

    /// The versions of all catalogues that have ever had a character. One cheap query, which sees every change that
    /// has already returned in any process.
    async fn catalogue_versions(&self) -> PortResult<Vec<(Slug, u64)>>;

    /// All characters in a world's catalogue, by slug; at most [`CATALOGUE_MAX`].
    async fn catalogue(&self, world: &Slug) -> PortResult<Vec<CatalogueListing>>;

    /// The characters whose latest change has a version above `after`, up to and including `through`. If there are fewer
    /// of them than versions, something else has happened too, such as a removal or a suspension.
    async fn catalogue_changes(
        &self,
        world: &Slug,
        after: u64,
        through: u64,
    ) -> PortResult<Vec<CatalogueListing>>;

    /// The slugs and addresses of this person's characters in a world that have one of these addresses.
    async fn own_addresses(
        &self,
        world: &Slug,
        owner: Uuid,
        among: &[Slug],
    ) -> PortResult<Vec<(Slug, Slug)>>;

    async fn kept_card(&self, world: &Slug, slug: &Slug) -> PortResult<Option<KeptCard>>;

    /// The picture of a character, byte for byte.
    async fn kept_picture(&self, world: &Slug, slug: &Slug) -> PortResult<Option<Vec<u8>>>;

    /// The numbers of a character's earlier versions, newest first, each with the time at which it was stored.
    async fn earlier_card_versions(
        &self,
        world: &Slug,
        slug: &Slug,
    ) -> PortResult<Vec<(u64, DateTime<Utc>)>>;

    async fn earlier_card(
        &self,
        world: &Slug,
        slug: &Slug,
        version: u64,
    ) -> PortResult<Option<EarlierCard>>;

    /// The thumbnail that was made for the character's current version.
    async fn kept_thumbnail(&self, world: &Slug, slug: &Slug) -> PortResult<Option<Vec<u8>>>;

    /// Stores a thumbnail, unless the character has changed since `version`.
    async fn save_thumbnail(
        &self,
        world: &Slug,
        slug: &Slug,
        version: u64,
        thumbnail: Vec<u8>,
    ) -> PortResult<()>;
}

/// The total size of a set of characters.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct CatalogueSize {
    pub characters: u64,
    pub card_bytes: u64,
    pub picture_bytes: u64,
}

impl CatalogueSize {
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        self.combined(other, u64::saturating_add)
    }

    /// Nothing goes below zero.
    #[must_use]
    pub fn minus(self, other: Self) -> Self {
        self.combined(other, u64::saturating_sub)
    }

    #[must_use]
    pub fn at_most(self, other: Self) -> Self {
        self.combined(other, u64::min)
    }

    fn combined(self, other: Self, combine: fn(u64, u64) -> u64) -> Self {
        Self {
            characters: combine(self.characters, other.characters),
            card_bytes: combine(self.card_bytes, other.card_bytes),
            picture_bytes: combine(self.picture_bytes, other.picture_bytes),
        }
    }
}

/// The existing character with the same slug as the one being stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SlugHolder {
    pub name: String,
    /// See [`CatalogueEntry::address`].
    pub address: Slug,
    /// See [`CatalogueEntry::is_owner_scoped`].
    pub is_owner_scoped: bool,
    /// See [`KeptCard::version`].
    pub version: u64,
    /// See [`CatalogueEntry::owner`].
    pub owner: Option<Uuid>,
    pub size: CatalogueSize,
}

/// What a store knows about a world's catalogue when it is asked to store a character.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PutContext {
    /// The existing character with the same slug.
    pub existing: Option<SlugHolder>,
    /// Another character with the same name (ignoring case), unless one of the two is scoped to its owner.
    pub namesake: Option<Slug>,
    /// Another character that holds the same address, in a scope that this one shares.
    pub address_holder: Option<Slug>,
    /// The total size of the world's other characters.
    pub others: CatalogueSize,
    /// The total size of the other characters in all worlds that count against a quota, with their earlier versions. The
    /// owner's earlier versions are left out, because they are deleted to make space. Zero if the character is exempt.
    pub quota_total: CatalogueSize,
    /// The owner's part of that.
    pub owner_total: CatalogueSize,
}

impl PutContext {
    /// Decides the result of storing a character. Shared by all stores.
    pub fn decide(
        &self,
        entry: &CatalogueEntry,
        policy: ReplacePolicy,
        quota: &dyn QuotaRule,
    ) -> PutResult {
        let existing = self.existing.as_ref();
        let (keeps_name, keeps_address) = self.kept_name_and_address(entry);

        match policy {
            ReplacePolicy::Version(version) => {
                let Some(replaced) = existing.filter(|existing| existing.version == version) else {
                    return PutResult::StaleOrNoAccount;
                };
                if replaced.owner != entry.owner {
                    return PutResult::NotTheirs;
                }
            }
            // The existing character with this slug has the name too.
            ReplacePolicy::Nobody if keeps_name => return PutResult::NameTaken(entry.slug.clone()),
            ReplacePolicy::Nobody => {}
        }

        if let Some(namesake) = &self.namesake
            && !keeps_name
        {
            return PutResult::NameTaken(namesake.clone());
        }
        let is_slug_taken = policy == ReplacePolicy::Nobody && existing.is_some();
        let is_address_taken = self.address_holder.is_some() && !keeps_address;
        if is_slug_taken || is_address_taken {
            return PutResult::SlugTaken;
        }

        let growth = CatalogueGrowth {
            old_size: existing.map(|existing| existing.size).unwrap_or_default(),
            new_size: entry.size(),
        };
        match (quota.refusal(self, growth), existing) {
            (Some(reason), _) => PutResult::Full(reason),
            (None, Some(_)) => PutResult::Replaced { dropped: 0 },
            (None, None) => PutResult::Added { dropped: 0 },
        }
    }

    /// Whether `entry` keeps the name, and whether it keeps the address, of the stored character with its slug. A
    /// character can keep a name and address that others now have too, but cannot make them public.
    fn kept_name_and_address(&self, entry: &CatalogueEntry) -> (bool, bool) {
        let Some(existing) = &self.existing else {
            return (false, false);
        };
        let becomes_public = existing.is_owner_scoped && !entry.is_owner_scoped;
        if becomes_public {
            return (false, false);
        }
        let keeps_name = existing.name.to_lowercase() == entry.name.to_lowercase();
        let keeps_address = existing.address == entry.address;
        (keeps_name, keeps_address)
    }
}

/// The size of a character before and after it is stored.
#[derive(Debug, Clone, Copy)]
pub struct CatalogueGrowth {
    pub old_size: CatalogueSize,
    pub new_size: CatalogueSize,
}

/// Decides whether there is space for a character. A store asks within its transaction, so that concurrent requests can't
/// exceed a quota together.
pub trait QuotaRule: Send + Sync {
    /// True if the character won't count against its owner's quota.
    fn is_exempt(&self) -> bool;

    /// Says why there is no space, if there is none.
    fn refusal(&self, catalogue: &PutContext, growth: CatalogueGrowth) -> Option<String>;

    /// The quota that is left for the owner's earlier versions once a character of this size is stored. `None` if there is
    /// no limit.
    fn quota_for_versions(
        &self,
        catalogue: &PutContext,
        size: CatalogueSize,
    ) -> Option<CatalogueSize>;
}
