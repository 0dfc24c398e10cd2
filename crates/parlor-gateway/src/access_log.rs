//! The access log: who is refused and why, and who joins and leaves. Log lines never contain a token or a login
//! name, not even one from a failed attempt.

use crate::problem::Problem;
use axum::http::StatusCode;
use axum::response::Response;
use parlor_telemetry::log_quota::{LogQuota, Permit};
use tracing::{Level, enabled, info};

/// Rate-limits this log, because guessing attacks come in floods too.
static QUOTA: LogQuota = LogQuota::new();

/// Logs a response if it refused a token or a sign-in. Requests without any credentials are not logged; they are
/// just told how to sign in.
pub(crate) fn log_if_refused(route: &str, response: &Response) {
    let status = response.status();
    let is_refusal = matches!(
        status,
        StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN | StatusCode::TOO_MANY_REQUESTS
    );
    if !is_refusal {
        return;
    }
    match response.extensions().get::<Problem>() {
        Some(problem) if problem.code() == "sign_in_required" => {}
        Some(problem) => log_refusal(route, problem),
        None if may_log() => info!(http.route = route, http.status = status.as_u16(), "refused"),
        None => {}
    }
}

/// Logs a refused token or sign-in.
pub(crate) fn log_refusal(route: &str, problem: &Problem) {
    if may_log() {
        let status = problem.status().as_u16();
        let code = problem.code();
        let why = problem.detail();
        info!(
            http.route = route,
            http.status = status,
            code,
            why,
            "refused"
        );
    }
}

pub(crate) fn log_closed_connection(code: u16, why: &str) {
    if may_log() {
        info!(code, why, "a connection is closed");
    }
}

/// Whether the quota allows another access log line. Each call counts against the quota.
pub(crate) fn may_log() -> bool {
    if !enabled!(Level::INFO) {
        return false;
    }
    let permit = QUOTA.take();
    if permit == Permit::Last {
        info!("too many access events to log: some are left out from here on");
    }
    permit != Permit::Refused
}
