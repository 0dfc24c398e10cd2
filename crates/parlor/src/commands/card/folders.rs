//! Finds the card files in the folders that a command names.

use anyhow::{Context, bail};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

const CARD_EXTENSIONS: [&str; 6] = ["png", "apng", "json", "charx", "yaml", "yml"];

pub(super) struct FoundCardFile {
    pub(super) path: PathBuf,
    /// True if the command has named only its folder, which may also hold pictures that are no cards.
    pub(super) is_from_folder: bool,
}

/// The named files, and the files in and below the named folders that may be cards, in the order of their names.
pub(super) fn card_files(named_paths: &[PathBuf]) -> anyhow::Result<Vec<FoundCardFile>> {
    let mut files = Vec::new();
    for path in named_paths {
        let is_from_folder = path.is_dir();
        let paths = if is_from_folder {
            cards_in_folder(path)?
        } else {
            vec![path.clone()]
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

/// Lists the files in and below a folder that may be cards. If the folder is or contains SillyTavern's data, only the
/// files in its `characters` folders are listed, because its presets would be mistaken for cards.
fn cards_in_folder(folder: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let mut files = files_below(folder)?;
    let user_dirs: BTreeSet<_> = files
        .iter()
        .filter_map(|file| Some(file.parent()?.parent()?.to_owned()))
        .filter(|dir| dir.starts_with(folder) && is_of_silly_tavern(dir))
        // An update of SillyTavern leaves a copy of the old data there.
        .filter(|dir| !dir.starts_with(folder.join("backups")))
        .collect();
    if user_dirs.is_empty() {
        return Ok(files);
    }

    files.retain(|file| {
        user_dirs
            .iter()
            .any(|dir| file.parent() == Some(&dir.join("characters")))
    });
    eprintln!(
        "note: '{}' holds SillyTavern's data, of which this command takes only the cards. To bring the chats, lorebooks and \
         personas too, drop the folder on the page, under Characters",
        folder.display()
    );
    Ok(files)
}

/// True for the folder in which SillyTavern keeps one user's data.
fn is_of_silly_tavern(folder: &Path) -> bool {
    folder.join("characters").is_dir()
        && (folder.join("settings.json").is_file() || folder.join("chats").is_dir())
}

/// Lists the files in and below a folder that have a card's extension. Hidden entries are left out, and links to
/// folders are not followed.
fn files_below(folder: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let mut entries = fs::read_dir(folder)
        .and_then(Iterator::collect::<Result<Vec<_>, _>>)
        .with_context(|| format!("'{}' can't be read", folder.display()))?;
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_silly_taverns_folder_only_the_cards_are_found() {
        let root = tempfile::tempdir().unwrap();
        let user = root.path().join("data/default-user");
        for file in [
            "characters/Amy.png",
            "characters/Amy/joy.png",
            "context/Blank.json",
            "settings.json",
            "secrets.json",
        ] {
            let path = user.join(file);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, "{}").unwrap();
        }

        for folder in [root.path(), &user] {
            assert_eq!(
                cards_in_folder(folder).unwrap(),
                [user.join("characters/Amy.png")]
            );
        }
    }
}
