//! Rules of rooms.

use super::accounts::made;
use super::fixture::slug;
use super::sessions::{ann, at, ben, id};
use futures::future::join_all;
use parlor_model::talks::earlier_personas::EarlierPersonas;
use parlor_model::talks::talk::{MemberStanding, Talk, TalkLine, TalkMember, TalkState};
use parlor_model::{AccountId, LineChanges, LineEdit, MessageId, SpeakerRole, TalkKind};
use parlor_ports::room_store::{RoomCommit, TalkLineFilter};
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

/// Ann's room, with her in seat 1 and Ben in seat 11.
async fn room(store: &Arc<dyn Store>) -> Talk {
    made(store, ann().as_u128(), "ann").await;
    made(store, ben().as_u128(), "ben").await;
    room_of_both(store).await
}

/// The same room, for when their accounts already exist.
pub(super) async fn room_of_both(store: &Arc<dyn Store>) -> Talk {
    let member = |seat, account| TalkMember {
        seat,
        name: format!("O'Neil \u{1F600} {seat}").as_str().into(),
        account: Some(account),
        character: None,
        standing: MemberStanding::Seated,
        hosts: Vec::new(),
        had_seat: false,
        known_as: [].into(),
        earlier_personas: EarlierPersonas::default(),
    };
    let room = Talk {
        id: id(1),
        kind: TalkKind::Room,
        chat_details: None,
        world: slug("friends"),
        owner: ann(),
        revision: 1,
        created_at: at(0),
        updated_at: at(0),
        state: TalkState {
            bonds: [(1, [(11, -0.35)].into())].into(),
            ..TalkState::default()
        },
        members: vec![member(1, ann()), member(11, ben())],
    };
    let members: Vec<_> = room.members.iter().collect();
    assert_eq!(store.commit_room(&room, &members, &[]).await, Ok(true));
    room
}

pub(super) fn line(order: u32, account: Uuid, audience: &[u32]) -> TalkLine {
    TalkLine {
        id: MessageId(Uuid::from_u128(order.into())),
        order,
        seat: audience[0],
        role: SpeakerRole::User,
        text: format!("\"line\" {order}"),
        to: Vec::new(),
        audience: audience.to_vec(),
        whisper: false,
        fallback: false,
        passes_on: None,
        drawn_from: parlor_model::talks::talk::Privacy::Open,
        account: Some(account),
        at: at(order.into()),
        changes: LineChanges::default(),
        care: None,
    }
}

async fn orders(store: &Arc<dyn Store>, filter: TalkLineFilter) -> Vec<u32> {
    let lines = store.room_lines(filter).await.expect("they can be read");
    lines.iter().map(|line| line.order).collect()
}

/// Only one of several concurrent commits applies; line ids are unique; a deleted room stays deleted.
pub async fn a_room_changes_once_for_each_revision(store: Arc<dyn Store>) {
    let room = room(&store).await;
    assert_eq!(store.room(room.id).await, Ok(Some(room.clone())));
    assert_eq!(store.commit_room(&room, &[], &[]).await, Ok(false));
    let second = Talk {
        revision: 2,
        ..room.clone()
    };
    let lines: Vec<_> = (1..=4).map(|order| [line(order, ann(), &[1])]).collect();
    let done = join_all(
        lines
            .iter()
            .map(|lines| store.commit_room(&second, &[], lines)),
    )
    .await;
    let kept: Vec<_> = lines
        .into_iter()
        .zip(done)
        .filter(|(_, done)| *done == Ok(true))
        .flat_map(|(lines, _)| lines)
        .collect();
    assert_eq!(kept.len(), 1);
    assert_eq!(
        store.room_lines(TalkLineFilter::first(room.id, 9)).await,
        Ok(kept.clone())
    );

    let third = Talk {
        revision: 3,
        ..room
    };
    let again = [TalkLine {
        order: 9,
        ..kept[0].clone()
    }];
    assert_eq!(store.commit_room(&third, &[], &again).await, Ok(false));
    assert_eq!(
        store.room_revisions(&[third.id, id(2)]).await,
        Ok(vec![(third.id, 2)])
    );
    assert_eq!(store.delete_room(third.id).await, Ok(()));
    assert_eq!(store.commit_room(&third, &[], &[]).await, Ok(false));
    assert_eq!(store.room_line(third.id, kept[0].id).await, Ok(None));
}

