//! Who may see and do what, checked from outside a running server: every operation of its OpenAPI document, by every
//! kind of caller.

mod rules;

use parlor_blackbox::{Answer, Api, Scratch, Server, Setting, Signed, Socket, until};
use reqwest::header::CONTENT_TYPE;
use reqwest::{Method, StatusCode};
use rules::{RULES, Rule};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Ann's private texts in each world, which nobody else may ever read.
const PROMPT: &str = "keeps the vermilion ledger";
const DIARY: &str = "zanzibarine";
/// Characters that only Ann finds in lists.
const HIDDEN: [(&str, &str); 2] = [
    ("Quillon Vey", "quillon-vey"),
    ("Sorrel Abbey", "sorrel-abbey"),
];

/// Error codes for what belongs to somebody else or does not exist.
const MISSING: [&str; 6] = [
    "unknown_talk",
    "unknown_persona",
    "unknown_room",
    "unknown_character",
    "unknown_session",
    "unknown_conversation",
];

/// The caller. All but the machine come through a proxy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Caller {
    Nobody,
    Key,
    /// Nobody has signed in, but it is the server's own machine.
    Machine,
    Other,
    Admin,
    Ann,
}

/// Ann comes last, so that what she deletes exists for the others.
const CALLERS: [Caller; 6] = [
    Caller::Nobody,
    Caller::Key,
    Caller::Machine,
    Caller::Other,
    Caller::Admin,
    Caller::Ann,
];

/// The kind of answer that a caller gets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Told {
    /// Anything but a refusal.
    Yes,
    SignIn,
    Forbidden,
    /// There is no such thing.
    Nothing,
}

impl Rule {
    fn tells(self, caller: Caller, is_open: bool) -> Told {
        let has_signed_in = matches!(caller, Caller::Other | Caller::Admin | Caller::Ann);
        let operates = matches!(caller, Caller::Machine | Caller::Admin);
        let is_admin = caller == Caller::Admin;
        let (may, refusal) = match self {
            Self::Public => (true, Told::Yes),
            Self::Direct => (caller == Caller::Machine, Told::Forbidden),
            Self::Look => (is_open || is_admin, Told::Forbidden),
            Self::Costs => (is_open || operates, Told::Forbidden),
            Self::Meet => (is_open || has_signed_in, Told::SignIn),
            Self::Listen => (is_open || is_admin, Told::Nothing),
            Self::Operate => (is_admin || is_open && operates, Told::Forbidden),
            Self::Close if is_open => (operates, Told::Forbidden),
            Self::Close => (is_admin, Told::Nothing),
            Self::Operator => (operates, Told::Forbidden),
            Self::SignedIn => (has_signed_in, Told::SignIn),
            Self::Owner => (caller == Caller::Ann, Told::Nothing),
            Self::Administrator => (is_admin, Told::Forbidden),
            Self::Game => (is_admin, Told::Forbidden),
            Self::BackendKey if caller == Caller::Key => (false, Told::Forbidden),
            Self::BotKey | Self::BackendKey => (false, Told::SignIn),
        };
        // An operation that is for everybody in an open world is simply refused; signing in is no way round that.
        let asks_for_name = match self {
            Self::Look | Self::Costs | Self::Operate | Self::Game => !is_open,
            Self::Owner | Self::Administrator => true,
            _ => false,
        };
        match may {
            true => Told::Yes,
            false if asks_for_name && !has_signed_in => Told::SignIn,
            false => refusal,
        }
    }
}

/// A server with a world and people in it.
struct House<'a> {
    server: &'a Server,
    api: Api,
    tokens: BTreeMap<&'static str, String>,
}

/// What Ann has in a world.
struct Anns {
    character: String,
    unlisted: String,
    persona: String,
    session: String,
    /// A session that one of the operations turns into a room.
    shared_session: String,
    line: String,
    /// A room with her private character.
    room: String,
    /// A conversation between two other characters, which everybody who may enter the world can read.
    conversation: String,
}

impl<'a> House<'a> {
    async fn of(scratch: &Scratch, server: &'a Server, api: Api) -> Self {
        let mut tokens = BTreeMap::new();
        for name in ["ann", "other", "admin"] {
            tokens.insert(name, Signed::up(&api, name).await.token);
        }
        scratch.parlor(&["account", "promote", "admin"]).await;
        let key = scratch.parlor(&["key", "create", "--name=a-friend"]);
        let key = key.await.well();
        let key = key.split_whitespace().find(|word| word.starts_with("pk-"));
        tokens.insert("key", key.unwrap().to_owned());
        Self {
            server,
            api,
            tokens,
        }
    }

