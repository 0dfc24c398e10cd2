//! The cards of people's own characters: reading a file into a draft or a new character, and downloading one.

use super::draft::{overflow_of, stored};
use super::saving::CardAuthor;
use super::text::{CardTextShape, LoreEntryShape};
use super::{GalleryCharacter, owned, refresh_casts, unknown, world_of};
use crate::api::catalogue::parse_card;
use crate::api::pictures::convert;
use crate::auth::Person;
use crate::bodies::BodyLimit;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{LenientQuery, Path};
use crate::problem::Problem;
use crate::state::AppState;
use crate::uploads::{CARD_LIMIT, receive_upload};
use axum::Json;
use axum::extract::{Request, State};
use axum::http::header;
use axum::response::{IntoResponse, Response};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use parlor_import::card::{self, CardFile};
use parlor_import::pictures::as_png;
use parlor_macros::operation;
use parlor_model::card::{Card, CardError, Media, Members, Picture, Visibility, plain_picture};
use parlor_model::world::Llm;
use parlor_model::{Character, Slug, World};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use uuid::Uuid;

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
pub(crate) async fn read_card(
    person: Person,
    State(app): State<AppState>,
    request: Request,
) -> Result<Response, Problem> {
    person.require_account()?;
    let world = world_of(&app, None)?;
    let context_tokens = world.llm.context_tokens_max.unwrap_or(Llm::TALK_TOKENS);

    let (turn, bytes) = receive_upload(request, &person, UPLOAD_LIMIT).await?;
    let card = parse_card(&turn, bytes).await?;
    let contents = turn
        .parse(move || contents_of(card, context_tokens))
        .await?;
    turn.respond(contents).await
}

fn warnings_of(card: &Card, context_tokens: u32) -> Vec<String> {
    let mut warnings = card.left_out(context_tokens);
    if card.own().dialect.is_some() {
        warnings.push("its dialect is left out: only the operator chooses one".to_owned());
    }
    warnings
}

fn contents_of(card: Card, context_tokens: u32) -> CardContents {
    CardContents {
        name: card.name(),
        system_prompt: card.fields().description.clone(),
        greeting: card.fields().first_mes.clone(),
        likes: card.own().likes,
        text: card.text().into(),
        picture: card.picture().map(|it| STANDARD.encode(it.bytes())),
        taken: parts_of(&card),
        warnings: warnings_of(&card, context_tokens),
        whole_card: card.into_v3_without_picture(),
    }
}

