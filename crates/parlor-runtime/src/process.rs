//! The worlds that a process runs, with its store and its clock.

use crate::lease::StoreContact;
use crate::posted_facts::PostedFacts;
use crate::quarrel_cache::QuarrelCache;
use crate::world::{RunningWorld, WorldRuntime};
use parking_lot::RwLock;
use parlor_engine::Engine;
use parlor_model::process::cached::DataCache;
use parlor_model::{Clock, Slug};
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use parlor_services::worlds::Worlds;
use std::sync::Arc;

/// What the step, talks and memory of one process share.
pub struct ProcessRuntime {
    runtimes: RwLock<foldhash::HashMap<Slug, RunningWorld>>,
    /// The same worlds, for read-only users.
    worlds: Worlds,
    store: Arc<dyn Store>,
    clock: Arc<dyn Clock>,
    /// Every service keeps what it derives from people's data here, so that all of it has one budget.
    pub data_cache: DataCache,
    pub facts: PostedFacts,
    /// The times at which this process reached the store. They determine which leases it may treat as expired.
    pub contact: Arc<StoreContact>,
}

impl ProcessRuntime {
    pub fn new(runtimes: Vec<WorldRuntime>, store: Arc<dyn Store>, clock: Arc<dyn Clock>) -> Self {
        let worlds: Vec<_> = runtimes
            .iter()
            .map(|runtime| &runtime.engine)
            .map(Engine::world)
            .cloned()
            .collect();
        let names = worlds.iter().map(|world| world.name.clone());
        let running = runtimes.into_iter().map(RunningWorld::new);

        Self {
            runtimes: RwLock::new(names.zip(running).collect()),
            worlds: worlds.into(),
            store,
            clock,
            data_cache: DataCache::default(),
            facts: PostedFacts::default(),
            contact: Arc::default(),
        }
    }

    pub fn store(&self) -> &Arc<dyn Store> {
        &self.store
    }

    pub fn clock(&self) -> &Arc<dyn Clock> {
        &self.clock
    }

    pub fn worlds(&self) -> &Worlds {
        &self.worlds
    }

    /// A world with its rules and dialects, as it is now.
    pub fn runtime(&self, world: &Slug) -> Option<Arc<WorldRuntime>> {
        Some(self.running(world)?.runtime)
    }

    pub fn running(&self, world: &Slug) -> Option<RunningWorld> {
        self.runtimes.read().get(world).cloned()
    }

    /// A world's quarrels, after reading its new lines. `None` in a world without grudges.
    pub async fn quarrels(&self, world: &Slug) -> PortResult<Option<Arc<QuarrelCache>>> {
        let Some(cache) = self.running(world).and_then(|running| running.quarrels) else {
            return Ok(None);
        };
        let now = self.clock.now();
        cache
            .catch_up(&*self.store, &*self.clock, world, now)
            .await?;
        Ok(Some(cache))
    }

    /// Replaces the running world of the same name. Steps that are already decided finish as decided. Returns false
    /// if there is no such world.
    pub fn recast(&self, runtime: WorldRuntime) -> bool {
        let world = runtime.engine.world().clone();
        let running = RunningWorld::new(runtime);
        let mut runtimes = self.runtimes.write();
        let Some(entry) = runtimes.get_mut(&world.name) else {
            return false;
        };

        // A large cast takes long to free, so that is done without the lock.
        let replaced = std::mem::replace(entry, running);
        drop(runtimes);
        drop(replaced);
        self.worlds.replace(world);
        true
    }

    /// Adds a world to those that this process runs.
    pub fn add_world(&self, runtime: WorldRuntime) {
        let world = runtime.engine.world().clone();
        let running = RunningWorld::new(runtime);
        self.runtimes.write().insert(world.name.clone(), running);
        self.worlds.add(world);
    }

    /// Stops running a world. End its roles first: its events are refused from now on.
    pub fn remove_world(&self, world: &Slug) {
        self.worlds.remove(world);
        self.runtimes.write().remove(world);
    }
}
