//! How Parlor's types are stored in columns: kinds as small numbers, times as microseconds, lists of names as lines.

use crate::fault::{Fault, Result};
use chrono::{DateTime, Utc};
use parlor_model::{
    Conversation, ConversationId, ConversationKind, EventBody, Message, MessageId, Name,
    Redelivery, Slug,
};
use parlor_ports::stored_enum::StoredEnum;
use rusqlite::types::{FromSql, Type, ValueRef};
use rusqlite::{Error, Row};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::str::FromStr;
use uuid::Uuid;

/// Separates names. World file validation ensures that no name contains it.
const SEPARATOR: char = '\n';

/// The value of `conversations.status` for closed. Active is 0, as the partial index assumes.
pub(crate) const CLOSED: i64 = 1;

/// Joins names into one string. An empty list gives the empty string.
///
/// # Errors
/// Fails if a name is empty or contains a line feed, since it would be read back as different names.
pub(crate) fn join(names: &[impl AsRef<str>]) -> Result<String> {
    let names = names.iter().map(AsRef::as_ref);
    let mut text = String::with_capacity(names.clone().map(|name| name.len() + 1).sum());
    for name in names {
        if name.is_empty() || name.contains(SEPARATOR) {
            return Err(Fault::Refused(format!(
                "{name:?} can't be stored as a name: it needs one line with something in it"
            )));
        }
        if !text.is_empty() {
            text.push(SEPARATOR);
        }
        text.push_str(name);
    }
    Ok(text)
}

fn split(text: &str) -> Vec<Name> {
    if text.is_empty() {
        Vec::new()
    } else {
        text.split(SEPARATOR).map(Name::from).collect()
    }
}

/// True when `name` is one of the joined names.
pub(crate) fn contains_name(names: &str, name: &str) -> bool {
    !names.is_empty() && names.split(SEPARATOR).any(|listed| listed == name)
}

/// Microseconds since 1970.
pub(crate) fn micros(time: DateTime<Utc>) -> i64 {
    time.timestamp_micros()
}

/// An enum that is stored as a number.
pub(crate) fn variant<T: StoredEnum>(row: &Row<'_>, column: usize) -> rusqlite::Result<T> {
    let code = row.get(column)?;
    T::of_code(code).ok_or(Error::IntegralValueOutOfRange(column, code))
}

fn optional_variant<T: StoredEnum>(row: &Row<'_>, column: usize) -> rusqlite::Result<Option<T>> {
    let code: Option<i64> = row.get(column)?;
    match code {
        Some(_) => variant(row, column).map(Some),
        None => Ok(None),
    }
}

/// Reads the first column. It is passed as the row reader of queries that select one value.
pub(crate) fn first<T: FromSql>(row: &Row<'_>) -> rusqlite::Result<T> {
    row.get(0)
}

/// The error for a text that can't be parsed.
pub(crate) fn unreadable(
    column: usize,
    error: impl Into<Box<dyn std::error::Error + Send + Sync>>,
) -> Error {
    Error::FromSqlConversionFailure(column, Type::Text, error.into())
}

/// The number that the column `kind` of the outbox has for an envelope's body. [`body`] is the inverse.
pub(crate) fn body_kind(body: &EventBody) -> i64 {
    match body {
        EventBody::Opening(_) => 0,
        EventBody::Said(_) => 1,
        EventBody::Overheard(_) => 2,
        EventBody::Again(_) => 3,
        EventBody::Wrote(_) => 4,
        EventBody::Answered(_) => 5,
        EventBody::Arrival(_) => 6,
    }
}

/// The body of an envelope from its kind and JSON.
pub(crate) fn body(
    row: &Row<'_>,
    kind_column: usize,
    json_column: usize,
) -> rusqlite::Result<EventBody> {
    Ok(match row.get(kind_column)? {
        0 => EventBody::Opening(json(row, json_column)?),
        1 => EventBody::Said(json(row, json_column)?),
        2 => EventBody::Overheard(json(row, json_column)?),
        3 => {
            let redelivery = Redelivery::from_json(text(row, json_column)?.as_bytes());
            EventBody::Again(Box::new(
                redelivery.map_err(|error| unreadable(json_column, error))?,
            ))
        }
        4 => EventBody::Wrote(json(row, json_column)?),
        5 => EventBody::Answered(json(row, json_column)?),
        6 => EventBody::Arrival(json(row, json_column)?),
        other => return Err(Error::IntegralValueOutOfRange(kind_column, other)),
    })
}

/// Parses a value that is stored as JSON.
pub(crate) fn json<T: DeserializeOwned>(row: &Row<'_>, column: usize) -> rusqlite::Result<T> {
    serde_json::from_str(text(row, column)?).map_err(|error| unreadable(column, error))
}

/// Parses a value that is stored by its name.
pub(crate) fn parsed<T: FromStr>(row: &Row<'_>, column: usize) -> rusqlite::Result<T>
where
    T::Err: Into<Box<dyn std::error::Error + Send + Sync>>,
{
    text(row, column)?
        .parse()
        .map_err(|error: T::Err| unreadable(column, error))
}

pub(crate) fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("strings, numbers and lists of them always serialise")
}

/// Converts a count to an integer column, saturating at its maximum.
pub(crate) fn integer(count: impl TryInto<i64>) -> i64 {
    count.try_into().unwrap_or(i64::MAX)
}

/// A text, borrowed from the row.
pub(crate) fn text<'a>(row: &'a Row<'_>, column: usize) -> rusqlite::Result<&'a str> {
    let value = row.get_ref(column)?;
    value.as_str().map_err(|error| unreadable(column, error))
}

