//! Private files: what people said, and keys. Only their owner can access them, whatever the umask is.
//!
//! There is one exception. Kubernetes hands over a volume with an `fsGroup` as a directory that another user made
//! for a group (set-group-ID and group-writable). The next process there may run as another user in that group, so
//! the files in it are accessible to the group, and to nobody else.

use crate::OpenDirectory;
use std::fs::{self, DirBuilder, File, Metadata, OpenOptions, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::Path;

/// The permissions of a file that only its owner may access.
const FILE: u32 = 0o600;
const DIRECTORY: u32 = 0o700;
/// Read, write and execute, for the owner, the group and everybody.
const PERMISSION_BITS: u32 = 0o777;
const OWNER_READ_WRITE: u32 = 0o600;
/// Set-group-ID, and writable for the group.
const GROUP_DIRECTORY: u32 = 0o2020;
const GROUP_AND_OTHER_BITS: u32 = 0o077;
/// The sticky bit: anyone may add files but delete only their own, as in `/tmp`.
const STICKY_BIT: u32 = 0o1000;

/// Creates a file, or truncates an existing one.
///
/// # Errors
/// The same as `File::create`.
pub fn create(path: &Path) -> io::Result<File> {
    open(
        path,
        OpenOptions::new().write(true).create(true).truncate(true),
    )
}

/// Opens a file and, if it already existed, removes other users' permissions on it.
///
/// # Errors
/// The same as `OpenOptions::open`.
pub fn open(path: &Path, options: &mut OpenOptions) -> io::Result<File> {
    let file = options.mode(FILE).open(path)?;
    // Another user's file can't be restricted; a caller that needs to know calls `restrict`.
    restrict(path)?;
    Ok(file)
}

/// Options under which a new file is private, and an existing one keeps its permissions.
pub fn options() -> OpenOptions {
    let mut options = OpenOptions::new();
    options.mode(FILE);
    options
}

/// Creates a directory and any missing parents. An existing directory is left unchanged.
///
/// # Errors
/// The same as `std::fs::create_dir_all`.
pub fn create_dir(path: &Path) -> io::Result<()> {
    DirBuilder::new()
        .recursive(true)
        .mode(DIRECTORY)
        .create(path)
}

/// Removes other users' permissions on a file. Returns false if they keep some, because the file belongs to another
/// user or its file system has no permissions. Devices and pipes are left alone. Does not open the file, because
/// closing any descriptor of a file drops all of the process's locks on it, including SQLite's.
///
/// # Errors
/// Fails if the file's metadata can't be read.
pub fn restrict(path: &Path) -> io::Result<bool> {
    let metadata = path.metadata()?;
    if !metadata.is_file() {
        return Ok(true);
    }

    let mode = metadata.mode() & PERMISSION_BITS;
    let wanted_mode = wanted_permissions(path, &metadata)?;
    if mode == wanted_mode {
        return Ok(true);
    }

    match fs::set_permissions(path, Permissions::from_mode(wanted_mode)) {
        // The mode can't be changed, so the file is private only if it has no bits beyond the wanted ones.
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {
            Ok(mode & !wanted_mode == 0)
        }
        changed => changed.map(|()| true),
    }
}

/// True if other users have permissions on the file that they should not have.
///
/// # Errors
/// Fails if its directory's metadata can't be read.
pub fn is_open_to_others(path: &Path, metadata: &Metadata) -> io::Result<bool> {
    let allowed = wanted_permissions(path, metadata)? | OWNER_READ_WRITE;
    Ok(metadata.mode() & PERMISSION_BITS & !allowed != 0)
}

/// The permissions that a file at this path should have.
fn wanted_permissions(path: &Path, metadata: &Metadata) -> io::Result<u32> {
    let parent = path
        .parent()
        .filter(|parent| !parent.as_os_str().is_empty())
        .unwrap_or(Path::new("."))
        .metadata()?;
    let owner_bits = metadata.mode() & OWNER_READ_WRITE;
    let is_shared_with_group =
        parent.mode() & GROUP_DIRECTORY == GROUP_DIRECTORY && parent.uid() != metadata.uid();
    Ok(if is_shared_with_group {
        // The group gets the same permissions as the owner.
        owner_bits | owner_bits >> 3
    } else {
        owner_bits
    })
}

/// Describes a directory if other users may look into it. A Kubernetes volume doesn't count.
///
/// # Errors
/// Fails if its metadata can't be read.
pub fn open_directory(dir: &Path) -> io::Result<Option<OpenDirectory>> {
    let metadata = dir.metadata()?;
    let mode = metadata.mode() & 0o7777;
    let is_volume = mode & GROUP_DIRECTORY == GROUP_DIRECTORY
        && metadata.uid() != rustix::process::geteuid().as_raw();
    let is_open = mode & GROUP_AND_OTHER_BITS != 0 && !is_volume;
    Ok(is_open.then_some(OpenDirectory {
        mode,
        is_shared: mode & STICKY_BIT != 0,
    }))
}

/// Makes a directory private if an earlier version created it, and returns whether it did. The names of all files
/// that those versions kept there begin with one of `own_prefixes`.
pub fn restrict_old_directory(dir: &Path, own_prefixes: &[&str]) -> bool {
    let Ok(metadata) = dir.metadata() else {
        return false;
    };
    if metadata.mode() & GROUP_AND_OTHER_BITS == 0 {
        return false;
    }
    was_made_by_parlor(dir, &metadata, own_prefixes).unwrap_or_default()
        && fs::set_permissions(dir, Permissions::from_mode(DIRECTORY)).is_ok()
}

/// Whether an earlier version created the directory. Those left permissions to the umask, so such a directory has
/// the umask's permissions and holds only Parlor's files, at least one of them readable by others. Current versions
/// make their files private, whoever created the directory.
fn was_made_by_parlor(dir: &Path, metadata: &Metadata, own_prefixes: &[&str]) -> io::Result<bool> {
    if metadata.mode() & 0o7777 != 0o777 & !umask() {
        return Ok(false);
    }

    let mut has_open_file = false;
    for file in fs::read_dir(dir)? {
        let file = file?;
        let name = file.file_name();
        let is_ours = own_prefixes
            .iter()
            .any(|prefix| name.as_encoded_bytes().starts_with(prefix.as_bytes()));
        if !is_ours {
            return Ok(false);
        }
        let file_metadata = file.metadata()?;
        has_open_file |= file_metadata.mode() & GROUP_AND_OTHER_BITS != 0
            && file_metadata.uid() == metadata.uid();
    }
    Ok(has_open_file)
}

/// The process's umask, read from `/proc` because the system call would change it for a moment.
fn umask() -> u32 {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    status
        .lines()
        .find_map(|line| line.strip_prefix("Umask:"))
        .and_then(|mask| u32::from_str_radix(mask.trim(), 8).ok())
        .unwrap_or(0o022)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mode(path: &Path) -> u32 {
        fs::metadata(path).unwrap().mode() & 0o7777
    }

    fn scratch(name: &str) -> std::path::PathBuf {
        let name = format!("parlor-private-{name}-{}", std::process::id());
        let path = std::env::temp_dir().join(name);
        let _ = fs::remove_dir_all(&path);
        create_dir(&path.join("within")).unwrap();
        path
    }

    #[test]
    fn new_and_existing_files_are_restricted_to_their_owner() {
        let dir = scratch("made");
        assert_eq!(
            [mode(&dir), mode(&dir.join("within"))],
            [DIRECTORY, DIRECTORY]
        );

        let path = dir.join("file");
        create(&path).unwrap();
        assert_eq!(mode(&path), FILE);

        fs::set_permissions(&path, Permissions::from_mode(0o664)).unwrap();
        assert!(is_open_to_others(&path, &path.metadata().unwrap()).unwrap());
        create(&path).unwrap();
        assert_eq!(mode(&path), FILE);
        assert!(!is_open_to_others(&path, &path.metadata().unwrap()).unwrap());
        fs::remove_dir_all(dir).unwrap();
    }

    /// The mode that a directory has afterwards, if it had `before` and held the files `others`, and `parlor.db` with
    /// the mode `database`.
    fn mode_after_restricting(before: u32, database: Option<u32>, others: &[&str]) -> u32 {
        let scratch = tempfile::tempdir().unwrap();
        let dir = scratch.path();
        for name in others {
            fs::write(dir.join(name), "").unwrap();
        }
        if let Some(mode) = database {
            let file = dir.join("parlor.db");
            fs::write(&file, "").unwrap();
            fs::set_permissions(file, Permissions::from_mode(mode)).unwrap();
        }
        fs::set_permissions(dir, Permissions::from_mode(before)).unwrap();

        restrict_old_directory(dir, &["parlor.db"]);
        mode(dir)
    }

    #[test]
    fn only_a_directory_created_by_an_earlier_version_is_made_private() {
        let usual = 0o777 & !umask();
        assert_eq!(mode_after_restricting(usual, Some(0o644), &[]), DIRECTORY);
        assert_eq!(mode_after_restricting(usual, Some(0o600), &[]), usual);
        assert_eq!(mode_after_restricting(usual, None, &[]), usual);
        assert_eq!(
            mode_after_restricting(usual, Some(0o644), &["letter.txt"]),
            usual
        );
        assert_eq!(mode_after_restricting(0o770, Some(0o644), &[]), 0o770);
        assert_eq!(mode_after_restricting(0o1777, Some(0o644), &[]), 0o1777);
    }

    #[test]
    fn a_device_keeps_its_permissions() {
        let before = mode(Path::new("/dev/null"));
        create(Path::new("/dev/null")).unwrap();
        assert_eq!(mode(Path::new("/dev/null")), before);
    }
}
