//! A circuit breaker: after too many consecutive failures over some time, calls to the provider stop for a while.

use std::sync::Arc;
use std::time::Duration;

use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::Clock;

/// How long other calls are told to wait while the probe call is in flight.
const PROBE_WAIT: Duration = Duration::from_millis(500);

/// When a breaker opens, and for how long.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BreakerOptions {
    /// The number of consecutive failures that opens the breaker.
    pub failures: u32,
    /// How long the failures must also have lasted. Concurrent calls time out together, which says nothing about the
    /// next call.
    pub failing_for: Duration,
    /// How long it stays open before one probe call is allowed.
    pub open_for: Duration,
}

impl Default for BreakerOptions {
    /// The breaker opens after ten consecutive failures with no success for two seconds. A busy provider that answers
    /// now and then stays in use, while one that is down receives no more calls.
    fn default() -> Self {
        Self {
            failures: 10,
            failing_for: Duration::from_secs(2),
            open_for: Duration::from_secs(15),
        }
    }
}

/// While closed, the breaker admits every call and counts consecutive failures. While open, it admits none. After
/// the open period it admits one probe call, whose result closes or reopens it.
pub(super) struct Breaker {
    options: BreakerOptions,
    clock: Arc<dyn Clock>,
    state: Mutex<BreakerPhase>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum BreakerPhase {
    Closed(FailureStreak),
    Open {
        since: DateTime<Utc>,
    },
    /// The probe call is in flight. `since` is when the breaker opened, in case that call is abandoned.
    Trying {
        since: DateTime<Utc>,
    },
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct FailureStreak {
    failures: u32,
    /// When the first of them happened.
    since: DateTime<Utc>,
}

impl FailureStreak {
    fn with_failure(self, now: DateTime<Utc>) -> Self {
        Self {
            failures: self.failures.saturating_add(1),
            since: if self.failures == 0 { now } else { self.since },
        }
    }
}

/// A breaker's state, numbered as its gauge reports it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BreakerState {
    /// Calls go through.
    Closed = 0,
    /// One probe call is in flight.
    Trying = 1,
    /// No call goes through.
    Open = 2,
}

impl Breaker {
    pub(super) fn new(options: BreakerOptions, clock: Arc<dyn Clock>) -> Self {
        Self {
            options,
            clock,
            state: Mutex::new(BreakerPhase::Closed(FailureStreak::default())),
        }
    }

    /// Admits a call, or returns how long calls will be refused, which is never zero.
    pub(super) fn admit(&self) -> Result<Admission<'_>, Duration> {
        let mut state = self.state.lock();
        let is_probe = match *state {
            BreakerPhase::Closed(_) => false,
            BreakerPhase::Open { since } => {
                let left = self.open_time_left(since);
                if !left.is_zero() {
                    return Err(left);
                }
                *state = BreakerPhase::Trying { since };
                true
            }
            BreakerPhase::Trying { .. } => return Err(PROBE_WAIT),
        };
        Ok(Admission {
            breaker: self,
            is_probe,
        })
    }

    /// How much longer calls are refused, if at all. Does not use up the probe call.
    pub(super) fn refuses_for(&self) -> Option<Duration> {
        match *self.state.lock() {
            BreakerPhase::Open { since } => {
                Some(self.open_time_left(since)).filter(|left| !left.is_zero())
            }
            BreakerPhase::Closed(_) | BreakerPhase::Trying { .. } => None,
        }
    }

    pub(super) fn state(&self) -> BreakerState {
        match *self.state.lock() {
            BreakerPhase::Closed(_) => BreakerState::Closed,
            BreakerPhase::Open { .. } => BreakerState::Open,
            BreakerPhase::Trying { .. } => BreakerState::Trying,
        }
    }

    /// The remaining open time. Zero if the clock was set back.
    fn open_time_left(&self, since: DateTime<Utc>) -> Duration {
        let passed = (self.clock.now() - since).to_std().unwrap_or(Duration::MAX);
        self.options.open_for.saturating_sub(passed)
    }

    /// Whether the streak opens the breaker. If the clock was set back, it counts as old enough.
    fn should_open(&self, streak: FailureStreak, now: DateTime<Utc>) -> bool {
        let lasted = (now - streak.since).to_std().unwrap_or(Duration::MAX);
        streak.failures >= self.options.failures && lasted >= self.options.failing_for
    }

    fn settle(&self, is_probe: bool, is_provider_up: bool) {
        let mut state = self.state.lock();
        *state = match *state {
            BreakerPhase::Trying { .. } if is_probe => self.after_probe(is_provider_up),
            BreakerPhase::Closed(streak) if !is_probe => self.after_call(streak, is_provider_up),
            // The call started before the breaker opened, so its result is stale.
            unchanged => unchanged,
        };
    }

