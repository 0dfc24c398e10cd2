//! Whole conversations written by a language model, and topics from it and from broken feeds, against the project's
//! mock provider.

use crate::companions::generating::{Town, without_time};
use parlor_blackbox::{Api, Server, Signed, ended, until};
use parlor_fake_provider::{FAKE_KEY, FakeProvider, Fault, RecordedRequest, Script};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};

const PEOPLE: u64 = 40;
const BUNDLED_SOURCE: &str = "source = \"chatlings.topics\"";

/// What the provider says: as many lines as are wanted, or three topics.
fn reply(asked: &RecordedRequest) -> String {
    let schema = asked.schema.clone().unwrap_or_default();
    let wanted = &schema["properties"]["lines"]["minItems"];
    let Some(count) = wanted.as_u64() else {
        let topic = |n: u32| json!({"text": format!("a topic of the model, {n}"), "category": "Food", "sentiment": 0.5});
        return json!({"topics": [topic(1), topic(2), topic(3)]}).to_string();
    };
    let lines: Vec<String> = (1..=count)
        .map(|n| format!("The model says {n} of {count}."))
        .collect();
    json!({ "lines": lines }).to_string()
}

fn ask(town: &Town, provider: &FakeProvider) {
    let spec = provider.spec(Provider::OpenAi, "gpt-test");
    town.write("parlor.toml", &format!("llm = \"{spec}\"\n"));
    town.write(".env", &format!("OPENAI_API_KEY={FAKE_KEY}\n"));
}

/// The bundled world, in which a model writes.
fn written_world(town: &Town, more: &[(&str, &str)]) -> String {
    let switch = ("dialect = \"chatter\"", "dialect = \"voice\"");
    town.changed_world(&[&[switch], more].concat())
}

async fn run(town: &Town, world: &str) -> Value {
    let out = ended(town.parlor(&["generate", world, "--json"]))
        .await
        .well();
    serde_json::from_str(out.lines().last().unwrap()).unwrap()
}

#[tokio::test]
async fn a_run_for_a_single_person_is_charged_to_them() {
    let provider = FakeProvider::start().await;
    provider.reply_with(reply);
    for (people, is_paid) in [(1, true), (2, false)] {
        let town = Town::of(people, "sqlite".to_owned()).await;
        ask(&town, &provider);
        run(&town, &written_world(&town, &[])).await;
        let table = ended(town.parlor(&["usage", "--people"])).await.well();
        assert_eq!(table.contains("gpt-test"), is_paid, "{table}");
    }
}

#[tokio::test]
async fn a_model_writes_a_whole_conversation_in_one_call_and_changes_nothing_else() {
    let provider = FakeProvider::start().await;
    provider.reply_with(reply);
    let written = Town::of(PEOPLE, "sqlite".to_owned()).await;
    ask(&written, &provider);
    let scripted = Town::of(PEOPLE, "sqlite".to_owned()).await;
    let world = written_world(&written, &[]);
    let by_model = run(&written, &world).await;
    let by_script = run(&scripted, "chatlings").await;
    assert_eq!(
        without_time(&by_model),
        without_time(&by_script),
        "the model changes the words, but not what happens"
    );
    assert_eq!(provider.count(), PEOPLE, "one call for each conversation");
    let said = written.said().await;
    assert_eq!(said.len() as u64, by_model["messages"].as_u64().unwrap());
    assert!(
        said.iter().all(|line| line.contains("The model says ")),
        "{}",
        said[0]
    );
    let asked = provider.requests().pop().unwrap();
    assert!(asked.system.contains("Who they are:") && asked.system.contains(" Feels "));
    assert!(asked.user.contains("They talk about: ") && asked.user.contains("\n1. "));
}

#[tokio::test]
async fn the_drafts_are_used_when_the_model_fails() {
    let provider = FakeProvider::start().await;
    provider.fail(Script::new(7).share(Fault::Status(400), 1.0));
    let written = Town::of(PEOPLE, "sqlite".to_owned()).await;
    ask(&written, &provider);
    let scripted = Town::of(PEOPLE, "sqlite".to_owned()).await;
    let world = written_world(&written, &[]);
    let failed = run(&written, &world).await;
    let by_script = run(&scripted, "chatlings").await;
    assert_eq!(without_time(&failed), without_time(&by_script));
    assert!(written.said().await == scripted.said().await);
}

async fn up(town: &Town, world: &str) -> Server {
    let mut up = town.parlor(&["up", world, "--quiet", "--listen=127.0.0.1:0"]);
    up.env("PARLOR_LOG", "warn");
    let mut server = Server::start("chatlings", up);
    server.ready().await;
    server
}

fn number(town: &Town, sql: &str) -> i64 {
    let connection = rusqlite::Connection::open(town.database()).unwrap();
    connection.query_row(sql, [], |row| row.get(0)).unwrap()
}

const POOL: &str = "SELECT count(*) FROM topic_pool";

#[tokio::test]
async fn a_model_names_topics() {
    let provider = FakeProvider::start().await;
    provider.reply_with(reply);
    let town = Town::of(1, "sqlite".to_owned()).await;
    ask(&town, &provider);
    let world = written_world(&town, &[(BUNDLED_SOURCE, "source = \"llm\"")]);
    let _server = up(&town, &world).await;
    until("three topics", || async { number(&town, POOL) == 3 }).await;
}

#[tokio::test]
async fn a_model_that_is_connected_while_the_server_runs_writes_the_next_conversation() {
    let provider = FakeProvider::start().await;
    let town = Town::without_people("sqlite".to_owned());
    let server = up(&town, &written_world(&town, &[])).await;
    let api = server.api().await;
    let address = provider.url(Provider::Ollama);
    let choice = json!({ "provider": "ollama", "model": "fake", "address": address });
    let connect = api.request(Method::PUT, "/api/model").json(&choice);
    Api::send(connect).await.expect(200);
    let worlds = api.get("/api/worlds").await.expect(200);
    crate::models::connecting::switch_on(&api, worlds["items"][0]["name"].as_str().unwrap()).await;
    let ann = Signed::up(&api, "ann").await;
    let choose = api.request(Method::POST, "/api/chatroom/companions");
    let choose = choose.json(&json!({ "character": "ember" }));
    Api::send(choose.bearer_auth(&ann.token)).await.expect(201);
    until("the model is given drafts", || async {
        let requests = provider.requests();
        requests
            .iter()
            .any(|asked| asked.user.contains("The drafts:"))
    })
    .await;
}

#[tokio::test]
async fn a_broken_source_leaves_the_pool_unchanged_and_is_reported() {
    let town = Town::of(1, "sqlite".to_owned()).await;
    let feed = town.write(
        "news.xml",
        "<rss><item><title>Tea &amp; cake</title></item><item><title>A new moon</title></item></rss>",
    );
    let source = format!("source = {:?}", feed.to_str().unwrap());
    let world = town.changed_world(&[(BUNDLED_SOURCE, &source)]);
    let server = up(&town, &world).await;
    until("two topics", || async { number(&town, POOL) == 2 }).await;
    std::fs::remove_file(&feed).unwrap();
    let connection = rusqlite::Connection::open(town.database()).unwrap();
    connection
        .execute("UPDATE topic_sources SET asked_at = 0", [])
        .unwrap();
    until("the failure", || async {
        number(
            &town,
            "SELECT count(*) FROM topic_sources WHERE error IS NOT NULL",
        ) == 1
    })
    .await;
    assert_eq!(number(&town, POOL), 2);
    until("the log", || async {
        server.log().contains("the topics stay as they are")
    })
    .await;
}
