//! Tells anybody who asks where to get help, whatever they have said.

use crate::auth::Person;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{Path, Query};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, header};
use parlor_crisis::shown_help::ShownHelp;
use parlor_crisis::{CrisisHelp, Danger};
use parlor_macros::operation;
use parlor_model::ConversationId;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct CrisisHelpQuery {
    /// The tag of the language that is wanted, such as `de`.
    language: Option<String>,
    /// The id of a chat or room of yours. Without `language`, the language in which you write there is taken.
    talk: Option<Uuid>,
}

/// Where to get help in an emergency or a crisis.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct CrisisHelpShape {
    /// The tag of the text's language.
    language: String,
    /// Helplines and emergency numbers, as plain text.
    help: String,
}

/// Where to get help in an emergency or a crisis
///
/// Offer this in every talk, since no check notices every danger. The language is that of `language`, else that of
/// `talk`, else the first known one of the `Accept-Language` header, else English.
#[operation(get, path = "/api/worlds/{world}/help", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world.", example = "friends"), CrisisHelpQuery),
    responses(
        (status = 200, body = CrisisHelpShape, description = "The help."),
        (status = 404, description = "`unknown_world`"),
    ))]
pub(crate) async fn crisis_help(
    person: Result<Person, Problem>,
    State(app): State<AppState>,
    Path(name): Path<String>,
    Query(query): Query<CrisisHelpQuery>,
    headers: HeaderMap,
) -> Result<Json<CrisisHelpShape>, Problem> {
    let world = app.world_of_talks(&name)?;
    let phrases = &world.crisis_phrases;

    // Help is returned even if the sign-in has expired or the store is down.
    let talk_language = match person.ok().zip(query.talk) {
        Some((person, talk)) => language_in(&app, phrases, &person, ConversationId(talk)).await,
        None => None,
    };
    let accepted_languages = headers
        .get(header::ACCEPT_LANGUAGE)
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default()
        .split(',')
        .filter_map(|entry| entry.split(';').next());

    let language = query
        .language
        .iter()
        .chain(&talk_language)
        .map(String::as_str)
        .chain(accepted_languages)
        .find_map(|tag| phrases.find_language(tag.trim()))
        .unwrap_or_else(|| phrases.default_language());
    let help = ShownHelp::new(language, Danger::Unknown);
    Ok(Json(CrisisHelpShape {
        language: help.language,
        help: help.text,
    }))
}

/// The tag of the language in which a person has recently written in a talk, if it can be detected.
async fn language_in(
    app: &AppState,
    phrases: &CrisisHelp,
    person: &Person,
    talk: ConversationId,
) -> Option<String> {
    let account = person.account.0;
    let stored_talk = app.talks.load(talk.into()).await.ok()?;
    if stored_talk.is_some_and(|stored_talk| stored_talk.person(account).is_none()) {
        return None;
    }

    let context = app.store.care_context(account, talk).await.ok()?;
    let lines: Vec<_> = context.earlier_lines.iter().map(String::as_str).collect();
    phrases
        .language_for_help(&lines)
        .map(|language| language.tag.clone())
}
