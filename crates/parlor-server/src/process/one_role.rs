//! A process that has one role: `parlor run`.

use crate::config::Settings;
use crate::process::role_keeper::RoleKeeper;
use crate::process::server::{ProcessAnnouncement, Server};
use crate::process::wiring;
use crate::process::workers::Starts;
use crate::process::world_roles::WorldRole;
use anyhow::Context;
use anyhow::bail;
use clap::ValueEnum;
use parlor_gateway::{
    ChatEndpoint, ChatLimits, GrpcCourier, RoleListener, role_router, serve_deliveries,
};
use parlor_talks::Talks;
use parlor_talks::chat::ChatParts;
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
        self.to_possible_value()
            .map_or_else(String::new, |name| name.get_name().to_owned())
    }
}

/// The options that the flags of `parlor run` set for its role.
pub struct RoleOptions {
    /// The characters, places or bots that it acts for; all if empty.
    pub names: Vec<String>,
    /// Acts only for those who join from the catalogue.
    pub only_newcomers: bool,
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
    // A role that holds people's connections needs a second listener, on which other processes deliver updates.
    let deliveries = match role {
        RoleName::ChatWs => Some(bind_deliveries(&server.parts.settings).await?),
        RoleName::Gateway if server.parts.settings.rooms_by_mind => {
            Some(bind_deliveries(&server.parts.settings).await?)
        }
        _ => None,
    };
    let address = deliveries
        .as_ref()
        .map(|deliveries| deliveries.address.clone());
    server.start(ProcessAnnouncement {
        role: &role.name(),
        names: &options.names,
        supervised_as: options.supervised_as,
        deliveries: address,
    });

    let roles = start_role(server, role, options, listener, deliveries)?;
    // Without chat there is no dispatcher, which would otherwise send the webhooks.
    let sends_webhooks = role == RoleName::Relay && !server.has_chat();
    RoleKeeper::new(server, roles, sends_webhooks).start().await
}

/// Starts what a role does for the whole process. Returns the roles that it takes in each world.
fn start_role(
    server: &Server,
    role: RoleName,
    options: &RoleOptions,
    listener: TcpListener,
    deliveries: Option<DeliveryListener>,
) -> anyhow::Result<Vec<WorldRole>> {
    let parts = &server.parts;
    let names = options.names.clone();
    // What the role's own listener serves, besides what every role has.
    let mut trigger = None;
    let mut sign_in = None;
    let mut chat_endpoint = None;

    let roles = match role {
        // These two roles serve an API of their own on the listener, so they return early.
        RoleName::Gateway => {
            let chat = match deliveries {
                Some(deliveries) => chat_parts_with_deliveries(server, deliveries),
                None => chat_parts_without_deliveries(server),
            };
            server.start_gateway(listener, chat.clone())?;
            return Ok(vec![WorldRole::LocalAnswers(chat)]);
        }
        RoleName::Characters => {
            server.start_characters_api(listener)?;
            return Ok(Vec::new());
        }
        RoleName::Character => {
            trigger = server.trigger_of(&names)?;
            vec![character_role(server, options)?]
        }
        RoleName::Auth => {
            sign_in = Some(server.auth_service()?);
            Vec::new()
        }
        RoleName::Place if names.is_empty() => vec![WorldRole::Places(names)],
        RoleName::Place => vec![WorldRole::Places(names), WorldRole::PlaceWatch],
        RoleName::Bot => vec![WorldRole::Bots {
            names,
            count: options.count,
            dialect: options.dialect.clone(),
        }],
        RoleName::Directory => vec![WorldRole::Directory],
        RoleName::Jobs => vec![WorldRole::Jobs(options.starts), WorldRole::Schedule],
        RoleName::ChatWs => {
            let deliveries = deliveries.context("a chat-ws listens for updates")?;
            let chat = chat_parts_with_deliveries(server, deliveries);
            chat_endpoint = Some(start_chat_ws(server, chat.clone())?);
            vec![WorldRole::LocalAnswers(chat)]
        }
        RoleName::Mind => vec![WorldRole::Responder(chat_parts_without_deliveries(server))],
        RoleName::Dispatcher => {
            server.start_webhooks();
            vec![WorldRole::Dispatcher(chat_parts_without_deliveries(server))]
        }
        RoleName::Relay => {
            server.start_upkeep();
            vec![
                WorldRole::LocalAnswers(chat_parts_without_deliveries(server)),
                WorldRole::Journeys,
            ]
        }
    };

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
    Ok(roles)
}

/// The role for the characters that the options select. Fails if a world has chat.
fn character_role(server: &Server, options: &RoleOptions) -> anyhow::Result<WorldRole> {
    if let Some(world) = server.parts.worlds().iter().find(|world| world.has_chat()) {
        bail!(
            "the characters of '{}' answer people: run its mind and its dispatcher",
            world.name
        );
    }
    Ok(match options.names.as_slice() {
        [] if options.only_newcomers => WorldRole::Cast(CastFilter::Newcomers),
        [] => WorldRole::Cast(CastFilter::All),
        names => WorldRole::Characters(names.to_vec()),
    })
}

/// The listener at which other processes push updates to this one.
struct DeliveryListener {
    listener: TcpListener,
    /// The address at which they reach it.
    address: String,
}

async fn bind_deliveries(settings: &Settings) -> anyhow::Result<DeliveryListener> {
    let listener = wiring::bind(settings.deliveries).await?;
    let port = listener.local_addr()?.port();
    let address = match &settings.deliveries_at {
        Some(host) => format!("{host}:{port}"),
        None => listener.local_addr()?.to_string(),
    };
    Ok(DeliveryListener { listener, address })
}

/// Starts the service of a `chat-ws`.
fn start_chat_ws(server: &Server, chat: ChatParts) -> anyhow::Result<ChatEndpoint> {
    Ok(ChatEndpoint {
        talks: Talks::of_process(server.parts.talks.clone())
            .serving(Some(server.start_chat(chat)), None),
        auth: server.auth()?,
        clock: server.parts.clock.clone(),
        limits: ChatLimits::default(),
        text_bytes_max: server.parts.settings.limits.message_bytes,
        shutdown: server.shutdown(),
    })
}

/// The shared chat parts of a process to which others push updates. This also starts serving `deliveries`.
fn chat_parts_with_deliveries(server: &Server, deliveries: DeliveryListener) -> ChatParts {
    let DeliveryListener { listener, address } = deliveries;
    let chat = server.chat_parts(address, Some(Arc::new(GrpcCourier::default())));
    let here = chat.here.clone();
    let courier = chat.courier.clone();
    let serving = serve_deliveries(listener, here, courier, server.shutdown());
    server.lifecycle.vital("deliveries", serving);
    chat
}

/// The shared chat parts of a process that receives no updates, and therefore needs no address.
fn chat_parts_without_deliveries(server: &Server) -> ChatParts {
    server.chat_parts(String::new(), Some(Arc::new(GrpcCourier::default())))
}
