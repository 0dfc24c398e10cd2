//! The worlds of a process, for those who only read them. A world is replaced when its file or its cast changes, and
//! worlds can be opened and closed.

use crate::watchers::Watchers;
use parlor_model::Slug;
use parlor_world::World;
use std::sync::Arc;
use tokio::sync::watch;

/// A snapshot of the list of worlds.
pub type WorldList = Arc<[Arc<World>]>;

/// The current worlds of a process. Clones share the same list.
#[derive(Debug, Clone)]
pub struct Worlds {
    list: Arc<watch::Sender<WorldList>>,
    watchers: Arc<Watchers>,
}

impl Worlds {
    /// Creates the list from these worlds, keeping their order.
    pub fn new(worlds: Vec<Arc<World>>) -> Self {
        Self {
            list: Arc::new(watch::Sender::new(worlds.into())),
            watchers: Arc::default(),
        }
    }

    pub fn watchers(&self) -> &Watchers {
        &self.watchers
    }

    /// All worlds, in their original order.
    pub fn all(&self) -> WorldList {
        self.list.borrow().clone()
    }

    pub fn get(&self, name: &Slug) -> Option<Arc<World>> {
        let worlds = self.list.borrow();
        worlds.iter().find(|world| world.name == *name).cloned()
    }

    /// Replaces the world with the same name. Does nothing if there is no such world.
    pub fn replace(&self, world: Arc<World>) {
        self.list.send_if_modified(|worlds| {
            let mut next = worlds.to_vec();
            let Some(place) = next.iter_mut().find(|known| known.name == world.name) else {
                return false;
            };
            *place = world;
            *worlds = next.into();
            true
        });
    }

    /// Adds a world after the others.
    pub fn add(&self, world: Arc<World>) {
        self.list.send_modify(|worlds| {
            let others = worlds.iter().filter(|known| known.name != world.name);
            *worlds = others.cloned().chain([world.clone()]).collect();
        });
    }

    pub fn remove(&self, name: &Slug) {
        self.list.send_modify(|worlds| {
            let others = worlds.iter().filter(|known| known.name != *name);
            *worlds = others.cloned().collect();
        });
    }

    /// The names of all worlds, in their order.
    pub fn names(&self) -> Vec<Slug> {
        let worlds = self.list.borrow();
        worlds.iter().map(|world| world.name.clone()).collect()
    }

    /// A receiver that is notified whenever a world is replaced, added or removed.
    pub fn changes(&self) -> watch::Receiver<WorldList> {
        self.list.subscribe()
    }
}

impl From<Vec<Arc<World>>> for Worlds {
    fn from(worlds: Vec<Arc<World>>) -> Self {
        Self::new(worlds)
    }
}
