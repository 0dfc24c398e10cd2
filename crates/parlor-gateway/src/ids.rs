//! Random ids, which a gateway is handed.

use std::sync::Arc;
use uuid::Uuid;

/// Where new random ids come from, for requests without an `Idempotency-Key`.
pub type Ids = Arc<dyn Fn() -> Uuid + Send + Sync>;
