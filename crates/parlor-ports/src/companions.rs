//! The companions port: the companions that people own in a world, their conversations, the runaways, and the runs
//! that generate all of it.
//!
//! # How a run is resumed
//! [`CompanionRunStore::begin_run`] splits a world's households into batches, in the order of their owners' ids. A
//! worker *claims* batches for a while ([`CompanionRunStore::claim_batches`]), decides what happens to their
//! households, and *commits* them whole ([`CompanionRunStore::commit_batches`]), each under the guard that nobody has
//! committed it before. An expired claim goes to another worker, so a batch may be decided twice but is written once.

mod runs;

pub use self::runs::{
    BatchResult, BulkConversation, BulkLine, BulkOutcome, ClaimedBatch, CompanionChange,
    CompanionRunStore, GenerationRun, HouseholdResult, NewCompanionRun, NewRunaway, PoolState,
    RunStatus, RunTotals, TopicStore,
};
use crate::error::PortResult;
use crate::page::{Cursor, Page};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::{
    AccountId, Companion, Conversation, ConversationId, Difficulty, Household, Message, Mood, Slug,
};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

pub use parlor_model::NewCompanion;

/// Unread conversations are counted up to this.
pub const UNREAD_MAX: u32 = 100;

/// Somebody who took part in a conversation.
#[derive(Debug, Clone, PartialEq)]
pub struct ConversationParticipant {
    /// The companion's id; it may have run away since.
    pub companion: Uuid,
    /// The character that it is a copy of.
    pub character: Slug,
    pub name: String,
    /// What it thinks of the topic, -1.0 to 1.0.
    pub opinion: f64,
    pub mood_before: Mood,
    pub mood_after: Mood,
}

/// The details of a conversation among companions, apart from its lines.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConversationDetails {
    /// Where the topic comes from: `topic`, `absence` or `rare_event`.
    pub about: String,
    /// True if they had a conflict.
    pub conflict: bool,
    /// Coins that the owner found.
    pub coins: u32,
}

impl Default for ConversationDetails {
    /// A conversation about a topic, in which nothing else happened.
    fn default() -> Self {
        Self {
            about: "topic".to_owned(),
            conflict: false,
            coins: 0,
        }
    }
}

/// A one-sentence notification for a person.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Notice {
    /// Its id, derived from what caused it.
    pub id: Uuid,
    /// What sort: `runaway`, `recovered`, `rare_event`.
    pub kind: String,
    pub text: String,
    pub companion: Option<Uuid>,
    pub coins: u32,
    pub created_at: DateTime<Utc>,
    pub read_at: Option<DateTime<Utc>>,
}

/// A conversation among companions, as its owner sees it.
#[derive(Debug, Clone, PartialEq)]
pub struct ConversationRecord {
    pub conversation: Conversation,
    pub details: ConversationDetails,
    /// When the owner read it.
    pub read_at: Option<DateTime<Utc>>,
    pub participants: Vec<ConversationParticipant>,
    pub messages: Vec<Message>,
}

/// A companion that ran away.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RunawayRecord {
    pub id: Uuid,
    /// The character that it is a copy of.
    pub character: Slug,
    pub name: String,
    pub ran_at: DateTime<Utc>,
    pub difficulty: Difficulty,
    pub attempts: u32,
}

/// An attempt to win somebody back.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attempt {
    pub owner: AccountId,
    pub world: Slug,
    pub companion: Uuid,
    /// The attempt count that the caller saw; if it has changed since, nothing happens.
    pub attempts: u32,
    pub price: u32,
    /// The price that the owner was shown, if known; if it is not `price`, nothing happens.
    pub shown_price: Option<u32>,
    /// True if the companion comes back.
    pub succeeds: bool,
    /// The new difficulty if the attempt fails.
    pub difficulty: Difficulty,
    /// An idempotency key: an attempt with a used key returns the first attempt's result.
    pub key: String,
    /// The sentence that describes what happened.
    pub text: String,
    pub at: DateTime<Utc>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AttemptOutcome {
    /// It was made, now or before under the same key.
    Made(RecoveryRecord),
    /// There is no such runaway of theirs.
    Unknown,
    /// Another attempt came first; reload and try again.
    Stale,
    /// The price is not the one that the owner was shown.
    OtherPrice,
    /// They have only this many coins, which is less than the price.
    TooFewCoins(u64),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecoveryRecord {
    pub companion: Uuid,
    /// It came back.
    pub success: bool,
    /// The new difficulty, if it did not come back.
    pub difficulty: Difficulty,
    pub price: u32,
    /// Coins that are left.
    pub coins: u64,
    /// What happened.
    pub text: String,
}

/// A companion's mood after a conversation.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct MoodPoint {
    pub at: DateTime<Utc>,
    pub companion: Uuid,
    pub mood: Mood,
}

/// People's companions, and what their owners can see of them.
#[async_trait]
#[delegable]
pub trait Companions: Send + Sync {
    /// Gives companions to somebody, creating the household if needed. Returns the whole household.
    ///
    /// # Errors
    /// Terminal if the account does not exist or the total would exceed
    /// [`parlor_model::people::companion::COMPANIONS_MAX`].
    async fn give_companions(
        &self,
        world: &Slug,
        owner: AccountId,
        given: &[NewCompanion],
        now: DateTime<Utc>,
    ) -> PortResult<Household>;

