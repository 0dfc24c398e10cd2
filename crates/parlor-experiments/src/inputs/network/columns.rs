//! Finds the columns of a table that say who follows whom, by their headings or else by their content.

use super::cells::{is_digits, is_missing, plain};
use super::headings::{
    heading_key, is_metadata, names_followers, placeholder_numbers, recognised_columns, series_stem,
};
use super::rows::{SAMPLE_ROWS, is_hashtag};
use super::{ColumnChoice, NetworkOptions};
use csv::StringRecord;
use std::collections::HashSet;

/// Limits how many rows may precede the headings.
pub(super) const TITLE_ROWS_MAX: usize = 10;

/// What separates several names in one cell.
#[derive(Debug, Clone, Copy)]
pub(super) enum NameSeparator {
    /// Semicolons, bars, commas, or the syntax of a list.
    Punctuation,
    Space,
}

/// Describes which rows and columns of a table hold the follows.
#[derive(Default)]
pub(super) struct ColumnLayout {
    /// The first data row.
    pub(super) first_data_row: usize,
    pub(super) headings: Option<StringRecord>,
    /// The follower's column, and the first column of the followed.
    pub(super) columns: [usize; 2],
    /// Further columns of the followed.
    pub(super) more_followed_columns: Vec<usize>,
    /// If true, all cells behind `columns` name followed accounts, too.
    pub(super) reads_rest: bool,
    /// If true, the columns have the opposite meaning: a row names an account and its followers.
    pub(super) is_reversed: bool,
    /// What separates the names if a cell of the followed holds several.
    pub(super) name_separator: Option<NameSeparator>,
    pub(super) weight_column: Option<usize>,
    /// If true, a row whose weight is missing is no tie.
    pub(super) needs_weight: bool,
    /// The column that says whether a follow is mutual, as Gephi writes it.
    pub(super) kind_column: Option<usize>,
    /// The titles of the follower's and the followed columns, for messages.
    pub(super) ends: [String; 2],
    /// How many cells a row has.
    pub(super) width: usize,
    /// If true, a row that begins with `#name` is a tie rather than a comment.
    pub(super) may_have_hashtags: bool,
    /// Notes for the user about what had to be guessed.
    pub(super) notes: Vec<String>,
}

impl ColumnLayout {
    /// Finds the layout from the table's first rows. With `has_size_row`, the first row holds the matrix size instead
    /// of a tie, as in Matrix Market.
    pub(super) fn find(
        sample: &[StringRecord],
        options: &NetworkOptions,
        has_size_row: bool,
    ) -> Result<Self, String> {
        let top_rows = &sample[..sample.len().min(SAMPLE_ROWS)];
        let first_filled_row = top_rows.iter().position(|row| !is_blank(row)).unwrap_or(0);
        if options.headings != Some(false)
            && !has_size_row
            && let Some(layout) = Self::with_headings(top_rows, first_filled_row, options)?
        {
            return Ok(layout);
        }

        let first_data_row = first_filled_row + usize::from(has_size_row);
        let row = top_rows.get(first_data_row).cloned().unwrap_or_default();
        let is_guessed = options.columns.is_none() && !has_size_row && row.len() > 2;
        let columns = match &options.columns {
            Some(choice) => resolve_chosen_columns(choice, &row)?,
            None if is_guessed => {
                let rows = sample.iter().filter(|row| !is_blank(row));
                guess_columns(&Vec::from_iter(rows)).to_vec()
            }
            None => vec![0, 1],
        };

        let mut layout = Self::of_columns(&columns, |column| format!("column {}", column + 1));
        layout.first_data_row = first_data_row;
        layout.width = row.len();
        layout.may_have_hashtags = top_rows
            .iter()
            .any(|row| row.get(columns[1]).is_some_and(is_hashtag));
        if is_guessed {
            let note = "there are no headings, so the two columns are a guess: set them with columns = [1, 2] or the \
                        like, or write layout = \"lists\" if a row is an account and all whom it follows";
            layout.notes.push(note.to_owned());
        }
        Ok(layout)
    }

