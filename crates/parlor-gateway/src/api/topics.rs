//! The questions that a person is offered as buttons.

use crate::auth::Person;
use crate::described::{IntoParams, ToSchema};
use crate::extract::Query;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model::ConversationId;
use parlor_talks::TalkTopics;
use parlor_world::World;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct TopicsQuery {
    /// The id of a chat or a room.
    talk: Option<Uuid>,
    /// For a chat that has not begun: the id or the slug of its character.
    character: Option<String>,
    /// The world of `character`. Default: the first that has them.
    world: Option<String>,
}

/// What you can ask.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct TopicList {
    /// The characters for whom anything is offered. Outside a mystery, whoever has waited longest for a question comes first.
    topics: Vec<CharacterTopics>,
}

/// What you can ask one character.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct CharacterTopics {
    /// The character's slug.
    character: String,
    /// Send one of them unchanged, and in a room address it to this character. Each gets something new, except for a
    /// compliment in a mystery, which wins trust.
    lines: Vec<String>,
}

impl CharacterTopics {
    pub(crate) fn all(world: &World, topics: TalkTopics) -> Vec<Self> {
        topics
            .into_iter()
            .map(|(slug, lines)| {
                let character = world.character(&slug);
                Self {
                    character: character
                        .map_or(&slug, |character| character.address())
                        .to_string(),
                    lines,
                }
            })
            .collect()
    }
}

/// What you can ask next
///
/// While a script answers for a character, these are three questions that it can answer and has not been asked. With a
/// language model, they are offered only before your first line. In a mystery, they are the topics of your case.
/// Nothing is offered during a stretch of care.
#[operation(get, path = "/me/topics", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(TopicsQuery),
    responses(
        (status = 200, body = TopicList, description = "The questions, by character."),
        (status = 404, description = "`unknown_talk`, `unknown_character`"),
        (status = 422, description = "`no_talk`"),
    ))]
pub(crate) async fn topics(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<TopicsQuery>,
) -> Result<Json<TopicList>, Problem> {
    let account = person.account.0;
    let talks = &app.talks;

    let topics = match (query.talk, &query.character) {
        (Some(id), _) => {
            let talk = talks.find(account, ConversationId(id).into()).await?;
            let topics = talks.topics(account, &talk).await?;
            match app.worlds.get(&talk.world) {
                Some(world) => CharacterTopics::all(&world, topics),
                None => Vec::new(),
            }
        }
        (None, Some(character)) => {
            let visitor = talks.visitor(account).await?;
            let partner = talks
                .partner(&visitor, query.world.as_deref(), character)
                .await?;
            let topics = talks.first_topics(account, &partner).await?;
            CharacterTopics::all(&partner.world, topics)
        }
        (None, None) => {
            let detail = "name a talk with 'talk', or the character of a new chat with 'character'";
            return Err(Problem::refused("no_talk", detail));
        }
    };
    Ok(Json(TopicList { topics }))
}
