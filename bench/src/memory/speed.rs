//! Measures the cost of recall with a long past, and with one that is a tenth as long.

use super::house::{MemoryHouse, OpenHouse};
use super::past::{PastChat, PastLine, PastTalks};
use crate::report::{Figure, Report, Target, spread};
use crate::setting::{Servers, Setting};
use chrono::TimeDelta;
use parlor_telemetry::metric;

const CHAT_LINES: usize = 100;
const CHAT_EVERY: TimeDelta = TimeDelta::hours(12);
const QUESTIONS: usize = 400;
/// A prime, so that few lines are alike.
const STRIDE: usize = 7_919;

/// What each answer cost, in the order of the questions.
#[derive(Default)]
struct RecallCosts {
    recall_ms: Vec<f64>,
    read_bytes: Vec<f64>,
    answer_ms: Vec<f64>,
    /// The time for the same question in a blank chat, which recalls nothing.
    blank_answer_ms: Vec<f64>,
}

pub(super) async fn measure(
    setting: &Setting,
    report: &mut Report,
    talks: &[PastTalks],
    lines: usize,
) -> anyhow::Result<()> {
    let pasts = [lines / 10, lines].map(|lines| long_past(setting, talks, lines));
    measure_on(setting, report, None, &pasts).await?;
    let servers = setting.servers("memory").await?;
    let measured = measure_on(setting, report, Some(&servers), &pasts).await;
    servers.end().await.and(measured)
}

async fn measure_on(
    setting: &Setting,
    report: &mut Report,
    postgres: Option<&Servers>,
    [short, long]: &[PastTalks; 2],
) -> anyhow::Result<()> {
    let store = postgres.map_or("SQLite", |_| "PostgreSQL");
    let house = MemoryHouse::with(setting, postgres, &[short, long]).await?;
    let fake_embeddings = format!("openai:chance@{}/v1", house.model.url);
    for (way, embeddings) in [
        ("words", None),
        ("words and meaning", Some(fake_embeddings.as_str())),
    ] {
        let open = house.open(embeddings).await?;
        let tenth = costs(&open, 0, short).await?;
        let whole = costs(&open, 1, long).await?;
        let resident = open.server.peak_rss_bytes()? as f64 / 1e6;
        open.server.stop().await?;

        let title = format!("recall by {way}, {} lines on {store}", long.lines().count());
        let figure = |name: &str, unit, value: f64| {
            Figure::new(format!("{title}: {name}"), unit, spread(&[value]))
        };
        let median = |values: &[f64]| spread(&values[1..]).median;
        let slowest = figure("p99", "ms", p99(&whole.recall_ms));
        report.add(match embeddings {
            None => slowest.target(Target::AtMost(20.0)),
            Some(_) => slowest,
        });
        let growth = figure(
            "÷ a tenth of the lines",
            "",
            median(&whole.recall_ms) / median(&tenth.recall_ms),
        );
        report.add(match embeddings {
            None => growth.target(Target::AtMost(3.0)),
            Some(_) => growth,
        });
        for (name, unit, value) in [
            ("median", "ms", median(&whole.recall_ms)),
            (
                "the answer ÷ one without memory",
                "",
                median(&whole.answer_ms) / median(&whole.blank_answer_ms),
            ),
            (
                "most read for an answer but the first",
                "bytes",
                spread(&whole.read_bytes[1..]).max,
            ),
            ("the first after a start", "ms", whole.recall_ms[0]),
            ("read for the first", "MB", whole.read_bytes[0] / 1e6),
            ("the server's peak memory", "MB", resident),
        ] {
            report.add(figure(name, unit, value));
        }
    }
    Ok(())
}

async fn costs(
    open: &OpenHouse<'_>,
    person: usize,
    past: &PastTalks,
) -> anyhow::Result<RecallCosts> {
    let visitor = open.visitor(person, past).await?;
    let so_far = async || {
        let metrics = open.metrics().await?;
        let seconds = metrics.sum(&format!("{}_sum", metric::RECALL_SECONDS))?;
        anyhow::Ok((
            seconds.unwrap_or(0.0),
            metrics.sum(metric::RECALL_BYTES)?.unwrap_or(0.0),
        ))
    };

    let mut costs = RecallCosts::default();
    for question in past.questions.iter().cycle().take(QUESTIONS) {
        let (seconds_before, bytes_before) = so_far().await?;
        let (_, took) = open.ask(&visitor, &question.text, false).await?;
        let (seconds, bytes) = so_far().await?;
        costs.recall_ms.push((seconds - seconds_before) * 1e3);
        costs.read_bytes.push(bytes - bytes_before);
        costs.answer_ms.push(took.as_secs_f64() * 1e3);
        let (_, took) = open.ask(&visitor, &question.text, true).await?;
        costs.blank_answer_ms.push(took.as_secs_f64() * 1e3);
    }
    Ok(costs)
}

fn p99(values: &[f64]) -> f64 {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    sorted[(sorted.len() * 99).div_ceil(100) - 1]
}

/// Builds a long past in which each line joins the first half of one real line to the second half
/// of another. The vocabulary is small for so many lines, so each word occurs in more lines than it
/// would in a real past.
fn long_past(setting: &Setting, talks: &[PastTalks], lines: usize) -> PastTalks {
    let real = talks.iter().flat_map(PastTalks::lines);
    let real: Vec<Vec<_>> = real
        .map(|line| line.text.split_whitespace().collect())
        .collect();
    let line = |number: usize| {
        let first = &real[number % real.len()];
        let second = &real[(number + (1 + number / real.len()) * STRIDE) % real.len()];
        let words = [&first[..first.len() / 2], &second[second.len() / 2..]].concat();
        PastLine {
            is_by_person: number.is_multiple_of(2),
            text: words.join(" "),
        }
    };

    let mut at = setting.clock.now();
    let latest_first = (0..lines.div_ceil(CHAT_LINES)).map(|chat| {
        at -= CHAT_EVERY;
        PastChat {
            at,
            lines: (chat * CHAT_LINES..(chat + 1) * CHAT_LINES)
                .map(line)
                .collect(),
        }
    });
    let mut chats: Vec<_> = latest_first.collect();
    chats.reverse();
    PastTalks {
        chats,
        questions: talks
            .iter()
            .flat_map(|talk| talk.questions.clone())
            .collect(),
        ..talks[0].clone()
    }
}
