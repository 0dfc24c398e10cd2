//! Puts the HTTP side of a process together.

use crate::flags::OpsSetting;
use crate::process::auth::proxies;
use crate::process::connector::LiveConnector;
use crate::process::editor::LiveEditor;
use crate::process::opening::WorldOpener;
use crate::process::sampler::TemplateSampler;
use crate::process::server::Server;
use parlor_characters::Characters;
use parlor_gateway::{
    Gateway, GatewayOptions, ListenerLimits, NetworkLimits, RequestLimits, Router, ServerAddress,
    characters_router,
};
use parlor_runtime::ids::random_id;
use parlor_services::bundled_worlds::BundledWorlds;
use parlor_services::world_editor::WorldEditor;
use parlor_talks::chat::ChatParts;
use parlor_talks::talk::quota::request_quota;
use parlor_talks::{CompletionService, Talks};
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::net::TcpListener;

impl Server {
    /// Starts the HTTP side as a separate role. It accepts the lines of chats itself, unless there is a `chat-ws` or a
    /// world needs one.
    pub(crate) fn start_gateway(
        &self,
        listener: TcpListener,
        chat: ChatParts,
    ) -> anyhow::Result<()> {
        let mut options = self.gateway_options()?;
        options.chat_endpoint = options.upstreams.chat.is_none() && !self.has_chat();
        options.world_editor = self.world_editor(None);
        self.serve_gateway(listener, options, chat);
        Ok(())
    }

    /// Starts the HTTP side of a process that has all roles.
    pub(crate) fn start_whole_gateway(
        &self,
        listener: TcpListener,
        chat: ChatParts,
        opener: Option<WorldOpener>,
    ) -> anyhow::Result<(Talks, Characters)> {
        let options = GatewayOptions {
            chat_endpoint: true,
            bundled_worlds: opener
                .clone()
                .map(|opener| Arc::new(opener) as Arc<dyn BundledWorlds>),
            world_editor: opener.and_then(|opener| self.world_editor(Some(opener))),
            ..self.gateway_options()?
        };
        Ok(self.serve_gateway(listener, options, chat))
    }

    /// Starts chat and rooms, and serves the gateway on `listener` and on any port that a started world's trigger
    /// names. Returns the gateway's services for talks and characters.
    fn serve_gateway(
        &self,
        listener: TcpListener,
        mut options: GatewayOptions,
        chat: ChatParts,
    ) -> (Talks, Characters) {
        // The chat service is needed even if there is a `chat-ws`: people delete their chats here, and the processes
        // that hold them are notified.
        options.chat = Some(self.start_chat(chat.clone()));
        options.rooms = Some(self.start_rooms(chat));
        if let Some(proxy) = options.upstreams.chat.clone() {
            self.lifecycle.helper(proxy.ended());
        }

        options.address.listening_on = listener.local_addr().ok();
        let gateway = Gateway::new(options);
        let services = gateway.services();
        let router = gateway.router();
        let worlds = self.parts.worlds();
        for world in worlds
            .iter()
            .filter(|world| self.parts.started.contains(&world.name))
        {
            if let Some(port) = world.trigger.port {
                self.listen_on_second_port(port, &listener, &router);
            }
        }
        self.serve("gateway", listener, router);
        services
    }

    /// Starts the HTTP side of the characters that people talk with.
    pub(crate) fn start_characters_api(&self, listener: TcpListener) -> anyhow::Result<()> {
        let router = characters_router(self.gateway_options()?);
        self.serve("characters", listener, router);
        Ok(())
    }

    pub fn serve(&self, name: &'static str, listener: TcpListener, router: Router) {
        let serving = self
            .listener_limits()
            .serve(listener, router, self.shutdown());
        self.lifecycle.vital(name, serving);
    }

    fn listener_limits(&self) -> ListenerLimits {
        let settings = &self.parts.settings;
        ListenerLimits {
            connections_max: settings.limits.connections,
            // A role that reads the setting for its requests has refused a wrong one.
            proxies: proxies(settings).unwrap_or_default(),
        }
    }

    /// The limits for callers on other machines who have no account or key.
    pub(super) fn network_limits(&self) -> anyhow::Result<NetworkLimits> {
        let parts = &self.parts;
        let limits = &parts.settings.limits;
        Ok(NetworkLimits {
            proxies: proxies(&parts.settings)?,
            quota: request_quota(parts.cache.clone(), limits.requests_per_network_minute),
            talk_parts: parts.talks.clone(),
            answers_per_day: limits.answers_per_network_day,
            bytes_per_day: u64::from(limits.storage_mib_per_network_day) << 20,
        })
    }

