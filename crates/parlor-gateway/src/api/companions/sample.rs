//! A made-up conversation, which shows visitors how a world's companions talk.

use crate::api::companions::CompanionWorld;
use crate::api::companions::json::CompanionTalk;
use crate::described::IntoParams;
use crate::extract::Query;
use crate::openapi::errors::CompanionErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use serde::Deserialize;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct SampleQuery {
    /// Slug of the world. Defaults to the first world with companions.
    world: Option<String>,
    /// Each number gives another conversation. Defaults to 0.
    round: Option<u32>,
}

/// A made-up conversation
///
/// It follows the world's rules and templates, but belongs to nobody and is not stored.
#[operation(get, path = "/api/chatroom/sample", tag = "chatroom",
    params(SampleQuery),
    responses(
        (status = 200, body = CompanionTalk),
        (status = 404, description = "`no_sample`"),
        CompanionErrors,
    ))]
pub(crate) async fn sample_conversation(
    State(app): State<AppState>,
    Query(query): Query<SampleQuery>,
) -> Result<Json<CompanionTalk>, Problem> {
    let world = CompanionWorld::of(&app, query.world.as_deref())?;
    let now = app.clock.now();
    let mut pooled_topics = Vec::new();
    if world.definition.topics.is_empty() {
        pooled_topics = app.store.pooled_topics(world.name(), now).await?;
    }

    let round = query.round.unwrap_or(0);
    let sample = app
        .companion_sampler
        .as_ref()
        .and_then(|sampler| sampler.sample(&world.definition, &pooled_topics, round, now))
        .ok_or_else(|| {
            let detail =
                "these companions have nothing to talk about yet: give their world some [[topics]]";
            Problem::not_found("no_sample", detail)
        })?;
    Ok(Json(CompanionTalk::made_up(sample, world.name(), now)))
}
