//! The gateway: options in, router out.

use crate::api::accounts::{guests, me, sign_in};
use crate::api::bots::{directory, programs};
use crate::api::chat::{self, check_ins, memories, sessions, talk};
use crate::api::companions::{self, team};
use crate::api::compat::{Aliases, alias_or_nothing};
use crate::api::operations::health::Vitals;
use crate::api::operations::{dead_letters, faults, health, inboxes, inspect, roles, stats, usage};
use crate::api::{
    bonds, catalogue, characters, compat, conversations, events, feeds, knows, lists, look,
    messages, profile, rooms, search, travel, v1, worlds,
};
use crate::auth::forget_silent_guests;
use crate::docs;
use crate::limits::RequestLimits;
use crate::middleware::cors::Origins;
use crate::middleware::drain_body::drain_body;
use crate::middleware::guard::{HostGuard, guard};
use crate::middleware::observe::{measure, panicked};
use crate::openapi;
use crate::options::{AuthMode, GatewayOptions};
use crate::state::AppState;
use crate::web::page_beneath;
use crate::ws::endpoint::{self, ChatEndpoint};
use axum::Router;
use axum::http::StatusCode;
use axum::middleware::{from_fn, from_fn_with_state};
use parlor_model::World;
use std::collections::HashSet;
use std::sync::Arc;
use tower_http::catch_panic::CatchPanicLayer;
use tower_http::timeout::TimeoutLayer;
use utoipa::openapi::OpenApi;
use utoipa_axum::router::OpenApiRouter;

/// The HTTP side of a server.
pub struct Gateway {
    router: Router,
    app: AppState,
}

impl Gateway {
    /// Builds a gateway on these ports. Does no I/O.
    pub fn new(options: GatewayOptions) -> Self {
        let app = AppState::new(options);
        let options = app.options.clone();
        let worlds = options.worlds.all();
        let triggers = Aliases::new(&worlds, None, options.director.clone(), options.ids.clone());
        let triggers = triggers.with(app.clone());
        let vitals = vitals("gateway", &options);
        let document = document(&worlds);
        let chats = v1::router(app.clone());
        let people = match &options.sign_in {
            AuthMode::Here(service) => Router::from(sign_in::router().with_state(service.clone())),
            AuthMode::There(forward) => forward.clone().router(&sign_in::PATHS),
        };
        let chat_endpoint = chat_endpoint(&app);
        let characters = characters(&app);
        let room_endpoint = rooms::connection::router(app.clone());
        let watch = me::watch_router(app.clone());
        let page = options.web.then(|| app.clone());
        let router = Router::from(api().with_state(app.clone()).merge(health::router(vitals)));
        // The prefix is the same for all worlds.
        let prefix = worlds.first().map(|world| world.routing.prefix.clone());
        let prefix = prefix.unwrap_or_default();
        let guard = HostGuard::new(&options.allowed_hosts, triggers.paths().cloned().collect());
        let router = router
            .merge(people)
            .merge(guests::in_gateway(&options))
            .merge(watch)
            .merge(characters)
            .merge(docs::router(&document, &prefix))
            .merge(chat_endpoint)
            .merge(room_endpoint)
            .fallback_service(beneath(triggers, page));
        let origins = Origins::new(&options.allowed_origins);
        let chats = layered(
            chats,
            guard.clone().with_origins(origins.clone()),
            v1::limits(options.limits),
        );
        let chats = match origins.layer() {
            Some(layer) => chats.layer(layer),
            None => chats,
        };
        let router = layered(router, guard, options.limits)
            .merge(chats)
            .layer(from_fn(v1::openai_errors));
        Self { router, app }
    }

    /// Returns the router, and spawns the tasks for live events and guest cleanup, which stop with the options'
    /// shutdown. Must be called in a Tokio runtime.
    pub fn router(self) -> Router {
        let AppState { options, live, .. } = self.app;
        let shutdown = options.shutdown.clone();
        tokio::spawn(live.tail(shutdown.clone()));
        let forgetting = forget_silent_guests(options.store.clone(), options.clock.clone());
        tokio::spawn(shutdown.run_until_cancelled_owned(forgetting));
        self.router
    }
}

