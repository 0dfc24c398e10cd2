//! The data directory, which with all its contents is private to the server.

use anyhow::Context;
use parlor_model::{container, private};
use std::fs::{self, Metadata, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;

/// The file that a server holds locked while it uses the embedded default.
pub(crate) const LOCK_FILE: &str = "server.lock";
/// The name prefixes of all files that Parlor keeps there.
const OWN_FILE_PREFIXES: [&str; 3] = ["parlor.db", LOCK_FILE, "signing-key.pem"];
const PRIVATE_MODE: u32 = 0o700;
const GROUP_AND_OTHER_BITS: u32 = 0o077;
/// The sticky bit: anyone may add files but delete only their own, as in `/tmp`.
const STICKY_BIT: u32 = 0o1000;
/// Set-group-ID and group-writable, which is how Kubernetes mounts a volume.
const VOLUME_BITS: u32 = 0o2020;

/// Creates the directory if it is missing. An existing one keeps the permissions it was given, with a warning if
/// they let others in.
pub fn make(dir: &Path) -> anyhow::Result<()> {
    let name = dir.display();
    let context = || format!("the data directory '{name}' can't be made: set --data-dir");
    if !dir.exists() {
        return private::create_dir(dir).with_context(context);
    }

    mend(dir);
    let metadata = dir.metadata().with_context(context)?;
    let mode = metadata.mode() & 0o7777;
    let is_volume =
        mode & VOLUME_BITS == VOLUME_BITS && metadata.uid() != rustix::process::geteuid().as_raw();

    if mode & GROUP_AND_OTHER_BITS != 0 && !is_volume {
        let remedy = if mode & STICKY_BIT != 0 {
            "choose one for Parlor alone with --data-dir".to_owned()
        } else if container::is_inside() {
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
    path.parent().map_or(Ok(()), private::create_dir)?;
    let part = path.with_added_extension("part");
    let replaced = private::create(&part).and_then(|mut file| {
        writeln!(file, "{text}")?;
        file.sync_all()?;
        fs::rename(&part, path)
    });

    if replaced.is_err() {
        // The temporary file may not have been created.
        let _ = fs::remove_file(&part);
    }
    replaced
}

/// Makes a directory private if an earlier version created it, where that is possible.
pub(crate) fn mend(dir: &Path) {
    let is_open = |metadata: &Metadata| metadata.mode() & GROUP_AND_OTHER_BITS != 0;
    let Some(metadata) = dir.metadata().ok().filter(is_open) else {
        return;
    };
    if was_made_by_parlor(dir, &metadata).unwrap_or_default()
        && fs::set_permissions(dir, Permissions::from_mode(PRIVATE_MODE)).is_ok()
    {
        tracing::info!(dir = %dir.display(), "made the data directory private");
    }
}

/// Whether an earlier version created the directory. Those left permissions to the umask, so such a directory has
/// the umask's permissions and holds only Parlor's files, at least one of them readable by others. Current versions
/// make their files private, whoever created the directory.
fn was_made_by_parlor(dir: &Path, metadata: &Metadata) -> io::Result<bool> {
    if metadata.mode() & 0o7777 != 0o777 & !umask() {
        return Ok(false);
    }

    let mut is_old = false;
    for file in fs::read_dir(dir)? {
        let file = file?;
        let name = file.file_name();
        let is_ours = |ours: &&str| name.as_encoded_bytes().starts_with(ours.as_bytes());
        if !OWN_FILE_PREFIXES.iter().any(is_ours) {
            return Ok(false);
        }
        let file = file.metadata()?;
        is_old |= file.mode() & GROUP_AND_OTHER_BITS != 0 && file.uid() == metadata.uid();
    }
    Ok(is_old)
}

/// The process's umask, read from `/proc` because the system call would change it for a moment.
fn umask() -> u32 {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| line.strip_prefix("Umask:"));
    let mask = mask.and_then(|mask| u32::from_str_radix(mask.trim(), 8).ok());
    mask.unwrap_or(0o022)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::PathBuf;
    use tempfile::TempDir;

    /// A directory with this mode and the files in `others`, plus `parlor.db` with the mode `database`, if given.
    fn directory(mode: u32, database: Option<u32>, others: &[&str]) -> (TempDir, PathBuf) {
        let scratch = tempfile::tempdir().unwrap();
        let dir = scratch.path().join("data");
        fs::create_dir(&dir).unwrap();
        for name in others {
            fs::write(dir.join(name), "").unwrap();
        }
        if let Some(mode) = database {
            let file = dir.join("parlor.db");
            fs::write(&file, "").unwrap();
            fs::set_permissions(file, Permissions::from_mode(mode)).unwrap();
        }
        fs::set_permissions(&dir, Permissions::from_mode(mode)).unwrap();
        (scratch, dir)
    }

    fn mode_after_make(mode: u32, database: Option<u32>, others: &[&str]) -> u32 {
        let (_scratch, dir) = directory(mode, database, others);
        make(&dir).unwrap();
        dir.metadata().unwrap().mode() & 0o7777
    }

    #[test]
    fn only_a_directory_created_by_an_earlier_version_is_made_private() {
        let usual = 0o777 & !umask();
        assert_eq!(mode_after_make(usual, Some(0o644), &[]), PRIVATE_MODE);
        assert_eq!(mode_after_make(usual, Some(0o600), &[]), usual);
        assert_eq!(mode_after_make(usual, None, &[]), usual);
        assert_eq!(mode_after_make(usual, Some(0o644), &["letter.txt"]), usual);
        assert_eq!(mode_after_make(0o770, Some(0o644), &[]), 0o770);
        assert_eq!(mode_after_make(0o1777, Some(0o644), &[]), 0o1777);
    }

    #[test]
    fn a_new_directory_is_private() {
        let scratch = tempfile::tempdir().unwrap();
        let dir = scratch.path().join("share/parlor");
        make(&dir).unwrap();
        assert_eq!(dir.metadata().unwrap().mode() & 0o7777, PRIVATE_MODE);
    }
}
