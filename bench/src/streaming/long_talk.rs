//! Measures whether a model's answers take more processor time as a talk grows.

use super::PIECE_CHARS;
use super::endpoint::{Asker, Endpoint, SeenAnswer};
use crate::processors::ProcessTime;
use crate::report::{Figure, Report, Target, spread};
use anyhow::Context;
use std::time::Duration;

/// About the length of an ordinary answer.
const ANSWER_CHARS: usize = 300;
/// The answers that are compared. Each is averaged with its neighbours, since only some answers lead to a summary.
const EARLY: u32 = 20;
const LATE: u32 = 600;
const AVERAGED: u32 = 20;

pub(super) async fn measure(
    endpoint: Endpoint,
    rounds: u32,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut early = Vec::new();
    let mut late = Vec::new();
    for _ in 0..rounds {
        let mut asker = endpoint.let_in(1).await?.pop().context("one is let in")?;
        ask(endpoint, &mut asker, EARLY - AVERAGED / 2).await?;
        early.push(ask(endpoint, &mut asker, AVERAGED).await?);
        ask(endpoint, &mut asker, LATE - EARLY - AVERAGED).await?;
        late.push(ask(endpoint, &mut asker, AVERAGED).await?);
    }

    let title = |number| format!("processor time for the {number}th answer in a talk");
    report.add(Figure::new(title(EARLY), "ms", spread(&early)));
    report.add(Figure::new(title(LATE), "ms", spread(&late)));
    let name = format!("{} ÷ the {EARLY}th", title(LATE));
    report.add(super::ratio(name, &late, &early).target(Target::AtMost(1.5)));
    Ok(())
}

/// Asks for this many answers in a row. Returns the server's mean processor time per answer, in
/// milliseconds.
async fn ask(endpoint: Endpoint, asker: &mut Asker, answers: u32) -> anyhow::Result<f64> {
    let before = ProcessTime::of(endpoint.pid)?;
    for _ in 0..answers {
        let mut seen = SeenAnswer::new(ANSWER_CHARS, PIECE_CHARS, Duration::ZERO);
        asker.ask(&mut seen).await?;
    }
    let took = ProcessTime::of(endpoint.pid)?.since(&before) / answers;
    Ok(took.as_secs_f64() * 1e3)
}
