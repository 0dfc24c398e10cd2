//! Characters that people chat with: public ones, and their own.

pub(crate) mod cards;
mod draft;
mod text;

use self::draft::{CharacterDraft, check_fit, check_memory, nameless, read};
use crate::access::Viewer;
use crate::api::{catalogue, limit};
use crate::auth::{NamedPerson, Person, invalid_token};
use crate::described::{IntoParams, ToSchema};
use crate::extract::{JsonBody, Path, Query};
use crate::problem::{Problem, excerpt};
use crate::state::AppState;
use crate::uploads::{picture_limit, receive_upload};
use axum::Json;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use parlor_import::catalogue::{CardImportError, CardImporter, ImportOptions, SlugChoice};
use parlor_macros::operation;
use parlor_model::card::{Card, Picture, Visibility};
use parlor_model::likeness::NameLook;
use parlor_model::nameless::NAMELESS;
use parlor_model::session::character_id;
use parlor_model::world::Style;
use parlor_model::{Character, Slug, World};
use parlor_ports::catalogue::{CatalogueEntry, PutResult, ReplacePolicy, Requester};
use parlor_talks::CastView;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::sync::Arc;
use uuid::Uuid;

/// Maximum size of a picture uploaded for one's own character, in bytes.
const PICTURE_BYTES_MAX: usize = 4 << 20;
/// Maximum attempts at an edit that keeps losing to concurrent edits.
const CHANGE_TRIES_MAX: usize = 10;

/// A character to talk with.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct GalleryCharacter {
    /// The id to use with `/ws/{character_id}`.
    id: Uuid,
    /// Can be used in place of the id.
    slug: String,
    /// Display name.
    name: String,
    /// Slug of the world.
    world: String,
    /// What they like to talk about.
    likes: Vec<String>,
    /// Their catchphrases.
    catchphrases: Vec<String>,
    /// What they say first, to the caller; null if they wait to be spoken to.
    #[schema(required = true)]
    greeting: Option<String>,
    /// All that a talk with them can open with.
    greetings: Vec<NumberedGreeting>,
    /// Who may see and talk with them: `public`, `unlisted` or `private`.
    #[schema(value_type = String, example = "public")]
    visibility: Visibility,
    /// How a language model writes for them: `roleplay` or `line`.
    #[schema(value_type = String, example = "roleplay")]
    style: Style,
    /// True if a new chat with them is a story rather than real life, unless it is begun with another `story`.
    story: bool,
    /// True for a character of the caller's own.
    own: bool,
    /// The URL of their picture; null if there is none.
    #[schema(required = true)]
    picture: Option<String>,
    /// Who they are, for a language model, as the owner wrote it; only for the owner.
    #[serde(skip_serializing_if = "Option::is_none")]
    system_prompt: Option<String>,
}

/// One of the greetings of a character's card.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct NumberedGreeting {
    /// Pass it as a talk's `greeting`; 0 is the card's first message.
    number: usize,
    /// The words, to the caller.
    text: String,
}

/// One page of characters.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GalleryList {
    /// In the order of the cast.
    items: Vec<GalleryCharacter>,
    /// Pass it as `cursor` to get the next page; null on the last page.
    #[schema(required = true)]
    next_cursor: Option<String>,
}

impl GalleryCharacter {
    /// The character as shown to `person`, or to an anonymous caller, who must be allowed to see it.
    async fn seen_by(
        app: &AppState,
        person: Option<&Person>,
        world: &World,
        character: &Character,
    ) -> Result<Self, Problem> {
        let zone = match person {
            Some(person) => app.store.zone(person.account.0).await?,
            None => None,
        };
        Ok(Self::in_zone(
            app,
            person,
            zone.as_deref(),
            world,
            character,
        ))
    }

