//! Resolves the character named in the path of a memory or check-in route.

use crate::access::Viewer;
use crate::auth::Person;
use crate::problem::{Problem, excerpt};
use crate::state::AppState;
use crate::ws::endpoint::find;
use parlor_model::session::character_id;
use parlor_ports::chat::ChatError;
use parlor_ports::memories::Acquaintance;

/// Finds a character that the person may meet, by id or slug.
pub(super) fn present(app: &AppState, person: &Person, id: &str) -> Result<Acquaintance, Problem> {
    let found = find(&Viewer::from(person.clone()), &app.worlds, None, id);
    let unknown = || ChatError::UnknownCharacter(excerpt(id));
    let (world, character) = found.ok_or_else(unknown)?;
    Ok(Acquaintance {
        owner: person.account.0,
        world: world.name.clone(),
        character: character.slug.clone(),
    })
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
    let (store, owner) = (&app.store, person.account.0);
    let (memories, check_ins) = (store.memories(owner, None), store.check_ins(owner));
    let remembered = memories.await?.into_iter().map(|(of, _)| of);
    let allowed = check_ins.await?.into_iter().map(|kept| kept.of);
    let is_meant = |of: &Acquaintance| id.parse() == Ok(character_id(&of.world, &of.character));
    remembered.chain(allowed).find(is_meant).ok_or(unknown)
}
