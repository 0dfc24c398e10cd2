//! An item's rows as JSON, and back. All columns are taken, whatever migrations have added.

use super::shape::ItemShape;
use crate::codec::first;
use crate::decode::decode;
use crate::fault::{Fault, Result};
use crate::parameter::params;
use crate::statements::Statements;
use parlor_model::Slug;
use parlor_model::steps::feed::feed_id;
use rusqlite::types::{Value as Stored, ValueRef};
use rusqlite::{Connection, Row, params_from_iter};
use serde_json::{Map, Value};
use std::collections::HashMap;
use uuid::Uuid;

type JsonRow = Map<String, Value>;
type RowsByTable = HashMap<String, Vec<JsonRow>>;

/// An item as a JSON object, which has the item's rows for each of its tables.
pub(super) fn export(conn: &Connection, shape: &ItemShape, seq: i64) -> Result<String> {
    let mut tables = Map::new();
    for (table, rows) in shape.parts {
        let rows = conn.rows(
            &format!("SELECT * FROM {table} WHERE {rows}"),
            [seq],
            json_row,
        )?;
        tables.insert((*table).to_owned(), rows.into());
    }
    Ok(Value::from(tables).to_string())
}

fn json_row(row: &Row<'_>) -> rusqlite::Result<JsonRow> {
    let mut fields = Map::new();
    for (index, name) in row.as_ref().column_names().enumerate() {
        let value = match row.get_ref(index)? {
            ValueRef::Null => continue,
            ValueRef::Integer(number) => number.into(),
            // A real number is written as text, so that it is restored exactly.
            ValueRef::Real(number) => number.to_string().into(),
            ValueRef::Text(_) => row.get::<_, String>(index)?.into(),
            ValueRef::Blob(_) => Uuid::from_bytes(row.get(index)?).to_string().into(),
        };
        fields.insert(name.to_owned(), value);
    }
    Ok(fields)
}

/// Inserts an item of the world with this name and number, and returns its `seq`. Returns `None`, and writes nothing, if
/// the item is there or its owner is not.
pub(super) fn import(
    conn: &Connection,
    shape: &ItemShape,
    world: (&Slug, i64),
    json: &str,
) -> Result<Option<i64>> {
    let mut tables: RowsByTable = serde_json::from_str(json).map_err(|_| misfit())?;
    let main_row = tables
        .get(shape.table())
        .and_then(|rows| rows.first())
        .cloned()
        .ok_or_else(misfit)?;
    if is_in_store(conn, shape.table(), &main_row)? || is_of_deleted_account(conn, &main_row)? {
        return Ok(None);
    }

    let seq = relink(conn, shape.table(), &main_row, world, &mut tables)?;
    for (table, _) in shape.parts {
        let columns = conn.rows(
            "SELECT name, type FROM pragma_table_info(?1)",
            [table],
            decode,
        )?;
        for row in tables.get(*table).into_iter().flatten() {
            if !is_of_deleted_account(conn, row)? {
                insert(conn, table, &columns, row)?;
            }
        }
    }
    Ok(Some(seq))
}

fn is_in_store(conn: &Connection, table: &str, main_row: &JsonRow) -> Result<bool> {
    // Only happenings have no id.
    let (column, value) = match main_row.get("id") {
        Some(id) => ("id", to_column_value(id, "BLOB")),
        None => (
            "seq",
            main_row
                .get("seq")
                .and_then(|seq| to_column_value(seq, "INTEGER")),
        ),
    };
    let find = format!("SELECT 1 FROM {table} WHERE {column} = ?1");
    conn.exists(&find, [value])
}

/// Sets the numbers by which an item refers to what has stayed in the store, because a move between stores changes
/// them. Returns the item's `seq`.
fn relink(
    conn: &Connection,
    table: &str,
    main_row: &JsonRow,
    (world, world_number): (&Slug, i64),
    tables: &mut RowsByTable,
) -> Result<i64> {
    let mut set_column = |table: &str, column: &str, number: i64| {
        for row in tables.get_mut(table).into_iter().flatten() {
            row.insert(column.to_owned(), number.into());
        }
    };
    set_column(table, "world", world_number);
    set_column("messages", "world", world_number);

    if table == "posts" {
        let author = main_row
            .get("author")
            .and_then(Value::as_str)
            .and_then(|name| Slug::new(name).ok());
        let feed = feed_id(world, &author.ok_or_else(misfit)?);
        let find = "SELECT seq FROM conversations WHERE id = ?1";
        let feed = conn.row(find, params![feed], first)?.ok_or_else(misfit)?;
        set_column("messages", "conversation", feed);
    }

    let mut seq = main_row
        .get("seq")
        .and_then(Value::as_i64)
        .ok_or_else(misfit)?;
    while conn.exists(&format!("SELECT 1 FROM {table} WHERE seq = ?1"), [seq])? {
        // Moves from PostgreSQL are numbered by their time, which several can share.
        if table != "moves" {
            return Err(misfit());
        }
        seq += 1;
    }
    set_column("moves", "seq", seq);
    set_column("travellers", "move", seq);
    Ok(seq)
}

fn is_of_deleted_account(conn: &Connection, row: &JsonRow) -> Result<bool> {
    let Some(account) = row.get("owner").or_else(|| row.get("account")) else {
        return Ok(false);
    };
    Ok(!conn.exists(
        "SELECT 1 FROM accounts WHERE id = ?1",
        [to_column_value(account, "BLOB")],
    )?)
}

/// `columns` are the table's, each with its type.
fn insert(
    conn: &Connection,
    table: &str,
    columns: &[(String, String)],
    row: &JsonRow,
) -> Result<()> {
    let (names, values): (Vec<_>, Vec<_>) = columns
        .iter()
        .filter_map(|(name, kind)| Some((name.clone(), to_column_value(row.get(name)?, kind)?)))
        .unzip();
    if names.len() != row.len() {
        // The row has a field that the table lacks, or a value that doesn't fit its column.
        return Err(misfit());
    }
    let placeholders = vec!["?"; names.len()].join(", ");
    let sql = format!(
        "INSERT INTO {table} ({}) VALUES ({placeholders})",
        names.join(", ")
    );
    conn.run(&sql, params_from_iter(values)).map(drop)
}

/// Converts a JSON value for a column of the SQL type `kind`, or returns `None` if it doesn't fit.
fn to_column_value(value: &Value, kind: &str) -> Option<Stored> {
    Some(match kind {
        "INTEGER" => Stored::Integer(value.as_i64()?),
        "REAL" => Stored::Real(value.as_str()?.parse().ok()?),
        "BLOB" => Stored::Blob(value.as_str()?.parse::<Uuid>().ok()?.as_bytes().to_vec()),
        _ => Stored::Text(value.as_str()?.to_owned()),
    })
}

/// The error for an archived item that can't be restored into this store.
pub(super) fn misfit() -> Fault {
    Fault::Refused(
        "a line does not fit this store: restore it into the one that it was taken from".to_owned(),
    )
}
