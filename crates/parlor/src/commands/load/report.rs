//! The results of a load test.

use super::readers::ReaderCounters;
use parlor_console::output::say;
use serde::Serialize;
use std::collections::{BTreeMap, HashSet};
use std::sync::atomic::Ordering;
use std::time::Duration;

#[derive(Debug, Default)]
pub(super) struct LoadCounters {
    /// The ids of the conversations that were started.
    pub(super) started: HashSet<String>,
    response_times: Vec<Duration>,
    failures: BTreeMap<String, u64>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct LoadReport {
    started: u64,
    /// How many of those ended.
    ended: u64,
    /// Requests that failed, by reason.
    failures: BTreeMap<String, u64>,
    /// From the first request to the end of the last conversation, in seconds.
    seconds: f64,
    /// Messages said in the world meanwhile.
    messages: u64,
    messages_per_second: f64,
    /// Live events received by all readers combined.
    events: u64,
    /// Readers whose stream broke off.
    readers_lost: u64,
    /// Response times of the requests that start a conversation, in milliseconds.
    answer_ms: Quantiles,
}

#[derive(Debug, Serialize)]
struct Quantiles {
    p50: f64,
    p95: f64,
    p99: f64,
    max: f64,
}

impl LoadCounters {
    /// Records the result of `start_one`, and how long the request took.
    pub(super) fn count(&mut self, (result, response_time): (Result<String, String>, Duration)) {
        match result {
            Ok(id) => {
                self.response_times.push(response_time);
                self.started.insert(id);
            }
            Err(reason) => *self.failures.entry(reason).or_default() += 1,
        }
    }

    pub(super) fn report(
        mut self,
        elapsed: Duration,
        reader_counters: &ReaderCounters,
        ended: u64,
    ) -> LoadReport {
        self.response_times.sort_unstable();
        let seconds = elapsed.as_secs_f64().max(0.001);
        let messages = reader_counters.messages.load(Ordering::Relaxed);
        LoadReport {
            started: self.response_times.len() as u64,
            ended,
            seconds,
            messages,
            messages_per_second: messages as f64 / seconds,
            events: reader_counters.events.load(Ordering::Relaxed),
            readers_lost: reader_counters.lost.load(Ordering::Relaxed),
            answer_ms: Quantiles {
                p50: quantile(&self.response_times, 50),
                p95: quantile(&self.response_times, 95),
                p99: quantile(&self.response_times, 99),
                max: quantile(&self.response_times, 100),
            },
            failures: self.failures,
        }
    }
}

impl LoadReport {
    /// Whether no request failed, every conversation ended, and no reader lost its stream.
    pub(super) fn is_success(&self) -> bool {
        self.failures.is_empty() && self.ended == self.started && self.readers_lost == 0
    }

    pub(super) fn print(&self) -> anyhow::Result<()> {
        let Quantiles { p50, p95, p99, max } = self.answer_ms;
        say(&format!(
            "conversations  {} started, {} ended, in {:.1} s",
            self.started, self.ended, self.seconds
        ))?;
        say(&format!(
            "messages       {} ({:.0} a second)",
            self.messages, self.messages_per_second
        ))?;
        say(&format!(
            "start requests p50 {p50:.1} ms, p95 {p95:.1} ms, p99 {p99:.1} ms, at most {max:.1} ms"
        ))?;
        say(&format!(
            "live events    {} received, {} readers cut off",
            self.events, self.readers_lost
        ))?;
        for (reason, count) in &self.failures {
            say(&format!("failed         {count} × {reason}"))?;
        }
        Ok(())
    }
}

/// The value that `percent` of the durations do not exceed (nearest rank), in milliseconds.
fn quantile(sorted: &[Duration], percent: usize) -> f64 {
    let rank = (sorted.len() * percent).div_ceil(100).max(1);
    sorted
        .get(rank - 1)
        .map_or(0.0, |took| took.as_secs_f64() * 1_000.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantiles_are_values_that_were_measured() {
        let sorted: Vec<_> = (1..=200).map(Duration::from_millis).collect();
        let values = [50, 95, 99, 100].map(|percent| quantile(&sorted, percent).round());
        assert_eq!(values, [100.0, 190.0, 198.0, 200.0]);
        assert_eq!(quantile(&sorted[..1], 50).round(), 1.0);
        assert_eq!(quantile(&[], 99), 0.0);
    }
}
