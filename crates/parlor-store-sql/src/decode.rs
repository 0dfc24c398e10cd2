//! Reads rows into Rust types. The columns are taken in order: one for a plain value, and for a tuple or struct those
//! of its fields. Columns that are left over are not read.

use crate::column::{DecodeColumn, SqlColumn};
use crate::error::{SqlError, SqlResult};
use parlor_model::conversations::recall::Volume;
use parlor_model::conversations::travel::Occupant;
use parlor_model::{Conversation, Message};
use parlor_ports::bus::DeadLetter;
use parlor_ports::feeds::FeedCounts;
use parlor_ports::inspect::{AnswerTiming, StoreCounts};
use parlor_ports::page::Cursor;
use parlor_ports::travel::Whereabouts;

/// Hands out the columns of a row, one after the other.
pub trait ColumnReader {
    /// # Errors
    /// If no column is left, or it has a type that no query reads.
    fn next_column(&mut self) -> SqlResult<SqlColumn<'_>>;
}

impl ColumnReader for std::vec::IntoIter<SqlColumn<'static>> {
    fn next_column(&mut self) -> SqlResult<SqlColumn<'_>> {
        self.next()
            .ok_or_else(|| SqlError::unreadable("the statement selects too few columns"))
    }
}

pub trait DecodeRow: Sized {
    /// # Errors
    /// If the columns don't fit the type.
    fn decode(row: &mut dyn ColumnReader) -> SqlResult<Self>;
}

impl<T: DecodeColumn> DecodeRow for T {
    fn decode(row: &mut dyn ColumnReader) -> SqlResult<Self> {
        T::from_column(row.next_column()?)
    }
}

/// Makes structs readable. Each lists its fields in the order in which the statements select them.
#[macro_export]
macro_rules! decode_fields {
    ($($kind:ty: $($field:ident),+;)+) => {$(
        impl $crate::DecodeRow for $kind {
            fn decode(row: &mut dyn $crate::ColumnReader) -> $crate::SqlResult<Self> {
                Ok(Self { $($field: $crate::DecodeRow::decode(row)?),+ })
            }
        }
    )+};
}

// These types are read by the statements in the stores' own crates.
decode_fields! {
    AnswerTiming: created_at, latency;
    Conversation: id, world, kind, parent_id, status, participants, topic, exchanges, inherited_exchanges, created_at, ended_at;
    Cursor: major, minor;
    DeadLetter: id, world, inbox, reason, at, headers, body;
    FeedCounts: following, followers, posts;
    Message: id, conversation_id, parent_id, conversation_kind, order, from, to, text, kind, role, sentiment,
        heard_from, fallback, created_at, quarrel;
    Occupant: slug, tired, since, is_arriving;
    StoreCounts: active, conversations;
    Volume: lines, words;
    Whereabouts: character, place, state, since, tired, moves;
}

macro_rules! decode_tuples {
    ($(($($item:ident),+))+) => {$(
        impl<$($item: DecodeRow),+> DecodeRow for ($($item,)+) {
            fn decode(row: &mut dyn ColumnReader) -> SqlResult<Self> {
                Ok(($($item::decode(row)?,)+))
            }
        }
    )+};
}

decode_tuples! { (A, B) (A, B, C) (A, B, C, D) }
