//! The slow path: lines that take long to generate (a language model's) are spoken on their own tasks, so that
//! nothing fast waits for them. Spoken lines are written in natural batches: while one is written, the next
//! accumulates.
//!
//! Deliveries stay unsettled until their line is written, so the number of tasks is bounded by what the bus hands
//! out. This module limits how many of them speak at once.

use crate::step::{BatchItem, DeferredStep, PreparedStep};
use crate::worker::character::Lane;
use parlor_ports::bus::Delivery;
use parlor_ports::metric;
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
pub(crate) struct SlowPath {
    lane: Lane,
    speaking: Arc<Semaphore>,
    spoken: mpsc::Sender<(Delivery, PreparedStep)>,
    tasks: TaskTracker,
    give_up: CancellationToken,
}

impl SlowPath {
    /// Returns a path that speaks at most `speaking_max` lines at once and writes at most `batch_max` per batch,
    /// along with its writer task, which ends after the last line.
    pub(crate) fn new(
        lane: Lane,
        speaking_max: usize,
        batch_max: usize,
    ) -> (Self, impl Future<Output = ()> + Send) {
        let (spoken, written) = mpsc::channel(batch_max.max(1));
        let path = Self {
            lane: lane.clone(),
            speaking: Arc::new(Semaphore::new(speaking_max.max(1))),
            spoken: spoken.clone(),
            tasks: TaskTracker::new(),
            give_up: CancellationToken::new(),
        };
        let again = WeakSlowPath {
            lane: path.lane.clone(),
            speaking: path.speaking.clone(),
            spoken: spoken.downgrade(),
            tasks: path.tasks.clone(),
            give_up: path.give_up.clone(),
        };
        let writer = async move {
            write(lane, written, batch_max.max(1), |delivery, deferred| {
                if let Some(path) = again.path() {
                    path.start(delivery, deferred);
                }
            })
            .await;
        };
        (path, writer)
    }

    /// Speaks a line on its own task, then has it written and its delivery settled.
    pub(crate) fn start(&self, delivery: Delivery, deferred: Box<DeferredStep>) {
        let (runner, spoken) = (self.lane.runner.clone(), self.spoken.clone());
        let (speaking, give_up) = (self.speaking.clone(), self.give_up.clone());
        self.tasks.spawn(async move {
            let speak = async {
                let _permit = speaking.acquire_owned().await.expect("never closed");
                let gauge = metrics::gauge!(metric::SPEAKING);
                gauge.increment(1.0);
                let _count = InFlightGuard(gauge);
                runner.speak(*deferred).await
            };
            let settled = tokio::select! {
                () = give_up.cancelled() => return,
                settled = speak => settled,
            };
            // The writer outlives the last sender.
            let _ = spoken.send((delivery, settled)).await;
        });
    }

    /// A guard that abandons the lines being spoken when it is dropped.
    pub(crate) fn guard(&self) -> DropGuard {
        self.give_up.clone().drop_guard()
    }

    /// Gives the lines being spoken a moment to finish; the rest are abandoned and redelivered.
    pub(crate) async fn end(self) {
        self.tasks.close();
        if tokio::time::timeout(GRACE, self.tasks.wait())
            .await
            .is_err()
        {
            let lines = self.tasks.len();
            tracing::info!(lines, "slow lines given up; they come again");
            self.give_up.cancel();
            self.tasks.wait().await;
        }
    }
}

/// A weak handle to the path, held by the writer so that it does not keep itself alive.
struct WeakSlowPath {
    lane: Lane,
    speaking: Arc<Semaphore>,
    spoken: mpsc::WeakSender<(Delivery, PreparedStep)>,
    tasks: TaskTracker,
    give_up: CancellationToken,
}

impl WeakSlowPath {
    /// The path, or `None` once it is shutting down.
    fn path(&self) -> Option<SlowPath> {
        if self.tasks.is_closed() {
            return None;
        }
        Some(SlowPath {
            lane: self.lane.clone(),
            speaking: self.speaking.clone(),
            spoken: self.spoken.upgrade()?,
            tasks: self.tasks.clone(),
            give_up: self.give_up.clone(),
        })
    }
}

/// Writes spoken steps, batching whatever is waiting. Steps that need to be spoken again go to `again`; any that it
/// drops stay unsettled and are redelivered.
pub(crate) async fn write(
    lane: Lane,
    mut spoken: mpsc::Receiver<(Delivery, PreparedStep)>,
    batch_max: usize,
    again: impl Fn(Delivery, Box<DeferredStep>),
) {
    let mut batch = Vec::with_capacity(batch_max);
    while spoken.recv_many(&mut batch, batch_max).await > 0 {
        let (deliveries, settled): (Vec<_>, Vec<_>) = batch.drain(..).unzip();
        let mut steps = Vec::with_capacity(deliveries.len());
        let written = lane.runner.write_spoken(settled).await;
        for (delivery, taken) in deliveries.into_iter().zip(written) {
            match taken {
                BatchItem::Over(step) => steps.push((delivery, step)),
                BatchItem::Slow(deferred) => again(delivery, deferred),
            }
        }
        lane.end(steps, Vec::new()).await;
    }
}

/// Decrements the gauge on drop, even if its task is cancelled.
struct InFlightGuard(metrics::Gauge);

impl Drop for InFlightGuard {
    fn drop(&mut self) {
        self.0.decrement(1.0);
    }
}
