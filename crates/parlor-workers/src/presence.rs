//! Announces this process to the others: once a second it reports what it is and its traffic.

use crate::step::StepRunner;
use parlor_ports::presence::{BEAT_EVERY, RoleReport};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Longest that a stopping process waits for its departure to be recorded.
const LEAVE_WAIT_MAX: Duration = Duration::from_secs(1);

/// What a process reports about itself.
pub struct PresenceOptions {
    /// The process's id: chosen by a supervisor, or random.
    pub id: Uuid,
    /// Describes the process. The figures are filled in at each heartbeat.
    pub report: RoleReport,
}

pub struct PresenceRole {
    options: PresenceOptions,
    runner: Arc<StepRunner>,
}

impl PresenceRole {
    pub fn new(options: PresenceOptions, runner: Arc<StepRunner>) -> Self {
        Self { options, runner }
    }

    /// Runs until cancelled. An unavailable store does not stop it; the process just goes unreported for a while.
    pub async fn run(mut self, cancel: CancellationToken) {
        cancel.run_until_cancelled(self.keep_reporting()).await;
        let leave = self.runner.store().leave(self.options.id);
        if let Ok(Err(error)) = tokio::time::timeout(LEAVE_WAIT_MAX, leave).await {
            tracing::debug!(%error, "this process's exit can't be recorded");
        }
    }

    async fn keep_reporting(&mut self) {
        let mut beat = tokio::time::interval(BEAT_EVERY);
        beat.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let (PresenceOptions { id, report }, runner) = (&mut self.options, &self.runner);
        let mut was_recorded = true;
        loop {
            beat.tick().await;
            (report.inboxes, report.stored) = runner.traffic().sample();
            let recorded = runner.store().beat(*id, report, runner.clock().now()).await;
            if was_recorded && let Err(error) = &recorded {
                tracing::warn!(%error, "this process's heartbeat can't be recorded");
            }
            was_recorded = recorded.is_ok();
        }
    }
}
