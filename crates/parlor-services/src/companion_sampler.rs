//! Sample conversations, for visitors who have no companions yet.

use chrono::{DateTime, Utc};
use parlor_model::conversations::topic::Topic;
use parlor_ports::companions::BulkConversation;
use parlor_world::World;
use std::sync::Arc;

pub trait CompanionSampler: Send + Sync {
    /// Makes up a conversation by a world's rules and templates, on one of its own topics or of the `pooled` ones. Each
    /// `round` gives another. Nothing is stored, and no model is asked. `None` if the world's companions can't talk.
    fn sample(
        &self,
        world: &Arc<World>,
        pooled: &[Topic],
        round: u32,
        now: DateTime<Utc>,
    ) -> Option<BulkConversation>;
}
