//! What the client learns from refusals about size, memory, the system role and reasoning.

use std::ops::ControlFlow;
use std::time::Duration;

use parlor_fake_provider::{FakeProvider, Fault, RecordedRequest};
use parlor_llm::model::{CallKind, ModelFault, ModelRequest, ReplySink, TurnRole};
use parlor_llm::{BreakerOptions, ClientOptions, Provider};
use serde_json::{Value, json};

use super::support::{Watcher, ask, client, delta, finish, options, request, turn, watch};

/// A request of about this many tokens, by any count.
fn of_size(tokens: u32) -> ModelRequest {
    ModelRequest {
        system: "so ".repeat(tokens as usize - 1),
        tokens_out_max: 1_000,
        ..request("Hi")
    }
}

fn size_of(asked: &RecordedRequest) -> u64 {
    asked.system.split_whitespace().count() as u64 + asked.body["max_tokens"].as_u64().unwrap()
}

fn last_body(provider: &FakeProvider) -> Value {
    provider.requests().pop().unwrap().body
}

fn limit_to_6000(provider: &FakeProvider, names_numbers: bool) {
    provider.fail_where(move |asked| {
        let size = size_of(asked);
        let numbers = names_numbers.then(|| format!(": Limit 6000, Requested {size}"));
        let message = format!("Request too large{}", numbers.unwrap_or_default());
        (size > 6_000).then(|| Fault::Says(413, json!({"error": {"message": message}})))
    });
}

#[tokio::test]
async fn a_prompt_of_the_size_learned_from_a_refusal_is_accepted() {
    for names_numbers in [true, false] {
        let provider = FakeProvider::start().await;
        provider.describe(
            "/props",
            json!({"default_generation_settings": {"n_ctx": 131_072}}),
        );
        limit_to_6000(&provider, names_numbers);
        let model = client(&provider, Provider::OpenAi, &options());
        model.complete(&of_size(4_600), None).await.unwrap();

        let error = model.complete(&of_size(7_000), None).await.unwrap_err();

        assert_eq!((error.kind, error.spent.total()), (ModelFault::TooLong, 0));
        let learned = model.habits().prompt_tokens_max.unwrap();
        assert!((4_500..5_000).contains(&learned), "{learned}");
        assert_eq!(model.context_tokens().await, Some(learned + 1_000));
        model.complete(&of_size(learned), None).await.unwrap();
    }
}

#[tokio::test]
async fn only_the_reply_limit_is_lowered_if_that_is_enough() {
    for names_numbers in [true, false] {
        let provider = FakeProvider::start().await;
        limit_to_6000(&provider, names_numbers);
        let model = client(&provider, Provider::OpenAi, &options());
        let mut asked = of_size(500);
        asked.tokens_out_max = 9_000;

        model.complete(&asked, None).await.unwrap();
        model.complete(&asked, None).await.unwrap();

        assert_eq!(provider.count(), 3);
        let learned = model.habits().prompt_tokens_max;
        assert!(learned.is_none_or(|tokens| tokens > 4_000), "{learned:?}");
    }
}

#[tokio::test]
async fn lm_studio_reports_the_context_size_that_it_has_loaded() {
    let provider = FakeProvider::start().await;
    let entry =
        json!({"id": "test-model", "max_context_length": 131_072, "loaded_context_length": 2_048});
    provider.describe("/api/v0/models", json!({"data": [{"id": "other"}, entry]}));

    let model = client(&provider, Provider::OpenAi, &options());

    assert_eq!(model.context_tokens().await, Some(2_048));
}

fn limit_memory(provider: &FakeProvider, tokens: u64) {
    provider.fail_where(move |asked| {
        let error =
            json!({"error": "model requires more system memory (9 GiB) than is available (8 GiB)"});
        let window = asked.body["options"]["num_ctx"].as_u64().unwrap();
        (window > tokens).then_some(Fault::Says(500, error))
    });
}

#[tokio::test]
async fn ollama_goes_back_to_the_size_that_it_had_memory_for() {
    let provider = FakeProvider::start().await;
    limit_memory(&provider, 8_192);
    let touchy = ClientOptions {
        breaker: BreakerOptions {
            failures: 1,
            ..options().breaker
        },
        ..options()
    };
    let model = client(&provider, Provider::Ollama, &touchy);
    model.complete(&of_size(7_000), None).await.unwrap();

    let error = model.complete(&of_size(7_500), None).await.unwrap_err();

    assert_eq!(error.kind, ModelFault::TooLong);
    let learned = model.habits().prompt_tokens_max.unwrap();
    for asked in [of_size(learned), request("Hello")] {
        model.complete(&asked, None).await.unwrap();
        assert_eq!(last_body(&provider)["options"]["num_ctx"], 8_192);
    }
    limit_memory(&provider, 0);
    let error = ask(&*model).await.unwrap_err();
    assert!(error.message.contains("smaller model"), "{error}");
    limit_memory(&provider, 8_192);
    ask(&*model).await.unwrap();
}

