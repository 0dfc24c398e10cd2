//! Request metrics, and a uniform format for errors.

use crate::access_log;
use crate::extract::header_text;
use crate::middleware::request_span::RequestSpan;
use crate::problem::Problem;
use axum::extract::{MatchedPath, Request};
use axum::http::{StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use metrics::{counter, histogram};
use parlor_telemetry::exemplar;
use parlor_telemetry::metric::{HTTP_REQUESTS, HTTP_SECONDS};
use std::any::Any;
use std::time::Instant;

/// The label for requests that match no route. Their paths are arbitrary, so they can't be labels.
const UNMATCHED: &str = "unmatched";

/// The route of the web page itself.
pub(crate) const PAGE_ROUTE: &str = "page";

/// Labels a response with its route when the router doesn't know it (worlds' aliases).
#[derive(Debug, Clone)]
pub(crate) struct RouteLabel(pub(crate) &'static str);

/// True for a route that people use in a crisis. Such a request is neither counted nor traced, because in a household
/// its time would point to a person.
fn is_about_crisis(route: &MatchedPath) -> bool {
    matches!(
        route.as_str().rsplit('/').next(),
        Some("help" | "false-alarm")
    )
}

/// Counts and times requests by route template (a live-event stream: until it begins).
pub(crate) async fn measure(request: Request, next: Next) -> Response {
    let started_at = Instant::now();
    let method = request.method().clone();
    let matched = request.extensions().get::<MatchedPath>().cloned();
    if matched.as_ref().is_some_and(is_about_crisis) {
        return as_problem(next.run(request).await);
    }
    let span = RequestSpan::of(&request);
    let handling = next.run(request);
    let raw_response = match &span {
        Some(span) => span.active.clone().scope(handling).await,
        None => handling.await,
    };
    let response = as_problem(raw_response);

    // The label is the route's template, never the path itself, so that the number of labels is bounded.
    let route = match (&matched, response.extensions().get::<RouteLabel>()) {
        (Some(path), _) => path.as_str(),
        (None, Some(label)) => label.0,
        (None, None) => UNMATCHED,
    };
    let route = route.to_owned();
    let status = response.status();
    let took = started_at.elapsed();
    let seconds = took.as_secs_f64();

    access_log::log_if_refused(&route, &response);
    let trace = span.map(|span| span.end(&route, status, took));
    tracing::debug!(http.method = %method, http.route = route, http.status = status.as_u16(), seconds, "request");
    counter!(HTTP_REQUESTS, "route" => route.clone(), "status" => status.as_str().to_owned())
        .increment(1);
    exemplar::of(trace, || {
        histogram!(HTTP_SECONDS, "route" => route).record(seconds)
    });
    response
}

/// Converts errors from the framework (a wrong path or method) to problems. The web page shows its own not-found
/// message.
fn as_problem(response: Response) -> Response {
    let status = response.status();
    let route = response.extensions().get::<RouteLabel>();
    if route.is_some_and(|route| route.0 == PAGE_ROUTE) {
        return response;
    }
    let is_json = header_text(response.headers(), header::CONTENT_TYPE)
        .is_some_and(|value| value.contains("json"));
    if is_json || !(status.is_client_error() || status.is_server_error()) {
        return response;
    }

    let problem = match status {
        StatusCode::NOT_FOUND => Problem::not_found(
            "unknown_route",
            "there is nothing at this path: /docs lists the routes",
        ),
        StatusCode::METHOD_NOT_ALLOWED => Problem::new(
            status,
            "wrong_method",
            "this path does not support that method: the 'allow' header lists those that it does",
        ),
        status if status.is_client_error() => {
            Problem::new(status, "refused", "the request can't be answered as it is")
        }
        _ => Problem::internal(),
    };

    // Replace the body, but keep the other headers, such as `Allow`, and the extensions.
    let (mut parts, _) = response.into_parts();
    parts.headers.remove(header::CONTENT_LENGTH);
    parts.headers.remove(header::CONTENT_TYPE);
    let mut formed = problem.into_response();
    for (name, value) in &parts.headers {
        formed.headers_mut().append(name, value.clone());
    }
    formed.extensions_mut().extend(parts.extensions);
    formed
}

/// Turns a panic of a handler into a problem and a log line.
pub(crate) fn panicked(panic: Box<dyn Any + Send>) -> Response {
    let reason = panic
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| panic.downcast_ref::<&str>().copied())
        .unwrap_or("no message");
    tracing::error!(reason, "a handler panicked");
    Problem::internal().into_response()
}
