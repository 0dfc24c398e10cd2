//! The response to a model's rate limit. All calls except people's are paused. After that, while people are active,
//! the worlds' background calls use at most half of the rate that the provider had granted. Optional calls are
//! made only while all calls together stay below that half.

use crate::model::CallRank;
use std::collections::VecDeque;
use std::time::Duration;
use tokio::time::Instant;

/// Providers count requests by the minute.
const MINUTE: Duration = Duration::from_secs(60);
/// How long people count as active after a call, and how long a rate limit stays in effect.
const HEEDED_FOR: Duration = Duration::from_secs(600);
/// The worlds' calls resume this long after the others. It is longer than a person's call waits between two attempts.
const HEAD_START: Duration = Duration::from_secs(15);
/// The longest interval that is enforced between two background calls of the worlds.
const WORLD_INTERVAL_MAX: Duration = Duration::from_secs(30);

/// How long optional calls are held back after a rate limit. If it recurs later, they are held back for [`HEEDED_FOR`].
const SPARING_AT_FIRST: Duration = Duration::from_secs(120);

/// What is known about one model's rate limit, and the pauses that follow from it.
pub(super) struct RateLimitPause {
    paused_until: Instant,
    /// The last pause, if nothing was answered since.
    last_pause: Duration,
    /// The minimum interval between two background calls of the worlds.
    world_interval: Duration,
    /// Until when that interval applies.
    world_interval_until: Instant,
    /// Until when people count as active.
    people_active_until: Instant,
    world_sent_at: Option<Instant>,
    optional_sent_at: Option<Instant>,
    /// How many replies came in the minute before the last limit, which is taken for the rate that the provider grants.
    granted: usize,
    /// Until when optional calls are rationed by that rate.
    sparing_until: Instant,
    /// When the replies of the last minute came.
    answers: VecDeque<Instant>,
}

impl RateLimitPause {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            paused_until: now,
            last_pause: Duration::ZERO,
            world_interval: Duration::ZERO,
            world_interval_until: now,
            people_active_until: now,
            world_sent_at: None,
            optional_sent_at: None,
            granted: 0,
            sparing_until: now,
            answers: VecDeque::new(),
        }
    }

    /// Returns the earliest time at which a background call of this rank may be sent.
    pub(super) fn earliest_send_time(&self, rank: CallRank) -> Instant {
        let heeded_until = self.world_interval_until.min(self.people_active_until);
        match self.world_sent_at {
            Some(last) if rank == CallRank::World && last < heeded_until => {
                (last + self.world_interval).max(self.paused_until + HEAD_START)
            }
            _ => self.paused_until,
        }
    }

    /// Returns true, and records the call as sent, if there is capacity for an optional call beside those `under_way`.
    pub(super) fn admit_optional(&mut self, under_way: usize, now: Instant) -> bool {
        let recent = self
            .answers
            .iter()
            .filter(|at| now - **at <= MINUTE)
            .count();
        let has_capacity = now >= self.paused_until
            && (now >= self.sparing_until || 2 * (recent + under_way) < self.granted);
        if has_capacity {
            self.optional_sent_at = Some(now);
        }
        has_capacity
    }

    pub(super) fn sent(&mut self, rank: CallRank, now: Instant) {
        match rank {
            CallRank::Person => self.people_active_until = now + HEEDED_FOR,
            CallRank::Upkeep => {}
            CallRank::World => self.world_sent_at = Some(now),
        }
    }

    pub(super) fn answered(&mut self, now: Instant) {
        self.last_pause = Duration::ZERO;
        let old = self.answers.partition_point(|at| now - *at > MINUTE);
        self.answers.drain(..old);
        self.answers.push_back(now);
    }

    /// Records a refusal by the rate limit. Calls pause for `retry_after`, or else for a time that doubles from
    /// `first_pause`. Afterwards the worlds' calls are spaced out, and optional calls are rationed for a while.
    pub(super) fn limited(
        &mut self,
        retry_after: Option<Duration>,
        first_pause: Duration,
        now: Instant,
    ) {
        // Requests that were sent together are refused together, and count as one.
        if now >= self.paused_until {
            self.last_pause = (self.last_pause * 2).max(first_pause).min(MINUTE);
        }
        let pause = retry_after.unwrap_or(self.last_pause);
        self.paused_until = self.paused_until.max(now + pause);

        let is_repeated = now >= self.sparing_until && now < self.world_interval_until;
        let sparing_for = if is_repeated {
            HEEDED_FOR
        } else {
            SPARING_AT_FIRST
        };
        self.sparing_until = self.sparing_until.max(now + sparing_for);
        self.granted = self.answers.len();

        // Twice the granted interval is half the granted rate.
        let granted = u32::try_from(self.granted).unwrap_or(u32::MAX);
        self.world_interval = (2 * MINUTE / granted.max(1)).min(WORLD_INTERVAL_MAX);
        self.world_interval_until = now + HEEDED_FOR;
    }

    pub(super) fn has_served_others(&self, now: Instant) -> bool {
        self.world_sent_at
            .max(self.optional_sent_at)
            .is_some_and(|at| now - at < 2 * MINUTE)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn after_a_limit_optional_calls_leave_half_of_the_rate_to_answers() {
        let start = Instant::now();
        let mut rate = RateLimitPause::new(start);
        assert!(rate.admit_optional(100, start));
        (0..10).for_each(|_| rate.answered(start));
        rate.limited(Some(Duration::from_secs(5)), MINUTE, start);

        let next_minute = start + MINUTE + Duration::from_secs(1);
        assert!(!rate.admit_optional(0, start + MINUTE / 2));
        assert!(rate.admit_optional(4, next_minute));
        assert!(!rate.admit_optional(5, next_minute));
        assert!(rate.admit_optional(5, start + SPARING_AT_FIRST));

        rate.limited(None, Duration::ZERO, start + SPARING_AT_FIRST);
        assert!(!rate.admit_optional(5, start + HEEDED_FOR));
    }
}
