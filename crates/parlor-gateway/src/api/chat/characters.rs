//! Characters that people chat with: public ones, and their own.

mod author;
pub(crate) mod cards;
mod draft;
pub(crate) mod editing;
pub(crate) mod moderation;
pub(crate) mod pictures;
mod problems;
pub(crate) mod search;
pub(crate) mod text;
pub(crate) mod versions;

use crate::access::Viewer;
use crate::api::pictures::thumbnail_url;
use crate::api::{PAGE_BYTES_MAX, page_limit};
use crate::auth::{NamedPerson, Person};
use crate::described::{IntoParams, ToSchema};
use crate::extract::{Path, Query};
use crate::problem::{Problem, excerpt};
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_cards::Visibility;
use parlor_macros::operation;
use parlor_model::talks::session::character_id;
use parlor_model::text::nameless::NAMELESS;
use parlor_talks::CastView;
use parlor_world::{Character, Style, World};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use uuid::Uuid;

/// A character to talk with.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct GalleryCharacter {
    /// The id to use with `/ws/{character_id}`.
    id: Uuid,
    /// Can be used in place of the id.
    slug: String,
    /// Display name.
    name: String,
    /// What talks call them, only if that is not their name.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    nickname: Option<String>,
    /// The name for lists. It has a number if the caller has several characters of this name.
    label: String,
    /// Slug of the world.
    world: String,
    /// Who they are, for visitors; null if nothing says so.
    #[schema(required = true)]
    about: Option<String>,
    /// What they like to talk about.
    likes: Vec<String>,
    /// Their catchphrases.
    catchphrases: Vec<String>,
    /// What they say first, to the caller; null if they wait to be spoken to.
    #[schema(required = true)]
    greeting: Option<String>,
    /// What they say first instead, in a talk that is begun with `welcome`. Omitted if they have a `greeting`, or nothing
    /// to say.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    hello: Option<String>,
    /// All that a talk with them can open with.
    greetings: Vec<NumberedGreeting>,
    /// Further greetings for a room with several characters, which opens with the first of them unless another is chosen.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    group_greetings: Vec<NumberedGreeting>,
    /// Who may see and talk with them: `public`, `unlisted` or `private`.
    #[schema(value_type = crate::word_sets::VisibilityName)]
    visibility: Visibility,
    /// How a language model writes for them: `roleplay` or `line`.
    #[schema(value_type = crate::word_sets::StyleName)]
    style: Style,
    /// True if a new chat with them is a story rather than real life, unless it is begun with another `story`.
    story: bool,
    /// True for a character of the caller's own.
    own: bool,
    /// The URL of their picture; null if there is none.
    #[schema(required = true)]
    picture: Option<String>,
    /// The URL of a small version of their picture; null if there is none.
    #[schema(required = true)]
    thumbnail: Option<String>,
    /// Who they are, for a language model, as the owner wrote it; only for the owner.
    #[serde(skip_serializing_if = "Option::is_none")]
    system_prompt: Option<String>,
    /// True if their world is closed, so that only their owner can meet them, whatever their `visibility`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    world_closed: bool,
    /// How many earlier versions of the caller's characters were deleted to make space for this save; missing if none were.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    dropped_versions: Option<usize>,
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

/// The name and the time zone that the greeting of a new talk would use.
#[derive(Default)]
struct GreetedPerson {
    name: Option<String>,
    zone: Option<String>,
}

impl GreetedPerson {
    async fn read(app: &AppState, person: Option<&Person>) -> Result<Self, Problem> {
        let Some(person) = person else {
            return Ok(Self::default());
        };
        let persona = app.store.default_persona(person.account.0).await?;
        Ok(Self {
            name: persona
                .map(|persona| persona.name)
                .or_else(|| person.name.as_deref().map(str::to_owned)),
            zone: app.store.zone(person.account.0).await?,
        })
    }
}

impl GalleryCharacter {
    /// The character as shown to `person`, or to an anonymous caller, who must be allowed to see it.
    async fn seen_by(
        app: &AppState,
        person: Option<&Person>,
        world: &World,
        character: &Character,
    ) -> Result<Self, Problem> {
        let greeted = GreetedPerson::read(app, person).await?;
        let mut shape = Self::list_item(app, person, &greeted, world, character);
        shape.system_prompt = character
            .card
            .as_ref()
            .filter(|_| shape.own)
            .map(|card| card.fields().description.clone());
        Ok(shape)
    }

