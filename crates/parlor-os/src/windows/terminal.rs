//! Standard input and output.

use super::succeeded;
use std::io;
use std::os::windows::io::AsRawHandle;
use std::sync::LazyLock;
use windows_sys::Win32::System::Console::{
    CONSOLE_MODE, ENABLE_ECHO_INPUT, ENABLE_VIRTUAL_TERMINAL_PROCESSING, GetConsoleMode,
    GetConsoleProcessList, SetConsoleMode,
};

pub const HAS_UNIX_SHELL: bool = false;

/// A terminal that is no console, such as that of Git for Windows, has no mode and always understands them.
pub fn has_escape_sequences() -> bool {
    fn turn_on(stream: &impl AsRawHandle) -> bool {
        let Ok(mode) = mode_of(stream) else {
            return true;
        };
        set_mode(stream, mode | ENABLE_VIRTUAL_TERMINAL_PROCESSING).is_ok()
    }

    static ARE_ON: LazyLock<bool> =
        LazyLock::new(|| !is_wine() && turn_on(&io::stdout()) && turn_on(&io::stderr()));
    *ARE_ON
}

/// Wine's console accepts the mode for escape sequences, but prints them as text.
fn is_wine() -> bool {
    std::env::var_os("WINECONFIGDIR").is_some()
}

/// A shell that had started this process would be attached to the console too.
pub fn has_own_window() -> bool {
    let mut ids = [0; 2];
    // SAFETY: The buffer has space for two ids.
    unsafe { GetConsoleProcessList(ids.as_mut_ptr(), 2) == 1 }
}

/// Windows reports a closed pipe only when something is written to it.
pub fn wait_until_output_is_closed() -> bool {
    false
}

pub struct HiddenInput(CONSOLE_MODE);

impl HiddenInput {
    pub fn new() -> io::Result<Self> {
        let shown = mode_of(&io::stdin())?;
        set_mode(&io::stdin(), shown & !ENABLE_ECHO_INPUT)?;
        Ok(Self(shown))
    }
}

impl Drop for HiddenInput {
    fn drop(&mut self) {
        // There is nowhere to report a failure.
        let _ = set_mode(&io::stdin(), self.0);
    }
}

fn mode_of(stream: &impl AsRawHandle) -> io::Result<CONSOLE_MODE> {
    let mut mode = 0;
    // SAFETY: `mode` outlives the call, and a handle that is not a console's only makes it fail.
    succeeded(unsafe { GetConsoleMode(stream.as_raw_handle(), &raw mut mode) })?;
    Ok(mode)
}

fn set_mode(stream: &impl AsRawHandle, mode: CONSOLE_MODE) -> io::Result<()> {
    // SAFETY: A handle that is not a console's only makes the call fail.
    succeeded(unsafe { SetConsoleMode(stream.as_raw_handle(), mode) })
}
