//! A `parlor` process, started the way a user would start it.

use anyhow::{Context, bail};
use std::net::SocketAddr;
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};
use tokio::io::{AsyncBufReadExt, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};

/// How long a process may take to start or stop.
const PATIENCE: Duration = Duration::from_secs(60);

/// A running `parlor up`. Killed when dropped; [`ServerProcess::stop`] stops it gracefully.
pub struct ServerProcess {
    child: Child,
    lines: Lines<BufReader<ChildStdout>>,
    started: Instant,
}

impl ServerProcess {
    /// Starts `program` with these arguments. Its settings come only from the arguments: Parlor's variables and
    /// their aliases are removed from the environment.
    pub fn start(program: &Path, args: &[String], dir: &Path) -> anyhow::Result<Self> {
        Self::start_with(program, args, dir, &[])
    }

    /// Like [`ServerProcess::start`], with these variables added to the environment.
    pub fn start_with(
        program: &Path,
        args: &[String],
        dir: &Path,
        environment: &[(&str, &str)],
    ) -> anyhow::Result<Self> {
        let mut command = Command::new(program);
        for (name, _) in std::env::vars_os() {
            let name = name.to_string_lossy();
            if name.starts_with("PARLOR_") || name.ends_with("MQ_URL") || name == "DATABASE_URL" {
                command.env_remove(&*name);
            }
        }
        command
            .args(args)
            .envs(environment.iter().copied())
            .current_dir(dir)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .kill_on_drop(true);
        let started = Instant::now();
        let mut child = command.spawn().with_context(|| {
            let program = program.display();
            format!("'{program}' can't be started: cargo build --release -p parlor")
        })?;
        let stdout = child.stdout.take().context("its output is not piped")?;
        Ok(Self {
            child,
            lines: BufReader::new(stdout).lines(),
            started,
        })
    }

    /// Waits for the first output line that `wanted` accepts. Returns it and the time since startup.
    pub async fn line(
        &mut self,
        wanted: impl Fn(&str) -> bool,
    ) -> anyhow::Result<(String, Duration)> {
        let reading = async {
            while let Some(line) = self.lines.next_line().await? {
                let at = self.started.elapsed();
                if wanted(&line) {
                    return Ok((line, at));
                }
            }
            bail!("the server ended before it printed the expected line")
        };
        match tokio::time::timeout(PATIENCE, reading).await {
            Ok(line) => line,
            Err(_) => bail!("the server did not print the expected line within {PATIENCE:?}"),
        }
    }

    /// Keeps reading the process's output, so that it never blocks on a full pipe.
    pub fn drain(self) -> RunningServer {
        let Self { child, lines, .. } = self;
        let mut rest = lines.into_inner();
        let reader = tokio::spawn(async move {
            let _ = tokio::io::copy(&mut rest, &mut tokio::io::sink()).await;
        });
        RunningServer { child, reader }
    }

    /// See [`RunningServer::stop`].
    pub async fn stop(self) -> anyhow::Result<()> {
        self.drain().stop().await
    }
}

/// A running server whose output is discarded.
pub struct RunningServer {
    child: Child,
    reader: tokio::task::JoinHandle<()>,
}

impl RunningServer {
    pub fn pid(&self) -> anyhow::Result<u32> {
        self.child.id().context("the server has ended")
    }

    /// The server's peak resident memory so far, in bytes, from `/proc`.
    pub fn peak_rss_bytes(&self) -> anyhow::Result<u64> {
        peak_rss_bytes(self.pid()?)
    }

    /// Sends SIGTERM and waits for the server to exit; kills it and fails if it doesn't.
    pub async fn stop(mut self) -> anyhow::Result<()> {
        if let Some(pid) = self.child.id() {
            // The standard library can only send SIGKILL.
            Command::new("kill").arg(pid.to_string()).status().await?;
        }
        let ended = tokio::time::timeout(PATIENCE, self.child.wait()).await;
        self.reader.abort();
        let Ok(status) = ended else {
            self.child.kill().await?;
            bail!("the server did not end within {PATIENCE:?} and was killed")
        };
        status?;
        Ok(())
    }
}

/// A process's current resident memory, in bytes, from `/proc`.
pub fn rss_bytes(pid: u32) -> anyhow::Result<u64> {
    memory_bytes(pid, "VmRSS")
}

/// A process's peak resident memory so far, in bytes, from `/proc`.
pub fn peak_rss_bytes(pid: u32) -> anyhow::Result<u64> {
    memory_bytes(pid, "VmHWM")
}

fn memory_bytes(pid: u32, what: &str) -> anyhow::Result<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status"))
        .with_context(|| format!("process {pid} has ended"))?;
    let kib = status.lines().find_map(|line| {
        let rest = line.strip_prefix(what)?.strip_prefix(':')?;
        rest.trim().strip_suffix("kB")?.trim().parse::<u64>().ok()
    });
    kib.map(|kib| kib * 1024)
        .with_context(|| format!("/proc names no {what}"))
}

/// The address in a line such as `address    http://127.0.0.1:8000   (API: /docs)`.
pub fn address_in(line: &str) -> Option<SocketAddr> {
    let (_, rest) = line.split_once("http://")?;
    rest.split_whitespace().next()?.parse().ok()
}

/// True for a transcript line: conversation id, order, speaker, addressee.
pub fn is_character_line(line: &str) -> bool {
    let mut words = line.split_whitespace().filter(|word| *word != "~");
    let conversation = words
        .next()
        .is_some_and(|word| word.chars().all(|c| c.is_ascii_hexdigit()));
    let order = words
        .next()
        .is_some_and(|word| word.chars().all(|c| c.is_ascii_digit()));
    conversation && order && words.nth(1) == Some("→")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_found_in_the_banner() {
        let line = "  address    http://127.0.0.1:8123   (API: /docs)";
        assert_eq!(address_in(line), Some(([127, 0, 0, 1], 8123).into()));
        assert_eq!(address_in("  seed       7"), None);
    }

    #[test]
    fn a_character_line_is_told_from_the_banner() {
        assert!(is_character_line("1535  1  Ross → Rachel: hello"));
        assert!(is_character_line("1535    ~  3  Ross → Joey: psst"));
        assert!(!is_character_line("1535 ── Ross and Rachel, about tea"));
        assert!(!is_character_line(
            "  say hello  curl http://127.0.0.1:8000/start-convo-bro"
        ));
    }
}
