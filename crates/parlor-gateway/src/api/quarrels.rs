//! Who has a quarrel with whom, and why.

use crate::access::Viewer;
use crate::described::ToSchema;
use crate::extract::Path;
use crate::json::{List, Message};
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model as model;
use parlor_model::conversations::quarrel::Quarrel;
use serde::Serialize;
use std::sync::Arc;

/// How many quarrels are listed.
const QUARRELS_LISTED_MAX: usize = 24;

/// The latest quarrel between two characters.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = Quarrel)]
pub(crate) struct QuarrelShape {
    /// The line with which each grudge began, oldest first: an insult, or an accusation. There are two if each has wronged
    /// the other.
    #[schema(value_type = Vec<Message>)]
    insults: Vec<model::Message>,
    /// For each of these lines, who holds the grudge against the other: the addressee of an insult, or the speaker of an
    /// accusation.
    holders: Vec<String>,
    /// What they were talking about at the time of the first of these.
    #[schema(required = true)]
    topic: Option<String>,
    /// The line with which they made up; null while the quarrel lasts.
    #[schema(required = true, value_type = Option<Message>)]
    apology: Option<model::Message>,
}

/// Who has a quarrel with whom
///
/// The latest quarrel of each pair of characters, at most 24. Those that last come first, and then the most recent. The
/// list is empty in a world without `[mechanics.grudges]`.
#[operation(get, path = "/api/worlds/{world}/quarrels", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends")),
    responses((status = 200, body = List<QuarrelShape>), WorldErrors))]
pub(crate) async fn world_quarrels(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(world): Path<String>,
) -> Result<Json<List<QuarrelShape>>, Problem> {
    let world = app.enter(&viewer, &world)?;
    let mut quarrels = Vec::new();
    if app.may_overhear(&viewer, &world)? {
        quarrels = app.director.quarrels(&world.name).await?;
    }
    // Quarrels that still last come first.
    quarrels.sort_by_key(|quarrel| quarrel.apology.is_some());

    let mut items = Vec::new();
    for quarrel in quarrels.into_iter().take(QUARRELS_LISTED_MAX) {
        items.push(shape_of(&app, quarrel).await?);
    }
    Ok(Json(List::whole(items)))
}

/// A quarrel as JSON. Its topic is that of the conversation in which its first grudge began.
async fn shape_of(app: &AppState, quarrel: Quarrel) -> Result<QuarrelShape, Problem> {
    let conversation = match quarrel.grudges.first() {
        Some(grudge) => app.store.conversation(grudge.cause.conversation_id).await?,
        None => None,
    };
    let (insults, holders) = quarrel
        .grudges
        .into_iter()
        .map(|grudge| {
            (
                Arc::unwrap_or_clone(grudge.cause),
                grudge.holder.to_string(),
            )
        })
        .unzip();
    Ok(QuarrelShape {
        insults,
        holders,
        topic: conversation.and_then(|conversation| conversation.topic),
        apology: quarrel.apology.map(Arc::unwrap_or_clone),
    })
}
