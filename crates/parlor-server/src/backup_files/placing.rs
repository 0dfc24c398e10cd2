//! Puts the files of a backup into a data directory.

use super::{DATA, STARTED, data_entries, reading};
use crate::config::connected_model::ConnectedModel;
use crate::data_dir::MODEL_FILE;
use anyhow::Context;
use parlor_console::output::unwritable;
use parlor_model::Slug;
use parlor_os::files::rename;
use parlor_os::private;
use parlor_ports::world_records::WorldOutline;
use parlor_world_files::whereabouts::{self, RESTORED_WORLDS_DIR};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::{fs, io};

/// Where the files are unpacked, inside the data directory.
const STAGING: &str = "restoring-files";
/// Where the model of a replaced server is kept with its key, which no backup has.
const REPLACED_MODEL: &str = "replaced-model.json";

/// What becomes of the files that a data directory has already.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExistingFiles {
    /// They stay, and the backup adds what is missing.
    Keep,
    /// They belong to a store that has been replaced, and give way with it.
    Replace,
}

/// The files of a backup, unpacked but not in place yet. What is left of them is deleted when this value is dropped.
pub struct StagedFiles {
    data_dir: PathBuf,
    /// The staging directory.
    dir: PathBuf,
    existing: ExistingFiles,
}

impl StagedFiles {
    /// Checks and unpacks the files. Nothing that a server reads is changed.
    pub fn unpack(backup: &Path, data_dir: &Path) -> anyhow::Result<Self> {
        let staged = Self {
            data_dir: std::path::absolute(data_dir)?,
            dir: data_dir.join(STAGING),
            existing: ExistingFiles::Keep,
        };
        if staged.dir.exists() {
            fs::remove_dir_all(&staged.dir).with_context(|| unwritable(&staged.dir))?;
        }
        private::create_dir(&staged.dir).with_context(|| unwritable(&staged.dir))?;
        reading::unpack(backup, &staged.dir)?;
        Ok(staged)
    }

    /// Puts in place what was made or set on the page. Returns notes for the operator.
    pub fn place(&mut self, existing: ExistingFiles) -> anyhow::Result<Vec<String>> {
        self.existing = existing;
        let mut notes = self.place_model(existing)?;
        for entry in data_entries().filter(|entry| *entry != MODEL_FILE) {
            let (from, to) = (self.dir.join(DATA).join(entry), self.data_dir.join(entry));
            if existing == ExistingFiles::Replace && to.exists() {
                // The old entry moves into the staging directory, which is deleted on drop.
                rename(&to, &self.dir.join(entry)).with_context(|| unwritable(&to))?;
            }
            add_missing(&from, &to, DirectoryMerge::ByEntry, &mut notes)
                .with_context(|| unwritable(&to))?;
        }
        parlor_world_files::conversion::convert_own_worlds(&self.data_dir);
        Ok(notes)
    }

    /// Restores the connected model, and returns notes for the operator. If the data directory has a key for the same
    /// address, that key stays in use.
    fn place_model(&self, existing: ExistingFiles) -> anyhow::Result<Vec<String>> {
        let path = ConnectedModel::path(&self.data_dir);
        let mut restored = ConnectedModel::load(&self.dir.join(DATA))?;
        let present = ConnectedModel::load(&self.data_dir).ok().flatten();
        let mut notes = Vec::new();

        // Decide what becomes of the model that is connected now, and above all of its key, which no backup contains.
        match (present, &mut restored) {
            (Some(present), Some(restored)) if existing == ExistingFiles::Keep => {
                if present.model != restored.model {
                    notes.push(kept_file_note(&path));
                }
                return Ok(notes);
            }
            (Some(_), None) if existing == ExistingFiles::Keep => return Ok(notes),
            (Some(present), Some(restored))
                if present.model.shares_endpoint_with(&restored.model) =>
            {
                if present.key.is_some() {
                    restored.awaits_key = false;
                }
                restored.key = present.key;
            }
            (Some(present), _) if present.key.is_some() => {
                notes.push(self.set_model_aside(&present)?);
            }
            _ => {}
        }

        let Some(restored) = restored else {
            ConnectedModel::remove(&self.data_dir).with_context(|| unwritable(&path))?;
            return Ok(notes);
        };
        restored
            .save(&self.data_dir)
            .with_context(|| unwritable(&path))?;
        if restored.awaits_key {
            notes.push(format!(
                "the key of the model {} is not in the backup: give it again under 'Connect a model' on the page",
                restored.model
            ));
        }
        Ok(notes)
    }

    /// Moves the file of the `present` model out of the way, so that its key is not lost. Returns a note that says
    /// where the key is now.
    fn set_model_aside(&self, present: &ConnectedModel) -> anyhow::Result<String> {
        let aside = self.data_dir.join(REPLACED_MODEL);
        rename(&ConnectedModel::path(&self.data_dir), &aside)
            .with_context(|| unwritable(&aside))?;
        Ok(format!(
            "the model {} is no longer connected. Its key is in {}: delete that file when you no longer need it",
            present.model,
            aside.display()
        ))
    }

