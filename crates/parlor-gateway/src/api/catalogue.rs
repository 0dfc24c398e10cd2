//! Adding character cards to a running world, and removing them.

use crate::access::Viewer;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{Path, Query};
use crate::openapi::errors::OperatorErrors;
use crate::operator::Operator;
use crate::problem::{Problem, unknown_character};
use crate::state::AppState;
use crate::uploads::{CARD_LIMIT, UploadPermit, Uploader, receive_upload};
use axum::Json;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use parlor_cards::Card;
use parlor_characters::importer::{CardImportError, SlugChoice};
use parlor_import::card::read_uploaded_card;
use parlor_macros::operation;
use parlor_model::Slug;
use parlor_model::talks::session::character_id;
use parlor_ports::catalogue::CatalogueListing;
use parlor_world::{Objection, Origin, World};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ImportQuery {
    /// Slug of the world. Defaults to the server's first world.
    world: Option<String>,
    /// The character's slug. Derived from the name if omitted.
    #[serde(rename = "as")]
    slug: Option<String>,
    /// Allows the card to replace the character with this slug, or else with its name.
    replace: Option<bool>,
}

/// An imported character.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(example = json!({"world": "friends", "slug": "marla-quince", "name": "Marla Quince",
    "replaced": false, "warnings": []}))]
pub(crate) struct Imported {
    /// Slug of the world.
    world: String,
    /// The character's slug in that world.
    slug: String,
    /// Display name.
    name: String,
    /// True if it replaced an earlier character.
    replaced: bool,
    /// Which parts of the card are not used, and why.
    warnings: Vec<String>,
}

/// Import a character card
///
/// The body is a character card as it is: JSON of version 1, 2 or 3, a PNG picture that carries one, or a CHARX
/// archive, 32 MiB at most. The character joins the cast of all servers on the store within a second or two. An
/// existing character is only replaced with `replace=true`.
#[operation(post, path = "/api/characters/import", tag = "worlds",
    params(ImportQuery),
    request_body(content = Vec<u8>, content_type = "application/octet-stream",
        description = "The card; its content type is ignored."),
    responses(
        (status = 200, body = Imported, description = "It replaced an earlier character."),
        (status = 201, body = Imported, description = "It is new."),
        (status = 400, description = "`invalid_card`"),
        (status = 404, description = "`unknown_world`"),
        (status = 409, description = "`name_taken`, `catalogue_full`, `cast_recorded`"),
        OperatorErrors,
    ))]
pub(crate) async fn import(
    _: Operator,
    State(app): State<AppState>,
    Query(query): Query<ImportQuery>,
    request: Request,
) -> Result<Response, Problem> {
    let worlds = app.worlds.all();
    let world = match &query.world {
        Some(name) => app.world(name)?,
        None => worlds.first().cloned().ok_or_else(|| {
            Problem::not_found("unknown_world", "this server has no world to import into")
        })?,
    };

    let (permit, bytes) = receive_upload(request, Uploader::Operator, CARD_LIMIT).await?;
    require_changeable_cast(&app)?;
    let card = parse_card(&permit, bytes).await?;

    let slug = match query.slug {
        Some(text) => {
            let slug = Slug::new(text)
                .map_err(|error| Problem::malformed("invalid_query", error.to_string()))?;
            SlugChoice::Given(slug)
        }
        None => SlugChoice::FromName,
    };
    let may_replace = query.replace == Some(true);
    let imported = app
        .characters
        .import(&world, &card, slug, may_replace)
        .await
        .map_err(import_problem)?;

    let status = if imported.has_replaced {
        StatusCode::OK
    } else {
        StatusCode::CREATED
    };

    let mut warnings = card.left_out(world.llm.context_tokens());
    if imported.was_owned {
        let why = "the character belonged to somebody who has no account here: now everybody can meet them";
        warnings.push(why.to_owned());
    }
    let body = Imported {
        world: world.name.to_string(),
        slug: imported.address.to_string(),
        name: imported.name,
        replaced: imported.has_replaced,
        warnings,
    };
    Ok((status, Json(body)).into_response())
}

/// Parses a card's file on a blocking thread, because a large one takes a while to unpack.
pub(super) async fn parse_card(permit: &UploadPermit, bytes: Vec<u8>) -> Result<Card, Problem> {
    permit
        .parse(move || read_uploaded_card(&bytes))
        .await?
        .map_err(|error| Problem::malformed("invalid_card", error.to_string()))
}

