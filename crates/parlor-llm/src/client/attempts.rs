//! The attempts of one call: when a failed attempt is retried, and how long all attempts may take together.

use super::Client;
use crate::model::{
    CallRank, Completion, ModelError, ModelFault, ModelRequest, ReplySink, Unwatched, reborrowed,
};
use crate::transport::{AttemptError, NextAttempt, Reply};
use metrics::counter;
use parlor_model::{Roll, TokenCount};
use parlor_telemetry::metric;
use std::time::Duration;
use tokio::time::Instant;

/// The maximum number of retries with an adjusted request. This is more than the number of settings in a request.
const AMENDMENTS_MAX: u32 = 24;
/// This is long enough to outlast a per-minute rate limit.
const RATE_LIMIT_WAIT_MAX: Duration = Duration::from_secs(80);

pub(super) struct ModelCall<'a> {
    client: &'a Client,
    request: &'a ModelRequest,
    started: Instant,
    /// How long the call has waited behind other calls, here or at the provider.
    queued: Duration,
    /// The number of failed attempts, not counting those after which the request was amended.
    failures: u32,
    amendments: u32,
    /// The number of requests so far that count as attempts.
    requests: u32,
    /// The tokens spent on failed attempts.
    spent: TokenCount,
    /// The dice for the jitter of the waits.
    jitter: Roll,
}

impl<'a> ModelCall<'a> {
    pub(super) fn new(client: &'a Client, request: &'a ModelRequest, jitter: Roll) -> Self {
        Self {
            client,
            request,
            started: Instant::now(),
            queued: Duration::ZERO,
            failures: 0,
            amendments: 0,
            requests: 0,
            spent: TokenCount::default(),
            jitter,
        }
    }

