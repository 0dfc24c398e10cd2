//! Somebody who joins in is welcomed where they stopped reading, and scripts say nothing empty at a table.

use crate::accounts::guests::bundled;
use crate::care::gentle_answers::Gossips;
use crate::talks::rooms::{Guest, ask};
use crate::with_model::text;
use parlor_blackbox::{Api, Server, Setting, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::path::Path;
use tempfile::TempDir;

/// Bo has a remark on tea, and otherwise only filler. Everything that a person says is to be passed on to Cy.
const KITCHEN: &str = r#"
[world]
name = "kitchen"
dialect = "talk"

[mechanics.rooms]
gossip = 1.0
pause = "0"
lines_max = 2

[dialects.talk]
kind = "grammar"

[dialects.talk.rules]
open = ["Morning."]
reply = ["Quite so."]
"cue:tea" = ["tea"]
"reply:tea" = ["Two sugars."]

[[characters]]
name = "Ada"

[characters.answers]
hello = ["Come in, #you#."]

[[characters]]
name = "Bo"

[[characters]]
name = "Cy"

[answers]
hello = ["You again."]
drink = ["Bo, is there any tea?"]
home = ["Bo, do I live here?"]
"#;

/// A run has a single move, after which somebody is left in each room.
const HOUSE: &str = r#"
world = { name = "house", access = "open" }
routing = { inbox = "place", queue = "{place}", key = "{place}" }
places = [{ name = "Attic" }, { name = "Cellar" }]
characters = [
    { name = "Ada", place = "attic" },
    { name = "Bo", place = "attic" },
    { name = "Cy", place = "cellar" },
    { name = "Di", place = "cellar" },
]

[mechanics.rooms]

[mechanics.travel]
groups = 1
group_max = 1
max_moves = 1
"#;

async fn started(world: &str) -> (TempDir, Server, Api) {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("world.toml");
    std::fs::write(&file, world).unwrap();

    let mut up = parlor_blackbox::command(folder.path());
    up.args(["up", "world.toml", "--no-start", "--quiet", "--pace=0"])
        .args(["--listen=127.0.0.1:0", "--data-dir=."]);
    let mut server = Server::start("world", up);
    let api = server.ready().await.api().await;
    (folder, server, api)
}

/// Waits until the characters of all rooms have said, or dropped, what they had planned.
pub(crate) async fn until_no_turn_is_pending(data_dir: &Path) {
    let store = rusqlite::Connection::open(data_dir.join("parlor.db")).unwrap();
    let pending = "SELECT count(*) FROM rooms WHERE json_array_length(state, '$.turns') > 0";
    until("no turn is pending", || async {
        store
            .query_row(pending, [], |row| row.get::<_, u32>(0))
            .unwrap()
            == 0
    })
    .await;
}

fn contents(lines: &[Value]) -> Vec<String> {
    lines.iter().map(|line| text(&line["content"])).collect()
}

#[tokio::test]
async fn the_table_begins_where_the_visitor_stopped_reading_and_greets_them_if_asked() {
    let (dir, _server, api) = bundled("friends", &[]).await;
    let ann = Guest::up(&api, "Ann").await;
    let conversation = api.start("friends", &crate::ross_to_rachel()).await;
    api.closed(&conversation).await;
    let said = api.lines(&conversation).await;

    let unasked = ann
        .make(&api, json!({ "conversation": conversation, "through": 2 }))
        .await;
    let welcomed = json!({ "conversation": conversation, "through": 2, "welcome": true });
    let welcomed = ann.make(&api, welcomed).await;
    until_no_turn_is_pending(dir.path()).await;

    let read = [text(&said[0]["text"]), text(&said[1]["text"])];
    assert_eq!(contents(&ann.list(&api, &unasked, "messages").await), read);
    let lines = ann.list(&api, &welcomed, "messages").await;
    let [.., welcome] = &lines[..] else {
        panic!("the room has no lines")
    };
    assert_eq!((lines.len(), &contents(&lines)[..2]), (3, &read[..]));
    assert_eq!(
        (&welcome["from"], &welcome["to"]),
        (&said[0]["from"], &json!(["Ann"]))
    );
    assert!(
        text(&welcome["content"]).to_lowercase().contains("hi"),
        "{welcome}"
    );
}

#[tokio::test]
async fn a_table_at_a_place_begins_with_the_scene_that_was_read_there_and_with_no_other() {
    let (dir, _server, api) = started(HOUSE).await;
    let ann = Guest::up(&api, "Ann").await;
    api.post("/api/worlds/house/runs").await.expect(202);

    let latest_move =
        || async { api.get("/api/worlds/house/moves").await.expect(200)["items"][0].clone() };
    until("somebody has moved", || async {
        latest_move().await["state"] == "arrived"
    })
    .await;
    let read = latest_move().await;

    let there = json!({ "place": read["fromSlug"], "scene": read["id"], "welcome": true });
    let there = ann.make(&api, there).await;
    let elsewhere = json!({ "place": read["toSlug"], "scene": read["id"] });
    let elsewhere = ann.make(&api, elsewhere).await;
    until_no_turn_is_pending(dir.path()).await;

    let [scene, welcome] = &ann.list(&api, &there, "messages").await[..] else {
        panic!("the room should have the scene and a welcome")
    };
    assert_eq!(scene["content"], read["scene"]);
    assert_eq!(scene["narration"], true);
    assert_eq!(welcome["to"], json!(["Ann"]));
    assert!(ann.list(&api, &elsewhere, "messages").await.is_empty());
}

#[tokio::test]
async fn a_model_writes_the_welcome_and_finds_it_in_the_next_prompt() {
    let house = Gossips::start(Setting::Embedded, "", "lines_max = 1").await;
    let ann = Guest::up(&house.api, "Ann").await;
    let conversation = house.closed_conversation().await;
    let request = json!({ "conversation": conversation, "welcome": true });
    let room = ann.make(&house.api, request).await;

    let is_for_ann = |line: &Value| line["to"] == json!(["Ann"]);
    until("she is welcomed", || async {
        ann.list(&house.api, &room, "messages")
            .await
            .iter()
            .any(is_for_ann)
    })
    .await;
    assert_eq!(house.prompts_with("Ann has just joined you").len(), 1);

    let first = ann.list(&house.api, &room, "messages").await.pop().unwrap();
    let path = format!(
        "/me/rooms/{}/messages/{}/regenerate",
        text(&room["id"]),
        text(&first["id"])
    );
    ann.ask(&house.api, Method::POST, &path, json!({ "wait": true }))
        .await
        .expect(200);
    assert_eq!(house.prompts_with("Ann has just joined you").len(), 2);

    let welcome = ann.list(&house.api, &room, "messages").await.pop().unwrap();
    let mut socket = ann.sit(&house.api, &room, "").await;
    let answer = ask(&mut socket, json!({ "content": "What a fine sofa." })).await;
    assert_eq!(answer["from"], welcome["from"]);
    assert!(house.prompts_with("What a fine sofa.")[0].contains(&text(&welcome["content"])));
}

#[tokio::test]
async fn a_chat_opens_with_the_characters_hello_only_if_asked() {
    let (_dir, _server, api) = started(KITCHEN).await;
    let ann = Guest::up(&api, "Ann").await;
    let ada = ann.0.get(&api, "/api/characters/id/ada").await.expect(200);
    assert_eq!(
        (&ada["greeting"], &ada["hello"]),
        (&Value::Null, &json!("Come in, Ann."))
    );

    for (welcome, greeting, answer) in [
        (None, Value::Null, None),
        (Some(true), json!("Come in, Ann."), Some("You again.")),
    ] {
        let request = json!({ "character": "ada", "welcome": welcome });
        let chat = ann
            .ask(&api, Method::POST, "/me/sessions", request)
            .await
            .expect(201);
        assert_eq!(chat["greeting"], greeting);

        let path = format!("/me/sessions/{}/messages", text(&chat["id"]));
        let said = ann
            .ask(&api, Method::POST, &path, json!({ "content": "Hello!" }))
            .await
            .expect(200);
        assert_eq!(said["answer"]["order"], 2);
        assert!(
            answer.is_none_or(|answer| said["answer"]["content"] == answer),
            "{said}"
        );
    }
}

#[tokio::test]
async fn a_script_remarks_only_on_a_subject_and_passes_nothing_on() {
    let (dir, _server, api) = started(KITCHEN).await;
    let ann = Guest::up(&api, "Ann").await;
    let conversation = api
        .start("kitchen", &json!({ "from": "ada", "to": "bo" }))
        .await;
    api.until_lines(&conversation, 1).await;
    let room = ann
        .make(&api, json!({ "conversation": conversation, "through": 1 }))
        .await;
    let mut socket = ann.sit(&api, &room, "").await;

    for question in ["Where do you live?", "What do you drink?"] {
        ask(&mut socket, json!({ "content": question, "to": "Ada" })).await;
        until_no_turn_is_pending(dir.path()).await;
    }

    assert_eq!(
        contents(&ann.list(&api, &room, "messages").await[1..]),
        [
            "Where do you live?",
            "Bo, do I live here?",
            "What do you drink?",
            "Bo, is there any tea?",
            "Two sugars."
        ]
    );
    assert_eq!(ann.list(&api, &room, "gossip").await, [] as [Value; 0]);
}
