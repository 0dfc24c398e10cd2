//! Written incidents and storylines, on a simulated clock: they fit their characters, hold together, and rarely repeat.

use async_trait::async_trait;
use parlor_engine::travel::{self, Stop};
use parlor_model::conversations::travel::{Occupant, PlaceRecord};
use parlor_model::{Dice, ManualClock, Move, MoveState, RunId, Slug};
use parlor_ports::store::{Change, Happening, Store};
use parlor_sandbox::Scenario;
use parlor_server::process::{steps::simulated_store, wiring};
use parlor_services::decision::{DecisionError, DecisionModel, DecisionRequest};
use parlor_store_sqlite::SqliteOptions;
use parlor_workers::play::play_travel;
use parlor_workers::{StepResult, StepRunner};
use parlor_world::World;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use uuid::Uuid;

const TEN_MINUTES: Duration = Duration::from_secs(600);

/// One group, whose storyline begins whenever it can.
const VILLAGE: &str = r#"
world = { name = "village" }
routing = { inbox = "place" }
places = [{ name = "Mill" }, { name = "Harbour" }, { name = "Green" }]
characters = [
  { name = "Ada", place = "mill", groups = ["red"] },
  { name = "Bo", place = "mill", groups = ["blue"] },
  { name = "Rex", place = "mill", groups = ["dog"] },
]

[mechanics.travel]
groups = 1
incidents = [{ who = { a = ["red", "blue", "dog"] }, lines = ["{a} walked."] }]

[[mechanics.travel.storylines]]
title = "The {thing}"
chance = 1.0
who = { a = ["red", "blue"], b = ["red", "blue"] }
sides = ["Red", "Blue"]
things = ["cup", "shield"]
scenes = [
  { part = 1, at = ["mill"], lines = ["{a} and {b} play for the {thing}."] },
  { part = 2, at = ["green"], points = 3, lines = ["{scorer} scores: {score}."] },
  { part = 3, lines = ["{winner.side} takes the {thing}."] },
]
"#;

fn load(text: &str) -> anyhow::Result<Arc<World>> {
    Ok(parlor_world_files::load_from("village.toml", text, &BTreeMap::new())?.0)
}

/// A world with a store, which outlasts the runners that work on it.
struct Country {
    world: Arc<World>,
    seed: u64,
    store: Arc<dyn Store>,
    clock: Arc<ManualClock>,
}

impl Country {
    async fn new(world: &Arc<World>, seed: u64) -> Self {
        let (store, clock) = simulated_store(SqliteOptions::memory()).await.unwrap();
        Self {
            world: world.clone(),
            seed,
            store,
            clock,
        }
    }

    fn runner(&self) -> StepRunner {
        let pace = self
            .world
            .pace
            .map_or(Duration::ZERO, |pace| pace.duration());
        let runtime = wiring::runtime(self.world.clone(), self.seed, pace, None).unwrap();
        StepRunner::new(vec![runtime], self.store.clone(), self.clock.clone(), false)
    }

    /// The moves of a run, in order.
    async fn play(&self, runner: &StepRunner, count: u32) -> Vec<Move> {
        let mut moves = Vec::new();
        let keep = |change: &Change| match &change.happening {
            Happening::Moved(made) if made.from.is_some() && made.state == MoveState::Sent => {
                moves.push((**made).clone());
            }
            _ => {}
        };
        let key = Uuid::from_u128(self.seed.into());
        play_travel(runner, &self.clock, &self.world.name, count, key, keep)
            .await
            .unwrap();
        moves
    }
}

async fn moves_of(world: &Arc<World>, seed: u64, count: u32) -> Vec<Move> {
    let country = Country::new(world, seed).await;
    country.play(&country.runner(), count).await
}

fn hogwarts() -> Arc<World> {
    Scenario::bundled("hogwarts").unwrap().world().unwrap()
}

/// The scene without its numbers, its thing, and the names of characters, places and houses.
fn without_names(world: &World, made: &Move) -> String {
    let places = world.places.iter().map(|place| place.name.as_str());
    let cast = world.cast.iter().map(|who| who.name.as_str());
    let houses = ["Gryffindor", "Hufflepuff", "Ravenclaw", "Slytherin"];
    let thing = made
        .incident
        .storyline
        .iter()
        .filter_map(|told| told.thing.as_deref());
    let names = thing.chain(places).chain(cast).chain(houses);
    let text = names.fold(made.incident.text.clone(), |text, name| {
        text.replace(name, "_")
    });
    text.replace(|c: char| c.is_ascii_digit(), "")
}

