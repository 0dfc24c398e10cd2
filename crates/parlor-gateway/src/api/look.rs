//! Gives a visitor something to watch: starts a conversation, or returns the last good one to
//! replay.

use crate::access::Viewer;
use crate::admission::NetworkAllowance;
use crate::described::ToSchema;
use crate::extract::Path;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use chrono::TimeDelta;
use parlor_engine::mechanics::exchange_limit::conversations_end;
use parlor_macros::operation;
use parlor_model::{Conversation, ConversationId, ConversationKind, ConversationStatus};
use parlor_ports::store::ConversationFilter;
use parlor_services::director::{DirectorError, StartRequest};
use parlor_services::model_connector::OwnLifeMode;
use parlor_world::{WhenWatched, World};
use serde::Serialize;
use std::time::Duration;
use uuid::Uuid;

/// How many of the latest conversations are considered.
const LATEST_MAX: u32 = 20;
/// For a replay, a conversation with at least this many lines is preferred to a shorter one.
const GOOD_LINES: u32 = 4;
/// The minimum time between two starts, however quickly conversations end.
const START_GAP_MIN: TimeDelta = TimeDelta::seconds(5);
/// A conversation that has been silent this long counts as stuck, and no longer as something to watch.
const STUCK_AFTER: TimeDelta = TimeDelta::seconds(90);

/// What there is to see. Both are null if something is already going on, or nothing can begin.
#[derive(Debug, Default, Serialize, ToSchema)]
pub(crate) struct Sight {
    /// The conversation that has begun.
    #[schema(required = true)]
    began: Option<Uuid>,
    /// The last good conversation, if none begins.
    #[schema(required = true)]
    replay: Option<Uuid>,
}

/// Look at a quiet world
///
/// One conversation begins, however many people look. No language model is asked for it, unless the world's
/// own life is switched on or its `when_watched` is `model`.
/// If characters travel and nobody has set out yet, a run begins instead.
#[operation(post, path = "/api/worlds/{world}/look", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends")),
    responses(
        (status = 200, body = Sight, description = "The outcome."),
        (status = 404, description = "`unknown_world`"),
    ))]
pub(crate) async fn look(
    viewer: Viewer,
    allowance: NetworkAllowance,
    State(app): State<AppState>,
    Path(name): Path<String>,
) -> Result<Json<Sight>, Problem> {
    let world = app.world(&name)?;
    if world.has_chat() || !app.may_overhear(&viewer, &world)? {
        return Ok(Json(Sight::default()));
    }
    app.worlds.watchers().note_look(Some(&world.name));

    let is_paused = app.store.is_paused(&world.name).await?;
    let may_begin = !is_paused && world.trigger.when_watched != WhenWatched::Replay;
    if !world.has_travel() {
        return start_or_replay(&app, &world, &allowance, may_begin, is_paused)
            .await
            .map(Json);
    }

    // A run never ends, and the model can't be switched off for a single run, so none is begun if it would use a model.
    let costs_nothing = own_life_mode(&app, &world) != Some(OwnLifeMode::AsStarted);
    if may_begin
        && costs_nothing
        && app.store.run(&world.name).await?.is_none()
        && has_room(&allowance).await
    {
        let key = key_after(&app, &world, None).await?;
        app.director.begin_run(&world.name, key).await?;
    }
    Ok(Json(Sight::default()))
}

/// Counts a conversation for the visitor's network. It costs them no answers, because whether a model speaks while the
/// world is watched is the operator's choice.
async fn has_room(allowance: &NetworkAllowance) -> bool {
    allowance.admit_conversation(0).await.is_ok()
}

fn own_life_mode(app: &AppState, world: &World) -> Option<OwnLifeMode> {
    Some(app.models.own_life(world, Duration::ZERO)?.mode)
}

/// Starts a conversation if one is due and the visitor `may_begin` one, or else picks one to replay. Returns neither if
/// a conversation is going on already.
async fn start_or_replay(
    app: &AppState,
    world: &World,
    allowance: &NetworkAllowance,
    may_begin: bool,
    is_paused: bool,
) -> Result<Sight, Problem> {
    let store = &app.store;
    let now = app.clock.now();
    let duets = ConversationFilter {
        world: Some(world.name.clone()),
        kind: Some(ConversationKind::Duet),
        ..ConversationFilter::default()
    };
    // Read this first. If another process starts a conversation after this read, both derive the
    // same key, so only one conversation starts.
    let latest = store.conversations(&duets, None, LATEST_MAX).await?.items;

    let active_filter = ConversationFilter {
        kind: None,
        status: Some(ConversationStatus::Active),
        ..duets
    };
    let active = store
        .conversations(&active_filter, None, 1)
        .await?
        .items
        .pop();
    // While a conversation is going on, the visitor already has something to watch.
    if !is_paused && let Some(active) = active {
        let mut newest_lines = store.world_messages(&world.name, None, 1).await?;
        let last_active_at = newest_lines.items.pop().map_or(active.created_at, |line| {
            line.created_at.max(active.created_at)
        });
        if now - last_active_at < STUCK_AFTER {
            return Ok(Sight::default());
        }
    }

    let last = latest.first();
    let is_due =
        last.is_none_or(|last| now - last.created_at >= START_GAP_MIN && !last.is_active());
    // Bots start conversations by themselves, and without an exchange limit this one would never end.
    let would_end = conversations_end(world) && !world.has_bots();
    if may_begin && is_due && would_end && has_room(allowance).await {
        let request = StartRequest {
            key: key_after(app, world, last).await?,
            is_scripted: world.trigger.when_watched == WhenWatched::Scripted
                && own_life_mode(app, world) != Some(OwnLifeMode::Model),
            ..StartRequest::default()
        };
        match app.director.start(&world.name, request).await {
            Ok(started) => {
                return Ok(Sight {
                    began: Some(started.conversation.id.0),
                    replay: None,
                });
            }
            // A world that can't start a conversation now replays an earlier one.
            Err(DirectorError::Refused(_)) => {}
            Err(error) => return Err(error.into()),
        }
    }

    Ok(Sight {
        began: None,
        replay: best_to_replay(&latest).map(|conversation| conversation.id.0),
    })
}

/// The first of the `latest` conversations that has ended with at least `GOOD_LINES` lines, or else with any lines.
fn best_to_replay(latest: &[Conversation]) -> Option<&Conversation> {
    let mut ended = latest
        .iter()
        .filter(|conversation| !conversation.is_active());
    ended
        .clone()
        .find(|conversation| conversation.line_count() >= GOOD_LINES)
        .or_else(|| ended.find(|conversation| conversation.line_count() > 0))
}

/// A key shared by all processes that saw the same last conversation, so that together they start only one.
async fn key_after(
    app: &AppState,
    world: &World,
    last: Option<&Conversation>,
) -> Result<Uuid, Problem> {
    let cause = match last {
        Some(last) => last.id.0,
        None => app.store.identity().await?.id,
    };
    Ok(ConversationId::derive(cause, &format!("look at {}", world.name)).0)
}
