//! Rules for people's notebooks, and for what was recalled for them.

use super::acquaintances::anns;
use super::sessions::{ann, at, begun, ben, id};
use parlor_model::{LineKey, MessageId};
use parlor_ports::imports::ImportDigest;
use parlor_ports::memories::{PersonMemory, ReplacedText};
use parlor_ports::notebook::{AnswerRecall, NotebookMark, RECALLS_KEPT};
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

fn key(number: u128) -> LineKey {
    LineKey(Uuid::from_u128(number))
}

/// Any other mark leaves it alone.
pub async fn a_mark_that_hides_a_line_voids_the_summary(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    let of = anns();
    let memory = PersonMemory {
        summary: "She keeps bees.".to_owned(),
        ..PersonMemory::default()
    };
    assert_eq!(
        store
            .save_memory(&of, &memory, ReplacedText::Overwrite)
            .await,
        Ok(true)
    );
    let summary = async || store.memory(&of).await.expect("it can be read").summary;
    let marks = async |person| {
        store
            .notebook_marks(&of.world, &of.character, &[person])
            .await
    };
    let added = NotebookMark {
        key: key(1),
        talk: None,
        at: at(2),
        text: Some("I use a wheelchair.".to_owned()),
        hides_line: false,
        is_pinned: true,
        is_apart: false,
    };
    let pinned = NotebookMark {
        key: key(2),
        talk: Some(id(1)),
        at: at(1),
        text: None,
        is_apart: true,
        ..added.clone()
    };
    assert_eq!(
        store
            .change_notebook(&of, &[added.clone(), pinned.clone()], &[])
            .await,
        Ok(())
    );
    assert_eq!(
        marks(ann()).await,
        Ok(vec![(ann(), pinned.clone()), (ann(), added)])
    );
    assert_eq!(marks(ben()).await, Ok(Vec::new()));
    assert_eq!(summary().await, memory.summary);

    let hiding = NotebookMark {
        hides_line: true,
        is_pinned: false,
        ..pinned
    };
    assert_eq!(
        store
            .change_notebook(&of, std::slice::from_ref(&hiding), &[key(1)])
            .await,
        Ok(())
    );
    assert_eq!(marks(ann()).await, Ok(vec![(ann(), hiding)]));
    assert_eq!(summary().await, "");
}

/// It goes with the talk, and none is stored for a talk that is gone.
pub async fn what_was_recalled_is_kept_for_the_latest_answers_of_a_talk(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    let answer = |number: u32| MessageId(Uuid::from_u128(number.into()));
    let recall = |number: u32| AnswerRecall {
        acquaintance: anns(),
        keys: vec![key(number.into()), key(7)],
    };
    let keep = async |number: u32| {
        store
            .save_recall(id(1), answer(number), at(number.into()), &recall(number))
            .await
    };
    for number in (0..=RECALLS_KEPT).chain([RECALLS_KEPT]) {
        assert_eq!(keep(number).await, Ok(()));
    }
    assert_eq!(store.answer_recall(id(1), answer(0)).await, Ok(None));
    assert_eq!(
        store.answer_recall(id(1), answer(1)).await,
        Ok(Some(recall(1)))
    );
    assert_eq!(store.delete_session(id(1), ann()).await, Ok(true));
    assert_eq!(keep(1).await, Ok(()));
    assert_eq!(store.answer_recall(id(1), answer(1)).await, Ok(None));
}

/// Somebody without an account has none.
pub async fn a_person_has_one_time_zone(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    for zone in [Some("Asia/Tokyo"), Some("Europe/Lisbon"), None] {
        assert_eq!(store.set_zone(ann(), zone).await, Ok(()));
        assert_eq!(store.zone(ann()).await, Ok(zone.map(str::to_owned)));
    }
    let nobody = Uuid::from_u128(404);
    assert_eq!(store.set_zone(nobody, Some("Asia/Tokyo")).await, Ok(()));
    assert_eq!(store.zone(nobody).await, Ok(None));
}

pub async fn a_person_has_one_default_note(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    for (note, stored) in [
        ("Be brief.", Some("Be brief.")),
        ("Rhyme.", Some("Rhyme.")),
        ("", None),
    ] {
        assert_eq!(store.set_default_note(ann(), note).await, Ok(()));
        assert_eq!(
            store.default_note(ann()).await,
            Ok(stored.map(str::to_owned))
        );
    }
}

pub async fn an_import_is_recorded_for_its_owner_alone(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    let digest = ImportDigest::of("card").and("Orla");
    let nobody = Uuid::from_u128(404);
    for id in [7, 8].map(Uuid::from_u128) {
        for owner in [ann(), nobody] {
            assert_eq!(store.record_import(owner, digest, id).await, Ok(()));
        }
        assert_eq!(store.imported_as(ann(), digest).await, Ok(Some(id)));
    }

    assert_eq!(store.imported_as(nobody, digest).await, Ok(None));
    assert_eq!(store.imported_as(ann(), digest.and("")).await, Ok(None));
}
