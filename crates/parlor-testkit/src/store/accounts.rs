//! Rules of accounts.

use chrono::{DateTime, TimeDelta, Utc};
use futures::future::join_all;
use parlor_model::AccountId;
use parlor_model::people::account::{Account, AccountRole, Username};
use parlor_ports::accounts::{CreateResult, KeyDigest, NETWORKS_MAX, PasswordHash, PaymentResult};
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

pub(super) fn at(minutes: i64) -> DateTime<Utc> {
    DateTime::UNIX_EPOCH + TimeDelta::days(20_000) + TimeDelta::minutes(minutes)
}

pub(super) fn id(n: u128) -> AccountId {
    AccountId(Uuid::from_u128(n))
}

fn username(text: &str) -> Username {
    Username::new(text).expect("a username")
}

pub(super) fn hash(text: &str) -> PasswordHash {
    PasswordHash(format!("$argon2id$v=19$m=8,t=1,p=1${text}"))
}

pub(super) fn account(n: u128, name: &str) -> Account {
    Account {
        id: id(n),
        username: username(name),
        name: "Tom O'Neil \u{1F600}".to_owned(),
        role: AccountRole::User,
        coins: 5,
        created_at: at(0) + TimeDelta::microseconds(7),
        last_login_at: None,
        suspended_at: None,
        allows_gossip: true,
    }
}

/// Makes an account with five coins.
pub(super) async fn made(store: &Arc<dyn Store>, n: u128, name: &str) -> Account {
    let account = account(n, name);
    let made = store.create_account(&account, &hash(name)).await;
    assert_eq!(made, Ok(CreateResult::Created));
    account
}

async fn found(store: &Arc<dyn Store>, n: u128) -> Option<Account> {
    store.account(id(n)).await.expect("it can be read")
}

/// An account is found, unchanged, by its id and by its username in any letter case.
pub async fn an_account_is_found_by_name_and_id(store: Arc<dyn Store>) {
    let tom = made(&store, 1, "Tom.Riddle").await;
    let admin = Account {
        role: AccountRole::Admin,
        last_login_at: Some(at(3)),
        allows_gossip: false,
        coins: 1 << 40,
        ..account(2, "hermione")
    };
    let made = store.create_account(&admin, &hash("h")).await;
    assert_eq!(made, Ok(CreateResult::Created));
    let by_name = store.account_named(&username("tOM.rIDDLE")).await;
    let (named, password) = by_name.expect("it can be looked for").expect("it is there");
    assert_eq!((named.clone(), password), (tom.clone(), hash("Tom.Riddle")));
    assert_eq!(named.username.as_str(), "Tom.Riddle");
    assert_eq!(found(&store, 1).await, Some(tom));
    assert_eq!(found(&store, 2).await, Some(admin));
    assert_eq!(found(&store, 3).await, None);
    assert_eq!(store.account_named(&username("nobody")).await, Ok(None));
}

/// A username gets one account, even with concurrent requests in different letter case.
pub async fn a_username_is_given_once(store: Arc<dyn Store>) {
    let names = ["tom", "Tom", "TOM", "toM"];
    let all = names.iter().enumerate().map(|(n, name)| {
        let store = Arc::clone(&store);
        let account = account(n as u128, name);
        tokio::spawn(async move { store.create_account(&account, &hash("x")).await })
    });
    let made = join_all(all).await;
    let made = made.into_iter().map(|made| made.expect("it ends"));
    let made: Vec<_> = made.collect::<Result<_, _>>().expect("they can be made");
    let times = |which| made.iter().filter(|made| **made == which).count();
    assert_eq!(
        (times(CreateResult::Created), times(CreateResult::Taken)),
        (1, 3)
    );
}

/// Accounts are listed in username order, page by page.
pub async fn accounts_are_listed_by_name(store: Arc<dyn Store>) {
    for (n, name) in ["carol", "Alice", "bob"].into_iter().enumerate() {
        made(&store, n as u128, name).await;
    }
    let first = store.accounts(None, 2).await.expect("they can be listed");
    let names: Vec<_> = first.iter().map(|a| a.username.as_str()).collect();
    assert_eq!(names, ["Alice", "bob"]);
    let rest = store.accounts(Some(&username("BOB")), 2).await;
    let names: Vec<_> = rest.expect("they can be listed");
    assert_eq!(names.len(), 1);
    assert_eq!(names[0].username.as_str(), "carol");
}

