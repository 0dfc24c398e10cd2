//! Rules of playthroughs and saves.

use super::fixture::slug;
use super::sessions::{ann, append, at, begun, ben, id, told};
use parlor_model::talks::branch::EditScope;
use parlor_model::{AccountId, LineEdit};
use parlor_ports::memories::{Acquaintance, PersonMemory, ReplacedText};
use parlor_ports::playthroughs::{
    LoadedSave, NewSave, PlaythroughRefusal, SAVE_BYTES_MAX, SAVES_MAX, SaveChoice, WorldPlayer,
};
use parlor_ports::session_edits::LineReplacement;
use parlor_ports::store::Store;
use serde_json::json;
use std::sync::Arc;
use uuid::Uuid;

fn player(owner: Uuid) -> WorldPlayer {
    WorldPlayer {
        owner,
        world: slug("companions"),
    }
}

async fn save(store: &Arc<dyn Store>, name: &str) -> Result<u32, PlaythroughRefusal> {
    let save = NewSave {
        name: name.to_owned(),
        data: json!({"nul": "\0", "name": name}),
        at: at(50),
    };
    let saved = store.save_playthrough(&player(ann()), &save).await;
    saved.expect("it can be saved").map(|listed| listed.lines)
}

async fn load(
    store: &Arc<dyn Store>,
    owner: Uuid,
    name: &str,
) -> Result<LoadedSave, PlaythroughRefusal> {
    let choice = SaveChoice {
        name: Some(name.to_owned()),
        seed: Uuid::from_u128(7),
        now: at(60),
    };
    let loaded = store.load_playthrough(&player(owner), &choice).await;
    loaded.expect("it can be loaded")
}

/// Lines come back with their ids, times and versions, and nobody else's talks or saves are touched.
pub async fn a_loaded_save_has_its_lines_as_they_were(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    begun(&store, 2, ben()).await;
    append(&store, (1..=300).map(|order| told(1, order)).collect()).await;
    let second = store
        .session_lines(id(1), 1, 1)
        .await
        .expect("it can be read");
    let regenerated = LineReplacement {
        scope: EditScope::WithBranches,
        session: id(1),
        line: second[0]
            .edited(&LineEdit::Add("again".to_owned()))
            .expect("it is there"),
        taken_back: None,
    };
    assert_eq!(store.replace_line(&regenerated).await, Ok(Some(Vec::new())));
    let saved_lines = store.session_lines(id(1), 0, 1_000).await;
    assert_eq!(save(&store, "o'save").await, Ok(300));

    append(&store, vec![told(1, 301)]).await;
    begun(&store, 3, ann()).await;
    assert_eq!(
        load(&store, ben(), "o'save").await,
        Err(PlaythroughRefusal::UnknownSave)
    );
    let loaded = load(&store, ann(), "o'save").await.expect("it exists");

    assert_eq!(loaded.data["nul"], "\0");
    assert_eq!(loaded.deleted_chats, [id(1), id(3)]);
    assert_eq!(loaded.talks.len(), 1);
    assert_eq!(loaded.talks[0].saved_as, id(1));
    assert_eq!(
        store.session_lines(loaded.talks[0].id, 0, 1_000).await,
        saved_lines
    );
    assert_eq!(store.session(id(1)).await, Ok(None));
    assert!(store.session(id(2)).await.is_ok_and(|chat| chat.is_some()));
}

/// A summary that was begun before a save was loaded has the abandoned lines in it.
pub async fn a_summary_that_was_begun_before_loading_is_not_stored(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    assert_eq!(save(&store, "early").await, Ok(0));
    let of = Acquaintance {
        owner: ann(),
        world: slug("companions"),
        character: slug("odd"),
    };
    let mut memory = PersonMemory {
        summary: "She keeps a zebra.".to_owned(),
        ..PersonMemory::default()
    };
    assert_eq!(
        store
            .save_memory(&of, &memory, ReplacedText::Overwrite)
            .await,
        Ok(true)
    );
    memory.revision = 1;

    load(&store, ann(), "early").await.expect("it exists");
    assert_eq!(
        store
            .save_memory(&of, &memory, ReplacedText::Overwrite)
            .await,
        Ok(false)
    );
    assert_eq!(
        store.memory(&of).await.map(|now| now.summary),
        Ok(String::new())
    );
}

/// A save that is refused leaves the one that it would have replaced.
pub async fn saves_keep_their_limits_and_go_with_the_account(store: Arc<dyn Store>) {
    begun(&store, 1, ann()).await;
    for number in 0..SAVES_MAX {
        assert_eq!(save(&store, &number.to_string()).await, Ok(0));
    }
    assert_eq!(
        save(&store, "more").await,
        Err(PlaythroughRefusal::TooManySaves)
    );
    assert_eq!(save(&store, "0").await, Ok(0));

    let mut long = told(1, 1);
    long.text = "x".repeat(SAVE_BYTES_MAX);
    long.event = None;
    append(&store, vec![long]).await;
    assert_eq!(save(&store, "0").await, Err(PlaythroughRefusal::TooLarge));
    let count = async || {
        store
            .saves(ann(), None)
            .await
            .map(|saves| saves.len() as u32)
    };
    assert_eq!(count().await, Ok(SAVES_MAX));

    assert_eq!(store.delete_account(AccountId(ann())).await, Ok(true));
    assert_eq!(count().await, Ok(0));
}
