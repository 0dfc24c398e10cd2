//! Opens the store for a command. A command that only reads never upgrades the store, because an
//! earlier version of Parlor could not open it afterwards.

use anyhow::{Context, bail};
use parlor_model::SystemClock;
use parlor_os::private;
use parlor_ports::store::Store;
use parlor_server::config::{Config, Settings};
use parlor_server::process::resolve;
use parlor_store_sqlite::{Location, backup, migrate_file};
use std::ops::Deref;
use std::sync::Arc;
use tempfile::TempDir;

/// The prefix of the first migration's name, in both kinds of store.
const FIRST_MIGRATION: &str = "0001_";

/// An open store, which may be a temporary copy of the real one.
pub(super) struct CommandStore {
    pub(super) store: Arc<dyn Store>,
    _copy: Option<TempDir>,
}

impl Deref for CommandStore {
    type Target = dyn Store;

    fn deref(&self) -> &Self::Target {
        &*self.store
    }
}

/// Whether a command changes the store.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StoreAccess {
    Read,
    Write,
}

/// Opens the store. If its schema is out of date, a command that writes upgrades it, and one that only reads gets an
/// upgraded copy of an SQLite store.
pub(super) async fn open(config: &Config, access: StoreAccess) -> anyhow::Result<CommandStore> {
    let store = resolve::store(&config.settings, Arc::new(SystemClock)).await?;
    let pending = store.pending_migrations().await?;
    let is_outdated = pending
        .first()
        .is_some_and(|first| !first.starts_with(FIRST_MIGRATION));
    if access == StoreAccess::Write || !is_outdated {
        store.migrate().await?;
        return Ok(CommandStore { store, _copy: None });
    }

    store.close().await;
    let remedy = "back it up, and upgrade it with `parlor migrate`";
    let Some(Location::File(path)) =
        resolve::sqlite(&config.settings)?.map(|options| options.location)
    else {
        bail!(
            "the store is from an earlier version of Parlor ({}): {remedy}",
            parlor_ports::data_format::too_old()
        );
    };
    let copy = upgraded_copy(&config.settings, path).await;
    copy.with_context(|| {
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
