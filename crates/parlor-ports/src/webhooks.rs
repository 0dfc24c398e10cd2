//! Webhooks that are notified of what happens in talks, and their pending deliveries. Part of the store.
//!
//! The store adds a [`WebhookDelivery`] for each webhook in the transaction that makes the change, so a crash loses
//! none. A delivery only refers to its line. When a talk is deleted, one delivery that says so replaces all others.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::{ConversationId, MessageId, Slug};
use uuid::Uuid;

/// A URL that is notified of events.
#[derive(Clone, PartialEq, Eq)]
pub struct Webhook {
    pub id: Uuid,
    pub url: String,
    /// The key that deliveries are signed with.
    pub secret: Vec<u8>,
    /// Restricts it to this world.
    pub world: Option<Slug>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WebhookKind {
    /// A line was said.
    Line,
    /// A person's line may have changed the character's mood.
    Mood,
    /// The session was closed.
    Ending,
    /// A line's text was changed.
    LineChanged,
    LineDeleted,
    /// The talk was deleted.
    Deletion,
}

impl WebhookKind {
    /// Parses the words that stores use for a kind.
    pub fn of_word(word: &str) -> Self {
        match word {
            "line" => Self::Line,
            "mood" => Self::Mood,
            "line changed" => Self::LineChanged,
            "line deleted" => Self::LineDeleted,
            "ending deleted" => Self::Deletion,
            _ => Self::Ending,
        }
    }
}

/// A pending notification for a webhook.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WebhookDelivery {
    /// Increases with each delivery and is never reused.
    pub number: i64,
    pub kind: WebhookKind,
    pub talk: ConversationId,
    /// False if it happened in a chat, even one that has become a room since.
    pub in_room: bool,
    /// Always set for something that was deleted, because it can't be looked up.
    pub world: Option<Slug>,
    /// Always set for a deleted line.
    pub line: Option<MessageId>,
    /// The line's order; for an ending, the order of the last line.
    pub order: u32,
    pub at: DateTime<Utc>,
    /// Number of attempts, including this one.
    pub tries: u32,
}

/// The events that a webhook has not received.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WebhookBacklog {
    pub webhook: Uuid,
    pub waiting: u64,
    /// The most tries that a waiting event has had.
    pub tries_max: u32,
    pub given_up: u64,
    /// When the latest event was given up.
    pub given_up_at: Option<DateTime<Utc>>,
}

/// Storage for webhooks. A change is on disk when the call returns.
#[async_trait]
#[delegable]
pub trait Webhooks: Send + Sync {
    /// Stores a webhook, which is notified of events from then on.
    async fn add_webhook(&self, webhook: &Webhook) -> PortResult<()>;

    /// All webhooks, ordered by URL.
    async fn webhooks(&self) -> PortResult<Vec<Webhook>>;

    /// Removes a webhook and its pending deliveries. Returns false if it doesn't exist.
    async fn remove_webhook(&self, id: Uuid) -> PortResult<bool>;

    /// Claims up to `limit` of a webhook's deliveries that are due at `now`, new ones first. They become due again
    /// at `until`, and nobody else gets them before then.
    async fn take_deliveries(
        &self,
        webhook: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<WebhookDelivery>>;

    /// Settles deliveries by number: one with a time becomes due again then, one without is finished.
    ///
    /// # Errors
    /// Retryable if the store is unavailable; the deliveries then become due again.
    async fn settle_deliveries(&self, ends: &[(i64, Option<DateTime<Utc>>)]) -> PortResult<()>;

    /// Finishes a delivery that has failed for the last time, and counts it.
    async fn give_up_delivery(&self, number: i64, now: DateTime<Utc>) -> PortResult<()>;

    /// The backlog of each webhook.
    async fn webhook_backlogs(&self) -> PortResult<Vec<WebhookBacklog>>;
}
