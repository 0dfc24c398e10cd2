//! What a person has in worlds that don't run now, so that it doesn't look deleted.

use crate::auth::Person;
use crate::described::ToSchema;
use crate::json::List;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_cards::Visibility;
use parlor_macros::operation;
use parlor_model::Slug;
use parlor_model::talks::session::character_id;
use parlor_ports::talks::{TalkSelection, for_each_talk};
use parlor_services::rooms::ROOMS_LISTED_MAX;
use parlor_world::World;
use serde::Serialize;
use std::collections::BTreeMap;
use uuid::Uuid;

/// A world that doesn't run now, and in which the caller has characters or talks.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ClosedWorld {
    /// Its slug.
    name: String,
    /// Its display name. For a world whose file the server doesn't have, this is the slug.
    title: String,
    /// The caller's own characters, and those with whom the caller has a chat.
    characters: Vec<ClosedCharacter>,
}

/// A character of a world that doesn't run now.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ClosedCharacter {
    /// The `character_id` of the chats with them.
    id: Uuid,
    /// Display name. If it stands only in a world file that the server doesn't have, it is made from the slug.
    name: String,
    /// True for a character of the caller's own.
    own: bool,
}

/// How the caller knows a character.
enum ClosedTie {
    Owns { name: String },
    ChatsWith { address: Slug },
}

/// Your characters and talks in closed worlds
///
/// A world is closed if the operator closed it, or started the server without it. Nothing in it is deleted. Your own
/// characters go on talking with you, and all other talks there wait until it runs again.
#[operation(get, path = "/me/closed-worlds", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    responses((status = 200, body = List<ClosedWorld>, description = "All of them, by slug.")))]
pub(crate) async fn closed_worlds(
    person: Person,
    State(app): State<AppState>,
) -> Result<Json<List<ClosedWorld>>, Problem> {
    let owner = person.account.0;
    let mut ties = ties_of(&app, owner).await?;
    ties.retain(|world, _| app.worlds.get(world).is_none_or(|world| world.is_closed()));
    // The worlds that the server could open are read only for their titles and the names of their characters.
    let openable = match &app.bundled_worlds {
        Some(bundled) if !ties.is_empty() => bundled.list().await,
        _ => Vec::new(),
    };

    let mut items = Vec::new();
    for (world_slug, character_ties) in ties {
        let world = openable
            .iter()
            .map(|openable| &*openable.world)
            .find(|world| world.name == world_slug);

        let characters = closed_characters(&app, &world_slug, world, character_ties).await?;

        items.push(ClosedWorld {
            name: world_slug.to_string(),
            title: world.map_or_else(|| world_slug.to_string(), |world| world.title.clone()),
            characters,
        });
    }
    Ok(Json(List::whole(items)))
}

/// The characters of a closed world to whom the person has these `ties`, sorted by name. One whose name can't be found
/// is left out. `world` is the world's definition, if the server can open it.
async fn closed_characters(
    app: &AppState,
    world_slug: &Slug,
    world: Option<&World>,
    ties: impl IntoIterator<Item = (Slug, ClosedTie)>,
) -> Result<Vec<ClosedCharacter>, Problem> {
    let mut characters = Vec::new();
    for (character_slug, tie) in ties {
        let own = matches!(tie, ClosedTie::Owns { .. });
        let name = match tie {
            ClosedTie::Owns { name } => Some(name),
            ClosedTie::ChatsWith { address } => {
                match app.store.kept_card(world_slug, &character_slug).await? {
                    Some(stored) => name_on_card(&stored.card),
                    None => name_in_file(world, &character_slug, &address),
                }
            }
        };
        let id = character_id(world_slug, &character_slug);
        characters.extend(name.map(|name| ClosedCharacter { id, name, own }));
    }
    characters.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(characters)
}

/// Every world in which a person has something, with their characters and chat partners there.
async fn ties_of(
    app: &AppState,
    owner: Uuid,
) -> Result<BTreeMap<Slug, BTreeMap<Slug, ClosedTie>>, Problem> {
    let mut ties: BTreeMap<_, BTreeMap<_, _>> = BTreeMap::new();
    // A room only makes its world appear in the list, and adds no characters.
    for room in app.store.rooms_of(owner, ROOMS_LISTED_MAX).await? {
        ties.entry(room.world.clone()).or_default();
    }

    for_each_talk(&*app.store, owner, &TalkSelection::Chats, |chat| {
        if let Some((partner, details)) = chat.partner().zip(chat.chat_details.as_ref()) {
            let address = details.address.clone();
            let in_world = ties.entry(chat.world.clone()).or_default();
            in_world.insert(partner.clone(), ClosedTie::ChatsWith { address });
        }
    })
    .await?;

    // This replaces the tie of a chat with the same character.
    for own in app.store.characters_of(owner).await? {
        let in_world = ties.entry(own.world).or_default();
        in_world.insert(own.slug, ClosedTie::Owns { name: own.name });
    }
    Ok(ties)
}

/// The name on somebody else's card, unless they have made it private.
fn name_on_card(json: &str) -> Option<String> {
    let card = parlor_import::card::from_json(json.as_bytes()).ok()?;
    (card.parlor_extension().visibility != Visibility::Private).then(|| card.name())
}

/// The name of a character that has no card in the store; `None` if it was deleted.
fn name_in_file(world: Option<&World>, slug: &Slug, address: &Slug) -> Option<String> {
    if let Some(world) = world {
        let character = world
            .character(slug)
            .filter(|character| character.is_accessible_to(None))?;
        return Some(character.name.to_string());
    }

    // The world's file is unknown, so the name is made from the slug. An address that differs from the slug shows that
    // the character came from the store, and so has been deleted.
    (slug == address).then(|| {
        let words: Vec<_> = slug.as_str().split('-').map(capitalized).collect();
        words.join(" ")
    })
}

fn capitalized(word: &str) -> String {
    let mut letters = word.chars();
    letters
        .next()
        .into_iter()
        .flat_map(char::to_uppercase)
        .chain(letters)
        .collect()
}
