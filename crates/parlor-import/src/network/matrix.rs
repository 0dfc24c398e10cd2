//! Adjacency matrices: a row and a column for each account, with or without names.
//!
//! The shape of the cells counts for more than the headings, which are often a program's placeholders.

use super::builder::GraphBuilder;
use super::cells::{is_digits, is_missing, weight};
use super::columns::is_blank;
use super::headings::{columns_of, placeholder_numbers, series_stem};
use super::rows::{SAMPLE_ROWS, TableRow, TableText};
use csv::StringRecord;
use foldhash::{HashMap, HashSet};

/// A square table of numbers with more columns than this is taken as a matrix rather than a list of ties.
pub(super) const LIST_COLUMNS_MAX: usize = 5;

pub(super) struct MatrixLayout {
    /// The accounts of the columns.
    names: Vec<String>,
    has_headings: bool,
    /// The first cell of a row is its name or its number.
    has_row_labels: bool,
    /// The rows have the accounts of the columns, in the same order.
    is_in_order: bool,
    note: Option<String>,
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

/// Whether a cell says no more than that there is a tie or none.
pub(super) fn is_binary(cell: &str) -> bool {
    tie(cell).is_some() && weight(cell).is_none_or(|weight| weight == 0.0 || weight == 1.0)
}

/// Whether rows, after their first `skipped` cells, have what is usual in a matrix and rare in a list: only 0 and 1, or
/// an empty diagonal.
fn has_matrix_cells(rows: &[&StringRecord], skipped: usize) -> bool {
    let mut cells = rows.iter().flat_map(|row| row.iter().skip(skipped));
    let mut diagonal = (skipped..).zip(rows).filter_map(|(at, row)| row.get(at));
    cells.all(is_binary) || diagonal.all(|cell| tie(cell) == Some(false))
}

/// The heading that R makes of a name: `Ann.Lee` of `Ann Lee`, and `X101` of `101`.
fn r_heading(name: &str) -> String {
    let heading = name.replace(|c: char| !c.is_alphanumeric() && c != '_', ".");
    if name.starts_with(|c: char| c.is_alphabetic() || c == '.') {
        heading
    } else {
        format!("X{heading}")
    }
}

/// The first rows of a table whose cells may be those of a matrix.
struct MatrixCandidate<'a> {
    /// The first row may hold headings. The others are equally long.
    top: &'a [&'a StringRecord],
    width: usize,
    /// The first cell of each row, for more rows than a square table has.
    labels: Vec<String>,
    /// The user has said that it is a matrix.
    is_sure: bool,
    has_profile: &'a dyn Fn(&str) -> bool,
}

