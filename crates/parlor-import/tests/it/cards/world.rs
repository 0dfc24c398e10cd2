//! Cards that a world file names.

use super::{base64, png, text_chunk, v3};
use parlor_check::load;
use parlor_world::vocabulary::{DialectEntry, Vocabulary};
use parlor_world::{DialectKind, Origin, World};

const WORLD: &str = r#"
[world]
name = "coast"
[[characters]]
name = "Ada"
[[characters]]
name = "Marla Quince"
card = "cards/marla.png"
likes = ["oil"]
"#;

/// A lorebook as SillyTavern saves it.
const HARBOUR: &str = r#"{"entries": {"0": {"uid": 0, "key": ["harbour"], "keysecondary": [], "comment": "Harbour",
    "content": "The harbour is frozen.", "constant": false, "selective": true, "order": 100, "position": 1,
    "disable": false, "probability": 100, "useProbability": true, "depth": 4, "selectiveLogic": 0}}}"#;

fn read(world: &str, file: Vec<u8>) -> Result<World, String> {
    let read = |path: &str| match path {
        "cards/marla.png" => Ok(file.clone()),
        "lore/harbour.json" => Ok(HARBOUR.into()),
        _ => Err("there is no such file".to_owned()),
    };
    let dialects = [
        DialectKind::Gibberish,
        DialectKind::Grammar,
        DialectKind::Llm,
    ]
    .map(|kind| DialectEntry {
        kind,
        check: |_| Vec::new(),
    });
    let vocabulary = Vocabulary {
        mechanics: Vec::new(),
        dialects: dialects.to_vec(),
        cards: parlor_import::card::READERS,
    };
    load(world, "coast.toml", &vocabulary, &read).map_err(|problems| problems.to_string())
}

#[test]
fn a_world_character_takes_its_persona_from_its_card() {
    let world = read(WORLD, png(&[text_chunk("ccv3", &base64(&v3()))])).unwrap();
    let marla = world.character_named("Marla Quince").unwrap();
    assert!(
        marla.persona.contains("keeps the lighthouse"),
        "{}",
        marla.persona
    );
    assert!(!marla.persona.contains("{{"), "{}", marla.persona);
    assert_eq!(
        (marla.likes[0].as_str(), marla.origin),
        ("oil", Origin::World)
    );
    assert_eq!(
        marla.card.as_ref().unwrap().fields().first_mes,
        "Mind the step, {{user}}."
    );
    assert!(marla.picture);
}

#[test]
fn the_world_file_takes_precedence_over_the_card() {
    let world = WORLD.replace("likes", "persona = \"A baker.\"\nlikes");
    let world = read(&world, png(&[text_chunk("ccv3", &base64(&v3()))])).unwrap();
    assert_eq!(
        world.character_named("Marla Quince").unwrap().persona,
        "A baker."
    );
}

#[test]
fn a_bad_card_is_reported_with_its_location() {
    let problem = read(WORLD, b"GIF89a".to_vec()).unwrap_err();
    assert!(
        problem.starts_with(
            "coast.toml:8:8: 'cards/marla.png' can't be read: this is not a character card"
        ),
        "{problem}"
    );
    let problem = read(
        &WORLD.replace("cards/marla.png", "../marla.png"),
        Vec::new(),
    )
    .unwrap_err();
    assert!(problem.contains("not inside the directory"), "{problem}");
}

#[test]
fn a_lorebook_is_added_to_characters_with_and_without_a_card() {
    let world = WORLD.replace(
        "name = \"Ada\"",
        "name = \"Ada\"\npersona = \"A baker.\"\nlorebooks = [\"lore/harbour.json\"]",
    );
    let world = world.replace("likes", "lorebooks = [\"lore/harbour.json\"]\nlikes");
    let world = read(&world, png(&[text_chunk("ccv3", &base64(&v3()))])).unwrap();
    let entries = |name: &str| {
        let card = world.character_named(name).unwrap().card.clone().unwrap();
        let book = card.book().unwrap();
        let contents = book.entries.iter().map(|entry| entry.content.clone());
        contents.collect::<Vec<_>>()
    };
    assert_eq!(entries("Ada"), ["The harbour is frozen."]);
    assert_eq!(
        entries("Marla Quince"),
        ["The lamp burns whale oil.", "The harbour is frozen."]
    );
    assert_eq!(world.character_named("Ada").unwrap().persona, "A baker.");
    assert_eq!(
        world.remarks(),
        [
            "the card of Marla Quince: these extensions of the card are kept, but not used: other/program"
        ]
    );
}

#[test]
fn a_wrong_or_missing_file_is_reported() {
    let problem = read(WORLD, HARBOUR.into()).unwrap_err();
    assert!(
        problem.starts_with("coast.toml:8:8: ") && problem.contains("but a lorebook"),
        "{problem}"
    );
    let world = WORLD.replace("likes", "lorebooks = [\"lore/storm.json\"]\nlikes");
    let problem = read(&world, png(&[text_chunk("ccv3", &base64(&v3()))])).unwrap_err();
    assert!(
        problem.contains("'lore/storm.json' can't be read"),
        "{problem}"
    );
}

#[test]
fn unused_parts_of_a_card_are_reported_as_remarks() {
    let mut json = v3();
    json["data"]["character_book"]["entries"][0]["content"] = "whale ".repeat(2_000).into();
    let world = read(WORLD, png(&[text_chunk("ccv3", &base64(&json))])).unwrap();
    let remarks = world.remarks().join("\n");
    assert!(
        remarks.contains(
            "the card of Marla Quince: 1 lore entry ('whale whale whale whale') is never included"
        ),
        "{remarks}"
    );
}

#[test]
fn lore_in_another_script_is_not_reported_as_too_long_if_it_fits() {
    let mut json = v3();
    json["data"]["character_book"]["entries"][0]["content"] = "кит плывёт ".repeat(150).into();
    let world = read(WORLD, png(&[text_chunk("ccv3", &base64(&json))])).unwrap();
    let remarks = world.remarks().join("\n");
    assert!(!remarks.contains("never included"), "{remarks}");
}

#[test]
fn slugs_are_derived_from_names_in_any_script() {
    let cast = |names: &[&str]| {
        let named = names
            .iter()
            .map(|name| format!("[[characters]]\nname = \"{name}\"\n"));
        let text = format!("[world]\nname = \"coast\"\n{}", named.collect::<String>());
        let world = read(&text, Vec::new()).unwrap();
        let slugs = names
            .iter()
            .map(|name| world.character_named(name).unwrap().slug.to_string());
        (slugs.collect::<Vec<_>>(), world.remarks())
    };
    let (slugs, remarks) = cast(&["Иван", "李白", "🦊", "Zoé"]);
    assert_eq!(slugs, ["ivan", "li-bai", "fox-face", "zo"]);
    assert!(remarks.is_empty(), "{remarks:?}");
    let (slugs, remarks) = cast(&["Zoé", "Zoë"]);
    let (turned, _) = cast(&["Zoë", "Zoé"]);
    assert_ne!(slugs[0], slugs[1]);
    assert_eq!([&slugs[0], &slugs[1]], [&turned[1], &turned[0]]);
    assert!(
        remarks.len() == 1 && remarks[0].contains("slug = \"zo\""),
        "{remarks:?}"
    );
}
