//! Rules for appending to many rooms at once.

use super::fixture::{in_seconds, slug};
use super::sessions::{ann, at, begun, ben, chat_line, found, id, lines_of, new_chat, say};
use futures::future::join_all;
use parlor_model::steps::trace::SpanContext;
use parlor_model::talks::session::character_id;
use parlor_model::talks::talk::{Talk, TalkLine, TalkMember};
use parlor_model::{Envelope, EventBody, EventId, LineMarks, OutboxRow, SessionEvent};
use parlor_ports::room_store::RoomAppend;
use parlor_ports::store::{AbandonedFilter, Store};
use parlor_ports::webhooks::{Webhook, WebhookDelivery, WebhookKind};
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

const WEBHOOK: Uuid = Uuid::from_u128(1);

/// The next revision of a room, with this line as its owner's next, and with the line's event.
pub(super) fn append_of(mut room: Talk, line: TalkLine) -> RoomAppend {
    room.revision += 1;
    room.state.lines += 1;
    room.updated_at = room.updated_at.max(line.at);
    let line = TalkLine {
        order: room.state.lines,
        account: Some(room.owner),
        ..line
    };

    RoomAppend {
        event: Some(event_of(&room, &line)),
        room: Arc::new(room),
        members: Vec::new(),
        line: Some(line),
    }
}

fn event_of(room: &Talk, line: &TalkLine) -> OutboxRow {
    let event = EventId::derive(line.id.0, "wrote");
    let envelope = Envelope {
        id: event,
        world: room.world.clone(),
        conversation: room.id,
        recipient: slug("odd"),
        time: at(5),
        traceparent: SpanContext::of_event(room.id.0, event),
        body: EventBody::Wrote(Box::new(SessionEvent {
            username: "ann".to_owned(),
            character_id: character_id(&room.world, &slug("odd")),
            session_id: room.id,
            content: line.text.clone(),
            message_id: line.id,
            order: line.order,
            task: None,
            turn: None,
            marks: LineMarks::default(),
        })),
    };

    OutboxRow {
        inbox: "chat.user.msg".to_owned(),
        envelope: Arc::new(envelope),
        due_at: at(5),
        is_parked: false,
    }
}

/// Appends the next line of a talk, and returns its event.
pub(super) async fn append_line(store: &Arc<dyn Store>, n: u32, line: TalkLine) -> OutboxRow {
    let append = [append_of(found(store, n).await, line)];
    assert_eq!(store.append_to_rooms(&append).await, Ok(vec![true]));

    append[0].event.clone().expect("it has an event")
}

/// Adds a webhook for the world of the chats.
pub(super) async fn add_webhook(store: &Arc<dyn Store>) {
    let webhook = Webhook {
        id: WEBHOOK,
        url: "http://hook.example".to_owned(),
        secret: vec![7],
        world: Some(slug("companions")),
    };
    assert_eq!(store.add_webhook(&webhook).await, Ok(()));
}

/// That webhook's deliveries which have not been taken yet, oldest first.
pub(super) async fn new_deliveries(store: &Arc<dyn Store>) -> Vec<WebhookDelivery> {
    let taken = store.take_deliveries(WEBHOOK, at(5), at(15), 99).await;
    let mut taken = taken.expect("they can be taken");

    taken.sort_by_key(|one| one.number);
    taken
}

/// An append fails for a stale revision, a known line id or a missing room. It then writes no line, event or delivery.
pub async fn each_append_of_a_batch_succeeds_or_fails_alone(store: Arc<dyn Store>) {
    for n in 1..=4 {
        begun(&store, n, ann()).await;
    }
    let stale = found(&store, 2).await;
    say(&store, 2, 1..=1).await;
    say(&store, 3, 1..=1).await;
    let before = [found(&store, 2).await, found(&store, 3).await];
    add_webhook(&store).await;

    let repeated = TalkLine {
        text: "another text".to_owned(),
        ..chat_line(3, 1)
    };
    let batch = [
        append_of(new_chat(9, ann()), chat_line(9, 1)),
        append_of(found(&store, 4).await, chat_line(4, 1)),
        append_of(found(&store, 3).await, repeated),
        append_of(found(&store, 1).await, chat_line(1, 1)),
        append_of(stale, chat_line(2, 2)),
    ];
    let results = store.append_to_rooms(&batch).await;
    assert_eq!(results, Ok(vec![false, true, false, true, false]));

    assert_eq!(store.room(id(9)).await, Ok(None));
    assert_eq!(found(&store, 1).await, *batch[3].room);
    assert_eq!(found(&store, 4).await, *batch[1].room);
    assert_eq!([found(&store, 2).await, found(&store, 3).await], before);
    for n in 1..=4 {
        assert_eq!(lines_of(&store, id(n)).await, [chat_line(n, 1)]);
    }

    assert_eq!(store.outbox_depth(&[slug("companions")]).await, Ok(2));
    let deliveries = new_deliveries(&store).await;
    assert_eq!(deliveries.len(), 4, "{deliveries:?}");
    for n in [1, 4] {
        let of_chat = deliveries.iter().filter(|one| one.talk == id(n));
        assert_eq!(
            Vec::from_iter(of_chat.map(|one| (one.kind, one.in_room, one.order))),
            [(WebhookKind::Line, false, 1), (WebhookKind::Mood, false, 1)]
        );
    }
    assert_eq!(store.append_to_rooms(&[]).await, Ok(Vec::new()));
}

