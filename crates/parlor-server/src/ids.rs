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
