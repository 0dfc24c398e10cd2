//! `parlor run`: runs one role as a separate process.

use super::role_names;
use crate::args::RunArgs;
use crate::commands::up::split;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::Terminal;
use parlor_ports::store::Happening;
use parlor_server::config::Config;
use parlor_server::flags::LogFormat;
use parlor_server::process::lifecycle::Lifecycle;
use parlor_server::process::one_role::{self, RoleName, RoleOptions};
use parlor_server::process::server::Server;
use parlor_server::process::strangers;
use parlor_server::process::wiring::{self, ProcessKind};
use parlor_server::process::workers::Starts;
use parlor_server::telemetry::traces;
use parlor_world::{Place, World};
use std::sync::Arc;
use tokio::io::AsyncReadExt;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

/// Runs the role until stopped.
pub(crate) async fn run(config: &Config, mut args: RunArgs) -> anyhow::Result<ExitStatus> {
    let role = role_names::resolve(&mut args)?;
    let name = role.name();
    traces::install(&format!("parlor-{name}"), &config.settings.bus)?;

    let mut listen = config.settings.listen;
    if !config.is_set("listen") {
        // Many roles run on one machine, so each has its own default port.
        listen.set_port(split::usual_port(&name));
    }
    let mut listener = wiring::bind(listen).await?;

    let parts = wiring::assemble(config, process_kind(role, &args)).await?;

    // A process that serves a single place listens on that place's port, if it can.
    if role == RoleName::Place
        && !config.is_set("listen")
        && let Some(place) = only_place(&parts.worlds(), &args.names)
        && let Some(place_listener) = wiring::bind_place(place, listen.ip())
    {
        listener = place_listener;
    }

    let lifecycle = Lifecycle::new()?;
    say(&format!(
        "{name} ready on http://{}",
        listener.local_addr()?
    ))?;
    if args.until_stdin_closes {
        // The role is supervised. Its supervisor prints the notices, and shows the activity of all its roles.
        end_with_stdin(&lifecycle);
    } else {
        print_notices(config, &parts)?;
        if !args.quiet && config.settings.log_format == LogFormat::Text {
            let happenings = parts.runner.activity.show();
            lifecycle.helper(print_happenings(happenings, lifecycle.shutdown.clone()));
        }
    }

    let mut server = Server { parts, lifecycle };
    let options = RoleOptions {
        names: args.names,
        only_newcomers: args.newcomers,
        count: args.count,
        dialect: args.dialect,
        starts: Starts::of(args.start_once, args.keep_going),
        supervised_as: args.place,
    };
    one_role::start(&mut server, role, &options, listener).await?;
    server.finish().await?;
    Ok(ExitStatus::Success)
}

/// What a process with only this role needs to have assembled.
fn process_kind(role: RoleName, args: &RunArgs) -> ProcessKind<'_> {
    ProcessKind {
        worlds: &args.worlds,
        has_separate_roles: true,
        tries_usual_broker: role == RoleName::Bot,
        sweeps_outbox: role == RoleName::Relay,
        no_migrate: args.no_migrate,
        ignores_people: matches!(
            role,
            RoleName::Character | RoleName::Place | RoleName::Bot | RoleName::Directory
        ),
        ..ProcessKind::default()
    }
}

/// Prints the notice about chains, and the warning that strangers may use the model, where they apply.
fn print_notices(config: &Config, parts: &wiring::ServerParts) -> anyhow::Result<()> {
    let warning = strangers::warning(&parts.worlds(), config);
    for notice in parts.settings.chain_notice().into_iter().chain(warning) {
        say(&notice)?;
    }
    Ok(())
}

/// The place that a process serves, if it serves just one.
fn only_place<'w>(worlds: &'w [Arc<World>], names: &[String]) -> Option<&'w Arc<Place>> {
    match (worlds, names) {
        ([world], [name]) => world.find_place(name),
        ([world], []) if world.places.len() == 1 => world.places.first(),
        _ => None,
    }
}

/// Prints the results of this process's steps, as `parlor up` does, until the output is closed.
async fn print_happenings(mut happenings: mpsc::Receiver<Happening>, shutdown: CancellationToken) {
    let terminal = Terminal::stdout();
    while let Some(Some(happening)) = shutdown.run_until_cancelled(happenings.recv()).await {
        if terminal.print(&happening).is_err() {
            return;
        }
    }
}

/// Shuts down when standard input is closed, so that a role does not outlive its supervisor.
fn end_with_stdin(lifecycle: &Lifecycle) {
    let shutdown = lifecycle.shutdown.clone();
    tokio::spawn(async move {
        let mut stdin = tokio::io::stdin();
        let mut sink = [0u8; 256];
        // Input is discarded until the end of the file, or an error.
        while matches!(stdin.read(&mut sink).await, Ok(n) if n > 0) {}
        shutdown.cancel();
    });
}
