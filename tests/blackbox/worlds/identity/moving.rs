//! A server that has been lived in moves to an empty directory, with nothing but a backup.

use super::{FILE, INN, Lodger, Machine, assert_says, save, saved_text, send, upload};
use parlor_blackbox::{Api, Database};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};
use std::fs;

const SVG: &str = r#"<svg xmlns="http://www.w3.org/2000/svg"><title>Odda</title></svg>"#;
const PICTURE: &str = "/api/worlds/inn/characters/odda/picture";

/// What the operator sees of the worlds and their versions.
async fn seen(api: &Api) -> Vec<Value> {
    let mut seen = Vec::new();
    for path in [
        FILE,
        "/api/world-files",
        "/api/world-files/shed",
        "/api/world-files/shed/versions/1",
    ] {
        seen.push(api.get(path).await.expect(200));
    }
    seen
}

async fn everything_moves(from: &str, to: &str) {
    let (old, new) = (Machine::new(from), Machine::new(to));
    let _ = old.parlor("new shed").await.well();
    let (server, api) = old.up("shed.toml").await;
    let shed = api.get("/api/world-files/shed").await.expect(200);
    let edit = json!({ "text": format!("{}# Edited.\n", shed["text"].as_str().unwrap()), "version": shed["version"] });
    send(&api, Method::PUT, "/api/world-files/shed", edit)
        .await
        .expect(200);

    upload(&api, "", INN).await.expect(201);
    let attach = api.request(
        Method::POST,
        &format!("{FILE}/files?kind=picture&character=odda"),
    );
    Api::send(attach.body(SVG)).await.expect(201);
    let with_faces = saved_text(&api)
        .await
        .replace("access", "faces = \"inn.files/faces\"\naccess");
    save(&api, &json!(with_faces)).await;
    let mut ann = Lodger::arrive(&api).await;

    let provider = FakeProvider::start().await;
    let address = provider.url(Provider::OpenAi);
    let model =
        json!({ "provider": "openai", "model": "fake", "address": address, "key": FAKE_KEY });
    send(&api, Method::PUT, "/api/model", model)
        .await
        .expect(200);
    let before = seen(&api).await;

    let backup = new.dir.path().join("a.backup");
    let _ = old
        .parlor(&format!("backup {}", backup.display()))
        .await
        .well();
    drop(server);
    // For some seconds the backup still lists the old server's roles as running, with the paths of their files.
    drop(old);

    let restored = new.parlor("restore a.backup").await;
    assert_says(
        &restored.err,
        &["the key of the model", "the backup's copy"],
    );
    assert_says(
        &restored.well(),
        &[
            "inn will be open again",
            "restored-worlds/shed/shed.toml --data-dir ",
        ],
    );
    let model = fs::read_to_string(new.dir.path().join("data/model.json")).unwrap();
    assert!(!model.contains(FAKE_KEY));

    let (server, api) = new.up("data/restored-worlds/shed/shed.toml").await;
    assert_eq!(seen(&api).await, before);
    assert_eq!(
        api.get("/api/model").await.expect(200)["current"]["model"],
        "fake"
    );
    let login = json!({ "username": "ann", "password": "a long walk by the sea 77" });
    let tokens = send(&api, Method::POST, "/login", login).await.expect(200);
    ann.person.token = tokens["access_token"].as_str().unwrap().to_owned();
    assert_eq!(ann.person.get(&api, PICTURE).await.text, SVG);
    ann.assert_has_everything(&api).await;
    drop(server);

    fs::remove_dir_all(new.dir.path().join("data/own-worlds")).unwrap();
    let incomplete = new.parlor("backup b.backup").await;
    assert_says(
        &incomplete.err,
        &["warning: the file of the world 'inn' can't be found"],
    );
    let doctor = new.parlor(&format!("doctor --url {}", api.base)).await;
    assert_says(
        &doctor.out,
        &[
            "the file of the world 'inn' can't be found",
            "1 talk, 1 save",
        ],
    );
}

#[tokio::test]
async fn a_backup_of_sqlite_has_all_that_was_made_on_the_page() {
    everything_moves("sqlite", "sqlite").await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_backup_of_postgresql_has_all_that_was_made_on_the_page() {
    let (from, to) = (Database::fresh().await, Database::fresh().await);
    everything_moves(&from.url, &to.url).await;
}

#[tokio::test]
async fn a_backup_of_the_store_alone_names_the_worlds_that_it_lacks() {
    let (old, new) = (Machine::new("sqlite"), Machine::new("sqlite"));
    let (_server, api) = old.up("friends").await;
    upload(&api, "", INN).await.expect(201);
    Lodger::arrive(&api).await;
    let store = rusqlite::Connection::open(old.dir.path().join("data/parlor.db")).unwrap();
    let backup = new.dir.path().join("a.backup");
    store.execute("VACUUM INTO ?1", [backup.to_str()]).unwrap();

    let restored = new.parlor("restore a.backup").await;
    assert_says(
        &restored.err,
        &[
            "only the store",
            "the file of the world 'inn' can't be found",
        ],
    );
    let _ = restored.well();
}

#[tokio::test]
async fn a_server_starts_while_its_hosted_model_waits_for_its_key() {
    let (old, new) = (Machine::new("sqlite"), Machine::new("sqlite"));
    drop(old.up("friends").await);
    old.write(
        "data/model.json",
        r#"{"llm": "openai:hosted", "key": "sk-walrus-0123456789"}"#,
    );
    let backup = new.dir.path().join("a.backup");
    let _ = old
        .parlor(&format!("backup {}", backup.display()))
        .await
        .well();

    assert_says(
        &new.parlor("restore a.backup").await.err,
        &["the key of the model openai:hosted"],
    );
    let (_server, api) = new.up("friends").await;
    assert_eq!(
        api.get("/api/model").await.expect(200)["current"],
        Value::Null
    );
}

#[tokio::test]
async fn a_restore_knows_which_worlds_were_started_together() {
    let (old, new) = (Machine::new("sqlite"), Machine::new("sqlite"));
    old.write("inn.toml", INN);
    drop(old.up("friends inn.toml").await);
    let backup = new.dir.path().join("a.backup");
    let _ = old
        .parlor(&format!("backup {}", backup.display()))
        .await
        .well();

    let restored = new.parlor("restore a.backup").await.well();
    assert_says(
        &restored,
        &["parlor up friends ", "inn/inn.toml --data-dir"],
    );
    assert_eq!(restored.matches("parlor up").count(), 1, "{restored}");
}