pub(crate) fn names(row: &Row<'_>, column: usize) -> rusqlite::Result<Vec<Name>> {
    Ok(split(text(row, column)?))
}

pub(crate) fn slug(row: &Row<'_>, column: usize) -> rusqlite::Result<Slug> {
    Slug::new(text(row, column)?).map_err(|error| unreadable(column, error))
}

pub(crate) fn uuid(row: &Row<'_>, column: usize) -> rusqlite::Result<Uuid> {
    row.get(column).map(Uuid::from_bytes)
}

pub(crate) fn optional_uuid(row: &Row<'_>, column: usize) -> rusqlite::Result<Option<Uuid>> {
    Ok(row
        .get::<_, Option<[u8; 16]>>(column)?
        .map(Uuid::from_bytes))
}

pub(crate) fn time(row: &Row<'_>, column: usize) -> rusqlite::Result<DateTime<Utc>> {
    let micros = row.get(column)?;
    DateTime::from_timestamp_micros(micros).ok_or(Error::IntegralValueOutOfRange(column, micros))
}

pub(crate) fn optional_time(
    row: &Row<'_>,
    column: usize,
) -> rusqlite::Result<Option<DateTime<Utc>>> {
    match row.get_ref(column)? {
        ValueRef::Null => Ok(None),
        _ => time(row, column).map(Some),
    }
}

/// The `seq` of a conversation and then the columns that `decode` reads, of `conversations AS c JOIN worlds AS w`.
pub(crate) const CONVERSATION: &str = "c.seq, c.id, w.name, c.kind, c.parent, c.status, \
     c.participants, c.topic, c.exchanges, c.carried, c.created_at, c.ended_at";
/// The number of those columns.
pub(crate) const CONVERSATION_COLUMNS: usize = 12;

/// The fields that a message gets from its conversation.
#[derive(Debug, Clone, Copy)]
pub(crate) struct MessageContext {
    pub(crate) conversation: ConversationId,
    pub(crate) parent: Option<ConversationId>,
    pub(crate) kind: ConversationKind,
}

impl MessageContext {
    pub(crate) fn of(conversation: &Conversation) -> Self {
        Self {
            conversation: conversation.id,
            parent: conversation.parent_id,
            kind: conversation.kind,
        }
    }

    /// Reads the columns [`CONTEXT`], which begin at `first_column`.
    fn read(row: &Row<'_>, first_column: usize) -> rusqlite::Result<Self> {
        Ok(Self {
            conversation: ConversationId(uuid(row, first_column)?),
            parent: optional_uuid(row, first_column + 1)?.map(ConversationId),
            kind: variant(row, first_column + 2)?,
        })
    }
}

/// The columns that [`MessageContext::read`] reads, of `conversations AS c`.
pub(crate) const CONTEXT: &str = "c.id, c.parent, c.kind";
/// The number of those columns.
pub(crate) const CONTEXT_COLUMNS: usize = 3;

/// The columns that [`message`] reads, of `messages AS m`, always first in a row. [`MESSAGE_SEQ`], [`MESSAGE_ID`]
/// and [`MESSAGE_AUDIENCE`] are indexes into them.
pub(crate) const MESSAGE: &str = "m.seq, m.id, m.audience, m.ord, m.kind, m.role, m.fallback, \
     m.sentiment, m.created_at, m.speaker, m.addressees, m.heard_from, m.text, m.quarrel";
pub(crate) const MESSAGE_SEQ: usize = 0;
pub(crate) const MESSAGE_ID: usize = 1;
pub(crate) const MESSAGE_AUDIENCE: usize = 2;
/// The number of those columns.
pub(crate) const MESSAGE_COLUMNS: usize = 14;

/// A message from the columns [`MESSAGE`].
pub(crate) fn message(row: &Row<'_>, context: MessageContext) -> rusqlite::Result<Message> {
    Ok(Message {
        id: MessageId(uuid(row, MESSAGE_ID)?),
        conversation_id: context.conversation,
        parent_id: context.parent,
        conversation_kind: context.kind,
        order: row.get(3)?,
        kind: variant(row, 4)?,
        role: variant(row, 5)?,
        fallback: row.get(6)?,
        sentiment: row.get(7)?,
        created_at: time(row, 8)?,
        from: text(row, 9)?.into(),
        to: names(row, 10)?,
        heard_from: names(row, 11)?,
        text: row.get(12)?,
        quarrel: optional_variant(row, 13)?,
    })
}

/// A message from the columns [`MESSAGE`], followed by [`CONTEXT`].
pub(crate) fn message_with_context(row: &Row<'_>) -> rusqlite::Result<Message> {
    message(row, MessageContext::read(row, MESSAGE_COLUMNS)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn joined_names_can_be_split_again() {
        for list in [vec![], vec!["Ross"], vec!["Joe, \"Ann\"", "张伟", "a b"]] {
            let names: Vec<Name> = list.into_iter().map(Name::from).collect();
            assert_eq!(split(&join(&names).unwrap()), names);
        }
    }

    #[test]
    fn a_name_that_would_be_read_back_differently_is_refused() {
        for bad in ["", "Ross\nRachel"] {
            let error = join(&[bad]).unwrap_err().to_port_error("commit");
            assert!(
                !error.is_retryable() && error.to_string().contains("one line"),
                "{error}"
            );
        }
    }

    #[test]
    fn a_name_does_not_match_a_longer_name_that_contains_it() {
        assert!(contains_name("Ann\nAnna", "Anna") && contains_name("Anna\nAnn", "Ann"));
        assert!(
            !contains_name("Anna", "Ann") && !contains_name("", "") && !contains_name("Ann", "")
        );
    }
}
