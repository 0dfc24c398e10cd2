//! Chooses who travels, with whom, and where to, by preference and dice.

use super::{Departure, Stop, is_home};
use crate::settings::travel::Travel;
use parlor_model::conversations::travel::Occupant;
use parlor_model::process::dice::{Roll, weighted_index};
use parlor_world::{Character, Place, World};
use std::sync::Arc;

/// The extra weight of a place that a character likes to visit.
const HAUNT: f64 = 3.0;
/// The extra weight for each thing there that they like.
const LIKED_THING: f64 = 2.0;
/// Maximum number of liked things that count.
const LIKED_THINGS_MAX: usize = 3;
/// The extra weight of home.
const HOME: f64 = 0.5;
/// The extra weight for setting out, for someone who is tired and away from home.
const WEARY: f64 = 4.0;
/// A friend is this many times likelier to come along than a stranger.
const FRIEND_FACTOR: f64 = 8.0;

/// `None` when nobody is here, or no other place has space.
pub(super) fn choose(stop: &Stop<'_>, travel: &Travel) -> Option<Departure> {
    let people = stop.people();
    let mut roll = stop.dice.roll("travel");
    let weights: Vec<f64> = people
        .iter()
        .map(|(occupant, who)| 1.0 + WEARY * f64::from(wants_home(stop, travel, occupant, who)))
        .collect();
    let leader_index = pick(&mut roll, &weights)?;
    let (leader_occupant, leader) = *people.get(leader_index)?;
    let aim = draw_destination(stop, travel, leader_occupant, leader, &mut roll)?;
    let to = stop.way_to(&aim)?;

    let mut travellers = vec![leader.clone()];
    let group_max = stop.group_max(travel, &to);
    for (index, (occupant, other)) in people.iter().enumerate() {
        if index == leader_index {
            continue;
        }
        // Roll for everyone, so that a full group does not change anyone else's dice.
        let rolled = roll.unit();
        let chance = chance_to_come_along(stop, travel, leader, (*occupant, *other), &aim);
        if travellers.len() < group_max && rolled < chance {
            travellers.push((*other).clone());
        }
    }
    Some(stop.departure(travellers, to, &aim))
}

fn chance_to_come_along(
    stop: &Stop<'_>,
    travel: &Travel,
    leader: &Character,
    (occupant, who): (&Occupant, &Arc<Character>),
    to: &Place,
) -> f64 {
    if wants_home(stop, travel, occupant, who) && !is_home(stop.world, who, &to.slug) {
        return 0.0;
    }
    let are_friends = leader.friends.contains(&who.slug) || who.friends.contains(&leader.slug);
    let base = if are_friends {
        1.0
    } else {
        1.0 / FRIEND_FACTOR
    };
    travel.company * base
}

/// True if the character is away from home and tired.
pub(super) fn wants_home(
    stop: &Stop<'_>,
    travel: &Travel,
    occupant: &Occupant,
    who: &Character,
) -> bool {
    let is_away = stop
        .world
        .home_of(who)
        .is_some_and(|home| home.slug != stop.place.slug);
    is_away && occupant.tired >= travel.tired_after
}

/// The leader's home if they are tired and can get there. Otherwise a place that is drawn by how much they like it.
fn draw_destination(
    stop: &Stop<'_>,
    travel: &Travel,
    occupant: &Occupant,
    leader: &Arc<Character>,
    roll: &mut Roll,
) -> Option<Arc<Place>> {
    let world = stop.world;
    let is_open = |place: &Arc<Place>| stop.has_space(place) && stop.way_to(place).is_some();
    if wants_home(stop, travel, occupant, leader)
        && let Some(home) = world.home_of(leader).filter(|home| is_open(home))
    {
        return Some(home.clone());
    }

    let open_places: Vec<&Arc<Place>> = world
        .places
        .iter()
        .filter(|place| place.slug != stop.place.slug && is_open(place))
        .collect();
    let weights: Vec<_> = open_places
        .iter()
        .map(|place| liking(world, leader, place))
        .collect();
    open_places.get(pick(roll, &weights)?).copied().cloned()
}

/// How much a character likes going to a place. The base is 1, or 0 for a place that is only a passage.
fn liking(world: &World, who: &Character, place: &Place) -> f64 {
    let mut liking = if place.is_passage { 0.0 } else { 1.0 };
    if who.haunts.contains(&place.slug) {
        liking += HAUNT;
    }
    if is_home(world, who, &place.slug) {
        liking += HOME;
    }
    place
        .draws
        .iter()
        .filter(|draw| who.likes.iter().any(|like| like.eq_ignore_ascii_case(draw)))
        .take(LIKED_THINGS_MAX)
        .fold(liking, |sum, _| sum + LIKED_THING)
}

/// Picks an index with probability proportional to its weight.
fn pick(roll: &mut Roll, weights: &[f64]) -> Option<usize> {
    let point = roll.unit() * weights.iter().sum::<f64>();
    // If no weight is hit, as when all are zero, the last index is taken.
    weighted_index(point, weights.iter().copied()).or(weights.len().checked_sub(1))
}
