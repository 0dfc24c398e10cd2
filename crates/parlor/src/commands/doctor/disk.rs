//! Checks that an SQLite store is intact, writable, and has space to grow.

use super::Finding;
use parlor_model::text::server_url::redact;
use parlor_os::files;
use parlor_server::config::Settings;
use parlor_server::process::resolve::store_file;
use parlor_store_sqlite::{damage_in, is_in_use};

/// The free space that a store needs: its log alone grows to about this size.
const FREE_MB_MIN: u64 = 100;

/// Whether everything would run in one process with one database file, and that file doesn't exist yet.
pub(super) fn is_new(settings: &Settings) -> bool {
    settings.bus == "embedded" && store_file(settings).is_some_and(|path| !path.exists())
}

/// Reports a problem if the server at `url` is not using the database file that these settings
/// name.
pub(super) fn foreign_store(settings: &Settings, url: &str) -> Option<Finding> {
    let database = store_file(settings)?;
    let is_unused = !database.exists() || is_in_use(&database) == Some(false);
    if !is_unused {
        return None;
    }
    Some(Finding::bad(
        "store",
        format!(
            "the server at {url} doesn't use {}, so its store is not examined",
            database.display(),
            url = redact(url)
        ),
        "run this on the server's machine, with the server's --data-dir or --store",
    ))
}

/// Reads the whole database file, and reports damage. `None` if there is no file.
pub(super) fn integrity(settings: &Settings) -> Option<Finding> {
    let database = store_file(settings).filter(|path| path.is_file())?;
    let name = database.display();
    Some(match tokio::task::block_in_place(|| damage_in(&database)) {
        None => Finding::good("file", format!("{name} is intact")),
        Some(damage) => Finding::bad(
            "file",
            format!("{name} is damaged: {damage}"),
            "stop the server, and restore the latest backup: parlor restore FILE --replace",
        ),
    })
}

/// Checks the disk. `None` if the store is on another machine's disk.
pub(super) fn finding(settings: &Settings) -> Option<Finding> {
    let database = store_file(settings)?;
    // The database's directory may not exist yet, so the nearest one above it is checked.
    let dir = database.ancestors().skip(1).find(|dir| dir.exists())?;
    let name = dir.display();
    let free_mb = files::free_bytes(dir).ok()? / 1_000_000;
    let detail = format!("{free_mb} MB are free at {name}");

    Some(if let Err(error) = files::check_writable(dir) {
        Finding::bad(
            "disk",
            format!("{name} can't be written: {error}"),
            "run this as the user that the server runs as, or set --data-dir",
        )
    } else if free_mb < FREE_MB_MIN {
        Finding::bad(
            "disk",
            detail,
            "make room, move old months out (`parlor archive`), or set --data-dir: conversations stop when the disk is full",
        )
    } else {
        Finding::good("disk", detail)
    })
}
