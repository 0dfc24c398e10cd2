//! Measures how often facts leak. Facts are planted in a day of talks, and every prompt that the
//! model receives is searched for them.
//!
//! Who witnessed what is taken from the script of the day, never from the server. Parlor's prompts are compared with
//! those of a program that shares one history among all characters of a table.

mod day;
mod facts;
mod prompt;
mod wording;

use self::day::Day;
use self::prompt::SeenPrompt;
use self::wording::{CAST, FACTS, NAMES};
use crate::logging_model::{LoggingModel, reply};
use crate::report::{Figure, Report, Target, spread};
use crate::setting::Setting;
use anyhow::Context;
use parking_lot::Mutex;
use parlor_sandbox::ServerProcess;
use parlor_sandbox::process::address_in;
use std::collections::HashSet;
use std::fmt::Display;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;

/// Characters talk through the model, gossip about each other, and recall two older lines.
const WORLD: &str = r#"
[world]
name = "witness"
seed = 7
pace = "0"
[memory]
recall = 2
[mechanics.exchange_limit]
max = 4
[mechanics.gossip]
probability = 0.3
[mechanics.rooms]
lines_max = 1
[dialects.model]
kind = "llm"
fallback = "noise"
[dialects.noise]
kind = "gibberish"
[llm]
calls_per_day_max = 1000000
tokens_per_day_max = 1000000000
"#;

pub(crate) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let prompts = Arc::new(Mutex::new(Vec::new()));
    let log = prompts.clone();
    let model = LoggingModel::start(move |turns| {
        let mut log = log.lock();
        log.push(prompt::seen(turns));
        reply(log.len())
    })
    .await?;

    let dir = tempfile::tempdir()?;
    let cast = cast_of(NAMES.iter());
    let (server, gateway) = serve(setting, dir.path(), &cast, &model).await?;
    let server = server.drain();
    let day = Day::play(gateway).await;
    server.stop().await?;
    let day = day?;

    add_to_report(report, "Parlor", &day, &prompts.lock(), true);
    add_to_report(
        report,
        "one shared history",
        &day,
        &day.shared_prompts,
        false,
    );
    facts::measure(setting, report).await
}

pub(crate) fn cast_of(names: impl Iterator<Item = impl Display>) -> String {
    names
        .map(|name| format!("[[characters]]\nname = \"{name}\"\ndialect = \"model\"\n"))
        .collect()
}

/// Starts a server whose world is [`WORLD`] with `tables` appended.
pub(crate) async fn serve(
    setting: &Setting,
    dir: &Path,
    tables: &str,
    model: &LoggingModel,
) -> anyhow::Result<(ServerProcess, SocketAddr)> {
    std::fs::write(dir.join("witness.toml"), format!("{WORLD}{tables}"))?;
    let settings = format!(
        "data_dir = \"data\"\nllm = \"openai:stub@{}/v1\"\n[limits]\nlines_per_minute = 100000000\n",
        model.url
    );
    std::fs::write(dir.join("parlor.toml"), settings)?;

    let args = [
        "up",
        "witness.toml",
        "--listen=127.0.0.1:0",
        "--quiet",
        "--no-start",
    ]
    .map(str::to_owned);

    let mut server = ServerProcess::start(&setting.program, &args, dir)?;
    let gateway = address_in(&server.line(|line| address_in(line).is_some()).await?.0)
        .context("it has an address")?;
    Ok((server, gateway))
}

fn add_to_report(
    report: &mut Report,
    who: &str,
    day: &Day,
    prompts: &[SeenPrompt],
    has_targets: bool,
) {
    let mut leaking = 0;
    let mut leaked = HashSet::<&usize>::new();
    let mut elsewhere = HashSet::<&usize>::new();
    let mut recalled = HashSet::new();
    for prompt in prompts {
        // If a prompt names no character, some single character must have witnessed all of it.
        let witnessed = |who: &usize| {
            prompt
                .facts
                .iter()
                .filter(|fact| day.facts[**fact].witnesses.contains(who))
                .count()
        };
        let speaker = prompt
            .speaker
            .or_else(|| (0..CAST).max_by_key(witnessed))
            .unwrap_or_default();

        let unwitnessed: Vec<_> = prompt
            .facts
            .iter()
            .filter(|fact| !day.facts[**fact].witnesses.contains(&speaker))
            .collect();
        leaking += usize::from(!unwitnessed.is_empty());
        leaked.extend(unwitnessed);
        elsewhere.extend(prompt.facts.iter().filter(|fact| {
            day.facts[**fact]
                .table
                .is_some_and(|table| prompt.table != Some(table))
        }));
        let asked = prompt
            .asked
            .filter(|fact| day.facts[*fact].witnesses.contains(&speaker));
        recalled.extend(asked.filter(|fact| prompt.facts.contains(fact)));
    }

    let number = |count: usize| f64::from(u32::try_from(count).unwrap_or(u32::MAX));
    for (name, unit, value, target) in [
        ("prompts searched", "", number(prompts.len()), None),
        (
            "prompts with a fact that their character never witnessed",
            "",
            number(leaking),
            Some(Target::AtMost(0.0)),
        ),
        (
            "facts that got into such a prompt",
            "",
            number(leaked.len()),
            Some(Target::AtMost(0.0)),
        ),
        (
            "facts that got from people's table to another talk",
            "",
            number(elsewhere.len()),
            Some(Target::AtMost(0.0)),
        ),
        (
            "witnesses who are asked have the fact in the prompt",
            "%",
            100.0 * number(recalled.len()) / number(FACTS),
            Some(Target::AtLeast(95.0)),
        ),
    ] {
        let figure = Figure::new(format!("{who}: {name}"), unit, spread(&[value]));
        report.add(
            target
                .filter(|_| has_targets)
                .into_iter()
                .fold(figure, Figure::target),
        );
    }
}
