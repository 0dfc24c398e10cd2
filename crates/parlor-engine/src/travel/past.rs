//! Describes to a language model what happened before an arrival, so that a plot can continue.

use super::incident::list;
use parlor_model::{Move, MovedBy, Name};
use parlor_world::prompt::{ExperienceKind, PromptExperience};
use std::fmt::Write;

/// Maximum scenes from elsewhere, per scene in the place's own window.
const ELSEWHERE: usize = 3;
const SCENES_MAX: usize = 40;

/// Describes the scene that sent the arrivals here, the place's latest `window` scenes, and what else happened to
/// those present. `recent` holds the moves that left the place, or whose scenes one of them witnessed, without duplicates,
/// oldest first. Empty if nothing is known or `window` is 0.
pub fn past(arrival: &Move, recent: &[Move], window: u32) -> String {
    let window = usize::try_from(window).unwrap_or(usize::MAX);
    let mut text = String::new();
    if window == 0 {
        return text;
    }

    // A move carries the scene that happened where it set out.
    if let Some(from) = &arrival.from
        && !arrival.characters.is_empty()
    {
        let who = travellers(arrival);
        let _ = writeln!(
            text,
            "{who} came here from {}, where this happened: {}",
            from.name,
            scene_with_outcome(arrival)
        );
    }

    let (here, elsewhere): (Vec<&Move>, Vec<&Move>) = recent
        .iter()
        .filter(|past_move| past_move.id != arrival.id)
        .partition(|past_move| {
            past_move
                .from
                .as_ref()
                .is_some_and(|from| from.slug == arrival.to.slug)
        });

    // Scenes at this place come first, and those elsewhere get what is left of the limit.
    let here = latest(&here, window.min(SCENES_MAX));
    if !here.is_empty() {
        text.push_str("What happened here lately, the latest last:\n");
    }
    for past_move in here {
        let _ = writeln!(text, "* {}", scene_with_outcome(past_move));
    }

    let scenes_left = SCENES_MAX.saturating_sub(here.len());
    let elsewhere = latest(
        &elsewhere,
        window.saturating_mul(ELSEWHERE).min(scenes_left),
    );
    if !elsewhere.is_empty() {
        text.push_str("What they did or saw elsewhere lately, the latest last:\n");
    }
    for past_move in elsewhere {
        let place = past_move
            .from
            .as_ref()
            .map_or("", |from| from.name.as_str());
        let who = travellers(past_move);
        let _ = writeln!(
            text,
            "* {who} at {place}: {}",
            scene_with_outcome(past_move)
        );
    }
    text
}

/// The scene of a move as the character called `speaker_name` has witnessed it. `None` if the move has none.
pub fn scene_experience(past_move: &Move, speaker_name: &Name) -> Option<PromptExperience> {
    if past_move.incident.text.is_empty() {
        return None;
    }

    let from = past_move.from.as_ref()?;
    let who_left = past_move
        .characters
        .iter()
        .map(|who| who.name.as_str().into());
    Some(PromptExperience {
        occasion: past_move.id.0,
        others: who_left
            .chain(past_move.incident.took_part.iter().cloned())
            .filter(|name| name != speaker_name)
            .collect(),
        kind: ExperienceKind::Scene {
            place: from.name.clone(),
        },
        text: match past_move.by {
            // The scene of a move by hand says only who leaves, and for where.
            MovedBy::Hand => scene_with_outcome(past_move),
            _ => format!(
                "{} Then {} left for {}.",
                scene_with_outcome(past_move),
                travellers(past_move),
                past_move.to.name
            ),
        },
        at: past_move.sent_at,
    })
}

/// The scene of a move, and what came of it.
pub(super) fn scene_with_outcome(past_move: &Move) -> String {
    let scene = &past_move.incident.text;
    past_move.outcome().map_or_else(
        || scene.clone(),
        |outcome| format!("{scene} What came of it: {outcome}"),
    )
}

/// The last `count` of them.
fn latest<'a, 'm>(moves: &'a [&'m Move], count: usize) -> &'a [&'m Move] {
    &moves[moves.len().saturating_sub(count)..]
}

fn travellers(past_move: &Move) -> String {
    let names: Vec<Name> = past_move
        .characters
        .iter()
        .map(|who| who.name.as_str().into())
        .collect();
    list(&names)
}
