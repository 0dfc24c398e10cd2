//! Announces this process to the others: once a second it reports its role and its traffic. The heartbeat also tells
//! the process that it can reach the store ([`parlor_runtime::lease`]).

use crate::step::StepRunner;
use parlor_ports::presence::{BEAT_EVERY, RoleReport};
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Longest that a stopping process waits for its departure to be recorded.
const LEAVE_WAIT_MAX: Duration = Duration::from_secs(1);

/// Reports under the process's `id` until cancelled; the figures of `report` are filled in at each heartbeat. An
/// unavailable store does not stop it; the process just goes unreported for a while.
///
/// `models_of` returns the names of the language models that this process calls for a world.
pub async fn run(
    runner: Arc<StepRunner>,
    id: Uuid,
    report: RoleReport,
    models_of: impl Fn(&World) -> Option<String>,
    cancel: CancellationToken,
) {
    let reporting = keep_reporting(&runner, id, report, models_of);
    cancel.run_until_cancelled(reporting).await;
    let leave = runner.store().leave(id);
    if let Ok(Err(error)) = tokio::time::timeout(LEAVE_WAIT_MAX, leave).await {
        tracing::debug!(%error, "this process's exit can't be recorded");
    }
}

/// Puts each world's models, file and routing into `report`.
fn describe_worlds(
    report: &mut RoleReport,
    worlds: &[Arc<World>],
    models_of: impl Fn(&World) -> Option<String>,
) {
    report.models = worlds
        .iter()
        .filter_map(|world| Some((world.name.clone(), models_of(world)?)))
        .collect();
    report.world_files = worlds
        .iter()
        .filter_map(|world| Some((world.name.clone(), world.edition.file.clone()?)))
        .collect();
    report.routings = worlds
        .iter()
        .map(|world| (world.name.clone(), world.routing.comparable_values()))
        .collect();
}

/// Writes this process's heartbeat with an updated `report`, at every beat and for ever. `models_of` describes the
/// models that a world uses.
async fn keep_reporting(
    runner: &StepRunner,
    id: Uuid,
    mut report: RoleReport,
    models_of: impl Fn(&World) -> Option<String>,
) {
    let mut beat = tokio::time::interval(BEAT_EVERY);
    beat.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut was_recorded = true;
    let mut reported_worlds = None;
    loop {
        beat.tick().await;

        // Finding the models takes a pass over each cast, so it is repeated only after a change.
        let worlds = runner.worlds().all();
        let is_unchanged = reported_worlds
            .as_ref()
            .is_some_and(|reported| Arc::ptr_eq(reported, &worlds));
        if !is_unchanged {
            describe_worlds(&mut report, &worlds, &models_of);
            reported_worlds = Some(worlds);
        }
        report.worlds = runner.worlds().names();
        (report.inboxes, report.stored) = runner.traffic.sample();

        let recorded = runner
            .store()
            .heartbeat(id, &report, runner.clock().now())
            .await;
        // Only the first of several failures in a row is logged.
        if was_recorded && let Err(error) = &recorded {
            tracing::warn!(%error, "this process's heartbeat can't be recorded");
        }
        was_recorded = recorded.is_ok();
        if was_recorded {
            runner.process.contact.reached(runner.clock().now());
        }
    }
}
