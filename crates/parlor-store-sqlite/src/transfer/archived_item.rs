//! Converts an archived item from one store's rows into the other's, for an archive that was made before a move.
//!
//! An item keeps its positions. They are free, because a move renumbers everything that is in the store from a higher
//! base ([`super::POSITIONS_PER_MOVE`]), and so the item also sorts before all of that.

use super::{POSITIONS_PER_MOVE, copy_text, functions};
use crate::writer::FIRST_BULK;
use parlor_model::Slug;
use parlor_model::steps::feed::feed_id;
use parlor_ports::archive::{HistoryItem, HistoryKind};
use parlor_ports::{PortError, PortResult};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

type ArchivedRow = Map<String, Value>;
type ItemRows = BTreeMap<String, Vec<ArchivedRow>>;

/// How a value differs between the stores.
#[derive(Clone, Copy)]
enum ValueForm {
    Same,
    /// A real number, which SQLite's archives have as text.
    Real,
    /// Microseconds since 1970 in SQLite.
    Time,
    Flag,
    /// An array in PostgreSQL, and lines of text in SQLite.
    Names,
    Json,
    /// A code in SQLite, of this category of [`functions::words`].
    Word(&'static str),
}
use ValueForm::{Flag, Json, Names, Real, Same, Time, Word};

/// A column's name in SQLite, its name in PostgreSQL, and its form.
type ColumnPair = (&'static str, &'static str, ValueForm);

/// The columns that both stores have. Those that refer to a world or to another row are set by the functions below.
const TABLES: [(&str, &[ColumnPair]); 8] = [
    (
        "conversations",
        &[
            ("seq", "seq", Same),
            ("id", "id", Same),
            ("kind", "kind", Word("conversation")),
            ("status", "status", Word("status")),
            ("exchanges", "exchanges", Same),
            ("carried", "carried", Same),
            ("asides", "aside_count", Same),
            ("parent", "parent_id", Same),
            ("participants", "participants", Names),
            ("topic", "topic", Same),
            ("created_at", "created_at", Time),
            ("ended_at", "ended_at", Time),
            ("owner", "owner", Same),
            ("run", "run_id", Same),
            ("read_at", "read_at", Time),
            ("details", "details", Json),
        ],
    ),
    (
        "messages",
        &[
            ("seq", "seq", Same),
            ("id", "id", Same),
            ("kind", "kind", Word("message")),
            ("ord", "line_order", Same),
            ("role", "role", Word("role")),
            ("fallback", "fallback", Flag),
            ("sentiment", "sentiment", Real),
            ("created_at", "created_at", Time),
            ("speaker", "sender", Same),
            ("addressees", "recipients", Names),
            ("audience", "audience", Names),
            ("heard_from", "heard_from", Names),
            ("text", "body", Same),
            ("legs", "legs", Same),
            ("quarrel", "quarrel", Word("quarrel")),
        ],
    ),
    (
        "conversation_participants",
        &[
            ("place", "place", Same),
            ("companion", "companion_id", Same),
            ("character", "character", Same),
            ("name", "name", Same),
            ("opinion", "opinion", Real),
            ("mood_before", "mood_before", Same),
            ("mood_after", "mood_after", Same),
        ],
    ),
    (
        "conversation_payers",
        &[
            ("conversation", "conversation", Same),
            ("account", "account", Same),
        ],
    ),
    (
        "posts",
        &[
            ("seq", "seq", Same),
            ("id", "id", Same),
            ("author", "author", Same),
            ("kind", "kind", Word("post")),
            ("about", "about", Same),
            ("at", "created_at", Time),
            ("likes", "likes", Same),
            ("replies", "replies", Same),
            ("reposts", "reposts", Same),
        ],
    ),
    (
        "post_likes",
        &[
            ("post", "post", Same),
            ("who", "who", Same),
            ("at", "liked_at", Time),
        ],
    ),
    (
        "moves",
        &[
            ("id", "id", Same),
            ("run", "run", Same),
            ("state", "state", Word("state")),
            ("made_by", "made_by", Word("mover")),
            ("arrived_at", "arrived_at", Time),
            ("data", "data", Same),
        ],
    ),
    (
        "travellers",
        &[
            ("run", "run", Same),
            ("character", "character", Same),
            ("nth", "nth", Same),
        ],
    ),
];

/// Converts a conversation, post or move from an archive of SQLite for a PostgreSQL store.
///
/// # Errors
/// Terminal if the item is not as SQLite's archives have it.
pub fn item_for_postgres(
    world: &Slug,
    kind: HistoryKind,
    item: &HistoryItem,
) -> PortResult<HistoryItem> {
    convert(item, |archived| {
        let mut rows = convert_rows(archived, |(sqlite_name, postgres_name, form), row| {
            let value = match row.get(sqlite_name) {
                Some(value) => form.for_postgres(value)?,
                None => Value::Null,
            };
            Some((postgres_name, value))
        })?;
        match kind {
            HistoryKind::Conversations => link_conversation(&mut rows)?,
            HistoryKind::Posts => link_post(world, &mut rows)?,
            HistoryKind::Moves => link_move(&mut rows)?,
            HistoryKind::Happenings => return None,
        }

        for table in ["conversations", "messages", "posts", "moves"] {
            set_all(&mut rows, table, "world", &json!(world));
        }
        for message in rows.get_mut("messages").into_iter().flatten() {
            // A message from a run of companions is not in the log of changes. SQLite marks that by a `seq` from
            // `FIRST_BULK` up, and PostgreSQL by leaving `xact` null.
            let seq = message["seq"].as_i64()?;
            if seq >= FIRST_BULK {
                message["seq"] = json!(seq - FIRST_BULK + POSITIONS_PER_MOVE / 2);
            } else {
                message.insert("xact".to_owned(), json!("1"));
            }
        }
        let key = main_row(&rows, kind)?["id"].as_str()?.to_owned();
        Some((key, rows))
    })
}

/// Converts a conversation, post or move from an archive of PostgreSQL for an SQLite store, which fills in the numbers
/// of the world and of a post's feed.
///
/// # Errors
/// Terminal if the item is not as PostgreSQL's archives have it.
pub fn item_for_sqlite(kind: HistoryKind, item: &HistoryItem) -> PortResult<HistoryItem> {
    convert(item, |archived| {
        let mut rows = convert_rows(archived, |(sqlite_name, postgres_name, form), row| {
            let value = row.get(postgres_name).unwrap_or(&Value::Null);
            let value = if value.is_null() {
                Value::Null
            } else {
                form.for_sqlite(value)?
            };
            Some((sqlite_name, value))
        })?;
        let messages = rows.get_mut("messages").into_iter().flatten();
        for (message, original) in messages.zip(archived.get("messages").into_iter().flatten()) {
            // A message without `xact` is not in the log of changes, which SQLite marks by a `seq` from `FIRST_BULK`
            // up.
            if original.get("xact").is_none_or(Value::is_null) {
                message["seq"] = json!(FIRST_BULK.checked_add(message["seq"].as_i64()?)?);
            }
        }

        let seq = match kind {
            HistoryKind::Conversations => main_row(&rows, kind)?["seq"].clone(),
            HistoryKind::Posts => rows.get("messages")?.first()?["seq"].clone(),
            // PostgreSQL orders moves by their time.
            HistoryKind::Moves => json!(item.at.timestamp_micros()),
            HistoryKind::Happenings => return None,
        };
        set_all(&mut rows, kind.as_str(), "seq", &seq);
        set_all(&mut rows, "messages", "conversation", &seq);
        set_all(&mut rows, "conversation_participants", "conversation", &seq);
        set_all(&mut rows, "travellers", "move", &seq);

        // SQLite's archives leave null fields out.
        for row in rows.values_mut().flatten() {
            row.retain(|_, value| !value.is_null());
        }
        Some((seq.to_string(), rows))
    })
}

/// Parses an item's rows and rebuilds the item. `change` returns its new key and rows, or `None` if they are malformed.
fn convert(
    item: &HistoryItem,
    change: impl FnOnce(&ItemRows) -> Option<(String, ItemRows)>,
) -> PortResult<HistoryItem> {
    let (key, rows) = serde_json::from_str(&item.rows)
        .ok()
        .as_ref()
        .and_then(change)
        .ok_or_else(|| {
            PortError::terminal(
                "can't convert an archive",
                "a line is not as Parlor wrote it",
            )
        })?;
    Ok(HistoryItem {
        at: item.at,
        key,
        rows: json!(rows).to_string(),
    })
}

/// Makes new rows of the fields that `field` returns for each pair of columns.
fn convert_rows(
    archived: &ItemRows,
    field: impl Fn(ColumnPair, &ArchivedRow) -> Option<(&'static str, Value)>,
) -> Option<ItemRows> {
    let mut tables = ItemRows::new();
    for (table, rows) in archived {
        let (_, columns) = TABLES.iter().find(|(name, _)| name == table)?;
        for row in rows {
            let row = columns
                .iter()
                .map(|pair| {
                    let (name, value) = field(*pair, row)?;
                    Some((name.to_owned(), value))
                })
                .collect::<Option<_>>()?;
            tables.entry(table.clone()).or_default().push(row);
        }
    }
    Some(tables)
}

/// The item's row in its main table.
fn main_row(rows: &ItemRows, kind: HistoryKind) -> Option<&ArchivedRow> {
    rows.get(kind.as_str())?.first()
}

fn set_all(rows: &mut ItemRows, table: &str, column: &str, value: &Value) {
    for row in rows.get_mut(table).into_iter().flatten() {
        row.insert(column.to_owned(), value.clone());
    }
}

/// Adds the columns of a conversation and its messages that only PostgreSQL has, as `to_postgres.sql` does.
fn link_conversation(rows: &mut ItemRows) -> Option<()> {
    let conversation = main_row(rows, HistoryKind::Conversations)?.clone();
    let messages = rows.entry("messages".to_owned()).or_default();
    messages.sort_by_key(|message| message["seq"].as_i64());

    // An archive of the first form may have taken the earliest messages.
    let lines = (conversation["exchanges"].as_i64()? - conversation["carried"].as_i64()?).max(0);
    let archived_count = i64::try_from(messages.len()).ok()?;
    let total = archived_count.max(lines + conversation["aside_count"].as_i64()?);
    for (position, message) in (total - archived_count + 1..).zip(messages.iter_mut()) {
        message.insert("position".to_owned(), json!(position));
    }

    // All times have the same format, so their texts sort as they do.
    let times: Vec<_> = messages
        .iter()
        .chain([&conversation])
        .filter_map(|row| row["created_at"].as_str())
        .collect();
    let added = [
        ("message_count", json!(total)),
        ("messages_since", json!(times.iter().min())),
        ("messages_until", json!(times.iter().max())),
        ("xact", json!("1")),
    ];
    for (column, value) in added {
        set_all(rows, "conversations", column, &value);
    }

    set_all(rows, "messages", "conversation_id", &conversation["id"]);
    set_all(rows, "messages", "conversation_kind", &conversation["kind"]);
    set_all(rows, "messages", "parent_id", &conversation["parent_id"]);
    set_all(
        rows,
        "conversation_participants",
        "conversation_id",
        &conversation["id"],
    );
    Some(())
}

fn link_post(world: &Slug, rows: &mut ItemRows) -> Option<()> {
    let author = main_row(rows, HistoryKind::Posts)?["author"].as_str()?;
    let feed = json!(feed_id(world, &Slug::new(author).ok()?));
    let message = rows.get("messages")?.first()?.clone();

    set_all(rows, "posts", "feed", &feed);
    set_all(rows, "posts", "position", &message["line_order"]);
    set_all(rows, "posts", "created_at", &message["created_at"]);
    set_all(rows, "messages", "conversation_id", &feed);
    set_all(rows, "messages", "conversation_kind", &json!("feed"));
    set_all(rows, "messages", "position", &message["line_order"]);
    Some(())
}

/// Adds the columns of a move that only PostgreSQL has, from the move's JSON, and links its travellers to it by id.
fn link_move(rows: &mut ItemRows) -> Option<()> {
    let move_row = main_row(rows, HistoryKind::Moves)?.clone();
    let data: Value = serde_json::from_str(move_row["data"].as_str()?).ok()?;
    let travellers = data["characters"].as_array()?.iter();

    let added = [
        ("from_place", data["from"]["slug"].clone()),
        ("to_place", data["to"]["slug"].clone()),
        ("scene", json!(data["scene"].as_str().unwrap_or_default())),
        ("sent_at", data["sentAt"].clone()),
        (
            "who",
            travellers
                .map(|traveller| traveller["slug"].clone())
                .collect(),
        ),
    ];
    for (column, value) in added {
        set_all(rows, "moves", column, &value);
    }
    set_all(rows, "travellers", "move", &move_row["id"]);
    Some(())
}

impl ValueForm {
    fn for_postgres(self, value: &Value) -> Option<Value> {
        Some(match self {
            Same => value.clone(),
            // The number stays text, which PostgreSQL parses without loss.
            Real => value.as_str()?.into(),
            Time => copy_text::rfc3339(value.as_i64()?)?.into(),
            Flag => (value.as_i64()? != 0).into(),
            Names => value.as_str()?.split_terminator('\n').collect(),
            Json => serde_json::from_str(value.as_str()?).ok()?,
            Word(category) => {
                let words = functions::words(category)?;
                let code = usize::try_from(value.as_i64()?).ok()?;
                (*words.get(code)?).into()
            }
        })
    }

    fn for_sqlite(self, value: &Value) -> Option<Value> {
        Some(match self {
            Same => value.clone(),
            Real | Json => value.to_string().into(),
            Time => copy_text::integer(value.as_str()?)?.into(),
            Flag => i64::from(value.as_bool()?).into(),
            Names => value
                .as_array()?
                .iter()
                .map(Value::as_str)
                .collect::<Option<Vec<_>>>()?
                .join("\n")
                .into(),
            Word(category) => functions::words(category)?
                .iter()
                .position(|word| value == word)?
                .into(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::first;
    use crate::migrate::migrate;
    use crate::statements::Statements;
    use rusqlite::Connection;

    #[test]
    fn no_column_of_an_archived_table_is_left_behind() {
        let mut conn = Connection::open_in_memory().unwrap();
        migrate(&mut conn).unwrap();

        for (table, pairs) in TABLES {
            let columns = "SELECT name FROM pragma_table_info(?1)";
            for column in conn.rows(columns, [table], first::<String>).unwrap() {
                let is_link = ["seq", "world", "conversation", "move"].contains(&&*column);
                let is_paired = pairs.iter().any(|(name, ..)| *name == column);
                assert!(is_link || is_paired, "{table}.{column}");
            }
        }
    }
}
