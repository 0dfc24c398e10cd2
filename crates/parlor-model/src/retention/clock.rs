//! Notices jumps of the clock, so that a wrong date deletes nothing.

use chrono::{DateTime, TimeDelta, Utc};
use serde::{Deserialize, Serialize};

/// A longer gap since the last recorded time counts as a jump. It can't be told from a server that was switched off,
/// so it is long enough for a machine that runs once a day.
pub(super) const GAP_MAX: TimeDelta = TimeDelta::hours(26);
/// How far the clocks of a server's machines may differ.
pub(super) const SKEW_MAX: TimeDelta = TimeDelta::minutes(10);
/// How often the time is recorded, and so how often an idle server writes for it.
pub(super) const RECORD_EVERY: TimeDelta = TimeDelta::hours(1);
const WAIT_AFTER_JUMP: TimeDelta = TimeDelta::days(1);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockRecord {
    /// The last recorded time that was not in doubt.
    pub trusted_at: DateTime<Utc>,
    /// The latest jump, for as long as deletion waits because of it.
    pub jump: Option<ClockJump>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockJump {
    pub from: DateTime<Utc>,
    pub to: DateTime<Utc>,
    /// The last time that was recorded since.
    seen_at: DateTime<Utc>,
}

impl ClockRecord {
    pub fn trusting(now: DateTime<Utc>) -> Self {
        Self {
            trusted_at: now,
            jump: None,
        }
    }

    /// Compares `now` with the last recorded time, and starts or ends the wait after a jump.
    pub(super) fn observe(&mut self, now: DateTime<Utc>) {
        let seen_at = self.jump.map_or(self.trusted_at, |jump| jump.seen_at);
        if !is_without_jump(seen_at, now) {
            self.jump = Some(ClockJump {
                from: seen_at,
                to: now,
                seen_at: now,
            });
        } else if self.waits_until().is_some_and(|until| until <= now) {
            *self = Self::trusting(now);
        } else if now - seen_at >= RECORD_EVERY {
            match &mut self.jump {
                Some(jump) => jump.seen_at = now,
                None => self.trusted_at = now,
            }
        }
    }

    /// True if the latest jump went back to before the trusted time.
    pub fn is_behind(&self) -> bool {
        self.jump.is_some_and(|jump| jump.to < self.trusted_at)
    }

    /// When deletion resumes: a day after the jump, and not before the clock has caught up with the trusted time.
    pub fn waits_until(&self) -> Option<DateTime<Utc>> {
        let jump = self.jump?;
        Some((jump.to + WAIT_AFTER_JUMP).max(self.trusted_at))
    }
}

/// True if a clock that showed `earlier` can show `now` without having jumped.
pub(super) fn is_without_jump(earlier: DateTime<Utc>, now: DateTime<Utc>) -> bool {
    (-SKEW_MAX..=GAP_MAX).contains(&(now - earlier))
}

#[cfg(test)]
mod tests {
    use super::*;

    const YEAR: i64 = 365 * 24;

    /// Whether deletion waits after the clock has shown each of these hours, having begun at zero.
    fn waits_after(hours: &[i64]) -> bool {
        let at = |hours| DateTime::UNIX_EPOCH + TimeDelta::hours(hours);
        let mut record = ClockRecord::trusting(at(0));
        for hour in hours {
            record.observe(at(*hour));
        }
        record.jump.is_some()
    }

    #[test]
    fn a_server_that_runs_once_a_day_never_waits() {
        assert!(!waits_after(&[25, 50, 75]));
    }

    #[test]
    fn deletion_waits_for_a_day_after_a_jump_forwards() {
        assert!(waits_after(&[YEAR]));
        assert!(waits_after(&[YEAR, YEAR + 23]));
        assert!(!waits_after(&[YEAR, YEAR + 23, YEAR + 24]));
    }

    #[test]
    fn a_second_jump_starts_the_wait_again() {
        assert!(waits_after(&[YEAR, YEAR + 23, 2 * YEAR]));
        assert!(waits_after(&[YEAR, 1]), "also the one that corrects it");
        assert!(!waits_after(&[YEAR, 1, 25]));
    }

    #[test]
    fn deletion_waits_for_as_long_as_the_clock_is_behind() {
        assert!(waits_after(&[-60, -40, -20, -1]));
        assert!(!waits_after(&[-60, -40, -20, 0]));
    }
}
