//! What the log says of people who connect: who is refused and why, who sits down and leaves. A line holds no
//! token and no login name, also not one that was only tried.

use crate::problem::Problem;
use axum::http::StatusCode;
use axum::response::Response;
use parlor_ports::log_quota::{LogQuota, Permit};
use tracing::{Level, enabled, info};

/// Guessing comes in floods, too.
static QUOTA: LogQuota = LogQuota::new();

/// A request was answered: tells where a token or a sign-in was refused. Who shows none at all is only told how to sign
/// in.
pub(crate) fn answered(route: &str, response: &Response) {
    let status = response.status();
    let refuses = matches!(
        status,
        StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN | StatusCode::TOO_MANY_REQUESTS
    );
    if !refuses {
        return;
    }
    match response.extensions().get::<Problem>() {
        Some(problem) if problem.code() == "sign_in_required" => {}
        Some(problem) => refused(route, problem),
        None if may_log() => info!(http.route = route, http.status = status.as_u16(), "refused"),
        None => {}
    }
}

/// A token or a sign-in was refused.
pub(crate) fn refused(route: &str, problem: &Problem) {
    if may_log() {
        let (status, code) = (problem.status().as_u16(), problem.code());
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

/// A connection is closed by the server.
pub(crate) fn closed(code: u16, why: &str) {
    if may_log() {
        info!(code, why, "a connection is closed");
    }
}

/// Whether one more line may be logged about people who come and go.
pub(crate) fn may_log() -> bool {
    if !enabled!(Level::INFO) {
        return false;
    }
    let permit = QUOTA.take();
    if permit == Permit::Last {
        info!("more people come than can be read about: from here on some are left out");
    }
    permit != Permit::Refused
}
