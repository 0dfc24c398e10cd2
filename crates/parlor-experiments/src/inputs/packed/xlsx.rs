//! The values of an Excel workbook's first sheet. A formula gives the result that was saved with it.

use super::{FileText, UNPACKED_BYTES_MAX, check_size, damaged};
use calamine::{Data, DataRef, Reader, Xlsx};
use std::io::{self, Cursor, Read};
use zip::ZipArchive;

const NO_WORKBOOK: &str =
    "this is a zip archive, but no .xlsx: unpack it, or save the table as CSV";
/// From here on, a float no longer holds every whole number.
const INEXACT_FROM: f64 = (1_u64 << 53) as f64;
/// The number of columns that a sheet can have.
const COLUMNS_MAX: u32 = 16_384;

/// Converts the first sheet of a workbook to CSV, with a note if there are more sheets.
pub(super) fn first_sheet(bytes: &[u8]) -> Result<FileText<'static>, String> {
    check_archive(bytes)?;
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(damaged)?;
    let sheets = workbook.sheet_names();
    let name = sheets.first().ok_or(NO_WORKBOOK)?;

    let note = format!(
        "only '{name}' is read, the first of {} sheets",
        sheets.len()
    );
    Ok(FileText {
        text: as_csv(&mut workbook, name)?.into(),
        note: (sheets.len() > 1).then_some((note, "move another to the front if that is meant")),
    })
}

/// Checks that the archive is a workbook, and that no part of it unpacks to more than the limit. The sizes that an
/// archive declares may be wrong, so each part is unpacked.
fn check_archive(bytes: &[u8]) -> Result<(), String> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
    archive
        .index_for_name("xl/workbook.xml")
        .ok_or(NO_WORKBOOK)?;

    let mut unpacked = 0;
    for index in 0..archive.len() {
        let part = archive.by_index(index).map_err(damaged)?;
        let mut part = part.take(UNPACKED_BYTES_MAX as u64 + 1);
        unpacked += io::copy(&mut part, &mut io::sink()).map_err(damaged)?;
        check_size(usize::try_from(unpacked).unwrap_or(usize::MAX))?;
    }
    Ok(())
}

/// Converts a sheet to CSV in which every cell with a value is quoted. The cells are read one by one, because the
/// rectangle around a few of them can be huge.
fn as_csv(workbook: &mut Xlsx<Cursor<&[u8]>>, sheet: &str) -> Result<String, String> {
    let mut cells = workbook.worksheet_cells_reader(sheet).map_err(damaged)?;
    let mut csv = SheetCsv::default();
    while let Some(cell) = cells.next_cell().map_err(damaged)? {
        let (row, column) = cell.get_position();
        let text = match cell.get_value() {
            DataRef::Empty => continue,
            DataRef::Bool(value) => u8::from(*value).to_string(),
            // Written with its exponent, such a number is recognised as an id that has lost its last digits.
            DataRef::Float(number) if number.abs() >= INEXACT_FROM => {
                format!("{number:e}").replace('e', "e+")
            }
            value => Data::from(value.clone()).to_string(),
        };
        while csv.row < row {
            csv.end_row()?;
        }
        csv.add(column.min(COLUMNS_MAX), &text)?;
    }
    csv.end_row()?;
    Ok(csv.text)
}

/// A sheet has no empty cells and rows, so they are filled in.
#[derive(Default)]
struct SheetCsv {
    text: String,
    row: u32,
    /// The column of the latest cell, if this row has one.
    column: Option<u32>,
    /// The last column of the widest row so far.
    last_column: u32,
}

impl SheetCsv {
    fn add(&mut self, column: u32, value: &str) -> Result<(), String> {
        self.move_to(column);
        self.text.extend(["\"", &value.replace('"', "\"\""), "\""]);
        self.last_column = self.last_column.max(column);
        check_size(self.text.len())
    }

    fn end_row(&mut self) -> Result<(), String> {
        if self.column.is_some() {
            self.move_to(self.last_column);
        }
        self.text.push('\n');
        self.row += 1;
        self.column = None;
        check_size(self.text.len())
    }

    fn move_to(&mut self, column: u32) {
        let commas = column.saturating_sub(self.column.replace(column).unwrap_or(0));
        self.text.extend(std::iter::repeat_n(',', commas as usize));
    }
}
