//! The files of a draft on the command line: the draft itself, its world, and a lock.

use anyhow::{Context, bail};
use parlor_console::output::unwritable;
use parlor_drafting::DraftedWorld;
use parlor_server::drafting::DraftFile;
use std::fs::{self, File};
use std::path::PathBuf;

const DRAFT_ENDING: &str = ".draft.json";
const WORLD_ENDING: &str = ".toml";

pub(super) struct DraftFiles {
    /// The path of both files without their endings, by which commands name the draft.
    pub(super) stem: String,
    pub(super) draft: DraftFile,
    pub(super) world: PathBuf,
}

/// The lock on a draft. Dropping it releases the lock and deletes its file.
pub(super) struct DraftHold {
    path: PathBuf,
    _file: File,
}

impl Drop for DraftHold {
    fn drop(&mut self) {
        // A file that stays behind does no harm.
        let _ = fs::remove_file(&self.path);
    }
}

impl DraftFiles {
    /// The files of the draft called `name`, which may also be the path of either file.
    pub(super) fn of(name: &str) -> Self {
        let stem = name
            .strip_suffix(DRAFT_ENDING)
            .or(name.strip_suffix(WORLD_ENDING))
            .unwrap_or(name);
        Self {
            stem: stem.to_owned(),
            draft: DraftFile(format!("{stem}{DRAFT_ENDING}").into()),
            world: format!("{stem}{WORLD_ENDING}").into(),
        }
    }

    /// Keeps other processes from changing the draft, until the result is dropped.
    pub(super) fn hold(&self) -> anyhow::Result<DraftHold> {
        let path = self.draft.0.with_extension("lock");
        let mut options = File::options();
        options.write(true).create(true).truncate(false);
        let file = parlor_os::files::open_locked(&path, &mut options);
        let Some(file) = file.with_context(|| unwritable(&path))? else {
            bail!(
                "another process is drafting '{}': wait for it, or stop it",
                self.stem
            );
        };
        Ok(DraftHold { path, _file: file })
    }

    /// The text of the world's file, if there is one that the draft has not written.
    pub(super) fn foreign_text(&self, draft: &DraftedWorld) -> anyhow::Result<Option<String>> {
        if !self.world.exists() {
            return Ok(None);
        }
        let text = parlor_world_files::read_text(&self.world)?;
        if draft.has_produced(&text) {
            return Ok(None);
        }
        Ok(Some(text))
    }

    pub(super) fn refuse_to_replace<T>(&self) -> anyhow::Result<T> {
        bail!(
            "'{}' has text that the draft has not written: move it away, or replace it with --force",
            self.world.display()
        )
    }
}

/// The drafts in the current directory that can be read.
pub(super) fn drafts_here() -> Vec<DraftedWorld> {
    // The two `flatten` calls skip a directory and entries that can't be read.
    fs::read_dir(".")
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path())
        .filter(|path| path.to_string_lossy().ends_with(DRAFT_ENDING) && path.is_file())
        .filter_map(|path| DraftFile(path).read().ok())
        .collect()
}
