//! Reads rows into Rust types. `decode` takes the columns in order: one for a plain value, and for a tuple or struct
//! those of its fields.

use crate::codec;
use chrono::{DateTime, Utc};
use parlor_model::account::{AccountRole, Username};
use parlor_model::care::{CareStretch, LineCare};
use parlor_model::check_in::CheckIn;
use parlor_model::room::{RoomLine, RoomMember, RoomState, TalkOptions};
use parlor_model::world::Topic;
use parlor_model::{
    AccountId, Activity, Conversation, ConversationId, ConversationKind, ConversationStatus,
    Difficulty, LatencyBreakdown, LineChanges, LineKey, MessageId, Mood, MoveState, MovedBy, Name,
    RunId, Slug, SpeakerRole,
};
use parlor_ports::accounts::{GrantKind, KeyDigest, PasswordHash, PublicKey};
use parlor_ports::companions::RecoveryRecord;
use parlor_ports::presence::{DesiredState, RoleReport};
use parlor_ports::webhooks::WebhookKind;
use rusqlite::types::ValueRef;
use rusqlite::{Result, Row};
use uuid::Uuid;

pub(crate) trait DecodeRow: Sized {
    /// Reads the columns that begin at `at`, and moves `at` past them.
    fn read(row: &Row<'_>, at: &mut usize) -> Result<Self>;
}

pub(crate) fn decode<T: DecodeRow>(row: &Row<'_>) -> Result<T> {
    decode_at(row, 0)
}

pub(crate) fn decode_at<T: DecodeRow>(row: &Row<'_>, mut at: usize) -> Result<T> {
    T::read(row, &mut at)
}

/// Makes structs readable. Each lists its fields in the order in which the statements select them.
macro_rules! decode_fields {
    ($($kind:ty: $($field:ident),+;)+) => {$(
        impl $crate::decode::DecodeRow for $kind {
            fn read(row: &rusqlite::Row<'_>, at: &mut usize) -> rusqlite::Result<Self> {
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
            fn read($row: &Row<'_>, next: &mut usize) -> Result<Self> {
                let $at = *next;
                *next += 1;
                $read
            }
        }
    )+)+};
}

decode_column! {
    bool, u8, u32, i64, f64, String, Vec<u8> => |row, at| row.get(at);
    u64 => |row, at| row.get(at).map(i64::unsigned_abs);
    Uuid => |row, at| codec::uuid(row, at);
    AccountId, ConversationId, LineKey, MessageId, RunId => |row, at| codec::uuid(row, at).map(Self);
    DateTime<Utc> => |row, at| codec::time(row, at);
    Slug => |row, at| codec::slug(row, at);
    Vec<Name> => |row, at| codec::names(row, at);
    ConversationKind, ConversationStatus => |row, at| codec::variant(row, at);
    MoveState, MovedBy, SpeakerRole => |row, at| codec::variant(row, at);
    Activity, Difficulty, Mood => |row, at| codec::parsed(row, at);
    Username =>
        |row, at| Self::new(row.get::<_, String>(at)?).map_err(|error| codec::unreadable(at, error));
    KeyDigest, PasswordHash, PublicKey => |row, at| row.get(at).map(Self);
    AccountRole => |row, at| Ok(if row.get(at)? { Self::Admin } else { Self::User });
    GrantKind => |row, at| Ok(if row.get(at)? { Self::Cookie } else { Self::Refresh });
    DesiredState => |row, at| row.get(at).map(Self::stopped_if);
    LatencyBreakdown => |row, at| row.get(at).map(Self::unpack);
    CareStretch, CheckIn, LineCare, RecoveryRecord, RoleReport, Topic => |row, at| codec::json(row, at);
    RoomLine, RoomState, Vec<RoomMember>, Vec<String> => |row, at| codec::json(row, at);
    WebhookKind => |row, at| codec::text(row, at).map(Self::of_word);
    LineChanges, TalkOptions, Vec<ConversationId> => |row, at| codec::json_or_default(row, at);
}

decode_fields! {
    Conversation: id, world, kind, parent_id, status, participants, topic, exchanges, carried,
        created_at, ended_at;
}

/// A conversation from a row that begins with the columns [`codec::CONVERSATION`].
pub(crate) fn conversation(row: &Row<'_>) -> Result<Conversation> {
    decode_at(row, 1)
}

/// Only for types that take one column.
impl<T: DecodeRow> DecodeRow for Option<T> {
    fn read(row: &Row<'_>, at: &mut usize) -> Result<Self> {
        if row.get_ref(*at)? == ValueRef::Null {
            *at += 1;
            return Ok(None);
        }
        T::read(row, at).map(Some)
    }
}

macro_rules! decode_tuples {
    ($(($($item:ident),+))+) => {$(
        impl<$($item: DecodeRow),+> DecodeRow for ($($item,)+) {
            fn read(row: &Row<'_>, at: &mut usize) -> Result<Self> {
                Ok(($($item::read(row, at)?,)+))
            }
        }
    )+};
}

decode_tuples! { (A, B) (A, B, C) }