    fn token(&self, caller: Caller) -> Option<&str> {
        let name = match caller {
            Caller::Nobody | Caller::Machine => return None,
            Caller::Key => "key",
            Caller::Other => "other",
            Caller::Admin => "admin",
            Caller::Ann => "ann",
        };
        self.tokens.get(name).map(String::as_str)
    }

    fn request(&self, caller: Caller, method: Method, path: &str) -> reqwest::RequestBuilder {
        let mut request = self.api.request(method, path);
        if caller != Caller::Machine {
            request = request.header("x-forwarded-for", "203.0.113.9");
        }
        match self.token(caller) {
            Some(token) => request.bearer_auth(token),
            None => request,
        }
    }

    async fn get(&self, caller: Caller, path: &str) -> Answer {
        Api::send(self.request(caller, Method::GET, path)).await
    }

    async fn post(&self, caller: Caller, path: &str, body: &Value) -> Answer {
        Api::send(self.request(caller, Method::POST, path).json(body)).await
    }

    /// Ann makes two characters, and tells one of them something.
    async fn anns(&self, world: &str) -> Anns {
        let mut ids = Vec::new();
        for ((name, slug), visibility) in HIDDEN.into_iter().zip(["private", "unlisted"]) {
            let payload = json!({
                "name": name, "system_prompt": PROMPT, "likes": [PROMPT], "visibility": visibility,
                "world": world,
            });
            let made = self
                .post(Caller::Ann, "/api/characters", &payload)
                .await
                .expect(201);
            ids.push(made["id"].as_str().unwrap().to_owned());
            let path = format!("/api/characters?own=true&world={world}");
            until("the character has come", || async {
                self.get(Caller::Ann, &path).await.text.contains(slug)
            })
            .await;
        }
        let [character, unlisted] = ids.try_into().unwrap();
        let token = self.token(Caller::Ann).unwrap();
        let mut talk = Socket::connect(&self.api.base, &format!("{character}?token={token}")).await;
        let hello = talk.until("connection").await;
        talk.say(&format!("My {DIARY} diary.")).await.unwrap();
        let line = talk.until("ai_response").await["id"]
            .as_str()
            .unwrap()
            .to_owned();
        let session = hello["session_id"].as_str().unwrap().to_owned();
        let payload = json!({ "character": character });
        let shared = self
            .post(Caller::Ann, "/me/sessions", &payload)
            .await
            .expect(201);
        let payload = json!({ "characters": [character], "title": PROMPT });
        let room = self
            .post(Caller::Ann, "/me/rooms", &payload)
            .await
            .expect(201);
        let room = room["id"].as_str().unwrap().to_owned();
        let mut table =
            Socket::connect(&self.api.base, &format!("rooms/{room}?token={token}")).await;
        table
            .say(&format!("My {DIARY} diary, again."))
            .await
            .unwrap();
        table.until("ai_response").await;
        let path = format!("/api/worlds/{world}/conversations");
        let started = self
            .post(Caller::Admin, &path, &json!({}))
            .await
            .expect(202);
        let payload = json!({ "name": DIARY, "description": PROMPT });
        let persona = self.post(Caller::Ann, "/me/personas", &payload).await;
        Anns {
            persona: persona.expect(201)["id"].as_str().unwrap().to_owned(),
            conversation: started["conversationId"].as_str().unwrap().to_owned(),
            character,
            unlisted,
            session,
            shared_session: shared["id"].as_str().unwrap().to_owned(),
            line,
            room,
        }
    }
}

/// An operation of the document, ready to be called.
struct Operation<'a> {
    method: Method,
    path: &'a str,
    target: String,
    body: Option<String>,
}

impl<'a> Operation<'a> {
    fn of(document: &Value, method: &str, path: &'a str, world: &str, anns: &Anns) -> Self {
        let says = &document["paths"][path][method];
        let id = match path {
            "/me/sessions/{id}/invite" | "/me/sessions/{id}/characters" => &anns.shared_session,
            _ if path.contains("/personas/") => &anns.persona,
            _ if path.contains("/rooms/") => &anns.room,
            _ if path.contains("/sessions/") => &anns.session,
            _ if path.contains("/conversations/") => &anns.conversation,
            _ => &anns.character,
        };
        let nobody = uuid::Uuid::nil().to_string();
        let mut target = path
            .replace("{world}", world)
            .replace("{id}", id)
            .replace("{line}", &anns.line)
            .replace("{seat}", "1")
            .replace("{kind}", "delay")
            .replace("{username}", "ann")
            .replace("saves/{name}", "saves/first")
            .replace("{entry}", &nobody)
            .replace("{player}", &nobody)
            .replace("{creatureId}", &nobody);
        for hole in ["{slug}", "{character}", "{name}"] {
            target = target.replace(hole, HIDDEN[0].1);
        }
        let parameters = says["parameters"].as_array().into_iter().flatten();
        let names: Vec<_> = parameters
            .filter(|one| one["in"] == "query")
            .filter_map(|one| one["name"].as_str())
            .collect();
        for (name, value) in [("world", world), ("q", DIARY), ("talk", &anns.session)] {
            if names.contains(&name) {
                let separator = if target.contains('?') { '&' } else { '?' };
                target = format!("{target}{separator}{name}={value}");
            }
        }
        Self {
            method: method.to_uppercase().parse().unwrap(),
            path,
            target,
            body: example(document, &says["requestBody"], world),
        }
    }

