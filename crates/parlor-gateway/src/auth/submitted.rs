//! Extractors for small JSON or form bodies, and for the client's address.

use crate::bodies::read_body;
use crate::extract::{is_json, media_type, parse_json, parse_object};
use crate::problem::Problem;
use axum::body::Body;
use axum::extract::{ConnectInfo, Form, FromRef, FromRequest, FromRequestParts, Request};
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode, header};
use ipnet::IpNet;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};
use std::convert::Infallible;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

const BODY_BYTES_MAX: usize = 16 << 10;
const FORM: &str = "application/x-www-form-urlencoded";

/// A JSON object or a form; an empty body counts as no fields.
pub(crate) struct FormOrJson<T>(pub(crate) T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequest<S> for FormOrJson<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, _: &S) -> Result<Self, Problem> {
        let media_type = media_type(request.headers());
        let bytes = read_body(request, BODY_BYTES_MAX).await?;
        let value = if bytes.iter().all(u8::is_ascii_whitespace) {
            Value::Object(Map::new())
        } else if is_json(&media_type) {
            parse_json(&bytes)?
        } else if media_type == FORM {
            parse_form(bytes).await?
        } else {
            return Err(Problem::new(
                StatusCode::UNSUPPORTED_MEDIA_TYPE,
                "not_json",
                "the body must be JSON or a form: send it with 'content-type: application/json' or \
                 'application/x-www-form-urlencoded'",
            ));
        };
        parse_object(value).map(Self)
    }
}

/// Parses the fields of a form, rejecting duplicates.
async fn parse_form(bytes: Vec<u8>) -> Result<Value, Problem> {
    // The bytes are wrapped in a request of their own, so that axum's `Form` can parse them.
    let request = Request::post("/")
        .header(header::CONTENT_TYPE, FORM)
        .body(Body::from(bytes))
        .map_err(|_| Problem::internal())?;
    let Form(pairs) = Form::<Vec<(String, String)>>::from_request(request, &())
        .await
        .map_err(|_| Problem::malformed("invalid_form", "the form can't be read"))?;

    let mut fields = Map::new();
    for (name, value) in pairs {
        if fields.insert(name, Value::String(value)).is_some() {
            return Err(Problem::malformed(
                "invalid_form",
                "the form has a field twice",
            ));
        }
    }
    Ok(Value::Object(fields))
}

/// The client's address, if known.
pub(crate) struct ClientAddress(pub(crate) Option<IpAddr>);

impl<S: Send + Sync> FromRequestParts<S> for ClientAddress
where
    Proxies: FromRef<S>,
{
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Infallible> {
        Ok(Self(Proxies::from_ref(state).client_address(parts).await))
    }
}

/// Proxies that are trusted to report the client's address, besides those on this machine or a private network.
#[derive(Debug, Clone, Default)]
pub struct Proxies(Arc<[IpNet]>);

impl Proxies {
    /// Parses a list of networks (`35.191.0.0/16`) and addresses.
    pub fn new(networks: &[String]) -> Result<Self, String> {
        let networks: Result<Vec<_>, _> = networks
            .iter()
            .map(|text| {
                text.parse::<IpNet>()
                    .or_else(|_| text.parse::<IpAddr>().map(IpNet::from))
                    .map_err(|_| {
                        format!(
                            "'{text}' is not a network of proxies: use 35.191.0.0/16 or an address"
                        )
                    })
            })
            .collect();
        Ok(Self(networks?.into()))
    }

    /// The client's address, if known.
    pub(crate) async fn client_address(&self, parts: &mut Parts) -> Option<IpAddr> {
        let ConnectInfo(peer) = ConnectInfo::<SocketAddr>::from_request_parts(parts, &())
            .await
            .ok()?;
        let peer = peer.ip().to_canonical();

        if !self.trusts(peer) {
            return Some(peer);
        }
        self.forwarded_for(&parts.headers).or(Some(peer))
    }

