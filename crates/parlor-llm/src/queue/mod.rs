//! The queue of one provider, which decides which call is sent next and how many run at once.
//!
//! A request that has been sent can't be overtaken. So background calls are held here until the server has capacity for
//! them, and a person's call does not have to queue at the server.
//!
//! The provider's models share its slots, but each has its own rate limit, which holds back only its own calls.

mod capacity;
mod rate;

use super::model::CallRank;
use capacity::ServerCapacity;
use parking_lot::Mutex;
use rate::RateLimitPause;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until, timeout_at};

/// How long a server's only slot is kept free after a person's call. Another call often follows, such as a retry or the
/// next character in a room.
const KEPT_FREE_MAX: Duration = Duration::from_secs(2);
/// A call fails, and its fallback speaks, if a rate limit would delay it for longer than this.
const PAUSE_WAITED_MAX: Duration = Duration::from_secs(150);

pub(super) struct CallQueue(Mutex<QueueState>);

struct QueueState {
    slots: usize,
    /// `None` if the server is trusted to have all the slots.
    capacity: Option<ServerCapacity>,
    kept_free_until: Instant,
    /// When the latest call for a person ended.
    answered_at: Option<Instant>,
    last_number: u64,
    models: HashMap<String, ModelQueue>,
    /// In the order in which they were sent.
    sent: BTreeMap<u64, CallUnderWay>,
}

/// The order in which calls are sent: by rank, and then by arrival.
type QueueKey = (CallRank, u64);

/// The waiting calls and the rate limit of one model.
struct ModelQueue {
    rate: RateLimitPause,
    /// The waiting calls. Only the first is ever woken, and it wakes the next when it leaves.
    waiting: BTreeMap<QueueKey, Arc<Notify>>,
    under_way: usize,
}

impl ModelQueue {
    /// The first waiting call, unless the rate limit holds it back.
    fn next_call(&self, now: Instant) -> Option<QueueKey> {
        self.waiting.keys().next().copied().filter(|(rank, _)| {
            *rank == CallRank::Person || self.rate.earliest_send_time(*rank) <= now
        })
    }
}

struct CallUnderWay {
    /// The reply has begun to arrive.
    has_begun: bool,
    /// When the call was sent, or when an earlier call last finished ahead of it.
    due_since: Instant,
}

/// When a waiting call may be sent.
enum QueueAdmission {
    Now,
    At(Instant),
    /// It has to wait until it is woken, when another call moves on.
    AfterAnother,
}

impl CallQueue {
    /// With `measures_slots`, background calls get only as many slots as the server has been seen to have.
    pub(super) fn new(slots: usize, measures_slots: bool) -> Self {
        let now = Instant::now();
        Self(Mutex::new(QueueState {
            slots: slots.max(1),
            capacity: measures_slots.then(|| ServerCapacity::new(now)),
            kept_free_until: now,
            answered_at: None,
            last_number: 0,
            models: HashMap::new(),
            sent: BTreeMap::new(),
        }))
    }

    /// Waits for a slot. If a rate limit lasts too long to wait for, fails with its remaining time.
    pub(super) async fn enter<'a>(
        &'a self,
        model: &'a str,
        rank: CallRank,
    ) -> Result<CallSlot<'a>, Duration> {
        let entry = QueueEntry::take(self, model, rank);
        loop {
            let now = Instant::now();
            let paused_until = {
                let mut state = self.0.lock();
                match state.admission_of(model, entry.key, now) {
                    QueueAdmission::Now => {
                        return Ok(CallSlot {
                            queue: self,
                            model,
                            number: state.note_sent(model, rank, now),
                            rank,
                            sent_at: now,
                        });
                    }
                    QueueAdmission::At(time) => Some(time),
                    QueueAdmission::AfterAnother => None,
                }
            };
            match paused_until {
                Some(time) if time - now > PAUSE_WAITED_MAX => return Err(time - now),
                Some(time) => {
                    // The call asks again when it is woken, or else when the pause is over.
                    let _ = timeout_at(time, entry.wake.notified()).await;
                }
                None => entry.wake.notified().await,
            }
        }
    }

    pub(super) fn has_one_slot(&self) -> bool {
        self.0.lock().has_one_slot()
    }

    /// How long ago the latest call for a person ended.
    pub(super) fn idle_for(&self) -> Option<Duration> {
        self.0.lock().answered_at.map(|at| at.elapsed())
    }

    /// Returns false if a rate limit leaves no capacity for an optional call.
    pub(super) fn admit_optional(&self, model: &str) -> bool {
        let mut state = self.0.lock();
        let queue = state.model(model);
        queue.rate.admit_optional(queue.under_way, Instant::now())
    }

    /// True if optional calls, or a world's background calls, may have used up a rate limit.
    pub(super) fn has_served_others(&self, model: &str) -> bool {
        let mut state = self.0.lock();
        state.model(model).rate.has_served_others(Instant::now())
    }
}

impl QueueState {
    fn next_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    fn model(&mut self, name: &str) -> &mut ModelQueue {
        self.models
            .entry(name.to_owned())
            .or_insert_with(|| ModelQueue {
                rate: RateLimitPause::new(Instant::now()),
                waiting: BTreeMap::new(),
                under_way: 0,
            })
    }

