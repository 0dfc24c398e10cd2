//! The gateway: options in, router out.

use crate::admission::{AccountGate, limit_requests, require_storage, restrict_players};
use crate::api::accounts::me::sign_ins;
use crate::api::chat::elsewhere;
use crate::api::chat::endpoint::{self, ChatEndpoint};
use crate::api::compat::{Aliases, alias_or_nothing};
use crate::api::operations::health::Vitals;
use crate::api::talk::state::RouteFamily;
use crate::api::{rooms, routes, v1};
use crate::auth::{AuthService, last_use};
use crate::document::document;
use crate::limits::RequestLimits;
use crate::middleware::cors::{GamePages, Origins, admit_game_pages};
use crate::middleware::deadline::deadline;
use crate::middleware::drain_body::drain_body;
use crate::middleware::guard::{HostGuard, guard};
use crate::middleware::observe::{measure, panicked};
use crate::operator::Ops;
use crate::options::{AuthMode, GatewayOptions};
use crate::problem::Problem;
use crate::request_memory::{RequestMemory, share_memory};
use crate::responses::send_in_pieces;
use crate::state::AppState;
use crate::web::page_beneath;
use crate::{docs, quota};
use axum::Router;
use axum::middleware::{from_fn, from_fn_with_state, map_request_with_state};
use axum::routing::post;
use parking_lot::Mutex;
use parlor_accounts::{AccountError, Auth, forget_silent_guests};
use parlor_characters::Characters;
use parlor_engine::settings::rooms::has_talks;
use parlor_talks::Talks;
use parlor_world::World;
use std::collections::HashSet;
use std::sync::{Arc, LazyLock};
use tower::{ServiceExt, service_fn};
use tower_http::catch_panic::CatchPanicLayer;
use utoipa_axum::router::OpenApiRouter;

/// The HTTP side of a server.
pub struct Gateway {
    app: AppState,
    /// Some routes depend on the worlds' files: these are the routes for the editions with these numbers.
    routes: Mutex<(Vec<u64>, Router)>,
}

impl Gateway {
    /// Builds a gateway on these ports. Does no I/O.
    pub fn new(options: GatewayOptions) -> Self {
        let app = AppState::new(options);
        let routes = Mutex::new((editions(&app.worlds.all()).collect(), all_routes(&app)));
        Self { app, routes }
    }

    /// The services that its routes use, for callers in the same process.
    pub fn services(&self) -> (Talks, Characters) {
        (self.app.talks.clone(), self.app.characters.clone())
    }

    /// Returns the router, and spawns the tasks for live events and guest cleanup, which stop with the options'
    /// shutdown. Must be called in a Tokio runtime.
    pub fn router(self) -> Router {
        let app = &self.app;
        let shutdown = app.shutdown.clone();
        tokio::spawn(app.live.clone().tail(shutdown.clone()));
        let forgetting = forget_silent_guests(app.store.clone(), app.clock.clone());
        tokio::spawn(shutdown.run_until_cancelled_owned(forgetting));

        let gateway = Arc::new(self);
        Router::new().fallback_service(service_fn(move |request| {
            gateway.routes_now().oneshot(request)
        }))
    }

    /// The routes, made anew if a world has been opened, closed or reloaded.
    pub fn routes_now(&self) -> Router {
        let mut routes = self.routes.lock();
        let worlds = self.app.worlds.all();
        if !editions(&worlds).eq(routes.0.iter().copied()) {
            *routes = (editions(&worlds).collect(), all_routes(&self.app));
        }
        routes.1.clone()
    }
}

fn editions(worlds: &[Arc<World>]) -> impl Iterator<Item = u64> {
    worlds.iter().map(|world| world.edition.number)
}

