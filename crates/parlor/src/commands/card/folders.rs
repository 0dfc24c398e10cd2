//! Finds the card files in the folders that a command names.

use anyhow::{Context, bail};
use std::fs;
use std::path::{Path, PathBuf};

const CARD_EXTENSIONS: [&str; 6] = ["png", "apng", "json", "charx", "yaml", "yml"];

pub(super) struct FoundCardFile {
    pub(super) path: PathBuf,
    /// True if the command has named only its folder, which may also hold pictures that are no cards.
    pub(super) is_from_folder: bool,
}

/// The named files, and the files in and below the named folders that may be cards, in the order of their names.
pub(super) fn card_files(named: &[PathBuf]) -> anyhow::Result<Vec<FoundCardFile>> {
    let mut files = Vec::new();
    for path in named {
        let is_from_folder = path.is_dir();
        let paths = match is_from_folder {
            true => files_below(path)?,
            false => vec![path.clone()],
        };
        if paths.is_empty() {
            let folder = path.display();
            bail!("'{folder}' has no card files: their names end in .png, .json, .charx or .yaml");
        }
        files.extend(paths.into_iter().map(|path| FoundCardFile {
            path,
            is_from_folder,
        }));
    }
    Ok(files)
}

/// Hidden entries are left out, and links to folders are not followed.
fn files_below(folder: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let mut entries = entries.with_context(|| format!("'{}' can't be read", folder.display()))?;
    entries.retain(|entry| !entry.file_name().as_encoded_bytes().starts_with(b"."));
    entries.sort_by_key(fs::DirEntry::file_name);

    let mut files = Vec::new();
    for entry in entries {
        let path = entry.path();
        let extension = path.extension().unwrap_or_default();
        if entry.file_type()?.is_dir() {
            files.extend(files_below(&path)?);
        } else if CARD_EXTENSIONS
            .iter()
            .any(|known| extension.eq_ignore_ascii_case(known))
        {
            files.push(path);
        }
    }
    Ok(files)
}
