//! What all talks of a process share.

use crate::talk::bulk::BulkJobs;
use crate::talk::care_reader::CareReader;
use parlor_memory::MemoryParts;
use parlor_model::{Clock, Slug};
use parlor_ports::store::TalkStore;
use parlor_runtime::{ProcessRuntime, WorldRuntime};
use parlor_services::worlds::Worlds;
use std::sync::Arc;

/// What is needed to accept and answer a line. A process has one of these.
pub struct TalkParts {
    pub(crate) process: Arc<ProcessRuntime>,
    store: Arc<dyn TalkStore>,
    pub memory: Arc<MemoryParts>,
    pub(crate) care: CareReader,
    pub(crate) bulk: BulkJobs,
}

impl TalkParts {
    pub fn new(process: Arc<ProcessRuntime>) -> Arc<Self> {
        Arc::new(Self {
            store: process.store().clone(),
            memory: Arc::new(MemoryParts::new(process.clone())),
            care: CareReader::default(),
            bulk: BulkJobs::default(),
            process,
        })
    }

    pub(crate) fn store(&self) -> &Arc<dyn TalkStore> {
        &self.store
    }

    pub(crate) fn clock(&self) -> &Arc<dyn Clock> {
        self.process.clock()
    }

    pub(crate) fn worlds(&self) -> &Worlds {
        self.process.worlds()
    }

    pub(crate) fn runtime(&self, world: &Slug) -> Option<Arc<WorldRuntime>> {
        self.process.runtime(world)
    }
}
