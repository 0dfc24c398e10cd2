//! Generates the words of a plan, and computes the retry delay when none are available.

use futures::future::try_join_all;
use parking_lot::Mutex;
use parlor_engine::{Plan, PlannedLine, WordSource};
use parlor_model::{Dice, EventId, LineMarks};
use parlor_ports::trace::{self, ActiveSpan, Span, SpanContext, SpanKind, Tracer};
use parlor_ports::{PortError, PortResult};
use parlor_runtime::{Dialects, RunningWorld};
use parlor_services::dialect::Utterance;
use std::time::{Duration, Instant};

/// The spans of a step's lines are numbered from here, after those of its other parts.
const LINES_FROM: u64 = 8;

/// The approximate length of the first wait.
const WAIT_FIRST: Duration = Duration::from_millis(500);
/// The upper limit of our own backoff.
const WAIT_LONGEST: Duration = Duration::from_secs(60);
/// The longest delay that the other side may request.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(3_600);

/// What a character says when both its dialect and its fallback failed, so that the conversation continues.
pub const SPEECHLESS: &str = "…";

/// True when one of the plan's lines needs a dialect that is slow.
pub(crate) fn is_slow(dialects: &Dialects, plan: &Plan) -> bool {
    plan.lines.iter().any(|line| match &line.words {
        WordSource::Given(_) => false,
        WordSource::Prompt(prompt) => dialects
            .get(&prompt.speaker.dialect)
            .is_some_and(|dialect| dialect.is_slow()),
    })
}

/// Generates the words of all lines of a plan concurrently, within the span `parent`.
///
/// # Errors
/// Retryable: words for one of the lines may be available later, so none of the plan is said now.
pub(crate) async fn speak(
    running: &RunningWorld,
    plan: &Plan,
    parent: SpanContext,
    line_spans: Option<&LineSpans>,
) -> PortResult<Vec<Utterance>> {
    let Some(line_spans) = line_spans else {
        // A single line needs no join.
        if let [line] = plan.lines.as_slice() {
            let active_span = ActiveSpan::in_context(parent);
            return Ok(vec![active_span.scope(speak_line(running, line)).await?]);
        }
        let lines = plan.lines.iter().map(|line| speak_line(running, line));
        return ActiveSpan::in_context(parent)
            .scope(try_join_all(lines))
            .await;
    };
    let lines = (0..).zip(&plan.lines);
    try_join_all(lines.map(|(index, line)| line_spans.speak_traced(running, line, index))).await
}

/// Collects the spans of a plan's lines, which are children of `parent`.
pub(crate) struct LineSpans {
    pub(super) tracer: &'static dyn Tracer,
    pub(super) parent: SpanContext,
    pub(super) spans: Mutex<Vec<Span>>,
}

impl LineSpans {
    /// Generates the words of the plan's line at `index`, and adds a span if a dialect was asked.
    async fn speak_traced(
        &self,
        running: &RunningWorld,
        line: &PlannedLine,
        index: u64,
    ) -> PortResult<Utterance> {
        let WordSource::Prompt(prompt) = &line.words else {
            return speak_line(running, line).await;
        };

        let id = trace::child_span_id(self.parent.span, LINES_FROM + index);
        let active_span = ActiveSpan::in_context(SpanContext::new(self.parent.trace, id));
        let began = self.tracer.now();
        let started = Instant::now();
        let spoken = active_span.scope(speak_line(running, line)).await;

        let name = format!("speak {}", prompt.speaker.dialect);
        let mut span = Span::new(self.parent, id, SpanKind::Internal, name)
            .with_timing(began, started.elapsed())
            .with_attribute("parlor.character", prompt.speaker.slug.as_str())
            .with_attribute("parlor.dialect", prompt.speaker.dialect.as_str());
        match &spoken {
            Ok(said) => span = span.with_attribute("parlor.fallback", said.marks.fallback),
            Err(error) => span = span.failed_with(error),
        }
        self.spans.lock().push(span);
        spoken
    }
}

/// Returns the words of a line, asking its dialect unless they are given. `Err` is always retryable: after any other
/// failure, the character says a placeholder that is marked as a fallback.
async fn speak_line(running: &RunningWorld, line: &PlannedLine) -> PortResult<Utterance> {
    let prompt = match &line.words {
        WordSource::Given(text) => return Ok(Utterance::new(text)),
        WordSource::Prompt(prompt) => prompt,
    };

    let started = Instant::now();
    let dialect = &prompt.speaker.dialect;
    let spoken = match running.runtime.dialects.get(dialect) {
        Some(dialect) => dialect.speak(prompt).await,
        None => Err(unknown_dialect(dialect)),
    };
    running.meters.count(dialect, &spoken, started.elapsed());

    match spoken {
        Err(error) if !error.is_retryable() => {
            tracing::warn!(character = %prompt.speaker.slug, %error, "no words found");
            Ok(Utterance {
                marks: LineMarks::of_fallback(),
                ..Utterance::new(SPEECHLESS)
            })
        }
        spoken => spoken,
    }
}

pub fn unknown_dialect(name: &str) -> PortError {
    PortError::terminal("dialect", format!("'{name}' does not exist"))
}

/// How long an event waits after `tries` earlier failures to get words. The limit doubles each time, up to a minute,
/// and the event's own dice pick between half and all of it, so that events that failed together don't retry
/// together. Any delay that the other side asked for is added first.
pub(crate) fn retry_delay(
    seed: u64,
    event: EventId,
    tries: u32,
    retry_after: Option<Duration>,
) -> Duration {
    let ceiling = WAIT_FIRST
        .saturating_mul(1_u32.checked_shl(tries).unwrap_or(u32::MAX))
        .min(WAIT_LONGEST);
    let mut roll = Dice::new(seed, event.0).roll(&format!("wait {tries}"));
    let backoff = ceiling / 2 + (ceiling / 2).mul_f64(roll.unit());
    retry_after.unwrap_or_default().min(RETRY_AFTER_MAX) + backoff
}

#[cfg(test)]
mod tests {
    use super::*;
    use uuid::Uuid;

    #[test]
    fn waits_double_up_to_a_minute_and_differ_between_events() {
        let event = |n| EventId(Uuid::from_u128(n));
        let waits: Vec<_> = (0..200)
            .map(|tries| retry_delay(7, event(1), tries, None))
            .collect();

        assert!(waits[0] >= WAIT_FIRST / 2 && waits[0] <= WAIT_FIRST);
        assert!(waits[3] >= WAIT_FIRST * 4 && waits[3] <= WAIT_FIRST * 8);
        assert!(
            waits[8..]
                .iter()
                .all(|w| (WAIT_LONGEST / 2..=WAIT_LONGEST).contains(w))
        );
        assert_eq!(retry_delay(7, event(1), 5, None), waits[5]);
        assert_ne!(retry_delay(7, event(2), 5, None), waits[5]);
    }

    #[test]
    fn a_wait_is_at_least_the_requested_delay() {
        let retry_after = Duration::from_secs(90);
        let wait = retry_delay(7, EventId(Uuid::from_u128(1)), 0, Some(retry_after));
        assert!(wait > retry_after && wait <= retry_after + WAIT_FIRST);
    }
}
