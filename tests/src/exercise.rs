//! Follows the exercises of `docs/teaching` as a reader would: types each command and checks its output. An exercise is
//! just a Markdown file; its README says how to write one.

use crate::binary::command;
use crate::markdown::{CodeBox, boxes};
use crate::shell::{Shell, ShellProgram};
use crate::wait::SOON;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use tempfile::TempDir;

/// How long a reader retries before giving up.
const PATIENCE: Duration = Duration::from_secs(90);
/// Matches whatever differs between runs; alone on a line, it matches any lines.
const ANYTHING: char = '…';

/// How a step is typed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StepKind {
    /// Once.
    Once,
    /// It only reads, and may be repeated until it shows what it should.
    Again,
    /// It fills the screen, and is ended with Ctrl-C once all expected lines are shown.
    Screen,
}

/// A block of commands, and its expected output.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// Its line in the file, from 1.
    pub line: usize,
    /// Exactly as written.
    pub commands: String,
    /// How it is typed.
    pub kind: StepKind,
    /// The expected output; `None` if the exercise shows none.
    pub told: Option<String>,
}

/// The steps of an exercise: its `sh` blocks, each with the `text` block that follows it.
///
/// # Panics
/// A `text` block follows no command.
pub fn steps(markdown: &str) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    for CodeBox {
        line, info, text, ..
    } in boxes(markdown)
    {
        match info.as_str() {
            "sh" | "sh again" | "sh screen" => steps.push(Step {
                line,
                commands: text,
                kind: match info.as_str() {
                    "sh" => StepKind::Once,
                    "sh again" => StepKind::Again,
                    _ => StepKind::Screen,
                },
                told: None,
            }),
            "text" => match steps.last_mut() {
                Some(step) if step.told.is_none() => step.told = Some(text),
                _ => panic!("line {line}: this is seen after no command"),
            },
            _ => {}
        }
    }
    steps
}

/// Whether the output is as expected. `…` matches anything, `~20` a number of about that size (from a third to three
/// times as much).
pub fn agrees(told: &str, seen: &str) -> bool {
    let told: Vec<_> = told.trim_end().lines().collect();
    let seen: Vec<_> = seen.trim_end().lines().collect();
    lines_agree(&told, &seen)
}

fn lines_agree(told: &[&str], seen: &[&str]) -> bool {
    let Some((first, rest)) = told.split_first() else {
        return seen.is_empty();
    };
    if first.trim() == ANYTHING.to_string() {
        return (0..=seen.len()).any(|skipped| lines_agree(rest, &seen[skipped..]));
    }
    seen.split_first()
        .is_some_and(|(line, others)| line_agrees(first, line) && lines_agree(rest, others))
}

fn line_agrees(told: &str, seen: &str) -> bool {
    let mut parts = told.split(ANYTHING);
    let start = parts.next().unwrap_or_default();
    let Some(mut left) = after(start, seen) else {
        return false;
    };
    let mut parts: Vec<_> = parts.collect();
    let Some(end) = parts.pop() else {
        return left.is_empty();
    };
    for part in parts {
        match places(left).find_map(|at| after(part, &left[at..])) {
            Some(rest) => left = rest,
            None => return false,
        }
    }
    places(left).any(|at| after(end, &left[at..]) == Some(""))
}

fn places(text: &str) -> impl Iterator<Item = usize> {
    (0..=text.len()).filter(|at| text.is_char_boundary(*at))
}

/// The rest of `seen`, if it begins with `told`.
fn after<'a>(mut told: &str, mut seen: &'a str) -> Option<&'a str> {
    while let Some(first) = told.chars().next() {
        let about = told.strip_prefix('~').and_then(number);
        if let Some((about, rest)) = about {
            let (is, left) = number(seen)?;
            if is * 3 < about || is > about * 3 {
                return None;
            }
            (told, seen) = (rest, left);
        } else {
            seen = seen.strip_prefix(first)?;
            told = &told[first.len_utf8()..];
        }
    }
    Some(seen)
}

/// The number with which a text begins, and the rest.
fn number(text: &str) -> Option<(u64, &str)> {
    let end = text.find(|c: char| !c.is_ascii_digit());
    let (digits, rest) = text.split_at(end.unwrap_or(text.len()));
    Some((digits.parse().ok()?, rest))
}

/// A reader at a terminal, with a home of their own.
pub struct Reader {
    home: TempDir,
    /// Where programs are found.
    path: OsString,
}

