//! The files that a backup holds besides the store: all that was made or set on the page, and copies of the world files
//! that the server was started with. Keys stay out.
//!
//! A backup is the store as its database writes it, followed by a marker and a zip. SQLite and `pg_restore` ignore what
//! follows their data, and `unzip` ignores what comes before. The zip's comment, with which the file ends, gives the
//! length of the store. A backup of an earlier release is the store alone.

mod packing;
mod placing;
mod reading;

pub use packing::{PackedFiles, append};
pub use placing::{ExistingFiles, StagedFiles};
pub use reading::BackupLayout;

use crate::data_dir::{MODEL_FILE, PAGE_SETTINGS_FILES};
use chrono::{DateTime, Utc};
use parlor_world_files::own::{EARLIER_WORLDS_DIR, OWN_WORLDS_DIR};
use std::collections::BTreeMap;

/// Stands between the store and the zip, so that a backup whose end is missing isn't taken for one without files.
const MARKER: &[u8] = b"\0\xffParlor's files follow\xfe\0";
/// The zip's comment is this, and the length of the store in 20 digits.
const FOOTER_PREFIX: &str = "Parlor backup, store bytes: ";
const FOOTER_BYTES: usize = FOOTER_PREFIX.len() + 20;

/// The zip's directory with the contents of the data directory.
const DATA: &str = "data";
/// The zip's directory with a directory for each world that the server was started with.
const STARTED: &str = "started";
/// The zip's file with the [`ModifiedTimes`].
const TIMES: &str = "modified.json";

/// When each file of the zip was last changed. The editor shows that for earlier versions.
type ModifiedTimes = BTreeMap<String, DateTime<Utc>>;

/// The entries of the data directory that a backup holds.
fn data_entries() -> impl Iterator<Item = &'static str> {
    [OWN_WORLDS_DIR, EARLIER_WORLDS_DIR, MODEL_FILE]
        .into_iter()
        .chain(PAGE_SETTINGS_FILES)
}

#[cfg(test)]
mod tests;
