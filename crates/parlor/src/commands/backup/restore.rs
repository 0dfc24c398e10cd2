//! Loads a backup into a store. For every kind of backup and store, the whole file is checked
//! first, then the store's contents are saved, and only then are they replaced in a single step. So
//! a restore that fails or is killed leaves the store unchanged.

use super::load::CheckedDump;
use super::{RestoreArgs, ScratchFile, postgres, report, transfer, with_suffix};
use crate::running_worlds::ROLES_MAX;
use anyhow::{Context, anyhow, bail, ensure};
use chrono::{DateTime, Utc};
use parlor_console::output::say;
use parlor_model::{Clock, SystemClock};
use parlor_os::private;
use parlor_ports::presence::{BEAT_EVERY, Presence};
use parlor_ports::store::StoreAdmin;
use parlor_server::backup_files::{self, BackupLayout, ExistingFiles, StagedFiles};
use parlor_server::config::{Settings, redact};
use parlor_server::data_dir;
use parlor_server::process::resolve;
use parlor_store_postgres::{OwnObjects, PostgresStore, without_schema};
use parlor_store_sqlite::{
    Location, PostgresRows, check_file, checkpoint, is_in_use, migrate_file,
};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use tokio::task::block_in_place;

const CANT_SAVE: &str =
    "what the store holds can't be saved first (--discard replaces it without saving it)";

/// A backup that has been checked as far as that is possible without a store.
struct CheckedBackup<'a> {
    file: &'a Path,
    /// The length of the store's part, which comes first in the file.
    store_bytes: u64,
}

/// Restores the store, and then what was made on the page. Returns the backup's files, if it has any, because the world
/// files among them have yet to be placed.
pub(super) async fn run(
    settings: &Settings,
    file: &Path,
    args: &RestoreArgs,
) -> anyhow::Result<Option<StagedFiles>> {
    let (staged, existing) = restore_store(settings, file, args)
        .await
        .context("nothing was restored")?;
    let Some(mut staged) = staged else {
        say(&format!("restored from {}", file.display()))?;
        eprintln!(
            "note: this backup has only the store. What was made or set on the page stays as it is in {}",
            settings.data_dir.display()
        );
        return Ok(None);
    };

    let notes = block_in_place(|| staged.place(existing)).context(
        "the store was restored, but not all of the files: restore again with --replace",
    )?;
    say(&format!("restored from {}", file.display()))?;
    report::notes(&notes);
    report::keys_left_out(&settings.data_dir);
    Ok(Some(staged))
}

/// Replaces the store. Returns the backup's files, and what becomes of those in the data directory.
async fn restore_store(
    settings: &Settings,
    file: &Path,
    args: &RestoreArgs,
) -> anyhow::Result<(Option<StagedFiles>, ExistingFiles)> {
    let sqlite = resolve::sqlite(settings)?;
    let layout = block_in_place(|| BackupLayout::of(file))?;
    if !postgres::is_dump(file)
        && let Err(reason) = check_file(file)
    {
        bail!(
            "'{}' is not a backup of SQLite or PostgreSQL, or only a part of one that must be copied again: {reason}",
            file.display()
        );
    }

    // Reading a saved store leaves an empty log beside it, which SQLite removes after a checkpoint.
    if fs::metadata(with_suffix(file, "-wal")).is_ok_and(|log| log.len() == 0) {
        let _ = checkpoint(file);
    }

    let database = match sqlite.map(|options| options.location) {
        Some(Location::File(path)) => Some(path),
        Some(Location::Memory) => bail!("a store in memory can't be restored: set --store"),
        None => None,
    };
    let staged = if layout.has_files {
        Some(block_in_place(|| {
            StagedFiles::unpack(file, &settings.data_dir)
        })?)
    } else {
        None
    };

    let backup = CheckedBackup {
        file,
        store_bytes: layout.store_bytes,
    };
    let had_store = match database {
        Some(path) => into_sqlite(settings, &path, &backup, args)?,
        None => into_postgres(settings, &backup, args).await?,
    };
    let existing = if had_store && args.replace {
        ExistingFiles::Replace
    } else {
        ExistingFiles::Keep
    };
    Ok((staged, existing))
}