/// The router of the `characters` role: serves the characters that people chat with, and none of the gateway's other
/// routes.
pub fn characters_router(options: GatewayOptions) -> Router {
    let app = AppState::new(options);
    let options = app.options.clone();
    let guard = HostGuard::new(&options.allowed_hosts, HashSet::new());
    let characters = Router::from(chat::characters::router().with_state(app));
    let router = characters.merge(Router::from(health::router(vitals("characters", &options))));
    layered(router, guard, options.limits)
}

fn vitals(role: &str, options: &GatewayOptions) -> Vitals {
    Vitals {
        role: role.to_owned(),
        store: options.store.clone(),
        bus: options.bus.clone(),
        metrics: options.metrics.clone(),
    }
}

/// Routes for chat characters: served here, or proxied to the `characters` role.
fn characters(app: &AppState) -> Router {
    match &app.options.upstreams.characters {
        Some(forward) => forward.clone().router(&chat::characters::PATHS),
        None => Router::from(chat::characters::router().with_state(app.clone())),
    }
}

/// The chat routes: served here, proxied, or refused.
fn chat_endpoint(app: &AppState) -> Router {
    let options = &app.options;
    let Some(chat) = options.chat.as_ref().filter(|_| options.chat_endpoint) else {
        let tunnel = options.upstreams.chat.clone();
        return match tunnel {
            Some(tunnel) => talk::forwarded(tunnel.http()).merge(tunnel.router(options.limits)),
            None => talk::refused(app.clone()),
        };
    };
    chat_router(ChatEndpoint {
        worlds: options.worlds.clone(),
        chat: chat.clone(),
        auth: app.auth.clone(),
        clock: options.clock.clone(),
        ids: options.ids.clone(),
        limits: options.limits.chat,
        text_bytes_max: options.limits.text_bytes_max,
        shutdown: options.shutdown.clone(),
    })
}

/// The chat routes, over WebSocket and HTTP.
pub(crate) fn chat_router(chat: ChatEndpoint) -> Router {
    Router::from(talk::router().with_state(chat.clone())).merge(endpoint::router(chat))
}

/// The OpenAPI document of a gateway that shows these worlds.
pub fn document(worlds: &[Arc<World>]) -> OpenApi {
    let mut document = api().into_openapi();
    document.merge(chat::characters::router().into_openapi());
    document.merge(talk::router().into_openapi());
    document.merge(sign_in::router().into_openapi());
    document.merge(guests::router().into_openapi());
    document.merge(health::routes().into_openapi());
    let aliases = worlds.iter().flat_map(|w| &w.trigger.aliases);
    openapi::complete(&mut document, aliases.collect());
    document
}

fn api() -> OpenApiRouter<AppState> {
    OpenApiRouter::with_openapi(openapi::frame())
        .merge(worlds::router())
        .merge(conversations::router())
        .merge(lists::router())
        .merge(messages::router())
        .merge(search::router())
        .merge(characters::router())
        .merge(profile::router())
        .merge(look::router())
        .merge(chat::search::router())
        .merge(catalogue::router())
        .merge(me::router())
        .merge(sessions::router())
        .merge(memories::router())
        .merge(rooms::router())
        .merge(knows::router())
        .merge(bonds::router())
        .merge(check_ins::router())
        .merge(inspect::router())
        .merge(events::router())
        .merge(usage::router())
        .merge(compat::router())
        .merge(inboxes::router())
        .merge(directory::router())
        .merge(programs::router())
        .merge(feeds::router())
        .merge(travel::router())
        .merge(roles::router())
        .merge(dead_letters::router())
        .merge(faults::router())
        .merge(stats::router())
        .merge(companions::router())
        .merge(team::router())
}

/// The fallback for unmatched routes: the worlds' aliases, and the web page if it is enabled.
fn beneath(triggers: Aliases, page: Option<AppState>) -> Router {
    let router = Router::new()
        .fallback(alias_or_nothing)
        .with_state(triggers);
    match page {
        Some(app) => router.layer(from_fn_with_state(app, page_beneath)),
        None => router,
    }
}

/// Wraps a router in the middleware that every request passes through; the last layer is the outermost.
pub(crate) fn layered(router: Router, guarded: HostGuard, limits: RequestLimits) -> Router {
    router
        .layer(CatchPanicLayer::custom(panicked))
        .layer(from_fn(drain_body))
        .layer(TimeoutLayer::with_status_code(
            StatusCode::SERVICE_UNAVAILABLE,
            limits.request_time_max,
        ))
        .layer(from_fn_with_state(guarded, guard))
        .layer(from_fn(measure))
}
