//! A character's own life shares the prompt with what a person has told it, and must not crowd that out.

use crate::accounts::guests::bundled;
use crate::talks::rooms::Guest;
use crate::with_model::text;
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::json;

const WORLD: &str = r#"
world = { name = "yard", access = "open" }
characters = [{ name = "Ada" }, { name = "Bo" }]
memory = { recall = 2, tokens_max = 1000 }
mechanics = { rooms = {}, exchange_limit = { max = 4 } }
"#;

#[tokio::test]
async fn a_question_gets_its_evidence_after_a_busy_day_among_the_characters() {
    let folder = tempfile::tempdir().unwrap();
    let world = folder.path().join("yard.toml");
    std::fs::write(&world, WORLD).unwrap();

    let provider = FakeProvider::start().await;
    provider.reply_with(|_| "I see.".to_owned());
    let llm = provider.spec(Provider::OpenAi, "large").to_string();
    let settings = [
        ("PARLOR_LLM", &*llm),
        ("OPENAI_API_KEY", FAKE_KEY),
        ("PARLOR_LIMITS__LINES_PER_MINUTE", "1000"),
    ];
    let (_dir, _server, api) = bundled(world.to_str().unwrap(), &settings).await;

    for number in 0..20 {
        let message = format!(
            "Compass number {number} lies in the shed behind the old mill, under a heap of sails."
        );
        let opening = json!({ "from": "bo", "to": "ada", "message": message });
        api.closed(&api.start("yard", &opening).await).await;
    }

    let ann = Guest::up(&api, "Ann").await;
    let talk = async |lines: Vec<String>| {
        let room = ann.make(&api, json!({ "characters": ["ada"] })).await;
        let path = format!("/me/rooms/{}/messages", text(&room["id"]));
        for line in lines {
            ann.ask(&api, Method::POST, &path, json!({ "content": line }))
                .await
                .expect(200);
        }
    };
    talk(vec!["The brass compass is in the flour sack.".to_owned()]).await;
    talk(Vec::from_iter((0..30).map(|mile| {
        format!("My boat has passed mile {mile}, and I am tired of rowing.")
    })))
    .await;

    let before = provider.requests().len();
    talk(vec!["Where is the brass compass?".to_owned()]).await;
    let prompts = provider.requests().split_off(before);
    let prompt = prompts
        .iter()
        .map(|asked| asked.body.to_string())
        .find(|body| body.contains("You are Ada"))
        .unwrap();
    assert!(prompt.contains("behind the old mill"), "{prompt}");
    assert!(prompt.contains("flour sack"), "{prompt}");
}
