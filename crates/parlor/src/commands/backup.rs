//! `parlor backup` and `parlor restore`: write all stored data to one file, and load it again. Servers may run
//! during a backup, but not during a restore.

mod contents;
mod load;
mod postgres;
mod requeue;
mod restore;
mod transfer;

use super::open_store;
use anyhow::{Context, anyhow, bail};
use parlor_console::ExitStatus;
use parlor_console::output::{say, unwritable};
use parlor_model::{SystemClock, World};
use parlor_os::private;
use parlor_ports::store::Store;
use parlor_server::config::{Config, redact};
use parlor_server::process::{resolve, wiring};
use parlor_server::worlds;
use parlor_server::worlds::own::{OWN_WORLDS_DIR, OwnWorlds};
use parlor_store_sqlite::{Location, SqliteOptions};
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
    /// Only resume the conversations, after the store was restored with other tools
    #[arg(long, conflicts_with_all = ["file", "replace"])]
    rouse: bool,
    /// World files whose conversations to resume; bundled worlds and NAME.toml in this directory are found anyway
    #[arg(long = "world", value_name = "WORLD")]
    worlds: Vec<String>,
    /// Replace what the store holds, after saving it to a file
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

    let part = ScratchFile::create(with_suffix(file, ".part"))?;
    let store = &config.settings.store;
    match resolve::sqlite(&config.settings)? {
        Some(options) => from_sqlite(options, &part.0).await?,
        None => postgres::dump(store, &part.0).await?,
    }
    part.rename_to(file)?;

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
    let own_worlds = config.settings.data_dir.join(OWN_WORLDS_DIR);
    if own_worlds.is_dir() {
        eprintln!(
            "note: the worlds that were made on the page are files too: back up {}",
            own_worlds.display()
        );
    }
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

    // Lock the data directory, so that no server uses the store meanwhile. A restore into
    // PostgreSQL without --replace needs no lock: its target is empty, so it is not the store of
    // this directory's server.
    let needs_no_lock = file.is_some() && !replace && resolve::sqlite(&config.settings)?.is_none();
    let _lock = if needs_no_lock {
        None
    } else {
        // The lock's own advice to use another data directory would not make a restore safe.
        wiring::lock(&config.settings).map_err(|error| match error.downcast() {
            Ok(wiring::DataDirInUse(dir)) => {
                anyhow!(
                    "a server uses the data directory '{}': stop it first",
                    dir.display()
                )
            }
            Err(other) => other,
        })?
    };

    if let Some(file) = file {
        let restored = restore::run(&config.settings, file, &args).await;
        restored.context("nothing was restored")?;
        say(&format!("restored from {}", file.display()))?;
    }

    let store = open_store(config).await?;
    if args.worlds.is_empty() {
        for name in store.worlds().await? {
            let own = OwnWorlds::in_data_dir(&config.settings.data_dir).file_of(&name);
            let loaded = worlds::load(&format!("{name}.toml"))
                .or_else(|_| worlds::load(&own.to_string_lossy()))
                .or_else(|_| worlds::load(name.as_str()));
            worlds.extend(loaded.ok().filter(|world| world.name == name));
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

/// A file that only its owner can read, deleted when this value is dropped.
pub(super) struct ScratchFile(pub(super) PathBuf);

impl ScratchFile {
    /// Creates an empty file, replacing any left by an earlier attempt.
    pub(super) fn create(path: PathBuf) -> anyhow::Result<Self> {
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

    /// Writes the file to disk, and keeps it under its final name.
    pub(super) fn rename_to(self, path: &Path) -> anyhow::Result<()> {
        // Windows syncs only a file that is open for writing.
        let renamed = File::options()
            .write(true)
            .open(&self.0)
            .and_then(|file| file.sync_all())
            .and_then(|()| parlor_os::files::rename(&self.0, path));
        renamed.with_context(|| unwritable(path))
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
