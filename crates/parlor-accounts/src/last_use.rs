//! Records when people use their talks and notebooks, so that retention keeps what is in use.

use super::Auth;
use parking_lot::Mutex;
use parlor_ports::retention::UsedThing;
use std::collections::HashMap;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// A person's further uses of the same thing are not written for this long.
const RECORD_EVERY: Duration = Duration::from_secs(60);
const REMEMBERED_MAX: usize = 20_000;

/// The uses that this process has recorded lately.
#[derive(Default)]
pub(super) struct RecentUses(Mutex<HashMap<(Uuid, UsedThing), Instant>>);

impl RecentUses {
    /// Remembers a use, and returns whether it has to be written.
    fn note_use(&self, account: Uuid, thing: &UsedThing) -> bool {
        let mut recent = self.0.lock();
        let key = (account, thing.clone());
        if recent
            .get(&key)
            .is_some_and(|at| at.elapsed() < RECORD_EVERY)
        {
            return false;
        }
        if recent.len() >= REMEMBERED_MAX {
            recent.clear();
        }
        recent.insert(key, Instant::now());
        true
    }
}

impl Auth {
    /// Records a use in the background, so that a request which only reads never waits for a write.
    pub fn record_use(&self, account: Uuid, thing: UsedThing) {
        if self.recent_uses.note_use(account, &thing) {
            let auth = self.clone();
            tokio::spawn(async move { auth.write_use(account, &thing).await });
        }
    }

    /// Records a use, and waits until it is stored.
    pub async fn write_use(&self, account: Uuid, thing: &UsedThing) {
        // An outage of the store is logged elsewhere.
        if let Err(error) = self
            .store
            .record_use(account, thing, self.clock.now())
            .await
        {
            tracing::debug!(%error, "a use was not recorded");
        }
    }
}
