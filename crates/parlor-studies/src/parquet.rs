//! The subset of Apache Parquet that tables of numbers and text need: optional columns, one page per column in a row
//! group, dictionary-encoded text, gzip compression. Follows the format's specification (apache/parquet-format 2.x);
//! docs/decisions/experiments.md explains why it is implemented here.

mod thrift;

use super::table_writer::{TableWriter, create};
use flate2::Compression;
use flate2::write::GzEncoder;
use parlor_experiments::tables::{Cell, Column, Holds};
use std::collections::HashMap;
use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;
use thrift::Struct;

const GROUP_ROWS: usize = 128 * 1024;
/// What a file begins and ends with.
const MAGIC: &[u8; 4] = b"PAR1";

/// Values of the specification's enums.
mod code {
    pub(super) const INT64: i64 = 2;
    pub(super) const DOUBLE: i64 = 5;
    pub(super) const BYTE_ARRAY: i64 = 6;
    pub(super) const OPTIONAL: i64 = 1;
    pub(super) const UTF8: i64 = 0;
    pub(super) const GZIP: i64 = 2;
    pub(super) const PLAIN: i64 = 0;
    pub(super) const RLE: i64 = 3;
    pub(super) const RLE_DICTIONARY: i64 = 8;
    pub(super) const DATA_PAGE: i64 = 0;
    pub(super) const DICTIONARY_PAGE: i64 = 2;
}

/// A column's rows that are waiting to be written.
struct ColumnBuffer {
    column: Column,
    /// For each row whether there is a value.
    has_value: Vec<bool>,
    /// Numbers, in plain encoding.
    plain: Vec<u8>,
    /// The dictionary of distinct texts, and each value's index into it.
    texts: Vec<u8>,
    indexes: HashMap<String, u32>,
    values: Vec<u32>,
}

impl ColumnBuffer {
    fn new(column: &Column) -> Self {
        Self {
            column: column.clone(),
            has_value: Vec::new(),
            plain: Vec::new(),
            texts: Vec::new(),
            indexes: HashMap::new(),
            values: Vec::new(),
        }
    }

    fn add(&mut self, cell: &Cell<'_>) {
        match (self.column.holds, cell) {
            (Holds::Whole, Cell::Whole(number)) => self.plain.extend(number.to_le_bytes()),
            (Holds::Real, Cell::Real(number)) => self.plain.extend(number.to_le_bytes()),
            (Holds::Text, Cell::Text(text)) => {
                let index = self.index_of(text);
                self.values.push(index);
            }
            _ => return self.has_value.push(false),
        }
        self.has_value.push(true);
    }

    fn index_of(&mut self, text: &str) -> u32 {
        if let Some(index) = self.indexes.get(text) {
            return *index;
        }
        let index = count(self.indexes.len());
        self.indexes.insert(text.to_owned(), index);
        self.texts.extend(count(text.len()).to_le_bytes());
        self.texts.extend(text.as_bytes());
        index
    }

    /// The contents of a data page: which rows have a value, then the values.
    fn page(&self) -> Vec<u8> {
        let levels: Vec<u32> = self.has_value.iter().copied().map(u32::from).collect();
        let levels = hybrid(&levels, 1);
        let mut page = Vec::with_capacity(levels.len() + self.plain.len() + self.values.len());
        page.extend(count(levels.len()).to_le_bytes());
        page.extend(levels);

        if self.column.holds == Holds::Text {
            let width = 32 - count(self.indexes.len().saturating_sub(1)).leading_zeros();
            let width = u8::try_from(width.max(1)).unwrap_or(32);
            page.push(width);
            page.extend(hybrid(&self.values, width));
        } else {
            page.extend(&self.plain);
        }
        page
    }

    fn clear(&mut self) {
        self.has_value.clear();
        self.plain.clear();
        self.texts.clear();
        self.indexes.clear();
        self.values.clear();
    }
}

