//! The gateway: options in, router out.

use crate::admission::{
    AccountGate, NetworkGate, limit_networks, limit_requests, mark_operator, require_storage,
    restrict_players,
};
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
use crate::operator::BehindProxy;
use crate::operator::Ops;
use crate::options::{AuthMode, GatewayOptions};
use crate::problem::Problem;
use crate::request_memory::{RequestMemory, share_memory};
use crate::responses::send_in_pieces;
use crate::state::AppState;
use crate::web::serve_page_as_fallback;
use crate::{docs, quota};
use axum::middleware::{from_fn, from_fn_with_state, map_request_with_state};
use axum::routing::post;
use axum::{Extension, Router};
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
    routes: Mutex<CachedRoutes>,
}

/// Some routes depend on the worlds' files, so a router is only valid for the editions that it was built from.
struct CachedRoutes {
    edition_numbers: Vec<u64>,
    router: Router,
}

impl Gateway {
    /// Builds a gateway on these ports. Does no I/O.
    pub fn new(options: GatewayOptions) -> Self {
        let app = AppState::new(options);
        let routes = Mutex::new(CachedRoutes {
            edition_numbers: editions(&app.worlds.all()).collect(),
            router: marked_if_behind_proxy(all_routes(&app), &app),
        });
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
        let guest_cleanup = forget_silent_guests(app.store.clone(), app.clock.clone());
        tokio::spawn(shutdown.run_until_cancelled_owned(guest_cleanup));

        let gateway = Arc::new(self);
        Router::new().fallback_service(service_fn(move |request| {
            gateway.routes_now().oneshot(request)
        }))
    }

    /// The routes, made anew if a world has been opened, closed or reloaded.
    pub fn routes_now(&self) -> Router {
        let mut routes = self.routes.lock();
        let worlds = self.app.worlds.all();
        if !editions(&worlds).eq(routes.edition_numbers.iter().copied()) {
            *routes = CachedRoutes {
                edition_numbers: editions(&worlds).collect(),
                router: marked_if_behind_proxy(all_routes(&self.app), &self.app),
            };
        }
        routes.router.clone()
    }
}

fn editions(worlds: &[Arc<World>]) -> impl Iterator<Item = u64> {
    worlds.iter().map(|world| world.edition.number)
}

fn marked_if_behind_proxy(router: Router, options: &GatewayOptions) -> Router {
    match BehindProxy::of(options.address.public_url.as_deref()) {
        Some(mark) => router.layer(Extension(mark)),
        None => router,
    }
}

/// Everything that a gateway serves for the worlds that it has now.
fn all_routes(app: &AppState) -> Router {
    let options = &*app.options;
    let worlds = options.worlds.all();
    let aliases = Aliases::new(&worlds, None, options.director.clone(), options.ids.clone())
        .with_sign_in(app.clone());
    // The prefix is the same for all worlds.
    let prefix = worlds.first().map(|world| world.routing.prefix.as_str());
    let guard = HostGuard::new(&options.allowed_hosts, aliases.paths().cloned().collect());

    // The ordinary routes. A path that none of them has may be an alias, or belong to the web page.
    let documented_worlds = worlds.clone();
    let router = with_account_limits(routes::gateway(), app)
        .route_layer(from_fn_with_state(
            app.auth.clone(),
            last_use::record_request,
        ))
        .merge(health("gateway", app))
        .merge(auth_routes(&options.sign_in, routes::auth()))
        .merge(guest_routes(options))
        .merge(sign_ins::watch_router(app.clone()))
        .merge(character_routes(app))
        .merge(docs::router(
            move || document(&documented_worlds),
            prefix.unwrap_or_default(),
        ))
        .merge(talk_routes(app))
        .fallback_service(fallback_router(
            aliases,
            options.serves_page.then(|| app.clone()),
        ));

    // The routes that wait for a model get their own middleware, with a longer deadline.
    let origins = Origins::new(&options.allowed_origins);
    let openai_routes = with_common_middleware(
        with_network_limits(v1::router(app.clone()), &app.network_gate),
        guard.clone().with_origins(origins.clone()),
        options.limits.waiting_for_model(),
        &app.memory,
    );
    let openai_routes = match origins.layer() {
        Some(layer) => openai_routes.layer(layer),
        None => openai_routes,
    };

    let trial_routes = routes::model_trials().merge(routes::world_editor());
    let trials = with_common_middleware(
        with_network_limits(
            trial_routes.with_state(app.clone()).into(),
            &app.network_gate,
        ),
        guard.clone(),
        options.limits.waiting_for_model(),
        &app.memory,
    );

    let router = with_network_limits(router, &app.network_gate);
    let router = with_common_middleware(router, guard, options.limits, &app.memory)
        .merge(trials)
        .merge(openai_routes)
        .layer(from_fn(v1::openai_errors));

    // Pages of the allowed origins may use the routes for players, if the operator has listed any.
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
    let characters = with_account_limits(routes::chat_characters(), &app);
    let router = characters.merge(health("characters", &app));
    let router = with_common_middleware(router, guard, app.limits, &app.memory);
    marked_if_behind_proxy(router, &app)
}