impl MatrixCandidate<'_> {
    fn is_matrix(&self, rows: &[&StringRecord], skipped: usize) -> bool {
        self.is_sure || self.width - skipped > LIST_COLUMNS_MAX || has_matrix_cells(rows, skipped)
    }

    fn without_row_labels(&self) -> Option<MatrixLayout> {
        let first: Vec<_> = self.top[0].iter().collect();
        let are_headings = HashSet::from_iter(&first).len() == self.width
            && (series_stem(&first).is_some() || columns_of(self.top[0]).is_none());
        let has_headings = match self.labels.len().checked_sub(self.width)? {
            0 => false,
            1 if are_headings => true,
            _ => return None,
        };

        let body = &self.top[usize::from(has_headings)..];
        let has_only_ties = body.iter().copied().flatten().all(|it| tie(it).is_some());
        if !has_only_ties || !self.is_matrix(body, 0) {
            return None;
        }
        if has_headings {
            return Some(self.under(&first, false));
        }

        let note = "the numbers are read as a matrix, whose accounts are numbered from 0; if the file is a list of ties, write columns = [1, 2]";
        let names = (0..self.width).map(|column| column.to_string());
        Some(MatrixLayout {
            has_headings: false,
            note: Some(note.to_owned()),
            ..MatrixLayout::in_order(names.collect(), false)
        })
    }

    /// A square matrix in which only the headings name the accounts.
    fn under(&self, headings: &[&str], has_row_labels: bool) -> MatrixLayout {
        // R also writes names that are numbers as X1, X2 and so on, so the profiles decide about those.
        let is_by_number = |numbers: &Vec<String>| match headings[0] {
            heading if heading == numbers[0] || (self.has_profile)(heading) => false,
            heading => !heading.starts_with('X') || (self.has_profile)(&numbers[0]),
        };
        let Some(numbers) = placeholder_numbers(headings).filter(is_by_number) else {
            let names = headings.iter().map(|heading| (*heading).to_owned());
            return MatrixLayout::in_order(names.collect(), has_row_labels);
        };

        let note = format!(
            "the numbers are read as a matrix, in which '{}' is the account {}; if the file is a list of ties, write \
             layout = \"pairs\"",
            headings[0], numbers[0]
        );
        MatrixLayout {
            note: Some(note),
            ..MatrixLayout::in_order(numbers, has_row_labels)
        }
    }

    /// `corner` is the number of cells above the rows' labels: R leaves that one out.
    fn with_row_labels(&self, corner: usize) -> Option<MatrixLayout> {
        let headings: Vec<_> = self.top[0].iter().skip(corner).collect();
        let body = &self.top[1..];
        let labels = &self.labels[1..];
        // In `V1, V2, V3`, the first heading is no title above the others.
        let has_no_corner = corner == 1
            && series_stem(&Vec::from_iter(self.top[0])).is_some_and(|stem| !stem.is_empty());
        if has_no_corner || HashSet::from_iter(labels).len() < labels.len() {
            return None;
        }

        let is_square = labels.len() == headings.len();
        let has_placeholders = placeholder_numbers(&headings).is_some();
        let is_plausible = if is_square {
            self.is_matrix(body, 1)
        } else {
            self.is_sure || is_digits(headings[0]) && has_matrix_cells(body, 1)
        };
        // Placeholders match the numbers of any table's rows.
        if has_placeholders && !is_plausible {
            return None;
        }

        let has_titled_corner = corner == 1 && weight(&self.top[0][0]).is_none();
        if let Some(layout) = self.by_names(&headings, has_titled_corner || self.is_sure) {
            return Some(layout);
        }

        if !is_square || !is_plausible {
            None
        } else if has_placeholders {
            Some(MatrixLayout::in_order(labels.to_vec(), true))
        } else {
            let label_cells: Vec<_> = labels.iter().map(String::as_str).collect();
            let are_row_numbers = series_stem(&label_cells) == Some("");
            let are_names = series_stem(&headings).is_some() || columns_of(self.top[0]).is_none();
            let has_corner = corner == 0 || has_titled_corner;
            (are_row_numbers && are_names && has_corner).then(|| self.under(&headings, true))
        }
    }

    /// Matches the headings with the rows' names. A cross table lacks the columns of those whom nobody follows. It is
    /// accepted only with a corner that is no number, because the first row could otherwise be a tie.
    fn by_names(&self, headings: &[&str], may_lack_columns: bool) -> Option<MatrixLayout> {
        let labels = &self.labels[1..];
        let rewritten = labels.iter().map(|label| (r_heading(label), label));
        let exact = labels.iter().map(|label| (label.clone(), label));
        let rows: HashMap<_, _> = rewritten.chain(exact).collect();
        let are_numbers = labels.iter().all(|label| is_digits(label));

        let numbers = placeholder_numbers(headings).filter(|_| are_numbers);
        let names: Vec<String> = numbers.unwrap_or_else(|| {
            let names = headings.iter().map(|heading| {
                let number = heading.strip_prefix(['X', 'V']);
                let number = number.filter(|number| are_numbers && is_digits(number));
                let row = rows.get(*heading).map(|label| label.as_str());
                row.or(number).unwrap_or(heading).to_owned()
            });
            names.collect()
        });

        let shared_min = if may_lack_columns {
            labels.len().min(headings.len()).div_ceil(2).max(2)
        } else {
            labels.len()
        };
        let distinct: HashSet<_> = names.iter().collect();
        let shared = labels.iter().filter(|it| distinct.contains(it)).count();
        (shared >= shared_min).then(|| MatrixLayout {
            is_in_order: false,
            ..MatrixLayout::in_order(names, true)
        })
    }

    /// The rows have names, and the columns have none.
    fn without_headings(&self) -> Option<MatrixLayout> {
        let size = self.width - 1;
        let is_matrix = size > 2
            && self.top[0].len() == self.width
            && self.top[0].iter().skip(1).all(|cell| tie(cell).is_some())
            && self.labels.len() == size
            && HashSet::from_iter(&self.labels).len() == size
            && (self.is_sure || has_matrix_cells(self.top, 1));
        let note = "the numbers are read as a matrix whose rows begin with a name; if the file is a list of ties, write \
                    columns = [1, 2]";
        is_matrix.then(|| MatrixLayout {
            has_headings: false,
            note: Some(note.to_owned()),
            ..MatrixLayout::in_order(self.labels.clone(), true)
        })
    }
}

impl MatrixLayout {
    fn in_order(names: Vec<String>, has_row_labels: bool) -> Self {
        Self {
            names,
            has_headings: true,
            has_row_labels,
            is_in_order: true,
            note: None,
        }
    }

    /// With `is_sure`, only the table's shape counts, and not whether its numbers are usual in a matrix.
    pub(super) fn find(
        table: &TableText<'_>,
        is_sure: bool,
        has_profile: &dyn Fn(&str) -> bool,
    ) -> Option<Self> {
        let filled = || table.trimmed().filter(|row| !is_blank(row));
        let top: Vec<_> = filled().take(SAMPLE_ROWS).collect();
        let top: Vec<_> = top.iter().collect();
        let (first, body) = top.split_first()?;
        let width = body.first()?.len();
        let fits = |row: &&StringRecord| {
            row.len() == width && row.iter().skip(1).all(|cell| tie(cell).is_some())
        };
        if width < 3 || body.len() < 2 || !body.iter().all(fits) {
            return None;
        }

        let corner = (first.len() + 1)
            .checked_sub(width)
            .filter(|cells| *cells <= 1)?;
        let rows = filled().take(SAMPLE_ROWS.max(width + 2));
        let candidate = MatrixCandidate {
            top: &top,
            width,
            labels: rows.map(|row| row[0].to_owned()).collect(),
            is_sure,
            has_profile,
        };

        let may_lack_labels = corner == 1 && (!first[0].is_empty() || first.iter().all(is_binary));
        may_lack_labels
            .then(|| candidate.without_row_labels())
            .flatten()
            .or_else(|| candidate.with_row_labels(corner))
            .or_else(|| candidate.without_headings())
    }

    pub(super) fn read(
        &self,
        table: &TableText<'_>,
        is_mutual: bool,
        graph: &mut GraphBuilder,
    ) -> Result<(), String> {
        graph.ends = Some(["the rows", "the columns"].map(str::to_owned));
        graph.notes.extend(self.note.clone());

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
            let label = self.has_row_labels.then(|| cells.next()).flatten();
            let name = if self.is_in_order {
                in_order.next().map(String::as_str)
            } else {
                label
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
