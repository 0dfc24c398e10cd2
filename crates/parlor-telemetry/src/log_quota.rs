//! Rate-limits log lines that occur for every message or request: all are logged at a rate that a person can follow,
//! but only a few at thousands per second, so that a busy process spends its time on its work.

use parking_lot::Mutex;
use std::time::Instant;

/// How many lines may be logged in a burst.
const BURST: u32 = 2_000;
/// How many lines the quota regains each second.
const PER_SECOND: u32 = 20;

/// How many more lines of one kind a process may log. The state is `None` until the first line.
#[derive(Debug, Default)]
pub struct LogQuota(Mutex<Option<LogAllowance>>);

#[derive(Debug, Clone, Copy)]
struct LogAllowance {
    lines: u32,
    refilled_at: Instant,
}

/// Whether a line may be logged.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Permit {
    Granted,
    /// Log it, and note that further lines are suppressed for a while.
    Last,
    Refused,
}

impl LogQuota {
    /// A full quota.
    pub const fn new() -> Self {
        Self(Mutex::new(None))
    }

    /// Takes one line from the quota.
    pub fn take(&self) -> Permit {
        self.take_at(Instant::now())
    }

    fn take_at(&self, now: Instant) -> Permit {
        let mut state = self.0.lock();
        let allowance = state.get_or_insert(LogAllowance {
            lines: BURST,
            refilled_at: now,
        });

        let seconds = (now - allowance.refilled_at).as_secs();
        if seconds > 0 {
            let regained = u32::try_from(seconds)
                .unwrap_or(BURST)
                .saturating_mul(PER_SECOND);
            allowance.lines = allowance.lines.saturating_add(regained).min(BURST);
            allowance.refilled_at = now;
        }

        let permit = match allowance.lines {
            0 => return Permit::Refused,
            1 => Permit::Last,
            _ => Permit::Granted,
        };
        allowance.lines -= 1;
        permit
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn the_log_quota_allows_a_normal_rate_and_limits_a_flood() {
        let quota = LogQuota::default();
        let start = Instant::now();
        let granted = |after: u64, tries: u32| {
            let now = start + Duration::from_secs(after);
            let permits = (0..tries).map(|_| quota.take_at(now));
            permits.filter(|permit| *permit != Permit::Refused).count()
        };
        assert_eq!(granted(0, 5_000), 2_000);
        assert_eq!(granted(1, 5_000), 20);
        assert_eq!(granted(1, 5_000), 0);
        assert_eq!(granted(1_000_000, 5_000), 2_000);
    }

    #[test]
    fn the_last_permit_of_the_log_quota_is_marked() {
        let quota = LogQuota::default();
        let now = Instant::now();
        let last = (0..3_000).filter(|_| quota.take_at(now) == Permit::Last);
        assert_eq!(last.count(), 1);
    }
}
