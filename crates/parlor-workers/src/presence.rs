//! Announces this process to the others: once a second it reports what it is and its traffic. The
//! heartbeat is also how the process knows that it is in touch with the store ([`crate::lease`]).

use crate::step::StepRunner;
use parlor_ports::presence::{BEAT_EVERY, RoleReport};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Longest that a stopping process waits for its departure to be recorded.
const LEAVE_WAIT_MAX: Duration = Duration::from_secs(1);

/// Reports under the process's `id` until cancelled; the figures of `report` are filled in at each heartbeat. An
/// unavailable store does not stop it; the process just goes unreported for a while.
pub async fn run(runner: Arc<StepRunner>, id: Uuid, report: RoleReport, cancel: CancellationToken) {
    let reporting = keep_reporting(&runner, id, report);
    cancel.run_until_cancelled(reporting).await;
    let leave = runner.store().leave(id);
    if let Ok(Err(error)) = tokio::time::timeout(LEAVE_WAIT_MAX, leave).await {
        tracing::debug!(%error, "this process's exit can't be recorded");
    }
}

async fn keep_reporting(runner: &StepRunner, id: Uuid, mut report: RoleReport) {
    let mut beat = tokio::time::interval(BEAT_EVERY);
    beat.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut was_recorded = true;
    loop {
        beat.tick().await;
        report.worlds = runner.worlds().names();
        (report.inboxes, report.stored) = runner.traffic.sample();
        let recorded = runner
            .store()
            .heartbeat(id, &report, runner.clock().now())
            .await;
        if was_recorded && let Err(error) = &recorded {
            tracing::warn!(%error, "this process's heartbeat can't be recorded");
        }
        was_recorded = recorded.is_ok();
        if was_recorded {
            runner.contact.reached(runner.clock().now());
        }
    }
}
