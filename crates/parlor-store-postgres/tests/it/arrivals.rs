//! The cost of a move does not grow with the number of earlier moves, according to the server's statistics.

use crate::fixture::{apply, now, world};
use crate::place::Place;
use crate::plans::wait_for_the_end_of_connections;
use chrono::TimeDelta;
use parlor_model::{
    ConversationId, Effects, Envelope, EventId, Guard, Incident, Move, MoveState, MovedBy,
    NameAndSlug, NewMove, NewTravelRun, OutboxRow, RunId, Slug, SystemClock, Traveller,
};
use parlor_ports::store::StoreAdmin;
use parlor_ports::travel::TravelStore;
use parlor_store_postgres::PostgresStore;
use std::sync::Arc;
use uuid::Uuid;

const MOVES: u32 = 400;
const RUN: RunId = RunId(Uuid::from_u128(1));

fn slug(text: &str) -> Slug {
    Slug::new(text).unwrap()
}

fn named(text: &str) -> NameAndSlug {
    NameAndSlug::new(slug(text), text)
}

/// Returns the `n`th move, which goes back and forth between two places. The first move starts the group.
fn made(n: u32) -> Move {
    let (from, to) = if n.is_multiple_of(2) {
        ("tower", "hall")
    } else {
        ("hall", "tower")
    };
    let who = if n == 0 { vec![] } else { vec![named("harry")] };
    Move {
        id: EventId(Uuid::from_u128(u128::from(n) + 100)),
        world: world(),
        run: RUN,
        group: ConversationId(Uuid::from_u128(2)),
        hop: n,
        left: None,
        from: (n > 0).then(|| named(from)),
        to: named(to),
        bound_for: None,
        inbox: format!("{to}-messages"),
        tired: who.iter().map(|_| 1).collect(),
        characters: who,
        incident: Incident::default(),
        by: if n == 0 {
            MovedBy::Start
        } else {
            MovedBy::Script
        },
        state: MoveState::Sent,
        sent_at: now() + TimeDelta::milliseconds(n.into()),
        arrived_at: None,
    }
}

fn sending(made: &Move) -> OutboxRow {
    OutboxRow {
        inbox: made.inbox.clone(),
        envelope: Arc::new(Envelope::arrival(made)),
        due_at: made.sent_at,
        is_parked: false,
    }
}

/// The step in which the previous move arrives and the `n`th begins.
fn step(n: u32) -> Effects {
    let arrives = made(n - 1);
    let next = made(n);
    Effects {
        guard: Guard::Travel {
            world: world(),
            run: RUN,
            arrives: Some(arrives.id),
            at: next.sent_at,
        },
        sends: vec![sending(&next)],
        moves: vec![NewMove {
            journey: next,
            travellers: vec![Traveller {
                slug: slug("harry"),
                tired: 1,
            }],
            capacity: None,
        }],
        ..Effects::none(arrives.id)
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn a_move_does_not_read_the_moves_before_it() {
    let place = Place::new();
    let url = format!("{}?application_name={}", place.url, place.schema);
    let store = PostgresStore::connect(&url, place.options(), Arc::new(SystemClock));
    let store = store.await.unwrap();
    store.migrate().await.unwrap();

    let start = made(0);
    let run = NewTravelRun {
        id: RUN,
        world: world(),
        at: now(),
        cast: vec![(slug("harry"), slug("hall"))],
        sends: vec![sending(&start)],
        starts: vec![start],
    };
    assert_eq!(store.begin_travel(run).await, Ok(true));

    for n in 1..=MOVES {
        apply(&store, vec![step(n)]).await;
    }

    // A server process reports its statistics when its connection closes.
    store.close().await;
    let mut connection = place.connection().await;
    wait_for_the_end_of_connections(&mut connection, &place.schema).await;

    let read: i64 = sqlx::query_scalar(
        "SELECT sum(idx_tup_read)::bigint FROM pg_stat_user_indexes
         WHERE schemaname = current_schema() AND relname = 'moves'",
    )
    .fetch_one(&mut connection)
    .await
    .unwrap();
    let each = read / i64::from(MOVES);
    assert!(each < 20, "each move read {each} entries of the indexes");
}
