//! Refuses the tables that would become another network if they were read as ties, and names the setting that decides.

use super::RowLayout;
use super::builder::GraphBuilder;
use super::cells::{is_missing, weight};
use super::columns::{ColumnLayout, is_number, row_for_message};
use super::headings::{PLAIN_WEIGHTS, heading_key, placeholder_numbers};
use super::lists::filled_rows;
use super::matrix::{LIST_COLUMNS_MAX, is_binary};
use csv::StringRecord;
use foldhash::{HashMap, HashSet};

/// A list that has this share of the possible pairs counts as a list of all pairs. The rest may have been missing values.
const ALL_PAIRS_PERCENT: usize = 75;

/// Looks at a table that was not taken as a matrix. Returns its layout if only its numbers can tell, and `None` if the
/// usual guesses apply. Fails if the table could be read in several ways.
pub(super) fn layout_of_numbers(sample: &[StringRecord]) -> Result<Option<RowLayout>, String> {
    let rows = filled_rows(sample);
    let Some((first_row, body)) = rows.split_first().filter(|(_, body)| body.len() > 1) else {
        return Ok(None);
    };
    let width = body[0].len();
    if body.iter().any(|row| row.len() != width) {
        return Ok(None);
    }

    if may_be_binary_matrix(first_row, body) {
        return Err(
            "its cells are 0 and 1, but its rows and columns are not the same accounts: give a matrix one row and one \
             column for each account, and nothing else, or set 'columns' if two of its columns hold accounts"
                .to_owned(),
        );
    }

    if first_row.len() != width {
        return Ok(None);
    }
    // What remains is a table of numbers under placeholder headings, perhaps after a column of row names.
    let skipped = usize::from(first_row[0].is_empty());
    let headings: Vec<_> = first_row.iter().skip(skipped).collect();
    let mut cells = body.iter().flat_map(|row| row.iter().skip(skipped));
    if headings.len() < 3 || placeholder_numbers(&headings).is_none() || !cells.all(is_number) {
        return Ok(None);
    }

    if headings.len() > LIST_COLUMNS_MAX
        || body.len() == headings.len()
        || may_be_lists(body, skipped)
    {
        return Err(format!(
            "its headings ({}) don't say what its numbers are: write layout = \"pairs\" if each row is one tie, \
             \"lists\" if it is an account and all whom it follows, or \"matrix\"",
            row_for_message(&headings.into_iter().collect())
        ));
    }
    Ok(Some(RowLayout::Pairs))
}

/// Whether the rows of `body`, which are equally long, hold only 0 and 1 behind the columns that may be labels.
fn may_be_binary_matrix(first_row: &StringRecord, body: &[&StringRecord]) -> bool {
    let width = body[0].len();
    // A matrix may stand behind row names and a column of ids, or behind any number of columns if it is large.
    let label_columns_max = 1 + usize::from(first_row[0].is_empty() || first_row.len() < width);
    let columns_before_square = width
        .checked_sub(body.len())
        .filter(|_| body.len() > LIST_COLUMNS_MAX);
    (0..=label_columns_max)
        .chain(columns_before_square)
        .any(|skipped| width >= skipped + 3 && has_only_binary(body, skipped))
}

/// Whether the rows hold only 0 and 1 after their first `skipped` cells. Some cells may be missing, but not all.
fn has_only_binary(body: &[&StringRecord], skipped: usize) -> bool {
    let mut cells = body.iter().flat_map(|row| row.iter().skip(skipped));
    cells.clone().all(is_binary) && !cells.all(is_missing)
}

/// Whether each row may stand for one account, which its first cell names. `skipped` is 1 if that cell has no heading.
fn may_be_lists(body: &[&StringRecord], skipped: usize) -> bool {
    let first_cells: HashSet<_> = body.iter().map(|row| &row[0]).collect();
    if skipped == 0 {
        return body[0].len() > 3 && first_cells.len() == body.len();
    }

    // A list of ties usually has many more rows than accounts.
    let named_accounts: HashSet<_> = body.iter().flat_map(|row| [&row[1], &row[2]]).collect();
    2 * named_accounts.len() >= first_cells.len()
}

/// A list that has a row for every pair of accounts, or for every pair within each of several groups.
pub(super) struct AllPairs {
    /// No pair is there in both directions.
    pub(super) is_one_triangle: bool,
}

impl AllPairs {
    /// Returns `None` unless the ties and `non_ties` together cover [`ALL_PAIRS_PERCENT`] of the possible pairs.
    pub(super) fn of(graph: &GraphBuilder, non_ties: &[(u32, u32)]) -> Option<Self> {
        let mut pairs: Vec<_> = graph
            .follows
            .iter()
            .chain(non_ties)
            .filter(|(one, other)| one != other)
            .copied()
            .collect();
        pairs.sort_unstable();
        pairs.dedup();
        let ordered_pair_count = pairs.len();

        // From here on, a pair counts once, whichever direction it is listed in.
        for (one, other) in &mut pairs {
            (*one, *other) = ((*one).min(*other), (*one).max(*other));
        }
        pairs.sort_unstable();
        pairs.dedup();

        // Two accounts that have only each other are no evidence.
        let sizes = component_sizes(graph.names.len(), &pairs);
        let couples = sizes.iter().filter(|size| **size == 2).count();
        let possible_pairs: usize = sizes
            .iter()
            .filter(|size| **size > 2)
            .map(|size| size * (size - 1) / 2)
            .sum();
        let is_complete = (pairs.len() - couples) * 100 >= possible_pairs * ALL_PAIRS_PERCENT;
        (possible_pairs > 0 && is_complete).then_some(Self {
            is_one_triangle: ordered_pair_count == pairs.len(),
        })
    }

