//! The cards of people's own characters: reading a file into a draft or a new character, and downloading one.

use super::author::CardAuthor;
use super::text::{CardTextShape, LoreEntryShape};
use super::{GalleryCharacter, find_owned};
use crate::api::catalogue::parse_card;
use crate::auth::Person;
use crate::bodies::BodyLimit;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{Path, Query};
use crate::problem::Problem;
use crate::responses::LargeRead;
use crate::state::AppState;
use crate::uploads::{CARD_LIMIT, receive_upload};
use axum::Json;
use axum::extract::{Request, State};
use axum::http::header;
use axum::response::{IntoResponse, Response};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use parlor_cards::{Card, CardError, Members};
use parlor_characters::{CardExport, card_warnings};
use parlor_import::card;
use parlor_macros::operation;
use parlor_world::World;
use serde::{Deserialize, Serialize};

/// An archive may be larger than other cards, because most of it is not unpacked.
const UPLOAD_LIMIT: BodyLimit = BodyLimit {
    bytes_max: 64 << 20,
    ..CARD_LIMIT
};

/// What a card file holds.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct CardContents {
    /// Display name.
    name: String,
    /// The card's description.
    system_prompt: String,
    /// What they say first.
    greeting: String,
    /// What they like to talk about.
    likes: Vec<String>,
    /// The card as JSON of version 3. Send it along when you make the character.
    #[schema(value_type = HashMap<String, Value>)]
    whole_card: Members,
    /// The card's texts, for an editor.
    text: CardTextShape,
    /// Their picture in base64; null if there is none.
    #[schema(required = true)]
    picture: Option<String>,
    /// The parts that the card has, in words.
    taken: Vec<String>,
    /// Which parts are not used, and why.
    warnings: Vec<String>,
}

/// Read a character card
///
/// The body is a PNG, JSON, CHARX or YAML file of 64 MiB at most. Nothing is stored.
#[operation(post, path = "/api/characters/read-card", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    request_body(content = Vec<u8>, content_type = "application/octet-stream",
        description = "The card; its content type is ignored."),
    responses(
        (status = 200, body = CardContents),
        (status = 400, description = "`invalid_card`"),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_world`"),
    ))]
pub(crate) async fn read_card(author: CardAuthor, request: Request) -> Result<Response, Problem> {
    let CardAuthor { person, app, .. } = &author;
    person.require_account()?;
    let world = app.characters.home_for(author.owner, None)?;

    let (permit, bytes) = receive_upload(request, person, UPLOAD_LIMIT).await?;
    let card = parse_card(&permit, bytes).await?;
    let contents = permit.parse(move || contents_of(&world, card)).await?;
    permit.respond(contents).await
}

fn contents_of(world: &World, card: Card) -> CardContents {
    CardContents {
        name: card.name(),
        system_prompt: card.fields().description.clone(),
        greeting: card.fields().first_mes.clone(),
        likes: card.parlor_extension().likes,
        text: card.text().into(),
        picture: card
            .picture()
            .map(|picture| STANDARD.encode(picture.bytes())),
        taken: parts_of(&card),
        warnings: card_warnings(world, &card),
        whole_card: card.into_v3_without_picture(),
    }
}

/// Names the parts that a card has, such as "scenario" or "3 greetings".
fn parts_of(card: &Card) -> Vec<String> {
    let fields = card.fields();
    let one_if_filled = |text: &str| usize::from(!text.trim().is_empty());
    let lore_count = card.book().map_or(0, |book| book.entries.len());
    let parts = [
        (1, "name"),
        (usize::from(card.picture().is_some()), "picture"),
        (one_if_filled(&fields.description), "description"),
        (one_if_filled(&fields.personality), "personality"),
        (one_if_filled(&fields.scenario), "scenario"),
        (fields.all_greetings().count(), "greeting"),
        (one_if_filled(&fields.mes_example), "example dialogue"),
        (one_if_filled(&fields.system_prompt), "system prompt"),
        (
            one_if_filled(&fields.post_history_instructions),
            "post-history instructions",
        ),
        (usize::from(fields.depth_prompt.is_some()), "author's note"),
        (lore_count, "lorebook item"),
        (fields.tags.len(), "tag"),
        (one_if_filled(&fields.creator), "creator"),
        (one_if_filled(&fields.creator_notes), "creator's notes"),
    ];
    parts
        .into_iter()
        .filter_map(|(count, part)| match count {
            0 => None,
            1 => Some(part.to_owned()),
            _ => Some(format!("{count} {part}s")),
        })
        .collect()
}

/// The result of adding a card to one's own characters.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct AddedCard {
    /// The character.
    character: GalleryCharacter,
    /// False if the caller already had exactly this card.
    is_new: bool,
    /// Which parts of the card are not used, and why.
    warnings: Vec<String>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct AddCardQuery {
    /// With `true`, nothing is added either if you have added this card with this option before, and have changed the
    /// character since.
    once: Option<bool>,
    /// The size of a lorebook's file that follows the card in the body. It replaces the card's own lorebook, and implies
    /// `once`.
    lorebook_bytes: Option<usize>,
}

/// Add a card to your characters
///
/// The body is a PNG, JSON, CHARX or YAML file of 64 MiB at most. It becomes a private character, with its picture. If you
/// have one with the same texts and picture, nothing is added, so an import can be repeated.
#[operation(post, path = "/api/characters/add-card", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(AddCardQuery),
    request_body(content = Vec<u8>, content_type = "application/octet-stream",
        description = "The card; its content type is ignored."),
    responses(
        (status = 200, body = AddedCard),
        (status = 400, description = "`invalid_card`, `invalid_lorebook`"),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_world`"),
        (status = 409, description = "`catalogue_full`"),
    ))]
