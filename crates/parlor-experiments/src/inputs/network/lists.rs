//! Recognises tables in which a row holds an account and all whom it follows: questionnaires with a column for each
//! friend, adjacency lists, and cells with several names.

use super::cells::{entries, inside_list, is_digits, is_nobody, plain};
use super::columns::{
    ColumnLayout, NameSeparator, TITLE_ROWS_MAX, is_blank, is_heading, is_number, is_time,
};
use super::headings::{heading_key, is_metadata, recognised_columns};
use super::{NetworkOptions, RowLayout};
use csv::StringRecord;
use foldhash::{HashMap, HashSet};
use std::borrow::Cow;

/// The follower's column is looked for among this many.
const FOLLOWER_COLUMNS_MAX: usize = 30;
/// Parts of the headings under which people name others.
const NOMINATIONS: [&str; 9] = [
    "friend", "alter", "follow", "nomin", "choice", "contact", "neighbo", "peer", "target",
];

/// The layout of a table whose rows are lists. Returns `None` if they seem to be pairs.
pub(super) fn find(sample: &[StringRecord], options: &NetworkOptions) -> Option<ColumnLayout> {
    let is_declared = options.layout == Some(RowLayout::Lists);
    let first_filled_row = sample.iter().position(|row| !is_blank(row))?;
    if !is_declared && sample.iter().all(|row| row.len() < 3) {
        return None;
    }

    let heading_index = match options.headings {
        Some(false) => None,
        Some(true) => heading_row(sample, first_filled_row).or(Some(first_filled_row)),
        None => heading_row(sample, first_filled_row),
    };
    let Some(heading_index) = heading_index else {
        let is_list = is_declared || is_adjacency_list(&filled_rows(sample));
        return is_list.then(|| adjacency_list(first_filled_row));
    };

    let headings = &sample[heading_index];
    let body = filled_rows(&sample[heading_index + 1..]);
    let mut columns = by_numbered_headings(headings, &body);
    if columns.is_none() && recognised_columns(headings).is_none() {
        columns = by_values(headings, &body);
    }

    let mut layout = match columns {
        Some(columns) => ColumnLayout::below_headings(heading_index, headings, &columns),
        None if is_declared => whole_row_layout(heading_index, headings, &body),
        None => return None,
    };
    layout.notes.push(format!(
        "each row below the headings is read as an account and its ties, in {}: set 'columns' or 'headings' if that is wrong",
        layout.ends[1]
    ));
    Some(layout)
}

/// The layout in which a row's first name follows all the others in that row.
fn whole_row_layout(
    heading_index: usize,
    headings: &StringRecord,
    body: &[&StringRecord],
) -> ColumnLayout {
    // A column of row numbers is skipped, unless the numbered columns of the followed come right behind it.
    let has_index = headings[0].is_empty()
        && all_names_are(body, 0, is_digits)
        && headings
            .get(1)
            .is_some_and(|heading| !heading.ends_with(|c: char| c.is_ascii_digit()));
    let follower = usize::from(has_index);

    let mut layout =
        ColumnLayout::below_headings(heading_index, headings, &[follower, follower + 1]);
    "the rest of its row".clone_into(&mut layout.ends[1]);
    layout.reads_rest = true;
    layout
}

/// The layout of a table without headings in which each row's first name follows all others.
pub(super) fn adjacency_list(first_data_row: usize) -> ColumnLayout {
    let note = "each row is read as an account and all whom it follows: write layout = \"pairs\" if only two of its \
                cells are accounts, and directed = false if ties go both ways";
    ColumnLayout {
        first_data_row,
        columns: [0, 1],
        reads_rest: true,
        ends: ["the first name in a row", "the others"].map(str::to_owned),
        notes: vec![note.to_owned()],
        ..ColumnLayout::default()
    }
}

pub(super) fn filled_rows(rows: &[StringRecord]) -> Vec<&StringRecord> {
    rows.iter().filter(|row| !is_blank(row)).collect()
}

/// The names in a column, with whole numbers in one spelling.
fn names<'a>(body: &[&'a StringRecord], column: usize) -> impl Iterator<Item = Cow<'a, str>> {
    body.iter()
        .filter_map(move |row| row.get(column))
        .filter(|cell| !is_nobody(cell))
        .map(plain)
}

fn all_names_are(body: &[&StringRecord], column: usize, test: fn(&str) -> bool) -> bool {
    names(body, column).all(|name| test(&name))
}

/// The names in a column, if none of them is there twice.
fn unique_names<'a>(body: &[&'a StringRecord], column: usize) -> Option<HashSet<Cow<'a, str>>> {
    let mut seen = HashSet::default();
    let is_unique = names(body, column).all(|name| seen.insert(name));
    is_unique.then_some(seen)
}

