//! Estimates how many requests a server works on at once. Few servers report this, and all of them accept more requests
//! than that, so it is inferred from when their replies arrive.

use std::collections::VecDeque;
use std::time::Duration;
use tokio::time::Instant;

/// If a server's calls take less than this, extra calls are sent as trials, since a person would hardly notice the
/// delay from one too many.
const QUICK: Duration = Duration::from_secs(2);
const TRIED_AGAIN_AFTER: Duration = Duration::from_secs(60);

pub(super) struct ServerCapacity {
    /// The largest number of requests that the server has been seen to work on at once.
    seen: usize,
    /// How many trial requests may still be sent beyond that number.
    trials: usize,
    /// When these trials were granted.
    granted_at: Instant,
    /// The latest call took less than [`QUICK`].
    is_quick: bool,
    /// The shortest time that any reply has taken to begin.
    shortest_wait: Duration,
    /// When the latest replies ended.
    ends: VecDeque<Instant>,
}

impl ServerCapacity {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            seen: 1,
            trials: 2,
            granted_at: now,
            is_quick: false,
            shortest_wait: Duration::MAX,
            ends: VecDeque::new(),
        }
    }

    pub(super) fn is_one(&self) -> bool {
        self.seen == 1
    }

    /// Returns whether one more request may be sent in addition to those `under_way`. This may use up a trial.
    pub(super) fn admit(&mut self, under_way: usize, now: Instant) -> bool {
        if under_way < self.seen {
            return true;
        }
        if now - self.granted_at >= TRIED_AGAIN_AFTER {
            self.trials = self.seen;
            self.granted_at = now;
        }

        let is_trial = self.is_quick && self.trials > 0 && under_way < 2 * self.seen;
        if is_trial {
            self.trials -= 1;
        }
        is_trial
    }

    /// Records that a reply has begun. `writing` is the number of replies that are now arriving.
    pub(super) fn began(&mut self, sent_at: Instant, writing: usize, now: Instant) {
        let wait = now - sent_at;
        self.shortest_wait = self.shortest_wait.min(wait);

        // If other replies ended only a moment ago, the server was already working on this one at the time. That
        // doesn't follow after a long wait, because the reply to a cached prompt begins as soon as it gets a slot.
        let just_ended = self
            .ends
            .iter()
            .rev()
            .take_while(|end| wait < QUICK && now - **end < self.shortest_wait / 2)
            .count();
        let at_once = writing + just_ended;
        if at_once > self.seen {
            self.seen = at_once;
            // The server has more slots than was known, so it is worth probing for still more.
            self.trials = 4 * at_once;
            self.granted_at = now;
        }
    }

    pub(super) fn ended(&mut self, sent_at: Instant, now: Instant) {
        self.is_quick = now - sent_at < QUICK;
        let old = self.ends.partition_point(|end| now - *end > QUICK);
        self.ends.drain(..old);
        self.ends.push_back(now);
    }
}
