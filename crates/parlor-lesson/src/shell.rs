//! Setting a lesson up, the shell in which it is done, and cleaning up after it.

use super::attempt::{self, LessonAttempt};
use super::class::Membership;
use super::course::Lesson;
use super::ports::ReservedPorts;
use super::servers::LessonServers;
use super::text;
use anyhow::{Context, bail};
use parlor_console::output::say;
use parlor_console::render::Terminal;
use parlor_os::StopRequest;
use parlor_os::signals::StopListener;
use parlor_server::config::Config;
use std::io::IsTerminal;
use std::path::Path;
use std::time::Duration;

const REPORT_EVERY: Duration = Duration::from_secs(5);
/// The student's own settings that would make a lesson behave differently.
const UNSET: [&str; 11] = [
    "PARLOR_URL",
    "PARLOR_CONFIG",
    "PARLOR_PACE",
    "PARLOR_OPS",
    "PARLOR_LOG",
    "PARLOR_LOG_FILE",
    "PARLOR_SPARE_DISK",
    "PARLOR_BUS_PASSWORD",
    "PARLOR_BUS_PASSWORD_FILE",
    "PARLOR_STORE_PASSWORD",
    "PARLOR_STORE_PASSWORD_FILE",
];

/// Sets up a lesson and prints it. On a terminal it opens a shell in the lesson, and cleans up when the shell exits.
pub(super) async fn begin(
    config: &Config,
    home: &Path,
    lesson: &'static Lesson,
) -> anyhow::Result<()> {
    check_can_begin(lesson)?;

    let class = Membership::read(home)
        .map(|class| class.servers)
        .unwrap_or_default();
    let servers = LessonServers::choose(&config.settings, &class, lesson);
    servers.check_reachable().await?;

    // Attempts whose shells have died are cleaned up first, and so is one that this shell has sourced.
    let abandoned = unowned(home).filter(|attempt| attempt.record.has_shell);
    for attempt in abandoned.chain(LessonAttempt::current()) {
        if let Err(error) = attempt.end().await {
            eprintln!("note: {error:#}");
        }
    }

    let has_shell = std::io::stdin().is_terminal();
    let (attempt, _owner) = LessonAttempt::create(home, lesson, servers, has_shell)?;
    let result = enter(&attempt, lesson).await;
    // An attempt without a shell stays until `parlor lesson end`, unless setting it up has failed.
    if has_shell || result.is_err() {
        attempt.end().await?;
        result?;
        say(&format!(
            "Lesson {} is cleaned up. parlor lesson shows where you stand.",
            lesson.number
        ))?;
    }
    Ok(())
}

/// Fails if this shell is inside a lesson already, or if a program that `lesson` needs is not installed.
fn check_can_begin(lesson: &Lesson) -> anyhow::Result<()> {
    if let Some(current) = LessonAttempt::current().filter(LessonAttempt::is_owned) {
        bail!(
            "you are still in lesson {}: leave it with exit",
            current.lesson()?.number
        );
    }
    if let Some(missing) = lesson.programs.iter().find(|name| !is_installed(name)) {
        bail!(
            "lesson {} needs the program {missing}: install it (docs/teaching/README.md says how)",
            lesson.number
        );
    }
    Ok(())
}

/// Prepares the attempt's servers and variables, prints the lesson, and runs its shell if it has one.
async fn enter(attempt: &LessonAttempt, lesson: &Lesson) -> anyhow::Result<()> {
    attempt.record.servers.prepare().await?;
    let ports = ReservedPorts::reserve()?;
    let variables = variables(attempt, &ports)?;
    let script = attempt.internal_path("enter");
    std::fs::write(&script, script_of(&attempt.folder, &variables))?;

    say(&text::for_terminal(lesson.text()))?;
    let terminal = Terminal::stdout();
    let script = quoted(&script.to_string_lossy());
    let server = variables
        .iter()
        .find(|(name, _)| *name == "server")
        .map_or("", |(_, url)| url);
    say(&terminal.bold(&format!(
        "Lesson {} is set up; its server will be at {server}",
        lesson.number
    )))?;
    report(attempt, lesson).await;

    if !attempt.record.has_shell {
        return say(&format!(
            "Go there with\n\n. {script}\n\nand clean up afterwards with: parlor lesson end"
        ));
    }
    say(&format!(
        "Scroll up, and begin at the top. exit cleans up. A second terminal gets here with\n. {script}"
    ))?;
    run_shell(attempt, lesson, variables).await
}