/// Restores the backup into the SQLite database at `path`. Returns true if there was a store before.
fn into_sqlite(
    settings: &Settings,
    path: &Path,
    backup: &CheckedBackup<'_>,
    args: &RestoreArgs,
) -> anyhow::Result<bool> {
    let file = backup.file;
    check_can_replace_sqlite(path, args)?;
    if let Some(dir) = path.parent() {
        private::create_dir(dir).with_context(|| format!("'{}' can't be made", dir.display()))?;
    }

    // The new database is complete, and has this program's schema, before the old one is touched.
    let new_path = with_suffix(path, ".restoring");
    let new_database = if postgres::is_dump(file) {
        remove_logs_of(&new_path)?;
        block_in_place(|| transfer::into_sqlite(file, new_path))?
    } else {
        copy_database(backup, new_path)?
    };
    block_in_place(|| migrate_file(&new_database.path))
        .with_context(|| format!("'{}' can't be restored", file.display()))?;

    let had_store = path.exists();
    if had_store {
        // This fails for a damaged database, whose log is then saved beside it.
        let _ = checkpoint(path);
        if !args.discard {
            save_sqlite(path, &settings.data_dir).context(CANT_SAVE)?;
        }
    }

    // The log of the old database must not be applied to the new one.
    remove_logs_of(path)?;
    new_database.rename_to(path)?;
    Ok(had_store)
}

/// Fails if there is a database at `path` that must not be replaced, or that is in use.
fn check_can_replace_sqlite(path: &Path, args: &RestoreArgs) -> anyhow::Result<()> {
    if path.exists() && !args.replace {
        bail!(
            "there is a database at '{}': stop the server and add --replace",
            path.display()
        );
    }
    ensure!(
        is_in_use(path) != Some(true) && parlor_os::files::check_unused(path).is_ok(),
        "a server or another program has '{}' open: stop it first",
        path.display()
    );
    Ok(())
}

/// Copies an SQLite database, including the latest changes if they are still in a log beside it.
fn copy_database(backup: &CheckedBackup<'_>, path: PathBuf) -> anyhow::Result<ScratchFile> {
    remove_logs_of(&path)?;
    let copy = ScratchFile::copy_of_start(backup.file, backup.store_bytes, path)?;
    let log = with_suffix(backup.file, "-wal");
    if log.exists() {
        let _copied_log = ScratchFile::copy_of(&log, with_suffix(&copy.path, "-wal"))?;
        checkpoint(&copy.path).with_context(|| format!("'{}' can't be read", log.display()))?;
    }
    Ok(copy)
}

/// Copies the database byte by byte, because it may be damaged.
fn save_sqlite(path: &Path, data_dir: &Path) -> anyhow::Result<()> {
    let saved_path = name_for_replaced(path.parent().unwrap_or(Path::new("")));
    for suffix in ["-wal", ""] {
        let source = with_suffix(path, suffix);
        if source.exists() {
            let part = ScratchFile::copy_of(&source, with_suffix(path, ".replaced.part"))?;
            // The empty suffix is that of the database itself.
            if suffix.is_empty() {
                add_page_files(&part, data_dir)?;
            }
            part.rename_to(&with_suffix(&saved_path, suffix))?;
        }
    }
    report_saved(&saved_path)
}

/// Adds what a restore replaces in the data directory. It leaves the other world files alone, so they need no saving.
fn add_page_files(saved: &ScratchFile, data_dir: &Path) -> anyhow::Result<()> {
    block_in_place(|| backup_files::append(&saved.path, data_dir, &BTreeMap::new())).map(drop)
}

