//! The binary, running.

use crate::api::Api;
use crate::log::{Log, Role};
use crate::wait::{SOON, within};
use rustix::process::{Pid, Signal, kill_process};
use std::collections::BTreeMap;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

/// A running process of the binary. It is killed when dropped, and its log is shown if the test has failed.
pub struct Server {
    child: Child,
    log: Log,
    name: String,
    started: Instant,
}

impl Server {
    /// Starts `command`; `name` is for the report.
    ///
    /// # Panics
    /// It can't be started.
    pub fn start(name: &str, mut command: Command) -> Self {
        let started = Instant::now();
        let mut child = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the binary can be started");
        let log = Log::default();
        log.follow(child.stdout.take().expect("it is piped"));
        log.follow(child.stderr.take().expect("it is piped"));
        Self {
            child,
            log,
            name: name.to_owned(),
            started,
        }
    }

    /// Waits until it has printed where it listens.
    ///
    /// # Panics
    /// It ended, or took too long.
    pub async fn ready(&mut self) -> &mut Self {
        let child = &mut self.child;
        let log = &self.log;
        within(SOON, "the server says where it listens", || {
            let ended = child.try_wait().ok().flatten();
            assert!(
                ended.is_none(),
                "it ended at once ({ended:?})\n{}",
                log.text()
            );
            let found = log.address();
            async move { found }
        })
        .await;
        self
    }

    /// Waits until each of these roles has printed where it listens.
    ///
    /// # Panics
    /// It took too long.
    pub async fn roles_ready(&self, names: &[impl AsRef<str>]) {
        within(SOON * 2, "every role says where it listens", || {
            let roles = self.log.roles();
            let ready = |name: &str| roles.get(name).is_some_and(|role| role.address.is_some());
            let all = names.iter().all(|name| ready(name.as_ref()));
            async move { all.then_some(()) }
        })
        .await;
    }

    /// The roles that `--split` started, as they are now.
    pub fn roles(&self) -> BTreeMap<String, Role> {
        self.log.roles()
    }

    /// Its HTTP address. Where roles are processes it is the gateway's, and after a restart the latest one.
    ///
    /// # Panics
    /// No address was printed within half a minute.
    pub async fn address(&self) -> String {
        within(SOON, "the server's address", || {
            let found = self.address_now();
            async move { found }
        })
        .await
    }

    /// [`Server::address`], if it is known at the moment.
    pub fn address_now(&self) -> Option<String> {
        let gateway = self.log.roles().get("gateway").cloned();
        gateway.map_or_else(|| self.log.address(), |role| role.address)
    }

    /// A client of it.
    pub async fn api(&self) -> Api {
        Api::new(self.address().await)
    }

    /// Its process id.
    pub fn pid(&self) -> u32 {
        self.child.id()
    }

    /// Forgets the peak of its memory so far, and returns what it has now, in bytes.
    pub fn reset_peak_memory(&self) -> usize {
        std::fs::write(format!("/proc/{}/clear_refs", self.pid()), "5").expect("it runs");
        self.peak_memory()
    }

    /// The most resident memory that it has had, in bytes.
    pub fn peak_memory(&self) -> usize {
        let status =
            std::fs::read_to_string(format!("/proc/{}/status", self.pid())).expect("it runs");
        let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
        let kib = peak.and_then(|peak| peak.trim_end_matches("kB").trim().parse::<usize>().ok());
        kib.expect("its status has the peak") << 10
    }

    /// Everything that it printed.
    pub fn log(&self) -> String {
        self.log.text()
    }

    /// Waits until the log contains `part`, and returns the log. Output is read with a short delay.
    pub async fn log_with(&self, part: &str) -> String {
        crate::until(&format!("'{part}' is in the log"), || async {
            self.printed(part)
        })
        .await;
        self.log()
    }

    /// True when it has printed this so far.
    pub fn printed(&self, part: &str) -> bool {
        self.log.has(part)
    }

    /// Time from its start to the first line that a character said.
    pub async fn first_line(&self) -> Duration {
        let at = within(SOON, "a character says something", || {
            let at = self.log.first_line_said();
            async move { at }
        })
        .await;
        at - self.started
    }

    /// Kills it as a crash would, and waits until it is gone.
    ///
    /// # Panics
    /// It can't be killed.
    pub fn kill(&mut self) {
        self.child.kill().expect("it can be killed");
        self.child.wait().expect("it can be waited for");
    }

    /// Asks it to end, and returns how it ended and how long that took.
    ///
    /// # Panics
    /// It did not end within half a minute.
    pub async fn terminate(&mut self) -> (ExitStatus, Duration) {
        let asked = Instant::now();
        signal(self.child.id(), Signal::TERM);
        let child = &mut self.child;
        let status = within(SOON, "the server ends after SIGTERM", || {
            let status = child.try_wait().ok().flatten();
            async move { status }
        })
        .await;
        (status, asked.elapsed())
    }

    /// Suspends it for this long, as when a machine sleeps.
    pub async fn sleep_for(&self, time: Duration) {
        self.freeze();
        tokio::time::sleep(time).await;
        self.thaw();
    }

    /// Suspends it until [`Server::thaw`].
    pub fn freeze(&self) {
        signal(self.child.id(), Signal::STOP);
    }

    /// Resumes it after [`Server::freeze`].
    pub fn thaw(&self) {
        signal(self.child.id(), Signal::CONT);
    }

    /// Whether it still runs.
    pub fn runs(&mut self) -> bool {
        matches!(self.child.try_wait(), Ok(None))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // It may have ended by itself; then there is nothing to kill.
        let _ = self.child.kill();
        let _ = self.child.wait();
        if std::thread::panicking() {
            eprintln!("--- {} printed:\n{}---", self.name, self.log.text());
        }
    }
}

/// Sends a signal to a process; it is not an error if the process is gone.
pub(crate) fn signal(pid: u32, signal: Signal) {
    let pid = pid.try_into().ok().and_then(Pid::from_raw);
    let _ = kill_process(pid.expect("it is a process id"), signal);
}

impl Role {
    /// Kills it as a crash would.
    pub fn kill(&self) {
        if let Some(pid) = self.pid {
            signal(pid, Signal::KILL);
        }
    }

    /// The lowest `nice` value among its threads.
    ///
    /// # Panics
    /// It does not run.
    pub fn nice(&self) -> i32 {
        let pid = self.pid.expect("its process is known");
        let threads = std::fs::read_dir(format!("/proc/{pid}/task")).expect("it runs");
        let nice = threads.filter_map(|thread| {
            let stat = std::fs::read_to_string(thread.ok()?.path().join("stat")).ok()?;
            // `nice` is the 19th field. The second field, in parentheses, may contain spaces.
            let (_, fields) = stat.rsplit_once(')')?;
            fields.split_whitespace().nth(16)?.parse().ok()
        });
        nice.min().expect("it has a thread")
    }
}

/// Whether a process with this id exists and is not a zombie.
pub fn exists(pid: u32) -> bool {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat"));
    stat.is_ok_and(|stat| {
        !stat
            .rsplit(')')
            .next()
            .unwrap_or_default()
            .trim_start()
            .starts_with('Z')
    })
}
