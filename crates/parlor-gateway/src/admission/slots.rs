//! Gives each caller a few slots for requests in progress, and a bounded queue for the rest.

use parking_lot::Mutex;
use std::cell::Cell;
use std::collections::HashMap;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use uuid::Uuid;

/// How many requests of one caller may be in progress, and how many may wait.
#[derive(Clone, Copy)]
pub(super) struct SlotLimits {
    pub(super) in_progress_max: usize,
    pub(super) waiting_max: usize,
}

impl SlotLimits {
    /// More may wait than a page asks for at once, even over HTTP/2.
    pub(super) const OF_ACCOUNT: Self = Self {
        in_progress_max: 4,
        waiting_max: 256,
    };
    /// Enough for a class that opens the page at the same moment.
    pub(super) const OF_NETWORK: Self = Self {
        in_progress_max: 8,
        waiting_max: 4_096,
    };
}

tokio::task_local! {
    /// The slot of the request that this task is handling.
    static CURRENT_SLOT: Cell<Option<RequestSlot>>;
}

/// Frees the slot of the current request, which is about to wait for a model or for its client.
pub(crate) fn release_slot() {
    // A request of an operator has no slot.
    let _ = CURRENT_SLOT.try_with(Cell::take);
}

pub(super) struct RequestSlots {
    pub(super) limits: SlotLimits,
    by_caller: Mutex<HashMap<Uuid, CallerQueue>>,
}

struct CallerQueue {
    slots: Arc<Semaphore>,
    /// How many requests are in progress or waiting.
    requests: usize,
}

/// A request's entry in its caller's queue. It holds one of the caller's slots once it has a `permit`.
pub(super) struct RequestSlot {
    queues: Arc<RequestSlots>,
    caller: Uuid,
    permit: Option<OwnedSemaphorePermit>,
}

impl RequestSlots {
    pub(super) fn new(limits: SlotLimits) -> Arc<Self> {
        Arc::new(Self {
            limits,
            by_caller: Mutex::default(),
        })
    }

    /// Waits until the caller has a free slot. Returns `None` if too many are waiting.
    pub(super) async fn acquire(self: &Arc<Self>, caller: Uuid) -> Option<RequestSlot> {
        let (mut slot, semaphore) = self.join_queue(caller)?;
        slot.permit = semaphore.acquire_owned().await.ok();
        Some(slot)
    }

    /// Counts a request in its caller's queue. Returns its slot, which has no permit yet, and the semaphore from which
    /// to get one. `None` if the queue is full.
    fn join_queue(self: &Arc<Self>, caller: Uuid) -> Option<(RequestSlot, Arc<Semaphore>)> {
        let mut queues = self.by_caller.lock();
        let queue = queues.entry(caller).or_insert_with(|| CallerQueue {
            slots: Arc::new(Semaphore::new(self.limits.in_progress_max)),
            requests: 0,
        });
        if queue.requests == self.limits.in_progress_max + self.limits.waiting_max {
            return None;
        }

        queue.requests += 1;
        let slot = RequestSlot {
            queues: self.clone(),
            caller,
            permit: None,
        };
        Some((slot, queue.slots.clone()))
    }
}

impl RequestSlot {
    /// Handles a request in this slot.
    pub(super) async fn run<T>(self, handling: impl Future<Output = T>) -> T {
        CURRENT_SLOT.scope(Cell::new(Some(self)), handling).await
    }
}

impl Drop for RequestSlot {
    fn drop(&mut self) {
        let mut queues = self.queues.by_caller.lock();
        if let Some(queue) = queues.get_mut(&self.caller) {
            queue.requests -= 1;
            if queue.requests == 0 {
                queues.remove(&self.caller);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::future::join_all;
    use std::time::Duration;
    use tokio::time::{Instant, sleep, timeout};

    const ANN: Uuid = Uuid::from_u128(1);
    const BEN: Uuid = Uuid::from_u128(2);

    /// Sends a request for each caller at once. Each does `first`, and then takes a second. Returns the second in which
    /// each began, or `None` if it was refused.
    async fn start_times(callers: &[Uuid], first: fn()) -> Vec<Option<u64>> {
        let slots = RequestSlots::new(SlotLimits::OF_ACCOUNT);
        let sent = Instant::now();
        let began = join_all(callers.iter().map(async |&caller| {
            let handling = async {
                let began = sent.elapsed().as_secs();
                first();
                sleep(Duration::from_secs(1)).await;
                began
            };
            Some(slots.acquire(caller).await?.run(handling).await)
        }))
        .await;

        assert!(slots.by_caller.lock().is_empty());
        began
    }

    #[tokio::test(start_paused = true)]
    async fn further_requests_of_a_caller_wait_and_those_of_others_do_not() {
        let began = start_times(&[ANN, ANN, ANN, ANN, ANN, BEN], || ()).await;
        assert_eq!(began, [0, 0, 0, 0, 1, 0].map(Some));
    }

    #[tokio::test(start_paused = true)]
    async fn requests_beyond_the_queue_are_refused() {
        let began = start_times(&[ANN; 300], || ()).await;
        assert_eq!(began.iter().flatten().count(), 4 + 256);
    }

    #[tokio::test(start_paused = true)]
    async fn a_request_that_has_released_its_slot_does_not_count() {
        let began = start_times(&[ANN; 20], release_slot).await;
        assert_eq!(began, [Some(0); 20]);
    }

    #[tokio::test(start_paused = true)]
    async fn requests_that_are_given_up_leave_nothing_behind() {
        let slots = RequestSlots::new(SlotLimits::OF_ACCOUNT);
        let hanging = join_all((0..10).map(|_| slots.acquire(ANN)));
        assert!(timeout(Duration::from_secs(1), hanging).await.is_err());
        assert!(slots.by_caller.lock().is_empty());
    }
}