/// A filter for seat 1 must not match seat 11.
pub async fn a_room_gives_each_what_they_heard_and_forgets_whoever_is_gone(store: Arc<dyn Store>) {
    let room = Talk {
        revision: 2,
        ..room(&store).await
    };
    let gossip = TalkLine {
        passes_on: Some(MessageId(Uuid::from_u128(2))),
        ..line(5, ben(), &[2, 3])
    };
    let lines = [
        line(1, ann(), &[1, 11]),
        line(2, ben(), &[11]),
        line(3, ann(), &[1]),
        line(4, ben(), &[11, 1]),
        gossip,
    ];
    assert_eq!(store.commit_room(&room, &[], &lines).await, Ok(true));
    let all = TalkLineFilter::first(room.id, 9);
    assert_eq!(
        orders(
            &store,
            TalkLineFilter {
                heard_by: Some(1),
                ..all
            }
        )
        .await,
        [1, 3, 4]
    );
    assert_eq!(
        orders(&store, TalkLineFilter::latest_heard_by(room.id, 11, 2)).await,
        [2, 4]
    );
    assert_eq!(
        orders(
            &store,
            TalkLineFilter {
                after: 1,
                before: 4,
                ..all
            }
        )
        .await,
        [2, 3]
    );
    assert_eq!(
        orders(
            &store,
            TalkLineFilter {
                gossip_about: Some(ben()),
                ..all
            }
        )
        .await,
        [5]
    );
    assert_eq!(store.rooms_of(ben(), 9).await, Ok(vec![room.clone()]));
    assert_eq!(store.private_talks(&room.world, 9).await, Ok(vec![room.id]));

    assert_eq!(store.delete_account(AccountId(ben())).await, Ok(true));
    assert_eq!(orders(&store, all).await, [1, 3]);
    let left = Talk {
        revision: 3,
        members: room.members[..1].to_vec(),
        ..room
    };
    assert_eq!(store.room(left.id).await, Ok(Some(left.clone())));
    assert_eq!(store.delete_account(AccountId(ann())).await, Ok(true));
    assert_eq!(store.room(left.id).await, Ok(None));
}

/// A host that renews is alive, however late it is.
pub async fn a_host_of_rooms_lives_until_its_time(store: Arc<dyn Store>) {
    let living = async |host, now| {
        let living = store.renew_room_host(host, at(now), at(now + 10)).await;
        let mut living = living.expect("it can be noted");
        living.sort();
        living
    };
    assert_eq!(living(ann(), 0).await, [ann()]);
    assert_eq!(living(ben(), 9).await, [ann(), ben()]);
    assert_eq!(living(ben(), 11).await, [ben()]);
    assert_eq!(living(ben(), 99).await, [ben()]);
}

/// An edited line keeps its position and, like a new line, needs the room's next revision.
pub async fn a_changed_line_of_a_room_keeps_its_place(store: Arc<dyn Store>) {
    let room = room(&store).await;
    let at_revision = |revision| Talk {
        revision,
        ..room.clone()
    };
    let mut lines = vec![line(1, ann(), &[1]), line(2, ben(), &[11, 1])];
    assert_eq!(
        store.commit_room(&at_revision(2), &[], &lines).await,
        Ok(true)
    );
    lines[0] = lines[0]
        .edited(&LineEdit::Replace("other".to_owned()))
        .expect("it is not deleted");
    assert_eq!(
        store.commit_room(&at_revision(2), &[], &lines[..1]).await,
        Ok(false)
    );
    assert_eq!(
        store.commit_room(&at_revision(3), &[], &lines[..1]).await,
        Ok(true)
    );
    assert_eq!(
        store
            .room_lines(TalkLineFilter::latest_heard_by(room.id, 1, 9))
            .await,
        Ok(lines)
    );
}

