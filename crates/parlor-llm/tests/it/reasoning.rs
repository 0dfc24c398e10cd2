//! Each kind of call has its own effort and its own reasoning budget.

use parlor_fake_provider::{FakeProvider, Fault, RecordedRequest, RunningOut};
use parlor_llm::Provider;
use parlor_llm::call::{Call, ModelAnswer};
use parlor_llm::model::{
    CallKind, Model, ModelError, ModelFault, ModelRequest, ReasoningBudget, Schema,
};
use parlor_model::ReasoningEffort;
use parlor_model::generation::client::OfferedTool;
use serde_json::{Value, json};

use super::support::{Watcher, client, delta, options, request, streams};

const KINDS: [CallKind; 7] = [
    CallKind::Answer,
    CallKind::ClientAnswer,
    CallKind::Question,
    CallKind::Summary,
    CallKind::Decision,
    CallKind::Draft,
    CallKind::Study,
];
const REPLY: &str = r#"{"say": "It is a short reply of ten words."}"#;

/// A provider that reasons for this many tokens before it gives `REPLY`.
async fn reasoning_for(tokens: usize, running_out: RunningOut) -> FakeProvider {
    let provider = FakeProvider::start().await;
    provider.reply_with(|_| REPLY.to_owned());
    provider.think(tokens);
    provider.observe_limits(running_out);
    provider
}

fn of_kind(kind: CallKind) -> ModelRequest {
    ModelRequest {
        kind,
        ..request("Well?")
    }
}

async fn call(model: &dyn Model, asked: &ModelRequest) -> Result<ModelAnswer<String>, ModelError> {
    let call = Call::new(model, None);
    call.text(|_| asked.clone(), |text| Ok(text.to_owned()))
        .await
}

/// The effort of a request, in its provider's own words.
fn effort_of(asked: &RecordedRequest) -> Value {
    let places = [
        "/reasoning_effort",
        "/thinking/type",
        "/output_config/effort",
        "/generationConfig/thinkingConfig/thinkingLevel",
        "/generationConfig/thinkingConfig/thinkingBudget",
        "/think",
    ];
    let effort = places.iter().find_map(|place| asked.body.pointer(place));
    effort.cloned().unwrap_or_default()
}

fn limits_sent(provider: &FakeProvider) -> Vec<usize> {
    let requests = provider.requests();
    requests
        .iter()
        .filter_map(RecordedRequest::tokens_max)
        .collect()
}

fn refusal(status: u16, message: &str) -> Fault {
    Fault::Says(status, json!({"error": {"message": message}}))
}

#[tokio::test]
async fn parlors_own_calls_have_a_reasoning_budget_from_the_start() {
    for of in Provider::ALL {
        let provider = reasoning_for(900, RunningOut::Empty).await;
        let model = client(&provider, of, &options());

        for kind in &KINDS[2..] {
            let answer = call(&*model, &of_kind(*kind)).await.unwrap();
            assert_eq!(
                (&*answer.value, answer.requests),
                (REPLY, 1),
                "{of}, {kind:?}"
            );
        }
    }
}

#[tokio::test]
async fn every_form_of_running_out_leads_to_a_try_with_a_larger_reasoning_budget() {
    for kind in KINDS {
        let first = 60 + kind.first_reasoning_budget().tokens as usize;
        for (of, thought, running_out) in [
            (Provider::OpenAi, first, RunningOut::Error),
            (Provider::OpenAi, first - 3, RunningOut::Empty),
            (Provider::Anthropic, first, RunningOut::Empty),
            (Provider::Gemini, first - 3, RunningOut::Empty),
            (Provider::Ollama, first, RunningOut::Empty),
        ] {
            let provider = reasoning_for(thought, running_out).await;
            let model = client(&provider, of, &options());
            let case = format!("{kind:?}, {of}, {running_out:?}");

            let answer = call(&*model, &of_kind(kind)).await.unwrap();

            let limits = limits_sent(&provider);
            assert_eq!(answer.value, REPLY, "{case}");
            assert!(
                limits.len() == 2 && limits[0] < limits[1],
                "{case}: {limits:?}"
            );
            assert_eq!(
                answer.spent.output as usize,
                limits[0] + thought + 9,
                "{case}"
            );
            assert_eq!(
                call(&*model, &of_kind(kind)).await.unwrap().requests,
                1,
                "{case}"
            );
        }
    }
}

