//! A world as a process runs it.

use crate::dialect_meters::DialectMeters;
use crate::quarrel_cache::QuarrelCache;
use parlor_engine::Engine;
use parlor_services::dialect::Dialect;
use parlor_world::Character;
use std::sync::Arc;

/// The dialects of a world, by their names in the world file.
pub type Dialects = foldhash::HashMap<String, Arc<dyn Dialect>>;

/// The rules and dialects of a world.
pub struct WorldRuntime {
    pub engine: Engine,
    pub dialects: Dialects,
}

impl WorldRuntime {
    pub fn dialect_of(&self, character: &Character) -> Option<&Arc<dyn Dialect>> {
        self.dialects.get(self.engine.world().dialect_of(character))
    }

    /// How many of the latest lines a scene of this character holds.
    pub fn window_of(&self, character: &Character) -> u32 {
        let looks_back = self
            .dialect_of(character)
            .and_then(|dialect| dialect.looks_back());
        self.engine
            .world()
            .memory
            .window
            .min(looks_back.unwrap_or(u32::MAX))
    }

    /// Whether this character's words depend on its mood, its bonds, and how lines treat it.
    pub fn shows_feelings(&self, character: &Character) -> bool {
        self.dialect_of(character)
            .is_none_or(|dialect| dialect.shows_feelings())
    }
}

/// A world's runtime, together with what this process derives from its dialects.
#[derive(Clone)]
pub struct RunningWorld {
    pub runtime: Arc<WorldRuntime>,
    pub meters: Arc<DialectMeters>,
    /// `None` in a world without grudges.
    pub quarrels: Option<Arc<QuarrelCache>>,
    /// True when one of its dialects is slow.
    pub is_slow: bool,
}

impl RunningWorld {
    pub(crate) fn new(runtime: WorldRuntime) -> Self {
        let is_slow = runtime.dialects.values().any(|dialect| dialect.is_slow());
        let grudges = runtime.engine.grudges().cloned();
        Self {
            meters: Arc::new(DialectMeters::of(runtime.dialects.keys())),
            quarrels: grudges.map(QuarrelCache::new).map(Arc::new),
            runtime: Arc::new(runtime),
            is_slow,
        }
    }
}
