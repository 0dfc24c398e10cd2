//! Counts how often people are shown crisis help: where a line is said or changed, so once for all their tabs.

use super::hub::TalkHub;
use crate::step::StepRunner;
use parlor_model::room::{RoomLine, SeatNumber};
use parlor_model::shown_help::HelpThrottle;
use parlor_model::{Slug, World};
use parlor_ports::talk::connection::TalkSlot;
use parlor_telemetry::count_crisis_help;

/// For a line that was just said on this connection.
pub(crate) async fn count_for_line<Source>(
    runner: &StepRunner,
    world: &World,
    hub: &TalkHub<Source>,
    slot: TalkSlot,
    line: &RoomLine,
) {
    // The text is searched outside the hub's lock.
    let shown = hub.with(slot.talk, |open| open.listeners.help_shown(slot).copied());
    let mut shown = shown.flatten().unwrap_or_default();
    let help = shown.with_line(world.crisis.as_deref(), slot.seat, line);
    if help.is_some() {
        hub.with(slot.talk, |open| {
            if let Some(noted) = open.listeners.help_shown(slot) {
                *noted = shown;
            }
        });
        count(runner, world).await;
    }
}

/// For a line that the person in `seat` has just changed.
pub(crate) async fn count_for_change(
    runner: &StepRunner,
    world: &Slug,
    seat: SeatNumber,
    line: &RoomLine,
) {
    if let Some(world) = runner.worlds().get(world)
        && HelpThrottle::with_change(world.crisis.as_deref(), seat, line).is_some()
    {
        count(runner, &world).await;
    }
}

async fn count(runner: &StepRunner, world: &World) {
    let day = runner.clock().now().date_naive();
    if let Err(error) = count_crisis_help(&**runner.store(), &world.name, day).await {
        tracing::warn!(%error, world.name = %world.name, "shown help was not counted");
    }
}
