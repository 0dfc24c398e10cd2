//! A group continues from another place while its own move waits for a place that is down.

use chrono::{DateTime, Utc};
use parlor_model::{Incident, Move, MoveState, MovedBy, Slug};
use parlor_world::World;

/// The move with which the group of `waiting` continues: it restarts at the most crowded place. `crowds` lists the
/// slugs of places that are up, with their head counts. The travellers in `waiting` arrive once their place is back,
/// and a storyline that they were in is left unfinished.
/// `None` while nobody is at a place that is up.
///
/// Subtracts `group_max` from that crowd, so that the next group finds someone too.
#[must_use]
pub fn relief(
    world: &World,
    waiting: &Move,
    crowds: &mut [(Slug, u64)],
    group_max: u32,
    now: DateTime<Utc>,
) -> Option<Move> {
    let (place, people) = crowds
        .iter_mut()
        .filter(|(_, people)| *people > 0)
        .max_by_key(|(_, people)| *people)?;
    // Keep at least one, so that a group with no better place can still start here.
    *people = people.saturating_sub(group_max.into()).max(1);
    let place = world.place(place)?;
    Some(Move {
        id: Move::onward_id(waiting.id),
        hop: waiting.hop.saturating_add(1),
        from: None,
        to: place.name_and_slug(),
        bound_for: None,
        inbox: world.inbox_of_place(place),
        characters: Vec::new(),
        tired: Vec::new(),
        incident: Incident {
            deck: waiting.incident.deck.clone(),
            ..Incident::default()
        },
        by: MovedBy::Start,
        state: MoveState::Sent,
        sent_at: now,
        arrived_at: None,
        ..waiting.clone()
    })
}