/// Encodes numbers of `width` bits in the format's RLE/bit-packing hybrid: eight or more repeats become a run, and
/// the rest is packed in groups of eight.
fn hybrid(numbers: &[u32], width: u8) -> Vec<u8> {
    let mut out = Vec::new();
    let mut packed: Vec<u32> = Vec::new();
    let mut rest = numbers;
    while let Some(first) = rest.first() {
        let run = rest.iter().take_while(|number| *number == first).count();
        // Packed values must come in full groups of eight, except at the end.
        let lacking = packed.len().next_multiple_of(8) - packed.len();
        if run >= lacking + 8 {
            packed.extend(&rest[..lacking]);
            pack(&mut packed, width, &mut out);
            thrift::varint(&mut out, ((run - lacking) as u64) << 1);
            out.extend(&first.to_le_bytes()[..usize::from(width).div_ceil(8)]);
        } else {
            packed.extend(&rest[..run]);
        }
        rest = &rest[run..];
    }
    pack(&mut packed, width, &mut out);
    out
}

fn pack(packed: &mut Vec<u32>, width: u8, out: &mut Vec<u8>) {
    if packed.is_empty() {
        return;
    }
    packed.resize(packed.len().next_multiple_of(8), 0);
    thrift::varint(out, (packed.len() as u64 / 8) << 1 | 1);
    let mut bits = 0_u64;
    let mut filled = 0;
    for number in packed.drain(..) {
        bits |= u64::from(number) << filled;
        filled += width;
        while filled >= 8 {
            out.push(bits.to_le_bytes()[0]);
            bits >>= 8;
            filled -= 8;
        }
    }
}

pub(super) struct Parquet {
    out: BufWriter<File>,
    written: i64,
    waiting: Vec<ColumnBuffer>,
    rows: usize,
    rows_written: i64,
    groups: Vec<Struct>,
}

impl Parquet {
    pub(super) fn create(path: &Path, columns: &[Column]) -> anyhow::Result<Self> {
        let mut out = BufWriter::new(create(path)?);
        out.write_all(MAGIC)?;
        Ok(Self {
            out,
            written: 4,
            waiting: columns.iter().map(ColumnBuffer::new).collect(),
            rows: 0,
            rows_written: 0,
            groups: Vec::new(),
        })
    }

    fn write_group(&mut self) -> anyhow::Result<()> {
        let rows = long(self.rows);
        if rows == 0 {
            return Ok(());
        }

        let mut waiting = std::mem::take(&mut self.waiting);
        let mut chunks = Vec::with_capacity(waiting.len());
        let mut size = 0;
        for column in &mut waiting {
            let (chunk, bytes) = self.write_chunk(column, rows)?;
            chunks.push(chunk);
            size += bytes;
            column.clear();
        }
        self.waiting = waiting;

        let group = Struct::new().structs(1, chunks).long(2, size).long(3, rows);
        self.groups.push(group);
        self.rows_written += rows;
        self.rows = 0;
        Ok(())
    }

    /// Writes a column chunk. Returns its metadata for the footer, and its uncompressed size.
    fn write_chunk(&mut self, column: &ColumnBuffer, rows: i64) -> anyhow::Result<(Struct, i64)> {
        let begin = self.written;
        let mut size = 0;
        let is_text = column.column.holds == Holds::Text;
        if is_text {
            let header = Struct::new()
                .int(1, long(column.indexes.len()))
                .int(2, code::PLAIN);
            size += self.write_page(code::DICTIONARY_PAGE, 7, header, &column.texts)?;
        }

        let data = self.written;
        let encoding = if is_text {
            code::RLE_DICTIONARY
        } else {
            code::PLAIN
        };
        let header = Struct::new()
            .int(1, rows)
            .int(2, encoding)
            .int(3, code::RLE)
            .int(4, code::RLE);
        size += self.write_page(code::DATA_PAGE, 5, header, &column.page())?;

        let mut about = Struct::new()
            .int(1, physical(column.column.holds))
            .ints(2, &[code::PLAIN, code::RLE, encoding])
            .texts(3, &[&column.column.name])
            .int(4, code::GZIP)
            .long(5, rows)
            .long(6, size)
            .long(7, self.written - begin)
            .long(9, data);
        if is_text {
            about = about.long(11, begin);
        }
        Ok((Struct::new().long(2, begin).inner(3, about), size))
    }

