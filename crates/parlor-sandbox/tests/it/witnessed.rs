//! Which of its witnessed lines a character may bring into another conversation.

use chrono::{DateTime, Utc};
use parlor_model::{
    Conversation, ConversationId, ConversationKind, ConversationStatus, Effects, EventId, Guard,
    ManualClock, Message, MessageId, MessageKind, Name, NewMessage, Slug, SpeakerRole,
};
use parlor_ports::store::Store;
use parlor_runtime::witnessed;
use parlor_sandbox::Scenario;
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use std::sync::Arc;
use uuid::Uuid;

const NOW: DateTime<Utc> = DateTime::UNIX_EPOCH;

/// Stores a conversation of one line.
async fn tell(
    store: &dyn Store,
    (kind, parent_id): (ConversationKind, Option<ConversationId>),
    [from, to]: [&str; 2],
    text: &str,
) -> ConversationId {
    let id = ConversationId::derive(Uuid::nil(), text);
    let participants: Vec<Name> = vec![from.into(), to.into()];
    let line = NewMessage {
        message: Arc::new(Message {
            id: MessageId::derive(id.0, "line"),
            conversation_id: id,
            parent_id,
            conversation_kind: kind,
            order: 1,
            from: from.into(),
            to: vec![to.into()],
            text: text.to_owned(),
            kind: MessageKind::Line,
            role: SpeakerRole::Ai,
            sentiment: 0.0,
            heard_from: Vec::new(),
            fallback: false,
            quarrel: None,
            created_at: NOW,
        }),
        audience: participants.clone().into(),
        latency: None,
    };
    let conversation = Conversation {
        id,
        world: Slug::new("friends").unwrap(),
        kind,
        parent_id,
        status: ConversationStatus::Active,
        participants,
        topic: None,
        exchanges: 1,
        inherited_exchanges: 0,
        created_at: NOW,
        ended_at: None,
    };

    let effects = Effects {
        guard: Guard::Open,
        opened: vec![conversation],
        messages: vec![line],
        ..Effects::none(EventId::derive(id.0, "open"))
    };
    store.commit(&[effects]).await.unwrap();
    id
}

#[tokio::test]
async fn gossip_that_goes_back_to_a_person_or_to_nothing_known_stays_in_its_own_thread() {
    use ConversationKind::{Duet, Session, Side};
    let world = Scenario::bundled("friends").unwrap().world().unwrap();
    let clock = Arc::new(ManualClock::new(NOW));
    let sqlite = SqliteStore::open(SqliteOptions::memory(), clock).await;
    let store: &dyn Store = &sqlite.unwrap();
    store.migrate().await.unwrap();

    let duet = tell(store, (Duet, None), ["Chandler", "Ross"], "a remark").await;
    tell(
        store,
        (Side, Some(duet)),
        ["Ross", "Joey"],
        "about Chandler",
    )
    .await;
    let chat = tell(store, (Session, None), ["Ann", "Ross"], "a confidence").await;
    let first = tell(store, (Side, Some(chat)), ["Ross", "Rachel"], "of Ann").await;
    let second = tell(store, (Side, Some(first)), ["Rachel", "Joey"], "about Ann").await;
    let gone = ConversationId(Uuid::max());
    tell(
        store,
        (Side, Some(gone)),
        ["Ross", "Joey"],
        "about somebody",
    )
    .await;

    let joey = world.character_named("Joey").unwrap();
    for (current, wanted) in [
        (None, &["about Chandler"][..]),
        (Some(second), &["about Ann", "about Chandler"]),
    ] {
        let lines = witnessed::lines(store, &world, joey, current, 10).await;
        let texts: Vec<_> = lines.unwrap().into_iter().map(|line| line.text).collect();
        assert_eq!(texts, wanted);
    }
}
