//! Runs a `parlor` command and measures its duration and peak memory.

use crate::setting::Setting;
use anyhow::{Context, ensure};
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};
use tokio::process::Command;

const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// A command that succeeded.
pub(crate) struct EndedCommand {
    pub(crate) took: Duration,
    pub(crate) peak_mib: f64,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

/// Builds a `parlor` command that runs in `dir` with a fixed seed, and ignores `PARLOR_`
/// environment variables.
pub(crate) fn parlor(setting: &Setting, dir: &Path, args: &[&str]) -> Command {
    let mut command = Command::new(&setting.program);
    for (name, _) in std::env::vars_os() {
        if name.to_string_lossy().starts_with("PARLOR_") {
            command.env_remove(name);
        }
    }
    command
        .args(args)
        .args(["--seed", "7", "--llm", "none", "--data-dir"])
        .arg(dir)
        .current_dir(dir)
        .stdin(Stdio::null())
        .kill_on_drop(true);
    command
}

/// Runs a command and watches its memory.
pub(crate) async fn to_its_end(mut command: Command) -> anyhow::Result<EndedCommand> {
    let started = Instant::now();
    let child = command
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;
    let pid = child.id().context("it runs")?;

    let mut ended = std::pin::pin!(child.wait_with_output());
    let mut peak_mib = 0.0_f64;
    let output = loop {
        tokio::select! {
            output = &mut ended => break output?,
            () = tokio::time::sleep(POLL_INTERVAL) => {
                peak_mib = peak_mib.max(resident_peak_mib(pid).unwrap_or(0.0));
            }
        }
    };

    let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
    ensure!(output.status.success(), "{}: {stderr}", output.status);
    Ok(EndedCommand {
        took: started.elapsed(),
        peak_mib,
        stdout: String::from_utf8(output.stdout)?,
        stderr,
    })
}

/// A process's peak resident memory so far.
fn resident_peak_mib(pid: u32) -> Option<f64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let line = status
        .lines()
        .find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kib: f64 = line.trim().strip_suffix("kB")?.trim().parse().ok()?;
    Some(kib / 1024.0)
}
