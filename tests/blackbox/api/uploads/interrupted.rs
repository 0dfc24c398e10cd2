//! A world whose upload fails or is killed leaves no files, no characters and no name behind.

use super::{INN, WORLD, archive, up};
use parlor_blackbox::{Api, until};
use reqwest::{Method, RequestBuilder};
use rusqlite::Connection;
use std::path::Path;

const CHARACTERS: u32 = 20;

fn upload(api: &Api) -> RequestBuilder {
    let mut files = vec![("world.toml".to_owned(), INN.to_owned())];
    files.extend((0..CHARACTERS).map(|n| {
        (
            format!("catalogue/guest-{n}.json"),
            format!(r#"{{"name":"Guest {n}"}}"#),
        )
    }));
    api.request(Method::POST, WORLD)
        .body(archive(zip::CompressionMethod::Stored, &files))
}

/// Makes the store run this statement when half of the characters are stored.
fn disturb(dir: &Path, statement: &str) -> Connection {
    let store = Connection::open(dir.join("data/parlor.db")).unwrap();
    let trigger = format!(
        "CREATE TRIGGER disturbance BEFORE INSERT ON catalogue
         WHEN (SELECT count(*) FROM catalogue) = {CHARACTERS} / 2 BEGIN {statement}; END"
    );
    store.execute_batch(&trigger).unwrap();
    store
}

fn characters(store: &Connection) -> u32 {
    store
        .query_row("SELECT count(*) FROM catalogue", [], |row| row.get(0))
        .unwrap()
}

async fn assert_nothing_is_left(dir: &Path, store: &Connection, api: &Api) {
    api.get("/api/world-files/inn").await.expect(404);
    assert_eq!(dir.join("data/own-worlds").read_dir().unwrap().count(), 0);
    assert_eq!(characters(store), 0);

    store.execute_batch("DROP TRIGGER disturbance").unwrap();
    assert_eq!(
        Api::send(upload(api)).await.expect(201)["world"]["name"],
        "inn"
    );
    assert_eq!(characters(store), CHARACTERS);
}

#[tokio::test]
async fn a_world_is_taken_back_if_the_store_fails_midway() {
    let dir = tempfile::tempdir().unwrap();
    let (_server, api) = up(dir.path()).await;
    let store = disturb(dir.path(), "SELECT RAISE(ABORT, 'out of order')");

    let refusal = Api::send(upload(&api)).await.text;
    assert!(refusal.contains("the world was not made"), "{refusal}");
    assert_nothing_is_left(dir.path(), &store, &api).await;
}

async fn kill_midway(dir: &Path) -> Connection {
    let (mut server, api) = up(dir).await;
    let endless = format!("SELECT count(*) FROM {}", ["catalogue"; 14].join(", "));
    let store = disturb(dir, &endless);

    tokio::spawn(Api::try_send(upload(&api)));
    until("half of the characters", || async {
        characters(&store) == CHARACTERS / 2
    })
    .await;
    server.kill();
    store
}

#[tokio::test]
async fn a_character_that_is_not_of_the_killed_upload_stays() {
    let dir = tempfile::tempdir().unwrap();
    let store = kill_midway(dir.path()).await;
    store
        .execute_batch("UPDATE catalogue SET name = 'Orla' WHERE name = 'Guest 0'")
        .unwrap();

    let (_server, api) = up(dir.path()).await;
    api.get("/api/world-files/inn").await.expect(404);
    assert_eq!(characters(&store), 1);
}

#[tokio::test]
async fn a_world_is_taken_back_if_the_server_is_killed_midway() {
    let dir = tempfile::tempdir().unwrap();
    let store = kill_midway(dir.path()).await;

    let (_server, api) = up(dir.path()).await;
    assert_nothing_is_left(dir.path(), &store, &api).await;
}
