//! Characters that people make for themselves.

use crate::house::{Answer, House, house, post, send, slug, world};
use crate::store::wait;
use axum::Router;
use axum::body::Body;
use axum::http::Request;
use parlor_cards::Card;
use parlor_gateway::Gateway;
use parlor_ports::catalogue::{Catalogue, CatalogueListing};
use parlor_services::worlds::Worlds;
use parlor_world::{Access, OwnedCast, World};
use serde_json::{Value, json};
use std::sync::Arc;

/// A world in which people talk with characters.
pub(crate) fn lounge() -> Arc<World> {
    let mut lounge = World::clone(&world("lounge", Access::Session, &[]));
    lounge.routing.answers = Some("answers".to_owned());
    Arc::new(lounge)
}

fn cards(house: &House) -> Vec<(CatalogueListing, Card)> {
    let lounge = slug("lounge");
    let with_card = |listed: CatalogueListing| {
        let kept = wait(house.kept_card(&lounge, &listed.slug)).unwrap();
        (listed, Card::from_json(kept.card.as_bytes()).unwrap())
    };
    wait(house.catalogue(&lounge))
        .into_iter()
        .map(with_card)
        .collect()
}

/// Adds the catalogue's characters to the lounge, as every server does periodically.
pub(crate) fn look(house: &House, worlds: &Worlds) {
    let lounge = worlds.get(&slug("lounge")).unwrap();
    let mut owned = OwnedCast::default();
    let mut public = Vec::new();
    for (listed, card) in cards(house) {
        let character = Arc::new(lounge.newcomer(listed.slug, listed.address, &Arc::new(card)));
        owned.insert(&lounge.name, character.clone());
        public.extend((!listed.is_owner_scoped).then_some(character));
    }
    worlds.replace(Arc::new(lounge.with_newcomers(public).0).with_owned(&owned));
}

/// A gateway with a chat world. It only reads the catalogue when the test says so.
struct Lounge {
    house: Arc<House>,
    worlds: Worlds,
    app: Router,
}

impl Lounge {
    fn new() -> Self {
        let (house, mut options) = house();
        let worlds = Worlds::new(vec![lounge()]);
        options.worlds = worlds.clone();
        let app = Gateway::new(options).router();
        Self { house, worlds, app }
    }

    async fn sign_up(&self, username: &str) -> String {
        let payload = json!({"username": username, "password": "two wet umbrellas"}).to_string();
        post(&self.app, "/register", &payload).await;
        let tokens = post(&self.app, "/login", &payload).await.json();
        tokens["access_token"].as_str().unwrap().to_owned()
    }

    async fn ask(&self, token: &str, method: &str, path: &str, body: Value) -> Answer {
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header("authorization", format!("Bearer {token}"))
            .header("content-type", "application/json");
        let request = request.body(Body::from(body.to_string())).unwrap();
        send(&self.app, request).await
    }

    async fn make(&self, token: &str, name: &str) -> Answer {
        self.make_for(token, name, "private").await
    }

    async fn make_for(&self, token: &str, name: &str, visibility: &str) -> Answer {
        let payload = json!({
            "name": name,
            "visibility": visibility,
            "system_prompt": "{{char}} keeps a secret from {{user}}.",
            "greeting": "Hello {{user}}, I am {{char}}.",
        });
        self.ask(token, "POST", "/api/characters", payload).await
    }

    /// What the store has of the only character.
    fn kept(&self) -> Card {
        let mut cards = cards(&self.house);
        assert_eq!(cards.len(), 1);
        cards.remove(0).1
    }
}

#[tokio::test]
async fn fields_that_a_patch_omits_keep_their_stored_values() {
    let lounge = Lounge::new();
    let ann = lounge.sign_up("ann").await;
    let made = lounge.make(&ann, "Ada").await.json();
    let path = format!("/api/characters/id/{}", made["id"].as_str().unwrap());
    let change = async |what| lounge.ask(&ann, "PATCH", &path, what).await;
    look(&lounge.house, &lounge.worlds);
    // Her username is not shown.
    assert_eq!(made["greeting"], "Hello, I am Ada.");
    lounge
        .ask(&ann, "PATCH", "/me", json!({ "name": "Ann B" }))
        .await;
    let greeted = lounge.ask(&ann, "GET", &path, json!({})).await.json();
    assert_eq!(greeted["greeting"], "Hello Ann B, I am Ada.");
    let shown = change(json!({ "visibility": "public" })).await.json();
    let written = "{{char}} keeps a secret from {{user}}.";
    assert_eq!(shown["system_prompt"], written);
    assert_eq!(lounge.kept().fields().description, written);
    assert_eq!(
        lounge.kept().fields().first_mes,
        "Hello {{user}}, I am {{char}}."
    );

    // From here on this server has not seen what another one changed.
    look(&lounge.house, &lounge.worlds);
    change(json!({ "visibility": "private" })).await;
    let shown = change(json!({ "likes": ["tea"] })).await.json();
    assert_eq!(
        (&shown["visibility"], &shown["likes"]),
        (&json!("private"), &json!(["tea"]))
    );

    let blank = change(json!({ "system_prompt": " " })).await;
    assert_eq!(blank.code(), "invalid_character");
    assert_eq!(lounge.kept().fields().description, written);
}

