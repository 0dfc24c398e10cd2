//! Rules of people's budgets.

use super::accounts::made;
use super::sessions::{ann, at, ben};
use futures::future::join_all;
use parlor_ports::person_usage::{
    PersonLimits, PersonReservation, PersonUsage, ReserveResult, Spending,
};
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

/// A reservation holds until it is released or lapses; usage holds for the day.
pub async fn reservations_at_once_stay_within_a_persons_budget(store: Arc<dyn Store>) {
    made(&store, ann().as_u128(), "ann").await;
    let day = at(0).date_naive();
    let limits = PersonLimits {
        tokens_max: Some(250),
        cost_micros_max: None,
    };
    let amount = Spending {
        calls: 1,
        tokens_in: 60,
        tokens_out: 40,
        cost_micros: 0,
    };
    let reserve = async |account: Uuid, now| {
        let wanted = PersonReservation {
            account,
            day,
            amount,
            expires_at: at(now + 20),
        };
        let result = store.reserve_for_person(wanted, limits, at(now)).await;
        result.expect("the store answers")
    };
    let granted = async |now| {
        let results = join_all((0..8).map(|_| reserve(ann(), now))).await;
        let ids = results.into_iter().filter_map(|result| match result {
            ReserveResult::Reserved(id) => Some(id),
            ReserveResult::HeldByOthers | ReserveResult::Spent => None,
        });
        Vec::from_iter(ids)
    };

    let ids = granted(0).await;
    assert_eq!(ids.len(), 3);
    assert_eq!(reserve(ann(), 0).await, ReserveResult::HeldByOthers);
    assert_eq!(store.release_reservation(ids[0]).await, Ok(()));
    assert_eq!(granted(0).await.len(), 1);
    assert_eq!(store.renew_reservation(ids[1], at(50)).await, Ok(()));
    assert_eq!(
        granted(30).await.len(),
        2,
        "all but the renewed one have lapsed"
    );

    let usage = PersonUsage {
        account: ann(),
        day,
        model: "openai:gpt-test".to_owned(),
        spent: amount + amount + amount,
    };
    assert_eq!(store.add_person_usage(&usage).await, Ok(()));
    assert_eq!(reserve(ann(), 90).await, ReserveResult::Spent);
    assert_eq!(
        reserve(ben(), 0).await,
        ReserveResult::Spent,
        "he has no account"
    );
}
