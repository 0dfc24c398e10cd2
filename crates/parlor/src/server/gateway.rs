//! Puts the HTTP side of a process together.

use crate::args::OpsSetting;
use crate::config::Settings;
use crate::ids::random_id;
use crate::server::lifecycle::Lifecycle;
use crate::server::workers::bot_service;
use parlor_gateway::{Gateway, GatewayOptions, RequestLimits, Router, characters_router, serve};
use parlor_model::{Clock, Slug};
use parlor_ports::bus::Bus;
use parlor_ports::chat::Chat;
use parlor_ports::director::Director;
use parlor_ports::rooms::RoomApi;
use parlor_ports::store::Store;
use parlor_workers::{CompletionService, RelayHandle, StepRunner};
use prometheus_client::registry::Registry;
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::net::TcpListener;

/// What a gateway is made of.
pub(crate) struct GatewayParts<'a> {
    pub(crate) settings: &'a Settings,
    pub(crate) models: &'a BTreeMap<Slug, String>,
    pub(crate) store: &'a Arc<dyn Store>,
    pub(crate) bus: &'a Arc<dyn Bus>,
    pub(crate) director: &'a Arc<dyn Director>,
    pub(crate) relay: &'a RelayHandle,
    pub(crate) runner: &'a Arc<StepRunner>,
    pub(crate) clock: &'a Arc<dyn Clock>,
    pub(crate) metrics: &'a Arc<Registry>,
    /// The chat service, if any world has chat.
    pub(crate) chat: Option<Arc<dyn Chat>>,
    /// Whether people connect to chat through this process.
    pub(crate) chat_endpoint: bool,
    /// The room service, in a gateway.
    pub(crate) rooms: Option<Arc<dyn RoomApi>>,
}

/// Validates the origins that may call from a browser.
///
/// # Errors
/// Fails if one is not a valid origin, since it would never match what a browser sends.
fn origins(origins: &[String]) -> anyhow::Result<Vec<String>> {
    let is_origin = |text: &str| {
        let host = text
            .split_once("://")
            .map(|(_, host)| host.trim_end_matches('/'));
        text == "*" || host.is_some_and(|host| !host.is_empty() && !host.contains('/'))
    };
    match origins.iter().find(|origin| !is_origin(origin)) {
        Some(origin) => anyhow::bail!(
            "setting 'allowed_origins': '{origin}' is not a web origin: write https://host, with the port \
             if there is one"
        ),
        None => Ok(origins.to_vec()),
    }
}

/// Builds a gateway's options.
fn gateway_options(
    lifecycle: &Lifecycle,
    parts: &GatewayParts<'_>,
) -> anyhow::Result<GatewayOptions> {
    Ok(GatewayOptions {
        worlds: parts.runner.worlds().clone(),
        models: parts.models.clone(),
        store: parts.store.clone(),
        bus: parts.bus.clone(),
        director: parts.director.clone(),
        // More at once would only wait their turn at the provider.
        completion: Arc::new(CompletionService::new(
            parts.runner.clone(),
            parts.settings.llm_concurrency_max,
        )),
        clock: parts.clock.clone(),
        ids: Arc::new(random_id),
        metrics: parts.metrics.clone(),
        limits: RequestLimits {
            body_bytes_max: parts.settings.limits.body_bytes,
            text_bytes_max: parts.settings.limits.message_bytes,
            person: parts.settings.spending_rules()?.limits,
            ..RequestLimits::default()
        },
        web: parts.settings.web,
        ops: match parts.settings.ops {
            OpsSetting::Open => parlor_gateway::Ops::Open,
            OpsSetting::Loopback => parlor_gateway::Ops::Loopback,
            OpsSetting::Off => parlor_gateway::Ops::Off,
        },
        sign_in: crate::server::auth::sign_in(parts.settings, parts.store, parts.clock)?,
        issuer: parts.settings.issuer()?,
        allowed_hosts: parts.settings.allowed_hosts.clone(),
        allowed_origins: origins(&parts.settings.allowed_origins)?,
        chat: parts.chat.clone(),
        chat_endpoint: parts.chat_endpoint,
        rooms: parts.rooms.clone(),
        upstreams: crate::server::auth::upstreams(parts.settings, &lifecycle.shutdown)?,
        bots: bot_service(parts.runner, parts.bus, parts.relay, parts.director),
        shutdown: lifecycle.shutdown.clone(),
    })
}

/// Starts the HTTP side.
pub(crate) fn gateway(
    lifecycle: &Lifecycle,
    listener: TcpListener,
    parts: &GatewayParts<'_>,
) -> anyhow::Result<()> {
    let options = gateway_options(lifecycle, parts)?;
    if let Some(proxy) = options.upstreams.chat.clone() {
        lifecycle.helper(proxy.ended());
    }
    let gateway = Gateway::new(options);
    let router = gateway.router();
    for world in parts.runner.worlds().all().iter() {
        if let Some(port) = world.trigger.port {
            listen_too(lifecycle, port, parts.settings, &listener, &router);
        }
    }
    let shutdown = lifecycle.shutdown.clone();
    lifecycle.vital("gateway", serve(listener, router, shutdown));
    Ok(())
}

/// Starts the HTTP side of the characters that people talk with.
pub(crate) fn characters(
    lifecycle: &Lifecycle,
    listener: TcpListener,
    parts: &GatewayParts<'_>,
) -> anyhow::Result<()> {
    let router = characters_router(gateway_options(lifecycle, parts)?);
    let shutdown = lifecycle.shutdown.clone();
    lifecycle.vital("characters", serve(listener, router, shutdown));
    Ok(())
}

/// Also listens on a second port, if it is free and the first port was not left to the system to choose.
fn listen_too(
    lifecycle: &Lifecycle,
    port: u16,
    settings: &Settings,
    listener: &TcpListener,
    router: &Router,
) {
    let first = listener.local_addr().map(|address| address.port());
    if settings.listen.port() == 0 || first.is_ok_and(|first| first == port) {
        return;
    }
    let address = SocketAddr::new(settings.listen.ip(), port);
    let (router, shutdown) = (router.clone(), lifecycle.shutdown.clone());
    lifecycle.helper(async move {
        let served = match TcpListener::bind(address).await {
            Ok(listener) => serve(listener, router, shutdown).await,
            Err(error) => Err(error),
        };
        if let Err(error) = served {
            tracing::warn!(%address, %error, "the world's own port is not served");
        }
    });
}
