//! Exemplars: a measured value carries the id of its trace, which leads from a slow bucket of a graph to one slow
//! conversation.
//!
//! The code that measures names the trace, and the metrics recorder reads it while it records the value:
//!
//! ```text
//! exemplar::of(conversation, || metrics::histogram!(metric::COMMIT_SECONDS).record(took));
//! ```

use parlor_ports::trace::{self, ActiveSpan};
use std::cell::Cell;
use uuid::Uuid;

thread_local! {
    static TRACE: Cell<Option<Uuid>> = const { Cell::new(None) };
}

/// Attributes the values that `measure` records to this trace, if there is one. With sampling, a dropped trace
/// produces no exemplar, because it would lead nowhere.
pub fn of<T>(trace: impl Into<Option<Uuid>>, measure: impl FnOnce() -> T) -> T {
    let sampled_trace = trace
        .into()
        .filter(|trace| trace::tracer().is_none_or(|tracer| tracer.wants(*trace)));
    let outer_trace = TRACE.replace(sampled_trace);
    let measured = measure();
    TRACE.set(outer_trace);
    measured
}

/// Attributes the values that `measure` records to this task's current trace.
pub fn here<T>(measure: impl FnOnce() -> T) -> T {
    of(
        ActiveSpan::current().map(|here| here.context().trace),
        measure,
    )
}

/// The trace of the value that is being recorded on this thread.
pub fn trace() -> Option<Uuid> {
    TRACE.get()
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_ports::trace::SpanContext;

    #[test]
    fn an_exemplar_has_the_trace_in_which_it_was_measured() {
        let outer = Uuid::from_u128(1);
        let inner = Uuid::from_u128(2);
        let seen = of(outer, || (trace(), of(inner, trace), trace()));
        assert_eq!(seen, (Some(outer), Some(inner), Some(outer)));
        assert_eq!(trace(), None);
    }

    #[tokio::test]
    async fn an_exemplar_belongs_to_the_work_of_its_own_task() {
        let place = SpanContext {
            trace: Uuid::from_u128(1),
            span: 2,
        };
        let seen = ActiveSpan::in_context(place)
            .scope(async { here(trace) })
            .await;
        assert_eq!((seen, here(trace)), (Some(place.trace), None));
    }
}
