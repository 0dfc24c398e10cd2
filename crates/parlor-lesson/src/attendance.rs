//! Processes started inside a lesson: they end with the lesson, and a server records the goals that are reached.

use super::attempt::LessonAttempt;
use anyhow::Context;
use parlor_console::ExitStatus;
use parlor_server::addresses;
use parlor_server::process::lifecycle::Lifecycle;
use std::ffi::OsString;
use std::net::SocketAddr;
use std::time::Duration;

const POLL_INTERVAL: Duration = Duration::from_millis(400);
const ANSWER_WITHIN: Duration = Duration::from_secs(3);

/// Makes this process end with the lesson that it was started in, if any. If it serves the API at `listen`, it also
/// watches for the goals.
pub fn attend(listen: Option<SocketAddr>) {
    let Some(attempt) = LessonAttempt::current() else {
        return;
    };
    let attendance = attempt.attend();
    tokio::spawn(async move {
        let url = listen.map(addresses::url_of);
        while attempt.is_open() {
            tokio::time::sleep(POLL_INTERVAL).await;
            if let Some(url) = &url {
                look_for_goals(&attempt, url).await;
            }
        }
        // The lock is held until the process exits.
        std::mem::forget(attendance);
        parlor_os::process::terminate_self();
    });
}

/// Records each goal reached so far, in order. The lesson's server is at `url`. Returns `None` at the first goal that
/// is not reached, or can't be checked.
pub(super) async fn look_for_goals(attempt: &LessonAttempt, url: &str) -> Option<()> {
    let lesson = attempt.lesson().ok()?;
    let progress = attempt.progress();
    let goals = lesson.goals.iter().enumerate();
    for (index, goal) in goals.skip(progress.reached_count(lesson)) {
        let text = if goal.look.starts_with('/') {
            fetch(format!("{url}{}", goal.look)).await.ok()?
        } else {
            std::fs::read_to_string(attempt.folder.join(&goal.look)).ok()?
        };
        if !goal.is_met_by(&text) {
            return None;
        }
        progress.mark_reached(index).ok()?;
    }
    Some(())
}

async fn fetch(url: String) -> reqwest::Result<String> {
    let client = reqwest::Client::builder()
        .timeout(ANSWER_WITHIN)
        .no_proxy()
        .tls_certs_only([])
        .build()?;
    client.get(url).send().await?.text().await
}

/// Runs another program until it exits, this process is told to stop, or the lesson is over.
pub(super) async fn run(command: &[OsString]) -> anyhow::Result<ExitStatus> {
    let (program, args) = command.split_first().context("name a program")?;
    let lifecycle = Lifecycle::new()?;
    attend(None);
    let mut child = tokio::process::Command::new(program)
        .args(args)
        .spawn()
        .with_context(|| format!("{} can't be started", program.display()))?;
    tokio::select! {
        ended = child.wait() => Ok(ExitStatus::success_if(ended?.success())),
        () = lifecycle.until_stopped() => child.kill().await.map(|()| ExitStatus::Success).map_err(Into::into),
    }
}
