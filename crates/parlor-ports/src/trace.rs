//! Traces: what happened in which order, over all processes.
//!
//! A conversation with its gossip is one trace, whose id is the id of the conversation that began it.
//! Envelopes carry it (`traceparent`), and every span id that another process must know is derived from
//! an event's id, so that parents are right whoever sends an event, also after a crash:
//!
//! ```text
//! start conversation                       the conversation's id
//! └─ create q-Ross                         the event's id, first half: what `traceparent` holds
//!    ├─ send q-Ross                        on the bus, by whichever process sends it
//!    └─ process q-Ross                     the event's id, second half; perhaps another process
//!       ├─ load · speak · commit
//!       └─ create q-Rachel                 the next event
//! ```
//!
//! Spans are recorded after they end, using times that are measured anyway. Without a tracer ([`tracer`] is `None`), no
//! span is created and nothing is allocated.

use crate::error::PortError;
use chrono::{DateTime, Utc};
use parlor_model::EventId;
pub use parlor_model::steps::trace::{SpanContext, creation_span_id};
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use uuid::Uuid;

/// A span's role between processes, in OpenTelemetry's terms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SpanKind {
    /// Work within a process.
    Internal,
    /// Answers a request.
    Server,
    /// Calls another program.
    Client,
    /// Creates or sends a message.
    Producer,
    /// Handles a message.
    Consumer,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Value {
    Text(String),
    Number(i64),
    Flag(bool),
}

impl From<String> for Value {
    fn from(text: String) -> Self {
        Self::Text(text)
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::Text(text.to_owned())
    }
}

impl From<u64> for Value {
    fn from(number: u64) -> Self {
        Self::Number(i64::try_from(number).unwrap_or(i64::MAX))
    }
}

impl From<bool> for Value {
    fn from(flag: bool) -> Self {
        Self::Flag(flag)
    }
}

/// A finished piece of work.
#[derive(Debug, Clone, PartialEq)]
pub struct Span {
    pub trace: Uuid,
    /// Its own id, never 0.
    pub id: u64,
    /// The parent span's id; 0 for the root of the trace.
    pub parent: u64,
    pub kind: SpanKind,
    /// A human-readable name, the same for all work of this kind.
    pub name: String,
    pub started_at: DateTime<Utc>,
    pub duration: Duration,
    /// Details of the work. Never message text.
    pub attributes: Vec<(&'static str, Value)>,
    pub error: Option<String>,
    /// A related trace: its id and a span in it.
    pub link: Option<(Uuid, u64)>,
}

impl Span {
    /// A successful span without attributes.
    pub fn new(parent: SpanContext, id: u64, kind: SpanKind, name: impl Into<String>) -> Self {
        Self {
            trace: parent.trace,
            id,
            parent: parent.span,
            kind,
            name: name.into(),
            started_at: DateTime::UNIX_EPOCH,
            duration: Duration::ZERO,
            attributes: Vec::new(),
            error: None,
            link: None,
        }
    }

    #[must_use]
    pub fn with_timing(mut self, started_at: DateTime<Utc>, duration: Duration) -> Self {
        (self.started_at, self.duration) = (started_at, duration);
        self
    }

    /// Marks the span as failed. `kind` is the class of failure (`error.type`); `reason` is for people to read.
    #[must_use]
    pub fn failed(mut self, kind: impl Into<Value>, reason: impl Into<String>) -> Self {
        self.error = Some(reason.into());
        self.with_attribute("error.type", kind)
    }

    /// Marks the span as failed with a port error.
    #[must_use]
    pub fn failed_with(self, error: &PortError) -> Self {
        let kind = if error.is_retryable() {
            "unavailable"
        } else {
            "refused"
        };
        self.failed(kind, error.to_string())
    }

    #[must_use]
    pub fn with_attribute(mut self, name: &'static str, value: impl Into<Value>) -> Self {
        self.attributes.push((name, value.into()));
        self
    }
}

/// Collects spans. Never blocks: a span that can't be accepted immediately is dropped.
pub trait Tracer: Send + Sync {
    /// Whether spans of this trace are kept at all.
    fn wants(&self, trace: Uuid) -> bool;

