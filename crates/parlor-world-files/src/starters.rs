//! The texts and files that a new world starts with, for `parlor new` and for the page.

use super::bundle::WorldBundle;
use super::confinement::{
    OutsideKind, OutsideName, attachments_dir, is_own_bus_name, outside_names,
};
use super::{WorldLocation, located, packing, text_changes};
use crate::bundled;
use anyhow::{Context, anyhow, ensure};
use parlor_cards::Card;
use parlor_import::card::read_uploaded_card;
use parlor_model::Slug;
use parlor_model::text::name::NAME_CHARS_MAX;
use parlor_model::text::spelling::shorten;
use parlor_services::world_editor::{FormChange, WORLD_TEXT_BYTES_MAX};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use std::collections::HashSet;

/// The maximum number of cards that a world is made from.
const CARDS_MAX: usize = 100;
/// The grammar in which characters from cards speak when there is no model.
const GENERAL_VOICE: &str = "general-voice.json";

/// A new world, with a sentence for everything that had to be changed.
#[derive(Default)]
pub struct StartedWorld {
    pub bundle: WorldBundle,
    pub notes: Vec<String>,
}

impl StartedWorld {
    pub fn of_text(text: String) -> Self {
        Self {
            bundle: WorldBundle {
                text,
                ..WorldBundle::default()
            },
            notes: Vec::new(),
        }
    }

    pub fn remove_uid(&mut self) -> anyhow::Result<()> {
        let document = located::document_of(&self.bundle.text).unwrap_or_default();
        if document["world"].get("uid").is_none() {
            return Ok(());
        }
        self.change(&[FormChange::Remove("/world/uid".to_owned())])
    }

    pub fn change(&mut self, changes: &[FormChange]) -> anyhow::Result<()> {
        self.bundle.text =
            text_changes::apply(&self.bundle.text, changes).map_err(|why| anyhow!(why))?;
        Ok(())
    }
}

/// A world of two characters who talk to each other or, `for_chat`, of one whom people talk with.
pub fn from_template(name: &Slug, title: &str, for_chat: bool) -> anyhow::Result<StartedWorld> {
    let template = if for_chat {
        "new-chat.toml.template"
    } else {
        "new.toml.template"
    };
    fill_template(template, name, title).map(StartedWorld::of_text)
}

/// A bundled template with the world's name and title filled in. The title is escaped for a TOML string.
fn fill_template(template: &str, name: &Slug, title: &str) -> anyhow::Result<String> {
    let template = bundled::text(template).context("the template is missing from this program")?;
    let title = title
        .replace(char::is_control, "")
        .replace('\\', "\\\\")
        .replace('"', "\\\"");
    Ok(template
        .replace("{{name}}", name.as_str())
        .replace("{{title}}", &title))
}

/// A world whose cast comes from cards. Each card is given with its file's name, for messages.
pub fn from_cards(
    name: &Slug,
    title: &str,
    cards: Vec<(String, Vec<u8>)>,
) -> anyhow::Result<StartedWorld> {
    ensure!(
        (1..=CARDS_MAX).contains(&cards.len()),
        "a world is made from 1 to {CARDS_MAX} cards, not {}",
        cards.len()
    );
    let mut world = StartedWorld::of_text(fill_template("new-cast.toml.template", name, title)?);
    let voice =
        bundled::text(GENERAL_VOICE).context("the general voice is missing from this program")?;
    world.bundle.files.insert(
        format!("{}/{GENERAL_VOICE}", attachments_dir(name)),
        voice.into(),
    );

    let mut changes = Vec::new();
    if cards.len() == 1 {
        // A single character has nobody to talk to but people.
        let routing = json!({ "inbox": "shared", "answers": format!("{name}.answers") });
        changes.extend([
            set("/world/access", json!("session")),
            set("/world/pace", json!("0")),
            set("/routing", routing),
        ]);
    }

    let mut text_bytes = 0;
    let mut taken = HashSet::new();
    for (file, bytes) in cards {
        let card = read_uploaded_card(&bytes).with_context(|| format!("'{}'", shorten(&file)))?;
        let card_name = card.name();
        let free_name = free_name(&card_name, &mut taken);
        if free_name != card_name {
            world.notes.push(format!(
                "two cards are called {card_name}, so the one in '{}' is called {free_name}",
                shorten(&file)
            ));
        }

        let path = attachment_path(name, &card.slug(), &bytes);
        let character = character_table(&card, &free_name, &path);
        text_bytes += character.to_string().len();
        ensure!(
            text_bytes <= WORLD_TEXT_BYTES_MAX,
            "with '{}', the cards' likes and catchphrases take more than {} MiB: shorten them",
            shorten(&file),
            WORLD_TEXT_BYTES_MAX >> 20
        );
        changes.push(FormChange::Append("/characters".to_owned(), character));
        world.bundle.files.insert(path, bytes);
    }

    world.change(&changes)?;
    Ok(world)
}

