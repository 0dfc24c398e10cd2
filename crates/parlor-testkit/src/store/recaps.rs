//! Rules for the summaries of long talks.

use super::room_memory::room;
use super::rooms::line;
use super::sessions::{ann, append, begun, ben, id, told};
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk::Talk;
use parlor_model::{AccountId, ConversationId, LineEdit};
use parlor_ports::recaps::RecapPoint;
use parlor_ports::session_edits::LineReplacement;
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

fn point(talk: ConversationId, through: u32) -> RecapPoint {
    RecapPoint {
        talk,
        digest: Uuid::from_u128(through.into()),
        outline: Uuid::from_u128((100 + through).into()),
        through,
    }
}

fn amendment() -> LineEdit {
    LineEdit::Amend {
        text: "other".to_owned(),
        digest: Uuid::max(),
    }
}

/// Stores a summary for each of a talk's first three lines.
async fn summarize(store: &Arc<dyn Store>, talk: ConversationId) {
    let goal = point(talk, 3);
    store.begin_recap(goal).await.expect("it can be begun");
    assert!(summarized(store, talk).await.is_empty());
    for through in 1..=3 {
        assert_eq!(
            store
                .save_recap(goal, point(talk, through), "So far.")
                .await,
            Ok(true)
        );
    }
    assert_eq!(store.recap_text(goal).await, Ok(Some("So far.".to_owned())));
}

async fn summarized(store: &Arc<dyn Store>, talk: ConversationId) -> Vec<u32> {
    let points = store.recap_points(&[talk]).await.expect("they can be read");
    let mut orders: Vec<_> = points.iter().map(|point| point.through).collect();
    orders.sort_unstable();
    orders
}

/// A summary that was begun before a line changed is not stored either.
pub async fn recaps_go_with_the_lines_of_a_chat(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    let appended = append(&store, (1..=3).map(|order| told(1, order)).collect()).await;
    summarize(&store, id(1)).await;

    let second = appended[1].line().expect("it is there");
    let amended = LineReplacement {
        scope: EditScope::WithBranches,
        session: id(1),
        line: second.edited(&amendment()).expect("it is there"),
        taken_back: Some(second.text.clone()),
    };
    store
        .replace_line(&amended)
        .await
        .expect("it can be changed");
    assert_eq!(summarized(&store, id(1)).await, [1, 2, 3]);

    assert_eq!(store.correct_recap(point(id(1), 2), "Mine.").await, Ok(()));
    assert_eq!(
        store.recap_text(point(id(1), 2)).await,
        Ok(Some("Mine.".to_owned()))
    );
    let stored = store.recaps(id(1)).await.expect("they can be read");
    let stored: Vec<_> = stored
        .iter()
        .map(|one| (one.through, one.is_corrected))
        .collect();
    assert_eq!(stored, [(1, false), (2, true)]);

    let second = amended.line;
    let edit = LineReplacement {
        scope: EditScope::WithBranches,
        session: id(1),
        line: second.edited(&LineEdit::Delete).expect("it is there"),
        taken_back: Some(second.text.clone()),
    };
    store.replace_line(&edit).await.expect("it can be changed");
    assert_eq!(
        store
            .save_recap(point(id(1), 3), point(id(1), 2), "Late.")
            .await,
        Ok(false)
    );
    assert_eq!(summarized(&store, id(1)).await, [1]);

    assert_eq!(store.delete_session(id(1), ann()).await, Ok(true));
    assert!(summarized(&store, id(1)).await.is_empty());
}

/// Ann owns the room, and Ben has said its second line.
pub async fn recaps_go_with_the_lines_of_a_room(store: Arc<dyn Store>) {
    let mut room = Talk {
        revision: 2,
        ..room(&store).await
    };
    let lines = [
        line(1, ann(), &[1, 2]),
        line(2, ben(), &[11, 2]),
        line(3, ann(), &[1, 2]),
    ];
    assert_eq!(store.commit_room(&room, &[], &lines).await, Ok(true));
    summarize(&store, room.id).await;

    room.revision += 1;
    let amended = lines[0].edited(&amendment()).expect("it is there");
    assert_eq!(store.commit_room(&room, &[], &[amended]).await, Ok(true));
    assert_eq!(summarized(&store, room.id).await, [1, 2, 3]);

    room.revision += 1;
    let deleted = lines[2].edited(&LineEdit::Delete).expect("it is there");
    assert_eq!(store.commit_room(&room, &[], &[deleted]).await, Ok(true));
    assert_eq!(summarized(&store, room.id).await, [1, 2]);

    assert_eq!(store.delete_account(AccountId(ben())).await, Ok(true));
    assert_eq!(summarized(&store, room.id).await, [1]);
    assert_eq!(store.delete_account(AccountId(ann())).await, Ok(true));
    assert!(summarized(&store, room.id).await.is_empty());
}
