//! The companions port: what people own of a world, what their companions say among themselves, who
//! ran away, and the runs that make all of it.
//!
//! # How a run is resumed
//! [`Generation::begin_run`] cuts the households of a world into batches, in the order of their
//! owners' ids. A worker *claims* batches for a while ([`Generation::claim_batches`]), decides what
//! becomes of their households, and *commits* them whole ([`Generation::commit_batches`]), each under
//! the guard that nobody has committed it before. A claim that runs out is given to somebody else; so
//! a batch may be decided twice, but is written once.

mod runs;

pub use self::runs::{
    BatchResult, BulkLine, BulkOutcome, BulkTalk, ClaimedBatch, CompanionChange, Generation,
    GenerationRun, HouseholdResult, NewCompanionRun, NewRunaway, PoolState, RunStatus, RunTotals,
};
use crate::error::PortResult;
use crate::page::{Cursor, Page};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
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
pub struct TalkParticipant {
    /// The companion's id; it may have run away since.
    pub companion: Uuid,
    /// The character that it is a copy of.
    pub character: Slug,
    /// Its name.
    pub name: String,
    /// What it thinks of the topic, -1.0 to 1.0.
    pub opinion: f64,
    /// Its mood before.
    pub before: Mood,
    /// Its mood after.
    pub after: Mood,
}

/// What is known of a conversation among companions besides its lines.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TalkDetails {
    /// Where the topic comes from: `topic`, `absence` or `rare_event`.
    pub about: String,
    /// They fell out.
    pub conflict: bool,
    /// Coins that the owner found.
    pub coins: u32,
}

impl Default for TalkDetails {
    /// A talk about a topic, in which nothing else happened.
    fn default() -> Self {
        Self {
            about: "topic".to_owned(),
            conflict: false,
            coins: 0,
        }
    }
}

/// A sentence for somebody.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Notice {
    /// Its id, derived from what caused it.
    pub id: Uuid,
    /// What sort: `runaway`, `recovered`, `rare_event`.
    pub kind: String,
    /// The sentence.
    pub text: String,
    /// The companion that it is about.
    pub companion: Option<Uuid>,
    /// Coins that came with it.
    pub coins: u32,
    /// When.
    pub created_at: DateTime<Utc>,
    /// When it was read.
    pub read_at: Option<DateTime<Utc>>,
}

/// A conversation among companions, as its owner sees it.
#[derive(Debug, Clone, PartialEq)]
pub struct TalkRecord {
    /// The conversation.
    pub conversation: Conversation,
    /// The rest.
    pub details: TalkDetails,
    /// When the owner read it.
    pub read_at: Option<DateTime<Utc>>,
    /// Who took part.
    pub participants: Vec<TalkParticipant>,
    /// What was said.
    pub messages: Vec<Message>,
}

/// A companion that ran away.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RunawayRecord {
    /// Its id.
    pub id: Uuid,
    /// The character that it is a copy of.
    pub character: Slug,
    /// Its name.
    pub name: String,
    /// When it ran away.
    pub ran_at: DateTime<Utc>,
    /// How hard it is to win it back.
    pub difficulty: Difficulty,
    /// Attempts so far.
    pub attempts: u32,
}

/// An attempt to win somebody back.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attempt {
    /// Whose.
    pub owner: AccountId,
    /// The world.
    pub world: Slug,
    /// Which.
    pub companion: Uuid,
    /// The attempts that were seen: where there are others by now, nothing happens.
    pub attempts: u32,
    /// What it costs.
    pub price: u32,
    /// It comes back.
    pub succeeds: bool,
    /// How hard it is from then on where it fails.
    pub difficulty: Difficulty,
    /// For repeated requests: an attempt with a key that was used answers as the first one did.
    pub key: String,
    /// The sentence that tells what happened.
    pub text: String,
    /// When.
    pub at: DateTime<Utc>,
}

/// What became of an attempt.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AttemptOutcome {
    /// It was made, now or before under the same key.
    Made(AttemptMade),
    /// There is no such runaway of theirs.
    Unknown,
    /// Somebody was faster: look again.
    Stale,
    /// They have fewer coins than it costs: this many.
    TooPoor(u64),
}

/// An attempt that was made.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttemptMade {
    /// Which companion.
    pub companion: Uuid,
    /// It came back.
    pub success: bool,
    /// How hard it is now, where it did not.
    pub difficulty: Difficulty,
    /// What it cost.
    pub price: u32,
    /// Coins that are left.
    pub coins: u64,
    /// What happened.
    pub text: String,
}

/// Moods of one day.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct MoodPoint {
    /// A conversation's time.
    pub at: DateTime<Utc>,
    /// The companion.
    pub companion: Uuid,
    /// Its mood after it.
    pub mood: Mood,
}

