//! The subset of Apache Parquet that tables of numbers and text need: optional columns, one page per column in a row
//! group, dictionary-encoded text, gzip compression. Follows the format's specification (apache/parquet-format 2.x);
//! docs/decisions/experiments.md explains why it is implemented here.
//!
//! The metadata consists of Thrift structs, whose fields are numbered. Comments give their names in `parquet.thrift`.

mod thrift;

use super::table_writer::{TableWriter, create};
use flate2::Compression;
use flate2::write::GzEncoder;
use parlor_experiments::tables::{Cell, Column, ColumnType};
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
    /// The dictionary of distinct texts, in plain encoding.
    dictionary: Vec<u8>,
    /// Each distinct text's index in the dictionary.
    dictionary_indexes: HashMap<String, u32>,
    /// The dictionary index of each text value.
    value_indexes: Vec<u32>,
}

impl ColumnBuffer {
    fn new(column: &Column) -> Self {
        Self {
            column: column.clone(),
            has_value: Vec::new(),
            plain: Vec::new(),
            dictionary: Vec::new(),
            dictionary_indexes: HashMap::new(),
            value_indexes: Vec::new(),
        }
    }

    fn add(&mut self, cell: &Cell<'_>) {
        match (self.column.column_type, cell) {
            (ColumnType::Whole, Cell::Whole(number)) => self.plain.extend(number.to_le_bytes()),
            (ColumnType::Real, Cell::Real(number)) => self.plain.extend(number.to_le_bytes()),
            (ColumnType::Text, Cell::Text(text)) => {
                let index = self.index_of(text);
                self.value_indexes.push(index);
            }
            _ => return self.has_value.push(false),
        }
        self.has_value.push(true);
    }

    fn index_of(&mut self, text: &str) -> u32 {
        if let Some(index) = self.dictionary_indexes.get(text) {
            return *index;
        }
        let index = as_u32(self.dictionary_indexes.len());
        self.dictionary_indexes.insert(text.to_owned(), index);
        self.dictionary.extend(as_u32(text.len()).to_le_bytes());
        self.dictionary.extend(text.as_bytes());
        index
    }

    /// The contents of a data page: which rows have a value, then the values.
    fn page(&self) -> Vec<u8> {
        let definition_levels: Vec<u32> = self.has_value.iter().copied().map(u32::from).collect();
        let encoded_levels = encode_hybrid(&definition_levels, 1);
        let mut page =
            Vec::with_capacity(encoded_levels.len() + self.plain.len() + self.value_indexes.len());
        page.extend(as_u32(encoded_levels.len()).to_le_bytes());
        page.extend(encoded_levels);

        if self.column.column_type == ColumnType::Text {
            // This is the number of bits in the largest dictionary index.
            let bit_width =
                32 - as_u32(self.dictionary_indexes.len().saturating_sub(1)).leading_zeros();
            let bit_width = u8::try_from(bit_width.max(1)).unwrap_or(32);
            page.push(bit_width);
            page.extend(encode_hybrid(&self.value_indexes, bit_width));
        } else {
            page.extend(&self.plain);
        }
        page
    }

    fn clear(&mut self) {
        self.has_value.clear();
        self.plain.clear();
        self.dictionary.clear();
        self.dictionary_indexes.clear();
        self.value_indexes.clear();
    }
}

/// Encodes numbers of `width` bits in the format's RLE/bit-packing hybrid: eight or more repeats become a run, and
/// the rest is packed in groups of eight.
fn encode_hybrid(numbers: &[u32], width: u8) -> Vec<u8> {
    let mut out = Vec::new();
    let mut packed: Vec<u32> = Vec::new();
    let mut rest = numbers;
    while let Some(first) = rest.first() {
        let run_length = rest.iter().take_while(|number| *number == first).count();
        // Packed values must come in full groups of eight, except at the end.
        let lacking = packed.len().next_multiple_of(8) - packed.len();
        if run_length >= lacking + 8 {
            packed.extend(&rest[..lacking]);
            pack(&mut packed, width, &mut out);
            // A header's lowest bit is 0 for a run and 1 for packed groups. The other bits hold their length.
            thrift::varint(&mut out, ((run_length - lacking) as u64) << 1);
            out.extend(&first.to_le_bytes()[..usize::from(width).div_ceil(8)]);
        } else {
            packed.extend(&rest[..run_length]);
        }
        rest = &rest[run_length..];
    }
    pack(&mut packed, width, &mut out);
    out
}