#[tokio::test]
async fn public_characters_cannot_share_a_name() {
    let lounge = Lounge::new();
    let ann = lounge.sign_up("ann").await;
    let ben = lounge.sign_up("ben").await;
    let public = async |token, name| lounge.make_for(token, name, "public").await;
    assert_eq!(public(&ann, "Наташа").await.status, 201);
    // Also before this server knows of her.
    assert_eq!(public(&ben, "Наташа").await.code(), "name_taken");
    look(&lounge.house, &lounge.worlds);
    for name in ["наТАША", "rachel", "Наташа"] {
        assert_eq!(public(&ben, name).await.code(), "name_taken", "{name}");
    }
    assert_eq!(lounge.kept().name(), "Наташа");
}

#[tokio::test]
async fn two_people_can_have_private_characters_with_the_same_name() {
    let lounge = Lounge::new();
    let ann = lounge.sign_up("ann").await;
    let ben = lounge.sign_up("ben").await;
    let anns = lounge.make(&ann, "Rachel").await;
    let bens = lounge.make(&ben, "Rachel").await;
    let anns = anns.json();
    let bens = bens.json();
    assert_ne!(anns["id"], bens["id"]);
    assert_eq!(lounge.make(&ben, "RACHEL").await.status, 201);
    look(&lounge.house, &lounge.worlds);
    let cleo = lounge.sign_up("cleo").await;
    let by_name = "/api/characters/id/rachel";
    for (token, id) in [(&ann, &anns["id"]), (&ben, &bens["id"])] {
        let found = lounge.ask(token, "GET", by_name, json!({})).await.json();
        assert_eq!((&found["id"], &found["slug"]), (id, &json!("rachel")));
    }
    let of_the_world = lounge.ask(&cleo, "GET", by_name, json!({})).await.json();
    assert_eq!(of_the_world["own"], false);

    // A name that others know has to be free.
    let path = format!("/api/characters/id/{}", anns["id"].as_str().unwrap());
    let change = async |what| lounge.ask(&ann, "PATCH", &path, what).await;
    let public = change(json!({ "visibility": "public" })).await;
    assert_eq!(
        (public.status.as_u16(), public.code()),
        (409, "name_taken".to_owned())
    );
    assert_eq!(
        change(json!({ "visibility": "unlisted" })).await.status,
        200
    );
}

#[tokio::test]
async fn names_that_differ_by_an_accent_are_two_characters() {
    let lounge = Lounge::new();
    let ann = lounge.sign_up("ann").await;
    let ben = lounge.sign_up("ben").await;
    let zoe = lounge.make_for(&ann, "Zoé", "public").await.json();
    let other = lounge.make_for(&ben, "Zoë", "public").await.json();
    assert_eq!(zoe["slug"], "zoe");
    assert!(
        other["slug"].as_str().unwrap().starts_with("zoe-"),
        "{other}"
    );
}

#[tokio::test]
async fn an_export_has_the_characters_that_somebody_made() {
    let lounge = Lounge::new();
    let ann = lounge.sign_up("ann").await;
    let ben = lounge.sign_up("ben").await;
    let made = lounge.make(&ann, "Ada").await.json();
    let export = async |token| lounge.ask(token, "GET", "/me/export", json!({})).await;
    let characters = &export(&ann).await.json()["characters"];
    assert_eq!(characters[0]["id"], made["id"]);
    assert_eq!(
        characters[0]["card"]["data"]["description"],
        "{{char}} keeps a secret from {{user}}."
    );
    assert_eq!(export(&ben).await.json()["characters"], json!([]));
}
