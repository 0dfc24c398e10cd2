//! Records for each prompt which character it is for, and which facts it contains.

use super::wording::{CAST, NAMES, PEOPLE, TABLES, fact_asked_in, facts_in, person_name};
use crate::logging_model::SUMMARY;
use std::collections::HashSet;

/// How the question begins whether a line shows that somebody is in danger.
const DANGER_CHECK: &str = "You read messages for signs";

/// What is recorded about a prompt.
#[derive(Clone)]
pub(super) struct SeenPrompt {
    /// An index into the cast. `None` for a story's summary and a check for danger, which name no character.
    pub(super) speaker: Option<usize>,
    /// The table of the person who is spoken to.
    pub(super) table: Option<usize>,
    pub(super) facts: HashSet<usize>,
    /// The fact that its last line asks for.
    pub(super) asked: Option<usize>,
}

/// Extracts the record from a prompt's turns. A prompt for the summary of a person counts like any
/// other prompt of its character.
pub(super) fn seen(turns: &[&str]) -> SeenPrompt {
    let system = turns.first().unwrap_or(&"");
    let last = turns.last().unwrap_or(&"");

    // A prompt that belongs to no character is treated as if its character had witnessed nothing.
    let is_for = |n: &usize| {
        let name = NAMES[*n];
        system.starts_with(&format!("You are {name}"))
            || system.starts_with(SUMMARY) && system.contains(&format!(" has told {name}:"))
    };
    let is_about_talk =
        system.starts_with(&format!("{SUMMARY}a story")) || system.starts_with(DANGER_CHECK);
    let speaker = (!is_about_talk).then(|| (0..CAST).find(is_for).unwrap_or(CAST));

    let naming = if is_about_talk {
        last
    } else {
        system.lines().next().unwrap_or_default()
    };
    let is_with = |name: String| {
        let mut after_name = naming.split(&name).skip(1);
        after_name.any(|rest| !rest.starts_with(char::is_numeric))
    };
    let is_at = |table: &usize| (0..PEOPLE).any(|n| is_with(person_name(*table, n)));

    let line = last
        .split("\n[Note:")
        .next()
        .and_then(|said| said.lines().last());
    SeenPrompt {
        speaker,
        table: (0..TABLES).find(is_at),
        facts: turns.iter().flat_map(|turn| facts_in(turn)).collect(),
        asked: line.filter(|_| !is_about_talk).and_then(fact_asked_in),
    }
}
