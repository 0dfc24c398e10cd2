//! Converts a PostgreSQL backup to SQLite.

use super::{ScratchFile, postgres};
use parlor_store_postgres::schema_version;
use parlor_store_sqlite::import_dump;
use std::path::Path;

/// Converts a PostgreSQL backup into an SQLite database at `to`.
pub(super) fn into_sqlite(file: &Path, to: std::path::PathBuf) -> anyhow::Result<ScratchFile> {
    let dump = ScratchFile::create(super::with_suffix(&to, ".dump"))?;
    let database = ScratchFile::create(to)?;
    postgres::read_data(file, |script| {
        Ok(import_dump(script, schema_version(), &database.0, &dump.0)?)
    })?;
    Ok(database)
}
