//! `parlor backup` and `parlor restore`: write all stored data to one file, and load it again. Servers may run
//! during a backup, but not during a restore.

mod postgres;
mod requeue;
mod transfer;

use super::open_store;
use anyhow::{Context, bail};
use parlor_console::ExitStatus;
use parlor_console::output::{say, unwritable};
use parlor_model::private;
use parlor_model::{SystemClock, World};
use parlor_ports::store::Store;
use parlor_server::config::{Config, redact};
use parlor_server::process::{resolve, wiring};
use parlor_server::worlds;
use parlor_store_sqlite::{Location, SqliteOptions, check_file};
use std::ffi::OsString;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

#[derive(Debug, clap::Args)]
pub(crate) struct RestoreArgs {
    /// The backup
    #[arg(required_unless_present = "rouse")]
    file: Option<PathBuf>,
    /// Only resume conversations, after a restore by other means
    #[arg(long, conflicts_with_all = ["file", "replace"])]
    rouse: bool,
    /// World files whose conversations to resume; bundled worlds and NAME.toml in this directory are found anyway
    #[arg(long = "world", value_name = "WORLD")]
    worlds: Vec<String>,
    /// Replace what the store holds
    #[arg(long)]
    replace: bool,
}

/// Writes a backup to `file`, which must not exist yet. The file appears atomically.
pub(crate) async fn backup(config: &Config, file: &Path) -> anyhow::Result<ExitStatus> {
    if file.exists() {
        bail!("'{}' is there already: name another file", file.display());
    }
    let part = with_suffix(file, ".part");
    if part.exists() {
        fs::remove_file(&part).with_context(|| format!("'{}' is in the way", part.display()))?;
    }
    // Private, because the backup holds everything that was said.
    private::create(&part).with_context(|| unwritable(&part))?;
    let store = &config.settings.store;
    match resolve::sqlite(&config.settings)? {
        Some(options) => from_sqlite(options, &part).await?,
        None => postgres::dump(store, &part).await?,
    }
    File::open(&part)?.sync_all()?;
    fs::rename(&part, file)?;
    say(&format!(
        "{}: {} bytes of {}",
        file.display(),
        fs::metadata(file)?.len(),
        redact(store)
    ))?;
    let key = config.settings.data_dir.join("signing-key.pem");
    eprintln!(
        "note: the backup holds the store, with accounts and API keys. Also back up the world files, parlor.toml, .env, and the key \
         that signs tokens (usually {}), without which people's tokens must be renewed",
        key.display()
    );
    Ok(ExitStatus::Success)
}

async fn from_sqlite(options: SqliteOptions, part: &Path) -> anyhow::Result<()> {
    let Location::File(path) = options.location else {
        bail!("a store in memory is gone with its process: there is nothing to back up");
    };
    if !path.is_file() {
        bail!("there is no database at '{}'", path.display());
    }
    Ok(parlor_store_sqlite::backup(path, part.to_owned()).await?)
}

/// Replaces the store's contents with a backup, and resumes the conversations that were active. Without a file it
/// only resumes them.
pub(crate) async fn restore(config: &Config, args: RestoreArgs) -> anyhow::Result<ExitStatus> {
    let file = args.file.as_deref();
    let replace = args.replace;
    let named = args.worlds.iter().map(|name| worlds::load(name));
    let mut worlds = named.collect::<anyhow::Result<Vec<_>>>()?;
    if let Some(file) = file.filter(|file| !file.is_file()) {
        bail!("there is no file '{}'", file.display());
    }
    // No server may use the store meanwhile. An empty store elsewhere is not the one that the data directory's
    // server uses.
    let is_apart = file.is_some() && !replace && resolve::sqlite(&config.settings)?.is_none();
    let _lock = if is_apart {
        None
    } else {
        wiring::lock(&config.settings)?
    };
    if let Some(file) = file {
        match resolve::sqlite(&config.settings)? {
            Some(options) => to_sqlite(&options, file, replace)?,
            None if check_file(file).is_ok() => {
                transfer::into_postgres(&config.settings, file, replace).await?
            }
            None => postgres::load(&config.settings.store, file, replace).await?,
        }
        say(&format!("restored from {}", file.display()))?;
    }
    let store = open_store(config).await?;
    if args.worlds.is_empty() {
        for name in store.worlds().await? {
            let by_file =
                worlds::load(&format!("{name}.toml")).or_else(|_| worlds::load(name.as_str()));
            worlds.extend(by_file.ok().filter(|world| world.name == name));
        }
    }
    let worlds = config.settings.bus_prefix.on(worlds);
    for world in &worlds {
        let requeued = requeue::world(&*store, world, &SystemClock).await?;
        say(&format!(
            "{requeued} conversations of {} will resume when a server starts",
            world.name
        ))?;
    }
    report_other_worlds(&*store, &worlds).await?;
    store.close().await;
    Ok(ExitStatus::Success)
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

fn to_sqlite(options: &SqliteOptions, file: &Path, replace: bool) -> anyhow::Result<()> {
    let Location::File(path) = &options.location else {
        bail!("a store in memory can't be restored: set --store");
    };
    let is_dump = postgres::is_dump(file);
    if !is_dump && let Err(reason) = check_file(file) {
        bail!(
            "'{}' is not a backup of SQLite or PostgreSQL: {reason}",
            file.display()
        );
    }
    if path.exists() && !replace {
        bail!(
            "there is a database at '{}': stop the server and add --replace, which deletes what is in it",
            path.display()
        );
    }
    if let Some(dir) = path.parent() {
        private::create_dir(dir).with_context(|| format!("'{}' can't be made", dir.display()))?;
    }
    let part = with_suffix(path, ".restoring");
    let part = if is_dump {
        tokio::task::block_in_place(|| transfer::into_sqlite(file, part))?
    } else {
        ScratchFile::copy_of(file, part)?
    };
    File::open(&part.0)?.sync_all()?;
    // The log of the old database must not be applied to the new one.
    for tail in ["-wal", "-shm"] {
        match fs::remove_file(with_suffix(path, tail)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error.into()),
            _ => {}
        }
    }
    Ok(fs::rename(&part.0, path)?)
}

/// A file that only its owner can read, deleted when this value is dropped.
struct ScratchFile(PathBuf);

impl ScratchFile {
    /// Creates an empty file, replacing any left by an earlier attempt.
    fn create(path: PathBuf) -> anyhow::Result<Self> {
        let emptied = private::create(&path).and_then(|file| file.set_len(0));
        emptied.with_context(|| unwritable(&path))?;
        Ok(Self(path))
    }

    fn copy_of(file: &Path, path: PathBuf) -> anyhow::Result<Self> {
        let copy = Self::create(path)?;
        let mut to = private::create(&copy.0)?;
        io::copy(&mut File::open(file)?, &mut to).with_context(|| unwritable(&copy.0))?;
        Ok(copy)
    }
}

impl Drop for ScratchFile {
    fn drop(&mut self) {
        // The file may already have been renamed.
        let _ = fs::remove_file(&self.0);
    }
}

/// The path with `tail` appended.
fn with_suffix(path: &Path, tail: &str) -> PathBuf {
    let mut name = OsString::from(path);
    name.push(tail);
    name.into()
}
