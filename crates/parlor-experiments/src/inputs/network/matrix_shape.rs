//! Recognises an adjacency matrix, and finds out which accounts its rows and columns stand for.
//!
//! The shape of the cells counts for more than the headings, which are often a program's placeholders.

use super::cells::{is_digits, plain, weight};
use super::columns::{add_corner, is_blank};
use super::headings::{placeholder_numbers, recognised_columns, series_stem};
use super::matrix::{LIST_COLUMNS_MAX, MatrixLayout, cell_is_tie, is_binary};
use super::rows::{SAMPLE_ROWS, TableText};
use csv::StringRecord;
use foldhash::{HashMap, HashSet};

/// Whether rows, after their first `skipped` cells, have what is usual in a matrix and rare in a list: only 0 and 1, or
/// an empty diagonal.
fn has_matrix_cells(rows: &[&StringRecord], skipped: usize) -> bool {
    let mut cells = rows.iter().flat_map(|row| row.iter().skip(skipped));
    let mut diagonal = (skipped..)
        .zip(rows)
        .filter_map(|(column, row)| row.get(column));
    cells.all(is_binary) || diagonal.all(|cell| cell_is_tie(cell) == Some(false))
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

/// The rest of a table whose first column has no heading, and only numbers the rows or repeats the titled column behind it.
fn without_row_names(top: &[StringRecord]) -> Option<Vec<StringRecord>> {
    let (first, body) = top.split_first()?;
    let corner = usize::from(first[0].is_empty());
    let has_title = weight(first.get(corner)?).is_none();
    let has_row_names = body.iter().all(|row| {
        row.len() + corner == first.len() + 1 && (is_digits(&row[0]) || row.get(1) == Some(&row[0]))
    });
    (has_title && has_row_names).then(|| {
        let shortened_rows = body.iter().map(|row| row.iter().skip(1).collect());
        std::iter::once(first.iter().skip(corner).collect())
            .chain(shortened_rows)
            .collect()
    })
}

/// The first rows of a table whose cells may be those of a matrix.
struct MatrixCandidate<'a> {
    /// The first row may hold headings. The others are equally long.
    top_rows: &'a [&'a StringRecord],
    width: usize,
    /// The first cell of each row, for more rows than a square table has.
    labels: Vec<String>,
    /// The user has said that it is a matrix.
    is_declared: bool,
    has_profile: &'a dyn Fn(&str) -> bool,
}

