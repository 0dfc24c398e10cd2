//! The store behind a pooler (PgBouncer), which refuses settings in the first message.
//!
//! In transaction mode, the whole conformance suite runs. In session mode, a connection behaves like a direct one, so a
//! few statements are enough.

use crate::fixture::{apply, conversation, message_id, open, say};
use crate::place::Place;
use parlor_ports::store::{ConversationStore, MessageCursor, Store, StoreAdmin};
use parlor_store_postgres::PostgresStore;
use std::sync::Arc;

fn pooler(database: &str) -> String {
    let url = std::env::var("PARLOR_TEST_PGBOUNCER_URL");
    let url = url.expect("PARLOR_TEST_PGBOUNCER_URL: start the servers with tests/services");
    format!("{url}/{database}")
}

/// A store behind the pooler, in a schema that is managed over a direct connection.
async fn through(database: &str, place: &Place) -> PostgresStore {
    place.store_at(&pooler(database)).await
}

async fn make() -> (Arc<dyn Store>, Place) {
    let place = Place::emptied();
    let store = through("transactions", &place).await;
    (Arc::new(store), place)
}

async fn make_fresh() -> (Arc<dyn Store>, Place) {
    let place = Place::new();
    let store = through("transactions", &place).await;
    (Arc::new(store), place)
}

parlor_testkit::store_conformance!(make, make_fresh, #[ignore = "needs PostgreSQL: make test-all"]);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs PostgreSQL: make test-all"]
async fn one_of_several_processes_migrates() {
    let place = Place::new();
    let mut stores = Vec::new();
    for _ in 0..3 {
        stores.push(through("transactions", &place).await);
    }
    let migrating = stores.iter().map(StoreAdmin::migrate);
    for migrated in futures::future::join_all(migrating).await {
        migrated.unwrap();
    }
    assert_eq!(stores[0].pending_migrations().await, Ok(Vec::new()));
    for store in stores {
        store.close().await;
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn the_settings_are_applied_after_connecting_to_a_pooler_in_session_mode() {
    let place = Place::new();
    let store = through("sessions", &place).await;
    // Without its search path the tables would be elsewhere.
    store.migrate().await.unwrap();
    let talk = conversation(1);
    apply(&store, vec![open(&talk), say(&talk, 1)]).await;
    let lines = store
        .messages(talk.id, MessageCursor::Start, 9)
        .await
        .unwrap();
    assert_eq!(lines.items[0].id, message_id(&talk, 1));
    store.close().await;

    let direct = place.store().await;
    assert_eq!(direct.pending_migrations().await, Ok(Vec::new()));
    direct.close().await;
}
