//! Resolves the character named in the path of a memory or check-in route.

use crate::access::Viewer;
use crate::auth::Person;
use crate::described::IntoParams;
use crate::problem::{Problem, excerpt};
use crate::state::AppState;
use parlor_engine::companions::CompanionRules;
use parlor_engine::settings::rooms::has_talks;
use parlor_model::talks::session::character_id;
use parlor_model::{ConversationId, Slug};
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::Notebook;
use parlor_ports::retention::UsedThing;
use parlor_services::talk::error::TalkError;
use serde::Deserialize;
use uuid::Uuid;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct MemoryQuery {
    /// Slug of the world, if several have a character with this slug.
    pub(super) world: Option<String>,
    /// Id of a chat or a room, for the memory that this talk uses. One that recalls no other talk has its own.
    pub(super) talk: Option<Uuid>,
}

/// Finds a character that the person may meet, by id or slug.
pub(super) fn find_present(
    app: &AppState,
    person: &Person,
    id: &str,
) -> Result<Acquaintance, Problem> {
    let (world, character) = person
        .cast_view()
        .find_partner(&app.worlds, None, id)
        .ok_or_else(|| TalkError::UnknownCharacter(excerpt(id)))?;
    Ok(acquaintance_with(person, &world.name, &character.slug))
}

/// Like [`find_present`], but also finds a removed character by id if memories or check-ins remain, so that they
/// can still be read and deleted.
pub(super) async fn find_present_or_removed(
    app: &AppState,
    person: &Person,
    id: &str,
) -> Result<Acquaintance, Problem> {
    let not_found = match find_present(app, person, id) {
        Ok(found) => return Ok(found),
        Err(not_found) => not_found,
    };
    let store = &app.store;
    let owner = person.account.0;
    let memories = store.memories(owner, None);
    let check_ins = store.check_ins(owner);
    let remembered = memories.await?.into_iter().map(|(candidate, _)| candidate);
    let with_check_ins = check_ins
        .await?
        .into_iter()
        .map(|check_in| check_in.acquaintance);
    remembered
        .chain(with_check_ins)
        .find(|candidate| id.parse() == Ok(character_id(&candidate.world, &candidate.character)))
        .ok_or(not_found)
}

/// Finds a character that may remember the person, in `world` if that is given. It may be a character of a world with
/// chats or rooms, one of the person's companions, or one whom they have met. This counts as a use of the notebook.
async fn find_remembering(
    app: &AppState,
    person: &Person,
    id: &str,
    world: Option<&str>,
) -> Result<Acquaintance, Problem> {
    let is_in_named_world =
        |candidate: &Acquaintance| world.is_none_or(|name| candidate.world.as_str() == name);
    // Search the casts first, and then the person's companions and rooms. If several match, those whom they have met
    // come first.
    let mut found = find_in_casts(app, person, id, world);
    if found.is_empty() {
        found = find_beyond_casts(app, person, id).await?;
        found.retain(is_in_named_world);
    }
    if found.len() > 1 {
        found = narrowed_to_met(app, id, found).await?;
    }

    let acquaintance = match found.into_iter().next() {
        Some(acquaintance) => acquaintance,
        None => {
            let fallback = find_present_or_removed(app, person, id).await?;
            if !is_in_named_world(&fallback) {
                return Err(TalkError::UnknownCharacter(excerpt(id)).into());
            }
            fallback
        }
    };
    app.auth.record_use(
        acquaintance.owner,
        UsedThing::Notebook(acquaintance.world.clone()),
    );
    Ok(acquaintance)
}

/// Finds the notebook that a character uses in the talk that the query names, or else its common one.
pub(super) async fn find_notebook(
    app: &AppState,
    person: &Person,
    id: &str,
    query: &MemoryQuery,
) -> Result<Notebook, Problem> {
    let Some(talk) = query.talk else {
        return Ok(find_remembering(app, person, id, query.world.as_deref())
            .await?
            .into());
    };
    let talk = app
        .talks
        .find(person.account.0, ConversationId(talk).into())
        .await?;
    let acquaintance = find_remembering(app, person, id, Some(talk.world.as_str())).await?;
    if !Acquaintance::all_in(&talk).contains(&acquaintance) {
        return Err(TalkError::UnknownMember(excerpt(id)).into());
    }
    Ok(app.talks.notebook_in(acquaintance, talk))
}

