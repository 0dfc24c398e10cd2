//! A world's file on disk, and its earlier versions.

use crate::process::registry::RunningFile;
use parlor_model::Slug;
use parlor_os::private;
use parlor_services::world_editor::{
    EarlierVersion, EditorError, EditorResult, WORLD_TEXT_BYTES_MAX,
};
use parlor_world_files::{directory_of, footprint};
use sha2::{Digest, Sha256};
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// How many earlier versions of a file are kept.
const EARLIER_MAX: usize = 20;
/// The number of the version that runs, while the file holds another. Stored versions count from 1.
const RUNNING: u32 = 0;

pub(super) struct EditedFile {
    pub(super) name: Slug,
    pub(super) path: PathBuf,
    /// True if the world was made on the page, and so has a directory of its own.
    pub(super) is_own: bool,
    pub(super) running: Option<RunningFile>,
    /// The directory for its earlier versions, and for pictures that were replaced.
    pub(super) history: PathBuf,
}

/// A short hash of a text, by which a save notices that the file has changed meanwhile.
pub(super) fn version_of(text: &str) -> String {
    hex::encode(&Sha256::digest(text)[..12])
}

/// A text with the line ends that a browser's text field has.
pub(super) fn with_plain_line_ends(text: &str) -> String {
    text.replace("\r\n", "\n")
}

pub(super) fn check_size(text: &str) -> EditorResult<()> {
    check_length(text.len())?;
    footprint::check_toml(text).map_err(|error| {
        EditorError::Unusable(format!("the world file can't be used on the page: {error}"))
    })
}

pub(super) fn check_length(bytes: usize) -> EditorResult<()> {
    if bytes <= WORLD_TEXT_BYTES_MAX {
        return Ok(());
    }
    Err(EditorError::Unusable(format!(
        "the world file is larger than {} MiB, which is the most that the page edits: use a text editor on the \
         server's machine",
        WORLD_TEXT_BYTES_MAX >> 20
    )))
}

impl EditedFile {
    pub(super) fn new(
        name: Slug,
        path: PathBuf,
        is_own: bool,
        running: Option<RunningFile>,
        data_dir: &Path,
    ) -> Self {
        let history = if is_own {
            directory_of(&path).join(parlor_world_files::own::OWN_HISTORY_DIR)
        } else {
            parlor_world_files::own::history_of_started(data_dir, &name, &path)
        };
        Self {
            name,
            path,
            is_own,
            running,
            history,
        }
    }

    /// The text on disk, with plain line ends.
    pub(super) fn text(&self) -> EditorResult<String> {
        Ok(with_plain_line_ends(&self.raw_text()?))
    }

    fn raw_text(&self) -> EditorResult<String> {
        let text = parlor_world_files::read_text(&self.path)
            .map_err(|error| EditorError::Refused(format!("{error:#}")))?;
        check_size(&text)?;
        Ok(text)
    }

    /// Returns the text on disk with its own line ends, if it still has this version.
    pub(super) fn check_version(&self, version: &str) -> EditorResult<String> {
        let text = self.raw_text()?;
        if version_of(&with_plain_line_ends(&text)) != version {
            return Err(EditorError::ChangedMeanwhile);
        }
        Ok(text)
    }

    /// The versions that can be brought back, given the `current` text.
    pub(super) fn earlier_versions(&self, current: &str) -> Vec<EarlierVersion> {
        let running = self
            .running_text()
            .filter(|running| running != current)
            .map(|_| EarlierVersion {
                number: RUNNING,
                replaced_at: None,
            });
        let stored = self.stored_numbers().into_iter().map(|number| {
            let modified = self
                .stored_path(number)
                .metadata()
                .and_then(|file| file.modified());
            EarlierVersion {
                number,
                replaced_at: modified.ok().map(Into::into),
            }
        });
        running.into_iter().chain(stored).collect()
    }

    pub(super) fn earlier_text(&self, number: u32) -> EditorResult<String> {
        let text = match number {
            RUNNING => self.running_text(),
            _ => fs::read_to_string(self.stored_path(number)).ok(),
        };
        text.ok_or_else(|| {
            EditorError::Unknown(format!(
                "'{}' has no version {number}: the latest {EARLIER_MAX} are kept",
                self.name
            ))
        })
    }