    fn name(&self) -> String {
        format!("{} {}", self.method, self.path)
    }

    /// True if the operation costs the caller their account or their sign-in.
    fn is_farewell(&self) -> bool {
        ["DELETE /me", "POST /logout"].contains(&self.name().as_str())
    }
}

/// The document's example of a request body, adapted to this world.
fn example(document: &Value, body: &Value, world: &str) -> Option<String> {
    let content = body["content"].as_object()?;
    let Some(json) = content.get("application/json") else {
        return Some("neither a card nor a picture".to_owned());
    };
    let name = json["schema"]["$ref"]
        .as_str()
        .and_then(|path| path.rsplit('/').next());
    let shape = &document["components"]["schemas"][name.unwrap_or_default()];
    let shown = json.get("example").unwrap_or(&shape["example"]);
    let mut shown = if shown.is_null() {
        json!({})
    } else {
        shown.clone()
    };
    if !shape["properties"]["world"].is_null() {
        shown["world"] = json!(world);
    }
    Some(
        shown
            .to_string()
            .replace("\"friends\"", &json!(world).to_string())
            .replace("wren-delacroix", "ines"),
    )
}

/// The server's answer to a caller, and its text.
async fn told(house: &House<'_>, caller: Caller, operation: &Operation<'_>) -> (Told, String) {
    let mut request = house.request(caller, operation.method.clone(), &operation.target);
    if let Some(body) = &operation.body {
        request = request
            .header(CONTENT_TYPE, "application/json")
            .body(body.clone());
    }
    let answer = request.send().await.unwrap();
    let status = answer.status();
    let kind = answer.headers().get(CONTENT_TYPE).cloned();
    if kind.is_some_and(|kind| kind == "text/event-stream") {
        return (Told::Yes, String::new());
    }
    let text = String::from_utf8_lossy(&answer.bytes().await.unwrap()).into_owned();
    assert!(
        status.as_u16() < 500 || operation.path == "/ready",
        "{}: {text}",
        operation.name()
    );
    let problem: Value = serde_json::from_str(&text).unwrap_or_default();
    let code = problem["code"].as_str().unwrap_or_default();
    let told = match status {
        // The example names somebody who does not exist here.
        StatusCode::UNAUTHORIZED
            if ["wrong_credentials", "invalid_refresh_token"].contains(&code) =>
        {
            Told::Yes
        }
        StatusCode::UNAUTHORIZED => Told::SignIn,
        StatusCode::FORBIDDEN if ["wrong_password", "no_guests"].contains(&code) => Told::Yes,
        StatusCode::FORBIDDEN => Told::Forbidden,
        StatusCode::NOT_FOUND if MISSING.contains(&code) => Told::Nothing,
        _ => Told::Yes,
    };
    (told, text)
}