    /// Returns `None` if there seem to be no headings. If `options` say that there are, they are taken from
    /// `first_filled_row` unless a later row has recognised ones.
    fn with_headings(
        top_rows: &[StringRecord],
        first_filled_row: usize,
        options: &NetworkOptions,
    ) -> Result<Option<Self>, String> {
        let are_headings_declared = options.headings == Some(true);
        let choice = options.columns.as_ref();
        let choice_by_heading = choice.filter(|choice| {
            choice
                .iter()
                .any(|column| matches!(column, ColumnChoice::Heading(_)))
        });
        let recognised =
            Self::find_heading_row(top_rows, choice_by_heading.map(|choice| &choice[..]));

        let heading_index = match &recognised {
            Some((row_index, _)) => *row_index,
            None => first_filled_row,
        };
        let Some(row) = top_rows.get(heading_index) else {
            return Ok(None);
        };
        let body = &top_rows[heading_index + 1..];
        let has_headings = recognised.is_some() || are_headings_declared || is_heading(row, body);
        if !has_headings {
            return Ok(None);
        }

        let columns = match (choice, recognised) {
            (Some(choice), _) => resolve_chosen_columns(choice, row)?,
            (None, Some((_, columns))) => columns,
            (None, None) => columns_by_content(row, body)?.to_vec(),
        };
        Ok(Some(Self::below_headings(heading_index, row, &columns)))
    }

    /// The index of the first row that has the chosen headings or, without a choice, well-known ones, and the columns
    /// that these headings name. Rows with a title may stand above it.
    fn find_heading_row(
        top_rows: &[StringRecord],
        choice_by_heading: Option<&[ColumnChoice]>,
    ) -> Option<(usize, Vec<usize>)> {
        for (row_index, row) in top_rows.iter().enumerate().take(TITLE_ROWS_MAX) {
            let row_below = top_rows.get(row_index + 1);
            let columns = match choice_by_heading {
                Some(choice) => resolve_chosen_columns(choice, row).ok(),
                None => recognised_columns(row)
                    .filter(|columns| {
                        row_below.is_none_or(|below| !resembles_row_below(row, below, *columns))
                    })
                    .map(Vec::from),
            };
            if let Some(columns) = columns {
                return Some((row_index, columns));
            }
        }
        None
    }

    /// Returns the layout for `columns` below the headings in row `heading_index`.
    pub(super) fn below_headings(
        heading_index: usize,
        headings: &StringRecord,
        columns: &[usize],
    ) -> Self {
        Self {
            first_data_row: heading_index + 1,
            headings: Some(headings.clone()),
            kind_column: headings
                .iter()
                .position(|heading| heading_key(heading) == "type"),
            width: headings.len(),
            may_have_hashtags: true,
            ..Self::of_columns(columns, |column| {
                match headings.get(column).unwrap_or_default() {
                    "" => format!("column {}", column + 1),
                    heading => heading.to_owned(),
                }
            })
        }
    }

    /// `columns` are the follower's and at least one more.
    fn of_columns(columns: &[usize], title: impl Fn(usize) -> String) -> Self {
        let followed: Vec<String> = columns[1..].iter().copied().map(&title).collect();
        Self {
            columns: [columns[0], columns[1]],
            more_followed_columns: columns[2..].to_vec(),
            ends: [title(columns[0]), followed.join(", ")],
            ..Self::default()
        }
    }

    /// Whether a row has several cells for the followed.
    pub(super) fn is_list(&self) -> bool {
        self.reads_rest || !self.more_followed_columns.is_empty()
    }

    /// Whether the headings say that a row names an account and then its followers.
    pub(super) fn lists_followers(&self) -> bool {
        self.headings.as_ref().is_some_and(|headings| {
            let [first, second] = self
                .columns
                .map(|column| headings.get(column).is_some_and(names_followers));
            second && !first
        })
    }

    /// Exchanges the two columns of a pair, and keeps the direction of its tie.
    pub(super) fn exchange_columns(&mut self) {
        self.columns.reverse();
        self.ends.reverse();
        self.is_reversed = !self.is_reversed;
    }

    /// Whether a column holds accounts.
    pub(super) fn holds_accounts(&self, column: usize) -> bool {
        self.columns.contains(&column)
            || self.more_followed_columns.contains(&column)
            || (self.reads_rest && column > self.columns[1])
    }

    /// A note on the columns that are not used, if there are any.
    pub(super) fn unused_note(&self) -> Option<String> {
        let unused: StringRecord = (0..self.width)
            .filter(|column| {
                !self.holds_accounts(*column)
                    && ![self.weight_column, self.kind_column].contains(&Some(*column))
            })
            .map(|column| match &self.headings {
                Some(headings) if !headings[column].is_empty() => {
                    format!("'{}'", &headings[column])
                }
                _ => format!("column {}", column + 1),
            })
            .collect();
        let help = match self.weight_column {
            None if !self.is_list() => ": name one in 'weights' if a 0 there means no tie",
            _ => "",
        };
        (!unused.is_empty()).then(|| {
            format!(
                "some columns are not used ({}){help}",
                row_for_message(&unused)
            )
        })
    }
}