    /// The texts of the running version and of all stored ones, each read when it is asked for.
    pub(super) fn earlier_texts(&self) -> impl Iterator<Item = String> {
        std::iter::once(RUNNING)
            .chain(self.stored_numbers())
            .filter_map(|number| self.earlier_text(number).ok())
    }

    fn running_text(&self) -> Option<String> {
        Some(with_plain_line_ends(&self.running.as_ref()?.text))
    }

    /// Replaces the file if it still has this version, and keeps the old text. A crash leaves the old file or the new one.
    pub(super) fn replace(&self, text: &str, version: &str) -> EditorResult<()> {
        let old_text = self.check_version(version)?;
        let plain_old_text = with_plain_line_ends(&old_text);
        if plain_old_text == text {
            return Ok(());
        }

        // If the file was broken by hand, the version that still runs exists nowhere else.
        let running = self
            .running_text()
            .filter(|running| *running != plain_old_text && running != text);
        for earlier in running.iter().chain([&plain_old_text]) {
            self.add_to_history(earlier)
                .map_err(|error| unwritable(&self.history, &error))?;
        }

        let text = if old_text.contains("\r\n") {
            text.replace('\n', "\r\n")
        } else {
            text.to_owned()
        };
        write_whole(&self.path, text.as_bytes()).map_err(|error| self.unwritable(&error))
    }

    pub(super) fn unwritable(&self, error: &io::Error) -> EditorError {
        unwritable(&self.path, error)
    }

    /// Stores a text as the latest earlier version, unless it is that already, and removes those beyond
    /// [`EARLIER_MAX`].
    pub(super) fn add_to_history(&self, text: &str) -> io::Result<()> {
        private::create_dir(&self.history)?;
        let numbers = self.stored_numbers();
        let is_latest = numbers.first().is_some_and(|latest| {
            self.earlier_text(*latest)
                .is_ok_and(|stored| stored == text)
        });
        if is_latest {
            return Ok(());
        }

        let next = numbers.first().map_or(1, |latest| latest.saturating_add(1));
        write_whole(&self.stored_path(next), text.as_bytes())?;
        // `numbers` lacks the new version, so one fewer of them stays.
        numbers
            .iter()
            .skip(EARLIER_MAX - 1)
            .try_for_each(|old| fs::remove_file(self.stored_path(*old)))
    }

    fn stored_path(&self, number: u32) -> PathBuf {
        self.history.join(format!("{number}.toml"))
    }

    /// The numbers of the stored versions, the latest first.
    fn stored_numbers(&self) -> Vec<u32> {
        let mut numbers: Vec<u32> = fs::read_dir(&self.history)
            .into_iter()
            .flatten()
            .flatten()
            .filter_map(|entry| version_number(entry.file_name().to_str()?))
            .collect();
        numbers.sort_unstable_by(|a, b| b.cmp(a));
        numbers
    }
}

fn version_number(file_name: &str) -> Option<u32> {
    file_name.strip_suffix(".toml")?.parse().ok()
}

pub(super) fn unwritable(path: &Path, error: &io::Error) -> EditorError {
    let path = path.display();
    if matches!(
        error.kind(),
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded
    ) {
        return EditorError::Refused(format!(
            "'{path}' can't be written, because the disk is full: free some space on it, and try again"
        ));
    }

    let has_remedy = matches!(
        error.kind(),
        io::ErrorKind::InvalidFilename | io::ErrorKind::ResourceBusy
    );
    EditorError::Refused(if has_remedy {
        format!("'{path}' can't be written: {error}")
    } else {
        format!("'{path}' can't be written ({error}): let the server write to that directory")
    })
}

/// Writes a file so that it appears whole. An existing file keeps its permissions, and a link to it stays a link.
pub(super) fn write_whole(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
    let permissions = path.metadata().map(|file| file.permissions()).ok();
    if permissions.as_ref().is_some_and(fs::Permissions::readonly) {
        return Err(io::Error::new(
            io::ErrorKind::PermissionDenied,
            "it is read-only",
        ));
    }

    let temporary = path.with_added_extension("part");
    let written = private::create(&temporary).and_then(|mut file| {
        file.write_all(bytes)?;
        if let Some(permissions) = permissions {
            file.set_permissions(permissions)?;
        }
        file.sync_all()?;
        parlor_os::files::rename(&temporary, &path)
    });
    if written.is_err() {
        // The temporary file may not have been created.
        let _ = fs::remove_file(&temporary);
    }
    written
}
