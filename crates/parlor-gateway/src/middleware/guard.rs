//! Decides which requests are admitted at all. The server listens on this machine, where any web page open in a
//! browser can reach it, so two checks keep third-party pages out.
//!
//! - **Host**: a page on `evil.example` can point its own name at 127.0.0.1 (DNS rebinding) and then read responses
//!   as same-origin. Its requests still carry that name, so names that aren't allowed are refused. An IP address
//!   can't be rebound and is always fine.
//! - **Origin**: a page can send a simple POST, or a GET through an image, anywhere, without reading the response.
//!   So any request that starts or changes something is refused if it comes from a foreign page.

use crate::middleware::cors::Origins;
use crate::operator::{authority_of, header_or_placeholder, host_of};
use crate::problem::{Problem, excerpt};
use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, Uri, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use std::collections::HashSet;
use std::net::IpAddr;
use std::sync::Arc;

/// Paths for probes and Prometheus, which may use any host name for the server.
const OPEN_PATHS: [&str; 3] = ["/health", "/ready", "/metrics"];
/// API responses are not pages: they may not load anything or be framed.
const POLICY_API: &str =
    "default-src 'none'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'";
/// The API docs page loads its scripts and styles from this server, and sets some styles inline.
const POLICY_DOCS: &str = "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; \
     img-src 'self' data:; font-src 'self'; connect-src 'self'; frame-ancestors 'none'; \
     base-uri 'none'; form-action 'none'";

#[derive(Debug, Clone)]
pub(crate) struct HostGuard {
    allowed_hosts: Arc<HashSet<String>>,
    /// Third-party origins that may start something.
    origins: Origins,
    /// `GET` paths that start something.
    triggers: Arc<HashSet<String>>,
}

impl HostGuard {
    pub(crate) fn new(allowed_hosts: &[String], triggers: HashSet<String>) -> Self {
        let hosts = allowed_hosts.iter().map(|host| host.to_ascii_lowercase());
        Self {
            allowed_hosts: Arc::new(hosts.collect()),
            origins: Origins::default(),
            triggers: Arc::new(triggers),
        }
    }

    /// Also admits these origins, for routes that third-party pages may use.
    pub(crate) fn with_origins(self, origins: Origins) -> Self {
        Self { origins, ..self }
    }

    fn check(&self, request: &Request) -> Result<(), Problem> {
        let path = request.uri().path();
        if !OPEN_PATHS.contains(&path) {
            self.check_host(request.uri(), request.headers())?;
        }
        let only_reads = [Method::GET, Method::HEAD, Method::OPTIONS].contains(request.method());
        if only_reads && !self.triggers.contains(path) {
            return Ok(());
        }
        self.check_origin(request.headers())
    }

    fn check_host(&self, uri: &Uri, headers: &HeaderMap) -> Result<(), Problem> {
        let host = match (uri.host(), headers.get(header::HOST)) {
            (Some(host), _) => host,
            // A `Host` that is not text is treated as an unknown name.
            (None, Some(value)) => value.to_str().map_or("?", host_of),
            // Only an old or hand-written client sends none; no browser does.
            (None, None) => return Ok(()),
        };
        if self.is_ours(host) {
            return Ok(());
        }
        let host = excerpt(host);
        Err(Problem::new(
            StatusCode::MISDIRECTED_REQUEST,
            "unknown_host",
            format!(
                "this server is not known as '{host}': call it by localhost or its address, or add \
                 the name to its allowed hosts"
            ),
        ))
    }

    /// Fails if the request comes from a page of another site. Without an `Origin`, the browser's `Sec-Fetch-Site`
    /// decides.
    fn check_origin(&self, headers: &HeaderMap) -> Result<(), Problem> {
        let is_cross_site = match header_or_placeholder(headers, "origin") {
            Some(origin) if self.origins.allows(origin) => false,
            Some(origin) => {
                let authority = authority_of(origin).unwrap_or_default();
                let host = host_of(&authority);
                // Any IP address is fine as the host, but a foreign page can be served from one too.
                let is_foreign = is_foreign_address(host)
                    && Some(host) != header_or_placeholder(headers, "host").map(host_of);
                host.is_empty() || is_foreign || !self.is_ours(host)
            }
            None => header_or_placeholder(headers, "sec-fetch-site") == Some("cross-site"),
        };
        if !is_cross_site {
            return Ok(());
        }
        Err(Problem::forbidden(
            "cross_site",
            "a page of another site may not start or change anything here: call from this \
             server's own pages or from outside a browser",
        ))
    }

    fn is_ours(&self, host: &str) -> bool {
        let host = host.trim_end_matches('.').to_ascii_lowercase();
        let bare = host.trim_start_matches('[').trim_end_matches(']');
        host == "localhost"
            || host.ends_with(".localhost")
            || bare.parse::<IpAddr>().is_ok()
            || self.allowed_hosts.contains("*")
            || self.allowed_hosts.contains(&host)
    }
}

/// True for an IP address that, as far as we can tell, belongs to another machine.
fn is_foreign_address(host: &str) -> bool {
    let bare = host.trim_start_matches('[').trim_end_matches(']');
    bare.parse::<IpAddr>()
        .is_ok_and(|address| !address.to_canonical().is_loopback())
}

/// Refuses requests that fail the checks, and adds the security headers to every response.
pub(crate) async fn guard(
    State(guard): State<HostGuard>,
    request: Request,
    next: Next,
) -> Response {
    let path = request.uri().path();
    let is_docs = path == "/docs" || path.starts_with("/docs/");
    let mut response = match guard.check(&request) {
        Ok(()) => next.run(request).await,
        Err(problem) => problem.into_response(),
    };
    let policy = if is_docs { POLICY_DOCS } else { POLICY_API };
    let headers = response.headers_mut();
    for (name, value) in [
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::REFERRER_POLICY, "no-referrer"),
        (header::X_FRAME_OPTIONS, "DENY"),
        (header::CONTENT_SECURITY_POLICY, policy),
    ] {
        // A page that another role mounts may set its own headers, stricter or looser.
        headers
            .entry(name)
            .or_insert(HeaderValue::from_static(value));
    }
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ours(host: &str) -> bool {
        HostGuard::new(&["Parlor.Example".to_owned()], HashSet::new()).is_ours(host)
    }

    #[test]
    fn ip_addresses_localhost_and_allowed_names_are_accepted_as_hosts() {
        for host in [
            "localhost",
            "LOCALHOST",
            "web.localhost",
            "127.0.0.1",
            "10.2.3.4",
            "[::1]",
            "parlor.example",
            "parlor.example.",
        ] {
            assert!(ours(host), "{host}");
        }
        for host in [
            "evil.example",
            "localhost.evil.example",
            "127.0.0.1.evil.example",
            "",
            "?",
        ] {
            assert!(!ours(host), "{host}");
        }
    }

    #[test]
    fn the_host_is_read_without_its_port() {
        for (authority, host) in [
            ("localhost:8000", "localhost"),
            ("[::1]:8000", "[::1]"),
            ("[::1]", "[::1]"),
            ("127.0.0.1", "127.0.0.1"),
            ("other.example@localhost", "other.example@localhost"),
        ] {
            assert_eq!(host_of(authority), host);
        }
    }
}
