//! An operator makes worlds and edits their files through the routes that the page calls.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use parlor_blackbox::{Answer, Api, Server, Signed, Socket, command, ended};
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

const SVG: &str = r#"<svg xmlns="http://www.w3.org/2000/svg"><title>Quince</title></svg>"#;

async fn up(dir: &Path, args: &[&str]) -> (Server, Api) {
    let mut parlor = command(dir);
    parlor.args([
        "up",
        "--quiet",
        "--no-start",
        "--pace=0",
        "--listen=127.0.0.1:0",
        "--data-dir=data",
    ]);
    parlor.args(args);
    let mut server = Server::start("parlor up", parlor);
    let api = server.ready().await.api().await;
    (server, api)
}

async fn parlor(dir: &Path, args: &[&str]) -> String {
    let mut parlor = command(dir);
    parlor.args(args);
    ended(parlor).await.well()
}

async fn send(api: &Api, method: Method, path: &str, body: Value) -> Answer {
    Api::send(
        api.request(method, &format!("/api/world-files{path}"))
            .json(&body),
    )
    .await
}

async fn upload(api: &Api, path: &str, bytes: impl Into<Vec<u8>>) -> Answer {
    Api::send(api.request(Method::POST, path).body(bytes.into())).await
}

async fn read(api: &Api, world: &str) -> Value {
    api.get(&format!("/api/world-files/{world}"))
        .await
        .expect(200)
}

async fn save(api: &Api, file: &Value, text: &str) -> Answer {
    let path = format!("/{}", file["world"]["name"].as_str().unwrap());
    send(
        api,
        Method::PUT,
        &path,
        json!({ "text": text, "version": file["version"] }),
    )
    .await
}

fn text(file: &Value) -> &str {
    file["text"].as_str().unwrap()
}

async fn names(api: &Api, path: &str) -> Vec<String> {
    let list = api.get(path).await.expect(200);
    let items = list["items"].as_array().unwrap().iter();
    items
        .map(|item| item["name"].as_str().unwrap().to_owned())
        .collect()
}

fn card(name: &str) -> String {
    let data = json!({ "name": name, "description": "{{char}} guards a bridge.", "first_mes": "Halt, {{user}}!" });
    json!({ "spec": "chara_card_v2", "data": data }).to_string()
}

fn from_cards(title: &str, names: &[&str]) -> Value {
    let cards = names.iter().map(|name| json!({ "file": format!("{name}.json"), "data": BASE64_STANDARD.encode(card(name)) }));
    json!({ "title": title, "from": "cards", "cards": Vec::from_iter(cards) })
}

#[tokio::test]
async fn a_world_from_cards_talks_without_a_model_and_is_there_after_a_kill() {
    let dir = tempfile::tempdir().unwrap();
    let (mut server, api) = up(dir.path(), &[]).await;
    let made = send(
        &api,
        Method::POST,
        "",
        from_cards("Die Brücke", &["Ada", "Grum", "李白"]),
    )
    .await;
    assert_eq!(
        made.expect(201)["world"],
        json!({ "name": "die-brucke", "title": "Die Brücke", "own": true, "running": true, "problem": null, "hidesSolution": false })
    );

    // Every line but the last asks a question, and none is asked twice.
    let id = api.start("die-brucke", &json!({})).await;
    api.closed(&id).await;
    let lines = api.lines(&id).await;
    let asked = lines.iter().filter_map(|line| {
        line["text"]
            .as_str()?
            .strip_suffix('?')?
            .rsplit(['.', '?'])
            .next()
    });
    assert_eq!(BTreeSet::from_iter(asked).len(), 7, "{lines:?}");

    server.kill();
    let (mut server, api) = up(dir.path(), &[]).await;
    let ann = Signed::up(&api, "ann").await;
    let mut chat = Socket::connect(&api.base, &format!("grum?token={}", ann.token)).await;
    // The voice has several answers, and each gives the name.
    chat.say("Who are you?").await.unwrap();
    while !chat
        .until("ai_response")
        .await
        .to_string()
        .contains("Grum. ")
    {}

    // Beside another world it is closed, but can be opened.
    server.kill();
    let (_server, api) = up(dir.path(), &["companions"]).await;
    assert!(
        names(&api, "/api/bundled-worlds")
            .await
            .contains(&"die-brucke".to_owned())
    );
    assert!(
        ann.get(&api, "/me/closed-worlds")
            .await
            .text
            .contains("Die Brücke")
    );
    let chats = ann.get(&api, "/me/sessions").await.expect(200);
    assert_eq!(chats["items"][0]["greeting"], "Halt, Ann!");

    assert_eq!(
        Api::send(api.request(Method::PUT, "/api/bundled-worlds/die-brucke"))
            .await
            .status,
        204
    );
    assert_eq!(
        names(&api, "/api/worlds").await,
        ["companions", "die-brucke"]
    );
}

