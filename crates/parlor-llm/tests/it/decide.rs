//! Decisions: checked against who and what is there.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use parlor_fake_provider::{FakeProvider, Fault};
use parlor_llm::Provider;
use parlor_llm::decide::Decider;
use parlor_services::decision::{DecisionModel, DecisionRequest};
use serde_json::json;

use super::support::{client, options};

fn question() -> DecisionRequest {
    let schema = json!({
        "type": "object", "additionalProperties": false, "required": ["to", "why"],
        "properties": {"to": {"type": "string", "enum": ["Ross", "Rachel"]}, "why": {"type": "string"}},
    });
    DecisionRequest::new(
        "next",
        "Ross and Rachel are here.",
        "Who speaks next?",
        schema,
    )
}

/// A provider that gives these replies in order, then repeats the last.
async fn saying(replies: &'static [&'static str]) -> FakeProvider {
    let provider = FakeProvider::start().await;
    let said = AtomicUsize::new(0);
    provider.reply_with(move |_| {
        let turn = said.fetch_add(1, Ordering::SeqCst).min(replies.len() - 1);
        replies[turn].to_owned()
    });
    provider
}

#[tokio::test]
async fn a_valid_decision_is_accepted_from_every_provider() {
    let provider = saying(&["```json\n{\"to\": \"Rachel\", \"why\": \"she asked\"}\n```"]).await;
    for of in Provider::ALL {
        let mind = Decider::new(client(&provider, of, &options()), 60);

        let decision = mind.decide(&question()).await.unwrap();

        assert_eq!(decision["to"], "Rachel", "{of}");
        let asked = provider.requests().pop().unwrap();
        assert!(
            asked.system.contains("\"required\":[\"to\",\"why\"]"),
            "{of}"
        );
    }
}

#[tokio::test]
async fn an_invalid_decision_is_requested_once_more_with_the_reason() {
    for (nonsense, wrong) in [
        ("Well, Rachel.", "not JSON"),
        ("[]", "rule 'type'"),
        ("{\"to\": \"Ross\"}", "rule 'required'"),
        (
            "{\"to\": \"Gandalf\", \"why\": \"\"}",
            "at '/to' it breaks the schema's rule 'enum'",
        ),
    ] {
        let replies: &[&str] = vec![nonsense, "{\"to\": \"Ross\", \"why\": \"\"}"].leak();
        let provider = saying(replies).await;
        let model = client(&provider, Provider::OpenAi, &options());

        let decision = Decider::new(model, 60).decide(&question()).await.unwrap();

        assert_eq!(decision["to"], "Ross", "{nonsense}");
        let again = provider.requests().pop().unwrap();
        assert!(again.user.contains(wrong), "{nonsense}: {}", again.user);
        assert!(again.body.to_string().contains("Who speaks next?"));
    }
}

#[tokio::test]
async fn two_invalid_decisions_fail_with_an_error_that_does_not_quote_them() {
    let provider = saying(&["{\"to\": \"Gandalf\", \"why\": \"Mellon\"}"]).await;
    let model = client(&provider, Provider::Gemini, &options());

    let undecided = Decider::new(model, 60)
        .decide(&question())
        .await
        .unwrap_err();

    assert_eq!(provider.count(), 2);
    assert!(!undecided.is_retryable);
    assert!(undecided.reason.contains("answer twice"), "{undecided}");
    assert!(!undecided.reason.contains("Gandalf"), "{undecided}");
}

#[tokio::test]
async fn an_unavailable_model_gives_a_retryable_error() {
    let provider = FakeProvider::start().await;
    provider.fail_next([Some(Fault::Status(503))]);
    let model = client(&provider, Provider::Anthropic, &options());
    let mind: Arc<dyn DecisionModel> = Arc::new(Decider::new(model, 60));

    let undecided = mind.decide(&question()).await.unwrap_err();

    assert!(undecided.is_retryable, "{undecided}");
}
