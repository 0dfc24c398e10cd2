//! Who may operate the server: do things that affect everybody, such as stopping roles and pausing worlds.

use crate::problem::Problem;
use axum::extract::{ConnectInfo, FromRequestParts};
use axum::http::request::Parts;
use axum::http::uri::Authority;
use axum::http::{HeaderMap, Version};
use std::convert::Infallible;
use std::net::{IpAddr, SocketAddr};

/// Prefixes of header names that show that a request came through a proxy.
const PROXY_HEADER_PREFIXES: [&str; 6] = [
    "forwarded",
    "x-forwarded-",
    "x-real-ip",
    "x-client-ip",
    "via",
    "cf-connecting-ip",
];

/// Who may operate.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Ops {
    /// Anybody who may call the server.
    Open,
    /// Callers on this machine that don't come through a proxy, and signed-in administrators.
    #[default]
    Loopback,
    /// Nobody.
    Off,
}

/// Proof that the caller may operate. A route that changes how the server runs takes this as its first extractor.
pub(crate) struct Operator;

/// Marks a request from a page on another origin that may use a player's routes.
#[derive(Clone, Copy)]
pub(crate) struct ForeignPage;

/// Marks every request to a server whose `public_url` has `https`. Parlor serves plain HTTP, so a proxy stands in front of
/// it, and a request from this machine may be that proxy's.
#[derive(Clone)]
pub(crate) struct BehindProxy {
    public_host: String,
}

impl BehindProxy {
    pub(crate) fn of(public_url: Option<&str>) -> Option<Self> {
        let public_host = host_of(public_url?.strip_prefix("https://")?).to_owned();
        Some(Self { public_host })
    }
}

/// Where a request comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Sender {
    ThisMachine,
    /// This machine, or a proxy on it that leaves no mark on a request.
    ThisMachineOrProxy,
    Proxy,
    /// Another machine, or a page of another site.
    Elsewhere,
}

impl<S: Send + Sync> FromRequestParts<S> for Sender {
    type Rejection = Infallible;

    /// Not every proxy adds a header. But its request usually carries the server's public name, or uses HTTP/1.0, as
    /// nginx before 1.29.7 does by default.
    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        let is_peer_loopback = ConnectInfo::<SocketAddr>::from_request_parts(parts, &())
            .await
            .is_ok_and(|peer| peer.0.ip().to_canonical().is_loopback());
        let behind_proxy = parts.extensions.get::<BehindProxy>();
        let has_public_name = behind_proxy.is_some_and(|proxy| {
            host_names(parts).any(|host| host.eq_ignore_ascii_case(&proxy.public_host))
        });
        let is_proxied = has_proxy_header(&parts.headers)
            || parts.version <= Version::HTTP_10
            || has_public_name
            || (is_peer_loopback && !host_names(parts).all(|host| is_local(&host)));

        Ok(if is_proxied {
            Self::Proxy
        } else if !is_peer_loopback || is_from_foreign_page(parts) {
            Self::Elsewhere
        } else if behind_proxy.is_some() {
            Self::ThisMachineOrProxy
        } else {
            Self::ThisMachine
        })
    }
}

/// Whether a request was made on this machine, and not through a proxy.
pub(crate) struct FromHere(pub(crate) bool);

impl<S: Send + Sync> FromRequestParts<S> for FromHere {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        Ok(Self(is_from_here(parts).await))
    }
}

/// Checks that the sender of a request may operate the server.
pub(crate) async fn check(
    parts: &mut Parts,
    ops: Ops,
    allowed_hosts: &[String],
    is_admin: bool,
) -> Result<(), Problem> {
    if is_from_foreign_page(parts) || !is_own_page(&parts.headers, allowed_hosts) {
        return Err(Problem::forbidden(
            "cross_site",
            "only this server's own pages may operate it: call from there or from outside a browser, and let \
             a proxy pass on the header 'Host' with its port",
        ));
    }
    match ops {
        Ops::Open => Ok(()),
        Ops::Loopback if is_admin || is_from_here(parts).await => Ok(()),
        Ops::Loopback if parts.extensions.get::<BehindProxy>().is_some() => {
            Err(Problem::forbidden(
                "not_operator",
                "only a signed-in administrator may do this, because the server is behind a proxy (its public_url has \
             https): make one with 'parlor account create NAME --admin'",
            ))
        }
        Ops::Loopback => Err(not_operator()),
        Ops::Off => Err(Problem::forbidden(
            "ops_off",
            "this server allows nobody to do this: start it with --ops loopback or --ops open",
        )),
    }
}

