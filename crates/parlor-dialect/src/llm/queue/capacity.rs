//! How many requests a server works on at once. Few servers tell, and all accept more than that, so it is read from
//! when their replies arrive.

use std::collections::VecDeque;
use std::time::Duration;
use tokio::time::Instant;

/// A server whose calls take less is tried with more of them, since a person would hardly notice one too many.
const QUICK: Duration = Duration::from_secs(2);
const TRIED_AGAIN_AFTER: Duration = Duration::from_secs(60);

pub(super) struct ServerCapacity {
    /// The most requests that it was seen to work on at once.
    seen: usize,
    /// How many requests may still be sent beyond that, and when they were granted.
    trials: usize,
    granted_at: Instant,
    is_quick: bool,
    /// The least time that a reply took to begin.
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

    /// Whether one more request may join those `under_way`. It may use up a trial.
    pub(super) fn admit(&mut self, under_way: usize, now: Instant) -> bool {
        if under_way < self.seen {
            return true;
        }
        if now - self.granted_at >= TRIED_AGAIN_AFTER {
            self.trials = self.seen;
            self.granted_at = now;
        }
        let is_trial = self.is_quick && self.trials > 0 && under_way < 2 * self.seen;
        self.trials -= usize::from(is_trial);
        is_trial
    }

    /// A reply has begun, so that `writing` are arriving now.
    pub(super) fn began(&mut self, sent_at: Instant, writing: usize, now: Instant) {
        let wait = now - sent_at;
        self.shortest_wait = self.shortest_wait.min(wait);
        // It was already worked on when those ended that have only just ended. After a long wait that proves nothing:
        // a prompt that is cached begins at once when its turn has come.
        let is_just_over = |end: &&Instant| wait < QUICK && now - **end < self.shortest_wait / 2;
        let at_once = writing + self.ends.iter().rev().take_while(is_just_over).count();
        if at_once > self.seen {
            self.seen = at_once;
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
