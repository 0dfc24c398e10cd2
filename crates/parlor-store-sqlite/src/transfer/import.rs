//! Builds a new database from a PostgreSQL dump.

use crate::codec::first;
use crate::decode::decode;
use crate::fault::{Fault, Result};
use crate::migrate;
use crate::statements::Statements;
use crate::transfer::{copy_text, functions};
use parlor_ports::PortResult;
use parlor_ports::data_format;
use rusqlite::{Connection, params_from_iter};
use std::io::BufRead;
use std::path::Path;

/// The tables to fill, in order of creation.
const TABLES: &str = "SELECT name FROM main.sqlite_schema WHERE type = 'table' AND name NOT GLOB 'sqlite_*'
    AND name NOT GLOB 'line_words*' AND name NOT IN ('word_counts', 'word_volumes', 'words_done', 'erasures') ORDER BY rowid";
/// The latest PostgreSQL migration applied to a dump.
const VERSION: &str = "SELECT max(as_integer(version)) FROM dump._sqlx_migrations";

/// Imports `script` into the empty file `to`. The script is a dump's data as `pg_restore` prints it, from a schema
/// whose latest migration is `version`. `scratch` is another empty file, which holds a copy of all the data
/// afterwards. Blocks.
///
/// # Errors
/// Fails if the dump is not Parlor's or is from another release, or if the files can't be written.
pub fn import_dump(
    script: impl BufRead,
    version: i64,
    to: &Path,
    scratch: &Path,
) -> PortResult<()> {
    import(script, version, to, scratch)
        .map_err(|fault| fault.to_port_error("import a PostgreSQL dump"))
}

fn import(script: impl BufRead, version: i64, to: &Path, scratch: &Path) -> Result<()> {
    let mut conn = Connection::open(to)?;
    migrate::migrate(&mut conn)?;
    functions::add_to(&conn)?;
    conn.execute("ATTACH ?1 AS dump", [scratch.to_string_lossy()])?;
    // No journal is needed: an interrupted import is thrown away.
    conn.execute_batch("PRAGMA main.journal_mode = OFF; PRAGMA dump.journal_mode = OFF; PRAGMA dump.synchronous = OFF")?;
    let tx = conn.transaction()?;
    read_script(&tx, script)?;
    check_version(&tx, version)?;
    tx.execute_batch(include_str!("from_postgres.sql"))?;
    for table in tx.rows(TABLES, [], first::<String>)? {
        fill_table(&tx, &table).map_err(|fault| Fault::Refused(format!("{table}: {fault}")))?;
    }
    Ok(tx.commit()?)
}

/// Puts the rows of each `COPY` into a table of that name in `dump`.
fn read_script(conn: &Connection, script: impl BufRead) -> Result<()> {
    // The statement for the table whose rows are being read, or `None` between two `COPY` blocks.
    let mut insert = None;
    for line in script.lines() {
        let line = line.map_err(|error| Fault::Refused(format!("it can't be read: {error}")))?;
        match &mut insert {
            Some(_) if line == copy_text::END => insert = None,
            Some(statement) => {
                let fields = copy_text::read_row(&line);
                rusqlite::Statement::execute(statement, params_from_iter(fields))?;
            }
            None => {
                let Some((table, columns)) = copy_head(&line) else {
                    continue;
                };
                let names = columns.join(", ");
                let values = vec!["?"; columns.len()].join(", ");
                let create = format!("CREATE TABLE IF NOT EXISTS dump.{table} ({names})");
                conn.execute(&create, [])?;
                let sql = format!("INSERT INTO dump.{table} ({names}) VALUES ({values})");
                insert = Some(conn.prepare(&sql)?);
            }
        }
    }
    if insert.is_some() {
        return Err(Fault::Refused("it ends in the middle of a table".into()));
    }
    Ok(())
}

/// The quoted table and column names in `COPY public.worlds (slug, paused) FROM stdin;`. The monthly partitions of
/// `messages` map to one table.
fn copy_head(line: &str) -> Option<(String, Vec<String>)> {
    let (table, columns) = line
        .strip_prefix("COPY ")?
        .strip_suffix(") FROM stdin;")?
        .split_once(" (")?;
    let table = table.rsplit('.').next()?;
    let table = if table.starts_with("messages_") {
        "messages"
    } else {
        table
    };
    Some((
        quoted_name(table),
        columns.split(", ").map(quoted_name).collect(),
    ))
}

fn quoted_name(name: &str) -> String {
    format!("\"{}\"", name.replace('"', ""))
}

fn check_version(conn: &Connection, expected_version: i64) -> Result<()> {
    let reason = match conn.query_row(VERSION, [], |row| row.get::<_, i64>(0)) {
        Ok(version) if version == expected_version => return Ok(()),
        Ok(version) if version > expected_version => format!(
            "it was made by a newer parlor ({}): use that one",
            data_format::too_new_message()
        ),
        Ok(_) => format!(
            "it was made by an older parlor ({}): restore it into PostgreSQL, which brings it up to date, and back up again",
            data_format::too_old_message()
        ),
        Err(_) => "it holds no tables of Parlor's".to_owned(),
    };
    Err(Fault::Refused(reason))
}

/// Replaces a table's rows with those of the dump, read through the table's view if it has one.
fn fill_table(conn: &Connection, table: &str) -> Result<()> {
    let view = format!("from_{table}");
    let has_view = conn.exists("SELECT 1 FROM sqlite_temp_schema WHERE name = ?1", [&view])?;
    let source = if has_view {
        view
    } else {
        format!("dump.{table}")
    };
    let list = "SELECT name, type FROM pragma_table_info(?1, 'main')";
    let mut names = Vec::new();
    let mut values = Vec::new();
    for (name, kind) in conn.rows(list, [table], decode::<(String, String)>)? {
        values.push(match (name.as_str(), kind.as_str()) {
            ("world", "INTEGER") => {
                // The dump names worlds, while this table has their numbers, so each world needs one first.
                conn.execute(&format!("INSERT OR IGNORE INTO main.worlds (name) SELECT DISTINCT world FROM {source}"), [])?;
                "(SELECT id FROM main.worlds WHERE name = t.world)".to_owned()
            }
            (_, "TEXT") => format!("t.\"{name}\""),
            // This calls `as_integer`, `as_real` or `as_blob`.
            _ => format!("as_{kind}(t.\"{name}\")"),
        });
        names.push(format!("\"{name}\""));
    }
    let names = names.join(", ");
    let values = values.join(", ");
    // A migration may have put a row there.
    conn.execute(&format!("DELETE FROM main.{table}"), [])?;
    let insert = format!("INSERT INTO main.{table} ({names}) SELECT {values} FROM {source} AS t");
    conn.execute(&insert, [])?;
    Ok(())
}
