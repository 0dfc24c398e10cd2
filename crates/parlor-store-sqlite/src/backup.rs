//! Works on whole database files: copies them while they are in use, checks them, and prepares them for a restore.

use crate::migrate;
use parlor_os::private;
use parlor_ports::{PortError, PortResult};
use rusqlite::{Connection, ErrorCode, OpenFlags};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// How long to wait for a briefly held lock.
const BUSY_TIMEOUT: Duration = Duration::from_secs(10);

/// Writes a consistent snapshot of the database `from` to a new file. Writers can continue meanwhile, including
/// those in other processes.
///
/// # Errors
/// Fails if the database doesn't exist, or the new file already exists or can't be written.
pub async fn backup(from: PathBuf, to: PathBuf) -> PortResult<()> {
    tokio::task::spawn_blocking(move || copy(&from, &to))
        .await
        .map_err(|error| PortError::terminal("backup", error))?
        .map_err(|error| PortError::terminal("backup", error))
}

fn copy(from: &Path, to: &Path) -> rusqlite::Result<()> {
    open_existing(from)?.execute("VACUUM INTO ?1", [to.to_string_lossy()])?;
    Ok(())
}

fn open_existing(file: &Path) -> rusqlite::Result<Connection> {
    // Not read-only: if the last writer died, its log must be recovered first.
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let connection = Connection::open_with_flags(file, flags)?;
    connection.busy_timeout(BUSY_TIMEOUT)?;
    Ok(connection)
}

/// Moves everything from a database's write-ahead log into its main file.
///
/// # Errors
/// Fails if the database is damaged or can't be written.
pub fn checkpoint(file: &Path) -> PortResult<()> {
    open_existing(file)
        .and_then(|connection| connection.execute_batch("PRAGMA wal_checkpoint(TRUNCATE)"))
        .map_err(|error| PortError::terminal("checkpoint", error))
}

/// Brings the schema of a database that no store has open up to date, without saving a copy of it.
///
/// # Errors
/// Fails if a newer version of the program wrote the database, or it can't be written.
pub fn migrate_file(file: &Path) -> PortResult<()> {
    open_existing(file)
        .map_err(Into::into)
        .and_then(|mut conn| migrate::migrate(&mut conn))
        .map_err(|fault| fault.to_port_error("migrate"))
}

/// Applies the pending migrations, after saving a copy of the database if an earlier version has used it.
pub(crate) fn save_and_migrate(connection: &mut Connection) -> crate::fault::Result<()> {
    if let Some(version) = migrate::outdated_version(connection)? {
        save_before_upgrade(connection, version);
    }
    migrate::migrate(connection)
}

/// Saves a copy of the database beside it, and logs where. If there is no space for one, the upgrade goes ahead
/// without it, and the log says so. `version` is the number of migrations that the database has.
fn save_before_upgrade(connection: &Connection, version: usize) {
    // An in-memory database has an empty path, and needs no copy.
    let Some(file) = connection.path().filter(|path| !path.is_empty()) else {
        return;
    };
    let copy = format!("{file}.schema-{version}.backup");
    let partial_copy = PathBuf::from(format!("{copy}.{}.part", std::process::id()));

    // The copy gets its final name only when it is complete.
    let saved = write_copy(connection, Path::new(file), &partial_copy)
        .and_then(|()| Ok(parlor_os::files::rename(&partial_copy, Path::new(&copy))?));
    match saved {
        Ok(()) => {
            remove_unfinished(Path::new(&copy));
            tracing::warn!(
                "upgrading the store. A copy that the earlier version can open is at '{copy}': delete it when you no \
                 longer need a way back"
            );
        }
        Err(error) => {
            // The file may never have been created.
            let _ = std::fs::remove_file(&partial_copy);
            tracing::warn!(%error, "upgrading the store without a copy, because none can be saved");
        }
    }
}