#[tokio::test]
async fn an_empty_reply_at_the_limit_has_run_out_in_any_shape() {
    let gemini =
        |candidate| json!({"candidates": [candidate], "usageMetadata": {"thoughtsTokenCount": 60}});
    let stopped = json!({"message": {"content": ""}, "finish_reason": "stop"});
    for (of, body) in [
        (
            Provider::Gemini,
            gemini(json!({"finishReason": "MAX_TOKENS"})),
        ),
        (
            Provider::Gemini,
            gemini(json!({"content": {"role": "model"}, "finishReason": "MAX_TOKENS"})),
        ),
        (
            Provider::OpenAi,
            json!({"choices": [stopped], "usage": {"completion_tokens": 60}}),
        ),
    ] {
        let provider = reasoning_for(0, RunningOut::Empty).await;
        provider.fail_next([Some(Fault::Says(200, body.clone()))]);
        let model = client(&provider, of, &options());

        call(&*model, &of_kind(CallKind::Answer)).await.unwrap();

        assert_eq!(limits_sent(&provider), [60, 1_084], "{body}");
    }
}

#[tokio::test]
async fn a_reasoning_budget_that_was_blamed_for_a_refusal_is_tried_once_more_when_it_is_needed() {
    let provider = reasoning_for(500, RunningOut::Empty).await;
    provider.fail_where(|asked| (asked.tokens_max() > Some(60)).then(|| refusal(400, "No.")));
    let model = client(&provider, Provider::OpenAi, &options());

    call(&*model, &of_kind(CallKind::Study)).await.unwrap_err();

    assert_eq!(limits_sent(&provider), [4_156, 60, 4_156, 60]);
}