#[tokio::test]
async fn at_most_one_scene_in_five_repeats_within_ten_minutes_of_hogwarts() {
    let world = hogwarts();
    for seed in [7, 8] {
        let mut moves = moves_of(&world, seed, 200).await;
        let end = moves[0].sent_at + TEN_MINUTES;
        assert!(moves.last().unwrap().sent_at > end, "play more moves");
        moves.retain(|made| made.sent_at < end);

        let different: BTreeSet<_> = moves
            .iter()
            .map(|made| without_names(&world, made))
            .collect();
        let repeats = moves.len() - different.len();
        assert!(repeats * 5 <= moves.len(), "{repeats} of {}", moves.len());
    }
}

#[test]
fn no_line_of_hogwarts_lets_anybody_do_what_they_cannot() {
    let needs: [(&str, &[&str]); 3] = [
        (
            "wizard",
            &[" cast", "'s wand", "'s spell", " jinxed", " Apparated"],
        ),
        (
            "human",
            &[
                " said",
                " asked",
                " told",
                " read",
                " wrote",
                " explained",
                " borrowed",
            ],
        ),
        (
            "pupil",
            &[" got detention", "'s detention", "'s homework", "'s essay"],
        ),
    ];
    let world = hogwarts();
    let runtime = wiring::runtime(world.clone(), 7, Duration::ZERO, None).unwrap();
    let rules = runtime.engine.travel().unwrap();
    let incidents = rules
        .incidents
        .iter()
        .map(|table| (&table.who, &table.lines));
    let parts = rules.storylines.iter().flat_map(|table| {
        table
            .scenes
            .iter()
            .map(move |scene| (&table.who, &scene.lines))
    });

    for (roles, lines) in incidents.chain(parts) {
        for ((role, words), (group, deeds)) in
            roles.iter().flat_map(|role| needs.map(|need| (role, need)))
        {
            let mut lines = lines.iter();
            let deed = lines.find(|line| {
                deeds
                    .iter()
                    .any(|deed| line.contains(&format!("{{{role}}}{deed}")))
            });
            let Some(line) = deed else { continue };
            for who in &world.cast {
                let can_play = words
                    .iter()
                    .any(|word| who.slug.as_str() == word || who.groups.contains(word));
                let is_able = who
                    .groups
                    .iter()
                    .any(|own| own == group || (group, own.as_str()) == ("human", "centaur"));
                assert!(!can_play || is_able, "{}: {line}", who.name);
            }
        }
    }
}

#[tokio::test]
async fn in_hogwarts_only_wizards_cast_spells_and_every_storyline_ends_with_its_own_cast() {
    let world = hogwarts();
    let moves = moves_of(&world, 7, 400).await;
    let others = world
        .cast
        .iter()
        .filter(|who| !who.groups.iter().any(|group| group == "wizard"));
    let spells: Vec<_> = others.map(|who| format!("{} cast", who.name)).collect();
    assert!(spells.contains(&"Vernon cast".to_owned()) && spells.contains(&"Fang cast".to_owned()));

    let mut latest: BTreeMap<Uuid, &Move> = BTreeMap::new();
    let mut ended = Vec::new();
    for made in &moves {
        let text = &made.incident.text;
        assert!(spells.iter().all(|spell| !text.contains(spell)), "{text}");
        assert!(
            !text.ends_with(&format!(" for {}.", made.to.name)),
            "no line fits: {text}"
        );

        let before = latest.insert(made.group.0, made);
        let open = before.and_then(|before| Some((before, before.incident.storyline.as_ref()?)));
        let Some((before, open)) = open.filter(|(_, open)| open.part < open.parts) else {
            continue;
        };
        let told = made.incident.storyline.as_ref().expect(&open.title);
        assert_eq!(
            (&made.characters, &told.thing),
            (&before.characters, &open.thing)
        );
        assert_eq!(told.part, open.part + u32::from(told.detours == 0));
        if told.part == told.parts {
            ended.push(told.title.as_str());
        }
    }

    for subject in ["Quidditch", "lost", "prank"] {
        assert!(
            ended.iter().any(|title| title.contains(subject)),
            "{subject}: {ended:?}"
        );
    }
}

