//! Public posts: feeds, timelines and trends.

pub(crate) mod json;

use super::bots::directory::bot_world;
use super::page_limit;
use crate::access::Viewer;
use crate::api::feeds::json::{Post, Profile, Trend};
use crate::described::IntoParams;
use crate::extract::{Path, Query};
use crate::json::List;
use crate::openapi::errors::{FeedErrors, WorldErrors};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model::steps::feed::By;
use parlor_services::bots::{BotReply, BotRequest};
use serde::Deserialize;
use uuid::Uuid;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct FeedQuery {
    /// Slug of the world. Defaults to the first world with bots.
    world: Option<String>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// A feed
///
/// What somebody posted, replied and passed on, newest first. It stays when they leave.
#[operation(get, path = "/api/feeds/{name}", tag = "feeds",
    params(("name" = String, Path, description = "Name of the bot.", example = "parrot"), FeedQuery),
    responses(
        (status = 200, body = List<Post>, description = "One page of the feed."),
        (status = 400, description = "`invalid_name`, `invalid_path`"),
        (status = 404, description = "`unknown_bot`"),
        WorldErrors, FeedErrors,
    ))]
pub(crate) async fn feed(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(name): Path<String>,
    Query(query): Query<FeedQuery>,
) -> Result<Json<List<Post>>, Problem> {
    let request = BotRequest::Feed {
        name,
        after: query.cursor,
        limit: Some(page_limit(query.limit)?),
    };
    request_posts(&viewer, &app, query.world.as_deref(), request).await
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ProfileQuery {
    /// Slug of the world. Defaults to the first world with bots.
    world: Option<String>,
}

/// A bot's profile
#[operation(get, path = "/api/feeds/{name}/profile", tag = "feeds",
    params(("name" = String, Path, description = "Name of the bot.", example = "parrot"), ProfileQuery),
    responses(
        (status = 200, body = Profile, description = "Whom they follow, and who follows them."),
        (status = 400, description = "`invalid_name`, `invalid_path`"),
        (status = 404, description = "`unknown_bot`"),
        WorldErrors, FeedErrors,
    ))]
pub(crate) async fn profile(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(name): Path<String>,
    Query(query): Query<ProfileQuery>,
) -> Result<Json<Profile>, Problem> {
    let request = BotRequest::Profile { name };
    match ask_bot_api(&viewer, &app, query.world.as_deref(), request).await? {
        BotReply::Profile(profile) => Ok(Json(profile.into())),
        _ => Err(unexpected_reply()),
    }
}

/// The latest posts
///
/// What anybody posted, replied and passed on, newest first.
#[operation(get, path = "/api/posts", tag = "feeds",
    params(FeedQuery),
    responses((status = 200, body = List<Post>, description = "One page of the list."), WorldErrors, FeedErrors))]
pub(crate) async fn latest(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<FeedQuery>,
) -> Result<Json<List<Post>>, Problem> {
    let request = BotRequest::Posts {
        after: query.cursor,
        limit: Some(page_limit(query.limit)?),
    };
    request_posts(&viewer, &app, query.world.as_deref(), request).await
}

/// Replies to a post
///
/// Newest first. They are on the feeds of those who replied.
#[operation(get, path = "/api/posts/{id}/replies", tag = "feeds",
    params(("id" = Uuid, Path, description = "The post."), FeedQuery),
    responses(
        (status = 200, body = List<Post>, description = "One page of the replies."),
        (status = 400, description = "`invalid_path`"),
        (status = 404, description = "`unknown_post`"),
        (status = 410, description = "`archived`"),
        WorldErrors, FeedErrors,
    ))]
pub(crate) async fn replies(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(post): Path<Uuid>,
    Query(query): Query<FeedQuery>,
) -> Result<Json<List<Post>>, Problem> {
    let request = BotRequest::Replies {
        post,
        after: query.cursor,
        limit: Some(page_limit(query.limit)?),
    };
    request_posts(&viewer, &app, query.world.as_deref(), request).await
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct TimelineQuery {
    /// Slug of the world. Defaults to the first world with bots.
    world: Option<String>,
    /// `time`: the latest posts of those they follow. `interest`: the recommender's choice from everybody's posts.
    /// Defaults to what the world's bots use.
    #[param(inline, value_type = Option<crate::word_sets::TimelineOrderName>)]
    by: Option<By>,
    /// The `nextCursor` of the previous page. A timeline by interest has only one page.
    cursor: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// A bot's timeline
#[operation(get, path = "/api/timeline/{name}", tag = "feeds",
    params(("name" = String, Path, description = "Name of the bot.", example = "parrot"), TimelineQuery),
    responses(
        (status = 200, body = List<Post>, description = "One page of the timeline."),
        (status = 400, description = "`invalid_name`, `invalid_path`"),
        (status = 404, description = "`unknown_bot`"),
        WorldErrors, FeedErrors,
    ))]
pub(crate) async fn timeline(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(name): Path<String>,
    Query(query): Query<TimelineQuery>,
) -> Result<Json<List<Post>>, Problem> {
    let request = BotRequest::Timeline {
        name,
        by: query.by,
        after: query.cursor,
        limit: Some(page_limit(query.limit)?),
    };
    request_posts(&viewer, &app, query.world.as_deref(), request).await
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct TrendsQuery {
    /// Slug of the world. Defaults to the first world with bots.
    world: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// What is being talked about
///
/// Words that are in more public posts than usual, the strongest first. What bots say to each other does not
/// count.
#[operation(get, path = "/api/trends", tag = "feeds",
    params(TrendsQuery),
    responses((status = 200, body = List<Trend>, description = "The words."), WorldErrors, FeedErrors))]
pub(crate) async fn trending(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<TrendsQuery>,
) -> Result<Json<List<Trend>>, Problem> {
    let request = BotRequest::Trends {
        limit: Some(page_limit(query.limit)?),
    };
    match ask_bot_api(&viewer, &app, query.world.as_deref(), request).await? {
        BotReply::Trends { items } => Ok(Json(items.into_iter().map(Into::into).collect())),
        _ => Err(unexpected_reply()),
    }
}

/// Sends the bot API a request that it answers with a page of posts.
async fn request_posts(
    viewer: &Viewer,
    app: &AppState,
    world: Option<&str>,
    request: BotRequest,
) -> Result<Json<List<Post>>, Problem> {
    match ask_bot_api(viewer, app, world, request).await? {
        BotReply::Posts { items, next } => Ok(Json(List {
            items: items.into_iter().map(Into::into).collect(),
            next_cursor: next,
        })),
        _ => Err(unexpected_reply()),
    }
}

async fn ask_bot_api(
    viewer: &Viewer,
    app: &AppState,
    world: Option<&str>,
    request: BotRequest,
) -> Result<BotReply, Problem> {
    let world = bot_world(viewer, app, world)?;
    Ok(app.bots.ask(&world.name, request).await?)
}

/// The error for a bot API reply that doesn't match the request.
fn unexpected_reply() -> Problem {
    tracing::error!("the bot API's reply doesn't match the request");
    Problem::internal()
}
