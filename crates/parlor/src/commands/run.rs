//! `parlor run`: one role as a process of its own; and how each role is put together.

use super::role_names;
use crate::ExitStatus;
use crate::args::{LogFormat, RoleName, RunArgs};
use crate::config::{Config, Settings};
use crate::ids::random_id;
use crate::output::say;
use crate::render::Terminal;
use crate::server::lifecycle::Lifecycle;
use crate::server::process::Server;
use crate::server::split;
use crate::server::wiring::{self, ProcessKind};
use crate::server::workers::Starts;
use crate::telemetry::traces;
use anyhow::{Context, bail};
use parlor_gateway::{
    ChatEndpoint, ChatLimits, GrpcCourier, RoleListener, role_router, serve_deliveries,
};
use parlor_model::{Place, World};
use parlor_ports::store::Happening;
use parlor_workers::chat::ChatParts;
use parlor_workers::worker::cast::CastFilter;
use std::sync::Arc;
use tokio::io::AsyncReadExt;
use tokio::net::TcpListener;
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
    let purpose = ProcessKind {
        worlds: &args.worlds,
        apart: true,
        tries_usual_broker: role == RoleName::Bot,
        sweeps: role == RoleName::Relay,
        no_migrate: args.no_migrate,
        ..ProcessKind::default()
    };
    let parts = wiring::assemble(config, purpose).await?;
    if role == RoleName::Place
        && !config.is_set("listen")
        && let Some(place) = only_place(&parts.worlds, &args.names)
        && let Some(own) = wiring::bind_place(place, listen.ip())
    {
        listener = own;
    }
    let lifecycle = Lifecycle::new()?;
    say(&format!(
        "{name} ready on http://{}",
        listener.local_addr()?
    ))?;
    // A supervisor has a banner of its own.
    if !args.until_stdin_closes
        && let Some(notice) = parts.settings.chain_notice()
    {
        say(&notice)?;
    }
    if args.until_stdin_closes {
        // The supervisor shows the activity of all its roles.
        end_with_stdin(&lifecycle);
    } else if !args.quiet && config.settings.log_format == LogFormat::Text {
        let settled = parts.runner.activity.show();
        lifecycle.helper(show(settled, lifecycle.shutdown.clone()));
    }
    let mut server = Server { parts, lifecycle };
    let deliveries = match role {
        RoleName::ChatWs => Some(deliveries(&server.parts.settings).await?),
        RoleName::Gateway if server.parts.settings.rooms_by_mind => {
            Some(deliveries(&server.parts.settings).await?)
        }
        _ => None,
    };
    let address = deliveries.as_ref().map(|(_, address)| address.clone());
    server.start(&name, &args.names, args.place, address);
    start_role(&server, role, &args, listener, deliveries)?;
    server.finish().await
}

/// The place that a process serves, if it serves just one.
fn only_place<'w>(worlds: &'w [Arc<World>], names: &[String]) -> Option<&'w Arc<Place>> {
    match (worlds, names) {
        ([world], [name]) => world.find_place(name),
        ([world], []) if world.places.len() == 1 => world.places.first(),
        _ => None,
    }
}

/// Prints what this process settles, as `parlor up` does, until the output is closed.
async fn show(mut settled: mpsc::Receiver<Happening>, shutdown: CancellationToken) {
    let terminal = Terminal::stdout();
    while let Some(Some(what)) = shutdown.run_until_cancelled(settled.recv()).await {
        if terminal.print(&what).is_err() {
            return;
        }
    }
}

