//! What an operator can do about a character that somebody has published.

use super::no_such_character;
use crate::access::Viewer;
use crate::extract::Path;
use crate::openapi::errors::OperatorErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;

/// Unlist somebody's public character
///
/// The character leaves all lists. Its owner keeps it and can publish it again, unless you suspend the account.
#[operation(post, path = "/api/characters/id/{id}/unlist", tag = "chat",
    params(("id" = String, Path, description = "Id of the character.")),
    responses(
        (status = 204, description = "They are in no list."),
        (status = 404, description = "`unknown_character`"),
        (status = 409, description = "`not_a_persons`"),
        OperatorErrors,
    ))]
pub(crate) async fn unlist_character(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    if !viewer.may_moderate() {
        // This always fails here, with the reason why the caller is not an operator.
        viewer.require_operator()?;
    }

    app.characters.refresh_casts().await;
    let (world, character) = app
        .worlds
        .with_placeholders()
        .into_iter()
        .find_map(|world| {
            let character = world.character_of_id(id.parse().ok()?)?.clone();
            // Private characters are not found.
            character
                .is_accessible_to(None)
                .then_some((world, character))
        })
        .ok_or_else(|| no_such_character(&id))?;

    app.characters.unlist(&world, &character.slug).await?;
    tracing::info!(operator = %viewer.name(), character.slug = %character.slug, "an operator unlisted a character");
    Ok(StatusCode::NO_CONTENT)
}