/// Drains `packed` into `out` as bit-packed groups of eight, and pads the last group with zeros.
fn pack(packed: &mut Vec<u32>, width: u8, out: &mut Vec<u8>) {
    if packed.is_empty() {
        return;
    }
    packed.resize(packed.len().next_multiple_of(8), 0);
    thrift::varint(out, (packed.len() as u64 / 8) << 1 | 1);
    let mut bits = 0_u64;
    let mut bit_count = 0;
    for number in packed.drain(..) {
        bits |= u64::from(number) << bit_count;
        bit_count += width;
        while bit_count >= 8 {
            out.push(bits.to_le_bytes()[0]);
            bits >>= 8;
            bit_count -= 8;
        }
    }
}

pub(super) struct Parquet {
    out: BufWriter<File>,
    bytes_written: i64,
    buffers: Vec<ColumnBuffer>,
    buffered_rows: usize,
    rows_written: i64,
    /// The metadata of the row groups that have been written, for the footer.
    groups: Vec<Struct>,
}

impl Parquet {
    pub(super) fn create(path: &Path, columns: &[Column]) -> anyhow::Result<Self> {
        let mut out = BufWriter::new(create(path)?);
        out.write_all(MAGIC)?;
        Ok(Self {
            out,
            bytes_written: 4,
            buffers: columns.iter().map(ColumnBuffer::new).collect(),
            buffered_rows: 0,
            rows_written: 0,
            groups: Vec::new(),
        })
    }

    /// Writes the buffered rows as a row group, and keeps its metadata for the footer.
    fn write_group(&mut self) -> anyhow::Result<()> {
        let rows = as_i64(self.buffered_rows);
        if rows == 0 {
            return Ok(());
        }

        let mut buffers = std::mem::take(&mut self.buffers);
        let mut chunks = Vec::with_capacity(buffers.len());
        let mut size = 0;
        for column in &mut buffers {
            let (chunk, bytes) = self.write_chunk(column, rows)?;
            chunks.push(chunk);
            size += bytes;
            column.clear();
        }
        self.buffers = buffers;

        let group = Struct::new() // RowGroup
    .structs(1, chunks) // columns
    .long(2, size) // total_byte_size
    .long(3, rows); // num_rows
        self.groups.push(group);
        self.rows_written += rows;
        self.buffered_rows = 0;
        Ok(())
    }

    /// Writes a column chunk. Returns its metadata for the footer, and its uncompressed size.
    fn write_chunk(&mut self, column: &ColumnBuffer, rows: i64) -> anyhow::Result<(Struct, i64)> {
        let chunk_offset = self.bytes_written;
        let mut size = 0;
        let is_text = column.column.column_type == ColumnType::Text;
        if is_text {
            let header = Struct::new() // DictionaryPageHeader
    .int(1, as_i64(column.dictionary_indexes.len())) // num_values
    .int(2, code::PLAIN); // encoding
            size += self.write_page(code::DICTIONARY_PAGE, 7, header, &column.dictionary)?;
        }

        let data_page_offset = self.bytes_written;
        let encoding = if is_text {
            code::RLE_DICTIONARY
        } else {
            code::PLAIN
        };
        let header = Struct::new() // DataPageHeader
    .int(1, rows) // num_values
    .int(2, encoding) // encoding
    .int(3, code::RLE) // definition_level_encoding
    .int(4, code::RLE); // repetition_level_encoding
        size += self.write_page(code::DATA_PAGE, 5, header, &column.page())?;

        let mut metadata = Struct::new() // ColumnMetaData
    .int(1, physical_type(column.column.column_type)) // type
    .ints(2, &[code::PLAIN, code::RLE, encoding]) // encodings
    .texts(3, &[&column.column.name]) // path_in_schema
    .int(4, code::GZIP) // codec
    .long(5, rows) // num_values
    .long(6, size) // total_uncompressed_size
    .long(7, self.bytes_written - chunk_offset) // total_compressed_size
    .long(9, data_page_offset);
        if is_text {
            metadata = metadata.long(11, chunk_offset); // dictionary_page_offset
        }
        let chunk = Struct::new() // ColumnChunk
    .long(2, chunk_offset) // file_offset
    .inner(3, metadata); // meta_data
        Ok((chunk, size))
    }

