//! SQL functions for the views, which convert values between the two stores. Each returns null for null.

use crate::transfer::copy_text;
use parlor_model::Slug;
use parlor_model::steps::envelope;
use parlor_model::talks::session::character_id;
use rusqlite::functions::FunctionFlags;
use rusqlite::types::{Value, ValueRef};
use rusqlite::{Connection, Error};
use uuid::Uuid;

/// The words that numeric codes stand for ([`crate::codec`]), by category.
const WORDS: [(&str, &[&str]); 10] = [
    (
        "conversation",
        &["duet", "side", "group", "scene", "feed", "session"],
    ),
    ("status", &["ACTIVE", "CLOSED"]),
    ("message", &["line", "aside", "scene"]),
    ("role", &["ai", "user"]),
    ("quarrel", &["neutral", "insult", "accusation", "apology"]),
    (
        "happening",
        &["opened", "closed", "resumed", "paused", "paced", "moved"],
    ),
    ("state", &["sent", "arrived"]),
    ("mover", &["start", "script", "model", "hand"]),
    ("post", &["post", "reply", "repost"]),
    (
        "event",
        &[
            envelope::TYPE_OPENING,
            envelope::TYPE_SAID,
            envelope::TYPE_OVERHEARD,
            envelope::TYPE_AGAIN,
            envelope::TYPE_WROTE,
            envelope::TYPE_ANSWERED,
            envelope::TYPE_ARRIVAL,
        ],
    ),
];

/// Takes a non-null value and a text argument, which may be empty. Returns `None` if the value is invalid.
type Conversion = fn(ValueRef<'_>, &str) -> Option<Value>;

const FUNCTIONS: [(&str, Conversion); 10] = [
    ("word", |number, category| {
        let word = words(category)?.get(usize::try_from(number.as_i64().ok()?).ok()?)?;
        Some((*word).to_owned().into())
    }),
    ("code", |word, category| {
        let word = word.as_str().ok()?;
        let code = words(category)?.iter().position(|known| *known == word)?;
        i64::try_from(code).ok().map(Value::from)
    }),
    ("uuid_text", |id, _| {
        let id = Uuid::from_slice(id.as_blob().ok()?).ok()?;
        Some(id.to_string().into())
    }),
    ("rfc3339", |micros, _| {
        copy_text::rfc3339(micros.as_i64().ok()?).map(Value::from)
    }),
    ("json_names", |lines, _| {
        let names = lines.as_str().ok()?.split_terminator('\n');
        Some(serde_json::Value::from_iter(names).to_string().into())
    }),
    ("character_id", |world, character| {
        let world = Slug::new(world.as_str().ok()?).ok()?;
        let id = character_id(&world, &Slug::new(character).ok()?);
        Some(id.to_string().into())
    }),
    ("names", |array, _| {
        copy_text::lines_of(array.as_str().ok()?).map(Value::from)
    }),
    // These three are named after the column types.
    ("as_integer", |field, _| match field {
        ValueRef::Integer(number) => Some(number.into()),
        _ => copy_text::integer(field.as_str().ok()?).map(Value::from),
    }),
    ("as_real", |field, _| {
        field.as_str().ok()?.parse::<f64>().ok().map(Value::from)
    }),
    ("as_blob", |field, _| {
        copy_text::bytes(field.as_str().ok()?).map(Value::from)
    }),
];

/// The words of a category. A word's index is its code in SQLite.
pub(super) fn words(category: &str) -> Option<&'static [&'static str]> {
    let (_, words) = WORDS.iter().find(|(name, _)| *name == category)?;
    Some(words)
}

/// Registers the functions on a connection.
pub(super) fn add_to(conn: &Connection) -> rusqlite::Result<()> {
    let flags = FunctionFlags::SQLITE_UTF8
        | FunctionFlags::SQLITE_DETERMINISTIC
        | FunctionFlags::SQLITE_INNOCUOUS;
    for (name, convert) in FUNCTIONS {
        // -1 allows any number of arguments.
        conn.create_scalar_function(name, -1, flags, move |call| {
            let second = if call.len() > 1 {
                call.get_raw(1).as_str().unwrap_or_default()
            } else {
                ""
            };
            match call.get_raw(0) {
                ValueRef::Null => Ok(Value::Null),
                first => convert(first, second).ok_or_else(|| {
                    let why = format!("a value is not what {name}({second}) takes");
                    Error::UserFunctionError(why.into())
                }),
            }
        })?;
    }
    Ok(())
}
