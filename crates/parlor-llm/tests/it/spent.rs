//! Every attempt's tokens are counted.

use parlor_fake_provider::{FakeProvider, Fault};
use parlor_llm::{ClientOptions, Provider};
use parlor_model::TokenCount;
use serde_json::json;

use super::support::{ask, client, delta, finish, options, streams, watch};

#[tokio::test]
async fn a_reply_that_is_filtered_or_exhausted_costs_what_was_reported() {
    let provider = FakeProvider::start().await;
    provider.think(700);
    for of in [Provider::OpenAi, Provider::Gemini, Provider::Anthropic] {
        for fault in [Fault::Refused, Fault::OutOfTokens] {
            provider.fail_where(move |_| Some(fault.clone()));
            let whole = ask(&*client(&provider, of, &options())).await;
            let streamed = watch(&*client(&provider, of, &options())).await.0;

            for error in [whole.unwrap_err(), streamed.unwrap_err()] {
                let expected = TokenCount {
                    reasoning: 700,
                    ..TokenCount::new(6, 705)
                };
                assert_eq!(error.spent, expected, "{of}: {error}");
            }
        }
    }
}

#[tokio::test]
async fn a_call_costs_all_its_attempts_but_the_rejected_ones() {
    let provider = FakeProvider::start().await;
    let options = ClientOptions {
        attempts_max: 3,
        ..options()
    };
    for of in Provider::ALL {
        provider.fail_next([Some(Fault::Status(500)), Some(Fault::Empty)]);

        let done = ask(&*client(&provider, of, &options)).await.unwrap();

        assert_eq!(done.tokens, TokenCount::new(6, 5), "{of}");
        assert_eq!(done.spent, TokenCount::new(12, 10), "{of}");
    }
}

#[tokio::test]
async fn unreported_tokens_of_a_processed_request_are_estimated() {
    let provider = FakeProvider::start().await;
    let model = client(&provider, Provider::OpenAi, &options());
    let thought = delta("reasoning_content", "so it is");
    provider.fail_next([
        Some(Fault::Reset),
        streams([thought.clone(), delta("content", "Yes")]),
        streams([thought, delta("content", "Yes"), finish("stop")]),
        streams([json!({"error": {"code": 502, "message": "Down"}})]),
    ]);

    let cut = ask(&*model).await.unwrap_err().spent;
    let broken = watch(&*model).await.0.unwrap_err().spent;
    let uncounted = watch(&*model).await.0.unwrap().spent;
    let rejected = watch(&*model).await.0.unwrap_err().spent;

    assert!(cut.input > 0);
    assert_eq!(
        (broken.input, broken.output, broken.reasoning),
        (cut.input, 4, 3)
    );
    assert_eq!(uncounted, broken);
    assert_eq!(rejected, TokenCount::default());
}

#[tokio::test]
async fn counts_in_any_event_of_a_stream_are_read() {
    let provider = FakeProvider::start().await;
    let mut last = finish("stop");
    last["usage"] = json!({"prompt_tokens": 90, "completion_tokens": 2,
        "prompt_tokens_details": {"cached_tokens": 64}});
    let gemini = [
        json!({"usageMetadata": {"promptTokenCount": 90}}),
        json!({"candidates": [{"content": {"parts": [{"text": "Yes"}]}, "finishReason": "STOP"}],
            "usageMetadata": {"cachedContentTokenCount": 64, "candidatesTokenCount": 2}}),
    ];
    provider.fail_next([streams([delta("content", "Yes"), last]), streams(gemini)]);
    for of in [Provider::OpenAi, Provider::Gemini] {
        let done = watch(&*client(&provider, of, &options())).await.0.unwrap();

        let expected = TokenCount {
            cached: 64,
            ..TokenCount::new(90, 2)
        };
        assert_eq!(done.tokens, expected, "{of}");
    }
}
