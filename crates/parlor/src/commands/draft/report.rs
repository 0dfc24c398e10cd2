//! What the terminal shows of a draft.

use super::files::DraftFiles;
use crate::commands::card::printable_note;
use parlor_console::output::say;
use parlor_console::render::plural;
use parlor_drafting::{DraftPart, DraftedWorld};
use parlor_model::text::with_thousands_separators;
use parlor_services::world_drafter::{DraftCost, DraftPartStatus, DraftState, DraftStatus};
use std::io::{Write, stderr};

/// What is about to be drafted, and what that is expected to cost.
pub(super) fn print_plan(status: &DraftStatus, model: &str) -> anyhow::Result<()> {
    say(&format!("{}, drafted by {model}", heading(status)))?;
    let is_language_open = status
        .parts
        .iter()
        .any(|part| part.name == DraftPart::Language.to_string() && !part.is_done);
    if is_language_open {
        say(
            "the language is a guess, which the first call confirms or corrects; --language chooses one",
        )?;
    }
    let done = status.parts.iter().filter(|part| part.is_done).count();
    if done > 0 {
        say(&format!(
            "{done} of its {} parts stay as they are",
            status.parts.len()
        ))?;
    }

    let expected = status.expected.unwrap_or_default();
    let unpriced = if expected.money.is_none() {
        "; the model has no price under [prices]"
    } else {
        ""
    };
    say(&format!(
        "expected: about {}, or twice that if replies can't be used, plus any reasoning{unpriced}",
        describe_cost(expected)
    ))
}

pub(super) fn progress(draft: &DraftedWorld, part: DraftPart) {
    let part_count = draft.parts().len();
    let done = part_count - draft.due_parts().len();
    let status = draft.part_status(part);
    // The draft goes on if the terminal has been closed.
    let _ = writeln!(
        stderr(),
        "{done:>4} of {part_count}  {}",
        part_line(&status)
    );
}

/// What this run has cost, and the whole draft if that is more.
pub(super) fn print_spending(before: DraftCost, after: DraftCost) -> anyhow::Result<()> {
    let this_run = DraftCost {
        calls: after.calls - before.calls,
        tokens: after.tokens - before.tokens,
        money: after
            .money
            .map(|money| money - before.money.unwrap_or_default()),
    };
    match before.calls {
        0 => say(&format!("spent: {}", describe_cost(this_run))),
        _ => say(&format!(
            "spent: {}; the whole draft: {}",
            describe_cost(this_run),
            describe_cost(after)
        )),
    }
}

/// Says that the world's file is written, which fields the model left open, and what to do next.
pub(super) fn print_written(status: &DraftStatus, files: &DraftFiles) -> anyhow::Result<()> {
    let (file, name) = (files.world.display().to_string(), &files.stem);
    say(&format!(
        "wrote {file}: {}",
        printable_note(status.title.as_deref().unwrap_or_default())
    ))?;
    if let Some(proved) = parlor_world_files::reviewed(&file)?
        .ok()
        .and_then(|(_, review)| review.proved)
    {
        say(&proved)?;
    }
    if let Some(notice) = status.notice {
        say(notice)?;
    }

    let fallback_count = status
        .parts
        .iter()
        .filter(|part| !part.fallbacks.is_empty())
        .count();
    if fallback_count > 0 {
        say(&format!(
            "the model left fields open in {fallback_count} of {} parts; they have plain fallbacks, which the file marks\n  \
             try again:  parlor draft redo {name} fallbacks",
            status.parts.len()
        ))?;
    }

    let next_steps = match (status.is_mystery, status.hides_solution) {
        (false, _) => format!("  listen in:  parlor play {file}\n  run it:     parlor up {file}"),
        (true, false) => {
            format!("  play it:    parlor up {file}\n  solution:   parlor check {file}")
        }
        (true, true) => format!("  play it:    parlor up {file}, and don't open the file before"),
    };
    say(&format!(
        "{next_steps}\n  its parts:  parlor draft show {name}"
    ))
}

/// All parts with their fields.
pub(super) fn print_parts(status: &DraftStatus, files: &DraftFiles) -> anyhow::Result<()> {
    say(&heading(status))?;
    for part in &status.parts {
        say(&part_line(part))?;
        for (key, text) in &part.fields {
            say(&format!("    {key}: {}", printable_note(text)))?;
        }
        if part.is_done && part.is_hidden {
            say("    (hidden, so that you can play)")?;
        }
    }

    say(&format!("spent: {}", describe_cost(status.spent)))?;
    if status.state == DraftState::Done {
        return Ok(());
    }
    let because = status
        .stopped_because
        .as_ref()
        .map(|why| format!(" ({})", printable_note(why)));
    say(&format!(
        "it is not finished{}: continue with `parlor draft resume {}`",
        because.unwrap_or_default(),
        files.stem
    ))
}

fn heading(status: &DraftStatus) -> String {
    let kind = if status.is_mystery {
        "a mystery"
    } else {
        "a world"
    };
    format!(
        "{}: {kind} with {} characters, in {}, seed {}",
        status.name, status.characters, status.language, status.seed
    )
}

fn part_line(part: &DraftPartStatus) -> String {
    let mut line = format!("{:<10} {}", part.name, printable_note(&part.about));
    if !part.is_done {
        line += "  (not done)";
    }
    if !part.fallbacks.is_empty() {
        line += &format!("  (plain fallback for {})", part.fallbacks.join(", "));
    }
    if !part.kept.is_empty() {
        line += &format!("  (nothing new for {})", part.kept.join(", "));
    }
    match &part.kept_by {
        Some(_) if part.is_locked => line + "  (locked)",
        Some(keeper) => format!("{line}  (kept, because {keeper} is locked)"),
        None => line,
    }
}

fn describe_cost(cost: DraftCost) -> String {
    let calls = format!("{} call{}", cost.calls, plural(cost.calls as usize));
    let money = cost.money.map(|money| format!(", which cost {money:.4}"));
    format!(
        "{calls} and {} tokens{}",
        with_thousands_separators(cost.tokens),
        money.unwrap_or_default()
    )
}
