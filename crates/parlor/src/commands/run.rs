//! `parlor run`: one role as a process of its own; and how each role is put together.

use crate::ExitStatus;
use crate::args::{LogFormat, RoleName, RunArgs};
use crate::config::{Config, Settings};
use crate::output::say;
use crate::render::Terminal;
use crate::server::gateway::{GatewayParts, characters, gateway};
use crate::server::lifecycle::Lifecycle;
use crate::server::presence::{self, RoleScope};
use crate::server::split;
use crate::server::wiring::{self, ProcessKind, ServerParts};
use crate::server::workers::{
    BotPlan, ConversationKeys, Starts, bot_service, cast_role, chosen, jobs, look_after_directory,
    places, start_bots, trigger_of,
};
use crate::server::{chat, gauges, schedule};
use crate::telemetry::traces;
use anyhow::{Context, bail};
use clap::ValueEnum;
use parlor_dialect::llm::UsageMeter;
use parlor_gateway::{
    Auth, ChatEndpoint, ChatLimits, GrpcCourier, RoleListener, role_router, serve, serve_deliveries,
};
use parlor_ports::bus::Bus;
use parlor_ports::cache::Cache;
use parlor_ports::store::{Happening, Store};
use parlor_workers::chat::ChatParts;
use parlor_workers::worker::cast::CastFilter;
use parlor_workers::{Indexer, RelayHandle, StepRunner};
use std::sync::Arc;
use tokio::io::AsyncReadExt;
use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

/// Runs the role until stopped.
pub(crate) async fn run(config: &Config, args: RunArgs) -> anyhow::Result<ExitStatus> {
    let name = name_of(args.role);
    traces::install(&format!("parlor-{name}"), &config.settings.bus)?;
    let mut listen = config.settings.listen;
    if !config.is_set("listen") {
        // Many roles run on one machine, so each has its own default port.
        listen.set_port(split::usual_port(&name));
    }
    let listener = wiring::bind(listen).await?;
    let purpose = ProcessKind {
        worlds: &args.worlds,
        apart: true,
        tries_usual_broker: args.role == RoleName::Bot,
        sweeps: args.role == RoleName::Relay,
        no_migrate: args.no_migrate,
        record: None,
        has_faults: false,
    };
    let parts = wiring::assemble(config, purpose).await?;
    let lifecycle = Lifecycle::new()?;
    say(&format!(
        "{name} ready on http://{}",
        listener.local_addr()?
    ))?;
    if args.until_stdin_closes {
        // The supervisor shows the activity of all its roles.
        end_with_stdin(&lifecycle);
    } else if !args.quiet && config.settings.log_format == LogFormat::Text {
        let settled = parts.runner.activity().show();
        lifecycle.helper(show(settled, lifecycle.shutdown.clone()));
    }
    start(&lifecycle, listener, &args, parts).await
}

/// Prints what this process settles, as `parlor up` does, until the output is closed.
async fn show(mut settled: mpsc::Receiver<Happening>, shutdown: CancellationToken) {
    let terminal = Terminal::stdout();
    while let Some(Some(what)) = shutdown.run_until_cancelled(settled.recv()).await {
        if terminal
            .happening(&what)
            .is_some_and(|line| say(&line).is_err())
        {
            return;
        }
    }
}

