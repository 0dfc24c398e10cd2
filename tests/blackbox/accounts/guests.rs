//! A first-time visitor looks around, meets a character, and talks as a guest.

use crate::with_model::ModelChat;
use futures::future::join_all;
use parlor_blackbox::{Answer, Api, Server, Setting, Signed, Socket, command, until};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::HashSet;
use tempfile::TempDir;
use uuid::Uuid;

/// The state that a browser keeps between requests.
pub(crate) struct Browser<'a> {
    api: &'a Api,
    cookie: String,
    csrf: String,
}

impl<'a> Browser<'a> {
    /// A stranger, who comes through a proxy.
    pub(crate) async fn as_guest(api: &'a Api) -> Self {
        let request = api.request(Method::POST, "/guests");
        Self::after(api, Api::send(request.header("via", "1.1 proxy")).await)
    }

    pub(crate) fn after(api: &'a Api, signed_in: Answer) -> Self {
        let cookie = signed_in
            .header("set-cookie")
            .split(';')
            .next()
            .unwrap()
            .to_owned();
        let csrf = text(&signed_in.expect(200)["csrf"]);
        Self { api, cookie, csrf }
    }

    pub(crate) async fn ask(&self, method: Method, path: &str, body: Value) -> Answer {
        Api::send(self.signed(self.api.request(method, path)).json(&body)).await
    }

    pub(crate) fn signed(&self, request: reqwest::RequestBuilder) -> reqwest::RequestBuilder {
        request
            .header("cookie", &self.cookie)
            .header("x-parlor-csrf", &self.csrf)
    }

    pub(crate) async fn post(&self, path: &str, body: Value) -> Answer {
        self.ask(Method::POST, path, body).await
    }

    pub(crate) async fn get(&self, path: &str) -> Value {
        self.ask(Method::GET, path, json!({})).await.expect(200)
    }

    /// The path of the lines of a new chat.
    async fn chat(&self) -> String {
        let begun = self
            .post("/me/sessions", json!({"character": "tony-stark"}))
            .await;
        format!("/me/sessions/{}/messages", text(&begun.expect(201)["id"]))
    }

    async fn sit(&self, room: &Value) -> Socket {
        let headers = [("cookie", &*self.cookie), ("origin", &self.api.base)];
        let path = format!("/ws/rooms/{}", text(&room["id"]));
        Socket::open_with(&self.api.base, &path, &headers)
            .await
            .unwrap()
    }
}

fn text(value: &Value) -> String {
    value.as_str().unwrap().to_owned()
}

/// Bundled worlds on a new store.
pub(crate) async fn bundled(worlds: &str, variables: &[(&str, &str)]) -> (TempDir, Server, Api) {
    let dir = tempfile::tempdir().unwrap();
    let mut up = command(dir.path());
    up.arg("up")
        .args(worlds.split(' '))
        .envs(variables.iter().copied());
    up.args([
        "--no-start",
        "--quiet",
        "--pace=0",
        "--listen=127.0.0.1:0",
        "--data-dir=.",
    ]);
    let mut server = Server::start("parlor up", up);
    let api = server.ready().await.api().await;
    (dir, server, api)
}

#[tokio::test]
async fn a_guest_on_the_servers_own_machine_has_no_limit() {
    let with_guests = |world: String| world.replacen("[world]", "[world]\nguests = true", 1);
    let house = ModelChat::start(Setting::Embedded, "", with_guests).await;
    let guest = Browser::after(&house.api, house.api.post("/guests").await);
    let chat = guest.chat().await;
    let room = guest.post("/me/rooms", json!({"characters": ["ines"]}));
    let mut table = guest.sit(&room.await.expect(201)).await;

    for n in 0..11 {
        let line = format!("Line {n}.");
        guest
            .post(&chat, json!({"content": line}))
            .await
            .expect(200);
        table.say(&line).await.unwrap();
        assert_eq!(table.until("echo").await["content"], line);
    }
    let unlimited = json!({"linesLeft": 10, "unlimited": true});
    assert_eq!(guest.get("/me").await["guest"], unlimited);
}

#[tokio::test]
async fn a_guests_sign_in_outlasts_its_month_and_each_visit_renews_the_cookie() {
    let (dir, _server, api) = bundled("friends", &[]).await;
    let guest = Browser::after(&api, api.post("/guests").await);
    let store = rusqlite::Connection::open(dir.path().join("parlor.db")).unwrap();
    store
        .execute("UPDATE grants SET expires_at = 0", [])
        .unwrap();

    let visit = guest.ask(Method::GET, "/session", json!({})).await;
    assert!(visit.header("set-cookie").contains("Max-Age=34560000"));
    assert_eq!(visit.expect(200)["account"]["guest"]["unlimited"], true);
}

