//! Errors that come with a success status, and the provider's own error messages.

use parlor_fake_provider::{FAKE_KEY, FakeProvider, Fault};
use parlor_llm::model::ModelFault;
use parlor_llm::{ClientOptions, Provider};
use serde_json::json;

use super::support::{ask, client, delta, finish, options, streams, watch};

fn thorough() -> ClientOptions {
    ClientOptions {
        attempts_max: 3,
        ..options()
    }
}

#[tokio::test]
async fn an_empty_field_is_ignored() {
    let provider = FakeProvider::start().await;
    let whole = json!({"error": null, "choices": [{"finish_reason": "stop",
        "message": {"content": "Yes", "refusal": ""}}]});
    let whole = Some(Fault::Says(200, whole));
    let mut unset = delta("content", "Yes");
    unset["error"] = json!(null);
    provider.fail_next([
        streams([
            delta("refusal", ""),
            delta("content", "Yes"),
            finish("stop"),
        ]),
        streams([unset]),
        whole,
    ]);
    let model = client(&provider, Provider::OpenAi, &thorough());

    assert_eq!(watch(&*model).await.1, ["Yes"]);
    assert_eq!(watch(&*model).await.1, ["Yes"]);
}

#[tokio::test]
async fn an_error_with_a_success_status_is_classified_with_and_without_streaming() {
    use {ModelFault as F, Provider as P};
    let provider = FakeProvider::start().await;
    let in_choice = json!({"choices": [{"finish_reason": "error", "error": {"code": 402}}]});
    let overloaded = json!({"type": "error", "error": {"type": "overloaded_error"}});
    for (of, body, kind) in [
        (
            P::OpenAi,
            json!({"error": {"code": 429, "message": "Later"}}),
            F::RateLimited,
        ),
        (P::OpenAi, in_choice, F::BudgetSpent),
        (
            P::OpenAi,
            finish("insufficient_system_resource"),
            F::ServerError,
        ),
        (
            P::Gemini,
            json!({"promptFeedback": {"blockReason": "OTHER"}}),
            F::Refused,
        ),
        (P::Gemini, json!({"error": {"code": 503}}), F::ServerError),
        (P::Anthropic, overloaded, F::ServerError),
        (
            P::Ollama,
            json!({"error": "the runner has stopped"}),
            F::ServerError,
        ),
    ] {
        let model = client(&provider, of, &options());
        provider.fail_next([
            Some(Fault::Says(200, body.clone())),
            streams([body.clone()]),
        ]);

        assert_eq!(ask(&*model).await.unwrap_err().kind, kind, "{body}");
        assert_eq!(watch(&*model).await.0.unwrap_err().kind, kind, "{body}");
    }
}

#[tokio::test]
async fn an_error_in_place_of_a_stream_is_read_and_streaming_goes_on_after_it() {
    let provider = FakeProvider::start().await;
    let model = client(&provider, Provider::OpenAi, &thorough());
    let limited = Fault::Says(200, json!({"error": {"code": 429}}));
    provider.fail_next(vec![Some(limited); 3]);

    let error = watch(&*model).await.0.unwrap_err();
    watch(&*model).await.0.unwrap();
    let (_, pieces) = watch(&*model).await;

    assert_eq!(error.kind, ModelFault::RateLimited);
    assert!(pieces.len() > 1, "{pieces:?}");
}

#[tokio::test]
async fn the_providers_message_is_kept_separately_without_the_key_or_request_text() {
    let provider = FakeProvider::start().await;
    let message = format!("Your input \"Hello there.\" was flagged, {FAKE_KEY}");
    let body = json!({"error": {"code": 403, "message": message,
        "metadata": {"reasons": ["violence"], "flagged_input": "Ro...re"}}});
    provider.fail_next([Some(Fault::Says(403, body))]);

    let error = ask(&*client(&provider, Provider::OpenAi, &thorough())).await;

    let error = error.unwrap_err();
    assert_eq!(error.kind, ModelFault::Refused);
    let said = "Your input \"[..].\" was flagged, *** violence";
    assert_eq!(error.provider_said.as_deref(), Some(said));
    assert!(!error.to_string().contains("flagged"), "{error}");
}
