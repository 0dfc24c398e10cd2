//! The OpenAPI document says what the server does.

use crate::directory::register_bots;
use crate::house::{Answer, House, TALK, app, get, house, message, noon, post, send, slug};
use crate::store::{in_private, wait};
use axum::Router;
use axum::body::Body;
use axum::http::Request;
use jsonschema::Validator;
use parlor_model::talks::talk::TalkOptions;
use parlor_model::{
    AccountId, ConversationStatus, LineMarks, Message, MessageId, Session, SpeakerRole,
};
use parlor_ports::accounts::AccountStore;
use parlor_ports::sessions::{NewLine, SessionAppends, Sessions};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use tower::ServiceExt;

/// An operation of the document.
pub(crate) struct Operation {
    pub(crate) method: String,
    pub(crate) path: String,
    says: Value,
}

pub(crate) fn operations(document: &Value) -> Vec<Operation> {
    let mut operations = Vec::new();
    for (path, item) in document["paths"].as_object().unwrap() {
        for (method, says) in item.as_object().unwrap() {
            let method = method.to_uppercase();
            let path = path.clone();
            operations.push(Operation {
                method,
                path,
                says: says.clone(),
            });
        }
    }
    operations
}

pub(crate) async fn document(app: &Router) -> Value {
    get(app, "/openapi.json").await.json()
}

/// Routes that are not in the document, in its form: a WebSocket, what others have documented, and the
/// documents themselves.
pub(crate) fn undocumented() -> Value {
    let hole = |name: &str, example: &str| {
        let hole = json!({ "in": "path", "name": name, "example": example });
        json!({ "get": { "parameters": [hole] } })
    };
    let chat = json!({
        "model": "friends/ross",
        "messages": [{ "role": "user", "content": "Hi." }],
    });
    let chat = json!({ "content": { "application/json": { "example": chat } } });
    let response = json!({ "model": "friends/ross", "input": "Hello!" });
    let response = json!({ "content": { "application/json": { "example": response } } });
    json!({ "paths": {
        "/ws/{character}": hole("character", "ross"),
        "/ws/rooms/{id}": hole("id", "00000000-0000-0000-0000-000000000000"),
        "/me/watch": { "get": {} },
        "/v1/models": { "get": {} },
        "/v1/models/{*id}": hole("*id", "friends/ross"),
        "/v1/chat/completions": { "post": { "requestBody": chat } },
        "/v1/responses": { "post": { "requestBody": response } },
        "/openapi.json": { "get": {} },
        "/asyncapi.json": { "get": {} },
        "/docs": { "get": {} },
        "/docs/": { "get": {} },
        "/docs/{*rest}": hole("*rest", "index.css"),
    }})
}

/// The document's example body, or a card where the document only specifies bytes.
fn example(document: &Value, body: &Value) -> String {
    if body["content"].get("application/json").is_none() {
        return json!({ "spec": "chara_card_v2", "data": { "name": "Marla Quince" } }).to_string();
    }
    if let Some(example) = body["content"]["application/json"].get("example") {
        return example.to_string();
    }
    let schema = &body["content"]["application/json"]["schema"]["$ref"];
    let name = schema.as_str().unwrap().rsplit('/').next().unwrap();
    let example = &document["components"]["schemas"][name]["example"];
    assert!(example.is_object(), "{name} has no example");
    example.to_string()
}

/// The path with its parameters and required query filled in from the document's examples.
fn target(operation: &Operation, world: &str, id: &str) -> String {
    let mut target = operation
        .path
        .replace("{world}", world)
        .replace("{id}", id)
        .replace("{line}", id)
        .replace("{entry}", id)
        .replace("{player}", id)
        .replace("{seat}", "1");
    let mut separator = '?';
    for parameter in operation.says["parameters"]
        .as_array()
        .into_iter()
        .flatten()
    {
        let name = parameter["name"].as_str().unwrap();
        let example = parameter["example"].as_str().unwrap_or_default();
        if parameter["in"] == "path" {
            target = target.replace(&format!("{{{name}}}"), example);
        } else if parameter["in"] == "query" && parameter["required"] == true {
            target.push_str(&format!("{separator}{name}={example}"));
            separator = '&';
        }
    }
    target
}

