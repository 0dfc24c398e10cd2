//! The catalogue: cards are imported, join the cast, and are removed.

use crate::cli::{dir, parlor, text};
use crate::server::{DEADLINE, Server};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;
use std::process::Output;
use std::time::Instant;

const COAST: &str = r#"
[world]
name = "coast"
[mechanics.exchange_limit]
max = 10
[[characters]]
name = "Ross"
[[characters]]
name = "Rachel"
"#;

fn card(name: &str, says: &str) -> String {
    json!({ "spec": "chara_card_v3", "spec_version": "3.0", "data": {
        "name": name, "description": "Keeps the lighthouse.", "personality": "", "scenario": "",
        "first_mes": says, "mes_example": "", "alternate_greetings": [],
        "group_only_greetings": [], "tags": [], "creator": "", "character_version": "",
        "creator_notes": "", "system_prompt": "", "post_history_instructions": "",
        "extensions": { "other/program": { "kept": [1, 2.5, null] } }, "unknown": true,
    }})
    .to_string()
}

fn stdout_of(output: &Output) -> String {
    assert!(output.status.success(), "{}", text(&output.stderr));
    text(&output.stdout)
}

fn coast(dir: &Path) {
    fs::write(dir.join("coast.toml"), COAST).unwrap();
    fs::write(
        dir.join("marla.json"),
        card("Marla Quince", "Mind the step, {{user}}."),
    )
    .unwrap();
}

#[test]
fn a_card_is_imported_replaced_and_removed() {
    let dir = dir();
    coast(dir.path());
    let run = |args: &[&str]| parlor(dir.path(), &[args, &["--data-dir", "data"]].concat());
    let import = ["card", "import", "marla.json", "--world", "coast.toml"];

    assert!(
        stdout_of(&run(&import)).starts_with("Marla Quince (marla-quince) is in the catalogue")
    );
    let again = run(&import);
    assert_eq!(again.status.code(), Some(1));
    let asked = text(&again.stderr);
    assert!(
        ["by the slug 'marla-quince'", "--replace", "--as SLUG"]
            .iter()
            .all(|words| asked.contains(words)),
        "{asked}"
    );

    let replaced = stdout_of(&run(&[&import[..], &["--replace"]].concat()));
    assert!(
        replaced.contains("has been replaced in the catalogue of coast"),
        "{replaced}"
    );

    let second = [&import[..], &["--as", "marla-too"]].concat();
    assert!(stdout_of(&run(&second)).starts_with("Marla Quince 2 (marla-too) is in"));
    let second = ["card", "remove", "marla quince 2", "--world", "coast"];
    stdout_of(&run(&second));

    let listed: Value = serde_json::from_str(&stdout_of(&run(&[
        "card", "list", "--world", "coast", "--json",
    ])))
    .unwrap();
    assert_eq!(listed["slug"], "marla-quince");
    let export = [
        "card",
        "export",
        "marla-quince",
        "--world",
        "coast.toml",
        "--json",
    ];
    let exported: Value = serde_json::from_str(&stdout_of(&run(&export))).unwrap();
    let read: Value =
        serde_json::from_str(&card("Marla Quince", "Mind the step, {{user}}.")).unwrap();
    assert_eq!(exported, read);

    let remove = ["card", "remove", "marla-quince", "--world", "coast"];
    stdout_of(&run(&remove));
    let gone = run(&remove);
    assert!(!gone.status.success());
    assert!(text(&gone.stderr).contains("there is no 'marla-quince'"));
}

#[test]
fn names_in_different_scripts_are_imported_without_conflicts() {
    let dir = dir();
    coast(dir.path());
    let names = ["Zoé", "Zoë", "李白 v2", "杜甫 v2", "Иван", "🦊", "ليلى"];
    let files: Vec<_> = (0..names.len()).map(|n| format!("{n}.json")).collect();
    for (file, name) in files.iter().zip(names) {
        fs::write(dir.path().join(file), card(name, "Hello.")).unwrap();
    }
    let files: Vec<_> = files.iter().map(String::as_str).collect();
    let words = ["card", "import", "--world=coast.toml", "--data-dir=data"];
    stdout_of(&parlor(dir.path(), &[&words[..], &files].concat()));
    let list = ["card", "list", "--world=coast.toml", "--data-dir=data"];
    let listed = stdout_of(&parlor(dir.path(), &list));
    assert!(
        names.iter().all(|name| listed.contains(name)) && listed.contains("li-bai-v2"),
        "{listed}"
    );
}

#[test]
fn a_card_with_the_name_of_a_cast_member_is_refused() {
    let dir = dir();
    coast(dir.path());
    fs::write(dir.path().join("ross.json"), card("ROSS", "Hi.")).unwrap();
    let files = [
        "card",
        "import",
        "ross.json",
        "marla.json",
        "--world",
        "coast.toml",
    ];
    let output = parlor(dir.path(), &[&files[..], &["--data-dir", "data"]].concat());

    assert_eq!(output.status.code(), Some(1));
    let said = text(&output.stderr);
    assert!(
        said.contains("has somebody called 'ROSS' already"),
        "{said}"
    );
    assert!(
        text(&output.stdout).contains("Marla Quince"),
        "the others are kept"
    );
}