#[tokio::test]
async fn every_starter_gives_a_world_that_runs_beside_the_others() {
    let dir = tempfile::tempdir().unwrap();
    let (_server, api) = up(dir.path(), &["friends", "hogwarts", "companions"]).await;
    let copies = [
        "friends",
        "hogwarts",
        "companions",
        "chatter",
        "chatlings",
        "mystery",
        "mine",
    ];
    let copies =
        copies.map(|original| json!({ "title": "Mine", "from": "copy", "original": original }));
    let others = [
        json!({ "title": "Mine" }),
        json!({ "title": "Mine", "from": "chat" }),
        from_cards("Mine", &["Ada"]),
    ];

    for request in others.into_iter().chain(copies) {
        let made = send(&api, Method::POST, "", request.clone())
            .await
            .expect(201);
        assert_eq!(
            made["world"]["running"], true,
            "{request}: {}",
            made["notes"]
        );
        let path = format!("/{}/check", made["world"]["name"].as_str().unwrap());
        let checked = send(&api, Method::POST, &path, json!({ "text": made["text"] }))
            .await
            .expect(200);
        assert_eq!(checked["problems"], json!([]), "{request}");
    }
    assert_eq!(names(&api, "/api/worlds").await.len(), 13);

    let taken = send(&api, Method::POST, "", json!({ "name": "chatter" }))
        .await
        .expect(409);
    assert!(
        taken["detail"]
            .as_str()
            .unwrap()
            .contains("choose another name")
    );
    let mut bad = from_cards("Bad", &["Ada", "Bo"]);
    bad["cards"][1]["data"] = json!(BASE64_STANDARD.encode("not a card"));
    assert!(
        send(&api, Method::POST, "", bad).await.expect(422)["detail"]
            .as_str()
            .unwrap()
            .contains("'Bo.json'")
    );

    assert_eq!(
        send(&api, Method::DELETE, "/mine", json!({})).await.status,
        204
    );
    assert_eq!(names(&api, "/api/world-files").await.len(), 9);
    assert_eq!(names(&api, "/api/worlds").await.len(), 12);
    assert_eq!(
        fs::read_dir(dir.path().join("data/own-worlds/.removed"))
            .unwrap()
            .count(),
        1
    );

    // A new world doesn't inherit the talks of the removed one.
    let again = send(&api, Method::POST, "", from_cards("Mine", &["Ada", "Bo"])).await;
    assert_eq!(again.expect(201)["world"]["name"], "mine-11");
}

#[tokio::test]
async fn an_alias_does_not_hide_the_page_from_a_browser() {
    let dir = tempfile::tempdir().unwrap();
    parlor(dir.path(), &["new", "teahouse"]).await;
    let (_server, api) = up(dir.path(), &["teahouse.toml"]).await;
    let file = read(&api, "teahouse").await;
    let aliased = format!("{}\n[trigger]\naliases = [\"/server\"]\n", text(&file));
    save(&api, &file, &aliased).await.expect(200);

    let browser = api
        .request(Method::GET, "/server")
        .header("accept", "text/html");
    assert!(Api::send(browser).await.text.contains("<html"));
    assert_eq!(api.get("/server").await.status, 202);
}

