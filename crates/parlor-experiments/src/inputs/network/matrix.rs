//! Reads adjacency matrices: a row and a column for each account, with or without names.

use super::builder::{GraphBuilder, check_distinct_names};
use super::cells::{is_missing, plain, weight};
use super::columns::is_blank;
use super::rows::{TableRow, TableText};

/// A square table of numbers with more columns than this is taken as a matrix rather than a list of ties.
pub(super) const LIST_COLUMNS_MAX: usize = 5;

pub(super) struct MatrixLayout {
    /// The accounts of the columns.
    pub(super) names: Vec<String>,
    pub(super) has_headings: bool,
    /// How many cells R has put in front of each row's own label.
    pub(super) skipped: usize,
    /// The first cell of a row is its name or its number.
    pub(super) has_row_labels: bool,
    /// The rows have the accounts of the columns, in the same order.
    pub(super) is_in_order: bool,
    /// It is not known which row belongs to which column.
    pub(super) is_ambiguous: bool,
    pub(super) note: Option<String>,
}

/// Whether a cell stands for a tie. Returns `None` if the cell cannot be part of a matrix.
pub(super) fn cell_is_tie(cell: &str) -> Option<bool> {
    let cell = cell.trim();
    if cell.eq_ignore_ascii_case("x") {
        return Some(true);
    }
    weight(cell)
        .map(|weight| weight != 0.0)
        .or_else(|| is_missing(cell).then_some(false))
}

/// Whether a cell says no more than that there is a tie or none.
pub(super) fn is_binary(cell: &str) -> bool {
    cell_is_tie(cell).is_some() && weight(cell).is_none_or(|weight| weight == 0.0 || weight == 1.0)
}

impl MatrixLayout {
    /// Adds the matrix to `graph`: each row's account follows the accounts in whose columns it has a tie.
    pub(super) fn read(
        &self,
        table: &TableText<'_>,
        is_mutual: bool,
        graph: &mut GraphBuilder,
    ) -> Result<(), String> {
        if self.is_ambiguous {
            let message = "it is a matrix, but its headings don't say which column belongs to which row: begin each row \
                         with its account's name or id, and write the same above that account's column";
            return Err(message.to_owned());
        }
        check_distinct_names("columns", self.names.iter().map(String::as_str))?;
        graph.is_numbered = !self.has_headings && !self.has_row_labels;
        graph.ends = Some(["the rows", "the columns"].map(str::to_owned));
        graph.notes.extend(self.note.clone());

        let mut rows = table.rows();
        let mut is_heading = self.has_headings;
        let mut names_in_order = self.names.iter();
        let mut row_names = Vec::new();
        let mut missing_count = 0;
        while let Some(TableRow {
            line, cells: row, ..
        }) = rows.next()?
        {
            if is_blank(row) {
                continue;
            }
            if is_heading {
                is_heading = false;
                continue;
            }

            let location = || format!("line {}", line + table.skipped_lines);
            let error_at = |problem: String| format!("{} {problem}", location());
            let mut cells = row.iter().skip(self.skipped);
            let label = if self.has_row_labels {
                cells.next()
            } else {
                None
            };
            let name = if self.is_in_order {
                names_in_order.next().map(String::as_str)
            } else {
                label
            };
            row_names.extend(name.map(str::to_owned));
            let follower = graph
                .account(&plain(name.unwrap_or_default()))
                .map_err(error_at)?;
            missing_count += self
                .read_cells(follower, cells, is_mutual, graph, location)
                .map_err(error_at)?;
        }

        check_distinct_names("rows", row_names.iter().map(String::as_str))?;

        if missing_count > 0 {
            graph
                .notes
                .push(format!("missing values ({missing_count}) count as no tie"));
        }
        Ok(())
    }

    /// Adds the follows in the cells of `follower`'s row, and returns how many cells hold a missing value. An error is
    /// the rest of a sentence that begins with the row's `location`.
    fn read_cells<'c>(
        &self,
        follower: u32,
        cells: impl Iterator<Item = &'c str>,
        is_mutual: bool,
        graph: &mut GraphBuilder,
        location: impl Fn() -> String + Copy,
    ) -> Result<usize, String> {
        let mut missing_count = 0;
        for (name, cell) in self.names.iter().zip(cells) {
            let cell = cell.trim();
            if cell == "0" || cell.is_empty() {
                continue;
            }
            missing_count += usize::from(is_missing(cell));
            let is_marked =
                cell_is_tie(cell).ok_or("has a cell that is no number: write 0 or 1")?;
            if is_marked && graph.is_tie(weight(cell), location) {
                let ends = (follower, graph.account(&plain(name))?);
                graph.follow(ends, is_mutual, location)?;
            }
        }
        Ok(missing_count)
    }
}
