//! What commands write: lines on standard output, and files.

use anyhow::{Context, bail};
use parlor_os::{files, private};
use std::fs::{File, OpenOptions};
use std::io::ErrorKind;
use std::io::Write;
use std::path::Path;

/// Creates a file, replacing an existing one only with `force`.
pub fn create(path: &Path, force: bool) -> anyhow::Result<File> {
    open(path, force, &mut OpenOptions::new())
}

/// Like [`create`], for a file that holds what people said: a new file is private to its owner. A replaced file
/// keeps its permissions.
pub fn create_private(path: &Path, force: bool) -> anyhow::Result<File> {
    open(path, force, &mut private::options())
}

fn open(path: &Path, force: bool, options: &mut OpenOptions) -> anyhow::Result<File> {
    options
        .write(true)
        .create_new(!force)
        .create(force)
        .truncate(force);
    files::check_name(path).with_context(|| unwritable(path))?;

    match options.open(path) {
        Ok(file) => Ok(file),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => bail!(
            "'{}' is there already: choose another name, or replace it with --force",
            path.display()
        ),
        // If another program has the file in use, that is reported instead, because it explains the failure.
        Err(error) => files::check_unused(path)
            .and(Err(error))
            .with_context(|| unwritable(path)),
    }
}

/// Writes a line to standard output.
///
/// # Errors
/// Fails if standard output is closed, where `println!` would panic.
pub fn say(line: &str) -> anyhow::Result<()> {
    let mut out = std::io::stdout().lock();
    writeln!(out, "{line}")?;
    Ok(())
}

/// The context of an error in reading a file.
pub fn unreadable(path: &Path) -> String {
    format!("'{}' can't be read", path.display())
}

/// The context of an error in writing a file.
pub fn unwritable(path: &Path) -> String {
    format!("'{}' can't be written", path.display())
}

/// A path as it must be typed in a suggested command: in quotes, if a shell would split or change it.
pub fn as_argument(path: &Path) -> String {
    let path = path.to_string_lossy();
    let is_plain =
        |c: char| c.is_alphanumeric() || std::path::is_separator(c) || ":._-".contains(c);
    if path.chars().all(is_plain) {
        path.into_owned()
    } else if parlor_os::terminal::HAS_UNIX_SHELL {
        format!("'{}'", path.replace('\'', r"'\''"))
    } else {
        format!("\"{path}\"")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_in_a_suggested_command_is_quoted_only_if_it_must_be() {
        assert_eq!(as_argument(Path::new("inn/zoë.toml")), "inn/zoë.toml");
        let quoted = if cfg!(windows) {
            r#""Bo's inn""#
        } else {
            r"'Bo'\''s inn'"
        };
        assert_eq!(as_argument(Path::new("Bo's inn")), quoted);
    }
}