#[tokio::test]
async fn an_ollama_models_own_context_is_kept() {
    let provider = FakeProvider::start().await;
    let shown = json!({"parameters": "stop \"x\"\nnum_ctx      6000", "model_info": {"x.context_length": 131_072}});
    provider.describe("/api/show", shown);
    let model = client(&provider, Provider::Ollama, &options());

    ask(&*model).await.unwrap();

    assert_eq!(last_body(&provider)["options"]["num_ctx"], 6_000);
    assert_eq!(model.context_tokens().await, Some(6_000));
    let error = model.complete(&of_size(5_500), None).await.unwrap_err();
    assert_eq!((error.kind, provider.count()), (ModelFault::TooLong, 1));
}

#[tokio::test]
async fn without_a_system_role_the_text_goes_into_the_first_turn() {
    for (of, message) in [
        (Provider::OpenAi, "System role not supported"),
        (
            Provider::Gemini,
            "Developer instruction is not enabled for models/gemma",
        ),
    ] {
        let provider = FakeProvider::start().await;
        let refusal = Fault::Says(400, json!({"error": {"message": message}}));
        provider.fail_where(move |asked| (!asked.system.is_empty()).then(|| refusal.clone()));
        let model = client(&provider, of, &options());
        let mut greeted = request("Ross: Hello.");
        greeted.turns.insert(0, turn(TurnRole::Assistant, "Hi."));

        watch(&*model).await.0.unwrap();
        model.complete(&greeted, None).await.unwrap();

        let asked = provider.requests();
        assert_eq!(asked.len(), 3, "{of}");
        assert_eq!(asked[1].user, "You are Chandler.\n\nRoss: Hello there.");
        assert!(asked[2].body.to_string().contains("You are Chandler."));
    }
}

/// Shows nothing before the end, like a line that may begin with reasoning.
struct Unseen;

impl ReplySink for Unseen {
    fn receive(&mut self, _: &str) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }

    fn restart(&mut self) -> bool {
        true
    }
}

/// `first`, then 800 ms of text in `field`, then `last`.
fn slowly(first: &str, field: &str, last: &str) -> Fault {
    let mut events = vec![delta("content", first)];
    events.extend(vec![delta(field, "hm "); 40]);
    events.extend([delta("content", last), finish("stop")]);
    Fault::Streams(events, Duration::from_millis(20))
}

#[tokio::test]
async fn reasoning_that_outlasts_the_timeout_is_reduced_and_then_waited_for() {
    let hasty = ClientOptions {
        timeout: Duration::from_millis(500),
        ..options()
    };
    let apart = slowly("", "reasoning_content", "Yes.");
    let in_text = slowly("<think>", "content", "</think>Yes.");
    for reasoning in [apart, in_text] {
        let provider = FakeProvider::start().await;
        provider.fail_where(move |_| Some(reasoning.clone()));
        let model = client(&provider, Provider::OpenAi, &hasty);

        let done = model.complete(&request("Well?"), Some(&mut Unseen)).await;

        let done = done.unwrap();
        assert!(done.text.ends_with("Yes."));
        assert!(done.spent.output > done.tokens.output);
        assert_eq!(provider.count(), 2);
        assert_eq!(last_body(&provider)["reasoning_effort"], "none");
    }
}

#[tokio::test]
async fn a_reply_that_keeps_arriving_is_read_to_its_end() {
    let provider = FakeProvider::start().await;
    provider.fail_next([Some(slowly("Well, ", "content", "yes."))]);
    let tight = ClientOptions {
        timeout: Duration::from_millis(500),
        deadline: Duration::from_millis(500),
        reply_bytes_max: 20,
        ..options()
    };
    let asked = request("Well?");
    let model = client(&provider, Provider::OpenAi, &tight);

    let done = model.complete(&asked, Some(&mut Watcher::default())).await;

    assert!(done.unwrap().text.ends_with("hm yes."));
}

#[tokio::test]
async fn a_thinking_block_without_text_is_reasoning() {
    let provider = FakeProvider::start().await;
    let block = json!({"type": "thinking", "thinking": ""});
    let mut events =
        vec![json!({"type": "content_block_start", "index": 0, "content_block": block})];
    events.extend(vec![json!({"type": "ping"}); 500]);
    provider.fail_next([Some(Fault::Streams(events, Duration::from_millis(20)))]);
    let hasty = ClientOptions {
        timeout: Duration::from_secs(1),
        ..options()
    };

    watch(&*client(&provider, Provider::Anthropic, &hasty))
        .await
        .0
        .unwrap();

    assert_eq!(last_body(&provider)["thinking"]["type"], "disabled");
}

#[tokio::test]
async fn a_clients_long_prompt_does_not_shorten_other_prompts() {
    let provider = FakeProvider::start().await;
    limit_to_6000(&provider, false);
    let model = client(&provider, Provider::OpenAi, &options());
    let asked = ModelRequest {
        kind: CallKind::ClientAnswer,
        ..of_size(7_000)
    };

    let error = model.complete(&asked, None).await.unwrap_err();

    assert!(error.fitting.unwrap().prompt < 5_000);
    assert_eq!(model.habits().prompt_tokens_max, None);
}
