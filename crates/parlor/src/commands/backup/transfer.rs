//! A backup of one kind of store, restored into the other kind.

use super::{ScratchFile, postgres};
use parlor_model::SystemClock;
use parlor_ports::store::Upkeep;
use parlor_server::config::Settings;
use parlor_server::data_dir;
use parlor_store_postgres::{PostgresOptions, PostgresStore, schema_version};
use parlor_store_sqlite::{PostgresRows, import_dump};
use std::path::Path;
use std::sync::Arc;

/// Loads a backup of SQLite into PostgreSQL.
pub(super) async fn into_postgres(
    settings: &Settings,
    file: &Path,
    replace: bool,
) -> anyhow::Result<()> {
    let options = PostgresOptions::default();
    let store = PostgresStore::connect(&settings.store, options, Arc::new(SystemClock)).await?;
    let dir = &settings.data_dir;
    data_dir::make(dir)?;
    // Work on a copy: an earlier release's backup is migrated first, and the original must not change.
    let copy = ScratchFile::copy_of(file, dir.join("restoring.db"))?;
    let rows = tokio::task::block_in_place(|| PostgresRows::open(&copy.0))?;
    store.migrate().await?;
    store.import_tables(&rows, replace).await?;
    store.close().await;
    Ok(())
}

/// Converts a PostgreSQL backup into an SQLite database at `to`.
pub(super) fn into_sqlite(file: &Path, to: std::path::PathBuf) -> anyhow::Result<ScratchFile> {
    let dump = ScratchFile::create(super::with_suffix(&to, ".dump"))?;
    let database = ScratchFile::create(to)?;
    postgres::read_data(file, |script| {
        Ok(import_dump(script, schema_version(), &database.0, &dump.0)?)
    })?;
    Ok(database)
}
