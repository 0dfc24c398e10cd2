//! `parlor up`: runs all roles in one process.

pub(crate) mod split;
mod supervisor;
mod transcript;

use crate::args::UpArgs;
use crate::commands::up::transcript::transcript;
use crate::running_worlds::DEFAULT_WORLD;
use anyhow::Context;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::Terminal;
use parlor_gateway::auth::SignUp;
use parlor_llm::ProviderKeys;
use parlor_model::World;
use parlor_model::world::Access;
use parlor_server::addresses;
use parlor_server::config::{Config, redact};
use parlor_server::process::lifecycle::Lifecycle;
use parlor_server::process::models;
use parlor_server::process::own_life;
use parlor_server::process::server::Server;
use parlor_server::process::strangers;
use parlor_server::process::wiring::{self, ProcessKind, ServerParts};
use parlor_server::process::workers::Starts;
use parlor_server::telemetry::traces;
use parlor_workers::retention::describe_in_force;
use std::net::SocketAddr;

/// Runs until stopped.
pub(crate) async fn run(config: &Config, args: UpArgs) -> anyhow::Result<ExitStatus> {
    traces::install("parlor", &config.settings.bus)?;
    let listener = match wiring::bind(config.settings.listen).await {
        Err(_) if wants_only_the_page(config, &args) => {
            return open_running_page(config.settings.listen);
        }
        bound => bound?,
    };
    let address = listener.local_addr()?;

    let kind = ProcessKind {
        worlds: &args.worlds,
        sweeps: true,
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
    let from = server.parts.store.latest_change().await?;
    let roles = server.prepare_all_roles(address, args.bots, starts).await?;

    // A recording covers only one world, so no others may be opened while recording.
    let opener = args.record.is_none().then(|| roles.opener(&server));
    if let Some(opener) = &opener {
        opener.reopen().await;
    }

    let kept = describe_retention(&server.parts).await;
    banner(&server.parts, address, &config.keys()?, starts, kept)?;
    if !args.quiet {
        // Worlds that are opened on the page are watched there.
        let named = server.parts.started.to_vec();
        let printing = transcript(server.parts.store.clone(), named, from, server.shutdown());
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

/// Describes the retention in force for the worlds that run. `None` if the store keeps no lines, or doesn't answer.
async fn describe_retention(parts: &ServerParts) -> Option<String> {
    let store = &*parts.store;
    if !store.keeps_lines() {
        return None;
    }
    let (state, _) = store.retention_state().await.ok()?;
    let worlds = parts.runner.worlds().names();

    let kept = describe_in_force(store, &state, |name| worlds.contains(name));
    let mut kept = kept.await.ok()?;
    if state.notices().next().is_some() {
        kept += "\n             a shorter retention is announced: `parlor retention` says what it will delete";
    }
    if state.clock_in_doubt().is_some() {
        kept += "\n             the clock has jumped, or no server ran: `parlor retention` says when deletion resumes";
    }
    Some(kept)
}

fn banner(
    parts: &ServerParts,
    address: SocketAddr,
    keys: &ProviderKeys,
    starts: Starts,
    kept: Option<String>,
) -> anyhow::Result<()> {
    let terminal = Terminal::stdout();
    let worlds = parts.runner.worlds().all();
    let titles: Vec<_> = worlds.iter().map(|w| w.title.as_str()).collect();
    say(&terminal.bold(&format!("Parlor · {}", titles.join(", "))))?;
    say(&format!("  address    http://{address}   (API: /docs)"))?;
    say(&format!(
        "  runs on    bus {} · store {}",
        redact(&parts.settings.bus),
        redact(&parts.settings.store)
    ))?;

    if let Some(kept) = kept {
        say(&format!("  keeps      {kept}"))?;
    }
    if let Some(notice) = parts.settings.chain_notice() {
        say(&format!("  chains     {notice}"))?;
    }
    if let Some(switches) = parts.bus.faults() {
        let planned = switches.periods().len();
        say(&format!(
            "  faults     {planned} planned; more by `parlor fault`, or at http://{address}/ops"
        ))?;
    }

    let words = models::in_words(&worlds, &parts.settings, keys);
    say(&format!("  dialects   {words}"))?;
    for spending in worlds
        .iter()
        .filter_map(|world| own_life::in_words(parts, world, starts))
    {
        say(&format!("  spends     {spending}"))?;
    }
    if let Some(warning) = strangers::warning(&worlds, &parts.models.current().config) {
        say(&format!("  warning    {warning}"))?;
    }

    let Some(world) = worlds.first() else {
        return say("");
    };
    let seed = parts.first_seed();
    say(&format!(
        "  seed       {seed}   (the same dice again: --seed {seed})"
    ))?;
    say(&format!("  next       {}", starts.in_words(world)))?;
    say(&first_request(world, address, parts.settings.sign_up))?;
    if parlor_os::terminal::has_own_window() {
        say("  stop       close this window; everything is kept for the next start")?;
    }
    say("")
}

/// The request that the banner suggests.
fn first_request(world: &World, address: SocketAddr, sign_up: SignUp) -> String {
    if world.has_chat() && sign_up != SignUp::Open {
        "  sign up    parlor account create NAME".to_owned()
    } else if !parlor_os::terminal::HAS_UNIX_SHELL {
        format!("  open       {}", addresses::url_of(address))
    } else if world.has_chat() {
        let person = r#"{"username":"ann","name":"Ann","password":"(8 characters or more)"}"#;
        format!(
            "  sign up    curl -X POST http://{address}/register -H 'content-type: application/json' \\\n               -d '{person}'"
        )
    } else if world.plot.mystery.is_some() {
        format!("  play       http://{address}/worlds/{}", world.name)
    } else if world.access != Access::Open {
        // Every request about such a world needs an account.
        format!("  open       http://{address}/worlds/{}", world.name)
    } else if world.has_bots() {
        format!("  who is in  curl http://{address}/api/directory")
    } else if let Some(alias) = world.trigger.aliases.first() {
        format!("  say hello  curl http://{address}{alias}")
    } else {
        let name = &world.name;
        format!("  say hello  curl -X POST http://{address}/api/worlds/{name}/conversations")
    }
}
