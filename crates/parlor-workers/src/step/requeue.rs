//! Steps in which nothing is said: the event is dropped, or goes back into the outbox.

use super::{DecidedStep, PendingResult, PreparedStep, StepRunner, speak};
use parlor_model::{Effects, Envelope, OutboxRow};
use parlor_ports::PortError;
use parlor_telemetry::metric;
use std::sync::Arc;
use std::time::Duration;

impl StepRunner {
    /// A step that only clears the event's outbox row.
    pub fn done_with(&self, delivered: &Envelope) -> PreparedStep {
        let mut effects = Effects::none(delivered.id);
        if self.clears_own_row {
            effects.clears.push(delivered.id);
        }
        PreparedStep::new(effects, delivered.trace_id())
    }

    /// Puts the event back into the outbox; a relay finds it there once the world resumes.
    pub fn park(&self, delivered: &Envelope, inbox: String) -> PreparedStep {
        let row = self.parked_row(delivered, inbox, delivered.tries(), Duration::ZERO);
        self.put_back(delivered, row, PendingResult::Parked)
    }

    /// Puts the event back into the outbox, to retry when words may be available.
    pub(super) fn postpone(&self, step: &DecidedStep, error: &PortError) -> PreparedStep {
        let delivered = &step.delivered;
        let scene = &step.scene;
        let engine = &step.running.runtime.engine;
        let tries = delivered.tries();
        let event = scene.envelope.id;
        let wait = speak::retry_delay(engine.seed(), event, tries, error.retry_after());

        metrics::counter!(metric::WAITS).increment(1);
        let trace_id = delivered.trace_id().simple();
        let conversation = delivered.conversation;
        if tries == 0 {
            tracing::warn!(character = %scene.character.slug, %event, %conversation, %trace_id, %error,
                "no words found yet; the line waits");
        } else {
            tracing::debug!(character = %scene.character.slug, %event, %conversation, %trace_id, tries,
                %error, "still no words found");
        }

        let inbox = engine
            .world()
            .inbox_in(&scene.conversation, &scene.character);
        self.retry_later(delivered, inbox, tries.saturating_add(1), wait)
    }

    /// Puts a session's event back into the outbox, to retry when words may be available.
    pub fn wait_for_words(
        &self,
        delivered: &Arc<Envelope>,
        inbox: String,
        error: &PortError,
    ) -> PreparedStep {
        let tries = delivered.tries();
        let event = delivered.original_event().id;
        let seed = self
            .runtime(&delivered.world)
            .map_or(0, |runtime| runtime.engine.seed());
        let wait = speak::retry_delay(seed, event, tries, error.retry_after());

        metrics::counter!(metric::WAITS).increment(1);
        if tries == 0 {
            let character = &delivered.recipient;
            tracing::warn!(%character, %event, %error, "no words found yet; the line waits");
        }

        self.retry_later(delivered, inbox, tries.saturating_add(1), wait)
    }

    /// Puts the event back into the outbox, to be redelivered after `wait` with `tries` failed attempts.
    pub(super) fn retry_later(
        &self,
        delivered: &Envelope,
        inbox: String,
        tries: u32,
        wait: Duration,
    ) -> PreparedStep {
        let row = self.parked_row(delivered, inbox, tries, wait);
        self.put_back(delivered, row.clone(), PendingResult::Waits(row))
    }

    fn parked_row(&self, event: &Envelope, inbox: String, tries: u32, wait: Duration) -> OutboxRow {
        OutboxRow {
            inbox,
            envelope: Arc::new(event.redelivery(tries)),
            due_at: self.clock().now() + wait,
            is_parked: true,
        }
    }

    /// A step that only sends `row`.
    pub fn done_with_send(&self, delivered: &Envelope, row: OutboxRow) -> PreparedStep {
        self.put_back(delivered, row, PendingResult::Step)
    }

    fn put_back(
        &self,
        event: &Envelope,
        row: OutboxRow,
        pending_result: PendingResult,
    ) -> PreparedStep {
        let mut prepared = self.done_with(event);
        prepared.effects.sends.push(row);
        prepared.pending_result = pending_result;
        prepared
    }
}
