//! The changes that a form's change brings with it, so that the rest of the world file still fits.

use super::located::{document_of, matching};
use super::switches;
use super::text_changes::{self, keys_of};
use parlor_model::text::name::SLUG_BYTES_MAX;
use parlor_model::{FactId, Slug};
use parlor_runtime::ids::random_id;
use parlor_services::world_editor::FormChange;
use parlor_world::plot::id_of_fact;
use parlor_world::{Origin, World};
use serde_json::{Value, json};
use std::collections::HashSet;
use std::sync::Arc;

/// The keys that can hold the name of a character or a place.
const NAMING_KEYS: [&str; 15] = [
    "/characters/*/friends/*",
    "/characters/*/place",
    "/characters/*/haunts/*",
    "/places/*/via",
    "/facts/*/known_by/*",
    "/facts/*/clears/*",
    "/facts/*/accuses/*",
    "/actions/*/by/*",
    "/mystery/culprit",
    "/mystery/not_suspects/*",
    "/mechanics/aside/by",
    "/mechanics/travel/incidents/*/at/*",
    "/mechanics/travel/incidents/*/who/*/*",
    "/mechanics/travel/storylines/*/scenes/*/at/*",
    "/mechanics/travel/storylines/*/who/*/*",
];

/// The lists from which a character is dropped when it is removed.
const DROPPING_KEYS: [&str; 3] = [
    "/characters/*/friends/*",
    "/mechanics/travel/incidents/*/who/*/*",
    "/mechanics/travel/storylines/*/who/*/*",
];

/// Applies a form's changes to a world file's text. `saved` returns the world as it was last saved, and
/// `former` holds the slugs that its earlier versions had.
pub fn apply_with_consequences(
    mut text: String,
    changes: Vec<FormChange>,
    saved: &dyn Fn() -> Option<Arc<World>>,
    former: &[Slug],
) -> Result<String, String> {
    let mut pending = Vec::new();
    for change in changes {
        if !has_consequences(&change) {
            pending.push(change);
            continue;
        }

        // What this change brings with it depends on the text as it is by now, so the earlier changes are applied
        // first.
        text = text_changes::apply(&text, &std::mem::take(&mut pending))?;
        if let Some(switched_text) = with_mechanic_switched(&text, &change) {
            text = switched_text;
            continue;
        }

        pending = changes_for(change, &text, saved, former);
    }

    if pending.is_empty() {
        return Ok(text);
    }
    text_changes::apply(&text, &pending)
}

/// Returns `change` together with the changes that it brings with it, given the file's current `text`.
fn changes_for(
    change: FormChange,
    text: &str,
    saved: &dyn Fn() -> Option<Arc<World>>,
    former: &[Slug],
) -> Vec<FormChange> {
    let document = document_of(text).unwrap_or_default();
    match change {
        // A mechanic that can't be switched with its comments kept is set or removed like any other table.
        change if mechanic_of(&change).is_some() => vec![change],
        FormChange::Append(pointer, mut fact) if pointer == "/facts" => {
            if let Some(keys) = fact.as_object_mut() {
                keys.entry("uid").or_insert_with(|| json!(random_id()));
            }
            vec![FormChange::Append(pointer, fact)]
        }
        FormChange::Set(ref pointer, _) | FormChange::Remove(ref pointer)
            if pointer.starts_with("/facts/") =>
        {
            let pin = fact_pin(&document, pointer, saved);
            pin.into_iter().chain([change]).collect()
        }
        FormChange::Set(pointer, slug) if pointer.ends_with("/slug") => {
            changes_for_new_slug(&document, pointer, slug)
        }
        // The remaining changes that `has_consequences` accepts set a name, or add or remove a character.
        FormChange::Set(pointer, name) => {
            changes_for_rename(&document, pointer, name, saved, former)
        }
        FormChange::Append(pointer, character) => {
            let character = complete_new_character(&document, character, saved, former);
            vec![FormChange::Append(pointer, character)]
        }
        FormChange::Remove(pointer) => changes_for_removal(&document, pointer, saved),
    }
}

