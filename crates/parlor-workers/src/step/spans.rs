//! The spans of a step, collected as it runs and recorded when it ends.

use super::timing::EventTimer;
use super::{BatchItem, PendingResult, StepResult};
use crate::step::speak::LineSpans;
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::{Effects, Envelope, OutboxRow};
use parlor_ports::store::CommitOutcome;
use parlor_ports::trace::{self, ActiveSpan, Span, SpanContext, SpanKind, Tracer};
use std::slice;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The parent id of a span that is the root of its trace.
pub(super) const NO_PARENT: u64 = 0;

/// Parts of a step are numbered from here, after its commit.
const PARTS_FROM: u64 = 2;

/// The data needed to record one step's spans.
#[derive(Clone)]
pub struct StepSpans {
    tracer: &'static dyn Tracer,
    delivered: Arc<Envelope>,
    inbox: String,
    began: DateTime<Utc>,
    /// The base of this attempt's span ids; each attempt at the same event has its own.
    base_id: u64,
    parts: Vec<Span>,
}

/// The timing of a finished commit.
pub struct CommitTiming {
    pub began: DateTime<Utc>,
    pub took: Duration,
}

impl StepSpans {
    /// Starts the spans of an event received at `began`, if its trace is sampled.
    pub fn begin(
        delivered: &Arc<Envelope>,
        inbox: impl FnOnce() -> String,
        began: DateTime<Utc>,
    ) -> Option<Box<Self>> {
        let tracer = trace::tracer().filter(|tracer| tracer.wants(delivered.trace_id()))?;
        Some(Box::new(Self {
            tracer,
            delivered: delivered.clone(),
            inbox: inbox(),
            began,
            base_id: attempt_id(delivered, began),
            parts: Vec::new(),
        }))
    }

    /// Starts the spans of an event that has been loaded and decided.
    pub(super) fn of(
        delivered: &Arc<Envelope>,
        inbox: impl FnOnce() -> String,
        timer: &EventTimer,
    ) -> Option<Box<Self>> {
        let mut spans = Self::begin(delivered, inbox, timer.received_at)?;
        let loaded = Duration::from_micros(timer.spoken().loaded);
        spans.add_part("load", timer.received_at, loaded);
        Some(spans)
    }

    /// The parent of the step's parts while the step is running.
    fn context(&self) -> SpanContext {
        SpanContext::new(self.delivered.trace_id(), self.base_id)
    }

    fn next_part_id(&self) -> u64 {
        trace::child_span_id(self.base_id, PARTS_FROM + self.parts.len() as u64)
    }

    /// Adds a finished part of the step.
    pub(crate) fn add_part(&mut self, name: &str, began: DateTime<Utc>, took: Duration) {
        let span = Span::new(
            self.context(),
            self.next_part_id(),
            SpanKind::Internal,
            name,
        );
        self.parts.push(span.with_timing(began, took));
    }

    /// Runs `work` within the trace of `delivered`, and as a part of `spans` if there are any.
    pub async fn during<T>(
        spans: &mut Option<Box<Self>>,
        delivered: &Envelope,
        name: &str,
        work: impl Future<Output = T>,
    ) -> T {
        let Some(spans) = spans else {
            return ActiveSpan::in_context(delivered.traceparent)
                .scope(work)
                .await;
        };
        let active_span = ActiveSpan::in_context(SpanContext::new(
            spans.context().trace,
            spans.next_part_id(),
        ));
        let began = spans.tracer.now();
        let started = Instant::now();
        let done = active_span.scope(work).await;
        spans.add_part(name, began, started.elapsed());
        done
    }

    /// A collector for the spans of the step's lines.
    pub(super) fn line_spans(&self) -> LineSpans {
        LineSpans {
            tracer: self.tracer,
            parent: self.context(),
            spans: Mutex::default(),
        }
    }

    /// Adds the spans of the step's lines, whether or not words were found.
    pub(super) fn add_line_spans(&mut self, line_spans: LineSpans) {
        self.parts.extend(line_spans.spans.into_inner());
    }

    /// Records the step once it is written.
    pub(super) fn end(
        mut self,
        effects: &Effects,
        pending_result: &PendingResult,
        outcome: &CommitOutcome,
        commit: &CommitTiming,
    ) {
        let (is_handled, label) = match (outcome, pending_result) {
            // Lost a race at the place: the arrival is retried and recorded then.
            (CommitOutcome::Stale, PendingResult::Arrived(_)) => return,
            (CommitOutcome::Stale, _) => (false, "handled before"),
            (_, PendingResult::Step | PendingResult::Arrived(_)) => (true, "done"),
            (_, PendingResult::Decided(_)) => (false, "done"),
            (_, PendingResult::Parked) => (false, "parked"),
            (_, PendingResult::Waits(_)) => (false, "waits"),
        };

        self.add_commit(commit);
        if is_handled {
            self.record_handled(commit, &effects.sends);
        } else {
            let id = self.base_id;
            self.record(id, label, commit, &[]);
        }
    }

