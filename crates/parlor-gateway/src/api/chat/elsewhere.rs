//! Sends requests to the role `chat-ws`, in a gateway that doesn't serve chats itself.
//!
//! That role holds all chats, and the tables whose answers come over the bus. Both families of routes serve both kinds
//! of talk, so the path doesn't tell where a request belongs.

use crate::api::talk::state::RouteFamily;
use crate::auth::Person;
use crate::extract::Path;
use crate::problem::Problem;
use crate::state::AppState;
use axum::extract::{FromRequestParts, Request, State};
use axum::http::request::Parts;
use axum::middleware::Next;
use axum::response::Response;
use parlor_model::ConversationId;
use parlor_ports::PortResult;
use std::collections::HashMap;

/// Passes on a request that is for `chat-ws`. Without one, a request under `/me/sessions` is refused.
pub(crate) async fn divert_chats(
    State((app, family)): State<(AppState, RouteFamily)>,
    request: Request,
    next: Next,
) -> Result<Response, Problem> {
    let (mut parts, body) = request.into_parts();
    let is_diverted = is_for_chat_role(&app, family, &mut parts).await?;

    match app.upstreams.chat.clone() {
        Some(proxy) if is_diverted => {
            let request = Request::from_parts(parts, body);
            proxy.forward(app.limits, request).await
        }
        None if is_diverted && family == RouteFamily::Sessions => {
            // A caller who is not signed in gets that error first.
            <Person as FromRequestParts<_>>::from_request_parts(&mut parts, &app).await?;
            let detail = "nobody talks with characters at this address: serve a world with chat or rooms ('parlor up \
                          companions') on a store that keeps lines, or tell the gateway where its chat-ws is (--chat-addr)";
            Err(Problem::not_found("no_talks_here", detail))
        }
        _ => Ok(next.run(Request::from_parts(parts, body)).await),
    }
}

/// True if `chat-ws` holds the talk. A request that names no stored talk is judged by its family of routes.
async fn is_for_chat_role(
    app: &AppState,
    family: RouteFamily,
    parts: &mut Parts,
) -> PortResult<bool> {
    let id: Option<ConversationId> =
        Path::<HashMap<String, String>>::from_request_parts(parts, app)
            .await
            .ok()
            .and_then(|Path(parameters)| parameters.get("id")?.parse().ok());
    let talk = match id {
        Some(id) => app.store.room(id).await?,
        None => None,
    };

    let Some(talk) = talk else {
        return Ok(family == RouteFamily::Sessions);
    };

    let has_inboxes = app
        .worlds
        .get(&talk.world)
        .is_some_and(|world| world.has_chat_inboxes());
    Ok(talk.is_chat() || (has_inboxes && app.upstreams.chat.is_some()))
}
