//! The cache port: data that many processes read often and may lose at any time.
//!
//! It holds three things: the latest lines of sessions, which processes hold a session's connections, and counters.
//! None of it is authoritative. After a failure or a miss, the caller asks the store or does without, so an
//! unavailable cache makes a server slower but never wrong. Every error is therefore retryable and arrives within
//! [`CALL_TIME_MAX`], and nobody waits for a cache to come back.

use crate::error::PortResult;
use crate::server::ServerReport;
use async_trait::async_trait;
use parlor_model::{ConversationId, SessionLine};
use std::collections::BTreeMap;
use std::time::Duration;
use uuid::Uuid;

/// No call takes longer than this, whatever is wrong with the server.
pub const CALL_TIME_MAX: Duration = Duration::from_millis(500);
/// How many of a session's newest lines are kept.
pub const LINES_MAX: u32 = 256;
/// How long the lines of a session are kept after the latest was added.
pub const LINES_TTL: Duration = Duration::from_secs(60 * 60);

/// What a cache can do, asked once at start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CacheCapabilities {
    /// A display name: `memory`, `redis`.
    pub name: &'static str,
    /// Several processes see the same data.
    pub is_shared: bool,
}

/// A process that holds connections of a session.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct SessionHolder {
    /// Distinguishes processes, even two that had the same address in succession.
    pub instance: Uuid,
    /// Where the process receives updates, as `host:port`.
    pub address: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CounterValue {
    /// The count in this window, including this call.
    pub count: u64,
    /// The time until the window ends and the count resets.
    pub ends_in: Duration,
}

/// Holds data that may be lost at any time. Cheap to call.
#[async_trait]
pub trait Cache: Send + Sync {
    fn capabilities(&self) -> CacheCapabilities;

    /// Adds lines of sessions, in any order. A line replaces an existing one with the same order. Only the newest
    /// [`LINES_MAX`] of a session stay; all are kept for [`LINES_TTL`] from now.
    async fn add_lines(&self, lines: &BTreeMap<ConversationId, Vec<SessionLine>>)
    -> PortResult<()>;

    /// The `count` lines that end with the line `through`, oldest first; fewer only at the start of the session.
    /// `None` if any is missing, in which case the caller should ask the store.
    async fn lines(
        &self,
        session: ConversationId,
        through: u32,
        count: u32,
    ) -> PortResult<Option<Vec<SessionLine>>>;

    /// Forgets the lines and holders of these sessions.
    ///
    /// # Errors
    /// Retryable if the cache is unavailable; lines may then stay for [`LINES_TTL`].
    async fn forget(&self, sessions: &[ConversationId]) -> PortResult<()>;

    /// Records that `holder` holds connections of these sessions, for `lease` from now unless renewed. A session may
    /// have several holders.
    async fn hold(
        &self,
        holder: &SessionHolder,
        sessions: &[ConversationId],
        lease: Duration,
    ) -> PortResult<()>;

    /// Records that `holder` no longer holds connections of this session. Returns how many others do.
    ///
    /// # Errors
    /// Retryable if the cache is unavailable; the holder then stays listed until its lease ends.
    async fn release(&self, holder: &SessionHolder, session: ConversationId) -> PortResult<u32>;

    /// The holders of each of these sessions, in order; each list is sorted by instance.
    async fn holders(&self, sessions: &[ConversationId]) -> PortResult<Vec<Vec<SessionHolder>>>;

    /// Adds `by` to the counter `key`. Its window starts with the first count and lasts `window`.
    async fn count(&self, key: &str, by: u64, window: Duration) -> PortResult<CounterValue>;

    /// Checks reachability with a cheap round trip.
    async fn ping(&self) -> PortResult<()>;

    /// A report on the server behind it.
    async fn server_report(&self) -> PortResult<ServerReport> {
        Ok(ServerReport::default())
    }
}