impl Reader {
    /// Creates a reader with a new home.
    ///
    /// # Panics
    /// No directory can be created.
    pub fn sit_down() -> Self {
        let home = tempfile::tempdir().expect("a test can have a directory");
        // The shells that lessons open read these.
        for (file, text) in [
            (".bashrc", "PS1= PS2=; set +o emacs\n"),
            (".zshrc", "PS1= PS2=; unsetopt zle prompt_sp\n"),
        ] {
            std::fs::write(home.path().join(file), text)
                .expect("a test can write into its directory");
        }
        let program = PathBuf::from(command(home.path()).get_program());
        let mut path = program
            .parent()
            .expect("it lies somewhere")
            .as_os_str()
            .to_owned();
        path.push(":");
        path.push(std::env::var_os("PATH").unwrap_or_default());
        // Where `tests/needs` puts the trace viewer.
        let cache = std::env::var("XDG_CACHE_HOME")
            .or_else(|_| std::env::var("HOME").map(|home| format!("{home}/.cache")));
        path.push(format!(
            ":{}/parlor-tools/otel-tui/bin",
            cache.unwrap_or_default()
        ));
        Self { home, path }
    }

    /// Whether they have this program.
    pub fn has(&self, program: &str) -> bool {
        std::env::split_paths(&self.path).any(|folder| folder.join(program).is_file())
    }

    /// Their home.
    pub fn home(&self) -> &Path {
        self.home.path()
    }

    /// Opens a terminal.
    pub async fn terminal(&self, program: ShellProgram) -> Shell {
        let mut shell = Shell::open(program, self.home.path(), &self.path);
        shell
            .run(
                &format!("export TERM=xterm-256color SHELL=$(command -v {program})"),
                SOON,
            )
            .await;
        shell
    }

    /// Goes through an exercise, in a shell that was opened for it.
    ///
    /// # Panics
    /// The output is not as expected, a command fails unexpectedly, or something that the exercise started is left
    /// running.
    pub async fn follow(&self, name: &str, markdown: &str, program: ShellProgram) {
        let mut shell = self.terminal(program).await;
        for step in steps(markdown) {
            if step.kind == StepKind::Screen {
                shell
                    .watch(
                        &step.commands,
                        step.told.as_deref().unwrap_or_default(),
                        PATIENCE,
                    )
                    .await;
                continue;
            }
            let began = Instant::now();
            loop {
                let printed = shell.run(&step.commands, SOON * 4).await;
                let well = match &step.told {
                    Some(told) => agrees(told, &printed.output),
                    None => printed.status == "0",
                };
                if well {
                    break;
                }
                let patient = step.kind == StepKind::Again && began.elapsed() < PATIENCE;
                assert!(
                    patient,
                    "{name}:{}: after\n\n{}\n\none should see\n\n{}\n\nbut sees in {program}\n\n{printed:#?}\n\n{}",
                    step.line,
                    step.commands,
                    step.told.as_deref().unwrap_or("that it ends well"),
                    self.logs()
                );
                tokio::time::sleep(Duration::from_millis(250)).await;
            }
        }
        shell.run("wait", SOON).await;
    }

    /// The ends of the logs that the exercise has written.
    fn logs(&self) -> String {
        let within = |folder: PathBuf| {
            std::fs::read_dir(folder)
                .into_iter()
                .flatten()
                .flatten()
                .map(|entry| entry.path())
        };
        let paths = within(self.home().join(".local/share/parlor/lessons")).flat_map(within);
        let logs = paths.filter(|path| path.extension().is_some_and(|e| e == "log"));
        logs.map(|path| {
            let text = std::fs::read_to_string(&path).unwrap_or_default();
            let from = text.floor_char_boundary(text.len().saturating_sub(3_000));
            format!("--- {}\n{}\n", path.display(), &text[from..])
        })
        .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_parsed_with_their_expected_output() {
        let file = "Try:\n```sh\nls\nls\n```\nand\n```sh again\nps\n```\n```text\nPID\n…\n```\n";
        let steps = steps(file);
        assert_eq!(steps.len(), 2);
        assert_eq!((steps[0].line, steps[0].commands.as_str()), (2, "ls\nls"));
        assert_eq!((steps[0].kind, &steps[0].told), (StepKind::Once, &None));
        assert_eq!(steps[1].kind, StepKind::Again);
        assert_eq!(steps[1].told.as_deref(), Some("PID\n…"));
    }

    #[test]
    fn expected_output_matches_exactly_except_for_its_wildcards() {
        for (told, seen, is) in [
            ("ready 3", "ready 3\n", true),
            ("ready 3", "ready 33", false),
            ("ready 3", "not ready 3", false),
            (
                "…\"ready\":~9,…",
                "{\"name\":\"x\",\"ready\":12,\"a\":1}",
                true,
            ),
            (
                "…\"ready\":~9,…",
                "{\"name\":\"x\",\"ready\":30,\"a\":1}",
                false,
            ),
            (
                "…\"ready\":~9,…",
                "{\"name\":\"x\",\"ready\":2,\"a\":1}",
                false,
            ),
            ("a…b…b", "a-b-b", true),
            ("a…b…b", "a-b", false),
            ("one\n…\nfour", "one\ntwo\nthree\nfour", true),
            ("one\n…\nfour", "one\ntwo\nthree", false),
            ("one", "one\ntwo", false),
            ("", "", true),
        ] {
            assert_eq!(agrees(told, seen), is, "{told} / {seen}");
        }
    }
}
