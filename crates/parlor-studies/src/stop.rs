//! Stops an experiment early but cleanly: calls in flight finish, and the results so far are written.

use parlor_console::ExitStatus;
use parlor_os::StopRequest;
use parlor_os::signals::StopListener;
use std::fmt;
use std::sync::{Arc, OnceLock};
use tokio_util::sync::CancellationToken;

/// The exit status that shells report for a program killed by SIGINT.
const INTERRUPTED: i32 = 128 + 2;

#[derive(Debug, Clone)]
pub(super) enum StopReason {
    /// Ctrl-C or SIGTERM.
    Signal,
    /// Says which cap was reached, and how to raise it.
    Cap(String),
    /// A model can't be called, or its replies can't be stored.
    Failure(String),
}

impl fmt::Display for StopReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Signal => f.write_str("it was interrupted"),
            Self::Cap(text) | Self::Failure(text) => f.write_str(text),
        }
    }
}

/// Keeps the first reason to stop.
#[derive(Clone, Default)]
pub(super) struct StopSignal {
    reason: Arc<OnceLock<StopReason>>,
    cancellation: CancellationToken,
}

impl StopSignal {
    /// A stop signal that Ctrl-C and SIGTERM also trigger. A second one ends the process at once.
    pub(super) fn with_signals() -> std::io::Result<Self> {
        let mut signals = StopListener::new(&[StopRequest::Interrupt, StopRequest::Terminate])?;
        let stop = Self::default();
        let stop_for_task = stop.clone();
        tokio::spawn(async move {
            signals.next().await;
            stop_for_task.trigger(StopReason::Signal);
            eprintln!(
                "stopping: work in progress is finished and saved; interrupt again to stop at once"
            );
            signals.next().await;
            std::process::exit(INTERRUPTED);
        });
        Ok(stop)
    }

    pub(super) fn trigger(&self, reason: StopReason) {
        self.reason.get_or_init(|| reason);
        self.cancellation.cancel();
    }

    pub(super) fn reason(&self) -> Option<&StopReason> {
        self.reason.get()
    }

    pub(super) fn token(&self) -> &CancellationToken {
        &self.cancellation
    }

    pub(super) async fn triggered(&self) {
        self.cancellation.cancelled().await;
    }

    /// The command's exit status. If it was stopped, prints why, followed by `advice`.
    pub(super) fn status(&self, advice: &str) -> anyhow::Result<ExitStatus> {
        match self.reason() {
            None => Ok(ExitStatus::Success),
            Some(StopReason::Failure(text)) => anyhow::bail!("stopped: {text}; then {advice}"),
            Some(reason) => {
                eprintln!("stopped: {reason}; {advice}");
                Ok(ExitStatus::FoundProblems)
            }
        }
    }
}
