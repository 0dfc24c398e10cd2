//! Finds the column of a table that holds weights. They matter only because a weight of zero means no tie.

use super::WeightChoice;
use super::cells::{is_missing, weight};
use super::columns::{ColumnLayout, row_for_message};
use super::headings::{WEIGHTS, heading_key};
use csv::StringRecord;

/// Numbers from here on are taken for times in seconds since 1970.
const TIMESTAMP_MIN: f64 = 1e8;

/// Sets the layout's column of weights. `body` holds the first rows below the headings.
pub(super) fn find(
    layout: &mut ColumnLayout,
    body: &[&StringRecord],
    choice: Option<&WeightChoice>,
) -> Result<(), String> {
    layout.weight_column = match (choice, &layout.headings) {
        (Some(WeightChoice::Used(false)), _) => None,
        (Some(WeightChoice::Column(choice)), headings) => {
            let empty = StringRecord::new();
            let row = headings
                .as_ref()
                .or(body.first().copied())
                .unwrap_or(&empty);
            let column = choice
                .index_in(row)
                .filter(|column| !layout.holds_accounts(*column));
            Some(column.ok_or_else(|| {
                format!(
                    "its first row is {}: give 'weights' the heading or number of a column that holds no accounts",
                    row_for_message(row)
                )
            })?)
        }
        _ if layout.is_list() => None,
        (_, Some(headings)) => WEIGHTS.iter().find_map(|heading| {
            (0..headings.len()).find(|column| {
                !layout.holds_accounts(*column) && heading_key(&headings[*column]) == *heading
            })
        }),
        (_, None) => guess(layout, body),
    };
    Ok(())
}

/// Without headings, the numbers behind the two accounts are weights, unless they look like times.
fn guess(layout: &mut ColumnLayout, body: &[&StringRecord]) -> Option<usize> {
    let column = layout.columns[0].max(layout.columns[1]) + 1;
    // A weight may be followed by a time, but a wider table can hold anything.
    if layout.width <= column || layout.width > column + 2 {
        return None;
    }

    let mut numbers: Vec<f64> = body
        .iter()
        .filter_map(|row| row.get(column))
        .filter(|cell| !is_missing(cell))
        .map(weight)
        .collect::<Option<_>>()?;
    numbers.dedup();
    let number = column + 1;
    let is_ascending = numbers.len() > 2 && numbers.is_sorted();
    let has_timestamps = numbers.iter().any(|value| *value >= TIMESTAMP_MIN);
    if is_ascending || has_timestamps {
        layout.notes.push(format!(
            "column {number} seems to hold times: write weights = {number} if a 0 there means no tie"
        ));
        return None;
    }

    layout.notes.push(format!(
        "column {number} is read as weights: write weights = false if it holds something else"
    ));
    Some(column)
}