#[tokio::test]
async fn a_contest_has_two_sides_and_is_won_by_the_one_that_scored() {
    let world = load(VILLAGE).unwrap();
    for seed in 0..6 {
        let moves = moves_of(&world, seed, 3).await;
        let texts: Vec<_> = moves
            .iter()
            .map(|made| made.incident.text.as_str())
            .collect();
        let thing = texts[0].rsplit(' ').next().unwrap();
        let (winner, loser) = if texts[1].starts_with("Ada") {
            ("Red", "Blue")
        } else {
            ("Blue", "Red")
        };

        assert!(
            texts[1].contains(&format!("{winner} 3")) && texts[1].contains(&format!("{loser} 0"))
        );
        assert_eq!(texts[2], format!("{winner} takes the {thing}"));
        assert_eq!(moves[0].to.name, "Green");
    }
}

#[tokio::test]
async fn a_storyline_does_not_begin_if_the_run_ends_before_it_would() {
    let moves = moves_of(&load(VILLAGE).unwrap(), 7, 2).await;
    assert!(moves.iter().all(|made| made.incident.storyline.is_none()));
}

#[tokio::test]
async fn each_part_is_told_once_although_every_arrival_is_delivered_twice_to_a_new_process() {
    let world = load(VILLAGE).unwrap();
    let country = Country::new(&world, 7).await;
    let runtime = wiring::runtime(world.clone(), 7, Duration::ZERO, None).unwrap();
    let rules = runtime.engine.travel().unwrap();
    let now = chrono::DateTime::UNIX_EPOCH;
    let run = travel::begin(&world, rules, RunId(Uuid::max()), 7, now, Duration::ZERO);
    let mut arrival = [run.sends[0].envelope.clone()];
    country.store.begin_travel(run).await.unwrap();

    for part in 1..=3 {
        let Some(StepResult::Done(rows)) = country.runner().perform(&arrival).await.pop() else {
            panic!("part {part} was not told");
        };
        let again = country.runner().perform(&arrival).await;
        assert!(matches!(again[..], [StepResult::Nothing]));

        let made = rows[0].envelope.arriving_move().unwrap();
        assert_eq!(made.incident.current_storyline().unwrap().part, part);
        arrival = [rows[0].envelope.clone()];
    }
}

#[tokio::test]
async fn an_arrival_ends_quietly_if_its_place_is_removed_after_it_was_received() {
    let before = load(VILLAGE).unwrap();
    let country = Country::new(&before, 7).await;
    let runner = country.runner();
    let runtime = runner.runtime(&before.name).unwrap();
    let rules = runtime.engine.travel().unwrap();
    let now = chrono::DateTime::UNIX_EPOCH;
    let run = travel::begin(&before, rules, RunId(Uuid::max()), 7, now, Duration::ZERO);
    let arrival = [run.sends[0].envelope.clone()];
    country.store.begin_travel(run).await.unwrap();

    let after = load(&VILLAGE.replace("Mill", "Barn").replace("mill", "barn")).unwrap();
    let runtime = wiring::runtime(after.clone(), 7, Duration::ZERO, None).unwrap();
    assert!(runner.process.recast(runtime));
    let never_known = runner.perform(&arrival).await;
    assert!(matches!(never_known[..], [StepResult::Refused(_)]));

    runner.note_departures(&before, &after, [arrival[0].recipient.clone()]);
    assert_eq!(runner.perform(&arrival).await, [StepResult::Nothing]);
}

/// The move by which an arrival's storyline goes on, in a world of which some places are `down`.
fn continued(world: &Arc<World>, arrival: &Move, down: &[Slug]) -> Option<Move> {
    let runtime = wiring::runtime(world.clone(), 7, Duration::ZERO, None).unwrap();
    let here = arrival.characters.iter().map(|who| Occupant {
        slug: who.slug.clone(),
        tired: 1,
        since: arrival.sent_at,
        is_arriving: true,
    });
    let record = PlaceRecord {
        occupants: here.collect(),
        ..PlaceRecord::default()
    };
    let stop = Stop {
        world,
        place: world.place(&arrival.to.slug).unwrap(),
        arrival,
        record: &record,
        down,
        dice: Dice::new(7, arrival.id.0),
    };
    let (departure, incident) = stop.continue_storyline(runtime.engine.travel().unwrap())?;
    let onward = Some((&departure, incident, arrival.by));
    Some(
        stop.settle(onward, arrival.sent_at, Duration::ZERO)
            .moves
            .remove(0)
            .journey,
    )
}

