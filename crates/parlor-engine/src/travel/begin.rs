//! Starts a run: everyone is at home, and groups start from the places where people are.

use super::{arrival_row, deck};
use crate::settings::travel::Travel;
use chrono::{DateTime, Utc};
use parlor_model::process::dice::Roll;
use parlor_model::{
    ConversationId, Dice, EventId, Incident, Move, MoveState, MovedBy, NewTravelRun, RunId, Slug,
};
use parlor_world::{Place, World};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

/// Creates run `id` of a world, with dice from `seed`. The first group is due at once, and the others
/// are spread over one pace, so that scenes come one by one.
pub fn begin(
    world: &World,
    travel: &Travel,
    id: RunId,
    seed: u64,
    now: DateTime<Utc>,
    pace: Duration,
) -> NewTravelRun {
    let mut run = at_home(world, id, now);
    let places = starting_places(world, travel, &run, Dice::new(seed, id.0).roll("groups"));
    let groups = u32::try_from(places.len()).unwrap_or(u32::MAX);

    for (n, place) in (0..).zip(places) {
        // The run's moves are divided among the groups. A group whose share is zero doesn't start.
        let moves_left = travel.max_moves.map(|max| share(max, groups, n));
        if moves_left == Some(0) {
            break;
        }

        // A group starts with an empty move from nowhere, whose arrival picks its first travellers.
        let event = EventId::derive(id.0, &format!("group {n}"));
        let first_move = Move {
            id: event,
            world: world.name.clone(),
            run: id,
            group: ConversationId::derive(event.0, "group"),
            hop: 0,
            left: moves_left,
            from: None,
            to: place.name_and_slug(),
            bound_for: None,
            inbox: world.inbox_of_place(place),
            characters: Vec::new(),
            tired: Vec::new(),
            incident: Incident {
                deck: deck::initial_deck(travel, n, groups),
                ..Incident::default()
            },
            by: MovedBy::Start,
            state: MoveState::Sent,
            sent_at: now,
            arrived_at: None,
        };
        run.sends.push(arrival_row(&first_move, pace * n / groups));
        run.starts.push(first_move);
    }
    run
}

/// Draws the groups' starting places from people's homes. A place gets one group per `group_max` residents, so that
/// every group finds someone.
fn starting_places<'w>(
    world: &'w World,
    travel: &Travel,
    run: &NewTravelRun,
    mut roll: Roll,
) -> Vec<&'w Arc<Place>> {
    let mut residents_by_place: HashMap<&Slug, u32> = HashMap::new();
    for (_, place) in &run.cast {
        *residents_by_place.entry(place).or_default() += 1;
    }
    let groups_at = |place: &Place| {
        let residents = residents_by_place.get(&place.slug).copied().unwrap_or(0);
        // A place with fewer residents than a full group still starts one, unless it is empty.
        (residents / travel.group_max.max(1)).max(residents.min(1))
    };

    let groups = usize::try_from(travel.groups).unwrap_or(usize::MAX);
    let mut starting_places = Vec::new();
    // Each round gives one more group to every place that has residents for it.
    for round in 0.. {
        let mut candidates: Vec<_> = world
            .places
            .iter()
            .filter(|place| groups_at(place) > round)
            .collect();
        if candidates.is_empty() {
            break;
        }
        while !candidates.is_empty() && starting_places.len() < groups {
            starting_places.push(candidates.swap_remove(roll.below(candidates.len())));
        }
    }
    starting_places
}

/// A run in which everybody stays at home.
pub fn at_home(world: &World, id: RunId, now: DateTime<Utc>) -> NewTravelRun {
    NewTravelRun {
        id,
        world: world.name.clone(),
        at: now,
        cast: world
            .public_cast()
            .filter_map(|character| {
                Some((
                    character.slug.clone(),
                    world.home_of(character)?.slug.clone(),
                ))
            })
            .collect(),
        starts: Vec::new(),
        sends: Vec::new(),
    }
}

/// The `n`-th of `parts` nearly equal parts of `whole`.
fn share(whole: u32, parts: u32, n: u32) -> u32 {
    let parts = parts.max(1);
    whole / parts + u32::from(n < whole % parts)
}

#[cfg(test)]
mod tests {
    use super::share;

    #[test]
    fn dividing_a_number_into_shares_preserves_the_total() {
        for (whole, parts) in [(10, 3), (2, 5), (0, 4), (7, 7), (u32::MAX, 1000)] {
            let sum: u64 = (0..parts).map(|n| u64::from(share(whole, parts, n))).sum();
            assert_eq!(sum, u64::from(whole));
        }
    }
}
