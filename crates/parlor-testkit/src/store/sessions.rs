//! Rules of chats, and the helpers with which other rules begin one and add lines to it.

use super::accounts::made;
use super::fixture::slug;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::talks::care::CareStretch;
use parlor_model::talks::talk::{ChatMark, Talk, TalkLine, TalkSetup};
use parlor_model::{AccountId, ConversationId, LineCare, LineEdit, MessageId, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::care::CareContext;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::store::Store;
use parlor_ports::talks::TalkSelection;
use std::ops::RangeInclusive;
use std::sync::Arc;
use uuid::Uuid;

pub(super) fn at(seconds: i64) -> DateTime<Utc> {
    DateTime::UNIX_EPOCH
        + TimeDelta::days(20_000)
        + TimeDelta::microseconds(seconds * 1_000_000 + 7)
}

pub(super) fn ann() -> Uuid {
    Uuid::from_u128(0xa)
}

pub(super) fn ben() -> Uuid {
    Uuid::from_u128(0xb)
}

pub(super) fn id(n: u32) -> ConversationId {
    ConversationId(Uuid::from_u128(u128::from(n) + 1_000))
}

pub(super) fn new_chat(n: u32, owner: Uuid) -> Talk {
    let character = slug(if n.is_multiple_of(2) { "even" } else { "odd" });
    let mark = ChatMark {
        address: slug("found-by"),
        username: "o'ann \u{1F600}".to_owned(),
        ended_at: None,
    };

    let partner = (slug("companions"), character);
    Talk::new_chat(
        id(n),
        partner,
        owner,
        mark,
        TalkSetup::default(),
        at(n.into()),
    )
}

/// Commits a room with all its members.
pub(super) async fn create(store: &Arc<dyn Store>, room: &Talk) -> PortResult<bool> {
    let members: Vec<_> = room.members.iter().collect();
    store.commit_room(room, &members, &[]).await
}

/// Begins a chat whose lease ends at second 100, and creates its owner's account if that is missing.
pub(super) async fn begun(store: &Arc<dyn Store>, n: u32, owner: Uuid) {
    if store.account(AccountId(owner)).await == Ok(None) {
        let number = owner.as_u128();
        made(store, number, &format!("owner-{number}")).await;
    }

    assert_eq!(create(store, &new_chat(n, owner)).await, Ok(true));
    assert_eq!(store.lease_chats(&[id(n)], None, at(100)).await, Ok(()));
}

pub(super) async fn found(store: &Arc<dyn Store>, n: u32) -> Talk {
    let found = store.room(id(n)).await;
    found.expect("it can be looked for").expect("it is there")
}

/// A line of Ann's chat `n`. She says those with an odd order.
pub(super) fn chat_line(n: u32, order: u32) -> TalkLine {
    let line = MessageId::derive(id(n).0, &order.to_string());
    let role = if order.is_multiple_of(2) {
        SpeakerRole::Ai
    } else {
        SpeakerRole::User
    };
    let text = format!("line {order} of {n}: \"o'\u{1F600}\"\n,\"order\":4294967295");

    TalkLine {
        fallback: order.is_multiple_of(4),
        ..TalkLine::in_chat(line, order, role, text, at(order.into()), ann())
    }
}

/// Commits the next lines of a talk under its owner's account, and returns them.
pub(super) async fn add_lines(
    store: &Arc<dyn Store>,
    n: u32,
    lines: impl IntoIterator<Item = TalkLine>,
) -> Vec<TalkLine> {
    let mut lines = Vec::from_iter(lines);
    let mut room = found(store, n).await;
    room.revision += 1;
    for line in &mut lines {
        line.account = Some(room.owner);
        (room.state.lines, room.updated_at) = (line.order, line.at);
    }

    assert_eq!(store.commit_room(&room, &[], &lines).await, Ok(true));
    lines
}

/// Adds the [`chat_line`]s with these orders.
pub(super) async fn say(
    store: &Arc<dyn Store>,
    n: u32,
    orders: RangeInclusive<u32>,
) -> Vec<TalkLine> {
    add_lines(store, n, orders.map(|order| chat_line(n, order))).await
}

/// Commits an edit, and returns the line as it then is.
pub(super) async fn edit_line(
    store: &Arc<dyn Store>,
    n: u32,
    line: &TalkLine,
    edit: &LineEdit,
) -> TalkLine {
    let line = line.edited(edit).expect("it can be edited");
    let mut room = found(store, n).await;
    room.revision += 1;
    room.state.changes += 1;

    let lines = std::slice::from_ref(&line);
    assert_eq!(store.commit_room(&room, &[], lines).await, Ok(true));
    line
}

pub(super) async fn lines_of(store: &Arc<dyn Store>, talk: ConversationId) -> Vec<TalkLine> {
    let lines = store.room_lines(TalkLineFilter::first(talk, 1_000)).await;
    lines.expect("lines can be read")
}

/// The ids on all pages of a person's list.
pub(super) async fn listed_talks(
    store: &Arc<dyn Store>,
    person: Uuid,
    selection: &TalkSelection,
    limit: u32,
) -> Vec<ConversationId> {
    let mut listed = Vec::new();
    let mut after = None;
    loop {
        let page = store.talks(person, selection, after, limit).await;
        let page = page.expect("talks can be listed");
        assert!(page.items.len() <= limit as usize);

        listed.extend(page.items.iter().map(|talk| talk.id));
        after = page.next;
        if after.is_none() {
            return listed;
        }
    }
}

/// A chat is stored as given, and beginning the same id again changes nothing.
pub async fn a_chat_begins_once(store: Arc<dyn Store>) {
    assert_eq!(store.room(id(1)).await, Ok(None));
    begun(&store, 1, ann()).await;
    assert_eq!(found(&store, 1).await, new_chat(1, ann()));

    begun(&store, 2, ben()).await;
    let mut other = new_chat(1, ben());
    other.state.title = "other".to_owned();
    assert_eq!(create(&store, &other).await, Ok(false));
    assert_eq!(found(&store, 1).await, new_chat(1, ann()));
}

/// A chat needs an account. Deleting the account deletes its chats, even those beginning at that moment.
pub async fn a_chat_ends_with_the_account(store: Arc<dyn Store>) {
    assert_eq!(create(&store, &new_chat(1, ann())).await, Ok(false));
    assert_eq!(store.room(id(1)).await, Ok(None));
    begun(&store, 1, ann()).await;
    begun(&store, 2, ben()).await;
    say(&store, 1, 1..=1).await;

    let beginning = (10..30).map(|n| {
        let store = store.clone();
        tokio::spawn(async move { create(&store, &new_chat(n, ann())).await })
    });
    let beginning: Vec<_> = beginning.collect();
    assert_eq!(store.delete_account(AccountId(ann())).await, Ok(true));
    for begun in beginning {
        begun
            .await
            .expect("nothing panics")
            .expect("it can be asked");
    }

    for n in (10..30).chain([1]) {
        assert_eq!(store.room(id(n)).await, Ok(None), "{n}");
    }
    assert_eq!(lines_of(&store, id(1)).await, []);
    assert_eq!(found(&store, 2).await, new_chat(2, ben()));
    assert_eq!(store.delete_account(AccountId(ann())).await, Ok(false));
}

/// Neither changes its revision, and a commit changes neither.
pub async fn a_chat_is_closed_once_and_reopened_by_a_lease(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    let chat = |revision, updated, ended: Option<i64>| {
        let mut chat = new_chat(1, ann());
        (chat.revision, chat.updated_at) = (revision, at(updated));
        chat.chat.as_mut().expect("it is a chat").ended_at = ended.map(at);
        chat
    };

    assert_eq!(store.close_chat(id(1), at(50)).await, Ok(true));
    assert_eq!(store.close_chat(id(1), at(60)).await, Ok(false));
    assert_eq!(store.close_chat(id(2), at(60)).await, Ok(false));
    assert_eq!(found(&store, 1).await, chat(1, 50, Some(50)));

    let unaware = chat(2, 1, None);
    assert_eq!(store.commit_room(&unaware, &[], &[]).await, Ok(true));
    assert_eq!(found(&store, 1).await, chat(2, 50, Some(50)));

    let ids = [id(1), id(2)];
    assert_eq!(store.lease_chats(&ids, Some(at(70)), at(90)).await, Ok(()));
    assert_eq!(found(&store, 1).await, chat(2, 70, None));
    assert_eq!(store.room(id(2)).await, Ok(None));
}

/// A chat whose lease ended is closed, unless its lease was renewed.
pub async fn chats_whose_lease_ended_are_closed(store: Arc<dyn Store>) {
    for n in 1..=4 {
        begun(&store, n, ann()).await;
    }
    say(&store, 2, 1..=2).await;
    assert_eq!(store.close_chat(id(4), at(10)).await, Ok(true));
    let renewed = [id(2), id(4), id(9)];
    assert_eq!(store.lease_chats(&renewed, None, at(300)).await, Ok(()));

    assert_eq!(store.close_ended_chats(at(100), 10).await, Ok(0));
    assert_eq!(store.close_ended_chats(at(200), 1).await, Ok(1));
    assert_eq!(store.close_ended_chats(at(200), 10).await, Ok(1));
    assert_eq!(store.close_ended_chats(at(200), 10).await, Ok(0));
    for n in 1..=4 {
        let mark = found(&store, n).await.chat.expect("it is a chat");
        assert_eq!(mark.ended_at, (n % 2 == 1).then(|| at(200)), "{n}");
    }
    assert_eq!(store.lease_chats(&[], None, at(300)).await, Ok(()));
}

/// Lines can be read after a given order, up to a limit, and by their id.
pub async fn lines_go_on_after_an_order_of_a_chat(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    begun(&store, 2, ann()).await;
    let lines = say(&store, 1, 1..=9).await;
    say(&store, 2, 1..=3).await;

    for (n, after, expected) in [(1, 2, &lines[2..4]), (1, 9, &[]), (9, 0, &[])] {
        let filter = TalkLineFilter {
            after,
            ..TalkLineFilter::first(id(n), 2)
        };
        assert_eq!(store.room_lines(filter).await, Ok(expected.to_vec()));
    }

    let second = &lines[1];
    assert_eq!(
        store.room_line(id(1), second.id).await,
        Ok(Some(second.clone()))
    );
    assert_eq!(store.room_line(id(2), second.id).await, Ok(None));
}

/// A person's own chats are listed newest first, whenever they were last used, and optionally for one character.
pub async fn chats_of_a_person_are_listed(store: Arc<dyn Store>) {
    for n in 1..=5 {
        begun(&store, n, ann()).await;
    }
    begun(&store, 6, ben()).await;
    say(&store, 1, 1..=9).await;

    let chats = TalkSelection::Chats;
    assert_eq!(
        listed_talks(&store, ann(), &chats, 2).await,
        [5, 4, 3, 2, 1].map(id)
    );
    assert_eq!(listed_talks(&store, Uuid::nil(), &chats, 10).await, []);

    let with_even = TalkSelection::ChatsWith {
        world: slug("companions"),
        character: slug("even"),
    };
    let even = store.talks(ann(), &with_even, None, 10).await;
    let even = even.expect("chats can be listed").items;
    assert_eq!(even, [new_chat(4, ann()), new_chat(2, ann())]);
}

/// Other chats are left alone, and deleting one again does nothing.
pub async fn a_chat_is_deleted_with_its_lines(store: Arc<dyn Store>) {
    for (n, owner) in [(1, ann()), (2, ann()), (3, ben())] {
        begun(&store, n, owner).await;
        say(&store, n, 1..=1).await;
    }

    for _ in 0..2 {
        assert_eq!(store.delete_room(id(1)).await, Ok(()));
    }
    assert_eq!(store.room(id(1)).await, Ok(None));
    for (n, lines) in [(1, 0), (2, 1), (3, 1)] {
        assert_eq!(lines_of(&store, id(n)).await.len(), lines, "{n}");
    }
}

pub async fn care_contexts_come_in_the_order_of_the_request(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    begun(&store, 2, ben()).await;
    say(&store, 1, 1..=11).await;
    let by_ben = say(&store, 2, 1..=1).await.remove(0);
    let stretch = CareStretch::begin(LineCare::of_noticed_danger("en"), by_ben.id, at(1));
    let kept = store.save_stretch(ben(), Some(&stretch), at(1)).await;
    kept.expect("it is stored");

    let of_ann = CareContext {
        stretch: None,
        earlier_lines: [11, 9, 7, 5].map(|order| chat_line(1, order).text).into(),
    };
    let of_ben = CareContext {
        stretch: Some(stretch),
        earlier_lines: vec![by_ben.text],
    };
    let asked = [
        (ben(), id(2)),
        (ann(), id(3)),
        (ann(), id(1)),
        (ben(), id(2)),
    ];
    let expected = vec![of_ben.clone(), CareContext::default(), of_ann, of_ben];
    assert_eq!(store.care_contexts(&asked).await, Ok(expected));
}
