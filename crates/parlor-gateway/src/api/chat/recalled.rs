//! What a character had in mind for one answer.

use super::notebook::{EntryList, entries};
use super::sessions::owned;
use super::talk::lines::LinePath;
use crate::auth::Person;
use crate::openapi::errors::IdErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_model::{ConversationId, MessageId};
use parlor_ports::notebook::NotebookQuery;

/// What was recalled for an answer in a chat
///
/// The lines that fitted what you had said, best first: at most 24, and none that is forgotten by now. It is kept for a
/// talk's latest 100 answers. The list is empty for any other line, and for an answer to somebody else.
#[utoipa::path(get, path = "/me/sessions/{id}/messages/{line}/recalled", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the answer.")),
    responses((status = 200, body = EntryList), (status = 404, description = "`unknown_session`"), IdErrors))]
pub(crate) async fn recalled_in_session(
    person: Person,
    State(app): State<AppState>,
    LinePath(session, answer): LinePath,
) -> Result<Json<EntryList>, Problem> {
    owned(&app, &person, session).await?;
    recalled(&app, &person, session, answer).await
}

/// What was recalled for an answer in a room
///
/// The lines that fitted what you had said, best first: at most 24, and none that is forgotten by now. It is kept for a
/// talk's latest 100 answers. The list is empty for any other line, and for an answer to somebody else.
#[utoipa::path(get, path = "/me/rooms/{id}/messages/{line}/recalled", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), ("line" = Uuid, Path, description = "Id of the answer.")),
    responses((status = 200, body = EntryList), (status = 404, description = "`unknown_room`"), IdErrors))]
pub(crate) async fn recalled_in_room(
    person: Person,
    State(app): State<AppState>,
    LinePath(room, answer): LinePath,
) -> Result<Json<EntryList>, Problem> {
    app.room(&person, room).await?;
    recalled(&app, &person, room, answer).await
}

/// Only keys are kept, and they are looked up in the person's own notebook: so nobody sees a line that they missed.
async fn recalled(
    app: &AppState,
    person: &Person,
    talk: ConversationId,
    answer: MessageId,
) -> Result<Json<EntryList>, Problem> {
    let recall = app.store.answer_recall(talk, answer).await?;
    let found = match recall.filter(|recall| recall.of.owner == person.account.0) {
        Some(recall) => entries(app, &recall.of, NotebookQuery::Keys(recall.keys)).await?,
        None => Vec::new(),
    };
    Ok(Json(found.into()))
}
