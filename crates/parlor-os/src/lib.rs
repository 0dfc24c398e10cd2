//! Everything that differs between Unix and Windows. `unix/` and `windows/` offer the same functions, so that no
//! other crate has to ask which system it runs on.
//!
//! - [`private`]: files that only their owner may access.
//! - [`files`]: locks, renaming, free space, and the names that a file may have.
//! - [`process`]: this process, its environment, and the programs that it starts.
//! - [`signals`]: requests to stop.
//! - [`terminal`]: standard input and output.

mod allocator;
mod left_out;
mod stopwatch;
mod windows_names;

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub use unix::{files, private, process, signals, terminal};
#[cfg(windows)]
pub use windows::{files, private, process, signals, terminal};

pub use allocator::use_memory_sparingly;
pub use left_out::{NotOnWindows, UnixFeature};
pub use stopwatch::Stopwatch;
pub use windows_names::is_forbidden_on_windows;

/// A way in which a process is asked to stop.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StopRequest {
    /// Ctrl-C: SIGINT on Unix. On Windows, Ctrl-Break counts too.
    Interrupt,
    /// SIGTERM on Unix. On Windows, the window is closed or the system shuts down, and the process has about five
    /// seconds left.
    Terminate,
    /// The terminal is gone: SIGHUP on Unix, and a closed window on Windows.
    HangUp,
}

/// A directory into which other users may look.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OpenDirectory {
    /// Its permissions, as `chmod` takes them.
    pub mode: u32,
    /// True if it is meant for everybody's files, like `/tmp`.
    pub is_shared: bool,
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs::{self, File};
    use std::io::Write;
    use std::path::Path;

    fn lock(path: &Path) -> Option<File> {
        let mut options = File::options();
        options.write(true).create(true).truncate(false);
        files::open_locked(path, &mut options).unwrap()
    }

    #[test]
    fn a_locked_file_has_one_writer_and_can_still_be_read() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("replies");
        let mut first = lock(&path).unwrap();
        first.write_all(b"one").unwrap();

        assert!(lock(&path).is_none());
        assert_eq!(fs::read(&path).unwrap(), b"one");
        drop(first);
        assert!(lock(&path).is_some());
    }

    #[test]
    fn a_locked_file_can_be_replaced_by_its_holder() {
        let dir = tempfile::tempdir().unwrap();
        let [path, next] = ["replies", "next"].map(|name| dir.path().join(name));
        let held = lock(&path).unwrap();
        fs::write(&next, "new").unwrap();

        files::rename_and_unlock(held, &next, &path).unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"new");
        assert!(lock(&path).is_some());
    }

    #[test]
    fn a_file_can_be_replaced_while_another_thread_keeps_reading_it() {
        let dir = tempfile::tempdir().unwrap();
        let [path, next] = ["draft", "next"].map(|name| dir.path().join(name));
        fs::write(&path, "0").unwrap();

        std::thread::scope(|scope| {
            let writer = scope.spawn(|| {
                for version in 1..=50 {
                    fs::write(&next, version.to_string()).unwrap();
                    files::rename(&next, &path).unwrap();
                }
            });
            while !writer.is_finished() {
                // Only the writer's success matters here.
                let _ = fs::read(&path);
            }
        });
        assert_eq!(fs::read(&path).unwrap(), b"50");
    }

    #[test]
    fn a_directory_has_one_lock_at_a_time_which_leaves_no_file_behind() {
        let dir = tempfile::tempdir().unwrap();
        let take = || files::DirectoryLock::take(dir.path()).unwrap();
        let first = take().unwrap();
        assert!(take().is_none());
        first.sync().unwrap();

        drop(first);
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 0);
        assert!(take().is_some());
    }

    #[test]
    fn free_space_is_known_for_a_directory_and_for_a_file() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("parlor.db");
        private::create(&file).unwrap();
        assert!(files::free_bytes(dir.path()).unwrap() > 0);
        assert!(files::free_bytes(&file).unwrap() > 0);
        assert!(files::free_bytes(&dir.path().join("no/such/directory")).is_err());
    }

    #[test]
    fn testing_whether_a_directory_is_writable_leaves_no_file_behind() {
        let dir = tempfile::tempdir().unwrap();
        files::check_writable(dir.path()).unwrap();
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 0);
        assert!(files::check_writable(&dir.path().join("missing")).is_err());
    }

    #[test]
    fn the_name_of_a_device_is_refused_only_on_windows() {
        let dir = tempfile::tempdir().unwrap();
        let file = private::create(&dir.path().join("con.toml"));
        let directory = private::create_dir(&dir.path().join("aux/faces"));
        assert_eq!([file.is_err(), directory.is_err()], [cfg!(windows); 2]);
    }
}