/// Converts a failed import to a problem with a suggested fix.
fn import_problem(error: CardImportError) -> Problem {
    let remedy = match &error {
        CardImportError::NameTaken { .. } => {
            "add replace=true to put this card in their place, or as=SLUG to have both"
        }
        CardImportError::SlugTaken(_) => {
            "add replace=true to put this card in their place, or choose another slug"
        }
        CardImportError::Objection(Objection::Name { .. }) => "add as=SLUG to have both",
        CardImportError::Objection(_) => "choose another slug with as=SLUG",
        CardImportError::NotTheirs(_) => "take it out first",
        CardImportError::TooLarge(why) | CardImportError::Full(why) => {
            return Problem::conflict("catalogue_full", why.clone());
        }
        CardImportError::NoAccount | CardImportError::Busy => {
            return Problem::unavailable(error.to_string());
        }
        CardImportError::Store(error) => return error.clone().into(),
    };
    Problem::conflict("name_taken", format!("{error}: {remedy}"))
}

/// Remove a character from a world
///
/// Removes a character from the world's catalogue, and so from the cast, and closes their conversations. Characters of
/// the world's file can't be removed. Only an administrator may remove a character that a user made, and the server
/// logs whose it was.
#[operation(delete, path = "/api/worlds/{world}/characters/{slug}", tag = "worlds",
    params(
        ("world" = String, Path, description = "Slug of the world.", example = "friends"),
        ("slug" = String, Path, description = "Slug of the character.", example = "marla-quince"),
    ),
    responses(
        (status = 204, description = "They are out of the catalogue."),
        (status = 403, description = "`not_admin`"),
        (status = 404, description = "`unknown_world`, `unknown_character`"),
        (status = 409, description = "`not_in_catalogue`, `several_characters`, `cast_recorded`"),
        OperatorErrors,
    ))]
pub(crate) async fn remove(
    viewer: Viewer,
    State(app): State<AppState>,
    Path((world, slug)): Path<(String, String)>,
) -> Result<StatusCode, Problem> {
    viewer.require_operator()?;
    let world = app.world(&world)?;
    require_changeable_cast(&app)?;

    let Some(listing) = find_listing(&viewer, &app, &world, &slug).await? else {
        return Err(match viewer.find(&world, &slug) {
            Some(character) if character.origin == Origin::World => Problem::conflict(
                "not_in_catalogue",
                format!("'{slug}' is in the world's file: take them out there"),
            ),
            _ => unknown_character(&world, &slug),
        });
    };

    viewer.may_remove(&world, &listing)?;
    if !app.characters.remove(&world, &listing.slug, None).await? {
        return Err(unknown_character(&world, &slug));
    }

    if let Some(owner) = listing.owner {
        tracing::warn!(admin = %viewer.name(), account = %owner,
            world.name = %world.name, character.slug = %listing.address,
            "an administrator deleted a character that somebody made");
    }

    Ok(StatusCode::NO_CONTENT)
}

/// Finds the catalogue entry that an operator means by an id or slug. Reads the store, because a character that was
/// just added is not in the cast yet. Only administrators find characters that people keep to themselves.
async fn find_listing(
    viewer: &Viewer,
    app: &AppState,
    world: &World,
    text: &str,
) -> Result<Option<CatalogueListing>, Problem> {
    let id: Option<Uuid> = text.parse().ok();
    let mut candidates = app.store.catalogue(&world.name).await?;
    candidates.retain(|listing| {
        let is_match = listing.address.as_str() == text
            || id == Some(character_id(&world.name, &listing.slug));
        is_match && (viewer.is_admin() || !listing.is_owner_scoped)
    });

    // A character in the shared cast comes before those that people keep to themselves.
    candidates.sort_by_key(|listing| listing.is_owner_scoped);
    if candidates.len() > 1 && candidates[0].is_owner_scoped {
        return Err(Problem::conflict(
            "several_characters",
            format!(
                "several people have a '{text}' of their own: name one by the id ('parlor card list' shows it)"
            ),
        ));
    }
    Ok(candidates.into_iter().next())
}

/// Fails if this server's casts are fixed, which they are while it records a run.
fn require_changeable_cast(app: &AppState) -> Result<(), Problem> {
    if app.director.casts_change() {
        return Ok(());
    }
    Err(Problem::conflict(
        "cast_recorded",
        "the cast can't change while this server records a run: start it without --record",
    ))
}
