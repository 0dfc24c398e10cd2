//! Rules for the data stored alongside a session's lines: edits, memories, invitations and webhooks.

use super::appends::append_line;
use super::fixture::slug;
use super::sessions::{ann, at, begun, chat_line, found, id, lines_of, say};
use futures::future::join_all;
use parlor_model::LineEdit;
use parlor_ports::invitations::digest;
use parlor_ports::memories::{Acquaintance, PersonMemory, ReplacedText};
use parlor_ports::store::Store;
use parlor_ports::webhooks::{Webhook, WebhookKind};
use std::sync::Arc;
use uuid::Uuid;

pub(super) fn anns() -> Acquaintance {
    Acquaintance {
        owner: ann(),
        world: slug("companions"),
        character: slug("odd"),
    }
}

/// Only one of several concurrent edits applies. Retracting text voids the summary, even one being written.
pub async fn a_line_changes_once_for_each_revision(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    let line = say(&store, 1, 1..=1).await.remove(0);
    let memory = PersonMemory {
        summary: "She said line 1.".to_owned(),
        through: at(1),
        ..PersonMemory::default()
    };
    assert_eq!(
        store
            .save_memory(&anns(), &memory, ReplacedText::Overwrite)
            .await,
        Ok(true)
    );
    let before = store.memory(&anns()).await.expect("it can be read");

    let mut chat = found(&store, 1).await;
    chat.revision += 1;
    chat.state.changes += 1;
    let edits = [0, 1, 2, 3].map(|n| {
        let edit = LineEdit::Replace(format!("edit {n}"));
        [line.edited(&edit).expect("it can be edited")]
    });
    let done = join_all(edits.iter().map(|edit| store.commit_room(&chat, &[], edit))).await;
    let made = edits
        .into_iter()
        .zip(done)
        .filter(|(_, done)| *done == Ok(true));
    let made: Vec<_> = made.flat_map(|(edit, _)| edit).collect();
    assert_eq!(lines_of(&store, id(1)).await, made);
    assert_eq!(
        store.memory(&anns()).await.map(|memory| memory.summary),
        Ok(String::new())
    );
    assert_eq!(
        store
            .save_memory(&anns(), &before, ReplacedText::Overwrite)
            .await,
        Ok(false)
    );
}

/// Only one of several concurrent callers gets the invitation.
pub async fn an_invitation_is_taken_once(store: Arc<dyn Store>) {
    let code = digest("abc");
    assert_eq!(store.add_invitation(&code, at(9)).await, Ok(()));
    let taken = join_all((0..4).map(|_| store.take_invitation(&code))).await;
    assert_eq!(
        taken.into_iter().flatten().flatten().collect::<Vec<_>>(),
        [at(9)]
    );
}

/// A delivery repeats until settled, goes to one taker at a time, and gives way to the deletion of its session.
pub async fn a_webhook_has_a_delivery_for_each_line_of_its_world(store: Arc<dyn Store>) {
    let hook = |n, world| Webhook {
        id: Uuid::from_u128(n),
        url: format!("http://hook-{n}.example"),
        secret: vec![7],
        world: Some(slug(world)),
    };
    for webhook in [hook(1, "companions"), hook(2, "other")] {
        assert_eq!(store.add_webhook(&webhook).await, Ok(()));
    }
    begun(&store, 1, ann()).await;
    append_line(&store, 1, chat_line(1, 1)).await;
    let take = async |n, now| {
        let taken = store
            .take_deliveries(Uuid::from_u128(n), at(now), at(now + 10), 10)
            .await;
        let mut taken = taken.expect("they can be taken");
        taken.sort_by_key(|delivery| delivery.number);
        taken
    };
    let taken = join_all([take(1, 5), take(1, 5), take(2, 5)])
        .await
        .concat();
    assert_eq!(taken.len(), 2, "{taken:?}");
    let line = taken
        .iter()
        .find(|delivery| delivery.kind == WebhookKind::Line)
        .expect("one is of the line");
    assert_eq!(
        store.settle_deliveries(&[(line.number, None)]).await,
        Ok(())
    );
    let again = take(1, 16).await;
    assert_eq!(
        again
            .iter()
            .map(|one| (one.kind, one.tries))
            .collect::<Vec<_>>(),
        [(WebhookKind::Mood, 2)]
    );
    assert_eq!(store.delete_room(id(1)).await, Ok(()));
    let left = take(1, 99).await.into_iter().map(|one| one.kind);
    assert_eq!(Vec::from_iter(left), [WebhookKind::Deletion]);
}
