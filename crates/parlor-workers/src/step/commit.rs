//! The end of a step: one transaction per batch, and a result for each event.

use super::spans::CommitTiming;
use super::{BatchItem, PendingResult, PreparedStep, Progress, StepResult, StepRunner, travel};
use crate::traffic::Traffic;
use parlor_model::{Effects, Guard, MessageKind};
use parlor_ports::backoff::Backoff;
use parlor_ports::store::CommitOutcome;
use parlor_ports::{PortResult, trace};
use parlor_runtime::retry::wait_to_retry;
use parlor_telemetry::{exemplar, metric};
use parlor_world::World;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;
use uuid::Uuid;

/// The events of a batch, decided one after the other.
pub(super) struct DecidedBatch {
    /// The result of each event. For a step that is not written yet, it is a placeholder.
    results: Vec<BatchItem>,
    /// The steps that need to be written, and their indexes in the batch.
    prepared: Vec<PreparedStep>,
    indexes: Vec<usize>,
}

impl DecidedBatch {
    pub(super) fn with_capacity(events: usize) -> Self {
        Self {
            results: Vec::with_capacity(events),
            prepared: Vec::with_capacity(events),
            indexes: Vec::with_capacity(events),
        }
    }

    pub(super) fn push(&mut self, progress: Progress) {
        let item = match progress {
            Progress::Over(step) => BatchItem::Over(step),
            Progress::Slow(deferred) => BatchItem::Slow(deferred),
            Progress::Commit(step) => {
                self.prepared.push(step);
                self.indexes.push(self.results.len());
                BatchItem::Over(StepResult::Nothing)
            }
        };
        self.results.push(item);
    }

    /// How many steps wait to be written.
    pub(super) fn unwritten(&self) -> usize {
        self.prepared.len()
    }

    /// Adds a step of a chain. The first step stands for the next event of the batch, and the later steps are
    /// attributed to that same event.
    pub(super) fn add(&mut self, step: PreparedStep) {
        match self.indexes.last() {
            Some(&index) if step.effects.depends_on_previous => {
                self.prepared.push(step);
                self.indexes.push(index);
            }
            _ => self.push(Progress::Commit(step)),
        }
    }
}

impl StepRunner {
    /// Writes spoken steps and returns their results in order, waiting for the store as long as it takes. If a model
    /// has decided an arrival but none of its choice still applies, the arrival is returned as slow again.
    pub async fn write_spoken(&self, mut prepared: Vec<PreparedStep>) -> Vec<BatchItem> {
        let indexes: Vec<_> = (0..prepared.len())
            .filter(|index| is_decided_arrival(&prepared[*index]))
            .collect();
        let arrivals: Vec<_> = prepared
            .extract_if(.., |step| is_decided_arrival(step))
            .filter_map(|step| match step.pending_result {
                PendingResult::Decided(arrival) => Some(*arrival),
                _ => None,
            })
            .collect();

        let mut steps: Vec<_> = self
            .write_guarded(prepared)
            .await
            .into_iter()
            .map(|(step, _)| BatchItem::Over(step))
            .collect();
        if !arrivals.is_empty() {
            let received = self.receive_arrivals(arrivals).await;
            // Put each arrival's result back at the position that its step had.
            for (index, step) in indexes.into_iter().zip(received) {
                steps.insert(index.min(steps.len()), step);
            }
        }
        steps
    }