    pub(super) async fn complete(
        mut self,
        sink: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError> {
        self.run(sink).await.map_err(|error| ModelError {
            requests: self.requests,
            spent: self.spent,
            ..error
        })
    }

    /// Makes attempts until one succeeds or no retry is allowed. The reply is streamed to `sink`, if there is one, and
    /// a retry needs that sink to be able to start over.
    async fn run(
        &mut self,
        mut sink: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError> {
        if self.request.turns.is_empty() {
            let problem = "was sent no messages";
            return Err(self.client.error(ModelFault::BadRequest, problem));
        }

        let mut discarding_sink = Unwatched;
        let mut has_timed_out = false;
        loop {
            // After a timeout the reply is streamed even if nobody reads it, because only a stream shows whether the
            // model is reasoning.
            let unwatched = has_timed_out.then_some(&mut discarding_sink as &mut dyn ReplySink);
            let failure = match self.attempt(reborrowed(&mut sink).or(unwatched)).await {
                Ok(reply) => return Ok(self.completion(reply)),
                Err(failure) => failure,
            };

            let error = failure.error;
            self.spent += error.spent;
            has_timed_out |= error.kind == ModelFault::Timeout;
            // A request that is amended or too long has been logged already, together with the remedy.
            if failure.next != NextAttempt::WithAmendedRequest && error.kind != ModelFault::TooLong
            {
                self.client.log_provider_message(&error);
            }

            let Some(wait) = self.wait_before(failure.next, &error) else {
                return Err(error);
            };
            let can_restart = sink.as_mut().is_none_or(|sink| sink.restart());
            if !can_restart {
                return Err(error);
            }

            if failure.next != NextAttempt::WithAmendedRequest {
                let labels = self.client.labels(&[("fault", error.kind.as_str())]);
                counter!(metric::MODEL_RETRIES, labels).increment(1);
            }
            tokio::time::sleep(wait).await;
        }
    }

    /// Makes one attempt: passes the breaker, waits for a slot in the queue, and sends the request.
    async fn attempt(
        &mut self,
        mut sink: Option<&mut dyn ReplySink>,
    ) -> Result<Reply, AttemptError> {
        let client = self.client;
        let gate = &client.gate;
        let model = client.transport.model.model();
        // The breaker is checked before the queue so that a call fails quickly, and again after it.
        if let Some(wait) = gate.breaker.refuses_for() {
            return Err(self.breaker_open_error(wait).into());
        }

        if self.request.is_optional && !gate.queue.admit_optional(model) {
            let problem = "has a rate limit, which is kept for answers for now";
            let error = client.error(ModelFault::RateLimited, problem);
            return Err(error.into());
        }

        let entered = Instant::now();
        let slot = gate
            .queue
            .enter(model, self.request.rank)
            .await
            .map_err(|wait| {
                let problem = "has asked for a long pause; ask less often, or raise the quota";
                client
                    .error(ModelFault::RateLimited, problem)
                    .with_retry_after(Some(wait))
            })?;
        let sent = Instant::now();
        self.queued += sent - entered;

        let admission = gate
            .breaker
            .admit()
            .map_err(|wait| self.breaker_open_error(wait))?;
        let _in_flight = gate.count_in_flight();
        if let Some(sink) = &mut sink {
            sink.sent();
        }

        let now = client.setup.clock.now();
        let result = client
            .transport
            .send(self.request, sink, &slot, self.time_left(), now)
            .await;
        // Time that the request has spent in the server's own queue doesn't count against the deadline either.
        self.queued += slot.due_since() - sent;

        // A request that was refused for its form or by a rate limit was not processed, so it is not counted as an
        // attempt.
        match &result {
            Err(failure) if failure.next == NextAttempt::WithAmendedRequest => {}
            Err(AttemptError { error, .. }) if error.kind == ModelFault::RateLimited => {
                slot.note_rate_limit(error.retry_after, client.setup.options.backoff_first);
            }
            _ => self.requests += 1,
        }

        // The breaker learns whether the provider was reachable, which it can be even if the request has failed.
        let is_provider_up = result
            .as_ref()
            .err()
            .is_none_or(|failure| failure.is_provider_up);
        admission.settle(is_provider_up);
        gate.report_state();
        result
    }

    fn breaker_open_error(&self, wait: Duration) -> ModelError {
        let problem = "has failed too often, so it is not called for a while";
        self.client
            .error(ModelFault::BreakerOpen, problem)
            .with_retry_after(Some(wait))
    }

    /// How long to wait before the next attempt, or `None` to give up.
    fn wait_before(&mut self, next: NextAttempt, error: &ModelError) -> Option<Duration> {
        let has_attempts_left = self.requests < self.request.attempts_max.unwrap_or(u32::MAX);
        match next {
            NextAttempt::WithAmendedRequest => {
                self.amendments += 1;
                (self.amendments <= AMENDMENTS_MAX).then_some(Duration::ZERO)
            }
            NextAttempt::Immediately if has_attempts_left && !self.time_left().is_zero() => {
                Some(Duration::ZERO)
            }
            NextAttempt::AfterBackoff if has_attempts_left => self.backoff(error),
            _ => None,
        }
    }

    /// Unless the provider names a delay, this is "full jitter": a random time up to a bound that doubles with each
    /// attempt.
    fn backoff(&mut self, error: &ModelError) -> Option<Duration> {
        self.failures += 1;
        let not_worth_retrying = [ModelFault::BreakerOpen, ModelFault::BudgetSpent];
        let gives_way = self.request.is_optional && error.kind == ModelFault::RateLimited;
        if !error.is_retryable() || not_worth_retrying.contains(&error.kind) || gives_way {
            return None;
        }

        let options = &self.client.setup.options;
        let doubled = 2_u32.saturating_pow(self.failures - 1);
        let bound = options.backoff_first.saturating_mul(doubled);
        let jitter = self.jitter.unit();
        let wait = match error.retry_after {
            Some(retry_after) => retry_after + options.backoff_first.mul_f64(jitter),
            None => bound.min(options.backoff_max).mul_f64(jitter),
        };

        let is_within_limits = self.failures < options.attempts_max
            && error.retry_after <= Some(options.retry_after_max);
        let may_wait_longer =
            || self.is_crowded_out(error) && self.time_used() + wait < RATE_LIMIT_WAIT_MAX;
        ((is_within_limits || may_wait_longer()) && wait < self.time_left()).then_some(wait)
    }

    /// True if a person's call has hit a rate limit that less important calls may have used up. Those calls are
    /// now paused, so waiting helps.
    fn is_crowded_out(&self, error: &ModelError) -> bool {
        let model = self.client.transport.model.model();
        error.kind == ModelFault::RateLimited
            && self.request.rank == CallRank::Person
            && self.client.gate.queue.has_served_others(model)
    }

    fn time_used(&self) -> Duration {
        self.started.elapsed().saturating_sub(self.queued)
    }

    fn time_left(&self) -> Duration {
        self.client
            .transport
            .options
            .deadline
            .saturating_sub(self.time_used())
    }

    fn completion(&self, reply: Reply) -> Completion {
        let mut spent = self.spent;
        spent += reply.tokens;
        Completion {
            tokens: reply.tokens,
            spent,
            text: reply.text,
            calls: reply.calls,
            embeddings: reply.embeddings,
            is_cut: reply.is_cut,
            next_reasoning_budget: reply.next_reasoning_budget,
            version: reply.version,
            sent: reply.sent,
            attempts: self.requests,
            elapsed: self.started.elapsed(),
        }
    }
}
