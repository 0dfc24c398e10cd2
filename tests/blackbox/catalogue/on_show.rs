//! The operator decides which of people's characters are on show.

use super::homes::{House, from_afar, names};
use crate::store::formats::parlor;
use crate::talks::rooms::Guest;
use crate::with_model::text;
use parlor_blackbox::{Api, ended, until};
use reqwest::Method;
use serde_json::{Value, json};

fn public(name: &str) -> Value {
    json!({ "name": name, "system_prompt": "An innkeeper.", "visibility": "public" })
}

async fn publish_from_afar(api: &Api, owner: &Guest, name: &str) -> Value {
    from_afar(api, owner, Method::POST, "/api/characters", public(name))
        .await
        .expect(201)
}

#[tokio::test]
async fn only_what_operators_publish_is_featured() {
    let house = House::new().await;
    let (_server, api) = house.up("mill.toml").await;
    let ann = Guest::up(&api, "Ann").await;
    let bob = Guest::up(&api, "Bob").await;
    ann.ask(&api, Method::POST, "/api/characters", public("Orla"))
        .await
        .expect(201);
    publish_from_afar(&api, &bob, "Troll").await;

    let cast = api.get("/api/worlds/mill/characters").await.expect(200);
    let cast = cast["items"].as_array().unwrap().iter();
    let shown: Vec<_> = cast
        .map(|one| json!([one["name"], one["featured"]]))
        .collect();
    assert_eq!(
        json!(shown),
        json!([["Miller", true], ["Orla", true], ["Troll", false]])
    );
    assert_eq!(names(&api, &ann, "featured=true").await, ["Miller", "Orla"]);
}

#[tokio::test]
async fn an_operator_sees_who_owns_a_public_character_and_can_unlist_it() {
    let house = House::new().await;
    let (_server, api) = house.up("mill.toml").await;
    let ann = Guest::up(&api, "Ann").await;
    let bob = Guest::up(&api, "Bob").await;
    let troll = publish_from_afar(&api, &bob, "Troll").await;
    publish_from_afar(&api, &bob, "Ogre").await;

    let search = "/api/characters/search?q=troll";
    assert_eq!(
        ann.0.get(&api, search).await.expect(200)["items"][0]["owner"],
        "bob-login"
    );
    let found = from_afar(&api, &ann, Method::GET, search, Value::Null)
        .await
        .expect(200);
    assert_eq!(found["items"][0].get("owner"), None);
    let listed = ended(parlor(&house.dir, "card list")).await.well();
    assert!(
        listed.contains("in mill  owned by bob-login, public"),
        "{listed}"
    );

    let unlist = format!("/api/characters/id/{}/unlist", text(&troll["id"]));
    from_afar(&api, &ann, Method::POST, &unlist, Value::Null)
        .await
        .expect(403);
    assert_eq!(api.post(&unlist).await.status, 204);
    let _ = ended(parlor(&house.dir, "card unlist ogre")).await.well();

    assert_eq!(names(&api, &ann, "").await, ["Miller"]);
    assert_eq!(names(&api, &bob, "own=true").await, ["Ogre", "Troll"]);
}

#[tokio::test]
async fn a_suspension_unlists_characters_and_stops_invitations_until_it_is_lifted() {
    let house = House::new().await;
    let (_server, api) = house.up("mill.toml").await;
    let ann = Guest::up(&api, "Ann").await;
    let bob = Guest::up(&api, "Bob").await;
    publish_from_afar(&api, &bob, "Troll").await;
    let room = bob.make(&api, json!({ "characters": ["miller"] })).await;

    let _ = ended(parlor(&house.dir, "account suspend bob-login"))
        .await
        .well();
    assert_eq!(
        ann.accept(&api, &room).await.expect(404)["code"],
        "unknown_invitation"
    );
    until("the cast has changed", || async {
        api.get("/api/worlds/mill").await.expect(200)["characters"] == json!(["miller"])
    })
    .await;

    let _ = ended(parlor(&house.dir, "account suspend bob-login --undo"))
        .await
        .well();
    assert_eq!(names(&api, &ann, "").await, ["Miller", "Troll"]);
    ann.accept(&api, &room).await.expect(200);
}

#[tokio::test]
async fn a_search_for_everybody_needs_no_account_and_puts_strangers_characters_last() {
    let house = House::new().await;
    let (_server, api) = house.up("mill.toml friends").await;
    let bob = Guest::up(&api, "Bob").await;
    publish_from_afar(&api, &bob, "Troll").await;
    let private = json!({ "name": "Imp", "system_prompt": "A secret." });
    bob.ask(&api, Method::POST, "/api/characters", private)
        .await
        .expect(201);

    api.get("/api/characters/search").await.expect(401);
    let found = api
        .get("/api/characters/search?everybody=true")
        .await
        .expect(200);
    let found = found["items"].as_array().unwrap();
    let names: Vec<_> = found.iter().map(|one| text(&one["name"])).collect();
    assert_eq!(
        names,
        ["Miller", "Ross", "Rachel", "Joey", "Chandler", "Troll"]
    );
    assert_eq!(api.get(&text(&found[1]["thumbnail"])).await.status, 200);
}
