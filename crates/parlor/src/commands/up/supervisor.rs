//! Supervises the processes of `parlor up --split`: restarts those that end, and stops or starts them on request.

use parlor_console::output::say;
use parlor_console::render::Terminal;
use parlor_model::Clock;
use parlor_ports::presence::{BEAT_EVERY, DesiredState, RoleReport};
use parlor_ports::store::Store;
use parlor_server::process::lifecycle::Lifecycle;
use std::path::PathBuf;
use std::process::{ExitStatus, Stdio};
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, AsyncRead, BufReader};
use tokio::process::{Child, Command};
use tokio::sync::{mpsc, watch};
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// The pause before a role that exited is restarted. It doubles each time the role exits soon after
/// starting.
const RESTART_AFTER: Duration = Duration::from_millis(500);
/// The longest pause before a restart.
const RESTART_AFTER_MAX: Duration = Duration::from_secs(15);
/// If a role ran for this long, the pause is reset.
const STABLE_AFTER: Duration = Duration::from_secs(10);
/// How long a role may take to stop before it is killed.
const STOP_WITHIN: Duration = Duration::from_secs(10);
/// The timeout for best-effort reports to the store.
const REPORT_WITHIN: Duration = Duration::from_secs(1);

/// A process to start.
#[derive(Debug, Clone)]
pub(crate) struct RoleProcess {
    /// Its id among the roles in the store.
    pub(crate) id: Uuid,
    /// The name shown to people.
    pub(crate) name: String,
    pub(crate) program: PathBuf,
    pub(crate) args: Vec<String>,
    pub(crate) env: Vec<(&'static str, String)>,
    /// Whether it is restarted when it ends by itself.
    pub(crate) is_restarted: bool,
    /// What is known about it before its first heartbeat.
    pub(crate) report: RoleReport,
}

/// A change to the supervised processes, which follows from a change to a world.
pub(crate) enum RoleChange {
    Start(Box<RoleProcess>),
    /// Ends the process with this id for good.
    Retire(Uuid),
}

/// Supervises `roles` until shutdown, and applies the changes that arrive through `changes`.
pub(crate) fn supervise_roles(
    lifecycle: &Lifecycle,
    roles: Vec<RoleProcess>,
    changes: mpsc::Receiver<RoleChange>,
    store: &Arc<dyn Store>,
    clock: Arc<dyn Clock>,
) {
    let mut supervisor = Supervisor {
        lifecycle: lifecycle.clone(),
        roles: Vec::with_capacity(roles.len()),
        desired_states: Vec::with_capacity(roles.len()),
        endings: Vec::with_capacity(roles.len()),
        store: store.clone(),
        clock,
    };
    for role in roles {
        supervisor.add(role);
    }
    lifecycle.helper(supervisor.run(changes));
}

/// Tracks the roles and their desired states. The three vectors are parallel: they have one entry for each role.
struct Supervisor {
    lifecycle: Lifecycle,
    roles: Vec<(Uuid, RoleReport)>,
    desired_states: Vec<watch::Sender<DesiredState>>,
    /// For each role, the token whose cancellation ends it for good.
    endings: Vec<CancellationToken>,
    store: Arc<dyn Store>,
    clock: Arc<dyn Clock>,
}

impl Supervisor {
    /// Starts a role and keeps it running.
    fn add(&mut self, role: RoleProcess) {
        let (sender, desired) = watch::channel(DesiredState::Running);
        self.roles.push((role.id, role.report.clone()));
        self.desired_states.push(sender);
        let ending = self.lifecycle.shutdown.child_token();
        self.endings.push(ending.clone());
        let task = supervise(role, desired, self.store.clone(), ending);
        self.lifecycle.helper(task);
    }

    /// Ends a role that its world no longer needs, and removes it from the list of roles.
    async fn retire(&mut self, id: Uuid) {
        let Some(index) = self.roles.iter().position(|(other, _)| *other == id) else {
            return;
        };
        self.endings.remove(index).cancel();
        self.roles.remove(index);
        self.desired_states.remove(index);
        report_end(self.store.forget_roles(&[id])).await;
    }

    /// Polls the roles' desired states once a second.
    async fn run(mut self, mut changes: mpsc::Receiver<RoleChange>) {
        let shutdown = self.lifecycle.shutdown.clone();
        let mut tick = tokio::time::interval(BEAT_EVERY);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                () = shutdown.cancelled() => break,
                Some(change) = changes.recv() => match change {
                    RoleChange::Start(role) => self.add(*role),
                    RoleChange::Retire(id) => self.retire(id).await,
                },
                _ = tick.tick() => self.poll_desired_states().await,
            }
        }

