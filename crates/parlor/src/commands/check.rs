//! `parlor check`: reports all problems in the files of worlds and experiments.

use super::card::printable_note;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::plural;
use parlor_server::process::models;
use parlor_server::worlds;

/// Checks each file and reports all its problems. Settings that are merely unwise only cause a warning.
pub(crate) fn run(names: &[String], json: bool) -> anyhow::Result<ExitStatus> {
    let mut all = Vec::new();
    for name in names {
        let problems = if parlor_studies::is_experiment(name) {
            parlor_studies::problems(name)?
        } else {
            let checked = worlds::checked(name)?;
            if let Ok(world) = &checked {
                let endless = models::endless(world).map(str::to_owned);
                for warning in endless.into_iter().chain(world.remarks()) {
                    eprintln!("{name}: warning: {}", printable_note(&warning));
                }
            }
            checked.err().map_or_else(Vec::new, |problems| problems.0)
        };

        if problems.is_empty() && !json {
            say(&format!("{name}: good"))?;
        }
        all.extend(problems);
    }

    if json {
        say(&serde_json::to_string_pretty(&all)?)?;
    } else {
        for problem in &all {
            eprintln!("{problem}");
        }
        if !all.is_empty() {
            eprintln!("{} problem{}", all.len(), plural(all.len()));
        }
    }
    Ok(ExitStatus::success_if(all.is_empty()))
}
