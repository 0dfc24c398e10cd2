//! A process that has one role: `parlor run`.

use crate::config::Settings;
use crate::ids::random_id;
use crate::process::server::Server;
use crate::process::wiring;
use crate::process::workers::Starts;
use anyhow::Context;
use anyhow::bail;
use clap::ValueEnum;
use parlor_gateway::{
    ChatEndpoint, ChatLimits, GrpcCourier, RoleListener, role_router, serve_deliveries,
};
use parlor_workers::chat::ChatParts;
use parlor_workers::worker::cast::CastFilter;
use std::sync::Arc;
use tokio::net::TcpListener;
use uuid::Uuid;

/// A part of a server that can run alone.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum RoleName {
    /// The HTTP API (also: master)
    #[value(alias = "master")]
    Gateway,
    /// Signs people up, in and out
    #[value(alias = "ai-companion-auth-service")]
    Auth,
    /// Characters of a world
    Character,
    /// Lists, creates, changes and deletes the characters that people chat with (also: ai-character). In a world
    /// without chat, the same as character
    #[value(aliases = ["ai-character", "ai-character-service"])]
    Characters,
    /// Places of a world: who arrives, what happens there, who moves on
    Place,
    /// Bots of a world, which name themselves and come and go (also: bots)
    #[value(alias = "bots")]
    Bot,
    /// Removes bots whose heartbeats have stopped
    Directory,
    /// Sends what was left in the outbox
    Relay,
    /// Starts scheduled conversations and runs
    Jobs,
    /// The WebSocket endpoint for people who chat with characters
    ChatWs,
    /// Writes the characters' answers to people (also: ai-consumer)
    #[value(alias = "ai-consumer")]
    Mind,
    /// Stores what characters answer, and hands it to chat-ws (also: message-dispatcher)
    #[value(alias = "message-dispatcher")]
    Dispatcher,
}

impl RoleName {
    /// Its name in logs, metrics and the list of roles.
    pub fn name(self) -> String {
        let name = self.to_possible_value();
        name.map_or_else(String::new, |name| name.get_name().to_owned())
    }
}

/// The options that the flags of `parlor run` set for its role.
pub struct RoleOptions {
    /// The characters, places or bots that it acts for; all if empty.
    pub names: Vec<String>,
    /// Acts only for those who join from the catalogue.
    pub newcomers: bool,
    /// How many bots.
    pub count: Option<u32>,
    /// The dialect of the bots.
    pub dialect: Option<String>,
    pub starts: Starts,
    /// A supervisor's id for this process.
    pub supervised_as: Option<Uuid>,
}

/// Announces the process and starts its role.
pub async fn start(
    server: &mut Server,
    role: RoleName,
    options: &RoleOptions,
    listener: TcpListener,
) -> anyhow::Result<()> {
    let deliveries = match role {
        RoleName::ChatWs => Some(deliveries(&server.parts.settings).await?),
        RoleName::Gateway if server.parts.settings.rooms_by_mind => {
            Some(deliveries(&server.parts.settings).await?)
        }
        _ => None,
    };
    let address = deliveries.as_ref().map(|(_, address)| address.clone());
    server.start(&role.name(), &options.names, options.supervised_as, address);
    start_role(server, role, options, listener, deliveries)
}

fn start_role(
    server: &Server,
    role: RoleName,
    options: &RoleOptions,
    listener: TcpListener,
    deliveries: Option<(TcpListener, String)>,
) -> anyhow::Result<()> {
    let parts = &server.parts;
    let worlds = &server.parts.worlds;
    let chat_worlds = worlds.iter().filter(|world| world.has_chat());
    let mut trigger = None;
    let mut sign_in = None;
    let mut chat_endpoint = None;

    match role {
        RoleName::Gateway => {
            let chat = match deliveries {
                Some((listener, address)) => chat_parts_with_deliveries(server, listener, address),
                None => chat_parts_without_deliveries(server),
            };
            return server.start_gateway(listener, chat);
        }
        RoleName::Characters => return server.start_characters_api(listener),
        RoleName::Character => {
            start_character_role(server, options)?;
            trigger = server.trigger_of(&options.names);
        }
        RoleName::Auth => sign_in = Some(server.auth_service()?),
        RoleName::Place => {
            for world in worlds {
                server.start_places(world, &options.names)?;
            }
        }
        RoleName::Bot => {
            for world in worlds {
                server.start_bots(
                    world,
                    &options.names,
                    options.count,
                    options.dialect.clone(),
                )?;
            }
        }
        RoleName::Directory => {
            for world in worlds.iter().filter(|world| world.has_bots()) {
                server.start_directory(world);
            }
        }
        RoleName::Jobs => {
            for world in worlds {
                server.start_jobs(world, options.starts);
                server.start_schedule(world)?;
            }
        }
        RoleName::ChatWs => {
            let (listener, address) = deliveries.context("a chat-ws listens for updates")?;
            chat_endpoint = Some(start_chat_ws(server, listener, address)?);
        }
        RoleName::Mind => {
            let chat = chat_parts_without_deliveries(server);
            chat_worlds.for_each(|world| server.start_responder(world, &chat));
        }
        RoleName::Dispatcher => {
            let chat = chat_parts_without_deliveries(server);
            server.start_webhooks();
            chat_worlds.for_each(|world| server.start_dispatcher(world, &chat));
        }
        RoleName::Relay => {
            server.start_upkeep();
            server.start_local_answers(&chat_parts_without_deliveries(server));
            // Without chat there is no dispatcher, which would otherwise send the webhooks.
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

/// Starts the characters that the options select, in every world. Fails if a world has chat.
fn start_character_role(server: &Server, options: &RoleOptions) -> anyhow::Result<()> {
    for world in &server.parts.worlds {
        if world.has_chat() {
            bail!(
                "the characters of '{}' answer people: run its mind and its dispatcher",
                world.name
            );
        }
        match options.names.as_slice() {
            [] if options.newcomers => server.start_cast(world, CastFilter::Newcomers),
            [] => server.start_cast(world, CastFilter::All),
            names => server.start_characters(world, names)?,
        }
    }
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
    let chat = chat_parts_with_deliveries(server, deliveries, address);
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
fn chat_parts_with_deliveries(
    server: &Server,
    deliveries: TcpListener,
    address: String,
) -> ChatParts {
    let chat = server.chat_parts(address, Some(Arc::new(GrpcCourier::default())));
    let here = chat.here.clone();
    let courier = chat.courier.clone();
    let serving = serve_deliveries(deliveries, here, courier, server.shutdown());
    server.lifecycle.vital("deliveries", serving);
    chat
}

/// The shared chat parts of a process that receives no updates, and therefore needs no address.
fn chat_parts_without_deliveries(server: &Server) -> ChatParts {
    server.chat_parts(String::new(), Some(Arc::new(GrpcCourier::default())))
}
