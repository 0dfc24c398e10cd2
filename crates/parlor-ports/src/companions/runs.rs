//! Runs in which the companions of all people talk, batch by batch.

use super::{ConversationDetails, ConversationParticipant, Notice};
use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::conversations::topic::Topic;
use parlor_model::{
    AccountId, Activity, ConversationId, Difficulty, Household, Mood, NewCompanion,
    PastConversation, Slug, Tie,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RunStatus {
    /// Some batches are not done yet.
    Running,
    /// All batches are done.
    Done,
}

impl std::str::FromStr for RunStatus {
    type Err = String;
    fn from_str(name: &str) -> Result<Self, Self::Err> {
        match name {
            "running" => Ok(Self::Running),
            "done" => Ok(Self::Done),
            other => Err(format!("'{other}' is not a run status")),
        }
    }
}

#[derive(Debug, Clone, PartialEq)]
pub struct NewCompanionRun {
    pub world: Slug,
    pub seed: u64,
    /// When it begins, which is also the time of everything said in it.
    pub at: DateTime<Utc>,
    /// The scheduled time that it is for; a world has one run for each. `None`: started manually.
    pub due_at: Option<DateTime<Utc>>,
    /// Share of the people that it reaches, 0 to 100.
    pub percent: f64,
    /// At most this many people, in the order of their ids; `None`: all.
    pub accounts_max: Option<u64>,
    /// People in a batch.
    pub batch_size: u32,
    /// Only for this person; `None`: for everybody.
    pub only_account: Option<AccountId>,
    /// If the world has an unfinished run with as many people, return that one instead of beginning another.
    pub unless_running: bool,
}

impl NewCompanionRun {
    /// An unscheduled run for everybody in a world, with `batch` people at a time.
    pub fn of(world: &Slug, batch: u32, seed: u64, at: DateTime<Utc>) -> Self {
        Self {
            world: world.clone(),
            seed,
            at,
            due_at: None,
            percent: 100.0,
            accounts_max: None,
            batch_size: batch,
            only_account: None,
            unless_running: false,
        }
    }

    /// Its id as run number `ordinal` of its world. The same seed gives the same id, and so the same dice.
    pub fn id(&self, ordinal: u64) -> Uuid {
        let name = format!("parlor generation {} {ordinal} {}", self.world, self.seed);
        Uuid::new_v5(&Uuid::NAMESPACE_OID, name.as_bytes())
    }
}

/// The totals of a run, or of part of one.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunTotals {
    /// People processed.
    pub accounts: u64,
    pub conversations: u64,
    pub messages: u64,
    /// Conversations by the number of participants.
    pub participants: BTreeMap<u32, u64>,
    /// People without a conversation, by the reason.
    pub skipped: BTreeMap<String, u64>,
    pub runaways: u64,
    /// Batches that had to be tried again.
    pub errors: u64,
}

impl RunTotals {
    pub fn add(&mut self, other: &Self) {
        self.accounts += other.accounts;
        self.conversations += other.conversations;
        self.messages += other.messages;
        self.runaways += other.runaways;
        self.errors += other.errors;
        for (size, count) in &other.participants {
            *self.participants.entry(*size).or_default() += count;
        }
        for (reason, count) in &other.skipped {
            *self.skipped.entry(reason.clone()).or_default() += count;
        }
    }
}

#[derive(Debug, Clone, PartialEq)]
pub struct GenerationRun {
    pub id: Uuid,
    pub world: Slug,
    /// Counts the runs of the world, from 1.
    pub ordinal: u64,
    pub seed: u64,
    pub at: DateTime<Utc>,
    /// The scheduled time that it is for.
    pub due_at: Option<DateTime<Utc>>,
    pub ended_at: Option<DateTime<Utc>>,
    /// Share of the people that it reaches.
    pub percent: f64,
    pub status: RunStatus,
    /// People in its batches.
    pub planned: u64,
    pub totals: RunTotals,
}

#[derive(Debug, Clone, PartialEq)]
pub struct ClaimedBatch {
    /// Its index in the run.
    pub number: u32,
    /// The people in it, in the order of their ids.
    pub households: Vec<Household>,
}

/// A line of a conversation that is written whole.
#[derive(Debug, Clone, PartialEq)]
pub struct BulkLine {
    /// The speaker's index among the participants.
    pub speaker: usize,
    /// The addressee's index among the participants.
    pub to: usize,
    pub text: String,
    /// -1.0 to 1.0.
    pub sentiment: f64,
}

/// A conversation that is written whole: closed, with all its lines.
#[derive(Debug, Clone, PartialEq)]
pub struct BulkConversation {
    pub id: ConversationId,
    pub topic: String,
    pub details: ConversationDetails,
    /// The participants, starting with the one who opens.
    pub participants: Vec<ConversationParticipant>,
    /// The lines. A line's id is derived from the conversation's id and its order, and its time is the start plus
    /// its order in milliseconds.
    pub lines: Vec<BulkLine>,
}

