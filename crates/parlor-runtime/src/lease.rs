//! The lease: how one process shows the others that it is alive, and when they may conclude that it is not.
//!
//! A holder stores the time at which its lease expires, and renews it regularly (`HeldLease`). A lease also expires
//! while the store is unavailable, or while the process that checks it is frozen. An expiry time is therefore never
//! compared with the current time, but with `StoreContact::expired_before`. That time stands still while this process
//! can't reach the store, and afterwards for as long as the others need to renew their leases.
//!
//! A holder can still be presumed dead if it was the only one frozen or cut off. Its next renewal reports this
//! (`LeaseRenewal::has_lapsed`), and the holder then repairs what happened in the meantime.

use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::Clock;
use parlor_ports::PortResult;
use parlor_ports::presence::{BEAT_EVERY, LATE_AFTER};
use std::collections::VecDeque;
use std::num::NonZeroU32;
use std::time::Duration;
use tokio::time::{Instant, sleep_until};

/// How long a process may need to notice that the store is back, and to connect to it again.
const RECONNECTING: Duration = Duration::from_secs(15);
/// A process contacts the store once a second, so a gap of up to this length is not an outage.
const USUAL_SILENCE_MAX: Duration = Duration::from_millis(2_500);
/// Maximum number of outages remembered; beyond that, the two oldest are merged.
const OUTAGES_MAX: usize = 32;
/// A renewal that failed is tried again this soon.
const RENEW_AGAIN_AFTER: Duration = Duration::from_secs(1);

/// How long a kind of lease lasts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LeaseTerm {
    pub length: Duration,
    pub renew_every: Duration,
    /// True if something is destroyed when the lease expires. A process that has just started waits before it treats
    /// such a lease as expired, because the store may have been unavailable until a moment ago.
    is_destructive: bool,
}

impl LeaseTerm {
    /// The usual lease for rooms.
    pub const ROOM_HOST: Self = Self::of_room_host(Self::ROOM_HOST_SECONDS);
    pub const ROOM_HOST_SECONDS: NonZeroU32 = NonZeroU32::new(25).expect("it is not zero");
    /// The usual lease for chats.
    pub const SESSION: Self = Self::of_session(Self::SESSION_SECONDS);
    pub const SESSION_SECONDS: NonZeroU32 = NonZeroU32::new(45).expect("it is not zero");
    /// Held by a process that serves a place, and renewed by its heartbeat.
    pub const PLACE: Self =
        Self::of_seconds(LATE_AFTER.num_seconds().unsigned_abs()).renewed_every(BEAT_EVERY);
    /// Held by the process that begins a world's scheduled runs.
    pub const RUN_LEADER: Self = Self::of_seconds(15).renewed_every(Duration::from_secs(1));
    /// Held by the process that embeds a world's old lines.
    pub const EMBEDDING: Self = Self::of_seconds(15);
    /// Held by a worker for a part of a run that language models write.
    pub const RUN_PART_WITH_MODELS: Self = Self::of_seconds(1_800);

    /// Held by a process for all its connections to rooms. It is renewed five times in its length.
    pub const fn of_room_host(seconds: NonZeroU32) -> Self {
        let seconds = seconds.get() as u64;
        Self::of_seconds(seconds).renewed_every(Duration::from_millis(seconds * 200))
    }

    /// Held for a chat session while somebody is connected to it.
    pub const fn of_session(seconds: NonZeroU32) -> Self {
        let seconds = seconds.get() as u64;
        Self::of_seconds(seconds)
            .renewed_every(Duration::from_millis(seconds * 1_000 / 3))
            .destructive()
    }

    /// Held by a worker for the part of a run that it has claimed.
    pub const fn of_run_part(seconds: u32) -> Self {
        Self::of_seconds(seconds as u64)
    }

    /// Held by a host of bots. Their world sets the length.
    pub const fn of_bots(seconds: u32) -> Self {
        Self::of_seconds(seconds as u64).destructive()
    }

    /// A term that is renewed four times in its length.
    const fn of_seconds(seconds: u64) -> Self {
        Self {
            length: Duration::from_secs(seconds),
            renew_every: Duration::from_millis(seconds * 250),
            is_destructive: false,
        }
    }

    pub const fn renewed_every(self, renew_every: Duration) -> Self {
        Self {
            renew_every,
            ..self
        }
    }

    const fn destructive(self) -> Self {
        Self {
            is_destructive: true,
            ..self
        }
    }

    /// The end of a lease that is taken or renewed `now`.
    pub fn until(self, now: DateTime<Utc>) -> DateTime<Utc> {
        now + self.length
    }
}

/// A time in which this process did not reach the store.
#[derive(Debug, Clone, Copy)]
struct StoreOutage {
    from: DateTime<Utc>,
    to: DateTime<Utc>,
}

impl StoreOutage {
    fn is_longer_than(self, time: Duration) -> bool {
        self.to > self.from + time
    }
}

/// When a process was in touch with the store. Until it has reached the store once, it knows of no outage.
#[derive(Debug, Default)]
pub struct StoreContact(Mutex<ContactHistory>);

