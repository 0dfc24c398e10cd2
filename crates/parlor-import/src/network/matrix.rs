//! Adjacency matrices: a row and a column for each account, with or without names.

use super::builder::GraphBuilder;
use super::cells::{is_missing, weight};
use super::columns::is_blank;
use super::headings::columns_of;
use super::rows::{TableRow, TableText};
use csv::StringRecord;
use std::collections::HashSet;

/// A square table of numbers with more columns than this is taken as a matrix rather than a list of ties.
const LIST_COLUMNS_MAX: usize = 5;

pub(super) struct MatrixLayout {
    /// The accounts of the columns.
    names: Vec<String>,
    has_headings: bool,
    has_row_names: bool,
}

/// Whether a cell stands for a tie. Returns `None` if the cell cannot be part of a matrix.
fn tie(cell: &str) -> Option<bool> {
    let cell = cell.trim();
    if cell.eq_ignore_ascii_case("x") {
        return Some(true);
    }
    let is_tie = weight(cell).map(|weight| weight != 0.0);
    is_tie.or_else(|| is_missing(cell).then_some(false))
}

impl MatrixLayout {
    pub(super) fn find(table: &TableText<'_>, top: &[StringRecord]) -> Option<Self> {
        let top: Vec<_> = top.iter().filter(|row| !is_blank(row)).collect();
        let (first, body) = top.split_first()?;
        let width = body.first()?.len();
        let fits = |row: &&StringRecord| {
            row.len() == width && row.iter().skip(1).all(|cell| tie(cell).is_some())
        };
        if width < 3 || body.len() < 2 || !body.iter().all(fits) {
            return None;
        }

        // R leaves out the corner above the rows' names.
        let corner = (first.len() + 1)
            .checked_sub(width)
            .filter(|cells| *cells <= 1)?;
        let is_unnamed = corner == 1 && !first[0].is_empty();
        let bare = is_unnamed
            .then(|| Self::without_row_names(table, &top))
            .flatten();
        let has_titled_corner = corner == 1 && weight(&first[0]).is_none();
        bare.or_else(|| {
            Self::with_row_names(first.iter().skip(corner).collect(), body, has_titled_corner)
        })
    }

    /// A cross table lacks the columns of those whom nobody follows. It is accepted only with a corner that is no
    /// number, because the first row could otherwise be a tie.
    fn with_row_names(
        headings: Vec<&str>,
        body: &[&StringRecord],
        may_lack_columns: bool,
    ) -> Option<Self> {
        let rows: HashSet<&str> = body.iter().map(|row| &row[0]).collect();
        let shared_min = if may_lack_columns {
            body.len().min(headings.len()).div_ceil(2).max(2)
        } else {
            body.len()
        };

        // If the rows are named 1, 2, 3, R names the columns "V1", "V2", "V3" or "X1", "X2", "X3".
        ["", "V", "X"].into_iter().find_map(|prefix| {
            let names = headings.iter().map(|name| name.strip_prefix(prefix));
            let names: Vec<_> = names.collect::<Option<_>>()?;
            let shared = rows.intersection(&names.iter().copied().collect()).count();
            (rows.len() == body.len() && shared >= shared_min).then(|| Self {
                names: names.into_iter().map(str::to_owned).collect(),
                has_headings: true,
                has_row_names: true,
            })
        })
    }

    fn without_row_names(table: &TableText<'_>, top: &[&StringRecord]) -> Option<Self> {
        let width = top[0].len();
        let rows = table.trimmed().filter(|row| !is_blank(row)).take(width + 2);
        let has_headings = match rows.count().checked_sub(width)? {
            0 => false,
            1 if HashSet::<&str>::from_iter(top[0]).len() == width
                && columns_of(top[0]).is_none() =>
            {
                true
            }
            _ => return None,
        };

        let body = &top[usize::from(has_headings)..];
        let mut cells = body.iter().copied().flatten();
        let is_binary = cells.clone().all(|cell| matches!(cell, "0" | "1"));
        let has_no_loops = body
            .iter()
            .enumerate()
            .all(|(index, row)| row.get(index).and_then(tie) == Some(false));
        let is_matrix = cells.all(|cell| tie(cell).is_some())
            && (is_binary || has_no_loops || width > LIST_COLUMNS_MAX);

        let name = |column: usize| {
            if has_headings {
                top[0][column].to_owned()
            } else {
                column.to_string()
            }
        };
        is_matrix.then(|| Self {
            names: (0..width).map(name).collect(),
            has_headings,
            has_row_names: false,
        })
    }

    pub(super) fn read(
        &self,
        table: &TableText<'_>,
        is_mutual: bool,
        graph: &mut GraphBuilder,
    ) -> Result<(), String> {
        graph.ends = Some(["the rows", "the columns"].map(str::to_owned));
        if !self.has_headings {
            let note = "the numbers are read as a matrix, whose accounts are numbered from 0; if the file is a list of ties, write columns = [1, 2]";
            graph.notes.push(note.to_owned());
        }

        let mut rows = table.rows();
        let mut is_heading = self.has_headings;
        let mut in_order = self.names.iter();
        let mut missing = 0;
        while let Some(TableRow {
            line, cells: row, ..
        }) = rows.next()?
        {
            if is_blank(row) || std::mem::take(&mut is_heading) {
                continue;
            }

            let place = || format!("line {}", line + table.skipped);
            let wrong = |what: String| format!("{} {what}", place());
            let mut cells = row.iter();
            let name = if self.has_row_names {
                cells.next()
            } else {
                in_order.next().map(String::as_str)
            };
            let follower = graph.account(name.unwrap_or_default()).map_err(wrong)?;
            for (name, cell) in self.names.iter().zip(cells) {
                let cell = cell.trim();
                if cell == "0" || cell.is_empty() {
                    continue;
                }
                missing += usize::from(is_missing(cell));
                if tie(cell)
                    .ok_or_else(|| wrong("has a cell that is no number: write 0 or 1".to_owned()))?
                    && graph.is_tie(weight(cell), place)
                {
                    let ends = (follower, graph.account(name).map_err(wrong)?);
                    graph.follow(ends, is_mutual, place).map_err(wrong)?;
                }
            }
        }

        if missing > 0 {
            graph
                .notes
                .push(format!("missing values ({missing}) count as no tie"));
        }
        Ok(())
    }
}
