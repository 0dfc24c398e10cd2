//! `parlor up`: runs all roles in one process.

mod banner;
mod spent_calls;
pub(crate) mod split;
mod supervisor;
mod transcript;

use crate::args::UpArgs;
use crate::commands::up::transcript::transcript;
use crate::running_worlds::DEFAULT_WORLD;
use anyhow::Context;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_server::addresses;
use parlor_server::config::Config;
use parlor_server::process::lifecycle::Lifecycle;
use parlor_server::process::server::Server;
use parlor_server::process::wiring::{self, ProcessKind};
use parlor_server::process::workers::Starts;
use parlor_server::telemetry::traces;
use std::net::SocketAddr;

/// Runs until stopped.
pub(crate) async fn run(config: &Config, args: UpArgs) -> anyhow::Result<ExitStatus> {
    traces::install("parlor", &config.settings.bus)?;
    let listener = match wiring::bind(config.settings.listen).await {
        Err(_) if wants_only_the_page(config, &args) => {
            return open_running_page(config.settings.listen);
        }
        result => result?,
    };
    let address = listener.local_addr()?;

    let kind = ProcessKind {
        worlds: &args.worlds,
        sweeps_outbox: true,
        no_migrate: args.no_migrate,
        record: args.record.as_deref(),
        has_opening: !args.no_start,
        has_faults: args.faults,
        ..ProcessKind::default()
    };
    let parts = wiring::assemble(config, kind).await?;
    let lifecycle = Lifecycle::new()?;
    let mut server = Server { parts, lifecycle };

    let starts = Starts::of(!args.no_start, args.keep_going);
    // The transcript's position is read before anything can speak, so that it misses no line.
    let transcript_start = server.parts.store.latest_change().await?;
    let roles = server.prepare_all_roles(address, args.bots, starts).await?;

    // A recording covers only one world, so no others may be opened while recording.
    let opener = args.record.is_none().then(|| roles.opener(&server));
    if let Some(opener) = &opener {
        opener.reopen().await;
    }

    banner::print(&server.parts, address, starts).await?;
    let announcing = spent_calls::announce(&server.parts, server.shutdown());
    server.lifecycle.helper(announcing);
    if !args.quiet {
        // Worlds that are opened on the page are watched there.
        let named_worlds = server.parts.started.to_vec();
        let printing = transcript(
            server.parts.store.clone(),
            named_worlds,
            transcript_start,
            server.shutdown(),
        );
        server.lifecycle.helper(printing);
    }

    server.start_all_roles(listener, &roles, opener).await?;
    if args.open {
        open_page(address);
    }
    server.finish().await?;
    Ok(ExitStatus::Success)
}

/// Whether this start repeats one that is still running, as a second double click does. A start that names other
/// worlds doesn't count, because they would not be run.
fn wants_only_the_page(config: &Config, args: &UpArgs) -> bool {
    args.open
        && args.worlds == [DEFAULT_WORLD]
        && wiring::lock(&config.settings).is_err_and(|error| error.is::<wiring::DataDirInUse>())
}

fn open_running_page(address: SocketAddr) -> anyhow::Result<ExitStatus> {
    let url = addresses::url_of(address);
    say(&format!("Parlor is running already, at {url}"))?;
    parlor_os::process::open_in_browser(&url)
        .with_context(|| format!("no browser can be started: open {url} yourself"))?;
    Ok(ExitStatus::Success)
}

/// Opens the page in the browser. The server goes on even if that fails.
fn open_page(address: SocketAddr) {
    let url = addresses::url_of(address);
    tokio::task::spawn_blocking(move || {
        if let Err(error) = parlor_os::process::open_in_browser(&url) {
            tracing::warn!(%error, "no browser can be started: open {url} yourself");
        }
    });
}
