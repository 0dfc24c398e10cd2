//! A server that vanishes silently: nothing is reset, nothing answers.

use crate::fixture::{conversation, now, open};
use crate::place::Place;
use parlor_model::{Slug, SystemClock};
use parlor_ports::store::{CommitOutcome, StepStore, StoreAdmin};
use parlor_store_postgres::{PostgresOptions, PostgresStore};
use sqlx::postgres::PgConnectOptions;
use sqlx::{AssertSqlSafe, Connection};
use std::sync::Arc;
use std::time::Duration;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::timeout;

/// This is far less than the operating system's own timeout of about 15 minutes.
const SOON: Duration = Duration::from_secs(20);

/// What a change to the world's state waits for.
const LOCK_WORLD_SQL: &str =
    "SELECT pg_advisory_xact_lock(hashtextextended('parlor world silent', 0))";
const WAITS_SQL: &str = "
SELECT EXISTS (SELECT FROM pg_stat_activity WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid)))";

/// Forwards connections to `target`. Each value sent on the returned channel silences the existing connections: they
/// stay open but forward nothing. New connections work normally.
async fn forward(target: String) -> (String, watch::Sender<()>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let silence = watch::Sender::new(());
    let told = silence.clone();
    tokio::spawn(async move {
        while let Ok((mut near, _)) = listener.accept().await {
            let mut silent = told.subscribe();
            let mut far = TcpStream::connect(&target).await.unwrap();
            tokio::spawn(async move {
                tokio::select! {
                    biased;
                    _ = silent.changed() => {}
                    _ = copy_bidirectional(&mut near, &mut far) => return,
                }
                std::future::pending::<()>().await;
            });
        }
    });
    (address, silence)
}

#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn a_silent_connection_times_out_and_the_store_reconnects() {
    let place = Place::new();
    let direct = place.store().await;
    direct.migrate().await.unwrap();
    direct.close().await;

    let server: PgConnectOptions = place.url.parse().unwrap();
    let target = format!("{}:{}", server.get_host(), server.get_port());
    let (address, silence) = forward(target.clone()).await;
    // The pool has one slot, so a dead connection that kept it would block everybody.
    let options = PostgresOptions {
        connections_max: 1,
        answer_timeout: Duration::from_secs(1),
        ..place.options()
    };
    let url = place.url.replace(&target, &address);
    let store = PostgresStore::connect(&url, options, Arc::new(SystemClock))
        .await
        .unwrap();
    let world = Slug::new("silent").unwrap();
    store.set_paused(&world, false, now()).await.unwrap();

    let mut other = place.connection().await;
    sqlx::raw_sql(AssertSqlSafe(format!("BEGIN; {LOCK_WORLD_SQL}")))
        .execute(&mut other)
        .await
        .unwrap();
    let pausing = store.clone();
    let name = world.clone();
    let pausing = tokio::spawn(async move { pausing.set_paused(&name, true, now()).await });
    let mut waits = false;
    while !waits && !pausing.is_finished() {
        let found = sqlx::query_scalar(WAITS_SQL).fetch_one(&mut other).await;
        waits = found.unwrap();
    }

    silence.send_replace(());
    other.close().await.unwrap();
    let lost = timeout(SOON, pausing)
        .await
        .expect("an end within the limit");
    let error = lost.unwrap().unwrap_err();
    assert!(
        error.is_retryable() && error.to_string().contains("no answer in"),
        "{error}"
    );

    let talk = conversation(1);
    let again = timeout(SOON, store.commit(&[open(&talk)])).await;
    assert_eq!(
        again.expect("another way"),
        Ok(vec![CommitOutcome::Applied])
    );

    silence.send_replace(());
    // Another world: the server has not noticed the failure either, and keeps this one locked for a while.
    let world = Slug::new("office").unwrap();
    let paused = timeout(SOON, store.set_paused(&world, true, now())).await;
    let paused = paused.expect("another way");
    assert_eq!(paused, Ok(()), "nothing had begun on the dead connection");
    store.close().await;
}
