//! Rules of posted facts.

use super::fixture::slug;
use super::sessions::at;
use futures::future::join_all;
use parlor_model::FactId;
use parlor_model::talks::plot::{CastCircle, FactPoster, PostedFact};
use parlor_ports::facts::FactPosting;
use parlor_ports::store::Store;
use std::sync::Arc;
use uuid::Uuid;

fn fact(n: u128) -> PostedFact {
    PostedFact {
        id: FactId(Uuid::from_u128(n)),
        text: format!("o'fact {n}"),
        known_by: CastCircle::everybody(),
        secret: false,
        at: at(0),
        poster: FactPoster::Game,
    }
}

/// Posts at the same moment keep the limit, and a withdrawn fact makes space and doesn't come back.
pub async fn facts_are_posted_once_within_their_limit(store: Arc<dyn Store>) {
    let world = slug("mill");
    let facts: Vec<_> = (0..8).map(fact).collect();
    let results = join_all(facts.iter().map(|fact| store.post_fact(&world, fact, 5))).await;
    assert_eq!(
        results
            .iter()
            .filter(|result| **result == Ok(FactPosting::Full))
            .count(),
        3
    );
    let posted = store
        .fact_changes(&world, 0, 100)
        .await
        .expect("they can be read");
    assert_eq!(posted.len(), 5);
    assert_eq!(
        store.fact_changes(&slug("other"), 0, 100).await,
        Ok(Vec::new())
    );

    let first = posted[0].fact.as_ref().expect("it stands");
    assert_eq!(store.withdraw_fact(&world, first.id).await, Ok(true));
    assert_eq!(store.withdraw_fact(&world, first.id).await, Ok(true));
    assert_eq!(store.withdraw_fact(&world, fact(9).id).await, Ok(false));
    assert_eq!(
        store.post_fact(&world, first, 5).await,
        Ok(FactPosting::Duplicate)
    );
    assert_eq!(
        store.post_fact(&world, &fact(9), 5).await,
        Ok(FactPosting::Posted)
    );
    assert_eq!(
        store.post_fact(&world, &fact(10), 5).await,
        Ok(FactPosting::Full)
    );
    let since = store
        .fact_changes(&world, posted[4].revision, 100)
        .await
        .expect("they can be read");
    let since: Vec<_> = since
        .into_iter()
        .map(|change| (change.id, change.fact))
        .collect();
    assert_eq!(since, [(first.id, None), (fact(9).id, Some(fact(9)))]);
}