/// Like [`find_notebook`], for a request that changes what the character remembers.
pub(super) async fn find_editable(
    app: &AppState,
    person: &Person,
    id: &str,
    query: &MemoryQuery,
) -> Result<Notebook, Problem> {
    let notebook = find_notebook(app, person, id, query).await?;
    person.check_may_edit(&app.talks, &notebook.acquaintance.world)?;
    Ok(notebook)
}

/// Finds the characters with this id or slug in the worlds' casts, those of chat worlds first. If the person owns any
/// of them, only those are returned.
fn find_in_casts(
    app: &AppState,
    person: &Person,
    id: &str,
    world_name: Option<&str>,
) -> Vec<Acquaintance> {
    let viewer = Viewer::from(person.clone());
    let worlds = app.worlds.with_placeholders();
    let mut found: Vec<_> = worlds
        .iter()
        .filter(|world| has_talks(world) && viewer.may_meet_cast(world))
        .filter(|world| world_name.is_none_or(|name| world.name.as_str() == name))
        .filter_map(|world| Some((world, viewer.find(world, id)?)))
        .collect();

    if found.iter().any(|(_, character)| viewer.owns(character)) {
        found.retain(|(_, character)| viewer.owns(character));
    }
    found.sort_by_key(|(world, _)| !world.has_chat());
    found
        .into_iter()
        .map(|(world, character)| acquaintance_with(person, &world.name, &character.slug))
        .collect()
}

/// Finds companions, and the characters of the person's rooms that are private to somebody else or have left. A
/// companion resolves to the character of its kind.
async fn find_beyond_casts(
    app: &AppState,
    person: &Person,
    id: &str,
) -> Result<Vec<Acquaintance>, Problem> {
    let uuid = id.parse::<Uuid>().ok();
    let mut found = Vec::new();
    for (world, character) in app.talks.met_in_rooms(person.account.0).await? {
        let has_id = uuid.is_some_and(|uuid| {
            character.companion == Some(uuid) || character_id(&world, &character.slug) == uuid
        });
        if has_id || character.slug.as_str() == id {
            found.push(acquaintance_with(person, &world, &character.slug));
        }
    }

    // A companion is found only by its id.
    let worlds = app.worlds.all();
    for world in worlds.iter() {
        if uuid.is_some() && matches!(CompanionRules::of(world), Ok(Some(_))) {
            let household = app.store.household(&world.name, person.account).await?;
            let matching = household
                .iter()
                .flat_map(|household| &household.companions)
                .filter(|companion| uuid == Some(companion.id));
            found.extend(
                matching
                    .map(|companion| acquaintance_with(person, &world.name, &companion.character)),
            );
        }
    }

    found.sort_by(|one, other| one.world.cmp(&other.world));
    found.dedup();
    Ok(found)
}

/// Narrows characters that share a slug to the one whom the person has talked with. Returns all of them if the person
/// has met none, and fails if they have met several.
async fn narrowed_to_met(
    app: &AppState,
    id: &str,
    found: Vec<Acquaintance>,
) -> Result<Vec<Acquaintance>, Problem> {
    let mut met = Vec::new();
    for candidate in &found {
        if app.talks.has_met(candidate).await? {
            met.push(candidate.clone());
        }
    }

    if met.len() > 1 {
        let worlds: Vec<_> = met
            .iter()
            .map(|candidate| candidate.world.as_str())
            .collect();
        let detail = format!(
            "you have talked with a '{}' in several worlds ({}): add '?world=' with the one you mean, or use the \
             character's id",
            excerpt(id),
            worlds.join(", ")
        );
        return Err(Problem::conflict("ambiguous_character", detail));
    }
    Ok(if met.is_empty() { found } else { met })
}

fn acquaintance_with(person: &Person, world: &Slug, character: &Slug) -> Acquaintance {
    Acquaintance {
        owner: person.account.0,
        world: world.clone(),
        character: character.clone(),
    }
}
