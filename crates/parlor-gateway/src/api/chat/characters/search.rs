//! Searches the characters that people chat with, and lists them briefly.

use super::position_of;
use crate::access::Viewer;
use crate::api::page_limit;
use crate::api::pictures::thumbnail_for;
use crate::auth::Person;
use crate::described::{IntoParams, ToSchema};
use crate::extract::Query;
use crate::json;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_cards::Visibility;
use parlor_engine::settings::rooms::has_talks;
use parlor_macros::operation;
use parlor_model::AccountId;
use parlor_model::talks::session::character_id;
use parlor_model::text::shorten;
use parlor_world::World;
use parlor_world::cast_search::{CastOrder, CastSearch, ListedCharacter};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use uuid::Uuid;

const QUERY_CHARS_MAX: usize = 200;
const COMMON_TAGS_MAX: usize = 200;
const TAGS_PER_CHARACTER_MAX: usize = 12;
const ABOUT_CHARS_MAX: usize = 200;
const CREATOR_CHARS_MAX: usize = 60;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct CharacterQuery {
    /// Words that must all occur, in at most 200 characters.
    q: Option<String>,
    /// Tags that a character must all have, separated by commas.
    tags: Option<String>,
    /// True for only the caller's own characters, and false for only the others.
    own: Option<bool>,
    /// Only of this world.
    world: Option<String>,
    /// With `world`, true also finds the caller's own characters of other worlds, who can sit at a table there.
    guests: Option<bool>,
    /// True also finds the characters of worlds that have rooms but are not made for chats. It needs no sign-in.
    everybody: Option<bool>,
    /// False for only what other people have published who are not operators, and true for all the rest.
    featured: Option<bool>,
    /// The order among equally good matches: `recent`, which is the default, or `name`.
    #[param(inline, value_type = Option<crate::word_sets::CastOrderName>, example = "name")]
    order: Option<CastOrder>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Page size, 1 to 200. Defaults to 50.
    limit: Option<u32>,
}

/// A character, as a list shows them.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct CharacterSummary {
    /// Their id.
    id: Uuid,
    /// Can be used in place of the id.
    slug: String,
    /// Display name.
    name: String,
    /// The name for lists. It has a number if the caller has several characters of this name.
    label: String,
    /// Slug of the world.
    world: String,
    /// A few words about them, or by them; may be empty.
    about: String,
    /// Who made their card; may be empty.
    creator: String,
    /// The first 12 tags of their card.
    tags: Vec<String>,
    /// `public`, `unlisted` or `private`.
    #[schema(value_type = crate::word_sets::VisibilityName)]
    visibility: Visibility,
    /// True for a character of the caller's own.
    own: bool,
    /// The URL of a small version of their picture; null if there is none.
    #[schema(required = true)]
    thumbnail: Option<String>,
    /// The name with which their owner signs in. Only operators get it, and only for other people's characters.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    owner: Option<String>,
    /// The account of another person who owns them.
    #[serde(skip)]
    account: Option<Uuid>,
}

/// A tag of the characters that were found.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct TagCount {
    /// One of its spellings.
    tag: String,
    /// How many of them have it.
    count: usize,
}

/// One page of the characters that were found.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct FoundCharacters {
    /// Matches in the name come first, then those in tags, and then those in the texts.
    items: Vec<CharacterSummary>,
    /// How many there are on all pages.
    total: usize,
    /// Their 200 most common tags.
    tags: Vec<TagCount>,
    /// Pass it as `cursor` to get the next page; null on the last page.
    #[schema(required = true)]
    next_cursor: Option<String>,
}

/// Find characters to talk with
///
/// It searches names, likes, tags and creators. In your own cards, it also searches the description, the personality, the
/// scenario and the creator's notes. The tags and creators of other people's cards are neither shown nor searched.
#[operation(get, path = "/api/characters/search", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(CharacterQuery),
    responses((status = 200, body = FoundCharacters), (status = 422, description = "`too_long`")))]
pub(crate) async fn search_characters(
    person: Result<Person, Problem>,
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<CharacterQuery>,
) -> Result<Json<FoundCharacters>, Problem> {
    // The search runs without the caller's rights as an operator. Only the owners' names, added below, depend on those.
    let plain_viewer = match person {
        Ok(person) => Viewer::from(person),
        Err(refusal) if query.everybody == Some(true) && refusal.code() == "sign_in_required" => {
            Viewer::from(None)
        }
        Err(refusal) => return Err(refusal),
    };
    if query
        .q
        .as_ref()
        .is_some_and(|words| words.chars().count() > QUERY_CHARS_MAX)
    {
        let detail = format!("a search may have {QUERY_CHARS_MAX} characters: use fewer words");
        return Err(Problem::refused("too_long", detail).with("field", "q"));
    }

    // Another process may have just saved one of them.
    app.characters.refresh_casts().await;
    let worlds = app.worlds.with_placeholders();
    let mut found = tokio::task::spawn_blocking(move || query.run(&plain_viewer, &worlds))
        .await
        .map_err(|_| Problem::internal())??;

    if viewer.may_moderate() {
        for item in &mut found.items {
            if let Some(account) = item.account {
                let owner = app.store.account(AccountId(account)).await?;
                item.owner = owner.map(|owner| owner.username.to_string());
            }
        }
    }
    Ok(Json(found))
}

