//! The tables of `bench/README.md`: each figure beside its peer or baseline.

use super::{Figure, with_unit};
use std::collections::BTreeSet;

/// Each section has a heading and one table. Braces contain a figure's name, in which one `*` matches any text.
const TEMPLATE: &str = include_str!("tables.md");
const HEADING: &str = "### ";
const TABLE_HEAD: &str = "| figure | Parlor | peer or bare baseline | ratio | target | item |\n\
                          | --- | ---: | --- | ---: | --- | --- |\n";

/// Renders the rows whose main figure was measured, and leaves out the sections that have none. Each row takes all its
/// figures from the first of the runs that has measured it.
pub(super) fn render(runs: &[&[Figure]]) -> String {
    let sections = TEMPLATE.split(HEADING).filter_map(|section| {
        let (heading, rows) = section.split_once("\n\n")?;
        let rows: Vec<_> = rows
            .lines()
            .filter_map(|line| runs.iter().find_map(|figures| row(line, figures)))
            .collect();
        (!rows.is_empty())
            .then(|| format!("{HEADING}{heading}\n\n{TABLE_HEAD}{}\n", rows.join("\n")))
    });
    sections.collect::<Vec<_>>().join("\n")
}

/// The items that have a row which this run has measured, and none of the `newer` runs.
pub(super) fn items_shown_from(figures: &[Figure], newer: &[&[Figure]]) -> BTreeSet<&'static str> {
    row_templates()
        .filter(|line| row(line, figures).is_some())
        .filter(|line| newer.iter().all(|newer| row(line, newer).is_none()))
        .filter_map(item_of)
        .collect()
}

/// All items, as the tables' last column names them.
pub(super) fn items() -> BTreeSet<&'static str> {
    row_templates().filter_map(item_of).collect()
}

fn row_templates() -> impl Iterator<Item = &'static str> {
    TEMPLATE.lines().filter(|line| line.starts_with('|'))
}

fn item_of(row: &str) -> Option<&str> {
    row.rsplit('|').nth(1).map(str::trim)
}

fn row(template: &str, figures: &[Figure]) -> Option<String> {
    if !template.starts_with('|') {
        return None;
    }

    let mut parts = template.split('{');
    let mut row = parts.next()?.to_owned();
    let mut targets = Vec::new();
    for (index, part) in parts.enumerate() {
        let (pattern, rest) = part.split_once('}')?;
        match figures.iter().find(|figure| matches(pattern, &figure.name)) {
            Some(figure) => {
                row += &with_unit(figure.runs.median, &figure.unit);
                let missed = if figure.met == Some(false) {
                    ": missed"
                } else {
                    ""
                };
                targets.extend(figure.target_in_words().map(|target| target + missed));
            }
            // The first figure is Parlor's own. Without it, the row is omitted.
            None if index == 0 => return None,
            None => row += "not measured",
        }
        row += rest;
    }
    targets.dedup();
    Some(row.replace("TARGETS", &targets.join("; ")))
}

fn matches(pattern: &str, name: &str) -> bool {
    match pattern.split_once('*') {
        Some((start, end)) => name.starts_with(start) && name.ends_with(end),
        None => name == pattern,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::{Target, spread};

    #[test]
    fn a_figure_is_shown_beside_its_baseline() {
        let figures = [
            Figure::new("start to first character line, new", "ms", spread(&[400.0]))
                .target(Target::AtMost(300.0)),
            Figure::new("bare process: parlor --version", "ms", spread(&[7.5])),
        ];
        let row = "| start to the first line | 400 ms | `parlor --version`: 7.50 ms |  | ≤ 300 ms: missed | `start` |";
        assert_eq!(Vec::from_iter(render(&[&figures]).lines().skip(4)), [row]);
        assert_eq!(render(&[&figures[1..]]), "");

        // A row is never completed from an older run, whose machine may have been quicker.
        assert!(render(&[&figures[..1], &figures]).contains("`: not measured"));
    }
}
