//! The routes of rooms serve every talk, and a chat's routes go on serving it when it has become a room.

use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Answer, Api, Setting, Signed, Socket};
use reqwest::Method;
use serde_json::{Value, json};

struct Client<'a> {
    chat: &'a ModelChat,
    person: Signed,
}

impl<'a> Client<'a> {
    async fn of(chat: &'a ModelChat, name: &str) -> Self {
        let person = Signed::up(&chat.api, name).await;
        Self { chat, person }
    }

    async fn send(&self, method: Method, path: &str, body: Value) -> Answer {
        self.chat.ask(&self.person.token, method, path, body).await
    }

    async fn post(&self, path: &str, body: Value) -> Answer {
        self.send(Method::POST, path, body).await
    }

    async fn get(&self, path: &str) -> Answer {
        self.person.get(&self.chat.api, path).await
    }

    async fn new_chat(&self) -> String {
        self.chat.talk(&self.person).await.id
    }

    async fn new_room(&self) -> String {
        let cast = json!({"characters": ["tony-stark", "ines"]});
        text(&self.post("/me/rooms", cast).await.expect(201)["id"])
    }

    /// One field of the items on all pages of a list, page by page.
    async fn pages(&self, list: &str, field: &str) -> Value {
        let mut pages = Vec::new();
        let mut path = list.to_owned();
        loop {
            let page = self.get(&path).await.expect(200);
            let items = page["items"].as_array().unwrap().iter();
            pages.push(Value::from_iter(items.map(|item| item[field].clone())));
            match page["nextCursor"].as_str() {
                Some(cursor) => path = format!("{list}&cursor={cursor}"),
                None => return pages.into(),
            }
        }
    }
}

async fn with_rooms(setting: Setting, settings: &str) -> ModelChat {
    ModelChat::start(setting, settings, |world| {
        world + "[mechanics.rooms]\nlines_max = 1\n"
    })
    .await
}

async fn routes_of_rooms_serve(ann: &Client<'_>, id: &str) {
    let talk = format!("/me/rooms/{id}");
    let lines = format!("{talk}/messages");
    let shape = ann.get(&talk).await.expect(200);
    let is_chat = shape["members"].as_array().unwrap().len() == 2;
    assert_eq!(shape["chat"] == true, is_chat);

    let address = format!("rooms/{id}?token={}", ann.person.token);
    let mut socket = Socket::connect(&ann.chat.api.base, &address).await;
    assert!(socket.until("connection").await["members"].is_array());

    let said = ann
        .post(&lines, json!({"content": "Hello.", "to": "tony-stark"}))
        .await
        .expect(200);
    assert_eq!(
        [&said["line"]["from"], &said["answers"][0]["from"]],
        ["Ann", "Tony Stark"]
    );
    assert_eq!(socket.until("echo").await["from"], "Ann");
    assert_eq!(socket.until("ai_response").await["from"], "Tony Stark");

    let answer = format!("{lines}/{}", text(&said["answer"]["id"]));
    let anew = ann
        .post(&format!("{answer}/regenerate"), json!({"wait": true}))
        .await
        .expect(200);
    assert_eq!(anew["answer"]["chosen"], 1);
    let longer = ann
        .post(&format!("{answer}/continue"), json!({"wait": true}))
        .await
        .expect(200);
    assert!(text(&longer["answer"]["content"]).starts_with(&text(&anew["answer"]["content"])));
    let chosen = ann
        .send(Method::PATCH, &answer, json!({"version": 0}))
        .await
        .expect(200);
    assert_eq!(chosen["from"], "Tony Stark");
    ann.get(&format!("{answer}/prompt")).await.expect(200);
    ann.get(&format!("{answer}/recalled")).await.expect(200);
    let branch = ann
        .post(&format!("{answer}/branch"), json!({}))
        .await
        .expect(201);
    assert!(branch["members"].is_array());

    ann.post(&lines, json!({"content": "Tony, again."}))
        .await
        .expect(200);
    assert_eq!(
        ann.pages(&format!("{lines}?limit=3"), "order").await,
        json!([[1, 2, 3], [4]])
    );
    assert_eq!(
        ann.pages(&format!("{lines}?limit=2&before=99"), "order")
            .await,
        json!([[3, 4], [1, 2]])
    );
    assert_eq!(
        ann.pages(&format!("{lines}?limit=2"), "from").await[0],
        json!(["Ann", "Tony Stark"])
    );
    let mut resumed = Socket::connect(&ann.chat.api.base, &format!("{address}&after=2")).await;
    assert_eq!(resumed.until("echo").await["order"], 3);

    ann.send(Method::PATCH, &talk, json!({"title": "Ours"}))
        .await
        .expect(200);
    assert_eq!(ann.get(&talk).await.expect(200)["title"], "Ours");
    ann.post(&format!("{talk}/stop"), json!({}))
        .await
        .expect(204);
    ann.post(&format!("{answer}/regenerate"), json!({}))
        .await
        .expect(202);
    ann.send(Method::DELETE, &talk, Value::Null)
        .await
        .expect(204);
    ann.get(&talk).await.expect(404);
}

