//! The smallest world that a game can have.

use super::{Detective, text};
use parlor_blackbox::{Api, Server, command};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use reqwest::Method;
use serde_json::json;

const SMITH: &str = "[world]\nname = 'forge'\n[mechanics.rooms]\n[[characters]]\nname = 'Smith'\npersona = 'Mends ploughs.'\n";

async fn up(world: &str) -> (tempfile::TempDir, Server, Api, FakeProvider) {
    let provider = FakeProvider::start().await;
    provider.reply_with(|_| "Bring it in.".to_owned());
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("forge.toml"), world).unwrap();

    std::fs::write(
        dir.path().join(".env"),
        format!("OPENAI_API_KEY={FAKE_KEY}\n"),
    )
    .unwrap();

    let mut parlor = command(dir.path());
    parlor.args([
        "up",
        "forge.toml",
        "--quiet",
        "--pace=0",
        "--listen=127.0.0.1:0",
        "--data-dir=data",
        "--llm",
    ]);
    parlor.arg(
        provider
            .spec(parlor_llm::Provider::OpenAi, "test-model")
            .to_string(),
    );
    let mut server = Server::start("parlor up", parlor);
    let api = server.ready().await.api().await;
    (dir, server, api, provider)
}

#[tokio::test]
async fn one_character_without_a_dialect_answers_people_with_the_model() {
    let (_dir, server, api, provider) = up(SMITH).await;
    let ann = Detective::up(&api, "forge", "ann").await;

    let answer = ann
        .say(&ann.talk(&["smith"]).await, "Can you mend this?")
        .await;
    assert_eq!(text(&answer["content"]), "Bring it in.");
    assert!(!server.log().contains("no conversation started"));
    assert!(
        provider
            .requests()
            .iter()
            .any(|asked| asked.body.to_string().contains("Mends ploughs."))
    );
}

#[tokio::test]
async fn characters_without_a_dialect_use_no_model_among_themselves() {
    let world =
        "[world]\nname = 'forge'\n[[characters]]\nname = 'Smith'\n[[characters]]\nname = 'Boy'\n";
    let (_dir, _server, api, provider) = up(world).await;

    let start = api.request(Method::POST, "/api/worlds/forge/conversations");
    assert!(Api::send(start.json(&json!({}))).await.status.is_success());
    // A model's conversation would have ended after ten lines.
    parlor_blackbox::until("they have talked for long", async || {
        let lines = api.get("/api/worlds/forge/messages?limit=30").await;
        lines.expect(200)["items"].as_array().unwrap().len() == 30
    })
    .await;
    assert_eq!(provider.requests().len(), 0);
    assert!(api.get("/api/worlds/forge").await.expect(200)["ownLife"].is_null());
}
