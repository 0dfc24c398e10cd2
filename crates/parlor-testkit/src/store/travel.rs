//! Rules of travel: a character is always in exactly one place, despite duplicates and concurrency.

use super::fixture::{at, commit, log, row, slug};
use futures::future::join_all;
use parlor_characters::Requester;
use parlor_model::conversations::travel::PlaceRecord;
use parlor_model::{
    ConversationId, Effects, Envelope, EventId, Guard, Incident, Move, MoveState, MovedBy,
    NameAndSlug, NewMove, NewTravelRun, OutboxRow, RunId, Slug, Traveller,
};
use parlor_ports::catalogue::{CatalogueEntry, PutResult, ReplacePolicy};
use parlor_ports::page::Cursor;
use parlor_ports::store::{CommitOutcome, Happening, Store};
use parlor_ports::travel::{PlaceRequest, RunFilter};
use std::sync::Arc;
use uuid::Uuid;

pub(super) const WORLD: &str = "school";

fn named(slug_text: &str) -> NameAndSlug {
    NameAndSlug::new(slug(slug_text), slug_text.to_uppercase())
}

fn run_id(n: u32) -> RunId {
    RunId(Uuid::from_u128(0xA0_0000_0000 + u128::from(n)))
}

pub(super) fn move_id(n: u32) -> EventId {
    EventId(Uuid::from_u128(0xB0_0000_0000 + u128::from(n)))
}

pub(super) fn made(run: RunId, n: u32, from: Option<&str>, to: &str, who: &[&str]) -> Move {
    Move {
        id: move_id(n),
        world: slug(WORLD),
        run,
        group: ConversationId(Uuid::from_u128(7)),
        hop: n,
        left: None,
        from: from.map(named),
        to: named(to),
        bound_for: None,
        inbox: format!("{to}-messages"),
        characters: who.iter().map(|who| named(who)).collect(),
        tired: who.iter().map(|_| 1).collect(),
        incident: Incident {
            text: format!("scene {n}"),
            took_part: who.iter().map(|who| who.to_uppercase().into()).collect(),
            consequence: "off".to_owned(),
            storyline: Some(parlor_model::conversations::travel::StorylineProgress {
                part: 1,
                thing: Some("hat".to_owned()),
                ..Default::default()
            }),
            deck: None,
        },
        by: if from.is_some() {
            MovedBy::Script
        } else {
            MovedBy::Start
        },
        state: MoveState::Sent,
        sent_at: at(i64::from(n) * 1_000),
        arrived_at: None,
    }
}

pub(super) fn sending(made: &Move) -> OutboxRow {
    OutboxRow {
        inbox: made.inbox.clone(),
        envelope: Arc::new(Envelope::arrival(made)),
        due_at: made.sent_at,
        is_parked: false,
    }
}

/// Harry and Ron in the tower, Draco in the hall; the first group in the tower.
fn new_run(n: u32) -> NewTravelRun {
    let start = made(run_id(n), 1_000 + n, None, "tower", &[]);
    NewTravelRun {
        id: run_id(n),
        world: slug(WORLD),
        at: at(0),
        cast: [("draco", "hall"), ("harry", "tower"), ("ron", "tower")]
            .map(|(who, place)| (slug(who), slug(place)))
            .to_vec(),
        sends: vec![sending(&start)],
        starts: vec![start],
    }
}

/// A step in which the move `arrives` leads to these moves.
pub(super) fn step(run: RunId, arrives: Option<EventId>, moves: Vec<Move>) -> Effects {
    let event = arrives.unwrap_or(move_id(9_999));
    let travellers = |made: &Move| {
        let who = made.characters.iter();
        who.map(|who| Traveller {
            slug: who.slug.clone(),
            tired: 1,
        })
        .collect()
    };
    Effects {
        guard: Guard::Travel {
            world: slug(WORLD),
            run,
            arrives,
            at: at(5_000_000),
        },
        sends: moves.iter().map(sending).collect(),
        moves: moves
            .into_iter()
            .map(|made| NewMove {
                travellers: travellers(&made),
                journey: made,
                capacity: None,
            })
            .collect(),
        ..Effects::none(event)
    }
}

pub(super) async fn one(store: &Arc<dyn Store>, step: Effects) -> CommitOutcome {
    commit(store, vec![step]).await.remove(0)
}

