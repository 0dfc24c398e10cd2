//! Private files. On Windows a new file inherits the access rights of its directory. The user's profile, which holds
//! the default data directory, is closed to other users. Parlor neither reads nor changes these rights.

use super::files::check_name;
use crate::OpenDirectory;
use std::fs::{File, Metadata, OpenOptions};
use std::io;
use std::path::Path;

pub fn create(path: &Path) -> io::Result<File> {
    open(path, options().write(true).create(true).truncate(true))
}

pub fn open(path: &Path, options: &mut OpenOptions) -> io::Result<File> {
    check_name(path)?;
    options.open(path)
}

pub fn options() -> OpenOptions {
    OpenOptions::new()
}

pub fn create_dir(path: &Path) -> io::Result<()> {
    check_name(path)?;
    std::fs::create_dir_all(path)
}

pub fn restrict(path: &Path) -> io::Result<bool> {
    path.metadata().map(|_| true)
}

pub fn is_open_to_others(_path: &Path, _metadata: &Metadata) -> io::Result<bool> {
    Ok(false)
}

pub fn open_directory(_dir: &Path) -> io::Result<Option<OpenDirectory>> {
    Ok(None)
}
