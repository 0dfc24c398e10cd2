//! The data directory, which with all its contents is private to the server.

use anyhow::Context;
use parlor_model::process::container;
use parlor_os::{OpenDirectory, private};
use std::fs;
use std::io::{self, Write};
use std::path::Path;

/// The file that a server holds locked while it uses the embedded default.
pub(crate) const LOCK_FILE: &str = "server.lock";
/// The file that records which store the server uses.
pub(crate) const STORE_NOTE_FILE: &str = "store-in-use.txt";
/// The file that servers hold locked while their store is the directory's own file.
pub(crate) const OWN_STORE_LOCK_FILE: &str = "store-in-use.lock";
/// The file in the default data directory that records the directory and the store of this user's latest server.
pub(crate) const LATEST_SERVER_FILE: &str = "latest-server.json";
/// The model that was connected on the page.
pub(crate) const MODEL_FILE: &str = "model.json";
pub(crate) const LIMITS_FILE: &str = "model-limits.json";
pub(crate) const OPENED_WORLDS_FILE: &str = "opened-worlds.json";
pub(crate) const OWN_LIFE_FILE: &str = "own-life.json";
/// The files that hold what was set on the page, and no key. A backup has them as they are.
pub(crate) const PAGE_SETTINGS_FILES: [&str; 3] = [LIMITS_FILE, OPENED_WORLDS_FILE, OWN_LIFE_FILE];

/// Creates the directory if it is missing. An existing one keeps the permissions it was given, with a warning if
/// they let others in.
pub fn make(dir: &Path) -> anyhow::Result<()> {
    let name = dir.display();
    let context = || format!("the data directory '{name}' can't be made: set --data-dir");
    if !dir.exists() {
        return private::create_dir(dir).with_context(context);
    }

    if let Some(OpenDirectory { mode, is_shared }) =
        private::open_directory(dir).with_context(context)?
    {
        let remedy = if is_shared {
            "choose one for Parlor alone with --data-dir".to_owned()
        } else if container::is_in_container() {
            "on the host, run  chmod 700  on the directory that is mounted there, or for a volume  \
             docker run --rm -v VOLUME:/data busybox chmod 700 /data"
                .to_owned()
        } else {
            format!("if it is for Parlor alone, run  chmod 700 '{name}'")
        };
        tracing::warn!(
            "others may look into the data directory '{name}' (its permissions are {mode:o}), though not into the \
             files that Parlor makes there: {remedy}"
        );
    }
    Ok(())
}

/// Replaces a private file atomically, so that a crash leaves either the old text or the new one.
pub(crate) fn replace_file(path: &Path, text: &str) -> io::Result<()> {
    if let Some(dir) = path.parent() {
        private::create_dir(dir)?;
    }
    let temporary = path.with_added_extension("part");
    let replaced = private::create(&temporary).and_then(|mut file| {
        writeln!(file, "{text}")?;
        file.sync_all()?;
        parlor_os::files::rename(&temporary, path)
    });

    if replaced.is_err() {
        // The temporary file may not have been created.
        let _ = fs::remove_file(&temporary);
    }
    replaced
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_directory_is_private() {
        let scratch = tempfile::tempdir().unwrap();
        let dir = scratch.path().join("share/parlor");
        make(&dir).unwrap();
        assert!(dir.is_dir());
        assert_eq!(private::open_directory(&dir).unwrap(), None);
    }
}
