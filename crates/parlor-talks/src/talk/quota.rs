//! Limits how many lines a person may say per minute. Lines are counted across all processes, and some are reserved
//! in advance so that not every line waits for the cache.

use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_ports::cache::{Cache, CounterValue};
use parlor_services::quota::RequestQuota;
use parlor_services::talk::error::TalkError;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Once this many accounts have reserved lines, expired allowances are dropped.
const ALLOWANCES_MAX: usize = 10_000;
/// A person who uses their whole quota causes at least this many requests to the cache.
const RESERVATIONS: u64 = 16;
/// How many accounts can ask the cache at the same time.
const ACCOUNT_LOCKS: u128 = 1_021;
/// The window in which lines are counted.
const WINDOW: Duration = Duration::from_secs(60);
/// The size of the largest branch, and how much of a branch counts as one more line.
pub(crate) const BRANCH_BYTES_MAX: u64 = 4 << 20;
const BRANCH_BYTES_AS_LINE: u64 = 64 << 10;

pub(crate) struct LineQuota {
    cache: Arc<dyn Cache>,
    per_minute_max: u64,
    allowances: Mutex<Allowances>,
    /// Lines of one account ask the cache in turn. Otherwise each would reserve several, and one could be refused while
    /// the reservations of the others are still on their way.
    account_locks: Vec<tokio::sync::Mutex<()>>,
}

impl LineQuota {
    pub(crate) fn new(cache: Arc<dyn Cache>, per_minute_max: u64) -> Self {
        Self {
            cache,
            per_minute_max,
            allowances: Mutex::default(),
            account_locks: (0..ACCOUNT_LOCKS)
                .map(|_| tokio::sync::Mutex::default())
                .collect(),
        }
    }

    /// Counts one more line for this account, if its quota allows it.
    pub(crate) async fn take(&self, account: Uuid) -> Result<(), TalkError> {
        if self.allowances.lock().take(account) {
            return Ok(());
        }
        let lock_index = (account.as_u128() % ACCOUNT_LOCKS) as usize;
        let _guard = self.account_locks[lock_index].lock().await;
        // The task that held the lock before may have reserved more lines.
        if self.allowances.lock().take(account) {
            return Ok(());
        }

        // This process has no line left for the account, so it reserves more from the count in the shared cache.
        let lines_max = self.per_minute_max;
        let reservation = (lines_max / RESERVATIONS).max(1);
        let key = format!("lines:{account}");
        let counted = self.cache.count(&key, reservation, WINDOW).await;
        let mut allowances = self.allowances.lock();
        let ends_in = match counted {
            Ok(count) => {
                // The count includes this reservation, which is granted as far as it fits into the quota.
                let counted_before = count.count - reservation;
                let granted = lines_max.saturating_sub(counted_before).min(reservation);
                if granted > 0 {
                    // This call uses one of the granted lines.
                    allowances.give(account, granted - 1, count.ends_in);
                    return Ok(());
                }
                count.ends_in
            }
            // Without a cache, each process counts on its own.
            Err(_) => allowances.give_whole_window(account, lines_max),
        };
        let has_line = allowances.take(account);
        if !has_line {
            return Err(TalkError::TooFast(ends_in));
        }
        Ok(())
    }

    /// Counts a branch of this size, or refuses it.
    pub(crate) async fn admit_branch(&self, account: Uuid, bytes: u64) -> Result<(), TalkError> {
        if bytes > BRANCH_BYTES_MAX {
            return Err(TalkError::Impossible(
                "a branch can copy at most 4 MB, and this talk is longer: branch off at an earlier line",
            ));
        }
        self.take_for_copy(account, bytes).await
    }

    /// Counts many lines that are stored at once. They cost at most half of a minute's lines, so that under any quota a
    /// person can still create the talk and speak in it.
    pub(crate) async fn take_for_copy(&self, account: Uuid, bytes: u64) -> Result<(), TalkError> {
        for _ in 0..(bytes / BRANCH_BYTES_AS_LINE).min(self.per_minute_max / 2) {
            self.take(account).await?;
        }
        Ok(())
    }
}

