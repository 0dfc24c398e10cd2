//! This process's cache of places. It lets a batch of arrivals be decided without asking the store who is there, and
//! the next batch be decided while this one is being written.
//!
//! The cache is not authoritative: a move is written under its guard, which checks the store. If the store disagrees,
//! or an arrival would end without a move, the place is reloaded.

use super::reservations::{PlaceKey, Reservations};
use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_model::conversations::travel::{OCCUPANTS_MAX, Occupant, PlaceRecord};
use parlor_model::{Effects, Move, MoveState, Slug};
use parlor_world::Place;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use tokio::sync::OwnedMutexGuard;

/// A place is reloaded after this long, which picks up a pause, a new pace, and people who came by another route.
const FRESH_FOR: TimeDelta = TimeDelta::milliseconds(200);

/// All places that this process has loaded.
#[derive(Default)]
pub(super) struct PlaceCache(Mutex<HashMap<PlaceKey, Arc<tokio::sync::Mutex<CachedPlace>>>>);

/// A cached place. It excludes anyone in a move that is being written.
#[derive(Default)]
pub(super) struct CachedPlace {
    record: PlaceRecord,
    /// When the place was read; `None` if it must be reloaded.
    read_at: Option<DateTime<Utc>>,
    /// The record's occupants who came with the batch being decided.
    newcomers: HashSet<Slug>,
}

/// What one arrival brings to a place.
pub(super) struct Arrival {
    state: Option<MoveState>,
    /// The arrival's group has continued from another place.
    group_has_moved_on: bool,
    people: Vec<Occupant>,
}

impl PlaceCache {
    /// Locks a place, waiting until no other task is deciding there.
    pub(super) async fn lock(&self, place_key: &PlaceKey) -> OwnedMutexGuard<CachedPlace> {
        let cached = self.0.lock().entry(place_key.clone()).or_default().clone();
        cached.lock_owned().await
    }
}

impl Arrival {
    /// Builds the arrival from the move alone, or returns `None` if the move lacks information.
    pub(super) fn from_move(made: &Move) -> Option<Self> {
        let people = made
            .characters
            .iter()
            .zip(&made.tired)
            .map(|(who, tired)| Occupant {
                slug: who.slug.clone(),
                tired: *tired,
                since: made.sent_at,
                is_arriving: true,
            });
        (made.characters.len() == made.tired.len()).then(|| Self {
            state: Some(MoveState::Sent),
            // If the group was relieved, the guard rejects the onward move and the store is queried.
            group_has_moved_on: false,
            people: people.collect(),
        })
    }

    /// Builds the arrival from the store's record.
    pub(super) fn from_record(record: &PlaceRecord) -> Self {
        let people = record.occupants.iter().filter(|here| here.is_arriving);
        Self {
            state: record.arrival,
            group_has_moved_on: record.group_has_moved_on,
            people: people.cloned().collect(),
        }
    }
}

impl CachedPlace {
    pub(super) fn record(&self) -> &PlaceRecord {
        &self.record
    }

    /// Whether the cached state can be relied on.
    pub(super) fn is_reliable(&self, now: DateTime<Utc>) -> bool {
        self.read_at.is_some_and(|at| (now - at).abs() < FRESH_FOR)
            && !self.record.is_paused
            && self.record.run.is_some()
    }

    /// Caches a record read from the store, minus those who are leaving.
    pub(super) fn replace(
        &mut self,
        place_key: &PlaceKey,
        mut record: PlaceRecord,
        leaving: &Reservations,
        now: DateTime<Utc>,
    ) {
        record.occupants.retain(|here| !here.is_arriving);
        leaving.remove_reserved(place_key, &mut record.occupants);
        self.record = record;
        self.read_at = Some(now);
        self.newcomers.clear();
    }

    /// Adds an arrival that is about to be decided.
    pub(super) fn receive(&mut self, arrival: Arrival) {
        self.record.arrival = arrival.state;
        self.record.group_has_moved_on = arrival.group_has_moved_on;
        for occupant in arrival.people {
            self.record
                .occupants
                .retain(|known| known.slug != occupant.slug);
            self.record.occupants.push(occupant);
        }
    }

    /// Removes those who did not arrive after all.
    pub(super) fn drop_arriving(&mut self) {
        self.record.occupants.retain(|here| !here.is_arriving);
    }

    /// Applies an arrival and its onward moves, so that the batch's next arrival sees them.
    pub(super) fn apply(&mut self, effects: &Effects, places: &[Arc<Place>]) {
        let occupants = &mut self.record.occupants;
        for new_move in &effects.moves {
            occupants.retain(|occupant| {
                new_move
                    .travellers
                    .iter()
                    .all(|traveller| traveller.slug != occupant.slug)
            });

            let group_size = u32::try_from(new_move.travellers.len()).unwrap_or(u32::MAX);
            let origin = new_move.journey.from.as_ref().map(|from| &from.slug);
            for (place, crowd) in places.iter().zip(&mut self.record.crowd_sizes) {
                if place.slug == new_move.journey.to.slug {
                    *crowd = crowd.saturating_add(group_size);
                } else if Some(&place.slug) == origin {
                    *crowd = crowd.saturating_sub(group_size);
                }
            }
        }

        for occupant in occupants.iter_mut().filter(|occupant| occupant.is_arriving) {
            occupant.is_arriving = false;
            self.newcomers.insert(occupant.slug.clone());
        }
    }

    /// Ends a decided batch. Removes and returns its newcomers who stay; they count as present once it is written.
    pub(super) fn take_newcomers(&mut self) -> Vec<Occupant> {
        let newcomers = std::mem::take(&mut self.newcomers);
        self.record
            .occupants
            .extract_if(.., |here| newcomers.contains(&here.slug))
            .collect()
    }

