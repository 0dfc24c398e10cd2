//! Limits how often one person may call the routes that are as costly as a line of a talk, but add no line.

use crate::auth::Person;
use crate::problem::Problem;
use crate::state::AppState;
use axum::extract::{MatchedPath, Request, State};
use axum::http::{HeaderValue, Method, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use parlor_services::talk::error::TalkError;

/// The rate-limited routes. Each has a count of its own, so that many searches keep nobody from exporting or talking.
const COUNTED: &[(Method, &str)] = &[
    (Method::GET, "/me/search"),
    (Method::GET, "/me/export"),
    (Method::PATCH, "/me"),
    (Method::PATCH, "/me/sessions/{id}"),
    (Method::GET, "/me/sessions/{id}/export"),
    (Method::GET, "/me/rooms/{id}/export"),
    (Method::GET, "/me/sessions/{id}/messages/{line}/prompt"),
    (Method::GET, "/me/rooms/{id}/messages/{line}/prompt"),
    (Method::PUT, "/me/sessions/{id}/messages/{line}/summary"),
    (Method::PUT, "/me/rooms/{id}/messages/{line}/summary"),
    (Method::PUT, "/me/memories/{id}"),
    (Method::DELETE, "/me/memories/{id}"),
    (Method::PUT, "/me/check-ins/{id}"),
    (Method::POST, "/me/personas"),
    (Method::PATCH, "/me/personas/{id}"),
    (Method::PUT, "/me/personas/{id}/picture"),
    (Method::POST, "/me/rooms/{id}/invite"),
    (Method::POST, "/api/characters"),
    (Method::POST, "/api/characters/add-card"),
    (Method::POST, "/api/characters/read-card"),
    (Method::POST, "/api/characters/read-lorebook"),
    (Method::GET, "/api/characters/id/{id}/card"),
    (Method::GET, "/api/characters/id/{id}/text"),
    (Method::GET, "/api/characters/id/{id}/editable"),
    (Method::PATCH, "/api/characters/id/{id}"),
    (Method::PUT, "/api/characters/id/{id}/picture"),
    (Method::POST, "/api/chatroom/companions"),
];

/// Operators may call these as often as they like, because a collection has thousands of cards.
const CARD_ROUTES: &str = "/api/characters";

pub(crate) fn is_counted(method: &Method, route: &str) -> bool {
    COUNTED
        .iter()
        .any(|(its_method, its_route)| its_method == method && *its_route == route)
}

/// Middleware that counts a request against its sender's quota for that route, and refuses it if the quota is spent. A
/// caller who is not signed in passes here, and is refused by the route itself.
pub(crate) async fn enforce(
    State(app): State<AppState>,
    route: MatchedPath,
    request: Request,
    next: Next,
) -> Response {
    let (mut parts, body) = request.into_parts();
    // The handler of GET answers HEAD too, at the same cost.
    let method = match parts.method {
        Method::HEAD => Method::GET,
        _ => parts.method.clone(),
    };
    if is_counted(&method, route.as_str())
        && let Ok(Some(person)) = Person::of_request(&app.auth, &method, &parts.headers).await
        && !(route.as_str().starts_with(CARD_ROUTES) && app.viewer(&mut parts).await.has_no_quota())
    {
        let kind = format!("{method} {}", route.as_str());
        if let Err(error) = app.quota.count_request(person.account.0, &kind).await {
            return refusal(error).into_response();
        }
    }
    next.run(Request::from_parts(parts, body)).await
}

fn refusal(error: TalkError) -> Problem {
    let TalkError::TooFast(wait) = error else {
        return error.into();
    };
    let seconds = wait.as_millis().div_ceil(1_000).max(1) as u64;
    let detail = format!("too many requests of this kind: try again in {seconds} s");
    Problem::new(StatusCode::TOO_MANY_REQUESTS, "too_fast", detail)
        .with_header(header::RETRY_AFTER, HeaderValue::from(seconds))
}
