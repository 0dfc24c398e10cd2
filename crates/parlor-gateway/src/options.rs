//! The options for a gateway.

use crate::admission::NetworkLimits;
use crate::auth::AuthService;
use crate::limits::RequestLimits;
use crate::operator::Ops;
use crate::proxy::HttpProxy;
use crate::ws::proxy::WebSocketProxy;
use parlor_accounts::Issuer;
use parlor_characters::{Characters, PictureConverter};
use parlor_model::Clock;
use parlor_model::id::Ids;
use parlor_ports::bus::Bus;
use parlor_ports::store::Store;
use parlor_services::bots::BotApi;
use parlor_services::bundled_worlds::BundledWorlds;
use parlor_services::chat::Chat;
use parlor_services::companion_sampler::CompanionSampler;
use parlor_services::completion::CharacterCompletion;
use parlor_services::director::Director;
use parlor_services::model_connector::ModelConnector;
use parlor_services::quota::RequestQuota;
use parlor_services::world_editor::WorldEditor;
use parlor_services::worlds::Worlds;
use parlor_talks::Talks;
use parlor_talks::rooms::RoomService;
use parlor_talks::talk::parts::TalkParts;
use prometheus_client::registry::Registry;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// Where people sign up, in and out.
#[derive(Clone)]
pub enum AuthMode {
    /// In this process.
    Here(AuthService),
    /// In the `auth` role, which their requests are proxied to.
    There(HttpProxy),
}

/// What a gateway knows about its own address.
#[derive(Debug, Clone, Default)]
pub struct ServerAddress {
    /// The scheme, host and port that the operator has set for links.
    pub public_url: Option<String>,
    pub listening_on: Option<SocketAddr>,
}

/// The other roles that a gateway proxies requests to.
#[derive(Clone, Default)]
pub struct Upstreams {
    /// The `characters` role, which serves the characters that people chat with. `None`: the gateway serves them.
    pub characters: Option<HttpProxy>,
    /// The `chat-ws` role, which people connect to. `None`: they connect here, if [`GatewayOptions::chat_endpoint`]
    /// is set.
    pub chat: Option<WebSocketProxy>,
}

#[derive(Clone)]
pub struct GatewayOptions {
    /// The worlds that it shows, the first one being the default of `/api/sync`.
    pub worlds: Worlds,
    /// Opens and closes bundled worlds; `None` where the worlds can't change.
    pub bundled_worlds: Option<Arc<dyn BundledWorlds>>,
    /// Makes worlds and edits their files; `None` where that is not offered.
    pub world_editor: Option<Arc<dyn WorldEditor>>,
    /// Makes up conversations of companions for visitors; `None` where that is not offered.
    pub companion_sampler: Option<Arc<dyn CompanionSampler>>,
    /// Says which language models speak, and connects another.
    pub models: Arc<dyn ModelConnector>,
    pub store: Arc<dyn Store>,
    /// Used for readiness, inbox status, dead letters, faults and bots' subscriptions.
    pub bus: Arc<dyn Bus>,
    /// Carries out callers' requests.
    pub director: Arc<dyn Director>,
    /// Answers requests to a character outside of any conversation.
    pub completion: Arc<dyn CharacterCompletion>,
    pub clock: Arc<dyn Clock>,
    pub ids: Ids,
    /// What `/metrics` shows.
    pub metrics: Arc<Registry>,
    pub limits: RequestLimits,
    /// Counts each person's costly requests.
    pub quota: Arc<dyn RequestQuota>,
    pub networks: NetworkLimits,
    /// Whether to serve the web page as well as the API.
    pub serves_page: bool,
    /// Who may stop and start roles, replay and drop dead letters.
    pub ops: Ops,
    /// Host names (without port) under which the gateway may be called, besides `localhost` and
    /// IP addresses. `*` allows every name: only behind a proxy that checks it.
    pub allowed_hosts: Vec<String>,
    pub address: ServerAddress,
    /// Origins, as `https://host`, whose scripts may call characters over the OpenAI API; `*` allows all.
    pub allowed_origins: Vec<String>,
    /// Where people sign up, in and out.
    pub sign_in: AuthMode,
    /// An issuer whose tokens are accepted besides the server's own.
    pub issuer: Option<Issuer>,
    /// The service for chatting with characters and deleting chats; `None` if no world can have chat.
    pub chat: Option<Arc<dyn Chat>>,
    /// Whether this gateway serves the chat endpoint itself.
    pub chat_endpoint: bool,
    /// Rooms of several people and characters; `None` in a role that serves none.
    pub rooms: Option<RoomService>,
    /// What all talks of this process share.
    pub talk_parts: Arc<TalkParts>,
    pub upstreams: Upstreams,
    /// The API for bots that run elsewhere.
    pub bots: Arc<dyn BotApi>,
    /// Stops live-event streams and the task that feeds them.
    pub shutdown: CancellationToken,
}

impl GatewayOptions {
    /// The service for characters on these ports.
    pub(crate) fn characters(&self) -> Characters {
        Characters {
            store: self.store.clone(),
            imports: self.store.clone(),
            worlds: self.worlds.clone(),
            director: self.director.clone(),
            completion: self.completion.clone(),
            clock: self.clock.clone(),
            ids: self.ids.clone(),
            converter: Arc::new(PictureConverter::new(self.talk_parts.data_cache())),
        }
    }

    /// The service for talks on these ports.
    pub(crate) fn talks(&self) -> Talks {
        Talks::new(
            self.store.clone(),
            self.worlds.clone(),
            self.talk_parts.clone(),
            self.ids.clone(),
        )
        .serving(self.chat.clone(), self.rooms.clone())
    }
}
