//! What all talks of a process share.

use super::card_work::CardWork;
use crate::talk::bulk::BulkJobs;
use crate::talk::care_reader::CareReader;
use crate::talk::catching_up::CatchUpLimit;
use crate::talk::storage::StorageQuota;
use parlor_memory::MemoryParts;
use parlor_model::process::cached::DataCache;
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
    pub(crate) cards: CardWork,
    pub(crate) catching_up: CatchUpLimit,
    pub storage: StorageQuota,
}

impl TalkParts {
    /// The parts of a process in which accounts have no quota.
    pub fn new(process: Arc<ProcessRuntime>) -> Arc<Self> {
        Self::with_quota(process, None)
    }

    /// `quota_bytes` is what one account may store.
    pub fn with_quota(process: Arc<ProcessRuntime>, quota_bytes: Option<u64>) -> Arc<Self> {
        Arc::new(Self {
            store: process.store().clone(),
            memory: Arc::new(MemoryParts::new(process.clone())),
            care: CareReader::default(),
            bulk: BulkJobs::default(),
            cards: CardWork::default(),
            catching_up: CatchUpLimit::default(),
            storage: StorageQuota::new(process.store().clone(), quota_bytes),
            process,
        })
    }

    pub fn data_cache(&self) -> &DataCache {
        &self.process.data_cache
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
