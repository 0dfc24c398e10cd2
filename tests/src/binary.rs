//! The binary under test.

use crate::dice::printed_seed;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

/// Cargo's directory for this build, such as `target/debug`. Tests are somewhere in its folder `build`.
pub(crate) fn profile_dir() -> PathBuf {
    let test = std::env::current_exe().expect("a test knows where it is");
    test.ancestors()
        .find(|dir| dir.ends_with("build"))
        .and_then(Path::parent)
        .expect("Cargo has built this test")
        .to_owned()
}

/// The path of the binary: `PARLOR_TEST_BINARY` if it is set, or else the one that was built with this test.
fn program() -> PathBuf {
    if let Some(named) = std::env::var_os("PARLOR_TEST_BINARY") {
        let path = PathBuf::from(named);
        assert!(
            path.is_file(),
            "PARLOR_TEST_BINARY names '{}', which is no file",
            path.display()
        );
        return path.canonicalize().unwrap_or(path);
    }
    let path = profile_dir().join("parlor");
    assert!(
        path.is_file(),
        "there is no binary at '{}': make build",
        path.display()
    );
    path
}

/// A command for the binary that ignores this machine's settings and runs in `dir`. Its worlds have the test's seed,
/// unless `--seed` is given.
pub fn command(dir: &Path) -> Command {
    let mut command = Command::new(program());
    command
        .current_dir(dir)
        .env_clear()
        .env("HOME", dir)
        .env("RUST_BACKTRACE", "1")
        .env("PARLOR_SEED", printed_seed().to_string())
        // Tests must not discover any models that this machine happens to serve.
        .env("PARLOR_LLM_LOCAL__OLLAMA", "none")
        .env("PARLOR_LLM_LOCAL__LM_STUDIO", "none")
        .env("PARLOR_LLM_LOCAL__LLAMA_CPP", "none")
        .stdin(Stdio::null());
    command
}

/// How a command ended.
#[derive(Debug, Clone)]
pub struct Ended {
    /// Exit code; `None` after a signal.
    pub code: Option<i32>,
    /// Standard output.
    pub out: String,
    /// Standard error.
    pub err: String,
}

impl Ended {
    /// Asserts that the command succeeded, and returns its standard output.
    ///
    /// # Panics
    /// Its exit code is not 0.
    pub fn well(self) -> String {
        assert_eq!(self.code, Some(0), "{}\n{}", self.out, self.err);
        self.out
    }

    /// Each line of what it printed, as JSON.
    ///
    /// # Panics
    /// It failed, or a line is not JSON.
    pub fn json_lines(self) -> Vec<serde_json::Value> {
        let line = |line: &str| {
            serde_json::from_str(line).unwrap_or_else(|e| panic!("not JSON ({e}): {line}"))
        };
        self.well().lines().map(line).collect()
    }
}

/// Runs a command to its end.
///
/// # Panics
/// It can't be started.
pub async fn ended(mut command: Command) -> Ended {
    let run = tokio::task::spawn_blocking(move || command.output());
    let output: Output = run
        .await
        .expect("nothing in there panics")
        .expect("the binary can be started");
    Ended {
        code: output.status.code(),
        out: String::from_utf8_lossy(&output.stdout).into_owned(),
        err: String::from_utf8_lossy(&output.stderr).into_owned(),
    }
}
