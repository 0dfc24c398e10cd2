//! Writes a table as Apache Parquet. Every column is optional, and an empty cell is null.

use super::table_writer::{TableWriter, create};
use ::parquet::basic::{Compression, GzipLevel, LogicalType, Repetition, Type as PhysicalType};
use ::parquet::data_type::{ByteArray, ByteArrayType, DoubleType, Int64Type};
use ::parquet::file::properties::WriterProperties;
use ::parquet::file::writer::{SerializedColumnWriter, SerializedFileWriter};
use ::parquet::schema::types::Type;
use anyhow::Context;
use parlor_experiments::tables::{Cell, Column, ColumnType};
use std::fs::File;
use std::path::Path;
use std::sync::Arc;

const GROUP_ROWS: usize = 128 * 1024;

pub(super) struct Parquet {
    file: SerializedFileWriter<File>,
    buffers: Vec<ColumnBuffer>,
    buffered_rows: usize,
}

impl Parquet {
    pub(super) fn create(path: &Path, columns: &[Column]) -> anyhow::Result<Self> {
        let fields = columns
            .iter()
            .map(field_of)
            .collect::<anyhow::Result<_>>()?;
        let schema = Type::group_type_builder("schema")
            .with_fields(fields)
            .build()?;
        let properties = WriterProperties::builder()
            .set_compression(Compression::GZIP(GzipLevel::try_new(1)?))
            .build();
        Ok(Self {
            file: SerializedFileWriter::new(create(path)?, schema.into(), properties.into())?,
            buffers: columns.iter().map(ColumnBuffer::new).collect(),
            buffered_rows: 0,
        })
    }

    /// Writes the buffered rows as a row group.
    fn write_group(&mut self) -> anyhow::Result<()> {
        if std::mem::take(&mut self.buffered_rows) == 0 {
            return Ok(());
        }
        let mut group = self.file.next_row_group()?;
        for buffer in &mut self.buffers {
            buffer.write(
                group
                    .next_column()?
                    .context("the schema has every column")?,
            )?;
        }
        group.close()?;
        Ok(())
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
        self.file.close()?;
        Ok(())
    }
}

fn field_of(column: &Column) -> anyhow::Result<Arc<Type>> {
    let (physical, logical) = match column.column_type {
        ColumnType::Whole => (PhysicalType::INT64, None),
        ColumnType::Real => (PhysicalType::DOUBLE, None),
        ColumnType::Text => (PhysicalType::BYTE_ARRAY, Some(LogicalType::String)),
    };
    let field = Type::primitive_type_builder(&column.name, physical)
        .with_repetition(Repetition::OPTIONAL)
        .with_logical_type(logical);
    Ok(field.build()?.into())
}

/// A column's rows that are waiting to be written.
struct ColumnBuffer {
    /// For each row, 1 if it has a value and 0 if it has none.
    definition_levels: Vec<i16>,
    values: ColumnValues,
}

enum ColumnValues {
    Whole(Vec<i64>),
    Real(Vec<f64>),
    Text(Vec<ByteArray>),
}

impl ColumnBuffer {
    fn new(column: &Column) -> Self {
        Self {
            definition_levels: Vec::new(),
            values: match column.column_type {
                ColumnType::Whole => ColumnValues::Whole(Vec::new()),
                ColumnType::Real => ColumnValues::Real(Vec::new()),
                ColumnType::Text => ColumnValues::Text(Vec::new()),
            },
        }
    }

    fn add(&mut self, cell: &Cell<'_>) {
        match (&mut self.values, cell) {
            (ColumnValues::Whole(values), Cell::Whole(number)) => values.push(*number),
            (ColumnValues::Real(values), Cell::Real(number)) => values.push(*number),
            (ColumnValues::Text(values), Cell::Text(text)) => values.push(text.as_bytes().into()),
            _ => return self.definition_levels.push(0),
        }
        self.definition_levels.push(1);
    }

    /// Writes the rows and forgets them.
    fn write(&mut self, mut column: SerializedColumnWriter<'_>) -> anyhow::Result<()> {
        use std::mem::take;

        let levels = take(&mut self.definition_levels);
        match &mut self.values {
            ColumnValues::Whole(values) => {
                column
                    .typed::<Int64Type>()
                    .write_batch(&take(values), Some(&levels), None)
            }
            ColumnValues::Real(values) => {
                column
                    .typed::<DoubleType>()
                    .write_batch(&take(values), Some(&levels), None)
            }
            ColumnValues::Text(values) => {
                column
                    .typed::<ByteArrayType>()
                    .write_batch(&take(values), Some(&levels), None)
            }
        }?;
        Ok(column.close()?)
    }
}
