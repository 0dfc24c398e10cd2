//! What the memories of a process share.

use crate::embedding_batches::BatchLimits;
use crate::past_cache::PastCache;
use parlor_model::Clock;
use parlor_ports::store::Store;
use parlor_runtime::ProcessRuntime;
use std::sync::Arc;

/// A process has one of these, so that each talk is indexed once.
pub struct MemoryParts {
    pub(crate) process: Arc<ProcessRuntime>,
    /// The talks from which characters have recently recalled lines.
    pub past: PastCache,
    pub(crate) embedding_limits: BatchLimits,
}

impl MemoryParts {
    pub fn new(process: Arc<ProcessRuntime>) -> Self {
        Self {
            process,
            past: PastCache::default(),
            embedding_limits: BatchLimits::default(),
        }
    }

    pub(crate) fn store(&self) -> &Arc<dyn Store> {
        self.process.store()
    }

    pub(crate) fn clock(&self) -> &Arc<dyn Clock> {
        self.process.clock()
    }
}
