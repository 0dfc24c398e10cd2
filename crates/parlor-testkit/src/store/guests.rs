//! Rules of guests.

use super::accounts::{account, hash, made};
use super::rooms::{line, room_of_both};
use super::sessions::{ann, at, ben, session};
use futures::future::join_all;
use parlor_model::AccountId;
use parlor_model::people::account::{Account, Username};
use parlor_model::talks::talk::Talk;
use parlor_ports::accounts::CreateResult;
use parlor_ports::guests::GuestSpending;
use parlor_ports::retention::UsedThing;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

pub(super) fn guest(id: Uuid) -> Account {
    Account {
        username: Username::of_guest(AccountId(id)),
        created_at: at(0),
        ..account(id.as_u128(), "nobody")
    }
}

pub async fn a_guest_without_a_limit_spends_nothing(store: Arc<dyn Store>) {
    let id = AccountId(ann());
    assert_eq!(store.add_guest(&guest(ann()), 1).await, Ok(true));
    assert_eq!(store.is_unlimited_guest(id).await, Ok(false));
    assert_eq!(store.lift_guest_limit(id).await, Ok(()));
    assert_eq!(store.is_unlimited_guest(id).await, Ok(true));

    for n in 0..12 {
        for spending in [
            GuestSpending::Line(Uuid::from_u128(n)),
            GuestSpending::Answer,
        ] {
            assert_eq!(store.spend_as_guest(id, spending, at(5)).await, Ok(true));
        }
    }
    assert_eq!(store.guest_lines(id).await, Ok(Some(0)));
    assert_eq!(store.silent_guests(at(99), 9).await, Ok(Vec::new()));
}

pub async fn a_visit_keeps_a_guest(store: Arc<dyn Store>) {
    assert_eq!(store.add_guest(&guest(ann()), 1).await, Ok(true));
    let visit = store.record_use(ann(), &UsedThing::GuestCookie, at(5));
    assert_eq!(visit.await, Ok(()));
    assert_eq!(store.silent_guests(at(4), 9).await, Ok(Vec::new()));
    let silent = store.silent_guests(at(6), 9).await;
    assert_eq!(silent, Ok(vec![AccountId(ann())]));
}

/// The line limit holds under concurrency, and resending a line doesn't count against it.
pub async fn a_guest_says_ten_lines_and_becomes_an_account(store: Arc<dyn Store>) {
    assert_eq!(store.keeps_guests_out().await, Ok(false));
    let id = AccountId(ann());
    let other = AccountId(ben());
    assert_eq!(store.add_guest(&guest(ann()), 1).await, Ok(true));
    assert_eq!(store.add_guest(&guest(ben()), 1).await, Ok(false));
    assert_eq!(store.account(other).await, Ok(None));
    assert_eq!(store.silent_guests(at(1), 9).await, Ok(vec![id]));

    let line = |n| GuestSpending::Line(Uuid::from_u128(n));
    let granted = async |all: Vec<GuestSpending>| {
        let spent = join_all(
            all.into_iter()
                .map(|one| store.spend_as_guest(id, one, at(5))),
        )
        .await;
        spent.into_iter().filter(|spent| *spent == Ok(true)).count()
    };
    assert_eq!(granted(vec![line(0); 3]).await, 3);
    assert_eq!(granted((1..15).map(line).collect()).await, 9);
    assert_eq!(granted(vec![line(0)]).await, 1);
    assert_eq!(granted(vec![GuestSpending::Answer; 12]).await, 10);
    assert_eq!(store.guest_lines(id).await, Ok(Some(10)));
    assert_eq!(store.silent_guests(at(1), 9).await, Ok(Vec::new()));

    made(&store, ben().as_u128(), "ben").await;
    let register = async |id: Uuid, name| {
        store
            .register_guest(&account(id.as_u128(), name), &hash(name))
            .await
    };
    assert_eq!(register(ann(), "BEN").await, Ok(CreateResult::Taken));
    assert_eq!(
        register(ben(), "bert").await,
        Ok(CreateResult::Taken),
        "he is no guest"
    );
    assert_eq!(store.guest_lines(id).await, Ok(Some(10)));
    assert_eq!(register(ann(), "Ann").await, Ok(CreateResult::Created));
    assert_eq!(store.guest_lines(id).await, Ok(None));
    assert_eq!(store.silent_guests(at(99), 9).await, Ok(Vec::new()));
    let found = store
        .account_named(&Username::new("ann").expect("it is one"))
        .await;
    assert_eq!(
        found.map(|found| found.map(|(account, hash)| (account.id, hash))),
        Ok(Some((id, hash("Ann"))))
    );
}

/// Handed-over data survives the guest's deletion. A regular account hands nothing over.
pub async fn a_guest_hands_sessions_and_seats_over(store: Arc<dyn Store>) {
    assert_eq!(store.add_guest(&guest(ann()), 9).await, Ok(true));
    made(&store, ben().as_u128(), "ben").await;
    let heir = made(&store, 0xc, "cleo").await;
    let room = Talk {
        revision: 2,
        ..room_of_both(&store).await
    };
    let lines = [line(1, ann(), &[1, 11]), line(2, ben(), &[11, 1])];
    assert_eq!(store.commit_room(&room, &[], &lines).await, Ok(true));
    let talk = session(1, ann());
    assert_eq!(store.begin_session(&talk, at(9)).await, Ok(true));

    for from in [ben(), ann()] {
        assert_eq!(store.hand_over_guest(AccountId(from), &heir).await, Ok(()));
    }
    assert_eq!(store.delete_account(AccountId(ann())).await, Ok(true));
    let talk = store
        .session(talk.id)
        .await
        .ok()
        .flatten()
        .expect("it is there");
    assert_eq!((talk.owner, talk.username.as_str()), (heir.id.0, "cleo"));
    let room = store
        .room(room.id)
        .await
        .ok()
        .flatten()
        .expect("it is there");
    assert_eq!((room.owner, room.revision), (heir.id.0, 3));
    assert_eq!(
        (room.seat_of(heir.id.0), room.seat_of(ben())),
        (Some(1), Some(11))
    );
    let kept = [line(1, heir.id.0, &[1, 11]), line(2, ben(), &[11, 1])];
    assert_eq!(
        store.room_lines(TalkLineFilter::first(room.id, 9)).await,
        Ok(kept.to_vec())
    );
}
