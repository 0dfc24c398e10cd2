//! The binary on a terminal, as a user sees it.

use crate::binary::command;
use crate::server::signal;
use crate::wait::{SOON, within};
use parking_lot::Mutex;
use pty_process::blocking::{Command, Pty, open};
use rustix::process::Signal;
use rustix::termios::{LocalModes, tcgetattr};
use std::io::{Read, Write};
use std::num::NonZeroU16;
use std::path::Path;
use std::process::{Child, ExitStatus};
use std::sync::Arc;
use std::thread::JoinHandle;

/// A terminal that runs the binary, which is killed on drop.
pub struct Terminal {
    child: Child,
    /// `None` when it was closed.
    pty: Option<Arc<Pty>>,
    screen: Arc<Mutex<vt100::Parser>>,
    /// Reads what the binary writes, to its last byte.
    reader: JoinHandle<()>,
}

impl Terminal {
    /// Starts the binary on a terminal of this size, in columns and rows.
    ///
    /// # Panics
    /// No terminal can be opened, or the binary can't be started.
    pub fn start(dir: &Path, size: (u16, u16), args: &[&str]) -> Self {
        let (pty, seat) = open().expect("the system has terminals");
        let (columns, rows) = size;
        pty.resize(pty_process::Size::new(rows, columns))
            .expect("a terminal has a size");
        let program = command(dir).get_program().to_owned();
        let child = Command::new(program)
            .args(args)
            .current_dir(dir)
            .env_clear()
            .env("HOME", dir)
            .env("PARLOR_SEED", crate::printed_seed().to_string())
            .env("TERM", "xterm-256color")
            .spawn(seat)
            .expect("the binary can be started");
        let length = |length| NonZeroU16::new(length).expect("a terminal has rows and columns");
        let parser = vt100::Parser::new(length(rows), length(columns), 0);
        let pty = Arc::new(pty);
        let screen = Arc::new(Mutex::new(parser));
        let from = Arc::downgrade(&pty);
        let to = screen.clone();
        let reader = std::thread::spawn(move || {
            let mut bytes = [0; 4096];
            // Reading fails once no process has the terminal open.
            while let Some(Ok(read @ 1..)) = from.upgrade().map(|pty| (&*pty).read(&mut bytes)) {
                to.lock().process(&bytes[..read]);
            }
        });
        Self {
            child,
            pty: Some(pty),
            screen,
            reader,
        }
    }

    fn pty(&self) -> &Pty {
        self.pty.as_ref().expect("the terminal is there")
    }

    /// Presses keys.
    ///
    /// # Panics
    /// The terminal is gone.
    pub fn press(&self, keys: &str) {
        let mut pty = self.pty();
        pty.write_all(keys.as_bytes())
            .expect("the terminal is there");
    }

    /// Gives the terminal another size.
    ///
    /// # Panics
    /// The terminal is gone.
    pub fn resize(&self, columns: u16, rows: u16) {
        let length = |length| NonZeroU16::new(length).expect("a terminal has rows and columns");
        self.screen.lock().set_size(length(rows), length(columns));
        self.pty()
            .resize(pty_process::Size::new(rows, columns))
            .expect("the terminal is there");
    }

    /// The text on the screen.
    pub fn text(&self) -> String {
        self.screen.lock().screen().contents()
    }

    /// Waits until the screen shows this, and returns the whole screen.
    ///
    /// # Panics
    /// It is not shown in time.
    pub async fn shows(&self, what: &str) -> String {
        let missing = format!("the screen shows '{what}'");
        let looked = within(SOON, &missing, || async {
            let text = self.text();
            text.contains(what).then_some(text)
        });
        looked.await
    }

    /// Waits for the binary's end, and until all that it wrote is on the screen.
    ///
    /// # Panics
    /// It keeps running.
    pub async fn ended(&mut self) -> ExitStatus {
        let child = Mutex::new(&mut self.child);
        within(
            SOON,
            "it ends, and nobody writes to its terminal",
            || async {
                let status = child.lock().try_wait().expect("it is our child");
                status.filter(|_| self.reader.is_finished())
            },
        )
        .await
    }

    /// True if the terminal was restored: input is echoed and read line by line, the cursor is visible, and the earlier
    /// screen is back.
    ///
    /// # Panics
    /// The terminal is gone.
    pub fn is_clean(&self) -> bool {
        let modes = tcgetattr(self.pty())
            .expect("the terminal is there")
            .local_modes;
        let screen = self.screen.lock();
        let screen = screen.screen();
        modes.contains(LocalModes::ICANON | LocalModes::ECHO)
            && !screen.alternate_screen()
            && !screen.hide_cursor()
    }

    /// Closes the terminal, like closing a window, and returns how the binary ended. The terminal goes away at the next
    /// write to it.
    ///
    /// # Panics
    /// It keeps running.
    pub async fn close(&mut self) -> ExitStatus {
        self.pty = None;
        self.ended().await
    }

    /// Asks it to end, and returns how it ended.
    ///
    /// # Panics
    /// It keeps running.
    pub async fn terminate(&mut self) -> ExitStatus {
        signal(self.child.id(), Signal::TERM);
        self.ended().await
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        // It may have ended long ago.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
