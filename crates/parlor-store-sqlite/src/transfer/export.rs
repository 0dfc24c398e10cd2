//! Exports a database's rows in the shape of PostgreSQL's tables.

use crate::fault::{Fault, Result};
use crate::migrate;
use crate::statements::Statements;
use crate::transfer::{copy_text, functions};
use parking_lot::Mutex;
use parlor_ports::PortResult;
use parlor_ports::transfer::{TableShape, TableSource};
use rusqlite::Connection;
use std::path::Path;
use std::sync::Arc;
use tokio::sync::mpsc::{Receiver, Sender, channel};

/// PostgreSQL's tables for which nothing is exported. The first three are the word index, which servers rebuild.
/// `outbox_bundles` has no counterpart in SQLite, where all unsent envelopes are rows of `outbox`.
const LEFT_EMPTY: [&str; 4] = [
    "line_words",
    "word_counts",
    "word_volumes",
    "outbox_bundles",
];
/// A row's world by name, whether its table has the name or the number.
const WORLD_NAME: &str =
    "iif(typeof(t.world) = 'integer', (SELECT name FROM worlds WHERE id = t.world), t.world)";
/// Rows are sent in pieces of about this size.
const PIECE_BYTES: usize = 256 << 10;
/// How many pieces may wait for the receiver.
const PIECES_AHEAD: usize = 4;

/// A database that is not otherwise in use, opened for export to PostgreSQL.
pub struct PostgresRows(Arc<Mutex<Connection>>);

impl PostgresRows {
    /// Opens the database and migrates it. Blocks.
    ///
    /// # Errors
    /// Fails if the file can't be read, or comes from a newer version of the program.
    pub fn open(file: &Path) -> PortResult<Self> {
        let conn = open_for_export(file).map_err(|fault| fault.to_port_error("read the backup"))?;
        Ok(Self(Arc::new(Mutex::new(conn))))
    }
}

fn open_for_export(file: &Path) -> Result<Connection> {
    let mut conn = Connection::open(file)?;
    migrate::migrate(&mut conn)?;
    functions::add_to(&conn)?;
    conn.execute_batch(include_str!("to_postgres.sql"))?;
    Ok(conn)
}

impl TableSource for PostgresRows {
    fn rows(&self, table: &TableShape) -> Receiver<PortResult<Vec<u8>>> {
        let (pieces, receiver) = channel(PIECES_AHEAD);
        let conn = self.0.clone();
        let table = table.clone();
        if !LEFT_EMPTY.contains(&table.name.as_str()) {
            tokio::task::spawn_blocking(move || {
                if let Err(fault) = send_rows(&conn.lock(), &table, &pieces) {
                    // If the receiver is gone, it has its own error to report.
                    let _ = pieces.blocking_send(Err(
                        fault.to_port_error(&format!("read the backup's {}", table.name))
                    ));
                }
            });
        }
        receiver
    }
}

/// Sends a table's rows in the text format of PostgreSQL's `COPY`, in pieces of whole rows.
fn send_rows(
    conn: &Connection,
    table: &TableShape,
    pieces: &Sender<PortResult<Vec<u8>>>,
) -> Result<()> {
    let mut statement = conn.prepare(&query(conn, table)?)?;
    let mut rows = statement.query([])?;
    let mut piece = String::new();
    while let Some(row) = rows.next()? {
        for (index, (name, kind)) in table.columns.iter().enumerate() {
            copy_text::write_field(&mut piece, row.get_ref(index)?, kind).ok_or_else(|| {
                Fault::Refused(format!("a value of '{name}' is not a valid {kind}"))
            })?;
            let is_last = index + 1 == table.columns.len();
            piece.push(if is_last { '\n' } else { '\t' });
        }
        if piece.len() >= PIECE_BYTES {
            send_piece(pieces, std::mem::take(&mut piece))?;
        }
    }
    send_piece(pieces, piece)
}

fn send_piece(pieces: &Sender<PortResult<Vec<u8>>>, piece: String) -> Result<()> {
    pieces
        .blocking_send(Ok(piece.into_bytes()))
        .map_err(|_| Fault::Closed)
}

/// The query that gives a table's rows with PostgreSQL's columns, from its view if it has one.
fn query(conn: &Connection, table: &TableShape) -> Result<String> {
    let view = format!("postgres_{}", table.name);
    let has_view = conn.exists("SELECT 1 FROM sqlite_temp_schema WHERE name = ?1", [&view])?;
    let columns: Vec<_> = table
        .columns
        .iter()
        .map(|(name, _)| match name.as_str() {
            "world" => WORLD_NAME.to_owned(),
            name => format!("t.\"{name}\""),
        })
        .collect();
    let columns = columns.join(", ");
    let source = if has_view { &view } else { &table.name };
    Ok(format!("SELECT {columns} FROM \"{source}\" AS t"))
}
