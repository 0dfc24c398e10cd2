//! What the directory role ends, and what it leaves alone.

use parlor_bus::EmbeddedBus;
use parlor_model::{
    Clock, Conversation, ConversationId, ConversationKind, ConversationStatus, Effects, EventId,
    Guard, ManualClock,
};
use parlor_ports::store::{ConversationStore, StepStore, StoreAdmin};
use parlor_sandbox::Scenario;
use parlor_sandbox::scenario::runtime;
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_workers::StepRunner;
use parlor_workers::bots::directory::DirectoryRole;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// A bot of `chatter` waits for an answer for less than this, and for more than half of it.
const LONG: Duration = Duration::from_secs(61);

#[tokio::test]
async fn pausing_a_world_ends_no_conversation_of_bots() {
    let clock = Arc::new(ManualClock::new(
        chrono::DateTime::from_timestamp(1_790_000_000, 0).unwrap(),
    ));
    let store = SqliteStore::open(SqliteOptions::memory(), clock.clone()).await;
    let store = Arc::new(store.unwrap());
    store.migrate().await.unwrap();
    let world = Scenario::bundled("chatter").unwrap().world().unwrap();
    let played = runtime(&world, Duration::ZERO).unwrap();
    let runner = StepRunner::new(vec![played], store.clone(), clock.clone(), false);
    let bus = Arc::new(EmbeddedBus::new(store.clone(), clock.clone()));
    let mut role = DirectoryRole::new(world.name.clone(), Arc::new(runner), bus);

    let talk = Conversation {
        id: ConversationId(Uuid::from_u128(1)),
        world: world.name.clone(),
        kind: ConversationKind::Duet,
        parent_id: None,
        status: ConversationStatus::Active,
        participants: vec!["abc123".into(), "def456".into()],
        topic: None,
        exchanges: 0,
        inherited_exchanges: 0,
        created_at: clock.now(),
        ended_at: None,
    };
    let opened = Effects {
        guard: Guard::Open,
        opened: vec![talk.clone()],
        ..Effects::none(EventId::derive(talk.id.0, "open"))
    };
    store.commit(&[opened]).await.unwrap();
    let mut goes_on_after = async |wait| {
        clock.advance(wait);
        role.look(true).await.unwrap();
        let found = store.conversation(talk.id).await.unwrap();
        found.unwrap().is_active()
    };

    let pause = async |paused| {
        let paused = store.set_paused(&world.name, paused, clock.now());
        paused.await.unwrap();
    };
    pause(true).await;
    assert!(goes_on_after(LONG).await, "in the pause");
    pause(false).await;
    assert!(goes_on_after(LONG / 2).await, "soon after it");
    assert!(!goes_on_after(LONG).await, "nobody said anything");
}
