//! Proxies requests unchanged to another role, for a gateway whose sign-in or characters are served elsewhere.
//! Bodies are streamed in both directions, so none can fill this process's memory. The size limit is left to the
//! other role, which knows who the caller is.

use crate::auth::Proxies;
use crate::middleware::request_span::TRACEPARENT;
use crate::operator::is_from_here;
use crate::problem::Problem;
use axum::Router;
use axum::body::{Body, HttpBody};
use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, header};
use axum::response::Response;
use axum::routing::any;
use parlor_ports::trace::ActiveSpan;
use std::sync::Arc;
use std::time::Duration;
use tower_http::timeout::TimeoutBody;
use utoipa_axum::router::OpenApiRouter;

/// How long the other role may be silent within a response. Until that begins, the request's own deadline applies.
const SILENCE_MAX: Duration = Duration::from_secs(30);
/// The request headers that are forwarded.
const REQUEST_HEADERS: [HeaderName; 11] = [
    HeaderName::from_static("last-event-id"),
    header::HOST,
    header::ORIGIN,
    header::ACCEPT,
    header::CONTENT_TYPE,
    header::AUTHORIZATION,
    header::COOKIE,
    header::USER_AGENT,
    header::IF_NONE_MATCH,
    crate::auth::CSRF_HEADER,
    TRACEPARENT,
];
/// Headers that say where the request came from.
const FORWARDED_FOR: &str = "x-forwarded-for";
const FORWARDED_PROTO: &str = "x-forwarded-proto";
/// The response headers that are passed back.
const RESPONSE_HEADERS: [HeaderName; 12] = [
    header::CONTENT_DISPOSITION,
    HeaderName::from_static("x-accel-buffering"),
    header::ALLOW,
    header::CONTENT_TYPE,
    header::CONTENT_SECURITY_POLICY,
    header::ETAG,
    header::CACHE_CONTROL,
    header::VARY,
    header::SET_COOKIE,
    header::WWW_AUTHENTICATE,
    header::RETRY_AFTER,
    header::UPGRADE,
];

/// A proxy to another role. Cheap to clone.
#[derive(Clone)]
pub struct HttpProxy {
    client: reqwest::Client,
    base: Arc<str>,
    /// The role's name, for messages.
    role: &'static str,
    proxies: Proxies,
}

impl HttpProxy {
    /// A proxy to the role at this address (`host:port` or `http://host:port`), itself behind `proxies`.
    pub fn new(role: &'static str, address: &str, proxies: Proxies) -> Result<Self, String> {
        let base = base_url_of(role, address)?;
        let client = reqwest::Client::builder()
            .redirect(reqwest::redirect::Policy::none())
            .no_proxy()
            .build()
            .map_err(|error| format!("can't create an HTTP client for the role {role}: {error}"))?;
        Ok(Self {
            client,
            base: base.into(),
            role,
            proxies,
        })
    }

    /// A router that proxies the paths of these routes.
    pub(crate) fn router(
        &self,
        routes: OpenApiRouter<impl Clone + Send + Sync + 'static>,
    ) -> Router {
        let mut router = Router::new();
        for path in routes.into_openapi().paths.paths.keys() {
            router = router.route(path, any(forward));
        }
        router.with_state(self.clone())
    }

    /// Sends the request to the role, with `extra_headers` added to the forwarded headers.
    pub(crate) async fn send_upstream(
        &self,
        request: Request,
        extra_headers: HeaderMap,
    ) -> Result<reqwest::Response, Problem> {
        let (mut parts, body) = request.into_parts();
        // A request that was made on this machine is not marked as forwarded, so the role judges it as if it had been
        // asked directly.
        let client_address = if is_from_here(&mut parts).await {
            None
        } else {
            self.proxies.client_address(&mut parts).await
        };
        let path = parts.uri.path_and_query().map_or("/", |path| path.as_str());
        let url = format!("{}{path}", self.base);

        let mut headers = copy_headers(&parts.headers, &REQUEST_HEADERS);
        headers.extend(extra_headers);
        if let Some(span) = ActiveSpan::current()
            && let Ok(traceparent) = HeaderValue::from_str(&span.context().to_string())
        {
            headers.insert(TRACEPARENT, traceparent);
        }
        if let Some(proto) = parts.headers.get(FORWARDED_PROTO) {
            headers.insert(FORWARDED_PROTO, proto.clone());
        }
        if let Some(address) = client_address
            && let Ok(address) = HeaderValue::from_str(&address.to_string())
        {
            headers.insert(FORWARDED_FOR, address);
        }

        let mut upstream = self.client.request(parts.method, url).headers(headers);
        if !body.is_end_stream() {
            if let Some(bytes) = body.size_hint().exact() {
                upstream = upstream.header(header::CONTENT_LENGTH, bytes);
            }
            upstream = upstream.body(reqwest::Body::wrap_stream(body.into_data_stream()));
        }
        upstream.send().await.map_err(|error| {
            let error = error.without_url();
            tracing::warn!(role = self.role, %error, "a role does not answer");
            Problem::service_down()
        })
    }
}

/// Streams a role's response back to the caller.
pub(crate) fn relay_response(answer: reqwest::Response) -> Response {
    let status = answer.status();
    let headers = copy_headers(answer.headers(), &RESPONSE_HEADERS);
    let mut response = Response::new(Body::new(TimeoutBody::new(
        SILENCE_MAX,
        reqwest::Body::from(answer),
    )));
    *response.status_mut() = status;
    *response.headers_mut() = headers;
    response
}

/// The URL of a role at this address.
fn base_url_of(role: &str, address: &str) -> Result<String, String> {
    let base = if address.contains("://") {
        address.trim_end_matches('/').to_owned()
    } else {
        format!("http://{address}")
    };
    let is_valid = reqwest::Url::parse(&base)
        .is_ok_and(|url| url.scheme() == "http" && url.host_str().is_some() && url.path() == "/");
    if !is_valid {
        return Err(format!(
            "'{address}' is not an address for the role {role}: use host:port"
        ));
    }
    Ok(base)
}

pub(crate) async fn forward(
    State(proxy): State<HttpProxy>,
    request: Request,
) -> Result<Response, Problem> {
    proxy
        .send_upstream(request, HeaderMap::new())
        .await
        .map(relay_response)
}

pub(crate) fn copy_headers(from: &HeaderMap, names: &[HeaderName]) -> HeaderMap {
    let mut headers = HeaderMap::new();
    for name in names {
        for value in from.get_all(name) {
            headers.append(name.clone(), value.clone());
        }
    }
    headers
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_host_and_port() {
        for good in [
            "auth:3001",
            "127.0.0.1:3001",
            "http://auth:3001",
            "http://[::1]:3001/",
        ] {
            assert!(base_url_of("auth", good).is_ok(), "{good}");
        }
        for bad in [
            "",
            "https://auth",
            "http://auth/path",
            "ftp://auth",
            "a b:1",
        ] {
            assert!(base_url_of("auth", bad).is_err(), "{bad}");
        }
    }
}