/// The row of headings. Unlike names, headings are not repeated in the table.
fn heading_row(sample: &[StringRecord], first_filled_row: usize) -> Option<usize> {
    let mut counts: HashMap<&str, usize> = HashMap::default();
    for cell in sample.iter().flatten() {
        *counts.entry(cell).or_default() += 1;
    }
    let is_all_new = |row: &StringRecord| {
        row.iter()
            .all(|cell| cell.is_empty() || (counts[cell] == 1 && !is_number(cell)))
    };

    let recognised = sample
        .iter()
        .take(TITLE_ROWS_MAX)
        .position(|row| is_all_new(row) && has_known_headings(row));
    if recognised.is_some() {
        return recognised;
    }

    let row = &sample[first_filled_row];
    let body = &sample[first_filled_row + 1..];
    let is_above_table = !body.is_empty()
        && filled_rows(body)
            .iter()
            .all(|below| below.len() == row.len());
    ((is_all_new(row) && is_above_table) || is_heading(row, body)).then_some(first_filled_row)
}

/// Whether a row has a known pair of headings, or several columns of nominations.
fn has_known_headings(row: &StringRecord) -> bool {
    recognised_columns(row).is_some() || row.iter().filter(|cell| is_nomination(cell)).count() > 1
}

fn is_nomination(heading: &str) -> bool {
    let word = heading_key(heading);
    NOMINATIONS.iter().any(|part| word.contains(part))
}

/// The columns of `name,friend1,friend2`, the follower's first. Those of `year,player1,player2` are a pair instead.
fn by_numbered_headings(headings: &StringRecord, body: &[&StringRecord]) -> Option<Vec<usize>> {
    // A series is a set of columns whose headings differ only in their digits. Nominations are tried first.
    let mut series: indexmap::IndexMap<String, Vec<usize>> = indexmap::IndexMap::new();
    for (column, heading) in headings.iter().enumerate() {
        let stem = heading_key(heading).replace(|c: char| c.is_ascii_digit(), "");
        series.entry(stem).or_default().push(column);
    }
    series.retain(|stem, columns| !stem.is_empty() && columns.len() > 1);
    series.sort_by_cached_key(|stem, _| !is_nomination(stem));

    let pair = recognised_columns(headings);
    series.iter().find_map(|(stem, columns)| {
        if pair.is_some_and(|[_, followed]| !columns.contains(&followed)) {
            return None;
        }

        let (follower, shared_names) = follower_column(headings, body, columns)?;

        let has_words = !all_names_are(body, follower, is_number);
        let is_list = if is_nomination(stem) {
            has_words || shared_names > 0
        } else {
            (has_words || columns.len() > 2)
                && shared_names > 0
                && unique_names(body, follower).is_some()
        };
        is_list.then(|| [&[follower], &columns[..]].concat())
    })
}

/// Among the columns in front of `series`, finds the one that shares the most names with it. Returns that column and
/// the number of shared names.
fn follower_column(
    headings: &StringRecord,
    body: &[&StringRecord],
    series: &[usize],
) -> Option<(usize, usize)> {
    let names_in_series: HashSet<_> = series
        .iter()
        .flat_map(|column| names(body, *column))
        .collect();
    let is_only_candidate = series[0] == 1 && series.len() > 2;
    let candidates = (0..series[0].min(FOLLOWER_COLUMNS_MAX)).filter(|column| {
        let key = heading_key(&headings[*column]);
        key == "id" || (key.is_empty() && is_only_candidate) || !is_metadata(&key)
    });
    candidates
.map(|column| {
let column_names: HashSet<_> = names(body, column).collect();
(column, column_names.intersection(&names_in_series).count())
})
// `max_by_key` returns the last of equals, and the leftmost column should win.
.rev()
.max_by_key(|(_, shared_names)| *shared_names)
}

/// Finds a column that names each account once, and at least two that repeat its names, and returns them in that order.
/// Numbers are no evidence, since any small count is also somebody's id.
fn by_values(headings: &StringRecord, body: &[&StringRecord]) -> Option<Vec<usize>> {
    (0..headings.len().min(FOLLOWER_COLUMNS_MAX)).find_map(|follower| {
        let follower_names = unique_names(body, follower)?;
        let has_row_names = headings[follower].is_empty() && is_derived(body, follower);
        if has_row_names
            || follower_names
                .iter()
                .all(|name| is_number(name) || is_time(name))
        {
            return None;
        }

        // A column holds followed accounts if at least a quarter of its names are among the followers.
        let followed = (follower + 1..headings.len()).filter(|column| {
            let count = names(body, *column)
                .filter(|name| follower_names.contains(name))
                .count();
            count > 0 && count * 4 >= names(body, *column).count()
        });
        let columns: Vec<usize> = std::iter::once(follower).chain(followed).collect();
        (columns.len() > 2).then_some(columns)
    })
}