/// The `[[characters]]` entry for a card that is stored at `path`.
fn character_table(card: &Card, name: &str, path: &str) -> Value {
    let extension = card.parlor_extension();
    let mut character = json!({ "name": name, "card": path, "dialect": "voice" });
    for (key, list) in [
        ("likes", extension.likes),
        ("catchphrases", extension.catchphrases),
    ] {
        if !list.is_empty() {
            character[key] = json!(list);
        }
    }
    character
}

/// `name`, or the same with a number if it is taken. Names that differ only in case count as the same.
fn free_name(name: &str, taken: &mut HashSet<String>) -> String {
    // The stem leaves space for a space and three digits.
    let stem: String = name.chars().take(NAME_CHARS_MAX - 4).collect();
    let numbered = (2..=CARDS_MAX + 1).map(|number| format!("{} {number}", stem.trim_end()));
    std::iter::once(name.to_owned())
        .chain(numbered)
        // The name that is found is also added to `taken`.
        .find(|name| taken.insert(name.to_lowercase()))
        .unwrap_or_default()
}

/// Where a card or a lorebook is stored. The path follows from its content, so a new file never replaces one that an
/// earlier version of the world names.
pub fn attachment_path(world: &Slug, stem: &Slug, bytes: &[u8]) -> String {
    let extension = match bytes {
        [0x89, b'P', b'N', b'G', ..] => "png",
        [b'P', b'K', ..] => "charx",
        [b'{' | b'[', ..] => "json",
        _ => "card",
    };
    format!(
        "{}/{stem}-{}.{extension}",
        attachments_dir(world),
        hex::encode(&Sha256::digest(bytes)[..4])
    )
}

/// A copy of another world that can run beside it.
pub fn from_copy(
    name: &Slug,
    title: &str,
    original: &WorldLocation,
) -> anyhow::Result<StartedWorld> {
    let (_, bundle) = packing::bundle_of(original)?;
    copy_of(bundle, name, title)
}

/// Makes another world of this one.
pub fn copy_of(bundle: WorldBundle, name: &Slug, title: &str) -> anyhow::Result<StartedWorld> {
    let mut copy = adopt(bundle, name, Some(title))?;
    copy.remove_uid()?;
    Ok(copy)
}

/// Makes a world from elsewhere fit to run beside others under `name`: it gets names of its own on the bus, and gives up
/// its ports.
pub fn adopt(
    bundle: WorldBundle,
    name: &Slug,
    title: Option<&str>,
) -> anyhow::Result<StartedWorld> {
    let mut world = StartedWorld {
        bundle,
        notes: Vec::new(),
    };
    // A text that is not valid TOML is returned unchanged, because the check will explain what is wrong with it.
    let Some(document) =
        located::document_of(&world.bundle.text).filter(|document| document["world"].is_object())
    else {
        return Ok(world);
    };

    let old_name = document["world"]["name"].as_str().unwrap_or_default();
    let mut changes = vec![set("/world/name", json!(name.as_str()))];
    changes.extend(title.map(|title| set("/world/title", json!(title))));
    if old_name != name.as_str() && document["trigger"].get("aliases").is_some() {
        changes.push(FormChange::Remove("/trigger/aliases".to_owned()));
        world
            .notes
            .push("its aliases were left out, because they belong to the original".to_owned());
    }

    let outside = outside_names(&document);
    let ports: Vec<_> = outside
        .iter()
        .filter(|outside| outside.kind == OutsideKind::Port)
        .collect();
    if !ports.is_empty() {
        changes.extend(
            ports
                .iter()
                .map(|port| FormChange::Remove(port.pointer.clone())),
        );
        world
            .notes
            .push("its ports were left out: it is reached at the server's address".to_owned());
    }

    let mut bus_changes = changes_for_bus(&document, &outside, old_name, name);
    if !bus_changes.is_empty() {
        changes.append(&mut bus_changes);
        world.notes.push(format!(
            "its names on the message bus now begin with '{name}'"
        ));
    }

    // The parsed document is freed before the text is parsed again, so that a large file is not in memory twice.
    drop(document);
    world.change(&changes)?;
    Ok(world)
}

