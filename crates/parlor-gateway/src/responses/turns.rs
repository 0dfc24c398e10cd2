//! Lets only a few requests at a time load much of a person's data. The others wait, and hold no memory meanwhile.

use super::turn_queue::{ResponseTurn, TurnQueue};
use axum::extract::{MatchedPath, Request};
use axum::http::Method;
use axum::middleware::Next;
use axum::response::Response;

/// For requests that may load a whole card or picture.
static FILE_TURNS: TurnQueue = TurnQueue::new(1);
/// For those that go through a person's history, which can take seconds.
static HISTORY_TURNS: TurnQueue = TurnQueue::new(2);
/// For the lists that every page needs. They have turns of their own, so that a rush of downloads doesn't delay them.
static LIST_TURNS: TurnQueue = TurnQueue::new(2);

/// The turns that a request to this route takes. Those for a talk's lines depend on their size, so its handler takes them.
fn turns_of(method: &Method, route: &str) -> Option<&'static TurnQueue> {
    match route {
        "/me/sessions/{id}/messages/{line}/summary" | "/me/rooms/{id}/messages/{line}/summary" => {
            Some(&HISTORY_TURNS)
        }
        _ if !matches!(*method, Method::GET | Method::HEAD) => None,

        "/api/characters/id/{id}/card"
        | "/api/characters/id/{id}/editable"
        | "/api/characters/id/{id}/picture"
        | "/api/characters/id/{id}/text"
        | "/api/worlds/{world}/characters/{slug}/picture" => Some(&FILE_TURNS),

        "/me/search"
        | "/me/sessions/{id}/messages/{line}/prompt"
        | "/me/rooms/{id}/messages/{line}/prompt" => Some(&HISTORY_TURNS),

        "/characters"
        | "/api/characters"
        | "/api/characters/search"
        | "/me/personas/{id}/picture"
        | "/me/playthroughs/{world}"
        | "/me/rooms"
        | "/me/sessions" => Some(&LIST_TURNS),
        _ => None,
    }
}

/// Runs a request's handler, in its turn if its route has turns.
pub(super) async fn run(request: Request, next: Next) -> Response {
    let route = request.extensions().get::<MatchedPath>();
    let _turn = match route.and_then(|route| turns_of(request.method(), route.as_str())) {
        Some(turns) => Some(turns.take().await),
        None => None,
    };
    next.run(request).await
}

pub(crate) async fn file_turn() -> ResponseTurn {
    FILE_TURNS.take().await
}

pub(crate) async fn list_turn() -> ResponseTurn {
    LIST_TURNS.take().await
}
