//! Measures the cost of streaming a long answer from a model to a person, and how far the text lags
//! when many people are answered at once. The same streams are also sent through a bare relay and
//! the LiteLLM proxy.

mod audience;
mod door;
mod long_talk;
mod servers;

use self::audience::AudienceResult;
use self::door::{Door, DoorKind, SeenAnswer};
use self::servers::{LiteLlm, ParlorServer};
use crate::processors::ProcessTime;
use crate::raw::relay;
use crate::report::{Figure, Report, Target, spread};
use crate::setting::Setting;
use crate::stub::Stub;
use anyhow::Context;
use std::time::Duration;

/// The lengths of answers, in characters. The second is about what a model may write by default.
const LENGTHS: [usize; 3] = [1_000, 4_000, 40_000];
const PIECE_CHARS: usize = 7;
const BARE_RELAY: &str = "bare relay";
const GATHERING_RELAY: &str = "gathering relay";
/// One person gets this many answers in a row, or fewer if the server has used this much processor
/// time.
const ANSWERS_MAX: u32 = 20;
const TIME_MAX: Duration = Duration::from_secs(2);
/// Parlor checks a new model's first ten replies more thoroughly.
const WARM_UP: usize = 12;
/// How long to wait for the server's background work after an answer, such as indexing its words.
const SETTLING: Duration = Duration::from_millis(600);

/// The processor time per answer at one door, in milliseconds, by [`LENGTHS`] and then by round.
type AnswerCosts = [Vec<f64>; LENGTHS.len()];

pub(crate) async fn measure(
    setting: &Setting,
    report: &mut Report,
    people: usize,
) -> anyhow::Result<()> {
    let stub = Stub::start(Duration::ZERO, Duration::ZERO).await?;
    let parlor = ParlorServer::start(setting, &stub, people).await?;
    let relay = relay::start(&stub.url).await?;
    let gathering = relay::start_gathering(&stub.url).await?;

    let door = |name, kind, address, pid| Door {
        name,
        kind,
        address,
        pid,
    };
    let pid = parlor.server.pid()?;
    let mut doors = vec![
        door("Parlor's chat", DoorKind::Chat, parlor.address, pid),
        door("Parlor's /v1", DoorKind::V1, parlor.address, pid),
        door(
            BARE_RELAY,
            DoorKind::Peer("none"),
            relay.address,
            relay.pid()?,
        ),
        door(
            GATHERING_RELAY,
            DoorKind::Peer("none"),
            gathering.address,
            gathering.pid()?,
        ),
    ];

    let litellm = LiteLlm::start(&stub).await;
    // LiteLLM comes last, because it stays busy with its clients after they have given up.
    match &litellm {
        Ok(proxy) => doors.push(door(
            "LiteLLM 1.108.22",
            DoorKind::Peer(LiteLlm::KEY),
            proxy.address,
            proxy.pid,
        )),
        Err(error) => println!("LiteLLM is left out: {error:#}"),
    }

    let costs = costs(&doors, setting.rounds).await?;
    report_costs(report, &doors, &costs);
    long_talk::measure(doors[0], setting.rounds, report).await?;

    let mut audiences = Vec::new();
    for door in &doors {
        match audience::listen(*door, &stub, people).await {
            Ok(result) => {
                result.add_to_report(report);
                audiences.push((*door, result));
            }
            Err(error) if !door.is_parlor() => println!("{people} people are left out: {error:#}"),
            Err(error) => return Err(error),
        }
    }

    report_audience_ratios(report, &audiences);
    parlor.server.stop().await
}

