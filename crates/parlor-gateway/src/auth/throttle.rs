//! Slows guessing down, and not the person whose password is guessed. Whoever fails too often has to wait, twice
//! as long with each further failure:
//!
//! - with one username from one network;
//! - from one network, whatever the usernames;
//! - with one username, wherever they are, when very many have failed with it. That wait is short and ends for
//!   each network by itself, so that nobody is kept out by the failures of others.
//!
//! From a network from which this person has signed in before only the first counts. It makes no difference
//! whether the account exists. Likewise those wait who sign up from a network from which very many have.
//!
//! Kept in memory: each process that signs people in counts alone, and forgets when it ends.

use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_model::account::Username;
use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;

/// After so long without another try all is forgotten.
const FORGOTTEN_AFTER: TimeDelta = TimeDelta::hours(1);
/// Usernames and networks that are remembered, at most.
const SUBJECTS_MAX: usize = 100_000;

/// How many tries cost no wait, and the longest wait that the others cost.
struct ThrottleLimit {
    free: u32,
    wait_max: TimeDelta,
}

/// One username from one network.
const GUESSER: ThrottleLimit = ThrottleLimit {
    free: 5,
    wait_max: TimeDelta::minutes(5),
};
/// The same where its person has signed in: it may be them who wait, behind the router of their guesser.
const HOUSEMATE: ThrottleLimit = ThrottleLimit {
    free: 5,
    wait_max: TimeDelta::seconds(30),
};
/// All usernames from one network: many people may share one.
const NETWORK: ThrottleLimit = ThrottleLimit {
    free: 30,
    wait_max: TimeDelta::seconds(30),
};
/// One username from all networks that its person has not signed in from.
const CROWD: ThrottleLimit = ThrottleLimit {
    free: 50,
    wait_max: TimeDelta::seconds(30),
};
/// Guests from one network: in the time that they are kept, it fills no more than half of their places.
const GUESTS: ThrottleLimit = ThrottleLimit {
    free: 200,
    wait_max: TimeDelta::minutes(3),
};
/// People who sign up from one network: a school may have one.
const NEWCOMERS: ThrottleLimit = ThrottleLimit {
    free: 500,
    wait_max: TimeDelta::seconds(10),
};

impl ThrottleLimit {
    fn wait_after(&self, count: u32) -> TimeDelta {
        match count.checked_sub(self.free) {
            None => TimeDelta::zero(),
            Some(more) => TimeDelta::seconds(1_i64 << more.min(20)).min(self.wait_max),
        }
    }
}

/// Who tries to sign in.
#[derive(Debug, Clone)]
pub(crate) struct SignInAttempt {
    /// Folded; all that no account can have are one, the empty one.
    username: String,
    network: Option<IpAddr>,
    /// The person with this username has signed in from there.
    is_known: bool,
}

impl SignInAttempt {
    /// Somebody with this username from this address.
    pub(crate) fn new(username: &str, address: Option<IpAddr>, is_known: bool) -> Self {
        let username = Username::new(username);
        Self {
            username: username.map_or_else(|_| String::new(), |username| username.folded()),
            network: address.map(network),
            is_known,
        }
    }

    fn guesser(&self) -> ThrottleKey {
        ThrottleKey::Guesser(self.username.clone(), self.network)
    }

    fn crowd(&self) -> ThrottleKey {
        ThrottleKey::Crowd(self.username.clone())
    }
}

/// What is counted.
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
    /// Since when somebody waits because of others.
    waits_since: Option<DateTime<Utc>>,
}

impl Tries {
    fn left(&self, bound: &ThrottleLimit, now: DateTime<Utc>) -> Option<TimeDelta> {
        due(self.last_at + bound.wait_after(self.count), now)
    }
}

/// How long it is until then.
fn due(then: DateTime<Utc>, now: DateTime<Utc>) -> Option<TimeDelta> {
    (then > now).then(|| then - now)
}

/// Remembers who tried what. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub(crate) struct Throttle {
    tries: Arc<Mutex<HashMap<ThrottleKey, Tries>>>,
}

impl Throttle {
    /// How long somebody who wants to sign in has to wait; `None`: not at all.
    pub(crate) fn wait(&self, guest: &SignInAttempt, now: DateTime<Utc>) -> Option<TimeDelta> {
        let mut tries = self.tries.lock();
        let left = |subject: &ThrottleKey, bound| tries.get(subject)?.left(bound, now);
        if guest.is_known {
            return left(&guest.guesser(), &HOUSEMATE);
        }
        let own = left(&guest.guesser(), &GUESSER);
        let network = guest.network.map(ThrottleKey::Network);
        let shared = network.and_then(|network| left(&network, &NETWORK));
        let wait = own.max(shared);
        if wait.is_some() {
            return wait;
        }
        let crowd = tries.get(&guest.crowd())?;
        let wait = CROWD.wait_after(crowd.count);
        if wait.is_zero() || crowd.last_at + FORGOTTEN_AFTER <= now {
            return None;
        }
        let waits_since = &mut entry(&mut tries, guest.guesser(), now).waits_since;
        due(*waits_since.get_or_insert(now) + wait, now)
    }

    /// Somebody failed.
    pub(crate) fn failed(&self, guest: &SignInAttempt, now: DateTime<Utc>) {
        let mut tries = self.tries.lock();
        count(&mut tries, guest.guesser(), now).waits_since = None;
        if !guest.is_known {
            count(&mut tries, guest.crowd(), now);
        }
        if let Some(network) = guest.network {
            count(&mut tries, ThrottleKey::Network(network), now);
        }
    }

    /// Somebody wants to sign up. Gives how long they have to wait; `None`: not at all, and they are counted.
    pub(crate) fn newcomer(&self, address: IpAddr, now: DateTime<Utc>) -> Option<TimeDelta> {
        self.arrival(ThrottleKey::Newcomers(network(address)), &NEWCOMERS, now)
    }

    /// The same for somebody who wants to be a guest.
    pub(crate) fn guest(&self, address: IpAddr, now: DateTime<Utc>) -> Option<TimeDelta> {
        self.arrival(ThrottleKey::Guests(network(address)), &GUESTS, now)
    }

    fn arrival(
        &self,
        subject: ThrottleKey,
        limit: &ThrottleLimit,
        now: DateTime<Utc>,
    ) -> Option<TimeDelta> {
        let mut tries = self.tries.lock();
        let wait = tries.get(&subject).and_then(|tries| tries.left(limit, now));
        if wait.is_none() {
            count(&mut tries, subject, now);
        }
        wait
    }

    /// Somebody signed in. Their network keeps its count: else whoever has an account could guess at
    /// others' without end.
    pub(crate) fn succeeded(&self, guest: &SignInAttempt) {
        self.tries.lock().remove(&guest.guesser());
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

fn count(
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

/// What one caller has as a whole: an address, and of IPv6 the first half of it.
pub(crate) fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(v6) => IpAddr::V6((v6.to_bits() >> 64 << 64).into()),
        v4 @ IpAddr::V4(_) => v4,
    }
}

/// Forgets what is old, and where that is too little, the older half.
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