pub(super) async fn begun(store: &Arc<dyn Store>, n: u32) -> RunId {
    let begun = store.begin_travel(new_run(n)).await;
    assert_eq!(begun, Ok(true), "the run begins");
    run_id(n)
}

pub(super) async fn place(
    store: &Arc<dyn Store>,
    at: &str,
    arrival: Option<EventId>,
) -> PlaceRecord {
    let request = PlaceRequest {
        world: slug(WORLD),
        place: slug(at),
        arrival,
        crowds: vec![slug("tower"), slug("hall")],
    };
    let mut places = store.places(&[request]).await.expect("a read");
    assert_eq!(places.len(), 1, "one record per request");
    places.remove(0)
}

pub(super) fn who(record: &PlaceRecord) -> Vec<&str> {
    record
        .occupants
        .iter()
        .map(|here| here.slug.as_str())
        .collect()
}

/// Every character with their place or destination, ordered by name.
async fn all(store: &Arc<dyn Store>) -> Vec<(String, String, MoveState)> {
    let crowds = store.crowds(&slug(WORLD), 100).await.expect("a read");
    let people = crowds.into_iter().flat_map(|crowd| crowd.people);
    let mut all: Vec<_> = people
        .map(|found| {
            let who = found.character.to_string();
            let place = found.place.to_string();
            (who, place, found.state)
        })
        .collect();
    all.sort_unstable_by(|a, b| a.0.cmp(&b.0));
    all
}

async fn journey(store: &Arc<dyn Store>, who: &str) -> Vec<Move> {
    journey_in(store, who, RunFilter::Latest).await
}

async fn journey_in(store: &Arc<dyn Store>, who: &str, runs: RunFilter) -> Vec<Move> {
    let mut items = Vec::new();
    let mut after = None;
    loop {
        let page = store
            .journey(&slug(WORLD), &slug(who), runs, after, 1)
            .await;
        let page = page.expect("a read");
        items.extend(page.items);
        assert!(items.len() < 100, "the pages never end");
        let Some(next) = page.next else { return items };
        after = Some(next);
    }
}

/// A run begins with everybody at their place, once.
pub async fn a_run_begins_once_with_everybody_in_place(store: Arc<dyn Store>) {
    let world = slug(WORLD);
    assert_eq!(store.run(&world).await, Ok(None));
    assert_eq!(place(&store, "tower", None).await, PlaceRecord::default());

    let run = begun(&store, 1).await;
    assert_eq!(store.begin_travel(new_run(1)).await, Ok(false));

    let now = store
        .run(&world)
        .await
        .expect("it is there")
        .expect("it has begun");
    assert_eq!((now.id, now.number, now.moves.len()), (run, 1, 0));
    let tower = place(&store, "tower", Some(move_id(1_001))).await;
    assert_eq!(
        (tower.run, tower.arrival),
        (Some(run), Some(MoveState::Sent))
    );
    assert_eq!(
        (who(&tower), &tower.crowd_sizes[..]),
        (vec!["harry", "ron"], &[2, 1][..])
    );
    let crowds = store.crowds(&world, 1).await.expect("it is there");
    let crowds: Vec<_> = crowds
        .iter()
        .map(|c| (c.place.as_str(), c.here, c.coming, c.people.len()))
        .collect();
    assert_eq!(
        crowds,
        [("hall", 1, 0, 1), ("tower", 2, 0, 1)],
        "one is named"
    );
    assert_eq!(store.outbox_depth(&[world]).await, Ok(1));
}

/// A new character that reuses a removed character's name has no location and no travel history.
pub async fn who_leaves_the_catalogue_leaves_no_journey(store: Arc<dyn Store>) {
    let run = begun(&store, 1).await;
    let first = made(run, 1, Some("tower"), "hall", &["harry", "ron"]);
    let sent = step(run, Some(move_id(1_001)), vec![first]);
    assert_eq!(one(&store, sent).await, CommitOutcome::Applied);
    let world = slug(WORLD);
    let harry = slug("harry");
    let entry = CatalogueEntry {
        world: world.clone(),
        slug: harry.clone(),
        address: harry.clone(),
        name: "Harry".to_owned(),
        owner: None,
        is_owner_scoped: false,
        card: "{}".to_owned(),
        picture: None,
    };
    let put = store.put_character(
        &entry,
        ReplacePolicy::Nobody,
        Arc::new(Requester::Operator),
        at(1),
    );
    assert_eq!(put.await, Ok(PutResult::Added { dropped: 0 }));
    assert_eq!(journey(&store, "harry").await.len(), 1);
    let removed = store.remove_character(&world, &harry, None).await;
    assert_eq!(removed, Ok(true));
    assert_eq!(store.where_is(&world, &harry).await, Ok(None));
    assert_eq!(journey(&store, "harry").await, []);
    assert_eq!(journey(&store, "ron").await.len(), 1);
}

