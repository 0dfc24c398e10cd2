//! An item's rows as JSON, and back. All columns are taken, whatever migrations have added.

use super::shape::ItemShape;
use crate::decode::decode;
use crate::fault::{Fault, Result};
use crate::statements::Statements;
use rusqlite::types::{Value as Stored, ValueRef};
use rusqlite::{Connection, Row, params_from_iter};
use serde_json::{Map, Value};
use std::collections::HashMap;
use uuid::Uuid;

type JsonRow = Map<String, Value>;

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
    for (at, name) in row.as_ref().column_names().into_iter().enumerate() {
        let value = match row.get_ref(at)? {
            ValueRef::Null => continue,
            ValueRef::Integer(number) => number.into(),
            // As text it comes back to the last bit.
            ValueRef::Real(number) => number.to_string().into(),
            ValueRef::Text(_) => row.get::<_, String>(at)?.into(),
            ValueRef::Blob(_) => Uuid::from_bytes(row.get(at)?).to_string().into(),
        };
        fields.insert(name.to_owned(), value);
    }
    Ok(fields)
}

/// Returns false, and writes nothing, if the item is there or its owner is not.
pub(super) fn import(
    conn: &Connection,
    shape: &ItemShape,
    world: i64,
    seq: i64,
    json: &str,
) -> Result<bool> {
    let tables: HashMap<String, Vec<JsonRow>> = serde_json::from_str(json).map_err(|_| misfit())?;
    let own = tables
        .get(shape.table())
        .and_then(|rows| rows.first())
        .ok_or_else(misfit)?;
    let find = format!("SELECT * FROM {} WHERE seq = ?1", shape.table());
    let there = conn.row(&find, [seq], json_row)?;
    if own.get("world") != Some(&world.into())
        || there
            .as_ref()
            .is_some_and(|there| there.get("id") != own.get("id"))
    {
        return Err(misfit());
    }
    if there.is_some() || is_of_deleted_account(conn, own)? {
        return Ok(false);
    }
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
    Ok(true)
}

fn is_of_deleted_account(conn: &Connection, row: &JsonRow) -> Result<bool> {
    let Some(account) = row.get("owner").or_else(|| row.get("account")) else {
        return Ok(false);
    };
    Ok(!conn.exists(
        "SELECT 1 FROM accounts WHERE id = ?1",
        [stored(account, "BLOB")],
    )?)
}

/// `columns` are the table's, each with its type.
fn insert(
    conn: &Connection,
    table: &str,
    columns: &[(String, String)],
    row: &JsonRow,
) -> Result<()> {
    let field =
        |(name, kind): &(String, String)| Some((name.clone(), stored(row.get(name)?, kind)?));
    let (names, values): (Vec<_>, Vec<_>) = columns.iter().filter_map(field).unzip();
    if names.len() != row.len() {
        return Err(misfit());
    }
    let marks = vec!["?"; names.len()].join(", ");
    let sql = format!(
        "INSERT INTO {table} ({}) VALUES ({marks})",
        names.join(", ")
    );
    conn.run(&sql, params_from_iter(values)).map(drop)
}

fn stored(value: &Value, kind: &str) -> Option<Stored> {
    Some(match kind {
        "INTEGER" => Stored::Integer(value.as_i64()?),
        "REAL" => Stored::Real(value.as_str()?.parse().ok()?),
        "BLOB" => Stored::Blob(value.as_str()?.parse::<Uuid>().ok()?.as_bytes().to_vec()),
        _ => Stored::Text(value.as_str()?.to_owned()),
    })
}

pub(super) fn misfit() -> Fault {
    Fault::Refused(
        "a line does not fit this store: restore it into the one that it was taken from".to_owned(),
    )
}