/// Runs an interactive bash or zsh in the attempt's folder, and regularly reports the student's progress. Returns when
/// the shell exits, or when this process is told to stop.
async fn run_shell(
    attempt: &LessonAttempt,
    lesson: &Lesson,
    variables: Vec<(&'static str, String)>,
) -> anyhow::Result<()> {
    // Cleanup must also run when the window is closed.
    let mut ending = StopListener::new(&[StopRequest::HangUp, StopRequest::Terminate])?;
    // Listening for Ctrl-C keeps it from ending this process, since it is meant for the lesson's shell.
    let _ignored = StopListener::new(&[StopRequest::Interrupt])?;

    let program = std::env::var("SHELL")
        .ok()
        .filter(|shell| shell.ends_with("/bash") || shell.ends_with("/zsh"))
        .unwrap_or_else(|| "bash".to_owned());
    let mut shell = tokio::process::Command::new(&program);
    shell
        .arg("-i")
        .current_dir(&attempt.folder)
        .envs(variables)
        .kill_on_drop(true);
    if program.ends_with("zsh") {
        // Otherwise zsh refuses the first `exit` because of running servers, which end with the lesson anyway.
        shell.args(["-o", "no_check_jobs"]);
    }
    for name in UNSET {
        shell.env_remove(name);
    }

    let mut shell = shell.spawn().with_context(|| {
        format!("the shell {program} can't be started: set SHELL to bash or zsh")
    })?;
    loop {
        tokio::select! {
            _ = shell.wait() => return Ok(()),
            () = ending.next() => return Ok(()),
            () = tokio::time::sleep(REPORT_EVERY) => report(attempt, lesson).await,
        }
    }
}

async fn report(attempt: &LessonAttempt, lesson: &Lesson) {
    if let Some(class) = attempt.record.class.as_ref().filter(|_| attempt.is_open()) {
        class.report(lesson, &attempt.progress(), true).await;
    }
}

/// Cleans up the attempt that this shell is in or, outside of one, all attempts that are not in use.
pub(super) async fn end(home: &Path) -> anyhow::Result<()> {
    let attempts = match LessonAttempt::current() {
        Some(current) => vec![current],
        None => unowned(home).collect(),
    };
    if attempts.is_empty() {
        say("There is nothing to clean up.")?;
    }
    for attempt in attempts {
        if attempt.is_owned() {
            bail!("this lesson has a shell of its own: type exit there");
        }
        attempt.end().await?;
        say(&format!(
            "Lesson {} is cleaned up.",
            attempt.lesson()?.number
        ))?;
    }
    Ok(())
}

fn unowned(home: &Path) -> impl Iterator<Item = LessonAttempt> {
    LessonAttempt::all(home)
        .into_iter()
        .filter(|attempt| !attempt.is_owned())
}

/// The variables of a lesson's shell. Those in capitals configure Parlor and the shell, and the lessons' commands use
/// the others.
fn variables(
    attempt: &LessonAttempt,
    ports: &ReservedPorts,
) -> anyhow::Result<Vec<(&'static str, String)>> {
    let [port, spare_port, other_port] = ports.numbers;
    let program_dir = std::env::current_exe()?
        .parent()
        .map(path_text)
        .unwrap_or_default();
    let path = std::env::var("PATH").unwrap_or_default();
    let came_from = std::env::current_dir().unwrap_or_default();

    let mut variables = attempt.record.servers.variables();
    variables.extend([
        (attempt::VARIABLE, path_text(&attempt.folder)),
        ("PARLOR_DATA_DIR", path_text(&attempt.internal_path("data"))),
        ("PARLOR_LISTEN", format!("127.0.0.1:{port}")),
        ("PARLOR_CACHE", "memory".to_owned()),
        ("PARLOR_LLM", "none".to_owned()),
        ("PATH", format!("{program_dir}:{path}")),
        ("server", format!("http://127.0.0.1:{port}")),
        ("spare_port", spare_port.to_string()),
        ("other_port", other_port.to_string()),
        ("came_from", path_text(&came_from)),
    ]);
    Ok(variables)
}

fn path_text(path: &Path) -> String {
    path.to_string_lossy().into_owned()
}

/// The script that another shell sources to enter the lesson.
fn script_of(folder: &Path, variables: &[(&str, String)]) -> String {
    let folder = quoted(&folder.to_string_lossy());
    let mut script = format!("unset {}\ncd {folder}\n", UNSET.join(" "));
    for (name, value) in variables {
        script += &format!("export {name}={}\n", quoted(value));
    }
    script
}

fn quoted(word: &str) -> String {
    format!("'{}'", word.replace('\'', r"'\''"))
}

fn is_installed(program: &str) -> bool {
    std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default())
        .any(|folder| folder.join(program).is_file())
}