/// Travellers are in transit to one place until they arrive, and their journeys record it.
pub async fn a_move_is_sent_and_arrives(store: Arc<dyn Store>) {
    let run = begun(&store, 1).await;
    let first = made(run, 1, Some("tower"), "hall", &["harry", "ron"]);
    assert_eq!(
        one(&store, step(run, Some(move_id(1_001)), vec![first.clone()])).await,
        CommitOutcome::Applied
    );

    let there = |state| {
        vec![
            ("draco".to_owned(), "hall".to_owned(), MoveState::Arrived),
            ("harry".to_owned(), "hall".to_owned(), state),
            ("ron".to_owned(), "hall".to_owned(), state),
        ]
    };
    assert_eq!(all(&store).await, there(MoveState::Sent));
    let hall = place(&store, "hall", Some(move_id(1))).await;
    assert_eq!(who(&hall), ["draco", "harry", "ron"]);
    assert_eq!(
        hall.occupants
            .iter()
            .map(|h| h.is_arriving)
            .collect::<Vec<_>>(),
        [false, true, true]
    );
    assert_eq!(who(&place(&store, "hall", None).await), ["draco"]);

    let second = made(run, 2, Some("hall"), "hut", &["harry"]);
    assert_eq!(
        one(&store, step(run, Some(move_id(1)), vec![second])).await,
        CommitOutcome::Applied
    );

    let harry = journey(&store, "harry").await;
    let legs: Vec<_> = harry
        .iter()
        .map(|m| {
            (
                m.from.as_ref().expect("it is there").name.as_str(),
                m.to.name.as_str(),
                m.state,
            )
        })
        .collect();
    assert_eq!(
        legs,
        [
            ("TOWER", "HALL", MoveState::Arrived),
            ("HALL", "HUT", MoveState::Sent)
        ]
    );
    assert_eq!(harry[0].arrived_at, Some(at(5_000_000)));
    assert_eq!(
        Move {
            state: MoveState::Sent,
            arrived_at: None,
            ..harry[0].clone()
        },
        first
    );
    let ron = store
        .where_is(&slug(WORLD), &slug("ron"))
        .await
        .expect("it is there")
        .expect("it is there");
    assert_eq!(
        (ron.place.as_str(), ron.state, ron.moves, ron.tired),
        ("hall", MoveState::Arrived, 1, 1)
    );
    let now = store
        .run(&slug(WORLD))
        .await
        .expect("it is there")
        .expect("it is there");
    assert_eq!(now.moves, [(MovedBy::Script, 2)]);
}

/// A repeated arrival changes nothing, even within a batch.
pub async fn a_move_arrives_once(store: Arc<dyn Store>) {
    let run = begun(&store, 1).await;
    let go = || {
        let onward = made(run, 1, Some("tower"), "hall", &["harry"]);
        step(run, Some(move_id(1_001)), vec![onward])
    };
    let outcomes = commit(&store, vec![go(), go()]).await;
    assert_eq!(outcomes, [CommitOutcome::Applied, CommitOutcome::Stale]);
    assert_eq!(one(&store, go()).await, CommitOutcome::Stale);
    assert_eq!(journey(&store, "harry").await.len(), 1);
    assert_eq!(
        store.outbox_depth(&[slug(WORLD)]).await,
        Ok(2),
        "start and one move"
    );
}

