//! Counts how often people are shown crisis help: where a line is said or changed, so once for all their tabs.

use crate::talk::parts::TalkParts;
use parlor_crisis::shown_help::ShownHelp;
use parlor_model::talks::talk::{SeatNumber, TalkLine};
use parlor_telemetry::count_crisis_help;
use parlor_world::World;

/// For a line that the person in `seat` has just said or changed.
pub(crate) async fn count_for_line(
    parts: &TalkParts,
    world: &World,
    seat: SeatNumber,
    line: &TalkLine,
) {
    if line.seat == seat && ShownHelp::with_line(world.crisis.as_deref(), seat, line).is_some() {
        count(parts, world).await;
    }
}

pub(super) async fn count(parts: &TalkParts, world: &World) {
    let day = parts.clock().now().date_naive();
    if let Err(error) = count_crisis_help(&**parts.store(), &world.name, day).await {
        tracing::warn!(%error, world.name = %world.name, "shown help was not counted");
    }
}
