//! A future that is not cancelled by being dropped.

use futures::FutureExt;
use futures::future::BoxFuture;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::time::timeout;

/// After this time, the work is cancelled after all, so that a store that hangs keeps nothing for ever.
const FINISHING_TIME_MAX: Duration = Duration::from_secs(30);

/// Runs on its caller's task, and moves to a task of its own if it is dropped before it is done.
pub(super) struct FinishOnDrop<T: Send + 'static>(Option<BoxFuture<'static, T>>);

impl<T: Send + 'static> FinishOnDrop<T> {
    pub(super) fn new(work: impl Future<Output = T> + Send + 'static) -> Self {
        Self(Some(work.boxed()))
    }
}

impl<T: Send + 'static> Future for FinishOnDrop<T> {
    type Output = T;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<T> {
        // It is taken out while it is polled, so that work which has panicked is not continued.
        let mut work = self.0.take().expect("it is not polled after it is done");
        let polled = work.poll_unpin(context);
        if polled.is_pending() {
            self.0 = Some(work);
        }
        polled
    }
}

impl<T: Send + 'static> Drop for FinishOnDrop<T> {
    fn drop(&mut self) {
        if let Some(work) = self.0.take()
            && let Ok(runtime) = Handle::try_current()
        {
            runtime.spawn(async { timeout(FINISHING_TIME_MAX, work).await });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::sync::oneshot;
    use tokio::time::sleep;

    #[tokio::test(start_paused = true)]
    async fn dropped_work_is_finished_unless_it_hangs() {
        for (seconds, is_finished) in [(5, true), (500, false)] {
            let (sender, finished) = oneshot::channel();
            let work = FinishOnDrop::new(async move {
                sleep(Duration::from_secs(seconds)).await;
                sender.send(())
            });

            assert!(work.now_or_never().is_none());
            assert_eq!(finished.await.is_ok(), is_finished);
        }
    }
}
