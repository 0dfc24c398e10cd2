//! Announces this process to the others: once a second it reports what it is and its traffic.

use crate::step::StepRunner;
use parlor_ports::PortResult;
use parlor_ports::presence::{BEAT_EVERY, RoleReport};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Longest that a stopping process waits for its departure to be recorded.
const FAREWELL_MAX: Duration = Duration::from_secs(1);

/// What a process reports about itself.
pub struct PresenceOptions {
    /// The process's id: chosen by a supervisor, or random.
    pub id: Uuid,
    /// Describes the process. The figures are filled in at each heartbeat.
    pub report: RoleReport,
}

/// The service.
pub struct PresenceRole {
    options: PresenceOptions,
    runner: Arc<StepRunner>,
}

impl PresenceRole {
    /// Creates the role for a process whose steps run on `runner`.
    #[must_use]
    pub fn new(options: PresenceOptions, runner: Arc<StepRunner>) -> Self {
        Self { options, runner }
    }

    /// Runs until cancelled. An unavailable store does not stop it; the process just goes unreported for a while.
    pub async fn run(mut self, cancel: CancellationToken) {
        let mut beat = tokio::time::interval(BEAT_EVERY);
        beat.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut heard = true;
        loop {
            tokio::select! {
                () = cancel.cancelled() => break,
                _ = beat.tick() => {}
            }
            let told = tokio::select! {
                () = cancel.cancelled() => break,
                told = self.tell() => told,
            };
            if let (Err(error), true) = (&told, heard) {
                tracing::warn!(%error, "nobody hears that this process is there");
            }
            heard = told.is_ok();
        }
        let farewell = self.runner.store().leave(self.options.id);
        if let Ok(Err(error)) = tokio::time::timeout(FAREWELL_MAX, farewell).await {
            tracing::debug!(%error, "nobody hears that this process ends");
        }
    }

    async fn tell(&mut self) -> PortResult<()> {
        let report = &mut self.options.report;
        (report.inboxes, report.stored) = self.runner.traffic().sample();
        let now = self.runner.clock().now();
        self.runner.store().beat(self.options.id, report, now).await
    }
}
