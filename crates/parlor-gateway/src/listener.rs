//! The small listener that every role has: health, readiness and metrics. A character's listener also serves its
//! world's aliases, which start a conversation with that character speaking first.

use crate::admission::{NetworkGate, NetworkLimits};
use crate::api::chat::endpoint::ChatEndpoint;
use crate::api::compat::{Aliases, alias_or_nothing};
use crate::api::operations::health::Vitals;
use crate::api::routes;
use crate::app::{chat_router, with_common_middleware, with_network_limits};
use crate::auth::AuthService;
use crate::limits::RequestLimits;
use crate::middleware::guard::HostGuard;
use crate::operator::Ops;
use crate::request_memory::RequestMemory;
use axum::Router;
use parlor_accounts::Auth;
use parlor_model::id::Ids;
use parlor_model::{Slug, SystemClock};
use parlor_ports::bus::Bus;
use parlor_ports::store::Store;
use parlor_services::director::Director;
use parlor_world::World;
use prometheus_client::registry::Registry;
use std::collections::HashSet;
use std::sync::Arc;

#[derive(Clone)]
pub struct RoleListener {
    /// Name of the role (`character`, `relay`), shown by `/health`.
    pub role: String,
    /// Pinged for readiness.
    pub store: Arc<dyn Store>,
    /// Pinged for readiness.
    pub bus: Arc<dyn Bus>,
    /// What `/metrics` shows.
    pub metrics: Arc<Registry>,
    /// Host names under which it may be called, besides `localhost` and IP addresses.
    pub allowed_hosts: Vec<String>,
    /// For a character: what the aliases start.
    pub trigger: Option<RoleTrigger>,
    /// For the role `auth`: signs people in.
    pub sign_in: Option<AuthService>,
    /// For `chat-ws`: the endpoint that people connect to.
    pub chat_endpoint: Option<ChatEndpoint>,
}

/// The target of the aliases on a character's listener: a conversation that this character opens.
#[derive(Clone)]
pub struct RoleTrigger {
    /// The character's world, whose aliases are served.
    pub world: Arc<World>,
    /// The first speaker.
    pub from: Slug,
    /// True if a language model writes the lines.
    pub uses_model: bool,
    pub networks: NetworkLimits,
    pub director: Arc<dyn Director>,
    pub ids: Ids,
}

/// The routes of a role's own listener: its vitals, and whichever of sign-in, chats and aliases the role serves.
pub fn role_router(options: RoleListener) -> Router {
    let vitals = Vitals {
        role: options.role,
        store: options.store.clone(),
        bus: options.bus,
        metrics: options.metrics,
        auth: None,
    };
    // Only the responses of chats are large enough to be cached.
    let cache = options
        .chat_endpoint
        .as_ref()
        .map(|chat| chat.talks.data_cache().clone())
        .unwrap_or_default();

    let mut router = Router::from(routes::vitals().with_state(vitals));
    if let Some(service) = options.sign_in {
        let routes = routes::auth().merge(routes::auth_guests());
        router = router.merge(Router::from(routes.with_state(service)));
    }
    if let Some(chat_endpoint) = options.chat_endpoint {
        router = router.merge(chat_router(chat_endpoint));
    }
    let mut alias_paths = HashSet::new();
    if let Some(trigger) = options.trigger {
        let from = Some(trigger.from.as_str());
        let aliases = Aliases::new(&[trigger.world], from, trigger.director, trigger.ids)
            .with_model(trigger.uses_model);
        alias_paths.extend(aliases.paths().cloned());
        let auth = Auth::new(options.store, Arc::new(SystemClock));
        let gate = NetworkGate::new(trigger.networks, auth, Ops::default());
        let alias_router = Router::new().fallback(alias_or_nothing).with_state(aliases);
        router = router.fallback_service(with_network_limits(alias_router, &gate));
    }
    let guard = HostGuard::new(&options.allowed_hosts, alias_paths);
    with_common_middleware(
        router,
        guard,
        RequestLimits::default(),
        &RequestMemory::new(&cache),
    )
}
