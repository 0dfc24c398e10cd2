//! Reserved characters: those that this process's models are currently choosing from, and those leaving on a move
//! that is being written. This stops two arrivals at one place from sending the same characters on.

use parking_lot::Mutex;
use parlor_model::Slug;
use parlor_model::conversations::travel::{Occupant, PlaceRecord};
use std::collections::HashSet;
use std::sync::Arc;

/// World, place, character.
type CharacterKey = (Slug, Slug, Slug);

/// A world and one of its places.
pub(super) type PlaceKey = (Slug, Slug);

/// All reserved characters.
#[derive(Clone, Default)]
pub(super) struct Reservations(Arc<Mutex<HashSet<CharacterKey>>>);

/// Keeps characters reserved until it is dropped.
pub(super) struct Reservation {
    all: Reservations,
    people: Vec<CharacterKey>,
}

impl Reservations {
    /// Reserves a place's free occupants and returns its record with only those, or unchanged if none is free.
    pub(super) fn reserve_free(
        &self,
        world: &Slug,
        place: &Slug,
        record: &PlaceRecord,
    ) -> (PlaceRecord, Reservation) {
        let mut reserved = self.0.lock();
        let key = |here: &Occupant| (world.clone(), place.clone(), here.slug.clone());
        let mut free = record.clone();
        free.occupants.retain(|here| !reserved.contains(&key(here)));
        let people: Vec<_> = free.occupants.iter().map(key).collect();
        reserved.extend(people.iter().cloned());
        drop(reserved);
        if free.occupants.is_empty() {
            free.occupants.clone_from(&record.occupants);
        }
        let all = self.clone();
        (free, Reservation { all, people })
    }

    /// Reserves these characters at a place.
    pub(super) fn reserve<'a>(
        &self,
        (world, place): &PlaceKey,
        people: impl Iterator<Item = &'a Slug>,
    ) -> Reservation {
        let people: Vec<_> = people
            .map(|who| (world.clone(), place.clone(), who.clone()))
            .collect();
        self.0.lock().extend(people.iter().cloned());
        let all = self.clone();
        Reservation { all, people }
    }

    /// Removes the reserved characters from a place's occupants.
    pub(super) fn remove_reserved(&self, (world, place): &PlaceKey, occupants: &mut Vec<Occupant>) {
        let reserved = self.0.lock();
        if !reserved.is_empty() {
            occupants.retain(|occupant| {
                !reserved.contains(&(world.clone(), place.clone(), occupant.slug.clone()))
            });
        }
    }

    /// Whether any character at a place is reserved.
    pub(super) fn has_any_at(&self, (world, place): &PlaceKey) -> bool {
        let reserved = self.0.lock();
        reserved.iter().any(|(w, p, _)| w == world && p == place)
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        let mut reserved = self.all.0.lock();
        for person in &self.people {
            reserved.remove(person);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn here(slug: &str) -> Occupant {
        Occupant {
            slug: Slug::new(slug).unwrap(),
            tired: 0,
            since: chrono::DateTime::UNIX_EPOCH,
            is_arriving: false,
        }
    }

    fn names(record: &PlaceRecord) -> Vec<&str> {
        record
            .occupants
            .iter()
            .map(|here| here.slug.as_str())
            .collect()
    }

    #[test]
    fn a_reserved_character_is_offered_again_only_if_nobody_else_is_there() {
        let world = Slug::new("w").unwrap();
        let hut = Slug::new("hut").unwrap();
        let reservations = Reservations::default();
        let record = |people: &[&str]| PlaceRecord {
            occupants: people.iter().map(|slug| here(slug)).collect(),
            ..PlaceRecord::default()
        };
        let (first, held) = reservations.reserve_free(&world, &hut, &record(&["a", "b"]));
        assert_eq!(names(&first), ["a", "b"]);
        let (second, _also_held) =
            reservations.reserve_free(&world, &hut, &record(&["a", "b", "c"]));
        assert_eq!(names(&second), ["c"]);
        let (third, nobody_held) = reservations.reserve_free(&world, &hut, &record(&["a"]));
        assert_eq!(names(&third), ["a"]);
        drop(nobody_held);
        assert_eq!(
            names(
                &reservations
                    .reserve_free(&world, &hut, &record(&["a", "d"]))
                    .0
            ),
            ["d"]
        );
        drop(held);
        assert_eq!(
            names(
                &reservations
                    .reserve_free(&world, &hut, &record(&["a", "d"]))
                    .0
            ),
            ["a", "d"]
        );
    }
}
