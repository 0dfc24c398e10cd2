//! Journeys: every character is in exactly one place, only those who are at a place can leave it, and the same arrival
//! is always decided the same way.

use crate::stage::{now, world_of};
use parlor_engine::settings::travel::Travel;
use parlor_engine::travel::{
    ArrivalOutcome, Departure, Stop, TravelChoice, begin, incident_of, past, question_of, relief,
};
use parlor_model::conversations::travel::{Occupant, PlaceRecord, SCENE_WORDS_MAX};
use parlor_model::{Dice, Effects, Guard, Move, MoveState, MovedBy, RunId, Slug};
use parlor_world::{Character, Place, World};
use proptest::prelude::*;
use serde_json::json;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

const PLACES: [&str; 4] = ["Tower", "Library", "Hut", "Pitch"];

fn slug(text: &str) -> Slug {
    Slug::of_name(text).unwrap()
}

/// The capacity of each place.
const CAPACITY: u32 = 3;

/// `size` characters, at home in the places in turn; neighbours are friends.
fn world(size: usize) -> Arc<World> {
    let character = |n: usize| Character {
        dialect: "d".into(),
        place: Some(slug(PLACES[n % PLACES.len()])),
        haunts: vec![slug(PLACES[(n + 1) % PLACES.len()])],
        friends: vec![slug(&format!("C{}", (n + 1) % size))],
        likes: vec!["books".into()],
        ..Character::new(slug(&format!("C{n}")), format!("C{n}"))
    };
    let plain = world_of((0..size).map(character).collect(), json!({"travel": {}}));
    let mut world = (*plain).clone();
    let place = |name: &&str| {
        Arc::new(Place {
            capacity: Some(CAPACITY),
            draws: vec!["books".into()],
            ..Place::new(slug(name), *name)
        })
    };
    world.places = PLACES.iter().map(place).collect();
    Arc::new(world)
}

/// Where everybody is, as a store keeps it.
struct Map {
    world: Arc<World>,
    travel: Travel,
    seed: u64,
    run: RunId,
    whereabouts: BTreeMap<Slug, (Slug, MoveState, Option<Move>, u32)>,
    moves: BTreeMap<parlor_model::EventId, Move>,
    journeys: BTreeMap<Slug, Vec<Move>>,
    queue: VecDeque<Move>,
    down: Vec<Slug>,
}

impl Map {
    fn new(world: Arc<World>, travel: Travel, seed: u64) -> Self {
        let run = begin(
            &world,
            &travel,
            RunId(Uuid::from_u128(5)),
            seed,
            now(),
            Duration::ZERO,
        );
        assert_eq!(run.starts.len(), run.sends.len());
        let home = |(who, place): &(Slug, Slug)| {
            (who.clone(), (place.clone(), MoveState::Arrived, None, 0))
        };
        Self {
            whereabouts: run.cast.iter().map(home).collect(),
            moves: run.starts.iter().map(|m| (m.id, m.clone())).collect(),
            queue: run.starts.iter().cloned().collect(),
            journeys: BTreeMap::new(),
            down: Vec::new(),
            run: run.id,
            world,
            travel,
            seed,
        }
    }

    fn record(&self, arrival: &Move) -> PlaceRecord {
        let here =
            |(who, (place, state, made, tired)): (&Slug, &(Slug, MoveState, Option<Move>, u32))| {
                let arriving =
                    *state == MoveState::Sent && made.as_ref().map(|m| m.id) == Some(arrival.id);
                let is_here =
                    *place == arrival.to.slug && (arriving || *state == MoveState::Arrived);
                is_here.then(|| Occupant {
                    slug: who.clone(),
                    tired: *tired,
                    since: now(),
                    is_arriving: arriving,
                })
            };
        let crowd = |place: &Arc<Place>| {
            let there = self
                .whereabouts
                .values()
                .filter(|(at, ..)| *at == place.slug);
            u32::try_from(there.count()).unwrap()
        };
        PlaceRecord {
            run: Some(self.run),
            arrival: self.moves.get(&arrival.id).map(|m| m.state),
            group_has_moved_on: self.moves.contains_key(&Move::onward_id(arrival.id)),
            occupants: self.whereabouts.iter().filter_map(here).collect(),
            crowd_sizes: self.world.places.iter().map(crowd).collect(),
            is_paused: false,
            pace: None,
        }
    }

