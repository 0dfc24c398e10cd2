//! Converts a PostgreSQL backup to SQLite.

use super::{ScratchFile, postgres};
use parlor_store_postgres::schema_version;
use parlor_store_sqlite::import_dump;
use std::path::Path;

/// Converts a PostgreSQL backup into an SQLite database at `destination`.
pub(super) fn into_sqlite(
    file: &Path,
    destination: std::path::PathBuf,
) -> anyhow::Result<ScratchFile> {
    let dump = ScratchFile::create(super::with_suffix(&destination, ".dump"))?;
    let database = ScratchFile::create(destination)?;
    postgres::read_data(file, |script| {
        Ok(import_dump(
            script,
            schema_version(),
            &database.path,
            &dump.path,
        )?)
    })?;
    Ok(database)
}