/// What people have and see.
#[async_trait]
pub trait Companions: Send + Sync {
    /// Gives companions to somebody; the household is made where there is none. Gives them all.
    ///
    /// # Errors
    /// Retryable when the store is away; terminal when the account is not there or they would be more
    /// than [`parlor_model::companion::COMPANIONS_MAX`].
    async fn give_companions(
        &self,
        world: &Slug,
        owner: AccountId,
        given: &[NewCompanion],
        now: DateTime<Utc>,
    ) -> PortResult<Household>;

    /// The same for somebody of whose companions fewer than two are at home, so that they have nobody to talk with;
    /// `None`, and nothing happens, for anybody else.
    ///
    /// # Errors
    /// As [`Companions::give_companions`].
    async fn welcome_companions(
        &self,
        world: &Slug,
        owner: AccountId,
        given: &[NewCompanion],
        now: DateTime<Utc>,
    ) -> PortResult<Option<Household>>;

    /// Makes many accounts that nobody can sign in to, each with companions, for trials: those with
    /// the given ids that are not there yet.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn seed_households(
        &self,
        world: &Slug,
        people: &[(AccountId, Vec<NewCompanion>)],
        now: DateTime<Utc>,
    ) -> PortResult<()>;

    /// Somebody's companions; `None` where they have none and never had.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn household(&self, world: &Slug, owner: AccountId) -> PortResult<Option<Household>>;

    /// People with companions in the order of their ids, after one of them.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn households_after(
        &self,
        world: &Slug,
        after: Option<AccountId>,
        limit: u32,
    ) -> PortResult<Vec<Household>>;

    /// Notes that somebody is here.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn owner_seen(
        &self,
        world: &Slug,
        owner: AccountId,
        now: DateTime<Utc>,
    ) -> PortResult<()>;

    /// Sends a companion to meditate until then, or lets it end (`None`); gives it as it is then.
    /// One that is still meditating at `now` is not sent again and keeps its version, so that nobody can
    /// hold up a run by asking over and over. `None` when it is not theirs.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn meditate(
        &self,
        world: &Slug,
        owner: AccountId,
        companion: Uuid,
        until: Option<DateTime<Utc>>,
        now: DateTime<Utc>,
    ) -> PortResult<Option<Companion>>;

    /// Gives somebody's team these members, the first place to the first, and leaves everybody else out; gives them
    /// all. The companions keep their versions: nobody can hold up a run by choosing over and over. `None`, and
    /// nothing happens, when one of them is not theirs.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn choose_team(
        &self,
        world: &Slug,
        owner: AccountId,
        members: &[Uuid],
    ) -> PortResult<Option<Household>>;

    /// Somebody's conversations with all that belongs to them, newest first.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn talks(
        &self,
        world: &Slug,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<TalkRecord>>;

    /// One conversation; `None` when it is not theirs.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn talk(&self, owner: AccountId, id: ConversationId) -> PortResult<Option<TalkRecord>>;

    /// Marks a conversation as read, once; false when it is not theirs.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn mark_read(
        &self,
        owner: AccountId,
        id: ConversationId,
        now: DateTime<Utc>,
    ) -> PortResult<bool>;

    /// How many conversations somebody has not read, up to [`UNREAD_MAX`].
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn unread(&self, world: &Slug, owner: AccountId) -> PortResult<u32>;

    /// Somebody's runaways, the latest first.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn runaways(&self, world: &Slug, owner: AccountId) -> PortResult<Vec<RunawayRecord>>;

    /// Makes an attempt to win somebody back: takes the coins, and brings the companion back or makes
    /// it harder, in one transaction, once for each key.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn attempt(&self, attempt: &Attempt) -> PortResult<AttemptOutcome>;

    /// Moods after somebody's conversations since then, oldest first.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn mood_points(
        &self,
        world: &Slug,
        owner: AccountId,
        since: DateTime<Utc>,
    ) -> PortResult<Vec<MoodPoint>>;

    /// Sentences for somebody, newest first.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn notices(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Notice>>;
}

/// A companion's id: derived, so that the same people have the same companions everywhere.
#[must_use]
pub fn companion_id(world: &Slug, owner: AccountId, number: u8) -> Uuid {
    Uuid::new_v5(&owner.0, format!("companion {world} {number}").as_bytes())
}

impl Attempt {
    /// What is kept of it once it is paid for, which leaves these coins.
    #[must_use]
    pub fn made(&self, coins: u64) -> AttemptMade {
        AttemptMade {
            companion: self.companion,
            success: self.succeeds,
            difficulty: self.difficulty,
            price: self.price,
            coins,
            text: self.text.clone(),
        }
    }

    /// The key of its payment.
    #[must_use]
    pub fn payment_key(&self) -> String {
        let id = Uuid::new_v5(&self.owner.0, self.key.as_bytes());
        format!("recover {id}")
    }

    /// The id of the notice that tells of its success.
    #[must_use]
    pub fn notice_id(&self) -> Uuid {
        Uuid::new_v5(
            &self.companion,
            format!("recovered {}", self.key).as_bytes(),
        )
    }
}
