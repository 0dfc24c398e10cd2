//! The rules of journeys ([`crate::settings::travel`]), as pure functions.
//!
//! ```text
//! arrival + place ──▶ decide ──▶ ArrivalOutcome::Send(departure) ──▶ (a written line, a dialect or a model tells what happens)
//!                                                        ──▶ settle ──▶ Effects
//! ```
//!
//! Each arrival leads to exactly one move, as long as its group has moves left. So the number of groups under way stays
//! constant, and nothing has to be counted across places. If a group's destination is down, the group continues from
//! another place ([`relief()`]), and the waiting travellers arrive when the place is back.

mod begin;
mod casting;
mod choose;
mod deck;
mod incident;
mod past;
mod question;
mod relief;
mod storyline;
mod watching;
mod written;

pub use begin::{at_home, begin};
pub use incident::{incident_of, prompt_of};
pub use past::{past, scene_experience};
pub use question::{TravelChoice, TravelQuestion, question_of};
pub use relief::relief;
pub use watching::{RunJourneys, has_watched};

use crate::settings::travel::Travel;
use chrono::{DateTime, Utc};
use parlor_model::conversations::travel::{Occupant, PlaceRecord};
use parlor_model::{
    Dice, Effects, Envelope, Guard, Incident, Move, MoveState, MovedBy, NewMove, OutboxRow, Slug,
    Traveller,
};
use parlor_world::{Character, Place, World};
use std::sync::Arc;
use std::time::Duration;

/// An arrival at a place, as the rules see it.
#[derive(Clone, Copy)]
pub struct Stop<'a> {
    pub world: &'a World,
    pub place: &'a Arc<Place>,
    /// The arriving move.
    pub arrival: &'a Move,
    /// The place's current state.
    pub record: &'a PlaceRecord,
    /// The slugs of places that are down. Nobody goes there.
    pub down: &'a [Slug],
    pub dice: Dice,
}

/// What an arrival leads to.
#[derive(Debug, Clone, PartialEq)]
pub enum ArrivalOutcome {
    /// It can never be handled.
    Refuse(String),
    /// It was handled before, or belongs to a run that is over.
    Nothing,
    /// The travellers arrive, and nobody moves on.
    Stay,
    /// Nobody here can move on, or no place has space, so the group waits.
    Wait,
    /// The travellers arrive, and this departure follows.
    Send(Departure),
}

/// Who goes where.
#[derive(Debug, Clone, PartialEq)]
pub struct Departure {
    /// The travellers, at least one, starting with the one who wanted to go.
    pub go: Vec<Arc<Character>>,
    /// The next stop.
    pub to: Arc<Place>,
    /// Their final destination, if `to` is only a stop on the way.
    pub bound_for: Option<Arc<Place>>,
    pub stay: Vec<Arc<Character>>,
}

impl Departure {
    /// The final destination.
    pub(crate) fn destination(&self) -> &Arc<Place> {
        self.bound_for.as_ref().unwrap_or(&self.to)
    }
}