    /// Commits steps in one transaction, and records their metrics and spans. Returns each one's result and whether its
    /// guard held.
    pub(super) async fn write_guarded(
        &self,
        prepared: Vec<PreparedStep>,
    ) -> Vec<(StepResult, CommitOutcome)> {
        if prepared.is_empty() {
            return Vec::new();
        }

        // The store gets the effects. The rest of each step is needed only after the commit.
        let mut batch = Vec::with_capacity(prepared.len() + 1);
        let mut follow_ups = Vec::with_capacity(prepared.len());
        let first_trace = prepared.first().map(|step| step.trace);
        for step in prepared {
            batch.push(step.effects);
            follow_ups.push((step.pending_result, step.world, step.spans, step.skips_bus));
        }

        let is_traced = trace::tracer().is_some();
        let commit_start = is_traced.then(|| (self.clock().now(), Instant::now()));
        let outcomes = self.write(&mut batch, first_trace).await;
        let commit = commit_start.map(|(began, started)| CommitTiming {
            began,
            took: started.elapsed(),
        });

        let mut counts = BatchCounts::default();
        let logs_activity = self.activity.is_wanted();
        let mut steps = Vec::with_capacity(batch.len());
        // `write` may have appended a housekeeping step. It has no follow-up, so the zip leaves it out.
        let written = batch.into_iter().zip(follow_ups).zip(outcomes);
        for ((effects, (pending_result, world, spans, skips_bus)), outcome) in written {
            let is_applied = outcome == CommitOutcome::Applied;
            counts.add(&effects, &outcome, world);
            counts.skipped_bus += u64::from(skips_bus && is_applied);
            if logs_activity && is_applied {
                self.activity.settled(&effects);
            }
            if let (Some(spans), Some(commit)) = (spans, &commit) {
                spans.end(&effects, &pending_result, &outcome, commit);
            }
            steps.push((result_of(effects, pending_result, &outcome), outcome));
        }

        if !self.outbox_is_the_durability() {
            // Incremented even by zero, so that the metric exists and shows that nothing was skipped.
            metrics::counter!(metric::LINES_SKIPPED_BROKER).increment(counts.skipped_bus);
        }
        counts.record(&self.traffic);
        steps
    }

    /// Writes the rest of the batch, and returns the result of each event.
    pub(super) async fn commit(&self, mut decided: DecidedBatch) -> Vec<BatchItem> {
        self.commit_so_far(&mut decided).await;
        decided.results
    }

    /// Writes the steps that the batch has collected so far. Must not be called in the middle of a chain.
    pub(super) async fn commit_so_far(&self, decided: &mut DecidedBatch) {
        let prepared = std::mem::take(&mut decided.prepared);
        let written = self.write_spoken(prepared).await;
        for (index, written) in decided.indexes.drain(..).zip(written) {
            match (&mut decided.results[index], written) {
                // The later steps of a chain add what they send to the first one's.
                (BatchItem::Over(StepResult::Done(rows)), written) => {
                    if let BatchItem::Over(StepResult::Done(more)) = written {
                        rows.extend(more);
                    }
                }
                (result, written) => *result = written,
            }
        }
    }

    /// Writes a batch. Rows sent earlier are cleared along with it, as one extra step. `trace` is the trace of the
    /// batch's first step.
    async fn write(&self, batch: &mut Vec<Effects>, trace: Option<Uuid>) -> Vec<CommitOutcome> {
        let sent = std::mem::take(&mut *self.sent_rows.lock());
        if let Some(first) = sent.first() {
            let mut housekeeping = Effects::none(*first);
            housekeeping.clears = sent;
            batch.push(housekeeping);
            self.cleared_by_commit.store(true, Ordering::Relaxed);
        }

        let started = Instant::now();
        let mut attempts = 0;
        let mut outcomes = self
            .retry_forever("commit", || {
                attempts += 1;
                self.store().commit(batch)
            })
            .await;
        let took = started.elapsed();

        if attempts > 1 && self.outbox_is_the_durability() {
            assume_lines_applied(batch, &mut outcomes);
        }
        exemplar::of(trace, || {
            metrics::histogram!(metric::COMMIT_SECONDS).record(took);
        });
        outcomes
    }

    /// Retries a port call until it succeeds, logging each failure. Terminal errors are retried too: an operator can
    /// repair a store, but nobody can recover a lost event.
    pub async fn retry_forever<T, F: Future<Output = PortResult<T>>>(
        &self,
        what: &'static str,
        mut call: impl FnMut() -> F,
    ) -> T {
        let mut backoff = Backoff::default();
        loop {
            match call().await {
                Ok(value) => return value,
                Err(error) => {
                    tracing::warn!(call = what, %error, "the store does not answer, trying again");
                    wait_to_retry(what, &mut backoff).await;
                }
            }
        }
    }
}

fn is_decided_arrival(step: &PreparedStep) -> bool {
    matches!(step.pending_result, PendingResult::Decided(_))
}

