//! A size-limited log: the current file and the previous one.

use anyhow::Context;
use parking_lot::Mutex;
use parlor_os::private;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// A log file that is renamed to `NAME.1` at half the size limit. It is opened for each line, so that several
/// processes can share it and anyone may delete it.
pub struct LogFile {
    path: Mutex<PathBuf>,
    bytes_max: u64,
}

impl LogFile {
    pub fn new(path: &Path, bytes_max: u64) -> anyhow::Result<Self> {
        path.parent()
            .filter(|dir| !dir.as_os_str().is_empty())
            .map_or(Ok(()), private::create_dir)
            .and_then(|()| open(path))
            .with_context(|| {
                format!(
                    "the log '{}' can't be written: set log_file",
                    path.display()
                )
            })?;
        Ok(Self {
            path: Mutex::new(path.to_owned()),
            bytes_max,
        })
    }
}

impl Write for &LogFile {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let path = self.path.lock();
        let bytes = path.metadata().map_or(0, |file| file.len());
        if bytes > 0 && bytes + line.len() as u64 > self.bytes_max / 2 {
            // Windows refuses this while another program reads the log. The line is kept, and the next one tries again.
            let _ = fs::rename(&*path, path.with_added_extension("1"));
        }
        open(&path)?.write_all(line).map(|()| line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn open(path: &Path) -> io::Result<File> {
    parlor_os::files::check_name(path)?;
    private::options().create(true).append(true).open(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_log_keeps_the_latest_lines_within_its_size_limit() {
        let dir = tempfile::tempdir().unwrap();
        let log = LogFile::new(&dir.path().join("logs/parlor.log"), 40).unwrap();
        for line in 100..199 {
            (&log)
                .write_all(format!("line {line}\n").as_bytes())
                .unwrap();
        }
        let read = |name: &str| fs::read_to_string(dir.path().join("logs").join(name)).unwrap();
        assert_eq!(
            read("parlor.log.1") + &read("parlor.log"),
            "line 196\nline 197\nline 198\n"
        );
    }

    #[test]
    fn no_line_is_lost_while_the_log_cannot_be_renamed() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("parlor.log");
        fs::create_dir(dir.path().join("parlor.log.1")).unwrap();
        let log = LogFile::new(&path, 20).unwrap();
        for line in ["line 100\n", "line 101\n", "line 102\n"] {
            (&log).write_all(line.as_bytes()).unwrap();
        }
        assert_eq!(
            fs::read_to_string(path).unwrap(),
            "line 100\nline 101\nline 102\n"
        );
    }
}
