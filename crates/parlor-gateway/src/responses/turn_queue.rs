//! A queue for turns that serves its oldest and its newest waiter alternately. So nobody waits forever, and whoever comes after
//! a rush of requests doesn't wait for all of them.

use parking_lot::Mutex;
use std::collections::VecDeque;
use tokio::sync::oneshot;

pub(super) struct TurnQueue(Mutex<TurnWaiters>);

struct TurnWaiters {
    free_turns: usize,
    /// Oldest first. Some may have given up.
    waiting: VecDeque<oneshot::Sender<ResponseTurn>>,
    is_newest_next: bool,
}

/// Dropping it passes the turn on.
pub(crate) struct ResponseTurn(Option<&'static TurnQueue>);

impl TurnQueue {
    pub(super) const fn new(turns: usize) -> Self {
        Self(Mutex::new(TurnWaiters {
            free_turns: turns,
            waiting: VecDeque::new(),
            is_newest_next: false,
        }))
    }

    pub(super) async fn take(&'static self) -> ResponseTurn {
        let (sender, turn) = oneshot::channel();
        {
            let mut waiters = self.0.lock();
            if waiters.free_turns > 0 {
                waiters.free_turns -= 1;
                return ResponseTurn(Some(self));
            }
            waiters.waiting.push_back(sender);
        }
        turn.await.expect("every waiter gets a turn")
    }

    /// The next waiter. If there is none, the turn becomes free.
    fn next_waiter(&self) -> Option<oneshot::Sender<ResponseTurn>> {
        let mut waiters = self.0.lock();
        let next = if waiters.is_newest_next {
            waiters.waiting.pop_back()
        } else {
            waiters.waiting.pop_front()
        };
        waiters.is_newest_next = !waiters.is_newest_next;
        waiters.free_turns += usize::from(next.is_none());
        next
    }
}

impl Drop for ResponseTurn {
    fn drop(&mut self) {
        let Some(queue) = self.0 else { return };
        while let Some(waiter) = queue.next_waiter() {
            match waiter.send(Self(Some(queue))) {
                Ok(()) => return,
                // The waiter has given up, and this loop passes the turn on.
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
        static QUEUE: TurnQueue = TurnQueue::new(1);
        let served = Mutex::new(Vec::new());
        let first = QUEUE.take().await;
        let waiters = join_all((1..=5).map(async |number| {
            let _turn = QUEUE.take().await;
            served.lock().push(number);
        }));

        futures::join!(waiters, async { drop(first) });
        assert_eq!(*served.lock(), [1, 5, 2, 4, 3]);
    }

    #[tokio::test]
    async fn a_waiter_that_gives_up_loses_no_turn() {
        static QUEUE: TurnQueue = TurnQueue::new(1);
        let first = QUEUE.take().await;
        let mut too_late = Box::pin(QUEUE.take());
        assert!(QUEUE.take().now_or_never().is_none());
        assert!((&mut too_late).now_or_never().is_none());
        drop(first);
        drop(too_late);

        let only = QUEUE.take().now_or_never();
        assert!(only.is_some() && QUEUE.take().now_or_never().is_none());
    }
}
