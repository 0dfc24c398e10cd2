//! Notices when a connected player's values change without a line in their talk.
//!
//! The game's backend or an answer in another talk may change them in any process, so they are read from the store. That
//! happens only for lasting connections, and only in worlds that show values.

use crate::ws::values::ValuesShape;
use std::time::Duration;
use tokio::time::{Instant, Interval, MissedTickBehavior, interval_at};

const CHECK_EVERY: Duration = Duration::from_secs(1);

pub(super) struct ValueWatch {
    checks: Interval,
    /// What the client was last sent, or could read when it connected.
    pub(super) client_values: ValuesShape,
}

impl ValueWatch {
    pub(super) fn new(client_values: ValuesShape) -> Self {
        let mut checks = interval_at(Instant::now() + CHECK_EVERY, CHECK_EVERY);
        checks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        Self {
            checks,
            client_values,
        }
    }

    /// Waits until the values should be read again, or for ever if none are watched. Cancel-safe.
    pub(super) async fn due(watch: &mut Option<Box<Self>>) {
        match watch {
            Some(watch) => {
                watch.checks.tick().await;
            }
            None => std::future::pending().await,
        }
    }
}