/// Serves these routes under the limits of each account, and the costly ones under its rate limit too.
fn with_account_limits(routes: OpenApiRouter<AppState>, app: &AppState) -> Router {
    let router = Router::from(routes.with_state(app.clone()));
    router
        .route_layer(from_fn(send_in_pieces))
        .route_layer(from_fn_with_state(app.clone(), quota::enforce))
        .route_layer(from_fn_with_state(app.admission.clone(), require_storage))
        .route_layer(from_fn_with_state(app.admission.clone(), restrict_players))
        .route_layer(from_fn_with_state(app.admission.clone(), limit_requests))
}

fn health(role: &str, app: &AppState) -> Router {
    let vitals = Vitals {
        role: role.to_owned(),
        store: app.store.clone(),
        bus: app.bus.clone(),
        metrics: app.metrics.clone(),
        auth: Some(app.auth.clone()),
    };
    routes::vitals().with_state(vitals).into()
}

/// Routes of the `auth` role: served here, or proxied to it.
fn auth_routes(mode: &AuthMode, routes: OpenApiRouter<AuthService>) -> Router {
    match mode {
        AuthMode::Here(service) => routes.with_state(service.clone()).into(),
        AuthMode::There(proxy) => proxy.router(routes),
    }
}

/// The route that creates a guest. It is refused here if no world allows guests, because only a gateway knows that.
fn guest_routes(options: &GatewayOptions) -> Router {
    let worlds = options.worlds.all();
    if worlds.iter().any(|world| world.visiting.admits_guests) {
        return auth_routes(&options.sign_in, routes::auth_guests());
    }
    Router::new().route(
        "/guests",
        post(async || Problem::from(AccountError::NoGuests)),
    )
}

/// Routes for chat characters: served here, or proxied to the `characters` role.
fn character_routes(app: &AppState) -> Router {
    match &app.upstreams.characters {
        Some(proxy) => proxy.router(routes::chat_characters()),
        None => with_account_limits(routes::chat_characters(), app),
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
    let session_routes = with_talk_middleware(
        routes::chat_talk().with_state(endpoint.clone()),
        &app.auth,
        &app.admission,
    );
    let operators = from_fn_with_state(app.admission.clone(), mark_operator);
    let room_routes = with_talk_middleware(
        routes::room_talk().with_state(app.clone()),
        &app.auth,
        &app.admission,
    )
    .merge(rooms::connection::router(endpoint.clone()).route_layer(operators.clone()));

    let serves_chats_here = app.chat_endpoint
        && app.chat.is_some()
        && app.store.keeps_lines()
        && app
            .worlds
            .with_placeholders()
            .iter()
            .any(|world| has_talks(world));
    if serves_chats_here {
        return session_routes
            .merge(room_routes)
            .merge(endpoint::router(endpoint).route_layer(operators));
    }

    let session_routes = diverting_chats(session_routes, app, RouteFamily::Sessions);
    let room_routes = diverting_chats(room_routes, app, RouteFamily::Rooms);
    let router = session_routes.merge(room_routes);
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
    with_talk_middleware(
        routes::chat_role().with_state(chat.clone()),
        &chat.auth,
        &Arc::new(admission),
    )
    .merge(rooms::connection::router(chat.clone()))
    .merge(endpoint::router(chat))
}

/// Serves these routes of talks, a few requests of each account at a time, and records that their callers are active.
fn with_talk_middleware(
    routes: OpenApiRouter,
    auth: &Auth,
    admission: &Arc<AccountGate>,
) -> Router {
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

    let shadowed_aliases = world.trigger.aliases.iter().filter(|alias| {
        alias.starts_with(v1::PATH_PREFIX) || alias.starts_with("/me/") || PATHS.contains(alias)
    });
    shadowed_aliases.map(|alias| format!("the alias '{alias}' is among the server's own paths, which take precedence: choose another"))
}

/// The fallback for unmatched routes: the worlds' aliases, and the web page if it is enabled.
fn fallback_router(aliases: Aliases, page: Option<AppState>) -> Router {
    let router = Router::new().fallback(alias_or_nothing).with_state(aliases);
    match page {
        Some(app) => router.layer(from_fn_with_state(app, serve_page_as_fallback)),
        None => router,
    }
}

/// Limits the callers of a router who are on other machines, and have no account or key.
pub(crate) fn with_network_limits(router: Router, gate: &Arc<NetworkGate>) -> Router {
    router.layer(from_fn_with_state(gate.clone(), limit_networks))
}

/// Wraps a router in the middleware that every request passes through; the last layer is the outermost.
pub(crate) fn with_common_middleware(
    router: Router,
    host_guard: HostGuard,
    limits: RequestLimits,
    memory: &RequestMemory,
) -> Router {
    router
        .layer(map_request_with_state(memory.clone(), share_memory))
        .layer(CatchPanicLayer::custom(panicked))
        .layer(from_fn(drain_body))
        .layer(from_fn_with_state(limits.request_time_max, deadline))
        .layer(from_fn_with_state(host_guard, guard))
        .layer(from_fn(measure))
}
