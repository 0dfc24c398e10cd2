//! The file that remembers which worlds were opened.
//!
//! One data directory can be used with different sets of worlds, so each list is stored under the worlds that the
//! server was started with: `{"friends": ["hogwarts"]}` adds nothing to `parlor up marla.toml`.

use crate::data_dir::replace_file;
use anyhow::Context;
use parlor_model::Slug;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

const FILE: &str = "opened-worlds.json";

/// The worlds that were opened beside those that a server was `started` with, in their order.
pub(super) fn read(dir: &Path, started: &[Slug]) -> Vec<String> {
    read_all(dir).remove(&key(started)).unwrap_or_default()
}

pub(super) fn write(dir: &Path, started: &[Slug], opened: Vec<String>) -> anyhow::Result<()> {
    let mut all = read_all(dir);
    all.insert(key(started), opened);
    all.retain(|_, opened| !opened.is_empty());
    let path = dir.join(FILE);
    replace_file(&path, &serde_json::to_string_pretty(&all)?).with_context(|| {
        format!(
            "'{}' can't be written, so this would not last: make it writable, or set --data-dir",
            path.display()
        )
    })
}

fn read_all(dir: &Path) -> BTreeMap<String, Vec<String>> {
    let path = dir.join(FILE);
    let all = match std::fs::read(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return BTreeMap::new(),
        bytes => bytes.and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)),
    };
    all.unwrap_or_else(|error| {
        tracing::warn!(path = %path.display(), %error, "the list of opened worlds can't be read: open them again");
        BTreeMap::new()
    })
}

fn key(started: &[Slug]) -> String {
    let names: BTreeSet<_> = started.iter().map(Slug::as_str).collect();
    Vec::from_iter(names).join(" ")
}