    /// Writes a page. Returns its uncompressed size, including the header.
    fn write_page(
        &mut self,
        kind: i64,
        field: i16,
        header: Struct,
        page: &[u8],
    ) -> anyhow::Result<i64> {
        let mut gzip = GzEncoder::new(Vec::with_capacity(page.len() / 4), Compression::fast());
        gzip.write_all(page)?;
        let packed = gzip.finish()?;

        let header = Struct::new()
            .int(1, kind)
            .int(2, long(page.len()))
            .int(3, long(packed.len()))
            .inner(field, header)
            .into_bytes();
        self.out.write_all(&header)?;
        self.out.write_all(&packed)?;
        self.written += long(header.len() + packed.len());
        Ok(long(header.len() + page.len()))
    }

    /// The footer, with the metadata of the whole file.
    fn footer(&mut self) -> Vec<u8> {
        let root = Struct::new()
            .text(4, "schema")
            .int(5, long(self.waiting.len()));
        let fields = self.waiting.iter().map(|waiting| {
            let holds = waiting.column.holds;
            let field = Struct::new()
                .int(1, physical(holds))
                .int(3, code::OPTIONAL)
                .text(4, &waiting.column.name);
            if holds == Holds::Text {
                field.int(6, code::UTF8)
            } else {
                field
            }
        });

        Struct::new()
            .int(1, 1)
            .structs(2, std::iter::once(root).chain(fields).collect())
            .long(3, self.rows_written)
            .structs(4, std::mem::take(&mut self.groups))
            .text(6, concat!("parlor version ", env!("CARGO_PKG_VERSION")))
            .into_bytes()
    }
}

impl TableWriter for Parquet {
    fn row(&mut self, cells: &[Cell<'_>]) -> anyhow::Result<()> {
        for (waiting, cell) in self.waiting.iter_mut().zip(cells) {
            waiting.add(cell);
        }
        self.rows += 1;
        if self.rows >= GROUP_ROWS {
            self.write_group()?;
        }
        Ok(())
    }

    fn close(mut self: Box<Self>) -> anyhow::Result<()> {
        self.write_group()?;
        let footer = self.footer();
        self.out.write_all(&footer)?;
        self.out.write_all(&count(footer.len()).to_le_bytes())?;
        self.out.write_all(MAGIC)?;
        Ok(self.out.flush()?)
    }
}

fn physical(holds: Holds) -> i64 {
    match holds {
        Holds::Whole => code::INT64,
        Holds::Real => code::DOUBLE,
        Holds::Text => code::BYTE_ARRAY,
    }
}

/// Converts a count to `u32`. This never saturates, because a row group is far smaller than 4 GiB.
fn count(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

fn long(count: usize) -> i64 {
    i64::try_from(count).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hybrid_encoding_matches_the_parquet_specification() {
        // Its own example: 0 to 7 in three bits each.
        assert_eq!(
            hybrid(&[0, 1, 2, 3, 4, 5, 6, 7], 3),
            [0b11, 0b1000_1000, 0b1100_0110, 0b1111_1010]
        );
        // A hundred ones: a run.
        assert_eq!(hybrid(&[1; 100], 1), [200, 1, 1]);
        // Three others before them: packed with the next five, then a run of 95.
        let mut numbers = vec![0, 1, 0];
        numbers.extend([1; 100]);
        assert_eq!(hybrid(&numbers, 1), [0b11, 0b1111_1010, 190, 1, 1]);
        assert!(hybrid(&[], 1).is_empty());
    }
}