async fn start(
    lifecycle: &Lifecycle,
    listener: TcpListener,
    args: &RunArgs,
    parts: ServerParts,
) -> anyhow::Result<ExitStatus> {
    let ServerParts {
        settings,
        worlds,
        models,
        clock,
        store,
        bus,
        cache,
        runner,
        relay,
        relay_handle,
        director,
        authors,
        meter,
        follower,
        metrics,
        ..
    } = parts;
    gauges::expose_info(&name_of(args.role));
    let keys = ConversationKeys::default();
    let cast = RoleScope {
        worlds: &worlds,
        names: &args.names,
    };
    let deliveries = match args.role {
        RoleName::ChatWs => Some(deliveries(&settings).await?),
        _ => None,
    };
    presence::announce(
        lifecycle,
        &runner,
        &name_of(args.role),
        &cast,
        args.place,
        deliveries.as_ref().map(|(_, address)| address.clone()),
    );
    lifecycle.helper(relay.run(lifecycle.shutdown.clone()));
    lifecycle.helper(meter.clone().run(lifecycle.shutdown.clone()));
    if let Some(follower) = follower {
        lifecycle.helper(follower.run(lifecycle.shutdown.clone()));
    }
    let (mut trigger, mut sign_in, mut chat_endpoint) = (None, None, None);
    match args.role {
        RoleName::Gateway | RoleName::Characters => {
            let for_people = worlds.iter().any(|world| world.has_chat());
            // People delete their lines here, and the process that holds the session is notified.
            let room = (for_people && args.role == RoleName::Gateway).then(|| {
                let parts = outside(&runner, &relay_handle, &cache);
                chat::service(lifecycle, &settings, parts)
            });
            let parts = GatewayParts {
                settings: &settings,
                models: &models,
                store: &store,
                bus: &bus,
                director: &director,
                relay: &relay_handle,
                runner: &runner,
                clock: &clock,
                metrics: &metrics,
                chat: room,
                chat_endpoint: false,
                rooms: (args.role == RoleName::Gateway)
                    .then(|| chat::rooms(lifecycle, &settings, &runner, &cache)),
            };
            if args.role == RoleName::Gateway {
                gateway(lifecycle, listener, &parts)?;
            } else {
                characters(lifecycle, listener, &parts)?;
            }
            // The chat service's tasks end when its last handle is dropped.
            drop(parts);
            return finish(lifecycle, &bus, &store, &meter).await;
        }
        RoleName::Character => {
            for world in &worlds {
                if world.has_chat() {
                    bail!(
                        "the characters of '{}' answer people: run its mind and its dispatcher",
                        world.name
                    );
                }
                let (runner, bus) = (runner.clone(), bus.clone());
                let relay = relay_handle.clone();
                let shutdown = lifecycle.shutdown.clone();
                if args.names.is_empty() {
                    let whom = if args.newcomers {
                        CastFilter::Newcomers
                    } else {
                        CastFilter::All
                    };
                    let role = cast_role(world, whom, &settings, runner, bus, relay);
                    lifecycle.vital("characters", role.run(shutdown));
                } else {
                    let role = chosen(world, &args.names, &settings, runner, bus, relay)?;
                    lifecycle.vital("character", role.run(shutdown));
                }
            }
            trigger = trigger_of(&worlds, &args.names, &director, &keys);
        }
        RoleName::Auth => sign_in = Some(crate::server::auth::service(&settings, &store, &clock)?),
        RoleName::Place => {
            for world in &worlds {
                let parts = (&runner, &bus, &relay_handle);
                places(lifecycle, world, &args.names, &settings, parts)?;
            }
        }
        RoleName::Bot => {
            for world in &worlds {
                let bots = BotPlan::named(world, &args.names, args.count, args.dialect.clone())?;
                let parts = (&runner, &bus, &relay_handle, &director);
                start_bots(lifecycle, world, bots, &settings, parts, &keys)?;
            }
        }
        RoleName::Directory => {
            for world in worlds.iter().filter(|world| world.has_bots()) {
                let bot_service = bot_service(&runner, &bus, &relay_handle, &director);
                look_after_directory(lifecycle, world, &runner, &bus, bot_service);
            }
        }
        RoleName::Jobs => {
            for world in &worlds {
                jobs(
                    lifecycle,
                    world,
                    Starts::of(args.start_once, args.keep_going),
                    &store,
                    &director,
                    &keys,
                );
                schedule::start(lifecycle, world, &settings, (&store, &clock), &authors)?;
            }
        }
        RoleName::ChatWs => {
            let deliveries = deliveries.context("a chat-ws listens for updates")?;
            let parts = chat_parts(lifecycle, deliveries, &runner, &relay_handle, &cache);
            let room = chat::service(lifecycle, &settings, parts);
            chat_endpoint = Some(ChatEndpoint {
                worlds: runner.worlds().clone(),
                chat: room,
                auth: Auth::new(store.clone(), clock.clone()).with_issuer(settings.issuer()?),
                clock: clock.clone(),
                ids: keys.0.clone(),
                limits: ChatLimits::default(),
                text_bytes_max: settings.limits.message_bytes,
                shutdown: lifecycle.shutdown.clone(),
            });
        }
        RoleName::Mind | RoleName::Dispatcher => {
            let parts = outside(&runner, &relay_handle, &cache);
            if args.role == RoleName::Dispatcher {
                chat::webhooks(lifecycle, &runner);
            }
            for world in worlds.iter().filter(|world| world.has_chat()) {
                if args.role == RoleName::Mind {
                    chat::responder(lifecycle, &settings, world, &parts, &bus);
                } else {
                    chat::dispatcher(lifecycle, &settings, world, &parts, &bus);
                }
            }
        }
        RoleName::Relay => {
            let indexer = Indexer::new(store.clone(), clock.clone());
            lifecycle.helper(indexer.run(lifecycle.shutdown.clone()));
            let worlds = runner.worlds().clone();
            let (bus, store) = (bus.clone(), store.clone());
            lifecycle.helper(gauges::poll(worlds, bus, store, lifecycle.shutdown.clone()));
        }
    }
    let router = role_router(RoleListener {
        role: name_of(args.role),
        store: store.clone(),
        bus: bus.clone(),
        metrics,
        allowed_hosts: settings.allowed_hosts.clone(),
        trigger,
        sign_in,
        chat_endpoint,
    });
    lifecycle.vital(
        "listener",
        serve(listener, router, lifecycle.shutdown.clone()),
    );
    finish(lifecycle, &bus, &store, &meter).await
}