/// Whether a column's cells are made of those of a later one, as R makes the row names `Ann.1` and `Ann.2` of `Ann`.
fn is_derived(body: &[&StringRecord], column: usize) -> bool {
    let width = body.first().map_or(0, |row| row.len());
    (column + 1..width).any(|other| body.iter().all(|row| is_made_of(row, column, other)))
}

/// Whether the cell in `column` begins with the cell in `other`, and no letter follows.
fn is_made_of(row: &StringRecord, column: usize, other: usize) -> bool {
    let (Some(cell), Some(stem)) = (row.get(column), row.get(other)) else {
        return false;
    };
    !stem.is_empty()
        && cell
            .strip_prefix(stem)
            .is_some_and(|rest| !rest.starts_with(char::is_alphabetic))
}

/// Whether rows without headings are lists: each account begins one row at most, and the cells behind the second
/// look like names. Rows of numbers that are all equally long are pairs with weights.
fn is_adjacency_list(rows: &[&StringRecord]) -> bool {
    let Some(mut known_names) = unique_names(rows, 0) else {
        return false;
    };
    let cells_after_second: Vec<_> = rows
        .iter()
        .flat_map(|row| row.iter().skip(2))
        .filter(|cell| !is_nobody(cell))
        .map(plain)
        .collect();
    let lengths = rows
        .iter()
        .map(|row| row.iter().filter(|cell| !is_nobody(cell)).count());
    let shortest = lengths.clone().min().unwrap_or(0);
    let longest = lengths.max().unwrap_or(0);
    let is_ragged = shortest < longest;

    let look_like_names = if known_names.iter().all(|name| is_digits(name)) {
        is_ragged && cells_after_second.iter().all(|cell| is_digits(cell))
    } else {
        cells_after_second
            .iter()
            .any(|cell| !is_number(cell) && !is_time(cell))
    };
    if cells_after_second.is_empty() || !look_like_names {
        return false;
    }

    if is_ragged {
        known_names.extend(names(rows, 1));
    }
    cells_after_second
        .iter()
        .any(|cell| known_names.contains(cell))
        || (is_ragged && (shortest == 1 || longest > 3))
}

/// Sets what separates several names in a cell. If the lists are in the followers' column, the two columns are
/// exchanged, so that lists are always in the second.
pub(super) fn find_name_separator(layout: &mut ColumnLayout, body: &[&StringRecord]) {
    layout.name_separator = name_separator(layout, body);
    if layout.name_separator.is_some() || layout.is_list() {
        return;
    }

    layout.exchange_columns();
    match name_separator(layout, body) {
        found @ Some(NameSeparator::Punctuation) => layout.name_separator = found,
        // The other column has no lists either, so the exchange is undone.
        _ => layout.exchange_columns(),
    }
}

/// Finds out whether the cells of the followed hold several names. A character that also occurs in the followers'
/// names, as in "Fox, George", separates nothing.
fn name_separator(layout: &ColumnLayout, body: &[&StringRecord]) -> Option<NameSeparator> {
    let followers: HashSet<_> = names(body, layout.columns[0]).collect();
    let cells: Vec<_> = names(body, layout.columns[1]).collect();
    let is_absent_from_followers = |mark: char| !followers.iter().any(|name| name.contains(mark));
    let cells_with = |mark: char| cells.iter().filter(move |cell| cell.contains(mark));
    let splits_off_a_follower = |mark: char| {
        cells_with(mark)
            .flat_map(|cell| entries(cell))
            .any(|name| followers.contains(name.as_str()))
    };

    let has_brackets = is_absent_from_followers('[')
        && followers.iter().all(|name| inside_list(name).is_none())
        && cells.iter().any(|cell| inside_list(cell).is_some());
    let has_marks = [';', '|', '\n'].into_iter().any(|mark| {
        is_absent_from_followers(mark)
            && (cells_with(mark).count() * 4 > cells.len() || splits_off_a_follower(mark))
    });
    let has_commas = is_absent_from_followers(',') && splits_off_a_follower(',');
    if has_brackets || has_marks || has_commas {
        return Some(NameSeparator::Punctuation);
    }

    let words: Vec<&str> = cells_with(' ')
        .flat_map(|cell| cell.split_whitespace())
        .collect();
    let follower_words = words
        .iter()
        .filter(|word| followers.contains(**word))
        .count();
    (is_absent_from_followers(' ') && follower_words * 2 > words.len())
        .then_some(NameSeparator::Space)
}
