//! Writes tables to files.

use anyhow::Context;
use parlor_console::output::unwritable;
use parlor_experiments::tables::{Cell, Column};
use std::borrow::Cow;
use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;

pub(super) trait TableWriter: Send {
    /// Adds a row; it has a cell for each column.
    fn row(&mut self, cells: &[Cell<'_>]) -> anyhow::Result<()>;

    /// Writes any remaining data.
    fn close(self: Box<Self>) -> anyhow::Result<()>;
}

/// Comma-separated values, as specified by RFC 4180.
pub(super) struct Csv(csv::Writer<BufWriter<File>>);

impl Csv {
    pub(super) fn create(path: &Path, columns: &[Column]) -> anyhow::Result<Self> {
        let mut writer = csv::Writer::from_writer(BufWriter::new(create(path)?));
        writer.write_record(columns.iter().map(|column| &column.name))?;
        Ok(Self(writer))
    }
}

impl TableWriter for Csv {
    fn row(&mut self, cells: &[Cell<'_>]) -> anyhow::Result<()> {
        let mut field = Vec::with_capacity(32);
        for cell in cells {
            field.clear();
            match cell {
                Cell::Empty => {}
                Cell::Text(text) => field.extend_from_slice(escape_formula(text).as_bytes()),
                Cell::Whole(number) => write!(field, "{number}")?,
                Cell::Real(number) => write!(field, "{number}")?,
            }
            self.0.write_field(&field)?;
        }
        // An empty record only ends the row whose fields were written above.
        self.0.write_record(None::<&[u8]>)?;
        Ok(())
    }

    fn close(mut self: Box<Self>) -> anyhow::Result<()> {
        Ok(self.0.flush()?)
    }
}

/// Prefixes an apostrophe to text that a spreadsheet would treat as a formula, and to text that looks as if it had
/// already been escaped that way. Numbers and handles (`-3`, `@ann`) are left alone.
pub(super) fn escape_formula(text: &str) -> Cow<'_, str> {
    let mut rest = text
        .trim_start_matches(['\'', ' ', '\t', '\r', '\n'])
        .chars();
    let is_formula = match rest.next() {
        Some('=') => true,
        Some('+' | '-') => !rest.all(|c| c.is_ascii_digit() || c == '.'),
        Some('@') => !rest.all(|c| c.is_alphanumeric() || matches!(c, '_' | '.')),
        _ => false,
    };
    if is_formula {
        format!("'{text}").into()
    } else {
        text.into()
    }
}

pub(super) fn create(path: &Path) -> anyhow::Result<File> {
    File::create(path).with_context(|| unwritable(path))
}
