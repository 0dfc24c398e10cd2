//! Statement parameters. `params![world, id, now]` binds each value in the form in which the tables store it, and
//! [`crate::codec`] reads the values back.

use chrono::{DateTime, Utc};
use parlor_model::people::account::Username;
use parlor_model::steps::feed::PostKind;
use parlor_model::{
    AccountId, Activity, ConversationId, ConversationKind, ConversationStatus, Difficulty, EventId,
    MessageId, MessageKind, Mood, MoveState, MovedBy, Name, QuarrelEffect, RunId, Slug,
    SpeakerRole,
};
use parlor_ports::stored_enum::StoredEnum;
use rusqlite::types::{ToSqlOutput, Value};
use rusqlite::{Result, ToSql};
use uuid::Uuid;

/// Like `rusqlite::params!`, for everything that is a [`SqlParameter`].
macro_rules! params {
    ($($value:expr),* $(,)?) => {
        rusqlite::params![$($crate::parameter::SqlValue { of: &$value }),*]
    };
}
pub(crate) use params;

pub(crate) trait SqlParameter {
    fn to_sql_output(&self) -> Result<ToSqlOutput<'_>>;
}

/// Bridges to `ToSql`, which this crate can't implement for the model's types.
pub(crate) struct SqlValue<'a, T: ?Sized> {
    pub(crate) of: &'a T,
}

impl<T: SqlParameter + ?Sized> ToSql for SqlValue<'_, T> {
    fn to_sql(&self) -> Result<ToSqlOutput<'_>> {
        self.of.to_sql_output()
    }
}

/// Implements [`SqlParameter`] for each listed type, with the closure's body as the conversion.
macro_rules! bound_as {
    ($(|$value:ident: $($kind:ty),+| $convert:expr;)*) => {$($(
        impl SqlParameter for $kind {
            fn to_sql_output(&self) -> Result<ToSqlOutput<'_>> {
                let $value = self;
                $convert
            }
        }
    )+)*};
}

bound_as! {
    |plain: bool, u8, u32, i32, i64, f64, str, String, [u8], [u8; 32], Vec<u8>, Value| plain.to_sql();
    |text: Slug, Name, Username, Mood, Activity, Difficulty| text.as_str().to_sql();
    |id: Uuid| id.as_bytes().to_sql();
    |id: AccountId, ConversationId, EventId, MessageId, RunId| id.0.to_sql_output();
    |time: DateTime<Utc>| Ok(time.timestamp_micros().into());
    |kind: ConversationKind, ConversationStatus, MessageKind, SpeakerRole| Ok(kind.code().into());
    |kind: MoveState, MovedBy, PostKind, QuarrelEffect| Ok(kind.code().into());
}

impl<T: SqlParameter + ?Sized> SqlParameter for &T {
    fn to_sql_output(&self) -> Result<ToSqlOutput<'_>> {
        T::to_sql_output(self)
    }
}

impl<T: SqlParameter> SqlParameter for Option<T> {
    fn to_sql_output(&self) -> Result<ToSqlOutput<'_>> {
        self.as_ref()
            .map_or(Ok(ToSqlOutput::Owned(Value::Null)), T::to_sql_output)
    }
}
