//! A queue for permits that serves its oldest and its newest waiter alternately. So nobody waits forever, and whoever comes after
//! a rush of requests doesn't wait for all of them.

use parking_lot::Mutex;
use std::collections::VecDeque;
use std::sync::Arc;
use tokio::sync::oneshot;

pub(super) struct PermitQueue(Mutex<PermitWaiters>);

struct PermitWaiters {
    free_permits: usize,
    /// Oldest first. Some may have given up.
    waiting: VecDeque<oneshot::Sender<QueuePermit>>,
    is_newest_next: bool,
}

/// Dropping it passes the permit on, unless it holds `None`.
pub(crate) struct QueuePermit(Option<Arc<PermitQueue>>);

impl PermitQueue {
    pub(super) fn new(permits: usize) -> Arc<Self> {
        Arc::new(Self(Mutex::new(PermitWaiters {
            free_permits: permits,
            waiting: VecDeque::new(),
            is_newest_next: false,
        })))
    }

    pub(super) async fn take(self: &Arc<Self>) -> QueuePermit {
        let (sender, permit) = oneshot::channel();
        {
            let mut waiters = self.0.lock();
            if waiters.free_permits > 0 {
                waiters.free_permits -= 1;
                return QueuePermit(Some(self.clone()));
            }
            waiters.waiting.push_back(sender);
        }
        permit.await.expect("every waiter gets a permit")
    }

    /// The next waiter. If there is none, the permit becomes free.
    fn next_waiter(&self) -> Option<oneshot::Sender<QueuePermit>> {
        let mut waiters = self.0.lock();
        let next = if waiters.is_newest_next {
            waiters.waiting.pop_back()
        } else {
            waiters.waiting.pop_front()
        };
        waiters.is_newest_next = !waiters.is_newest_next;
        if next.is_none() {
            waiters.free_permits += 1;
        }
        next
    }
}

impl Drop for QueuePermit {
    fn drop(&mut self) {
        let Some(queue) = self.0.take() else { return };
        while let Some(waiter) = queue.next_waiter() {
            match waiter.send(Self(Some(queue.clone()))) {
                Ok(()) => return,
                // The waiter has given up. The returned permit is emptied, because this loop passes it on instead.
                Err(mut unused) => unused.0 = None,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;
    use futures::future::join_all;

    #[tokio::test]
    async fn the_oldest_and_the_newest_waiter_are_served_alternately() {
        let queue = PermitQueue::new(1);
        let served = Mutex::new(Vec::new());
        let first = queue.take().await;
        let waiters = join_all((1..=5).map(async |number| {
            let _permit = queue.take().await;
            served.lock().push(number);
        }));

        futures::join!(waiters, async { drop(first) });
        assert_eq!(*served.lock(), [1, 5, 2, 4, 3]);
    }

    #[tokio::test]
    async fn a_waiter_that_gives_up_loses_no_permit() {
        let queue = PermitQueue::new(1);
        let first = queue.take().await;
        let mut too_late = Box::pin(queue.take());
        assert!(queue.take().now_or_never().is_none());
        assert!((&mut too_late).now_or_never().is_none());
        drop(first);
        drop(too_late);

        let only = queue.take().now_or_never();
        assert!(only.is_some() && queue.take().now_or_never().is_none());
    }
}