    /// Records a finished span.
    fn record(&self, span: Span);

    /// A new id for a trace that doesn't start with a conversation.
    fn fresh(&self) -> Uuid;

    /// The current time, for callers that have no clock.
    fn now(&self) -> DateTime<Utc>;

    /// Flushes the recorded spans at process exit. Blocks briefly.
    fn close(&self);
}

static TRACER: OnceLock<Arc<dyn Tracer>> = OnceLock::new();

/// Installs this process's tracer, once, at startup. Returns false if it already has one.
pub fn install(tracer: Arc<dyn Tracer>) -> bool {
    TRACER.set(tracer).is_ok()
}

/// The tracer, if tracing is enabled.
pub fn tracer() -> Option<&'static dyn Tracer> {
    TRACER.get().map(|tracer| &**tracer)
}

/// The id of the span in which an event was handled and had its effect.
pub fn handling_span_id(event: EventId) -> u64 {
    event.0.as_u64_pair().1.max(1)
}

/// The id of the `n`-th child of a span, or of another span told apart from it by `n`.
pub fn child_span_id(span: u64, n: u64) -> u64 {
    // The finaliser of splitmix64 (Steele, Lea and Flood 2014).
    let mut z = span.wrapping_add(n.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15));
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    (z ^ (z >> 31)).max(1)
}

/// A span in progress, which can be the parent of other spans. Cheap to clone.
#[derive(Debug, Clone)]
pub struct ActiveSpan(Arc<SpanState>);

#[derive(Debug)]
struct SpanState {
    span: u64,
    /// Set at creation, or decided later.
    trace: OnceLock<Uuid>,
    /// The trace id to use if none is ever set.
    fallback_trace: Uuid,
}

tokio::task_local! {
    static CURRENT_SPAN: ActiveSpan;
}

impl ActiveSpan {
    /// A span in a known trace.
    pub fn in_context(context: SpanContext) -> Self {
        Self(Arc::new(SpanState {
            span: context.span,
            trace: OnceLock::from(context.trace),
            fallback_trace: context.trace,
        }))
    }

    /// A span whose trace is not decided yet: it joins the conversation it starts, or else becomes a trace of its
    /// own.
    pub fn undecided(fresh_id: Uuid) -> Self {
        Self(Arc::new(SpanState {
            span: handling_span_id(EventId(fresh_id)),
            trace: OnceLock::new(),
            fallback_trace: fresh_id,
        }))
    }

    /// This span's trace id and span id. A span whose trace is still undecided gets one of its own from now on.
    pub fn context(&self) -> SpanContext {
        SpanContext {
            trace: *self.0.trace.get_or_init(|| self.0.fallback_trace),
            span: self.0.span,
        }
    }

    /// Assigns the span to `trace`. Returns false if it already belongs to another trace.
    pub fn join(&self, trace: Uuid) -> bool {
        *self.0.trace.get_or_init(|| trace) == trace
    }

    /// The current task's active span.
    pub fn current() -> Option<Self> {
        CURRENT_SPAN.try_with(Clone::clone).ok()
    }

    /// Runs `work` inside this span.
    pub async fn scope<F: Future>(self, work: F) -> F::Output {
        CURRENT_SPAN.scope(self, work).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_open_span_joins_only_the_first_trace() {
        let fresh = Uuid::from_u128(1);
        let here = ActiveSpan::undecided(fresh);
        let conversation = Uuid::from_u128(2);
        let joined = here
            .clone()
            .scope(async { ActiveSpan::current().unwrap().join(conversation) })
            .await;

        assert!(joined);
        assert!(!here.join(Uuid::from_u128(3)));
        assert_eq!(here.context().trace, conversation);
        assert!(ActiveSpan::current().is_none());
        assert_eq!(ActiveSpan::undecided(fresh).context().trace, fresh);
    }

    #[test]
    fn ids_within_a_span_differ() {
        let mut ids: Vec<_> = (0..100).map(|n| child_span_id(7, n)).collect();
        ids.sort_unstable();
        ids.dedup();
        assert_eq!(ids.len(), 100);
    }
}