/// Measures the cost of an answer at each door, alternating between the doors.
async fn costs(doors: &[Door], rounds: u32) -> anyhow::Result<Vec<AnswerCosts>> {
    for door in doors {
        for mut asker in door.let_in(WARM_UP).await? {
            let mut seen = SeenAnswer::new(LENGTHS[0], PIECE_CHARS, Duration::ZERO);
            asker.ask(&mut seen).await.with_context(|| door.name)?;
        }
    }
    tokio::time::sleep(SETTLING).await;

    let mut costs = vec![AnswerCosts::default(); doors.len()];
    for _ in 0..rounds {
        for (length, chars) in LENGTHS.into_iter().enumerate() {
            for (door, costs) in doors.iter().zip(&mut costs) {
                let cost = cost(*door, chars).await.with_context(|| door.name)?;
                costs[length].push(cost.as_secs_f64() * 1e3);
            }
        }
    }
    Ok(costs)
}

/// Returns the server's processor time per answer for one person, with a model that sends its text
/// without pauses.
async fn cost(door: Door, chars: usize) -> anyhow::Result<Duration> {
    let mut asker = door.let_in(1).await?.pop().context("one is let in")?;
    let before = ProcessTime::of(door.pid)?;
    let took = || anyhow::Ok(ProcessTime::of(door.pid)?.since(&before));
    let mut answers = 0;
    while answers < ANSWERS_MAX && took()? < TIME_MAX {
        let mut seen = SeenAnswer::new(chars, PIECE_CHARS, Duration::ZERO);
        asker.ask(&mut seen).await?;
        answers += 1;
    }
    tokio::time::sleep(SETTLING).await;
    Ok(took()? / answers)
}

fn ratio(name: String, above: &[f64], below: &[f64]) -> Figure {
    let ratios: Vec<_> = above.iter().zip(below).map(|(a, b)| a / b).collect();
    Figure::new(name, "", spread(&ratios))
}

fn report_costs(report: &mut Report, doors: &[Door], costs: &[AnswerCosts]) {
    let all = || doors.iter().zip(costs);
    for (length, chars) in LENGTHS.into_iter().enumerate() {
        let title = |door: &Door| format!("processor time for {chars} characters, {}", door.name);
        for (door, costs) in all() {
            let figure = Figure::new(title(door), "ms", spread(&costs[length]));
            report.add(match chars == LENGTHS[1] && door.is_parlor() {
                true => figure.target(Target::AtMost(10.0)),
                false => figure,
            });
        }

        for (door, ours) in all().filter(|(door, _)| door.is_parlor()) {
            for (other, theirs) in all().filter(|(other, _)| !other.is_parlor()) {
                let name = format!("{} ÷ {}", title(door), other.name);
                let figure = ratio(name, &ours[length], &theirs[length]);
                let has_target = chars == LENGTHS[1]
                    && door.kind == DoorKind::Chat
                    && [BARE_RELAY, GATHERING_RELAY].contains(&other.name);
                report.add(match has_target {
                    true => figure.target(Target::AtMost(3.0)).multiple_of_bare_time(),
                    false => figure,
                });
            }
        }
    }

    for (door, [_, usual, long]) in all().filter(|(door, _)| door.is_parlor()) {
        let name = format!("processor time for ten times the characters, {}", door.name);
        report.add(ratio(name, long, usual).target(Target::AtMost(12.0)));
    }
}

fn report_audience_ratios(report: &mut Report, audiences: &[(Door, AudienceResult)]) {
    for (_, ours) in audiences.iter().filter(|(door, _)| door.is_parlor()) {
        for (other, theirs) in audiences.iter().filter(|(door, _)| !door.is_parlor()) {
            let name = |what: &str| format!("{}: {what} ÷ {}", ours.title(), other.name);
            report.add(ratio(name("p99"), &[ours.p99_ms()], &[theirs.p99_ms()]));
            // Processor time is comparable only if both servers delivered every answer.
            if ours.is_whole() && theirs.is_whole() {
                let seconds = |result: &AudienceResult| [result.took.as_secs_f64()];
                report.add(ratio(
                    name("processor time"),
                    &seconds(ours),
                    &seconds(theirs),
                ));
            }
        }
    }
}
