//! A shell at a terminal, into which somebody types, or pastes, what the docs say.

use crate::repeats::repeats;
use crate::wait::within;
use parking_lot::Mutex;
use pty_process::blocking::{Command, Pty, open};
use std::ffi::OsStr;
use std::fmt;
use std::io::{Read, Write};
use std::num::NonZeroU16;
use std::path::{Path, PathBuf};
use std::process::Child;
use std::sync::Arc;
use std::time::Duration;

const ROWS: NonZeroU16 = NonZeroU16::new(40).unwrap();
const COLUMNS: NonZeroU16 = NonZeroU16::new(160).unwrap();

/// The shells that readers of the docs use.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ShellProgram {
    /// The default on most systems other than macOS.
    Bash,
    /// The default on every Mac.
    Zsh,
}

impl ShellProgram {
    /// Bash, and in a long run zsh too.
    pub fn tested() -> &'static [Self] {
        repeats(&[Self::Bash], &[Self::Bash, Self::Zsh])
    }

    /// Starts it without any user's settings. Input is read line by line, without a line editor's colours.
    fn args(self) -> &'static [&'static str] {
        match self {
            Self::Bash => &["--noprofile", "--norc", "--noediting", "-i"],
            Self::Zsh => &["-f", "-i", "-o", "no_zle"],
        }
    }
}

impl fmt::Display for ShellProgram {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Bash => "bash",
            Self::Zsh => "zsh",
        })
    }
}

/// What commands have printed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Printed {
    /// To standard output.
    pub output: String,
    /// To standard error, without the shell's job messages (`[1] 4711`).
    pub errors: String,
    /// How the last one ended.
    pub status: String,
}

/// An interactive shell in its own directory. Dropping it ends everything that was started in it.
pub struct Shell {
    child: Child,
    terminal: Arc<Pty>,
    /// The output of programs that write directly to the terminal.
    screen: Arc<Mutex<vt100::Parser>>,
    output: Printout,
    errors: Printout,
    typed: usize,
}

impl Shell {
    /// Opens a terminal with a shell in `home`, which finds programs in `path`.
    ///
    /// # Panics
    /// The shell is not installed, or no terminal can be opened.
    pub fn open(program: ShellProgram, home: &Path, path: &OsStr) -> Self {
        let (terminal, seat) = open().expect("the system has terminals");
        terminal
            .resize(pty_process::Size::new(ROWS.get(), COLUMNS.get()))
            .expect("a terminal has a size");
        let file = found(&program.to_string());
        let file =
            file.unwrap_or_else(|| panic!("{program} is missing: apt-get install {program}"));
        let child = Command::new(file)
            .args(program.args())
            .current_dir(home)
            .env_clear()
            .env("HOME", home)
            .env("PATH", path)
            .env("PARLOR_SEED", crate::printed_seed().to_string())
            .env("TERM", "dumb")
            .env("PS1", "")
            .env("PS2", "")
            .spawn(seat)
            .expect("a shell can be started");
        let terminal = Arc::new(terminal);
        let echo = Arc::downgrade(&terminal);
        let screen = Arc::new(Mutex::new(vt100::Parser::new(ROWS, COLUMNS, 0)));
        let shown = screen.clone();
        std::thread::spawn(move || {
            let mut bytes = [0; 4096];
            while let Some(Ok(read @ 1..)) = echo.upgrade().map(|pty| (&*pty).read(&mut bytes)) {
                shown.lock().process(&bytes[..read]);
            }
        });
        let shell = Self {
            child,
            terminal,
            screen,
            output: Printout::new(home.join(format!(".{program}.out"))),
            errors: Printout::new(home.join(format!(".{program}.err"))),
            typed: 0,
        };
        let output = shell.output.path.display();
        let errors = shell.errors.path.display();
        shell.press(&format!("exec >'{output}' 2>'{errors}'\n"));
        shell
    }

    fn press(&self, keys: &str) {
        (&*self.terminal)
            .write_all(keys.as_bytes())
            .expect("the terminal is there");
    }

    /// Starts a program that fills the screen, waits until each line of `told` is shown somewhere on it, and presses
    /// Ctrl-C.
    ///
    /// # Panics
    /// They are not shown within `time`, or the program does not end.
    pub async fn watch(&mut self, command: &str, told: &str, time: Duration) {
        const END: &str = "--- end of the screen ---";
        self.press(&format!("{command}; printf '\\n%s\\n' '{END}'\n"));
        let is_shown = || async {
            let screen = self.screen.lock().screen().contents();
            told.lines().all(|line| screen.contains(line)).then_some(())
        };
        within(time, &format!("{command} shows\n{told}"), is_shown).await;
        self.press("\u{3}");
        let output = within(time, "it ends", || async { self.output.up_to(END) }).await;
        self.output.read += output.len() + END.len() + 1;
    }

    /// Types commands exactly as given, and waits for the last one to end.
    ///
    /// # Panics
    /// It does not end within `time`: perhaps the shell is waiting for a closing quote.
    pub async fn run(&mut self, commands: &str, time: Duration) -> Printed {
        self.typed += 1;
        let end = format!("--- end of {} ---", self.typed);
        self.press(&format!(
            "{commands}\nprintf '\\n%s\\n%s\\n' \"$?\" '{end}'\n"
        ));
        let what = format!("the end of\n\n{commands}\n");
        let output = within(time, &what, || async { self.output.up_to(&end) }).await;
        self.output.read += output.len() + end.len() + 1;
        let (output, status) = output
            .trim_end_matches('\n')
            .rsplit_once('\n')
            .expect("the status stands on a line of its own");
        let errors = self.errors.rest();
        self.errors.read += errors.len();
        let is_told = |line: &&str| !line.is_empty() && !line.starts_with('[');
        Printed {
            output: output.strip_suffix('\n').unwrap_or(output).to_owned(),
            errors: errors
                .lines()
                .filter(is_told)
                .collect::<Vec<_>>()
                .join("\n"),
            status: status.to_owned(),
        }
    }
}

/// Where the tests themselves find a program.
pub(crate) fn found(program: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH")?;
    let mut places = std::env::split_paths(&path).map(|dir| dir.join(program));
    places.find(|path| path.is_file())
}

impl Drop for Shell {
    fn drop(&mut self) {
        // Each job has its own process group, but all of them are in the shell's session.
        let session = self.child.id().to_string();
        let _ = std::process::Command::new("pkill")
            .args(["-KILL", "-s", &session])
            .status();
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// A file into which a shell prints.
struct Printout {
    path: PathBuf,
    /// Bytes already read.
    read: usize,
}

impl Printout {
    const fn new(path: PathBuf) -> Self {
        Self { path, read: 0 }
    }

    /// What was printed since the last read.
    fn rest(&self) -> String {
        // The file does not exist until the first command has run.
        let bytes = std::fs::read(&self.path).unwrap_or_default();
        String::from_utf8_lossy(bytes.get(self.read..).unwrap_or_default()).into_owned()
    }

    /// What was printed since the last read, once a line says `end`.
    fn up_to(&self, end: &str) -> Option<String> {
        let rest = self.rest();
        let until = rest.find(&format!("\n{end}\n"))?;
        Some(rest[..=until].to_owned())
    }
}
