//! Slows down password guessing without locking out its victim. After too many failures a caller has to wait, twice
//! as long with each further failure. Failures are counted:
//!
//! - per username and network;
//! - per network, whatever the usernames;
//! - per username across all networks, once there are very many. That wait is short and runs separately for each
//!   network, so that nobody is locked out by other people's failures.
//!
//! From a network that the person has signed in from before, only the first count applies. It makes no difference
//! whether the account exists. Sign-ups are throttled in the same way when very many come from one network.
//!
//! The counts are kept in memory: each process that signs people in has its own, and loses them when it exits.

use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_model::people::account::Username;
use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;

/// A count resets after this long without another attempt.
const FORGOTTEN_AFTER: TimeDelta = TimeDelta::hours(1);
/// Maximum number of usernames and networks tracked.
const SUBJECTS_MAX: usize = 100_000;

/// How many attempts are free, and the longest wait after that.
struct ThrottleLimit {
    free: u32,
    wait_max: TimeDelta,
}

/// One username from one network.
const GUESSER: ThrottleLimit = ThrottleLimit {
    free: 5,
    wait_max: TimeDelta::minutes(5),
};
/// The same on a network that the user has signed in from, where they may share a router with the guesser.
const HOUSEMATE: ThrottleLimit = ThrottleLimit {
    free: 5,
    wait_max: TimeDelta::seconds(30),
};
/// All usernames from one network: many people may share one.
const NETWORK: ThrottleLimit = ThrottleLimit {
    free: 30,
    wait_max: TimeDelta::seconds(30),
};
/// One username from all networks that its owner has not signed in from.
const CROWD: ThrottleLimit = ThrottleLimit {
    free: 50,
    wait_max: TimeDelta::seconds(30),
};
/// Guests from one network. At this rate, a network can fill at most half of the guest slots in the time that guests
/// are kept.
const GUESTS: ThrottleLimit = ThrottleLimit {
    free: 200,
    wait_max: TimeDelta::minutes(3),
};
/// Sign-ups from one network, which a whole school may share.
const NEWCOMERS: ThrottleLimit = ThrottleLimit {
    free: 500,
    wait_max: TimeDelta::seconds(10),
};

impl ThrottleLimit {
    /// The wait after `count` attempts. It starts at a second once the free ones are used, and doubles with each.
    fn wait_after(&self, count: u32) -> TimeDelta {
        match count.checked_sub(self.free) {
            None => TimeDelta::zero(),
            Some(extra_attempts) => {
                TimeDelta::seconds(1_i64 << extra_attempts.min(20)).min(self.wait_max)
            }
        }
    }
}

#[derive(Debug, Clone)]
pub(crate) struct SignInAttempt {
    /// Case-folded. All invalid usernames map to the empty string.
    username: String,
    network: Option<IpAddr>,
    /// The owner of this username has signed in from this network before.
    is_known_network: bool,
}

impl SignInAttempt {
    pub(crate) fn new(username: &str, address: Option<IpAddr>, is_known_network: bool) -> Self {
        let username = Username::new(username);
        Self {
            username: username.map_or_else(|_| String::new(), |username| username.folded()),
            network: address.map(network),
            is_known_network,
        }
    }

    fn guesser_key(&self) -> ThrottleKey {
        ThrottleKey::Guesser(self.username.clone(), self.network)
    }

    fn crowd_key(&self) -> ThrottleKey {
        ThrottleKey::Crowd(self.username.clone())
    }
}

/// What attempts are counted by.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum ThrottleKey {
    Guesser(String, Option<IpAddr>),
    Network(IpAddr),
    Crowd(String),
    Newcomers(IpAddr),
    Guests(IpAddr),
}

#[derive(Debug, Clone, Copy)]
struct Tries {
    count: u32,
    last_at: DateTime<Utc>,
    /// When a wait caused by other people's failures began.
    waits_since: Option<DateTime<Utc>>,
}

impl Tries {
    fn wait_left(&self, limit: &ThrottleLimit, now: DateTime<Utc>) -> Option<TimeDelta> {
        time_until(self.last_at + limit.wait_after(self.count), now)
    }
}

/// The time left until `then`, if any.
fn time_until(then: DateTime<Utc>, now: DateTime<Utc>) -> Option<TimeDelta> {
    (then > now).then(|| then - now)
}

/// Tracks attempts. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub(crate) struct Throttle {
    tries: Arc<Mutex<HashMap<ThrottleKey, Tries>>>,
}

