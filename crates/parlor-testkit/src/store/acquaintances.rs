//! Rules for the data stored alongside a session's lines: edits, memories, invitations and webhooks.

use super::fixture::slug;
use super::sessions::{ann, append, at, begun, id, told};
use futures::future::join_all;
use parlor_model::talks::branch::{BRANCH_BYTES_PER_LINE, EditScope};
use parlor_model::{LineEdit, SessionLine};
use parlor_ports::invitations::digest;
use parlor_ports::memories::{Acquaintance, PersonMemory, ReplacedText};
use parlor_ports::session_edits::{LineReplacement, SessionBranch};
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
    let appended = append(&store, vec![told(1, 1)]).await;
    let line = appended[0].line().expect("it is there");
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

    let edit = |n: u32| LineReplacement {
        scope: EditScope::WithBranches,
        session: id(1),
        line: line
            .edited(&LineEdit::Replace(format!("edit {n}")))
            .expect("it can be edited"),
        taken_back: Some(line.text.clone()),
    };
    let edits: Vec<_> = (0..4).map(edit).collect();
    let done = join_all(edits.iter().map(|edit| store.replace_line(edit))).await;
    let made = edits
        .iter()
        .zip(done)
        .filter(|(_, done)| *done == Ok(Some(Vec::new())));
    let made: Vec<_> = made.map(|(edit, _)| edit.line.clone()).collect();
    assert_eq!(store.session_lines(id(1), 0, 10).await, Ok(made));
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

/// A branch counts its lines anew, and its size is known before it is made.
pub async fn a_branch_has_the_undeleted_lines_and_loses_what_is_taken_back(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    append(&store, (1..=4).map(|order| told(1, order)).collect()).await;
    let read = async |n| {
        store
            .session_lines(id(n), 0, 9)
            .await
            .expect("they can be read")
    };
    let lines = read(1).await;
    let deletion = |session, line: &SessionLine| LineReplacement {
        scope: EditScope::WithBranches,
        session: id(session),
        line: line.edited(&LineEdit::Delete).expect("it is there"),
        taken_back: Some(line.text.clone()),
    };
    assert_eq!(
        store.replace_line(&deletion(1, &lines[1])).await,
        Ok(Some(Vec::new()))
    );
    let bytes = lines[0].text.len() + lines[2].text.len() + 2 * BRANCH_BYTES_PER_LINE as usize;
    assert_eq!(store.branch_bytes(id(1), 3).await, Ok(bytes as u64));

    let branch = SessionBranch {
        id: id(3),
        source: id(1),
        last: lines[2].clone(),
        now: at(9),
    };
    for _ in 0..2 {
        assert_eq!(store.branch_session(&branch).await, Ok(()));
    }
    let second = SessionLine {
        order: 2,
        ..lines[2].clone()
    };
    assert_eq!(read(3).await, [lines[0].clone(), second.clone()]);
    let made = store.session(id(3)).await.ok().flatten();
    assert_eq!(
        made.map(|made| (made.owner, made.line_count)),
        Some((ann(), 2))
    );
    assert_eq!(
        store.replace_line(&deletion(3, &lines[0])).await,
        Ok(Some(Vec::new()))
    );
    assert_eq!(
        store.replace_line(&deletion(1, &lines[2])).await,
        Ok(Some(vec![deletion(3, &second)]))
    );
    assert!(read(3).await.iter().all(|line| line.changes.deleted));
    assert_eq!(read(1).await[0], lines[0]);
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
    append(&store, vec![told(1, 1), told(1, 1)]).await;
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
    assert_eq!(store.delete_session(id(1), ann()).await, Ok(true));
    let left = take(1, 99).await.into_iter().map(|one| one.kind);
    assert_eq!(Vec::from_iter(left), [WebhookKind::Deletion]);
}
