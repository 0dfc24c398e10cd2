//! `parlor backup` and `parlor restore`: write all stored data, and all that was made on the page, to one file, and
//! load it again. Servers may run during a backup, but not during a restore.

mod contents;
mod load;
mod postgres;
mod report;
mod requeue;
mod restore;
mod transfer;

use super::open_store;
use super::store_reader::{self, StoreAccess};
use anyhow::{Context, anyhow, bail};
use parlor_console::ExitStatus;
use parlor_console::output::{say, unwritable};
use parlor_model::{Slug, SystemClock};
use parlor_os::private;
use parlor_ports::store::Store;
use parlor_ports::world_records::{PeopleCounts, WorldOutline};
use parlor_server::backup_files;
use parlor_server::config::{Config, Settings};
use parlor_server::process::own_key::trust_only_own_key;
use parlor_server::process::{resolve, store_note, wiring};
use parlor_store_sqlite::{Location, SqliteOptions};
use parlor_world::World;
use parlor_world_files::whereabouts::{self, MissingWorld};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tokio::task::block_in_place;

#[derive(Debug, clap::Args)]
pub(crate) struct RestoreArgs {
    /// The backup
    #[arg(required_unless_present = "rouse")]
    file: Option<PathBuf>,
    /// Only resume the conversations, after the store was restored with other tools
    #[arg(long, conflicts_with_all = ["file", "replace"])]
    rouse: bool,
    /// World files whose conversations to resume; bundled worlds, those in the backup and NAME.toml in this directory are found anyway
    #[arg(long = "world", value_name = "WORLD")]
    worlds: Vec<String>,
    /// Replace what the store holds and what was made on the page, after saving it to a file
    #[arg(long)]
    replace: bool,
    /// Don't save what is replaced
    #[arg(long, requires = "replace")]
    discard: bool,
}

/// Writes a backup to `file`, which must not exist yet. The file appears atomically.
pub(crate) async fn backup(config: &Config, file: &Path) -> anyhow::Result<ExitStatus> {
    parlor_os::files::check_name(file)?;
    if file.exists() {
        bail!("'{}' is there already: name another file", file.display());
    }

    store_reader::check(config, StoreAccess::Read)?;

    let settings = &Settings {
        data_dir: store_note::data_dir_of_store(config),
        ..config.settings.clone()
    };
    let partial_file = ScratchFile::create(with_suffix(file, ".part"))?;
    match resolve::sqlite(settings)? {
        Some(options) => back_up_sqlite(options, &partial_file.path).await?,
        None => postgres::dump(&settings.store, &partial_file.path).await?,
    }

    // The files come second, so that they have every world that the store refers to.
    let survey = StoreSurvey::read(settings).await;
    let packed = block_in_place(|| {
        backup_files::append(&partial_file.path, &settings.data_dir, &survey.outlines)
    })
    .context("no backup was written")?;
    partial_file.rename_to(file)?;

    say(&format!(
        "{}: {} bytes of {}",
        file.display(),
        fs::metadata(file)?.len(),
        resolve::store_name(settings)
    ))?;
    report::counts(survey.counts)?;
    report::backed_up(settings, &packed, &survey.missing)?;
    Ok(ExitStatus::Success)
}

/// What a backup needs to know of its store. A store of another release is not upgraded, so any of it may be unknown.
#[derive(Default)]
struct StoreSurvey {
    outlines: BTreeMap<Slug, WorldOutline>,
    /// The worlds whose files are missing.
    missing: Vec<MissingWorld>,
    counts: Option<PeopleCounts>,
}

impl StoreSurvey {
    async fn read(settings: &Settings) -> Self {
        let Ok(store) = resolve::store(settings, Arc::new(SystemClock)).await else {
            return Self::default();
        };
        let survey = Self {
            counts: store.people_counts().await.ok(),
            outlines: store.world_outlines().await.unwrap_or_default(),
            missing: MissingWorld::all(&*store, &settings.data_dir)
                .await
                .unwrap_or_default(),
        };
        store.close().await;
        survey
    }
}

async fn back_up_sqlite(options: SqliteOptions, destination: &Path) -> anyhow::Result<()> {
    let Location::File(path) = options.location else {
        bail!("a store in memory is gone with its process: there is nothing to back up");
    };
    Ok(parlor_store_sqlite::backup(path, destination.to_owned()).await?)
}

