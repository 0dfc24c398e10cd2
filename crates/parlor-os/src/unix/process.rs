//! This process, its environment, and the programs that it starts.

use rustix::process::{Resource, Signal, getpid, getrlimit, getuid, kill_process, setrlimit};
use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use tokio::process::Command;

/// The highest limit on open files that macOS grants if it reports no hard limit.
const FILES_WITHOUT_HARD_LIMIT: u64 = 10_240;

/// Runs the program's main function, with as much stack as it gets on Linux.
pub fn run_main<T: Send + 'static>(main: fn() -> T) -> T {
    main()
}

/// The words of the command line, with wildcards such as `*.png` expanded. Here the shell has done that.
pub fn arguments() -> Vec<OsString> {
    std::env::args_os().collect()
}

/// Where this user's data is by default. `variable` looks up an environment variable.
pub fn data_dir<'a>(variable: impl Fn(&str) -> Option<&'a str>) -> Option<PathBuf> {
    match variable("XDG_DATA_HOME") {
        Some(data) => Some(Path::new(data).join("parlor")),
        None => Some(Path::new(variable("HOME")?).join(".local/share/parlor")),
    }
}

/// The spelling under which an environment variable is looked up.
pub fn variable_name(name: String) -> String {
    name
}

pub fn host_name() -> String {
    let system = rustix::system::uname();
    system.nodename().to_string_lossy().into_owned()
}

/// The name of the user who runs this process, or else the user's number.
pub fn user_name() -> String {
    std::env::var("USER").unwrap_or_else(|_| getuid().as_raw().to_string())
}

/// Lowers the priority by 0 to 19 steps, as `nice` does. Call it before starting threads, which inherit it.
///
/// # Errors
/// Fails if the system refuses.
pub fn lower_priority(steps: i32) -> io::Result<()> {
    rustix::process::nice(steps)?;
    Ok(())
}

/// Raises the limit on open files as far as the system allows. Shells set 1,024 or 256, for the sake of programs that
/// use `select`.
///
/// # Errors
/// Fails if the system refuses, and names the limit that stays.
pub fn raise_open_files_limit() -> io::Result<()> {
    let mut limit = getrlimit(Resource::Nofile);
    let wanted = limit.maximum.unwrap_or(FILES_WITHOUT_HARD_LIMIT);
    let Some(current_limit) = limit
        .current
        .filter(|current_limit| *current_limit < wanted)
    else {
        return Ok(());
    };
    limit.current = Some(wanted);
    setrlimit(Resource::Nofile, limit)
        .map_err(|error| io::Error::other(format!("{error}, so the limit is {current_limit}")))
}

/// Asks this process to stop, as another process would.
pub fn terminate_self() {
    // Signalling our own process can't fail.
    let _ = kill_process(getpid(), Signal::TERM);
}

/// Keeps Ctrl-C on this terminal from reaching the process that the command starts.
pub fn shield_from_ctrl_c(command: &mut Command) -> &mut Command {
    command.process_group(0)
}

/// Opens an address in the user's browser, without waiting for it. Must be called inside a Tokio runtime.
///
/// # Errors
/// Fails if the system's program for opening addresses can't be started.
pub fn open_in_browser(url: &str) -> io::Result<()> {
    let opener = if cfg!(target_os = "macos") {
        "open"
    } else {
        "xdg-open"
    };
    let mut command = Command::new(opener);
    command.arg(url).stdin(Stdio::null()).stdout(Stdio::null());
    shield_from_ctrl_c(&mut command)
        .spawn()
        .map(drop)
        .map_err(|error| io::Error::new(error.kind(), format!("{opener}: {error}")))
}