/// True if a change needs more than its own edit: it switches a mechanic, adds or removes a character, adds a fact, or
/// changes something from which an identity follows.
fn has_consequences(change: &FormChange) -> bool {
    let (FormChange::Set(pointer, _)
    | FormChange::Append(pointer, _)
    | FormChange::Remove(pointer)) = change;
    let keys = keys_of(pointer).unwrap_or_default();
    let keys: Vec<_> = keys.iter().map(String::as_str).collect();
    let affects_identity = match change {
        FormChange::Set(..) => matches!(
            keys[..],
            ["characters" | "places", _, "name"]
                | ["characters", _, "slug"]
                | ["facts", _, "id" | "text"]
        ),
        FormChange::Append(..) => matches!(keys[..], ["characters" | "facts"]),
        FormChange::Remove(_) => {
            matches!(keys[..], ["characters", _] | ["facts", _, "id" | "text"])
        }
    };
    mechanic_of(change).is_some() || affects_identity
}

/// The name of the mechanic that a change switches on or off.
fn mechanic_of(change: &FormChange) -> Option<&str> {
    let (FormChange::Set(pointer, _) | FormChange::Remove(pointer)) = change else {
        return None;
    };
    let name = pointer.strip_prefix("/mechanics/")?;
    (!name.contains('/')).then_some(name)
}

/// The text after a mechanic has been switched with its comments kept, if that is possible.
fn with_mechanic_switched(text: &str, change: &FormChange) -> Option<String> {
    let name = mechanic_of(change)?;
    match change {
        FormChange::Remove(_) => switches::switch_off(text, name),
        FormChange::Set(_, settings) if *settings == json!({}) => switches::switch_on(text, name),
        _ => None,
    }
}

/// Renames a character or a place wherever the file names it. One that has been saved keeps its slug, and with that its
/// talks, its memories and its picture.
fn changes_for_rename(
    document: &Value,
    pointer: String,
    name: Value,
    saved: &dyn Fn() -> Option<Arc<World>>,
    former: &[Slug],
) -> Vec<FormChange> {
    let entry = pointer.trim_end_matches("/name").to_owned();
    let old_name = document
        .pointer(&pointer)
        .and_then(Value::as_str)
        .filter(|old| name != *old);
    let mut changes = vec![FormChange::Set(pointer, name.clone())];
    let Some(old_name) = old_name else {
        return changes;
    };

    // An entry without a written slug gets one now, if anything depends on the slug that followed from its old name.
    let mut slug = document.pointer(&format!("{entry}/slug")).cloned();
    if slug.is_none() {
        slug = slug_to_pin(document, &entry, old_name, &name, saved, former).map(Value::String);
        changes.extend(
            slug.clone()
                .map(|slug| FormChange::Set(format!("{entry}/slug"), slug)),
        );
    }

    // While two entries have the same name, what uses that name means the one that is not being renamed.
    let namesakes = ["/characters/*/name", "/places/*/name"]
        .into_iter()
        .flat_map(|pattern| matching(document, pattern))
        .filter(|(_, name)| *name == old_name)
        .count();
    if namesakes > 1 {
        return changes;
    }

    // References are changed to the slug if there is one. It stays right while a name is being typed, even if that name
    // is empty or somebody else's for a moment.
    let reference = slug.unwrap_or(name);
    let references = NAMING_KEYS
        .iter()
        .flat_map(|pattern| matching(document, pattern))
        .filter(|(_, value)| *value == old_name);
    changes.extend(references.map(|(pointer, _)| FormChange::Set(pointer, reference.clone())));
    changes
}

/// The slug to write into the renamed character or place at the pointer `entry`: the one that it had under `old_name`,
/// if that is still needed and free, or else one that keeps a character from taking over another's.
fn slug_to_pin(
    document: &Value,
    entry: &str,
    old_name: &str,
    new_name: &Value,
    saved: &dyn Fn() -> Option<Arc<World>>,
    former: &[Slug],
) -> Option<String> {
    let old_slug = saved_slug(saved, entry, old_name)
        .or_else(|| slug_in_use(document, old_name))
        .filter(|slug| !belongs_to_another(document, entry, slug));
    if old_slug.is_some() || !entry.starts_with("/characters/") {
        return old_slug;
    }
    slug_for_successor(document, new_name.as_str()?, saved, former)
}

/// True if `slug` belongs to another entry of the same list than `entry`. If no entry has written it down, it belongs
/// to the first one with this entry's name, because new entries are appended.
fn belongs_to_another(document: &Value, entry: &str, slug: &str) -> bool {
    let (list, _) = entry.rsplit_once('/').unwrap_or_default();
    let name = document.pointer(&format!("{entry}/name"));
    let entries = matching(document, &format!("{list}/*"));
    entries
        .iter()
        .find(|(_, other)| other["slug"] == slug)
        .or_else(|| {
            entries
                .iter()
                .find(|(_, other)| other.get("slug").is_none() && other.get("name") == name)
        })
        .is_some_and(|(pointer, _)| pointer != entry)
}

