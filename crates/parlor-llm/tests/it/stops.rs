//! The reasons that providers give for the end of a reply.

use parlor_fake_provider::{FakeProvider, Fault};
use parlor_llm::Provider;
use parlor_llm::model::{CallKind, Completion, ModelError, ModelFault, ModelRequest, Schema};
use serde_json::{Value, json};

use super::support::{client, delta, finish, options, request, streams, watch};

const HALF: &str = "I was about to";

fn reply(api: Provider, reason: &str) -> Value {
    match api {
        Provider::Gemini => json!({"candidates": [{"finishReason": reason,
            "content": {"role": "model", "parts": [{"text": HALF}]}}]}),
        Provider::Anthropic => {
            json!({"type": "message", "role": "assistant", "stop_reason": reason,
            "content": [{"type": "text", "text": HALF}]})
        }
        _ => json!({"choices": [{"finish_reason": reason, "message": {"content": HALF}}]}),
    }
}

async fn ended(
    api: Provider,
    body: Value,
    request: &ModelRequest,
) -> Result<Completion, ModelError> {
    let provider = FakeProvider::start().await;
    provider.fail_next([Some(Fault::Says(200, body))]);
    client(&provider, api, &options())
        .complete(request, None)
        .await
}

#[tokio::test]
async fn only_a_normal_end_counts_as_a_finished_reply() {
    use Provider::{Anthropic, Gemini, OpenAi};
    for (api, reason, is_cut) in [
        (OpenAi, "eos", Ok(false)),
        (OpenAi, "eos_token", Ok(false)),
        (OpenAi, "END_OF_TURN", Ok(false)),
        (OpenAi, "end_turn", Ok(false)),
        (OpenAi, "null", Ok(false)),
        (OpenAi, "max_output_tokens", Ok(true)),
        (OpenAi, "stop_for_a_new_reason", Ok(true)),
        (Gemini, "OTHER", Ok(true)),
        (Gemini, "MALFORMED_RESPONSE", Ok(true)),
        (Gemini, "MALFORMED_FUNCTION_CALL", Ok(true)),
        (Gemini, "ESCALATION", Err(ModelFault::Refused)),
        (Anthropic, "model_context_window_exceeded", Ok(true)),
        (Anthropic, "pause_turn", Ok(true)),
        (
            Anthropic,
            "schema_enforcement_failed",
            Err(ModelFault::Garbage),
        ),
    ] {
        let ended = ended(api, reply(api, reason), &request("Hi")).await;

        let ended = ended.map(|reply| reply.is_cut).map_err(|error| error.kind);
        assert_eq!(ended, is_cut, "{reason}");
    }
}

#[tokio::test]
async fn a_stream_that_ends_for_an_unknown_reason_is_truncated() {
    let provider = FakeProvider::start().await;
    let model = client(&provider, Provider::OpenAi, &options());

    for (reason, is_cut) in [("eos", false), ("preempted", true)] {
        provider.fail_next([streams([delta("content", HALF), finish(reason)])]);

        assert_eq!(watch(&*model).await.0.unwrap().is_cut, is_cut, "{reason}");
    }
}

#[tokio::test]
async fn an_unfinished_reply_is_discarded_where_only_a_whole_one_is_of_use() {
    let summary = ModelRequest {
        kind: CallKind::Summary,
        ..request("Hi")
    };
    let structured = ModelRequest {
        schema: Some(Schema {
            name: "any".to_owned(),
            schema: json!({"type": "object"}),
        }),
        ..request("Hi")
    };

    for request in [summary, structured] {
        let body = reply(Provider::Gemini, "OTHER");
        let error = ended(Provider::Gemini, body, &request).await.unwrap_err();

        assert_eq!(error.kind, ModelFault::Garbage);
        assert_eq!(error.provider_said.as_deref(), Some("OTHER"));
    }
}
