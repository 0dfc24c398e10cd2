//! What the memories of a process share.

use crate::embedding_batches::BatchLimits;
use crate::past_cache::PastCache;
use parlor_model::Clock;
use parlor_ports::store::PersonMemoryStore;
use parlor_runtime::ProcessRuntime;
use std::sync::Arc;

/// A process has one of these, so that each talk is indexed once.
pub struct MemoryParts {
    pub(crate) process: Arc<ProcessRuntime>,
    store: Arc<dyn PersonMemoryStore>,
    /// The talks from which characters have recently recalled lines.
    pub past: PastCache,
    pub(crate) embedding_limits: BatchLimits,
}

impl MemoryParts {
    pub fn new(process: Arc<ProcessRuntime>) -> Self {
        Self {
            store: process.store().clone(),
            past: PastCache::new(&process.data_cache),
            process,
            embedding_limits: BatchLimits::default(),
        }
    }

    pub fn store(&self) -> &Arc<dyn PersonMemoryStore> {
        &self.store
    }

    pub(crate) fn clock(&self) -> &Arc<dyn Clock> {
        self.process.clock()
    }
}