#[tokio::test]
async fn cut_off_json_is_asked_for_again_and_kept_if_that_fails() {
    let provider = FakeProvider::start().await;
    let model = client(&provider, Provider::OpenAi, &options());
    let mut asked = of_kind(CallKind::Draft);
    asked.schema = Some(Schema {
        name: "fields".to_owned(),
        schema: json!({"type": "object"}),
    });
    provider.reply_with(|_| r#"{"title": "Low Light", "ab"#.to_owned());
    provider.fail_next([Some(Fault::CutOff), Some(Fault::Status(401))]);

    let answer = call(&*model, &asked).await.unwrap();

    let limits = limits_sent(&provider);
    assert!(limits.len() == 2 && limits[0] < limits[1], "{limits:?}");
    assert!(answer.value.contains("Low Light"));
}

#[tokio::test]
async fn what_one_kind_learns_changes_no_other() {
    for learner in KINDS {
        let provider = reasoning_for(0, RunningOut::Error).await;
        let model = client(&provider, Provider::OpenAi, &options());
        let others = async || {
            let mut bodies = Vec::new();
            for kind in KINDS.into_iter().filter(|kind| *kind != learner) {
                call(&*model, &of_kind(kind)).await.unwrap();
                bodies.push(provider.requests().pop().unwrap().body);
            }
            bodies
        };
        let before = others().await;

        provider.think(5_000);
        provider.fail_next([Some(refusal(
            400,
            "Unsupported value of 'reasoning_effort'",
        ))]);
        let _ = call(&*model, &of_kind(learner)).await;
        call(&*model, &of_kind(learner)).await.unwrap();
        provider.think(0);

        assert_eq!(others().await, before, "{learner:?}");
    }
}

#[tokio::test]
async fn a_question_gets_the_least_effort_that_the_model_accepts() {
    let vague = "Request contains an invalid argument.";
    for (of, status, message, efforts) in [
        (
            Provider::OpenAi,
            400,
            "Unsupported value: 'reasoning_effort'",
            json!(["none", "minimal", "low", null]),
        ),
        (
            Provider::OpenAi,
            500,
            "Unexpected reasoning effort",
            json!(["none", "minimal", "low", null]),
        ),
        (
            Provider::Anthropic,
            400,
            "This thinking or effort is not supported",
            json!(["disabled", "between_tools", "low", null]),
        ),
        (
            Provider::Gemini,
            400,
            vague,
            json!(["MINIMAL", "LOW", 0, null]),
        ),
    ] {
        let efforts = efforts.as_array().unwrap();
        for (refused, accepted) in efforts.iter().enumerate() {
            let provider = FakeProvider::start().await;
            let least = accepted.clone();
            provider.fail_where(move |asked| {
                (effort_of(asked) != least).then(|| refusal(status, message))
            });
            let model = client(&provider, of, &options());

            for _ in 0..2 {
                call(&*model, &of_kind(CallKind::Question)).await.unwrap();
            }

            let sent: Vec<_> = provider.requests().iter().map(effort_of).collect();
            assert_eq!(sent[..=refused], efforts[..=refused], "{of}");
            assert_eq!(sent.len(), refused + 2, "{of}: it is remembered");
        }
    }
}

#[tokio::test]
async fn a_refused_effort_costs_no_tools() {
    let provider = FakeProvider::start().await;
    provider.fail_where(|asked| {
        let message = match effort_of(asked).as_str()? {
            "disabled" => r#"To turn thinking off, send "between_tools" instead of "disabled"."#,
            "between_tools" => r#""thinking.type.between_tools" is not supported for this model."#,
            _ => return None,
        };
        Some(refusal(400, message))
    });
    let model = client(&provider, Provider::Anthropic, &options());
    let mut asked = of_kind(CallKind::ClientAnswer);
    asked.fixed_effort = Some(ReasoningEffort::Off);
    asked.form.tools = vec![OfferedTool {
        name: "pour".to_owned(),
        description: None,
        parameters: None,
        strict: None,
    }];

    for _ in 0..2 {
        model.complete(&asked, None).await.unwrap();
    }

    let sent = provider.requests();
    let efforts: Vec<_> = sent.iter().map(effort_of).collect();
    assert_eq!(efforts, ["disabled", "between_tools", "low", "low"]);
    assert!(
        sent.iter()
            .all(|one| one.body["tools"][0]["name"] == "pour")
    );
}

#[tokio::test]
async fn a_studys_effort_never_changes_and_its_refusal_is_an_error() {
    for (of, by_default, high) in [
        (Provider::OpenAi, json!(null), "high"),
        (Provider::Anthropic, json!(null), "high"),
        (Provider::Gemini, json!(null), "HIGH"),
        (Provider::Ollama, json!(false), "high"),
    ] {
        let provider = reasoning_for(6_000, RunningOut::Empty).await;
        let model = client(&provider, of, &options());
        let mut asked = of_kind(CallKind::Study);
        for _ in 0..2 {
            call(&*model, &asked).await.unwrap();
        }
        assert!(
            provider
                .requests()
                .iter()
                .all(|one| effort_of(one) == by_default),
            "{of}"
        );

        asked.fixed_effort = Some(ReasoningEffort::High);
        let sent = call(&*model, &asked).await.unwrap().sent.unwrap();
        assert_eq!(sent.effort, asked.fixed_effort);
        assert_eq!(effort_of(&provider.requests().pop().unwrap()), high, "{of}");

        provider.fail_next([Some(refusal(400, "This effort is not supported"))]);
        let error = call(&*model, &asked).await.unwrap_err();
        assert_eq!(error.kind, ModelFault::BadRequest, "{of}");
    }
}

/// An answer of at most 60 tokens, with a reasoning budget of 1,000.
fn answer_with_reasoning_budget() -> ModelRequest {
    ModelRequest {
        reasoning_budget: ReasoningBudget {
            tokens: 1_000,
            needed: 0,
        },
        ..of_kind(CallKind::Answer)
    }
}

#[tokio::test]
async fn an_answer_ends_at_its_limit_even_if_reasoning_budget_is_left() {
    let provider = reasoning_for(100, RunningOut::Empty).await;
    provider.reply_with(|_| "and ".repeat(500));
    for of in Provider::ALL {
        let model = client(&provider, of, &options());
        let mut watcher = Watcher::default();

        let streamed = model
            .complete(&answer_with_reasoning_budget(), Some(&mut watcher))
            .await
            .unwrap();
        let whole = model
            .complete(&answer_with_reasoning_budget(), None)
            .await
            .unwrap();

        assert_eq!(watcher.0.concat(), streamed.text, "{of}");
        assert_eq!(whole.tokens.output, 600, "{of}: all of it is paid for");
        for reply in [streamed, whole] {
            assert_eq!(reply.text.split_whitespace().count(), 60, "{of}");
            assert!(
                reply.is_cut && reply.next_reasoning_budget.is_none(),
                "{of}"
            );
        }
    }
}

#[tokio::test]
async fn an_answer_of_long_tokens_gets_its_limit_by_the_providers_count() {
    let provider = reasoning_for(100, RunningOut::Empty).await;
    let model = client(&provider, Provider::OpenAi, &options());
    for (words, kept) in [(50, 50), (500, 60)] {
        provider.reply_with(move |_| "однажды ".repeat(words));
        let mut watcher = Watcher::default();

        let reply = model
            .complete(&answer_with_reasoning_budget(), Some(&mut watcher))
            .await
            .unwrap();

        assert_eq!(watcher.0.concat(), reply.text);
        assert_eq!(reply.text.split_whitespace().count(), kept);
        assert_eq!(reply.is_cut, kept < words);
    }
}

#[tokio::test]
async fn a_refusal_of_the_limits_old_name_does_not_cost_the_reasoning_budget() {
    let provider = reasoning_for(500, RunningOut::Empty).await;
    provider.fail_where(|asked| {
        let message = "Unsupported parameter: 'max_tokens' is not supported with this model. Use \
                       'max_completion_tokens' instead.";
        let error = json!({"error": {"message": message, "param": "max_tokens"}});
        asked
            .body
            .get("max_tokens")
            .map(|_| Fault::Says(400, error))
    });
    let model = client(&provider, Provider::OpenAi, &options());

    call(&*model, &of_kind(CallKind::Question)).await.unwrap();

    assert_eq!(limits_sent(&provider), [1_084, 1_084]);
}

#[tokio::test]
async fn an_answer_that_is_not_read_to_its_end_is_charged_for_its_whole_reasoning_budget() {
    let provider = reasoning_for(300, RunningOut::Empty).await;
    let model = client(&provider, Provider::OpenAi, &options());
    model
        .complete(&answer_with_reasoning_budget(), None)
        .await
        .unwrap();
    provider.fail_next([streams(vec![delta("content", "and "); 70])]);

    let reply = model
        .complete(
            &answer_with_reasoning_budget(),
            Some(&mut Watcher::default()),
        )
        .await;

    let tokens = reply.unwrap().tokens;
    assert_eq!((tokens.reasoning, tokens.output), (1_020, 1_090));
}

#[tokio::test]
async fn an_unneeded_reasoning_budget_does_not_enlarge_ollamas_context() {
    let provider = reasoning_for(0, RunningOut::Empty).await;
    let model = client(&provider, Provider::Ollama, &options());

    for kind in KINDS {
        call(&*model, &of_kind(kind)).await.unwrap();
        let body = provider.requests().pop().unwrap().body;
        assert_eq!(body["options"]["num_ctx"], 4_096, "{kind:?}");
    }
}

#[tokio::test]
async fn a_model_that_always_runs_out_is_given_up_on() {
    let provider = reasoning_for(1_000_000, RunningOut::Error).await;
    let model = client(&provider, Provider::OpenAi, &options());

    for _ in 0..2 {
        let error = call(&*model, &of_kind(CallKind::Question))
            .await
            .unwrap_err();
        assert!(
            error.message.contains("used up its tokens on reasoning"),
            "{error}"
        );
    }

    assert_eq!(limits_sent(&provider), [1_084, 4_156, 16_444, 16_444]);
}

#[tokio::test]
async fn a_request_with_its_reasoning_budget_fits_the_context_that_the_server_reports() {
    let provider = reasoning_for(450, RunningOut::Empty).await;
    let props = json!({"default_generation_settings": {"n_ctx": 4_096}});
    provider.describe("/props", props);
    let model = client(&provider, Provider::OpenAi, &options());

    for kind in KINDS {
        let asked = ModelRequest {
            kind,
            ..request(&"tea ".repeat(3_400))
        };
        assert_eq!(call(&*model, &asked).await.unwrap().value, REPLY);
    }

    let limits = limits_sent(&provider);
    assert!(
        limits.iter().all(|limit| 3_400 + limit <= 4_096),
        "{limits:?}"
    );
}

/// A provider whose model uses up any limit on reasoning, unless it is asked for the least effort.
async fn reasoning_unless_least() -> FakeProvider {
    let provider = FakeProvider::start().await;
    provider.reply_with(|_| REPLY.to_owned());
    provider.think(20);
    provider.fail_where(|asked| {
        let is_least = ["none", "MINIMAL", "disabled"]
            .contains(&effort_of(asked).as_str().unwrap_or_default());
        (!is_least).then_some(Fault::OutOfTokens)
    });
    provider
}

#[tokio::test]
async fn a_client_whose_limit_goes_into_reasoning_is_answered_with_the_least_effort() {
    for of in [Provider::OpenAi, Provider::Gemini, Provider::Anthropic] {
        let provider = reasoning_unless_least().await;
        let model = client(&provider, of, &options());
        let asked = ModelRequest {
            client_tokens_max: Some(60),
            ..of_kind(CallKind::ClientAnswer)
        };

        for requests in [2, 1] {
            let answer = call(&*model, &asked).await.unwrap();
            assert_eq!((&*answer.value, answer.requests), (REPLY, requests), "{of}");
        }
        assert_eq!(limits_sent(&provider), [60; 3], "{of}");
    }
}

#[tokio::test]
async fn a_clients_effort_reaches_every_provider_and_gives_way_if_it_is_refused() {
    let asked = ModelRequest {
        fixed_effort: Some(ReasoningEffort::High),
        ..of_kind(CallKind::ClientAnswer)
    };
    for of in Provider::ALL {
        let provider = reasoning_for(0, RunningOut::Empty).await;
        let model = client(&provider, of, &options());
        let sent = call(&*model, &asked).await.unwrap().sent.unwrap();
        assert_eq!(sent.effort, asked.fixed_effort, "{of}");

        provider.fail_next([Some(refusal(400, "This model has no thinking."))]);
        let sent = call(&*model, &asked).await.unwrap().sent.unwrap();
        assert_ne!(sent.effort, asked.fixed_effort, "{of}");
    }
}

#[tokio::test]
async fn the_servers_limit_leaves_a_client_the_rest_of_its_own_for_reasoning() {
    let provider = reasoning_for(500, RunningOut::Empty).await;
    let model = client(&provider, Provider::OpenAi, &options());
    let asked = ModelRequest {
        client_tokens_max: Some(700),
        ..of_kind(CallKind::ClientAnswer)
    };

    assert_eq!(call(&*model, &asked).await.unwrap().value, REPLY);
    assert_eq!(limits_sent(&provider), [60, 700]);
}
