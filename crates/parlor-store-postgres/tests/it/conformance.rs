//! Runs the store port's conformance tests.

use crate::place::Place;
use parlor_ports::store::Store;
use std::sync::Arc;

async fn make() -> (Arc<dyn Store>, Place) {
    let place = Place::emptied();
    let store = place.store().await;
    (Arc::new(store), place)
}

async fn make_fresh() -> (Arc<dyn Store>, Place) {
    let place = Place::new();
    let store = place.store().await;
    (Arc::new(store), place)
}

parlor_testkit::store_conformance!(make, make_fresh, #[ignore = "needs PostgreSQL: make test-all"]);

async fn make_two() -> ((Arc<dyn Store>, Arc<dyn Store>), Place) {
    let place = Place::emptied();
    let one = place.store().await;
    let other = place.store().await;
    ((Arc::new(one), Arc::new(other)), place)
}

parlor_testkit::store_shared_conformance!(make_two, #[ignore = "needs PostgreSQL: make test-all"]);
