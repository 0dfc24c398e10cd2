//! Puts the figures of one run into `bench/README.md`, and keeps that run beside the page as `latest.json`.

use super::{Report, tables};
use anyhow::Context;
use std::path::Path;

/// The page's figures stand between these lines.
const BEGIN: &str = "<!-- `bench/run --write-page` writes from here. -->\n";
const END: &str = "<!-- It writes up to here. -->\n";

/// Replaces the figures of the page in `directory` with those of the file `results`.
pub(crate) fn write(results: &Path, directory: &Path) -> anyhow::Result<()> {
    let report = Report::read(results)?;
    let file = directory.join("README.md");
    let page = std::fs::read_to_string(&file)
        .with_context(|| format!("'{}' can't be read", file.display()))?;

    std::fs::write(&file, with_figures(&page, &report)?)
        .with_context(|| format!("'{}' can't be written", file.display()))?;
    report.write(&directory.join("latest.json"))
}

fn with_figures(page: &str, report: &Report) -> anyhow::Result<String> {
    let parts = page.split_once(BEGIN).and_then(|(before, rest)| {
        let (_, after) = rest.split_once(END)?;
        Some((before, after))
    });
    let (before, after) =
        parts.with_context(|| format!("the page must have these lines:\n{BEGIN}{END}"))?;

    let origin = origin(report);
    let tables = tables::render(&report.figures);
    Ok(format!(
        "{before}{BEGIN}\n{origin}\n\n{tables}\n{END}{after}"
    ))
}

/// Says where the figures come from, and what the run has left out.
fn origin(report: &Report) -> String {
    let mut text = format!(
        "All figures come from one run of `{}` on {}, on {}.",
        report.command,
        report.at.format("%Y-%m-%d"),
        report.machine
    );

    let left_out = tables::items_left_out(&report.figures);
    if !left_out.is_empty() {
        text += &format!(
            "\nThat run left out {}. To measure an item, pass its name to `--only`.",
            left_out.join(", ")
        );
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_has_exactly_the_figures_of_the_recorded_run() {
        let directory = Path::new(env!("CARGO_MANIFEST_DIR"));
        let report = Report::read(&directory.join("latest.json")).unwrap();
        let page = std::fs::read_to_string(directory.join("README.md")).unwrap();

        assert!(
            with_figures(&page, &report).unwrap() == page,
            "run: bench/run --write-page --out bench/latest.json"
        );
    }
}
