//! The tests that walk over all routes know every path. Who may call which route is tested from outside
//! (`tests/blackbox/accounts/access.rs`).

use crate::document::{document, operations, undocumented};
use crate::house::house;
use crate::ws;
use std::collections::BTreeSet;

#[tokio::test]
async fn the_tests_over_all_routes_cover_every_path() {
    let (_, options) = house();
    let router = ws::with_talks(options).routes_now();
    let walked = [document(&router).await, undocumented()];
    let walked: BTreeSet<_> = walked
        .iter()
        .flat_map(operations)
        .map(|one| one.path)
        .collect();
    // A router only reveals its paths in its debug output: `RouteId(7): "/health"`.
    let printed = format!("{router:?}");
    let paths = printed.split("RouteId(").skip(1);
    let paths: BTreeSet<_> = paths.filter_map(|part| part.split('"').nth(1)).collect();
    assert!(paths.contains("/health"), "{printed}");
    let is_fallback = |path: &&str| *path == "/" || path.contains("axum_fallback");
    let left_out: Vec<_> = paths
        .into_iter()
        .filter(|path| path.starts_with('/') && !is_fallback(path) && !walked.contains(*path))
        .collect();
    assert!(
        left_out.is_empty(),
        "add these to `undocumented`: {left_out:?}"
    );
}
