//! The source of random ids, which is passed to a gateway.

use std::sync::Arc;
use uuid::Uuid;

/// The source of new random ids, for requests without an `Idempotency-Key`.
pub type Ids = Arc<dyn Fn() -> Uuid + Send + Sync>;
