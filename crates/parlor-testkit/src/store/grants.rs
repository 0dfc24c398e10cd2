//! Rules of grants, which keep people signed in.

use super::accounts::{at, id, made};
use chrono::TimeDelta;
use futures::future::join_all;
use parlor_ports::accounts::{
    GRANTS_MAX, Grant, GrantFilter, GrantKind, KEY_SILENCE_MAX, KeyDigest, PasswordHash, PublicKey,
    RotateResult,
};
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

fn grant(n: u128, account: u128, kind: GrantKind) -> Grant {
    Grant {
        id: Uuid::from_u128(n),
        account: id(account),
        kind,
        created_at: at(i64::try_from(n).expect("a small number")),
        expires_at: at(10_000),
        device: n.is_multiple_of(2).then(|| "Firefox on Linux".to_owned()),
    }
}

fn secret(n: u8) -> KeyDigest {
    KeyDigest([n; 32])
}

async fn granted(store: &Arc<dyn Store>, grant: &Grant, n: u8) {
    let kept = store.grant(grant, &secret(n), at(0)).await;
    assert_eq!(kept, Ok(true));
}

async fn is_there(store: &Arc<dyn Store>, n: u128) -> bool {
    let found = store.granted(Uuid::from_u128(n), at(1)).await;
    found.expect("it can be read").is_some()
}

/// A grant is found until it expires, with its account as it is now.
pub async fn a_grant_holds_until_it_expires(store: Arc<dyn Store>) {
    let tom = made(&store, 1, "tom").await;
    for (n, kind) in [(1, GrantKind::Refresh), (2, GrantKind::Cookie)] {
        let grant = grant(n, 1, kind);
        granted(&store, &grant, 7).await;
        let found = store.granted(grant.id, at(9_999)).await;
        let (kept, digest, account) = found.expect("it is read").expect("it is there");
        assert_eq!((kept, account), (grant.clone(), tom.clone()));
        assert!(digest.matches(&secret(7)));
        let expired = store.granted(grant.id, at(10_000)).await;
        assert!(expired.expect("it is read").is_none());
    }
    let listed = store.grants(id(1)).await.expect("they are listed");
    let expected = [
        grant(2, 1, GrantKind::Cookie),
        grant(1, 1, GrantKind::Refresh),
    ];
    assert_eq!(listed, expected);
    let nobodys = grant(3, 9, GrantKind::Refresh);
    assert_eq!(store.grant(&nobodys, &secret(1), at(0)).await, Ok(false));
    assert!(!is_there(&store, 3).await);
}

/// Only the current secret can be rotated; presenting an old one ends that grant and no other.
pub async fn an_old_secret_ends_its_grant(store: Arc<dyn Store>) {
    let tom = made(&store, 1, "tom").await;
    granted(&store, &grant(1, 1, GrantKind::Refresh), 1).await;
    granted(&store, &grant(2, 1, GrantKind::Refresh), 1).await;
    let rotate = async |n: u128, old, new, minute| {
        let old = secret(old);
        let new = secret(new);
        let rotated = store.rotate(Uuid::from_u128(n), &old, &new, at(minute));
        rotated.await.expect("it can be changed")
    };
    assert_eq!(
        rotate(1, 1, 2, 5).await,
        RotateResult::Rotated(Box::new(tom.clone()))
    );
    assert_eq!(
        rotate(1, 2, 3, 6).await,
        RotateResult::Rotated(Box::new(tom))
    );
    assert_eq!(rotate(1, 1, 4, 7).await, RotateResult::Reused(id(1)));
    assert_eq!(rotate(1, 3, 4, 8).await, RotateResult::Unknown);
    assert!(!is_there(&store, 1).await && is_there(&store, 2).await);
    assert_eq!(rotate(2, 1, 2, 10_000).await, RotateResult::Unknown);
    assert_eq!(rotate(9, 1, 2, 5).await, RotateResult::Unknown);
}

