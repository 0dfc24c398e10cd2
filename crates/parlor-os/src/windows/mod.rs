//! Windows. The functions have the contracts that `unix/` documents; comments here say only what differs.

#![expect(unsafe_code, reason = "the functions of Windows have a C interface")]

pub mod files;
pub mod private;
pub mod process;
pub mod signals;
pub mod terminal;

use std::ffi::OsStr;
use std::io;
use std::os::windows::ffi::OsStrExt;

/// The text as Windows takes it: UTF-16, with a zero at the end.
fn wide(text: impl AsRef<OsStr>) -> Vec<u16> {
    text.as_ref().encode_wide().chain([0]).collect()
}

/// The result of a function that returns zero if it has failed.
fn succeeded(result: i32) -> io::Result<()> {
    if result == 0 {
        Err(io::Error::last_os_error())
    } else {
        Ok(())
    }
}
