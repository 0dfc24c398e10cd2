//! Rules for the lines that memory reads, and for their embeddings.

use super::acquaintances::anns;
use super::fixture::slug;
use super::room_memory::room;
use super::rooms::line;
use super::sessions::{ann, append, at, begun, ben, id, told};
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk::Talk;
use parlor_model::{AccountId, ConversationId, LineEdit, TalkKind};
use parlor_ports::past_lines::{LineEmbeddings, LineRange};
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::session_edits::LineReplacement;
use parlor_ports::sessions::NewLine;
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

fn all_of(talk: ConversationId) -> LineRange {
    LineRange {
        talk,
        after: 0,
        through: u32::MAX,
    }
}

/// Stores embeddings of the first revision of these lines, and returns how many were taken.
async fn embed(
    store: &Arc<dyn Store>,
    kind: TalkKind,
    talk: ConversationId,
    orders: &[u32],
) -> u32 {
    let each = |&order| {
        (
            LineEmbeddings {
                talk,
                order,
                bytes: vec![1, 0, 7],
            },
            0,
        )
    };
    let embeddings: Vec<_> = orders.iter().map(each).collect();
    store
        .save_embeddings(kind, "small", &embeddings)
        .await
        .expect("they can be stored")
}

async fn embedded(store: &Arc<dyn Store>, talk: ConversationId) -> Vec<u32> {
    let found = store
        .line_embeddings("small", &[all_of(talk)])
        .await
        .expect("they can be read");
    assert!(found.iter().all(|one| one.bytes == [1, 0, 7]));
    let mut orders: Vec<_> = found.iter().map(|one| one.order).collect();
    orders.sort_unstable();
    orders
}

/// The second chat is with another character.
pub async fn past_lines_are_those_of_one_person_with_one_character(store: Arc<dyn Store>) {
    for (n, owner) in [(1, ann()), (2, ann()), (3, ann()), (5, ben())] {
        begun(&store, n, owner).await;
        append(&store, (1..=n).map(|order| told(n, order)).collect()).await;
    }
    let progress = async |limit, also| {
        store
            .chat_progress(&anns(), limit, also)
            .await
            .expect("it can be read")
    };
    let listed = async |limit, also| {
        Vec::from_iter(
            progress(limit, also)
                .await
                .iter()
                .map(|chat| (chat.id, chat.lines)),
        )
    };
    assert_eq!(listed(u32::MAX, None).await, [(id(3), 3), (id(1), 1)]);
    assert_eq!(listed(1, Some(id(1))).await, [(id(3), 3), (id(1), 1)]);
    assert_eq!(listed(1, Some(id(3))).await, [(id(3), 3)]);
    assert_eq!(listed(1, Some(id(5))).await, [(id(3), 3)]);
    let totals = store.chat_totals(&anns()).await.expect("they can be read");
    assert_eq!([totals.chats, totals.lines, totals.changes], [2, 4, 0]);
    assert_eq!(
        totals.numbers,
        progress(9, None)
            .await
            .iter()
            .map(|chat| chat.number)
            .sum::<u64>()
    );

    let ranges = [
        LineRange {
            after: 1,
            ..all_of(id(3))
        },
        all_of(id(1)),
    ];
    let lines = store
        .past_lines(TalkKind::Chat, &ranges)
        .await
        .expect("they can be read");
    assert!(lines.iter().all(|(_, line)| line.account == Some(ann())));
    let lines: Vec<_> = lines
        .iter()
        .map(|(talk, line)| (*talk, line.order))
        .collect();
    assert_eq!(lines, [(id(3), 2), (id(3), 3), (id(1), 1)]);
}

pub async fn long_lines_of_a_chat_can_be_measured_and_read_in_pieces(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    let long = |order| NewLine {
        text: "é".repeat(150_000),
        ..told(1, order)
    };
    append(&store, (1..=5).map(long).collect()).await;
    assert_eq!(
        store.past_bytes(TalkKind::Chat, &[all_of(id(1))]).await,
        Ok(1_500_000)
    );

    for (filter, orders) in [
        (TalkLineFilter::piece_after(id(1), 1), &[2, 3][..]),
        (TalkLineFilter::last_piece(id(1), 0, 4), &[3, 4]),
        (TalkLineFilter::last_piece(id(1), 3, 4), &[4]),
        (TalkLineFilter::first(id(1), 4), &[1, 2, 3, 4]),
    ] {
        let piece = store.matching_session_lines(filter).await;
        let piece = piece.expect("it can be read");
        assert_eq!(Vec::from_iter(piece.iter().map(|line| line.order)), orders);
    }

    let chat = store.talk(id(1), None).await.expect("it can be read");
    let last = store.last_lines(chat.as_slice(), ann()).await;
    let last = last.expect("it can be read").into_iter().flatten();
    assert_eq!(
        Vec::from_iter(last.map(|line| line.text)),
        ["é".repeat(1_000)]
    );
}