/// Removes what killed upgrades have left of this copy: `COPY.PID.part`, and SQLite's journal for it.
fn remove_unfinished(copy: &Path) {
    let Some(Ok(entries)) = copy.parent().map(std::fs::read_dir) else {
        return;
    };
    for file in entries.flatten().map(|entry| entry.path()) {
        if is_unfinished_part(&file, copy) {
            // A file that stays only takes up space.
            let _ = std::fs::remove_file(file);
        }
    }
}

/// Whether `file` is named `COPY.PID.part` or `COPY.PID.part-journal`.
fn is_unfinished_part(file: &Path, copy: &Path) -> bool {
    let copy_with_pid = file.with_extension("");
    let process_id = copy_with_pid
        .extension()
        .unwrap_or_default()
        .to_string_lossy();
    file.extension()
        .is_some_and(|ending| ending == "part" || ending == "part-journal")
        && process_id.parse::<u32>().is_ok()
        && copy_with_pid.with_extension("") == copy
}

fn write_copy(
    connection: &Connection,
    file: &Path,
    to: &Path,
) -> Result<(), Box<dyn std::error::Error>> {
    // The copy takes up to the file's size, and the upgrade itself may need as much again.
    if parlor_os::files::free_bytes(file)? / 2 < file.metadata()?.len() {
        return Err("less than twice the store's size is free on its disk".into());
    }

    let copy = private::create(to)?;
    connection.execute("VACUUM INTO ?1", [to.to_string_lossy()])?;
    Ok(copy.sync_all()?)
}

/// Describes the first damage that is found in a database, which may be in use. Returns `None` if there is none, or
/// if the file can't be read for another reason.
pub fn damage_in(file: &Path) -> Option<String> {
    let verdict = open_existing(file).and_then(|connection| {
        connection.query_row("PRAGMA quick_check(1)", [], |row| row.get::<_, String>(0))
    });
    match verdict {
        Ok(verdict) => (verdict != "ok").then(|| verdict.replace('\n', " ")),
        Err(error) => {
            let code = error.sqlite_error_code()?;
            matches!(code, ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase)
                .then(|| error.to_string())
        }
    }
}

/// Whether another connection has a Parlor database open. Returns `None` if the file can't be read.
pub fn is_in_use(file: &Path) -> Option<bool> {
    // In WAL mode, every connection holds a shared lock for as long as it is open.
    let lock_attempt = open_existing(file).and_then(|connection| {
        connection.busy_timeout(Duration::ZERO)?;
        connection.execute_batch("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE; ROLLBACK")
    });
    match lock_attempt {
        Ok(()) => Some(false),
        Err(error) if error.sqlite_error_code() == Some(ErrorCode::DatabaseBusy) => Some(true),
        Err(_) => None,
    }
}

/// Checks that a file is an intact Parlor database.
///
/// # Errors
/// Returns a description of the problem.
pub fn check_file(file: &Path) -> Result<(), String> {
    verdict_on(file).map_err(|error| error.to_string())?
}

/// The outer error means that the file can't be read, and the inner one describes what is wrong with its content.
fn verdict_on(file: &Path) -> rusqlite::Result<Result<(), String>> {
    let connection = Connection::open_with_flags(file, OpenFlags::SQLITE_OPEN_READ_ONLY)?;
    let verdict: String =
        connection.query_row("PRAGMA integrity_check(1)", [], |row| row.get(0))?;
    let known_table_count: i64 = connection.query_row(
        "SELECT count(*) FROM sqlite_schema WHERE name IN ('conversations', 'messages', 'outbox')",
        [],
        |row| row.get(0),
    )?;
    Ok(match (verdict.as_str(), known_table_count) {
        // All three tables of the query are there.
        ("ok", 3) => Ok(()),
        ("ok", _) => Err("it doesn't contain Parlor's tables".to_owned()),
        (verdict, _) => Err(verdict.to_owned()),
    })
}