/// Everything that a gateway serves for the worlds that it has now.
fn all_routes(app: &AppState) -> Router {
    let options = &*app.options;
    let worlds = options.worlds.all();
    let triggers = Aliases::new(&worlds, None, options.director.clone(), options.ids.clone())
        .with(app.clone());
    // The prefix is the same for all worlds.
    let prefix = worlds.first().map(|world| world.routing.prefix.as_str());
    let guard = HostGuard::new(&options.allowed_hosts, triggers.paths().cloned().collect());

    let documented = worlds.clone();
    let router = counted(routes::gateway(), app)
        .route_layer(from_fn_with_state(
            app.auth.clone(),
            last_use::record_request,
        ))
        .merge(health("gateway", options))
        .merge(by_auth(&options.sign_in, routes::auth()))
        .merge(guests(options))
        .merge(sign_ins::watch_router(app.clone()))
        .merge(characters(app))
        .merge(docs::router(
            move || document(&documented),
            prefix.unwrap_or_default(),
        ))
        .merge(talk_routes(app))
        .fallback_service(beneath(triggers, options.web.then(|| app.clone())));

    let origins = Origins::new(&options.allowed_origins);
    let chats = layered(
        v1::router(app.clone()),
        guard.clone().with_origins(origins.clone()),
        options.limits.waiting_for_model(),
        &app.memory,
    );
    let chats = match origins.layer() {
        Some(layer) => chats.layer(layer),
        None => chats,
    };

    let trials = routes::model_trials().merge(routes::world_editor());
    let trials = layered(
        trials.with_state(app.clone()).into(),
        guard.clone(),
        options.limits.waiting_for_model(),
        &app.memory,
    );

    let router = layered(router, guard, options.limits, &app.memory)
        .merge(trials)
        .merge(chats)
        .layer(from_fn(v1::openai_errors));
    let Some(cors) = origins.layer() else {
        return router;
    };

    let pages = GamePages {
        origins,
        cors,
        allowed_hosts: options.allowed_hosts.as_slice().into(),
    };
    router.layer(from_fn_with_state(pages, admit_game_pages))
}

/// The router of the `characters` role: serves the characters that people chat with, and none of the gateway's other
/// routes.
pub fn characters_router(options: GatewayOptions) -> Router {
    let app = AppState::new(options);
    let guard = HostGuard::new(&app.allowed_hosts, HashSet::new());
    let characters = counted(routes::chat_characters(), &app);
    let router = characters.merge(health("characters", &app));
    layered(router, guard, app.limits, &app.memory)
}

/// Serves these routes under the limits of each account, and the costly ones under its rate limit too.
fn counted(routes: OpenApiRouter<AppState>, app: &AppState) -> Router {
    let router = Router::from(routes.with_state(app.clone()));
    router
        .route_layer(from_fn(send_in_pieces))
        .route_layer(from_fn_with_state(app.clone(), quota::count))
        .route_layer(from_fn_with_state(app.admission.clone(), require_storage))
        .route_layer(from_fn_with_state(app.admission.clone(), restrict_players))
        .route_layer(from_fn_with_state(app.admission.clone(), limit_requests))
}

fn health(role: &str, options: &GatewayOptions) -> Router {
    let vitals = Vitals {
        role: role.to_owned(),
        store: options.store.clone(),
        bus: options.bus.clone(),
        metrics: options.metrics.clone(),
    };
    routes::vitals().with_state(vitals).into()
}

/// Routes of the `auth` role: served here, or proxied to it.
fn by_auth(mode: &AuthMode, routes: OpenApiRouter<AuthService>) -> Router {
    match mode {
        AuthMode::Here(service) => routes.with_state(service.clone()).into(),
        AuthMode::There(proxy) => proxy.router(routes),
    }
}

/// Only a gateway knows whether any world allows guests.
fn guests(options: &GatewayOptions) -> Router {
    let worlds = options.worlds.all();
    if worlds.iter().any(|world| world.visiting.guests) {
        return by_auth(&options.sign_in, routes::auth_guests());
    }
    Router::new().route(
        "/guests",
        post(async || Problem::from(AccountError::NoGuests)),
    )
}