/// The second chat is with another character.
pub async fn a_later_line_in_another_chat_with_the_character_is_found(store: Arc<dyn Store>) {
    for (n, owner, second) in [
        (1, ann(), 50),
        (2, ann(), 50),
        (3, ann(), 20),
        (5, ben(), 50),
    ] {
        begun(&store, n, owner).await;
        append(
            &store,
            vec![NewLine {
                at: at(second),
                ..told(n, 1)
            }],
        )
        .await;
    }
    assert_eq!(
        store.has_chatted_since(&anns(), at(20), id(1)).await,
        Ok(true)
    );
    assert_eq!(
        store.has_chatted_since(&anns(), at(21), id(1)).await,
        Ok(false)
    );
}

/// What was made of a line's earlier words is not stored. Another model has embedded nothing.
pub async fn embeddings_go_with_the_lines_of_a_chat(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    let appended = append(&store, (1..=3).map(|order| told(1, order)).collect()).await;
    assert_eq!(embed(&store, TalkKind::Chat, id(1), &[1, 2, 9]).await, 2);
    let world = slug("companions");
    let lacking = |model| {
        store.talks_to_embed(
            TalkKind::Chat,
            &world,
            model,
            ConversationId(Uuid::nil()),
            9,
        )
    };
    assert_eq!(lacking("small").await, Ok(vec![(id(1), 1)]));
    assert_eq!(lacking("large").await, Ok(vec![(id(1), 3)]));

    let first = appended[0].line().expect("it is there");
    let edit = LineReplacement {
        scope: EditScope::WithBranches,
        session: id(1),
        line: first
            .edited(&LineEdit::Add("Other words.".to_owned()))
            .expect("it is there"),
        taken_back: None,
    };
    store.replace_line(&edit).await.expect("it can be changed");
    assert_eq!(embed(&store, TalkKind::Chat, id(1), &[1]).await, 0);
    assert_eq!(embedded(&store, id(1)).await, [2]);
    assert_eq!(
        store
            .orders_to_embed(TalkKind::Chat, all_of(id(1)), "small", 9)
            .await,
        Ok(vec![3, 1])
    );
    let lines = store
        .past_lines(TalkKind::Chat, &[all_of(id(1))])
        .await
        .expect("they can be read");
    assert_eq!(lines[0].1.changes.revision, 1);
    assert!(lines[0].1.changes.versions.is_empty());

    assert_eq!(store.delete_session(id(1), ann()).await, Ok(true));
    assert_eq!(embed(&store, TalkKind::Chat, id(1), &[3]).await, 0);
    assert!(embedded(&store, id(1)).await.is_empty());
}

/// Ann owns the room, and Ben has said its third line.
pub async fn embeddings_go_with_the_lines_of_a_room(store: Arc<dyn Store>) {
    let mut room = Talk {
        revision: 2,
        ..room(&store).await
    };
    let lines = [
        line(1, ann(), &[1, 2]),
        line(2, ann(), &[1, 2]),
        line(3, ben(), &[11, 2]),
    ];
    assert_eq!(store.commit_room(&room, &[], &lines).await, Ok(true));
    let read = store.past_lines(TalkKind::Room, &[all_of(room.id)]).await;
    assert_eq!(
        read,
        Ok(lines.iter().map(|line| (room.id, line.clone())).collect())
    );
    assert_eq!(embed(&store, TalkKind::Room, room.id, &[1, 2, 3]).await, 3);

    room.revision += 1;
    let deleted = lines[0].edited(&LineEdit::Delete).expect("it is there");
    assert_eq!(store.commit_room(&room, &[], &[deleted]).await, Ok(true));
    assert_eq!(embed(&store, TalkKind::Room, room.id, &[1]).await, 0);
    assert_eq!(embedded(&store, room.id).await, [2, 3]);
    let lacking = store.talks_to_embed(
        TalkKind::Room,
        &room.world,
        "small",
        ConversationId(Uuid::nil()),
        9,
    );
    assert_eq!(lacking.await, Ok(vec![(room.id, 1)]));
    assert_eq!(
        store
            .orders_to_embed(TalkKind::Room, all_of(room.id), "small", 9)
            .await,
        Ok(vec![1])
    );

    store
        .delete_account(AccountId(ben()))
        .await
        .expect("it can be deleted");
    assert_eq!(embedded(&store, room.id).await, [2]);
    store
        .delete_account(AccountId(ann()))
        .await
        .expect("it can be deleted");
    assert!(embedded(&store, room.id).await.is_empty());
}

/// Another goes on once the lease has run out.
pub async fn one_process_at_a_time_embeds_a_world(store: Arc<dyn Store>) {
    let world = slug("companions");
    let take =
        |holder, now| store.lease_embedding(&world, Uuid::from_u128(holder), at(now), at(now + 15));
    assert_eq!(take(1, 0).await, Ok(true));
    assert_eq!(take(2, 10).await, Ok(false));
    assert_eq!(take(1, 10).await, Ok(true));
    assert_eq!(take(2, 20).await, Ok(false));
    assert_eq!(take(2, 26).await, Ok(true));
}
