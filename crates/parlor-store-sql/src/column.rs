//! The value of one column, and the types that are read from one.

use crate::error::{SqlError, SqlResult};
use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::conversations::topic::Topic;
use parlor_model::people::account::{AccountRole, Username};
use parlor_model::people::check_in::CheckIn;
use parlor_model::retention::RetentionState;
use parlor_model::talks::care::{CareStretch, LineCare};
use parlor_model::talks::plot::{Playthrough, PostedFact};
use parlor_model::talks::talk::{TalkLine, TalkMember, TalkOptions, TalkState};
use parlor_model::{
    AccountId, Activity, ConversationId, ConversationKind, ConversationStatus, Difficulty,
    LatencyBreakdown, LineChanges, LineKey, MessageId, MessageKind, Mood, Move, MoveState, MovedBy,
    Name, PastConversation, QuarrelEffect, RunId, Slug, SpeakerRole, Tie,
};
use parlor_ports::accounts::{GrantKind, PasswordHash, PublicKey};
use parlor_ports::archive::Month;
use parlor_ports::companions::{ConversationDetails, RecoveryRecord};
use parlor_ports::keys::KeyDigest;
use parlor_ports::presence::{DesiredState, RoleReport};
use parlor_ports::stored_enum::StoredEnum;
use parlor_ports::webhooks::WebhookKind;
use parlor_ports::world_records::WorldOutline;
use serde::de::DeserializeOwned;
use std::borrow::Cow;
use uuid::Uuid;

/// A value as either database gives it.
#[derive(Debug)]
pub enum SqlColumn<'a> {
    Null,
    /// Also a flag, a time in microseconds since 1970, or a day since then.
    Integer(i64),
    Real(f64),
    /// Also JSON.
    Text(Cow<'a, str>),
    /// Also an id.
    Bytes(Cow<'a, [u8]>),
    /// An array of PostgreSQL.
    List(Vec<SqlColumn<'static>>),
}

impl<'a> SqlColumn<'a> {
    pub fn into_owned(self) -> SqlColumn<'static> {
        match self {
            Self::Null => SqlColumn::Null,
            Self::Integer(number) => SqlColumn::Integer(number),
            Self::Real(number) => SqlColumn::Real(number),
            Self::Text(text) => SqlColumn::Text(text.into_owned().into()),
            Self::Bytes(bytes) => SqlColumn::Bytes(bytes.into_owned().into()),
            Self::List(items) => SqlColumn::List(items),
        }
    }

    fn integer(self) -> SqlResult<i64> {
        match self {
            Self::Integer(number) => Ok(number),
            _ => Err(expected("an integer")),
        }
    }

    fn real(self) -> SqlResult<f64> {
        match self {
            Self::Real(number) => Ok(number),
            other => Ok(other.integer()? as f64),
        }
    }

    fn text(self) -> SqlResult<Cow<'a, str>> {
        match self {
            Self::Text(text) => Ok(text),
            _ => Err(expected("a text")),
        }
    }

    fn bytes(self) -> SqlResult<Cow<'a, [u8]>> {
        match self {
            Self::Bytes(bytes) => Ok(bytes),
            _ => Err(expected("bytes")),
        }
    }

    fn array<const N: usize>(self) -> SqlResult<[u8; N]> {
        self.bytes()?[..].try_into().map_err(SqlError::unreadable)
    }

    fn day(self) -> SqlResult<NaiveDate> {
        let day = match self {
            Self::Integer(days) => days.try_into().ok().and_then(NaiveDate::from_epoch_days),
            other => other.text()?.parse().ok(),
        };
        day.ok_or_else(|| expected("a day"))
    }

    /// An enum, which SQLite stores as a number and PostgreSQL as a word.
    fn variant<T: StoredEnum>(self) -> SqlResult<T> {
        let variant = match self {
            Self::Integer(code) => T::of_code(code),
            other => T::of_word(&other.text()?),
        };
        variant.ok_or_else(|| expected(std::any::type_name::<T>()))
    }

    /// Reads a list: an array in PostgreSQL, and in SQLite a text whose items are joined by `separator`.
    fn list<T: DecodeColumn>(self, separator: char) -> SqlResult<Vec<T>> {
        match self {
            Self::List(items) => items.into_iter().map(T::from_column).collect(),
            other => other
                .text()?
                .split_terminator(separator)
                .map(|item| T::from_column(SqlColumn::Text(item.into())))
                .collect(),
        }
    }

    fn json<T: DeserializeOwned>(self) -> SqlResult<T> {
        serde_json::from_str(&self.text()?).map_err(SqlError::unreadable)
    }

    fn json_or_default<T: DeserializeOwned + Default>(self) -> SqlResult<T> {
        match self {
            Self::Null => Ok(T::default()),
            other => other.json(),
        }
    }
}

