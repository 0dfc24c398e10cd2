//! The tables of `bench/README.md`: each figure beside its peer or baseline.

use super::{Figure, with_unit};
use std::collections::BTreeSet;

/// Each section has a heading and one table. Braces contain a figure's name, in which one `*` matches any text.
const TEMPLATE: &str = include_str!("tables.md");
const HEADING: &str = "### ";
const TABLE_HEAD: &str = "| figure | Parlor | peer or bare baseline | ratio | target | item |\n\
                          | --- | ---: | --- | ---: | --- | --- |\n";

/// Renders the rows whose main figure was measured, and leaves out the sections that have none.
pub(super) fn render(figures: &[Figure]) -> String {
    let sections = TEMPLATE.split(HEADING).filter_map(|section| {
        let (heading, rows) = section.split_once("\n\n")?;
        let rows: Vec<_> = rows.lines().filter_map(|line| row(line, figures)).collect();
        (!rows.is_empty())
            .then(|| format!("{HEADING}{heading}\n\n{TABLE_HEAD}{}\n", rows.join("\n")))
    });
    sections.collect::<Vec<_>>().join("\n")
}

/// The items of which no row was measured, as the tables' last column names them.
pub(super) fn items_left_out(figures: &[Figure]) -> Vec<&'static str> {
    let rows = || TEMPLATE.lines().filter(|line| line.starts_with('|'));
    let measured = rows().filter(|line| row(line, figures).is_some());
    let measured: BTreeSet<_> = measured.filter_map(item_of).collect();
    let all: BTreeSet<_> = rows().filter_map(item_of).collect();
    all.difference(&measured).copied().collect()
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
        assert_eq!(Vec::from_iter(render(&figures).lines().skip(4)), [row]);
        assert!(render(&figures[..1]).contains("`: not measured"));
        assert_eq!(render(&figures[1..]), "");
    }

    #[test]
    fn only_unmeasured_benchmarks_are_listed_as_left_out() {
        let figures = [Figure::new(
            "start to first character line",
            "ms",
            spread(&[90.0]),
        )];
        let left_out = items_left_out(&figures);
        assert!(
            left_out.contains(&"`embedded`") && !left_out.contains(&"`start`"),
            "{left_out:?}"
        );
    }
}
