//! The parameters of statements. Each store binds them as its tables hold them.

use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::people::account::{AccountRole, Username};
use parlor_model::{
    AccountId, ConversationId, ConversationStatus, Difficulty, EventId, LineKey, MessageId, Mood,
    Name, Slug, SpeakerRole,
};
use parlor_ports::accounts::{GrantKind, PasswordHash, PublicKey};
use parlor_ports::keys::KeyDigest;
use parlor_ports::presence::DesiredState;
use parlor_ports::stored_enum::StoredEnum;
use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};
use uuid::Uuid;

/// A parameter keeps its type even if it is null or an empty list, since PostgreSQL prepares a statement only once.
#[derive(Debug, Clone)]
pub enum Parameter {
    Bool(ParameterValues<bool>),
    Integer(ParameterValues<i64>),
    Text(ParameterValues<String>),
    Bytes(ParameterValues<Vec<u8>>),
    Uuid(ParameterValues<Uuid>),
    Time(ParameterValues<DateTime<Utc>>),
    Day(ParameterValues<NaiveDate>),
    Json(ParameterValues<Box<RawValue>>),
    /// A variant of an enum: PostgreSQL's word and SQLite's number.
    Variant(ParameterValues<(&'static str, i64)>),
    /// The name of a world, for which SQLite binds the world's number.
    WorldKey(ParameterValues<String>),
}

/// The value of a parameter, or one value for each item of the query's lists. `None` is SQL's `NULL`.
#[derive(Debug, Clone)]
pub enum ParameterValues<T> {
    One(Option<T>),
    List(Vec<Option<T>>),
}

impl<T> ParameterValues<T> {
    /// The value that goes with this item of the query's lists.
    pub fn at(&self, item: usize) -> Option<&T> {
        match self {
            Self::One(value) => value.as_ref(),
            Self::List(values) => values[item].as_ref(),
        }
    }
}

/// A type that can be bound to a statement.
pub(crate) trait ToParameter {
    /// The type to which values are converted for binding.
    type Stored;
    /// The variant of [`Parameter`] that holds values of this type.
    const VARIANT: fn(ParameterValues<Self::Stored>) -> Parameter;

    /// Converts the value. `None` is bound as `NULL`.
    fn stored(&self) -> Option<Self::Stored>;
}

/// Lets `query!` borrow a value, and take a list.
pub(crate) trait AddParameter {
    fn add_to(self, parameters: &mut ParameterSet);
}

impl<T: ToParameter + ?Sized> AddParameter for &T {
    fn add_to(self, parameters: &mut ParameterSet) {
        parameters
            .all
            .push(T::VARIANT(ParameterValues::One(self.stored())));
    }
}

/// The parameters of one query.
#[derive(Debug, Clone, Default)]
pub(crate) struct ParameterSet {
    pub(crate) all: Vec<Parameter>,
    /// The length that all lists among the parameters share, or `None` if there is no list.
    pub(crate) items: Option<usize>,
}

pub(crate) struct ListParameter {
    parameter: Parameter,
    items: usize,
}

/// A list for `= ANY` or `unnest`. All lists of a query have the same length. SQLite runs the statement for each item
/// and joins the results, so the statement must not sum up, sort or limit across items.
pub(crate) fn each<T: ToParameter>(items: impl IntoIterator<Item = T>) -> ListParameter {
    let values: Vec<_> = items.into_iter().map(|item| item.stored()).collect();
    ListParameter {
        items: values.len(),
        parameter: T::VARIANT(ParameterValues::List(values)),
    }
}

impl AddParameter for ListParameter {
    fn add_to(self, parameters: &mut ParameterSet) {
        let earlier_length = parameters.items.replace(self.items);
        assert!(
            earlier_length.is_none_or(|items| items == self.items),
            "the lists of a query differ in length"
        );
        parameters.all.push(self.parameter);
    }
}

/// A world, for a table in which SQLite has its number instead of its name.
pub(crate) struct WorldKey<'a>(pub(crate) &'a Slug);

/// A value that is stored as JSON.
pub(crate) struct AsJson<T>(pub(crate) T);

/// Implements [`ToParameter`]. Each line has the variant with its stored type, then the source types and the
/// conversion.
macro_rules! stored_as {
    ($($variant:ident($stored:ty): |$value:ident: $($kind:ty),+| $convert:expr;)+) => {$($(
        impl ToParameter for $kind {
            type Stored = $stored;
            const VARIANT: fn(ParameterValues<$stored>) -> Parameter = Parameter::$variant;

            fn stored(&self) -> Option<$stored> {
                let $value = self;
                Some($convert)
            }
        }
    )+)+};
}

stored_as! {
    Bool(bool): |flag: bool| *flag;
    Bool(bool): |role: AccountRole| *role == AccountRole::Admin;
    Bool(bool): |kind: GrantKind| *kind == GrantKind::Cookie;
    Bool(bool): |state: DesiredState| *state == DesiredState::Stopped;
    Integer(i64): |number: i64| *number;
    Integer(i64): |count: u8, u32| i64::from(*count);
    Integer(i64): |count: u64, usize| i64::try_from(*count).unwrap_or(i64::MAX);
    Text(String): |text: str| text.to_owned();
    Text(String): |text: String, Slug, Name, Username, Mood, Difficulty| text.as_str().to_owned();
    Text(String): |hash: PasswordHash| hash.0.clone();
    Bytes(Vec<u8>): |bytes: Vec<u8>| bytes.clone();
    Bytes(Vec<u8>): |key: KeyDigest, PublicKey| key.0.to_vec();
    Uuid(Uuid): |id: Uuid| *id;
    Uuid(Uuid): |id: AccountId, ConversationId, EventId, LineKey, MessageId| id.0;
    Time(DateTime<Utc>): |time: DateTime<Utc>| *time;
    Day(NaiveDate): |day: NaiveDate| *day;
    Variant((&'static str, i64)): |kind: ConversationStatus, SpeakerRole| (kind.word(), kind.code());
    WorldKey(String): |world: WorldKey<'_>| world.0.as_str().to_owned();
}

impl<T: Serialize> ToParameter for AsJson<T> {
    type Stored = Box<RawValue>;
    const VARIANT: fn(ParameterValues<Self::Stored>) -> Parameter = Parameter::Json;

    fn stored(&self) -> Option<Self::Stored> {
        Some(to_raw_value(&self.0).expect("strings, numbers and lists of them always serialise"))
    }
}

impl<T: ToParameter + ?Sized> ToParameter for &T {
    type Stored = T::Stored;
    const VARIANT: fn(ParameterValues<Self::Stored>) -> Parameter = T::VARIANT;

    fn stored(&self) -> Option<Self::Stored> {
        T::stored(self)
    }
}

impl<T: ToParameter> ToParameter for Option<T> {
    type Stored = T::Stored;
    const VARIANT: fn(ParameterValues<Self::Stored>) -> Parameter = T::VARIANT;

    fn stored(&self) -> Option<Self::Stored> {
        self.as_ref()?.stored()
    }
}
