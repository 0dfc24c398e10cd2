//! Ends a play early, when nobody reads its output any more or its limit of model calls is reached.

use anyhow::Result;
use async_trait::async_trait;
use clap::Args;
use parking_lot::Mutex;
use parlor_console::{ExitStatus, reader};
use parlor_llm::model::{
    Completion, Model, ModelError, ModelHabits, ModelPrice, ModelRequest, ReplySink,
};
use std::io::{self, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio_util::sync::CancellationToken;

/// How often a play asks language models.
#[derive(Debug, Clone, Copy, Args)]
pub struct CallLimit {
    /// Stop after this many calls to language models; 0 for no limit
    #[arg(long, value_name = "N", default_value_t = 1_000)]
    pub max_calls: u64,
}

/// Ends a play early. Only the first reason is kept.
pub struct EarlyEnd {
    ended: CancellationToken,
    reason: Mutex<Option<Reason>>,
    /// `None` if there is no limit.
    calls_max: Option<u64>,
    /// How many requests to models have been made, including retries.
    calls: AtomicU64,
}

enum Reason {
    OutputFailed(anyhow::Error),
    CallsSpent(u64),
}

impl EarlyEnd {
    pub fn new(limit: CallLimit) -> Arc<Self> {
        Arc::new(Self {
            ended: CancellationToken::new(),
            reason: Mutex::default(),
            calls_max: Some(limit.max_calls).filter(|max| *max > 0),
            calls: AtomicU64::new(0),
        })
    }

    /// Takes the result of printing a line; the first failure ends the play.
    pub fn printed(&self, written: Result<()>) {
        if let Err(error) = written {
            self.end(Reason::OutputFailed(error));
        }
    }

    fn end(&self, reason: Reason) {
        self.reason.lock().get_or_insert(reason);
        self.ended.cancel();
    }

    /// Runs the play until it finishes or ends early.
    pub async fn run(&self, play: impl Future<Output = Result<()>>) -> Result<ExitStatus> {
        let played = tokio::select! {
            biased;
            () = self.ended.cancelled() => Ok(()),
            played = reader::while_read(play) => played,
        };

        match self.reason.lock().take() {
            Some(Reason::OutputFailed(error)) => {
                return Err(error.context("the play can't be printed"));
            }
            Some(Reason::CallsSpent(max)) => {
                // Ignore a failure: the terminal may have been closed.
                let _ = writeln!(
                    io::stderr(),
                    "stopped after {max} calls to language models: --max-calls N allows more, 0 any number"
                );
            }
            None => played?,
        }
        Ok(ExitStatus::Success)
    }

    /// Wraps a model so that it is only called while the play continues.
    pub fn around(self: &Arc<Self>, model: Arc<dyn Model>) -> Arc<dyn Model> {
        let end = self.clone();
        Arc::new(CountedModel { model, end })
    }

    /// Counts the first request of a call, and returns how many requests the call may make. Returns `None` once the limit
    /// is used up.
    fn reserve_call(&self, attempts_wanted: u32) -> Option<u32> {
        let Some(max) = self.calls_max else {
            return Some(attempts_wanted);
        };
        let calls_made = self.calls.fetch_add(1, Ordering::Relaxed);
        let calls_left = max
            .checked_sub(calls_made)
            .filter(|calls_left| *calls_left > 0)?;
        Some(attempts_wanted.min(u32::try_from(calls_left).unwrap_or(u32::MAX)))
    }
}

struct CountedModel {
    model: Arc<dyn Model>,
    end: Arc<EarlyEnd>,
}

#[async_trait]
impl Model for CountedModel {
    fn name(&self) -> &str {
        self.model.name()
    }

    fn attempts_max(&self) -> u32 {
        self.model.attempts_max()
    }

    fn discarded(&self) {
        self.model.discarded();
    }

    fn habits(&self) -> ModelHabits {
        self.model.habits()
    }

    async fn context_tokens(&self) -> Option<u32> {
        self.model.context_tokens().await
    }

    async fn ignores_temperature(&self) -> bool {
        self.model.ignores_temperature().await
    }

    async fn price(&self) -> Option<ModelPrice> {
        self.model.price().await
    }

    async fn complete(
        &self,
        request: &ModelRequest,
        sink: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError> {
        // Retries count against the play's limit of calls too, so the call gets only as many attempts as are left.
        let model_attempts_max = self.model.attempts_max();
        let wanted_attempts = request
            .attempts_max
            .unwrap_or(model_attempts_max)
            .min(model_attempts_max);
        let allowed = match self.end.reserve_call(wanted_attempts) {
            Some(allowed) if !self.end.ended.is_cancelled() => allowed,
            _ => {
                let max = self.end.calls_max.unwrap_or_default();
                self.end.end(Reason::CallsSpent(max));
                // The play ends here, and this call with it.
                return std::future::pending().await;
            }
        };

        let request = ModelRequest {
            attempts_max: Some(allowed),
            ..request.clone()
        };
        let outcome = self.model.complete(&request, sink).await;

        let requests = match &outcome {
            Ok(completion) => completion.attempts,
            Err(error) => error.requests,
        };
        // The first request was counted when the call was reserved.
        let retries = requests.saturating_sub(1);
        self.end.calls.fetch_add(retries.into(), Ordering::Relaxed);
        outcome
    }

    fn fell_back(&self) {
        self.model.fell_back();
    }
}
