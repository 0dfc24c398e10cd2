//! Counts every request to a talk's routes as a use of that talk, so that retention keeps it.

use super::Person;
use axum::extract::{MatchedPath, Request, State};
use axum::http::Method;
use axum::middleware::Next;
use axum::response::Response;
use parlor_accounts::Auth;
use parlor_model::ConversationId;
use parlor_ports::retention::UsedThing;

const TALK_ROUTES: [&str; 2] = ["/me/sessions/{id}", "/me/rooms/{id}"];

/// Middleware that records a request to a talk as a use by its sender. The store ignores it if the talk is not theirs.
pub(crate) async fn record_request(
    State(auth): State<Auth>,
    route: MatchedPath,
    request: Request,
    next: Next,
) -> Response {
    let (parts, body) = request.into_parts();
    if let Some(talk) = talk_in(route.as_str(), parts.uri.path())
        && let Ok(Some(person)) = Person::of_request(&auth, &parts.method, &parts.headers).await
    {
        let thing = UsedThing::Talk(talk);
        if parts.method == Method::DELETE {
            // Write it first: after the deletion, the store can't tell in which world the person was active.
            auth.write_use(person.account.0, &thing).await;
        } else {
            auth.record_use(person.account.0, thing);
        }
    }
    next.run(Request::from_parts(parts, body)).await
}

/// The id of the talk in a request's `path`, if its `route` is that of a talk.
fn talk_in(route: &str, path: &str) -> Option<ConversationId> {
    let is_talk_route = TALK_ROUTES.iter().any(|prefix| route.starts_with(prefix));
    if !is_talk_route {
        return None;
    }
    // The segments are "", "me", "sessions" or "rooms", and the id.
    path.split('/').nth(3)?.parse().ok()
}
