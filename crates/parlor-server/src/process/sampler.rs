//! Makes up conversations of companions for the gateway.

use super::admission;
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::Slug;
use parlor_model::conversations::topic::Topic;
use parlor_ports::companions::BulkConversation;
use parlor_services::companion_sampler::CompanionSampler;
use parlor_workers::companions::Producer;
use parlor_world::World;
use std::collections::HashMap;
use std::sync::Arc;

/// Keeps a producer for the latest version of each world, because building one reads all its templates.
#[derive(Default)]
pub(super) struct TemplateSampler(Mutex<HashMap<Slug, Producer>>);

impl CompanionSampler for TemplateSampler {
    fn sample(
        &self,
        world: &Arc<World>,
        pooled: &[Topic],
        round: u32,
        now: DateTime<Utc>,
    ) -> Option<BulkConversation> {
        let mut producers = self.0.lock();
        let cached = producers.get(&world.name);
        if cached.is_none_or(|producer| !Arc::ptr_eq(producer.world(), world)) {
            producers.insert(world.name.clone(), admission::producer(world).ok()?);
        }
        producers.get(&world.name)?.sample(pooled, round, now)
    }
}