    /// The editor for worlds, unless a saved file would have no effect.
    fn world_editor(&self, opener: Option<WorldOpener>) -> Option<Arc<dyn WorldEditor>> {
        self.parts
            .registry
            .follows_files()
            .then(|| Arc::new(LiveEditor::new(&self.parts, opener)) as Arc<dyn WorldEditor>)
    }

    /// The options of a gateway without chat and rooms.
    fn gateway_options(&self) -> anyhow::Result<GatewayOptions> {
        let parts = &self.parts;
        let settings = &self.parts.settings;

        Ok(GatewayOptions {
            worlds: parts.runner.worlds().clone(),
            talk_parts: parts.talks.clone(),
            bundled_worlds: None,
            world_editor: None,
            companion_sampler: Some(Arc::new(TemplateSampler::default())),
            models: Arc::new(LiveConnector {
                slot: parts.models.clone(),
                runner: parts.runner.clone(),
                clock: parts.clock.clone(),
                registry: parts.registry.clone(),
                obstacle: parts.model_obstacle.clone(),
            }),
            store: parts.store.clone(),
            quota: request_quota(parts.cache.clone(), settings.limits.lines_per_minute),
            networks: self.network_limits()?,
            bus: parts.bus.clone(),
            director: parts.director.clone(),
            // More concurrent calls would only queue at the provider.
            completion: Arc::new(CompletionService::new(
                parts.talks.clone(),
                settings.llm_concurrency_max,
            )),
            clock: parts.clock.clone(),
            ids: Arc::new(random_id),
            metrics: parts.metrics.clone(),
            limits: RequestLimits {
                body_bytes_max: settings.limits.body_bytes,
                text_bytes_max: settings.limits.message_bytes,
                person: settings.spending_rules()?.limits,
                // Providers state their prices in dollars. The currency of an operator's own prices is unknown.
                currency: settings.prices.is_empty().then_some("USD"),
                characters: settings.catalogue_quota(),
                ..RequestLimits::default()
            },
            serves_page: settings.web,
            ops: match settings.ops {
                OpsSetting::Open => parlor_gateway::Ops::Open,
                OpsSetting::Loopback => parlor_gateway::Ops::Loopback,
                OpsSetting::Off => parlor_gateway::Ops::Off,
            },
            sign_in: self.sign_in()?,
            issuer: settings.issuer()?,
            allowed_hosts: settings.allowed_hosts.clone(),
            allowed_origins: checked_origins(&settings.allowed_origins)?,
            address: ServerAddress {
                public_url: settings.public_url.clone(),
                listening_on: None,
            },
            chat: None,
            chat_endpoint: false,
            rooms: None,
            upstreams: self.upstreams()?,
            bots: self.bot_service(),
            shutdown: self.shutdown(),
        })
    }

    /// Also listens on a second port, if it is free and the first port was not left to the system to choose.
    fn listen_on_second_port(&self, port: u16, listener: &TcpListener, router: &Router) {
        let listen = self.parts.settings.listen;
        let first_port = listener.local_addr().map(|address| address.port());
        if listen.port() == 0 || first_port.is_ok_and(|first| first == port) {
            return;
        }

        let address = SocketAddr::new(listen.ip(), port);
        let router = router.clone();
        let limits = self.listener_limits();
        let shutdown = self.shutdown();
        self.lifecycle.helper(async move {
            let served = match TcpListener::bind(address).await {
                Ok(listener) => limits.serve(listener, router, shutdown).await,
                Err(error) => Err(error),
            };
            if let Err(error) = served {
                tracing::warn!(%address, %error, "the world's own port is not served");
            }
        });
    }
}

/// Validates the origins that may call from a browser: an invalid one would never match what a browser sends.
fn checked_origins(origins: &[String]) -> anyhow::Result<Vec<String>> {
    match origins.iter().find(|origin| !is_origin(origin)) {
        Some(origin) => anyhow::bail!(
            "setting 'allowed_origins': '{origin}' is not a web origin: write https://host, with the port \
             if there is one"
        ),
        None => Ok(origins.to_vec()),
    }
}

fn is_origin(text: &str) -> bool {
    let host = text
        .split_once("://")
        .map(|(_, host)| host.trim_end_matches('/'));
    text == "*" || host.is_some_and(|host| !host.is_empty() && !host.contains('/'))
}