pub async fn of_two_appends_with_the_same_revision_the_first_is_written(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    let batch = [1, 3].map(|order| append_of(new_chat(1, ann()), chat_line(1, order)));

    assert_eq!(store.append_to_rooms(&batch).await, Ok(vec![true, false]));
    assert_eq!(found(&store, 1).await, *batch[0].room);
    assert_eq!(lines_of(&store, id(1)).await, [chat_line(1, 1)]);
    assert_eq!(store.outbox_depth(&[slug("companions")]).await, Ok(1));
}

/// An append needs neither a line nor an event.
pub async fn an_append_writes_new_and_changed_members(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    begun(&store, 2, ben()).await;
    let mut room = found(&store, 1).await;
    room.become_table();
    room.revision += 1;
    assert_eq!(store.commit_room(&room, &[], &[]).await, Ok(true));

    room.revision += 1;
    room.state.seats = 3;
    room.members[1].name = "O'Ann \u{1F600}".into();
    room.members.push(TalkMember {
        seat: 3,
        name: "Ben".into(),
        account: Some(ben()),
        ..room.members[1].clone()
    });
    let append = RoomAppend {
        room: Arc::new(room.clone()),
        members: room.members[1..].to_vec(),
        line: None,
        event: None,
    };
    assert_eq!(store.append_to_rooms(&[append]).await, Ok(vec![true]));

    assert_eq!(found(&store, 1).await, room);
    assert_eq!(store.rooms_of(ben(), 9).await, Ok(vec![room]));
    assert_eq!(lines_of(&store, id(1)).await, []);
    assert_eq!(store.outbox_depth(&[slug("companions")]).await, Ok(0));
}

/// Appends a line to each of these chats, and retries those whose revision somebody else has taken.
async fn append_until_written(store: Arc<dyn Store>, mut chats: Vec<u32>, line: u32) {
    while !chats.is_empty() {
        let mut batch = Vec::new();
        for &n in &chats {
            batch.push(append_of(found(&store, n).await, chat_line(n, line)));
        }

        let results = store.append_to_rooms(&batch).await;
        let results = chats.into_iter().zip(results.expect("it can be tried"));
        chats = results
            .filter_map(|(n, is_written)| (!is_written).then_some(n))
            .collect();
    }
}

/// Concurrent lines never get the same number.
pub async fn lines_added_by_many_at_once_get_a_number_each(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    begun(&store, 2, ann()).await;

    let all = (1..=20).map(|line| {
        // Use both orders, so that a task that locks one room first may need the other next.
        let chats = if line % 2 == 0 { [2, 1] } else { [1, 2] };
        tokio::spawn(append_until_written(store.clone(), chats.into(), line))
    });
    for added in join_all(all).await {
        added.expect("no panic");
    }

    for n in 1..=2 {
        let lines = lines_of(&store, id(n)).await;
        let orders = lines.iter().map(|line| line.order);
        assert_eq!(Vec::from_iter(orders), Vec::from_iter(1..=20));
        assert_eq!(found(&store, n).await.revision, 21);
    }
}

/// A line's event enters the outbox with it, carries its order, and is held by the process that added it.
pub async fn a_line_is_told_of_in_the_same_transaction(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    say(&store, 1, 1..=1).await;
    let row = append_line(&store, 1, chat_line(1, 2)).await;

    let worlds = [slug("companions")];
    assert_eq!(store.outbox_depth(&worlds).await, Ok(1));
    let parked = store.take_outbox(&worlds, at(10), None, 10).await;
    assert_eq!(parked, Ok(Vec::new()), "it is in hand");

    let later = in_seconds(3_600);
    let gone = AbandonedFilter::older_than(Duration::from_secs(60), later);
    let taken = store.take_outbox(&worlds, later, Some(gone), 10).await;
    assert_eq!(taken, Ok(vec![row.clone()]));
    assert_eq!(store.clear_outbox(&[row.envelope.id]).await, Ok(()));
    assert_eq!(store.outbox_depth(&worlds).await, Ok(0));
}
