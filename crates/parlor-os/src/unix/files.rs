//! Locks, renaming, free space, and the names that a file may have.

use rustix::fs::{Access, access, statvfs};
use std::fs::{self, File, OpenOptions, TryLockError};
use std::io;
use std::path::{Path, PathBuf};

/// Checks that this system can have a file at this path. Call it before using a name that comes from a world or a
/// person. Unix needs no check, because it reports a bad name itself.
///
/// # Errors
/// On Windows, names the part of the path that is forbidden there.
pub fn check_name(_path: &Path) -> io::Result<()> {
    Ok(())
}

/// The path in a form that doesn't depend on its case, if this system ignores case. Use it as a key, not to open the file.
pub fn fold_case(path: &Path) -> PathBuf {
    path.to_owned()
}

/// The file path in what follows `scheme://` in a URL.
pub fn path_in_url(path: &str) -> &str {
    path
}

/// The bytes that this user can still write on the disk of a file or directory.
///
/// # Errors
/// Fails if the path doesn't exist.
pub fn free_bytes(path: &Path) -> io::Result<u64> {
    let disk = statvfs(path)?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}

/// # Errors
/// Fails if this user can't create files in the directory.
pub fn check_writable(dir: &Path) -> io::Result<()> {
    Ok(access(dir, Access::WRITE_OK)?)
}

/// Opens a file for writing, and locks it until it is closed. Others can still read it. Returns `None` if it is
/// locked already.
///
/// # Errors
/// The same as `OpenOptions::open`.
pub fn open_locked(path: &Path, options: &mut OpenOptions) -> io::Result<Option<File>> {
    options.open(path).map(lock_file)
}

/// Locks a file. Returns `None` if somebody else holds the lock.
fn lock_file(file: File) -> Option<File> {
    match file.try_lock() {
        Err(TryLockError::WouldBlock) => None,
        // Some network file systems have no locks, which is no reason to refuse.
        Ok(()) | Err(TryLockError::Error(_)) => Some(file),
    }
}

/// Checks that no other program keeps this file from being replaced or deleted. On Unix, none can.
///
/// # Errors
/// On Windows, fails with `ResourceBusy` if the file stays open for more than a moment. A missing file is no error.
pub fn check_unused(_path: &Path) -> io::Result<()> {
    Ok(())
}

/// Renames a file or directory, and replaces a file at `to`. On Windows this may wait a moment for other readers.
///
/// # Errors
/// The same as `std::fs::rename`.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)
}

/// Renames a file and closes `held`, which is the file at either of the two paths.
///
/// # Errors
/// The same as `std::fs::rename`.
pub fn rename_and_unlock(held: File, from: &Path, to: &Path) -> io::Result<()> {
    let renamed = fs::rename(from, to);
    drop(held);
    renamed
}

/// A lock on a directory, which lasts until it is dropped or the process ends.
pub struct DirectoryLock(File);

impl DirectoryLock {
    /// Returns `None` if the directory is locked already.
    ///
    /// # Errors
    /// Fails if the directory can't be opened.
    pub fn take(dir: &Path) -> io::Result<Option<Self>> {
        Ok(lock_file(File::open(dir)?).map(Self))
    }

    /// Writes the directory's list of names to disk, so that a rename in it survives a power failure.
    ///
    /// # Errors
    /// The same as `File::sync_all`.
    pub fn sync(&self) -> io::Result<()> {
        self.0.sync_all()
    }
}