    /// Adds the newcomers of a batch that has been written.
    pub(super) fn add_newcomers(&mut self, newcomers: Vec<Occupant>) {
        let occupants = &mut self.record.occupants;
        for newcomer in newcomers {
            if occupants.len() < OCCUPANTS_MAX as usize
                && occupants.iter().all(|known| known.slug != newcomer.slug)
            {
                occupants.push(newcomer);
            }
        }
    }

    /// Invalidates the cached state after it proved wrong.
    pub(super) fn invalidate(&mut self) {
        self.read_at = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::{
        ConversationId, EventId, Incident, MovedBy, NameAndSlug, NewMove, RunId, Traveller,
    };

    fn slug(text: &str) -> Slug {
        Slug::new(text).unwrap()
    }

    fn made(from: &str, to: &str, who: &[&str]) -> Move {
        let named = |text: &str| NameAndSlug::new(slug(text), text);
        Move {
            id: EventId(uuid::Uuid::from_u128(1)),
            world: slug("w"),
            run: RunId(uuid::Uuid::from_u128(2)),
            group: ConversationId(uuid::Uuid::from_u128(3)),
            hop: 1,
            left: None,
            from: Some(named(from)),
            to: named(to),
            bound_for: None,
            inbox: String::new(),
            characters: who.iter().map(|who| named(who)).collect(),
            tired: who.iter().map(|_| 1).collect(),
            incident: Incident::default(),
            by: MovedBy::Script,
            state: MoveState::Sent,
            sent_at: DateTime::UNIX_EPOCH,
            arrived_at: None,
        }
    }

    fn leaving(to: &str, who: &[&str]) -> Effects {
        let travellers = who.iter().map(|who| Traveller {
            slug: slug(who),
            tired: 1,
        });
        let mut effects = Effects::none(EventId(uuid::Uuid::from_u128(4)));
        effects.moves.push(NewMove {
            journey: made("hut", to, who),
            travellers: travellers.collect(),
            capacity: None,
        });
        effects
    }

    fn names(here: &[Occupant]) -> Vec<&str> {
        here.iter().map(|here| here.slug.as_str()).collect()
    }

    /// A hut with these people, in the run, as it was just read.
    fn hut(people: &[&str]) -> CachedPlace {
        let arrival = Arrival::from_move(&made("hall", "hut", people)).unwrap();
        let people = arrival.people.into_iter().map(|here| Occupant {
            is_arriving: false,
            ..here
        });
        let record = PlaceRecord {
            run: Some(RunId(uuid::Uuid::from_u128(2))),
            occupants: people.collect(),
            crowd_sizes: vec![3, 1],
            ..PlaceRecord::default()
        };
        let mut cached = CachedPlace::default();
        let place_key = (slug("w"), slug("hut"));
        cached.replace(
            &place_key,
            record,
            &Reservations::default(),
            DateTime::UNIX_EPOCH,
        );
        cached
    }

    #[test]
    fn newcomers_are_visible_to_their_batch_at_once_and_to_others_after_the_commit() {
        let places = ["hut", "hall"].map(|name| Arc::new(Place::new(slug(name), name)));
        let mut cached = hut(&["a", "b"]);
        cached.receive(Arrival::from_move(&made("hall", "hut", &["c", "d"])).unwrap());
        assert_eq!(names(&cached.record().occupants), ["a", "b", "c", "d"]);
        cached.apply(&leaving("hall", &["a", "c"]), &places);
        assert_eq!(names(&cached.record().occupants), ["b", "d"]);
        assert_eq!(cached.record().crowd_sizes, [1, 3]);

        cached.receive(Arrival::from_move(&made("hall", "hut", &["e"])).unwrap());
        cached.drop_arriving();
        let stay = cached.take_newcomers();
        assert_eq!(
            (names(&cached.record().occupants), names(&stay)),
            (vec!["b"], vec!["d"])
        );
        cached.add_newcomers(stay);
        assert_eq!(names(&cached.record().occupants), ["b", "d"]);
    }

    #[test]
    fn a_cached_place_is_not_trusted_once_it_is_old_paused_or_invalidated() {
        let mut cached = hut(&["a"]);
        let soon = DateTime::UNIX_EPOCH + FRESH_FOR / 2;
        assert!(cached.is_reliable(soon) && !cached.is_reliable(soon + FRESH_FOR));
        cached.record.is_paused = true;
        assert!(!cached.is_reliable(soon));
        cached.record.is_paused = false;
        cached.invalidate();
        assert!(!cached.is_reliable(soon));
    }

    #[test]
    fn a_relieved_group_does_not_end_the_groups_that_arrive_with_it_or_after_it() {
        let record = |relieved| PlaceRecord {
            arrival: Some(MoveState::Sent),
            group_has_moved_on: relieved,
            ..PlaceRecord::default()
        };
        let mut cached = CachedPlace::default();
        let place_key = (slug("w"), slug("hut"));
        let nobody = Reservations::default();
        cached.replace(&place_key, record(true), &nobody, DateTime::UNIX_EPOCH);

        for relieved in [true, false, true] {
            cached.receive(Arrival::from_record(&record(relieved)));
            assert_eq!(cached.record().group_has_moved_on, relieved);
        }
        cached.receive(Arrival::from_move(&made("hall", "hut", &["a"])).unwrap());
        assert!(!cached.record().group_has_moved_on);
    }

    #[test]
    fn an_incomplete_move_yields_no_arrival() {
        let mut old = made("hall", "hut", &["a"]);
        old.tired.clear();
        assert!(Arrival::from_move(&old).is_none());
    }
}