/// Only characters at a place can leave it; if one of a group isn't there, none of them leaves.
pub async fn only_who_is_there_leaves(store: Arc<dyn Store>) {
    let run = begun(&store, 1).await;
    let before = all(&store).await;
    for who in [
        &["draco"][..],
        &["harry", "draco"],
        &["nobody"],
        &["harry", "nobody"],
    ] {
        let bold = made(run, 1, Some("tower"), "hut", who);
        assert_eq!(
            one(&store, step(run, None, vec![bold.clone()])).await,
            CommitOutcome::Stale
        );
        assert_eq!(
            one(&store, step(run, Some(move_id(1_001)), vec![bold])).await,
            CommitOutcome::Stale
        );
    }
    let unknown = made(run, 1, Some("tower"), "hut", &["harry"]);
    assert_eq!(
        one(&store, step(run, Some(move_id(77)), vec![unknown])).await,
        CommitOutcome::Stale
    );
    assert_eq!(all(&store).await, before);

    let by_hand = made(run, 2, Some("tower"), "hut", &["harry"]);
    assert_eq!(
        one(&store, step(run, None, vec![by_hand])).await,
        CommitOutcome::Applied
    );
    let from_afar = made(run, 3, Some("hut"), "hall", &["harry"]);
    assert_eq!(
        one(&store, step(run, None, vec![from_afar])).await,
        CommitOutcome::Stale,
        "not there yet"
    );
}

/// Only one of several concurrent moves of the same character applies.
pub async fn many_at_once_send_somebody_once(store: Arc<dyn Store>) {
    let run = begun(&store, 1).await;
    let rivals = (1..=8u32).map(|n| {
        let store = Arc::clone(&store);
        let who: &[&str] = if n % 2 == 0 {
            &["harry", "ron"]
        } else {
            &["harry"]
        };
        let onward = made(run, n, Some("tower"), "hall", who);
        tokio::spawn(async move { one(&store, step(run, None, vec![onward])).await })
    });
    let outcomes = join_all(rivals).await;
    let applied = outcomes
        .iter()
        .filter(|o| matches!(o, Ok(CommitOutcome::Applied)))
        .count();
    assert_eq!(applied, 1, "{outcomes:?}");
    assert_eq!(journey(&store, "harry").await.len(), 1);
    assert_eq!(all(&store).await.len(), 3);
}

/// However many head for a place at once, it accepts only up to its capacity, counting those in transit. It accepts
/// more only after somebody has left.
pub async fn a_place_takes_no_more_than_it_holds(store: Arc<dyn Store>) {
    const CAPACITY: u32 = 6;
    let start = made(run_id(1), 1_001, None, "tower", &[]);
    let people: Vec<String> = (0..24).map(|n| format!("pupil-{n}")).collect();
    let at_home = ["warden", "zoe"].map(|who| (slug(who), slug("hall")));
    let guests = people.iter().map(|who| (slug(who), slug("tower")));
    let run = NewTravelRun {
        cast: guests.chain(at_home).collect(),
        sends: vec![sending(&start)],
        starts: vec![start],
        ..new_run(1)
    };
    assert_eq!(store.begin_travel(run).await, Ok(true), "the run begins");
    let run = run_id(1);
    let to_hall = |n: u32, who: &[&str]| {
        let mut step = step(run, None, vec![made(run, n, Some("tower"), "hall", who)]);
        step.event = move_id(n);
        step.moves[0].capacity = Some(CAPACITY);
        step
    };

    let rivals = (1..=12u32).zip(people.chunks(2)).map(|(n, two)| {
        let store = Arc::clone(&store);
        let steps = two.iter().zip([n, n + 100]);
        let steps: Vec<_> = steps.map(|(who, n)| to_hall(n, &[who])).collect();
        tokio::spawn(async move { commit(&store, steps).await })
    });
    let outcomes = join_all(rivals).await.into_iter().flatten().flatten();
    let applied = outcomes.filter(|o| *o == CommitOutcome::Applied).count();
    let in_hall = || async {
        let all = all(&store).await;
        let there = all.into_iter().filter(|(_, place, _)| place == "hall");
        there.map(|(who, ..)| who).collect::<Vec<_>>()
    };
    let there = in_hall().await;
    assert_eq!((applied, there.len()), (4, 6), "{there:?}");

    let outside = people.iter().filter(|who| !there.contains(who));
    let outside: Vec<_> = outside.map(String::as_str).collect();
    assert_eq!(
        one(&store, to_hall(500, &outside[..1])).await,
        CommitOutcome::Stale
    );
    let mut moves = journey(&store, &there[0]).await;
    let came = moves.remove(0).id;
    let leaves = made(run, 501, Some("hall"), "tower", &[&there[0]]);
    assert_eq!(
        one(&store, step(run, Some(came), vec![leaves])).await,
        CommitOutcome::Applied
    );
    assert_eq!(
        one(&store, to_hall(502, &outside[..2])).await,
        CommitOutcome::Stale,
        "there is room for one, not for two"
    );
    assert_eq!(
        one(&store, to_hall(503, &outside[..1])).await,
        CommitOutcome::Applied
    );
    let leaves = made(run, 504, Some("hall"), "tower", &["warden"]);
    assert_eq!(
        one(&store, step(run, None, vec![leaves])).await,
        CommitOutcome::Applied
    );
    let rivals = outside[1..].iter().zip(600..).map(|(who, n)| {
        let store = Arc::clone(&store);
        let step = to_hall(n, &[who]);
        tokio::spawn(async move { one(&store, step).await })
    });
    let outcomes = join_all(rivals).await.into_iter().flatten();
    let applied = outcomes.filter(|o| *o == CommitOutcome::Applied).count();
    assert_eq!((applied, in_hall().await.len()), (1, 6), "one seat is free");
}