/// A browser's cookie can't be rotated, and trying doesn't end it.
pub async fn a_cookie_is_no_refresh_token(store: Arc<dyn Store>) {
    made(&store, 1, "tom").await;
    granted(&store, &grant(1, 1, GrantKind::Cookie), 1).await;
    for old in [1, 2] {
        let rotated = store
            .rotate(Uuid::from_u128(1), &secret(old), &secret(3), at(1))
            .await;
        assert_eq!(rotated, Ok(RotateResult::Unknown));
    }
    assert!(is_there(&store, 1).await);
}

/// Only one of many concurrent rotations of the same secret succeeds.
pub async fn a_secret_is_changed_once_by_many_at_once(store: Arc<dyn Store>) {
    made(&store, 1, "tom").await;
    granted(&store, &grant(1, 1, GrantKind::Refresh), 1).await;
    let all = (10..16).map(|new| {
        let store = Arc::clone(&store);
        tokio::spawn(async move {
            let id = Uuid::from_u128(1);
            store.rotate(id, &secret(1), &secret(new), at(1)).await
        })
    });
    let rotated: Vec<_> = join_all(all)
        .await
        .into_iter()
        .map(|rotated| rotated.expect("it ends").expect("it can be changed"))
        .collect();
    let changed = rotated
        .iter()
        .filter(|r| matches!(r, RotateResult::Rotated(_)));
    let reused = rotated
        .iter()
        .filter(|r| matches!(r, RotateResult::Reused(_)));
    assert_eq!((changed.count(), reused.count()), (1, 1));
    assert!(!is_there(&store, 1).await);
}

/// Grants end individually, all at once when the password changes, and when there are too many.
pub async fn grants_end(store: Arc<dyn Store>) {
    made(&store, 1, "tom").await;
    made(&store, 2, "ann").await;
    for n in 1..=3 {
        granted(&store, &grant(n, 1, GrantKind::Cookie), 1).await;
    }
    granted(&store, &grant(4, 2, GrantKind::Cookie), 1).await;
    assert_eq!(store.revoke_grant(Uuid::from_u128(1)).await, Ok(()));
    assert_eq!(store.revoke_grant(Uuid::from_u128(99)).await, Ok(()));
    assert!(!is_there(&store, 1).await && is_there(&store, 2).await);
    let new = PasswordHash("$argon2id$new".to_owned());
    let keep = Some(Uuid::from_u128(3));
    assert_eq!(store.set_password(id(1), &new, keep).await, Ok(true));
    assert!(!is_there(&store, 2).await && is_there(&store, 3).await);
    assert_eq!(store.set_password(id(1), &new, None).await, Ok(true));
    assert_eq!(store.set_password(id(9), &new, None).await, Ok(false));
    assert!(!is_there(&store, 3).await);
    assert!(is_there(&store, 4).await);
    let short = Grant {
        expires_at: at(200),
        ..grant(100, 2, GrantKind::Refresh)
    };
    granted(&store, &short, 1).await;
    let most = u128::from(GRANTS_MAX);
    for n in 0..most {
        let grant = grant(1_000 + n, 2, GrantKind::Refresh);
        assert_eq!(store.grant(&grant, &secret(1), at(200)).await, Ok(true));
    }
    assert!(!is_there(&store, 4).await && !is_there(&store, 100).await);
    assert!(is_there(&store, 1_000).await && is_there(&store, 999 + most).await);
}

/// A person can end their own grants and nobody else's.
pub async fn a_person_ends_their_own_grants(store: Arc<dyn Store>) {
    for (n, name) in [(1, "tom"), (2, "ann")] {
        made(&store, n, name).await;
    }
    for (n, account) in [(1, 1), (2, 1), (3, 1), (4, 2)] {
        granted(&store, &grant(n, account, GrantKind::Cookie), 1).await;
    }
    let revoke = async |which| store.revoke_grants(id(1), which).await;
    assert_eq!(revoke(GrantFilter::One(Uuid::from_u128(4))).await, Ok(0));
    assert_eq!(revoke(GrantFilter::One(Uuid::from_u128(1))).await, Ok(1));
    assert_eq!(revoke(GrantFilter::Others(Uuid::from_u128(2))).await, Ok(1));
    assert!(!is_there(&store, 1).await && is_there(&store, 2).await);
    assert!(!is_there(&store, 3).await && is_there(&store, 4).await);
}

