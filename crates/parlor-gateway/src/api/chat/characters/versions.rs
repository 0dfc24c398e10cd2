//! Reads the present or an earlier version of a person's own character, for an editor.

use super::find_owned;
use super::text::CardTextShape;
use crate::auth::Person;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{Path, Query};
use crate::problem::Problem;
use crate::responses::LargeRead;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use chrono::{DateTime, Utc};
use parlor_cards::Visibility;
use parlor_macros::operation;
use serde::{Deserialize, Serialize};

/// All that an editor shows of a character, from one version.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct EditableCharacter {
    /// The present version. Send it with a change, so that the change overwrites no other.
    version: u64,
    /// Display name.
    name: String,
    /// What they like to talk about.
    likes: Vec<String>,
    /// `public`, `unlisted` or `private`.
    #[schema(value_type = crate::word_sets::VisibilityName)]
    visibility: Visibility,
    /// The card's texts.
    text: CardTextShape,
    /// True if this is an earlier version whose picture differs from the present one.
    has_other_picture: bool,
    /// The versions that can be brought back, newest first.
    earlier: Vec<EarlierCardVersion>,
}

/// A version of a character that has been replaced.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct EarlierCardVersion {
    /// Send it as `restore` in a change to bring it back.
    version: u64,
    /// When it was saved.
    saved_at: DateTime<Utc>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct VersionQuery {
    /// Reads this earlier version instead of the present one.
    earlier: Option<u64>,
}

/// A character of yours, with its versions
#[operation(get, path = "/api/characters/id/{id}/editable", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character."), VersionQuery),
    responses(
        (status = 200, body = EditableCharacter),
        (status = 403, description = "`not_yours`"),
        (status = 404, description = "`unknown_character`, `unknown_version`"),
    ))]
pub(crate) async fn editable_character(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(query): Query<VersionQuery>,
    _: LargeRead,
) -> Result<Json<EditableCharacter>, Problem> {
    let (world, character) = find_owned(&person, &app, &id)?;
    let versions = app
        .characters
        .versions(&world, &character.slug, query.earlier)
        .await?;

    let card = versions.card;
    let settings = card.parlor_extension();
    Ok(Json(EditableCharacter {
        version: versions.present,
        name: card.name(),
        likes: settings.likes,
        visibility: settings.visibility,
        text: card.text().into(),
        has_other_picture: versions.has_other_picture,
        earlier: versions
            .earlier
            .into_iter()
            .map(|(version, saved_at)| EarlierCardVersion { version, saved_at })
            .collect(),
    }))
}