    /// The character as a list shows them, when it is known already how the person is greeted.
    fn list_item(
        app: &AppState,
        person: Option<&Person>,
        greeted: &GreetedPerson,
        world: &World,
        character: &Character,
    ) -> Self {
        let viewer = person
            .cloned()
            .map_or_else(|| Viewer::from(None), Viewer::from);
        let own = viewer.owns(character);
        let moment = world.greeting_moment(app.clock.now(), greeted.zone.as_deref());
        let greeted_names = [greeted.name.as_deref().unwrap_or(NAMELESS).into()];
        // The greetings for groups are numbered after the ordinary ones.
        let first_for_groups = character.first_group_greeting();
        let (greetings, group_greetings) = character
            .greetings(&greeted_names, moment)
            .into_iter()
            .map(|(number, text)| NumberedGreeting { number, text })
            .partition(|greeting| first_for_groups.is_none_or(|first| greeting.number < first));
        let id = character_id(&world.name, &character.slug);
        Self {
            id,
            slug: character.address().to_string(),
            name: character.name.to_string(),
            nickname: Some(character.name_in_talks())
                .filter(|called| *called != character.name)
                .map(|called| called.to_string()),
            label: world.label_of(character, viewer.account()),
            world: world.name.to_string(),
            about: crate::json::Character::about(&viewer, world, character),
            likes: character.likes.clone(),
            catchphrases: character.catchphrases.clone(),
            greeting: character.first_greeting(&greeted_names, moment),
            hello: world.hello_to(character, &greeted_names, moment),
            greetings,
            group_greetings,
            visibility: character.visibility,
            style: character.style,
            story: world.is_story_with(&[character], None),
            own,
            picture: character.picture.then(|| picture_of(id)),
            thumbnail: thumbnail_url(world, character),
            system_prompt: None,
            world_closed: world.is_closed(),
            dropped_versions: None,
        }
    }

    /// The size of the texts that can be long. Each counts with a fixed overhead, so that many short ones add up too.
    fn text_bytes(&self) -> usize {
        let greetings = self
            .greetings
            .iter()
            .chain(&self.group_greetings)
            .map(|greeting| &greeting.text);
        let others = [&self.likes, &self.catchphrases].into_iter().flatten();
        greetings
            .chain(others)
            .chain(&self.greeting)
            .chain(&self.hello)
            .chain(&self.about)
            .map(|text| size_of::<NumberedGreeting>() + text.len())
            .sum()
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
    /// Page size, 1 to 200. Defaults to 50. A page ends early once its texts have 4 MiB.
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
    let greeted = GreetedPerson::read(&app, Some(&person)).await?;
    let limit = page_limit(query.limit)? as usize;
    let skip = position_of(query.cursor.as_deref())?;
    let worlds = app.worlds.with_placeholders();
    let viewer = Viewer::from(person.clone());

    // The cursor is visible to the caller, so it counts only characters they may list.
    let mut remaining = worlds
        .iter()
        .filter(|world| world.has_chat() && viewer.may_meet_cast(world))
        .filter(|world| {
            query
                .world
                .as_deref()
                .is_none_or(|name| world.name.as_str() == name)
        })
        .flat_map(|world| {
            world
                .listed_for(Some(person.account.0))
                .map(move |character| (world, character))
        })
        .filter(|(_, character)| viewer.owns(character) || query.own != Some(true))
        .skip(skip);

    // A page ends at the limit, or earlier once its texts are too large.
    let mut items = Vec::new();
    let mut bytes = 0;
    while items.len() < limit
        && bytes < PAGE_BYTES_MAX
        && let Some((world, character)) = remaining.next()
    {
        let item = GalleryCharacter::list_item(&app, Some(&person), &greeted, world, character);
        bytes += item.text_bytes();
        items.push(item);
    }

    let next_cursor = remaining.next().map(|_| (skip + items.len()).to_string());
    Ok(Json(GalleryList { items, next_cursor }))
}

/// The number of characters on the pages before a cursor.
fn position_of(cursor: Option<&str>) -> Result<usize, Problem> {
    cursor
        .map_or(Ok(0), str::parse)
        .map_err(|_| Problem::malformed("invalid_cursor", "use a nextCursor as it was given"))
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
    let (world, character) = find_visible(&person, &app, &id)?;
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
    let (world, character) = find_visible_to_anybody(&person, &app, &id)?;
    let shape = GalleryCharacter::seen_by(&app, person.as_ref().ok(), &world, &character).await?;
    Ok(Json(shape))
}

type FoundCharacter = (Arc<World>, Arc<Character>);

/// The character with this id or slug, if the caller may see them.
fn find_visible(person: &Person, app: &AppState, id: &str) -> Result<FoundCharacter, Problem> {
    let viewer = Viewer::from(person.clone());
    viewer
        .cast_view()
        .find_partner(&app.worlds, None, id)
        .ok_or_else(|| no_such_character(id))
}

/// Like [`find_visible`], but an anonymous caller finds what a guest would, so that a link can show where it leads.
fn find_visible_to_anybody(
    person: &Result<Person, Problem>,
    app: &AppState,
    id: &str,
) -> Result<FoundCharacter, Problem> {
    match person {
        Ok(person) => find_visible(person, app, id),
        Err(refusal) => CastView::default()
            .find_partner(&app.worlds, None, id)
            .filter(|(world, _)| {
                world.visiting.admits_guests && refusal.code() == "sign_in_required"
            })
            .ok_or_else(|| refusal.clone()),
    }
}

fn no_such_character(id: &str) -> Problem {
    let detail = format!("there is no character '{}'", excerpt(id));
    Problem::not_found("unknown_character", detail)
}

/// Finds a character to change, and checks that the caller owns it.
fn find_owned(person: &Person, app: &AppState, id: &str) -> Result<FoundCharacter, Problem> {
    let (world, character) = find_visible(person, app, id)?;
    if Viewer::from(person.clone()).owns(&character) {
        return Ok((world, character));
    }
    let detail = "only the person who made a character may change it";
    Err(Problem::forbidden("not_yours", detail))
}
