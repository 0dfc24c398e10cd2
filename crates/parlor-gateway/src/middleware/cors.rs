//! CORS: the third-party pages whose scripts may call our routes. None are allowed unless the operator lists them.

use crate::operator::{ForeignPage, is_own_page};
use axum::extract::{Request, State};
use axum::http::{Method, header};
use axum::middleware::Next;
use axum::response::Response;
use std::collections::HashSet;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tower::{Layer, ServiceExt, service_fn};
use tower_http::cors::{AllowHeaders, AllowOrigin, CorsLayer, ExposeHeaders};

/// The wildcard for all origins.
const ALL: &str = "*";
/// How long a browser may cache a preflight response.
const PREFLIGHT_MAX_AGE: Duration = Duration::from_secs(600);

/// Origins: scheme, host and port of a page.
#[derive(Debug, Clone, Default)]
pub(crate) struct Origins(Arc<HashSet<String>>);

impl Origins {
    pub(crate) fn new(origins: &[String]) -> Self {
        Self(Arc::new(
            origins
                .iter()
                .map(|origin| normalize_origin(origin))
                .collect(),
        ))
    }

    pub(crate) fn allows(&self, origin: &str) -> bool {
        self.0.contains(ALL) || self.0.contains(&normalize_origin(origin))
    }

    /// The layer that allows these origins and answers preflight requests; `None` if there are no origins.
    pub(crate) fn layer(&self) -> Option<CorsLayer> {
        if self.0.is_empty() {
            return None;
        }
        let origins = self.clone();
        let allowed = AllowOrigin::predicate(move |origin, _| {
            origin.to_str().is_ok_and(|origin| origins.allows(origin))
        });
        let layer = CorsLayer::new()
            .allow_origin(allowed)
            .allow_methods([Method::GET, Method::POST, Method::PUT, Method::PATCH, Method::DELETE])
            // Clients of this API identify themselves in custom headers.
            .allow_headers(AllowHeaders::mirror_request())
            .expose_headers(ExposeHeaders::list([
                header::RETRY_AFTER,
                header::HeaderName::from_static("x-request-id"),
            ]))
            // Required for a public page to call a server on a private network.
            .allow_private_network(true)
            .max_age(PREFLIGHT_MAX_AGE);
        Some(layer)
    }
}

/// What decides whether a request comes from a game's page on another origin.
#[derive(Clone)]
pub(crate) struct GamePages {
    pub(crate) origins: Origins,
    pub(crate) cors: CorsLayer,
    pub(crate) allowed_hosts: Arc<[String]>,
}

/// Lets the pages of allowed origins use a player's routes. Such a request has only the rights of its token: its cookies
/// are dropped, and it doesn't count as made on the server's machine, even if its page is served from there.
pub(crate) async fn admit_game_pages(
    State(pages): State<GamePages>,
    request: Request,
    next: Next,
) -> Response {
    let headers = request.headers();
    let origin = headers
        .get(header::ORIGIN)
        .and_then(|value| value.to_str().ok());
    // A request from one of the server's own pages keeps its cookies, so it doesn't count as a game's.
    let is_from_game_page = origin.is_some_and(|origin| pages.origins.allows(origin))
        && !is_own_page(headers, &pages.allowed_hosts)
        && headers
            .get("sec-fetch-site")
            .is_none_or(|site| site != "same-origin");
    let is_admitted = is_from_game_page && is_for_players(request.method(), request.uri().path());
    if !is_admitted {
        return next.run(request).await;
    }

    let inner = service_fn(move |mut request: Request| {
        // Without its origin, the request passes the guards here and in other roles like that of any program.
        for name in ["cookie", "origin", "sec-fetch-site"] {
            request.headers_mut().remove(name);
        }
        request.extensions_mut().insert(ForeignPage);
        let response = next.clone().run(request);
        async { Ok::<_, Infallible>(response.await) }
    });
    let Ok(mut response) = pages.cors.layer(inner).oneshot(request).await;
    response.headers_mut().remove(header::SET_COOKIE);
    response
}

/// True for a person's own routes, for getting and ending tokens, and for reading a world, its help and its cast with their
/// pictures.
fn is_for_players(method: &Method, path: &str) -> bool {
    let segments: Vec<_> = path.split('/').skip(1).collect();
    match segments[..] {
        ["me", ..] | ["register" | "login" | "refresh" | "logout"] => true,
        ["api", "worlds", _]
        | ["api", "worlds", _, "characters" | "help"]
        | ["api", "worlds", _, "characters", _, "picture" | "thumbnail"]
        | ["api", "characters", "id", _, "picture" | "thumbnail"] => {
            [Method::GET, Method::OPTIONS].contains(method)
        }
        _ => false,
    }
}

fn normalize_origin(origin: &str) -> String {
    origin.trim().trim_end_matches('/').to_ascii_lowercase()
}