#[tokio::test]
async fn a_storyline_waits_for_a_place_that_is_down_but_not_for_ever() {
    let world = load(VILLAGE).unwrap();
    let astray = Move {
        to: world.find_place("harbour").unwrap().name_and_slug(),
        ..moves_of(&world, 7, 3).await.remove(0)
    };
    let down = [Slug::new("green").unwrap()];

    let detours = std::iter::successors(Some(astray), |made| continued(&world, made, &down));
    let detours: Vec<_> = detours.skip(1).take(20).collect();
    assert_eq!(detours.len(), 4);
    assert!(
        detours
            .iter()
            .all(|made| made.incident.current_storyline().is_none())
    );

    let back = continued(&world, &detours[0], &[]).unwrap();
    let next = continued(&world, &back, &[]).unwrap();
    assert_eq!(next.incident.current_storyline().unwrap().part, 2);
}

#[tokio::test]
async fn a_storyline_is_dropped_if_the_world_has_changed_so_that_it_no_longer_fits() {
    let first = moves_of(&load(VILLAGE).unwrap(), 7, 3).await.remove(0);
    for (old, new) in [
        (r#"["cup", "shield"]"#, r#"["pie"]"#),
        ("The {thing}", "Another {thing}"),
        (r#"a = ["red", "blue"]"#, r#"a = ["dog"]"#),
    ] {
        let changed = load(&VILLAGE.replace(old, new)).unwrap();
        assert_eq!(continued(&changed, &first, &[]), None, "{new}");
    }
}

/// A model that keeps its questions, and never decides.
#[derive(Default)]
struct Undecided(Mutex<Vec<String>>);

#[async_trait]
impl DecisionModel for Undecided {
    async fn decide(&self, question: &DecisionRequest) -> Result<serde_json::Value, DecisionError> {
        self.0.lock().unwrap().push(question.text.clone());
        Err(DecisionError {
            reason: "no idea".to_owned(),
            is_retryable: false,
        })
    }
}

#[tokio::test]
async fn a_storyline_goes_on_as_written_where_the_model_fails() {
    let country = Country::new(&load(VILLAGE).unwrap(), 7).await;
    let model = Arc::new(Undecided::default());
    let runner = country.runner();
    let deciding: Arc<dyn DecisionModel> = model.clone();
    runner.set_travel_models(
        [(country.world.name.clone(), deciding)]
            .into_iter()
            .collect(),
    );

    let moves = country.play(&runner, 3).await;
    assert_eq!(moves[2].incident.current_storyline().unwrap().part, 3);
    let questions = model.0.lock().unwrap();
    assert_eq!(questions.len(), 3);
    assert!(questions[2].contains("This scene is part 3 of"));
    assert!(questions[0].contains("; is: dog"), "{}", questions[0]);
}

#[test]
fn a_mistake_in_a_script_is_reported_with_its_remedy() {
    for (old, new, remedy) in [
        (
            r#""blue", "dog"]"#,
            r#""blue", "dogs"]"#,
            "did you mean 'dog'?",
        ),
        (
            r#"at = ["green"]"#,
            r#"at = ["gren"]"#,
            "did you mean 'green'?",
        ),
        (
            "takes the {thing}",
            "takes the {thin}",
            "did you mean 'thing'?",
        ),
        ("{winner.side}", "{scorer}", "{scorer} has no value here"),
        ("{a} walked", "{a walked", "add the }"),
        ("part = 3", "part = 4", "no scene for part 3"),
        (r#""Blue"]"#, r#""Pink"]"#, "nobody is in the group 'Pink'"),
        (
            "who = { a = [\"red\", \"blue\", ",
            "who = { to = [",
            "can't be called 'to'",
        ),
    ] {
        let problems = format!("{:#}", load(&VILLAGE.replace(old, new)).unwrap_err());
        assert!(problems.contains(remedy), "{problems}");
    }
}
