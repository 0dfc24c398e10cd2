//! Statement parameters. `query!(LIST_SQL, world, limit)` binds each value in the form in which the tables store it.

use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::people::account::Username;
use parlor_model::steps::feed::PostKind;
use parlor_model::{
    AccountId, ConversationId, ConversationKind, ConversationStatus, EventId, MessageId,
    MessageKind, MovedBy, Name, QuarrelEffect, RunId, Slug, SpeakerRole,
};
use parlor_ports::keys::KeyDigest;
use parlor_ports::stored_enum::StoredEnum;
use sqlx::postgres::{PgArguments, PgBindIterExt, PgHasArrayType};
use sqlx::types::Json;
use sqlx::{Encode, Postgres, Type};
use uuid::Uuid;

pub(crate) type Query<'q> = sqlx::query::Query<'q, Postgres, PgArguments>;

/// A statement with its parameters, from $1 on.
macro_rules! query {
    ($sql:expr $(, $value:expr)* $(,)?) => {
        $crate::parameter::bind!(sqlx::query($sql) $(, $value)*)
    };
}

/// Adds parameters to a statement.
macro_rules! bind {
    ($query:expr $(, $value:expr)* $(,)?) => {
        $query$(.bind($crate::parameter::SqlParameter::bound($value)))*
    };
}
pub(crate) use {bind, query};

/// A value that can be converted to the type in which the driver binds it.
pub(crate) trait SqlParameter {
    type Bound;
    fn bound(self) -> Self::Bound;
}

/// Implements [`SqlParameter`]. Each entry reads `BoundType: |value: Type, Type| conversion;`.
macro_rules! bound_as {
    ($($bound:ty: |$value:ident: $($kind:ty),+| $convert:expr;)*) => {$($(
        impl<'a> SqlParameter for $kind {
            type Bound = $bound;
            fn bound(self) -> Self::Bound {
                let $value = self;
                $convert
            }
        }
    )+)*};
}

bound_as! {
    Self: |plain: bool, i64, f64, Uuid, DateTime<Utc>, NaiveDate, String, &'a str, &'a [u8]| plain;
    i64: |count: u32| count.into();
    &'a str: |text: &'a String, &'a Slug, &'a Name, &'a Username| text.as_str();
    Uuid: |id: AccountId, ConversationId, EventId, MessageId, RunId| id.0;
    Uuid: |id: &'a ConversationId, &'a EventId| id.0;
    Self: |item: &'a i64, &'a Uuid| item;
    &'a [u8]: |digest: &'a KeyDigest| &digest.0;
    &'static str: |kind: ConversationKind, ConversationStatus, MessageKind| kind.word();
    &'static str: |kind: SpeakerRole, MovedBy, PostKind, QuarrelEffect| kind.word();
}

impl<T: SqlParameter> SqlParameter for Option<T> {
    type Bound = Option<T::Bound>;
    fn bound(self) -> Self::Bound {
        self.map(T::bound)
    }
}

impl<T> SqlParameter for Json<T> {
    type Bound = Self;
    fn bound(self) -> Self {
        self
    }
}

pub(crate) struct SqlArray<T>(T);

impl<T> SqlParameter for SqlArray<T> {
    type Bound = T;
    fn bound(self) -> T {
        self.0
    }
}

/// An array, encoded straight from the iterator.
pub(crate) fn array<'q, T>(
    items: impl IntoIterator<Item = T>,
) -> SqlArray<impl Encode<'q, Postgres> + Type<Postgres>>
where
    T: SqlParameter<Bound: Encode<'q, Postgres> + Type<Postgres> + PgHasArrayType>,
{
    SqlArray(items.into_iter().map(T::bound).bind_iter())
}
