//! Sends requests about chats to the role `chat-ws`, in a gateway that doesn't serve chats itself.
//!
//! Both families of routes serve both kinds of talk, so the path doesn't tell where a request belongs. Rooms are always
//! served by the gateway.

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

/// Passes on a request about a chat, or refuses it if there is no `chat-ws`.
pub(crate) async fn divert_chats(
    State((app, family)): State<(AppState, RouteFamily)>,
    request: Request,
    next: Next,
) -> Result<Response, Problem> {
    let (mut parts, body) = request.into_parts();
    let is_chat = is_about_chat(&app, family, &mut parts).await?;

    match app.upstreams.chat.clone() {
        Some(proxy) if is_chat => {
            let request = Request::from_parts(parts, body);
            proxy.forward(app.limits, request).await
        }
        None if is_chat && family == RouteFamily::Sessions => {
            // A caller who is not signed in gets that error first.
            <Person as FromRequestParts<_>>::from_request_parts(&mut parts, &app).await?;
            let detail = "nobody talks with characters at this address: serve a world with chat or rooms ('parlor up \
                          companions') on a store that keeps lines, or tell the gateway where its chat-ws is (--chat-addr)";
            Err(Problem::not_found("no_talks_here", detail))
        }
        _ => Ok(next.run(Request::from_parts(parts, body)).await),
    }
}

/// True if the request is about a chat rather than a room. A request that names no stored talk is judged by its family
/// of routes.
async fn is_about_chat(app: &AppState, family: RouteFamily, parts: &mut Parts) -> PortResult<bool> {
    let id: Option<ConversationId> =
        Path::<HashMap<String, String>>::from_request_parts(parts, app)
            .await
            .ok()
            .and_then(|Path(parameters)| parameters.get("id")?.parse().ok());
    Ok(match (id, family) {
        (Some(id), RouteFamily::Rooms) => app.store.session_state(id).await?.is_some(),
        (Some(id), RouteFamily::Sessions) => app.store.room_revisions(&[id]).await?.is_empty(),
        (None, _) => family == RouteFamily::Sessions,
    })
}
