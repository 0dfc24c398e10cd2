//! The note in the data directory that says which store its server uses. It keeps a command that lacks the server's
//! settings from working on another store, such as the SQLite file that is left after a move to PostgreSQL.

use crate::config::{Config, Settings, USUAL_STORE, redact};
use crate::data_dir::{self, STORE_NOTE_FILE};
use crate::process::resolve::{self, DATABASE_FILE};
use std::fs;
use std::path::Path;

/// Notes the store of a server that is starting. A server whose data directory is read-only starts without a note.
pub(crate) fn write(config: &Config) {
    let settings = &config.settings;
    let store = address_of(settings);
    match read(&settings.data_dir) {
        Some(noted) if noted == store => return,
        Some(noted) if noted != "memory" && !config.is_set("store") => tracing::warn!(
            "the last server of this data directory used the store {noted}, but this one uses {}, because no store is \
             set: if that is a mistake, stop it and set --store",
            resolve::store_name(settings)
        ),
        _ => {}
    }

    let path = settings.data_dir.join(STORE_NOTE_FILE);
    if let Err(error) = data_dir::replace_file(&path, &store) {
        tracing::debug!(path = %path.display(), %error, "the store in use can't be noted");
    }
}

/// Checks that a command either names its store, or gets the one that the data directory's server uses.
///
/// # Errors
/// Names both stores if they differ.
pub fn check(config: &Config) -> anyhow::Result<()> {
    let settings = &config.settings;
    match read(&settings.data_dir) {
        Some(noted) if noted != USUAL_STORE && !config.is_set("store") => anyhow::bail!(
            "the server of the data directory '{}' uses the store {noted}, but this command would open {}: give it the \
             server's settings with --config or --store, or add --store sqlite if you do mean that file",
            settings.data_dir.display(),
            resolve::store_name(settings)
        ),
        _ => Ok(()),
    }
}

fn read(data_dir: &Path) -> Option<String> {
    let text = fs::read_to_string(data_dir.join(STORE_NOTE_FILE)).ok()?;
    Some(text.trim().to_owned()).filter(|store| !store.is_empty())
}

/// The store as `--store` would name it from any directory, but without a password. The data directory's own file is
/// noted without its path, so that the directory can be moved.
fn address_of(settings: &Settings) -> String {
    let Some(file) = resolve::store_file(settings) else {
        return redact(&settings.store);
    };
    let default_file = settings.data_dir.join(DATABASE_FILE).canonicalize();
    match (default_file, file.canonicalize()) {
        (Ok(default_file), Ok(file)) if default_file == file => USUAL_STORE.to_owned(),
        _ => format!("sqlite:{}", file.display()),
    }
}