async fn each_family_finds_its_talks(setting: Setting) {
    let chat = with_rooms(setting, "").await;
    let ann = Client::of(&chat, "ann").await;
    routes_of_rooms_serve(&ann, &ann.new_chat().await).await;
    routes_of_rooms_serve(&ann, &ann.new_room().await).await;

    // The chat has no line yet when it becomes a room.
    let id = ann.new_chat().await;
    let bring = format!("/me/rooms/{id}/characters");
    ann.post(&bring, json!({"character": "ines"}))
        .await
        .expect(200);
    let session = format!("/me/sessions/{id}");
    let lines = format!("{session}/messages");
    let said = ann
        .post(&lines, json!({"content": "Ines, hello."}))
        .await
        .expect(200);
    assert!(said["answers"].is_null() && text(&said["answer"]["from"]).starts_with("Ines"));
    let regenerate = format!("{lines}/{}/regenerate", text(&said["answer"]["id"]));
    assert_eq!(
        ann.post(&regenerate, json!({})).await.expect(200)["answer"]["chosen"],
        1
    );
    assert_eq!(
        ann.get(&format!("{lines}?limit=2")).await.expect(200)["nextAfter"],
        2
    );
    let renamed = ann
        .send(Method::PATCH, &session, json!({"title": "Ours"}))
        .await
        .expect(200);
    assert_eq!(
        [&renamed["character_slug"], &renamed["title"]],
        ["tony-stark", "Ours"]
    );

    let bob = Client::of(&chat, "bob").await;
    let hello = json!({"content": "Hello."});
    for (client, path, code) in [
        (
            &ann,
            format!("/me/sessions/{}/messages", ann.new_room().await),
            "unknown_session",
        ),
        (
            &bob,
            format!("/me/rooms/{}/messages", ann.new_chat().await),
            "unknown_room",
        ),
        (&bob, lines, "unknown_session"),
    ] {
        assert_eq!(client.get(&path).await.expect(404)["code"], code);
        assert_eq!(
            client.post(&path, hello.clone()).await.expect(404)["code"],
            code
        );
    }
}