    fn after_probe(&self, is_provider_up: bool) -> BreakerPhase {
        if is_provider_up {
            BreakerPhase::Closed(FailureStreak::default())
        } else {
            BreakerPhase::Open {
                since: self.clock.now(),
            }
        }
    }

    /// The phase of a closed breaker after one more call.
    fn after_call(&self, streak: FailureStreak, is_provider_up: bool) -> BreakerPhase {
        if is_provider_up {
            return BreakerPhase::Closed(FailureStreak::default());
        }

        let now = self.clock.now();
        let streak = streak.with_failure(now);
        if self.should_open(streak, now) {
            BreakerPhase::Open { since: now }
        } else {
            BreakerPhase::Closed(streak)
        }
    }
}

/// An admitted call. If it is dropped without being settled, it counts as never made.
pub(super) struct Admission<'a> {
    breaker: &'a Breaker,
    /// This is the probe call, and it is not settled yet.
    is_probe: bool,
}

impl Admission<'_> {
    /// Records the call's outcome. A provider counts as up whatever it has answered.
    pub(super) fn settle(mut self, is_provider_up: bool) {
        // Clearing the flag keeps `drop` from treating the probe as abandoned.
        let is_probe = std::mem::take(&mut self.is_probe);
        self.breaker.settle(is_probe, is_provider_up);
    }
}

impl Drop for Admission<'_> {
    fn drop(&mut self) {
        if !self.is_probe {
            return;
        }
        // The probe call was abandoned, so the next call may probe.
        let mut state = self.breaker.state.lock();
        if let BreakerPhase::Trying { since } = *state {
            *state = BreakerPhase::Open { since };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::ManualClock;

    fn breaker() -> (Breaker, Arc<ManualClock>) {
        let clock = Arc::new(ManualClock::new(DateTime::UNIX_EPOCH));
        let options = BreakerOptions {
            failures: 3,
            failing_for: Duration::ZERO,
            open_for: Duration::from_secs(10),
        };
        (Breaker::new(options, clock.clone()), clock)
    }

    fn fail(breaker: &Breaker, times: usize) {
        for _ in 0..times {
            breaker.admit().ok().unwrap().settle(false);
        }
    }

    #[test]
    fn failures_in_a_row_open_it_and_a_success_between_them_does_not() {
        let (breaker, _) = breaker();

        fail(&breaker, 2);
        breaker.admit().ok().unwrap().settle(true);
        fail(&breaker, 2);
        assert_eq!(breaker.state(), BreakerState::Closed);
        fail(&breaker, 1);

        assert_eq!(breaker.state(), BreakerState::Open);
        assert_eq!(breaker.admit().err(), Some(Duration::from_secs(10)));
    }

    #[test]
    fn simultaneous_failures_open_it_only_after_they_have_lasted_long_enough() {
        let (closed, clock) = breaker();
        let failing_for = Duration::from_secs(2);
        let breaker = Breaker {
            options: BreakerOptions {
                failing_for,
                ..closed.options
            },
            ..closed
        };

        fail(&breaker, 100);
        assert_eq!(breaker.state(), BreakerState::Closed);
        breaker.admit().ok().unwrap().settle(true);
        clock.advance(failing_for);
        fail(&breaker, 100);
        assert_eq!(breaker.state(), BreakerState::Closed, "a run of its own");
        clock.advance(failing_for);
        fail(&breaker, 1);

        assert_eq!(breaker.state(), BreakerState::Open);
    }

    #[test]
    fn a_successful_probe_after_the_open_period_closes_it() {
        let (breaker, clock) = breaker();
        fail(&breaker, 3);

        clock.advance(Duration::from_secs(10));
        let probe = breaker.admit().ok().unwrap();
        assert!(breaker.admit().is_err(), "only one tries");
        probe.settle(true);

        assert_eq!(breaker.state(), BreakerState::Closed);
    }

    #[test]
    fn a_failed_probe_reopens_it_and_an_abandoned_probe_allows_another() {
        let (breaker, clock) = breaker();
        fail(&breaker, 3);
        clock.advance(Duration::from_secs(10));

        drop(breaker.admit().ok().unwrap());
        breaker.admit().ok().unwrap().settle(false);

        assert_eq!(breaker.refuses_for(), Some(Duration::from_secs(10)));
    }

    #[test]
    fn a_clock_that_is_set_back_does_not_keep_it_open() {
        let (breaker, clock) = breaker();
        clock.advance(Duration::from_secs(1_000));
        fail(&breaker, 3);
        let earlier = Breaker {
            clock: Arc::new(ManualClock::new(DateTime::UNIX_EPOCH)),
            ..breaker
        };

        assert!(earlier.admit().is_ok());
    }
}
