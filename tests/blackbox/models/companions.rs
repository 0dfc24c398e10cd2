//! A model is told what a companion has been through, but only while nobody except its owner listens.

use super::prompt::sent;
use super::story::{copy_of, up};
use crate::talks::options::OwnTalk;
use crate::talks::rooms::{Guest, ask};
use parlor_blackbox::{Api, SOON, within};
use parlor_fake_provider::FakeProvider;
use reqwest::Method;
use serde_json::{Value, json};
use std::path::Path;

const QUESTION: &str = "What did you talk about, and how do you feel?";

/// Writes a copy of the Chatlings in which two talk at a time and end happy or unhappy, and returns the path of its file.
async fn moody_chatlings(dir: &Path) -> &'static str {
    let file = copy_of("chatlings", dir).await;
    let world = std::fs::read_to_string(dir.join(file))
        .unwrap()
        .replacen("dialect = \"chatter\"", "dialect = \"voice\"", 1)
        .replace("weights = [40, 30, 20, 10]", "weights = [1, 0, 0, 0]")
        .replace("unhappy = 0.25", "unhappy = 1.0")
        .replace("rise = 1", "rise = 2")
        .replace("fall = 1", "fall = 2")
        .replace("gossip = 0.1", "gossip = 0");
    std::fs::write(dir.join(file), world).unwrap();
    file
}

async fn move_in(api: &Api, name: &str) -> Guest {
    let owner = Guest::up(api, name).await;
    let first = json!({ "character": "ember" });
    owner
        .ask(api, Method::POST, "/api/chatroom/companions", first)
        .await
        .expect(201);
    owner
}

/// The longest part of a line that has no punctuation, which a prompt might escape.
fn longest_phrase(conversation: &Value) -> &str {
    conversation["messages"]
        .as_array()
        .unwrap()
        .iter()
        .flat_map(|line| {
            line["text"]
                .as_str()
                .unwrap()
                .split(|c: char| c.is_ascii_punctuation())
        })
        .map(str::trim)
        .max_by_key(|phrase| phrase.len())
        .unwrap()
}

/// All that the model is sent while `step` runs.
async fn prompts_during(provider: &FakeProvider, step: impl Future<Output = Value>) -> String {
    let before = provider.requests().len();
    step.await;
    let prompts = String::from_iter(provider.requests()[before..].iter().map(sent));
    assert!(prompts.contains(QUESTION), "{prompts}");
    prompts
}

#[tokio::test]
async fn a_companion_brings_its_mood_and_its_own_conversations_to_its_owner_alone() {
    let provider = FakeProvider::start().await;
    provider.reply_counting("That is remark {} of mine.");
    let dir = tempfile::tempdir().unwrap();
    let file = moody_chatlings(dir.path()).await;
    let server = up(dir.path(), file, &provider, &[]).await;
    let api = server.api().await;
    let ann = move_in(&api, "Ann").await;
    let bob = Guest::up(&api, "Bob").await;

    let conversation = within(SOON, "the companions have talked", || async {
        let page = ann.0.get(&api, "/api/chatroom/conversations").await;
        page.expect(200)["items"].get(0).cloned()
    })
    .await;
    let line = longest_phrase(&conversation);
    let participants = conversation["participants"].as_array().unwrap();
    let moody = participants
        .iter()
        .find(|one| one["moodAfter"] != "neutral")
        .unwrap();
    let mood = format!(
        "You are {} these days",
        moody["moodAfter"].as_str().unwrap()
    );
    let outcome = match conversation["conflict"].as_bool().unwrap() {
        true => "You quarrelled, and fell out.",
        false => "You got on well.",
    };
    let slug: &'static str = moody["character"].as_str().unwrap().to_owned().leak();

    for kind in ["session", "room"] {
        for (person, is_owner) in [(&ann, true), (&bob, false)] {
            let talk = OwnTalk::begin(&api, person, kind, slug, json!({})).await;
            let prompts = prompts_during(&provider, talk.say(QUESTION)).await;
            for own in [line, &mood, outcome] {
                assert_eq!(prompts.contains(own), is_owner, "{kind}, {own}: {prompts}");
            }
        }
    }

    let moods = ann.0.get(&api, "/api/chatroom/moods").await.expect(200);
    let absent = moods["companions"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| &one["creatureId"])
        .find(|id| participants.iter().all(|one| one["creatureId"] != **id))
        .unwrap();
    let room = ann.make(&api, json!({ "characters": [absent] })).await;
    let mut socket = ann.sit(&api, &room, "").await;
    let prompts = prompts_during(&provider, ask(&mut socket, json!({ "content": QUESTION }))).await;
    assert!(!prompts.contains(line), "{prompts}");

    // An answer that may repeat the conversation leaves the prompts with it when a guest comes.
    let apart = json!({ "characters": [moody["creatureId"]], "separate": true });
    let room = ann.make(&api, apart).await;
    let mut socket = ann.sit(&api, &room, "").await;
    let answer = ask(&mut socket, json!({ "content": QUESTION })).await;
    bob.accept(&api, &room).await.expect(200);
    let mut guest = bob.sit(&api, &room, "").await;
    let question = json!({ "content": format!("{}! {QUESTION}", moody["name"].as_str().unwrap()) });
    let prompts = prompts_during(&provider, ask(&mut guest, question)).await;
    for private in [line, &mood, answer["content"].as_str().unwrap()] {
        assert!(!prompts.contains(private), "{private}: {prompts}");
    }
}
