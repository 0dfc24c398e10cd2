//! Rows in the binary form of COPY (PostgreSQL's manual, "COPY", "Binary Format").

use chrono::{DateTime, Utc};
use sqlx::Error;
use sqlx::postgres::PgConnection;
use uuid::Uuid;

/// Signature, flags and length of the header extension.
const HEADER: &[u8] = b"PGCOPY\n\xff\r\n\0\0\0\0\0\0\0\0\0";
const TRAILER: &[u8] = &[0xff, 0xff];
/// Object id of the type `text`, for arrays of it.
const TEXT_OID: i32 = 25;
/// Microseconds from 1970 to 2000, PostgreSQL's epoch.
const EPOCH_MICROS: i64 = 946_684_800_000_000;

/// Rows to be copied into a table.
pub(super) struct CopyRows {
    /// The table and its columns, as "table (column, column)".
    target: &'static str,
    columns: i16,
    bytes: Vec<u8>,
    rows: usize,
}

impl CopyRows {
    pub(super) fn new(target: &'static str) -> Self {
        Self {
            target,
            columns: i16::try_from(target.split(',').count()).unwrap_or(i16::MAX),
            bytes: HEADER.to_vec(),
            rows: 0,
        }
    }

    /// Starts a row. The caller must then add one field for each column, in order.
    pub(super) fn start_row(&mut self) {
        self.rows += 1;
        self.bytes.extend_from_slice(&self.columns.to_be_bytes());
    }

    fn field(&mut self, bytes: &[u8]) {
        self.length(bytes.len());
        self.bytes.extend_from_slice(bytes);
    }

    fn length(&mut self, bytes: usize) {
        // Fields are far smaller than 2 GiB.
        let length = i32::try_from(bytes).unwrap_or(i32::MAX);
        self.bytes.extend_from_slice(&length.to_be_bytes());
    }

    pub(super) fn null(&mut self) {
        self.bytes.extend_from_slice(&(-1_i32).to_be_bytes());
    }

    pub(super) fn uuid(&mut self, id: Uuid) {
        self.field(id.as_bytes());
    }

    pub(super) fn text(&mut self, text: &str) {
        self.field(text.as_bytes());
    }

    pub(super) fn int2(&mut self, number: i16) {
        self.field(&number.to_be_bytes());
    }

    pub(super) fn int8(&mut self, number: i64) {
        self.field(&number.to_be_bytes());
    }

    pub(super) fn float4(&mut self, number: f32) {
        self.field(&number.to_be_bytes());
    }

    pub(super) fn float8(&mut self, number: f64) {
        self.field(&number.to_be_bytes());
    }

    pub(super) fn boolean(&mut self, yes: bool) {
        self.field(&[u8::from(yes)]);
    }

    pub(super) fn time(&mut self, time: DateTime<Utc>) {
        self.int8(time.timestamp_micros() - EPOCH_MICROS);
    }

    /// A `text[]`.
    pub(super) fn texts<'a>(&mut self, texts: impl Iterator<Item = &'a str> + Clone) {
        let count = i32::try_from(texts.clone().count()).unwrap_or(i32::MAX);
        // Each element is preceded by its length, in 4 bytes.
        let bytes: usize = texts.clone().map(|text| 4 + text.len()).sum();
        // An array's header holds the number of dimensions, a flag for nulls and the element type (12 bytes). For each
        // dimension, its length and lower bound follow (8 bytes). An empty array has no dimension.
        if count == 0 {
            self.length(12);
            for number in [0, 0, TEXT_OID] {
                self.bytes.extend_from_slice(&number.to_be_bytes());
            }
            return;
        }

        self.length(20 + bytes);
        for number in [1, 0, TEXT_OID, count, 1] {
            self.bytes.extend_from_slice(&number.to_be_bytes());
        }
        texts.for_each(|text| self.text(text));
    }

    /// Copies the rows into the table.
    pub(super) async fn send(mut self, connection: &mut PgConnection) -> Result<(), Error> {
        if self.rows == 0 {
            return Ok(());
        }
        self.bytes.extend_from_slice(TRAILER);
        let statement = format!("COPY {} FROM STDIN (FORMAT binary)", self.target);
        let mut copy = connection.copy_in_raw(&statement).await?;
        match copy.send(self.bytes).await {
            Ok(_) => copy.finish().await.map(|_| ()),
            Err(error) => {
                copy.abort("the rows could not be sent").await?;
                Err(error)
            }
        }
    }
}
