//! Rules for what characters recall of rooms.

use super::accounts::made;
use super::fixture::slug;
use super::rooms::{line, room_of_both};
use super::sessions::{ann, at, ben, id};
use parlor_model::talks::talk::{MemberStanding, RoomCharacter, Talk, TalkLine, TalkMember};
use parlor_model::{LineEdit, MessageId};
use parlor_ports::memories::{Acquaintance, HeardLineFilter, PersonMemory, ReplacedText};
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

pub(super) async fn room(store: &Arc<dyn Store>) -> Talk {
    made(store, ann().as_u128(), "ann").await;
    made(store, ben().as_u128(), "ben").await;
    room_of_both(store).await
}

fn with_ross(owner: Uuid) -> Acquaintance {
    Acquaintance {
        owner,
        world: slug("friends"),
        character: slug("ross"),
    }
}

/// Later rooms without the person's seat, without the character or of another world take no place in the list.
pub async fn shared_rooms_are_limited_after_those_without_a_seat_are_left_out(
    store: Arc<dyn Store>,
) {
    use MemberStanding::{Away, Outside, Removed, Seated};
    let first = room(&store).await;
    let character = |name| RoomCharacter {
        slug: slug(name),
        companion: (name == "joey").then_some(Uuid::from_u128(7)),
    };
    for (n, world, name, standing) in [
        (2, "friends", "ross", Seated),
        (3, "friends", "ross", Away),
        (4, "friends", "ross", Outside),
        (5, "friends", "ross", Removed),
        (6, "friends", "joey", Seated),
        (7, "other", "ross", Seated),
    ] {
        let mut room = Talk {
            id: id(n),
            world: slug(world),
            updated_at: at(n.into()),
            ..first.clone()
        };
        room.members[1].standing = standing;
        room.members.push(TalkMember {
            seat: 12,
            account: None,
            character: Some(character(name)),
            ..first.members[0].clone()
        });
        let members: Vec<_> = room.members.iter().collect();
        assert_eq!(store.commit_room(&room, &members, &[]).await, Ok(true));
    }
    let bens = with_ross(ben());
    assert_eq!(
        store.shared_rooms(&bens, 9).await,
        Ok(vec![(id(3), 1), (id(2), 1)])
    );
    assert_eq!(store.shared_rooms(&bens, 1).await, Ok(vec![(id(3), 1)]));

    let mut met = store
        .room_characters(ben())
        .await
        .expect("they can be read");
    met.sort_by_key(|(world, me)| (world.clone(), me.slug.clone()));
    let expected = [("friends", "joey"), ("friends", "ross"), ("other", "ross")];
    assert_eq!(
        met,
        expected.map(|(world, name)| (slug(world), character(name)))
    );
}

/// The character is in seat 2. A filter for seat 1 must not match seat 11.
pub async fn heard_lines_are_limited_in_bytes_after_the_filter(store: Arc<dyn Store>) {
    let room = Talk {
        revision: 2,
        ..room(&store).await
    };
    let gossip = |order, about| TalkLine {
        passes_on: Some(MessageId(Uuid::from_u128(1))),
        ..line(order, about, &[3, 2])
    };
    let regenerated = line(2, ann(), &[1, 2]).edited(&LineEdit::Add("\u{e9}".repeat(50)));
    let lines = [
        line(1, ann(), &[1, 11, 2]),
        regenerated.expect("it is not deleted"),
        line(3, ben(), &[11, 2]),
        line(4, ann(), &[1, 11]),
        gossip(5, ann()),
        gossip(6, ben()),
    ];
    assert_eq!(store.commit_room(&room, &[], &lines).await, Ok(true));
    let all = HeardLineFilter {
        room: room.id,
        character: 2,
        listeners: Vec::new(),
        gossip_about: Vec::new(),
        before: u32::MAX,
        lines_max: 9,
        bytes_max: 999,
    };
    let orders = async |change: fn(&mut HeardLineFilter)| {
        let mut filter = all.clone();
        change(&mut filter);
        let lines = store.heard_lines(&filter).await.expect("they can be read");
        assert!(lines.iter().all(|line| line.changes.versions.is_empty()));
        lines.iter().map(|line| line.order).collect::<Vec<_>>()
    };
    assert_eq!(orders(|_| ()).await, [1, 2, 3]);
    assert_eq!(orders(|f| f.before = 3).await, [1, 2]);
    assert_eq!(orders(|f| f.listeners = vec![1]).await, [1, 2]);
    assert_eq!(orders(|f| f.listeners = vec![1, 11]).await, [1]);
    assert_eq!(orders(|f| f.gossip_about = vec![ben()]).await, [1, 2, 3, 6]);
    assert_eq!(orders(|f| f.lines_max = 1).await, [3]);
    // The third line has 8 bytes, the second 100.
    assert_eq!(orders(|f| f.bytes_max = 8).await, [3]);
    assert_eq!(orders(|f| f.bytes_max = 108).await, [2, 3]);
    assert_eq!(orders(|f| f.bytes_max = 109).await, [1, 2, 3]);
}

/// Other people, and the same person with other characters, are left out.
pub async fn forgetting_is_of_one_person_by_one_character(store: Arc<dyn Store>) {
    room(&store).await;
    let memory = PersonMemory {
        since: at(5),
        ..PersonMemory::default()
    };
    assert_eq!(
        store
            .save_memory(&with_ross(ann()), &memory, ReplacedText::Overwrite)
            .await,
        Ok(true)
    );
    let until = async |character, people: &[Uuid]| {
        store
            .forgotten_until(&slug("friends"), &slug(character), people)
            .await
    };
    assert_eq!(
        until("ross", &[ben(), ann()]).await,
        Ok(vec![(ann(), at(5))])
    );
    assert_eq!(until("ross", &[ben()]).await, Ok(Vec::new()));
    assert_eq!(until("joey", &[ann()]).await, Ok(Vec::new()));
}
