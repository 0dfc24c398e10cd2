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

    #[test]
    fn a_device_keeps_its_permissions() {
        let before = mode(Path::new("/dev/null"));
        create(Path::new("/dev/null")).unwrap();
        assert_eq!(mode(Path::new("/dev/null")), before);
    }
}
