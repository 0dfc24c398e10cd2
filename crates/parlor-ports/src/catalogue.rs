//! The catalogue port: characters that are added to a world while its server runs.
//!
//! A world's catalogue has a *version*, a number that grows with every change; a process that keeps a cast in memory
//! compares it with the last one it saw and reads what has changed.
//!
//! A character has a *slug*, under which all of its data is stored, and an *address*, the slug by which people find
//! it. In chat worlds the slug is a fresh id; in other worlds the two are the same.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::card::{Card, Visibility, limits};
use parlor_model::{Slug, World};
use uuid::Uuid;

/// Maximum number of characters in a world's catalogue.
pub const CATALOGUE_MAX: u64 = 10_000;
/// The limits of a world's catalogue. Every process that acts in the world holds the cards' text.
const WORLD_MAX: CatalogueSize = CatalogueSize {
    characters: CATALOGUE_MAX,
    card_bytes: 1 << 30,
    picture_bytes: 64 << 30,
};
/// The default limits for one account, since anybody can create an account.
pub const DEFAULT_ACCOUNT_QUOTA: CatalogueSize = CatalogueSize {
    characters: 100,
    card_bytes: 4 << 20,
    picture_bytes: 128 << 20,
};
/// Unless they are set, the cards and pictures of all accounts together may take this many times the quota of one, or of the
/// default.
const QUOTAS_PER_WORLD: u64 = 32;

/// What the accounts that have a quota may store in a world's catalogue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CatalogueQuota {
    pub each_account: CatalogueSize,
    pub all_accounts: CatalogueSize,
}

impl CatalogueQuota {
    /// This quota for each account, with the default for all of them together.
    pub fn of(each_account: CatalogueSize) -> Self {
        let together = |of: fn(CatalogueSize) -> u64| {
            of(each_account).max(of(DEFAULT_ACCOUNT_QUOTA)) * QUOTAS_PER_WORLD
        };
        Self {
            each_account,
            all_accounts: CatalogueSize {
                characters: CATALOGUE_MAX,
                card_bytes: together(|size| size.card_bytes),
                picture_bytes: together(|size| size.picture_bytes),
            },
        }
    }
}

/// The most that a card can grow when its visibility changes.
const HIDING_BYTES: u64 = 2;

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
    pub is_apart: bool,
    /// The card, as version 3 JSON.
    pub card: String,
    /// The picture's file.
    pub picture: Option<Vec<u8>>,
}

impl CatalogueEntry {
    /// Builds the entry for a card in a world's catalogue.
    ///
    /// # Errors
    /// Why the card can't be stored, as a sentence that says how to fix it.
    pub fn new(world: &World, slug: Slug, address: Slug, card: &Card) -> Result<Self, String> {
        let json = card.to_v3_json();
        // An older card grows when it is upgraded to version 3.
        if json.len() > limits::JSON_BYTES_MAX {
            let mib = limits::JSON_BYTES_MAX >> 20;
            return Err(format!("its JSON has more than {mib} MiB: shorten it"));
        }

        let own = card.own();
        Ok(Self {
            world: world.name.clone(),
            slug,
            address,
            name: card.name(),
            owner: own.owner,
            is_apart: is_apart(world, own.owner, own.visibility),
            card: json,
            picture: card.picture().map(|picture| picture.bytes().to_vec()),
        })
    }
}

/// See [`CatalogueEntry::is_apart`].
pub fn is_apart(world: &World, owner: Option<Uuid>, visibility: Visibility) -> bool {
    world.has_chat() && owner.is_some() && visibility != Visibility::Public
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
    /// See [`CatalogueEntry::is_apart`].
    pub is_apart: bool,
    /// The catalogue version produced by its latest change.
    pub version: u64,
    /// True when there is a picture.
    pub picture: bool,
    pub added_at: DateTime<Utc>,
    pub changed_at: DateTime<Utc>,
    /// True if it counts against no quota.
    pub is_exempt: bool,
}