/// Routes for chat characters: served here, or proxied to the `characters` role.
fn characters(app: &AppState) -> Router {
    match &app.upstreams.characters {
        Some(proxy) => proxy.router(routes::chat_characters()),
        None => counted(routes::chat_characters(), app),
    }
}

/// The routes that make a character write. Those for chats are served here, proxied, or refused.
fn talk_routes(app: &AppState) -> Router {
    let endpoint = ChatEndpoint {
        talks: app.talks.clone(),
        auth: app.auth.clone(),
        clock: app.clock.clone(),
        limits: app.limits.chat,
        text_bytes_max: app.limits.text_bytes_max,
        shutdown: app.shutdown.clone(),
    };
    let of_sessions = recorded(
        routes::chat_talk().with_state(endpoint.clone()),
        &app.auth,
        &app.admission,
    );
    let of_rooms = recorded(
        routes::room_talk().with_state(app.clone()),
        &app.auth,
        &app.admission,
    )
    .merge(rooms::connection::router(endpoint.clone()));

    let has_chats = app.chat_endpoint
        && app.chat.is_some()
        && app.store.keeps_lines()
        && app
            .worlds
            .with_placeholders()
            .iter()
            .any(|world| has_talks(world));
    if has_chats {
        return of_sessions
            .merge(of_rooms)
            .merge(endpoint::router(endpoint));
    }

    let router = diverting_chats(of_sessions, app, RouteFamily::Sessions).merge(diverting_chats(
        of_rooms,
        app,
        RouteFamily::Rooms,
    ));
    match app.upstreams.chat.clone() {
        Some(proxy) => router.merge(proxy.router(app.limits)),
        None => router,
    }
}

fn diverting_chats(routes: Router, app: &AppState, family: RouteFamily) -> Router {
    routes.route_layer(from_fn_with_state(
        (app.clone(), family),
        elsewhere::divert_chats,
    ))
}

/// The routes of the role `chat-ws`, over WebSocket and HTTP.
pub(crate) fn chat_router(chat: ChatEndpoint) -> Router {
    // Behind a gateway it can't tell who is on the server's own machine, so only administrators count as operators.
    let admission = AccountGate::new(chat.auth.clone(), chat.talks.clone(), Ops::Off, &[]);
    recorded(
        routes::chat_role().with_state(chat.clone()),
        &chat.auth,
        &Arc::new(admission),
    )
    .merge(rooms::connection::router(chat.clone()))
    .merge(endpoint::router(chat))
}

/// Serves these routes of talks, a few requests of each account at a time, and records that their callers are active.
fn recorded(routes: OpenApiRouter, auth: &Auth, admission: &Arc<AccountGate>) -> Router {
    Router::from(routes)
        .route_layer(from_fn(send_in_pieces))
        .route_layer(from_fn_with_state(auth.clone(), last_use::record_request))
        .route_layer(from_fn_with_state(admission.clone(), restrict_players))
        .route_layer(from_fn_with_state(admission.clone(), limit_requests))
}

/// A warning for each of a world's aliases that lies among the server's own routes, which take precedence.
pub fn alias_warnings(world: &World) -> impl Iterator<Item = String> {
    static PATHS: LazyLock<Vec<String>> =
        LazyLock::new(|| routes::described().paths.paths.into_keys().collect());

    let taken = world.trigger.aliases.iter().filter(|alias| {
        alias.starts_with(v1::PATH_PREFIX) || alias.starts_with("/me/") || PATHS.contains(alias)
    });
    taken.map(|alias| format!("the alias '{alias}' is among the server's own paths, which take precedence: choose another"))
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
pub(crate) fn layered(
    router: Router,
    guarded: HostGuard,
    limits: RequestLimits,
    memory: &RequestMemory,
) -> Router {
    router
        .layer(map_request_with_state(memory.clone(), share_memory))
        .layer(CatchPanicLayer::custom(panicked))
        .layer(from_fn(drain_body))
        .layer(from_fn_with_state(limits.request_time_max, deadline))
        .layer(from_fn_with_state(guarded, guard))
        .layer(from_fn(measure))
}