    fn add_commit(&mut self, written: &CommitTiming) {
        let id = trace::child_span_id(self.base_id, 1);
        let commit = Span::new(self.context(), id, SpanKind::Client, "commit");
        self.parts
            .push(commit.with_timing(written.began, written.took));
    }

    /// Records an answer to a person, which is sent without a commit.
    pub fn answered(self, answer: &OutboxRow) {
        let no_commit = CommitTiming {
            began: self.tracer.now(),
            took: Duration::ZERO,
        };
        self.record_handled(&no_commit, slice::from_ref(answer));
    }

    /// Records a line that was stored.
    pub fn stored(mut self, commit: &CommitTiming) {
        self.add_commit(commit);
        self.record_handled(commit, &[]);
    }

    /// Records the attempt that has handled the event. Its span's id is derived from the event alone.
    fn record_handled(self, last: &CommitTiming, sends: &[OutboxRow]) {
        let id = trace::handling_span_id(self.delivered.original_event().id);
        self.record(id, "done", last, sends);
    }

    /// Records the step's span, its parts (ending with `last`), and the events that it created.
    fn record(self, id: u64, label: &str, last: &CommitTiming, sends: &[OutboxRow]) {
        let took = (last.began - self.began).to_std().unwrap_or_default() + last.took;
        let process = process_span(&self.delivered, id, &self.inbox)
            .with_attribute("parlor.step", label)
            .with_timing(self.began, took);
        self.tracer.record(process);

        for span in self.parts {
            self.tracer.record(Span { parent: id, ..span });
        }
        let step_context = SpanContext::new(self.delivered.trace_id(), id);
        for row in sends {
            record_creation(self.tracer, row, step_context, last);
        }
    }
}

/// Records the events of a batch that can never be handled.
pub(super) fn record_refused(events: &[Arc<Envelope>], taken: &[BatchItem], began: DateTime<Utc>) {
    let Some(tracer) = trace::tracer() else {
        return;
    };
    for (event, taken) in events.iter().zip(taken) {
        if let BatchItem::Over(StepResult::Refused(reason)) = taken
            && tracer.wants(event.trace_id())
        {
            let id = attempt_id(event, began);
            let inbox = event.recipient.as_str();
            let span = process_span(event, id, inbox).failed("refused", reason);
            tracer.record(span.with_timing(began, Duration::ZERO));
        }
    }
}

/// Records the creation of an event, as a child of `cause`.
pub(crate) fn record_creation(
    tracer: &dyn Tracer,
    row: &OutboxRow,
    cause: SpanContext,
    commit: &CommitTiming,
) {
    let trace = row.envelope.trace_id();
    let parent = if trace == cause.trace {
        cause.span
    } else {
        NO_PARENT
    };
    let context = SpanContext::new(trace, parent);
    let id = trace::creation_span_id(row.envelope.id);
    let name = format!("create {}", row.inbox);
    let span = Span::new(context, id, SpanKind::Producer, name);
    let mut span = with_messaging_attributes(span, "create", &row.envelope, &row.inbox)
        .with_timing(commit.began, commit.took);
    // An event that begins another trace is linked to its cause instead.
    span.link = (parent == NO_PARENT).then_some((cause.trace, cause.span));
    tracer.record(span);
}

/// The consumer's span for handling a delivered event.
fn process_span(delivered: &Envelope, id: u64, inbox: &str) -> Span {
    let parent = delivered.traceparent;
    let span = Span::new(parent, id, SpanKind::Consumer, format!("process {inbox}"));
    let recipient_attribute = if delivered.arriving_move().is_some() {
        "parlor.place"
    } else {
        "parlor.character"
    };
    with_messaging_attributes(span, "process", delivered, inbox)
        .with_attribute(recipient_attribute, delivered.recipient.as_str())
}

/// Adds the attributes of a messaging operation, following OpenTelemetry's conventions. The messaging system is
/// added to all spans when they are exported.
pub(crate) fn with_messaging_attributes(
    span: Span,
    operation: &'static str,
    envelope: &Envelope,
    inbox: &str,
) -> Span {
    let conversation = envelope.conversation.to_string();
    span.with_attribute("messaging.operation.name", operation)
        .with_attribute("messaging.operation.type", operation)
        .with_attribute("messaging.destination.name", inbox)
        .with_attribute("messaging.message.id", envelope.id.to_string())
        .with_attribute("messaging.message.conversation_id", conversation)
        .with_attribute("parlor.world", envelope.world.as_str())
}

/// The id of the attempt to handle an event that began at this time.
fn attempt_id(delivered: &Envelope, began: DateTime<Utc>) -> u64 {
    let micros = began.timestamp_micros().unsigned_abs();
    trace::child_span_id(trace::handling_span_id(delivered.id), micros)
}
