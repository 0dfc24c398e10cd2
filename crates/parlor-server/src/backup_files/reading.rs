//! Finds the files in a backup, and unpacks them.

use super::{
    DATA, FOOTER_BYTES, FOOTER_PREFIX, MARKER, ModifiedTimes, STARTED, TIMES, data_entries,
};
use anyhow::{Context, ensure};
use memchr::memmem;
use parlor_console::output::unwritable;
use parlor_os::private;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Component, Path};
use zip::ZipArchive;

const BLOCK_BYTES: u64 = 1 << 20;

/// The parts of a backup.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BackupLayout {
    /// The length of the store, with which the file begins.
    pub store_bytes: u64,
    /// False for a backup of an earlier release, or one that was made with the database's own tools.
    pub has_files: bool,
}

impl BackupLayout {
    /// Finds out where the store ends in a backup, and whether files follow it.
    ///
    /// # Errors
    /// Fails if the backup's end is missing.
    pub fn of(backup: &Path) -> anyhow::Result<Self> {
        let mut file = File::open(backup)?;
        // A backup that was used as a database keeps its footer, while new pages overwrite the marker.
        if let Some(store_bytes) =
            store_bytes_in_footer(&mut file).filter(|position| has_marker_at(&mut file, *position))
        {
            return Ok(Self {
                store_bytes,
                has_files: true,
            });
        }

        ensure!(
            !contains_marker(&mut file)?,
            "'{}' is incomplete: its end is missing or damaged, so copy it again",
            backup.display()
        );
        Ok(Self {
            store_bytes: file.metadata()?.len(),
            has_files: false,
        })
    }
}

fn store_bytes_in_footer(file: &mut File) -> Option<u64> {
    let start = file
        .metadata()
        .ok()?
        .len()
        .checked_sub(FOOTER_BYTES as u64)?;
    file.seek(SeekFrom::Start(start)).ok()?;
    let footer = io::read_to_string(file).ok()?;
    footer.strip_prefix(FOOTER_PREFIX)?.parse().ok()
}

fn has_marker_at(file: &mut File, position: u64) -> bool {
    let mut found = [0; MARKER.len()];
    let read = file
        .seek(SeekFrom::Start(position))
        .and_then(|_| file.read_exact(&mut found));
    read.is_ok() && found == MARKER
}

fn contains_marker(file: &mut File) -> io::Result<bool> {
    file.rewind()?;
    let mut window = Vec::new();
    while Read::by_ref(file)
        .take(BLOCK_BYTES)
        .read_to_end(&mut window)?
        > 0
    {
        if memmem::find(&window, MARKER).is_some() {
            return Ok(true);
        }
        // The end of the block is kept, because the marker may span two blocks.
        window.drain(..window.len().saturating_sub(MARKER.len()));
    }
    Ok(false)
}

/// Unpacks all files of a backup into `dir`, and so checks that none is damaged.
pub(super) fn unpack(backup: &Path, dir: &Path) -> anyhow::Result<()> {
    let damaged = || format!("the files in '{}' are damaged", backup.display());
    let mut zip = ZipArchive::new(File::open(backup)?).with_context(damaged)?;
    let times = io::read_to_string(zip.by_name(TIMES).with_context(damaged)?);
    let times: ModifiedTimes =
        serde_json::from_str(&times.with_context(damaged)?).with_context(damaged)?;

    for index in 0..zip.len() {
        let mut entry = zip.by_index(index).with_context(damaged)?;
        let name = entry.name().with_context(damaged)?.into_owned();
        if name == TIMES {
            continue;
        }
        ensure!(
            is_allowed_entry(&name),
            "'{}' doesn't belong in a backup",
            name.escape_debug()
        );

        let path = dir.join(&name);
        let mut file = create_private_file(&path).with_context(|| unwritable(&path))?;
        let modified_at = times.get(&name).map(|time| (*time).into());
        fill_file(&mut file, &mut entry, modified_at)
            .with_context(|| format!("'{name}' can't be unpacked from '{}'", backup.display()))?;
    }
    Ok(())
}

/// Creates a file that only this user can read, and any missing directories above it.
fn create_private_file(path: &Path) -> io::Result<File> {
    parlor_os::files::check_name(path)?;
    if let Some(parent) = path.parent() {
        private::create_dir(parent)?;
    }
    private::create(path)
}

/// Writes `contents` to a file, restores its modification time if that is known, and syncs it to disk.
fn fill_file(
    file: &mut File,
    contents: &mut impl io::Read,
    modified_at: Option<std::time::SystemTime>,
) -> io::Result<()> {
    io::copy(contents, file)?;
    if let Some(time) = modified_at {
        file.set_modified(time)?;
    }
    file.sync_all()
}

/// Whether an entry of the zip has a known location, and a path that can't lead out of it.
fn is_allowed_entry(name: &str) -> bool {
    let mut parts = name.split('/');
    let is_known = match (parts.next(), parts.next()) {
        (Some(DATA), Some(entry)) => data_entries().any(|known| known == entry),
        (Some(STARTED), Some(_)) => true,
        _ => false,
    };
    is_known
        && Path::new(name)
            .components()
            .all(|part| matches!(part, Component::Normal(_)))
}
