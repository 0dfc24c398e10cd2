//! A model that reasons gets a token budget for that, within people's limits and the operator's caps.

use crate::care::alarms::HELP;
use crate::with_model::{ModelChat, is_question, text};
use parlor_blackbox::{Api, Setting, Signed};
use parlor_fake_provider::{RecordedRequest, RunningOut};
use reqwest::Method;
use serde_json::{Value, json};
use std::sync::atomic::{AtomicUsize, Ordering};

const LIMIT: &str = "llm_reply_tokens_max = 150\n";
const DOUBTFUL: &str = "I swallowed the whole jar and the room spins";

/// A server whose model reasons for this many tokens, says yes to every question, and tells stories of 5,000 words.
async fn storyteller(settings: &str, thought: usize) -> ModelChat {
    let chat = ModelChat::start(Setting::Embedded, settings, |world| world).await;
    let stories = AtomicUsize::new(0);
    chat.provider
        .reply_with(move |asked| match is_question(asked) {
            true => "yes".to_owned(),
            false => format!(
                "No. {} {}",
                stories.fetch_add(1, Ordering::Relaxed),
                "and far ".repeat(2_500)
            ),
        });
    chat.provider.think(thought);
    chat.provider.observe_limits(RunningOut::Error);
    chat
}

fn words_of(answer: &Value) -> usize {
    text(&answer["content"]).split_whitespace().count()
}

fn answer_limits(chat: &ModelChat) -> Vec<usize> {
    let mut requests = chat.provider.requests();
    requests.retain(|asked| !is_question(asked));
    requests
        .iter()
        .filter_map(RecordedRequest::tokens_max)
        .collect()
}

#[tokio::test]
async fn a_question_that_runs_out_is_answered_and_leaves_the_limit_of_answers_alone() {
    let chat = storyteller(LIMIT, 2_000).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let said = chat.talk(&ann).await.say(DOUBTFUL).await;

    assert!(said.to_string().contains(HELP), "{said}");
    let mut questions = chat.provider.requests();
    questions.retain(is_question);
    assert_eq!(questions.len(), 2);
    // A model that reasons although it was told not to may still take a level.
    for (question, effort) in questions.iter().zip(["none", "low"]) {
        assert_eq!(question.body["reasoning_effort"], effort);
        assert_eq!(question.body.get("temperature"), None);
    }
    assert_eq!(answer_limits(&chat)[0], 150);
}

#[tokio::test]
async fn an_answer_has_the_length_that_was_set_however_much_the_model_reasons() {
    for (thought, limits) in [
        (40, &[150, 150][..]),
        (140, &[150, 1_174, 1_174]),
        (400, &[150, 1_174, 1_174]),
    ] {
        let chat = storyteller(LIMIT, thought).await;
        let ann = Signed::up(&chat.api, "ann").await;
        let talk = chat.talk(&ann).await;

        for line in ["Tell me a story.", "And another."] {
            let answer = &talk.say(line).await["answer"];
            assert!(
                (100..=151).contains(&words_of(answer)),
                "{thought}: {answer}"
            );
            assert_eq!(answer["truncated"], true, "{thought}: {answer}");
        }
        assert_eq!(answer_limits(&chat), limits);

        let usage = chat.api.get("/api/usage").await.expect(200).to_string();
        assert!(
            !usage.contains("garbage"),
            "a second try is no failure: {usage}"
        );
    }
}

#[tokio::test]
async fn reasoning_does_not_overrun_the_days_cap() {
    let chat = storyteller(&format!("{LIMIT}llm_tokens_per_day_max = 6000"), 400).await;
    let ann = Signed::up(&chat.api, "ann").await;

    let mut answers = 0;
    for _ in 0..12 {
        let said = chat.talk(&ann).await.say("Tell me a story.").await;
        answers += usize::from(said["answer"]["fallback"] == false);
    }

    let written: usize = answer_limits(&chat).iter().sum();
    assert!(
        (3..12).contains(&answers) && written <= 6_000,
        "{answers}, {written}"
    );
}

#[tokio::test]
async fn a_clients_limit_includes_the_reasoning_even_if_running_out_is_an_error() {
    let chat = storyteller("", 400).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let body = json!({
        "model": format!("{}/tony-stark", chat.scratch.world.name),
        "messages": [{ "role": "user", "content": "Hello." }],
        "max_tokens": 50,
    });

    let request = chat.api.request(Method::POST, "/v1/chat/completions");
    let answer = Api::send(request.bearer_auth(&ann.token).json(&body))
        .await
        .expect(200);

    assert_eq!(answer["choices"][0]["finish_reason"], "length");
    assert_eq!(answer["usage"]["completion_tokens"], 50);
    // Each lesser effort is tried once, and never again.
    assert_eq!(answer_limits(&chat), [50; 3]);
    let request = chat.api.request(Method::POST, "/v1/chat/completions");
    Api::send(request.bearer_auth(&ann.token).json(&body))
        .await
        .expect(200);
    assert_eq!(answer_limits(&chat), [50; 4]);
}

#[tokio::test]
async fn a_client_whose_limit_is_above_the_servers_is_told_when_reasoning_has_used_it_up() {
    let chat = storyteller(LIMIT, 700).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let body = json!({
        "model": format!("{}/tony-stark", chat.scratch.world.name),
        "messages": [{ "role": "user", "content": "Hello." }],
        "max_tokens": 300,
        "reasoning_effort": "high",
    });

    let request = chat.api.request(Method::POST, "/v1/chat/completions");
    let answer = Api::send(request.bearer_auth(&ann.token).json(&body))
        .await
        .expect(200);

    assert_eq!(answer["choices"][0]["finish_reason"], "length");
    assert_eq!(answer_limits(&chat).last(), Some(&300));
}
