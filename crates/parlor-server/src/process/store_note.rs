//! Notes that say which store a server uses. They keep a command that lacks the server's settings from working on
//! another store, such as the default one, or the SQLite file that is left after a move to PostgreSQL.
//!
//! Each data directory notes the store of its last server. The default data directory also notes this user's latest
//! server, whichever directory that has used.

use crate::config::{Config, Settings, USUAL_STORE, redact};
use crate::data_dir::{self, LATEST_SERVER_FILE, OWN_STORE_LOCK_FILE, STORE_NOTE_FILE};
use crate::process::resolve::{self, DATABASE_FILE};
use parlor_os::private;
use serde::{Deserialize, Serialize};
use std::fs::{self, File, TryLockError};
use std::path::{Path, PathBuf};

#[derive(Serialize, Deserialize)]
struct LatestServer {
    data_dir: PathBuf,
    /// As [`address_of`] has it.
    store: String,
}

impl LatestServer {
    fn read(config: &Config) -> Option<Self> {
        let path = config.default_data_dir.as_ref()?.join(LATEST_SERVER_FILE);
        serde_json::from_slice(&fs::read(path).ok()?).ok()
    }

    /// The latest server, if the command names no data directory and would get another one than that server's.
    fn with_other_data_dir(config: &Config) -> Option<Self> {
        let latest = Self::read(config).filter(|_| !config.is_set("data_dir"))?;
        (latest.data_dir != full_path(&config.settings.data_dir)).then_some(latest)
    }
}

/// Notes the store of a server that is starting. A directory that can't be written gets no note.
///
/// If the store is the data directory's own file, this returns a lock that the server holds for as long as it runs.
pub(crate) fn write(config: &Config) -> Option<File> {
    let settings = &config.settings;
    let store = address_of(settings);
    let noted = read(&settings.data_dir);
    if let Some(noted) = &noted
        && ![&*store, "memory"].contains(&noted.as_str())
        && !config.is_set("store")
    {
        tracing::warn!(
            "the last server of this data directory used the store {noted}, but this one uses {}, because no store is \
             set: if that is a mistake, stop it and set --store",
            resolve::store_name(settings)
        );
    }
    if noted.as_ref() != Some(&store) {
        save(&settings.data_dir.join(STORE_NOTE_FILE), &store);
    }

    let lock = (store == USUAL_STORE).then(|| lock_own_store(&settings.data_dir));
    let latest = LatestServer {
        data_dir: full_path(&settings.data_dir),
        store,
    };
    if let (Some(dir), Ok(json)) = (&config.default_data_dir, serde_json::to_string(&latest)) {
        save(&dir.join(LATEST_SERVER_FILE), &json);
    }
    lock.flatten()
}

fn save(path: &Path, text: &str) {
    if let Err(error) = data_dir::replace_file(path, text) {
        tracing::debug!(path = %path.display(), %error, "the store in use can't be noted");
    }
}

/// The lock is shared, because the roles of a server may be separate processes.
fn lock_own_store(data_dir: &Path) -> Option<File> {
    let mut options = File::options();
    options.read(true).write(true).create(true).truncate(false);
    let file = private::open(&data_dir.join(OWN_STORE_LOCK_FILE), &mut options).ok()?;
    file.lock_shared().ok().map(|()| file)
}

fn is_own_store_in_use(data_dir: &Path) -> bool {
    File::open(data_dir.join(OWN_STORE_LOCK_FILE))
        .is_ok_and(|file| matches!(file.try_lock(), Err(TryLockError::WouldBlock)))
}

/// Checks that a command names its store, or gets one that a server is using, or the one that the latest server used.
///
/// # Errors
/// Otherwise it names both stores.
pub fn check(config: &Config) -> anyhow::Result<()> {
    let settings = &config.settings;
    if config.is_set("store") || is_own_store_in_use(&settings.data_dir) {
        return Ok(());
    }

    let default_store = resolve::store_name(settings);
    let otherwise = "or add --store sqlite if you do mean that file";
    if let Some(LatestServer { data_dir, store }) = LatestServer::with_other_data_dir(config) {
        let (store, store_flag) = match store.as_str() {
            USUAL_STORE => (data_dir.join(DATABASE_FILE).display().to_string(), ""),
            _ => (store, " and --store"),
        };
        anyhow::bail!(
            "your latest server used the store {store}, but this command would open {default_store}: give it the \
             server's settings with --config, or with --data-dir '{}'{store_flag}, {otherwise}",
            data_dir.display()
        );
    }
    match read(&settings.data_dir) {
        Some(noted) if noted != USUAL_STORE => anyhow::bail!(
            "the server of the data directory '{}' uses the store {noted}, but this command would open \
             {default_store}: give it the server's settings with --config or --store, {otherwise}",
            settings.data_dir.display()
        ),
        _ => Ok(()),
    }
}

/// The directory with the files that belong to a command's store: that of this user's latest server if it used this
/// store and the command names none, and otherwise the one in the settings.
pub fn data_dir_of_store(config: &Config) -> PathBuf {
    let settings = &config.settings;
    let is_of_store = |latest: &LatestServer| {
        let data_dir = latest.data_dir.clone();
        let there = Settings {
            data_dir,
            ..settings.clone()
        };
        // The default store is another file in each directory.
        resolve::store_file(&there) == resolve::store_file(settings)
            && address_of(&there) == latest.store
    };
    LatestServer::with_other_data_dir(config)
        .filter(is_of_store)
        .map_or_else(|| settings.data_dir.clone(), |latest| latest.data_dir)
}

/// True if the last server of the data directory has used the store in these settings.
pub fn has_served_store(settings: &Settings) -> bool {
    read(&settings.data_dir) == Some(address_of(settings))
}

fn read(data_dir: &Path) -> Option<String> {
    let text = fs::read_to_string(data_dir.join(STORE_NOTE_FILE)).ok()?;
    Some(text.trim().to_owned()).filter(|store| !store.is_empty())
}

fn full_path(path: &Path) -> PathBuf {
    std::path::absolute(path).unwrap_or_else(|_| path.to_owned())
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
