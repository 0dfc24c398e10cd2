//! Tracks consumers that the broker does not deliver to, and why. A process that has one is not ready.

use parking_lot::Mutex;
use parlor_ports::PortError;
use std::collections::BTreeMap;

/// The subscriptions of a bus that currently can't consume, keyed by subscription number.
#[derive(Debug, Default)]
pub(super) struct StalledConsumers(Mutex<BTreeMap<u64, PortError>>);

impl StalledConsumers {
    /// Records why a subscription is stalled, and logs it once.
    pub(super) fn note(&self, subscription: u64, why: PortError) {
        let is_new = self.0.lock().insert(subscription, why.clone()).is_none();
        if is_new {
            tracing::warn!(bus = "amqp", error = %why, "not receiving messages; trying again");
        }
    }

    /// Call when the subscription resumes or ends. Returns true if it was stalled.
    pub(super) fn clear(&self, subscription: u64) -> bool {
        self.0.lock().remove(&subscription).is_some()
    }

    /// The error of the first stalled subscription, if any.
    pub(super) fn first(&self) -> Option<PortError> {
        self.0.lock().values().next().cloned()
    }
}