pub(crate) async fn add_card(
    author: CardAuthor,
    Query(query): Query<AddCardQuery>,
    request: Request,
) -> Result<Response, Problem> {
    let CardAuthor { person, app, .. } = &author;
    person.require_account()?;
    let (permit, mut bytes) = receive_upload(request, person, UPLOAD_LIMIT).await?;

    let mut lorebook = None;
    if let Some(length) = query.lorebook_bytes {
        // The lorebook's file is the last `length` bytes of the body.
        let file = bytes.split_off(bytes.len().saturating_sub(length));
        let parsed = permit
            .parse(move || card::read_uploaded_lorebook(&file))
            .await?;
        lorebook = Some(parsed.map_err(invalid_lorebook)?);
    }
    let card = parse_card(&permit, bytes).await?;

    let added = if query.once == Some(true) || lorebook.is_some() {
        app.characters
            .add_card_once(author.owner, card, lorebook)
            .await?
    } else {
        app.characters.add_card(author.owner, None, card).await?
    };
    permit
        .respond(AddedCard {
            character: author.shape_of(&added.saved).await?,
            is_new: added.is_new,
            warnings: added.warnings,
        })
        .await
}

/// What a lorebook's file holds.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LorebookContents {
    /// Append them to the `lore` of a character's `text`.
    entries: Vec<LoreEntryShape>,
    /// Which parts are not used, and why.
    warnings: Vec<String>,
}

/// Read a lorebook
///
/// The body is a lorebook of SillyTavern, Chub, Risu, Agnai or NovelAI, or a card that has one. Nothing is stored.
#[operation(post, path = "/api/characters/read-lorebook", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    request_body(content = Vec<u8>, content_type = "application/octet-stream",
        description = "The lorebook; its content type is ignored."),
    responses(
        (status = 200, body = LorebookContents),
        (status = 400, description = "`invalid_lorebook`"),
        (status = 403, description = "`account_required`"),
    ))]
pub(crate) async fn read_lorebook(person: Person, request: Request) -> Result<Response, Problem> {
    person.require_account()?;
    let (permit, bytes) = receive_upload(request, &person, CARD_LIMIT).await?;

    let parsed: Result<_, CardError> = permit
        .parse(move || {
            let book = card::read_uploaded_lorebook(&bytes)?;
            drop(bytes);
            let recursion_warning = book.is_recursive().then(|| {
                "the lorebook's recursive scanning is left out: only its entries are added"
                    .to_owned()
            });
            Ok(LorebookContents {
                entries: book.entry_texts().into_iter().map(Into::into).collect(),
                warnings: recursion_warning
                    .into_iter()
                    .chain(book.warnings())
                    .collect(),
            })
        })
        .await?;
    permit.respond(parsed.map_err(invalid_lorebook)?).await
}

fn invalid_lorebook(error: CardError) -> Problem {
    Problem::malformed("invalid_lorebook", error.to_string())
}

/// The texts of a character of yours
///
/// To edit them, send them back as the `text` of `PATCH /api/characters/id/{id}`.
#[operation(get, path = "/api/characters/id/{id}/text", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    responses(
        (status = 200, body = CardTextShape),
        (status = 403, description = "`not_yours`"),
        (status = 404, description = "`unknown_character`"),
    ))]
pub(crate) async fn card_text(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    _: LargeRead,
) -> Result<Json<CardTextShape>, Problem> {
    let (world, character) = find_owned(&person, &app, &id)?;
    let card = app.characters.card(&world, &character.slug).await?;
    Ok(Json(card.text().into()))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct DownloadQuery {
    /// `png` converts the picture if necessary, `json` leaves it out, and `lorebook` gives only the lorebook.
    #[param(inline, value_type = Option<crate::word_sets::CardFormatName>, example = "png")]
    format: Option<DownloadFormat>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum DownloadFormat {
    Png,
    Json,
    Lorebook,
}

/// Download a character of yours as a card
///
/// By default a PNG if their picture is one, a CHARX if they have another picture, and otherwise JSON.
#[operation(get, path = "/api/characters/id/{id}/card", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character."), DownloadQuery),
    responses(
        (status = 200, content((Vec<u8> = "application/octet-stream")), description = "The card's file."),
        (status = 403, description = "`not_yours`"),
        (status = 404, description = "`unknown_character`, `no_lorebook`"),
        (status = 422, description = "`invalid_picture`"),
    ))]
pub(crate) async fn download_card(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(query): Query<DownloadQuery>,
    _: LargeRead,
) -> Result<Response, Problem> {
    let (world, character) = find_owned(&person, &app, &id)?;
    let format = match query.format {
        None => CardExport::ByPicture,
        Some(DownloadFormat::Png) => CardExport::Png,
        Some(DownloadFormat::Json) => CardExport::Json,
        Some(DownloadFormat::Lorebook) => CardExport::Lorebook,
    };
    let (address, file) = app
        .characters
        .export(&world, &character.slug, format)
        .await?;

    let disposition = format!("attachment; filename=\"{address}.{}\"", file.ending);
    let headers = [
        (header::CONTENT_TYPE, "application/octet-stream"),
        (header::CONTENT_DISPOSITION, disposition.as_str()),
    ];
    Ok((headers, file.bytes).into_response())
}
