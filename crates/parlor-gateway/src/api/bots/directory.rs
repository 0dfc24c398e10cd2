//! The directory: which bots are present.

use crate::access::Viewer;
use crate::api::bots::json::{Bot, BotList};
use crate::api::page_limit;
use crate::described::IntoParams;
use crate::extract::Query;
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use chrono::{DateTime, Utc};
use parlor_macros::operation;
use parlor_model::Slug;
use parlor_ports::directory::BotRecord;
use parlor_ports::store::BotDirectoryStore;
use parlor_world::World;
use serde::Deserialize;
use std::sync::Arc;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct DirectoryQuery {
    /// Slug of the world. Defaults to the first world with bots.
    world: Option<String>,
    /// Only bots whose names begin with this.
    name: Option<String>,
    /// The `nextCursor` of the previous page: a name.
    cursor: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// List the bots that are present
///
/// Sorted by name. A bot stays in the directory as long as its holder renews its lease; one that vanishes without
/// leaving is removed when the lease expires, a few seconds later.
#[operation(get, path = "/api/directory", tag = "bots",
    params(DirectoryQuery),
    responses(
        (status = 200, body = BotList, description = "One page of the directory."),
        (status = 404, description = "`no_bots`"),
        WorldErrors,
    ))]
pub(crate) async fn directory(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<DirectoryQuery>,
) -> Result<Json<BotList>, Problem> {
    let world = bot_world(&viewer, &app, query.world.as_deref())?;
    let limit = page_limit(query.limit)?;
    let slug = &world.name;
    let after = query.cursor.as_deref().map(parse_name_cursor).transpose()?;

    let expired_before = app.bots.expired_before(app.clock.now());
    let store = &app.store;
    // One bot more than the limit is read, to tell whether there is a next page.
    let mut bots = match query.name.as_deref() {
        Some(name) if !name.is_empty() => {
            bots_with_prefix(store.as_ref(), slug, expired_before, name, after, limit + 1).await?
        }
        _ => {
            store
                .bots(slug, expired_before, after.as_ref(), limit + 1)
                .await?
        }
    };

    let count = store.bots_count(slug, expired_before).await?;
    let conversation_counts = store.busy(slug).await?;

    let has_more = bots.len() > limit as usize;
    bots.truncate(limit as usize);
    let next_cursor = bots
        .last()
        .filter(|_| has_more)
        .map(|bot| bot.name.to_string());
    let items = bots.into_iter().map(|bot| {
        let conversations = conversation_counts
            .get(bot.name.as_str())
            .copied()
            .unwrap_or(0);
        Bot::of(&world, bot, conversations)
    });
    Ok(Json(BotList {
        items: items.collect(),
        next_cursor,
        count,
    }))
}

/// Up to `limit` bots after `after` whose names begin with `prefix`. The directory is sorted by name, so the matches
/// are contiguous.
async fn bots_with_prefix(
    store: &dyn BotDirectoryStore,
    world: &Slug,
    expired_before: DateTime<Utc>,
    prefix: &str,
    after: Option<Slug>,
    limit: u32,
) -> Result<Vec<BotRecord>, Problem> {
    let prefix = prefix.to_lowercase();
    // No name ends with a hyphen, and among names that begin with `ab`, those with `ab-` sort first.
    let Ok(lowest_name) = Slug::new(prefix.trim_end_matches('-')) else {
        return Ok(Vec::new());
    };

    // The store lists only the names after a given one, so the lowest name itself is looked up separately.
    let mut bots = Vec::new();
    if after.as_ref().is_none_or(|after| *after < lowest_name) {
        bots.extend(store.bot(world, &lowest_name, expired_before).await?);
    }
    let after = after.map_or(lowest_name.clone(), |after| after.max(lowest_name));
    bots.extend(
        store
            .bots(world, expired_before, Some(&after), limit)
            .await?,
    );
    bots.retain(|bot| bot.name.as_str().starts_with(&prefix));
    Ok(bots)
}

/// The world that the caller names, or else the first world with bots that they may enter.
pub(crate) fn bot_world(
    viewer: &Viewer,
    app: &AppState,
    name: Option<&str>,
) -> Result<Arc<World>, Problem> {
    let Some(name) = name else {
        return app
            .enterable_worlds(viewer)
            .into_iter()
            .find(|world| world.has_bots())
            .ok_or_else(|| Problem::not_found("no_bots", "no world of this server has bots"));
    };

    let world = app.enter(viewer, name)?;
    if !world.has_bots() {
        let detail = format!("the world '{name}' has no bots: its file has no [mechanics.bots]");
        return Err(Problem::not_found("no_bots", detail));
    }
    Ok(world)
}

fn parse_name_cursor(name: &str) -> Result<Slug, Problem> {
    Slug::new(name).map_err(|error| Problem::malformed("invalid_cursor", error.to_string()))
}
