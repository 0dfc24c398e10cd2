//! The response to a provider's rate limit. All calls except people's are paused. After that, while people are active,
//! the worlds' background calls use at most half of the rate that the provider had granted.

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
const APART_MAX: Duration = Duration::from_secs(30);

pub(super) struct RateLimitPause {
    paused_until: Instant,
    /// The last pause, if nothing was answered since.
    last_pause: Duration,
    /// The minimum interval between two background calls of the worlds. It applies until `apart_until`.
    apart: Duration,
    apart_until: Instant,
    people_until: Instant,
    world_sent_at: Option<Instant>,
    /// When the replies of the last minute came.
    answers: VecDeque<Instant>,
}

impl RateLimitPause {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            paused_until: now,
            last_pause: Duration::ZERO,
            apart: Duration::ZERO,
            apart_until: now,
            people_until: now,
            world_sent_at: None,
            answers: VecDeque::new(),
        }
    }

    /// Returns the earliest time at which a background call of this rank may be sent.
    pub(super) fn until(&self, rank: CallRank) -> Instant {
        let heeded_until = self.apart_until.min(self.people_until);
        match self.world_sent_at {
            Some(last) if rank == CallRank::World && last < heeded_until => {
                (last + self.apart).max(self.paused_until + HEAD_START)
            }
            _ => self.paused_until,
        }
    }

    pub(super) fn sent(&mut self, rank: CallRank, now: Instant) {
        match rank {
            CallRank::Person => self.people_until = now + HEEDED_FOR,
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

    pub(super) fn limited(&mut self, asked: Option<Duration>, first_pause: Duration, now: Instant) {
        // Requests that were sent together are refused together, and count as one.
        if now >= self.paused_until {
            self.last_pause = (self.last_pause * 2).max(first_pause).min(MINUTE);
        }
        let pause = asked.unwrap_or(self.last_pause);
        self.paused_until = self.paused_until.max(now + pause);

        let granted = u32::try_from(self.answers.len()).unwrap_or(u32::MAX);
        self.apart = (2 * MINUTE / granted.max(1)).min(APART_MAX);
        self.apart_until = now + HEEDED_FOR;
    }

    pub(super) fn has_served_world(&self, now: Instant) -> bool {
        self.world_sent_at.is_some_and(|at| now - at < 2 * MINUTE)
    }
}
