//! Runs in which the companions of all people talk, batch by batch.

use super::{Notice, TalkDetails, TalkParticipant};
use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::world::Topic;
use parlor_model::{
    AccountId, Activity, ConversationId, Difficulty, Household, Mood, PastTalk, Slug, Tie,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// How far a run is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RunStatus {
    /// Batches are left.
    Running,
    /// All of it is done.
    Done,
}

impl RunStatus {
    /// Its name in data.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Done => "done",
        }
    }
}

impl std::str::FromStr for RunStatus {
    type Err = String;
    fn from_str(name: &str) -> Result<Self, Self::Err> {
        match name {
            "running" => Ok(Self::Running),
            "done" => Ok(Self::Done),
            other => Err(format!("'{other}' is no status of a run")),
        }
    }
}

/// A run to begin.
#[derive(Debug, Clone, PartialEq)]
pub struct NewCompanionRun {
    /// The world.
    pub world: Slug,
    /// The dice.
    pub seed: u64,
    /// When it begins; the time of all that is said in it.
    pub at: DateTime<Utc>,
    /// The time of the schedule that it is for; a world has one run for each. `None`: by hand.
    pub due_at: Option<DateTime<Utc>>,
    /// Share of the people that it reaches, 0 to 100.
    pub percent: f64,
    /// At most this many people, in the order of their ids; `None`: all.
    pub accounts_max: Option<u64>,
    /// People in a batch.
    pub batch: u32,
    /// For this person alone; `None`: for everybody.
    pub only: Option<AccountId>,
    /// Where a run of the world that has as many people in it is not done yet, that one is given and none is begun.
    pub unless_running: bool,
}

impl NewCompanionRun {
    /// Its id as the so-manieth run of its world: the same seed gives the same, and so the same dice.
    #[must_use]
    pub fn id(&self, ordinal: u64) -> Uuid {
        let name = format!("parlor generation {} {ordinal} {}", self.world, self.seed);
        Uuid::new_v5(&Uuid::NAMESPACE_OID, name.as_bytes())
    }
}

/// What a run, or a part of it, has brought about.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunTotals {
    /// People looked at.
    pub accounts: u64,
    /// Conversations.
    pub conversations: u64,
    /// Messages.
    pub messages: u64,
    /// Conversations by the number of participants.
    pub participants: BTreeMap<u32, u64>,
    /// People without a conversation, by the reason.
    pub skipped: BTreeMap<String, u64>,
    /// Companions that ran away.
    pub runaways: u64,
    /// Batches that had to be tried again.
    pub errors: u64,
}

impl RunTotals {
    /// Adds another part.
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

/// A run.
#[derive(Debug, Clone, PartialEq)]
pub struct GenerationRun {
    /// Its id.
    pub id: Uuid,
    /// The world.
    pub world: Slug,
    /// Counts the runs of the world, from 1.
    pub ordinal: u64,
    /// The dice.
    pub seed: u64,
    /// When it began.
    pub at: DateTime<Utc>,
    /// The time of the schedule that it is for.
    pub due_at: Option<DateTime<Utc>>,
    /// When it was done.
    pub ended_at: Option<DateTime<Utc>>,
    /// Share of the people that it reaches.
    pub percent: f64,
    /// How far it is.
    pub status: RunStatus,
    /// People in its batches.
    pub planned: u64,
    /// What it has brought about so far.
    pub tally: RunTotals,
}

/// A batch, claimed.
#[derive(Debug, Clone, PartialEq)]
pub struct ClaimedBatch {
    /// Its place in the run.
    pub number: u32,
    /// The people in it, in the order of their ids.
    pub households: Vec<Household>,
}

/// A line of a conversation that is written whole.
#[derive(Debug, Clone, PartialEq)]
pub struct BulkLine {
    /// Who says it: place among the participants.
    pub speaker: usize,
    /// To whom: place among the participants.
    pub to: usize,
    /// The words.
    pub text: String,
    /// -1.0 to 1.0.
    pub sentiment: f64,
}

/// A conversation that is written whole: closed, with all its lines.
#[derive(Debug, Clone, PartialEq)]
pub struct BulkTalk {
    /// Its id.
    pub id: ConversationId,
    /// What it is about.
    pub topic: String,
    /// The rest.
    pub details: TalkDetails,
    /// Who takes part, the one who opens first.
    pub participants: Vec<TalkParticipant>,
    /// What is said. A line's id is derived from the conversation's and its order; it is said this many
    /// milliseconds after the beginning.
    pub lines: Vec<BulkLine>,
}

/// A companion as it becomes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CompanionChange {
    /// Its id.
    pub id: Uuid,
    /// Tells it from the owner's others.
    pub number: u8,
    /// The version that was seen: where it is another one by now, nothing of the batch is written.
    pub version: i64,
    /// Its mood.
    pub mood: Mood,
    /// Its strikes.
    pub unhappy_count: u32,
    /// What it does.
    pub activity: Activity,
    /// Until when.
    pub busy_until: Option<DateTime<Utc>>,
}