#[test]
fn a_character_of_the_catalogue_acts_after_the_next_start() {
    let dir = dir();
    coast(dir.path());
    let import = ["card", "import", "marla.json", "--world", "coast.toml"];
    {
        // Import while a running server has the store open.
        let _server = Server::start(dir.path(), &["coast.toml", "--data-dir", "data"]);
        stdout_of(&parlor(
            dir.path(),
            &[&import[..], &["--data-dir", "data"]].concat(),
        ));
    }

    let server = Server::start(dir.path(), &["coast.toml", "--data-dir", "data"]);
    let marla = server.ask("GET", "/api/worlds/coast/characters/marla-quince", "");
    assert_eq!(marla["name"], "Marla Quince");

    let request = r#"{"from":"marla-quince","to":"ross"}"#;
    let started = server.ask("POST", "/api/worlds/coast/conversations", request);
    let id = started["conversationId"].as_str().unwrap();
    let began = Instant::now();
    let messages = loop {
        let path = format!("/api/conversations/{id}/messages");
        let messages = server.ask("GET", &path, "");
        if messages["items"]
            .as_array()
            .is_some_and(|items| items.len() >= 10)
        {
            break messages;
        }
        assert!(began.elapsed() < DEADLINE, "{messages}");
    };

    assert_eq!(messages["items"][0]["from"], "Marla Quince");
    assert_eq!(messages["items"][2]["from"], "Marla Quince");
}

#[test]
fn a_world_is_exported_and_imported_with_its_catalogue() {
    let here = dir();
    let there = dir();
    coast(here.path());
    let own = [
        COAST,
        "[dialects.banter]\nkind = \"grammar\"\nfile = \"words/banter.json\"\n",
    ];
    fs::create_dir(here.path().join("words")).unwrap();
    fs::write(here.path().join("coast.toml"), own.concat()).unwrap();
    let grammar = r##"{"origin": ["The tide is out."]}"##;
    fs::write(here.path().join("words/banter.json"), grammar).unwrap();
    let data = ["--data-dir", "data"];
    let run = |at: &Path, args: &[&str]| parlor(at, &[args, &data].concat());
    stdout_of(&run(
        here.path(),
        &["card", "import", "marla.json", "--world", "coast.toml"],
    ));

    let packed = run(here.path(), &["world", "export", "coast.toml"]);
    assert!(stdout_of(&packed).contains("1 files that it names, 1 characters"));
    fs::copy(
        here.path().join("coast.world.zip"),
        there.path().join("coast.world.zip"),
    )
    .unwrap();
    let import = ["world", "import", "coast.world.zip"];
    stdout_of(&run(there.path(), &import));

    stdout_of(&parlor(there.path(), &["check", "coast/coast.toml"]));
    let said = stdout_of(&parlor(
        there.path(),
        &["play", "coast/coast.toml", "--seed", "7"],
    ));
    assert!(said.contains("The tide is out."), "{said}");
    let listed = stdout_of(&run(there.path(), &["card", "list", "--world", "coast"]));
    assert!(listed.starts_with("marla-quince"), "{listed}");
    let again = run(there.path(), &import);
    assert!(text(&again.stderr).contains("is there already"));
    stdout_of(&run(there.path(), &[&import[..], &["--force"]].concat()));

    let packed = fs::File::options()
        .read(true)
        .write(true)
        .open(there.path().join("coast.world.zip"))
        .unwrap();
    let mut zip = zip::ZipWriter::new_append(packed).unwrap();
    let plain = zip::write::SimpleFileOptions::default();
    zip.start_file("files/words/run.sh", plain).unwrap();
    zip.finish().unwrap();
    let refused = run(there.path(), &[&import[..], &["--force"]].concat());
    assert!(text(&refused.stderr).contains("'words/run.sh', which its world doesn't name"));
    assert!(!there.path().join("coast/words/run.sh").exists());

    fs::write(there.path().join("evil.zip"), b"PK\x05\x06 and nothing").unwrap();
    let refused = run(there.path(), &["world", "import", "evil.zip"]);
    assert_eq!(refused.status.code(), Some(2));
    assert!(text(&refused.stderr).contains("'evil.zip' can't be imported"));
}

#[test]
fn a_folder_is_imported_with_its_subfolders_and_without_other_files() {
    let dir = dir();
    coast(dir.path());
    let folder = dir.path().join("my cards");
    fs::create_dir_all(folder.join("more")).unwrap();
    fs::create_dir(dir.path().join("empty")).unwrap();
    fs::write(folder.join("ada.JSON"), card("Ada", "Hello.")).unwrap();
    fs::write(folder.join("more/bo.json"), card("Bo", "Hello.")).unwrap();
    fs::write(folder.join("notes.txt"), "Not a card.").unwrap();
    let import = |folder| {
        let words = [
            "card",
            "import",
            "--world=coast.toml",
            "--data-dir=data",
            folder,
        ];
        parlor(dir.path(), &words)
    };

    let said = stdout_of(&import("my cards"));
    assert!(
        said.contains("Ada (ada)") && said.contains("Bo (bo)"),
        "{said}"
    );
    assert!(text(&import("empty").stderr).contains("has no card files"));
}
