//! Tables that can be filtered by any word in them and sorted by any column.

use chrono::{DateTime, TimeDelta, Utc};
use parlor_console::render::plain;
use ratatui::layout::Constraint;
use std::cmp::Ordering;

/// Bars from low to high.
const BARS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

/// A cell's value, which is also its sort key.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum PaneCell {
    Text(String),
    Count(u64),
    Rate(f64),
    /// How long ago.
    Ago(Option<DateTime<Utc>>),
    /// Figures, oldest first.
    History(Vec<u64>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Highlight {
    #[default]
    Plain,
    /// Of less interest.
    Faint,
    /// Active.
    Good,
    /// Worth a look.
    Notable,
    /// Something is wrong.
    Bad,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct PaneColumn {
    pub(super) title: &'static str,
    pub(super) width: Constraint,
    /// The column is hidden on terminals narrower than this.
    pub(super) from_width: u16,
}

#[derive(Debug, Clone)]
pub(super) struct PaneRow {
    /// Identifies the row, so that the selection can follow it.
    pub(super) key: String,
    pub(super) cells: Vec<(PaneCell, Highlight)>,
}

/// How a pane's rows are sorted. Without one, they keep the server's order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct ColumnOrder {
    pub(super) column: usize,
    pub(super) is_descending: bool,
}

impl PaneCell {
    /// Whether to sort descending first: the largest numbers are the interesting ones.
    pub(super) fn sorts_descending_first(&self) -> bool {
        matches!(self, Self::Count(_) | Self::Rate(_) | Self::History(_))
    }

    pub(super) fn show(&self, now: DateTime<Utc>) -> String {
        match self {
            Self::Text(text) => plain(text),
            Self::Count(count) => short_count(*count),
            Self::Rate(rate) if *rate == 0.0 => "0".to_owned(),
            // From 9.95 on, one decimal would round to 10.0.
            Self::Rate(rate) if *rate < 9.95 => format!("{rate:.1}"),
            Self::Rate(rate) => short_count(rate.round() as u64),
            Self::Ago(None) => "–".to_owned(),
            Self::Ago(Some(at)) => ago(now - *at),
            Self::History(values) => bars(values, values.len()),
        }
    }

    fn compare(&self, other: &Self) -> Ordering {
        match (self, other) {
            (Self::Text(a), Self::Text(b)) => a.to_lowercase().cmp(&b.to_lowercase()),
            (Self::Count(a), Self::Count(b)) => a.cmp(b),
            (Self::Rate(a), Self::Rate(b)) => a.total_cmp(b),
            // An earlier time is a larger age.
            (Self::Ago(a), Self::Ago(b)) => b.cmp(a),
            (Self::History(a), Self::History(b)) => a.last().cmp(&b.last()),
            _ => Ordering::Equal,
        }
    }
}

/// Keeps the rows that contain every word of `filter`, and sorts them.
pub(super) fn arrange(rows: &mut Vec<PaneRow>, filter: &str, sort: Option<ColumnOrder>) {
    let filter = filter.to_lowercase();
    let words: Vec<_> = filter.split_whitespace().collect();
    rows.retain(|row| words.iter().all(|word| row_contains(row, word)));

    if let Some(ColumnOrder {
        column,
        is_descending,
    }) = sort
    {
        rows.sort_by(|a, b| {
            let order = match (a.cells.get(column), b.cells.get(column)) {
                (Some((a, _)), Some((b, _))) => a.compare(b),
                _ => Ordering::Equal,
            };
            if is_descending {
                order.reverse()
            } else {
                order
            }
        });
    }
}

fn row_contains(row: &PaneRow, word: &str) -> bool {
    row.cells.iter().any(|(cell, _)| match cell {
        PaneCell::Text(text) => text.to_lowercase().contains(word),
        _ => false,
    })
}

/// Abbreviates a count: `940`, `12.3k`, `4.1M`.
pub(super) fn short_count(count: u64) -> String {
    match count {
        0..10_000 => count.to_string(),
        10_000..1_000_000 => format!("{:.1}k", count as f64 / 1e3),
        _ => format!("{:.1}M", count as f64 / 1e6),
    }
}

/// Abbreviates an age: `now`, `42s`, `5m`, `3h`, `2d`.
pub(super) fn ago(span: TimeDelta) -> String {
    let seconds = span.num_seconds();
    match seconds {
        ..2 => "now".to_owned(),
        2..60 => format!("{seconds}s"),
        60..3_600 => format!("{}m", seconds / 60),
        3_600..86_400 => format!("{}h", seconds / 3_600),
        _ => format!("{}d", seconds / 86_400),
    }
}

/// The latest values as bars, newest on the right. A full bar is the largest of them, but at least 4.
pub(super) fn bars(values: &[u64], width: usize) -> String {
    let shown = &values[values.len().saturating_sub(width)..];
    let full_bar_value = shown.iter().copied().max().unwrap_or(0).max(4);
    let bars: String = shown
        .iter()
        .map(|value| {
            let level = value
                .saturating_mul(BARS.len() as u64)
                .div_ceil(full_bar_value);
            let level = usize::try_from(level).unwrap_or(BARS.len()).min(BARS.len());
            // Level zero is a blank.
            level.checked_sub(1).map_or(' ', |index| BARS[index])
        })
        .collect();
    format!("{bars:>width$}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(name: &str, count: u64) -> PaneRow {
        let cells = vec![PaneCell::Text(name.to_owned()), PaneCell::Count(count)];
        PaneRow {
            key: name.to_owned(),
            cells: cells
                .into_iter()
                .map(|cell| (cell, Highlight::Plain))
                .collect(),
        }
    }

    fn keys(rows: &[PaneRow]) -> Vec<&str> {
        rows.iter().map(|row| row.key.as_str()).collect()
    }

    #[test]
    fn rows_are_found_by_all_words_and_sorted_by_value_not_by_text() {
        let mut rows = vec![row("q-Ross", 9), row("q-Rachel", 100), row("bots", 1)];
        arrange(
            &mut rows,
            "Q- r",
            Some(ColumnOrder {
                column: 1,
                is_descending: true,
            }),
        );
        assert_eq!(keys(&rows), ["q-Rachel", "q-Ross"]);
        arrange(
            &mut rows,
            "",
            Some(ColumnOrder {
                column: 0,
                is_descending: false,
            }),
        );
        assert_eq!(keys(&rows), ["q-Rachel", "q-Ross"]);
        arrange(&mut rows, "nobody", None);
        assert!(rows.is_empty());
    }

    #[test]
    fn bars_end_with_the_newest_and_never_overflow() {
        assert_eq!(bars(&[0, 1, 2, 4], 6), "   ▂▄█");
        assert_eq!(bars(&[9, 9, 1, 8], 2), "▁█");
        assert_eq!(bars(&[], 3), "   ");
        assert_eq!(bars(&[u64::MAX / 8, 1], 2).chars().count(), 2);
    }

    #[test]
    fn figures_are_formatted_compactly() {
        let now = DateTime::UNIX_EPOCH + TimeDelta::days(3);
        let shown = |cell: PaneCell| cell.show(now);
        assert_eq!(shown(PaneCell::Count(9_999)), "9999");
        assert_eq!(shown(PaneCell::Count(123_456)), "123.5k");
        assert_eq!(shown(PaneCell::Rate(0.25)), "0.2");
        assert_eq!(shown(PaneCell::Rate(20_000.0)), "20.0k");
        assert_eq!(shown(PaneCell::Ago(Some(DateTime::UNIX_EPOCH))), "3d");
        assert_eq!(shown(PaneCell::Ago(None)), "–");
    }
}
