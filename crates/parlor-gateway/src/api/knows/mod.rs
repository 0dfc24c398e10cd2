//! Who knows something, since when and from whom. The route and `parlor knows` return the same data.

mod facts;
mod scenes;
mod search;

use super::search::words_of;
use crate::access::Viewer;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{Path, Query};
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use chrono::{DateTime, Utc};
use parlor_engine::companions::CompanionRules;
use parlor_engine::knowledge::{LineVenue, WitnessedLine, witnesses};
use parlor_macros::operation;
use parlor_model::{Name, Slug};
use parlor_ports::store::Store;
use parlor_ports::witnesses::PrivateSearch;
use parlor_world::World;
use search::{FoundWitnesses, LineSearch};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Who knows something.
#[derive(Debug, Serialize, ToSchema)]
pub struct Knowledge {
    /// Slug of the world.
    pub world: String,
    /// False if a limit was reached, or the latest lines can't be searched yet: add more words, or ask again.
    pub complete: bool,
    /// Everybody who knows it, the earliest first.
    pub witnesses: Vec<WitnessShape>,
    /// The lines that have its words or are linked to one by gossip, oldest first.
    pub lines: Vec<WitnessedLineShape>,
}

/// Somebody who knows it, with the line from which they learned it.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct WitnessShape {
    /// Who.
    pub name: String,
    /// Since when.
    pub at: DateTime<Utc>,
    /// The conversation, session or room of that line.
    pub conversation_id: Uuid,
    /// Its order there.
    pub order: u32,
    /// Its id.
    pub message_id: Uuid,
    /// Who told them, then who told that one, back to who said it first; empty for whoever did.
    pub heard_from: Vec<String>,
}

/// A line that carries it.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct WitnessedLineShape {
    /// Its id.
    pub id: Uuid,
    /// Its conversation, session or room.
    pub conversation_id: Uuid,
    /// Its order there.
    pub order: u32,
    /// Which of these it is: `world`, `session` or `room`. Or `fact`: then its audience are the first witnesses, and one
    /// from the world file has the time 1970-01-01. Or `scene`: then its id is that of the move, and its audience are those who
    /// were at the place.
    #[schema(value_type = crate::word_sets::WitnessedTalkName)]
    pub talk: &'static str,
    /// Who said it, or the place of a scene.
    pub from: String,
    /// Everybody who said, heard or overheard it.
    pub audience: Vec<String>,
    /// The words.
    pub text: String,
    /// When.
    pub at: DateTime<Utc>,
    /// For gossip: the id of the line that it passes on.
    #[schema(required = true)]
    pub passes_on: Option<Uuid>,
}

impl From<WitnessedLine> for WitnessedLineShape {
    fn from(line: WitnessedLine) -> Self {
        Self {
            id: line.id.0,
            conversation_id: line.conversation.0,
            order: line.order,
            talk: match line.talk {
                LineVenue::World => "world",
                LineVenue::Session => "session",
                LineVenue::Room => "room",
                LineVenue::Fact => "fact",
                LineVenue::Scene => "scene",
            },
            from: line.from.into(),
            audience: crate::json::strings(line.audience),
            text: line.text,
            at: line.at,
            passes_on: line.passes_on.map(|id| id.0),
        }
    }
}

/// A query for who knows something.
pub struct KnowledgeRequest<'a> {
    pub text: &'a str,
    pub world: &'a Slug,
    /// The world's definition, if available.
    pub file: Option<&'a World>,
    /// The administrator's name, for the log. People's own talks are only searched if this is set.
    pub administrator: Option<String>,
    pub now: DateTime<Utc>,
}

impl Knowledge {
    /// Runs the search. A search of people's own talks is recorded before it starts.
    ///
    /// # Errors
    /// Fails if the text has no words or too many, or if the store is unavailable.
    pub async fn find(store: &dyn Store, request: KnowledgeRequest<'_>) -> Result<Self, Problem> {
        let words = words_of(request.text)?;
        let world = request.world;
        // Companion rules that fail to parse also count as having companions.
        let has_companions = request
            .file
            .is_some_and(|file| !matches!(CompanionRules::of(file), Ok(None)));

        let mut search = LineSearch::new(store, world, &words);
        search.search_world(request.now).await?;
        // Without the world's file, it is unknown whether its characters travel.
        if request.file.is_none_or(World::has_travel) {
            search.search_scenes(request.file).await?;
        }
        let with_secrets = request.administrator.is_some();
        search.search_facts(request.file, with_secrets).await?;

        // People's own talks are searched only for an administrator, and only if the world has any.
        if let Some(searcher) = request.administrator
            && (has_companions || !store.private_talks(world, 1).await?.is_empty())
        {
            tracing::warn!(admin = %searcher, world.name = %world, "an administrator searched what people said");
            let record = PrivateSearch {
                at: request.now,
                searcher,
                world: world.clone(),
            };
            store.note_private_search(&record).await?;
            search.search_private_talks(request.file).await?;
            if has_companions {
                search.search_companions().await?;
            }
        }

        let FoundWitnesses {
            lines,
            is_complete: complete,
        } = search.finish();
        let witnesses = witnesses(&lines).into_iter().map(|witness| WitnessShape {
            name: witness.name.to_string(),
            at: witness.line.at,
            conversation_id: witness.line.conversation.0,
            order: witness.line.order,
            message_id: witness.line.id.0,
            heard_from: witness
                .heard_from
                .into_iter()
                .map(Name::to_string)
                .collect(),
        });
        Ok(Self {
            world: world.to_string(),
            complete,
            witnesses: witnesses.collect(),
            lines: lines.into_iter().map(Into::into).collect(),
        })
    }
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct KnowsQuery {
    /// Words that must all occur in a line, as for `/api/search`.
    #[param(example = "sandwich")]
    q: String,
}

/// Who knows it, since when and from whom
///
/// Gossip is followed by its cause, in whatever words it was told. What people said in sessions and rooms is only
/// searched for a signed-in administrator, and that is logged. Only an administrator finds secrets.
#[operation(get, path = "/api/worlds/{world}/knows", tag = "messages",
    params(("world" = String, Path, description = "Slug of the world."), KnowsQuery),
    responses((status = 200, body = Knowledge), WorldErrors))]
pub(crate) async fn who_knows(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(world): Path<String>,
    Query(query): Query<KnowsQuery>,
) -> Result<Json<Knowledge>, Problem> {
    let world = app.enter(&viewer, &world)?;
    let request = KnowledgeRequest {
        text: &query.q,
        world: &world.name,
        file: Some(&world),
        administrator: viewer.is_admin().then(|| viewer.name()),
        now: app.clock.now(),
    };
    Ok(Json(Knowledge::find(&*app.store, request).await?))
}