fn remove_logs_of(database: &Path) -> io::Result<()> {
    for suffix in ["-wal", "-shm", "-journal"] {
        match fs::remove_file(with_suffix(database, suffix)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

/// Restores the backup into PostgreSQL. Returns true if there was a store before.
async fn into_postgres(
    settings: &Settings,
    backup: &CheckedBackup<'_>,
    args: &RestoreArgs,
) -> anyhow::Result<bool> {
    let file = backup.file;
    let dir = &settings.data_dir;
    data_dir::make(dir)?;
    let store = postgres::connect(&settings.store).await?;
    let existing = objects_to_replace(settings, &store, args).await?;
    let must_save_existing = args.replace && !args.discard && !existing.is_empty();

    if postgres::is_dump(file) {
        let dump = CheckedDump::read(file, dir).await?;
        if !existing.is_empty() && !args.replace {
            return Err(store_exists_error(settings));
        }
        if must_save_existing {
            save_postgres(settings).await.context(CANT_SAVE)?;
        }
        dump.load(&settings.store, store.schema(), &existing)
            .await?;
    } else {
        // The backup is an SQLite database, whose rows are imported.
        // An earlier release's backup is migrated first, and the original must not change.
        let copy = copy_database(backup, dir.join("restoring.db"))?;
        let rows = block_in_place(|| PostgresRows::open(&copy.path))?;
        let is_outdated = !existing.is_empty() && !store.pending_migrations().await?.is_empty();
        if is_outdated && !args.replace {
            return Err(store_exists_error(settings));
        }
        if must_save_existing {
            save_postgres(settings).await.context(CANT_SAVE)?;
        }
        store.migrate().await?;
        store.import_tables(&rows, args.replace).await?;
    }

    store.close().await;
    Ok(!existing.is_empty())
}

/// Parlor's objects in the target database. Fails if the URL doesn't name the schema in which they are, or if they are
/// to be replaced while a server runs on them.
async fn objects_to_replace(
    settings: &Settings,
    store: &PostgresStore,
    args: &RestoreArgs,
) -> anyhow::Result<OwnObjects> {
    if let (_, Some(named_schema)) = without_schema(&settings.store) {
        ensure!(
            store.schema().is_some(),
            "the URL names the schema '{named_schema}', but this database's store is in its default schema: to replace that \
             store, remove 'schema' from the URL; for a copy, restore into another database"
        );
    }

    let existing = store.own_objects().await.context(
        "this program can't tell which of the database's tables are Parlor's: restore into an empty database",
    )?;

    if args.replace {
        ensure!(
            !has_running_server(store).await,
            "a server is running on {}: stop it first, and any others that use this store",
            redact(&settings.store)
        );
    }
    Ok(existing)
}

/// Waits for a new heartbeat. This doesn't depend on the machines' clocks, and isn't misled by the
/// last heartbeat of a server that was killed.
async fn has_running_server(store: &impl Presence) -> bool {
    let earlier = heartbeats(store).await;
    if earlier.is_empty() {
        return false;
    }
    tokio::time::sleep(BEAT_EVERY * 2).await;
    !heartbeats(store).await.is_subset(&earlier)
}

/// When each role was last seen. A store whose roles can't be read counts as having none.
async fn heartbeats(store: &impl Presence) -> BTreeSet<DateTime<Utc>> {
    let roles = store.roles(ROLES_MAX).await.unwrap_or_default();
    roles.iter().filter_map(|role| role.seen_at).collect()
}

fn store_exists_error(settings: &Settings) -> anyhow::Error {
    anyhow!(
        "{} holds a store: stop the servers and add --replace",
        redact(&settings.store)
    )
}

async fn save_postgres(settings: &Settings) -> anyhow::Result<()> {
    let part = ScratchFile::create(settings.data_dir.join("replaced.part"))?;
    postgres::dump(&settings.store, &part.path).await?;
    add_page_files(&part, &settings.data_dir)?;

    let saved = name_for_replaced(&settings.data_dir);
    part.rename_to(&saved)?;
    report_saved(&saved)
}

/// An unused name in `dir` for a backup of the store that is about to be replaced.
fn name_for_replaced(dir: &Path) -> PathBuf {
    let time = SystemClock.now().format("%Y-%m-%d-%H%M%S");
    let mut path = dir.join(format!("replaced-{time}.backup"));
    let mut number = 1;
    while path.exists() {
        number += 1;
        path = dir.join(format!("replaced-{time}.{number}.backup"));
    }
    path
}

fn report_saved(path: &Path) -> anyhow::Result<()> {
    say(&format!(
        "saved what the store held to {}: restore that file to go back, and delete it when you no longer need it",
        path.display()
    ))
}