/// Calls every operation of a world as every caller.
async fn walk(house: &House<'_>, world: &str, is_open: bool) {
    let anns = house.anns(world).await;
    let document = house.api.get("/openapi.json").await.expect(200);
    let paths = document["paths"].as_object().unwrap();
    let mut operations = Vec::new();
    for (path, item) in paths {
        for method in item.as_object().unwrap().keys() {
            operations.push(Operation::of(&document, method, path, world, &anns));
        }
    }
    // Deletions come last, and a part is deleted before its whole. Loading a save deletes talks too.
    operations.sort_by_key(|one| {
        (
            one.path.starts_with("/me/playthroughs/"),
            one.method == Method::DELETE,
            one.path.contains("/characters/"),
            !one.path.contains("{line}"),
            ["/me/rooms/{id}", "/me/personas/{id}"].contains(&one.path),
            one.name(),
        )
    });
    let rules: BTreeMap<_, _> = RULES.iter().copied().collect();
    let mut wrong = Vec::new();
    for operation in &operations {
        let name = operation.name();
        let Some(rule) = rules.get(name.as_str()) else {
            wrong.push(format!(
                "{name} has no rule: add one to tests/blackbox/accounts/access/rules.rs"
            ));
            continue;
        };
        for caller in CALLERS {
            let expected = rule.tells(caller, is_open);
            if operation.is_farewell() && expected == Told::Yes {
                continue;
            }
            let (told, text) = told(house, caller, operation).await;
            // A character that the world does not have is unknown to permitted callers too.
            let is_fine = told == expected
                || (told == Told::Nothing
                    && expected == Told::Yes
                    && ![Rule::Owner, Rule::Listen, Rule::Close].contains(rule));
            if !is_fine {
                wrong.push(format!(
                    "{name} tells {caller:?} {told:?}, not {expected:?}: {text:.200}"
                ));
            }
            let is_logged = caller == Caller::Admin && name.ends_with("/knows");
            let may_read = caller == Caller::Ann || is_logged || *rule == Rule::Administrator;
            // A caller who is told that there is no such character supplied the name themselves.
            let names = HIDDEN.into_iter().filter(|_| !text.contains("\"detail\""));
            let names = names.flat_map(|(name, slug)| [name, slug]);
            let secrets = [PROMPT, DIARY].into_iter().chain(names);
            for secret in secrets.filter(|_| !may_read) {
                if text.contains(secret) {
                    wrong.push(format!(
                        "{name} tells {caller:?} of Ann's '{secret}': {text:.400}"
                    ));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "in {world}:\n{}", wrong.join("\n"));
    assert_eq!(operations.len(), RULES.len(), "a rule matches no operation");
}

/// The same world under another name, for everybody.
fn open_copy(scratch: &Scratch) -> (String, String) {
    let world = &scratch.world;
    let name = format!("{}-open", world.name);
    let file = scratch.dir().join("open.toml");
    let text = std::fs::read_to_string(&world.source).unwrap();
    let text = text
        .replace(&world.name, &name)
        .replace("\"session\"", "\"open\"");
    std::fs::write(&file, text).unwrap();
    (name, file.display().to_string())
}

#[tokio::test]
async fn every_operation_enforces_its_access_rule() {
    let scratch = Scratch::for_people(Setting::Embedded).await;
    let (open, file) = open_copy(&scratch);
    let server = scratch.up(&[&file]).await;
    let house = House::of(&scratch, &server, server.api().await).await;
    walk(&house, &open, true).await;
    walk(&house, &scratch.world.name, false).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn access_rules_hold_with_separate_roles_on_postgresql() {
    let scratch = Scratch::for_people(Setting::Split).await;
    let redis = std::env::var("PARLOR_TEST_REDIS_URL").unwrap();
    let cache = format!("{redis}?prefix={}", scratch.world.name);
    let server = scratch.launch(&["--no-start", "--cache", &cache]);
    server
        .roles_ready(&[
            "gateway",
            "auth",
            "characters",
            "relay",
            "mind",
            "chat-ws",
            "dispatcher",
        ])
        .await;
    let api = Api::new(server.roles()["gateway"].address.clone().unwrap());
    let house = House::of(&scratch, &server, api).await;
    walk(&house, &scratch.world.name, false).await;
}

#[tokio::test]
async fn an_unlisted_character_is_reachable_by_id_and_a_private_one_only_by_its_owner() {
    let scratch = Scratch::for_people(Setting::Embedded).await;
    let (open, file) = open_copy(&scratch);
    let server = scratch.up(&[&file]).await;
    let house = House::of(&scratch, &server, server.api().await).await;
    let anns = house.anns(&open).await;
    let [(_, private), (_, unlisted)] = HIDDEN;
    let token = house.token(Caller::Other).unwrap();
    for (character, end) in [
        (private, Some(4404)),
        (&anns.character, Some(4404)),
        (unlisted, Some(4404)),
        (&anns.unlisted, None),
    ] {
        let path = format!("{character}?token={token}");
        let first = Socket::connect(&house.api.base, &path).await.next().await;
        assert_eq!(first.err().flatten(), end, "{character}");
        let nobody = Socket::connect(&house.api.base, character)
            .await
            .end()
            .await;
        assert_eq!(nobody, Some(4401));
        let model = format!("{open}/{character}");
        let hello =
            json!({ "model": model, "messages": [{ "role": "user", "content": "Hello." }] });
        for caller in [Caller::Nobody, Caller::Key] {
            let status = if end.is_some() { 404 } else { 200 };
            house
                .post(caller, "/v1/chat/completions", &hello)
                .await
                .expect(status);
            house
                .get(caller, &format!("/v1/models/{model}"))
                .await
                .expect(status);
        }
    }
    let models = house.get(Caller::Key, "/v1/models").await;
    assert!(
        models.text.contains(&format!("{open}/ines")),
        "{}",
        models.text
    );
    assert!(
        HIDDEN.iter().all(|(_, slug)| !models.text.contains(slug)),
        "{}",
        models.text
    );

    // Somebody who is talking with a character that becomes private is disconnected.
    let path = format!("{}?token={token}", anns.unlisted);
    let mut talk = Socket::connect(&house.api.base, &path).await;
    talk.until("connection").await;
    let path = format!("/api/characters/id/{}", anns.unlisted);
    let change = house.request(Caller::Ann, Method::PATCH, &path);
    let change = change.json(&json!({ "visibility": "private" }));
    Api::send(change).await.expect(200);
    until("the character is private", || async {
        house.get(Caller::Other, &path).await.status == StatusCode::NOT_FOUND
    })
    .await;
    talk.say("Are you still there?").await.unwrap();
    assert_eq!(talk.end().await, Some(4404));

    // Conversations between characters are public, so nobody can make a private character speak in one.
    let path = format!("/api/worlds/{open}/conversations");
    let payload = json!({ "from": private, "to": "ines" });
    for (caller, code) in [
        (Caller::Nobody, "unknown_character"),
        (Caller::Other, "unknown_character"),
        (Caller::Ann, "not_public"),
    ] {
        let refused = house.post(caller, &path, &payload).await.expect(422);
        assert_eq!(refused["code"], code, "{caller:?}");
    }
    for _ in 0..20 {
        house
            .post(Caller::Nobody, &path, &json!({}))
            .await
            .expect(202);
    }
    let talks = house.get(Caller::Nobody, &path).await;
    assert!(
        HIDDEN.iter().all(|(name, _)| !talks.text.contains(name)),
        "{}",
        talks.text
    );
}

#[tokio::test]
async fn an_administrator_can_delete_what_a_person_made_and_it_is_logged() {
    let scratch = Scratch::for_people(Setting::Embedded).await;
    let server = scratch.up(&[]).await;
    let house = House::of(&scratch, &server, server.api().await).await;
    house.anns(&scratch.world.name).await;
    let path = format!(
        "/api/worlds/{}/characters/{}",
        scratch.world.name, HIDDEN[0].1
    );
    let delete = async |caller| Api::send(house.request(caller, Method::DELETE, &path)).await;
    delete(Caller::Nobody).await.expect(403);
    delete(Caller::Machine).await.expect(404);
    delete(Caller::Ann).await.expect(403);
    assert!(!house.server.log().contains("an administrator deleted"));
    delete(Caller::Admin).await.expect(204);
    let log = house.server.log_with("an administrator deleted").await;
    let line = log
        .lines()
        .find(|line| line.contains("an administrator deleted"));
    let line = line.unwrap_or_else(|| panic!("{log}"));
    let mut parts = vec![HIDDEN[0].1.to_owned()];
    for (what, caller) in [("admin", Caller::Admin), ("account", Caller::Ann)] {
        let id = house.get(caller, "/me").await.expect(200)["id"].clone();
        parts.push(format!("{what}={}", id.as_str().unwrap()));
    }
    for part in parts {
        assert!(line.contains(&part), "{line}");
    }
}

/// A proxy on the server's machine that does not say whom it forwards for.
#[tokio::test]
async fn a_request_with_a_foreign_host_header_does_not_count_as_local() {
    let scratch = Scratch::for_people(Setting::Embedded).await;
    let (open, file) = open_copy(&scratch);
    let settings = scratch.dir().join("parlor.toml");
    std::fs::write(settings, "allowed_hosts = [\"parlor.example\"]\n").unwrap();
    let server = scratch.up(&[&file]).await;
    let api = server.api().await;
    let path = format!("/api/worlds/{open}/pause");
    let port = api.base.rsplit(':').next().unwrap();
    for (host, status) in [
        ("parlor.example".to_owned(), 403),
        (format!("192.0.2.7:{port}"), 403),
        (format!("localhost:{port}"), 200),
        (format!("[::1]:{port}"), 200),
    ] {
        let request = api.request(Method::POST, &path).header("host", &host);
        let answer = Api::send(request).await;
        assert_eq!(answer.status.as_u16(), status, "{host}: {}", answer.text);
    }
    let request = api
        .request(Method::POST, &path)
        .version(reqwest::Version::HTTP_10);
    Api::send(request).await.expect(403);
}
