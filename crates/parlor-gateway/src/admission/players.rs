//! Keeps players from editing in a world with `players_only_play`.
//!
//! A route that changes something in the talk or the world that its path names is refused unless it is listed here, so a new
//! one is closed to players from the start. What a request's body or a frame asks for is checked by `Talks`.

use super::{AccountGate, AdmittedPerson};
use crate::problem::Problem;
use axum::extract::rejection::RawPathParamsRejection;
use axum::extract::{MatchedPath, RawPathParams, Request, State};
use axum::middleware::Next;
use axum::response::Response;
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_talks::{TalkRef, Talks};
use std::sync::Arc;
use uuid::Uuid;

/// The routes that count as playing, and so stay open to players.
const PLAY_ROUTES: [&str; 8] = [
    "/me/sessions/{id}/messages",
    "/me/sessions/{id}/stop",
    "/me/sessions/{id}/false-alarm",
    "/me/rooms/{id}/messages",
    "/me/rooms/{id}/stop",
    "/me/rooms/{id}/false-alarm",
    "/me/rooms/{id}/addressees",
    "/me/cases/{world}/accusation",
];

/// Middleware that refuses a player's edit in a world where players only play. It must run inside
/// [`super::limit_requests`], which finds out who the caller is.
pub(crate) async fn restrict_players(
    State(admission): State<Arc<AccountGate>>,
    route: MatchedPath,
    parameters: Result<RawPathParams, RawPathParamsRejection>,
    request: Request,
    next: Next,
) -> Result<Response, Problem> {
    let route = route.as_str();
    let is_edit =
        !request.method().is_safe() && route.starts_with("/me/") && !PLAY_ROUTES.contains(&route);
    let person = request.extensions().get::<AdmittedPerson>().copied();

    // The handler reports a path that can't be read.
    if is_edit
        && let Some(player) = person.filter(|person| !person.may_edit)
        && let Ok(parameters) = parameters
        && let Some(world) =
            world_in_path(&admission.talks, player.account, route, &parameters).await?
    {
        admission.talks.check_players_may_edit(&world)?;
    }
    Ok(next.run(request).await)
}

/// The world that a path names, or that of the talk which it names if the person is or was a member.
async fn world_in_path(
    talks: &Talks,
    account: Uuid,
    route: &str,
    parameters: &RawPathParams,
) -> PortResult<Option<Slug>> {
    // The world or the talk is always the first parameter of a path.
    let Some((name, value)) = parameters.iter().next() else {
        return Ok(None);
    };
    if name == "world" {
        return Ok(Slug::new(value).ok());
    }

    let is_talk = route.starts_with("/me/sessions/") || route.starts_with("/me/rooms/");
    // Most servers have no world with `players_only_play`, and need not load the talk.
    let is_any_restricted = talks
        .worlds
        .all()
        .iter()
        .any(|world| world.plot.players_only_play);
    if !is_talk || !is_any_restricted {
        return Ok(None);
    }
    let Ok(id) = crate::extract::parse_id::<ConversationId>(value) else {
        return Ok(None);
    };
    let Some(talk) = talks.load(TalkRef::from(id)).await? else {
        return Ok(None);
    };
    let is_member = talk
        .members
        .iter()
        .any(|member| member.account == Some(account));
    Ok(is_member.then_some(talk.world))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_route_that_is_open_to_players_is_a_documented_route() {
        let paths = crate::api::routes::described().paths.paths;
        assert!(PLAY_ROUTES.iter().all(|route| paths.contains_key(*route)));
    }
}