#[tokio::test]
async fn a_saved_form_change_runs_at_once_keeps_the_rest_of_the_file_and_can_be_undone() {
    let dir = tempfile::tempdir().unwrap();
    parlor(dir.path(), &["new", "teahouse"]).await;
    let path = dir.path().join("teahouse.toml");
    // A file that was written by hand may have no slug, which the rename then has to add.
    let original = fs::read_to_string(&path)
        .unwrap()
        .replace("slug = \"bo\"\n", "")
        .replace('\n', "\r\n");
    fs::write(&path, &original).unwrap();
    let (_server, api) = up(dir.path(), &["teahouse.toml"]).await;

    let file = read(&api, "teahouse").await;
    assert_eq!(save(&api, &file, text(&file)).await.expect(200), file);
    let changes = json!([{ "op": "set", "pointer": "/characters/1/name", "value": "Boris" }]);
    let draft = send(
        &api,
        Method::POST,
        "/teahouse/check",
        json!({ "text": file["text"], "changes": changes }),
    )
    .await
    .expect(200);

    // Trying a draft touches neither the running world nor the store.
    let tried = send(
        &api,
        Method::POST,
        "/teahouse/try",
        json!({ "text": draft["text"], "character": "bo" }),
    )
    .await
    .expect(200);
    assert_eq!(
        (
            tried["items"].as_array().unwrap().len(),
            &tried["items"][0]["from"]
        ),
        (8, &json!("Boris"))
    );

    let asked = json!({ "text": draft["text"], "character": "bo", "lines": [{ "person": true, "text": "Who are you?" }] });
    let answer = send(&api, Method::POST, "/teahouse/try", asked)
        .await
        .expect(200);
    assert_eq!(answer["items"][0]["text"], "I'm Boris. I was here first.");

    assert_eq!(
        names(&api, "/api/worlds/teahouse/characters").await,
        ["Ada", "Bo"]
    );
    assert_eq!(
        api.get("/api/worlds/teahouse/conversations")
            .await
            .expect(200)["items"],
        json!([])
    );

    let saved = save(&api, &file, text(&draft)).await.expect(200);
    assert_eq!(
        names(&api, "/api/worlds/teahouse/characters").await,
        ["Ada", "Boris"]
    );
    let on_disk = fs::read_to_string(&path).unwrap();
    assert_eq!(
        on_disk
            .replace("slug = \"bo\"\r\n", "")
            .replace("Boris", "Bo"),
        original
    );

    let earlier = api
        .get(&format!(
            "/api/world-files/teahouse/versions/{}",
            saved["earlier"][0]["number"]
        ))
        .await;
    save(&api, &saved, text(&earlier.expect(200)))
        .await
        .expect(200);
    assert_eq!(fs::read_to_string(&path).unwrap(), original);
    assert_eq!(
        names(&api, "/api/worlds/teahouse/characters").await,
        ["Ada", "Bo"]
    );
    assert_eq!(
        send(&api, Method::DELETE, "/teahouse", json!({}))
            .await
            .status,
        409
    );
}

