//! What must exist on the bus for a world.

use crate::text::name::Slug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How an exchange picks queues (AMQP 0-9-1).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ExchangeKind {
    /// By exact key.
    #[default]
    Direct,
    /// By key pattern.
    Topic,
    /// Every queue.
    Fanout,
}

/// An inbox and the key that leads to it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Binding {
    /// The queue or topic.
    pub inbox: String,
    /// The routing key (AMQP) or partition key (Kafka).
    pub key: String,
}

/// Everything that must exist on the bus for a world.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Topology {
    pub world: Slug,
    pub exchange: String,
    pub exchange_kind: ExchangeKind,
    pub inboxes: Vec<Binding>,
    /// Where messages go that can never succeed.
    pub dead_letters: String,
    /// The consumer group for the cast's inboxes, on buses that have groups.
    pub cast_group: String,
    /// True if the inboxes belong to conversations and are deleted with them. Where it can, the bus removes
    /// abandoned ones by itself.
    #[serde(rename = "passing")]
    pub is_transient: bool,
}
