//! Records a request as a span, if tracing is enabled.

use crate::extract::header_text;
use axum::extract::Request;
use axum::http::{HeaderMap, HeaderName, Method, StatusCode};
use chrono::{DateTime, Utc};
use parlor_ports::trace::{self, ActiveSpan, Span, SpanContext, SpanKind, Tracer};
use std::time::Duration;
use uuid::Uuid;

/// Paths that probes and Prometheus call constantly, and that nobody looks for in traces.
const UNTRACED: [&str; 4] = ["/health", "/ready", "/live", "/metrics"];

/// The header that names a request's trace (W3C Trace Context).
pub(crate) const TRACEPARENT: HeaderName = HeaderName::from_static("traceparent");

/// The span of a request in progress.
pub(crate) struct RequestSpan {
    tracer: &'static dyn Tracer,
    /// The active span for work done on this request.
    pub(crate) active: ActiveSpan,
    began: DateTime<Utc>,
    /// The caller's own span.
    caller: Option<SpanContext>,
    method: Method,
    path: String,
    scheme: &'static str,
}

/// The scheme that the client used to reach the proxy in front of us.
pub(crate) fn scheme(headers: &HeaderMap) -> &'static str {
    match header_text(headers, "x-forwarded-proto") {
        Some("https") => "https",
        _ => "http",
    }
}

impl RequestSpan {
    /// Starts a span for an incoming request; `None` if it isn't traced.
    pub(crate) fn of(request: &Request) -> Option<Self> {
        let tracer = trace::tracer()?;
        if UNTRACED.contains(&request.uri().path()) {
            return None;
        }
        let caller = header_text(request.headers(), TRACEPARENT).and_then(SpanContext::parse);
        let fresh_id = tracer.fresh();
        let active = match caller {
            // The new span joins the caller's trace.
            Some(caller) => ActiveSpan::in_context(SpanContext {
                trace: caller.trace,
                span: ActiveSpan::undecided(fresh_id).context().span,
            }),
            None => ActiveSpan::undecided(fresh_id),
        };
        Some(Self {
            tracer,
            active,
            began: tracer.now(),
            caller,
            method: request.method().clone(),
            path: request.uri().path().to_owned(),
            scheme: scheme(request.headers()),
        })
    }

    /// Ends the span, and returns its trace id.
    pub(crate) fn end(self, route: &str, status: StatusCode, took: Duration) -> Uuid {
        let SpanContext { trace, span: id } = self.active.context();
        if !self.tracer.wants(trace) {
            return trace;
        }
        // A parent of zero marks a root span.
        let parent = self.caller.map_or(0, |caller| caller.span);
        let parent_context = SpanContext {
            trace,
            span: parent,
        };
        let name = format!("{} {route}", self.method);
        let mut span = Span::new(parent_context, id, SpanKind::Server, name)
            .with_timing(self.began, took)
            .with_attribute("http.request.method", self.method.as_str())
            .with_attribute("http.route", route)
            .with_attribute("http.response.status_code", u64::from(status.as_u16()))
            .with_attribute("url.path", self.path)
            .with_attribute("url.scheme", self.scheme);
        if status.is_server_error() {
            span = span.failed(status.as_str(), status.to_string());
        }
        self.tracer.record(span);
        trace
    }
}
