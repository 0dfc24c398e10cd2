//! Streams answers to many people at once, at a model's pace, and measures how far their text lags
//! behind the model.

use super::endpoint::{Asker, Endpoint, EndpointKind, SeenAnswer};
use crate::processors::{ProcessTime, Ticks};
use crate::report::{Figure, Report, Target, spread};
use crate::stub::Stub;
use anyhow::{Context, ensure};
use chrono::{DateTime, Utc};
use parlor_model::{Clock, SystemClock};
use parlor_sandbox::Samples;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout_at};

/// 1,000 tokens, 50 a second.
const CHARS: usize = 4_000;
const TOKEN_CHARS: usize = 4;
const TOKENS_APART: Duration = Duration::from_millis(20);
/// Everybody asks within this time.
const ASKING: Duration = Duration::from_secs(1);
/// The model finishes after 21 s. A person who has waited this long gives up.
const TIMEOUT: Duration = Duration::from_secs(30);

/// What the people at one endpoint saw.
pub(super) struct AudienceResult {
    endpoint: Endpoint,
    people: usize,
    whole: usize,
    /// For each token, the time from the model producing it until the person received it or gave
    /// up.
    behind: Samples,
    /// For each person, the time from sending their line until the first words arrived or they gave
    /// up.
    first_words: Samples,
    /// The server's processor time.
    pub(super) took: Duration,
    idle_percent: f64,
}

pub(super) async fn listen(
    endpoint: Endpoint,
    stub: &Stub,
    people: usize,
) -> anyhow::Result<AudienceResult> {
    let askers = endpoint.let_in(people).await?;
    let before = ProcessTime::of(endpoint.pid)?;
    let ticks = Ticks::now()?;
    let began = Instant::now();

    let mut asking = JoinSet::new();
    for (n, asker) in askers.into_iter().enumerate() {
        let at = began + ASKING.mul_f64(n as f64 / people as f64);
        asking.spawn(one(asker, at, began + TIMEOUT));
    }

    let mut answers = Vec::with_capacity(people);
    // Nobody leaves until all are done, since that would affect the measurement.
    let mut staying = Vec::with_capacity(people);
    let mut whole = 0;
    while let Some(done) = asking.join_next().await {
        let (asker, seen, is_whole) = done?.with_context(|| endpoint.name)?;
        whole += usize::from(is_whole);
        answers.push(seen);
        staying.push(asker);
    }

    let ended = SystemClock.now();
    let took = ProcessTime::of(endpoint.pid)?.since(&before);
    let idle_percent = Ticks::now()?.since(ticks).idle;

    let begun = stub.begun().await?;
    let behind = answers.iter().flat_map(|seen| {
        let begun = begun.get(&seen.order.number);
        begun.map_or_else(Vec::new, |begun| delays(seen, *begun, ended))
    });
    let behind: Samples = behind.collect();
    ensure!(
        !behind.is_empty(),
        "{} never asked the model",
        endpoint.name
    );
    let first_words = answers.iter().map(|seen| {
        let first = seen.arrivals.first().map_or(ended, |(at, _)| *at);
        between(seen.asked_at, first)
    });
    Ok(AudienceResult {
        endpoint,
        people,
        whole,
        behind,
        first_words: first_words.collect(),
        took,
        idle_percent,
    })
}

/// Asks at time `at`. Returns the asker, what they received, and whether it was complete by
/// `until`.
async fn one(
    mut asker: Asker,
    at: Instant,
    until: Instant,
) -> anyhow::Result<(Asker, SeenAnswer, bool)> {
    sleep_until(at).await;
    let mut seen = SeenAnswer::new(CHARS, TOKEN_CHARS, TOKENS_APART);
    let ended = timeout_at(until, asker.ask(&mut seen)).await.ok();
    Ok((asker, seen, ended.transpose()?.is_some()))
}

/// Returns the delay of each piece of an answer that the model began at `begun`.
fn delays(seen: &SeenAnswer, begun: DateTime<Utc>, ended: DateTime<Utc>) -> Vec<Duration> {
    let order = seen.order;
    let starts = (0..order.chars).step_by(order.piece_chars);
    let delay = |(start, n): (usize, u32)| {
        let end = order.chars.min(start + order.piece_chars);
        let arrival = seen.arrivals.partition_point(|(_, chars)| *chars < end);
        let arrived = seen.arrivals.get(arrival).map_or(ended, |(at, _)| *at);
        between(begun + order.pause * n, arrived)
    };
    starts.zip(0..).map(delay).collect()
}

fn between(from: DateTime<Utc>, to: DateTime<Utc>) -> Duration {
    (to - from).to_std().unwrap_or_default()
}

impl AudienceResult {
    /// The common prefix of the figures' names.
    pub(super) fn title(&self) -> String {
        let people = self.people;
        let setting = match self.endpoint.is_parlor() {
            true => format!(" with llm_concurrency_max = {people}"),
            false => String::new(),
        };
        format!(
            "{people} people at 50 tokens/s, {}{setting}",
            self.endpoint.name
        )
    }

    pub(super) fn p99_ms(&self) -> f64 {
        self.behind.quantile(0.99)
    }

    pub(super) fn is_whole(&self) -> bool {
        self.whole == self.people
    }

    pub(super) fn add_to_report(&self, report: &mut Report) {
        let mut add = |what: &str, unit, value: f64, target: Option<Target>| {
            let figure = Figure::new(format!("{}: {what}", self.title()), unit, spread(&[value]));
            report.add(match target.filter(|_| self.endpoint.is_parlor()) {
                Some(target) => figure.target(target),
                None => figure,
            });
        };

        let whole = 100.0 * self.whole as f64 / self.people as f64;
        add(
            &format!("texts whole within {TIMEOUT:?}"),
            "%",
            whole,
            Some(Target::AtLeast(100.0)),
        );
        add(
            "behind the model, p50",
            "ms",
            self.behind.quantile(0.5),
            None,
        );
        add(
            "behind the model, p99",
            "ms",
            self.p99_ms(),
            Some(Target::AtMost(if self.endpoint.kind == EndpointKind::V1 {
                100.0
            } else {
                250.0
            })),
        );
        add(
            "behind the model, most",
            "ms",
            self.behind.quantile(1.0),
            None,
        );
        add(
            "line to first words, p99",
            "ms",
            self.first_words.quantile(0.99),
            None,
        );
        add("processor time", "s", self.took.as_secs_f64(), None);
        add("processors idle", "%", self.idle_percent, None);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_piece_is_delayed_until_it_has_fully_arrived_or_the_person_gives_up() {
        let at = |ms| DateTime::UNIX_EPOCH + Duration::from_millis(ms);
        let mut seen = SeenAnswer::new(16, 4, Duration::from_millis(20));
        seen.arrivals = vec![(at(5), 6), (at(70), 12)];
        let expected = [5, 50, 30, 940].map(Duration::from_millis);
        assert_eq!(delays(&seen, at(0), at(1_000)), expected);
    }
}
