//! The slow path: lines that take long to generate (a language model's) are spoken on their own tasks, so that
//! nothing fast waits for them. Spoken lines are written in natural batches: while one is written, the next
//! accumulates.
//!
//! Deliveries stay unsettled until their line is written, so the number of tasks is bounded by what the bus hands
//! out. This module limits how many of them speak at once.

use crate::step::{DeferredStep, PreparedStep, StepRunner};
use parlor_ports::bus::Delivery;
use parlor_telemetry::metric;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Semaphore, mpsc};
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;

/// How long lines being spoken get to finish once the role is asked to stop. After that they are abandoned and
/// redelivered: waiting for a slow model would outlast the timeout of whatever is stopping the process.
const GRACE: Duration = Duration::from_secs(3);

/// Starts slow lines. Cheap to clone.
#[derive(Clone)]
pub(crate) struct SlowPath<Queue = mpsc::Sender<(Delivery, PreparedStep)>> {
    runner: Arc<StepRunner>,
    permits: Arc<Semaphore>,
    spoken: Queue,
    tasks: TaskTracker,
    give_up: CancellationToken,
}

/// A weak handle to the slow path. The writer holds this one, because a strong handle would keep its own queue open.
pub(crate) type WeakSlowPath = SlowPath<mpsc::WeakSender<(Delivery, PreparedStep)>>;

impl<Queue> SlowPath<Queue> {
    fn with_queue<Other>(&self, spoken: Other) -> SlowPath<Other> {
        SlowPath {
            runner: self.runner.clone(),
            permits: self.permits.clone(),
            spoken,
            tasks: self.tasks.clone(),
            give_up: self.give_up.clone(),
        }
    }
}

impl SlowPath {
    /// Returns a path that speaks at most `speaking_max` lines at once, and the queue of spoken steps to write,
    /// which holds at most `batch_max` and ends after the last line.
    pub(crate) fn new(
        runner: Arc<StepRunner>,
        speaking_max: usize,
        batch_max: usize,
    ) -> (Self, mpsc::Receiver<(Delivery, PreparedStep)>) {
        let (spoken, to_write) = mpsc::channel(batch_max.max(1));
        let path = Self {
            runner,
            permits: Arc::new(Semaphore::new(speaking_max.max(1))),
            spoken,
            tasks: TaskTracker::new(),
            give_up: CancellationToken::new(),
        };
        (path, to_write)
    }

    /// A handle that does not keep the queue of spoken steps open.
    pub(crate) fn downgrade(&self) -> WeakSlowPath {
        self.with_queue(self.spoken.downgrade())
    }

    /// Speaks a line on its own task, then has it written and its delivery settled.
    pub(crate) fn start(&self, delivery: Delivery, deferred: Box<DeferredStep>) {
        let runner = self.runner.clone();
        let spoken = self.spoken.clone();
        let permits = self.permits.clone();
        let give_up = self.give_up.clone();

        self.tasks.spawn(async move {
            let speak = async {
                let _permit = permits.acquire_owned().await.expect("never closed");
                let gauge = metrics::gauge!(metric::SPEAKING);
                gauge.increment(1.0);
                let _in_flight = SlowStepGuard(gauge);
                runner.speak(*deferred).await
            };
            let prepared = tokio::select! {
                () = give_up.cancelled() => return,
                prepared = speak => prepared,
            };
            // This fails only if the writer has ended, which it normally does after the last sender is gone.
            let _ = spoken.send((delivery, prepared)).await;
        });
    }

    /// A guard that abandons the lines being spoken when it is dropped.
    pub(crate) fn abandon_on_drop(&self) -> DropGuard {
        self.give_up.clone().drop_guard()
    }

    /// Gives the lines being spoken a moment to finish; the rest are abandoned and redelivered.
    pub(crate) async fn end(self) {
        self.tasks.close();
        let finished = tokio::time::timeout(GRACE, self.tasks.wait()).await;
        if finished.is_err() {
            let lines = self.tasks.len();
            tracing::info!(lines, "abandoned slow lines; they will be redelivered");
            self.give_up.cancel();
            self.tasks.wait().await;
        }
    }
}

impl WeakSlowPath {
    /// The path, or `None` once it is shutting down.
    pub(crate) fn upgrade(&self) -> Option<SlowPath> {
        if self.tasks.is_closed() {
            return None;
        }
        Some(self.with_queue(self.spoken.upgrade()?))
    }
}

/// Decrements the gauge on drop, even if its task is cancelled.
struct SlowStepGuard(metrics::Gauge);

impl Drop for SlowStepGuard {
    fn drop(&mut self) {
        self.0.decrement(1.0);
    }
}