/// A new run resets everybody, and moves that were in transit never arrive.
pub async fn a_new_run_leaves_the_old_one_behind(store: Arc<dyn Store>) {
    let old = begun(&store, 1).await;
    let onward = made(old, 1, Some("tower"), "hall", &["harry"]);
    one(&store, step(old, Some(move_id(1_001)), vec![onward])).await;

    let new = begun(&store, 2).await;

    let late = made(old, 2, Some("hall"), "hut", &["harry"]);
    assert_eq!(
        one(&store, step(old, Some(move_id(1)), vec![late])).await,
        CommitOutcome::Stale
    );
    assert_eq!(
        one(&store, step(old, Some(move_id(1)), Vec::new())).await,
        CommitOutcome::Stale
    );
    let here = all(&store).await;
    assert!(
        here.iter()
            .all(|(_, _, state)| *state == MoveState::Arrived),
        "{here:?}"
    );
    assert_eq!(here.len(), 3);
    assert!(journey(&store, "harry").await.is_empty());
    let now = store
        .run(&slug(WORLD))
        .await
        .expect("it is there")
        .expect("it is there");
    assert_eq!((now.id, now.number), (new, 2));
    assert_eq!(place(&store, "tower", None).await.run, Some(new));
}

/// A character's moves from earlier runs are kept, and paged oldest first.
pub async fn a_journey_remembers_earlier_runs(store: Arc<dyn Store>) {
    for n in 1..=3 {
        let run = begun(&store, n).await;
        let there = made(run, 10 * n, Some("tower"), "hall", &["harry"]);
        let back = made(run, 10 * n + 1, Some("hall"), "tower", &["harry"]);
        let start = move_id(1_000 + n);
        let came = there.id;
        for step in [
            step(run, Some(start), vec![there]),
            step(run, Some(came), vec![back]),
        ] {
            assert_eq!(one(&store, step).await, CommitOutcome::Applied);
        }
    }
    let ids = |moves: Vec<Move>| moves.into_iter().map(|made| made.id).collect::<Vec<_>>();
    let all = journey_in(&store, "harry", RunFilter::All).await;
    assert_eq!(ids(all), [10, 11, 20, 21, 30, 31].map(move_id));
    assert_eq!(ids(journey(&store, "harry").await), [30, 31].map(move_id));
    assert!(journey_in(&store, "draco", RunFilter::All).await.is_empty());
}

