//! Lets a program post facts to a world, a playthrough or a talk, and list and withdraw them.

pub(crate) mod case;
mod json;
pub(crate) mod players;

use self::json::{FactList, FactShape, NewFact};
use super::conversations::{derived_key, idempotency_key};
use crate::access::Viewer;
use crate::described::IntoParams;
use crate::extract::{JsonBody, Path, Query};
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use parlor_macros::operation;
use parlor_model::talks::plot::{FactPoster, PlaythroughChange, PlaythroughFact, PostedFact};
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, FactId, MessageId};
use parlor_ports::playthroughs::WorldPlayer;
use parlor_talks::Talks;
use parlor_world::World;
use serde::Deserialize;
use std::sync::Arc;
use uuid::Uuid;

const FACTS_PER_PAGE: u32 = 200;

/// Make something happen
///
/// Its witnesses know it as soon as this has answered. With `talk` it happens in that chat or room alone, where it
/// shows as narration. With `player` it happens in that playthrough alone. With an `Idempotency-Key` it happens once,
/// however often it is sent. A fact for the whole world needs an operator, or the key from `parlor key create --people`.
#[operation(post, path = "/api/worlds/{world}/facts", tag = "worlds",
    params(
        ("world" = String, Path, description = "Slug of the world.", example = "friends"),
        ("Idempotency-Key" = Option<String>, Header, pattern = "^[!-~]{1,200}$",
            description = "1 to 200 visible ASCII characters of the caller's choice."),
    ),
    request_body(content = NewFact),
    responses(
        (status = 201, body = FactShape, description = "It has happened."),
        (status = 400, description = "`invalid_idempotency_key`"),
        (status = 422, description = "`invalid_text`, `unknown_witness`, `no_witness`, `unknown_talk`, `secret_in_talk`, `talk_and_player`, `too_many_facts`, `idempotency_key_reused`"),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_a_backend`, `not_operator`"),
        (status = 404, description = "`unknown_world`, `unknown_player`"),
    ))]
pub(crate) async fn post_fact(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(world): Path<String>,
    headers: HeaderMap,
    JsonBody(body): JsonBody<NewFact>,
) -> Result<(StatusCode, Json<FactShape>), Problem> {
    let (viewer, world) = enter_as_game(&app, viewer, &headers, &world).await?;

    if body.talk.is_none() && body.player.is_none() && viewer.as_poster() == FactPoster::Visitor {
        let detail = "a fact for the whole world reaches everybody's talks, so only an operator or a game's backend \
                      may post one: send a key from 'parlor key create --people', or name a 'talk' of your own";
        return Err(Problem::forbidden("not_operator", detail));
    }

    // Validate everything before storing the key, so that a caller can fix a request and reuse its key.
    let text = Talks::fact_text(&body.text)?;
    let known_by = app
        .talks
        .witnesses(viewer.cast_view(), &world, body.known_by.as_deref())
        .await?;
    if body.talk.is_some() && body.player.is_some() {
        let detail =
            "a talk belongs to its player's playthrough anyway: leave out 'player' or 'talk'";
        return Err(Problem::refused("talk_and_player", detail).with("field", "player"));
    }
    let player = match &body.player {
        Some(name) => Some(players::player_named(&app, &viewer, &world, name).await?),
        None => None,
    };
    let talk = narrated_talk(&app, &viewer, &world, body.talk).await?;
    if let Some(talk) = &talk {
        if body.secret {
            let detail = "the people in a talk read its narration: leave out 'secret' or 'talk'";
            return Err(Problem::refused("secret_in_talk", detail).with("field", "secret"));
        }
        Talks::check_witnesses(talk, &world, &known_by)?;
    }

    let scope = idempotency_scope(player.as_ref(), body.talk);
    let id = match idempotency_key(&headers)? {
        Some(key) => derived_key(&app, &world, &format!("{scope} {key}"), &body).await?,
        None => (app.ids)(),
    };
    let fact = PostedFact {
        id: FactId(id),
        text,
        known_by,
        secret: body.secret,
        at: app.clock.now(),
        poster: viewer.as_poster(),
    };

    // The fact happens in one talk, in one playthrough, or in the whole world.
    match (talk, player) {
        (Some(talk), _) => {
            let line = TalkLine::narration(MessageId(id), fact.text.clone(), fact.at);
            app.talks.narrate(&talk, line, &fact.known_by).await?;
        }
        (None, Some(player)) => {
            let event = PlaythroughChange::Add(PlaythroughFact::from(fact.clone()));
            app.talks.change_playthrough(&player, event).await?;
        }
        (None, None) => app.talks.post_fact(&world, &fact).await?,
    }

    Ok((
        StatusCode::CREATED,
        Json(FactShape::of(fact, &viewer, &world)),
    ))
}

/// The scope of a fact's idempotency key: its playthrough, its talk, or the world.
fn idempotency_scope(player: Option<&WorldPlayer>, talk: Option<Uuid>) -> String {
    match (player, talk) {
        (Some(player), _) => format!("fact for {}", player.owner),
        (None, Some(talk)) => format!("fact in {talk}"),
        (None, None) => "fact".to_owned(),
    }
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct FactsQuery {
    /// The `nextAfter` of the page before.
    after: Option<u32>,
}

/// The facts that were posted
///
/// Secrets are listed only for a backend or an administrator.
#[operation(get, path = "/api/worlds/{world}/facts", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends"), FactsQuery),
    responses((status = 200, body = FactList, description = "One page."), WorldErrors))]
pub(crate) async fn posted_facts(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(world): Path<String>,
    Query(query): Query<FactsQuery>,
    headers: HeaderMap,
) -> Result<Json<FactList>, Problem> {
    let (viewer, world) = enter_as_game(&app, viewer, &headers, &world).await?;
    let changes = app
        .store
        .fact_changes(&world.name, query.after.unwrap_or(0).into(), FACTS_PER_PAGE)
        .await?;
    // Only a full page has a next one.
    let next_after = changes
        .get(FACTS_PER_PAGE as usize - 1)
        .map(|last| last.revision);
    let items = changes
        .into_iter()
        .filter_map(|change| change.fact)
        .filter(|fact| !fact.secret || viewer.as_poster() == FactPoster::Game)
        .map(|fact| FactShape::of(fact, &viewer, &world))
        .collect();
    Ok(Json(FactList { items, next_after }))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct WithdrawalQuery {
    /// Id of the chat or room, if it happened in one.
    talk: Option<Uuid>,
}

/// Withdraw a fact
///
/// Nobody knows it any more. Lines in which it was told stay as they are. A fact that a backend or an
/// administrator has posted can be withdrawn only by one of these, and an operator's not by a visitor.
#[operation(delete, path = "/api/worlds/{world}/facts/{id}", tag = "worlds",
    params(
        ("world" = String, Path, description = "Slug of the world.", example = "friends"),
        ("id" = Uuid, Path, description = "Id of the fact."),
        WithdrawalQuery,
    ),
    responses(
        (status = 204, description = "It is withdrawn, or was before."),
        (status = 422, description = "`unknown_talk`"),
        WorldErrors,
        (status = 403, description = "`not_admin`, `not_your_fact`"),
        (status = 404, description = "`unknown_world`, `unknown_fact`"),
    ))]
pub(crate) async fn withdraw_fact(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, id)): Path<(String, String)>,
    Query(query): Query<WithdrawalQuery>,
    headers: HeaderMap,
) -> Result<StatusCode, Problem> {
    let (viewer, world) = enter_as_game(&app, viewer, &headers, &world).await?;
    let id: FactId = id.parse().map_err(|_| unknown_fact())?;
    let is_known = match narrated_talk(&app, &viewer, &world, query.talk).await? {
        Some(talk) => app.talks.withdraw_narration(&talk, MessageId(id.0)).await?,
        None => {
            app.talks
                .withdraw_fact(&world, id, viewer.as_poster())
                .await?
        }
    };
    if !is_known {
        return Err(unknown_fact());
    }
    Ok(StatusCode::NO_CONTENT)
}

fn unknown_fact() -> Problem {
    let detail = "no such fact was posted: add ?talk=ID if it happened in a talk, withdraw it under \
                  /players/PLAYER/facts if it happened for one player, or take it out of the world file";
    Problem::not_found("unknown_fact", detail)
}

/// The caller, who may be a game's backend, and the world with this name if they may enter it.
async fn enter_as_game(
    app: &AppState,
    viewer: Viewer,
    headers: &HeaderMap,
    world: &str,
) -> Result<(Viewer, Arc<World>), Problem> {
    let viewer = viewer
        .or_backend(headers, &app.auth, &*app.world(world)?)
        .await?;
    let world = app.enter(&viewer, world)?;
    Ok((viewer, world))
}

/// The talk that a request names, if it names one. Somebody else's talk is reported as unknown.
async fn narrated_talk(
    app: &AppState,
    viewer: &Viewer,
    world: &World,
    id: Option<Uuid>,
) -> Result<Option<Talk>, Problem> {
    let Some(id) = id else {
        return Ok(None);
    };
    let talk = app.talks.load(ConversationId(id).into()).await?;
    match talk {
        Some(talk) if talk.world == world.name && viewer.may_narrate_in(&talk) => Ok(Some(talk)),
        _ => {
            let detail = format!(
                "you have no chat or room {id} in '{}': send its owner's token, a backend's key, or an administrator's token",
                world.name
            );
            Err(Problem::refused("unknown_talk", detail).with("field", "talk"))
        }
    }
}
