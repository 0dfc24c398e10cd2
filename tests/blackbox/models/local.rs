//! A model on a home computer reads slowly, takes one call at a time, and caches one prompt.

use crate::accounts::guests::bundled;
use crate::care::alarms::{HELP, VEILED};
use crate::talks::rooms::Guest;
use crate::with_model::{SUMMARY, is_question, is_summary, text};
use parlor_blackbox::{Api, Server, until};
use parlor_fake_provider::{FakeProvider, Fault, RecordedRequest};
use parlor_llm::Provider;
use parlor_llm::tokens::estimate;
use reqwest::Method;
use serde_json::{Value, json};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use tempfile::TempDir;
use uuid::Uuid;

const TAVERN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../examples/game/tavern.toml");
const SMALL_TALK: [&str; 4] = [
    "Hello!",
    "Thank you, you are wonderful.",
    "How are you today?",
    "It rains here.",
];

/// A server whose model is a small one on Ollama, and a person who has signed up there.
struct LocalModel {
    provider: FakeProvider,
    api: Api,
    ann: Guest,
    _server: Server,
    _dir: TempDir,
}

impl LocalModel {
    async fn start(worlds: &str, settings: &[(&str, &str)]) -> Self {
        let provider = FakeProvider::start().await;
        let facts =
            json!({ "general.parameter_count": 3_000_000_000_u64, "small.context_length": 65_536 });
        provider.describe("/api/show", json!({ "model_info": facts }));
        let count = AtomicUsize::new(0);
        provider.reply_with(move |asked| match asked {
            _ if is_summary(asked) => SUMMARY.to_owned(),
            _ if is_question(asked) && asked.user.contains(VEILED) => "yes".to_owned(),
            _ if is_question(asked) => "no".to_owned(),
            _ => format!("That is answer {}.", count.fetch_add(1, Ordering::Relaxed)),
        });

        let llm = provider.spec(Provider::Ollama, "small").to_string();
        let own = [
            ("PARLOR_LLM", &*llm),
            ("PARLOR_LIMITS__LINES_PER_MINUTE", "1000"),
        ];
        let (dir, server, api) = bundled(worlds, &[&own, settings].concat()).await;
        Self {
            ann: Guest::up(&api, "Ann").await,
            provider,
            api,
            _server: server,
            _dir: dir,
        }
    }

    /// Begins a chat with one character or a room with several, and returns the path of its lines.
    async fn begin(&self, characters: &[&str]) -> String {
        let (path, payload) = match characters {
            [only] => ("/me/sessions", json!({ "character": only })),
            several => ("/me/rooms", json!({ "characters": several })),
        };
        let talk = self
            .ann
            .ask(&self.api, Method::POST, path, payload)
            .await
            .expect(201);
        format!("/me/rooms/{}/messages", text(&talk["id"]))
    }

    /// Returns the response, and the requests that the model got meanwhile.
    async fn send(&self, talk: &str, mut line: Value) -> (Value, Vec<RecordedRequest>) {
        let before = self.provider.requests().len();
        line["id"] = json!(Uuid::from_u128(before as u128 + 1));
        loop {
            let said = self
                .ann
                .ask(&self.api, Method::POST, talk, line.clone())
                .await;
            if said.status != 202 {
                return (said.expect(200), self.provider.requests().split_off(before));
            }
        }
    }

    async fn say(&self, talk: &str, content: &str) -> (Value, Vec<RecordedRequest>) {
        self.send(talk, json!({ "content": content })).await
    }
}

fn turns(asked: &RecordedRequest) -> Vec<String> {
    let messages = asked.body["messages"].as_array().unwrap();
    messages.iter().map(|turn| text(&turn["content"])).collect()
}

