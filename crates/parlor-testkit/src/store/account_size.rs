//! Rules for the size of an account, and for deleting a large one.

use super::fixture::slug;
use super::rooms::{line, room_of_both};
use super::sessions::{ann, append, at, begun, ben, id, told};
use parlor_model::AccountId;
use parlor_model::talks::talk::TalkLine;
use parlor_ports::playthroughs::{NewSave, WorldPlayer};
use parlor_ports::sessions::NewLine;
use parlor_ports::store::Store;
use serde_json::Value;
use std::sync::Arc;

const TEXT_BYTES: usize = 100_000;

/// It has two bytes in each letter, and PostgreSQL compresses it well. Neither may change its size.
fn long_text() -> String {
    "\u{436}".repeat(TEXT_BYTES / 2)
}

fn long_line(session: u32, order: u32) -> NewLine {
    NewLine {
        text: long_text(),
        event: None,
        ..told(session, order)
    }
}

/// How many long texts Ann and Ben each store.
async fn texts_stored(store: &Arc<dyn Store>) -> [u64; 2] {
    let mut texts = [0; 2];
    for (count, account) in texts.iter_mut().zip([ann(), ben()]) {
        *count = store.stored_bytes(account).await.expect("measured") / TEXT_BYTES as u64;
    }
    texts
}

/// Chats, saves and rooms count for the person who has stored them, until they are deleted.
pub async fn all_that_an_account_stores_counts_towards_its_size(store: Arc<dyn Store>) {
    assert_eq!(store.stored_bytes(ann()).await, Ok(0));
    begun(&store, 2, ann()).await;
    begun(&store, 3, ben()).await;
    append(&store, vec![long_line(2, 1)]).await;
    assert_eq!(texts_stored(&store).await, [1, 0]);

    let player = WorldPlayer {
        owner: ann(),
        world: slug("companions"),
    };
    let save = NewSave {
        name: "one".to_owned(),
        data: Value::Null,
        at: at(50),
    };
    let saved = store.save_playthrough(&player, &save).await;
    assert!(matches!(saved, Ok(Ok(_))));
    assert_eq!(texts_stored(&store).await, [2, 0]);

    // Ben speaks in Ann's room, and a character answers him.
    let mut room = room_of_both(&store).await;
    let lines = [(1, Some(ben())), (2, None)].map(|(order, account)| TalkLine {
        text: long_text(),
        account,
        ..line(order, ben(), &[11, 1])
    });
    room.revision += 1;
    assert_eq!(store.commit_room(&room, &[], &lines).await, Ok(true));
    assert_eq!(texts_stored(&store).await, [3, 1]);

    assert_eq!(store.delete_account(AccountId(ann())).await, Ok(true));
    assert_eq!(store.stored_bytes(ann()).await, Ok(0));
    assert_eq!(texts_stored(&store).await, [0, 0]);
}

/// Sessions that are too large for one transaction are all deleted and reported, and nobody else's are.
pub async fn many_large_sessions_are_all_deleted(store: Arc<dyn Store>) {
    for (session, owner) in (1..).zip([ann(), ann(), ben(), ann(), ann(), ann()]) {
        begun(&store, session, owner).await;
        append(
            &store,
            (1..=12).map(|order| long_line(session, order)).collect(),
        )
        .await;
    }

    let mut deleted = store.delete_sessions_of(ann()).await.expect("deleted");
    deleted.sort();
    assert_eq!(deleted, [1, 2, 4, 5, 6].map(id));
    assert_eq!(texts_stored(&store).await, [0, 12]);
}