    /// Unpacks the world files that the server was started with, unless they are here as they were. `files` holds those
    /// that the operator has named, and gets the ones to start the server with. Returns notes for the operator.
    pub fn place_started(
        &self,
        outlines: &BTreeMap<Slug, WorldOutline>,
        files: &mut BTreeMap<Slug, PathBuf>,
    ) -> anyhow::Result<Vec<String>> {
        let mut notes = Vec::new();
        for (name, outline) in outlines {
            let staged_copy = self.dir.join(STARTED).join(name.as_str());
            let Some(original) = whereabouts::started_file(name, outline) else {
                continue;
            };
            if !staged_copy.is_dir() {
                continue;
            }

            let file_name = format!("{name}.toml");
            let current_file = files.get(name).cloned().or_else(|| {
                whereabouts::file_of(&self.data_dir, name, Some(outline))
                    .filter(|file| self.belongs_to_this_server(file))
            });
            let is_unchanged = current_file
                .as_ref()
                .is_some_and(|file| have_same_contents(file, &staged_copy.join(&file_name)));
            if is_unchanged {
                files.extend(current_file.map(|file| (name.clone(), file)));
                continue;
            }

            let dir = self.free_dir_for(name)?;
            rename(&staged_copy, &dir).with_context(|| unwritable(&dir))?;
            let file = dir.join(&file_name);
            notes.push(unpacked_copy_note(original, current_file.as_deref(), &file));
            // The server goes on with the current file if there is one, and else with the backup's copy.
            files.insert(name.clone(), current_file.unwrap_or(file));
        }
        Ok(notes)
    }

    /// Whether a world file can be relied on to stay with this server. After a move, a file elsewhere on this machine
    /// may belong to the old server, and be deleted with it.
    fn belongs_to_this_server(&self, file: &Path) -> bool {
        let is_in_working_dir = file.is_relative()
            || std::env::current_dir().is_ok_and(|dir| file.parent() == Some(&dir));
        self.existing == ExistingFiles::Replace
            || is_in_working_dir
            || file.starts_with(&self.data_dir)
    }

    /// A path for a restored world that doesn't exist yet: `NAME`, or else `NAME.2`, `NAME.3` and so on.
    fn free_dir_for(&self, name: &Slug) -> anyhow::Result<PathBuf> {
        let parent = self.data_dir.join(RESTORED_WORLDS_DIR);
        private::create_dir(&parent).with_context(|| unwritable(&parent))?;
        let mut dir = parent.join(name.as_str());
        let mut number = 1;
        while dir.exists() {
            number += 1;
            dir = parent.join(format!("{name}.{number}"));
        }
        Ok(dir)
    }
}

/// Tells the operator that the backup's copy of the world file `original` was unpacked to `file`. `current_file` is the
/// world's file on this machine, if it has one.
fn unpacked_copy_note(original: &Path, current_file: Option<&Path>, file: &Path) -> String {
    match current_file {
        Some(current_file) => format!(
            "'{}' has changed since the backup, and stays as it is. The backup's version is {}",
            current_file.display(),
            file.display()
        ),
        None => format!(
            "the server was started with '{}', and the backup's copy of it is now {}",
            original.display(),
            file.display()
        ),
    }
}

impl Drop for StagedFiles {
    fn drop(&mut self) {
        // The next restore removes what stays.
        let _ = fs::remove_dir_all(&self.dir);
    }
}

/// How a directory is restored if it exists in both the backup and the data directory.
#[derive(Clone, Copy, PartialEq, Eq)]
enum DirectoryMerge {
    /// It is a list of worlds or drafts, and each missing entry is added.
    ByEntry,
    /// It belongs to one world, whose files are never mixed from both sources.
    Never,
}

/// Moves `from` to `to` if nothing is there. Adds a note for everything that stays although the backup's version
/// differs.
fn add_missing(
    from: &Path,
    to: &Path,
    merge: DirectoryMerge,
    notes: &mut Vec<String>,
) -> io::Result<()> {
    if !from.exists() {
        return Ok(());
    }
    if !to.exists() {
        return rename(from, to);
    }

    if merge == DirectoryMerge::ByEntry && from.is_dir() && to.is_dir() {
        for name in names_in(from) {
            // A directory whose name begins with a dot is merged too. Any other holds one world's files, which must not
            // be mixed with those of another version.
            let entry_merge = if name.as_encoded_bytes().starts_with(b".") {
                DirectoryMerge::ByEntry
            } else {
                DirectoryMerge::Never
            };
            add_missing(&from.join(&name), &to.join(&name), entry_merge, notes)?;
        }
    } else if !have_same_contents(from, to) {
        notes.push(kept_file_note(to));
    }
    Ok(())
}

fn kept_file_note(path: &Path) -> String {
    format!(
        "'{}' was there already and stays, although the backup has another version: restore with --replace to get that",
        path.display()
    )
}

/// The sorted names in a directory. Whatever can't be read is skipped.
fn names_in(dir: &Path) -> Vec<OsString> {
    let mut names: Vec<_> = fs::read_dir(dir)
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.file_name())
        .collect();
    names.sort();
    names
}

/// True if two files are equal, or if the second directory has all files of the first.
fn have_same_contents(one: &Path, other: &Path) -> bool {
    if one.is_dir() {
        return names_in(one)
            .iter()
            .all(|name| have_same_contents(&one.join(name), &other.join(name)));
    }
    matches!((fs::read(one), fs::read(other)), (Ok(one), Ok(other)) if one == other)
}