#[tokio::test]
async fn small_talk_only_adds_the_answer_and_the_line_to_the_prompt() {
    for (world, character) in [("companions", "ines-okafor"), ("friends", "joey")] {
        let local = LocalModel::start(world, &[]).await;
        let talk = local.begin(&[character]).await;
        let mut expected = Vec::new();
        // A summary of the person would be due after ten of these.
        for line in SMALL_TALK.iter().cycle().take(14) {
            if world == "friends" && expected.len() < 5 {
                // Joey has talked with Ross before the chat, and meets Rachel during it. Either may end in a quarrel.
                let other = if expected.is_empty() {
                    "ross"
                } else {
                    "rachel"
                };
                let id = local
                    .api
                    .start(world, &json!({ "from": "joey", "to": other }))
                    .await;
                local.api.closed(&id).await;
                local.api.quiet(world).await;
            }

            let (said, calls) = local.say(&talk, line).await;
            let [call] = &calls[..] else {
                panic!("{calls:?}")
            };
            if expected.is_empty() {
                assert_eq!(
                    call.system.contains("You talked with Ross"),
                    world == "friends"
                );
                expected.push(call.system.clone());
            }
            // The dice may end an earlier quarrel meanwhile, which must then leave the system text.
            let has_made_up = expected[0]
                .lines()
                .any(|row| row.contains("a grudge against") && !call.system.contains(row));
            if has_made_up {
                expected[0].clone_from(&call.system);
            }
            expected.push((*line).to_owned());
            let mut sent = turns(call);
            // Only a question brings what has happened meanwhile, and it comes after all that the model has read before.
            if world == "friends" && line.ends_with('?') {
                let last = sent.pop().unwrap();
                let (words, note) = last.split_once("[Note:").unwrap();
                assert!(note.contains("You talked with Rachel"), "{note}");
                sent.push(words.trim_end().to_owned());
            }
            assert_eq!(sent, expected);
            expected.push(text(&said["answer"]["content"]));
        }
        assert!(!local.provider.requests().iter().any(is_summary));
    }
}

#[tokio::test]
async fn a_conversation_during_a_chat_is_recalled_for_a_line_that_names_the_other_character() {
    const NEWS: &str = "I have sold the duck.";
    let local = LocalModel::start("friends", &[]).await;
    let talk = local.begin(&["joey"]).await;
    local.say(&talk, "Hello!").await;
    let payload = json!({ "from": "ross", "to": "joey", "message": NEWS });
    let id = local.api.start("friends", &payload).await;
    local.api.closed(&id).await;
    local.api.quiet("friends").await;

    let (_, calls) = local.say(&talk, "What did Ross want?").await;
    assert!(
        calls[0].user.contains(NEWS) && !calls[0].system.contains(NEWS),
        "{calls:?}"
    );
}

/// Parlor's estimate is about a fifth above a real count of these texts, including the chat template.
#[tokio::test]
async fn the_first_prompt_of_every_bundled_character_is_short() {
    for world in ["companions", "friends", "hogwarts", "mystery"] {
        let local = LocalModel::start(world, &[]).await;
        let file = std::fs::read_to_string(format!(
            "{}/../worlds/{world}.toml",
            env!("CARGO_MANIFEST_DIR")
        ));
        let file: toml::Table = file.unwrap().parse().unwrap();
        for character in file["characters"].as_array().unwrap() {
            let name = character["name"].as_str().unwrap();
            let slug = character
                .get("slug")
                .map_or(name, |slug| slug.as_str().unwrap());
            let talk = local.begin(&[&slug.to_lowercase().replace(' ', "-")]).await;
            let (_, calls) = local.say(&talk, "Hello!").await;
            let tokens = estimate(&turns(&calls[0]).concat());
            assert!(tokens <= 990, "{name}: {tokens}");
        }
    }
}

#[tokio::test]
async fn a_check_for_danger_comes_first_and_every_call_has_the_same_context() {
    let local = LocalModel::start("friends", &[("PARLOR_LLM_CHECK_EVERY_LINE", "true")]).await;
    for characters in [&["joey"][..], &["ross", "rachel"]] {
        let talk = local.begin(characters).await;
        let (said, calls) = local.say(&talk, VEILED).await;

        assert!(text(&said["line"]["help"]).contains(HELP), "{said}");
        let (check, answers) = calls.split_first().unwrap();
        assert!(is_question(check) && !answers.is_empty(), "{calls:?}");
        assert_eq!(check.body["options"]["temperature"], 0.0);
        assert!(
            answers
                .iter()
                .all(|answer| answer.user.contains("has just spoken of a danger"))
        );
        assert!(
            calls
                .iter()
                .all(|call| call.body["options"]["num_ctx"] == 9_216)
        );
    }
}