/// The columns that the user has named, in a table that begins with `row`.
fn resolve_chosen_columns(
    choice: &[ColumnChoice],
    row: &StringRecord,
) -> Result<Vec<usize>, String> {
    let columns: Option<Vec<usize>> = choice.iter().map(|column| column.index_in(row)).collect();
    // At least two columns are needed, and the follower's can't also be one of the followed.
    let columns = columns.filter(|all| all.len() > 1 && !all[1..].contains(&all[0]));
    columns.ok_or_else(|| {
    format!(
        "its first row is {}: give 'columns' two or more of these headings, or numbers from 1 to {}",
        row_for_message(row),
        row.len()
    )
})
}

/// A row's cells on one shortened line.
pub(super) fn row_for_message(row: &StringRecord) -> String {
    parlor_model::text::shorten(
        &super::normalized_name(&Vec::from_iter(row).join(", ")),
        200,
    )
}

/// Adds the corner, which is the empty heading that R leaves out above its row names, and returns whether it did. With
/// `is_known_to_lack`, the quotes have shown that it is left out, and the cells are not examined.
pub(super) fn add_corner(sample: &mut [StringRecord], is_known_to_lack: bool) -> bool {
    let first = sample.iter().position(|row| !is_blank(row)).unwrap_or(0);
    let is_lacking =
        is_known_to_lack || lacks_corner(&sample[first..sample.len().min(first + SAMPLE_ROWS)]);
    if is_lacking {
        sample[first] = std::iter::once("").chain(&sample[first]).collect();
    }
    is_lacking
}

/// Whether the first column numbers the rows and has no heading, as R's `write.table` leaves it. If the headings are
/// R's own (`V1`, `V2`), that column may hold names instead of numbers.
fn lacks_corner(rows: &[StringRecord]) -> bool {
    let Some((headings, body)) = rows.split_first() else {
        return false;
    };
    let cells = Vec::from_iter(headings);
    let has_placeholders = placeholder_numbers(&cells).is_some() && series_stem(&cells).is_some();
    // Without row names, the last column would hold weights, and no name of the column before it.
    let names: HashSet<_> = body.iter().filter_map(|row| row.get(1)).collect();
    let repeats_names = body
        .iter()
        .filter_map(|row| row.get(2))
        .any(|cell| !is_number(cell) && names.contains(cell));
    let mut rows_below = body.iter().filter(|row| !is_blank(row)).peekable();
    if headings.len() <= 1 || rows_below.peek().is_none() || headings.iter().any(is_number) {
        return false;
    }

    let mut row_names = HashSet::new();
    rows_below.all(|row| {
        if row.len() != headings.len() + 1 {
            return false;
        }
        let may_be_row_name = has_placeholders || is_integer(&row[0]);
        let is_new_row_name = row_names.insert(&row[0]);
        let has_last_cell = !row[headings.len()].is_empty();
        // Under two headings, three cells could also be a pair and its weight.
        let may_be_accounts = headings.len() > 2
            || repeats_names
            || is_missing(&row[1])
            || is_missing(&row[2])
            || is_integer(&row[1]) == is_integer(&row[2]);
        may_be_row_name && is_new_row_name && has_last_cell && may_be_accounts
    })
}

fn is_integer(cell: &str) -> bool {
    is_digits(&plain(cell.trim_start_matches('-')))
}

/// Picks the columns under unrecognized headings. There must be exactly two candidates.
fn columns_by_content(
    headings: &StringRecord,
    body: &[StringRecord],
) -> Result<[usize; 2], String> {
    let mut candidates: Vec<usize> = (0..headings.len())
        .filter(|column| !is_metadata(&heading_key(&headings[*column])))
        .collect();
    if candidates.len() > 2 {
        candidates.retain(|column| {
            body.iter().any(|row| {
                row.get(*column)
                    .is_some_and(|cell| !is_number(cell) && !is_time(cell))
            })
        });
    }
    candidates.try_into().map_err(|_| {
        // Lists have one row for each account.
        let account_column = usize::from(headings.get(0) == Some(""));
        let mut seen = HashSet::new();
        let mut accounts = body.iter().filter(|row| !is_blank(row)).map(|row| row.get(account_column));
        let lists_advice = if accounts.all(|account| seen.insert(account)) { " or layout = \"lists\"" } else { "" };
        format!(
            "its columns are called {}: set 'columns'{lists_advice} under [follows], or name the column of the followers \
             'source', and that of the followed 'target'", row_for_message(headings)
        )
    })
}

/// True if the next row has names of the same form: `user1,user2` above `user2,user3` is not a heading row.
fn resembles_row_below(row: &StringRecord, below: &StringRecord, columns: [usize; 2]) -> bool {
    columns
        .iter()
        .all(|column| without_digits(row, *column) == without_digits(below, *column))
}