/// A companion that runs away.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewRunaway {
    /// Its id.
    pub id: Uuid,
    /// Tells it from the owner's others.
    pub number: u8,
    /// The version that was seen.
    pub version: i64,
    /// How hard it is to win it back.
    pub difficulty: Difficulty,
}

/// What a run brings about for one person.
#[derive(Debug, Clone, PartialEq)]
pub struct HouseholdResult {
    /// Whose.
    pub owner: AccountId,
    /// The conversation, if there is one.
    pub talk: Option<BulkTalk>,
    /// Companions that change.
    pub changes: Vec<CompanionChange>,
    /// Companions that run away.
    pub runaways: Vec<NewRunaway>,
    /// How they stand to each other, where that has changed.
    pub ties: Option<Vec<Tie>>,
    /// What they talked about lately, where that has changed.
    pub talks: Option<Vec<PastTalk>>,
    /// Sentences.
    pub notices: Vec<Notice>,
}

/// A batch, decided.
#[derive(Debug, Clone, PartialEq)]
pub struct BatchResult {
    /// Its place in the run.
    pub number: u32,
    /// The people in it.
    pub households: Vec<HouseholdResult>,
    /// What it comes to.
    pub tally: RunTotals,
}

/// What became of a commit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BulkOutcome {
    /// These batches are written now; the others had been before.
    Applied(Vec<u32>),
    /// A companion had changed meanwhile, or an account is gone: nothing is written, and the claims are
    /// given up.
    Stale,
}

/// The runs.
#[async_trait]
pub trait Generation: Send + Sync {
    /// Begins a run and cuts the households into batches. Where the world has a run for `due_at`
    /// already, gives that; likewise one that is not done, where the new one asks for that.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn begin_run(&self, run: &NewCompanionRun) -> PortResult<GenerationRun>;

    /// The latest runs of a world, newest first.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn runs(&self, world: &Slug, limit: u32) -> PortResult<Vec<GenerationRun>>;

    /// The oldest run of a world that is not done.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn unfinished_run(&self, world: &Slug) -> PortResult<Option<GenerationRun>>;

    /// Claims up to `limit` batches until `until`, for whoever calls: such as are not done and whose
    /// claim, if there is one, ended before `now`. Empty when there are none for now.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn claim_batches(
        &self,
        run: &GenerationRun,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<ClaimedBatch>>;

    /// Writes batches in one transaction: conversations with lines and participants, moods, bonds,
    /// runaways, notices and coins. Those that were written before are left out. The lines are not in
    /// the log of changes.
    ///
    /// # Errors
    /// Retryable when the store is away; then nothing or everything was written.
    async fn commit_batches(
        &self,
        run: &GenerationRun,
        batches: Vec<BatchResult>,
    ) -> PortResult<BulkOutcome>;

    /// Marks a run as done where no batch is left, and gives it as it is.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn finish_run(&self, run: Uuid, now: DateTime<Utc>) -> PortResult<Option<GenerationRun>>;

    /// The topics of a world's pool that have not expired.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn pooled_topics(&self, world: &Slug, now: DateTime<Utc>) -> PortResult<Vec<Topic>>;

    /// When the pool was last refreshed, and what was wrong with the latest attempt.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn pool_state(&self, world: &Slug) -> PortResult<PoolState>;

    /// Adds topics to the pool, until `expires_at`; one that is there already stays longer.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn refresh_pool(
        &self,
        world: &Slug,
        topics: &[Topic],
        now: DateTime<Utc>,
        expires_at: DateTime<Utc>,
    ) -> PortResult<()>;

    /// Shows the topics of a world's file, and none that were there before, to those who look into the store with
    /// tools of their own. Where that can't be done (SQLite has no view of them), nothing happens.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn publish_topics(
        &self,
        _world: &Slug,
        _topics: &[Topic],
        _now: DateTime<Utc>,
    ) -> PortResult<()> {
        Ok(())
    }

    /// Notes that the pool could not be refreshed; it stays as it is.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn pool_failed(&self, world: &Slug, reason: &str, now: DateTime<Utc>) -> PortResult<()>;

    /// Takes or renews a lease: true when `holder` has it until `until`.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn take_lease(
        &self,
        name: &str,
        holder: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<bool>;
}

/// How a pool of topics is.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PoolState {
    /// When it was last asked for.
    pub asked_at: Option<DateTime<Utc>>,
    /// When it was last refreshed.
    pub refreshed_at: Option<DateTime<Utc>>,
    /// Why the latest attempt failed.
    pub error: Option<String>,
}
