//! `parlor check`: everything that is wrong with the files of worlds and experiments.

use super::card::printable_note;
use super::experiment;
use crate::output::say;
use crate::render::plural;
use crate::server::models;
use crate::{ExitStatus, worlds};

/// Checks each file and reports all its problems. Settings that are merely unwise only cause a warning.
pub(crate) fn run(names: &[String], json: bool) -> anyhow::Result<ExitStatus> {
    let mut all = Vec::new();
    for name in names {
        let problems = if experiment::is_experiment(name) {
            experiment::problems(name)?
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
    Ok(ExitStatus::well_if(all.is_empty()))
}