async fn a_guest_says_ten_lines_and_keeps_them(setting: Setting) {
    let with_guests = |world: String| world.replacen("[world]", "[world]\nguests = true", 1);
    let house = ModelChat::start(setting, "", with_guests).await;
    let api = &house.api;
    let guest = Browser::as_guest(api).await;
    let chat = guest.chat().await;
    for n in 0..8 {
        guest
            .post(&chat, json!({"content": format!("Crème brûlée 第{n}号")}))
            .await
            .expect(200);
    }
    let room = guest
        .post("/me/rooms", json!({"characters": ["ines"]}))
        .await
        .expect(201);
    let mut table = guest.sit(&room).await;
    let tenth = json!({"content": "The tenth brûlée.", "id": Uuid::from_u128(10)});
    for line in [json!({"content": "The ninth."}), tenth.clone(), tenth] {
        table.send(line.to_string()).await.unwrap();
        table.until("echo").await;
    }
    assert_eq!(guest.get("/me").await["guest"], json!({"linesLeft": 0}));
    table.say("One too many.").await.unwrap();
    assert_eq!(table.until("error").await["code"], "guest_lines_spent");
    let refused = guest.post(&chat, json!({"content": "And here?"})).await;
    assert_eq!(refused.expect(403)["code"], "guest_lines_spent");
    let own = guest
        .post(
            "/api/characters",
            json!({"name": "Mine", "system_prompt": "Mine."}),
        )
        .await;
    assert_eq!(own.expect(403)["code"], "account_required");

    let login = json!({"username": "marla", "password": "two wet umbrellas"});
    guest.post("/register", login.clone()).await.expect(201);
    assert_eq!(guest.get("/me").await["guest"], Value::Null);
    table.say("The eleventh.").await.unwrap();
    assert_eq!(table.until("echo").await["content"], "The eleventh.");

    let elsewhere = Browser::as_guest(api).await;
    let second = elsewhere.chat().await;
    elsewhere
        .post(&second, json!({"content": "More BRULEE"}))
        .await
        .expect(200);
    let found = async |who: &Browser<'_>, q: &str| {
        who.get(&format!("/me/search?q={q}")).await["lines"].clone()
    };
    assert_eq!(
        found(&elsewhere, "brulee").await.as_array().unwrap().len(),
        1
    );
    let marla = Browser::after(api, elsewhere.post("/session", login).await);
    marla
        .post(&second, json!({"content": "Still me."}))
        .await
        .expect(200);
    let lines = found(&marla, "Brûlée").await;
    assert_eq!(lines.as_array().unwrap().len(), 10);
    assert_eq!(
        (&lines[0]["content"], &lines[1]["kind"]),
        (&json!("More BRULEE"), &json!("room"))
    );
    assert_eq!(found(&marla, "3号 creme").await[0]["order"], 7);
    let earlier = marla.get(&format!("{chat}?before=7&limit=2")).await;
    assert_eq!(crate::orders(earlier["items"].as_array().unwrap()), [5, 6]);
    assert_eq!(
        marla.get("/me/sessions").await["items"][0]["last"]["from"],
        "Tony Stark"
    );
    elsewhere
        .ask(Method::GET, "/me", json!({}))
        .await
        .expect(401);
}

