//! The columns of a profiles file by which a network may name accounts.

use super::fields::{ColumnRole, ProfileLayout};
use super::records::ProfileTable;
use super::{LineFinding, ProfileRecord};
use crate::inputs::network::ColumnChoice;
use crate::inputs::network::cells::is_missing;
use foldhash::HashSet;
use parlor_model::text::shorten;

/// The values of `id_column` that ask for joining by position, counted from 0 and from 1.
pub(super) const POSITIONS: [&str; 2] = ["position-from-0", "position-from-1"];
/// How many rows are looked at to rule out a column whose values repeat.
const SAMPLE_ROWS: usize = 1_000;

/// Where the names are that a network uses for the profiles.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum IdSource {
    /// An index into the file's headings.
    Column(usize),
    /// The rows' positions, counted from this number.
    Position(usize),
}

impl IdSource {
    /// Resolves the setting `id_column`.
    pub(super) fn chosen(choice: &ColumnChoice, table: &ProfileTable) -> Result<Self, LineFinding> {
        let position = POSITIONS
            .iter()
            .position(|value| matches!(choice, ColumnChoice::Heading(heading) if heading == value))
            .map(Self::Position);
        let column = choice.index_in(table.headings.iter().map(String::as_str));
        position.or(column.map(Self::Column)).ok_or_else(|| {
            let headings = shorten(&table.headings.join(", "), 200);
            let [from_0, from_1] = POSITIONS;
            let help = format!(
                "write one of them, a number from 1 to {}, \"{from_0}\" or \"{from_1}\"",
                table.headings.len()
            );
            let message = format!("'id_column' names none of the columns {headings}");
            LineFinding::new(table.line, message, help)
        })
    }
}

/// A column whose values may be the names in a network.
#[derive(Debug, Clone)]
pub(super) struct IdColumn {
    /// Its index among the file's headings.
    pub(super) index: usize,
    pub(super) heading: String,
    pub(super) role: ColumnRole,
    /// One for each account. Empty for the column of names, which the accounts hold themselves.
    pub(super) cells: Vec<String>,
}

impl IdColumn {
    /// The columns that may identify accounts, still without their cells: first those with known headings, the
    /// likeliest first, and then all that have no other use and few repeated values.
    pub(super) fn candidates(
        layout: &ProfileLayout,
        table: &ProfileTable,
        chosen: Option<IdSource>,
    ) -> Vec<Self> {
        let others = (0..table.headings.len()).filter(|column| {
            let has_other_use = layout.has_use(*column) && Some(*column) != layout.name;
            !layout.names.contains(column)
                && !has_other_use
                && is_mostly_unique(&table.records, *column)
        });
        let columns = match chosen {
            Some(IdSource::Column(column)) => vec![column],
            Some(IdSource::Position(_)) => Vec::new(),
            None => layout.names.iter().copied().chain(others).collect(),
        };

        columns
            .into_iter()
            .map(|index| Self {
                index,
                heading: table.headings[index].clone(),
                role: layout.roles[index],
                cells: Vec::new(),
            })
            .collect()
    }

    /// `the column 'id'`
    pub(super) fn title(&self) -> String {
        match self.heading.as_str() {
            "" => format!("column {}", self.index + 1),
            heading => format!("the column '{}'", heading.escape_debug()),
        }
    }

    /// The line that chooses it: `id_column = "id"`.
    pub(super) fn setting(&self) -> String {
        match self.heading.as_str() {
            "" => format!("id_column = {}", self.index + 1),
            heading => format!("id_column = {heading:?}"),
        }
    }
}

fn is_mostly_unique(records: &[ProfileRecord], column: usize) -> bool {
    let cells: Vec<&str> = records
        .iter()
        .map(|record| record.cell(column))
        .filter(|cell| !is_missing(cell))
        .take(SAMPLE_ROWS)
        .collect();
    HashSet::from_iter(&cells).len() * 2 > cells.len()
}
