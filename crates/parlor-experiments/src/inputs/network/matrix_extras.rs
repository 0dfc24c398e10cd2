//! Finds the rows and columns of a matrix that may be no accounts, such as totals and attributes.

use super::cells::{is_digits, plain, weight};
use super::columns::{is_blank, row_for_message};
use super::matrix::MatrixLayout;
use super::rows::TableText;
use csv::StringRecord;
use foldhash::HashSet;

/// Refuses a matrix with headings that has totals, or further columns beside its square. Returns a note if other columns
/// have no row, as in a cross table in which somebody follows nobody.
pub(super) fn check(
    matrix: &MatrixLayout,
    table: &TableText<'_>,
) -> Result<Option<String>, String> {
    if !matrix.has_headings || !matrix.has_row_labels || matrix.is_ambiguous {
        return Ok(None);
    }

    // Read all rows once, to collect their labels and to see which row or column could hold totals.
    let names = &matrix.names;
    let mut labels = HashSet::default();
    let mut last_label = String::new();
    let mut last_row = Vec::new();
    let mut column_sums = vec![0.0; names.len()];
    let mut possible_total_columns: Vec<_> = (0..names.len()).collect();
    let mut has_several_ties = false;
    for row in table.trimmed_rows().filter(|row| !is_blank(row)).skip(1) {
        let mut cells = row.iter().skip(matrix.skipped);
        last_label = plain(cells.next().unwrap_or_default()).into_owned();
        labels.insert(last_label.clone());
        last_row = cells.map(|cell| weight(cell).unwrap_or(0.0)).collect();
        last_row.resize(names.len(), 0.0);

        let row_sum = last_row.iter().sum();
        possible_total_columns.retain(|column| is_total(last_row[*column], row_sum));
        has_several_ties |= last_row.iter().filter(|cell| **cell != 0.0).count() > 2;
        for (sum, cell) in column_sums.iter_mut().zip(&last_row) {
            *sum += cell;
        }
    }

    // A single tie in each row may equal another one by chance.
    if has_several_ties && let Some(column) = possible_total_columns.first() {
        return Err(refusal(&format!(
            "its column '{}' holds totals",
            names[*column]
        )));
    }
    if matrix.is_in_order {
        return Ok(None);
    }

    // The last row holds totals if each of its cells is the sum of the cells above it.
    let mut last_cells = last_row.iter().zip(&column_sums);
    if last_row.iter().any(|cell| *cell > 1.0)
        && last_cells.all(|(cell, sum)| is_total(*cell, *sum))
    {
        return Err(refusal(&format!("its row '{last_label}' holds totals")));
    }

    check_columns_without_row(names, &labels)
}

/// Looks for columns whose `names` are not among the rows' `labels`. Refuses them if they stand beside a square matrix,
/// and otherwise returns a note that they are read as accounts.
fn check_columns_without_row(
    names: &[String],
    labels: &HashSet<String>,
) -> Result<Option<String>, String> {
    let has_row = |name: &String| labels.contains(&*plain(name));
    let columns_without_row: StringRecord = names.iter().filter(|name| !has_row(name)).collect();
    if columns_without_row.is_empty() {
        return Ok(None);
    }
    let from_first_with_row = names.iter().skip_while(|name| !has_row(name));
    // The columns that have a row are adjacent, so the others stand beside a square matrix.
    let has_square = from_first_with_row.take_while(|name| has_row(name)).count() == labels.len();
    // Programs sort the columns of a cross table, so in sorted columns the square may be a coincidence.
    let is_sorted = names.is_sorted()
        || names.is_sorted_by_key(|name| name.to_lowercase())
        || names.iter().all(|name| is_digits(&plain(name)));
    let finding = format!(
        "some columns have no row ({})",
        row_for_message(&columns_without_row)
    );
    if has_square && !is_sorted {
        return Err(refusal(&finding));
    }
    Ok(Some(format!(
        "{finding}, and are read as accounts: take them out if they are not"
    )))
}

fn refusal(reason: &str) -> String {
    format!(
        "it is a matrix, but {reason}: take out the rows and columns that are no accounts, or write \
         layout = \"matrix\" if they all are"
    )
}

/// Whether a cell is the total of the others, given the sum of them all.
fn is_total(cell: f64, sum: f64) -> bool {
    (2.0 * cell - sum).abs() <= sum.abs() * 1e-9
}