/// The commit of a new room in which Ben has no seat, with one line.
fn branch(of: &Talk, n: u32) -> RoomCommit {
    let mut room = Talk {
        id: id(n),
        updated_at: at(n.into()),
        ..of.clone()
    };
    room.members[1].standing = MemberStanding::Outside;
    let lines = vec![line(1, ben(), &[11, 1])];
    RoomCommit { room, lines }
}

/// A new room is written with its members, and only under the next revision of the other room.
pub async fn several_rooms_change_together_or_not_at_all(store: Arc<dyn Store>) {
    let room = room(&store).await;
    let source = |revision| RoomCommit {
        room: Talk {
            revision,
            ..room.clone()
        },
        lines: Vec::new(),
    };
    // Its id comes first, for a store that writes in that order.
    let new = branch(&room, 0);
    assert_eq!(
        store.commit_rooms(vec![new.clone(), source(3)]).await,
        Ok(false)
    );
    assert_eq!(store.room(new.room.id).await, Ok(None));
    assert_eq!(
        store.commit_rooms(vec![new.clone(), source(2)]).await,
        Ok(true)
    );
    assert_eq!(
        store.room_revisions(&[room.id]).await,
        Ok(vec![(room.id, 2)])
    );
    let copy = new.lines[0].clone();
    assert_eq!(
        store.rooms_with_line(ben(), copy.id).await,
        Ok(vec![(new.room, copy)])
    );
}

/// Other people's branches are more recent, and don't displace the one room in which Ben sits.
pub async fn rooms_without_a_seat_do_not_count_against_the_limit(store: Arc<dyn Store>) {
    let room = room(&store).await;
    assert_eq!(store.commit_rooms(vec![branch(&room, 2)]).await, Ok(true));
    assert_eq!(store.rooms_of(ben(), 1).await, Ok(vec![room]));
    assert_eq!(store.rooms_without_seat(ben()).await, Ok(vec![id(2)]));
    assert_eq!(store.rooms_without_seat(ann()).await, Ok(Vec::new()));
}

/// The line that reaches the bound is the last one, so no piece is empty.
pub async fn a_piece_of_a_room_ends_at_its_bytes(store: Arc<dyn Store>) {
    let room = Talk {
        revision: 2,
        ..room(&store).await
    };
    let long = |order| TalkLine {
        text: "é".repeat(2_000),
        ..line(order, ann(), &[1])
    };
    let lines: Vec<_> = (1..=5).map(long).collect();
    assert_eq!(store.commit_room(&room, &[], &lines).await, Ok(true));
    for (latest, bytes, expected) in [
        (false, 1, &[1][..]),
        (false, 6_000, &[1, 2]),
        (true, 6_000, &[4, 5]),
    ] {
        let filter = TalkLineFilter {
            prefers_latest: latest,
            bytes_max: Some(bytes),
            ..TalkLineFilter::first(room.id, 9)
        };
        assert_eq!(orders(&store, filter).await, expected);
    }
}

/// Only those lines change, and only in their audience.
pub async fn a_seat_joins_the_audience_of_earlier_lines_once(store: Arc<dyn Store>) {
    let room = Talk {
        revision: 2,
        ..room(&store).await
    };
    let audiences: [&[u32]; 4] = [&[11], &[2, 11], &[1, 11], &[11]];
    let lines = (1..).zip(audiences).map(|(n, seats)| line(n, ben(), seats));
    let mut lines: Vec<_> = lines.collect();
    assert_eq!(store.commit_room(&room, &[], &lines).await, Ok(true));
    for _ in 0..2 {
        assert_eq!(store.add_to_audience(room.id, 1, 2..=3).await, Ok(()));
    }
    lines[1].audience = vec![1, 2, 11];
    let all = store.room_lines(TalkLineFilter::first(room.id, 9)).await;
    assert_eq!(all, Ok(lines));
    let heard = TalkLineFilter::latest_heard_by(room.id, 1, 9);
    assert_eq!(orders(&store, heard).await, [2, 3]);
    assert_eq!(store.room(room.id).await, Ok(Some(room)));
}
