//! A world is uploaded on a server that has or had one of its name.

use super::{FILE, INN, Lodger, Machine, assert_says, download, save, saved_text, send, upload};
use parlor_blackbox::Api;
use reqwest::Method;
use serde_json::json;

async fn cast(api: &Api, world: &str) -> Vec<String> {
    let list = api
        .get(&format!("/api/worlds/{world}/characters"))
        .await
        .expect(200);
    let items = list["items"].as_array().unwrap().iter();
    items
        .map(|who| who["name"].as_str().unwrap().to_owned())
        .collect()
}

#[tokio::test]
async fn a_reuploaded_world_gets_its_data_back_and_an_unrelated_namesake_does_not() {
    let machine = Machine::new("sqlite");
    let (_server, api) = machine.up("friends").await;
    upload(&api, "", INN).await.expect(201);
    let ann = Lodger::arrive(&api).await;
    let packed = download(&api, "inn").await;
    assert_eq!(
        send(&api, Method::DELETE, FILE, json!({})).await.status,
        204
    );

    let asked = upload(&api, "?ifTaken=ask", INN).await.expect(409);
    assert_eq!(
        (&asked["same"], &asked["present"]),
        (&json!(false), &json!(false))
    );
    assert_says(&asked["waiting"], &["1 talk, 1 save"]);
    let namesake = upload(&api, "", INN).await.expect(201);
    assert_eq!(namesake["world"]["name"], "inn-2");

    let back = upload(&api, "", packed).await.expect(201);
    assert_says(
        &back["notes"],
        &["taken the place of 'inn'", "1 talk, 1 save"],
    );
    ann.assert_has_everything(&api).await;
}

#[tokio::test]
async fn a_world_that_was_started_from_a_file_gives_its_talks_only_to_an_upload_that_replaces_it() {
    let machine = Machine::new("sqlite");
    machine.write("inn.toml", INN);
    let (server, api) = machine.up("inn.toml").await;
    let ann = Lodger::arrive(&api).await;

    let next = INN
        .replace("Odda", "Hedda")
        .replace("odda", "hedda")
        .replace("Monday", "Monday night");
    let replaced = upload(&api, "?ifTaken=replace", next.clone())
        .await
        .expect(201);
    assert_eq!(replaced["earlier"].as_array().unwrap().len(), 1);
    assert_says(
        &saved_text(&api).await,
        &["Hedda", "slug = \"odda\"", "slug = \"bram\""],
    );
    ann.say(&api, &ann.chat, "A new name?").await.expect(200);
    drop(server);

    let (_server, api) = machine.up("friends").await;
    assert_eq!(
        upload(&api, "", next.clone()).await.expect(201)["world"]["name"],
        "inn-2"
    );
    upload(&api, "?name=inn", next.clone()).await.expect(409);
    upload(&api, "?name=inn&ifTaken=replace", next)
        .await
        .expect(201);
    ann.assert_has_everything(&api).await;
    assert_says(&ann.notes(&api).await, &["Monday night"]);
}

#[tokio::test]
async fn a_large_catalogue_is_in_a_copy_and_in_a_download_that_an_upload_accepts() {
    let machine = Machine::new("sqlite");
    let (_server, api) = machine.up("friends").await;
    send(
        &api,
        Method::POST,
        "/api/world-files",
        json!({ "name": "inn" }),
    )
    .await
    .expect(201);

    for number in 0..10 {
        let card = json!({ "name": format!("Guest {number}"), "description": "z".repeat(100) });
        let import = api.request(Method::POST, "/api/characters/import?world=inn");
        Api::send(import.body(card.to_string())).await.expect(201);
    }

    let store = rusqlite::Connection::open(machine.dir.path().join("data/parlor.db")).unwrap();
    let mut picture = std::fs::read(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../docs/images/page.png"
    ))
    .unwrap();
    picture.resize(7 << 20, 0);
    store
        .execute(
            "INSERT INTO catalogue_pictures SELECT world, slug, ?1 FROM catalogue",
            [picture],
        )
        .unwrap();

    let packed = download(&api, "inn").await;
    assert!(packed.len() > 64 << 20);
    upload(&api, "", packed).await.expect(201);
    let copy = json!({ "name": "copy", "from": "copy", "original": "inn" });
    send(&api, Method::POST, "/api/world-files", copy)
        .await
        .expect(201);

    let original = cast(&api, "inn").await;
    assert_eq!(original.len(), 12);
    assert_eq!(cast(&api, "inn-2").await, original);
    assert_eq!(cast(&api, "copy").await, original);
}

#[tokio::test]
async fn uploading_a_removed_or_lost_world_restores_its_versions_and_talks() {
    let machine = Machine::new("sqlite");
    let (server, api) = machine.up("friends").await;
    upload(&api, "", INN).await.expect(201);
    let ann = Lodger::arrive(&api).await;
    let zip = download(&api, "inn").await;
    save(&api, &json!(saved_text(&api).await + "# Later.\n")).await;
    assert_eq!(
        send(&api, Method::DELETE, FILE, json!({})).await.status,
        204
    );

    upload(&api, "", zip.clone()).await.expect(201);
    let latest = format!("{FILE}/versions/2");
    assert_says(&api.get(&latest).await.text, &["# Later."]);

    std::fs::remove_file(machine.dir.path().join("data/own-worlds/inn/inn.toml")).unwrap();
    let doctor = machine.parlor(&format!("doctor --url {}", api.base)).await;
    assert_says(
        &doctor.out,
        &[
            "the file of the world 'inn' can't be found",
            "let it take its place",
        ],
    );
    drop(server);

    let (_server, api) = machine.up("friends").await;
    upload(&api, "", zip).await.expect(201);
    assert_says(&api.get(&latest).await.text, &["# Later."]);
    ann.assert_has_everything(&api).await;
}