/// The list of ended grants reports each one, however it ended, and no others.
pub async fn ended_grants_are_told(store: Arc<dyn Store>) {
    for (n, name) in [(1, "tom"), (2, "ann"), (3, "ben")] {
        made(&store, n, name).await;
    }
    for (n, account) in [(1, 1), (2, 1), (3, 2), (4, 2), (5, 3), (6, 3)] {
        granted(&store, &grant(n, account, GrantKind::Refresh), 1).await;
    }
    let told = async |after| {
        let told = store.ended_grants(after).await.expect("it can be read");
        let ids: Vec<_> = told.ids.iter().map(Uuid::as_u128).collect();
        (ids, told.next)
    };
    let (before, next) = told(0).await;
    assert_eq!(before, []);
    assert_eq!(store.revoke_grant(Uuid::from_u128(1)).await, Ok(()));
    let (first, next) = told(next).await;
    assert_eq!(first, [1]);
    let stolen = store
        .rotate(Uuid::from_u128(2), &secret(9), &secret(8), at(1))
        .await;
    assert_eq!(stolen, Ok(RotateResult::Reused(id(1))));
    let new = PasswordHash("$argon2id$new".to_owned());
    let keep = Some(Uuid::from_u128(4));
    assert_eq!(store.set_password(id(2), &new, keep).await, Ok(true));
    assert_eq!(store.delete_account(id(3)).await, Ok(true));
    let (mut then, next) = told(next).await;
    then.sort_unstable();
    // Ids from the previous call may be repeated.
    then.retain(|id| *id != 1);
    assert_eq!(then, [2, 3, 5, 6]);
    assert_eq!(store.revoke_grant(Uuid::from_u128(4)).await, Ok(()));
    assert!(told(next).await.0.contains(&4));
    let (mut all, _) = told(0).await;
    all.sort_unstable();
    assert_eq!(all, [1, 2, 3, 4, 5, 6]);
}

/// Deleting an account removes all of its data, and nobody else's.
pub async fn a_deleted_account_leaves_nothing(store: Arc<dyn Store>) {
    let tom = made(&store, 1, "tom").await;
    made(&store, 2, "ann").await;
    for n in [1, 2] {
        granted(&store, &grant(n, n, GrantKind::Cookie), 1).await;
        let paid = store.pay(id(n), 1, "gift", at(1)).await;
        assert!(paid.is_ok(), "{paid:?}");
    }
    assert_eq!(store.delete_account(id(1)).await, Ok(true));
    assert_eq!(store.delete_account(id(1)).await, Ok(false));
    assert_eq!(store.account(id(1)).await, Ok(None));
    assert_eq!(store.account_named(&tom.username).await, Ok(None));
    assert_eq!(store.grants(id(1)).await, Ok(Vec::new()));
    assert_eq!(store.payments(id(1), 10).await, Ok(Vec::new()));
    assert!(!is_there(&store, 1).await && is_there(&store, 2).await);
    assert_eq!(store.payments(id(2), 10).await.map(|p| p.len()), Ok(1));
    made(&store, 3, "Tom").await;
}

/// Public keys stay listed as long as they keep being published.
pub async fn public_keys_are_known_while_published(store: Arc<dyn Store>) {
    assert_eq!(store.public_keys().await, Ok(Vec::new()));
    let one = PublicKey([1; 32]);
    let other = PublicKey([2; 32]);
    let publish = async |key, minute| store.publish_key(key, 0, at(minute)).await;
    assert_eq!(publish(one, 0).await, Ok(()));
    assert_eq!(publish(other, 1).await, Ok(()));
    assert_eq!(store.public_keys().await, Ok(vec![other, one]));
    assert_eq!(publish(one, 2).await, Ok(()));
    assert_eq!(store.public_keys().await, Ok(vec![one, other]));
    let later = at(2) + KEY_SILENCE_MAX + TimeDelta::microseconds(-1);
    assert_eq!(store.publish_key(one, 0, later).await, Ok(()));
    assert_eq!(store.public_keys().await, Ok(vec![one]));
}