    /// The refusal of a list whose ties may be in one of these columns.
    pub(super) fn refusal(&self, layout: &ColumnLayout, columns: &[usize]) -> String {
        let headings = layout.headings.as_ref();
        let values: StringRecord = columns
            .iter()
            .map(
                |column| match headings.and_then(|headings| headings.get(*column)) {
                    None | Some("") => (column + 1).to_string(),
                    Some(heading) => format!("{heading:?}"),
                },
            )
            .map(|value| format!("weights = {value}"))
            .collect();
        let direction = if self.is_one_triangle {
            ". Each pair is there once, so add directed = false if ties go both ways"
        } else {
            ""
        };
        format!(
            "it lists nearly every pair of accounts, so everybody would follow everybody: name the column that says \
             which pairs are ties ({}), or write weights = false if they all are{direction}",
            row_for_message(&values)
        )
    }
}

/// The sizes of the connected components that `pairs` form, found by union-find with path halving.
fn component_sizes(accounts: usize, pairs: &[(u32, u32)]) -> Vec<usize> {
    fn root(parents: &mut [usize], mut account: usize) -> usize {
        while parents[account] != account {
            parents[account] = parents[parents[account]];
            account = parents[account];
        }
        account
    }

    let mut parents: Vec<_> = (0..accounts).collect();
    for (one, other) in pairs {
        let one_root = root(&mut parents, *one as usize);
        parents[one_root] = root(&mut parents, *other as usize);
    }

    let mut sizes = HashMap::default();
    for account in 0..accounts {
        *sizes.entry(root(&mut parents, account)).or_default() += 1;
    }
    sizes.into_values().collect()
}

/// The columns among which the user must choose if all pairs are listed. There are none unless an unused column may say
/// which rows are ties.
pub(super) fn tie_columns(layout: &ColumnLayout, body: &[&StringRecord]) -> Vec<usize> {
    if let Some(column) = layout.weight_column
        && is_plain_weight(layout, column)
        && may_hold_ties(body, column)
    {
        return Vec::new();
    }

    let mut columns: Vec<_> = (0..layout.width)
        .filter(|column| !layout.holds_accounts(*column) && layout.weight_column != Some(*column))
        .filter(|column| may_hold_ties(body, *column))
        .collect();
    if !columns.is_empty() {
        columns.extend(layout.weight_column);
    }
    columns
}

/// Whether a column's numbers may say which rows are ties. A single 0 among larger numbers begins a count or a time.
fn may_hold_ties(body: &[&StringRecord], column: usize) -> bool {
    let cells = column_cells(body, column);
    let numbers = cells.clone().filter_map(weight).count();
    let missing = cells.clone().filter(|cell| is_missing(cell)).count();
    let zeros = cells
        .clone()
        .filter(|cell| weight(cell) == Some(0.0))
        .count();
    let non_ties = missing + zeros;

    let has_only_numbers = numbers > 0 && numbers + missing == cells.clone().count();
    has_only_numbers && (non_ties > 1 || (non_ties == 1 && cells.clone().all(is_binary)))
}

/// Whether a column has no heading, or one of [`PLAIN_WEIGHTS`].
fn is_plain_weight(layout: &ColumnLayout, column: usize) -> bool {
    layout
        .headings
        .as_ref()
        .and_then(|headings| headings.get(column))
        .is_none_or(|heading| PLAIN_WEIGHTS.contains(&heading_key(heading).as_str()))
}

fn column_cells<'a>(
    body: &[&'a StringRecord],
    column: usize,
) -> impl Iterator<Item = &'a str> + Clone {
    body.iter().filter_map(move |row| row.get(column))
}

/// The refusal for a list of all pairs that has no weights, if an unused column has just two values, such as "tie" and
/// "no tie". Nothing says which of them is the tie.
pub(super) fn refusal_of_two_values(
    layout: &ColumnLayout,
    body: &[&StringRecord],
) -> Option<String> {
    if layout.weight_column.is_some() {
        return None;
    }
    let mut unused = (0..layout.width).filter(|column| !layout.holds_accounts(*column));
    unused.find_map(|column| {
        let mut values: Vec<_> = column_cells(body, column).collect();
        values.sort_unstable();
        values.dedup();
        if values.len() > 2 {
            values.retain(|value| !is_missing(value));
        }
        let [one, other] = values[..] else {
            return None;
        };

        // Any column of a very short list may have two values.
        let is_repeated = |value: &&str| {
            column_cells(body, column).filter(|cell| cell == value).count() > 1
        };
        let are_repeated = [one, other].iter().all(is_repeated);
        let is_long = body.len() > LIST_COLUMNS_MAX || are_repeated;
        // "Directed" and "Undirected" give the kind of each tie, not whether there is one.
        let is_direction = heading_key(one).ends_with("directed") || heading_key(other).ends_with("directed");
        let title = match layout.headings.as_ref().map(|headings| &headings[column]) {
            None | Some("") => (column + 1).to_string(),
            Some(heading) => format!("{heading:?}"),
        };
        (is_long && !is_direction).then(|| {
            format!(
                "it lists nearly every pair of accounts, and column {title} has only two values ({}): if they say which \
                 pairs are ties, write 1 and 0 instead and set weights = {title}, or write weights = false if all pairs are ties",
                row_for_message(&StringRecord::from(vec![one, other]))
            )
        })
    })
}