    /// Writes a page. Returns its uncompressed size, including the header. `header_field` is the field of the
    /// `PageHeader` that holds `header`: 5 for a data page, and 7 for a dictionary page.
    fn write_page(
        &mut self,
        kind: i64,
        header_field: i16,
        header: Struct,
        page: &[u8],
    ) -> anyhow::Result<i64> {
        let mut gzip = GzEncoder::new(Vec::with_capacity(page.len() / 4), Compression::fast());
        gzip.write_all(page)?;
        let packed = gzip.finish()?;

        let header = Struct::new() // PageHeader
    .int(1, kind) // type
    .int(2, as_i64(page.len())) // uncompressed_page_size
    .int(3, as_i64(packed.len())) // compressed_page_size
            .inner(header_field, header)
            .into_bytes();
        self.out.write_all(&header)?;
        self.out.write_all(&packed)?;
        self.bytes_written += as_i64(header.len() + packed.len());
        Ok(as_i64(header.len() + page.len()))
    }

    /// The footer, with the metadata of the whole file.
    fn footer(&mut self) -> Vec<u8> {
        let root = Struct::new() // SchemaElement
    .text(4, "schema") // name
    .int(5, as_i64(self.buffers.len())); // num_children
        let fields = self.buffers.iter().map(|buffer| {
            let holds = buffer.column.column_type;
            let field = Struct::new() // SchemaElement
        .int(1, physical_type(holds)) // type
        .int(3, code::OPTIONAL) // repetition_type
        .text(4, &buffer.column.name); // name
            if holds == ColumnType::Text {
                field.int(6, code::UTF8) // converted_type
            } else {
                field
            }
        });

        Struct::new() // FileMetaData
    .int(1, 1) // version
    .structs(2, std::iter::once(root).chain(fields).collect()) // schema
    .long(3, self.rows_written) // num_rows
    .structs(4, std::mem::take(&mut self.groups)) // row_groups
    .text(6, concat!("parlor version ", env!("CARGO_PKG_VERSION"))) // created_by
            .into_bytes()
    }
}

impl TableWriter for Parquet {
    fn row(&mut self, cells: &[Cell<'_>]) -> anyhow::Result<()> {
        for (buffer, cell) in self.buffers.iter_mut().zip(cells) {
            buffer.add(cell);
        }
        self.buffered_rows += 1;
        if self.buffered_rows >= GROUP_ROWS {
            self.write_group()?;
        }
        Ok(())
    }

    fn close(mut self: Box<Self>) -> anyhow::Result<()> {
        self.write_group()?;
        let footer = self.footer();
        self.out.write_all(&footer)?;
        self.out.write_all(&as_u32(footer.len()).to_le_bytes())?;
        self.out.write_all(MAGIC)?;
        Ok(self.out.flush()?)
    }
}

fn physical_type(holds: ColumnType) -> i64 {
    match holds {
        ColumnType::Whole => code::INT64,
        ColumnType::Real => code::DOUBLE,
        ColumnType::Text => code::BYTE_ARRAY,
    }
}

/// Converts a count to `u32`. This never saturates, because a row group is far smaller than 4 GiB.
fn as_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

fn as_i64(count: usize) -> i64 {
    i64::try_from(count).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hybrid_encoding_matches_the_parquet_specification() {
        // Its own example: 0 to 7 in three bits each.
        assert_eq!(
            encode_hybrid(&[0, 1, 2, 3, 4, 5, 6, 7], 3),
            [0b11, 0b1000_1000, 0b1100_0110, 0b1111_1010]
        );
        // A hundred ones: a run.
        assert_eq!(encode_hybrid(&[1; 100], 1), [200, 1, 1]);
        // Three others before them: packed with the next five, then a run of 95.
        let mut numbers = vec![0, 1, 0];
        numbers.extend([1; 100]);
        assert_eq!(encode_hybrid(&numbers, 1), [0b11, 0b1111_1010, 190, 1, 1]);
        assert!(encode_hybrid(&[], 1).is_empty());
    }
}
