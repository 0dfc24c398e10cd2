//! The root spans of traces. They cover what people start and say, and are recorded after it has been written.

use super::StepRunner;
use super::spans::{CommitTiming, NO_PARENT, record_creation};
use chrono::{DateTime, Utc};
use parlor_model::{ConversationId, EventId, MessageId, OutboxRow, Slug};
use parlor_ports::trace::{self, ActiveSpan, Span, SpanContext, SpanKind, Tracer};
use std::time::Instant;
use uuid::Uuid;

/// Times work that starts a trace, if tracing is on.
pub struct RootSpan(Option<(&'static dyn Tracer, DateTime<Utc>, Instant)>);

impl RootSpan {
    pub fn begin(runner: &StepRunner) -> Self {
        Self(trace::tracer().map(|tracer| (tracer, runner.clock().now(), Instant::now())))
    }

    /// Records that something with the id `trace` was started and that these events are being sent. The span is the
    /// root of its trace, or a child of the request that started it. A request that belongs to another trace stays
    /// in that trace, and the two are linked.
    pub fn started(&self, name: &str, world: &Slug, trace: Uuid, sends: &[OutboxRow]) {
        if !self.wants(trace) {
            return;
        }

        let mut parent = NO_PARENT;
        let mut link = None;
        if let Some(request) = ActiveSpan::current() {
            let is_in_same_trace = request.join(trace);
            let context = request.context();
            if is_in_same_trace {
                parent = context.span;
            } else {
                link = Some((context.trace, context.span));
            }
        }

        let context = SpanContext::new(trace, parent);
        let id = trace::creation_span_id(EventId(trace));
        let mut span = Span::new(context, id, SpanKind::Internal, name);
        span.link = link;
        self.record(span, world, sends);
    }

    /// Records that a person said a line in a session, and the event that announces it.
    pub fn said(&self, session: ConversationId, line: MessageId, world: &Slug, event: OutboxRow) {
        let context = SpanContext::of_event(session.0, EventId(session.0));
        let id = trace::handling_span_id(EventId(line.0));
        let span = Span::new(context, id, SpanKind::Internal, "say");
        self.record(span, world, &[event]);
    }

    /// Whether this trace is sampled.
    pub fn wants(&self, trace: Uuid) -> bool {
        self.0.is_some_and(|(tracer, ..)| tracer.wants(trace))
    }

    fn record(&self, span: Span, world: &Slug, sends: &[OutboxRow]) {
        let Some((tracer, began, started)) = self.0 else {
            return;
        };
        let took = started.elapsed();
        let cause = SpanContext::new(span.trace, span.id);
        let conversation = span.trace.to_string();
        tracer.record(
            span.with_timing(began, took)
                .with_attribute("parlor.world", world.as_str())
                .with_attribute("parlor.conversation", conversation),
        );
        for row in sends {
            record_creation(tracer, row, cause, &CommitTiming { began, took });
        }
    }
}