/// The slug that the place or the character with this name has in the saved world. `entry` is its pointer.
fn saved_slug(saved: &dyn Fn() -> Option<Arc<World>>, entry: &str, name: &str) -> Option<String> {
    let world = saved()?;
    if entry.starts_with("/places/") {
        let place = world.places.iter().find(|place| place.name == *name)?;
        return Some(place.slug.to_string());
    }
    Some(world.character_named(name)?.slug.to_string())
}

/// A slug for a new character whose name would give it that of another, who has been renamed or removed from the text.
fn slug_for_successor(
    document: &Value,
    name: &str,
    saved: &dyn Fn() -> Option<Arc<World>>,
    former: &[Slug],
) -> Option<String> {
    let names = matching(document, "/characters/*/name");
    if names.iter().any(|(_, other)| **other == name) {
        return None;
    }

    let world = saved()?;
    let derived = Slug::of_name(name);
    let predecessor = world
        .character_named(name)
        .or_else(|| world.character(derived.as_ref()?))
        .filter(|who| who.origin == Origin::World)?;
    let written_slugs = matching(document, "/characters/*/slug");
    let free_slug = numbered_slug(derived.as_ref().unwrap_or(&predecessor.slug), |slug| {
        world.character(slug).is_none()
            && !former.contains(slug)
            && written_slugs
                .iter()
                .all(|(_, other)| **other != slug.as_str())
    });
    Some(free_slug.to_string())
}

/// The first free one of `slug-2`, `slug-3` and so on.
pub(crate) fn numbered_slug(slug: &Slug, is_free: impl Fn(&Slug) -> bool) -> Slug {
    let text = slug.as_str();
    // The stem leaves space for a hyphen and the number.
    let stem = text[..text.len().min(SLUG_BYTES_MAX - 8)].trim_end_matches('-');
    (2..1_000_000)
        .filter_map(|number| Slug::new(format!("{stem}-{number}")).ok())
        .find(is_free)
        .unwrap_or_else(|| random_id().into())
}

/// The changes for a slug that is typed into the form. References to the old slug follow it, unless another character
/// has written that slug down.
fn changes_for_new_slug(document: &Value, pointer: String, slug: Value) -> Vec<FormChange> {
    let old_slug = document
        .pointer(pointer.trim_end_matches("/slug"))
        .and_then(slug_of_entry);
    let written_slugs = matching(document, "/characters/*/slug");
    let old_slug_to_replace = old_slug.filter(|old| {
        let belongs_to_another = written_slugs
            .iter()
            .any(|(other_pointer, other)| *other_pointer != pointer && **other == old.as_str());
        !belongs_to_another
    });

    match (old_slug_to_replace, slug.as_str()) {
        (Some(old), Some(new)) => slug_change(document, pointer, &old, new),
        _ => vec![FormChange::Set(pointer, slug)],
    }
}

/// The slug that an entry has written down, or else the one that follows from its name.
fn slug_of_entry(entry: &Value) -> Option<String> {
    match entry["slug"].as_str() {
        Some(slug) => Some(slug.to_owned()),
        None => Some(Slug::of_name(entry["name"].as_str()?)?.to_string()),
    }
}

/// Sets the slug at `pointer`, and changes the character's `old` one wherever the file has it.
pub(crate) fn slug_change(
    document: &Value,
    pointer: String,
    old: &str,
    new: &str,
) -> Vec<FormChange> {
    let mut changes = vec![FormChange::Set(pointer, json!(new))];
    if old == new {
        return changes;
    }

    let references = NAMING_KEYS
        .iter()
        .flat_map(|pattern| matching(document, pattern))
        .filter(|(_, value)| **value == old);
    changes.extend(references.map(|(pointer, _)| FormChange::Set(pointer, json!(new))));

    // Here the slug is a key, or the end of one. Such an entry is written again under its new key, and the old one is
    // removed.
    let replies = matching(document, &format!("/facts/*/replies/{old}"));
    let reply_pointers = replies.into_iter().map(|(pointer, _)| pointer);
    for pointer in reply_pointers.chain(opinions_about(document, old)) {
        let value = document.pointer(&pointer).cloned().unwrap_or_default();
        let stem = pointer.strip_suffix(old).unwrap_or(&pointer);
        changes.push(FormChange::Set(format!("{stem}{new}"), value));
        changes.push(FormChange::Remove(pointer));
    }
    changes
}

