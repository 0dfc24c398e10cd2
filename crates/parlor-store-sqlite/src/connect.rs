//! Opening connections.

use crate::fault::{Fault, Result};
use crate::options::{Location, SqliteOptions};
use parking_lot::Mutex;
use parlor_os::private;
use rusqlite::config::DbConfig;
use rusqlite::{Connection, ErrorCode, OpenFlags};
use std::ffi::OsString;
use std::fs::OpenOptions;
use std::io;
use std::path::Path;
use std::time::Duration;

/// How long a writer waits for another process's transaction before failing with a retryable error.
pub(crate) const BUSY_TIMEOUT: Duration = Duration::from_secs(5);
/// Larger than the number of distinct statements, so that none is prepared twice.
const STATEMENTS_MAX: usize = 512;
/// Maximum size of the log in pages (4 KiB): 256 MiB. Beyond it, a commit waits until the rest of the log is
/// checkpointed; usually [`crate::checkpoints`] gets there first.
pub(crate) const LOG_PAGES_MAX: u32 = 65_536;
/// The size in bytes that the log file is truncated to after growing larger. The space kept need not be allocated
/// again.
const LOG_BYTES_KEPT: u32 = 300 << 20;
/// Page cache of the writer and of each reader, in KiB. The writer's must hold everything that a crowd of 100,000
/// writes in one transaction, or pages are written to the log twice. A reader's is invalidated by every commit.
const WRITER_CACHE_KIB: u32 = 64 << 10;
const READER_CACHE_KIB: u32 = 2 << 10;
/// How often to try switching to WAL mode.
/// Two processes creating the same new file can collide; that clears within milliseconds.
const WAL_TRIES_MAX: u32 = 100;

/// The connection that writes.
pub(crate) fn writer(options: &SqliteOptions) -> Result<Connection> {
    let conn = match &options.location {
        Location::Memory => Connection::open_in_memory()?,
        Location::File(path) => {
            make_directory(path)?;
            make_private(path)?;
            let flags = OpenFlags::SQLITE_OPEN_READ_WRITE
                | OpenFlags::SQLITE_OPEN_CREATE
                | OpenFlags::SQLITE_OPEN_NO_MUTEX;
            let conn = Connection::open_with_flags(path, flags)?;
            conn.busy_timeout(BUSY_TIMEOUT)?;
            enter_wal(&conn)?;
            conn
        }
    };

    let synchronous = if options.synchronous_full {
        "FULL"
    } else {
        "NORMAL"
    };
    conn.execute_batch(&format!(
        "PRAGMA synchronous = {synchronous};
         PRAGMA cache_size = -{WRITER_CACHE_KIB};
         PRAGMA temp_store = MEMORY;
         PRAGMA foreign_keys = ON;"
    ))?;

    // Overwrite deleted content immediately; `erase` handles what this misses.
    pragma(&conn, "secure_delete", 1)?;
    pragma(&conn, "wal_autocheckpoint", LOG_PAGES_MAX)?;
    pragma(&conn, "journal_size_limit", LOG_BYTES_KEPT)?;
    cache_statements(&conn)?;
    Ok(conn)
}

/// A connection that reads the file at `path`.
pub(crate) fn reader(path: &Path) -> Result<Connection> {
    let conn = open_another(path)?;
    conn.execute_batch(&format!(
        "PRAGMA query_only = ON;
         PRAGMA cache_size = -{READER_CACHE_KIB};
         PRAGMA temp_store = MEMORY;
         PRAGMA foreign_keys = ON;"
    ))?;
    cache_statements(&conn)?;
    Ok(conn)
}

/// Makes a connection parse and plan each statement only once. By default, SQLite does so again whenever a value is
/// bound that might change the plan, such as that of `LIMIT`.
fn cache_statements(conn: &Connection) -> Result<()> {
    conn.set_prepared_statement_cache_capacity(STATEMENTS_MAX);
    conn.set_db_config(DbConfig::SQLITE_DBCONFIG_ENABLE_QPSG, true)?;
    Ok(())
}

/// The connection that erases deleted data. Its temporary tables are files, since they can be as large as the database.
pub(crate) fn eraser(path: &Path) -> Result<Connection> {
    let conn = open_another(path)?;
    conn.execute_batch("PRAGMA synchronous = NORMAL")?;
    Ok(conn)
}

/// Opens another connection to an existing file.
pub(crate) fn open_another(path: &Path) -> Result<Connection> {
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let conn = Connection::open_with_flags(path, flags)?;
    conn.busy_timeout(BUSY_TIMEOUT)?;
    Ok(conn)
}

/// The free space on the database's disk; `None` if it is in memory.
pub(crate) fn free_bytes(conn: &Connection) -> Option<u64> {
    let path = conn.path().filter(|path| !path.is_empty())?;
    parlor_os::files::free_bytes(path.as_ref()).ok()
}

fn make_directory(path: &Path) -> Result<()> {
    let Some(parent) = path.parent().filter(|dir| !dir.as_os_str().is_empty()) else {
        return Ok(());
    };
    private::create_dir(parent).map_err(|error| {
        let parent = parent.display();
        Fault::Refused(format!("can't make the directory '{parent}': {error}"))
    })
}

/// Makes the database accessible only to its owner, before anything is written to it. SQLite gives the log the
/// database's permissions, unless the log was left by an earlier version.
fn make_private(path: &Path) -> Result<()> {
    // Closing a file releases all of the process's locks on it, so no other thread may open it meanwhile.
    static MAKING: Mutex<()> = Mutex::new(());
    let _making = MAKING.lock();
    let created = private::open(path, OpenOptions::new().write(true).create_new(true));
    match created {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
        // Either the file is new and already private, or creating it failed, which SQLite will report.
        _ => return Ok(()),
    }

    for suffix in ["", "-wal", "-shm"] {
        let mut file = OsString::from(path);
        file.push(suffix);
        let file = Path::new(&file);
        if let Ok(false) = private::restrict(file) {
            tracing::warn!(
                file = %file.display(),
                "others may read what people said: its owner can change that with chmod 600"
            );
        }
    }
    Ok(())
}

/// Sets a pragma that returns its new value.
fn pragma(conn: &Connection, name: &str, value: u32) -> Result<()> {
    Ok(conn.pragma_update_and_check(None, name, value, |_| Ok(()))?)
}

/// Switches the database to WAL mode. It retries, because SQLite doesn't wait while another connection switches the
/// same new file.
fn enter_wal(conn: &Connection) -> Result<()> {
    let mut tries = 0;
    loop {
        tries += 1;
        match conn
            .pragma_update_and_check(None, "journal_mode", "wal", |row| row.get::<_, String>(0))
        {
            Ok(mode) if mode == "wal" => return Ok(()),
            Ok(mode) => {
                return Err(Fault::Refused(format!(
                    "the journal mode stays '{mode}': put the database on a local file system"
                )));
            }
            Err(error)
                if error.sqlite_error_code() == Some(ErrorCode::DatabaseBusy)
                    && tries < WAL_TRIES_MAX =>
            {
                std::thread::sleep(Duration::from_millis(10));
            }
            Err(error) => return Err(error.into()),
        }
    }
}
