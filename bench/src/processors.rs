//! How busy the machine is, as the kernel counts it, and other work to keep it busy.

use anyhow::Context;
use std::collections::HashMap;
use std::ffi::OsString;
use std::process::Stdio;
use std::time::Duration;
use tokio::process::{Child, Command};

/// One busy-looping process per processor, at this `nice` value. They stop when this is dropped.
pub(crate) fn other_work(nice: u8) -> anyhow::Result<Vec<Child>> {
    let program = std::env::current_exe()?;
    let start = |_| {
        let mut command = Command::new("nice");
        command.args(["-n", &nice.to_string()]).arg(&program);
        command.arg("busy").stdin(Stdio::piped()).kill_on_drop(true);
        Ok(command.spawn()?)
    };
    (0..std::thread::available_parallelism()?.get())
        .map(start)
        .collect()
}

/// The busy loop of one such process. It can't outlive the benchmark, which holds its standard input.
pub(crate) fn keep_busy() -> anyhow::Result<()> {
    std::thread::spawn(|| {
        loop {
            std::hint::black_box(0);
        }
    });
    std::io::copy(&mut std::io::stdin(), &mut std::io::sink())?;
    Ok(())
}

/// Time of all processors since the machine started, in ticks.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Ticks {
    all: f64,
    idle: f64,
    stolen: f64,
}

/// How processor time was spent, in percent.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Shares {
    /// Idle, or waiting for a disk.
    pub(crate) idle: f64,
    /// Taken by another virtual machine.
    pub(crate) stolen: f64,
}

impl Ticks {
    /// Reads the current counters.
    pub(crate) fn now() -> anyhow::Result<Self> {
        let stat = std::fs::read_to_string("/proc/stat").context("/proc/stat can't be read")?;
        Self::of(&stat).context("/proc/stat begins with the time of all processors")
    }

    /// From `cpu  user nice system idle iowait irq softirq steal ..` (`man 5 proc_stat`); guests are
    /// counted in `user` and `nice`, too.
    fn of(stat: &str) -> Option<Self> {
        let fields = stat.lines().next()?.strip_prefix("cpu ")?;
        let ticks: Vec<f64> = fields
            .split_whitespace()
            .take(8)
            .map_while(|field| field.parse().ok())
            .collect();
        let [_, _, _, idle, waiting, _, _, stolen] = ticks[..] else {
            return None;
        };
        Some(Self {
            all: ticks.iter().sum(),
            idle: idle + waiting,
            stolen,
        })
    }

    /// Returns how processor time was spent since `before`.
    pub(crate) fn since(self, before: Self) -> Shares {
        let percent = |now: f64, then: f64| 100.0 * (now - then) / (self.all - before.all).max(1.0);
        Shares {
            idle: percent(self.idle, before.idle),
            stolen: percent(self.stolen, before.stolen),
        }
    }
}

/// How long each thread of a process has run, in nanoseconds. The total in `/proc/PID/stat` only
/// has a resolution of 10 ms.
pub(crate) struct ProcessTime(HashMap<OsString, u64>);

impl ProcessTime {
    pub(crate) fn of(pid: u32) -> anyhow::Result<Self> {
        let threads = std::fs::read_dir(format!("/proc/{pid}/task"));
        let threads = threads.with_context(|| format!("process {pid} has ended"))?;
        let times = threads.flatten().filter_map(|thread| {
            let stat = std::fs::read_to_string(thread.path().join("schedstat")).ok()?;
            Some((thread.file_name(), stat.split(' ').next()?.parse().ok()?))
        });
        let times: HashMap<_, _> = times.collect();
        anyhow::ensure!(!times.is_empty(), "this kernel has no /proc/PID/schedstat");
        Ok(Self(times))
    }

    /// Returns the processor time used since `before`. Threads that have exited meanwhile are not
    /// counted, and Tokio's exit after ten idle seconds.
    pub(crate) fn since(&self, before: &Self) -> Duration {
        let then = |thread| before.0.get(thread).copied().unwrap_or_default();
        let each = self
            .0
            .iter()
            .map(|(thread, now)| now.saturating_sub(then(thread)));
        Duration::from_nanos(each.sum())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_are_percentages_of_the_total_processor_time() {
        let before = Ticks::of("cpu  10 0 10 70 5 0 0 5 0 0\ncpu0 1 2").unwrap();
        let after = Ticks::of("cpu  60 10 30 80 15 0 0 5 40 0\n").unwrap();
        let shares = after.since(before);
        assert_eq!((shares.idle, shares.stolen), (20.0, 0.0));
        assert_eq!(Ticks::of("cpu  1 2 3\n"), None);
        assert_eq!(Ticks::of("intr 1\n"), None);
    }
}