    /// Like [`Self::seen_by`], when the person's time zone has been read already.
    fn in_zone(
        app: &AppState,
        person: Option<&Person>,
        zone: Option<&str>,
        world: &World,
        character: &Character,
    ) -> Self {
        let own = person.is_some_and(|person| Viewer::from(person.clone()).owns(character));
        let name = person.and_then(|person| person.name.as_deref());
        let greeted = [name.unwrap_or(NAMELESS).into()];
        let moment = world.greeting_at(app.clock.now(), zone);
        let greetings = character.greetings(&greeted, moment).into_iter();
        let own_card = character.card.as_ref().filter(|_| own);
        let id = character_id(&world.name, &character.slug);
        Self {
            id,
            slug: character.address().to_string(),
            name: character.name.to_string(),
            world: world.name.to_string(),
            likes: character.likes.clone(),
            catchphrases: character.catchphrases.clone(),
            greeting: character.first_words(&greeted, moment),
            greetings: greetings
                .map(|(number, text)| NumberedGreeting { number, text })
                .collect(),
            visibility: character.visibility,
            style: character.style,
            story: world.is_story_with(&[character], None),
            own,
            picture: character.picture.then(|| picture_of(id)),
            system_prompt: own_card.map(|card| card.fields().description.clone()),
        }
    }
}

/// The URL path of a character's picture.
pub(crate) fn picture_of(id: Uuid) -> String {
    format!("/api/characters/id/{id}/picture")
}

#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct GalleryQuery {
    /// Only of this world.
    world: Option<String>,
    /// Only the caller's own.
    own: Option<bool>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Page size, 1 to 200. Defaults to 50.
    limit: Option<u32>,
}

/// Characters to talk with
#[operation(get, path = "/characters", tag = "chat", security(("bearer" = []), ("cookie" = [])), params(GalleryQuery),
    responses((status = 200, body = GalleryList)))]
pub(crate) async fn gallery(
    NamedPerson(person): NamedPerson,
    State(app): State<AppState>,
    Query(query): Query<GalleryQuery>,
) -> Result<Json<GalleryList>, Problem> {
    let zone = app.store.zone(person.account.0).await?;
    let limit = limit(query.limit)? as usize;
    let skip: usize = match &query.cursor {
        None => 0,
        Some(text) => text.parse().map_err(|_| {
            Problem::malformed("invalid_cursor", "use a nextCursor as it was given")
        })?,
    };
    let worlds = app.worlds.all();
    let named = |world: &&Arc<World>| {
        let wanted = query.world.as_deref();
        world.has_chat() && wanted.is_none_or(|name| world.name.as_str() == name)
    };
    let all = worlds.iter().filter(named).flat_map(|world| {
        let cast = world.cast.iter();
        cast.map(move |character| (world, character))
    });
    let viewer = Viewer::from(person.clone());
    let is_wanted = |(world, character): &(&Arc<World>, &Arc<Character>)| {
        viewer.may_meet_cast(world)
            && viewer.may_list(character)
            && (viewer.owns(character) || query.own != Some(true))
    };
    // The cursor is visible to the caller, so it counts only characters they may list.
    let mut rest = all.filter(is_wanted).skip(skip);
    let page = rest.by_ref().take(limit);
    let items = page.map(|(world, character)| GalleryCharacter {
        system_prompt: None,
        ..GalleryCharacter::in_zone(&app, Some(&person), zone.as_deref(), world, character)
    });
    let items = items.collect();
    let next_cursor = rest.next().map(|_| (skip + limit).to_string());
    Ok(Json(GalleryList { items, next_cursor }))
}

/// One character
#[operation(get, path = "/characters/id/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    responses(
        (status = 200, body = GalleryCharacter),
        (status = 404, description = "`unknown_character`"),
    ))]
pub(crate) async fn gallery_character(
    NamedPerson(person): NamedPerson,
    State(app): State<AppState>,
    Path(id): Path<String>,
) -> Result<Json<GalleryCharacter>, Problem> {
    let (world, character) = visible(&person, &app, &id)?;
    let shape = GalleryCharacter::seen_by(&app, Some(&person), &world, &character).await?;
    Ok(Json(shape))
}

/// One character
///
/// The same as `GET /characters/id/{id}`; in a world that has guests, it also works without signing in.
#[operation(get, path = "/api/characters/id/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    responses(
        (status = 200, body = GalleryCharacter),
        (status = 404, description = "`unknown_character`"),
    ))]
pub(crate) async fn gallery_details(
    person: Result<NamedPerson, Problem>,
    State(app): State<AppState>,
    Path(id): Path<String>,
) -> Result<Json<GalleryCharacter>, Problem> {
    let person = person.map(|NamedPerson(person)| person);
    let (world, character) = visible_to_anybody(&person, &app, &id)?;
    let shape = GalleryCharacter::seen_by(&app, person.as_ref().ok(), &world, &character).await?;
    Ok(Json(shape))
}

