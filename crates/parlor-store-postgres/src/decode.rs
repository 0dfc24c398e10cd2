//! Reads rows into Rust types. `decode` takes the columns in order: one for a plain value, and for a tuple or struct
//! those of its fields.

use crate::row::{count, names, slug, strange, word};
use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::account::{AccountRole, Username};
use parlor_model::care::{CareStretch, LineCare};
use parlor_model::check_in::CheckIn;
use parlor_model::room::{RoomLine, RoomMember, RoomState, TalkOptions};
use parlor_model::world::Topic;
use parlor_model::{
    AccountId, Conversation, ConversationId, ConversationKind, ConversationStatus, Difficulty,
    LatencyBreakdown, LineChanges, LineKey, Message, MessageId, MessageKind, Mood, MoveState,
    MovedBy, Name, RunId, Slug, SpeakerRole,
};
use parlor_ports::accounts::{GrantKind, KeyDigest, PasswordHash, PublicKey};
use parlor_ports::companions::RecoveryRecord;
use parlor_ports::presence::{DesiredState, RoleReport};
use parlor_ports::webhooks::WebhookKind;
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{Error, Result, Row, ValueRef};
use uuid::Uuid;

pub(crate) trait DecodeRow: Sized {
    /// Reads the columns that begin at `at`, and moves `at` past them.
    fn read(row: &PgRow, at: &mut usize) -> Result<Self>;
}

pub(crate) fn decode<T: DecodeRow>(row: &PgRow) -> Result<T> {
    decode_at(row, 0)
}

pub(crate) fn decode_at<T: DecodeRow>(row: &PgRow, mut at: usize) -> Result<T> {
    T::read(row, &mut at)
}

/// Makes structs readable. Each lists its fields in the order in which the statements select them.
macro_rules! decode_fields {
    ($($kind:ty: $($field:ident),+;)+) => {$(
        impl $crate::decode::DecodeRow for $kind {
            fn read(row: &sqlx::postgres::PgRow, at: &mut usize) -> sqlx::Result<Self> {
                Ok(Self { $($field: $crate::decode::DecodeRow::read(row, at)?),+ })
            }
        }
    )+};
}
pub(crate) use decode_fields;

/// Makes types readable that take one column.
macro_rules! decode_column {
    ($($($kind:ty),+ => |$row:ident, $at:ident| $read:expr;)+) => {$($(
        impl DecodeRow for $kind {
            fn read($row: &PgRow, next: &mut usize) -> Result<Self> {
                let $at = *next;
                *next += 1;
                $read
            }
        }
    )+)+};
}

decode_column! {
    bool, i64, f64, String, Uuid, DateTime<Utc>, NaiveDate, Vec<u8>, Vec<i64>, Vec<String> =>
        |row, at| row.try_get(at);
    u32 => |row, at| count(row.try_get(at)?);
    u64 => |row, at| row.try_get(at).map(i64::unsigned_abs);
    AccountId, ConversationId, LineKey, MessageId, RunId => |row, at| row.try_get(at).map(Self);
    KeyDigest, PasswordHash, PublicKey => |row, at| row.try_get(at).map(Self);
    Slug => |row, at| slug(row.try_get(at)?);
    Name => |row, at| row.try_get::<&str, _>(at).map(Self::from);
    Vec<Name> => |row, at| names(row, at);
    ConversationKind, ConversationStatus, MessageKind => |row, at| word(row.try_get(at)?);
    MoveState, MovedBy, SpeakerRole => |row, at| word(row.try_get(at)?);
    Difficulty, Mood =>
        |row, at| row.try_get(at).and_then(|name: &str| name.parse().map_err(|_| strange("name", name)));
    Username =>
        |row, at| Self::new(row.try_get::<String, _>(at)?).map_err(|error| Error::Decode(error.into()));
    AccountRole => |row, at| Ok(if row.try_get(at)? { Self::Admin } else { Self::User });
    GrantKind => |row, at| Ok(if row.try_get(at)? { Self::Cookie } else { Self::Refresh });
    DesiredState => |row, at| row.try_get(at).map(Self::stopped_if);
    LatencyBreakdown => |row, at| row.try_get(at).map(Self::unpack);
    CareStretch, CheckIn, LineCare, RecoveryRecord, RoleReport, Topic =>
        |row, at| row.try_get(at).map(|Json(value)| value);
    RoomLine, RoomState, Vec<RoomMember>, Vec<(String, String)> =>
        |row, at| row.try_get(at).map(|Json(value)| value);
    WebhookKind => |row, at| row.try_get(at).map(Self::of_word);
    LineChanges, TalkOptions, Vec<ConversationId> =>
        |row, at| Ok(row.try_get::<Option<Json<Self>>, _>(at)?.unwrap_or_default().0);
}

decode_fields! {
    Conversation: id, world, kind, parent_id, status, participants, topic, exchanges, carried,
        created_at, ended_at;
    Message: id, conversation_id, parent_id, conversation_kind, order, from, to, text, kind, role,
        sentiment, heard_from, fallback, created_at;
}

/// Only for types that take one column.
impl<T: DecodeRow> DecodeRow for Option<T> {
    fn read(row: &PgRow, at: &mut usize) -> Result<Self> {
        if row.try_get_raw(*at)?.is_null() {
            *at += 1;
            return Ok(None);
        }
        T::read(row, at).map(Some)
    }
}

macro_rules! decode_tuples {
    ($(($($item:ident),+))+) => {$(
        impl<$($item: DecodeRow),+> DecodeRow for ($($item,)+) {
            fn read(row: &PgRow, at: &mut usize) -> Result<Self> {
                Ok(($($item::read(row, at)?,)+))
            }
        }
    )+};
}

decode_tuples! { (A, B) (A, B, C) (A, B, C, D) }