/// Calls an operation as the document describes it.
pub(crate) async fn call(
    app: &Router,
    document: &Value,
    operation: &Operation,
    [world, id, host]: [&str; 3],
    token: Option<&str>,
) -> Answer {
    let mut request = Request::builder()
        .method(operation.method.as_str())
        .uri(target(operation, world, id))
        .header("host", host)
        .header("content-type", "application/json");
    if let Some(token) = token {
        request = request.header("authorization", format!("Bearer {token}"));
    }
    let body = match operation.says.get("requestBody") {
        Some(body) => Body::from(example(document, body)),
        None => Body::empty(),
    };
    let request = request.body(body).unwrap();
    if operation.path != "/api/events" {
        return send(app, request).await;
    }
    // The stream never ends, so only its head is checked, unless it is a problem.
    let response = app.clone().oneshot(request).await.unwrap();
    if response.status().is_success() {
        let headers = response.headers().clone();
        return Answer {
            status: response.status(),
            headers,
            text: String::new(),
        };
    }
    send_on(response).await
}

async fn send_on(response: axum::response::Response) -> Answer {
    use http_body_util::BodyExt;
    let (parts, body) = response.into_parts();
    let text = String::from_utf8(body.collect().await.unwrap().to_bytes().to_vec()).unwrap();
    Answer {
        status: parts.status,
        headers: parts.headers,
        text,
    }
}

/// Most answers are problems of one schema, and compiling it takes longer than the request.
fn validator(document: &Value, schema: &Value) -> Arc<Validator> {
    static KNOWN: Mutex<BTreeMap<String, Arc<Validator>>> = Mutex::new(BTreeMap::new());
    let compile = || {
        let mut whole = schema.clone();
        whole["components"] = document["components"].clone();
        Arc::new(jsonschema::validator_for(&whole).unwrap())
    };
    KNOWN
        .lock()
        .unwrap()
        .entry(schema.to_string())
        .or_insert_with(compile)
        .clone()
}

/// The answer's status, media type and JSON are in the document.
fn check(document: &Value, operation: &Operation, answer: &Answer) {
    let name = format!("{} {} {}", operation.method, operation.path, answer.status);
    let says = &operation.says["responses"][answer.status.as_str()];
    assert!(
        says.is_object(),
        "{name} is not documented: {}",
        answer.text
    );
    if says.get("content").is_none() {
        assert_eq!(answer.text, "", "{name} has a body");
        return;
    }
    let media = answer
        .header("content-type")
        .split(';')
        .next()
        .unwrap_or_default();
    let content = &says["content"][media];
    assert!(content.is_object(), "{name}: {media} is not documented");
    if !media.ends_with("json") {
        return;
    }
    let validator = validator(document, &content["schema"]);
    let json = answer.json();
    let errors: Vec<_> = validator
        .iter_errors(&json)
        .map(|e| e.to_string())
        .collect();
    assert!(errors.is_empty(), "{name}: {errors:?} in {json}");
}

