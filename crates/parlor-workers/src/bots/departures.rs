//! Notices which bots have left a world, so that the directory can delete their inboxes a second time.
//!
//! An inbox can outlive its first deletion. A process that still consumes it creates it again, for example a host
//! that was frozen or a gateway with an open connection to the bot, and a host can be stopped while it declares one.

use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::Slug;
use parlor_world::World;
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Default)]
pub(super) struct Departures {
    /// The world as it was at the last check.
    seen: Option<Arc<World>>,
    /// When each bot was first missing from the cast.
    left_at: BTreeMap<Slug, DateTime<Utc>>,
}

impl Departures {
    /// Compares the cast with that of the last check, and records who has left or returned.
    pub(super) fn observe(&mut self, world: &Arc<World>, now: DateTime<Utc>) {
        let before = self.seen.replace(world.clone());
        let Some(before) = before.filter(|before| !Arc::ptr_eq(before, world)) else {
            return;
        };

        self.left_at
            .retain(|name, _| world.character(name).is_none());
        for bot in before.registered() {
            if world.character(&bot.slug).is_none() {
                self.left_at.insert(bot.slug.clone(), now);
            }
        }
    }

    /// The bots that have been gone for at least `delay`.
    pub(super) fn older_than(&self, delay: TimeDelta, now: DateTime<Utc>) -> Vec<Slug> {
        let old = self.left_at.iter().filter(|(_, at)| now - **at >= delay);
        old.map(|(name, _)| name.clone()).collect()
    }

    pub(super) fn forget(&mut self, bots: &[Slug]) {
        for name in bots {
            self.left_at.remove(name);
        }
    }
}
