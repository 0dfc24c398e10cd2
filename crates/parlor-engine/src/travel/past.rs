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

    if let (Some(from), false) = (&arrival.from, arrival.characters.is_empty()) {
        let who = travellers(arrival);
        let _ = writeln!(
            text,
            "{who} came here from {}, where this happened: {}",
            from.name,
            told(arrival)
        );
    }

    let (here, elsewhere): (Vec<&Move>, Vec<&Move>) = recent
        .iter()
        .filter(|made| made.id != arrival.id)
        .partition(|made| {
            made.from
                .as_ref()
                .is_some_and(|from| from.slug == arrival.to.slug)
        });

    let here = latest(&here, window.min(SCENES_MAX));
    if !here.is_empty() {
        text.push_str("What happened here lately, the latest last:\n");
    }
    for made in here {
        let _ = writeln!(text, "* {}", told(made));
    }

    let left = SCENES_MAX.saturating_sub(here.len());
    let elsewhere = latest(&elsewhere, window.saturating_mul(ELSEWHERE).min(left));
    if !elsewhere.is_empty() {
        text.push_str("What they did or saw elsewhere lately, the latest last:\n");
    }
    for made in elsewhere {
        let place = made.from.as_ref().map_or("", |from| from.name.as_str());
        let who = travellers(made);
        let _ = writeln!(text, "* {who} at {place}: {}", told(made));
    }
    text
}

/// The scene of a move as the character called `me` has witnessed it. `None` if the move has none.
pub fn scene_experience(made: &Move, me: &Name) -> Option<PromptExperience> {
    if made.incident.text.is_empty() {
        return None;
    }

    let from = made.from.as_ref()?;
    let who_left = made.characters.iter().map(|who| who.name.as_str().into());
    Some(PromptExperience {
        occasion: made.id.0,
        others: who_left
            .chain(made.incident.took_part.iter().cloned())
            .filter(|name| name != me)
            .collect(),
        kind: ExperienceKind::Scene {
            place: from.name.clone(),
        },
        text: match made.by {
            // The scene of a move by hand says only who leaves, and for where.
            MovedBy::Hand => told(made),
            _ => format!(
                "{} Then {} left for {}.",
                told(made),
                travellers(made),
                made.to.name
            ),
        },
        at: made.sent_at,
    })
}

/// The scene of a move, and what came of it.
pub(super) fn told(made: &Move) -> String {
    let scene = &made.incident.text;
    made.outcome().map_or_else(
        || scene.clone(),
        |outcome| format!("{scene} What came of it: {outcome}"),
    )
}

/// The last `count` of them.
fn latest<'a, 'm>(moves: &'a [&'m Move], count: usize) -> &'a [&'m Move] {
    &moves[moves.len().saturating_sub(count)..]
}

fn travellers(made: &Move) -> String {
    let names: Vec<Name> = made
        .characters
        .iter()
        .map(|who| who.name.as_str().into())
        .collect();
    list(&names)
}
