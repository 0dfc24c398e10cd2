//! The metrics of a world's dialects.

use foldhash::HashMap;
use metrics::{Counter, Histogram};
use parlor_ports::PortResult;
use parlor_services::dialect::Utterance;
use parlor_telemetry::{exemplar, metric};
use std::time::Duration;

/// Counts the lines of each dialect of a world. The metric handles are looked up once: under load a lookup would
/// cost as much as many lines do.
pub struct DialectMeters(HashMap<String, DialectMeter>);

struct DialectMeter {
    seconds: Histogram,
    spoken: Counter,
    fallback: Counter,
    /// Lines that failed with a retryable error.
    later: Counter,
    failed: Counter,
}

impl DialectMeters {
    pub(crate) fn of<'a>(dialects: impl Iterator<Item = &'a String>) -> Self {
        Self(
            dialects
                .map(|name| (name.clone(), DialectMeter::of(name)))
                .collect(),
        )
    }

    /// Records the outcome and the duration of one line.
    pub fn count(&self, dialect: &str, spoken: &PortResult<Utterance>, took: Duration) {
        match self.0.get(dialect) {
            Some(meter) => meter.count(spoken, took),
            None => DialectMeter::of(dialect).count(spoken, took),
        }
    }
}

impl DialectMeter {
    fn of(dialect: &str) -> Self {
        Self {
            seconds: metrics::histogram!(metric::DIALECT_SECONDS, "dialect" => dialect.to_owned()),
            spoken: line_counter(dialect, "spoken"),
            fallback: line_counter(dialect, "fallback"),
            later: line_counter(dialect, "later"),
            failed: line_counter(dialect, "failed"),
        }
    }

    fn count(&self, spoken: &PortResult<Utterance>, took: Duration) {
        exemplar::here(|| self.seconds.record(took));
        let lines = match spoken {
            Ok(said) if said.marks.fallback => &self.fallback,
            Ok(_) => &self.spoken,
            Err(error) if error.is_retryable() => &self.later,
            Err(_) => &self.failed,
        };
        lines.increment(1);
    }
}

fn line_counter(dialect: &str, outcome: &'static str) -> metrics::Counter {
    let dialect = dialect.to_owned();
    metrics::counter!(metric::DIALECT_LINES, "dialect" => dialect, "outcome" => outcome)
}
