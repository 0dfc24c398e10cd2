//! The table that `bench/README.md` opens with: each figure beside its peer or baseline.

use super::{Figure, with_unit};

/// Braces in the template contain a figure's name, in which one `*` matches any text.
const TEMPLATE: &str = include_str!("headlines.md");

/// Renders the rows whose main figure was measured. Returns an empty string if there are none.
pub(super) fn table(figures: &[Figure]) -> String {
    let mut lines = TEMPLATE.split_inclusive('\n');
    let head: String = lines.by_ref().take(2).collect();
    let rows: String = lines.filter_map(|line| row(line, figures)).collect();
    if rows.is_empty() { rows } else { head + &rows }
}

fn row(template: &str, figures: &[Figure]) -> Option<String> {
    let mut parts = template.split('{');
    let mut row = parts.next()?.to_owned();
    let mut targets = Vec::new();
    for (index, part) in parts.enumerate() {
        let (pattern, rest) = part.split_once('}')?;
        match figures.iter().find(|figure| matches(pattern, &figure.name)) {
            Some(figure) => {
                row += &with_unit(figure.runs.median, figure.unit);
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
        assert_eq!(Vec::from_iter(table(&figures).lines().skip(2)), [row]);
        assert!(table(&figures[..1]).contains("`: not measured"));
        assert_eq!(table(&figures[1..]), "");
    }

    #[test]
    fn the_readme_opens_with_the_same_rows() {
        let titles = |text: &'static str| {
            let lines = text.lines().skip_while(|line| !line.starts_with('|'));
            Vec::from_iter(lines.map_while(|line| line.split('|').nth(1)))
        };
        assert_eq!(titles(include_str!("../../README.md")), titles(TEMPLATE));
    }
}