#[tokio::test]
async fn every_route_of_the_api_is_documented() {
    let (_, app) = app();
    let operations = operations(&document(&app).await);
    let mut names: Vec<_> = operations
        .iter()
        .map(|o| format!("{} {}", o.method, o.path))
        .collect();
    names.sort();
    assert_eq!(
        names,
        [
            "DELETE /api/bundled-worlds/{world}",
            "DELETE /api/characters/id/{id}",
            "DELETE /api/drafts/{world}",
            "DELETE /api/drafts/{world}/locks/{part}",
            "DELETE /api/faults",
            "DELETE /api/faults/{kind}",
            "DELETE /api/model",
            "DELETE /api/world-files/{world}",
            "DELETE /api/worlds/{world}/characters/{slug}",
            "DELETE /api/worlds/{world}/facts/{id}",
            "DELETE /api/worlds/{world}/players/{player}/facts/{id}",
            "DELETE /api/worlds/{world}/players/{player}/saves/{name}",
            "DELETE /me",
            "DELETE /me/check-ins/{id}",
            "DELETE /me/memories/{id}",
            "DELETE /me/memories/{id}/entries/{entry}",
            "DELETE /me/personas/{id}",
            "DELETE /me/personas/{id}/picture",
            "DELETE /me/playthroughs/{world}",
            "DELETE /me/playthroughs/{world}/saves/{name}",
            "DELETE /me/rooms/{id}",
            "DELETE /me/rooms/{id}/invite",
            "DELETE /me/rooms/{id}/members/{seat}",
            "DELETE /me/rooms/{id}/messages/{line}",
            "DELETE /me/sessions/{id}",
            "DELETE /me/sessions/{id}/messages/{line}",
            "DELETE /me/sign-ins",
            "DELETE /me/sign-ins/{id}",
            "DELETE /reset",
            "GET /.well-known/jwks.json",
            "GET /api/accounts/{username}/sessions",
            "GET /api/address",
            "GET /api/bots/connect",
            "GET /api/bundled-worlds",
            "GET /api/bus/inboxes",
            "GET /api/characters",
            "GET /api/characters/id/{id}",
            "GET /api/characters/id/{id}/card",
            "GET /api/characters/id/{id}/editable",
            "GET /api/characters/id/{id}/picture",
            "GET /api/characters/id/{id}/text",
            "GET /api/characters/id/{id}/thumbnail",
            "GET /api/characters/search",
            "GET /api/characters/{character}/journey",
            "GET /api/chatroom/companions",
            "GET /api/chatroom/conversation/{id}",
            "GET /api/chatroom/conversations",
            "GET /api/chatroom/moods",
            "GET /api/chatroom/runaways",
            "GET /api/chatroom/sample",
            "GET /api/chatroom/unread",
            "GET /api/conversations",
            "GET /api/conversations/{id}",
            "GET /api/conversations/{id}/messages",
            "GET /api/dead-letters",
            "GET /api/directory",
            "GET /api/drafts",
            "GET /api/drafts/{world}",
            "GET /api/events",
            "GET /api/faults",
            "GET /api/feeds/{name}",
            "GET /api/feeds/{name}/profile",
            "GET /api/messages/{id}",
            "GET /api/model",
            "GET /api/model/limits",
            "GET /api/model/recall",
            "GET /api/notifications",
            "GET /api/posts",
            "GET /api/posts/{id}/replies",
            "GET /api/roles",
            "GET /api/search",
            "GET /api/sessions/{id}/messages",
            "GET /api/stats",
            "GET /api/storage",
            "GET /api/sync",
            "GET /api/timeline/{name}",
            "GET /api/trends",
            "GET /api/usage",
            "GET /api/usage/people",
            "GET /api/world-files",
            "GET /api/world-files/{world}",
            "GET /api/world-files/{world}/archive",
            "GET /api/world-files/{world}/card",
            "GET /api/world-files/{world}/versions/{number}",
            "GET /api/world-schema",
            "GET /api/worlds",
            "GET /api/worlds/{world}",
            "GET /api/worlds/{world}/bonds",
            "GET /api/worlds/{world}/characters",
            "GET /api/worlds/{world}/characters/{slug}",
            "GET /api/worlds/{world}/characters/{slug}/picture",
            "GET /api/worlds/{world}/characters/{slug}/profile",
            "GET /api/worlds/{world}/characters/{slug}/thumbnail",
            "GET /api/worlds/{world}/conversations",
            "GET /api/worlds/{world}/facts",
            "GET /api/worlds/{world}/help",
            "GET /api/worlds/{world}/knows",
            "GET /api/worlds/{world}/messages",
            "GET /api/worlds/{world}/moods",
            "GET /api/worlds/{world}/moves",
            "GET /api/worlds/{world}/places",
            "GET /api/worlds/{world}/players/{player}/facts",
            "GET /api/worlds/{world}/players/{player}/saves",
            "GET /api/worlds/{world}/players/{player}/values",
            "GET /api/worlds/{world}/quarrels",
            "GET /characters",
            "GET /characters/id/{id}",
            "GET /health",
            "GET /knock",
            "GET /me",
            "GET /me/cases/{world}",
            "GET /me/check-ins",
            "GET /me/closed-worlds",
            "GET /me/export",
            "GET /me/memories/{id}",
            "GET /me/memories/{id}/entries",
            "GET /me/personas",
            "GET /me/personas/{id}/picture",
            "GET /me/playthroughs/{world}",
            "GET /me/rooms",
            "GET /me/rooms/{id}",
            "GET /me/rooms/{id}/events",
            "GET /me/rooms/{id}/export",
            "GET /me/rooms/{id}/gossip",
            "GET /me/rooms/{id}/messages",
            "GET /me/rooms/{id}/messages/{line}/prompt",
            "GET /me/rooms/{id}/messages/{line}/recalled",
            "GET /me/search",
            "GET /me/sessions",
            "GET /me/sessions/{id}/events",
            "GET /me/sessions/{id}/export",
            "GET /me/sessions/{id}/messages",
            "GET /me/sessions/{id}/messages/{line}/prompt",
            "GET /me/sessions/{id}/messages/{line}/recalled",
            "GET /me/sign-ins",
            "GET /me/topics",
            "GET /me/usage",
            "GET /metrics",
            "GET /ready",
            "GET /session",
            "GET /start-convo-bro",
            "GET /states",
            "PATCH /api/characters/id/{id}",
            "PATCH /api/model/limits",
            "PATCH /api/worlds/{world}",
            "PATCH /api/worlds/{world}/players/{player}/values",
            "PATCH /me",
            "PATCH /me/memories/{id}/entries/{entry}",
            "PATCH /me/personas/{id}",
            "PATCH /me/rooms/{id}",
            "PATCH /me/rooms/{id}/members/{seat}",
            "PATCH /me/rooms/{id}/messages/{line}",
            "PATCH /me/sessions/{id}",
            "PATCH /me/sessions/{id}/messages/{line}",
            "POST /api/bots",
            "POST /api/characters",
            "POST /api/characters/add-card",
            "POST /api/characters/id/{id}/unlist",
            "POST /api/characters/import",
            "POST /api/characters/read-card",
            "POST /api/characters/read-lorebook",
            "POST /api/chatroom/companions",
            "POST /api/chatroom/generate",
            "POST /api/chatroom/mark-read",
            "POST /api/chatroom/mark-read/{id}",
            "POST /api/chatroom/meditate/{creatureId}",
            "POST /api/chatroom/recover/{creatureId}",
            "POST /api/conversations/{id}/close",
            "POST /api/dead-letters/drop",
            "POST /api/dead-letters/replay",
            "POST /api/draft-estimates",
            "POST /api/drafts",
            "POST /api/drafts/{world}/run",
            "POST /api/drafts/{world}/stop",
            "POST /api/invitations/preview",
            "POST /api/model/discover",
            "POST /api/model/estimate",
            "POST /api/model/list",
            "POST /api/model/test",
            "POST /api/roles/{id}/start",
            "POST /api/roles/{id}/stop",
            "POST /api/tokens",
            "POST /api/world-files",
            "POST /api/world-files/{world}/card",
            "POST /api/world-files/{world}/check",
            "POST /api/world-files/{world}/files",
            "POST /api/world-files/{world}/try",
            "POST /api/world-uploads",
            "POST /api/worlds/{world}/conversations",
            "POST /api/worlds/{world}/facts",
            "POST /api/worlds/{world}/look",
            "POST /api/worlds/{world}/moves",
            "POST /api/worlds/{world}/pause",
            "POST /api/worlds/{world}/players/{player}/facts",
            "POST /api/worlds/{world}/players/{player}/saves/{name}/load",
            "POST /api/worlds/{world}/resume",
            "POST /api/worlds/{world}/runs",
            "POST /guests",
            "POST /login",
            "POST /logout",
            "POST /me/cases/{world}/accusation",
            "POST /me/memories/{id}/entries",
            "POST /me/password/check",
            "POST /me/personas",
            "POST /me/playthroughs/{world}/saves/{name}/load",
            "POST /me/rooms",
            "POST /me/rooms/join",
            "POST /me/rooms/{id}/addressees",
            "POST /me/rooms/{id}/characters",
            "POST /me/rooms/{id}/false-alarm",
            "POST /me/rooms/{id}/invite",
            "POST /me/rooms/{id}/messages",
            "POST /me/rooms/{id}/messages/{line}/branch",
            "POST /me/rooms/{id}/messages/{line}/continue",
            "POST /me/rooms/{id}/messages/{line}/regenerate",
            "POST /me/rooms/{id}/stop",
            "POST /me/sessions",
            "POST /me/sessions/import",
            "POST /me/sessions/import/estimate",
            "POST /me/sessions/{id}/characters",
            "POST /me/sessions/{id}/false-alarm",
            "POST /me/sessions/{id}/invite",
            "POST /me/sessions/{id}/messages",
            "POST /me/sessions/{id}/messages/{line}/branch",
            "POST /me/sessions/{id}/messages/{line}/continue",
            "POST /me/sessions/{id}/messages/{line}/regenerate",
            "POST /me/sessions/{id}/stop",
            "POST /refresh",
            "POST /register",
            "POST /session",
            "POST /token",
            "POST /validate",
            "PUT /api/bundled-worlds/{world}",
            "PUT /api/characters/id/{id}/picture",
            "PUT /api/chatroom/team",
            "PUT /api/drafts/{world}/locks/{part}",
            "PUT /api/faults/{kind}",
            "PUT /api/model",
            "PUT /api/model/limits",
            "PUT /api/model/recall",
            "PUT /api/world-files/{world}",
            "PUT /api/worlds/{world}/own-life",
            "PUT /api/worlds/{world}/players/{player}/date",
            "PUT /api/worlds/{world}/players/{player}/facts/{id}",
            "PUT /api/worlds/{world}/players/{player}/saves/{name}",
            "PUT /api/worlds/{world}/players/{player}/standings/{character}",
            "PUT /me/check-ins/{id}",
            "PUT /me/memories/{id}",
            "PUT /me/password",
            "PUT /me/personas/{id}/picture",
            "PUT /me/playthroughs/{world}/saves/{name}",
            "PUT /me/rooms/{id}/messages/{line}/summary",
            "PUT /me/sessions/{id}/messages/{line}/summary",
        ]
    );
}