        let ids: Vec<_> = self.roles.into_iter().map(|(id, _)| id).collect();
        report_end(self.store.forget_roles(&ids)).await;
    }

    async fn poll_desired_states(&self) {
        match self
            .store
            .supervise_roles(&self.roles, self.clock.now())
            .await
        {
            Ok(states) => {
                for (sender, new) in self.desired_states.iter().zip(states) {
                    // The role's task is woken only if the state has changed.
                    sender.send_if_modified(|old| std::mem::replace(old, new) != new);
                }
            }
            // The last known desired states still apply.
            Err(error) => tracing::debug!(%error, "the roles' desired states can't be read"),
        }
    }
}

/// Keeps a role running while that is its desired state, and ends it at shutdown.
async fn supervise(
    role: RoleProcess,
    mut desired: watch::Receiver<DesiredState>,
    store: Arc<dyn Store>,
    shutdown: CancellationToken,
) {
    let mut pause = RESTART_AFTER;
    while wait_for_state(&mut desired, DesiredState::Running, &shutdown).await {
        let started = std::time::Instant::now();
        let outcome = match role.spawn() {
            Ok(child) => role.watch(child, &mut desired, &shutdown).await,
            Err(error) => format!("can't be started: {error}"),
        };

        // A role that crashed could not report its own departure.
        report_end(store.leave(role.id)).await;
        if shutdown.is_cancelled() {
            return;
        }
        if *desired.borrow() == DesiredState::Stopped {
            role.note(&format!(
                "{outcome}; it is stopped until somebody starts it"
            ));
            pause = RESTART_AFTER;
            continue;
        }
        if !role.is_restarted {
            role.note(&format!("{outcome}; it stays down (--no-restart)"));
            // Stopping and starting it brings it back.
            if wait_for_state(&mut desired, DesiredState::Stopped, &shutdown).await {
                continue;
            }
            return;
        }

        // The pause doubles with each crash, and starts afresh after a process that ran for long enough.
        if started.elapsed() > STABLE_AFTER {
            pause = RESTART_AFTER;
        }
        role.note(&format!("{outcome}; starting it again in {pause:?}"));
        tokio::select! {
            () = shutdown.cancelled() => return,
            () = tokio::time::sleep(pause) => {}
        }
        pause = (pause * 2).min(RESTART_AFTER_MAX);
    }
}

/// Waits until `wanted_state` is the desired state. Returns false if shutdown comes first.
async fn wait_for_state(
    desired: &mut watch::Receiver<DesiredState>,
    wanted_state: DesiredState,
    shutdown: &CancellationToken,
) -> bool {
    tokio::select! {
        biased;
        () = shutdown.cancelled() => false,
        found = desired.wait_for(|state| *state == wanted_state) => found.is_ok(),
    }
}

/// Sends the store a best-effort report.
async fn report_end(report: impl Future<Output = parlor_ports::PortResult<()>>) {
    if let Ok(Err(error)) = tokio::time::timeout(REPORT_WITHIN, report).await {
        tracing::debug!(%error, "a role's end can't be reported to the store");
    }
}

impl RoleProcess {
    fn spawn(&self) -> std::io::Result<Child> {
        // Ctrl-C is for the supervisor, which ends the roles in order.
        parlor_os::process::shield_from_ctrl_c(&mut Command::new(&self.program))
            .args(&self.args)
            .envs(self.env.clone())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
    }

    /// Forwards the role's output until it ends. On shutdown, or when the role is to be stopped, ends it by closing
    /// its input. Returns a description of how it ended.
    async fn watch(
        &self,
        mut child: Child,
        desired: &mut watch::Receiver<DesiredState>,
        shutdown: &CancellationToken,
    ) -> String {
        let stdin = child.stdin.take();
        if let Some(out) = child.stdout.take() {
            tokio::spawn(forward_output(self.name.clone(), out));
        }
        if let Some(err) = child.stderr.take() {
            tokio::spawn(forward_output(self.name.clone(), err));
        }
        let pid = child.id().unwrap_or_default();
        self.note(&format!("started as process {pid}"));

        tokio::select! {
            status = child.wait() => return describe_exit(&status),
            // Either this role is to be stopped (true), or everything is shutting down (false).
            _ = wait_for_state(desired, DesiredState::Stopped, shutdown) => {}
        }

        drop(stdin);
        match tokio::time::timeout(STOP_WITHIN, child.wait()).await {
            Ok(status) => describe_exit(&status),
            Err(_) => "did not end in time and was killed".to_owned(),
        }
    }

    fn note(&self, text: &str) {
        let terminal = Terminal::stdout();
        // A closed standard output is no reason to stop the roles.
        let _ = say(&terminal.dim(&format!("[{}] {text}", self.name)));
    }
}

fn describe_exit(status: &std::io::Result<ExitStatus>) -> String {
    match status {
        Ok(status) => format!("ended ({status})"),
        Err(error) => format!("can't be waited for: {error}"),
    }
}

async fn forward_output(name: String, stream: impl AsyncRead + Unpin) {
    let mut lines = BufReader::new(stream).lines();
    while let Ok(Some(line)) = lines.next_line().await {
        if say(&format!("[{name}] {line}")).is_err() {
            return;
        }
    }
}
