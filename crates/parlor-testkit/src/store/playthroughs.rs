//! Rules of playthroughs and saves.

use super::fixture::slug;
use super::sessions::{add_lines, ann, at, begun, ben, chat_line, edit_line, id, lines_of, say};
use parlor_model::{AccountId, LineEdit};
use parlor_ports::memories::{Acquaintance, PersonMemory, ReplacedText};
use parlor_ports::playthroughs::{
    LoadedSave, NewSave, PlaythroughRefusal, SAVE_BYTES_MAX, SAVES_MAX, SaveChoice, WorldPlayer,
};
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
    let mut lines = say(&store, 1, 1..=300).await;
    lines[1] = edit_line(&store, 1, &lines[1], &LineEdit::Add("again".to_owned())).await;
    assert_eq!(save(&store, "o'save").await, Ok(300));

    say(&store, 1, 301..=301).await;
    begun(&store, 3, ann()).await;
    assert_eq!(
        load(&store, ben(), "o'save").await,
        Err(PlaythroughRefusal::UnknownSave)
    );
    let loaded = load(&store, ann(), "o'save").await.expect("it exists");

    assert_eq!(loaded.data["nul"], "\0");
    assert_eq!(loaded.deleted_talks, [id(1), id(3)]);
    assert_eq!(loaded.talks.len(), 1);
    assert_eq!(loaded.talks[0].saved_as, id(1));
    assert_eq!(lines_of(&store, loaded.talks[0].id).await, lines);
    let restored = store
        .room(loaded.talks[0].id)
        .await
        .expect("it can be read");
    assert_eq!(restored.expect("it is there").partner(), Some(&slug("odd")));
    assert_eq!(store.room(id(1)).await, Ok(None));
    assert!(store.room(id(2)).await.is_ok_and(|chat| chat.is_some()));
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

    let mut long = chat_line(1, 1);
    long.text = "x".repeat(SAVE_BYTES_MAX);
    add_lines(&store, 1, [long]).await;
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::sessions::new_chat;
    use parlor_model::talks::talk::{NARRATOR_SEAT, Talk};
    use parlor_ports::playthroughs::{SaveContent, SavedRoom};

    #[test]
    fn the_chats_of_an_old_save_are_read_as_rooms_before_its_tables() {
        let mut lines = [1, 2, 3, 4].map(|order| chat_line(1, order));
        let mut old_lines = lines.each_ref().map(|line| {
            json!({"id": line.id, "order": line.order, "role": line.role, "text": line.text, "at": line.at})
        });
        old_lines[1]["changes"] = json!({"plot": ["narration"]});
        old_lines[3]["fallback"] = json!(true);
        let chat = json!({
            "id": id(1), "character": "odd", "address": "found-by", "title": "Bees",
            "created_at": at(1), "updated_at": at(9), "branched_from": [id(7)],
            "options": {"note": "It rains."}, "lines": old_lines,
        });
        let table = Talk {
            chat: None,
            ..new_chat(2, ann())
        };
        let table = SavedRoom::of(table, Vec::new());
        let old = json!({"chats": [chat], "rooms": [table]}).to_string();

        let world = slug("companions");
        let content = SaveContent::read(&old, &world, ann()).unwrap();

        let mut room = new_chat(1, ann());
        room.updated_at = at(9);
        room.state.title = "Bees".to_owned();
        room.state.branched_from = vec![id(7)];
        room.state.options.note = "It rains.".to_owned();
        room.state.lines = 4;
        lines[1].seat = NARRATOR_SEAT;
        lines[1].changes = serde_json::from_value(old_lines[1]["changes"].clone()).unwrap();
        assert_eq!(content.rooms, [SavedRoom::of(room, lines.into()), table]);

        let saved_again = serde_json::to_string(&content).unwrap();
        assert_eq!(
            SaveContent::read(&saved_again, &world, ann()).unwrap(),
            content
        );
    }
}