fn name_of(role: RoleName) -> String {
    let name = role.to_possible_value();
    name.map_or_else(String::new, |name| name.get_name().to_owned())
}

/// The listener at which other processes push updates to a `chat-ws`, and the address that they use for it.
async fn deliveries(settings: &Settings) -> anyhow::Result<(TcpListener, String)> {
    let listener = wiring::bind(settings.deliveries).await?;
    let port = listener.local_addr()?.port();
    let address = match &settings.deliveries_at {
        Some(host) => format!("{host}:{port}"),
        None => listener.local_addr()?.to_string(),
    };
    Ok((listener, address))
}

/// The shared parts of a `chat-ws`. Other processes push updates to it on a separate listener.
fn chat_parts(
    lifecycle: &Lifecycle,
    (listener, address): (TcpListener, String),
    runner: &Arc<StepRunner>,
    relay: &RelayHandle,
    cache: &Arc<dyn Cache>,
) -> ChatParts {
    let others = Arc::new(GrpcCourier::default());
    let parts = chat::parts(runner, relay, cache, address, Some(others));
    lifecycle.vital(
        "deliveries",
        serve_deliveries(
            listener,
            parts.here.clone(),
            parts.courier.clone(),
            lifecycle.shutdown.clone(),
        ),
    );
    parts
}

/// The shared chat parts of a process that holds no sessions, and so needs no address.
fn outside(runner: &Arc<StepRunner>, relay: &RelayHandle, cache: &Arc<dyn Cache>) -> ChatParts {
    let others = Arc::new(GrpcCourier::default());
    chat::parts(runner, relay, cache, String::new(), Some(others))
}

/// Waits until the process is stopped, then closes what it has open.
pub(super) async fn finish(
    lifecycle: &Lifecycle,
    bus: &Arc<dyn Bus>,
    store: &Arc<dyn Store>,
    meter: &UsageMeter,
) -> anyhow::Result<ExitStatus> {
    lifecycle.until_stopped().await;
    // Calls that were in flight have finished by now.
    meter.close().await;
    bus.close().await;
    store.close().await;
    lifecycle.ended()
}

/// A role must not outlive the supervisor that holds the other end of its standard input.
fn end_with_stdin(lifecycle: &Lifecycle) {
    let shutdown = lifecycle.shutdown.clone();
    tokio::spawn(async move {
        let mut stdin = tokio::io::stdin();
        let mut sink = [0u8; 256];
        while matches!(stdin.read(&mut sink).await, Ok(n) if n > 0) {}
        shutdown.cancel();
    });
}
