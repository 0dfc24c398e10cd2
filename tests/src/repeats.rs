//! How often a test repeats a step that might fail only rarely.

use std::sync::LazyLock;

static IS_LONG: LazyLock<bool> =
    LazyLock::new(|| std::env::var_os("PARLOR_TEST_LONG").is_some_and(|given| given != "0"));

/// The first number in everyday runs, the second with `PARLOR_TEST_LONG=1`, which finds rare failures.
pub fn repeats<N>(usual: N, long: N) -> N {
    if *IS_LONG { long } else { usual }
}
