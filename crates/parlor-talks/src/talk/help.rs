//! Counts how often people are shown crisis help. This happens where a line is said or changed, so that it counts once
//! however many tabs show it.

use crate::talk::parts::TalkParts;
use crate::talk::stretch::MarkedLine;
use parlor_crisis::shown_help::ShownHelp;
use parlor_model::talks::talk::{SeatNumber, TalkLine};
use parlor_model::{MessageId, SpeakerRole};
use parlor_telemetry::count_crisis_help;
use parlor_world::World;
use uuid::Uuid;

/// Counts the help that is shown with a line that the person in `seat` has just said or changed, if there is any.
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

/// Returns and counts the help that a line would have been shown with, had it been stored.
pub(super) async fn for_refused_line(
    parts: &TalkParts,
    world: &World,
    text: &str,
    marked: &MarkedLine,
) -> Option<String> {
    let mut line =
        TalkLine::narration(MessageId(Uuid::nil()), text.to_owned(), parts.clock().now());
    line.role = SpeakerRole::User;
    line.care.clone_from(&marked.care);
    line.changes.in_story = marked.in_story;

    let help = ShownHelp::with_line(world.crisis.as_deref(), line.seat, &line)?;
    count(parts, world).await;
    Some(help.text)
}

pub(super) async fn count(parts: &TalkParts, world: &World) {
    let day = parts.clock().now().date_naive();
    if let Err(error) = count_crisis_help(&**parts.store(), &world.name, day).await {
        tracing::warn!(%error, world.name = %world.name, "shown help was not counted");
    }
}