fn start_role(
    server: &Server,
    role: RoleName,
    args: &RunArgs,
    listener: TcpListener,
    deliveries: Option<(TcpListener, String)>,
) -> anyhow::Result<()> {
    let (parts, worlds) = (&server.parts, &server.parts.worlds);
    let chat_worlds = worlds.iter().filter(|world| world.has_chat());
    let (mut trigger, mut sign_in, mut chat_endpoint) = (None, None, None);
    match role {
        RoleName::Gateway => {
            let chat = match deliveries {
                Some((listener, address)) => receiving(server, listener, address),
                None => outside(server),
            };
            return server.start_gateway(listener, chat);
        }
        RoleName::Characters => return server.start_characters_api(listener),
        RoleName::Character => {
            for world in worlds {
                if world.has_chat() {
                    bail!(
                        "the characters of '{}' answer people: run its mind and its dispatcher",
                        world.name
                    );
                }
                match args.names.as_slice() {
                    [] if args.newcomers => server.start_cast(world, CastFilter::Newcomers),
                    [] => server.start_cast(world, CastFilter::All),
                    names => server.start_characters(world, names)?,
                }
            }
            trigger = server.trigger_of(&args.names);
        }
        RoleName::Auth => sign_in = Some(server.auth_service()?),
        RoleName::Place => {
            for world in worlds {
                server.start_places(world, &args.names)?;
            }
        }
        RoleName::Bot => {
            for world in worlds {
                server.start_bots(world, &args.names, args.count, args.dialect.clone())?;
            }
        }
        RoleName::Directory => {
            for world in worlds.iter().filter(|world| world.has_bots()) {
                server.start_directory(world);
            }
        }
        RoleName::Jobs => {
            for world in worlds {
                server.start_jobs(world, Starts::of(args.start_once, args.keep_going));
                server.start_schedule(world)?;
            }
        }
        RoleName::ChatWs => {
            let (listener, address) = deliveries.context("a chat-ws listens for updates")?;
            chat_endpoint = Some(start_chat_ws(server, listener, address)?);
        }
        RoleName::Mind => {
            let chat = outside(server);
            chat_worlds.for_each(|world| server.start_responder(world, &chat));
        }
        RoleName::Dispatcher => {
            let chat = outside(server);
            server.start_webhooks();
            chat_worlds.for_each(|world| server.start_dispatcher(world, &chat));
        }
        RoleName::Relay => {
            server.start_upkeep();
            server.start_local_answers(&outside(server));
            // Without chat there is no dispatcher to send them.
            if server.has_talks() && !server.has_chat() {
                server.start_webhooks();
            }
        }
    }
    let router = role_router(RoleListener {
        role: role.name(),
        store: parts.store.clone(),
        bus: parts.bus.clone(),
        metrics: parts.metrics.clone(),
        allowed_hosts: parts.settings.allowed_hosts.clone(),
        trigger,
        sign_in,
        chat_endpoint,
    });
    server.serve("listener", listener, router);
    Ok(())
}

/// The listener at which other processes push updates to this one, and the address that they use for it.
async fn deliveries(settings: &Settings) -> anyhow::Result<(TcpListener, String)> {
    let listener = wiring::bind(settings.deliveries).await?;
    let port = listener.local_addr()?.port();
    let address = match &settings.deliveries_at {
        Some(host) => format!("{host}:{port}"),
        None => listener.local_addr()?.to_string(),
    };
    Ok((listener, address))
}

/// Starts the service of a `chat-ws`.
fn start_chat_ws(
    server: &Server,
    deliveries: TcpListener,
    address: String,
) -> anyhow::Result<ChatEndpoint> {
    let chat = receiving(server, deliveries, address);
    server.start_local_answers(&chat);
    Ok(ChatEndpoint {
        worlds: server.parts.runner.worlds().clone(),
        chat: server.start_chat(chat),
        auth: server.auth()?,
        clock: server.parts.clock.clone(),
        ids: Arc::new(random_id),
        limits: ChatLimits::default(),
        text_bytes_max: server.parts.settings.limits.message_bytes,
        shutdown: server.shutdown(),
    })
}

/// The shared chat parts of a process to which others push updates on `deliveries`, which they reach at `address`.
fn receiving(server: &Server, deliveries: TcpListener, address: String) -> ChatParts {
    let chat = server.chat_parts(address, Some(Arc::new(GrpcCourier::default())));
    let (here, courier) = (chat.here.clone(), chat.courier.clone());
    let serving = serve_deliveries(deliveries, here, courier, server.shutdown());
    server.lifecycle.vital("deliveries", serving);
    chat
}

/// The shared chat parts of a process to which nothing is pushed, and which so needs no address.
fn outside(server: &Server) -> ChatParts {
    server.chat_parts(String::new(), Some(Arc::new(GrpcCourier::default())))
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
