//! Locks, renaming, free space, and the names that a file may have.

use super::{succeeded, wide};
use crate::is_forbidden_on_windows;
use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::windows::fs::OpenOptionsExt;
use std::path::{Component, Path, PathBuf};
use std::ptr::null_mut;
use std::time::{Duration, Instant};
use windows_sys::Win32::Foundation::{ERROR_ACCESS_DENIED, ERROR_SHARING_VIOLATION};
use windows_sys::Win32::Storage::FileSystem::{
    FILE_FLAG_DELETE_ON_CLOSE, FILE_SHARE_DELETE, FILE_SHARE_READ, GetDiskFreeSpaceExW,
};

/// Windows can't lock a directory, so this file in it is locked instead.
const DIRECTORY_LOCK_FILE: &str = ".parlor.lock";
/// How long to wait for a file that is in use, and how often to try meanwhile.
const IN_USE_PATIENCE: Duration = Duration::from_secs(2);
const IN_USE_PAUSE: Duration = Duration::from_millis(5);

pub fn check_name(path: &Path) -> io::Result<()> {
    let names = path.components().filter_map(|part| match part {
        Component::Normal(name) => Some(name.to_string_lossy()),
        _ => None,
    });
    for name in names {
        if is_forbidden_on_windows(&name) {
            let remedy = if name.contains(['*', '?']) {
                "a wildcard works only outside quotes, and only if a file matches it"
            } else {
                "choose another name"
            };
            let why = format!("Windows doesn't allow the file name {name:?}: {remedy}");
            return Err(io::Error::new(io::ErrorKind::InvalidFilename, why));
        }
    }
    Ok(())
}

pub fn fold_case(path: &Path) -> PathBuf {
    path.to_string_lossy().to_lowercase().into()
}

/// A URL has a slash before the drive: `scheme:///C:/file`.
pub fn path_in_url(path: &str) -> &str {
    match path.as_bytes() {
        [b'/', drive, b':', ..] if drive.is_ascii_alphabetic() => &path[1..],
        _ => path,
    }
}

pub fn free_bytes(path: &Path) -> io::Result<u64> {
    let mut dir = std::path::absolute(path)?;
    if !dir.metadata()?.is_dir() {
        dir.pop();
    }
    // The name of a network share must end with a backslash.
    dir.push("");

    let name = wide(dir);
    let mut free = 0;
    // SAFETY: The name ends with a zero, `free` outlives the call, and the two other results are optional.
    succeeded(unsafe {
        GetDiskFreeSpaceExW(name.as_ptr(), &raw mut free, null_mut(), null_mut())
    })?;
    Ok(free)
}

/// The only reliable test is to create a file.
pub fn check_writable(dir: &Path) -> io::Result<()> {
    let probe = dir.join(format!(".parlor-{}.probe", std::process::id()));
    temporary().open(probe).map(drop)
}

/// `File::lock` would keep readers out too, so the file is opened in a mode that keeps out only other writers.
pub fn open_locked(path: &Path, options: &mut OpenOptions) -> io::Result<Option<File>> {
    check_name(path)?;
    let options = options.share_mode(FILE_SHARE_READ | FILE_SHARE_DELETE);
    match options.open(path) {
        Err(error) if error.raw_os_error() == Some(ERROR_SHARING_VIOLATION.cast_signed()) => {
            Ok(None)
        }
        opened => opened.map(Some),
    }
}

pub fn check_unused(path: &Path) -> io::Result<()> {
    retry_while_in_use(|| check_unused_now(path))
}

/// Opening a file without sharing it fails if anybody else has it open.
fn check_unused_now(path: &Path) -> io::Result<()> {
    match File::options().read(true).share_mode(0).open(path) {
        Err(error) if error.raw_os_error() == Some(ERROR_SHARING_VIOLATION.cast_signed()) => {
            let why = "another program has it open: close it there, and try again";
            Err(io::Error::new(io::ErrorKind::ResourceBusy, why))
        }
        _ => Ok(()),
    }
}

/// Windows may refuse while anybody has one of the files open: another thread, an editor or a virus scanner.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    let renamed = retry_while_in_use(|| fs::rename(from, to));
    if renamed.is_err() {
        // Windows reports an open target as "access denied", which suggests the wrong remedy.
        check_unused_now(to)?;
    }
    renamed
}

fn retry_while_in_use(attempt: impl Fn() -> io::Result<()>) -> io::Result<()> {
    let is_in_use = |error: &io::Error| {
        let code = error.raw_os_error().map(i32::cast_unsigned);
        error.kind() == io::ErrorKind::ResourceBusy
            || matches!(code, Some(ERROR_ACCESS_DENIED | ERROR_SHARING_VIOLATION))
    };

    let began = Instant::now();
    loop {
        match attempt() {
            Err(error) if is_in_use(&error) && began.elapsed() < IN_USE_PATIENCE => {
                std::thread::sleep(IN_USE_PAUSE);
            }
            result => return result,
        }
    }
}

/// Not every file system can replace a file that is open, so it is closed first.
pub fn rename_and_unlock(held: File, from: &Path, to: &Path) -> io::Result<()> {
    drop(held);
    rename(from, to)
}

pub struct DirectoryLock {
    _file: File,
}

impl DirectoryLock {
    pub fn take(dir: &Path) -> io::Result<Option<Self>> {
        let file = open_locked(&dir.join(DIRECTORY_LOCK_FILE), &mut temporary())?;
        Ok(file.map(|file| Self { _file: file }))
    }

    /// Windows documents no way to sync a directory. NTFS writes a rename to its journal.
    pub fn sync(&self) -> io::Result<()> {
        Ok(())
    }
}

/// Options for a file that Windows deletes when it is closed, even if the process is killed.
fn temporary() -> OpenOptions {
    let mut options = File::options();
    options.write(true).create(true).truncate(false);
    options.custom_flags(FILE_FLAG_DELETE_ON_CLOSE);
    options
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn drives_shares_and_dots_are_not_taken_for_forbidden_names() {
        for path in [
            r"C:\a\b.db",
            r"\\host\share\a",
            r"\\?\C:\a",
            r"..\a\.\b",
            "C:/a/b",
        ] {
            check_name(Path::new(path)).unwrap();
        }
    }

    #[test]
    fn a_file_that_another_program_holds_is_reported_as_busy() {
        let dir = tempfile::tempdir().unwrap();
        let [path, next] = ["summary.csv", "next"].map(|name| dir.path().join(name));
        check_unused(&path).unwrap();
        fs::write(&path, "old").unwrap();
        fs::write(&next, "new").unwrap();

        let held = File::options()
            .read(true)
            .share_mode(FILE_SHARE_READ)
            .open(&path)
            .unwrap();
        for result in [check_unused(&path), rename(&next, &path)] {
            assert_eq!(result.unwrap_err().kind(), io::ErrorKind::ResourceBusy);
        }

        drop(held);
        check_unused(&path).unwrap();
    }

    #[test]
    fn the_slash_before_a_drive_is_not_part_of_the_path() {
        assert_eq!(path_in_url("/C:/a/b.db"), "C:/a/b.db");
        assert_eq!(path_in_url("/a/b.db"), "/a/b.db");
    }
}