/// The error for a caller who is neither on this machine nor an administrator.
pub(crate) fn not_operator() -> Problem {
    Problem::forbidden(
        "not_operator",
        "only a caller on the server's own machine (as 'localhost', without a proxy), or a signed-in \
         administrator, may do this: make one with 'parlor account create NAME --admin'",
    )
}

/// True for a request that was certainly made on this machine.
pub(crate) async fn is_from_here(parts: &mut Parts) -> bool {
    Sender::from_request_parts(parts, &()).await == Ok(Sender::ThisMachine)
}

fn has_proxy_header(headers: &HeaderMap) -> bool {
    headers.keys().any(|name| {
        PROXY_HEADER_PREFIXES
            .iter()
            .any(|prefix| name.as_str().starts_with(prefix))
    })
}

fn is_from_foreign_page(parts: &Parts) -> bool {
    parts.extensions.get::<ForeignPage>().is_some()
}

/// The host names in a request: the one the caller used, and those of the page that made the call.
fn host_names(parts: &Parts) -> impl Iterator<Item = String> {
    let page_authorities = ["origin", "referer"]
        .into_iter()
        .filter_map(|name| header_or_placeholder(&parts.headers, name))
        // An address without a host, such as the origin `null`, becomes "?", which matches no host.
        .map(|address| authority_of(address).unwrap_or_else(|| "?".to_owned()));
    parts
        .uri
        .host()
        .into_iter()
        .chain(header_or_placeholder(&parts.headers, "host"))
        .map(str::to_owned)
        .chain(page_authorities)
        .map(|authority| host_of(&authority).to_owned())
}

/// The `host:port` of a page's address, as a browser would write it into the header `Host`.
pub(crate) fn authority_of(address: &str) -> Option<String> {
    let url = url::Url::parse(address).ok()?;
    url.has_host().then(|| url.authority().to_owned())
}

/// A header's value. One that is not ASCII becomes "?", which matches no host, so that it doesn't count as absent.
pub(crate) fn header_or_placeholder<'h>(headers: &'h HeaderMap, name: &str) -> Option<&'h str> {
    headers.get(name).map(|value| value.to_str().unwrap_or("?"))
}

/// True for a name or address that only refers to this machine when used on it.
fn is_local(host: &str) -> bool {
    let host = host.trim_end_matches('.').to_ascii_lowercase();
    let without_brackets = host.trim_start_matches('[').trim_end_matches(']');
    let address = without_brackets.parse::<IpAddr>();
    host == "localhost"
        || host.ends_with(".localhost")
        || address.is_ok_and(|address| {
            let address = address.to_canonical();
            address.is_loopback() || address.is_unspecified()
        })
}

/// The host of `host:port`, `[::1]:port` or `host`. Anything else is returned whole, so it matches no host.
pub(crate) fn host_of(authority: &str) -> &str {
    match authority.parse::<Authority>() {
        Ok(parsed) if !authority.contains('@') => &authority[..parsed.host().len()],
        _ => authority,
    }
}

/// True unless the request comes from a page that another server has sent. This is stricter than the guard on all routes,
/// which admits pages from other ports of this machine.
pub(crate) fn is_own_page(headers: &HeaderMap, allowed_hosts: &[String]) -> bool {
    let Some(origin) = header_or_placeholder(headers, "origin") else {
        let site = header_or_placeholder(headers, "sec-fetch-site");
        return !matches!(site, Some("cross-site" | "same-site"));
    };

    let authority = authority_of(origin).unwrap_or_default();
    Some(authority.as_str()) == header_or_placeholder(headers, "host")
        || allowed_hosts
            .iter()
            .any(|host| authority.eq_ignore_ascii_case(host))
}
