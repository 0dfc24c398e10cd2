//! Random ids.

use uuid::Uuid;

/// A random id, for anything that a caller starts without giving one.
pub fn random_id() -> Uuid {
    #[expect(
        clippy::disallowed_methods,
        reason = "the one place that makes ids out of nothing"
    )]
    Uuid::new_v4()
}

/// A random seed of at most 52 bits, so that it is exact as a number in JavaScript too.
pub fn random_seed() -> u64 {
    let (high_bits, _) = random_id().as_u64_pair();
    high_bits >> 12
}
