//! Inspection for operators: one message with everything known about its processing, and overall counts.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_macros::delegable;
use parlor_model::{ConversationId, LatencyBreakdown, Message, MessageId, Name, Slug};

/// A lookup without a conversation searches at least this many of the newest messages of all worlds. Stores keep no
/// index of message ids, because it would cost more per line than everything else.
pub const NEWEST_SEARCHED: u32 = 10_000;
/// Counting conversations stops at this number.
pub const COUNTED_MAX: u32 = 100_000;

/// A message and how it was processed.
#[derive(Debug, Clone, PartialEq)]
pub struct InspectionResult {
    pub message: Message,
    /// Everybody who said, heard or overheard it (display names).
    pub audience: Vec<Name>,
    /// How long each leg took; `None` where it was not measured.
    pub latency: Option<LatencyBreakdown>,
    /// The line that came next in the conversation, which answers this one.
    pub next: Option<AnswerTiming>,
}

/// When a line was said, and its latency.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AnswerTiming {
    pub created_at: DateTime<Utc>,
    /// Its latency; `None` where it was not measured.
    pub latency: Option<LatencyBreakdown>,
}

impl AnswerTiming {
    /// When a role received the event that this line answers.
    pub fn received_at(&self) -> Option<DateTime<Utc>> {
        let processing_time = TimeDelta::from_std(self.latency?.processing_time()).ok()?;
        self.created_at.checked_sub_signed(processing_time)
    }
}

/// Conversation counts, each capped at [`COUNTED_MAX`]. Feeds are not counted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct StoreCounts {
    pub active: u32,
    pub conversations: u32,
}

/// Inspection queries for operators. None waits for a writer, and all are bounded.
#[async_trait]
#[delegable]
pub trait Inspection: Send + Sync {
    /// Finds a message and its timings, in the conversation `within` or else among the newest messages
    /// ([`NEWEST_SEARCHED`]). `None` if it is not found.
    async fn inspect(
        &self,
        id: MessageId,
        within: Option<ConversationId>,
    ) -> PortResult<Option<InspectionResult>>;

    /// The total counts for these worlds.
    async fn tally(&self, worlds: &[Slug]) -> PortResult<StoreCounts>;

    /// The worlds that have stored data, by name. Takes a moment if there are many sessions.
    async fn worlds(&self) -> PortResult<Vec<Slug>>;
}
