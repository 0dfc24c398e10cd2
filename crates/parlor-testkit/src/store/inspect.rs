//! Rules of inspection: a message with its timings, and overall counts.

use super::fixture::{apply, at, comment, conversation, line, open, say, say_last, slug, talk};
use parlor_characters::Requester;
use parlor_model::{Conversation, ConversationKind, LatencyBreakdown, MessageId};
use parlor_ports::catalogue::{CatalogueEntry, PutResult, ReplacePolicy};
use parlor_ports::inspect::{AnswerTiming, StoreCounts};
use parlor_ports::store::Store;
use std::sync::Arc;

const LATENCY: LatencyBreakdown = LatencyBreakdown {
    waited: 1_500,
    loaded: 400,
    decided: 7,
    spoke: 2_000,
};

/// Latency legs are stored if they were measured, and the next line shows when a message was answered.
pub async fn a_message_is_found_with_its_way(store: Arc<dyn Store>) {
    let chat = conversation(1);
    let mut second = say(&chat, 2);
    second.messages[0].latency = Some(LATENCY);
    apply(
        &store,
        vec![open(&chat), say(&chat, 1), comment(&chat, 1), second],
    )
    .await;
    let said = |order| line(&chat, order).message;

    for within in [None, Some(chat.id)] {
        let found = store.inspect(said(1).id, within).await;
        let first = found.expect("it can be asked for").expect("it was said");
        assert_eq!((&first.message, first.latency), (&*said(1), None));
        assert_eq!(first.audience, chat.participants);
        let answer = AnswerTiming {
            created_at: said(2).created_at,
            latency: Some(LATENCY),
        };
        assert_eq!(first.next, Some(answer), "a comment is no answer");
        let found = store.inspect(said(2).id, within).await;
        let second = found.expect("it can be asked for").expect("it was said");
        assert_eq!((second.latency, second.next), (Some(LATENCY), None));
    }
}

/// Neither an unknown message nor one from another conversation is found.
pub async fn a_message_that_is_not_there_is_not_found(store: Arc<dyn Store>) {
    let chat = conversation(1);
    let other = conversation(2);
    talk(&store, &chat, 1).await;
    talk(&store, &other, 1).await;
    let nobodys = MessageId::derive(chat.id.0, "nobody's");

    assert_eq!(store.inspect(nobodys, None).await, Ok(None));
    assert_eq!(store.inspect(nobodys, Some(chat.id)).await, Ok(None));
    let first = line(&chat, 1).message.id;
    assert_eq!(store.inspect(first, Some(other.id)).await, Ok(None));
}

/// Counts are per world. Closed conversations count towards the total; feeds are never counted.
pub async fn conversations_are_counted(store: Arc<dyn Store>) {
    let other = Conversation {
        world: slug("elsewhere"),
        ..conversation(3)
    };
    let feed = Conversation {
        kind: ConversationKind::Feed,
        ..conversation(4)
    };
    let first = conversation(1);
    let second = conversation(2);
    let steps = vec![
        open(&first),
        open(&second),
        open(&other),
        open(&feed),
        say_last(&first, 1),
    ];
    apply(&store, steps).await;

    let count = async |worlds: &[&str]| {
        let worlds: Vec<_> = worlds.iter().map(|world| slug(world)).collect();
        store.tally(&worlds).await.expect("it can be counted")
    };
    let tally = |active, conversations| StoreCounts {
        active,
        conversations,
    };
    assert_eq!(count(&["friends"]).await, tally(1, 2));
    assert_eq!(count(&["friends", "elsewhere"]).await, tally(2, 3));
    assert_eq!(count(&["nowhere"]).await, tally(0, 0));
    assert_eq!(count(&[]).await, tally(0, 0));
    store
        .close_conversation(second.id, at(9))
        .await
        .expect("it can be closed");
    assert_eq!(count(&["friends"]).await, tally(0, 2));
}

/// Lists the worlds that have conversations or catalogue entries, once each, ordered by name.
pub async fn worlds_are_listed(store: Arc<dyn Store>) {
    assert_eq!(store.worlds().await, Ok(Vec::new()));
    let elsewhere = Conversation {
        world: slug("elsewhere"),
        ..conversation(3)
    };
    let steps = vec![
        open(&conversation(1)),
        open(&conversation(2)),
        open(&elsewhere),
    ];
    apply(&store, steps).await;
    let marla = CatalogueEntry {
        world: slug("coast"),
        slug: slug("marla"),
        address: slug("marla"),
        name: "Marla".to_owned(),
        owner: None,
        is_owner_scoped: false,
        card: "{}".to_owned(),
        picture: None,
    };
    let put = store.put_character(
        &marla,
        ReplacePolicy::Nobody,
        Arc::new(Requester::Operator),
        at(1),
    );
    assert_eq!(put.await, Ok(PutResult::Added { dropped: 0 }));
    let worlds = ["coast", "elsewhere", "friends"].map(slug);
    assert_eq!(store.worlds().await, Ok(worlds.to_vec()));
}