/// Publishing a revoked key again doesn't make it trusted, whereas publishing a forgotten one does.
pub async fn revoked_signing_keys_stay_untrusted(store: Arc<dyn Store>) {
    let old = PublicKey([1; 32]);
    let new = PublicKey([2; 32]);
    assert_eq!(store.key_generation().await, Ok(0));
    assert_eq!(store.publish_key(old, 0, at(0)).await, Ok(()));

    assert_eq!(store.revoke_signing_keys(at(1)).await, Ok(()));
    let generation = store.key_generation().await.expect("it can be read");
    assert_eq!(store.public_keys().await, Ok(Vec::new()));
    assert_eq!(store.publish_key(old, 0, at(2)).await, Ok(()));
    assert_eq!(store.publish_key(new, generation, at(2)).await, Ok(()));
    assert_eq!(store.public_keys().await, Ok(vec![new]));

    assert_eq!(store.forget_keys_except(Some(new)).await, Ok(()));
    assert_eq!(store.public_keys().await, Ok(vec![new]));
    assert_eq!(store.forget_keys_except(None).await, Ok(()));
    assert_eq!(store.public_keys().await, Ok(Vec::new()));
    assert_eq!(store.publish_key(new, generation, at(3)).await, Ok(()));
    assert_eq!(store.public_keys().await, Ok(vec![new]));

    // A clock that was set back still begins a new generation.
    assert_eq!(store.revoke_signing_keys(at(0)).await, Ok(()));
    assert_eq!(store.key_generation().await, Ok(generation + 1));
}

/// Never shortened, and never brought back once it has ended.
pub async fn a_grant_can_be_extended(store: Arc<dyn Store>) {
    made(&store, 1, "tom").await;
    let grant = grant(1, 1, GrantKind::Refresh);
    assert_eq!(store.extend_grant(grant.id, at(20_000)).await, Ok(false));
    granted(&store, &grant, 7).await;
    for until in [20_000, 5] {
        assert_eq!(store.extend_grant(grant.id, at(until)).await, Ok(true));
    }
    assert_eq!(
        store.grants(id(1)).await.expect("a read")[0].expires_at,
        at(20_000)
    );
}

/// A suspension ends an account's grants, also those that are being made, and allows no new ones until it is lifted.
pub async fn a_suspended_account_has_no_grants(store: Arc<dyn Store>) {
    let tom = made(&store, 1, "tom").await;
    made(&store, 2, "ann").await;
    granted(&store, &grant(1, 1, GrantKind::Cookie), 7).await;
    granted(&store, &grant(2, 2, GrantKind::Cookie), 7).await;

    let signing_in = (3..20).map(async |n| {
        store
            .grant(&grant(n, 1, GrantKind::Refresh), &secret(7), at(0))
            .await
    });
    let (suspended, _) = tokio::join!(
        store.set_suspended(id(1), Some(at(5))),
        join_all(signing_in)
    );
    assert_eq!(suspended, Ok(true));
    assert_eq!(store.grants(id(1)).await, Ok(Vec::new()));
    assert!(is_there(&store, 2).await);

    let late = grant(20, 1, GrantKind::Refresh);
    assert_eq!(store.grant(&late, &secret(7), at(0)).await, Ok(false));
    let account = store.account(id(1)).await.expect("it is read");
    assert_eq!(
        account.and_then(|account| account.suspended_at),
        Some(at(5))
    );

    assert_eq!(store.set_suspended(id(1), None).await, Ok(true));
    assert_eq!(store.account(id(1)).await, Ok(Some(tom)));
    granted(&store, &late, 7).await;
    assert_eq!(store.set_suspended(id(3), None).await, Ok(false));
}
