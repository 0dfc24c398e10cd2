//! Starting and stopping: every task is tracked, the first signal stops gracefully, and the second stops at once.

use futures::future::BoxFuture;
use futures::{FutureExt, TryFutureExt};
use parlor_os::StopRequest;
use parlor_os::signals::StopListener;
use std::io;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::sync::Mutex;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// How long tasks may take to end after they were asked to.
const GRACE_PERIOD: Duration = Duration::from_secs(8);

/// The tasks of a process.
#[derive(Clone)]
pub struct Lifecycle {
    pub tasks: TaskTracker,
    pub shutdown: CancellationToken,
    /// Set if this is the lifecycle of a part of a process.
    parent: Option<ParentLifecycle>,
    signals: Option<Arc<Mutex<StopListener>>>,
    /// Why the process is ending, if a vital task failed.
    failure: Arc<OnceLock<String>>,
}

/// The task tracker and the shutdown token of the whole process.
#[derive(Clone)]
struct ParentLifecycle {
    tasks: TaskTracker,
    shutdown: CancellationToken,
}

impl Lifecycle {
    /// Installs the handlers that make a signal stop the process gracefully. Call it before announcing readiness.
    pub fn new() -> io::Result<Self> {
        let signals = StopListener::new(&[StopRequest::Interrupt, StopRequest::Terminate])?;
        Ok(Self {
            signals: Some(Arc::new(Mutex::new(signals))),
            ..Self::without_signals()
        })
    }

    /// A lifecycle for a server that is embedded in another program, which handles signals itself.
    pub(crate) fn without_signals() -> Self {
        Self {
            tasks: TaskTracker::new(),
            shutdown: CancellationToken::new(),
            parent: None,
            signals: None,
            failure: Arc::default(),
        }
    }

    /// A lifecycle for a group of tasks that can be ended before the process ends.
    pub fn part(&self) -> Self {
        Self {
            tasks: TaskTracker::new(),
            shutdown: self.shutdown.child_token(),
            parent: Some(ParentLifecycle {
                tasks: self.tasks.clone(),
                shutdown: self.shutdown.clone(),
            }),
            ..self.clone()
        }
    }

    /// Ends the tasks of a [part](Self::part), and waits for them.
    pub(crate) async fn end_part(&self) {
        self.shutdown.cancel();
        self.tasks.close();
        if tokio::time::timeout(GRACE_PERIOD, self.tasks.wait())
            .await
            .is_err()
        {
            tracing::warn!(
                seconds = GRACE_PERIOD.as_secs(),
                "some tasks did not end in time"
            );
        }
    }

    /// Spawns a task that the process can't do without: if it fails, the process ends.
    pub fn vital<E: std::fmt::Display + Send>(
        &self,
        name: &'static str,
        task: impl Future<Output = Result<(), E>> + Send + 'static,
    ) {
        self.spawn_vital(name, task.map_err(|error| error.to_string()).boxed());
    }

    /// Takes a boxed task, so that this code is compiled once for all tasks.
    fn spawn_vital(&self, name: &'static str, task: BoxFuture<'static, Result<(), String>>) {
        let lifecycle = self.clone();
        self.helper(async move {
            let Err(error) = task.await else { return };
            // A failure during shutdown is not recorded as the reason for it.
            if lifecycle.shutdown.is_cancelled() {
                tracing::error!(task = name, %error, "a vital task failed while it was ending");
                return;
            }
            tracing::error!(task = name, %error, "a vital task failed, stopping the server");
            // If several tasks fail, the first failure is the one that is reported.
            let _ = lifecycle.failure.set(format!("{name}: {error}"));
            // The failure ends the whole process, not only this part.
            match lifecycle.parent {
                Some(parent) => parent.shutdown.cancel(),
                None => lifecycle.shutdown.cancel(),
            }
        });
    }

    /// Spawns a task that ends by itself.
    pub fn helper(&self, task: impl Future<Output = ()> + Send + 'static) {
        let task = self.tasks.track_future(task.boxed());
        // The task of a part is tracked by the whole process too.
        match &self.parent {
            Some(parent) => parent.tasks.spawn(task),
            None => tokio::spawn(task),
        };
    }

    /// Waits for a signal or for a vital task to fail, then for every task to end.
    pub async fn until_stopped(&self) {
        let Some(signals) = &self.signals else {
            self.shutdown.cancelled().await;
            return self.end_part().await;
        };

        let mut signals = signals.lock().await;
        tokio::select! {
            () = signals.next() => {}
            () = self.shutdown.cancelled() => {}
        }

        self.shutdown.cancel();
        self.tasks.close();
        tokio::select! {
            () = self.tasks.wait() => {}
            () = signals.next() => tracing::warn!("stopped at once"),
            () = tokio::time::sleep(GRACE_PERIOD) => {
                tracing::warn!(seconds = GRACE_PERIOD.as_secs(), "some tasks did not end in time");
            }
        }
    }

    /// Fails if a vital task did, so that a supervisor restarts the process.
    pub fn ended(&self) -> anyhow::Result<()> {
        match self.failure.get() {
            Some(failure) => Err(anyhow::anyhow!("the server had to end: {failure}")),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_vital_task_that_fails_ends_the_process_with_an_error() {
        let lifecycle = Lifecycle::new().unwrap();
        lifecycle.vital("bots", async { Err("no name is free") });
        lifecycle.until_stopped().await;
        let error = lifecycle.ended().unwrap_err().to_string();
        assert!(error.ends_with("bots: no name is free"), "{error}");
    }

    #[tokio::test]
    async fn a_task_that_fails_during_shutdown_is_not_an_error() {
        let lifecycle = Lifecycle::new().unwrap();
        lifecycle.shutdown.cancel();
        lifecycle.vital("bots", async { Err("the bus is closed") });
        lifecycle.until_stopped().await;
        assert!(lifecycle.ended().is_ok());
    }
}