#[tokio::test]
async fn every_operation_answers_as_documented() {
    let (house, app): (Arc<House>, Router) = app();
    let document = document(&app).await;
    register_bots(&house, "friends");
    // Whatever a path names has the id of the conversation.
    house.say_all([in_private(Message {
        id: MessageId(TALK.0),
        ..message(TALK, 4)
    })]);
    let mut token = String::new();
    let talk = TALK.to_string();
    let nobody = uuid::Uuid::from_u128(9).to_string();
    for operation in operations(&document) {
        if operation.path.starts_with("/me") || token.is_empty() {
            token = signed_in(&app).await;
            begin_chat(&house);
        }
        let token = Some(token.as_str());
        let call = async |holes: [&str; 3]| call(&app, &document, &operation, holes, token).await;
        let good = call(["friends", &talk, "localhost"]).await;
        // Nobody in this house has a picture, a second account, the refresh token of the example, or
        // companions; and Marla is no administrator.
        let lonely = [
            "/conversation/{id}",
            "/mark-read/{id}",
            "/{creatureId}",
            "/generate",
            "/companions",
            "/sample",
            "/team",
        ];
        let expected = ["/knock", "/guests", "/register", "/refresh", "/api/tokens", "/api/usage/people"].contains(&operation.path.as_str())
            || ["/picture", "/thumbnail"].iter().any(|end| operation.path.ends_with(end))
            || (operation.path.starts_with("/api/chatroom/")
                && lonely.iter().any(|end| operation.path.ends_with(end)))
            || ["/api/accounts/", "/api/sessions/"].iter().any(|begin| operation.path.starts_with(begin))
            // Marla is signed in elsewhere.
            || operation.path == "/me/sign-ins/{id}"
            // No external bot is registered to connect.
            || operation.path == "/api/bots/connect"
            // No world here has chat.
            || ["/characters/id/", "/memories/", "/check-ins/"].iter().any(|part| operation.path.contains(part))
            || ["no_talks_here", "no_talk\""].iter().any(|code| good.text.contains(code))
            // No character has a dialect here, so none has a prompt.
            || (["/prompt", "/summary"].iter().any(|end| operation.path.ends_with(end)) && good.text.contains("unknown_character"))
            // No fact, save or persona has that name, no world here is a mystery, and Marla is no game's backend.
            || ["unknown_fact", "unknown_save", "unknown_persona", "no_mystery", "not_a_backend"].iter().any(|code| good.text.contains(code))
            // Fault injection is not enabled.
            || (operation.path.starts_with("/api/faults") && operation.method != "GET")
            // This house has no rooms, and its worlds are fixed.
            || operation.path.starts_with("/me/rooms")
            || ["no_rooms_here", "no_editor"].iter().any(|code| good.text.contains(code))
            || ["/me/sessions/{id}/characters", "/me/sessions/{id}/invite"].contains(&operation.path.as_str())
            || ["/api/invitations/preview", "/api/bundled-worlds/{world}"].contains(&operation.path.as_str())
            || (["/api/characters", "/api/characters/add-card", "/api/characters/read-card", "/api/characters/read-lorebook"].contains(&operation.path.as_str()) && operation.method == "POST")
            || good.status.is_success();
        assert!(
            expected,
            "{} {}: {}",
            operation.method, operation.path, good.text
        );
        check(&document, &operation, &good);
        for holes in [
            ["nowhere", nobody.as_str(), "localhost"],
            ["club", "42", "localhost"],
            ["friends", talk.as_str(), "evil.example"],
        ] {
            let answer = call(holes).await;
            check(&document, &operation, &answer);
        }
        house.set_unavailable(true);
        let away = call(["friends", &talk, "localhost"]).await;
        house.set_unavailable(false);
        check(&document, &operation, &away);
        if operation.path == "/me/password" {
            // Marla has another password now.
            wait(house.delete_account(marla(&house)));
        }
    }
}