/// An account's name, role and last sign-in can change; the last sign-in never moves backwards.
pub async fn an_account_changes(store: Arc<dyn Store>) {
    made(&store, 1, "tom").await;
    for minute in [5, 9, 7] {
        assert_eq!(store.signed_in(id(1), None, at(minute)).await, Ok(()));
    }
    assert_eq!(store.signed_in(id(9), None, at(5)).await, Ok(()));
    assert_eq!(store.suggest_name(id(1), "Tommy").await, Ok(true));
    assert_eq!(store.set_name(id(1), "Thomas").await, Ok(true));
    assert_eq!(store.suggest_name(id(1), "Tommy").await, Ok(false));
    assert_eq!(store.set_name(id(9), "Thomas").await, Ok(false));
    assert!(found(&store, 1).await.is_some_and(|tom| tom.allows_gossip));
    assert_eq!(store.set_gossip(id(1), false).await, Ok(true));
    assert_eq!(store.set_gossip(id(9), false).await, Ok(false));
    assert!(found(&store, 1).await.is_some_and(|tom| !tom.allows_gossip));
    assert_eq!(store.set_role(id(1), AccountRole::Admin).await, Ok(true));
    assert_eq!(store.set_role(id(9), AccountRole::Admin).await, Ok(false));
    let account = found(&store, 1).await.expect("it is there");
    assert_eq!(account.last_login_at, Some(at(9)));
    assert_eq!(account.name, "Thomas");
    assert_eq!(account.role, AccountRole::Admin);
    assert_eq!(store.set_role(id(1), AccountRole::User).await, Ok(true));
    let account = found(&store, 1).await.expect("it is there");
    assert_eq!(account.role, AccountRole::User);
}

/// The latest networks that somebody signed in from are remembered, and deleted with the account.
pub async fn networks_are_known_by_who_signed_in(store: Arc<dyn Store>) {
    for (n, name) in [(1, "tom"), (2, "ann")] {
        made(&store, n, name).await;
    }
    let network = |n: u32| {
        let mut digest = [0; 32];
        digest[..4].copy_from_slice(&n.to_be_bytes());
        KeyDigest(digest)
    };
    for n in (0..=NETWORKS_MAX).chain([1]) {
        let minute = at(100 + i64::from(n));
        let kept = store.signed_in(id(1), Some(&network(n)), minute).await;
        assert_eq!(kept, Ok(()));
    }
    let kept = store.signed_in(id(9), Some(&network(7)), at(5)).await;
    assert_eq!(kept, Ok(()));
    let known = async |name| {
        let known = store.networks(&username(name)).await;
        known.expect("they can be read")
    };
    let toms = known("Tom").await;
    assert_eq!(toms.len(), NETWORKS_MAX as usize);
    let is_known = |n| toms.iter().any(|known| known.matches(&network(n)));
    assert!(!is_known(0) && is_known(1) && is_known(NETWORKS_MAX));
    assert!(known("ann").await.is_empty() && known("nobody").await.is_empty());
    assert_eq!(store.delete_account(id(1)).await, Ok(true));
    assert!(known("tom").await.is_empty());
}

/// Each payment key applies once, and the balance never goes negative.
pub async fn a_payment_is_made_once(store: Arc<dyn Store>) {
    made(&store, 1, "tom").await;
    made(&store, 2, "ann").await;
    let pay = async |n, coins, key| {
        let paid = store.pay(id(n), coins, key, at(1)).await;
        paid.expect("it can be paid")
    };
    assert_eq!(pay(1, -3, "recover:a").await, PaymentResult::Paid(2));
    assert_eq!(pay(1, -3, "recover:a").await, PaymentResult::Duplicate(2));
    assert_eq!(pay(1, -3, "recover:b").await, PaymentResult::TooFewCoins(2));
    assert_eq!(pay(1, -2, "recover:c").await, PaymentResult::Paid(0));
    assert_eq!(pay(1, 10, "gift").await, PaymentResult::Paid(10));
    assert_eq!(pay(1, -3, "recover:b").await, PaymentResult::Paid(7));
    assert_eq!(pay(2, -3, "recover:a").await, PaymentResult::Paid(2));
    assert_eq!(pay(9, -1, "recover:a").await, PaymentResult::NoAccount);
    assert_eq!(found(&store, 1).await.map(|a| a.coins), Some(7));
    let payments = store.payments(id(1), 10).await.expect("they are listed");
    let sum: i64 = payments.iter().map(|payment| payment.coins).sum();
    assert_eq!((payments.len(), sum), (4, 2));
    assert!(payments.iter().all(|payment| payment.made_at == at(1)));
}

/// Concurrent payments never overdraw an account, and one key makes one payment.
pub async fn coins_are_never_overdrawn_by_many_at_once(store: Arc<dyn Store>) {
    made(&store, 1, "tom").await;
    let pay = |key: String| {
        let store = Arc::clone(&store);
        tokio::spawn(async move { store.pay(id(1), -2, &key, at(1)).await })
    };
    let same = join_all((0..4).map(|_| pay("same".to_owned()))).await;
    let other = join_all((0..6).map(|n| pay(format!("key {n}")))).await;
    let now = same.into_iter().chain(other).filter(|paid| {
        let paid = paid.as_ref().expect("it ends");
        matches!(paid, Ok(PaymentResult::Paid(_)))
    });
    assert_eq!(now.count(), 2);
    assert_eq!(found(&store, 1).await.map(|a| a.coins), Some(1));
}