fn parts_of(card: &Card) -> Vec<String> {
    let fields = card.fields();
    let has = |text: &str| usize::from(!text.trim().is_empty());
    let lore = card.book().map_or(0, |book| book.entries.len());
    let parts = [
        (1, "name"),
        (card.picture().iter().len(), "picture"),
        (has(&fields.description), "description"),
        (has(&fields.personality), "personality"),
        (has(&fields.scenario), "scenario"),
        (fields.greetings(true).count(), "greeting"),
        (has(&fields.mes_example), "example dialogue"),
        (has(&fields.system_prompt), "system prompt"),
        (
            has(&fields.post_history_instructions),
            "post-history instructions",
        ),
        (fields.depth_prompt.iter().len(), "author's note"),
        (lore, "lorebook item"),
        (fields.tags.len(), "tag"),
        (has(&fields.creator), "creator"),
        (has(&fields.creator_notes), "creator's notes"),
    ];
    let in_words = |(count, part): (usize, &str)| match count {
        0 => None,
        1 => Some(part.to_owned()),
        _ => Some(format!("{count} {part}s")),
    };
    parts.into_iter().filter_map(in_words).collect()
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

/// Add a card to your characters
///
/// The body is a PNG, JSON, CHARX or YAML file of 64 MiB at most. It becomes a private character, with its picture. If you
/// have one with the same texts and picture, nothing is added, so an import can be repeated.
#[operation(post, path = "/api/characters/add-card", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    request_body(content = Vec<u8>, content_type = "application/octet-stream",
        description = "The card; its content type is ignored."),
    responses(
        (status = 200, body = AddedCard),
        (status = 400, description = "`invalid_card`"),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_world`"),
        (status = 409, description = "`catalogue_full`"),
    ))]
pub(crate) async fn add_card(author: CardAuthor, request: Request) -> Result<Response, Problem> {
    let CardAuthor { person, app, .. } = &author;
    person.require_account()?;
    let (turn, bytes) = receive_upload(request, person, UPLOAD_LIMIT).await?;
    let card = parse_card(&turn, bytes).await?;

    // The cast is read only now, so that it has the cards of this person's earlier uploads.
    refresh_casts(app).await;
    let world = world_of(app, None)?;
    let mut warnings = warnings_of(
        &card,
        world.llm.context_tokens_max.unwrap_or(Llm::TALK_TOKENS),
    );
    let owner = person.account.0;
    let card = turn.parse(move || private_copy(card, owner)).await??;
    if let Some(overflow) = overflow_of(app, &world, &card).await {
        warnings.push(format!(
"the card has about {} tokens, and the connected model has room for {}, so it reads only a part",
overflow.tokens, overflow.tokens_max));
    }

    let twin = find_twin(app, &world, &card).await?;
    let character = match twin {
        Some(twin) => GalleryCharacter::seen_by(app, Some(person), &world, twin).await?,
        None => author.add(&world, &card).await?,
    };
    turn.respond(AddedCard {
        character,
        is_new: twin.is_none(),
        warnings,
    })
    .await
}

/// The card as it is stored for its new owner, with a picture that was in its text beside it.
fn private_copy(card: Card, owner: Uuid) -> Result<Arc<Card>, Problem> {
    let picture = card.picture().cloned();
    let members = card
        .owned_by(owner, Visibility::Private)
        .into_v3_without_picture();
    let card = Card::from_members(members)
        .map_err(|error| Problem::malformed("invalid_card", error.to_string()))?;
    Ok(Arc::new(card.with_picture(picture)))
}

/// The character of the same owner that has the same content and picture.
async fn find_twin<'a>(
    app: &AppState,
    world: &'a World,
    card: &Card,
) -> Result<Option<&'a Character>, Problem> {
    let owner = card.own().owner;
    let name = card.name();
    for other in &world.cast {
        if other.name == name
            && other.owner == owner
            && let Some(kept) = app.store.kept_card(&world.name, &other.slug).await?
            && stored(&kept.card)?.has_content_of(card)
        {
            let picture = app.store.kept_picture(&world.name, &other.slug).await?;
            let uploaded = card.picture().map(|picture| picture.bytes());
            // A card that was downloaded as a PNG comes back with its picture converted.
            if picture.as_deref() == uploaded
                || png_of(picture)
                    .await
                    .is_ok_and(|png| Some(png.bytes()) == uploaded)
            {
                return Ok(Some(other));
            }
        }
    }
    Ok(None)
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
    let (turn, bytes) = receive_upload(request, &person, CARD_LIMIT).await?;

    let reading = turn.parse(move || {
        let book = card::read_uploaded_lorebook(&bytes)?;
        drop(bytes);
        let left_behind = book.is_recursive().then(|| {
            "the lorebook's recursive scanning is left out: only its entries are added".to_owned()
        });
        Ok(LorebookContents {
            entries: book.entry_texts().into_iter().map(Into::into).collect(),
            warnings: left_behind.into_iter().chain(book.warnings()).collect(),
        })
    });
    let read: Result<_, CardError> = reading.await?;
    let contents =
        read.map_err(|error| Problem::malformed("invalid_lorebook", error.to_string()))?;
    turn.respond(contents).await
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
) -> Result<Json<CardTextShape>, Problem> {
    let (world, character) = owned(&person, &app, &id)?;
    let (card, _) = stored_card(&app, &world, &character.slug).await?;
    Ok(Json(card.text().into()))
}

/// A character's card and address. They are read from the store, because the cast may be a moment behind it.
async fn stored_card(app: &AppState, world: &World, slug: &Slug) -> Result<(Card, Slug), Problem> {
    let kept = app.store.kept_card(&world.name, slug).await?;
    let kept = kept.ok_or_else(|| unknown(slug.as_str()))?;
    Ok((stored(&kept.card)?, kept.address))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct DownloadQuery {
    /// `png` converts the picture if necessary, `json` leaves it out, and `lorebook` gives only the lorebook.
    #[param(value_type = Option<String>, example = "png")]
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
    LenientQuery(query): LenientQuery<DownloadQuery>,
) -> Result<Response, Problem> {
    let (world, character) = owned(&person, &app, &id)?;
    let (card, address) = stored_card(&app, &world, &character.slug).await?;
    let picture = app.store.kept_picture(&world.name, &character.slug).await?;
    let picture = match query.format {
        None => picture.and_then(|bytes| Picture::stored(&bytes).ok()),
        Some(DownloadFormat::Png) => Some(png_of(picture).await?),
        Some(_) => None,
    };

    let file = if query.format == Some(DownloadFormat::Lorebook) {
        let book = card
            .lorebook()
            .ok_or_else(|| Problem::not_found("no_lorebook", "this character has no lorebook"))?;
        CardFile {
            ending: "lorebook.json",
            bytes: book.to_json().into_bytes(),
        }
    } else {
        CardFile::of(&card.for_everybody().with_picture(picture.map(Arc::new)))
            .map_err(|_| Problem::internal())?
    };
    let name = format!("attachment; filename=\"{address}.{}\"", file.ending);
    let headers = [
        (header::CONTENT_TYPE, "application/octet-stream"),
        (header::CONTENT_DISPOSITION, name.as_str()),
    ];
    Ok((headers, file.bytes).into_response())
}

/// The picture as a PNG, or a plain one if there is none.
async fn png_of(picture: Option<Vec<u8>>) -> Result<Picture, Problem> {
    let png = match picture {
        None => Some(plain_picture()),
        Some(file) if Media::of(&file) == Some(Media::Png) => Some(file),
        Some(file) => convert(file, as_png).await,
    };
    png.and_then(|file| Picture::stored(&file).ok()).ok_or_else(|| {
let detail = "the picture is damaged or too large for a PNG: download the card as JSON, or choose another picture";
Problem::refused("invalid_picture", detail)
})
}