impl MatrixCandidate<'_> {
    /// Whether the cells may be taken as a matrix: the user says so, the table is wide, or its values are typical.
    fn is_matrix(&self, rows: &[&StringRecord], skipped: usize) -> bool {
        self.is_declared
            || self.width - skipped > LIST_COLUMNS_MAX
            || has_matrix_cells(rows, skipped)
    }

    /// Whether headings may stand for accounts, rather than for the two ends of a tie.
    fn may_name_accounts(&self, headings: &[&str]) -> bool {
        series_stem(headings).is_some()
            || placeholder_numbers(headings).is_some()
            || recognised_columns(self.top_rows[0]).is_none()
    }

    /// Whether all accounts follow themselves or none does, if `own_column` finds each row's own cell.
    fn has_even_diagonal(&self, own_column: impl Fn(usize) -> Option<usize>) -> bool {
        let cells = self.top_rows[1..]
            .iter()
            .enumerate()
            .filter_map(|(number, row)| row.get(own_column(number)?));
        cells.map(cell_is_tie).collect::<HashSet<_>>().len() < 2
    }

    /// Whether placeholders have been moved, and the diagonal does not show that the rows were moved with them.
    /// `label_columns` is the number of columns in front of the matrix.
    fn has_moved_columns(&self, headings: &[&str], label_columns: usize) -> bool {
        placeholder_numbers(headings)
            .is_some_and(|numbers| !numbers.is_sorted_by_key(|number| number.parse::<u64>().ok()))
            && !self.has_even_diagonal(|row| Some(row + label_columns))
    }

    /// Reads the table as a square of cells, with or without one row of headings above it.
    fn without_row_labels(&self) -> Option<MatrixLayout> {
        let first_row: Vec<_> = self.top_rows[0].iter().collect();
        let are_headings = HashSet::from_iter(&first_row).len() == self.width
            && self.may_name_accounts(&first_row);
        // There is one label for each row, so this is how many more rows than columns the table has.
        let has_headings = match self.labels.len().checked_sub(self.width)? {
            0 => false,
            1 if are_headings => true,
            _ => return None,
        };

        let body = &self.top_rows[usize::from(has_headings)..];
        let has_only_ties = body
            .iter()
            .copied()
            .flatten()
            .all(|cell| cell_is_tie(cell).is_some());
        if !has_only_ties || !self.is_matrix(body, 0) {
            return None;
        }
        if has_headings {
            return Some(MatrixLayout {
                is_ambiguous: self.has_moved_columns(&first_row, 0),
                ..self.named_by_headings(&first_row, false)
            });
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
    fn named_by_headings(&self, headings: &[&str], has_row_labels: bool) -> MatrixLayout {
        let numbers = placeholder_numbers(headings)
            .filter(|numbers| self.stands_for_number(headings[0], &numbers[0]));
        let Some(numbers) = numbers else {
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

    /// Whether a heading is a placeholder for the account `number`, rather than a name.
    fn stands_for_number(&self, heading: &str, number: &str) -> bool {
        if heading == number || (self.has_profile)(heading) {
            return false;
        }
        // R also writes names that are numbers as X1, X2 and so on, so the profiles decide about those.
        !heading.starts_with('X') || (self.has_profile)(number)
    }

    /// Reads the table as a matrix with headings above it and a label in front of each row. Returns `None` if it is not
    /// one. `corner` is the number of cells above the labels: 1, or 0 in a file of R, which leaves that cell out.
    fn with_row_labels(&self, corner: usize) -> Option<MatrixLayout> {
        let headings: Vec<_> = self.top_rows[0].iter().skip(corner).collect();
        let body = &self.top_rows[1..];
        let labels = &self.labels[1..];
        // In `V1, V2, V3`, the first heading is no title above the others.
        let first_row = Vec::from_iter(self.top_rows[0]);
        let is_numbered =
            series_stem(&first_row).is_some() || placeholder_numbers(&first_row).is_some();
        let has_no_corner = corner == 1 && is_numbered && !is_digits(first_row[0]);
        if has_no_corner || HashSet::from_iter(labels).len() < labels.len() {
            return None;
        }

        // Judge by the cells alone whether this could be a matrix.
        let is_square = labels.len() == headings.len();
        let is_series = series_stem(&headings).is_some();
        let are_numbers = labels.iter().all(|label| is_digits(label));
        let has_placeholders = placeholder_numbers(&headings).is_some();
        let is_plausible = if is_square {
            self.is_matrix(body, 1)
        } else if is_series {
            self.is_declared || (is_digits(headings[0]) && has_matrix_cells(body, 1))
        } else {
            self.is_declared || (headings[0].starts_with('X') && self.is_matrix(body, 1))
        };
        // Placeholders match the numbers of any table's rows.
        if has_placeholders && (is_series || are_numbers) && !is_plausible {
            return None;
        }

        // Find the account of each column: by the name in its heading if possible, and otherwise by its position.
        let has_titled_corner = corner == 1 && weight(&self.top_rows[0][0]).is_none();
        let by_names = self.by_names(&headings, has_titled_corner || self.is_declared);
        if is_square && has_placeholders && are_numbers && !is_digits(headings[0]) {
            return Some(self.by_numbers(&headings, by_names));
        }

        if by_names.is_some() || !is_square || !is_plausible {
            by_names
        } else if has_placeholders {
            Some(MatrixLayout {
                is_ambiguous: self.has_moved_columns(&headings, 1),
                ..MatrixLayout::in_order(labels.to_vec(), true)
            })
        } else {
            let has_corner = corner == 0 || has_titled_corner;
            let do_headings_name_accounts =
                self.counts_rows() && self.may_name_accounts(&headings) && has_corner;
            do_headings_name_accounts.then(|| self.named_by_headings(&headings, true))
        }
    }

    /// Whether the labels below the headings only count the rows.
    fn counts_rows(&self) -> bool {
        let labels: Vec<_> = self.labels[1..].iter().map(String::as_str).collect();
        series_stem(&labels) == Some("")
    }

    /// A square matrix with numbered rows under placeholders. Either the numbers of both name the accounts, or one side
    /// only counts, and the other names them. If both are possible, the diagonal decides.
    fn by_numbers(&self, headings: &[&str], by_names: Option<MatrixLayout>) -> MatrixLayout {
        let labels = &self.labels[1..];
        // Only `X4` can be the name of an account that has no row.
        let by_names = by_names.filter(|layout| {
            let rows = HashSet::from_iter(labels);
            headings[0].starts_with('X') || layout.names.iter().all(|name| rows.contains(name))
        });
        let by_position = if series_stem(headings).is_some() {
            Some(MatrixLayout::in_order(labels.to_vec(), true))
        } else {
            self.counts_rows()
                .then(|| self.named_by_headings(headings, true))
        };

        let layout = match (by_names, by_position) {
            (Some(by_names), Some(by_position)) if by_names.names != labels => {
                let fits_names = self.has_even_diagonal(|row| {
                    let column = by_names
                        .names
                        .iter()
                        .position(|name| *name == labels[row])?;
                    Some(column + 1)
                });
                let fits_position = self.has_even_diagonal(|row| Some(row + 1));
                if fits_names == fits_position {
                    None
                } else if fits_names {
                    Some(by_names)
                } else {
                    Some(by_position)
                }
            }
            (by_names, by_position) => by_names.or(by_position),
        };
        layout.unwrap_or_else(|| MatrixLayout {
            is_ambiguous: true,
            ..MatrixLayout::in_order(Vec::new(), true)
        })
    }

    /// Matches the headings with the rows' names. A cross table lacks the columns of those whom nobody follows. It is
    /// accepted only with a corner that is no number, because the first row could otherwise be a tie.
    fn by_names(&self, headings: &[&str], may_lack_columns: bool) -> Option<MatrixLayout> {
        let labels = &self.labels[1..];
        let rewritten = labels.iter().map(|label| (r_heading(label), label));
        let exact = labels.iter().map(|label| (label.clone(), label));
        let label_by_heading: HashMap<_, _> = rewritten.chain(exact).collect();
        let are_numbers = labels.iter().all(|label| is_digits(label));

        let names: Vec<String> = match placeholder_numbers(headings) {
            Some(numbers) if are_numbers => numbers,
            _ => headings
                .iter()
                .map(|&heading| {
                    label_by_heading
                        .get(heading)
                        .map_or(heading, |label| label.as_str())
                })
                .map(str::to_owned)
                .collect(),
        };
        // Any table may have numbered rows, and a few headings that are numbers too, as in `0, 1, weight`.
        if are_numbers && !names.iter().all(|name| is_digits(&plain(name))) {
            return None;
        }

        let shared_min = if may_lack_columns {
            labels.len().min(headings.len()).div_ceil(2).max(2)
        } else {
            labels.len()
        };
        let distinct: HashSet<_> = names.iter().collect();
        let shared_count = labels
            .iter()
            .filter(|label| distinct.contains(label))
            .count();
        (shared_count >= shared_min).then(|| MatrixLayout {
            is_in_order: false,
            ..MatrixLayout::in_order(names, true)
        })
    }

    /// The rows have names, and the columns have none.
    fn without_headings(&self) -> Option<MatrixLayout> {
        let size = self.width - 1;
        let is_matrix = size > 2
            && self.top_rows[0].len() == self.width
            && self.top_rows[0]
                .iter()
                .skip(1)
                .all(|cell| cell_is_tie(cell).is_some())
            && self.labels.len() == size
            && HashSet::from_iter(&self.labels).len() == size
            && (self.is_declared || has_matrix_cells(self.top_rows, 1));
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
            skipped: 0,
            has_row_labels,
            is_in_order: true,
            is_ambiguous: false,
            note: None,
        }
    }

    /// Returns the layout if the table is a matrix. With `is_declared` (the user says that it is one), only the table's
    /// shape counts, and not whether its numbers are usual in a matrix.
    pub(super) fn find(
        table: &TableText<'_>,
        is_declared: bool,
        has_profile: &dyn Fn(&str) -> bool,
    ) -> Option<Self> {
        let mut top_rows: Vec<_> = table
            .trimmed_rows()
            .filter(|row| !is_blank(row))
            .take(SAMPLE_ROWS)
            .collect();
        if table.has_short_quoted_headings() {
            add_corner(&mut top_rows, true);
        }

        let behind_row_names =
            Self::find_behind_row_names(table, &top_rows, is_declared, has_profile);
        behind_row_names.or_else(|| {
            Self::find_in_rows(
                &top_rows,
                |width| row_labels(table, 0, width),
                is_declared,
                has_profile,
            )
        })
    }

    /// Looks for a matrix that has a column of row names in front of its labels, and so begins in the second column.
    fn find_behind_row_names(
        table: &TableText<'_>,
        top_rows: &[StringRecord],
        is_declared: bool,
        has_profile: &dyn Fn(&str) -> bool,
    ) -> Option<Self> {
        let shortened_rows = without_row_names(top_rows)?;
        let labels = |width| row_labels(table, 1, width);
        let layout = Self::find_in_rows(&shortened_rows, labels, is_declared, has_profile)?;
        if !layout.has_headings || !layout.has_row_labels {
            return None;
        }
        // The column of labels also has a cell in the row of headings.
        if !layout.is_ambiguous && layout.names.len() + 1 != labels(shortened_rows[0].len()).len() {
            return None;
        }
        Some(Self {
            skipped: 1,
            ..layout
        })
    }

    /// Returns the layout if the table whose first rows are `top` is a matrix. `labels` returns the first cell of each
    /// row, for more rows than a square table of the given width has.
    fn find_in_rows(
        top: &[StringRecord],
        labels: impl Fn(usize) -> Vec<String>,
        is_declared: bool,
        has_profile: &dyn Fn(&str) -> bool,
    ) -> Option<Self> {
        let top: Vec<_> = top.iter().collect();
        let (first_row, body) = top.split_first()?;
        let width = body.first()?.len();
        let holds_ties = body.iter().all(|row| {
            row.len() == width && row.iter().skip(1).all(|cell| cell_is_tie(cell).is_some())
        });
        if width < 3 || body.len() < 2 || !holds_ties {
            return None;
        }

        // The first row has a cell above the rows' labels (1), or is one cell short (0).
        let corner = (first_row.len() + 1)
            .checked_sub(width)
            .filter(|cells| *cells <= 1)?;
        let candidate = MatrixCandidate {
            top_rows: &top,
            width,
            labels: labels(width),
            is_declared,
            has_profile,
        };

        let may_lack_labels =
            corner == 1 && (!first_row[0].is_empty() || first_row.iter().all(is_binary));
        if may_lack_labels && let Some(layout) = candidate.without_row_labels() {
            return Some(layout);
        }
        candidate
            .with_row_labels(corner)
            .or_else(|| candidate.without_headings())
    }
}

/// The cells of `column`, from more rows than a square table of this `width` has.
fn row_labels(table: &TableText<'_>, column: usize, width: usize) -> Vec<String> {
    table
        .trimmed_rows()
        .filter(|row| !is_blank(row))
        .take(SAMPLE_ROWS.max(width + 2))
        .map(|row| row.get(column).unwrap_or_default().to_owned())
        .collect()
}