fn expected(what: &str) -> SqlError {
    SqlError::Unreadable(format!("expected {what}"))
}

pub(crate) trait DecodeColumn: Sized {
    fn from_column(column: SqlColumn<'_>) -> SqlResult<Self>;
}

impl<T: DecodeColumn> DecodeColumn for Option<T> {
    fn from_column(column: SqlColumn<'_>) -> SqlResult<Self> {
        match column {
            SqlColumn::Null => Ok(None),
            other => T::from_column(other).map(Some),
        }
    }
}

/// Implements [`DecodeColumn`] for each listed type, with the closure's body as the conversion.
macro_rules! decode_columns {
    ($($($kind:ty),+ => |$column:ident| $read:expr;)+) => {$($(
        impl DecodeColumn for $kind {
            fn from_column($column: SqlColumn<'_>) -> SqlResult<Self> {
                $read
            }
        }
    )+)+};
}

decode_columns! {
    i64 => |column| column.integer();
    u64 => |column| column.integer().map(i64::unsigned_abs);
    u8, u32 => |column| column.integer()?.try_into().map_err(SqlError::unreadable);
    f64 => |column| column.real();
    LatencyBreakdown => |column| column.integer().map(Self::unpack);
    DateTime<Utc> => |column| Self::from_timestamp_micros(column.integer()?).ok_or_else(|| expected("a time"));
    NaiveDate => |column| column.day();

    bool => |column| Ok(column.integer()? != 0);
    AccountRole => |column| Ok(if bool::from_column(column)? { Self::Admin } else { Self::User });
    GrantKind => |column| Ok(if bool::from_column(column)? { Self::Cookie } else { Self::Refresh });
    DesiredState => |column| bool::from_column(column).map(Self::stopped_if);

    String => |column| column.text().map(Cow::into_owned);
    Name => |column| Ok(Self::from(&*column.text()?));
    Slug, Username => |column| Self::new(&*column.text()?).map_err(SqlError::unreadable);
    PasswordHash => |column| String::from_column(column).map(Self);
    Activity, Difficulty, Month, Mood => |column| column.text()?.parse().map_err(SqlError::unreadable);
    WebhookKind => |column| Ok(Self::of_word(&column.text()?));
    ConversationKind, ConversationStatus, MessageKind, MoveState, MovedBy, SpeakerRole => |column| column.variant();
    QuarrelEffect => |column| column.variant();
    Vec<Name>, Vec<String>, Vec<i64> => |column| column.list('\n');
    Vec<Slug> => |column| column.list(' ');

    Vec<u8> => |column| column.bytes().map(Cow::into_owned);
    KeyDigest, PublicKey => |column| column.array().map(Self);
    Uuid => |column| column.array().map(Self::from_bytes);
    AccountId, ConversationId, LineKey, MessageId, RunId => |column| Uuid::from_column(column).map(Self);
    Vec<Tie> => |column| Ok(Tie::from_bytes(&column.bytes()?));
    Vec<PastConversation> => |column| Ok(PastConversation::from_bytes(&column.bytes()?));

    CareStretch, CheckIn, LineCare, RecoveryRecord, RetentionState, RoleReport, Topic => |column| column.json();
    Move, Playthrough, PostedFact, TalkLine, TalkState, Vec<(String, String)>, WorldOutline => |column| column.json();
    LineChanges, ConversationDetails, TalkOptions, Vec<ConversationId>, Vec<TalkMember> => |column| column.json_or_default();
}
