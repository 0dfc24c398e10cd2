//! A world makes no calls to a model that nobody has asked for.

use super::prompt::{sent, voiced};
use super::story::{copy_of, llm_flag, up};
use crate::talks::options::OwnTalk;
use crate::talks::rooms::Guest;
use parlor_blackbox::{Scratch, Setting, command, ended, until};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use serde_json::json;
use std::collections::BTreeSet;
use std::path::Path;

/// A closed world without an exchange limit.
const INN: &str = r#"
    world = { name = "inn", access = "session", dialect = "voice" }
    llm = { own_life_calls_per_day_max = 12 }
    mechanics.rooms = {}
    dialects.voice = { kind = "llm", fallback = "mumble" }
    dialects.mumble = { kind = "gibberish" }
    characters = [{ name = "Maud" }, { name = "Tam" }]
"#;

async fn counting_provider() -> FakeProvider {
    let provider = FakeProvider::start().await;
    provider.reply_counting("That is remark {} of mine.");
    provider
}

fn switch_dialect(file: &Path, from: &str) {
    let text = std::fs::read_to_string(file).unwrap();
    let text = text.replacen(&format!("dialect = \"{from}\""), "dialect = \"voice\"", 1);
    std::fs::write(file, text).unwrap();
}

#[tokio::test]
async fn a_closed_world_begins_no_conversation_unasked() {
    let provider = counting_provider().await;
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("inn.toml"), INN).unwrap();
    let server = up(dir.path(), "inn.toml", &provider, &["--pace=0"]).await;
    server
        .log_with("nothing begins until it is asked for")
        .await;

    let api = server.api().await;
    let ann = Guest::up(&api, "Ann").await;
    let chat = OwnTalk::begin(&api, &ann, "session", "maud", json!({})).await;
    chat.say("Good evening.").await;
    let prompts = Vec::from_iter(provider.requests().iter().map(sent));
    assert!(
        !prompts.is_empty()
            && prompts
                .iter()
                .all(|prompt| prompt.contains("Good evening."))
    );
}

#[tokio::test]
async fn the_own_life_limit_counts_conversations_but_not_answers_to_people() {
    let provider = counting_provider().await;
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("inn.toml"), INN.replace("session", "open")).unwrap();
    let server = up(
        dir.path(),
        "inn.toml",
        &provider,
        &["--pace=0", "--no-start"],
    )
    .await;
    server.log_with("at most 12 a day").await;
    let api = server.api().await;
    let ann = Guest::up(&api, "Ann").await;
    let chat = OwnTalk::begin(&api, &ann, "session", "maud", json!({})).await;
    let lines_by_model = async || {
        let id = api.start("inn", &json!({})).await;
        api.closed(&id).await;
        let lines = api.lines(&id).await;
        assert_eq!(lines.len(), 10);
        lines
            .iter()
            .filter(|line| line["fallback"] == false)
            .count()
    };

    for line in ["Good evening.", "A room, please.", "And a candle."] {
        chat.say(line).await;
    }
    let spent_until = async || {
        let mut world = api.get("/api/worlds/inn").await.expect(200);
        world["ownLife"]["spentUntil"].take()
    };
    assert!(spent_until().await.is_null());
    assert_eq!(lines_by_model().await, 10);
    assert_eq!(lines_by_model().await, 2);
    assert!(
        spent_until()
            .await
            .as_str()
            .unwrap()
            .ends_with("T00:00:00Z")
    );
    server.log_with("They return at midnight UTC").await;

    let usage = api.get("/api/usage").await.expect(200);
    assert_eq!(usage["budgets"][0]["ownLifeCalls"]["left"], 0);
    assert!(
        chat.say("Good night.")
            .await
            .to_string()
            .contains("That is remark")
    );
}

#[tokio::test]
async fn chatlings_call_a_model_only_after_the_worlds_dialect_is_changed() {
    let provider = counting_provider().await;
    let dir = tempfile::tempdir().unwrap();
    let file = copy_of("chatlings", dir.path()).await;
    let run = async |args: &[&str]| {
        let mut parlor = command(dir.path());
        parlor
            .args(args)
            .args([file, "--data-dir=data", &llm_flag(&provider)]);
        parlor.env("OPENAI_API_KEY", FAKE_KEY);
        ended(parlor).await.well()
    };

    run(&["seed", "--users=2", "--companions=4"]).await;
    run(&["generate"]).await;
    assert_eq!(provider.requests().len(), 0);

    switch_dialect(&dir.path().join(file), "chatter");
    run(&["generate"]).await;
    assert!(sent(&provider.requests()[0]).contains("Likes: "));

    let server = up(dir.path(), file, &provider, &[]).await;
    let banner = server
        .log_with("at once by: parlor generate copy/copy.toml")
        .await;
    assert!(banner.contains("at most 1,000 a day"), "{banner}");
}

#[tokio::test]
async fn the_banner_names_the_model_of_bots_and_each_has_a_persona() {
    let provider = counting_provider().await;
    let dir = tempfile::tempdir().unwrap();
    let file = copy_of("chatter", dir.path()).await;
    switch_dialect(&dir.path().join(file), "banter");
    let server = up(dir.path(), file, &provider, &[]).await;

    let banner = server.log_with("  seed ").await;
    assert!(banner.contains("model      openai:test-model"), "{banner}");
    assert!(banner.contains("spends     copy: up to") && banner.contains("at most 1,000 a day"));

    until(
        "five bots have spoken with different personas",
        async || {
            let requests = provider.requests();
            let personas = requests
                .iter()
                .filter_map(|it| it.system.split_once("<persona>\n")?.1.lines().next());
            BTreeSet::from_iter(personas).len() >= 5
        },
    )
    .await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_banner_of_separate_roles_names_the_model_and_what_it_spends() {
    let provider = counting_provider().await;
    let scratch = Scratch::with_gossip(Setting::Split, 0.0).await;
    voiced(&scratch);
    let server = scratch.up(&[&llm_flag(&provider)]).await;

    let banner = server.log_with("kill one by hand").await;
    assert!(banner.contains("model      openai:test-model"), "{banner}");
    assert!(banner.contains("  spends     "), "{banner}");
}

#[tokio::test]
async fn the_api_does_not_call_a_world_scripted_that_keeps_going_with_a_model() {
    let provider = counting_provider().await;
    let dir = tempfile::tempdir().unwrap();
    let server = up(dir.path(), "friends", &provider, &["--keep-going"]).await;
    let world = server
        .api()
        .await
        .get("/api/worlds/friends")
        .await
        .expect(200);
    let life = &world["ownLife"];
    assert!(
        life["usesModel"] == true && life["scriptedWhenWatched"] == false,
        "{life}"
    );
}
