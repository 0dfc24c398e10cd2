//! Puts the figures of a run into `bench/README.md`. The rows that it didn't measure stay as they are, so the runs that
//! the page shows are kept beside it in `latest.json`, the newest first.

use super::{Figure, Report, read_json, tables, write_json};
use anyhow::Context;
use std::collections::BTreeSet;
use std::path::Path;

/// The page's figures stand between these lines.
const BEGIN: &str = "<!-- `bench/run --write-page` writes from here. -->\n";
const END: &str = "<!-- It writes up to here. -->\n";

/// Updates the figures of the page in `directory` with those of the file `results`.
pub(crate) fn write(results: &Path, directory: &Path) -> anyhow::Result<()> {
    let record = directory.join("latest.json");
    let runs = with_run(read_json(&record)?, read_json(results)?);

    let file = directory.join("README.md");
    let page = std::fs::read_to_string(&file)
        .with_context(|| format!("'{}' can't be read", file.display()))?;
    std::fs::write(&file, with_figures(&page, &runs)?)
        .with_context(|| format!("'{}' can't be written", file.display()))?;
    write_json(&record, &runs)
}

/// Puts the new run first, and drops the runs of which no row is left.
fn with_run(recorded: Vec<Report>, new: Report) -> Vec<Report> {
    let mut kept = Vec::new();
    for run in std::iter::once(new).chain(recorded) {
        if !tables::items_shown_from(&run.figures, &figures_of(&kept)).is_empty() {
            kept.push(run);
        }
    }
    kept
}

fn figures_of(runs: &[Report]) -> Vec<&[Figure]> {
    runs.iter().map(|run| run.figures.as_slice()).collect()
}

fn with_figures(page: &str, runs: &[Report]) -> anyhow::Result<String> {
    let (before, after) = page
        .split_once(BEGIN)
        .and_then(|(before, rest)| Some((before, rest.split_once(END)?.1)))
        .with_context(|| format!("the page must have these lines:\n{BEGIN}{END}"))?;

    let origins = origins(runs);
    let tables = tables::render(&figures_of(runs));
    Ok(format!(
        "{before}{BEGIN}\n{origins}\n\n{tables}\n{END}{after}"
    ))
}

/// Lists the runs with the items that come from each, and then the items that none has measured.
fn origins(runs: &[Report]) -> String {
    let mut lines = Vec::new();
    let mut unmeasured = tables::items();
    for (index, run) in runs.iter().enumerate() {
        let items = tables::items_shown_from(&run.figures, &figures_of(&runs[..index]));
        unmeasured.retain(|item| !items.contains(item));
        lines.push(format!(
            "- Measured on {}, on {}, with `{}`: {}.",
            run.at.format("%Y-%m-%d"),
            run.machine,
            run.command,
            listed(items)
        ));
    }

    if !unmeasured.is_empty() {
        lines.push(format!("- Not measured: {}.", listed(unmeasured)));
    }
    lines.join("\n")
}

fn listed(items: BTreeSet<&str>) -> String {
    Vec::from_iter(items).join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::spread;
    use chrono::DateTime;

    const START: &str = "start to first character line";
    const CROWD: &str = "100000 conversations at once: peak memory";

    fn run(command: &str, value: f64, names: &[&str]) -> Report {
        Report {
            at: DateTime::UNIX_EPOCH,
            command: command.to_owned(),
            machine: "one processor".to_owned(),
            figures: names
                .iter()
                .map(|name| Figure::new(*name, "units", spread(&[value])))
                .collect(),
        }
    }

    #[test]
    fn the_page_has_exactly_the_figures_of_the_recorded_runs() {
        let directory = Path::new(env!("CARGO_MANIFEST_DIR"));
        let runs: Vec<Report> = read_json(&directory.join("latest.json")).unwrap();
        let page = std::fs::read_to_string(directory.join("README.md")).unwrap();

        assert!(
            with_figures(&page, &runs).unwrap() == page,
            "run: bench/run --write-page"
        );
    }

    #[test]
    fn a_run_replaces_only_the_rows_that_it_has_measured() {
        let runs = with_run(
            vec![run("old", 1.0, &[START, CROWD])],
            run("new", 2.0, &[START]),
        );
        let page = with_figures(&format!("{BEGIN}{END}"), &runs).unwrap();

        assert!(page.contains("with `new`: `start`.\n"), "{page}");
        assert!(page.contains("with `old`: `crowd`.\n"), "{page}");
        assert!(page.contains("- Not measured: `bots`, `companions`, `day`, "));
        assert!(page.contains("| start to the first line | 2 units |"));
        assert!(page.contains("peak memory | 1 units |"));
    }

    #[test]
    fn a_run_is_dropped_when_all_its_rows_have_been_replaced() {
        let recorded = vec![run("old", 1.0, &[START]), run("oldest", 1.0, &[CROWD])];
        let runs = with_run(recorded, run("new", 2.0, &[START]));
        assert_eq!(
            Vec::from_iter(runs.iter().map(|run| run.command.as_str())),
            ["new", "oldest"]
        );
    }
}