/// The changes that make every name on the message bus begin with the world's new `name`.
fn changes_for_bus(
    document: &Value,
    outside: &[OutsideName],
    old_name: &str,
    name: &Slug,
) -> Vec<FormChange> {
    let mut changes = Vec::new();
    let bus_names = outside
        .iter()
        .filter(|outside| outside.kind == OutsideKind::BusName);
    for foreign in bus_names.filter(|outside| !is_own_bus_name(&outside.value, name)) {
        // The old world's name is replaced if it is the prefix. Any other name gets the new world's name in front.
        let new_bus_name = match foreign.value.strip_prefix(old_name) {
            Some(rest) if rest.starts_with(['.', '-']) => format!("{name}{rest}"),
            _ => format!("{name}.{}", foreign.value),
        };
        changes.push(set(&foreign.pointer, json!(new_bus_name)));
    }

    // The default name of a place's inbox doesn't include the world's.
    if document["routing"]["inbox"] == "place" && document["routing"].get("queue").is_none() {
        changes.push(set("/routing/queue", json!("{world}.{place}-messages")));
    }
    changes
}

fn set(pointer: &str, value: Value) -> FormChange {
    FormChange::Set(pointer.to_owned(), value)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::confinement::Confinement;
    use crate::load_from;
    use parlor_world::World;
    use std::sync::Arc;

    fn loaded(started: &StartedWorld) -> Arc<World> {
        load_from("new.toml", &started.bundle.text, &started.bundle.files)
            .unwrap()
            .0
    }

    fn card(name: &str) -> (String, Vec<u8>) {
        let card = json!({ "spec": "chara_card_v2", "data": { "name": name, "description": "Somebody." } });
        (format!("{name}.json"), card.to_string().into_bytes())
    }

    #[test]
    fn a_copy_of_any_bundled_world_shares_no_queue_with_it_and_passes_as_an_upload() {
        let name = Slug::new("mine").unwrap();
        for bundled in crate::bundled_names() {
            let copy =
                from_copy(&name, "Mine", &WorldLocation::Bundled(bundled.to_owned())).unwrap();
            let [original, copied] = [crate::load_bundled(bundled).unwrap(), loaded(&copy)]
                .map(|world| world.topology());
            assert_ne!(original.exchange, copied.exchange);
            for binding in &copied.inboxes {
                assert!(
                    original
                        .inboxes
                        .iter()
                        .all(|other| other.inbox != binding.inbox),
                    "{}",
                    binding.inbox
                );
            }

            let exists = |file: &str| copy.bundle.files.contains_key(file);
            let document = located::document_of(&copy.bundle.text).unwrap();
            assert!(
                Confinement::new(&name, true, &exists)
                    .violations(&document)
                    .is_empty(),
                "{bundled}"
            );
        }
    }

    #[test]
    fn a_title_stays_text_in_every_template() {
        let name = Slug::new("mine").unwrap();
        let title = r#"The "Blue" \ Room"#;
        let worlds = [
            from_template(&name, title, false),
            from_template(&name, title, true),
            from_cards(&name, title, vec![card("Ada")]),
        ];
        for started in worlds {
            assert_eq!(loaded(&started.unwrap()).title, title);
        }
    }

    #[test]
    fn cards_with_the_same_name_are_told_apart_with_a_note() {
        let cards = vec![card("Ada"), card("ADA"), card("李白")];
        let started = from_cards(&Slug::new("mine").unwrap(), "Mine", cards).unwrap();
        let world = loaded(&started);
        assert_eq!(
            Vec::from_iter(world.cast.iter().map(|who| who.name.as_str())),
            ["Ada", "ADA 2", "李白"]
        );
        assert_eq!(started.notes.len(), 1);
        assert!(!world.has_chat());
    }
}
