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

    let mut leaks = 0;
    let mut lacking = 0;
    let mut to_model = Vec::new();
    let mut to_answer = Vec::new();
    for character in 0..QUESTIONS {
        // Every third question is for the neighbour's fact.
        let fact = character % 10 * CHARACTERS + character + u32::from(character.is_multiple_of(3));
        let mut times = Vec::new();
        for (_, person, _) in &servers {
            let asked_at = ask(person, character, fact).await?;
            times.push(
                [latest.lock().0 - asked_at, asked_at.elapsed()]
                    .map(|time| time.as_secs_f64() * 1e3),
            );
        }

        to_model.push(times[1][0] - times[0][0]);
        to_answer.push(times[1][1] - times[0][1]);
        let seen = facts_in(&latest.lock().1);
        leaks += u32::from(seen.iter().any(|fact| !may_have(character, *fact)));
        lacking += u32::from(may_have(character, fact) && !seen.contains(&fact));
    }

    for (server, _, _dir) in servers {
        server.stop().await?;
    }

    for (name, unit, values, most) in [
        (
            "prompts with one that their character must not have",
            "",
            vec![f64::from(leaks)],
            0.0,
        ),
        (
            "witnesses who are asked and lack it",
            "",
            vec![f64::from(lacking)],
            0.0,
        ),
        (
            "the model is asked later than without any",
            "ms",
            to_model,
            5.0,
        ),
        (
            "the answer comes later than without any",
            "ms",
            to_answer,
            5.0,
        ),
    ] {
        report.add(
            Figure::new(format!("10,000 facts: {name}"), unit, spread(&values))
                .target(Target::AtMost(most)),
        );
    }
    Ok(())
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