#[tokio::test]
async fn a_guest_says_ten_lines_and_keeps_them_in_one_process() {
    a_guest_says_ten_lines_and_keeps_them(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_guest_says_ten_lines_and_keeps_them_in_roles() {
    a_guest_says_ten_lines_and_keeps_them(Setting::Split).await;
}

#[tokio::test]
async fn guests_cannot_bypass_access_restrictions() {
    let (_dir, _server, api) = bundled(
        "companions",
        &[("PARLOR_SIGN_UP", "invitation"), ("PARLOR_GUESTS", "true")],
    )
    .await;
    assert_eq!(
        api.get("/api/worlds/companions").await.expect(200)["guests"],
        false
    );
    assert_eq!(api.post("/guests").await.expect(403)["code"], "no_guests");

    let worlds = tempfile::tempdir().unwrap();
    let club = worlds.path().join("club.toml");
    let file = "[world]\nname = \"club\"\n[mechanics.rooms]\n[[characters]]\nname = \"Al\"\n[[characters]]\nname = \"Bo\"";
    std::fs::write(&club, file).unwrap();
    let (_dir, _server, api) = bundled(&format!("chatlings {}", club.display()), &[]).await;
    let guest = Browser::as_guest(&api).await;
    let ann = Signed::up(&api, "ann").await;
    let payload = json!({"characters": ["al"]});
    let room = Api::send(
        api.request(Method::POST, "/me/rooms")
            .bearer_auth(&ann.token)
            .json(&payload),
    )
    .await;
    for (path, payload) in [
        (
            "/me/rooms/join",
            json!({"invite": room.expect(201)["invite"]}),
        ),
        ("/me/rooms", payload),
        ("/api/chatroom/companions", json!({"character": "ember"})),
    ] {
        assert_eq!(
            guest.post(path, payload).await.expect(403)["code"],
            "account_required",
            "{path}"
        );
    }
    let with_kind = guest
        .post("/me/rooms", json!({"characters": ["ember"]}))
        .await
        .expect(201);
    let mut table = guest.sit(&with_kind).await;
    table.say("Hello, small dragon.").await.unwrap();
    let answer = table.until("ai_response").await;
    assert_eq!(answer["from"], "Ember");
    assert!(!text(&answer["content"]).contains("Guest"), "{answer}");
}

#[tokio::test]
async fn many_watchers_start_one_conversation_which_calls_a_model_only_if_allowed() {
    for (when_watched, asks_model) in [("scripted", false), ("model", true)] {
        let provider = FakeProvider::start().await;
        provider.reply_counting("A line of the model");
        let model = provider.spec(Provider::OpenAi, "gpt-test").to_string();
        let variables = [
            ("PARLOR_LLM", &*model),
            ("OPENAI_API_KEY", FAKE_KEY),
            ("PARLOR_WHEN_WATCHED", when_watched),
        ];
        let (_dir, _server, api) = bundled("friends", &variables).await;
        let look = async || api.post("/api/worlds/friends/look").await.expect(200);
        let sights = join_all((0..8).map(|_| look())).await;
        let began: HashSet<_> = sights
            .iter()
            .filter_map(|sight| sight["began"].as_str())
            .collect();
        assert_eq!(began.len(), 1, "{sights:?}");
        api.quiet("friends").await;
        assert_eq!(provider.count() > 0, asks_model);

        api.post("/api/worlds/friends/pause").await.expect(200);
        assert_eq!(
            look().await,
            json!({"began": null, "replay": began.iter().next()})
        );
    }
}

#[tokio::test]
async fn every_character_has_a_page_with_a_face_and_a_title() {
    let (_dir, _server, api) = bundled("friends hogwarts companions", &[]).await;
    let profile = async |world: &str, who: &str| {
        api.get(&format!("/api/worlds/{world}/characters/{who}/profile"))
            .await
            .expect(200)
    };
    api.closed(&api.start("friends", &crate::ross_to_rachel()).await)
        .await;
    let ross = profile("friends", "Ross").await;
    assert_ne!(ross["bestLines"], json!([]));
    assert!(ross["likes"].to_string().contains("\"rachel\""), "{ross}");

    assert_eq!(
        profile("hogwarts", "harry").await["place"]["slug"],
        "gryffindor"
    );
    api.post("/api/worlds/hogwarts/look").await.expect(200);
    until("Harry has been somewhere", || async {
        profile("hogwarts", "harry").await["places"] != json!([])
    })
    .await;
    api.post("/api/worlds/hogwarts/pause").await.expect(200);
    assert!(
        api.get("/api/worlds/hogwarts/moves").await.expect(200)["items"][0]["scene"].is_string()
    );

    let ines = profile("companions", "ines-okafor").await;
    assert!(ines["character"]["persona"].is_null() && ines["character"]["about"].is_string());
    let face = api
        .get(&format!("/api/characters/id/{}/picture", text(&ines["id"])))
        .await;
    assert_eq!(face.header("content-type"), "image/svg+xml");
    assert!(face.header("content-security-policy").ends_with("sandbox"));
    let page = api.get(&format!("/chat/{}", text(&ines["id"]))).await.text;
    assert!(
        page.contains("<title>Ines Okafor · Companions · Parlor</title>"),
        "{page}"
    );
}
