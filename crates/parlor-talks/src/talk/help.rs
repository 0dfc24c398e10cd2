//! Counts how often people are shown crisis help. This happens where a line is said or changed, so that it counts once
//! however many tabs show it.

use crate::talk::parts::TalkParts;
use parlor_crisis::shown_help::ShownHelp;
use parlor_model::talks::talk::{SeatNumber, TalkLine};
use parlor_model::{LineCare, MessageId, SpeakerRole};
use parlor_services::talk::error::TalkError;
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

/// Adds to a refusal the help that the line would have been shown with, had it been stored with these marks.
pub(super) async fn with_refusal(
    parts: &TalkParts,
    world: &World,
    text: &str,
    (care, in_story): (Option<LineCare>, Option<bool>),
    refusal: TalkError,
) -> TalkError {
    let mut line =
        TalkLine::narration(MessageId(Uuid::nil()), text.to_owned(), parts.clock().now());
    line.role = SpeakerRole::User;
    line.care = care;
    line.changes.in_story = in_story;

    let help = ShownHelp::with_line(world.crisis.as_deref(), line.seat, &line);
    // A line that came too fast must cause no write.
    if help.is_some() && !matches!(refusal, TalkError::TooFast(_)) {
        count(parts, world).await;
    }
    refusal.with_help(help.map(|help| help.text))
}

pub(super) async fn count(parts: &TalkParts, world: &World) {
    let day = parts.clock().now().date_naive();
    if let Err(error) = count_crisis_help(&**parts.store(), &world.name, day).await {
        tracing::warn!(%error, world.name = %world.name, "shown help was not counted");
    }
}