/// The new state of a companion.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CompanionChange {
    pub id: Uuid,
    /// Distinguishes it from the owner's other companions.
    pub number: u8,
    /// The version that was read; if it has changed since, nothing of the batch is written.
    pub version: i64,
    /// Its mood in that version, by which a store may find it.
    pub mood_before: Mood,
    pub mood: Mood,
    /// The number of strikes that it has.
    pub unhappy_count: u32,
    pub activity: Activity,
    /// When the activity ends.
    pub busy_until: Option<DateTime<Utc>>,
}

/// A companion that runs away.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewRunaway {
    pub id: Uuid,
    /// Distinguishes it from the owner's other companions.
    pub number: u8,
    /// The version that was read.
    pub version: i64,
    pub difficulty: Difficulty,
}

/// The result of a run for one person.
#[derive(Debug, Clone, PartialEq)]
pub struct HouseholdResult {
    pub owner: AccountId,
    pub conversation: Option<BulkConversation>,
    pub changes: Vec<CompanionChange>,
    pub runaways: Vec<NewRunaway>,
    /// Their relationships, if changed.
    pub ties: Option<Vec<Tie>>,
    /// What they talked about lately, if changed.
    pub past_conversations: Option<Vec<PastConversation>>,
    pub notices: Vec<Notice>,
}

/// A decided batch.
#[derive(Debug, Clone, PartialEq)]
pub struct BatchResult {
    /// Its index in the run.
    pub number: u32,
    pub households: Vec<HouseholdResult>,
    pub totals: RunTotals,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BulkOutcome {
    /// These batches were written now; the others had been written before.
    Applied(Vec<u32>),
    /// A companion changed in the meantime, or an account is gone: nothing is written, and the claims are released.
    Stale,
}

/// Stores the runs in which companions talk, their batches and their results.
#[async_trait]
#[delegable]
pub trait CompanionRunStore: Send + Sync {
    /// Creates trial accounts that nobody can sign in to, each with companions. Ids that already exist are skipped.
    async fn seed_households(
        &self,
        world: &Slug,
        people: &[(AccountId, Vec<NewCompanion>)],
        now: DateTime<Utc>,
    ) -> PortResult<()>;

    /// Begins a run and splits the households into batches. If the world already has a run for `due_at`, returns
    /// that one; likewise an unfinished run, if `unless_running` is set.
    async fn begin_run(&self, run: &NewCompanionRun) -> PortResult<GenerationRun>;

    /// The people who got a companion at `since` or later, and whose companions have talked since then too.
    async fn newcomers_who_talked(
        &self,
        world: &Slug,
        since: DateTime<Utc>,
    ) -> PortResult<Vec<AccountId>>;

    /// The latest runs of a world, newest first.
    async fn runs(&self, world: &Slug, limit: u32) -> PortResult<Vec<GenerationRun>>;

    /// The oldest run of a world that is not done.
    async fn unfinished_run(&self, world: &Slug) -> PortResult<Option<GenerationRun>>;

    /// Claims up to `limit` batches for the caller until `until`: unfinished ones that are unclaimed or whose claim
    /// ended before `now`. Empty if none is available right now.
    async fn claim_batches(
        &self,
        run: &GenerationRun,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<ClaimedBatch>>;

    /// Writes batches in one transaction: conversations with lines and participants, moods, bonds, runaways, notices
    /// and coins. Batches that were already written are skipped. The lines are not added to the log of changes.
    ///
    /// # Errors
    /// Retryable if the store is unavailable; either everything or nothing was written.
    async fn commit_batches(
        &self,
        run: &GenerationRun,
        batches: Vec<BatchResult>,
    ) -> PortResult<BulkOutcome>;

    /// Marks a run as done if no batch is left, and returns its current state.
    async fn finish_run(&self, run: Uuid, now: DateTime<Utc>) -> PortResult<Option<GenerationRun>>;

    /// Takes or renews a lease; returns true if `holder` now has it until `until`.
    async fn take_lease(
        &self,
        name: &str,
        holder: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<bool>;
}

/// The pool of a world's topics.
#[async_trait]
#[delegable]
pub trait TopicStore: Send + Sync {
    /// The topics of a world's pool that have not expired.
    async fn pooled_topics(&self, world: &Slug, now: DateTime<Utc>) -> PortResult<Vec<Topic>>;

    /// When the pool was last refreshed, and what was wrong with the latest attempt.
    async fn pool_state(&self, world: &Slug) -> PortResult<PoolState>;

    /// Adds topics to the pool until `expires_at`; a topic that is already there is extended.
    async fn refresh_pool(
        &self,
        world: &Slug,
        topics: &[Topic],
        now: DateTime<Utc>,
        expires_at: DateTime<Utc>,
    ) -> PortResult<()>;

    /// Publishes the topics of a world's file, replacing the previous ones, for people who query the store with
    /// their own tools. Does nothing if the store can't (SQLite has no view of them).
    async fn publish_topics(
        &self,
        world: &Slug,
        topics: &[Topic],
        now: DateTime<Utc>,
    ) -> PortResult<()>;

    /// Records that the pool could not be refreshed; the pool is unchanged.
    async fn pool_failed(&self, world: &Slug, reason: &str, now: DateTime<Utc>) -> PortResult<()>;
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PoolState {
    pub asked_at: Option<DateTime<Utc>>,
    pub refreshed_at: Option<DateTime<Utc>>,
    /// Why the latest attempt failed.
    pub error: Option<String>,
}
