//! The worlds of a process, for those who only read them. A world is replaced when its file or its cast changes, and
//! worlds can be opened and closed.

use crate::watchers::Watchers;
use parking_lot::RwLock;
use parlor_model::Slug;
use parlor_model::talks::talk::Talk;
use parlor_world::World;
use std::collections::BTreeSet;
use std::sync::Arc;
use tokio::sync::watch;

/// A snapshot of the list of worlds.
pub type WorldList = Arc<[Arc<World>]>;

/// The current worlds of a process. Clones share the same list.
///
/// Besides the open worlds there are [placeholders](World::is_placeholder), which run only for people's own characters.
#[derive(Debug, Clone)]
pub struct Worlds {
    list: Arc<watch::Sender<WorldList>>,
    /// Changed only while `list` is locked, so that a world is always in one of them while it is opened or closed.
    placeholders: Arc<RwLock<Vec<Arc<World>>>>,
    /// The worlds that an operator could open, or has opened.
    openable: Arc<RwLock<BTreeSet<Slug>>>,
    watchers: Arc<Watchers>,
}

impl Worlds {
    /// Creates the list from these worlds, keeping their order.
    pub fn new(worlds: Vec<Arc<World>>) -> Self {
        Self {
            list: Arc::new(watch::Sender::new(worlds.into())),
            placeholders: Arc::default(),
            openable: Arc::default(),
            watchers: Arc::default(),
        }
    }

    pub fn watchers(&self) -> &Watchers {
        &self.watchers
    }

    /// The open worlds, in their original order.
    pub fn all(&self) -> WorldList {
        self.list.borrow().clone()
    }

    /// All worlds in which talks can take place: the open ones, and then the placeholders.
    pub fn with_placeholders(&self) -> Vec<Arc<World>> {
        let open = self.list.borrow();
        open.iter()
            .chain(&*self.placeholders.read())
            .cloned()
            .collect()
    }

    /// The open world or the placeholder with this name.
    pub fn get(&self, name: &Slug) -> Option<Arc<World>> {
        let open = self.list.borrow();
        if let Some(world) = open.iter().find(|world| world.name == *name) {
            return Some(world.clone());
        }
        let placeholders = self.placeholders.read();
        placeholders
            .iter()
            .find(|world| world.name == *name)
            .cloned()
    }

    /// The world with this name if it is open, and not just a placeholder. This opens nothing.
    pub fn get_open(&self, name: &Slug) -> Option<Arc<World>> {
        self.get(name).filter(|world| !world.is_placeholder())
    }

    /// The world in which this talk can go on, unless it has to wait for a closed one.
    pub fn hosting(&self, talk: &Talk) -> Option<Arc<World>> {
        self.get(&talk.world).filter(|world| world.can_host(talk))
    }

    /// The home of people's characters that have no other.
    pub fn built_in(&self) -> Option<Arc<World>> {
        let placeholders = self.placeholders.read();
        placeholders
            .iter()
            .find(|world| !world.is_closed())
            .cloned()
    }

    /// Replaces the world with the same name. Does nothing if there is no such world.
    pub fn replace(&self, world: Arc<World>) {
        self.list.send_if_modified(|worlds| {
            if world.is_placeholder() {
                replace_in(&mut self.placeholders.write(), world);
                // Receivers are not notified when a placeholder is replaced.
                return false;
            }
            let mut next = worlds.to_vec();
            let is_replaced = replace_in(&mut next, world);
            *worlds = next.into();
            is_replaced
        });
    }

    /// Adds a world after the others, in place of any with its name.
    pub fn add(&self, world: Arc<World>) {
        self.change(&world.name.clone(), Some(world));
    }

    pub fn remove(&self, name: &Slug) {
        self.change(name, None);
    }

    /// Removes the world or placeholder with this name, and adds `next`, if there is one, at the end.
    fn change(&self, name: &Slug, next: Option<Arc<World>>) {
        self.list.send_modify(|open| {
            let mut placeholders = self.placeholders.write();
            let (new_placeholders, new_open): (Vec<_>, Vec<_>) = open
                .iter()
                .chain(&*placeholders)
                .filter(|known| known.name != *name)
                .cloned()
                .chain(next)
                .partition(|world| world.is_placeholder());
            *placeholders = new_placeholders;
            *open = new_open.into();
        });
    }

    /// Records whether a world with this name exists and can be opened, so that errors can call it closed.
    pub fn note_openable(&self, name: Slug, is_openable: bool) {
        let mut openable = self.openable.write();
        if is_openable {
            openable.insert(name);
        } else {
            openable.remove(&name);
        }
    }

    pub fn is_openable(&self, name: &Slug) -> bool {
        self.openable.read().contains(name)
    }

    /// The names of the open worlds, in their order.
    pub fn names(&self) -> Vec<Slug> {
        let worlds = self.list.borrow();
        worlds.iter().map(|world| world.name.clone()).collect()
    }

    /// A receiver that is notified whenever a world is added or removed, or an open one is replaced.
    pub fn changes(&self) -> watch::Receiver<WorldList> {
        self.list.subscribe()
    }
}

/// Replaces the entry that has the name of `world`. Returns false if there is none.
fn replace_in(worlds: &mut [Arc<World>], world: Arc<World>) -> bool {
    let Some(entry) = worlds.iter_mut().find(|known| known.name == world.name) else {
        return false;
    };
    *entry = world;
    true
}

impl From<Vec<Arc<World>>> for Worlds {
    fn from(worlds: Vec<Arc<World>>) -> Self {
        Self::new(worlds)
    }
}