fn marla(house: &House) -> AccountId {
    let (account, _) = wait(house.account_named(&"marla".parse().unwrap())).unwrap();
    account.id
}

/// Gives Marla a chat with one line, unless she has it.
pub(crate) fn begin_chat(house: &House) {
    let chat = Session {
        id: TALK,
        world: slug("friends"),
        character: slug("ross"),
        address: slug("ross"),
        owner: marla(house).0,
        username: "marla".to_owned(),
        title: None,
        status: ConversationStatus::Active,
        line_count: 0,
        created_at: noon(),
        updated_at: noon(),
        ended_at: None,
        branched_from: Vec::new(),
        options: TalkOptions::default(),
    };
    wait(house.begin_session(&chat, noon()));
    wait(house.append_lines(vec![NewLine {
        session: TALK,
        id: MessageId(TALK.0),
        role: SpeakerRole::User,
        text: "Hi.".to_owned(),
        at: noon(),
        title: None,
        event: None,
        marks: LineMarks::default(),
    }]));
}

/// The access token of an existing account.
async fn signed_in(app: &Router) -> String {
    let marla = json!({ "username": "marla", "password": "two wet umbrellas" }).to_string();
    post(app, "/register", &marla).await;
    let tokens = post(app, "/login", &marla).await.json();
    tokens["access_token"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn parameters_are_described_once() {
    let (_, app) = app();
    for operation in operations(&document(&app).await) {
        let parameters = operation.says["parameters"]
            .as_array()
            .cloned()
            .unwrap_or_default();
        let names: Vec<_> = parameters
            .iter()
            .map(|p| p["name"].as_str().unwrap())
            .collect();
        let mut unique = names.clone();
        unique.sort_unstable();
        unique.dedup();
        assert_eq!(unique.len(), names.len(), "{} {names:?}", operation.path);
        for parameter in &parameters {
            assert!(
                parameter["description"].is_string(),
                "{} {parameter}",
                operation.path
            );
        }
        for hole in operation
            .path
            .split('{')
            .skip(1)
            .filter_map(|part| part.split('}').next())
        {
            assert!(names.contains(&hole), "{} lacks {hole}", operation.path);
        }
    }
}

#[tokio::test]
async fn the_docs_page_loads_nothing_from_other_servers() {
    let (_, options) = house();
    let app = parlor_gateway::Gateway::new(options).router();
    let moved = get(&app, "/docs").await;
    assert_eq!(moved.header("location"), "/docs/");
    let page = get(&app, "/docs/").await;
    assert!(page.text.contains("swagger-ui"), "{}", page.text);
    assert!(
        !page.text.contains("http://") && !page.text.contains("https://"),
        "{}",
        page.text
    );
    assert!(
        !page.text.contains("<script>"),
        "the policy forbids scripts inside the page"
    );
    let start = get(&app, "/docs/swagger-initializer.js").await;
    assert!(start.text.contains("/openapi.json"), "{}", start.text);
    let bundle = get(&app, "/docs/swagger-ui-bundle.js").await;
    assert!(bundle.text.len() > 100_000);
}
