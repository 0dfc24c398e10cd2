//! The shell code blocks of all documents work when pasted into bash or zsh, whatever else runs in
//! that terminal.

use futures::{StreamExt, stream};
use parlor_blackbox::{CodeBox, DryRun, ShellProgram, boxes};
use std::path::{Path, PathBuf};

/// Documents that are tried at the same time.
const AT_ONCE: usize = 4;
/// Directories without documents of ours.
const LEFT_OUT: [&str; 3] = ["target", "node_modules", "dist"];
/// Commands that hold the terminal until somebody ends or answers them: anything pasted after one is not run, or is
/// taken as an answer.
const KEEPS_TERMINAL: [&str; 17] = [
    "make up",
    "parlor up",
    "parlor run",
    "parlor top",
    "parlor watch",
    "parlor account create",
    "parlor account password",
    "/api/events",
    "wscat",
    "compose.yaml up --build",
    "docker run --rm",
    "port-forward",
    "minikube tunnel",
    "honcho",
    "rabbitmqctl add_user parlor &&",
    "createuser",
    "npm run dev",
];

/// Every Markdown file of the checkout, and its boxes.
fn documents() -> Vec<(String, Vec<CodeBox>)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut documents = Vec::new();
    let mut directories = vec![root.clone()];
    while let Some(directory) = directories.pop() {
        for entry in std::fs::read_dir(directory).unwrap() {
            let path: PathBuf = entry.unwrap().path();
            let name = path.file_name().unwrap().to_string_lossy().into_owned();
            if path.is_dir() && !name.starts_with('.') && !LEFT_OUT.contains(&name.as_str()) {
                directories.push(path);
            } else if name.ends_with(".md") {
                let name = path.strip_prefix(&root).unwrap().display().to_string();
                documents.push((name, boxes(&std::fs::read_to_string(path).unwrap())));
            }
        }
    }
    documents
}

fn keeps_terminal(command: &str) -> bool {
    // As `kubectl logs .. -f` does.
    command.ends_with(" -f") || KEEPS_TERMINAL.iter().any(|keeps| command.contains(keeps))
}

/// `exit` leaves the shell of a lesson, which a mock does not open.
fn stays_here(one: &CodeBox) -> bool {
    one.text != "exit"
}

fn is_shell(one: &CodeBox) -> bool {
    one.info == "sh" || one.info == "sh again"
}

/// The commands of a box, one per line, without their input.
fn commands(text: &str) -> Vec<String> {
    let mut commands = Vec::new();
    let joined = text.replace("\\\n", " ");
    let mut lines = joined.lines();
    while let Some(line) = lines.next() {
        commands.push(line.trim_end().to_owned());
        if let Some((_, end)) = line.split_once("<<") {
            let end = end.trim_matches('\'');
            lines.by_ref().find(|line| *line == end);
        }
    }
    commands
}

#[tokio::test]
#[ignore = "needs other programs: make test-all"]
async fn every_code_block_works_the_same_in_each_shell_and_stops_only_what_it_started() {
    let try_out = |(name, boxes): (String, Vec<CodeBox>)| async move {
        let boxes: Vec<_> = boxes
            .into_iter()
            .filter(is_shell)
            .filter(stays_here)
            .collect();
        let bash = DryRun::of(&boxes, ShellProgram::Bash).await;
        let mut faults = Vec::from_iter(bash.faults);
        for &program in &ShellProgram::tested()[1..] {
            let other = DryRun::of(&boxes, program).await;
            let differ = bash.calls.symmetric_difference(&other.calls);
            faults.extend(differ.map(|call| format!("bash and {program} differ: {call}")));
            faults.extend(other.faults);
        }
        let faults = faults.into_iter();
        faults.map(|fault| format!("{name}: {fault}")).collect()
    };
    let found = stream::iter(documents()).map(try_out);
    let found: Vec<Vec<String>> = found.buffer_unordered(AT_ONCE).collect().await;
    let found = found.concat();
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn a_code_block_can_be_pasted_whole() {
    let mut found = Vec::new();
    for (name, boxes) in documents() {
        for one in boxes {
            let at = format!("{name}:{}", one.line);
            if !is_shell(&one) {
                let is_named = ["bash", "console", "shell", "zsh"].contains(&one.info.as_str());
                if is_named || one.text.starts_with("$ ") {
                    found.push(format!(
                        "{at}: commands stand in a box `sh`, without a prompt"
                    ));
                }
                continue;
            }
            let commands = commands(&one.text);
            let (last, others) = commands.split_last().unwrap();
            for command in others.iter().filter(|command| !command.ends_with('&')) {
                if keeps_terminal(command) {
                    found.push(format!("{at}: what follows '{command}' waits for its end"));
                }
            }
            let started = others.iter().chain([last]).filter(|c| c.ends_with('&'));
            for log in started.filter_map(|command| command.split_once('>')) {
                let log = log.1.split_whitespace().next().unwrap();
                if !one.after.contains(log) {
                    found.push(format!("{at}: nobody is told to look into {log}"));
                }
            }
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}