    fn with_stop<T>(&self, arrival: &Move, work: impl FnOnce(&Stop<'_>) -> T) -> T {
        let place = self.world.place(&arrival.to.slug).unwrap();
        let record = self.record(arrival);
        work(&Stop {
            world: &self.world,
            place,
            arrival,
            record: &record,
            down: &self.down,
            dice: Dice::new(self.seed, arrival.id.0),
        })
    }

    /// Handles an arrival, and checks the outcome against who is there.
    fn receive(&mut self, arrival: &Move) {
        let (onward, again, effects) = self.with_stop(arrival, |stop| {
            let onward = stop.decide(&self.travel);
            let departure = match &onward {
                ArrivalOutcome::Send(departure) => {
                    let incident = incident_of(stop.place, departure, None);
                    assert!(incident.text.split_whitespace().count() <= SCENE_WORDS_MAX);
                    Some((departure, incident, MovedBy::Script))
                }
                _ => None,
            };
            let effects = stop.settle(departure, now(), Duration::ZERO);
            (onward.clone(), stop.decide(&self.travel), effects)
        });
        assert_eq!(onward, again, "the same arrival decides the same way");
        match onward {
            ArrivalOutcome::Nothing => {}
            ArrivalOutcome::Wait => self.queue.push_back(arrival.clone()),
            ArrivalOutcome::Refuse(why) => panic!("{why}"),
            ArrivalOutcome::Stay | ArrivalOutcome::Send(_) => self.apply(arrival, effects),
        }
    }

    fn apply(&mut self, arrival: &Move, effects: Effects) {
        assert_eq!(
            effects.guard,
            Guard::Travel {
                world: self.world.name.clone(),
                run: self.run,
                arrives: Some(arrival.id),
                at: now(),
            }
        );
        self.moves.get_mut(&arrival.id).unwrap().state = MoveState::Arrived;
        for who in &arrival.characters {
            let at = self.whereabouts.get_mut(&who.slug).unwrap();
            assert_eq!((&at.0, at.1), (&arrival.to.slug, MoveState::Sent));
            at.1 = MoveState::Arrived;
        }
        assert_eq!(effects.moves.len(), effects.sends.len());
        for new in effects.moves {
            assert!(!new.journey.characters.is_empty());
            assert!(new.journey.characters.len() <= self.travel.group_max as usize);
            assert_ne!(new.journey.from.as_ref(), Some(&new.journey.to));
            for (who, traveller) in new.journey.characters.iter().zip(&new.travellers) {
                let at = self.whereabouts.get_mut(&who.slug).unwrap();
                assert_eq!(who.slug, traveller.slug);
                assert_eq!(
                    (Some(&at.0), at.1),
                    (
                        new.journey.from.as_ref().map(|from| &from.slug),
                        MoveState::Arrived
                    ),
                    "only who is there goes"
                );
                *at = (
                    new.journey.to.slug.clone(),
                    MoveState::Sent,
                    Some(new.journey.clone()),
                    traveller.tired,
                );
                self.journeys
                    .entry(who.slug.clone())
                    .or_default()
                    .push(new.journey.clone());
            }
            let to = &new.journey.to.slug;
            let there = self.whereabouts.values().filter(|(at, ..)| at == to);
            let capacity = self.world.place(to).unwrap().capacity;
            assert_eq!(new.capacity, capacity);
            assert!(
                capacity.is_none_or(|capacity| there.count() <= capacity as usize),
                "{to} is too full"
            );
            self.moves.insert(new.journey.id, new.journey.clone());
            self.queue.push_back(new.journey);
        }
    }

    /// Groups whose moves wait for a place that is down go on from elsewhere.
    fn relieve(&mut self) {
        let is_up = |place: &&Arc<Place>| !self.down.contains(&place.slug);
        let crowd = |place: &Arc<Place>| {
            let all = self.whereabouts.values();
            let here =
                all.filter(|(at, state, ..)| *at == place.slug && *state == MoveState::Arrived);
            (place.slug.clone(), here.count() as u64)
        };
        let up = self.world.places.iter().filter(is_up);
        let mut up: Vec<(Slug, u64)> = up.map(crowd).collect();
        let waiting = self.queue.iter().filter(|made| {
            let is_relieved = self.moves.contains_key(&Move::onward_id(made.id));
            self.down.contains(&made.to.slug) && made.group_continues() && !is_relieved
        });
        let group_max = self.travel.group_max;
        let starts =
            waiting.filter_map(|made| relief(&self.world, made, &mut up, group_max, now()));
        for start in starts.collect::<Vec<_>>() {
            assert!(!self.down.contains(&start.to.slug));
            self.moves.insert(start.id, start.clone());
            self.queue.push_back(start);
        }
    }

    /// Handles up to `steps` arrivals, every third one twice. Arrivals for a place that is down stay in the queue.
    fn go(&mut self, steps: usize) {
        for n in 0..steps {
            self.relieve();
            let next = self
                .queue
                .iter()
                .position(|made| !self.down.contains(&made.to.slug));
            let Some(arrival) = next.and_then(|next| self.queue.remove(next)) else {
                return;
            };
            self.receive(&arrival);
            if n % 3 == 0 {
                self.receive(&arrival);
            }
        }
    }

    fn made(&self) -> usize {
        self.moves
            .values()
            .filter(|m| m.by != MovedBy::Start)
            .count()
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn everybody_is_in_one_place_and_journeys_have_no_gap(seed: u64, size in 2usize..14, groups in 1u32..6) {
        let mut map = Map::new(world(size), Travel { groups, ..Travel::default() }, seed);
        map.go(200);
        prop_assert_eq!(map.whereabouts.len(), size);
        for (who, moves) in &map.journeys {
            for pair in moves.windows(2) {
                prop_assert_eq!(Some(&pair[0].to), pair[1].from.as_ref(), "{} jumps", who);
            }
            prop_assert_eq!(&moves.last().unwrap().to.slug, &map.whereabouts[who].0);
        }
    }

    #[test]
    fn a_run_ends_after_its_moves(seed: u64, max in 1u32..60, groups in 1u32..6) {
        let travel = Travel { groups, max_moves: Some(max), ..Travel::default() };
        let mut map = Map::new(world(8), travel, seed);
        map.go(1_000);
        prop_assert!(map.queue.is_empty());
        prop_assert_eq!(map.made(), max as usize);
        prop_assert!(map.whereabouts.values().all(|(_, state, ..)| *state == MoveState::Arrived));
    }

    #[test]
    fn the_choice_of_a_model_is_checked_against_who_is_there(seed: u64, names in prop::collection::vec("C[0-9]{1,2}|Gandalf", 0..8), to in "Tower|Library|Mordor|Hut") {
        let map = Map::new(world(8), Travel::default(), seed);
        let arrival = map.queue[0].clone();
        let choice = TravelChoice { go: names, to: to.clone(), scene: "A toad escapes.".into(), consequence: "all run".into() };
        let departure: Option<Departure> = map.with_stop(&arrival, |stop| choice.apply_at(stop, &map.travel)).map(|(d, _)| d);
        if let Some(departure) = departure {
            prop_assert_eq!(&departure.to.name, &to);
            prop_assert_ne!(&departure.to.slug, &arrival.to.slug);
            for who in &departure.go {
                prop_assert_eq!(&map.whereabouts[&who.slug].0, &arrival.to.slug);
            }
        }
    }
}

#[test]
fn a_place_that_is_down_stops_nobody_else() {
    const MAX: u32 = 150;
    for seed in 0..60 {
        let travel = Travel {
            groups: 1 + seed % 4,
            max_moves: Some(MAX),
            ..Travel::default()
        };
        let mut map = Map::new(without_capacities(12), travel, seed.into());
        map.go(seed as usize % 20);
        let down = map.world.places[seed as usize % PLACES.len()].slug.clone();
        map.down = vec![down.clone()];
        let sent_there = |map: &Map| {
            let moves = map.moves.values();
            moves.filter(|made| made.to.slug == down).count()
        };
        let made = map.made();
        let sent = sent_there(&map);
        map.go(90);
        assert!(
            map.made() >= made + 40,
            "seed {seed}: the others still move"
        );
        assert_eq!(sent_there(&map), sent, "nobody sets out for it");
        let is_waiting = |who: &&Slug| map.whereabouts[*who].1 == MoveState::Sent;
        let waiting: Vec<Slug> = map.whereabouts.keys().filter(is_waiting).cloned().collect();

        map.down.clear();
        map.go(1_000);
        assert!(map.queue.is_empty(), "seed {seed}");
        assert_eq!(
            map.made(),
            MAX as usize,
            "seed {seed}: as many moves as ever"
        );
        for who in waiting {
            assert_eq!(map.whereabouts[&who].1, MoveState::Arrived, "{who}");
        }
        for moves in map.journeys.values() {
            let mut pairs = moves.windows(2);
            assert!(pairs.all(|pair| Some(&pair[0].to) == pair[1].from.as_ref()));
        }
    }
}

#[test]
fn while_all_other_places_are_down_a_group_waits_where_it_is() {
    let mut map = Map::new(
        world(8),
        Travel {
            groups: 1,
            ..Travel::default()
        },
        3,
    );
    let here = map.queue[0].to.slug.clone();
    let places = map.world.places.iter().map(|place| place.slug.clone());
    map.down = places.filter(|place| *place != here).collect();
    map.go(5);
    assert!(map.made() == 0 && !map.queue.is_empty());
    map.down.clear();
    map.go(5);
    assert!(map.made() > 0);
}

/// The same world, but its places have no capacity limit.
fn without_capacities(size: usize) -> Arc<World> {
    let mut world = (*world(size)).clone();
    for place in &mut world.places {
        Arc::make_mut(place).capacity = None;
    }
    Arc::new(world)
}

/// The same, but the only way to the Pitch is through the Hut.
fn with_a_passage(size: usize) -> Arc<World> {
    let mut world = (*without_capacities(size)).clone();
    for place in &mut world.places {
        let place = Arc::make_mut(place);
        place.is_passage = place.name == "Hut";
        place.via = (place.name == "Pitch").then(|| slug("Hut"));
    }
    Arc::new(world)
}

#[test]
fn a_journey_to_a_distant_place_goes_through_its_passage() {
    let mut map = Map::new(with_a_passage(12), Travel::default(), 7);
    map.go(600);
    let all: Vec<&Move> = map.journeys.values().flatten().collect();
    let passing = all.iter().filter(|made| made.bound_for.is_some());
    assert!(passing.count() > 50);
    for made in all {
        let from = &made.from.as_ref().unwrap().name;
        let to = &made.to.name;
        assert!(to != "Pitch" || from == "Hut", "from {from} to {to}");
        assert!(from != "Pitch" || to == "Hut", "from {from} to {to}");
    }
    for moves in map.journeys.values() {
        for pair in moves.windows(2) {
            if let Some(aim) = &pair[0].bound_for {
                assert_eq!((pair[0].to.name.as_str(), &pair[1].to), ("Hut", aim));
            }
        }
    }
    map.down = vec![slug("Hut")];
    let before = map.made();
    map.go(100);
    assert!(
        map.made() > before + 50,
        "a passage that is down is gone round"
    );
}

#[test]
fn the_question_to_a_model_includes_friends_history_and_routes() {
    let mut world = (*with_a_passage(8)).clone();
    world.memory.window = 2;
    let travel = Travel {
        directions: Some("Now and then somebody casts a spell.".to_owned()),
        ..Travel::default()
    };
    let map = Map::new(Arc::new(world), travel, 7);
    let arrival = Move {
        to: map.world.places[0].name_and_slug(),
        ..map.queue[0].clone()
    };
    let scene = |from: &str, to: &str, who: &str, text: &str| Move {
        id: parlor_model::EventId::derive(arrival.id.0, text),
        from: map
            .world
            .find_place(from)
            .map(|place| place.name_and_slug()),
        to: map.world.find_place(to).unwrap().name_and_slug(),
        characters: vec![map.world.find_character(who).unwrap().name_and_slug()],
        incident: parlor_model::Incident {
            text: text.to_owned(),
            ..Default::default()
        },
        ..arrival.clone()
    };
    let here = arrival.to.name.clone();
    let came = scene("Library", &here, "C1", "A book bit C1.");
    let recent = [
        scene(&here, "Hut", "C5", "The stairs moved."),
        scene("Hut", "Library", "C1", "C1 lost a shoe."),
        came.clone(),
    ];
    let asked = map.with_stop(&arrival, |stop| {
        question_of(stop, stop.record, &map.travel, None)
    });
    assert!(
        asked
            .setting
            .ends_with("\nNow and then somebody casts a spell.")
    );
    let text = asked.text(&past(&came, &recent, 2));
    for part in [
        "; friends: C",
        "Likes: books.",
        "C1 came here from Library, where this happened: A book bit C1.\n",
        "What happened here lately, the latest last:\n* The stairs moved.\n",
        "What they did or saw elsewhere lately, the latest last:\n* C1 at Hut: C1 lost a shoe.\nOther places:\n",
        "- Pitch:  One goes there by way of Hut.\n",
        "- Hut:  One only passes there, on the way to others.\n",
    ] {
        assert!(text.contains(part), "{part:?} is not in:\n{text}");
    }
    assert_eq!(past(&came, &recent, 0), "");
}

#[test]
fn a_tired_character_goes_home() {
    let mut map = Map::new(
        world(2),
        Travel {
            groups: 1,
            tired_after: 1,
            group_max: 1,
            ..Travel::default()
        },
        3,
    );
    map.go(40);
    for moves in map.journeys.values() {
        let home = moves[0].from.as_ref().unwrap();
        let away = moves.iter().filter(|made| made.to != *home).count();
        assert!(
            away * 2 <= moves.len() + 1,
            "every other move is a way home: {moves:?}"
        );
    }
}

#[test]
fn friends_travel_together() {
    let travel = Travel {
        groups: 1,
        company: 1.0,
        ..Travel::default()
    };
    let mut with = 0;
    let mut alone = 0;
    for seed in 0..200 {
        let mut map = Map::new(world(8), travel.clone(), seed);
        // C0 and C1 are friends; put everybody into the tower.
        for at in map.whereabouts.values_mut() {
            at.0 = slug("Tower");
        }
        let arrival = Move {
            to: map.world.places[0].name_and_slug(),
            ..map.queue[0].clone()
        };
        map.moves.insert(arrival.id, arrival.clone());
        map.receive(&arrival);
        let made = map.queue.back().unwrap();
        let first = &made.characters[0];
        let n: usize = first.name[1..].parse().unwrap();
        let next = format!("C{}", (n + 1) % 8);
        if made.characters.iter().any(|c| c.name == next) {
            with += 1
        } else {
            alone += 1
        }
    }
    assert!(with > alone * 3, "{with} with a friend, {alone} without");
}

#[test]
fn a_scene_that_is_too_long_is_shortened() {
    let world = world(3);
    let departure = Departure {
        go: vec![world.cast[0].clone()],
        to: world.places[1].clone(),
        bound_for: None,
        stay: vec![world.cast[1].clone()],
    };
    let place = &world.places[0];
    let told = |words: &str| incident_of(place, &departure, Some(words.to_owned()));

    let duel = told("C0 and C1 duel over a cauldron; C0 goes to read up on it.");
    assert_eq!(
        duel.text,
        "C0 and C1 duel over a cauldron; C0 goes to read up on it."
    );
    assert_eq!(duel.consequence, "C0 goes to read up on it");
    assert_eq!(duel.took_part, ["C0", "C1"]);

    let long = format!("A toad escapes; {}", "and on ".repeat(30));
    assert_eq!(told(&long).text, "A toad escapes.");
    assert_eq!(told(&"on ".repeat(30)).text, "C0 leaves Tower for Library.");
    assert_eq!(told(" \n ").text, "C0 leaves Tower for Library.");
    assert_eq!(told("a\u{0}b\nc").text, "a b c");
}

/// What a run does, one line for each move.
fn told(map: &Map) -> String {
    let mut moves: Vec<&Move> = map.moves.values().collect();
    moves.sort_by_key(|made| (made.group, made.hop));
    let line = |made: &&Move| {
        let who: Vec<_> = made
            .characters
            .iter()
            .map(|who| who.slug.as_str())
            .collect();
        format!(
            "{} {} {:?} {}\n",
            made.id,
            made.to.slug,
            made.left,
            who.join(" ")
        )
    };
    moves.iter().map(line).collect()
}

#[test]
fn a_run_without_failures_matches_its_recorded_hash() {
    let mut map = Map::new(world(11), Travel::default(), 7);
    map.go(500);
    let told = told(&map);
    let hash = told.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    });
    assert_eq!(
        (told.lines().count(), hash),
        (336, 18_010_577_669_306_209_400)
    );
}