/// Replaces the store's contents with a backup, and resumes the conversations that were active. Without a file it
/// only resumes them.
pub(crate) async fn restore(config: &Config, args: RestoreArgs) -> anyhow::Result<ExitStatus> {
    store_note::check(config)?;
    let file = args.file.as_deref();
    let named_worlds = args
        .worlds
        .iter()
        .map(|name| parlor_world_files::load(name));
    let mut worlds = named_worlds.collect::<anyhow::Result<Vec<_>>>()?;
    if let Some(file) = file.filter(|file| !file.is_file()) {
        bail!("there is no file '{}'", file.display());
    }

    let _lock = lock_for_restore(config, &args)?;

    let data_dir = &config.settings.data_dir;
    let mut staged_files = None;
    if let Some(file) = file {
        staged_files = restore::run(&config.settings, file, &args).await?;
    }

    // The store is in place. Now find the worlds' files, and resume their conversations.
    let store = open_store(config).await?;
    // The backup may come from before a key was revoked.
    trust_only_own_key(&*store, data_dir).await?;
    let outlines = store.world_outlines().await?;
    let mut world_files: BTreeMap<_, _> = args
        .worlds
        .iter()
        .zip(&worlds)
        .map(|(file, world)| (world.name.clone(), PathBuf::from(file)))
        .filter(|(_, file)| file.is_file())
        .collect();
    if let Some(staged_files) = staged_files {
        report::notes(&block_in_place(|| {
            staged_files.place_started(&outlines, &mut world_files)
        })?);
    }

    if args.worlds.is_empty() {
        worlds = load_stored_worlds(&*store, data_dir, &outlines).await?;
    }
    let worlds = config.settings.bus_prefix.on(worlds);

    for world in &worlds {
        let requeued = requeue::active_conversations(&*store, world, &SystemClock).await?;
        say(&format!(
            "{requeued} conversations of {} will resume when a server starts",
            world.name
        ))?;
    }

    report_other_worlds(&*store, &worlds).await?;
    if file.is_some() {
        report::restored_worlds(&*store, &config.settings, &outlines, &world_files).await?;
    }
    store.close().await;
    Ok(ExitStatus::Success)
}

/// Locks the data directory, so that no server uses the store during a restore. A restore into PostgreSQL without
/// `--replace` needs no lock: its target is empty, so it is not the store of this directory's server.
fn lock_for_restore(config: &Config, args: &RestoreArgs) -> anyhow::Result<Option<File>> {
    let needs_no_lock =
        args.file.is_some() && !args.replace && resolve::sqlite(&config.settings)?.is_none();
    if needs_no_lock {
        return Ok(None);
    }

    // The lock's own advice to use another data directory would not make a restore safe.
    wiring::lock(&config.settings).map_err(|error| match error.downcast() {
        Ok(wiring::DataDirInUse(dir)) => {
            anyhow!(
                "a server uses the data directory '{}': stop it first",
                dir.display()
            )
        }
        Err(other) => other,
    })
}

/// Loads the worlds for which the store has data, from their files or else as bundled worlds. One that can't be loaded
/// is skipped; `report_other_worlds` mentions its active conversations.
async fn load_stored_worlds(
    store: &dyn Store,
    data_dir: &Path,
    outlines: &BTreeMap<Slug, WorldOutline>,
) -> anyhow::Result<Vec<Arc<World>>> {
    let mut worlds = Vec::new();
    for name in store.worlds().await? {
        let loaded = match whereabouts::file_of(data_dir, &name, outlines.get(&name)) {
            Some(file) => parlor_world_files::load(&file.to_string_lossy()),
            None => parlor_world_files::load_bundled(name.as_str()),
        };
        worlds.extend(loaded.ok());
    }
    Ok(worlds)
}

/// Reports active conversations in worlds that were not named.
async fn report_other_worlds(store: &dyn Store, worlds: &[Arc<World>]) -> anyhow::Result<()> {
    for name in store.worlds().await? {
        let is_named = worlds.iter().any(|world| world.name == name);
        let tally = store.tally(std::slice::from_ref(&name)).await?;
        if !is_named && tally.active > 0 {
            eprintln!(
                "note: {name} had active conversations too: 'parlor restore --rouse --world \
                 {name}' (or its file) resumes them"
            );
        }
    }
    Ok(())
}

/// A file that only its owner can read, deleted when this value is dropped.
pub(super) struct ScratchFile {
    pub(super) path: PathBuf,
}

impl ScratchFile {
    /// Creates an empty file, replacing any left by an earlier attempt.
    pub(super) fn create(path: PathBuf) -> anyhow::Result<Self> {
        private::create(&path)
            .and_then(|file| file.set_len(0))
            .with_context(|| unwritable(&path))?;
        Ok(Self { path })
    }

    fn copy_of(file: &Path, path: PathBuf) -> anyhow::Result<Self> {
        Self::copy_of_start(file, u64::MAX, path)
    }

    /// Copies the first `bytes` of `file` to a new scratch file at `path`.
    fn copy_of_start(file: &Path, bytes: u64, path: PathBuf) -> anyhow::Result<Self> {
        let copy = Self::create(path)?;
        let mut destination = private::create(&copy.path)?;
        io::copy(&mut File::open(file)?.take(bytes), &mut destination)
            .with_context(|| unwritable(&copy.path))?;
        Ok(copy)
    }

    /// Writes the file to disk, and keeps it under its final name.
    pub(super) fn rename_to(self, path: &Path) -> anyhow::Result<()> {
        // Windows syncs only a file that is open for writing.
        let renamed = File::options()
            .write(true)
            .open(&self.path)
            .and_then(|file| file.sync_all())
            .and_then(|()| parlor_os::files::rename(&self.path, path));
        renamed.with_context(|| unwritable(path))
    }
}

impl Drop for ScratchFile {
    fn drop(&mut self) {
        // The file may already have been renamed.
        let _ = fs::remove_file(&self.path);
    }
}

/// The path with `tail` appended.
fn with_suffix(path: &Path, tail: &str) -> PathBuf {
    let mut name = OsString::from(path);
    name.push(tail);
    name.into()
}