#[tokio::test]
async fn of_several_editors_with_the_same_version_only_one_saves() {
    let dir = tempfile::tempdir().unwrap();
    let (_server, api) = up(dir.path(), &[]).await;
    let file = send(&api, Method::POST, "", json!({ "name": "shed" }))
        .await
        .expect(201);

    let texts = Vec::from_iter((0..8).map(|n| format!("{}# Editor {n}.\n", text(&file))));
    let answers = futures::future::join_all(texts.iter().map(|text| save(&api, &file, text))).await;
    let statuses = Vec::from_iter(answers.iter().map(|answer| answer.status.as_u16()));
    assert_eq!(
        statuses.iter().filter(|status| **status == 409).count(),
        7,
        "{statuses:?}"
    );
    let winner = statuses.iter().position(|status| *status == 200).unwrap();
    let file = read(&api, "shed").await;
    assert_eq!(text(&file), texts[winner]);

    // A text editor on the server's machine counts too.
    fs::write(
        dir.path().join("data/own-worlds/shed/shed.toml"),
        "[world\n",
    )
    .unwrap();
    assert_eq!(
        save(&api, &file, &texts[0]).await.expect(409)["code"],
        "changed_meanwhile"
    );
    let running = api
        .get("/api/world-files/shed/versions/0")
        .await
        .expect(200);
    assert_eq!(text(&running), texts[winner]);
}

#[tokio::test]
async fn nothing_typed_or_uploaded_names_a_file_or_an_address_of_the_server() {
    let dir = tempfile::tempdir().unwrap();
    parlor(dir.path(), &["new", "teahouse"]).await;
    fs::write(dir.path().join("diary.txt"), "Dear diary: zanzibarine.\n").unwrap();
    let (_server, api) = up(dir.path(), &["teahouse.toml"]).await;
    let file = read(&api, "teahouse").await;

    for (extra, pointer) in [
        (
            "[dialects.d]\nkind = \"replay\"\nfile = \"diary.txt\"",
            "/dialects/d/file",
        ),
        (
            "[mechanics.pool]\nsource = \"diary.txt\"",
            "/mechanics/pool/source",
        ),
        (
            "[llm]\nmodel = \"openai:m@http://127.0.0.1:9/v1\"",
            "/llm/model",
        ),
    ] {
        let typed = format!("{}{extra}\n", text(&file));
        let answers = [
            save(&api, &file, &typed).await,
            send(
                &api,
                Method::POST,
                "/teahouse/try",
                json!({ "text": typed }),
            )
            .await,
            upload(&api, "/api/world-uploads", typed.clone()).await,
        ];
        for answer in answers {
            assert!(!answer.text.contains("zanzibarine"));
            assert_eq!(answer.expect(422)["problems"][0]["pointer"], pointer);
        }
    }

    for name in ["..%2Fteahouse", "teahouse.toml", "friends"] {
        api.get(&format!("/api/world-files/{name}"))
            .await
            .expect(404);
    }
    send(
        &api,
        Method::POST,
        "",
        json!({ "from": "copy", "original": "teahouse.toml" }),
    )
    .await
    .expect(404);
    send(&api, Method::POST, "", json!({ "name": "../outside" }))
        .await
        .expect(422);
    upload(
        &api,
        "/api/world-files/teahouse/files?kind=picture&character=..%2Fada",
        SVG,
    )
    .await
    .expect(422);
    assert_eq!(read(&api, "teahouse").await, file);
    assert_eq!(names(&api, "/api/world-files").await, ["teahouse"]);
}