#[derive(Debug, Default)]
struct ContactHistory {
    /// When the process joined others that share its store.
    joined_at: Option<DateTime<Utc>>,
    reached_at: Option<DateTime<Utc>>,
    /// Oldest first.
    outages: VecDeque<StoreOutage>,
}

impl StoreContact {
    /// Records that the process has started on a store that others use too, and knows nothing of the time before.
    pub fn joined(&self, now: DateTime<Utc>) {
        self.0.lock().joined_at = Some(now);
        self.reached(now);
    }

    /// Records that the store has just answered.
    pub fn reached(&self, now: DateTime<Utc>) {
        let mut history = self.0.lock();
        let from = history.reached_at.replace(now).unwrap_or(now);
        let outage = StoreOutage { from, to: now };
        if !outage.is_longer_than(USUAL_SILENCE_MAX) {
            return;
        }

        history.outages.push_back(outage);
        if history.outages.len() > OUTAGES_MAX
            && let Some(oldest) = history.outages.pop_front()
        {
            history.outages[0].from = oldest.from;
        }
    }

    /// Returns the cutoff for expiry: the holder of a lease that ended before this time is presumed dead. The cutoff
    /// is `now`, except during and soon after an outage, when it is the time at which the outage began.
    pub fn expired_before(&self, term: LeaseTerm, now: DateTime<Utc>) -> DateTime<Utc> {
        let history = self.0.lock();
        // A holder that renews on time has more than half of its lease left at any moment.
        let harmless_outage_max = USUAL_SILENCE_MAX.max(term.length / 2);
        let grace = RECONNECTING.max(term.length);

        // The time since the last contact counts as an outage too. From the newest outage to the oldest, each one whose
        // grace period covers the cutoff moves the cutoff back to its own start.
        let current = history.reached_at.map(|from| StoreOutage { from, to: now });
        let mut cutoff = now;
        for outage in current.iter().chain(history.outages.iter().rev()) {
            if outage.is_longer_than(harmless_outage_max) && cutoff < outage.to + grace {
                cutoff = cutoff.min(outage.from);
            }
        }

        let has_just_joined = history
            .joined_at
            .is_some_and(|joined_at| cutoff < joined_at + RECONNECTING);
        if term.is_destructive && has_just_joined {
            // No lease ended before the epoch, so nobody is presumed dead.
            return DateTime::UNIX_EPOCH;
        }
        cutoff
    }
}

/// The holder's side of a lease.
#[derive(Debug)]
pub struct HeldLease {
    term: LeaseTerm,
    /// When the latest renewal that succeeded began; `None` while nothing is held.
    renewed_at: Mutex<Option<DateTime<Utc>>>,
}

/// A renewal for the holder to write to the store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LeaseRenewal {
    pub until: DateTime<Utc>,
    /// True if the lease has expired since the last renewal, so that others may have presumed the holder dead.
    pub has_lapsed: bool,
}

impl HeldLease {
    pub fn new(term: LeaseTerm) -> Self {
        Self {
            term,
            renewed_at: Mutex::default(),
        }
    }

    /// True if it is time to renew the lease, or nothing is held.
    pub fn is_due(&self, now: DateTime<Utc>) -> bool {
        let renewed_at = *self.renewed_at.lock();
        renewed_at.is_none_or(|at| now >= at + self.term.renew_every)
    }

    /// True if the lease has expired, or nothing is held.
    pub fn has_lapsed(&self, now: DateTime<Utc>) -> bool {
        let renewed_at = *self.renewed_at.lock();
        renewed_at.is_none_or(|at| now > self.term.until(at))
    }

    /// Records the outcome of a renewal that began at `began`: whether the holder has anything under the lease.
    pub fn note_renewal(&self, began: DateTime<Utc>, is_held: bool) {
        *self.renewed_at.lock() = is_held.then_some(began);
    }

    /// Keeps renewing the lease until the future is dropped. `write` stores a renewal, and returns whether the holder
    /// has anything under the lease.
    pub async fn keep<F>(&self, clock: &dyn Clock, mut write: impl FnMut(LeaseRenewal) -> F)
    where
        F: Future<Output = PortResult<bool>>,
    {
        let mut was_previous_written = true;
        loop {
            let began = Instant::now();
            let now = clock.now();
            let renewal = LeaseRenewal {
                until: self.term.until(now),
                has_lapsed: self.has_lapsed(now),
            };
            let written = write(renewal).await;

            let mut pause = self.term.renew_every;
            match &written {
                Ok(is_held) => self.note_renewal(now, *is_held),
                Err(error) => {
                    // Only the first of several failures in a row is logged.
                    if was_previous_written {
                        tracing::warn!(%error, "a lease can't be renewed yet");
                    }
                    pause = pause.min(RENEW_AGAIN_AFTER);
                }
            }
            was_previous_written = written.is_ok();
            sleep_until(began + pause).await;
        }
    }
}

#[cfg(test)]
mod tests;