impl Stop<'_> {
    /// What the arrival leads to, by the rules.
    pub fn decide(&self, travel: &Travel) -> ArrivalOutcome {
        if self.arrival.to.slug != self.place.slug {
            return ArrivalOutcome::Refuse(format!(
                "it is for '{}', not for '{}'",
                self.arrival.to.slug, self.place.slug
            ));
        }
        let Some(state) = self.record.arrival else {
            return ArrivalOutcome::Refuse(format!("the store has no move {}", self.arrival.id));
        };
        if state == MoveState::Arrived || self.record.run != Some(self.arrival.run) {
            return ArrivalOutcome::Nothing;
        }
        // A group that has already moved on from another place must not be sent on a second time.
        if !self.arrival.group_continues()
            || self.record.group_has_moved_on
            || self.world.places.len() < 2
        {
            return ArrivalOutcome::Stay;
        }

        self.pass_through()
            .or_else(|| choose::choose(self, travel))
            .map_or(ArrivalOutcome::Wait, ArrivalOutcome::Send)
    }

    /// Sends arrivals who are bound for another place onward, if there is a route.
    pub(crate) fn pass_through(&self) -> Option<Departure> {
        let bound_for = self.arrival.bound_for.as_ref()?;
        let destination = self.world.place(&bound_for.slug)?;
        if destination.slug == self.place.slug || !self.has_space(destination) {
            return None;
        }
        let to = self.way_to(destination)?;
        let arriving = self
            .people()
            .into_iter()
            .filter(|(occupant, _)| occupant.is_arriving);
        let space = self.space_at(&to).unwrap_or(usize::MAX);
        let travellers: Vec<_> = arriving.map(|(_, who)| who.clone()).take(space).collect();
        if travellers.is_empty() {
            return None;
        }
        Some(self.departure(travellers, to, destination))
    }

    /// The characters here, in the record's order, excluding any who have left the cast.
    pub(crate) fn people(&self) -> Vec<(&Occupant, &Arc<Character>)> {
        self.record
            .occupants
            .iter()
            .filter_map(|occupant| Some((occupant, self.world.character(&occupant.slug)?)))
            .collect()
    }

    /// The next stop on the way to `destination`. An intermediate place that is down or full is bypassed. `None` if
    /// there is no route at all.
    pub(crate) fn way_to(&self, destination: &Arc<Place>) -> Option<Arc<Place>> {
        let next = self.world.next_stop(self.place, destination);
        [next, destination]
            .into_iter()
            .find(|place| self.has_space(place))
            .cloned()
    }

    /// A departure in which `go` leave for `to`, bound for `destination`.
    pub(crate) fn departure(
        &self,
        go: Vec<Arc<Character>>,
        to: Arc<Place>,
        destination: &Arc<Place>,
    ) -> Departure {
        let stay = self
            .people()
            .into_iter()
            .map(|(_, who)| who)
            .filter(|who| !go.iter().any(|leaver| leaver.slug == who.slug));
        Departure {
            stay: stay.cloned().collect(),
            bound_for: (destination.slug != to.slug).then(|| destination.clone()),
            go,
            to,
        }
    }

    /// True if a place has space for one more.
    pub(crate) fn has_space(&self, place: &Place) -> bool {
        self.space_at(place).is_none_or(|free| free > 0)
    }

    /// How many more people a place has space for. `None` means unlimited.
    pub(crate) fn space_at(&self, place: &Place) -> Option<usize> {
        if self.down.contains(&place.slug) {
            return Some(0);
        }
        let capacity = place.capacity?;
        let place_index = self
            .world
            .places
            .iter()
            .position(|other| other.slug == place.slug)?;
        let crowd = self
            .record
            .crowd_sizes
            .get(place_index)
            .copied()
            .unwrap_or(0);
        Some(usize::try_from(capacity.saturating_sub(crowd)).unwrap_or(usize::MAX))
    }

    /// How many may leave together for `to`.
    pub(crate) fn group_max(&self, travel: &Travel, to: &Place) -> usize {
        self.space_at(to)
            .unwrap_or(usize::MAX)
            .min(travel.group_max as usize)
    }

    /// The effects of the arrival and, if there is one, of the departure that follows.
    pub fn settle(
        &self,
        departure: Option<(&Departure, Incident, MovedBy)>,
        now: DateTime<Utc>,
        pace: Duration,
    ) -> Effects {
        let arrival = self.arrival;
        let mut effects = Effects::none(arrival.id);
        effects.guard = Guard::Travel {
            world: self.world.name.clone(),
            run: arrival.run,
            arrives: Some(arrival.id),
            at: now,
        };
        let Some((departure, mut incident, by)) = departure else {
            return effects;
        };
        // The group's deck, which records the written lines that it has used, travels on unless the incident has a new
        // one.
        incident.deck = incident.deck.or_else(|| arrival.incident.deck.clone());

        let travellers: Vec<_> = departure
            .go
            .iter()
            .map(|who| traveller(self.world, who, self.tiredness_of(who), &departure.to.slug))
            .collect();
        let onward_move = Move {
            id: Move::onward_id(arrival.id),
            world: self.world.name.clone(),
            run: arrival.run,
            group: arrival.group,
            hop: arrival.hop.saturating_add(1),
            left: arrival.left.map(|left| left.saturating_sub(1)),
            from: Some(self.place.name_and_slug()),
            to: departure.to.name_and_slug(),
            bound_for: departure.bound_for.as_ref().map(|aim| aim.name_and_slug()),
            inbox: self.world.inbox_of_place(&departure.to),
            characters: departure
                .go
                .iter()
                .map(|character| character.name_and_slug())
                .collect(),
            tired: travellers.iter().map(|who| who.tired).collect(),
            incident,
            by,
            state: MoveState::Sent,
            sent_at: now,
            arrived_at: None,
        };

        effects.sends.push(arrival_row(&onward_move, pace));
        effects.moves.push(NewMove {
            journey: onward_move,
            travellers,
            capacity: departure.to.capacity,
        });
        effects
    }

    /// How tired a character at this place is. It is zero for one whom the record doesn't list.
    fn tiredness_of(&self, character: &Character) -> u32 {
        self.record
            .occupants
            .iter()
            .find(|occupant| occupant.slug == character.slug)
            .map_or(0, |occupant| occupant.tired)
    }
}

/// A character's tiredness after travelling to `to`.
pub fn traveller(world: &World, character: &Character, tired: u32, to: &Slug) -> Traveller {
    let is_home = is_home(world, character, to);
    Traveller {
        slug: character.slug.clone(),
        tired: if is_home { 0 } else { tired.saturating_add(1) },
    }
}

fn is_home(world: &World, who: &Character, place: &Slug) -> bool {
    world.home_of(who).is_some_and(|home| home.slug == *place)
}

/// The envelope of a move, on its way to the place, due one pace later.
pub fn arrival_row(sent_move: &Move, pace: Duration) -> OutboxRow {
    OutboxRow {
        inbox: sent_move.inbox.clone(),
        envelope: Arc::new(Envelope::arrival(sent_move)),
        due_at: sent_move.sent_at + pace,
        is_parked: false,
    }
}