impl CharacterQuery {
    /// Runs the search, and returns the requested page of its results, with their most common tags.
    fn run(&self, viewer: &Viewer, worlds: &[Arc<World>]) -> Result<FoundCharacters, Problem> {
        let start = position_of(self.cursor.as_deref())?;
        let end = start.saturating_add(page_limit(self.limit)? as usize);
        let search = CastSearch::new(
            self.q.as_deref().unwrap_or_default(),
            self.tags.as_deref().unwrap_or_default(),
            self.order.unwrap_or_default(),
        );
        let mut found = search.run(self.candidates(viewer, worlds));
        let has_no_words = self
            .q
            .as_deref()
            .is_none_or(|words| words.trim().is_empty());
        if self.everybody == Some(true) && has_no_words && self.order != Some(CastOrder::Name) {
            // Publishing must not put a stranger's character ahead of the casts, so own and featured ones come first.
            found.characters.sort_by_key(|listed| {
                (
                    !viewer.owns(listed.character),
                    !listed.character.is_featured,
                )
            });
        }

        let total = found.characters.len();
        Ok(FoundCharacters {
            items: found
                .characters
                .iter()
                .take(end)
                .skip(start)
                .map(|listed| CharacterSummary::of(viewer, *listed))
                .collect(),
            total,
            tags: found
                .tags
                .into_iter()
                .take(COMMON_TAGS_MAX)
                .map(|(tag, count)| TagCount { tag, count })
                .collect(),
            next_cursor: (end < total).then(|| end.to_string()),
        })
    }

    /// The characters that the viewer may find and that pass the query's filters, each with what the viewer may see of
    /// it.
    fn candidates<'a>(
        &self,
        viewer: &'a Viewer,
        worlds: &'a [Arc<World>],
    ) -> Vec<ListedCharacter<'a>> {
        worlds
            .iter()
            .filter(|world| match self.everybody {
                Some(true) => has_talks(world),
                _ => world.has_chat() && viewer.may_meet_cast(world),
            })
            .flat_map(|world| {
                viewer.cast(world).map(|character| ListedCharacter {
                    world,
                    character,
                    shows_tags: viewer.owns(character)
                        || (character.owner.is_none() && viewer.may_meet_cast(world)),
                    shows_texts: viewer.may_read_persona(world, character),
                })
            })
            .filter(|listed| self.passes_filters(listed, viewer.owns(listed.character)))
            .collect()
    }

    /// True if a character passes the query's filters `world`, `guests`, `featured` and `own`.
    fn passes_filters(&self, listed: &ListedCharacter<'_>, is_own: bool) -> bool {
        let is_in_world = self
            .world
            .as_ref()
            .is_none_or(|name| listed.world.name.as_str() == name);
        let is_welcome_guest = is_own && self.guests == Some(true);
        let counts_as_featured = is_own || listed.character.is_featured;

        (is_in_world || is_welcome_guest)
            && self
                .featured
                .is_none_or(|wanted| wanted == counts_as_featured)
            && self.own.is_none_or(|wanted| wanted == is_own)
    }
}

impl CharacterSummary {
    /// A character as a search result. `owner` is filled in later, and only for a moderator.
    fn of(viewer: &Viewer, listed: ListedCharacter<'_>) -> Self {
        let ListedCharacter {
            world, character, ..
        } = listed;
        let card = character
            .card
            .as_ref()
            .filter(|_| viewer.may_meet_cast(world));
        let about = json::Character::about(viewer, world, character)
            .or_else(|| Some(card?.opening_words(listed.shows_texts)));

        Self {
            id: character_id(&world.name, &character.slug),
            slug: character.address().to_string(),
            name: character.name.to_string(),
            label: world.label_of(character, viewer.account()),
            world: world.name.to_string(),
            about: shorten(&about.unwrap_or_default(), ABOUT_CHARS_MAX),
            creator: shorten(listed.creator().trim(), CREATOR_CHARS_MAX),
            tags: listed
                .tags()
                .into_values()
                .take(TAGS_PER_CHARACTER_MAX)
                .collect(),
            visibility: character.visibility,
            own: viewer.owns(character),
            thumbnail: thumbnail_for(viewer, world, character),
            owner: None,
            account: character.owner.filter(|_| !viewer.owns(character)),
        }
    }
}
