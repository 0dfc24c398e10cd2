//! Opens the store for a command, and keeps the command from succeeding on the wrong one. A command that only reads
//! neither creates a store nor upgrades it, because an earlier version of Parlor could not open it afterwards.

use anyhow::{Context, bail};
use parlor_model::SystemClock;
use parlor_os::private;
use parlor_ports::store::Store;
use parlor_server::config::{Config, Settings};
use parlor_server::process::{resolve, store_note};
use parlor_store_sqlite::{backup, migrate_file};
use std::ops::Deref;
use std::sync::Arc;
use tempfile::TempDir;

/// The prefix of the first migration's name, in both kinds of store.
const FIRST_MIGRATION: &str = "0001_";

/// An open store, which may be a temporary copy of the real one.
pub(super) struct CommandStore {
    pub(super) store: Arc<dyn Store>,
    /// The directory of the copy, if this is one. It is deleted on drop.
    _copy: Option<TempDir>,
}

impl Deref for CommandStore {
    type Target = dyn Store;

    fn deref(&self) -> &Self::Target {
        &*self.store
    }
}

/// What a command does with the store.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StoreAccess {
    Read,
    /// It changes what is stored, so it needs a store that exists.
    Change,
    /// It adds something, which may happen before a server's first start.
    Create,
}

#[derive(Debug, thiserror::Error)]
#[error(
    "there is no store at {0}: give this command the server's --data-dir or --store, or start a server first"
)]
pub(super) struct MissingStore(String);

impl MissingStore {
    pub(super) fn of(settings: &Settings) -> Self {
        Self(resolve::store_name(settings))
    }
}

/// Checks what can be known without opening the store, which would create a missing SQLite file.
pub(super) fn check(config: &Config, access: StoreAccess) -> anyhow::Result<()> {
    store_note::check(config)?;
    let is_missing = resolve::store_file(&config.settings).is_some_and(|file| !file.exists());
    if is_missing && access != StoreAccess::Create {
        bail!(MissingStore::of(&config.settings));
    }
    Ok(())
}

/// True if no migration has been applied yet, in a store that outlives the command.
pub(super) fn is_empty(settings: &Settings, pending: &[String]) -> bool {
    // The store is either an SQLite file, or not SQLite at all.
    let is_lasting = resolve::store_file(settings).is_some()
        || resolve::sqlite(settings).is_ok_and(|sqlite| sqlite.is_none());
    is_lasting
        && pending
            .first()
            .is_some_and(|first| first.starts_with(FIRST_MIGRATION))
}

pub(super) fn report_creation(settings: &Settings) {
    eprintln!(
        "note: created a new store at {}. If your server has one already, repeat this command with its --data-dir or --store",
        resolve::store_name(settings)
    );
}

/// Opens the store. If its schema is out of date, a command that writes upgrades it, and one that only reads gets an
/// upgraded copy of an SQLite store.
pub(super) async fn open(config: &Config, access: StoreAccess) -> anyhow::Result<CommandStore> {
    check(config, access)?;
    let settings = &config.settings;
    let store = resolve::store(settings, Arc::new(SystemClock)).await?;
    let pending = store.pending_migrations().await?;

    let is_new = is_empty(settings, &pending);
    if is_new && access != StoreAccess::Create {
        store.close().await;
        bail!(MissingStore::of(settings));
    }
    let is_outdated = pending
        .first()
        .is_some_and(|first| !first.starts_with(FIRST_MIGRATION));
    if access != StoreAccess::Read || !is_outdated {
        store.migrate().await?;
        if is_new {
            report_creation(settings);
        }
        return Ok(CommandStore { store, _copy: None });
    }

    // A command that only reads must not upgrade the store, so it gets a copy.
    store.close().await;
    let remedy = "back it up, and upgrade it with `parlor migrate`";
    let Some(path) = resolve::store_file(settings) else {
        bail!(
            "the store is from an earlier version of Parlor ({}): {remedy}",
            parlor_ports::data_format::too_old_message()
        );
    };
    upgraded_copy(settings, path).await.with_context(|| {
        format!("the store is from an earlier version of Parlor and can't be copied ({remedy})")
    })
}

async fn upgraded_copy(
    settings: &Settings,
    path: std::path::PathBuf,
) -> anyhow::Result<CommandStore> {
    let dir = tempfile::Builder::new().prefix("parlor-").tempdir()?;
    let copy = dir.path().join("parlor.db");
    private::create(&copy)?;
    backup(path, copy.clone()).await?;
    tokio::task::block_in_place(|| migrate_file(&copy))?;

    let settings = Settings {
        store: format!("sqlite:{}", copy.display()),
        ..settings.clone()
    };
    Ok(CommandStore {
        store: resolve::store(&settings, Arc::new(SystemClock)).await?,
        _copy: Some(dir),
    })
}
