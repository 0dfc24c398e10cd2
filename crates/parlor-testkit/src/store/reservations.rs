//! Rules of people's budgets.

use super::accounts::made;
use super::guests::guest;
use super::sessions::{ann, at, ben};
use futures::future::join_all;
use parlor_model::{AccountId, ConversationId, TokenCount};
use parlor_ports::person_usage::{
    MemorySpending, PersonLimits, PersonReservation, PersonUsage, ReserveResult, Spending,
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
        tokens: TokenCount::new(60, 40),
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
            ReserveResult::Reserved { id, .. } => Some(id),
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
        for_memory: MemorySpending::default(),
    };
    assert_eq!(store.add_person_usage(&usage).await, Ok(()));
    assert_eq!(reserve(ann(), 90).await, ReserveResult::Spent);
    assert_eq!(
        reserve(ben(), 0).await,
        ReserveResult::Spent,
        "he has no account"
    );
}

fn usage(account: Uuid, model: &str, tokens: TokenCount) -> PersonUsage {
    PersonUsage {
        account,
        day: at(0).date_naive(),
        model: model.to_owned(),
        spent: Spending {
            calls: 1,
            tokens,
            cost_micros: 7,
        },
        for_memory: MemorySpending {
            tokens: 2,
            cost_micros: 1,
        },
    }
}

/// Also those of a guest, once they are handed over. A reservation learns what was spent before it, apart from what went
/// into memory.
pub async fn a_persons_tokens_add_up_with_their_parts(store: Arc<dyn Store>) {
    assert_eq!(store.add_guest(&guest(ann()), 9).await, Ok(true));
    let heir = made(&store, ben().as_u128(), "ben").await;
    let tokens = TokenCount {
        cached: 70,
        cache_written: 20,
        reasoning: 5,
        ..TokenCount::new(100, 10)
    };
    let mut cached = usage(ben(), "a", tokens);
    let plain = usage(ben(), "b", TokenCount::new(3, 1));
    for one in [&cached, &plain, &cached, &usage(ann(), "a", tokens)] {
        assert_eq!(store.add_person_usage(one).await, Ok(()));
    }
    assert_eq!(store.hand_over_guest(AccountId(ann()), &heir).await, Ok(()));

    let wanted = PersonReservation {
        account: ben(),
        day: plain.day,
        amount: plain.spent,
        expires_at: at(20),
    };
    cached.spent = cached.spent + cached.spent + cached.spent;
    cached.for_memory = MemorySpending {
        tokens: 6,
        cost_micros: 3,
    };
    let expected = Ok(vec![cached, plain]);
    assert_eq!(store.person_usage(Some(ben()), wanted.day).await, expected);
    assert_eq!(store.person_usage(None, wanted.day).await, expected);
    let reserved = store.reserve_for_person(wanted, PersonLimits::default(), at(0));
    let Ok(ReserveResult::Reserved {
        already_committed: taken,
        ..
    }) = reserved.await
    else {
        panic!("nothing limits him");
    };
    assert_eq!((taken.tokens.total(), taken.cost_micros), (326, 24));
}

/// A guest's conversations are paid by the account that they sign in to.
pub async fn a_conversation_is_paid_by_who_started_it_first(store: Arc<dyn Store>) {
    let talk = ConversationId(Uuid::from_u128(1));
    assert_eq!(store.set_payer(talk, ann()).await, Ok(()));
    assert_eq!(store.payer(talk).await, Ok(None), "she has no account");
    assert_eq!(store.add_guest(&guest(ann()), 9).await, Ok(true));
    let heir = made(&store, ben().as_u128(), "ben").await;

    for account in [ann(), ben()] {
        assert_eq!(store.set_payer(talk, account).await, Ok(()));
    }
    assert_eq!(store.payer(talk).await, Ok(Some(ann())));
    assert_eq!(store.hand_over_guest(AccountId(ann()), &heir).await, Ok(()));
    assert_eq!(store.payer(talk).await, Ok(Some(ben())));
    assert_eq!(store.delete_account(heir.id).await, Ok(true));
    assert_eq!(store.payer(talk).await, Ok(None));
}
