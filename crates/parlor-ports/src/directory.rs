//! The directory: which bots exist.
//!
//! Bots come and go while a world runs, in any number of processes. Each is kept alive by a *host* (the process that
//! acts for it, or an external program's connection). A host holds any number of bots, and its lease, which it
//! renews as long as it lives, covers them all. A bot whose host's lease has expired is no longer in the directory,
//! whether or not it has been swept yet. A world's directory has a *version* that grows with every change of
//! membership, so that a process that keeps a cast in memory rereads it only after a change.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use foldhash::HashMap;
use parlor_macros::delegable;
use parlor_model::{ConversationId, EventId, Name, Slug};
use uuid::Uuid;

/// Maximum number of bots listed in one call.
pub const BOTS_AT_ONCE_MAX: u32 = 10_000;

/// A host of bots, and the time until which it is presumed alive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Lease {
    pub host: Uuid,
    pub now: DateTime<Utc>,
    /// Its bots are gone after this, unless it is renewed.
    pub until: DateTime<Utc>,
    /// It may take over the names of hosts whose lease ended before this.
    pub expired_before: DateTime<Utc>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewBot {
    /// Its name, by which it is also known on the bus.
    pub name: Slug,
    /// A dialect of its world; `None`: the world's default for bots.
    pub dialect: Option<String>,
    /// SHA-256 of the key with which an external program speaks for it; `None`: its host speaks for it.
    pub key_digest: Option<Vec<u8>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BotRecord {
    pub name: Slug,
    pub host: Uuid,
    pub since: DateTime<Utc>,
    /// When its host was last heard from.
    pub last_seen: DateTime<Utc>,
    /// Its dialect; `None`: the world's default for bots.
    pub dialect: Option<String>,
    /// See [`NewBot::key_digest`].
    pub key_digest: Option<Vec<u8>>,
}

impl BotRecord {
    /// True if an external program speaks for it.
    pub fn is_foreign(&self) -> bool {
        self.key_digest.is_some()
    }
}

/// Where bots register. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait Directory: Send + Sync {
    /// Registers bots under this host and renews its lease. Returns for each, in order, whether it is now
    /// registered: a name held by a living bot is refused, while one whose lease has ended is reassigned.
    /// Registering a host's own bot again succeeds.
    async fn register_bots(
        &self,
        world: &Slug,
        lease: Lease,
        bots: &[NewBot],
    ) -> PortResult<Vec<bool>>;

    /// Renews a host's lease for all its bots. Returns false if the host holds no bots (any more).
    async fn renew_lease(&self, lease: Lease) -> PortResult<bool>;

    /// Removes these bots of this host, skipping those it does not hold. Returns how many were removed.
    async fn remove_bots(&self, world: &Slug, host: Uuid, names: &[Slug]) -> PortResult<u64>;

    /// Removes every bot whose host's lease has ended, and returns them with their worlds. Under concurrent calls,
    /// each bot is returned to only one caller.
    async fn sweep_directory(&self, now: DateTime<Utc>) -> PortResult<Vec<(Slug, BotRecord)>>;

    /// The versions of all directories that have ever had a bot. One cheap query.
    async fn directory_versions(&self) -> PortResult<Vec<(Slug, u64)>>;

    /// Up to `limit` living bots of a world, by name, starting after `after`. A bot is living unless its host's lease
    /// ended before `expired_before`.
    async fn bots(
        &self,
        world: &Slug,
        expired_before: DateTime<Utc>,
        after: Option<&Slug>,
        limit: u32,
    ) -> PortResult<Vec<BotRecord>>;

    /// The bot with this name, unless its lease ended before `expired_before`.
    async fn bot(
        &self,
        world: &Slug,
        name: &Slug,
        expired_before: DateTime<Utc>,
    ) -> PortResult<Option<BotRecord>>;

    /// How many bots a world has, without those whose lease ended before `expired_before`.
    async fn bots_count(&self, world: &Slug, expired_before: DateTime<Utc>) -> PortResult<u64>;

    /// Records that this host, and no longer any other, is processing these messages.
    async fn record_in_flight(
        &self,
        world: &Slug,
        host: Uuid,
        events: &[EventId],
    ) -> PortResult<()>;

    /// Records that these messages are done and no host is processing them.
    async fn clear_in_flight(&self, events: &[EventId]) -> PortResult<()>;

    /// Counts, by world, the messages that were being processed by hosts whose lease has ended. Each is counted once
    /// across all callers.
    async fn count_lost(&self, now: DateTime<Utc>) -> PortResult<Vec<(Slug, u64)>>;

    /// How many messages of these worlds were ever lost.
    async fn lost(&self, worlds: &[Slug]) -> PortResult<u64>;
}

/// What a world's conversations say about its bots.
#[async_trait]
#[delegable]
pub trait BotActivity: Send + Sync {
    /// How many active conversations each character of a world is in, by display name; characters in none are
    /// omitted.
    async fn busy(&self, world: &Slug) -> PortResult<HashMap<Name, u32>>;

    /// Up to `limit` active conversations of a world in which nothing has been said since `before`, oldest first.
    /// One that was opened after `before` is not silent.
    async fn silent(
        &self,
        world: &Slug,
        before: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<ConversationId>>;
}
