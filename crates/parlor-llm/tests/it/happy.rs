//! Successful calls to each provider, plain and streamed, and the requests that it receives.

use parlor_fake_provider::{FakeProvider, Fault};
use parlor_llm::Provider;
use parlor_llm::model::{OPENING, Schema, TurnRole};
use parlor_model::ReasoningEffort;
use serde_json::json;

use super::support::{ask, client, client_of, options, request, turn, watch};

#[tokio::test]
async fn every_provider_answers_a_plain_call_and_counts_tokens() {
    let provider = FakeProvider::start().await;
    for of in Provider::ALL {
        let model = client(&provider, of, &options());

        let done = ask(&*model).await.unwrap();

        assert_eq!(model.name(), format!("{of}:test-model"));
        assert_eq!(done.text, "You said Ross: Hello there.?", "{of}");
        assert_eq!((done.tokens.input, done.tokens.output), (6, 5), "{of}");
        assert_eq!(done.attempts, 1, "{of}");
    }
}

#[tokio::test]
async fn every_provider_streams_and_the_pieces_make_up_the_text() {
    let provider = FakeProvider::start().await;
    for of in Provider::ALL {
        let model = client(&provider, of, &options());

        let (done, pieces) = watch(&*model).await;

        let done = done.unwrap();
        assert!(pieces.len() > 1, "{of}: {pieces:?}");
        assert_eq!(pieces.concat(), done.text, "{of}");
        assert_eq!(done.text, "You said Ross: Hello there.?", "{of}");
        assert_eq!((done.tokens.input, done.tokens.output), (6, 5), "{of}");
        assert!(provider.requests().last().unwrap().streamed, "{of}");
    }
}

#[tokio::test]
async fn a_request_arrives_whole_with_its_model_key_and_limits() {
    let provider = FakeProvider::start().await;
    let mut asked = request("Ross: Hello.");
    asked.turns.insert(0, turn(TurnRole::Assistant, "Could I?"));
    asked.stop = vec!["\n".to_owned()];
    for (of, key, limit, stop) in [
        (Provider::OpenAi, "authorization", "/max_tokens", "/stop/0"),
        (
            Provider::Anthropic,
            "x-api-key",
            "/max_tokens",
            "/stop_sequences/0",
        ),
        (
            Provider::Gemini,
            "x-goog-api-key",
            "/generationConfig/maxOutputTokens",
            "/generationConfig/stopSequences/0",
        ),
        (
            Provider::Ollama,
            "authorization",
            "/options/num_predict",
            "/options/stop/0",
        ),
    ] {
        let model = client(&provider, of, &options());

        model.complete(&asked, None).await.unwrap();

        let got = provider.requests().pop().unwrap();
        assert_eq!(got.provider, of);
        assert_eq!(got.model, "test-model", "{of}");
        assert_eq!(got.system, "You are Chandler.", "{of}");
        assert_eq!(got.user, "Ross: Hello.", "{of}");
        assert!(got.header(key).is_some(), "{of}: {:?}", got.headers);
        assert_eq!(got.body.pointer(limit), Some(&json!(60)), "{of}");
        assert_eq!(got.body.pointer(stop), Some(&json!("\n")), "{of}");
        let body = got.body.to_string();
        assert!(body.contains(OPENING), "{of}: a user's turn comes first");
        assert!(body.contains("Could I?"), "{of}");
    }
}

/// The client library would read a suffix such as `-max` or `-low` in a name as a reasoning effort.
#[tokio::test]
async fn a_models_name_is_sent_as_it_is() {
    let provider = FakeProvider::start().await;
    for of in Provider::ALL {
        for name in [
            "qwen-max",
            "mistral-medium",
            "x-low",
            "y-none",
            "gpt-5-high",
        ] {
            let spec = provider.spec(of, name);
            let keys = provider.keys();
            let clock = std::sync::Arc::new(parlor_model::SystemClock);
            let model = client_of(&spec, &keys, &options(), clock);

            ask(&*model).await.unwrap();

            let got = provider.requests().pop().unwrap();
            assert_eq!(got.model, name, "{of}");
            assert_eq!(got.body.get("reasoning_effort"), None, "{of}");
        }
    }
}

#[tokio::test]
async fn a_schema_reaches_every_provider() {
    let provider = FakeProvider::start().await;
    let schema = json!({
        "type": "object", "additionalProperties": false,
        "properties": {"to": {"type": "string"}}, "required": ["to"],
    });
    let mut asked = request("Ross: Who?");
    asked.schema = Some(Schema {
        name: "move".to_owned(),
        schema: schema.clone(),
    });
    for of in Provider::ALL {
        let model = client(&provider, of, &options());

        model.complete(&asked, None).await.unwrap();

        let got = provider.requests().pop().unwrap().schema.unwrap();
        assert_eq!(got["properties"], schema["properties"], "{of}");
    }
}

#[tokio::test]
async fn a_provider_that_refuses_bounds_gets_the_schema_without_them() {
    let provider = FakeProvider::start().await;
    provider.fail_where(|asked| {
        let message =
            "output_config.format.schema: For 'integer' type, property 'minimum' is not supported";
        let has_bounds = asked.body.to_string().contains("minimum");
        has_bounds.then(|| Fault::Says(400, json!({"error": {"message": message}})))
    });
    let mut asked = request("Ross: How much?");
    asked.fixed_effort = Some(ReasoningEffort::Low);
    asked.schema = Some(Schema {
        name: "answer".to_owned(),
        schema: json!({"type": "object", "properties": {"n": {"type": "integer", "minimum": 1, "maximum": 3}}}),
    });

    // Anthropic is known to refuse them. A gateway doesn't say whose model it serves.
    for (of, requests) in [(Provider::Anthropic, 1), (Provider::OpenAi, 3)] {
        let model = client(&provider, of, &options());

        model.complete(&asked, None).await.unwrap();

        let got = provider.requests().pop().unwrap().schema.unwrap();
        assert_eq!(got["properties"]["n"]["enum"], json!([1, 2, 3]), "{of}");
        assert_eq!(provider.count(), requests, "{of}");
    }
}

#[tokio::test]
async fn ollama_is_sent_the_context_size_that_the_prompt_needs() {
    let provider = FakeProvider::start().await;
    let model = client(&provider, Provider::Ollama, &options());
    let mut long = request("Ross: Hello.");
    long.system = "He means well, at length. ".repeat(1_000);
    // A shorter prompt keeps the size, because a change would reload the model.
    for (asked, tokens) in [
        (request("Ross: Hello."), 4_096),
        (long, 16_384),
        (request("Ross: Hello."), 16_384),
    ] {
        model.complete(&asked, None).await.unwrap();
        let got = provider.requests().pop().unwrap();
        assert_eq!(got.body.pointer("/options/num_ctx"), Some(&json!(tokens)));
    }
}

#[tokio::test]
async fn a_server_at_a_custom_address_needs_no_key() {
    let provider = FakeProvider::start().await;
    let spec = provider.spec(Provider::Ollama, "llama3.2:3b");
    let clock = std::sync::Arc::new(parlor_model::SystemClock);
    let model = client_of(
        &spec,
        &parlor_llm::ProviderKeys::default(),
        &options(),
        clock,
    );

    ask(&*model).await.unwrap();

    assert_eq!(provider.requests()[0].header("authorization"), None);
}