/// A cell without the digits at its ends.
fn without_digits(row: &StringRecord, column: usize) -> &str {
    row.get(column)
        .unwrap_or_default()
        .trim_matches(|c: char| c.is_ascii_digit())
}

/// Whether a first row without a known pair is a heading row: words above numbers, or next to known headings.
pub(super) fn is_heading(row: &StringRecord, body: &[StringRecord]) -> bool {
    let cells_below = |index: usize| body.iter().filter_map(move |row| row.get(index));
    let words_above_numbers: Vec<usize> = (0..row.len())
        .filter(|index| {
            // A column of friends may hold nothing but NA.
            let has_cells = cells_below(*index).any(|cell| !is_missing(cell));
            has_cells && cells_below(*index).all(is_number) && !is_number(&row[*index])
        })
        .collect();

    // pandas numbers the columns that have no names.
    let corner = usize::from(row.get(0) == Some(""));
    let is_numbered = row
        .iter()
        .skip(corner)
        .zip(0..)
        .all(|(cell, number)| cell.parse() == Ok(number))
        && (corner == 1 || !cells_below(0).any(is_number));
    let is_above_times = (0..row.len()).any(|index| {
        cells_below(index).next().is_some()
            && cells_below(index).all(is_time)
            && !is_time(&row[index])
    });
    let is_beside_row_names = corner == 1
        && row.len() > 2
        && !row.iter().skip(1).any(is_number)
        && !cells_below(0).any(str::is_empty);

    let has_metadata_above_numbers = words_above_numbers
        .iter()
        .any(|index| is_metadata(&heading_key(&row[*index])));
    // Short words such as "id" or "t" could be names.
    let has_metadata_heading = row.len() > 2
        && row
            .iter()
            .any(|cell| is_metadata(&heading_key(cell)) && cell.len() > 3);

    !body.is_empty()
        && row.len() > 1
        && (is_numbered
            || is_beside_row_names
            || is_above_times
            || words_above_numbers.len() >= 2
            || has_metadata_above_numbers
            || has_metadata_heading)
}

/// Whether a cell can be part of a column of numbers, as a missing value can.
pub(super) fn is_number(cell: &str) -> bool {
    let cell = cell.trim();
    is_missing(cell) || cell.replace(',', ".").parse::<f64>().is_ok()
}

/// A date or a time of day.
pub(super) fn is_time(cell: &str) -> bool {
    cell.chars()
        .all(|c| c.is_ascii_digit() || "-/.:+ TZ".contains(c))
        && (cell.contains(':') || (cell.len() <= 10 && cell.matches(['-', '/', '.']).count() == 2))
}

/// Guesses the columns of a table without headings: the first two, unless the first holds times or line numbers.
fn guess_columns(rows: &[&StringRecord]) -> [usize; 2] {
    let width = rows.iter().map(|row| row.len()).min().unwrap_or(0);
    if width < 3 {
        return [0, 1];
    }

    let time_columns = (0..width)
        .take_while(|column| rows.iter().all(|row| is_time(&row[*column])))
        .count();
    if time_columns > 0 && time_columns + 2 <= width {
        return [time_columns, time_columns + 1];
    }

    let are_numbers = [0, 1, 2].map(|column| rows.iter().all(|row| is_number(&row[column])));
    let is_first_metadata = match are_numbers {
        [true, false, false] => true,
        // Two columns of accounts have many of them in common.
        [true, true, true] => {
            overlap_with_next(rows, 1) > (2.0 * overlap_with_next(rows, 0)).max(0.2)
                && largest_number(rows, 0) > largest_number(rows, 1)
        }
        _ => false,
    };
    if is_first_metadata { [1, 2] } else { [0, 1] }
}

/// The share of the values in a column and the next one that occur in both (their Jaccard index).
fn overlap_with_next(rows: &[&StringRecord], column: usize) -> f64 {
    let values: HashSet<_> = rows.iter().map(|row| &row[column]).collect();
    let next_values: HashSet<_> = rows.iter().map(|row| &row[column + 1]).collect();
    values.intersection(&next_values).count() as f64 / values.union(&next_values).count() as f64
}

fn largest_number(rows: &[&StringRecord], column: usize) -> f64 {
    rows.iter()
        .filter_map(|row| row[column].parse().ok())
        .fold(0.0, f64::max)
}

/// Whether a row holds no data: it is empty, or a Markdown code fence.
pub(super) fn is_blank(row: &StringRecord) -> bool {
    row.iter().all(|cell| cell.trim().is_empty())
        || row.get(0).is_some_and(|first| first.starts_with("```"))
}
