//! The core of every process, including those that tests and benchmarks run with their own adapters.

use chrono::DateTime;
use parlor_model::{Clock, ManualClock};
use parlor_ports::bus::Bus;
use parlor_ports::store::{Store, StoreAdmin};
use parlor_runtime::{ProcessRuntime, WorldRuntime};
use parlor_services::director::Director;
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_workers::{Relay, RelayHandle, StepRunner, WorldDirector};
use std::sync::Arc;

/// The parts that run steps, send what the steps commit, and start conversations.
pub struct StepParts {
    pub runner: Arc<StepRunner>,
    /// Not running yet.
    pub relay: Relay,
    pub relay_handle: RelayHandle,
    pub director: Arc<dyn Director>,
}

impl StepParts {
    /// Builds the parts. With `sweeps_outbox`, the relay also sends the outbox rows that no other process is sending.
    pub fn new(
        runtimes: Vec<WorldRuntime>,
        store: Arc<dyn Store>,
        bus: Arc<dyn Bus>,
        clock: Arc<dyn Clock>,
        sweeps_outbox: bool,
    ) -> Self {
        Self::of_process(
            ProcessRuntime::new(runtimes, store, clock),
            bus,
            sweeps_outbox,
        )
    }

    /// Like [`Self::new`], for the worlds of `process`.
    pub fn of_process(process: ProcessRuntime, bus: Arc<dyn Bus>, sweeps_outbox: bool) -> Self {
        let is_durable = bus.capabilities().is_durable;
        let runner = Arc::new(StepRunner::of_process(process, is_durable));
        let (relay, relay_handle) = Relay::new(runner.clone(), bus, sweeps_outbox);
        let director = Arc::new(WorldDirector::new(runner.clone(), relay_handle.clone()));
        Self {
            runner,
            relay,
            relay_handle,
            director,
        }
    }
}

/// Creates a store, and a clock that is set to the fixed moment at which every play begins.
pub async fn simulated_store(
    options: SqliteOptions,
) -> anyhow::Result<(Arc<dyn Store>, Arc<ManualClock>)> {
    // 2000-01-01T00:00:00Z.
    let start = DateTime::from_timestamp(946_684_800, 0).unwrap_or_default();
    let clock = Arc::new(ManualClock::new(start));
    let store = SqliteStore::open(options, clock.clone()).await?;
    store.migrate().await?;
    Ok((Arc::new(store), clock))
}