    /// True if this peer may be a proxy that speaks for others.
    pub(crate) fn trusts(&self, peer: IpAddr) -> bool {
        let peer = peer.to_canonical();
        is_local(peer) || self.contains(peer)
    }

    /// Each proxy appends the address it saw to `X-Forwarded-For`. So the client is the last entry that is not
    /// itself a proxy; anything before it may be forged.
    fn forwarded_for(&self, headers: &HeaderMap) -> Option<IpAddr> {
        let entries_from_last = headers
            .get_all("x-forwarded-for")
            .iter()
            .rev()
            .flat_map(|value| value.to_str().unwrap_or_default().rsplit(','));
        let mut client = None;
        for text in entries_from_last {
            let Ok(address) = text.trim().parse::<IpAddr>() else {
                break;
            };
            let address = address.to_canonical();
            client = Some(address);
            if !self.contains(address) {
                break;
            }
        }
        client
    }

    fn contains(&self, address: IpAddr) -> bool {
        self.0.iter().any(|network| network.contains(&address))
    }
}

/// True for a loopback or private address (RFC 1918, RFC 4193).
fn is_local(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(v4) => v4.is_loopback() || v4.is_private(),
        IpAddr::V6(v6) => v6.is_loopback() || v6.is_unique_local(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn origin(proxies: &[&str], peer: [u8; 4], forwarded: &[&str]) -> Option<IpAddr> {
        let proxies: Vec<_> = proxies.iter().map(|text| (*text).to_owned()).collect();
        let mut request = Request::get("/");
        for forwarded in forwarded {
            request = request.header("x-forwarded-for", *forwarded);
        }
        let peer = ConnectInfo(SocketAddr::from((peer, 40_000)));
        request.extensions_mut().unwrap().insert(peer);
        let (mut parts, ()) = request.body(()).unwrap().into_parts();
        Proxies::new(&proxies)
            .unwrap()
            .client_address(&mut parts)
            .await
    }

    #[tokio::test]
    async fn only_the_last_address_from_a_local_proxy_is_trusted() {
        let forwarded = ["1.1.1.1, 203.0.113.7"];
        let seen = Some(IpAddr::from([203, 0, 113, 7]));
        assert_eq!(origin(&[], [127, 0, 0, 1], &forwarded).await, seen);
        assert_eq!(origin(&[], [10, 1, 2, 3], &forwarded).await, seen);
        let far = [198, 51, 100, 1];
        assert_eq!(origin(&[], far, &forwarded).await, Some(IpAddr::from(far)));
        let near = [10, 1, 2, 3];
        for nothing in [&["nonsense"][..], &[]] {
            assert_eq!(origin(&[], near, nothing).await, Some(IpAddr::from(near)));
        }
        // A client on a private network can't pose as somebody else.
        let neighbour = Some(IpAddr::from([10, 1, 2, 9]));
        assert_eq!(origin(&[], near, &["1.1.1.1, 10.1.2.9"]).await, neighbour);
    }

    #[tokio::test]
    async fn proxies_with_public_addresses_are_trusted_once_configured() {
        // As Google's load balancers do: the person's address, then the balancer's own.
        let front = [35, 191, 4, 2];
        let balancer = "198.51.100.9";
        let forwarded = ["1.1.1.1, 203.0.113.7, 198.51.100.9"];
        let named = ["35.191.0.0/16", "130.211.0.0/22", balancer];
        let person = Some(IpAddr::from([203, 0, 113, 7]));
        assert_eq!(origin(&named, front, &forwarded).await, person);
        let lines = ["1.1.1.1, 203.0.113.7", balancer];
        assert_eq!(origin(&named, front, &lines).await, person);
        assert_eq!(
            origin(&[], front, &forwarded).await,
            Some(IpAddr::from(front))
        );
        let alone = Some(balancer.parse().unwrap());
        assert_eq!(origin(&named, front, &[balancer]).await, alone);
        let wrong = Proxies::new(&["35.191.0.0/33".to_owned()]).unwrap_err();
        assert!(wrong.contains("35.191.0.0/33"), "{wrong}");
    }
}
