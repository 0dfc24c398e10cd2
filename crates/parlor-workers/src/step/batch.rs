//! A batch of events on its way through the step: loaded with one query, committed in one transaction.

use super::chain::Reach;
use super::commit::DecidedBatch;
use super::timing::BatchTimer;
use super::travel::{ArrivalStep, is_arrival};
use super::{BatchItem, DecidedStep, Progress, SpokenStep, StepResult, StepRunner, spans};
use parlor_model::Envelope;
use parlor_ports::store::SceneRecord;
use parlor_telemetry::{exemplar, metric};
use std::borrow::Cow;
use std::ops::ControlFlow::{self, Break, Continue};
use std::sync::Arc;
use std::time::Instant;
use std::vec::IntoIter;
use uuid::Uuid;

/// How many events of a batch are decided, then spoken, then settled together, so that each phase's code and data
/// stay in the CPU's cache.
const CHUNK_EVENTS: usize = 16;

pub(crate) struct StepBatch<'a> {
    runner: &'a StepRunner,
    events: &'a [Arc<Envelope>],
    /// The events that are not arrivals.
    lines: Cow<'a, [Arc<Envelope>]>,
    /// The scenes of the lines that are not decided yet.
    scenes: IntoIter<Option<SceneRecord>>,
    /// The results of the arrivals.
    arrival_results: Vec<BatchItem>,
    timer: BatchTimer,
    reach: Reach,
    settled: DecidedBatch,
}

/// A few decided steps of a batch. A step that needs no words is a `Break`.
pub(crate) struct DecidedChunk(Vec<ControlFlow<Progress, DecidedStep>>);

/// The steps of a [`DecidedChunk`] after their words have been generated.
pub(crate) struct SpokenChunk(Vec<ControlFlow<Progress, SpokenStep>>);

impl<'a> StepBatch<'a> {
    /// Loads the scenes; each event may begin a chain of up to `chain` lines. Travellers' arrivals have a step of
    /// their own (`travel.rs`), which is taken first.
    pub(crate) async fn load(
        runner: &'a StepRunner,
        events: &'a [Arc<Envelope>],
        chain: u16,
    ) -> Self {
        let (line_events, arrival_results) = if events.iter().any(is_arrival) {
            let (arrivals, lines): (Vec<_>, Vec<_>) = events.iter().cloned().partition(is_arrival);
            (Cow::Owned(lines), handle_arrivals(runner, &arrivals).await)
        } else {
            (Cow::Borrowed(events), Vec::new())
        };

        let (scenes, timer) = runner.load(&line_events).await;
        if !line_events.is_empty() {
            exemplar::of(first_trace(&line_events), || {
                metrics::histogram!(metric::LOAD_SECONDS).record(timer.loaded);
            });
        }

        Self {
            reach: runner.reach(&scenes, chain).await,
            settled: DecidedBatch::with_capacity(line_events.len()),
            scenes: scenes.into_iter(),
            runner,
            events,
            lines: line_events,
            arrival_results,
            timer,
        }
    }

    /// Decides the next few events; `None` when all are decided.
    pub(crate) async fn decide(&mut self) -> Option<DecidedChunk> {
        // Each decided line has used up its scene, so the undecided ones are the last.
        let undecided = &self.lines[self.lines.len().saturating_sub(self.scenes.len())..];
        let events = undecided.chunks(CHUNK_EVENTS).next()?;
        let mut steps = Vec::with_capacity(events.len());
        for (event, scene) in events.iter().zip(&mut self.scenes) {
            steps.push(self.runner.decide(event, scene, &self.timer, None).await);
        }
        Some(DecidedChunk(steps))
    }

    /// Asks the dialects one after the other: none of them waits here, because slow ones are left to the caller.
    pub(crate) async fn speak(&mut self, decided: DecidedChunk) -> SpokenChunk {
        let mut steps = Vec::with_capacity(decided.0.len());
        for step in decided.0 {
            steps.push(match step {
                Continue(step) => Continue(self.runner.find_words(step).await),
                Break(over) => Break(over),
            });
        }
        SpokenChunk(steps)
    }

    /// Turns words into effects, with the chains that follow from them.
    pub(crate) async fn settle(&mut self, spoken: SpokenChunk) {
        let runner = self.runner;
        let settled = &mut self.settled;
        for step in spoken.0 {
            match step {
                Continue(step) => runner.settle_chain(step, &self.reach, settled).await,
                Break(over) => settled.push(over),
            }
        }
    }

    /// Writes the effects, and returns the result of each event, in order.
    pub(crate) async fn commit(self) -> Vec<BatchItem> {
        if self.lines.is_empty() {
            return self.arrival_results;
        }

        let line_results = self.runner.commit(self.settled).await;
        spans::record_refused(&self.lines, &line_results, self.timer.received_at);
        record_metrics(&self.lines, self.timer.started);
        if self.arrival_results.is_empty() {
            return line_results;
        }

        // Restore the order in which lines and arrivals were delivered.
        let mut line_results = line_results.into_iter();
        let mut arrival_results = self.arrival_results.into_iter();
        self.events
            .iter()
            .map(|event| {
                let result = if is_arrival(event) {
                    arrival_results.next()
                } else {
                    line_results.next()
                };
                result.unwrap_or(BatchItem::Over(StepResult::Nothing))
            })
            .collect()
    }
}

async fn handle_arrivals(runner: &StepRunner, arrivals: &[Arc<Envelope>]) -> Vec<BatchItem> {
    let taken_at = runner.clock().now();
    let started = Instant::now();
    let steps = arrivals
        .iter()
        .filter_map(|event| ArrivalStep::of(event, taken_at));
    let results = runner.receive_arrivals(steps.collect()).await;
    spans::record_refused(arrivals, &results, taken_at);
    record_metrics(arrivals, started);
    results
}

/// The trace that represents a batch in the exemplars of metrics.
fn first_trace(events: &[Arc<Envelope>]) -> Option<Uuid> {
    events.first().map(|event| event.trace_id())
}

fn record_metrics(events: &[Arc<Envelope>], started: Instant) {
    let took = started.elapsed();
    exemplar::of(first_trace(events), || {
        metrics::histogram!(metric::BATCH_SIZE).record(events.len() as f64);
        metrics::histogram!(metric::STEP_SECONDS).record(took);
    });
}