/// Gives a uid of its own to each fact whose id or text would give it the one that another fact has pinned.
pub fn uids_for_successors(document: &Value) -> Vec<FormChange> {
    let pinned: HashSet<FactId> = matching(document, "/facts/*/uid")
        .into_iter()
        .filter_map(|(_, uid)| uid.as_str()?.parse().ok())
        .collect();
    let world = document["world"]["name"].as_str().unwrap_or_default();

    matching(document, "/facts/*")
        .into_iter()
        .filter(|(_, fact)| {
            let name = fact["id"].as_str().or(fact["text"].as_str());
            fact.get("uid").is_none()
                && name.is_some_and(|name| pinned.contains(&id_of_fact(world, name)))
        })
        .map(|(entry, _)| FormChange::Set(format!("{entry}/uid"), json!(random_id())))
        .collect()
}

/// A fact without a uid is identified by its id or its text. Before the key at `pointer` changes one of those, this
/// writes down the uid that the saved fact has, so that players still know it.
fn fact_pin(
    document: &Value,
    pointer: &str,
    saved: &dyn Fn() -> Option<Arc<World>>,
) -> Option<FormChange> {
    let (entry, _) = pointer.rsplit_once('/')?;
    let table = document.pointer(entry)?;
    if table.get("uid").is_some() {
        return None;
    }

    let text = table["text"].as_str()?;
    let world = saved()?;
    let id = table["id"].as_str();
    let fact = world
        .plot
        .facts
        .all()
        .find(|fact| fact.text == text.trim() && fact.name.as_deref() == id)?;
    Some(FormChange::Set(format!("{entry}/uid"), json!(fact.id)))
}

/// The slug that follows from a name, if the file already refers to it.
fn slug_in_use(document: &Value, name: &str) -> Option<String> {
    let slug = Slug::of_name(name)?.to_string();
    let mut references = NAMING_KEYS
        .iter()
        .flat_map(|pattern| matching(document, pattern));
    let is_named = slug != name && references.any(|(_, value)| *value == slug.as_str());
    (is_named || !opinions_about(document, &slug).is_empty()).then_some(slug)
}

/// The pointers of the answers that others give when they are asked about a character.
fn opinions_about(document: &Value, slug: &str) -> Vec<String> {
    ["/characters/*/answers", "/answers"]
        .iter()
        .flat_map(|table| matching(document, &format!("{table}/about-{slug}")))
        .map(|(pointer, _)| pointer)
        .collect()
}

/// Removes a character, its roles, and the bonds that the others have with it. Facts and actions that name it are left
/// to the author, whom the check leads there: a fact that nobody knows is a change to the story.
fn changes_for_removal(
    document: &Value,
    pointer: String,
    saved: &dyn Fn() -> Option<Arc<World>>,
) -> Vec<FormChange> {
    let character = document.pointer(&pointer).unwrap_or(&Value::Null);
    let name = character["name"].as_str().unwrap_or_default();
    let slug = character["slug"]
        .as_str()
        .map(str::to_owned)
        .or_else(|| saved_slug(saved, &pointer, name))
        .or_else(|| Some(Slug::of_name(name)?.to_string()))
        .unwrap_or_default();

    // The references are to a namesake, who stays.
    if belongs_to_another(document, &pointer, &slug) {
        return vec![FormChange::Remove(pointer)];
    }

    // List entries are removed from the back, so that the pointers of the remaining ones stay valid.
    DROPPING_KEYS
        .iter()
        .flat_map(|pattern| matching(document, pattern))
        .rev()
        .filter(|(_, listed)| *listed == name || *listed == slug.as_str())
        .map(|(pointer, _)| pointer)
        .chain(opinions_about(document, &slug))
        .chain([pointer.clone()])
        .map(FormChange::Remove)
        .collect()
}

/// Gives a new character a name that nobody else has, and the first one's dialect and home unless it has its own.
fn complete_new_character(
    document: &Value,
    mut character: Value,
    saved: &dyn Fn() -> Option<Arc<World>>,
    former: &[Slug],
) -> Value {
    if let Some(keys) = character.as_object_mut() {
        if let Some(Value::String(name)) = keys.get_mut("name") {
            *name = free_name(document, name);
            if let Some(slug) = slug_for_successor(document, name, saved, former) {
                keys.entry("slug").or_insert(json!(slug));
            }
        }
        for key in ["dialect", "place"] {
            if let Some(usual) = document["characters"][0][key].as_str() {
                keys.entry(key).or_insert_with(|| json!(usual));
            }
        }
    }
    character
}

