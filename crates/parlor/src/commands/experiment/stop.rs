//! What ends an experiment before its time, in order: calls that are under way end, and what there is is written.

use crate::ExitStatus;
use std::fmt;
use std::sync::{Arc, OnceLock};
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

/// What shells make of a program that SIGINT has ended.
const INTERRUPTED: i32 = 128 + 2;

#[derive(Debug, Clone)]
pub(super) enum StopReason {
    /// Ctrl-C or SIGTERM.
    Signal,
    /// Which cap is reached, and how it is raised.
    Cap(String),
    /// A model can't be asked, or its replies can't be kept.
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
    given: CancellationToken,
}

impl StopSignal {
    /// One that Ctrl-C and SIGTERM give, too. A second of those ends the process at once.
    pub(super) fn with_signals() -> std::io::Result<Self> {
        let (mut interrupt, mut terminate) = (
            signal(SignalKind::interrupt())?,
            signal(SignalKind::terminate())?,
        );
        let stop = Self::default();
        let own = stop.clone();
        tokio::spawn(async move {
            tokio::select! { _ = interrupt.recv() => {}, _ = terminate.recv() => {} }
            own.give(StopReason::Signal);
            eprintln!("stopping: what is under way is finished and kept; once more stops at once");
            tokio::select! { _ = interrupt.recv() => {}, _ = terminate.recv() => {} }
            std::process::exit(INTERRUPTED);
        });
        Ok(stop)
    }

    pub(super) fn give(&self, reason: StopReason) {
        self.reason.get_or_init(|| reason);
        self.given.cancel();
    }

    pub(super) fn reason(&self) -> Option<&StopReason> {
        self.reason.get()
    }

    pub(super) async fn given(&self) {
        self.given.cancelled().await;
    }

    /// How the command ends; says why, and `then` what to do, where it was stopped.
    pub(super) fn status(&self, then: &str) -> anyhow::Result<ExitStatus> {
        match self.reason() {
            None => Ok(ExitStatus::Well),
            Some(StopReason::Failure(text)) => anyhow::bail!("stopped: {text}; then {then}"),
            Some(reason) => {
                eprintln!("stopped: {reason}; {then}");
                Ok(ExitStatus::FoundProblems)
            }
        }
    }
}
