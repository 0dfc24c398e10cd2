//! What a gateway is given.

use crate::auth::{AuthService, Issuer};
use crate::ids::Ids;
use crate::limits::RequestLimits;
use crate::operator::Ops;
use crate::proxy::HttpProxy;
use crate::ws::proxy::WebSocketProxy;
use parlor_model::{Clock, Slug};
use parlor_ports::bots::BotApi;
use parlor_ports::bus::Bus;
use parlor_ports::chat::Chat;
use parlor_ports::completion::CharacterCompletion;
use parlor_ports::director::Director;
use parlor_ports::rooms::RoomApi;
use parlor_ports::store::Store;
use parlor_ports::worlds::Worlds;
use prometheus_client::registry::Registry;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// Where people sign up, in and out.
#[derive(Clone)]
pub enum AuthMode {
    /// In this process.
    Here(AuthService),
    /// In the role `auth`, to which their requests are handed on.
    There(HttpProxy),
}

/// What other roles do, to which a gateway hands requests on.
#[derive(Clone, Default)]
pub struct Upstreams {
    /// The role `characters`: looks after the characters that people talk with. `None`: the gateway does.
    pub characters: Option<HttpProxy>,
    /// The role `chat-ws`: where people come in. `None`: here, if [`GatewayOptions::chat_endpoint`] says so.
    pub chat: Option<WebSocketProxy>,
}

/// What a gateway is given.
#[derive(Clone)]
pub struct GatewayOptions {
    /// The worlds that it shows, the first one being the default of `/api/sync`.
    pub worlds: Worlds,
    /// The language models that worlds speak through, by the world's slug; scripted dialects speak in
    /// worlds that are not here.
    pub models: BTreeMap<Slug, String>,
    /// Where conversations are kept.
    pub store: Arc<dyn Store>,
    /// Only asked whether it is there.
    pub bus: Arc<dyn Bus>,
    /// Carries out what callers wish.
    pub director: Arc<dyn Director>,
    /// Answers those who ask a character outside of any conversation.
    pub completion: Arc<dyn CharacterCompletion>,
    /// What time it is.
    pub clock: Arc<dyn Clock>,
    /// Random ids.
    pub ids: Ids,
    /// What `/metrics` shows.
    pub metrics: Arc<Registry>,
    /// Bounds.
    pub limits: RequestLimits,
    /// Whether the web page is shown; else there is the API alone.
    pub web: bool,
    /// Who may stop and start roles, replay and drop dead letters.
    pub ops: Ops,
    /// Host names (without port) under which the gateway may be called, besides `localhost` and
    /// IP addresses. `*` allows every name: only behind a proxy that checks it.
    pub allowed_hosts: Vec<String>,
    /// Web pages, as `https://host`, whose scripts may ask characters over the OpenAI API; `*` means every page.
    pub allowed_origins: Vec<String>,
    /// Where people sign up, in and out.
    pub sign_in: AuthMode,
    /// Whose tokens are good besides the server's own.
    pub issuer: Option<Issuer>,
    /// Where people talk with characters, and delete what was said; `None`: in none of the worlds.
    pub chat: Option<Arc<dyn Chat>>,
    /// Whether they come in here to talk.
    pub chat_endpoint: bool,
    /// Rooms of several people and characters; `None` in a role that serves none.
    pub rooms: Option<Arc<dyn RoomApi>>,
    /// What other roles do.
    pub upstreams: Upstreams,
    /// The API for bots that run elsewhere.
    pub bots: Arc<dyn BotApi>,
    /// Ends live-event streams and the task behind them.
    pub shutdown: CancellationToken,
}
