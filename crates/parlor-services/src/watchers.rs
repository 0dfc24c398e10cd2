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

    /// True if this world rests while nobody watches it.
    pub fn may_rest(&self, world: &Slug) -> bool {
        self.0.read().contains_key(world)
    }

    /// Notes that somebody is looking at a world, or at all of them.
    pub fn note_look(&self, world: Option<&Slug>) {
        // A look at a world that never rests needs no write lock.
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
        let last_look = self.0.read().get(world).copied();
        match last_look {
            // The world never rests.
            None => false,
            // Nobody has looked at it yet.
            Some(None) => true,
            Some(Some(looked_at)) => looked_at.elapsed() > Self::WATCHED_FOR,
        }
    }
}
