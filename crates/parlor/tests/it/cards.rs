//! `parlor card`, and cards in world files.

use crate::cli::{dir, parlor, text};
use serde_json::{Value, json};
use std::fs;

fn marla() -> Value {
    json!({ "spec": "chara_card_v3", "spec_version": "3.0", "data": {
        "name": "Marla Quince", "nickname": "Marla", "description": "Keeps the lighthouse.",
        "personality": "", "scenario": "", "first_mes": "Mind the step, {{user}}.",
        "mes_example": "", "alternate_greetings": ["You are late, {{user}}."],
        "group_only_greetings": [], "tags": [], "creator": "", "character_version": "",
        "creator_notes": "", "system_prompt": "", "post_history_instructions": "",
        "extensions": { "other/program": { "kept": [1, 2.5, null] } }, "unknown": true,
    }})
}

const COAST: &str = r#"
[world]
name = "coast"
[mechanics.exchange_limit]
max = 2
[[characters]]
name = "Marla Quince"
card = "marla.png"
[[characters]]
name = "Ross"
"#;

fn json_of(output: &std::process::Output) -> Value {
    assert!(output.status.success(), "{}", text(&output.stderr));
    serde_json::from_slice(&output.stdout).unwrap()
}

#[test]
fn a_card_round_trips_through_a_picture() {
    let dir = dir();
    fs::write(dir.path().join("marla.json"), marla().to_string()).unwrap();
    let output = parlor(
        dir.path(),
        &["card", "export", "marla.json", "--png", "marla.png"],
    );
    assert!(output.status.success(), "{}", text(&output.stderr));
    let back = parlor(dir.path(), &["card", "export", "marla.png", "--json"]);
    assert_eq!(json_of(&back), marla());

    // The card goes into an existing picture; with --out that picture is left unchanged.
    let before = fs::read(dir.path().join("marla.png")).unwrap();
    let args = [
        "card",
        "export",
        "ross",
        "--png",
        "marla.png",
        "--out",
        "ross.png",
    ];
    assert!(parlor(dir.path(), &args).status.success());
    assert_eq!(fs::read(dir.path().join("marla.png")).unwrap(), before);
    let shown = parlor(dir.path(), &["card", "show", "ross.png", "--json"]);
    assert_eq!(json_of(&shown)["slug"], "ross");
}

#[test]
fn a_card_in_a_world_file_speaks_without_the_players_greeting() {
    let dir = dir();
    fs::write(dir.path().join("marla.json"), marla().to_string()).unwrap();
    parlor(
        dir.path(),
        &["card", "export", "marla.json", "--png", "marla.png"],
    );
    fs::write(dir.path().join("coast.toml"), COAST).unwrap();

    let mut greetings = std::collections::BTreeSet::new();
    for seed in 0..3 {
        let seed = seed.to_string();
        let args = [
            "play",
            "coast.toml",
            "--from",
            "marla-quince",
            "--to",
            "ross",
            "--seed",
            &seed,
            "--format",
            "jsonl",
        ];
        let output = text(&parlor(dir.path(), &args).stdout);
        let first: Value = serde_json::from_str(output.lines().next().unwrap()).unwrap();
        greetings.insert(first["text"].as_str().unwrap().to_owned());
    }
    assert!(
        greetings
            .iter()
            .all(|text| !text.contains("Mind the step") && !text.contains("You are late")),
        "{greetings:?}"
    );

    let exported = parlor(
        dir.path(),
        &[
            "card",
            "export",
            "marla-quince",
            "--world",
            "coast.toml",
            "--json",
        ],
    );
    assert_eq!(json_of(&exported), marla());
}

#[test]
fn an_invalid_card_is_reported_with_the_reason_and_nothing_is_written() {
    let dir = dir();
    fs::write(dir.path().join("notes.txt"), "hello").unwrap();
    let output = parlor(dir.path(), &["card", "show", "notes.txt", "missing.png"]);
    assert_eq!(output.status.code(), Some(1));
    let said = text(&output.stderr);
    assert!(
        said.contains("'notes.txt': this is not a character card"),
        "{said}"
    );
    assert!(said.contains("'missing.png' can't be read"), "{said}");

    fs::write(dir.path().join("broken.png"), b"\x89PNG\r\n\x1a\nxx").unwrap();
    let output = parlor(
        dir.path(),
        &["card", "export", "ross", "--png", "broken.png"],
    );
    assert_eq!(output.status.code(), Some(2));
    assert!(text(&output.stderr).contains("the PNG picture is damaged"));
    assert_eq!(
        fs::read(dir.path().join("broken.png")).unwrap(),
        b"\x89PNG\r\n\x1a\nxx"
    );

    let output = parlor(dir.path(), &["card", "export", "nobody", "--json"]);
    assert!(text(&output.stderr).contains("there is no 'nobody' in the world 'friends'"));
}

#[test]
fn control_characters_in_a_card_are_not_printed() {
    let dir = dir();
    let card = json!({ "name": "Bo\u{1b}[31m", "description": "\u{1b}]0;x\u{7}\nline" });
    fs::write(dir.path().join("bo.json"), card.to_string()).unwrap();
    let shown = text(&parlor(dir.path(), &["card", "show", "bo.json"]).stdout);
    assert!(
        !shown.contains('\u{1b}') && !shown.contains('\u{7}'),
        "{shown:?}"
    );
}

#[test]
fn show_and_check_both_report_unused_lore() {
    let dir = dir();
    let long = "whale ".repeat(4_000);
    let book = json!({ "entries": { "0": {
        "uid": 0, "key": ["oil"], "comment": "Whales", "content": long, "order": 100, "disable": false,
    } } });
    fs::write(dir.path().join("whales.json"), book.to_string()).unwrap();
    fs::write(dir.path().join("marla.png"), marla().to_string()).unwrap();
    let shown = text(&parlor(dir.path(), &["card", "show", "whales.json"]).stdout);
    assert!(shown.contains("the lorebook, lore entries 1"), "{shown}");

    let world = COAST.replace(
        "\"marla.png\"",
        "\"marla.png\"\nlorebooks = [\"whales.json\"]",
    );
    fs::write(dir.path().join("coast.toml"), world).unwrap();
    let checked = parlor(dir.path(), &["check", "coast.toml"]);
    assert!(checked.status.success());
    let left_out = "1 lore entry ('Whales') is never included";
    let said = text(&checked.stderr);
    assert!(
        said.contains(&format!("the card of Marla Quince: {left_out}")),
        "{said}"
    );

    let args = [
        "card",
        "export",
        "marla-quince",
        "--world",
        "coast.toml",
        "--json",
        "--out",
        "joined.json",
    ];
    assert!(parlor(dir.path(), &args).status.success());
    let shown = text(&parlor(dir.path(), &["card", "show", "joined.json"]).stdout);
    assert!(shown.contains(left_out), "{shown}");
}
