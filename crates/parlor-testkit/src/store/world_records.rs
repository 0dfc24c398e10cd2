//! Rules for the outlines of worlds, and for the counts of what depends on them.

use super::companions;
use super::fixture::slug;
use super::rooms::{line, room_of_both};
use super::sessions::{ann, append, at, begun, ben, id, told};
use parlor_model::talks::plot::LinePlot;
use parlor_model::talks::talk::{RoomCharacter, TalkMember};
use parlor_model::{FactId, LineMarks};
use parlor_ports::playthroughs::{NewSave, WorldPlayer};
use parlor_ports::sessions::NewLine;
use parlor_ports::store::Store;
use parlor_ports::world_records::{CharacterStakes, OutlinedFact, WorldOutline, WorldStakes};
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::Arc;
use uuid::Uuid;

const FACT: FactId = FactId(Uuid::from_u128(0xfac7));

async fn save_for_ann(store: &Arc<dyn Store>) {
    let player = WorldPlayer {
        owner: ann(),
        world: slug("companions"),
    };
    let save = NewSave {
        name: "first".to_owned(),
        data: Value::Null,
        at: at(50),
    };
    let saved = store.save_playthrough(&player, &save).await;
    assert!(matches!(saved, Ok(Ok(_))));
}

pub async fn the_latest_outline_of_each_world_is_kept(store: Arc<dyn Store>) {
    let inn = slug("inn");
    assert_eq!(store.world_outline(&inn).await, Ok(None));

    let mut outline = WorldOutline::default();
    assert_eq!(store.put_world_outline(&inn, &outline).await, Ok(()));
    outline.facts.push(OutlinedFact {
        id: FACT,
        name: None,
        text: "O'Neil has \"left\" \u{1F600}".to_owned(),
        is_secret: true,
        has_left: true,
    });
    assert_eq!(store.put_world_outline(&inn, &outline).await, Ok(()));

    assert_eq!(store.world_outline(&inn).await, Ok(Some(outline.clone())));
    assert_eq!(store.world_outlines().await, Ok([(inn, outline)].into()));
}

pub async fn talks_and_saves_are_counted_by_world_and_character(store: Arc<dyn Store>) {
    assert_eq!(store.world_stakes().await, Ok(BTreeMap::new()));
    begun(&store, 3, ann()).await;
    begun(&store, 4, ann()).await;
    begun(&store, 5, ben()).await;
    save_for_ann(&store).await;

    let mut room = room_of_both(&store).await;
    let ross = TalkMember {
        seat: 2,
        account: None,
        character: Some(RoomCharacter {
            slug: slug("ross"),
            companion: None,
        }),
        ..room.members[0].clone()
    };
    room.revision += 1;
    assert_eq!(store.commit_room(&room, &[&ross], &[]).await, Ok(true));

    let of_world = |talks, saves| WorldStakes {
        people: 2,
        talks,
        saves,
        characters: 0,
    };
    let worlds = [
        (slug("companions"), of_world(3, 1)),
        (slug("friends"), of_world(1, 0)),
    ];
    assert_eq!(store.world_stakes().await, Ok(worlds.into()));

    let each = |count| CharacterStakes {
        people: count,
        talks: count,
    };
    let in_chats = [(slug("even"), each(1)), (slug("odd"), each(2))];
    assert_eq!(
        store.character_stakes(&slug("companions")).await,
        Ok(in_chats.into())
    );
    let in_rooms = [(slug("ross"), each(1))];
    assert_eq!(
        store.character_stakes(&slug("friends")).await,
        Ok(in_rooms.into())
    );
}

pub async fn those_who_have_companions_are_counted(store: Arc<dyn Store>) {
    companions::people(&*store, 2).await;
    let world = companions::world();
    let in_world = WorldStakes {
        people: 2,
        ..WorldStakes::default()
    };
    assert_eq!(
        store.world_stakes().await,
        Ok([(world.clone(), in_world)].into())
    );

    let with_ember = CharacterStakes {
        people: 2,
        talks: 0,
    };
    assert_eq!(
        store.character_stakes(&world).await,
        Ok([(slug("ember"), with_ember)].into())
    );
}

/// A save counts after its talk is gone, and somebody who missed a line doesn't.
pub async fn those_who_know_a_fact_are_counted_once(store: Arc<dyn Store>) {
    let (companions, friends) = (slug("companions"), slug("friends"));
    begun(&store, 3, ann()).await;
    begun(&store, 5, ben()).await;
    let telling = NewLine {
        marks: LineMarks::of_plot(LinePlot::told_by_person(FACT)),
        ..told(3, 1)
    };
    append(&store, vec![telling, told(5, 1)]).await;
    assert_eq!(store.players_knowing(&companions, FACT).await, Ok(1));
    assert_eq!(
        store
            .players_knowing(&companions, FactId(Uuid::max()))
            .await,
        Ok(0)
    );

    save_for_ann(&store).await;
    assert_eq!(store.players_knowing(&companions, FACT).await, Ok(1));
    assert_eq!(store.delete_session(id(3), ann()).await, Ok(true));
    assert_eq!(store.session(id(3)).await, Ok(None));
    assert_eq!(store.players_knowing(&companions, FACT).await, Ok(1));

    let mut room = room_of_both(&store).await;
    let mut whispered = line(1, ben(), &[11]);
    whispered.changes.plot = LinePlot::told_by_person(FACT);
    (room.revision, room.state.lines) = (2, 1);
    assert_eq!(store.players_knowing(&friends, FACT).await, Ok(0));
    assert_eq!(store.commit_room(&room, &[], &[whispered]).await, Ok(true));
    assert_eq!(store.players_knowing(&friends, FACT).await, Ok(1));
}