    /// Decides whether the waiting call `key` to `model` may be sent now, at a later time, or only after another call.
    fn admission_of(&mut self, model: &str, key: QueueKey, now: Instant) -> QueueAdmission {
        let (rank, _) = key;
        let under_way = self.sent.len();
        let next_of_all_models = self
            .models
            .values()
            .filter_map(|queue| queue.next_call(now))
            .min();
        let queue = self.model(model);
        let is_first = queue.waiting.keys().next() == Some(&key);
        let paused_until = queue.rate.earliest_send_time(rank);

        // A call needs a free slot, and must be the next in line, both for its model and among all models.
        if !is_first
            || next_of_all_models.is_some_and(|next_key| next_key < key)
            || under_way >= self.slots
        {
            return QueueAdmission::AfterAnother;
        }
        // A person's call waits for nothing else. Any other also waits for pauses, and for the server's capacity.
        if rank == CallRank::Person {
            return QueueAdmission::Now;
        }

        let earliest = paused_until.max(self.kept_free_until);
        if earliest > now {
            return QueueAdmission::At(earliest);
        }

        let capacity = self.capacity.as_mut();
        if capacity.is_none_or(|capacity| capacity.admit(under_way, now)) {
            QueueAdmission::Now
        } else {
            QueueAdmission::AfterAnother
        }
    }

    /// Records a call as sent, and returns its number.
    fn note_sent(&mut self, model: &str, rank: CallRank, now: Instant) -> u64 {
        let number = self.next_number();
        let call = CallUnderWay {
            has_begun: false,
            due_since: now,
        };
        self.sent.insert(number, call);

        let queue = self.model(model);
        queue.under_way += 1;
        queue.rate.sent(rank, now);
        number
    }

    fn has_one_slot(&self) -> bool {
        self.slots == 1 || self.capacity.as_ref().is_some_and(ServerCapacity::is_one)
    }

    /// Wakes the first waiting call of each model.
    fn wake_first(&self) {
        let models = self.models.values();
        for wake in models.filter_map(|model| model.waiting.values().next()) {
            wake.notify_one();
        }
    }
}

/// A waiting call's entry in the queue, which is removed when it is dropped.
struct QueueEntry<'a> {
    queue: &'a CallQueue,
    model: &'a str,
    key: QueueKey,
    wake: Arc<Notify>,
}

impl<'a> QueueEntry<'a> {
    fn take(queue: &'a CallQueue, model: &'a str, rank: CallRank) -> Self {
        let mut state = queue.0.lock();
        let key = (rank, state.next_number());
        let wake = Arc::new(Notify::new());
        state.model(model).waiting.insert(key, wake.clone());
        Self {
            queue,
            model,
            key,
            wake,
        }
    }
}

impl Drop for QueueEntry<'_> {
    fn drop(&mut self) {
        let mut state = self.queue.0.lock();
        state.model(self.model).waiting.remove(&self.key);
        state.wake_first();
    }
}

/// The right to have one request under way, until it is dropped.
pub(super) struct CallSlot<'a> {
    queue: &'a CallQueue,
    model: &'a str,
    number: u64,
    rank: CallRank,
    sent_at: Instant,
}

impl CallSlot<'_> {
    /// Notes that the reply has begun to arrive. Idempotent.
    pub(super) fn note_reply_begun(&self) {
        let state = &mut *self.queue.0.lock();
        match state.sent.get_mut(&self.number) {
            Some(call) if !call.has_begun => call.has_begun = true,
            _ => return,
        }
        if let Some(capacity) = &mut state.capacity {
            let writing = state.sent.values().filter(|call| call.has_begun).count();
            capacity.began(self.sent_at, writing, Instant::now());
        }
        state.wake_first();
    }

    /// Records that the provider has rate-limited the request. `first_pause` is the initial pause if the provider
    /// specifies none.
    pub(super) fn note_rate_limit(&self, retry_after: Option<Duration>, first_pause: Duration) {
        let mut state = self.queue.0.lock();
        let rate = &mut state.model(self.model).rate;
        rate.limited(retry_after, first_pause, Instant::now());
    }

    /// Returns the time from which the server could have worked on this request. Before that, it may have been busy
    /// with earlier ones.
    pub(super) fn due_since(&self) -> Instant {
        let state = self.queue.0.lock();
        let Some(call) = state.sent.get(&self.number) else {
            return self.sent_at;
        };
        let mut earlier = state.sent.range(..self.number);
        // The server is still writing an earlier reply, so this request's time hasn't begun yet.
        if !call.has_begun && earlier.any(|(_, other)| other.has_begun) {
            return Instant::now();
        }
        call.due_since
    }

    /// Completes when the server has had the time `limit` to work on this request.
    pub(super) async fn outlasts(&self, limit: Duration) {
        let mut end = self.sent_at + limit;
        // The start of the request's time may move while this sleeps, so it is checked again each time.
        loop {
            sleep_until(end).await;
            end = self.due_since() + limit;
            if end <= Instant::now() {
                return;
            }
        }
    }
}

impl Drop for CallSlot<'_> {
    fn drop(&mut self) {
        let now = Instant::now();
        let state = &mut *self.queue.0.lock();
        state.model(self.model).under_way -= 1;
        let call = state.sent.remove(&self.number);
        if call.is_some_and(|call| call.has_begun) {
            // Later requests may have been waiting at the server for this one, so their time begins now.
            let later = state.sent.range_mut(self.number..);
            for (_, call) in later.filter(|(_, call)| !call.has_begun) {
                call.due_since = now;
            }
            state.model(self.model).rate.answered(now);
            if let Some(capacity) = &mut state.capacity {
                capacity.ended(self.sent_at, now);
            }
        }

        if self.rank == CallRank::Person {
            state.answered_at = Some(now);
            if state.has_one_slot() {
                // The pause is no longer than the call itself took, so that it doesn't dominate on a fast server.
                state.kept_free_until = now + (now - self.sent_at).min(KEPT_FREE_MAX);
            }
        }
        state.wake_first();
    }
}

#[cfg(test)]
mod tests;
