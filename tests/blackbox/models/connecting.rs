//! The operator connects a language model to a running server.

use parlor_blackbox::{Answer, Api, Scratch, Server, Setting, Signed, Socket, command, until};
use parlor_fake_provider::{FAKE_KEY, FakeProvider, Fault, Script};
use parlor_llm::Provider;
use reqwest::Method;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use serde_json::{Value, json};
use std::io::{Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tokio::net::TcpSocket;

const MARK: &str = "Quillwort";
const WRONG_KEY: &str = "sk-wrong-tamarisk-0123456789";

async fn provider() -> FakeProvider {
    let provider = FakeProvider::start().await;
    provider.reply_counting("Quillwort number {}.");
    provider
}

fn choice(provider: &FakeProvider, api: Provider) -> Value {
    json!({ "provider": api.as_str(), "model": "fake", "address": provider.url(api), "key": FAKE_KEY })
}

fn with(mut request: Value, field: &str, value: Value) -> Value {
    request[field] = value;
    request
}

/// A request for the list of models at the same place.
fn without_model(mut request: Value) -> Value {
    request.as_object_mut().unwrap().remove("model");
    request
}

/// No answer, whatever its status, may hold a key.
async fn ask(api: &Api, method: Method, path: &str, body: &Value) -> Answer {
    let answer = Api::send(api.request(method, path).json(body)).await;
    for key in [FAKE_KEY, WRONG_KEY] {
        assert!(!answer.text.contains(key), "{}", answer.text);
    }
    answer
}

async fn connect(api: &Api, choice: &Value) -> Answer {
    ask(api, Method::PUT, "/api/model", choice).await
}

async fn state(api: &Api) -> Value {
    let answer = ask(api, Method::GET, "/api/model", &json!({})).await;
    answer.expect(200)
}

/// Whether the model wrote this character's answer over the OpenAI API.
async fn model_answers(api: &Api, character: &str) -> bool {
    let body = json!({ "model": character, "messages": [{ "role": "user", "content": "Hi." }] });
    let answer = ask(api, Method::POST, "/v1/chat/completions", &body).await;
    answer.expect(200).to_string().contains(MARK)
}

async fn model_answers_in(talk: &mut Socket, line: &str) -> bool {
    talk.say(line).await.unwrap();
    talk.until("ai_response").await.to_string().contains(MARK)
}

pub(crate) async fn switch_on(api: &Api, world: &str) {
    let path = format!("/api/worlds/{world}/own-life");
    let answer = ask(api, Method::PUT, &path, &json!({ "usesModel": true })).await;
    assert_eq!(answer.status, 204, "{}", answer.text);
}

fn model_file(scratch: &Scratch) -> PathBuf {
    scratch.dir().join("data/model.json")
}

async fn up_with(scratch: &Scratch, variables: &[(&str, &str)], flags: &[&str]) -> Server {
    let mut up = command(&scratch.dir());
    up.args(["up", "--listen=127.0.0.1:0", "--no-start"]);
    up.args(flags).args(scratch.flags());
    up.envs(variables.iter().copied());
    let mut server = Server::start("parlor up", up);
    server.ready().await;
    server
}

#[tokio::test]
async fn open_talks_continue_with_the_connected_model_in_every_api() {
    let provider = provider().await;
    let scratch = Scratch::friends(Setting::Embedded).await;
    let server = scratch.up(&["companions", "--pace=0"]).await;
    let api = server.api().await;
    let ann = Signed::up(&api, "ann").await;
    let mut chat = Socket::connect(&api.base, &format!("tony-stark?token={}", ann.token)).await;
    let payload = json!({ "world": "friends", "characters": ["ross"] });
    let request = api.request(Method::POST, "/me/rooms").json(&payload);
    let room = Api::send(request.bearer_auth(&ann.token)).await.expect(201);
    let path = format!("rooms/{}?token={}", room["id"].as_str().unwrap(), ann.token);
    let mut room = Socket::connect(&api.base, &path).await;
    assert!(!model_answers_in(&mut chat, "Hello.").await);
    assert!(!model_answers_in(&mut room, "Hello.").await);

    let connected = connect(&api, &choice(&provider, Provider::OpenAi)).await;
    assert_eq!(connected.expect(200)["current"]["model"], "fake");
    switch_on(&api, "friends").await;
    assert!(model_answers_in(&mut chat, "And now?").await);
    assert!(model_answers_in(&mut room, "And now?").await);
    assert!(model_answers(&api, "friends/ross").await);
    let conversation = api.start("friends", &json!({})).await;
    let lines = api.until_lines(&conversation, 2).await;
    assert!(lines[1].to_string().contains(MARK), "{}", lines[1]);
    let world = api.get("/api/worlds/friends").await.expect(200);
    assert_eq!(world["model"], "openai:fake");
    let export = ann.get(&api, "/me/export").await.text;
    assert!(export.contains(MARK) && !export.contains(FAKE_KEY));

    let gone = ask(&api, Method::DELETE, "/api/model", &json!({})).await;
    assert_eq!(gone.expect(200)["current"], Value::Null);
    assert!(!model_answers_in(&mut chat, "And then?").await);
    assert!(!model_answers_in(&mut room, "And then?").await);
    assert!(!model_file(&scratch).exists());
}

#[tokio::test]
async fn every_provider_is_listed_tested_and_connected() {
    let provider = provider().await;
    provider.list(&["fake"]);
    let scratch = Scratch::friends(Setting::Embedded).await;
    let server = scratch.up(&[]).await;
    let api = server.api().await;
    for kind in Provider::ALL {
        let choice = choice(&provider, kind);
        let access = without_model(choice.clone());
        let listed = ask(&api, Method::POST, "/api/model/list", &access).await;
        let listed = listed.expect(200);
        assert!(listed["items"][0].as_str().unwrap().starts_with("fake"));
        let before = state(&api).await;
        let tested = ask(&api, Method::POST, "/api/model/test", &choice).await;
        assert!(tested.expect(200)["reply"].as_str().unwrap().contains(MARK));
        assert_eq!(state(&api).await, before, "a test changes nothing");
        connect(&api, &choice).await.expect(200);
        assert!(model_answers(&api, "friends/ross").await);
        assert_eq!(provider.requests().pop().unwrap().provider, kind);
    }
}

#[tokio::test]
async fn the_choice_outlasts_a_crash_and_its_key_is_in_one_private_file() {
    let provider = provider().await;
    let scratch = Scratch::friends(Setting::Embedded).await;
    let mut first = scratch.up(&["--log=trace"]).await;
    let choice = choice(&provider, Provider::OpenAi);
    connect(&first.api().await, &choice).await.expect(200);
    first.log_with("changed the language model").await;
    first.kill();

    let second = scratch.up(&[]).await;
    assert!(model_answers(&second.api().await, "friends/ross").await);
    let banner = second.log_with("openai:fake (connected on the page)").await;
    let config = scratch.parlor(&["config"]).await.well();
    let row = |name: &str| config.lines().find(|row| row.starts_with(name)).unwrap();
    assert!(row("llm  ").contains("openai:fake@") && row("llm  ").contains("model.json"));
    assert!(row("llm key").contains("connected on the page"));
    let doctor = scratch.parlor(&["doctor"]).await.out;
    assert!(doctor.contains("openai:fake answers"), "{doctor}");
    let play = scratch.parlor(&["play", "--pace=0"]).await.well();
    assert!(!play.contains(MARK), "a play stays repeatable");
    scratch.parlor(&["backup", "all.db"]).await.well();
    let backup = std::fs::read(scratch.dir().join("all.db")).unwrap();
    let backup = String::from_utf8_lossy(&backup).into_owned();
    for shown in [first.log(), banner, config, doctor, backup] {
        assert!(!shown.contains(FAKE_KEY));
    }
    let mode = model_file(&scratch)
        .metadata()
        .unwrap()
        .permissions()
        .mode();
    assert_eq!(mode & 0o777, 0o600);
}

#[tokio::test]
async fn a_failed_connection_reports_the_reason_and_the_remedy_and_changes_nothing() {
    let broke = provider().await;
    let provider = provider().await;
    broke.fail(Script::new(1).share(Fault::Status(402), 1.0));
    // Bound but not listening: connections are refused, and no other test gets the port.
    let dead = TcpSocket::new_v4().unwrap();
    dead.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let dead_address = format!("http://{}", dead.local_addr().unwrap());
    let scratch = Scratch::friends(Setting::Embedded).await;
    let server = scratch.up(&[]).await;
    let api = server.api().await;
    let good = choice(&provider, Provider::OpenAi);
    let before = connect(&api, &good).await.expect(200);
    let file = std::fs::read(model_file(&scratch)).unwrap();
    let broke_address = broke.url(Provider::OpenAi);
    for (field, value, reason) in [
        (
            "key",
            WRONG_KEY,
            "key *** or time. What may help: set a key",
        ),
        ("key", "two words", "that is not a key"),
        (
            "address",
            &dead_address,
            "listening there; check the address",
        ),
        (
            "address",
            &broke_address,
            "no credit or quota left: add some",
        ),
        ("address", "gpu:8000", "must begin with http"),
        ("model", "../b", "not a valid model name"),
        ("provider", "nobody", "the providers are"),
    ] {
        let answer = connect(&api, &with(good.clone(), field, json!(value))).await;
        assert!(answer.text.contains(reason), "{}", answer.text);
        answer.expect(422);
    }
    let access = without_model(with(good, "key", json!(WRONG_KEY)));
    let listed = ask(&api, Method::POST, "/api/model/list", &access).await;
    assert!(listed.text.contains("Incorrect API key provided: ***"));
    assert_eq!(listed.expect(422)["fault"], "bad_key");
    assert_eq!(state(&api).await, before);
    assert_eq!(std::fs::read(model_file(&scratch)).unwrap(), file);
    assert!(model_answers(&api, "friends/ross").await);
    assert!(!server.printed(WRONG_KEY));
}

#[tokio::test]
async fn a_key_goes_only_to_the_address_that_it_was_given_for() {
    let first = provider().await;
    let other = provider().await;
    let scratch = Scratch::friends(Setting::Embedded).await;
    let variables = [("OLLAMA_API_KEY", WRONG_KEY)];
    let mut server = up_with(&scratch, &variables, &[]).await;
    let api = server.api().await;
    let given = choice(&first, Provider::Ollama);
    connect(&api, &given).await.expect(200);
    let again = connect(&api, &with(given, "key", Value::Null)).await;
    assert_eq!(again.expect(200)["keepsKey"], true);
    let elsewhere = with(choice(&other, Provider::Ollama), "key", Value::Null);
    let access = without_model(elsewhere.clone());
    let listed = ask(&api, Method::POST, "/api/model/list", &access).await;
    listed.expect(200);
    let moved = connect(&api, &elsewhere).await.expect(200);
    assert_eq!(moved["keepsKey"], false);
    server.kill();
    let server = up_with(&scratch, &variables, &[]).await;
    assert!(model_answers(&server.api().await, "friends/ross").await);

    let bearer = format!("Bearer {FAKE_KEY}");
    for (provider, key) in [(first, Some(bearer.as_str())), (other, None)] {
        assert!(provider.count() >= 2);
        for asked in provider.requests() {
            assert_eq!(asked.header("authorization"), key);
        }
    }
}

/// Anthropic, for a key that is not tied to one workspace.
async fn wanting_workspace() -> FakeProvider {
    let provider = provider().await;
    provider.fail_where(|asked| {
        let message = "anthropic-workspace-id is required when authenticating with an identity-linked API key";
        let body = json!({"type": "error", "error": {"type": "invalid_request_error", "message": message}});
        (asked.header("anthropic-workspace-id") != Some("wrkspc_1")).then_some(Fault::Says(400, body))
    });
    provider
}

#[tokio::test]
async fn a_workspace_is_asked_for_and_then_kept_with_its_key() {
    let provider = wanting_workspace().await;
    let scratch = Scratch::friends(Setting::Embedded).await;
    let mut first = scratch.up(&[]).await;
    let api = first.api().await;
    let choice = choice(&provider, Provider::Anthropic);

    let refused = connect(&api, &choice).await.expect(422);
    assert_eq!(refused["fault"], "bad_key");
    let detail = refused["detail"].as_str().unwrap();
    assert!(detail.contains("ANTHROPIC_WORKSPACE_ID"), "{detail}");

    let whole = with(choice.clone(), "workspace", json!("wrkspc_1"));
    connect(&api, &whole).await.expect(200);
    first.kill();

    let second = scratch.up(&[]).await;
    let api = second.api().await;
    assert!(model_answers(&api, "friends/ross").await);
    let as_kept = with(choice, "key", Value::Null);
    assert_eq!(
        connect(&api, &as_kept).await.expect(200)["workspace"],
        "wrkspc_1"
    );
}

#[tokio::test]
async fn programs_on_this_machine_are_found_where_the_settings_say() {
    let provider = provider().await;
    let scratch = Scratch::friends(Setting::Embedded).await;
    let ollama = provider.url(Provider::Ollama);
    let studio = provider.url(Provider::OpenAi);
    let no_list = format!("{ollama}/nothing");
    let variables = [
        ("PARLOR_LLM_LOCAL__OLLAMA", ollama.as_str()),
        ("PARLOR_LLM_LOCAL__LM_STUDIO", &studio),
        ("PARLOR_LLM_LOCAL__LLAMA_CPP", &no_list),
        // The provider would refuse it.
        ("OPENAI_API_KEY", WRONG_KEY),
    ];
    let server = up_with(&scratch, &variables, &[]).await;
    let found = server.api().await.post("/api/model/discover").await;
    let expected = json!([
        { "title": "Ollama", "provider": "ollama", "address": ollama, "models": ["fake:latest"] },
        { "title": "LM Studio", "provider": "openai", "address": studio, "models": ["fake"] },
    ]);
    assert_eq!(found.expect(200)["items"], expected);
}

#[tokio::test]
async fn only_chat_models_that_ollama_runs_itself_are_offered_as_local() {
    let provider = provider().await;
    let models = json!([
        { "name": "far:cloud", "remote_host": "https://ollama.com:443", "capabilities": ["completion"] },
        { "name": "flux:latest", "capabilities": ["image"] },
        { "name": "near:latest", "capabilities": ["completion", "tools"] },
    ]);
    provider.describe("/mixed/api/tags", json!({ "models": models }));
    let ollama = format!("{}/mixed", provider.url(Provider::Ollama));
    let scratch = Scratch::friends(Setting::Embedded).await;
    let mut server = up_with(&scratch, &[("PARLOR_LLM_LOCAL__OLLAMA", &ollama)], &[]).await;
    let api = server.api().await;

    let found = api.post("/api/model/discover").await.expect(200);
    assert_eq!(found["items"][0]["models"], json!(["near:latest"]));
    let access = json!({ "provider": "ollama", "address": ollama });
    let listed = ask(&api, Method::POST, "/api/model/list", &access).await;
    assert_eq!(
        listed.expect(200)["items"],
        json!(["far:cloud", "near:latest"])
    );
    server.kill();

    let llm = format!("ollama:far:cloud@{ollama}");
    let server = up_with(&scratch, &[("PARLOR_LLM", &llm)], &[]).await;
    let current = &state(&server.api().await).await["current"];
    assert_eq!(current["forwardedTo"], "ollama.com");
}

#[tokio::test]
async fn an_exported_key_connects_nothing_and_is_offered() {
    let scratch = Scratch::friends(Setting::Embedded).await;
    let exported = ("GEMINI_API_KEY", WRONG_KEY);
    let mut server = up_with(&scratch, &[exported], &[]).await;
    let unconnected = state(&server.api().await).await;
    assert_eq!(unconnected["current"], Value::Null);
    assert_eq!(unconnected["keyVariables"]["gemini"], "GEMINI_API_KEY");
    server.kill();

    // With `auto`, which services set, the page can still connect another model.
    let provider = provider().await;
    let variables = [("OPENAI_API_KEY", WRONG_KEY), ("PARLOR_LLM", "auto")];
    let server = up_with(&scratch, &variables, &[]).await;
    let api = server.api().await;
    connect(&api, &choice(&provider, Provider::Ollama))
        .await
        .expect(200);
    assert!(model_answers(&api, "friends/ross").await);
}

#[tokio::test]
async fn neither_a_visitor_nor_a_page_of_another_origin_reaches_a_provider() {
    let provider = provider().await;
    let scratch = Scratch::friends(Setting::Embedded).await;
    let server = scratch.up(&[]).await;
    let api = server.api().await;
    let choice = choice(&provider, Provider::OpenAi);
    for (header, value, code) in [
        ("x-forwarded-for", "203.0.113.9", "not_operator"),
        ("origin", "https://elsewhere.example", "cross_site"),
        ("origin", "http://localhost:1", "cross_site"),
    ] {
        for (method, path) in [
            (Method::GET, "/api/model"),
            (Method::PUT, "/api/model"),
            (Method::DELETE, "/api/model"),
            (Method::POST, "/api/model/discover"),
            (Method::POST, "/api/model/list"),
            (Method::POST, "/api/model/test"),
        ] {
            let request = api.request(method, path).header(header, value);
            let answer = Api::send(request.json(&choice)).await;
            assert_eq!(answer.expect(403)["code"], code, "{path} {value}");
        }
    }
    assert_eq!(provider.count(), 0);
}

#[tokio::test]
async fn a_configured_model_overrides_the_connected_one_and_its_source_is_named() {
    let provider = provider().await;
    let scratch = Scratch::friends(Setting::Embedded).await;
    let choice = choice(&provider, Provider::OpenAi);
    let mut first = scratch.up(&[]).await;
    connect(&first.api().await, &choice).await.expect(200);
    first.kill();
    std::fs::write(scratch.dir().join("own.toml"), "llm = \"none\"").unwrap();
    for (variables, flags, source) in [
        (&[][..], &["--llm=none"][..], "the flag --llm"),
        (
            &[("PARLOR_LLM", "none")],
            &[],
            "PARLOR_LLM in the environment",
        ),
        (&[], &["--config=own.toml"], "own.toml"),
    ] {
        let server = up_with(&scratch, variables, flags).await;
        let api = server.api().await;
        let obstacle = state(&api).await["obstacle"].to_string();
        assert!(obstacle.contains(source), "{obstacle}");
        let refused = connect(&api, &choice).await.expect(409);
        assert_eq!(refused["code"], "model_is_set");
        assert!(!model_answers(&api, "friends/ross").await);
    }
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn separate_roles_report_which_setting_they_need() {
    let provider = provider().await;
    let choice = choice(&provider, Provider::OpenAi);
    let mut scratch = Scratch::new(Setting::Shared).await;
    let mut whole = scratch.up(&[]).await;
    connect(&whole.api().await, &choice).await.expect(200);
    whole.terminate().await;
    scratch.setting = Setting::Split;
    let apart = scratch.up(&[]).await;
    let api = apart.api().await;
    let state = state(&api).await;
    assert!(state["obstacle"].to_string().contains("PARLOR_LLM"));
    assert_eq!(state["keepsKey"], true, "what was connected stays");
    let refused = connect(&api, &choice).await;
    assert_eq!(refused.expect(409)["code"], "roles_apart");
}

#[tokio::test]
async fn a_model_without_a_price_is_refused_where_costs_are_limited() {
    let provider = provider().await;
    let scratch = Scratch::friends(Setting::Embedded).await;
    let limit = [("PARLOR_LIMITS__COST_PER_PERSON_DAY", "1")];
    // People talk with the Friends only in rooms.
    for worlds in [&["companions"][..], &[]] {
        let server = up_with(&scratch, &limit, worlds).await;
        let refused = connect(&server.api().await, &choice(&provider, Provider::OpenAi)).await;
        assert!(refused.text.contains("has no price"), "{}", refused.text);
    }
    assert!(!model_file(&scratch).exists());
}

#[tokio::test]
async fn a_world_that_is_opened_later_uses_the_model_and_those_that_stay_scripted_are_named() {
    let provider = provider().await;
    let scratch = Scratch::friends(Setting::Embedded).await;
    let server = scratch.up(&["chatlings", "--pace=10ms"]).await;
    let api = server.api().await;
    let connected = connect(&api, &choice(&provider, Provider::OpenAi)).await;
    let scripted = connected.expect(200)["scriptedWorlds"].to_string();
    assert!(scripted.contains("chatlings"), "{scripted}");
    let opened = api.request(Method::PUT, "/api/bundled-worlds/hogwarts");
    assert!(Api::send(opened).await.status.is_success());
    assert!(model_answers(&api, "hogwarts/harry").await);
    assert!(api.get("/initiate").await.status.is_success());
    switch_on(&api, "hogwarts").await;
    until("the model is asked for a decision", || async {
        let requests = provider.requests();
        requests.iter().any(|asked| asked.schema.is_some())
    })
    .await;
}

#[tokio::test]
async fn the_operator_sees_the_providers_error_and_a_caller_does_not() {
    const WORDS: &str = "You have reached your specified API usage limits";
    let provider = provider().await;
    let scratch = Scratch::friends(Setting::Embedded).await;
    let server = scratch.up(&[]).await;
    let api = server.api().await;
    let choice = choice(&provider, Provider::Anthropic);
    connect(&api, &choice).await.expect(200);
    provider.fail_where(|asked| {
        let message = format!("{WORDS}, {FAKE_KEY}. You sent {}", asked.user);
        Some(Fault::Says(400, json!({"error": {"message": message}})))
    });

    let line = json!({ "role": "user", "content": "My neighbour keeps eleven ferrets." });
    let body = json!({ "model": "friends/ross", "messages": [line] });
    let called = ask(&api, Method::POST, "/v1/chat/completions", &body).await;
    let tested = ask(&api, Method::POST, "/api/model/test", &choice).await;
    let doctor = scratch.parlor(&["doctor"]).await.out;

    assert!(!called.text.contains(WORDS), "{}", called.text);
    for shown in [&tested.text, &doctor, &server.log_with(WORDS).await] {
        assert!(shown.contains(WORDS), "{shown}");
        assert!(!shown.contains(FAKE_KEY) && !shown.contains("ferrets"));
    }
    assert_eq!(tested.expect(422)["fault"], "budget_spent");
}

/// Makes an authority, `ca.pem`, and lists one model at the port that it returns, with a certificate from it.
fn list_with_private_authority(directory: &Path) -> u16 {
    let commands = "set -e
        key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2'
        openssl req -x509 $key -subj /CN=authority -keyout ca.key -out ca.pem
        openssl req -x509 $key -subj /CN=server -addext subjectAltName=IP:127.0.0.1 \
            -addext basicConstraints=critical,CA:FALSE -CA ca.pem -CAkey ca.key -keyout own.key -out own.pem";
    let mut shell = std::process::Command::new("sh");
    let made = shell.args(["-c", commands]).current_dir(directory).output();
    assert!(made.unwrap().status.success());
    let own = CertificateDer::from_pem_file(directory.join("own.pem")).unwrap();
    let key = PrivateKeyDer::from_pem_file(directory.join("own.key")).unwrap();
    parlor_llm::install_tls();
    let provider = rustls::crypto::CryptoProvider::get_default()
        .unwrap()
        .clone();
    let config = rustls::ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth();
    let config = Arc::new(config.with_single_cert(vec![own], key).unwrap());
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    std::thread::spawn(move || {
        for socket in listener.incoming().flatten() {
            let connection = rustls::ServerConnection::new(config.clone()).unwrap();
            let mut stream = rustls::StreamOwned::new(connection, socket);
            if stream.read(&mut [0; 4_096]).is_ok() {
                let answer = b"HTTP/1.1 200 OK\r\ncontent-length: 14\r\n\r\n[{\"id\":\"own\"}]";
                stream.write_all(answer).unwrap();
            }
        }
    });
    port
}

#[tokio::test]
#[ignore = "needs other programs: make test-all"]
async fn a_private_certificate_authority_is_trusted_once_it_is_configured() {
    let directory = tempfile::tempdir().unwrap();
    let port = list_with_private_authority(directory.path());
    let access = json!({ "provider": "openai", "address": format!("https://127.0.0.1:{port}/v1") });
    let file = directory.path().join("ca.pem");
    for (variables, expected) in [
        (vec![], "name that authority's file in SSL_CERT_FILE"),
        (vec![("SSL_CERT_FILE", file.to_str().unwrap())], "[\"own\"]"),
        (
            vec![("SSL_CERT_DIR", directory.path().to_str().unwrap())],
            "[\"own\"]",
        ),
    ] {
        let scratch = Scratch::friends(Setting::Embedded).await;
        let server = up_with(&scratch, &variables, &[]).await;

        let listed = ask(
            &server.api().await,
            Method::POST,
            "/api/model/list",
            &access,
        )
        .await;

        assert!(listed.text.contains(expected), "{}", listed.text);
    }
}

#[tokio::test]
async fn background_conversations_stay_scripted_until_the_model_is_enabled_for_them() {
    let provider = provider().await;
    let scratch = Scratch::friends(Setting::Embedded).await;
    let mut server = scratch.up(&["--pace=0"]).await;
    let api = server.api().await;
    let uses_model = async |api: &Api| {
        let id = api.start("friends", &json!({})).await;
        api.until_lines(&id, 1).await;
        // A script may quote an earlier line of the model, if that began a quarrel.
        let is_models = api.lines(&id).await[0]["text"]
            .as_str()
            .unwrap()
            .starts_with(MARK);
        let world = api.get("/api/worlds/friends").await.expect(200);
        assert_eq!(world["ownLife"]["usesModel"], is_models);
        is_models
    };
    let address = format!("{}/chat/completions", provider.url(Provider::OpenAi));
    let pasted = with(
        choice(&provider, Provider::OpenAi),
        "address",
        json!(address),
    );
    connect(&api, &pasted).await.expect(200);
    assert!(!uses_model(&api).await);
    assert_eq!(
        provider.count(),
        1,
        "the only call is the test of the connection"
    );

    switch_on(&api, "friends").await;
    server.kill();
    let server = scratch.up(&["--pace=0"]).await;
    let api = server.api().await;
    assert!(uses_model(&api).await);

    connect(&api, &choice(&provider, Provider::Gemini))
        .await
        .expect(200);
    assert!(!uses_model(&api).await);
}

#[tokio::test]
async fn recall_by_meaning_is_preselected_while_both_models_stay_loaded_and_ends_with_its_provider()
{
    let (provider, other) = (provider().await, provider().await);
    let models = json!({ "data": [{ "id": "fake" }, { "id": "nomic-embed-text" }] });
    provider.describe("/v1/models", models);
    let keep_loaded = |state_of_chat_model| {
        let models = json!([
            { "id": "fake", "state": state_of_chat_model },
            { "id": "nomic-embed-text", "state": "loaded" },
        ]);
        provider.describe("/api/v0/models", json!({ "data": models }));
    };
    provider.describe(
        "/v1/embeddings",
        json!({ "data": [{ "embedding": [1.0, 0.0] }] }),
    );
    let scratch = Scratch::friends(Setting::Embedded).await;
    let mut server = scratch.up(&[]).await;
    let recall = async |api: &Api| {
        ask(api, Method::GET, "/api/model/recall", &json!({}))
            .await
            .expect(200)
    };
    let plain = choice(&provider, Provider::OpenAi);
    let preselecting = with(plain.clone(), "preselect", json!(true));

    let api = server.api().await;
    connect(&api, &plain).await.expect(200);
    let offer = recall(&api).await;
    assert_eq!(
        (&offer["on"], &offer["model"]["name"]),
        (&json!(false), &json!("nomic-embed-text"))
    );
    for (state, is_on) in [
        ("not-loaded", false),
        ("loaded", true),
        ("not-loaded", false),
        ("loaded", true),
    ] {
        keep_loaded(state);
        connect(&api, &preselecting).await.expect(200);
        assert_eq!(recall(&api).await["on"], is_on, "{state}");
    }
    server.kill();

    let server = scratch.up(&[]).await;
    let api = server.api().await;
    assert_eq!(recall(&api).await["on"], true);
    connect(&api, &choice(&other, Provider::OpenAi))
        .await
        .expect(200);
    assert_eq!(recall(&api).await["model"], Value::Null);
    connect(&api, &plain).await.expect(200);
    assert_eq!(recall(&api).await["on"], false);

    let off = json!({ "on": false });
    ask(&api, Method::PUT, "/api/model/recall", &off)
        .await
        .expect(200);
    connect(&api, &preselecting).await.expect(200);
    assert_eq!(recall(&api).await["on"], false);
}