impl Throttle {
    /// How long a sign-in attempt has to wait; `None` if it may proceed.
    pub(crate) fn wait(&self, attempt: &SignInAttempt, now: DateTime<Utc>) -> Option<TimeDelta> {
        let mut tries = self.tries.lock();
        let time_left = |subject: &ThrottleKey, limit| tries.get(subject)?.wait_left(limit, now);
        if attempt.is_known_network {
            return time_left(&attempt.guesser_key(), &HOUSEMATE);
        }

        let guesser_wait = time_left(&attempt.guesser_key(), &GUESSER);
        let network_wait = attempt
            .network
            .map(ThrottleKey::Network)
            .and_then(|network| time_left(&network, &NETWORK));
        let wait = guesser_wait.max(network_wait);
        if wait.is_some() {
            return wait;
        }

        let crowd = tries.get(&attempt.crowd_key())?;
        let crowd_wait = CROWD.wait_after(crowd.count);
        if crowd_wait.is_zero() || crowd.last_at + FORGOTTEN_AFTER <= now {
            return None;
        }
        // This wait runs from the caller's own first attempt, so that other people's failures can't prolong it.
        let waits_since = &mut entry(&mut tries, attempt.guesser_key(), now).waits_since;
        time_until(*waits_since.get_or_insert(now) + crowd_wait, now)
    }

    pub(crate) fn record_failure(&self, attempt: &SignInAttempt, now: DateTime<Utc>) {
        let mut tries = self.tries.lock();
        // A wait for other people's failures starts anew with the caller's next attempt.
        count_attempt(&mut tries, attempt.guesser_key(), now).waits_since = None;
        if !attempt.is_known_network {
            count_attempt(&mut tries, attempt.crowd_key(), now);
        }
        if let Some(network) = attempt.network {
            count_attempt(&mut tries, ThrottleKey::Network(network), now);
        }
    }

    /// Returns how long a sign-up has to wait, or else counts it and returns `None`.
    pub(crate) fn admit_sign_up(&self, address: IpAddr, now: DateTime<Utc>) -> Option<TimeDelta> {
        self.admit(ThrottleKey::Newcomers(network(address)), &NEWCOMERS, now)
    }

    /// Like [`Self::admit_sign_up`], but for a new guest.
    pub(crate) fn admit_guest(&self, address: IpAddr, now: DateTime<Utc>) -> Option<TimeDelta> {
        self.admit(ThrottleKey::Guests(network(address)), &GUESTS, now)
    }

    fn admit(
        &self,
        subject: ThrottleKey,
        limit: &ThrottleLimit,
        now: DateTime<Utc>,
    ) -> Option<TimeDelta> {
        let mut tries = self.tries.lock();
        let wait = tries
            .get(&subject)
            .and_then(|tries| tries.wait_left(limit, now));
        if wait.is_none() {
            count_attempt(&mut tries, subject, now);
        }
        wait
    }

    /// Records a successful sign-in. The network keeps its count; otherwise anybody with an account could guess
    /// other people's passwords indefinitely.
    pub(crate) fn record_success(&self, attempt: &SignInAttempt) {
        self.tries.lock().remove(&attempt.guesser_key());
    }
}

fn entry(
    tries: &mut HashMap<ThrottleKey, Tries>,
    subject: ThrottleKey,
    now: DateTime<Utc>,
) -> &mut Tries {
    if tries.len() >= SUBJECTS_MAX && !tries.contains_key(&subject) {
        forget_some(tries, now);
    }
    tries.entry(subject).or_insert(Tries {
        count: 0,
        last_at: now,
        waits_since: None,
    })
}

fn count_attempt(
    tries: &mut HashMap<ThrottleKey, Tries>,
    subject: ThrottleKey,
    now: DateTime<Utc>,
) -> &mut Tries {
    let tried = entry(tries, subject, now);
    if tried.last_at + FORGOTTEN_AFTER <= now {
        tried.count = 0;
    }
    tried.count = tried.count.saturating_add(1);
    tried.last_at = now;
    tried
}

/// The addresses that one caller controls: a single IPv4 address, or an IPv6 /64.
pub fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(v6) => IpAddr::V6((v6.to_bits() >> 64 << 64).into()),
        v4 @ IpAddr::V4(_) => v4,
    }
}

/// Evicts expired entries and, if that isn't enough, the older half of the rest.
fn forget_some(tries: &mut HashMap<ThrottleKey, Tries>, now: DateTime<Utc>) {
    tries.retain(|_, tried| tried.last_at + FORGOTTEN_AFTER > now);
    if tries.len() * 2 > SUBJECTS_MAX {
        let mut times: Vec<_> = tries.values().map(|tried| tried.last_at).collect();
        let middle = times.len() / 2;
        let (_, median, _) = times.select_nth_unstable(middle);
        let median = *median;
        tries.retain(|_, tried| tried.last_at > median);
    }
}

#[cfg(test)]
mod tests;
