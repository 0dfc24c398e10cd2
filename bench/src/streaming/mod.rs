//! Measures the cost of streaming a long answer from a model to a person, and how far the text lags
//! when many people are answered at once. The same streams are also sent through a bare relay and
//! the LiteLLM proxy.

mod audience;
mod endpoint;
mod long_talk;
mod servers;

use self::audience::AudienceResult;
use self::endpoint::{Endpoint, EndpointKind, SeenAnswer};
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

/// The processor time per answer at one endpoint, in milliseconds, by [`LENGTHS`] and then by round.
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

    let endpoint = |name, kind, address, pid| Endpoint {
        name,
        kind,
        address,
        pid,
    };
    let pid = parlor.server.pid()?;
    let mut endpoints = vec![
        endpoint("Parlor's chat", EndpointKind::Chat, parlor.address, pid),
        endpoint("Parlor's /v1", EndpointKind::V1, parlor.address, pid),
        endpoint(
            BARE_RELAY,
            EndpointKind::Peer("none"),
            relay.address,
            relay.pid()?,
        ),
        endpoint(
            GATHERING_RELAY,
            EndpointKind::Peer("none"),
            gathering.address,
            gathering.pid()?,
        ),
    ];

    let litellm = LiteLlm::start(&stub).await;
    // LiteLLM comes last, because it stays busy with its clients after they have given up.
    match &litellm {
        Ok(proxy) => endpoints.push(endpoint(
            "LiteLLM 1.108.22",
            EndpointKind::Peer(LiteLlm::KEY),
            proxy.address,
            proxy.pid,
        )),
        Err(error) => println!("LiteLLM is left out: {error:#}"),
    }

    let costs = costs(&endpoints, setting.rounds).await?;
    report_costs(report, &endpoints, &costs);
    long_talk::measure(endpoints[0], setting.rounds, report).await?;

    let mut audiences = Vec::new();
    for endpoint in &endpoints {
        match audience::listen(*endpoint, &stub, people).await {
            Ok(result) => {
                result.add_to_report(report);
                audiences.push((*endpoint, result));
            }
            Err(error) if !endpoint.is_parlor() => {
                println!("{people} people are left out: {error:#}")
            }
            Err(error) => return Err(error),
        }
    }

    report_audience_ratios(report, &audiences);
    parlor.server.stop().await
}

/// Measures the cost of an answer at each endpoint, alternating between the endpoints.
async fn costs(endpoints: &[Endpoint], rounds: u32) -> anyhow::Result<Vec<AnswerCosts>> {
    for endpoint in endpoints {
        for mut asker in endpoint.let_in(WARM_UP).await? {
            let mut seen = SeenAnswer::new(LENGTHS[0], PIECE_CHARS, Duration::ZERO);
            asker.ask(&mut seen).await.with_context(|| endpoint.name)?;
        }
    }
    tokio::time::sleep(SETTLING).await;

    let mut costs = vec![AnswerCosts::default(); endpoints.len()];
    for _ in 0..rounds {
        for (length, chars) in LENGTHS.into_iter().enumerate() {
            for (endpoint, costs) in endpoints.iter().zip(&mut costs) {
                let cost = cost(*endpoint, chars)
                    .await
                    .with_context(|| endpoint.name)?;
                costs[length].push(cost.as_secs_f64() * 1e3);
            }
        }
    }
    Ok(costs)
}

/// Returns the server's processor time per answer for one person, with a model that sends its text
/// without pauses.
async fn cost(endpoint: Endpoint, chars: usize) -> anyhow::Result<Duration> {
    let mut asker = endpoint.let_in(1).await?.pop().context("one is let in")?;
    let before = ProcessTime::of(endpoint.pid)?;
    let took = || anyhow::Ok(ProcessTime::of(endpoint.pid)?.since(&before));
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

fn report_costs(report: &mut Report, endpoints: &[Endpoint], costs: &[AnswerCosts]) {
    let all = || endpoints.iter().zip(costs);
    for (length, chars) in LENGTHS.into_iter().enumerate() {
        let title = |endpoint: &Endpoint| {
            format!("processor time for {chars} characters, {}", endpoint.name)
        };
        for (endpoint, costs) in all() {
            let figure = Figure::new(title(endpoint), "ms", spread(&costs[length]));
            report.add(match chars == LENGTHS[1] && endpoint.is_parlor() {
                true => figure.target(Target::AtMost(10.0)),
                false => figure,
            });
        }

        for (endpoint, ours) in all().filter(|(endpoint, _)| endpoint.is_parlor()) {
            for (other, theirs) in all().filter(|(other, _)| !other.is_parlor()) {
                let name = format!("{} ÷ {}", title(endpoint), other.name);
                let figure = ratio(name, &ours[length], &theirs[length]);
                let has_target = chars == LENGTHS[1]
                    && endpoint.kind == EndpointKind::Chat
                    && [BARE_RELAY, GATHERING_RELAY].contains(&other.name);
                report.add(match has_target {
                    true => figure.target(Target::AtMost(3.0)).multiple_of_bare_time(),
                    false => figure,
                });
            }
        }
    }

    for (endpoint, [_, usual, long]) in all().filter(|(endpoint, _)| endpoint.is_parlor()) {
        let name = format!(
            "processor time for ten times the characters, {}",
            endpoint.name
        );
        report.add(ratio(name, long, usual).target(Target::AtMost(12.0)));
    }
}

fn report_audience_ratios(report: &mut Report, audiences: &[(Endpoint, AudienceResult)]) {
    for (_, ours) in audiences
        .iter()
        .filter(|(endpoint, _)| endpoint.is_parlor())
    {
        for (other, theirs) in audiences
            .iter()
            .filter(|(endpoint, _)| !endpoint.is_parlor())
        {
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
