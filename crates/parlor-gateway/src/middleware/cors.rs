//! CORS: the third-party pages whose scripts may call our routes. None are allowed unless the operator lists them.

use axum::http::{Method, header};
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;
use tower_http::cors::{AllowHeaders, AllowOrigin, CorsLayer, ExposeHeaders};

/// The wildcard for all origins.
const ALL: &str = "*";
/// How long a browser may cache a preflight response.
const REMEMBERED: Duration = Duration::from_secs(600);

/// Origins: scheme, host and port of a page.
#[derive(Debug, Clone, Default)]
pub(crate) struct Origins(Arc<HashSet<String>>);

impl Origins {
    pub(crate) fn new(origins: &[String]) -> Self {
        let origins = origins.iter().map(|origin| key(origin));
        Self(Arc::new(origins.collect()))
    }

    pub(crate) fn allow(&self, origin: &str) -> bool {
        self.0.contains(ALL) || self.0.contains(&key(origin))
    }

    /// The layer that allows these origins and answers preflight requests; `None` if there are no origins.
    pub(crate) fn layer(&self) -> Option<CorsLayer> {
        if self.0.is_empty() {
            return None;
        }
        let origins = self.clone();
        let allowed = AllowOrigin::predicate(move |origin, _| {
            origin.to_str().is_ok_and(|origin| origins.allow(origin))
        });
        let layer = CorsLayer::new()
            .allow_origin(allowed)
            .allow_methods([Method::GET, Method::POST])
            // Clients of this API identify themselves in custom headers.
            .allow_headers(AllowHeaders::mirror_request())
            .expose_headers(ExposeHeaders::list([
                header::RETRY_AFTER,
                header::HeaderName::from_static("x-request-id"),
            ]))
            // Required for a public page to call a server on a private network.
            .allow_private_network(true)
            .max_age(REMEMBERED);
        Some(layer)
    }
}

fn key(origin: &str) -> String {
    origin.trim().trim_end_matches('/').to_ascii_lowercase()
}
