//! The memories that a character recalled for one answer.

use super::notebook::{EntryList, entries};
use crate::api::talk::state::LinePath;
use crate::auth::Person;
use crate::problem::Problem;
use crate::responses::RecallingRead;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_ports::notebook::NotebookQuery;

/// Lists the memories that were recalled for an answer in a chat or a room. Only their keys are stored, and these are
/// looked up in the person's own notebook, so nobody sees a line that they missed.
pub(crate) async fn recalled(
    person: Person,
    State(app): State<AppState>,
    LinePath(path, answer): LinePath,
    _: RecallingRead,
) -> Result<Json<EntryList>, Problem> {
    let talk = path.locate(&app.talks, &person).await?;
    // This fails unless the talk is one of the person's.
    let talk = app.talks.find(person.account.0, talk).await?;
    let recall = app.store.answer_recall(talk.id, answer).await?;
    let found = match recall.filter(|recall| recall.acquaintance.owner == person.account.0) {
        Some(recall) => {
            let notebook = app.talks.notebook_in(recall.acquaintance, talk);
            entries(&app, &notebook, NotebookQuery::Keys(recall.keys)).await?
        }
        None => Vec::new(),
    };
    Ok(Json(found.into()))
}
