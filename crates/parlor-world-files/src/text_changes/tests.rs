use super::*;
use crate::bundled;
use crate::located::document_of;
use parlor_model::Dice;
use serde_json::json;
use uuid::Uuid;

fn set(pointer: &str, value: Json) -> FormChange {
    FormChange::Set(pointer.to_owned(), value)
}

fn removal(pointer: &str) -> FormChange {
    FormChange::Remove(pointer.to_owned())
}

fn bundled_texts() -> impl Iterator<Item = &'static str> {
    let files = crate::bundled_names()
        .into_iter()
        .map(|name| format!("{name}.toml"));
    let files = files.chain([
        "new.toml.template".to_owned(),
        "new-chat.toml.template".to_owned(),
    ]);
    files.map(|file| bundled::text(&file).unwrap())
}

fn pointers(json: &Json, at: &str, all: &mut Vec<String>) {
    let of_table = json.as_object().into_iter().flatten();
    let of_table = of_table.map(|(key, value)| {
        (
            parlor_model::files::json_schema::escape(key).to_string(),
            value,
        )
    });
    let of_list = json.as_array().into_iter().flatten().enumerate();
    for (key, value) in of_table.chain(of_list.map(|(index, value)| (index.to_string(), value))) {
        let pointer = format!("{at}/{key}");
        pointers(value, &pointer, all);
        all.push(pointer);
    }
}

#[test]
fn setting_every_table_to_what_it_holds_changes_no_byte() {
    for text in bundled_texts() {
        let document = document_of(text).unwrap();
        let tables = document.as_object().unwrap().iter();
        let changes: Vec<_> = tables
            .map(|(key, value)| set(&format!("/{key}"), value.clone()))
            .collect();
        assert_eq!(apply(text, &changes).unwrap(), text);
    }
}

#[test]
fn a_changed_value_keeps_the_comments_around_it() {
    let text = "# The top.\n[world]\n# Above.\npace = \"1s\"   # Beside.\ntitle = 'Old'\n";
    let changed = apply(
        text,
        &[
            set("/world/pace", json!("2s")),
            set("/world/about", json!("Two\nlines")),
        ],
    );
    assert_eq!(
        changed.unwrap(),
        "# The top.\n[world]\n# Above.\npace = \"2s\"   # Beside.\ntitle = 'Old'\nabout = \"\"\"\nTwo\nlines\"\"\"\n"
    );
}

#[test]
fn the_entries_of_a_list_keep_their_own_comments() {
    let text = "likes = [\n  \"a\", # On a.\n  # Above b.\n  \"b\", # On b.\n  # Above c.\n  \"c\", # On c.\n]\n";
    let with = |likes: Json| apply(text, &[set("/likes", likes)]).unwrap();
    assert_eq!(
        with(json!(["a", "c"])),
        "likes = [\n  \"a\", # On a.\n  # Above c.\n  \"c\", # On c.\n]\n"
    );
    assert_eq!(
        with(json!(["a", "b", "c", "d"])),
        text.replace("# On c.\n", "# On c.\n  \"d\",\n")
    );
    assert_eq!(with(json!(["a", "B", "c"])), text.replace("\"b\"", "\"B\""));

    let short = |likes: Json| apply("likes = [\"a\", \"b\"]\n", &[set("/likes", likes)]).unwrap();
    assert_eq!(short(json!(["b"])), "likes = [\"b\"]\n");
    assert_eq!(
        short(json!(["z", "a", "b", "c"])),
        "likes = [\"z\", \"a\", \"b\", \"c\"]\n"
    );
    assert_eq!(short(json!([])), "likes = []\n");
}

#[test]
fn a_new_character_is_written_after_the_last_one_and_its_subtables() {
    let text = "[[characters]]\nname = \"Ada\"\n\n[characters.answers]\nwork = [\"Pianos.\"]\n\n[[topics]]\ntext = \"rain\"\n";
    let cleo = json!({ "name": "Cleo", "traits": { "openness": 0.5 } });
    let changed = apply(text, &[FormChange::Append("/characters".to_owned(), cleo)]).unwrap();
    let added = "[[characters]]\nname = \"Cleo\"\ntraits = { openness = 0.5 }\n\n[[topics]]";
    assert_eq!(changed, text.replace("[[topics]]", added));
}

#[test]
fn removing_a_table_keeps_the_comments_that_are_not_about_it() {
    let text = "[world]\nname = \"w\"\n# seed = 7\n\n# The cast.\n\n# About Ada.\n[[characters]]\nname = \"Ada\"\n\n\
                [[characters]]\nname = \"Bo\"\n";
    assert_eq!(
        apply(text, &[removal("/characters/0")]).unwrap(),
        "[world]\nname = \"w\"\n# seed = 7\n\n# The cast.\n\n[[characters]]\nname = \"Bo\"\n"
    );
}

#[test]
fn a_condition_is_removed_with_its_last_key_and_a_mechanic_is_not() {
    let text = "[mechanics.gossip]\nprobability = 0.1\n\n[[facts]]\ntext = \"x\"\ntell_if = { trust = 0.5 }\n";
    let changes = [
        removal("/facts/0/tell_if/trust"),
        removal("/mechanics/gossip/probability"),
    ];
    assert_eq!(
        apply(text, &changes).unwrap(),
        "[mechanics.gossip]\n\n[[facts]]\ntext = \"x\"\n"
    );
}

#[test]
fn a_change_that_has_no_place_is_refused() {
    let text = "[[characters]]\nname = \"Ada\"\n";
    for pointer in [
        "/characters/1/name",
        "/characters/0/name/first",
        "/places/0/name",
        "characters",
        "",
    ] {
        assert!(
            apply(text, &[set(pointer, json!("x"))]).is_err(),
            "{pointer}"
        );
    }
    assert!(apply(text, &[set("/world/title", Json::Null)]).is_err());
    assert_eq!(
        apply(text, &[removal("/characters/7"), removal("/world/title")]).unwrap(),
        text
    );
}

#[test]
fn a_change_anywhere_in_a_bundled_world_changes_that_value_alone() {
    let values = [
        json!("quotes \" ' \"\"\" \\ # and\n[world]\nname = \"other\"\r\u{7f}"),
        json!(["one", "two"]),
        json!(0.25),
        json!({ "key with spaces": true }),
    ];
    for (number, text) in (0..).zip(bundled_texts()) {
        let before = document_of(text).unwrap();
        let mut all = Vec::new();
        pointers(&before, "", &mut all);
        all.retain(|pointer| {
            pointer.matches('/').count() > 2 || !before.pointer(pointer).unwrap().is_object()
        });

        let mut roll = Dice::new(7, Uuid::from_u128(number)).roll("changes");
        for _ in 0..12 {
            let pointer = roll.pick(&all).unwrap();
            let value = roll.pick(&values).unwrap();
            let Ok(changed) = apply(text, &[set(pointer, value.clone())]) else {
                let old = before.pointer(pointer).unwrap();
                assert!(
                    value.is_array() && old[0].is_object() || old.is_object() && !value.is_object(),
                    "{pointer}"
                );
                continue;
            };
            let mut expected = before.clone();
            *expected.pointer_mut(pointer).unwrap() = value.clone();
            assert!(
                document_of(&changed) == Some(expected),
                "{pointer} = {value}"
            );
        }
    }
}
