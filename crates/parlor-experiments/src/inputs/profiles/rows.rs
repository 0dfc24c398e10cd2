//! Splits the text of a table of profiles into rows of cells.

use super::ProfileRecord;
use crate::inputs::network::{csv_reader, is_space_or_invisible};

pub(super) const SEPARATORS: [u8; 4] = *b"|\t;,";

pub(super) fn rows(text: &str, separator: u8) -> impl Iterator<Item = ProfileRecord> {
    let records = csv_reader(text, separator).into_records();
    let rows = records.map_while(Result::ok).map(move |row| {
        // The reader reports the position before any empty lines that it skipped.
        let (line, byte) = row
            .position()
            .map_or((1, 0), |position| (position.line(), position.byte()));
        let rest = text.as_bytes().get(byte as usize..).unwrap_or_default();
        ProfileRecord {
            line: line as usize + rest.iter().take_while(|byte| **byte == b'\n').count(),
            cells: row
                .iter()
                .map(|cell| cell.trim_matches(is_space_or_invisible).to_owned())
                .collect(),
        }
    });
    rows.filter(|row| row.cells.iter().any(|cell| !cell.is_empty()))
}