impl CatalogueListing {
    /// True if this entry's address is unavailable to a character with this `owner` and `is_apart`.
    pub fn binds(&self, owner: Option<Uuid>, is_apart: bool) -> bool {
        !(self.is_apart || is_apart) || (owner.is_some() && self.owner == owner)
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
    pub picture: bool,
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
    pub picture: bool,
}

/// Which existing character a new one may replace.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplacePolicy {
    /// None: the character must be new.
    Nobody,
    /// The character with the same slug, if it is still at this version ([`KeptCard::version`]).
    Version(u64),
}

/// Who is asking to store a character.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Requester {
    /// Its owner, who has this quota. Only the cards that were last stored in this way count against it.
    Owner(CatalogueQuota),
    /// Its owner, who also operates the server and has no quota.
    OperatingOwner,
    /// An operator, who is limited only by the world's quota, not the owner's.
    Operator,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PutResult {
    Added,
    /// It replaced the character with the same slug.
    Replaced,
    /// This other character of the catalogue has the same name. Nothing changed.
    NameTaken(Slug),
    /// Another character of the catalogue has its slug or address. Nothing happened.
    SlugTaken,
    /// The character to be replaced belongs to somebody else. Nothing changed.
    NotTheirs,
    /// There is no room; the sentence says why. Nothing changed.
    Full(String),
    /// The character to be replaced is gone or has changed, or the owner has no account. Nothing changed.
    NoAccount,
}

/// Stores the catalogue's characters. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait Catalogue: Send + Sync {
    /// Stores a character, if it may replace any existing one with its slug. Of concurrent calls with the same name
    /// (ignoring case), the first wins, unless the characters are apart.
    async fn put_character(
        &self,
        entry: &CatalogueEntry,
        over: ReplacePolicy,
        requester: Requester,
        now: DateTime<Utc>,
    ) -> PortResult<PutResult>;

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
    async fn keep_thumbnail(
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

/// The existing character with the same slug as the one being stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SlugHolder {
    pub name: String,
    /// See [`CatalogueEntry::address`].
    pub address: Slug,
    /// See [`CatalogueEntry::is_apart`].
    pub is_apart: bool,
    /// See [`KeptCard::version`].
    pub version: u64,
    /// See [`CatalogueEntry::owner`].
    pub owner: Option<Uuid>,
    pub amount: CatalogueSize,
}

/// What a store knows about a world's catalogue when it is asked to store a character.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PutContext {
    /// The existing character with the same slug.
    pub before: Option<SlugHolder>,
    /// Another character with the same name (ignoring case) that is not apart from this one.
    pub namesake: Option<Slug>,
    /// Another character with the same address that is not apart from this one.
    pub neighbour: Option<Slug>,
    /// The total size of all other characters.
    pub others: CatalogueSize,
    /// The total size of those among them that count against a quota.
    pub counted: CatalogueSize,
    /// The owner's part of that.
    pub theirs: CatalogueSize,
}

