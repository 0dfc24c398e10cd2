//! Settings of requests: what a provider refuses is left out, and what an answer shows is remembered.

use std::ops::ControlFlow;
use std::sync::Arc;

use parlor_fake_provider::{FakeProvider, Fault};
use parlor_llm::model::{Model, ModelFault, ReplySink};
use parlor_llm::{ClientOptions, Clients, DEFAULT_MODEL, Provider};
use parlor_model::{Dice, SystemClock};
use serde_json::{Value, json};
use uuid::Uuid;

use super::support::{ask, client, options, request, until, watch};

/// From now on, refuses every request that has a value at `pointer`, with this message.
fn refuse(provider: &FakeProvider, pointer: &'static str, status: u16, body: Value) {
    provider.fail_where(move |asked| {
        let is_sent = asked.body.pointer(pointer).is_some();
        is_sent.then(|| Fault::Says(status, body.clone()))
    });
}

fn openai(message: &str, param: &str) -> Value {
    json!({"error": {"message": message, "type": "invalid_request_error", "param": param,
        "code": "unsupported_parameter"}})
}

#[tokio::test]
async fn a_refused_setting_is_left_out_at_once_and_from_then_on() {
    for (of, pointer, status, body) in [
        (
            Provider::OpenAi,
            "/max_tokens",
            400,
            openai(
                "Unsupported parameter: 'max_tokens' is not supported with this model. Use \
                'max_completion_tokens' instead.",
                "max_tokens",
            ),
        ),
        (
            Provider::OpenAi,
            "/stop",
            400,
            openai(
                "Unsupported parameter: 'stop' is not supported with this model.",
                "stop",
            ),
        ),
        (
            Provider::OpenAi,
            "/stream_options",
            422,
            json!({"detail": [{"type": "extra_forbidden", "loc": ["body", "stream_options"],
                "msg": "Extra inputs are not permitted", "input": {"include_usage": true}}]}),
        ),
        (
            Provider::Anthropic,
            "/temperature",
            400,
            json!({"type": "error", "error": {"type": "invalid_request_error",
                "message": "`temperature` is deprecated for this model."}}),
        ),
        (
            Provider::Gemini,
            "/generationConfig/stopSequences",
            400,
            json!({"error": {"code": 400, "status": "INVALID_ARGUMENT", "message": "Invalid JSON payload \
                received. Unknown name \"stopSequences\" at 'generation_config': Cannot find field."}}),
        ),
    ] {
        let provider = FakeProvider::start().await;
        refuse(&provider, pointer, status, body);
        let model = client(&provider, of, &options());
        let mut asked = request("Ross: Hello.");
        asked.stop = vec!["\n\n".to_owned()];
        let streamed = pointer == "/stream_options";

        for requests in [2, 3] {
            let mut all = Everything;
            let sink = streamed.then_some(&mut all as &mut dyn ReplySink);
            let done = model.complete(&asked, sink).await;
            let done = done.unwrap_or_else(|error| panic!("{of} {pointer}: {error}"));
            assert_eq!(
                done.attempts, 1,
                "{of} {pointer}: nobody read the refused one"
            );
            assert_eq!(provider.count(), requests, "{of} {pointer}");
        }
        let name = pointer.rsplit('/').next().unwrap();
        assert_eq!(model.habits().refused_settings, [name], "{of}");
    }
}

/// Takes all of a reply.
struct Everything;

impl ReplySink for Everything {
    fn receive(&mut self, _: &str) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }

    fn restart(&mut self) -> bool {
        true
    }
}

#[tokio::test]
async fn other_errors_are_not_mistaken_for_a_refused_setting() {
    let provider = FakeProvider::start().await;
    for (of, message) in [
        (
            Provider::OpenAi,
            "Invalid 'messages[1].content': string too long.",
        ),
        (
            Provider::OpenAi,
            "This model's maximum context length is 4096 tokens: reduce max_tokens.",
        ),
        (
            Provider::Anthropic,
            "Your credit balance is too low to access the Anthropic API.",
        ),
        (
            Provider::Gemini,
            "User location is not supported for the API use.",
        ),
    ] {
        let model = client(&provider, of, &options());
        let body = json!({"error": {"message": message, "type": "invalid_request_error"}});
        provider.fail_next([Some(Fault::Says(400, body))]);
        let before = provider.count();

        assert!(ask(&*model).await.is_err(), "{message}");

        assert_eq!(provider.count(), before + 1, "{message}");
        assert!(model.habits().refused_settings.is_empty(), "{message}");
    }
}