/// Treats the lines of a retried commit as applied. The failed attempt may have written them, in which case their rows
/// must be sent: with a non-durable bus nothing else would send them. Rows that were already handled are sent twice,
/// which is harmless.
fn assume_lines_applied(batch: &[Effects], outcomes: &mut [CommitOutcome]) {
    for (effects, outcome) in batch.iter().zip(outcomes) {
        if matches!(effects.guard, Guard::Advance { .. }) {
            *outcome = CommitOutcome::Applied;
        }
    }
}

fn result_of(
    effects: Effects,
    pending_result: PendingResult,
    outcome: &CommitOutcome,
) -> StepResult {
    match (outcome, pending_result) {
        (CommitOutcome::Stale, _) => StepResult::Nothing,
        (CommitOutcome::Applied, PendingResult::Parked) => StepResult::Parked,
        (CommitOutcome::Applied, PendingResult::Waits(row)) => StepResult::Waits(row),
        _ if effects.messages.is_empty() && effects.sends.is_empty() => StepResult::Nothing,
        _ => StepResult::Done(effects.sends),
    }
}

/// A batch's totals, reported to the metrics once for all its steps.
#[derive(Default)]
struct BatchCounts {
    stale: u64,
    skipped_bus: u64,
    /// Messages of each kind, as [`kind_index`] numbers them.
    messages_by_kind: [u64; KINDS.len()],
    fallbacks: u64,
    opened: u64,
    closed: u64,
    /// Messages said in each world; a batch nearly always belongs to a single world.
    worlds: Vec<(Arc<World>, u64)>,
}

const KINDS: [&str; 3] = ["line", "aside", "scene"];

fn kind_index(kind: MessageKind) -> usize {
    match kind {
        MessageKind::Line => 0,
        MessageKind::Aside => 1,
        MessageKind::Scene => 2,
    }
}

/// Increments a counter, but avoids looking it up if there is nothing to add.
fn increment_if_nonzero(name: &'static str, n: u64) {
    if n > 0 {
        metrics::counter!(name).increment(n);
    }
}

impl BatchCounts {
    /// Counts one committed step of `world`: its moves, its messages, and the conversations that it opens and closes.
    fn add(&mut self, effects: &Effects, outcome: &CommitOutcome, world: Option<Arc<World>>) {
        if *outcome == CommitOutcome::Stale {
            // A stale chain counts once, because it stands for a single delivery.
            self.stale += u64::from(!effects.depends_on_previous);
            return;
        }

        travel::count_moves(effects);
        for new in &effects.messages {
            self.messages_by_kind[kind_index(new.message.kind)] += 1;
            self.fallbacks += u64::from(new.message.fallback);
        }
        self.opened += effects.opened.len() as u64;
        let closes_conversation =
            matches!(effects.guard, Guard::Advance { close_at, .. } if close_at.is_some());
        // A side thread near the end of its parent's count may end with its first line.
        let closed = effects.opened.iter().filter(|c| !c.is_active()).count();
        self.closed += closed as u64 + u64::from(closes_conversation);

        let message_count = effects.messages.len() as u64;
        // Messages are counted per world, and consecutive steps of one world share an entry. The later steps of a chain
        // carry no world; they belong to the world of the preceding step.
        match (world, self.worlds.last_mut()) {
            _ if message_count == 0 => {}
            (None, Some((_, messages))) if effects.depends_on_previous => {
                *messages += message_count
            }
            (Some(world), Some((latest, messages))) if Arc::ptr_eq(latest, &world) => {
                *messages += message_count;
            }
            (Some(world), _) => self.worlds.push((world, message_count)),
            (None, _) => {}
        }
    }

    fn record(self, traffic: &Traffic) {
        increment_if_nonzero(metric::DELIVERIES_STALE, self.stale);
        for (kind, count) in KINDS.into_iter().zip(self.messages_by_kind) {
            if count > 0 {
                metrics::counter!(metric::MESSAGES_STORED, "kind" => kind).increment(count);
            }
        }
        increment_if_nonzero(metric::FALLBACKS, self.fallbacks);
        increment_if_nonzero(metric::CONVERSATIONS_OPENED, self.opened);
        increment_if_nonzero(metric::CONVERSATIONS_CLOSED, self.closed);

        for (world, count) in self.worlds {
            traffic.stored(&world.name, count);
            let name = world.name.as_str().to_owned();
            metrics::counter!(metric::WORLD_MESSAGES, "world" => name).increment(count);
        }
    }
}
