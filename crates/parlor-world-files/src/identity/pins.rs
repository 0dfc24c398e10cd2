//! The changes that write identities into a world's text.

use super::{WorldIdentities, file_cast};
use crate::{located, references, text_changes};
use parlor_model::Slug;
use parlor_ports::world_records::WorldOutline;
use parlor_runtime::ids::random_id;
use parlor_services::world_editor::{FormChange, WORLD_TEXT_BYTES_MAX};
use parlor_world::World;
use serde_json::{Value, json};
use std::collections::HashSet;

/// Pins the world and all that is in it, as they are now.
pub fn for_new_world(world: &World, document: &Value) -> Vec<FormChange> {
    let empty_outline = WorldOutline {
        uid: world.uid.or_else(|| Some(random_id())),
        ..WorldOutline::default()
    };
    for_edit(
        world,
        document,
        &WorldIdentities::as_written(world),
        &empty_outline,
    )
}

/// Pins each character whose table has no `slug` to the one in `identities`.
pub fn for_missing_slugs(document: &Value, identities: &WorldIdentities) -> Vec<FormChange> {
    (identities.cast.iter().enumerate())
        .filter(|(index, _)| document["characters"][*index].get("slug").is_none())
        .map(|(index, slug)| FormChange::Set(slug_pointer(index), json!(slug)))
        .collect()
}

/// The text of a world with a `slug` for each character, so that renaming one keeps its talks. A text that would become
/// too long for the page is returned unchanged.
pub fn text_with_slugs(world: &World, text: &str) -> String {
    let document = located::document_of(text).unwrap_or_default();
    let changes = for_missing_slugs(&document, &WorldIdentities::as_written(world));
    text_changes::apply(text, &changes)
        .ok()
        .filter(|pinned| pinned.len() <= WORLD_TEXT_BYTES_MAX)
        .unwrap_or_else(|| text.to_owned())
}

/// Pins what is new in a version, and what would otherwise get another identity. The rest of the text stays as it is.
pub fn for_edit(
    world: &World,
    document: &Value,
    identities: &WorldIdentities,
    before: &WorldOutline,
) -> Vec<FormChange> {
    let mut changes = for_other_slugs(world, document, identities);
    if let Some(uid) = before.uid.filter(|uid| world.uid != Some(*uid)) {
        changes.push(FormChange::Set("/world/uid".to_owned(), json!(uid)));
    }

    let earlier_slugs: HashSet<_> = before.cast.iter().map(|who| &who.slug).collect();
    for (index, slug) in identities.cast.iter().enumerate() {
        if !earlier_slugs.contains(slug) && document["characters"][index].get("slug").is_none() {
            changes.push(FormChange::Set(slug_pointer(index), json!(slug)));
        }
    }

    let earlier_ids: HashSet<_> = before.facts.iter().map(|fact| fact.id).collect();
    let facts = world.plot.facts.all().zip(&identities.facts);
    for (index, (fact, id)) in facts.enumerate() {
        let is_new = !earlier_ids.contains(id) && document["facts"][index].get("uid").is_none();
        if is_new || fact.id != *id {
            changes.push(FormChange::Set(uid_pointer(index), json!(id)));
        }
    }
    changes
}

/// Pins the characters whose slugs don't follow from their names.
pub fn for_other_slugs(
    world: &World,
    document: &Value,
    identities: &WorldIdentities,
) -> Vec<FormChange> {
    other_slugs(world, identities)
        .flat_map(|(index, written, slug)| {
            // If another character gets the written slug, the references to it still mean that one.
            let old = if identities.cast.contains(written) {
                slug
            } else {
                written
            };
            references::slug_change(document, slug_pointer(index), old.as_str(), slug.as_str())
        })
        .collect()
}

/// The characters that get another slug than their file gives them. Each item is the character's index, the slug from
/// the file, and the slug that it gets.
pub fn other_slugs<'a>(
    world: &'a World,
    identities: &'a WorldIdentities,
) -> impl Iterator<Item = (usize, &'a Slug, &'a Slug)> {
    file_cast(world)
        .zip(&identities.cast)
        .enumerate()
        .map(|(index, (who, slug))| (index, &who.slug, slug))
        .filter(|(_, written, slug)| written != slug)
}

pub(super) fn slug_pointer(index: usize) -> String {
    format!("/characters/{index}/slug")
}

pub(super) fn uid_pointer(index: usize) -> String {
    format!("/facts/{index}/uid")
}