    /// Gives companions only to somebody with fewer than two at home, who therefore have nobody to talk with. For
    /// anybody else, does nothing and returns `None`. Fails as [`Companions::give_companions`] does.
    async fn welcome_companions(
        &self,
        world: &Slug,
        owner: AccountId,
        given: &[NewCompanion],
        now: DateTime<Utc>,
    ) -> PortResult<Option<Household>>;

    /// Somebody's companions; `None` if they have never had any.
    async fn household(&self, world: &Slug, owner: AccountId) -> PortResult<Option<Household>>;

    /// Households in the order of their owners' ids, starting after `after`.
    async fn households_after(
        &self,
        world: &Slug,
        after: Option<AccountId>,
        limit: u32,
    ) -> PortResult<Vec<Household>>;

    /// Records that the owner is here.
    async fn owner_seen(
        &self,
        world: &Slug,
        owner: AccountId,
        now: DateTime<Utc>,
    ) -> PortResult<()>;

    /// Sends a companion to meditate until `until`, or ends its meditation (`None`), and returns the updated
    /// companion. One that is still meditating at `now` is not sent again and keeps its version, so that repeated
    /// requests cannot hold up a run. `None` if it is not theirs.
    async fn meditate(
        &self,
        world: &Slug,
        owner: AccountId,
        companion: Uuid,
        until: Option<DateTime<Utc>>,
        now: DateTime<Utc>,
    ) -> PortResult<Option<Companion>>;

    /// Sets somebody's team to exactly these members, in slot order, and returns the whole household. The companions
    /// keep their versions, so that repeated requests cannot hold up a run. Does nothing and returns `None` if any
    /// member is not theirs.
    async fn choose_team(
        &self,
        world: &Slug,
        owner: AccountId,
        members: &[Uuid],
    ) -> PortResult<Option<Household>>;

    /// Somebody's conversations with all their details, newest first.
    async fn owned_conversations(
        &self,
        world: &Slug,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<ConversationRecord>>;

    /// One conversation; `None` when it is not theirs.
    async fn owned_conversation(
        &self,
        owner: AccountId,
        id: ConversationId,
    ) -> PortResult<Option<ConversationRecord>>;

    /// Marks a conversation as read, once; false when it is not theirs.
    async fn mark_read(
        &self,
        owner: AccountId,
        id: ConversationId,
        now: DateTime<Utc>,
    ) -> PortResult<bool>;

    /// How many conversations somebody has not read, up to [`UNREAD_MAX`].
    async fn unread(&self, world: &Slug, owner: AccountId) -> PortResult<u32>;

    /// Somebody's runaways, the latest first.
    async fn runaways(&self, world: &Slug, owner: AccountId) -> PortResult<Vec<RunawayRecord>>;

    /// Attempts to win a runaway back: deducts the coins, and either brings the companion back or raises the
    /// difficulty, in one transaction and once per key.
    async fn attempt(&self, attempt: &Attempt) -> PortResult<AttemptOutcome>;

    /// The moods after somebody's conversations from `since` on, oldest first.
    async fn mood_points(
        &self,
        world: &Slug,
        owner: AccountId,
        since: DateTime<Utc>,
    ) -> PortResult<Vec<MoodPoint>>;

    /// Somebody's notices, newest first.
    async fn notices(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Notice>>;
}

/// A companion's id: derived, so that the same people have the same companions everywhere.
pub fn companion_id(world: &Slug, owner: AccountId, number: u8) -> Uuid {
    Uuid::new_v5(&owner.0, format!("companion {world} {number}").as_bytes())
}

impl Attempt {
    /// The outcome of the attempt, given the owner's coins and the runaway's number of attempts. Each is `None` if the
    /// store has no such record.
    pub fn outcome(&self, coins: Option<u64>, attempts: Option<u32>) -> AttemptOutcome {
        let (Some(coins), Some(attempts)) = (coins, attempts) else {
            return AttemptOutcome::Unknown;
        };
        if attempts != self.attempts {
            return AttemptOutcome::Stale;
        }
        if self.shown_price.is_some_and(|shown| shown != self.price) {
            return AttemptOutcome::OtherPrice;
        }
        let Some(balance) = coins.checked_sub(self.price.into()) else {
            return AttemptOutcome::TooFewCoins(coins);
        };

        AttemptOutcome::Made(RecoveryRecord {
            companion: self.companion,
            success: self.succeeds,
            difficulty: self.difficulty,
            price: self.price,
            coins: balance,
            text: self.text.clone(),
        })
    }

    /// The key of its payment.
    pub fn payment_key(&self) -> String {
        let id = Uuid::new_v5(&self.owner.0, self.key.as_bytes());
        format!("recover {id}")
    }

    /// The id of the notice that announces its success.
    pub fn notice_id(&self) -> Uuid {
        let name = format!("recovered {}", self.key);
        Uuid::new_v5(&self.companion, name.as_bytes())
    }
}
