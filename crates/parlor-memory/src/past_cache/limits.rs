//! Limits how many people's histories a server reads and searches at once.

use parlor_model::process::cached::DataCache;
use parlor_ports::{PortError, PortResult};
use std::num::NonZeroUsize;
use std::sync::Arc;
use std::thread::available_parallelism;
use tokio::sync::Semaphore;

/// Clones share their permits.
#[derive(Clone)]
pub(crate) struct RecallLimits {
    pub(super) cache: DataCache,
    /// Readings are limited, because each builds an index.
    pub(super) short_readings: Arc<Semaphore>,
    /// Long histories have a permit of their own, so that they keep nobody else waiting.
    pub(super) long_readings: Arc<Semaphore>,
    threads: Arc<Semaphore>,
}

impl RecallLimits {
    pub(super) fn new(cache: &DataCache) -> Self {
        // A search takes memory in proportion to a person's history, and many more threads than processors would not
        // finish sooner. The additional ones leave a thread for others while one account has all its requests here.
        let threads = 4 + available_parallelism().map_or(1, NonZeroUsize::get);
        Self {
            cache: cache.clone(),
            short_readings: Arc::new(Semaphore::new(4)),
            long_readings: Arc::new(Semaphore::new(1)),
            threads: Arc::new(Semaphore::new(threads)),
        }
    }

    /// Runs `work` on a blocking thread, so that work on many lines does not stall the threads that serve connections.
    pub(crate) async fn off_thread<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> PortResult<T> {
        let permit = self.threads.clone().acquire_owned().await;
        tokio::task::spawn_blocking(move || {
            let _permit = permit;
            work()
        })
        .await
        .map_err(|error| PortError::terminal("can't recall past lines", error))
    }
}
