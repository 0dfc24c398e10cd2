//! Resolves the character named in the path of a memory or check-in route.

use crate::access::Viewer;
use crate::auth::Person;
use crate::problem::{Problem, excerpt};
use crate::state::AppState;
use parlor_engine::companions::CompanionRules;
use parlor_engine::settings::rooms::has_talks;
use parlor_model::Slug;
use parlor_model::talks::session::character_id;
use parlor_ports::memories::Acquaintance;
use parlor_ports::retention::UsedThing;
use parlor_services::talk::error::TalkError;
use uuid::Uuid;

/// Finds a character that the person may meet, by id or slug.
pub(super) fn present(app: &AppState, person: &Person, id: &str) -> Result<Acquaintance, Problem> {
    let (world, character) = person
        .cast_view()
        .find_partner(&app.worlds, None, id)
        .ok_or_else(|| TalkError::UnknownCharacter(excerpt(id)))?;
    Ok(acquaintance(person, &world.name, &character.slug))
}

/// Like `present`, but also finds a removed character by id if memories or check-ins remain, so that they can still
/// be read and deleted.
pub(super) async fn known(
    app: &AppState,
    person: &Person,
    id: &str,
) -> Result<Acquaintance, Problem> {
    let unknown = match present(app, person, id) {
        Ok(found) => return Ok(found),
        Err(unknown) => unknown,
    };
    let store = &app.store;
    let owner = person.account.0;
    let memories = store.memories(owner, None);
    let check_ins = store.check_ins(owner);
    let remembered = memories.await?.into_iter().map(|(of, _)| of);
    let allowed = check_ins.await?.into_iter().map(|kept| kept.of);
    remembered
        .chain(allowed)
        .find(|of| id.parse() == Ok(character_id(&of.world, &of.character)))
        .ok_or(unknown)
}

/// Finds a character that may remember the person, in `world` if that is given. It may be a character of a world with
/// chats or rooms, one of the person's companions, or one whom they have met. This counts as a use of the notebook.
pub(super) async fn remembering(
    app: &AppState,
    person: &Person,
    id: &str,
    world: Option<&str>,
) -> Result<Acquaintance, Problem> {
    let is_meant = |of: &Acquaintance| world.is_none_or(|name| of.world.as_str() == name);
    let mut found = in_casts(app, person, id, world);
    if found.is_empty() {
        found = beyond_casts(app, person, id).await?;
        found.retain(is_meant);
    }
    if found.len() > 1 {
        found = narrowed_to_met(app, id, found).await?;
    }

    let of = match found.into_iter().next() {
        Some(of) => of,
        None => Some(known(app, person, id).await?)
            .filter(is_meant)
            .ok_or_else(|| TalkError::UnknownCharacter(excerpt(id)))?,
    };
    app.auth
        .record_use(of.owner, UsedThing::Notebook(of.world.clone()));
    Ok(of)
}

/// Like [`remembering`], for a request that changes what the character remembers.
pub(super) async fn editable(
    app: &AppState,
    person: &Person,
    id: &str,
    world: Option<&str>,
) -> Result<Acquaintance, Problem> {
    let of = remembering(app, person, id, world).await?;
    person.check_may_edit(&app.talks, &of.world)?;
    Ok(of)
}

/// Finds the characters with this id or slug in the worlds' casts, those of chat worlds first. If the person owns any
/// of them, only those are returned.
fn in_casts(app: &AppState, person: &Person, id: &str, name: Option<&str>) -> Vec<Acquaintance> {
    let viewer = Viewer::from(person.clone());
    let worlds = app.worlds.with_placeholders();
    let mut found: Vec<_> = worlds
        .iter()
        .filter(|world| has_talks(world) && viewer.may_meet_cast(world))
        .filter(|world| name.is_none_or(|name| world.name.as_str() == name))
        .filter_map(|world| Some((world, viewer.find(world, id)?)))
        .collect();

    if found.iter().any(|(_, me)| viewer.owns(me)) {
        found.retain(|(_, me)| viewer.owns(me));
    }
    found.sort_by_key(|(world, _)| !world.has_chat());
    found
        .into_iter()
        .map(|(world, me)| acquaintance(person, &world.name, &me.slug))
        .collect()
}

/// Finds companions, and the characters of the person's rooms that are private to somebody else or have left. A
/// companion resolves to the character of its kind.
async fn beyond_casts(
    app: &AppState,
    person: &Person,
    id: &str,
) -> Result<Vec<Acquaintance>, Problem> {
    let uuid = id.parse::<Uuid>().ok();
    let mut found = Vec::new();
    for (world, me) in app.talks.met_in_rooms(person.account.0).await? {
        let has_id = uuid.is_some_and(|uuid| {
            me.companion == Some(uuid) || character_id(&world, &me.slug) == uuid
        });
        if has_id || me.slug.as_str() == id {
            found.push(acquaintance(person, &world, &me.slug));
        }
    }

    let worlds = app.worlds.all();
    for world in worlds.iter() {
        if uuid.is_some() && matches!(CompanionRules::of(world), Ok(Some(_))) {
            let household = app.store.household(&world.name, person.account).await?;
            let meant = household
                .iter()
                .flat_map(|household| &household.companions)
                .filter(|companion| uuid == Some(companion.id));
            found.extend(
                meant.map(|companion| acquaintance(person, &world.name, &companion.character)),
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
    for of in &found {
        if app.talks.has_met(of).await? {
            met.push(of.clone());
        }
    }

    if met.len() > 1 {
        let worlds: Vec<_> = met.iter().map(|of| of.world.as_str()).collect();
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

fn acquaintance(person: &Person, world: &Slug, character: &Slug) -> Acquaintance {
    Acquaintance {
        owner: person.account.0,
        world: world.clone(),
        character: character.clone(),
    }
}
