//! Routes that are kept for compatibility: aliases that start a conversation, and the latest lines
//! as one flat list.

use crate::access::Viewer;
use crate::admission::NetworkAllowance;
use crate::api::travel::json::RunBegun;
use crate::described::IntoParams;
use crate::extract::Query;
use crate::json::{Started, SyncLine};
use crate::middleware::observe::RouteLabel;
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::{Request, State};
use axum::http::{Method, StatusCode, header};
use axum::response::{IntoResponse, Response};
use parlor_engine::mechanics::exchange_limit::expected_lines;
use parlor_macros::operation;
use parlor_model::id::Ids;
use parlor_services::director::{Director, StartRequest};
use parlor_world::World;
use serde::Deserialize;
use std::collections::HashMap;
use std::sync::Arc;

/// The number of lines that `/api/sync` returns.
const SYNC_LINES: u32 = 20;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct SyncQuery {
    /// Slug of the world. Defaults to the server's first world.
    world: Option<String>,
}

/// The last 20 messages
///
/// Newest first, as one flat list.
#[operation(get, path = "/api/sync", tag = "messages",
    params(SyncQuery),
    responses((status = 200, body = Vec<SyncLine>, description = "At most 20."), WorldErrors))]
pub(crate) async fn sync(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<SyncQuery>,
) -> Result<Json<Vec<SyncLine>>, Problem> {
    let worlds = app.worlds.all();
    let default_world = worlds.first().map(|world| world.name.as_str());
    let overhearable =
        app.overhearable_worlds(&viewer, query.world.as_deref().or(default_world))?;
    let Some(world) = overhearable.first() else {
        return Ok(Json(Vec::new()));
    };
    let page = app.store.world_messages(world, None, SYNC_LINES).await?;
    Ok(Json(page.items.into_iter().map(Into::into).collect()))
}

/// The aliases. They come from world files, so they are only looked up when no route matches and can never clash
/// with one.
#[derive(Clone)]
pub(crate) struct Aliases {
    /// Used to identify the caller; `None` if this listener has no sign-in.
    app: Option<AppState>,
    /// Without an `app` to ask: true if a language model writes the lines.
    uses_model: bool,
    by_path: Arc<HashMap<String, Arc<World>>>,
    /// The slug of the first speaker; drawn by the world's dice if `None`.
    from: Option<String>,
    director: Arc<dyn Director>,
    ids: Ids,
}

impl Aliases {
    /// Collects the aliases of these worlds. If `from` is given, that character begins each conversation. If two
    /// worlds declare the same alias, the first one wins.
    pub(crate) fn new(
        worlds: &[Arc<World>],
        from: Option<&str>,
        director: Arc<dyn Director>,
        ids: Ids,
    ) -> Self {
        let mut by_path: HashMap<String, Arc<World>> = HashMap::new();
        for world in worlds {
            for alias in &world.trigger.aliases {
                if let Some(other) = by_path.get(alias) {
                    tracing::warn!(alias, world = %world.name, has = %other.name,
                        "two worlds declare the same alias; the first one keeps it");
                } else {
                    by_path.insert(alias.clone(), world.clone());
                }
            }
        }
        Self {
            app: None,
            uses_model: false,
            by_path: Arc::new(by_path),
            from: from.map(str::to_owned),
            director,
            ids,
        }
    }

    /// Enables the aliases to recognise signed-in callers.
    pub(crate) fn with_sign_in(self, app: AppState) -> Self {
        let app = Some(app);
        Self { app, ..self }
    }

    pub(crate) fn with_model(self, uses_model: bool) -> Self {
        Self { uses_model, ..self }
    }

    pub(crate) fn paths(&self) -> impl Iterator<Item = &String> {
        self.by_path.keys()
    }

    /// Starts a conversation, or a run if the world's characters travel.
    async fn start(
        &self,
        world: &World,
        viewer: &Viewer,
        allowance: &NetworkAllowance,
    ) -> Result<Response, Problem> {
        if !viewer.may_enter(world) {
            return Err(viewer.entry_refusal(world));
        }
        match &self.app {
            Some(app) => app.admit_conversation(world, allowance).await?,
            None => {
                let answers = if self.uses_model {
                    expected_lines(world)
                } else {
                    0
                };
                allowance.admit_conversation(answers.into()).await?;
            }
        }

        if world.has_travel() {
            let run = self.director.begin_run(&world.name, (self.ids)()).await?;
            return Ok((StatusCode::ACCEPTED, Json(RunBegun::of(world, run))).into_response());
        }
        let request = StartRequest {
            from: self.from.clone(),
            payer: viewer.account(),
            key: (self.ids)(),
            ..StartRequest::default()
        };
        let started = self.director.start(&world.name, request).await?;
        Ok((StatusCode::ACCEPTED, Json(Started::of(started))).into_response())
    }
}

/// Handles an alias, or responds with 404.
pub(crate) async fn alias_or_nothing(State(aliases): State<Aliases>, request: Request) -> Response {
    let Some(world) = aliases.by_path.get(request.uri().path()) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let mut response = if request.method() == Method::GET {
        let (mut parts, _) = request.into_parts();
        let viewer = match &aliases.app {
            Some(app) => app.viewer(&mut parts).await,
            None => Viewer::from(None),
        };
        aliases
            .start(world, &viewer, &NetworkAllowance::of_request(&parts))
            .await
            .into_response()
    } else {
        let allow = [(header::ALLOW, "GET")];
        (StatusCode::METHOD_NOT_ALLOWED, allow).into_response()
    };
    response.extensions_mut().insert(RouteLabel("alias"));
    response
}