#[tokio::test]
async fn a_world_downloads_with_its_pictures_and_cards_and_uploads_on_another_server() {
    let dirs = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let (_server, api) = up(dirs[0].path(), &[]).await;
    let file = send(&api, Method::POST, "", json!({ "name": "shed" }))
        .await
        .expect(201);

    let picture = upload(
        &api,
        "/api/world-files/shed/files?kind=picture&character=ada",
        SVG,
    )
    .await
    .expect(201);
    let cleo = upload(&api, "/api/world-files/shed/files?kind=card", card("Cleo"))
        .await
        .expect(201);

    let changes = json!([
        { "op": "set", "pointer": "/world/faces", "value": picture["path"] },
        { "op": "append", "pointer": "/characters", "value": { "name": cleo["name"], "card": cleo["path"] } },
    ]);
    let draft = send(
        &api,
        Method::POST,
        "/shed/check",
        json!({ "text": file["text"], "changes": changes }),
    )
    .await
    .expect(200);
    let saved = save(&api, &file, text(&draft)).await.expect(200);
    upload(&api, "/api/characters/import?world=shed", card("Dora"))
        .await
        .expect(201);

    let download = api
        .request(Method::GET, "/api/world-files/shed/archive")
        .send()
        .await
        .unwrap();
    let zip = download.bytes().await.unwrap();
    let (_other, api) = up(dirs[1].path(), &[]).await;
    let uploaded = upload(&api, "/api/world-uploads", zip.clone())
        .await
        .expect(201);
    assert_eq!(
        (&uploaded["text"], &uploaded["notes"]),
        (&saved["text"], &json!([]))
    );
    assert_eq!(
        names(&api, "/api/worlds/shed/characters").await,
        ["Ada", "Bo", "Cleo", "Dora"]
    );
    let shown = api
        .request(Method::GET, "/api/worlds/shed/characters/ada/picture")
        .send()
        .await
        .unwrap();
    assert_eq!(shown.text().await.unwrap(), SVG);

    let again = upload(&api, "/api/world-uploads", zip.clone())
        .await
        .expect(201);
    assert!(again["notes"][0].as_str().unwrap().contains("'shed-2'"));
    for damaged in [&zip[..zip.len() / 2], b"", b"\x89PNG\r\n\x1a\n\0\0"] {
        assert_eq!(
            upload(&api, "/api/world-uploads", damaged)
                .await
                .expect(422)["code"],
            "unusable_input"
        );
    }

    fs::write(dirs[1].path().join("shed.zip"), zip).unwrap();
    parlor(
        dirs[1].path(),
        &["world", "import", "shed.zip", "--no-catalogue"],
    )
    .await;
    parlor(dirs[1].path(), &["check", "shed/shed.toml"]).await;
}

#[tokio::test]
async fn the_command_line_makes_worlds_from_cards_and_from_copies_too() {
    let dir = tempfile::tempdir().unwrap();
    for name in ["Ada", "Bo"] {
        fs::write(dir.path().join(format!("{name}.json")), card(name)).unwrap();
    }
    parlor(
        dir.path(),
        &["new", "inn", "--cards", "Ada.json", "Bo.json"],
    )
    .await;
    parlor(dir.path(), &["new", "sitcom", "--copy", "friends"]).await;

    for (file, speaker) in [("inn/inn.toml", "ada"), ("sitcom/sitcom.toml", "ross")] {
        let played = parlor(dir.path(), &["play", file, "--from", speaker]).await;
        assert!(
            played.to_lowercase().contains(speaker) && played.lines().count() >= 8,
            "{played}"
        );
    }
}

#[tokio::test]
async fn an_edit_of_a_card_is_a_copy_and_no_card_outside_the_world_is_read() {
    let dir = tempfile::tempdir().unwrap();
    let card = r#"{"name": "Orla", "description": "An innkeeper."}"#;
    fs::write(dir.path().join("beside.json"), card).unwrap();
    parlor(dir.path(), &["new", "inn"]).await;
    let (_server, api) = up(dir.path(), &["inn.toml"]).await;
    let original = upload(&api, "/api/world-files/inn/files?kind=card", card)
        .await
        .expect(201);
    let route = format!("inn/card?path={}", original["path"].as_str().unwrap());

    let mut edited = read(&api, &route).await;
    edited["description"] = json!("A pilot.");
    let copy = send(&api, Method::POST, &format!("/{route}"), edited.clone())
        .await
        .expect(201);
    assert_eq!(
        read(
            &api,
            &format!("inn/card?path={}", copy["path"].as_str().unwrap())
        )
        .await,
        edited
    );
    assert_eq!(read(&api, &route).await["description"], "An innkeeper.");

    for path in ["beside.json", "inn.files/../beside.json"] {
        api.get(&format!("/api/world-files/inn/card?path={path}"))
            .await
            .expect(422);
    }
}
