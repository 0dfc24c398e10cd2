//! Rules of travel while a place is down, and of queries for the latest moves.

use super::fixture::slug;
use super::travel::{WORLD, begun, made, move_id, one, place, sending, step, who};
use futures::future::join_all;
use parlor_model::{Move, MovedBy};
use parlor_ports::store::{CommitOutcome, Store};
use parlor_ports::travel::PastRequest;
use std::sync::Arc;

/// The latest moves of a place and of its people come from the current run, each move once.
pub async fn the_latest_moves_around_a_place_are_told(store: Arc<dyn Store>) {
    let ask = async |place: &str, people: &[&str], limit| {
        let request = PastRequest {
            world: slug(WORLD),
            place: slug(place),
            people: people.iter().map(|who| slug(who)).collect(),
            limit,
        };
        let moves = store.recent_moves(&request).await.expect("a read");
        moves.into_iter().map(|made| made.id).collect::<Vec<_>>()
    };
    assert_eq!(ask("tower", &["harry"], 5).await, []);
    let old = begun(&store, 1).await;
    let long_ago = made(old, 1, Some("tower"), "hall", &["harry"]);
    one(&store, step(old, Some(move_id(1_001)), vec![long_ago])).await;
    let run = begun(&store, 2).await;
    let mut arrives = move_id(1_002);
    for (n, from, to, who) in [
        (10, "tower", "hall", &["harry", "ron"][..]),
        (11, "hall", "tower", &["harry"]),
        (12, "tower", "hut", &["harry"]),
        (13, "hut", "hall", &["harry"]),
    ] {
        let onward = made(run, n, Some(from), to, who);
        let step = step(run, Some(arrives), vec![onward]);
        assert_eq!(one(&store, step).await, CommitOutcome::Applied);
        arrives = move_id(n);
    }
    assert_eq!(ask("tower", &[], 5).await, [10, 12].map(move_id));
    assert_eq!(ask("tower", &[], 1).await, [12].map(move_id));
    assert_eq!(ask("hut", &["ron"], 5).await, [10, 13].map(move_id));
    assert_eq!(
        ask("tower", &["harry", "ron"], 2).await,
        [10, 12, 13].map(move_id)
    );
}

/// A group whose move waits for an unavailable place continues from elsewhere, once. The travellers still arrive
/// later, but nobody continues from there.
pub async fn a_group_that_waits_is_relieved_once(store: Arc<dyn Store>) {
    let run = begun(&store, 1).await;
    let go = made(run, 1, Some("tower"), "hall", &["harry", "ron"]);
    let by_hand = Move {
        by: MovedBy::Hand,
        ..made(run, 2, Some("hall"), "hut", &["draco"])
    };
    let waiting = async |places: &[&str]| {
        let places: Vec<_> = places.iter().map(|place| slug(place)).collect();
        let found = store.waiting_groups(&slug(WORLD), &places, 10).await;
        let found = found.expect("a read").into_iter();
        found.map(|made| made.id).collect::<Vec<_>>()
    };
    assert_eq!(
        waiting(&["tower", "hut"]).await,
        [move_id(1_001)],
        "a start"
    );
    one(&store, step(run, Some(move_id(1_001)), vec![go.clone()])).await;
    one(&store, step(run, None, vec![by_hand])).await;
    assert_eq!(waiting(&["hall", "hut"]).await, [go.id], "none by hand");
    assert!(waiting(&["tower"]).await.is_empty());

    let start = Move {
        id: Move::onward_id(go.id),
        ..made(run, 3, None, "tower", &[])
    };
    let relieve = || store.relieve(go.id, start.clone(), sending(&start));
    assert_eq!(relieve().await, Ok(true));
    assert_eq!(relieve().await, Ok(false));
    assert!(waiting(&["hall"]).await.is_empty());
    assert_eq!(store.outbox_depth(&[slug(WORLD)]).await, Ok(4));

    let onward = Move {
        id: Move::onward_id(go.id),
        ..made(run, 4, Some("hall"), "hut", &["harry"])
    };
    assert!(place(&store, "hall", Some(go.id)).await.group_has_moved_on);
    assert_eq!(
        one(&store, step(run, Some(go.id), vec![onward.clone()])).await,
        CommitOutcome::Stale,
        "the group went on already"
    );
    assert_eq!(
        one(&store, step(run, Some(go.id), Vec::new())).await,
        CommitOutcome::Applied
    );
    assert!(!place(&store, "hall", Some(go.id)).await.group_has_moved_on);
    assert!(who(&place(&store, "hall", None).await).contains(&"harry"));
    assert_eq!(relieve().await, Ok(false), "it has arrived");

    let from_there = made(run, 5, Some("tower"), "hut", &[]);
    one(&store, step(run, Some(start.id), vec![from_there.clone()])).await;
    begun(&store, 2).await;
    let late = Move {
        id: Move::onward_id(from_there.id),
        ..start.clone()
    };
    assert_eq!(
        store
            .relieve(from_there.id, late.clone(), sending(&late))
            .await,
        Ok(false),
        "its run is over"
    );
}

/// If a recovered place races with several attempts to relieve its group, exactly one sends the group on.
pub async fn a_group_goes_on_from_one_place(store: Arc<dyn Store>) {
    let run = begun(&store, 1).await;
    let mut waits = move_id(1_001);
    for n in 1..=20 {
        let id = Move::onward_id(waits);
        let onward = Move {
            id,
            ..made(run, n, Some("tower"), "tower", &["harry"])
        };
        let start = Move {
            id,
            ..made(run, n, None, "tower", &[])
        };
        let relieve = || {
            let store = Arc::clone(&store);
            let start = start.clone();
            let sends = sending(&start);
            tokio::spawn(async move { store.relieve(waits, start, sends).await == Ok(true) })
        };
        let arrives = {
            let store = Arc::clone(&store);
            let step = step(run, Some(waits), vec![onward]);
            tokio::spawn(async move { one(&store, step).await == CommitOutcome::Applied })
        };
        let rivals = join_all([relieve(), arrives, relieve()]).await;
        let sent = rivals.iter().filter(|sent| matches!(sent, Ok(true)));
        assert_eq!(sent.count(), 1, "{rivals:?}");
        one(&store, step(run, Some(waits), Vec::new())).await;
        waits = id;
    }
}