/// A world's scenes are paged newest first, also where many have the same time.
pub async fn the_scenes_of_a_world_are_paged_to_the_first(store: Arc<dyn Store>) {
    for n in 1..=2 {
        let run = begun(&store, n).await;
        let moves = [
            ("harry", "tower", "hall"),
            ("ron", "tower", "hall"),
            ("draco", "hall", "tower"),
        ];
        for (number, (who, from, to)) in (10 * n..).zip(moves) {
            let mut sent = made(run, number, Some(from), to, &[who]);
            sent.sent_at = at(i64::from(n) * 2_000_000);
            if who == "draco" && n == 1 {
                sent.incident.text.clear();
            }
            let step = step(run, None, vec![sent]);
            assert_eq!(one(&store, step).await, CommitOutcome::Applied);
        }
    }

    for (runs, wanted) in [
        (RunFilter::Latest, &[20, 21, 22][..]),
        (RunFilter::All, &[10, 11, 20, 21, 22]),
    ] {
        let mut found = Vec::new();
        let mut after = None;
        for _ in 0..10 {
            let page = store.scene_moves(&slug(WORLD), runs, after, 2).await;
            let page = page.expect("a read");
            // The starts of this suite have a scene, unlike those of a real world.
            found.extend(page.items.into_iter().filter(|made| made.from.is_some()));
            after = page.next;
            if after.is_none() {
                break;
            }
        }

        assert_eq!(after, None);
        assert!(found.is_sorted_by(|one, next| one.sent_at >= next.sent_at));
        let mut numbers: Vec<_> = found.iter().map(|made| made.hop).collect();
        numbers.sort_unstable();
        assert_eq!(numbers, wanted);
    }
}

/// The log records every move, both when it sets out and when it arrives.
pub async fn the_log_tells_of_moves(store: Arc<dyn Store>) {
    let run = begun(&store, 1).await;
    let onward = made(run, 1, Some("tower"), "hall", &["harry"]);
    one(
        &store,
        step(run, Some(move_id(1_001)), vec![onward.clone()]),
    )
    .await;
    one(&store, step(run, Some(move_id(1)), Vec::new())).await;

    let changes = log(&store, Cursor::START, 4).await;
    let told: Vec<_> = changes
        .iter()
        .map(|change| match &change.happening {
            Happening::Moved(made) => (made.id, made.state),
            other => panic!("{other:?}"),
        })
        .collect();
    let start = move_id(1_001);
    let first = move_id(1);
    assert_eq!(
        told,
        [
            (start, MoveState::Sent),
            (start, MoveState::Arrived),
            (first, MoveState::Sent),
            (first, MoveState::Arrived),
        ]
    );
    let Happening::Moved(arrived) = &changes[3].happening else {
        panic!("it is a move")
    };
    assert_eq!(arrived.arrived_at, Some(at(5_000_000)));
    assert_eq!(arrived.incident, onward.incident);
    assert!(changes.iter().all(|change| change.world == slug(WORLD)));
}

/// A place's record includes the world's pause state and pace.
pub async fn places_tell_of_pause_and_pace(store: Arc<dyn Store>) {
    begun(&store, 1).await;
    let world: Slug = slug(WORLD);
    store
        .set_paused(&world, true, at(1))
        .await
        .expect("it is there");
    let pace = "20ms".parse().expect("a pace");
    store
        .set_pace(&world, pace, at(2))
        .await
        .expect("it is there");
    let tower = place(&store, "tower", None).await;
    assert_eq!((tower.is_paused, tower.pace), (true, Some(pace)));
}

/// A move comes back from the outbox unchanged.
pub async fn an_arrival_survives_the_outbox(store: Arc<dyn Store>) {
    let run = begun(&store, 1).await;
    let onward = made(run, 1, Some("tower"), "hall", &["harry", "ron"]);
    let mut parked = row(1, at(0), true);
    parked.envelope = Arc::new(Envelope::arrival(&onward));
    parked.inbox = "hall-messages".to_owned();
    let again = OutboxRow {
        envelope: Arc::new(
            Envelope::arrival(&Move {
                id: move_id(2),
                ..onward.clone()
            })
            .redelivery(0),
        ),
        ..parked.clone()
    };
    commit(
        &store,
        vec![Effects {
            sends: vec![parked.clone(), again.clone()],
            ..Effects::none(move_id(1))
        }],
    )
    .await;
    let taken = store
        .take_outbox(&[slug(WORLD)], at(1), None, 10)
        .await
        .expect("it is there");
    let mut bodies: Vec<_> = taken
        .iter()
        .map(|row| (row.envelope.id, row.envelope.body.clone()))
        .collect();
    bodies.sort_by_key(|(id, _)| *id);
    let mut expected: Vec<_> = [parked, again]
        .iter()
        .map(|row| (row.envelope.id, row.envelope.body.clone()))
        .collect();
    expected.sort_by_key(|(id, _)| *id);
    assert_eq!(bodies, expected);
}
