//! Tracks whether anybody is watching the worlds that rest while nobody does.

use parking_lot::RwLock;
use parlor_model::Slug;
use std::time::{Duration, Instant};

/// The worlds that may rest, each with the time at which somebody last looked at it.
#[derive(Debug, Default)]
pub struct Watchers(RwLock<foldhash::HashMap<Slug, Option<Instant>>>);

impl Watchers {
    /// A world counts as watched for this long after a look.
    pub const WATCHED_FOR: Duration = Duration::from_secs(30);

    /// From now on, this world rests until somebody looks.
    pub fn let_rest(&self, world: &Slug) {
        self.0.write().entry(world.clone()).or_default();
    }

    pub fn may_rest(&self, world: &Slug) -> bool {
        self.0.read().contains_key(world)
    }

    /// Notes that somebody is looking at a world, or at all of them.
    pub fn note_look(&self, world: Option<&Slug>) {
        if world.is_some_and(|world| !self.may_rest(world)) {
            return;
        }
        for (name, looked_at) in self.0.write().iter_mut() {
            if world.is_none_or(|world| world == name) {
                *looked_at = Some(Instant::now());
            }
        }
    }

    /// True if the world should begin nothing by itself.
    pub fn is_resting(&self, world: &Slug) -> bool {
        let looked_at = self.0.read().get(world).copied();
        looked_at.is_some_and(|at| at.is_none_or(|at| at.elapsed() > Self::WATCHED_FOR))
    }
}
