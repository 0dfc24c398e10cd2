//! Standard input and output.

use rustix::event::{PollFd, PollFlags, poll};
use rustix::io::Errno;
use rustix::termios::{LocalModes, OptionalActions, Termios, tcgetattr, tcsetattr};
use std::io;

/// Whether commands that are suggested to people can use the quoting of a Unix shell.
pub const HAS_UNIX_SHELL: bool = true;

/// Whether the terminal understands the escape sequences for colours and the cursor. On Windows, this turns them on.
pub fn has_escape_sequences() -> bool {
    true
}

/// Whether the system opened a window for this process alone, as Windows does after a double click. Such a window
/// closes when the process ends.
pub fn has_own_window() -> bool {
    false
}

/// Blocks until the pipe, connection or terminal behind standard output is closed. Returns false if that can't be
/// detected.
pub fn wait_until_output_is_closed() -> bool {
    let output = io::stdout();
    let closed = PollFlags::ERR | PollFlags::HUP | PollFlags::NVAL;
    loop {
        let mut watched = [PollFd::new(&output, PollFlags::empty())];
        match poll(&mut watched, None) {
            Ok(_) if watched[0].revents().intersects(closed) => return true,
            Ok(_) | Err(Errno::INTR) => {}
            Err(_) => return false,
        }
    }
}

/// Turns off the terminal's echo until dropped.
pub struct HiddenInput(Termios);

impl HiddenInput {
    /// # Errors
    /// Fails if standard input is not a terminal.
    pub fn new() -> io::Result<Self> {
        let original = tcgetattr(io::stdin())?;
        let mut hidden = original.clone();
        hidden.local_modes.remove(LocalModes::ECHO);
        tcsetattr(io::stdin(), OptionalActions::Flush, &hidden)?;
        Ok(Self(original))
    }
}

impl Drop for HiddenInput {
    fn drop(&mut self) {
        // There is nowhere to report a failure.
        let _ = tcsetattr(io::stdin(), OptionalActions::Flush, &self.0);
    }
}