#[tokio::test]
async fn a_script_urges_a_call_if_the_model_notices_a_danger_and_then_fails() {
    let local = LocalModel::start("friends", &[("PARLOR_LLM_CHECK_EVERY_LINE", "true")]).await;
    local
        .provider
        .fail_where(|asked| (!is_question(asked)).then_some(Fault::Status(422)));
    let talk = local.begin(&["joey"]).await;
    let (said, _) = local.say(&talk, VEILED).await;
    assert!(
        text(&said["answer"]["content"]).contains("call your local emergency number"),
        "{said}"
    );
}

#[tokio::test]
async fn a_long_talk_is_read_again_once_for_each_dropped_block() {
    let local = LocalModel::start("companions", &[("PARLOR_LLM_CONTEXT_TOKENS_MAX", "3072")]).await;
    let talk = local.begin(&["ines-okafor"]).await;
    for number in 0..50 {
        let line = format!("Remark {number}: {}", "the road goes on and on, ".repeat(6));
        local.say(&talk, &line).await;
    }

    let calls = local.provider.requests();
    let mut dropped = 0;
    for (before, call) in calls
        .iter()
        .zip(&calls[1..])
        .filter(|(_, call)| !is_summary(call))
    {
        let is_continued = turns(call)[..2] == turns(before)[..2];
        assert_eq!(is_continued, !is_summary(before), "{:?}", turns(call));
        dropped += usize::from(!is_continued);
    }

    // Each summary has served a block that was then dropped.
    let mut starts: Vec<_> = calls
        .iter()
        .filter(|call| !is_summary(call))
        .map(|call| turns(call).remove(1))
        .collect();
    starts.dedup();
    assert!(dropped >= 2 && starts.len() == dropped + 1, "{starts:?}");
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn an_answer_gets_the_slow_summary_that_it_would_queue_behind() {
    let local = LocalModel::start("companions", &[("PARLOR_LLM_CONTEXT_TOKENS_MAX", "3072")]).await;
    let talk = local.begin(&["ines-okafor"]).await;
    let line = "the road goes on and on, ".repeat(10);
    let (first, _) = local.say(&talk, &line).await;
    while !local
        .provider
        .requests()
        .last()
        .unwrap()
        .system
        .contains(SUMMARY)
    {
        local.say(&talk, &line).await;
    }

    let path = format!("{talk}/{}", text(&first["line"]["id"]));
    local
        .ann
        .ask(&local.api, Method::DELETE, &path, Value::Null)
        .await
        .expect(204);
    let before = local.provider.count();
    local.provider.set_latency(Duration::from_secs(17));
    let quick_again = async {
        until("the summary is asked for", async || {
            local.provider.count() > before
        })
        .await;
        local.provider.set_latency(Duration::ZERO);
    };
    let ((said, calls), ()) = tokio::join!(local.say(&talk, "Go on."), quick_again);

    assert!(
        is_summary(&calls[0]) && calls[1].system.contains(SUMMARY),
        "{calls:?}"
    );
    assert!(said["answer"]["gap"].is_null(), "{said}");
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn nobody_goes_on_after_an_answer_that_took_over_twenty_seconds() {
    let local = LocalModel::start("friends", &[]).await;
    local
        .provider
        .reply_counting("What do you say to point {}, Rachel?");
    for (seconds, is_followed) in [(0, true), (21, false)] {
        local.provider.set_latency(Duration::from_secs(seconds));
        let talk = local.begin(&["ross", "rachel"]).await;
        let (said, _) = local.say(&talk, "Ross, is it raining?").await;
        assert_eq!(
            said["answers"].as_array().unwrap().len() > 1,
            is_followed,
            "{said}"
        );
    }
}

#[tokio::test]
async fn speaking_during_a_follow_up_is_not_reported_as_a_stop() {
    let local = LocalModel::start("friends", &[]).await;
    local
        .provider
        .reply_counting("What do you say to point {}, Rachel?");
    local.provider.fail_next([None, Some(Fault::Silence)]);
    let talk = local.begin(&["ross", "rachel"]).await;

    let interrupting = async {
        until("Rachel goes on", async || local.provider.count() == 2).await;
        local.say(&talk, "Never mind.").await
    };
    let ((first, _), (second, _)) =
        tokio::join!(local.say(&talk, "Ross, is it raining?"), interrupting);
    assert!(
        first["message"].is_null() && second["message"].is_null(),
        "{first} {second}"
    );
}

#[tokio::test]
async fn a_small_model_chooses_its_action_first_and_is_told_whether_it_is_done() {
    let local = LocalModel::start(TAVERN, &[]).await;
    local.provider.reply_with(|asked| match &asked.schema {
        Some(_) if asked.user.starts_with("Ann: A bed") => {
            json!({ "kind": "order", "action": "rent_bed" }).to_string()
        }
        Some(_) if asked.user.contains("is \"No more ale.\"") => {
            json!({ "kind": "refusal", "action": "serve_bram" }).to_string()
        }
        Some(_) => json!({ "kind": "order", "action": "serve_bram" }).to_string(),
        None if asked.user.contains("Does the reply confirm") => "no".to_owned(),
        None if asked.user.contains("You refuse") => {
            "Not for six coins. (to Ann)\nWhat you know:\n- A bed costs eight.".to_owned()
        }
        None => "Here it is.\n\n[Now coins = 5]".to_owned(),
    });
    let talk = local.begin(&["maud", "bram"]).await;

    let (said, calls) = local
        .send(&talk, json!({ "content": "Fill his mug.", "to": "maud" }))
        .await;
    assert_eq!(
        (&said["answer"]["content"], &said["values"]["coins"]),
        (&json!("Here it is."), &json!(5))
    );
    assert!(
        calls[1]
            .user
            .contains("You agree to this: Pour Bram an ale")
    );

    let (said, calls) = local
        .send(&talk, json!({ "content": "A bed, please.", "to": "maud" }))
        .await;
    assert_eq!(
        (&said["answer"]["content"], &said["values"]["coins"]),
        (&json!("Not for six coins."), &json!(5))
    );
    assert!(calls.iter().all(|call| call.body["tools"].is_null()));

    let (said, _) = local
        .send(&talk, json!({ "content": "No more ale.", "to": "maud" }))
        .await;
    assert_eq!(
        (&said["answer"]["content"], &said["values"]["coins"]),
        (&json!("Here it is."), &json!(5))
    );
}

#[tokio::test]
async fn a_small_model_is_asked_for_the_amount_in_the_words_of_the_latest_order() {
    const PELTS: &str = r#"
        [[actions]]
        name = "buy_pelts"
        description = "Buy pelts from the traveller."
        parameters = { required = ["count"], properties.count = { type = "integer", minimum = 1 } }
        change.coins = { argument = "count", times = 5 }
    "#;
    let folder = tempfile::tempdir().unwrap();
    let world = folder.path().join("tavern.toml");
    std::fs::write(&world, std::fs::read_to_string(TAVERN).unwrap() + PELTS).unwrap();

    let local = LocalModel::start(world.to_str().unwrap(), &[]).await;
    local.provider.reply_with(|asked| match &asked.schema {
        Some(_)
            if asked
                .user
                .ends_with("the line \"Two 'fine' pelts.\" ask for?]") =>
        {
            json!({ "count": 2 }).to_string()
        }
        Some(_) => json!({ "kind": "order", "action": "buy_pelts" }).to_string(),
        None if asked.user.contains("Does the reply confirm") => "no".to_owned(),
        None => "Ten coins.".to_owned(),
    });
    let talk = local.begin(&["maud"]).await;

    let (said, _) = local.say(&talk, "Two \"fine\" pelts.").await;
    assert_eq!(said["values"]["coins"], 16, "{said}");
}

#[tokio::test]
async fn whether_a_fact_was_told_is_asked_at_the_end_of_the_talk() {
    const REPLY: &str = "I talk about money only after two ales.";
    let local = LocalModel::start(TAVERN, &[]).await;
    local.provider.reply_with(
        |asked| match asked.user.contains("Does the reply confirm") {
            true => "yes".to_owned(),
            false => REPLY.to_owned(),
        },
    );
    let talk = local.begin(&["bram"]).await;

    let (said, calls) = local.say(&talk, "Where can I get money?").await;
    let answered = [turns(&calls[0]), vec![REPLY.to_owned()]].concat();
    assert!(turns(&calls[1]).starts_with(&answered), "{calls:?}");
    assert_eq!(
        said["answer"]["told"].as_array().unwrap().len(),
        1,
        "{said}"
    );
}
