//! The file that remembers which worlds were opened.
//!
//! One data directory can be used with different sets of worlds, so each list is stored under the worlds that the
//! server was started with: `{"friends": ["hogwarts"]}` adds nothing to `parlor up marla.toml`.

use crate::data_dir::{OPENED_WORLDS_FILE, replace_file};
use anyhow::Context;
use parlor_model::Slug;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

/// The worlds that were opened beside those that a server was `started` with, in their order.
pub(super) fn read(dir: &Path, started: &[Slug]) -> Vec<String> {
    read_all(dir).remove(&key(started)).unwrap_or_default()
}

/// Records that several worlds are started together, so that a restore can print that command.
pub(super) fn note_start(dir: &Path, started: &[Slug]) {
    if started.len() > 1
        && dir.is_dir()
        && !read_all(dir).contains_key(&key(started))
        && let Err(error) = write(dir, started, Vec::new())
    {
        tracing::debug!(%error, "a backup won't know that these worlds are started together");
    }
}

pub(super) fn write(dir: &Path, started: &[Slug], opened: Vec<String>) -> anyhow::Result<()> {
    let mut lists = read_all(dir);
    lists.insert(key(started), opened);
    // An empty list is kept only under a key that names several worlds: see `note_start`.
    lists.retain(|started, opened| !opened.is_empty() || started.contains(' '));
    let path = dir.join(OPENED_WORLDS_FILE);
    replace_file(&path, &serde_json::to_string_pretty(&lists)?).with_context(|| {
        format!(
            "'{}' can't be written, so this would not last: make it writable, or set --data-dir",
            path.display()
        )
    })
}

/// The opened worlds, by the names of the worlds that a server was started with, which are separated by spaces.
pub fn read_all(dir: &Path) -> BTreeMap<String, Vec<String>> {
    let path = dir.join(OPENED_WORLDS_FILE);
    let lists = match std::fs::read(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return BTreeMap::new(),
        bytes => bytes.and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)),
    };
    lists.unwrap_or_else(|error| {
        tracing::warn!(path = %path.display(), %error, "the list of opened worlds can't be read: open them again");
        BTreeMap::new()
    })
}

fn key(started: &[Slug]) -> String {
    let names: BTreeSet<_> = started.iter().map(Slug::as_str).collect();
    Vec::from_iter(names).join(" ")
}