/// `name`, or else the first of "name 2", "name 3" and so on that no character has.
fn free_name(document: &Value, name: &str) -> String {
    let taken = matching(document, "/characters/*/name");
    // There are more candidates than characters, so one is always free.
    let numbered = (2..taken.len() + 3).map(|number| format!("{name} {number}"));
    std::iter::once(name.to_owned())
        .chain(numbered)
        .find(|name| taken.iter().all(|(_, other)| **other != *name))
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::load_from;
    use std::collections::BTreeMap;

    const TEXT: &str = "[world]\nname = \"w\"\n[dialects.a]\nkind = \"gibberish\"\n[dialects.b]\nkind = \"gibberish\"\n\
        [[characters]]\nname = \"Ada\"\ndialect = \"b\"\nfriends = [\"Bo\", \"Cy\"]\nanswers = { about-bo = [\"Fine.\"] }\n\
        [[characters]]\nname = \"Bo\"\ndialect = \"a\"\n[[characters]]\nname = \"Cy\"\ndialect = \"a\"\n";

    fn load(text: &str) -> Arc<World> {
        load_from("w.toml", text, &BTreeMap::new()).unwrap().0
    }

    fn changed(changes: Vec<FormChange>) -> Arc<World> {
        load(&apply_with_consequences(TEXT.to_owned(), changes, &|| Some(load(TEXT)), &[]).unwrap())
    }

    fn rename(index: usize, name: &str) -> FormChange {
        FormChange::Set(format!("/characters/{index}/name"), json!(name))
    }

    #[test]
    fn a_saved_character_keeps_its_slug_and_its_friends_when_it_is_renamed() {
        let world = changed(vec![rename(1, ""), rename(1, "Cy"), rename(1, "Boris")]);
        assert_eq!(
            (world.cast[1].name.as_str(), world.cast[1].slug.as_str()),
            ("Boris", "bo")
        );
        assert_eq!(
            world.cast[0].friends,
            [world.cast[1].slug.clone(), world.cast[2].slug.clone()]
        );
    }

    #[test]
    fn a_new_character_gets_a_dialect_and_the_slug_of_its_final_name() {
        let new = FormChange::Append("/characters".to_owned(), json!({ "name": "New" }));
        let world = changed(vec![new, rename(3, "Dora")]);
        assert_eq!(
            (world.cast[3].slug.as_str(), world.cast[3].dialect.as_str()),
            ("dora", "b")
        );
    }

    #[test]
    fn a_saved_character_keeps_its_slug_and_friends_when_a_new_namesake_is_renamed_or_removed() {
        for last in [
            rename(3, "Bob"),
            FormChange::Remove("/characters/3".to_owned()),
        ] {
            let new = FormChange::Append("/characters".to_owned(), json!({ "name": "New" }));
            let world = changed(vec![new, rename(3, "Bo"), last]);
            assert_eq!(world.cast[1].slug.as_str(), "bo");
            assert_eq!(world.cast[0].friends[0], world.cast[1].slug);
        }
    }

    #[test]
    fn a_new_character_keeps_its_bonds_when_it_is_renamed() {
        let new = FormChange::Append("/characters".to_owned(), json!({ "name": "New" }));
        let bond = FormChange::Append("/characters/0/friends".to_owned(), json!("new"));
        let world = changed(vec![new, bond, rename(3, "Dora")]);
        assert_eq!(world.cast[3].name, "Dora");
        assert!(world.cast[0].friends.contains(&world.cast[3].slug));
    }

    #[test]
    fn a_new_character_gets_a_number_if_its_name_is_taken() {
        let new = FormChange::Append("/characters".to_owned(), json!({ "name": "Bo" }));
        assert_eq!(changed(vec![new]).cast[3].name, "Bo 2");
    }

    #[test]
    fn a_mechanic_that_is_switched_off_and_on_keeps_its_lines() {
        let text = format!("[mechanics.gossip]\nprobability = 0.5 # often\n{TEXT}");
        let pointer = "/mechanics/gossip".to_owned();
        let changes = vec![
            FormChange::Remove(pointer.clone()),
            FormChange::Set(pointer, json!({})),
        ];
        assert_eq!(
            apply_with_consequences(text.clone(), changes, &|| None, &[]),
            Ok(text)
        );
    }

    #[test]
    fn removing_a_character_removes_it_from_lists_of_friends() {
        let world = changed(vec![FormChange::Remove("/characters/1".to_owned())]);
        assert_eq!(world.cast[0].friends, [world.cast[1].slug.clone()]);
    }
}
