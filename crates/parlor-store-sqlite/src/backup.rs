//! Copies the whole database while it is in use.

use parlor_ports::{PortError, PortResult};
use rusqlite::{Connection, OpenFlags};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// How long to wait for a briefly held lock.
const BUSY: Duration = Duration::from_secs(10);

/// Writes a consistent snapshot of the database `from` to a new file. Writers can continue meanwhile, including
/// those in other processes.
///
/// # Errors
/// Fails if the database doesn't exist, or the new file already exists or can't be written.
pub async fn backup(from: PathBuf, to: PathBuf) -> PortResult<()> {
    let copied = tokio::task::spawn_blocking(move || copy(&from, &to)).await;
    copied
        .map_err(|error| PortError::terminal("backup", error))?
        .map_err(|error| PortError::terminal("backup", error))
}

fn copy(from: &Path, to: &Path) -> rusqlite::Result<()> {
    // Not read-only: if the last writer died, its log must be recovered first.
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let connection = Connection::open_with_flags(from, flags)?;
    connection.busy_timeout(BUSY)?;
    connection.execute("VACUUM INTO ?1", [to.to_string_lossy()])?;
    Ok(())
}

/// Checks that a file is an intact Parlor database.
///
/// # Errors
/// Returns a description of the problem.
pub fn check_file(file: &Path) -> Result<(), String> {
    verdict_on(file).map_err(|error| error.to_string())?
}

fn verdict_on(file: &Path) -> rusqlite::Result<Result<(), String>> {
    let connection = Connection::open_with_flags(file, OpenFlags::SQLITE_OPEN_READ_ONLY)?;
    let verdict: String =
        connection.query_row("PRAGMA integrity_check(1)", [], |row| row.get(0))?;
    let tables: i64 = connection.query_row(
        "SELECT count(*) FROM sqlite_schema WHERE name IN ('conversations', 'messages', 'outbox')",
        [],
        |row| row.get(0),
    )?;
    Ok(match (verdict.as_str(), tables) {
        ("ok", 3) => Ok(()),
        ("ok", _) => Err("it holds no conversations of Parlor's".to_owned()),
        (verdict, _) => Err(verdict.to_owned()),
    })
}
