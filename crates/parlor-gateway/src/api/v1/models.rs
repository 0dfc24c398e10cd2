//! Characters as models: `friends/ross`.

use super::OpenAiState;
use super::access::{Caller, key_required};
use crate::access::Viewer;
use crate::extract::Path;
use crate::problem::{Problem, excerpt};
use axum::Json;
use axum::extract::State;
use parlor_world::{Character, World};
use serde::Serialize;
use std::sync::Arc;

const LISTED_MAX: usize = 10_000;

#[derive(Serialize)]
pub(super) struct ModelList {
    object: &'static str,
    data: Vec<ModelObject>,
}

#[derive(Serialize)]
pub(super) struct ModelObject {
    id: String,
    object: &'static str,
    created: i64,
    owned_by: String,
}

impl ModelObject {
    fn of(world: &World, character: &Character, started_at: i64) -> Self {
        Self {
            id: format!("{}/{}", world.name, character.address()),
            object: "model",
            created: started_at,
            owned_by: world.name.to_string(),
        }
    }
}

/// The characters of all worlds that the caller may enter.
pub(super) async fn list(
    State(state): State<OpenAiState>,
    Caller { viewer, .. }: Caller,
) -> Json<ModelList> {
    let worlds = state.app.worlds.with_placeholders();
    let models = worlds
        .iter()
        .filter(|world| viewer.may_talk_in(world))
        .flat_map(|world| {
            viewer
                .cast(world)
                .map(|character| ModelObject::of(world, character, state.started_at))
        });
    Json(ModelList {
        object: "list",
        data: models.take(LISTED_MAX).collect(),
    })
}

pub(super) async fn retrieve(
    State(state): State<OpenAiState>,
    Caller { viewer, .. }: Caller,
    Path(id): Path<String>,
) -> Result<Json<ModelObject>, Problem> {
    let (world, character) = find(&state, &viewer, &id)?;
    Ok(Json(ModelObject::of(&world, &character, state.started_at)))
}

/// The character that a model's id names, if the caller may talk to it.
pub(super) fn find(
    state: &OpenAiState,
    viewer: &Viewer,
    id: &str,
) -> Result<(Arc<World>, Arc<Character>), Problem> {
    let (world_slug, character_slug) = id.split_once('/').ok_or_else(|| unknown_model(id))?;
    let world = state
        .app
        .world_of_talks(world_slug)
        .map_err(|_| unknown_model(id))?;
    if !viewer.may_talk_in(&world) {
        return Err(match viewer.bad_token() {
            Some(problem) => problem.clone(),
            None if viewer.has_key() => unknown_model(id),
            None => key_required(&world),
        });
    }
    // A caller of this API writes the whole prompt, so a person must be allowed to edit lines in this world.
    if !viewer.is_admin()
        && let Some(person) = viewer.person()
    {
        person.check_may_edit(&state.app.talks, &world.name)?;
    }
    let character = viewer
        .find(&world, character_slug)
        .ok_or_else(|| unknown_model(id))?;
    Ok((world.clone(), character.clone()))
}

fn unknown_model(id: &str) -> Problem {
    let id = excerpt(id);
    let detail = format!(
        "there is no model '{id}', or it is not for your key: GET /v1/models lists those that are \
         (WORLD/CHARACTER)"
    );
    Problem::not_found("model_not_found", detail).with("param", "model")
}