type FoundCharacter = (Arc<World>, Arc<Character>);

/// The character with this id or slug, if the caller may see them.
fn visible(person: &Person, app: &AppState, id: &str) -> Result<FoundCharacter, Problem> {
    let viewer = Viewer::from(person.clone());
    viewer
        .cast_view()
        .find_partner(&app.worlds, None, id)
        .ok_or_else(|| unknown(id))
}

/// Like [`visible`], but an anonymous caller finds what a guest would, so that a link can show where it leads.
fn visible_to_anybody(
    person: &Result<Person, Problem>,
    app: &AppState,
    id: &str,
) -> Result<FoundCharacter, Problem> {
    match person {
        Ok(person) => visible(person, app, id),
        Err(refusal) => CastView::default()
            .find_partner(&app.worlds, None, id)
            .filter(|(world, _)| world.visiting.guests && refusal.code() == "sign_in_required")
            .ok_or_else(|| refusal.clone()),
    }
}

fn unknown(id: &str) -> Problem {
    let detail = format!("there is no character '{}'", excerpt(id));
    Problem::not_found("unknown_character", detail)
}

/// Make a character
///
/// The character joins the cast of all servers on the store within a second or two.
#[operation(post, path = "/api/characters", tag = "chat", security(("bearer" = []), ("cookie" = [])), request_body(content = CharacterDraft),
    responses(
        (status = 201, body = GalleryCharacter),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_world`"),
        (status = 409, description = "`name_taken`, `catalogue_full`"),
        (status = 422, description = "`too_long`, `invalid_character`"),
    ))]
pub(crate) async fn create_character(
    NamedPerson(person): NamedPerson,
    State(app): State<AppState>,
    JsonBody(draft): JsonBody<CharacterDraft>,
) -> Result<Response, Problem> {
    person.require_account()?;
    draft.check()?;
    if !draft.is_complete() {
        return Err(nameless());
    }
    let world = world_of(&app, draft.world.as_deref())?;
    let own = json!({ "likes": [], "owner": person.account.0, "visibility": Visibility::Private });
    let data = json!({ "first_mes": "", "extensions": { "parlor": own } });
    let card = json!({ "spec": "chara_card_v3", "spec_version": "3.0", "data": data });
    let card = draft.applied_to(&card.to_string())?;
    check_memory(&world, &card, None)?;
    check_fit(&app, &world, &card).await?;
    check_likeness(&world, &card, None)?;
    let options = ImportOptions {
        slug: SlugChoice::FromName,
        replace: false,
        requester: Requester::Owner,
        id: (app.ids)(),
    };
    let now = app.clock.now();
    let mut importer = CardImporter::new(&*app.store, &world);
    let made = importer.import(&card, &options, now).await;
    let made = made.map_err(|error| refused(error, card.own().visibility))?;
    app.director.look_for_newcomers(&world.name).await;
    tracing::info!(world.name = %world.name, "somebody made a character");
    let character = world.newcomer(made.slug, made.address, &card);
    let shape = GalleryCharacter::seen_by(&app, Some(&person), &world, &character).await?;
    Ok((StatusCode::CREATED, Json(shape)).into_response())
}

/// The chat world with this name, or the first chat world if no name is given.
fn world_of(app: &AppState, name: Option<&str>) -> Result<Arc<World>, Problem> {
    let worlds = app.worlds.all();
    let mut open = worlds.iter().filter(|world| world.has_chat());
    let found = open.find(|world| name.is_none_or(|name| world.name.as_str() == name));
    let detail = "there is no such world to make characters in: the operator can open one on the page, \
                  or start the server with 'parlor up companions'";
    let unknown = || Problem::not_found("unknown_world", detail);
    found.cloned().ok_or_else(unknown)
}

/// Refuses a public character whose name can pass for that of another than `own`.
fn check_likeness(world: &World, card: &Card, own: Option<&Slug>) -> Result<(), Problem> {
    let look = NameLook::of(&card.name());
    let mut others = world.public_cast().filter(|other| Some(&other.slug) != own);
    let is_public = card.own().visibility == Visibility::Public;
    if is_public && others.any(|other| look.is_like(&NameLook::of(&other.name))) {
        return Err(taken(Visibility::Public));
    }
    Ok(())
}

/// The error for a name that clashes with another character's.
fn taken(visibility: Visibility) -> Problem {
    let why = match visibility {
        Visibility::Public => {
            "somebody in this world has this name: keep the character private or unlisted, or choose \
             another name"
        }
        Visibility::Unlisted | Visibility::Private => {
            "you already have a character of this name: choose another name"
        }
    };
    Problem::conflict("name_taken", why)
}

fn full(why: &str) -> Problem {
    let why = format!("{why}: delete a character, or shorten one");
    Problem::conflict("catalogue_full", why)
}

/// Explains why a character can't be created, or can't be given this visibility.
fn refused(error: CardImportError, visibility: Visibility) -> Problem {
    match error {
        CardImportError::TooLarge(why) | CardImportError::Full(why) => full(&why),
        // Their token has outlived their account.
        CardImportError::NoAccount => invalid_token(false),
        CardImportError::Busy => Problem::unavailable(error.to_string()),
        CardImportError::Store(error) => error.into(),
        CardImportError::NameTaken { .. }
        | CardImportError::SlugTaken(_)
        | CardImportError::Objection(_)
        | CardImportError::NotTheirs(_) => taken(visibility),
    }
}

/// Updates one of the requester's characters if it is still at `version`, and refreshes the casts. Returns false if
/// it has changed in the meantime.
async fn put(
    app: &AppState,
    entry: &CatalogueEntry,
    version: u64,
    visibility: Visibility,
) -> Result<bool, Problem> {
    let store = &app.store;
    let now = app.clock.now();
    let over = ReplacePolicy::Version(version);
    let put = store.put_character(entry, over, Requester::Owner, now);
    match put.await? {
        PutResult::Added | PutResult::Replaced => {}
        PutResult::NameTaken(_) | PutResult::NotTheirs => return Err(taken(visibility)),
        PutResult::Full(why) => return Err(full(&why)),
        PutResult::NoAccount | PutResult::SlugTaken => return Ok(false),
    }
    let director = &app.director;
    director.look_for_newcomers(&entry.world).await;
    Ok(true)
}

/// Applies the requested changes, and any new picture, to one of the caller's characters. Everything else keeps its
/// value from the store, because another server may have just changed it.
async fn change(
    person: &Person,
    app: &AppState,
    (world, character): FoundCharacter,
    draft: &CharacterDraft,
    picture: Option<Picture>,
) -> Result<Json<GalleryCharacter>, Problem> {
    let store = &app.store;
    let of = &world.name;
    let who = &character.slug;

    for _ in 0..CHANGE_TRIES_MAX {
        let kept = store.kept_card(of, who).await?;
        let kept = kept.ok_or_else(|| unknown(who.as_str()))?;
        let before = read(&kept.card)?;
        if before.own().owner != Some(person.account.0) {
            return Err(unknown(who.as_str()));
        }

        let card = draft.applied_to(&kept.card)?;
        if draft.changes_persona(&before) {
            check_memory(&world, &card, Some(&before))?;
            check_fit(app, &world, &card).await?;
        }

        let visibility = card.own().visibility;
        let becomes_public =
            visibility == Visibility::Public && before.own().visibility != visibility;
        let address = if becomes_public || card.name() != before.name() {
            check_likeness(&world, &card, Some(who))?;
            let importer = CardImporter::new(&**store, &world);
            let address = importer.address_of(who, &kept.address, &card).await;
            address.map_err(|error| refused(error, visibility))?
        } else {
            kept.address
        };

        let picture = match &picture {
            Some(picture) => Some(picture.bytes().to_vec()),
            None => store.kept_picture(of, who).await?,
        };
        let mut changed = Character {
            picture: picture.is_some(),
            ..world.newcomer(who.clone(), address.clone(), &card)
        };
        // It keeps the number that tells it from a namesake in the world's file.
        if visibility == character.visibility && card.name() == before.name() {
            changed.name = character.name.clone();
            changed.address.clone_from(&character.address);
        }
        let entry = CatalogueEntry::new(&world, who.clone(), address, &card);
        let entry = CatalogueEntry {
            picture,
            ..entry.map_err(|why| full(&why))?
        };

        if put(app, &entry, kept.version, visibility).await? {
            let shape = GalleryCharacter::seen_by(app, Some(person), &world, &changed).await?;
            return Ok(Json(shape));
        }
    }

    Err(Problem::unavailable(
        "other requests keep changing the character: try again in a moment",
    ))
}

/// Finds a character to change, and checks that the caller owns it.
fn owned(person: &Person, app: &AppState, id: &str) -> Result<FoundCharacter, Problem> {
    let (world, character) = visible(person, app, id)?;
    if Viewer::from(person.clone()).owns(&character) {
        return Ok((world, character));
    }
    let detail = "only the person who made a character may change it";
    Err(Problem::forbidden("not_yours", detail))
}

/// Change a character of yours
#[operation(patch, path = "/api/characters/id/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    request_body(content = CharacterDraft),
    responses(
        (status = 200, body = GalleryCharacter),
        (status = 403, description = "`not_yours`"),
        (status = 404, description = "`unknown_character`"),
        (status = 409, description = "`name_taken`, `catalogue_full`"),
        (status = 422, description = "`too_long`, `invalid_character`"),
    ))]
pub(crate) async fn change_character(
    NamedPerson(person): NamedPerson,
    State(app): State<AppState>,
    Path(id): Path<String>,
    JsonBody(mut draft): JsonBody<CharacterDraft>,
) -> Result<Json<GalleryCharacter>, Problem> {
    draft.check()?;
    let (world, character) = owned(&person, &app, &id)?;
    // The card may spell the same name differently, and that is not a change.
    draft.name.take_if(|name| name.trim() == character.name);
    change(&person, &app, (world, character), &draft, None).await
}

/// Picture of a character
#[operation(get, path = "/api/characters/id/{id}/picture", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    responses(
        (status = 200, content((Vec<u8> = "image/png"), (Vec<u8> = "image/jpeg"), (Vec<u8> = "image/webp"), (Vec<u8> = "image/svg+xml")),
            description = "Their picture."),
        (status = 304, description = "Not modified: the caller's `ETag` matches."),
        (status = 404, description = "`unknown_character`, `no_picture`"),
    ))]
pub(crate) async fn gallery_picture(
    person: Result<Person, Problem>,
    State(app): State<AppState>,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let (world, character) = visible_to_anybody(&person, &app, &id)?;
    catalogue::picture_response(&app, &world, &character, &headers).await
}

/// Give a character of yours a picture
///
/// The body is a PNG, JPEG or WebP file of 4 MiB at most, whatever its content type says. A PNG is stripped of
/// everything but the image.
#[operation(put, path = "/api/characters/id/{id}/picture", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    request_body(content = Vec<u8>, content_type = "application/octet-stream",
        description = "The picture's file."),
    responses(
        (status = 200, body = GalleryCharacter),
        (status = 403, description = "`not_yours`"),
        (status = 404, description = "`unknown_character`"),
        (status = 409, description = "`name_taken`, `catalogue_full`"),
        (status = 422, description = "`invalid_picture`"),
    ))]
pub(crate) async fn change_picture(
    NamedPerson(person): NamedPerson,
    State(app): State<AppState>,
    Path(id): Path<String>,
    request: Request,
) -> Result<Json<GalleryCharacter>, Problem> {
    let found = owned(&person, &app, &id)?;
    let (_turn, bytes) = receive_upload(request, &person, picture_limit(PICTURE_BYTES_MAX)).await?;
    let picture = Picture::new(&bytes)
        .map_err(|why| Problem::refused("invalid_picture", format!("the picture {why}")))?;
    let unchanged = CharacterDraft::default();
    change(&person, &app, found, &unchanged, Some(picture)).await
}

/// Delete a character of yours
///
/// People keep their talks with the character.
#[operation(delete, path = "/api/characters/id/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = String, Path, description = "Id or slug of the character.")),
    responses(
        (status = 204, description = "They are gone."),
        (status = 403, description = "`not_yours`"),
        (status = 404, description = "`unknown_character`"),
    ))]
pub(crate) async fn delete_character(
    person: Person,
    State(app): State<AppState>,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    let (world, character) = owned(&person, &app, &id)?;
    let world = &world.name;
    let slug = &character.slug;
    let store = &app.store;
    let owner = Some(person.account.0);
    store.remove_character(world, slug, owner).await?;
    app.director.look_for_newcomers(world).await;
    Ok(StatusCode::NO_CONTENT)
}

/// Refreshes the casts, dropping characters that are no longer in the store.
pub(crate) async fn refresh_casts(app: &AppState) {
    for world in app.worlds.all().iter() {
        if world.has_chat() {
            app.director.look_for_newcomers(&world.name).await;
        }
    }
}