impl PutContext {
    /// Decides the result of storing a character. Shared by all stores.
    pub fn decide(
        self,
        entry: &CatalogueEntry,
        over: ReplacePolicy,
        requester: Requester,
    ) -> PutResult {
        let before = self.before.as_ref();
        let lower = |name: &str| name.to_lowercase();
        // A character can keep a name and address that others now have too, but cannot make them public.
        let kept = before.filter(|before| entry.is_apart || !before.is_apart);
        let keeps_name = kept.is_some_and(|before| lower(&before.name) == lower(&entry.name));
        let keeps_address = kept.is_some_and(|before| before.address == entry.address);

        match (over, before) {
            (ReplacePolicy::Version(version), _) if before.map(|b| b.version) != Some(version) => {
                return PutResult::NoAccount;
            }
            (ReplacePolicy::Version(_), Some(before)) if before.owner != entry.owner => {
                return PutResult::NotTheirs;
            }
            (ReplacePolicy::Nobody, Some(_)) if keeps_name => {
                return PutResult::NameTaken(entry.slug.clone());
            }
            _ => {}
        }

        if let (Some(namesake), false) = (self.namesake.clone(), keeps_name) {
            return PutResult::NameTaken(namesake);
        }
        let is_new = over == ReplacePolicy::Nobody;
        if (is_new && before.is_some()) || (self.neighbour.is_some() && !keeps_address) {
            return PutResult::SlugTaken;
        }

        let mut old_size = before.map(|before| before.amount).unwrap_or_default();
        // An existing character can be hidden even at the quota: "unlisted" is longer than "public".
        old_size.card_bytes += HIDING_BYTES;
        let new_size = CatalogueSize {
            characters: 1,
            card_bytes: entry.card.len() as u64,
            picture_bytes: entry.picture.as_ref().map_or(0, Vec::len) as u64,
        };
        let growth = CatalogueGrowth { old_size, new_size };

        let full = match requester {
            Requester::Owner(quota) => self.refusal_for_owner(quota, growth),
            Requester::OperatingOwner | Requester::Operator => {
                WORLD_MAX.limit_exceeded("a world's catalogue", self.others, growth)
            }
        };
        match (full, before) {
            (Some(why), _) => PutResult::Full(why),
            (None, Some(_)) => PutResult::Replaced,
            (None, None) => PutResult::Added,
        }
    }

    /// Says why a person with a quota has no room, if they haven't. Their own quota comes first, since they can act on that.
    fn refusal_for_owner(&self, quota: CatalogueQuota, growth: CatalogueGrowth) -> Option<String> {
        if let Some(why) = (quota.each_account).limit_exceeded("an account", self.theirs, growth) {
            return Some(format!(
                "{why}, or ask whoever runs the server for more room (the settings characters_per_person, \
                 card_mib_per_person and picture_mib_per_person under [limits])"
            ));
        }

        let is_over =
            |limit: CatalogueSize, others| limit.limit_exceeded("", others, growth).is_some();
        let for_cards = CatalogueSize {
            picture_bytes: u64::MAX,
            ..quota.all_accounts
        };
        let remedy = if is_over(WORLD_MAX, self.others) {
            "to remove some characters from this world"
        } else if is_over(for_cards, self.counted) {
            "for more room for cards (the setting card_mib_for_everybody under [limits])"
        } else if is_over(quota.all_accounts, self.counted) {
            "for more room for pictures (the setting picture_mib_for_everybody under [limits])"
        } else {
            return None;
        };
        Some(format!("{SERVER_IS_FULL}: ask whoever runs it {remedy}"))
    }
}

/// How a refusal begins if only the operator can make room.
pub const SERVER_IS_FULL: &str = "the server is full";

/// The size of a character before and after it is stored.
#[derive(Clone, Copy)]
struct CatalogueGrowth {
    old_size: CatalogueSize,
    new_size: CatalogueSize,
}

impl CatalogueSize {
    /// If a character's growth would exceed these limits alongside `others`, says why.
    fn limit_exceeded(self, whose: &str, others: Self, growth: CatalogueGrowth) -> Option<String> {
        let CatalogueGrowth { old_size, new_size } = growth;
        let is_over = |of: fn(Self) -> u64| {
            of(new_size) > of(old_size) && of(others) + of(new_size) > of(self)
        };
        let most = if is_over(|amount| amount.characters) {
            format!("{} characters: delete one", self.characters)
        } else if is_over(|amount| amount.card_bytes) {
            format!(
                "{} MiB of cards, {}: shorten or delete a card",
                self.card_bytes >> 20,
                shortage(others.card_bytes + new_size.card_bytes - self.card_bytes)
            )
        } else if is_over(|amount| amount.picture_bytes) {
            format!(
                "{} MiB of pictures, {}: remove a picture or use a smaller one",
                self.picture_bytes >> 20,
                shortage(others.picture_bytes + new_size.picture_bytes - self.picture_bytes)
            )
        } else {
            return None;
        };
        Some(format!("{whose} has room for {most}"))
    }
}

fn shortage(bytes: u64) -> String {
    format!("and this needs {} KiB more", bytes.div_ceil(1 << 10))
}
