//! Records which bots have left a world, so that the directory can delete their inboxes a second time.
//!
//! An inbox can outlive its first deletion. A process that still consumes it creates it again, for example a host
//! that was frozen or a gateway with an open connection to the bot, and a host can be stopped while it declares one.

use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_model::Slug;
use std::collections::{BTreeMap, HashMap};

/// When each bot left, for the worlds whose directory this process maintains. Every change of a cast is recorded,
/// because a bot can come and go between two checks of the directory.
#[derive(Default)]
pub struct BotDepartures(Mutex<HashMap<Slug, BTreeMap<Slug, DateTime<Utc>>>>);

impl BotDepartures {
    /// Begins to record the departures from this world.
    pub(crate) fn watch(&self, world: &Slug) {
        self.0.lock().entry(world.clone()).or_default();
    }

    /// Records that these bots have left the cast, if the world is watched.
    pub fn record(&self, world: &Slug, bots: impl Iterator<Item = Slug>, now: DateTime<Utc>) {
        if let Some(departures) = self.0.lock().get_mut(world) {
            departures.extend(bots.map(|bot| (bot, now)));
        }
    }

    /// The bots that left at least `delay` ago. Some of them may have returned since.
    pub(crate) fn older_than(
        &self,
        world: &Slug,
        delay: TimeDelta,
        now: DateTime<Utc>,
    ) -> Vec<Slug> {
        self.0
            .lock()
            .get(world)
            .into_iter()
            .flatten()
            .filter(|(_, left_at)| now - **left_at >= delay)
            .map(|(bot, _)| bot.clone())
            .collect()
    }

    /// Forgets what [`Self::older_than`] has returned for the same arguments. A bot that has left again since then is kept.
    pub(crate) fn forget_older_than(&self, world: &Slug, delay: TimeDelta, now: DateTime<Utc>) {
        if let Some(departures) = self.0.lock().get_mut(world) {
            departures.retain(|_, left_at| now - *left_at < delay);
        }
    }
}