#[tokio::test]
async fn each_family_of_routes_finds_its_talks_in_one_process() {
    each_family_finds_its_talks(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn each_family_of_routes_finds_its_talks_with_separate_roles() {
    each_family_finds_its_talks(Setting::Split).await;
}

#[tokio::test]
async fn chats_are_listed_with_the_rooms_only_on_request_and_at_any_page_size() {
    let chat = with_rooms(Setting::Embedded, "").await;
    let ann = Client::of(&chat, "ann").await;
    let mut all = vec![
        ann.new_chat().await,
        ann.new_chat().await,
        ann.new_room().await,
        ann.new_room().await,
    ];
    all.reverse();

    assert_eq!(
        ann.pages("/me/rooms?limit=50", "id").await,
        json!([all[..2]])
    );
    for limit in 1..=5 {
        let pages = ann
            .pages(&format!("/me/rooms?chats=true&limit={limit}"), "id")
            .await;
        let pages: Vec<Vec<String>> = serde_json::from_value(pages).unwrap();
        assert_eq!(pages.concat(), all);
        assert!(pages.iter().all(|page| page.len() <= limit));
    }
}

async fn allowed_origin_has_only_its_token(setting: Setting) {
    const PAGE: &str = "http://localhost:5173";
    let chat = with_rooms(
        setting,
        &format!("allowed_origins = [\"{PAGE}\", \"https://game.example\"]"),
    )
    .await;
    let ann = Client::of(&chat, "ann").await;
    let lines = format!("/me/rooms/{}/messages", ann.new_chat().await);
    let from =
        |origin: &str, method, path: &str| chat.api.request(method, path).header("origin", origin);
    let allowed = |answer: &Answer| answer.headers.contains_key("access-control-allow-origin");

    let preflight =
        from(PAGE, Method::OPTIONS, &lines).header("access-control-request-method", "DELETE");
    let preflight = Api::send(preflight).await;
    assert!(
        allowed(&preflight)
            && !preflight
                .headers
                .contains_key("access-control-allow-credentials")
    );
    let say = |origin| {
        from(origin, Method::POST, &lines)
            .bearer_auth(&ann.person.token)
            .json(&json!({"content": "Hello."}))
    };
    let said = Api::send(say("https://game.example")).await;
    assert!(allowed(&said));
    let answer = text(&said.expect(200)["answer"]["id"]);
    assert_eq!(
        Api::send(say("https://other.example")).await.expect(403)["code"],
        "cross_site"
    );

    // On the server's own machine, a program reads the character's description in a prompt.
    let prompt = format!("{lines}/{answer}/prompt");
    let of_program = ann.get(&prompt).await.text;
    let of_page = Api::send(from(PAGE, Method::GET, &prompt).bearer_auth(&ann.person.token))
        .await
        .text;
    assert!(!of_program.contains("Only whoever runs") && of_page.contains("Only whoever runs"));
    assert!(!allowed(
        &Api::send(from(PAGE, Method::GET, "/api/stats")).await
    ));

    let login = json!({"username": "ann", "password": Signed::PASSWORD});
    let newcomer = json!({"username": "bob", "name": "Bob", "password": Signed::PASSWORD});
    let portrait = format!(
        "/api/worlds/{}/characters/ines/thumbnail",
        chat.scratch.world.name
    );
    for request in [
        from(PAGE, Method::POST, "/register").json(&newcomer),
        from(PAGE, Method::POST, "/login").json(&login),
    ] {
        let answer = Api::send(request).await;
        assert!(
            answer.status.is_success() && allowed(&answer),
            "{}",
            answer.text
        );
        assert!(!answer.headers.contains_key("set-cookie"));
    }
    assert!(allowed(
        &Api::send(from(PAGE, Method::GET, &portrait).bearer_auth(&ann.person.token)).await
    ));
    assert!(!allowed(
        &Api::send(from(PAGE, Method::POST, "/session").json(&login)).await
    ));

    let signed_in = Api::send(chat.api.request(Method::POST, "/session").json(&login)).await;
    let cookie = signed_in.headers["set-cookie"]
        .to_str()
        .unwrap()
        .split(';')
        .next()
        .unwrap();
    Api::send(
        chat.api
            .request(Method::GET, &lines)
            .header("cookie", cookie),
    )
    .await
    .expect(200);
    Api::send(from(PAGE, Method::GET, &lines).header("cookie", cookie))
        .await
        .expect(401);
}

#[tokio::test]
async fn an_allowed_origin_has_the_rights_of_its_token_and_no_others() {
    allowed_origin_has_only_its_token(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn an_allowed_origin_has_the_rights_of_its_token_with_separate_roles() {
    allowed_origin_has_only_its_token(Setting::Split).await;
}