#[tokio::test]
async fn a_model_that_thinks_much_is_told_to_think_little_unless_it_refuses() {
    let provider = FakeProvider::start().await;
    for (of, effort, least) in [
        (Provider::OpenAi, "/reasoning_effort", "none"),
        (
            Provider::Gemini,
            "/generationConfig/thinkingConfig/thinkingLevel",
            "MINIMAL",
        ),
        (Provider::Anthropic, "/thinking/type", "disabled"),
    ] {
        let model = client(&provider, of, &options());
        let sent = || {
            provider
                .requests()
                .last()
                .unwrap()
                .body
                .pointer(effort)
                .cloned()
        };
        provider.think(30);
        ask(&*model).await.unwrap();
        ask(&*model).await.unwrap();
        assert_eq!(sent(), None, "{of}: a little is as it should be");
        provider.think(3_000);
        watch(&*model).await.0.unwrap();
        assert_eq!(sent(), None, "{of}");

        ask(&*model).await.unwrap();
        assert_eq!(sent(), Some(json!(least)), "{of}");

        // Gemini's error does not always name the setting.
        let vague = json!({"error": {"message": "Request contains an invalid argument."}});
        let model = client(&provider, of, &options());
        ask(&*model).await.unwrap();
        refuse(&provider, effort, 400, vague);
        ask(&*model).await.unwrap();
        assert_eq!(sent(), None, "{of}: what came in last is suspected first");
        provider.fail_where(|_| None);
    }
}

#[tokio::test]
async fn a_server_that_does_not_stream_is_asked_for_whole_replies() {
    let provider = FakeProvider::start().await;
    let patient = ClientOptions {
        attempts_max: 2,
        ..options()
    };
    for of in [Provider::OpenAi, Provider::Gemini, Provider::Anthropic] {
        provider.fail_where(|asked| asked.streamed.then_some(Fault::Unstreamed));
        let model = client(&provider, of, &patient);
        for _ in 0..2 {
            let (done, pieces) = watch(&*model).await;
            assert_eq!(done.unwrap().text, pieces.concat(), "{of}");
        }
        let streamed = provider
            .requests()
            .iter()
            .filter(|r| r.streamed && r.provider == of)
            .count();
        assert_eq!(streamed, 1, "{of}");
    }
}

/// Stops the reply after this many pieces.
struct Enough(usize);

impl ReplySink for Enough {
    fn receive(&mut self, _: &str) -> ControlFlow<()> {
        self.0 -= 1;
        if self.0 == 0 {
            ControlFlow::Break(())
        } else {
            ControlFlow::Continue(())
        }
    }

    fn restart(&mut self) -> bool {
        false
    }
}

#[tokio::test]
async fn a_reply_ends_when_its_sink_stops_it() {
    let provider = FakeProvider::start().await;
    for of in Provider::ALL {
        let model = client(&provider, of, &options());
        provider.fail_next([Some(Fault::Endless)]);

        let done = model
            .complete(&request("Ross: Well?"), Some(&mut Enough(5)))
            .await;

        let done = done.unwrap();
        assert_eq!(
            done.text.split_whitespace().count(),
            5,
            "{of}: {}",
            done.text
        );
        assert!(
            (5..50).contains(&done.tokens.output),
            "{of}: {}",
            done.tokens.output
        );
        assert!(done.tokens.input > 0, "{of}");
        until("the provider is left alone", || provider.running() == 0).await;
    }
}

#[tokio::test]
async fn the_default_model_has_a_successor_once_it_is_gone() {
    let provider = FakeProvider::start().await;
    provider.list(&[
        "gemini-3.5-flash-lite",
        "gemini-7-flash",
        "gemini-7-flash-image",
        "gemini-2-flash",
    ]);
    provider.fail_where(|asked| (asked.model != "gemini-7-flash").then_some(Fault::Status(404)));
    let dice = Dice::new(7, Uuid::nil());
    let clients = Clients::new(provider.keys(), options(), Arc::new(SystemClock), dice);
    let of = |name: &str| clients.get(&provider.spec(Provider::Gemini, name)).unwrap();
    let default: Arc<dyn Model> = of(DEFAULT_MODEL.trim_start_matches("gemini:"));

    ask(&*default).await.unwrap();
    watch(&*default).await.0.unwrap();

    assert_eq!(default.name(), "gemini:gemini-7-flash");
    assert_eq!(provider.count(), 3, "the old name is tried once");
    let chosen = ask(&*of("gemini-3-pro")).await.unwrap_err();
    assert_eq!(
        chosen.kind,
        ModelFault::UnknownModel,
        "who names a model gets that one"
    );
}
