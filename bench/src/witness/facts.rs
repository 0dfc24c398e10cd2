//! Measures leaks of the facts in a world file, and how much those facts delay an answer. The same
//! questions go alternately to a server that has the facts and to one that has none.

use super::{cast_of, serve};
use crate::logging_model::{LoggingModel, SUMMARY, reply};
use crate::people::Person;
use crate::report::{Figure, Report, Target, spread};
use crate::setting::Setting;
use anyhow::Context;
use parking_lot::Mutex;
use serde_json::json;
use std::sync::Arc;
use std::time::Instant;

const CHARACTERS: u32 = 1_000;
const FILE_FACTS: u32 = 10_000;
const QUESTIONS: u32 = 400;

/// A fact's number determines who knows it: one in ten is known to everybody, and the rest to one
/// character each.
fn is_common(fact: u32) -> bool {
    fact / CHARACTERS == 0
}

/// Another tenth are secrets that are never unlocked in this benchmark.
fn is_locked(fact: u32) -> bool {
    fact / CHARACTERS == 1
}

fn may_have(character: u32, fact: u32) -> bool {
    is_common(fact) || (!is_locked(fact) && fact % CHARACTERS == character)
}

fn table(fact: u32) -> String {
    let mut table = format!(
        "[[facts]]\ntext = \"Crate {fact} in the harbour store is marked stamp{fact}x.\"\n"
    );
    if !is_common(fact) {
        table += &format!("known_by = [\"clerk{}\"]\n", fact % CHARACTERS);
    }
    if is_locked(fact) {
        table += "secret = true\ntell_if = { trust = 0.9 }\n";
    }
    table
}

#[derive(Default)]
struct Findings {
    /// The number of prompts with a fact that their character must not have.
    leaks: u32,
    /// The number of prompts without the requested fact, although their character knows it.
    lacking: u32,
    /// For each question, the milliseconds by which the facts delayed the model call.
    to_model: Vec<f64>,
    /// For each question, the milliseconds by which the facts delayed the answer.
    to_answer: Vec<f64>,
}

impl Findings {
    fn add_to(&self, report: &mut Report) {
        let mut add = |name: &str, unit: &'static str, values: &[f64], most: f64| {
            let figure = Figure::new(format!("10,000 facts: {name}"), unit, spread(values));
            report.add(figure.target(Target::AtMost(most)));
        };

        let name = "prompts with one that their character must not have";
        add(name, "", &[f64::from(self.leaks)], 0.0);
        let name = "witnesses who are asked and lack it";
        add(name, "", &[f64::from(self.lacking)], 0.0);
        let name = "the model is asked later than without any";
        add(name, "ms", &self.to_model, 5.0);
        let name = "the answer comes later than without any";
        add(name, "ms", &self.to_answer, 5.0);
    }
}

pub(super) async fn measure(setting: &Setting, report: &mut Report) -> anyhow::Result<()> {
    let latest = Arc::new(Mutex::new((Instant::now(), String::new())));
    let log = latest.clone();
    let model = LoggingModel::start(move |turns| {
        if !turns.iter().any(|turn| turn.starts_with(SUMMARY)) {
            *log.lock() = (Instant::now(), turns.concat());
        }
        reply(1)
    })
    .await?;

    let cast = cast_of((0..CHARACTERS).map(|n| format!("Clerk{n}")));
    let facts: String = (0..FILE_FACTS).map(table).collect();
    let mut servers = Vec::new();
    for tables in [cast.clone(), cast + &facts] {
        let dir = tempfile::tempdir()?;
        let (server, gateway) = serve(setting, dir.path(), &tables, &model).await?;
        servers.push((
            server.drain(),
            Person::sign_up(gateway, "asker", "Asker").await?,
            dir,
        ));
    }

    let people: Vec<_> = servers.iter().map(|(_, person, _)| person).collect();
    let findings = ask_all(&people, &latest).await?;

    for (server, _, _dir) in servers {
        server.stop().await?;
    }

    findings.add_to(report);
    Ok(())
}

/// Asks each question on both servers. `people` has one person for each server, with the one without facts first.
/// `latest` holds the model's latest prompt and the time at which it arrived.
async fn ask_all(
    people: &[&Person],
    latest: &Mutex<(Instant, String)>,
) -> anyhow::Result<Findings> {
    let mut findings = Findings::default();
    for character in 0..QUESTIONS {
        // Every third question is for the neighbour's fact.
        let fact = character % 10 * CHARACTERS + character + u32::from(character.is_multiple_of(3));
        let mut times = Vec::new();
        for person in people {
            let asked_at = ask(person, character, fact).await?;
            times.push(
                [latest.lock().0 - asked_at, asked_at.elapsed()]
                    .map(|time| time.as_secs_f64() * 1e3),
            );
        }

        findings.to_model.push(times[1][0] - times[0][0]);
        findings.to_answer.push(times[1][1] - times[0][1]);
        let seen = facts_in(&latest.lock().1);
        findings.leaks += u32::from(seen.iter().any(|fact| !may_have(character, *fact)));
        findings.lacking += u32::from(may_have(character, fact) && !seen.contains(&fact));
    }
    Ok(findings)
}

/// Asks in a new chat, and waits for the answer. Returns when the line was sent.
async fn ask(person: &Person, character: u32, fact: u32) -> anyhow::Result<Instant> {
    let chat = person
        .post(
            "/me/sessions",
            json!({ "character": format!("clerk{character}") }),
        )
        .await?;
    let path = format!(
        "/me/sessions/{}/messages",
        chat["id"].as_str().context("a chat has an id")?
    );
    let asked_at = Instant::now();
    person
        .post(
            &path,
            json!({ "content": format!("How is crate {fact} marked?") }),
        )
        .await?;
    Ok(asked_at)
}

fn facts_in(prompt: &str) -> Vec<u32> {
    prompt
        .split("stamp")
        .filter_map(|rest| rest.split_once('x')?.0.parse().ok())
        .collect()
}
