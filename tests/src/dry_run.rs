//! A dry run of a document's shell blocks: every program is replaced by a stub that only records how it was called.

use crate::markdown::CodeBox;
use crate::shell::{Shell, ShellProgram};
use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use tempfile::TempDir;

/// Nothing really runs, so a block that does not end is waiting: for a closing quote, or for one of the reader's own
/// jobs.
const BOX_TIME_MAX: Duration = Duration::from_secs(15);
/// Records the program's name, arguments and input in a file named after the process.
const MOCK_PROGRAM: &str = r#"#!/bin/sh
call=$HOME/.calls/$$
{ printf '%s\n' "${0##*/}" "$@"; [ -t 0 ] || /bin/cat; } > "$call.part"
/bin/mv "$call.part" "$call"
"#;
/// The reader has a job of their own in this terminal, which a document must leave alone.
const OWN_JOB: &str = "/bin/sleep 600 & echo $! >> .own";
/// Shells have a built-in `kill`, which must be replaced too, and `$RANDOM` would differ between runs.
const SET_UP: &str = "kill() { \"$HOME/.bin/kill\" \"$@\"; }; unset RANDOM";

/// The result of a dry run.
#[derive(Debug, Default)]
pub struct DryRun {
    /// Each call once: the program, its arguments and its input. Sorted, since jobs in the background race.
    pub calls: BTreeSet<String>,
    /// The shell's errors, and attempts to kill processes that the document had not started.
    pub faults: Vec<String>,
}

impl DryRun {
    /// Types these code blocks into one terminal, one after the other.
    ///
    /// # Panics
    /// A block does not end.
    pub async fn of(boxes: &[CodeBox], program: ShellProgram) -> Self {
        let home = tempfile::tempdir().expect("a test can have a directory");
        install_mocks(home.path(), boxes);
        let bin = home.path().join(".bin");
        let mut shell = Shell::open(program, home.path(), bin.as_os_str());
        shell.run(SET_UP, BOX_TIME_MAX).await;
        let mut faults = Vec::new();
        for CodeBox { line, text, .. } in boxes {
            if text.contains("kill") {
                shell.run(OWN_JOB, BOX_TIME_MAX).await;
            }
            let printed = shell.run(text, BOX_TIME_MAX).await;
            if !printed.errors.is_empty() {
                faults.push(format!("{program}, line {line}: {}", printed.errors));
            }
        }
        end_own_jobs(home.path());
        shell.run("wait", BOX_TIME_MAX).await;
        let mut run = Self {
            calls: BTreeSet::new(),
            faults,
        };
        run.read(&home, program);
        run
    }

    /// Reads the calls that the stubs have recorded.
    fn read(&mut self, home: &TempDir, program: ShellProgram) {
        let here = home.path().display().to_string();
        let files = std::fs::read_dir(home.path().join(".calls")).expect("it was made");
        let calls: BTreeMap<_, _> = files
            .map(|file| file.expect("it is there").path())
            .map(|path| {
                let pid = path.file_name().unwrap_or_default().to_string_lossy();
                let call = std::fs::read_to_string(&path).expect("a call is text");
                (pid.into_owned(), call.replace(&here, "~"))
            })
            .collect();
        for call in calls.values() {
            let Some(ended) = call.strip_prefix("kill\n") else {
                self.calls.insert(call.clone());
                continue;
            };
            for process in ended.lines().filter(|word| !word.starts_with('-')) {
                match calls.get(process) {
                    Some(started) => {
                        self.calls.insert(format!("kill: {started}"));
                    }
                    None => self.faults.push(format!(
                        "{program}: 'kill' ends '{process}', which the document has not started"
                    )),
                }
            }
        }
    }
}

/// Installs a stub for every word of the code blocks that might name a program.
fn install_mocks(home: &Path, boxes: &[CodeBox]) {
    let bin = home.join(".bin");
    let script = home.join(".mock");
    for dir in [&bin, &home.join(".calls")] {
        std::fs::create_dir(dir).expect("a test can write into its directory");
    }
    std::fs::write(&script, MOCK_PROGRAM).expect("a test can write into its directory");
    let may_run = std::fs::Permissions::from_mode(0o755);
    std::fs::set_permissions(&script, may_run).expect("it is the test's own");
    let is_part = |c: char| c.is_ascii_alphanumeric() || "._-/".contains(c);
    let text = boxes.iter().flat_map(|one| one.text.split(|c| !is_part(c)));
    let words = text.filter(|word| word.starts_with(|c: char| c.is_ascii_alphabetic()));
    // The longest first: `target/debug` is a directory where `target/debug/parlor` is a program.
    for word in words
        .chain(["kill"])
        .collect::<BTreeSet<_>>()
        .into_iter()
        .rev()
    {
        let program = match word.split_once('/') {
            None => bin.join(word),
            // This path names a program in the checkout, which is otherwise empty.
            Some(_) => home.join(word),
        };
        let made = program.parent().map(std::fs::create_dir_all);
        if made.is_some_and(|made| made.is_ok()) {
            // This fails for words that name a directory which has been created by now.
            let _ = symlink(&script, program);
        }
    }
}

fn end_own_jobs(home: &Path) {
    let jobs = std::fs::read_to_string(home.join(".own")).unwrap_or_default();
    for job in jobs.lines() {
        let _ = Command::new("kill").args(["-KILL", job]).status();
    }
}