/// Allows each person `per_minute_max` requests of each kind, apart from their lines.
pub fn request_quota(cache: Arc<dyn Cache>, per_minute_max: u64) -> Arc<dyn RequestQuota> {
    Arc::new(LineQuota::new(cache, per_minute_max))
}

#[async_trait]
impl RequestQuota for LineQuota {
    async fn count_request(&self, account: Uuid, kind: &str) -> Result<(), TalkError> {
        self.take(Uuid::new_v5(&account, kind.as_bytes())).await
    }

    async fn add_for_day(&self, caller: Uuid, kind: &str, amount: u64) -> Option<CounterValue> {
        let key = format!("{kind}:{caller}");
        self.cache
            .count(&key, amount, Duration::from_hours(24))
            .await
            .ok()
    }
}

/// Lines reserved in advance, by account.
#[derive(Default)]
struct Allowances(HashMap<Uuid, Allowance>);

/// The lines that an account may still say, and when that expires.
struct Allowance {
    left: u64,
    until: Instant,
    /// True if there was no shared count, so this is the allowance for the whole window.
    is_whole_window: bool,
}

impl Allowances {
    /// Uses one of this account's reserved lines, if there is one.
    fn take(&mut self, account: Uuid) -> bool {
        match self.0.get_mut(&account) {
            Some(allowance) if allowance.left > 0 && allowance.until > Instant::now() => {
                allowance.left -= 1;
                true
            }
            _ => false,
        }
    }

    fn give(&mut self, account: Uuid, lines: u64, ends_in: Duration) {
        let now = self.drop_expired();
        if lines > 0 {
            let allowance = self.0.entry(account).or_insert(Allowance {
                left: 0,
                until: now,
                is_whole_window: false,
            });
            // Add to what is left: several requests may have reserved lines at once.
            if allowance.until <= now {
                allowance.left = 0;
            }
            allowance.left += lines;
            allowance.until = now + ends_in;
            allowance.is_whole_window = false;
        }
    }

    /// Grants a whole window's lines when there is no shared count, once per window. Returns the time until the next.
    fn give_whole_window(&mut self, account: Uuid, lines: u64) -> Duration {
        let now = self.drop_expired();
        if let Some(allowance) = self.0.get(&account)
            && allowance.is_whole_window
            && allowance.until > now
        {
            return allowance.until - now;
        }
        let allowance = Allowance {
            left: lines,
            until: now + WINDOW,
            is_whole_window: true,
        };
        self.0.insert(account, allowance);
        WINDOW
    }

    /// Drops expired allowances once there are many. Returns the current time.
    fn drop_expired(&mut self) -> Instant {
        let now = Instant::now();
        if self.0.len() >= ALLOWANCES_MAX {
            self.0.retain(|_, allowance| {
                allowance.until > now && (allowance.left > 0 || allowance.is_whole_window)
            });
        }
        now
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_precounted_allowance_is_used_once_and_then_expires() {
        let ann = Uuid::from_u128(1);
        let ben = Uuid::from_u128(2);
        let mut allowances = Allowances::default();
        assert!(!allowances.take(ann));
        allowances.give(ann, 1, WINDOW);
        allowances.give(ann, 1, WINDOW);
        allowances.give(ben, 0, WINDOW);
        assert!(allowances.take(ann) && allowances.take(ann));
        assert!(!allowances.take(ann) && !allowances.take(ben));
        allowances.give(ann, 5, Duration::ZERO);
        assert!(!allowances.take(ann), "its time is over");
        for n in 0..2 * ALLOWANCES_MAX as u128 {
            allowances.give(Uuid::from_u128(n + 10), 1, Duration::ZERO);
        }
        assert!(allowances.0.len() <= ALLOWANCES_MAX);

        allowances.give(ann, 1, WINDOW);
        let wait = allowances.give_whole_window(ann, 2);
        assert_eq!(wait, WINDOW, "what the cache gave is no bound");
        assert!(allowances.take(ann) && allowances.take(ann) && !allowances.take(ann));
        let wait = allowances.give_whole_window(ann, 2);
        assert!(wait <= WINDOW && wait > WINDOW / 2 && !allowances.take(ann));
    }
}
