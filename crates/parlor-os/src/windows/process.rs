//! This process, its environment, and the programs that it starts.

use super::{succeeded, wide};
use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};
use std::ptr::{null, null_mut};
use tokio::process::Command;
use windows_sys::Win32::System::Threading::{
    BELOW_NORMAL_PRIORITY_CLASS, CREATE_NEW_PROCESS_GROUP, GetCurrentProcess, SetPriorityClass,
};
use windows_sys::Win32::UI::Shell::ShellExecuteW;
use windows_sys::Win32::UI::WindowsAndMessaging::SW_SHOWNORMAL;

/// The usual stack of a main thread on Linux. Windows gives it 1 MiB.
const MAIN_STACK_BYTES: usize = 8 << 20;
/// `ShellExecuteW` returns an error code up to this value, and a larger value if it succeeds.
const SHELL_ERROR_MAX: usize = 32;

pub fn run_main<T: Send + 'static>(main: fn() -> T) -> T {
    let thread = std::thread::Builder::new().name("main".to_owned());
    let thread = thread.stack_size(MAIN_STACK_BYTES).spawn(main);
    let ended = thread.expect("a new process can start a thread").join();
    ended.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

/// The shells of Windows leave wildcards to the program.
pub fn arguments() -> Vec<OsString> {
    wild::args_os().collect()
}

/// The local folder, not the roaming one: a database must not be copied between machines while it is open.
pub fn data_dir<'a>(variable: impl Fn(&str) -> Option<&'a str>) -> Option<PathBuf> {
    Some(Path::new(variable("LOCALAPPDATA")?).join("Parlor"))
}

/// Windows ignores the case of these names.
pub fn variable_name(name: String) -> String {
    name.to_ascii_uppercase()
}

pub fn host_name() -> String {
    std::env::var("COMPUTERNAME").unwrap_or_else(|_| "localhost".to_owned())
}

pub fn user_name() -> String {
    std::env::var("USERNAME").unwrap_or_default()
}

/// Any number of steps gives the next lower class of priority.
pub fn lower_priority(steps: i32) -> io::Result<()> {
    if steps == 0 {
        return Ok(());
    }
    // SAFETY: The handle of the current process is always valid.
    succeeded(unsafe { SetPriorityClass(GetCurrentProcess(), BELOW_NORMAL_PRIORITY_CLASS) })
}

/// Windows has no such limit.
pub fn raise_open_files_limit() -> io::Result<()> {
    Ok(())
}

/// Windows has no request that reaches only one process, so the process ends at once.
pub fn terminate_self() {
    std::process::exit(1);
}

pub fn shield_from_ctrl_c(command: &mut Command) -> &mut Command {
    command.creation_flags(CREATE_NEW_PROCESS_GROUP)
}

pub fn open_in_browser(url: &str) -> io::Result<()> {
    let verb = wide("open");
    let url = wide(url);
    // SAFETY: Both texts end with a zero and outlive the call. The window, parameters and directory are optional.
    let result = unsafe {
        ShellExecuteW(
            null_mut(),
            verb.as_ptr(),
            url.as_ptr(),
            null(),
            null(),
            SW_SHOWNORMAL,
        )
    };
    succeeded((result.addr() > SHELL_ERROR_MAX).into())
}
