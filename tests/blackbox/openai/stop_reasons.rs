//! A client of `/v1` gets no reply that the provider has declared invalid.

use crate::openai::clients::{CHAT, ask, to_ross, with_model_of};
use parlor_blackbox::{Scratch, Setting};
use parlor_fake_provider::{FakeProvider, Fault, RecordedRequest};
use parlor_llm::Provider;
use serde_json::json;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

/// Claude's call of a strict tool, with a text where the schema wants a number.
fn invalid_call(asked: &RecordedRequest) -> Fault {
    let reason = "schema_enforcement_failed";
    let input = json!({ "amount": "all of it" });
    let call = json!({ "type": "tool_use", "id": "pay1", "name": "pay", "input": input });
    if !asked.streamed {
        return Fault::Says(200, json!({ "content": [call], "stop_reason": reason }));
    }

    let arguments = json!({ "type": "input_json_delta", "partial_json": input.to_string() });
    let events = vec![
        json!({ "type": "content_block_start", "index": 0, "content_block": call }),
        json!({ "type": "content_block_delta", "index": 0, "delta": arguments }),
        json!({ "type": "content_block_stop", "index": 0 }),
        json!({ "type": "message_delta", "delta": { "stop_reason": reason } }),
        json!({ "type": "message_stop" }),
    ];
    Fault::Streams(events, Duration::ZERO)
}

#[tokio::test]
async fn a_call_that_breaks_its_schema_is_discarded_and_the_model_is_asked_again() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let provider = FakeProvider::start().await;
    provider.reply_counting("That is answer {}.");
    with_model_of(&scratch, &provider.spec(Provider::Anthropic, "test"), "");
    let server = scratch.up(&["--pace", "0", "--quiet"]).await;
    let api = server.api().await;
    let amount = json!({ "type": "object", "properties": { "amount": { "type": "integer" } } });
    let tool = json!({ "name": "pay", "strict": true, "parameters": amount });

    for is_streamed in [false, true] {
        let is_first = AtomicBool::new(true);
        provider.fail_where(move |asked| {
            let is_first = is_first.swap(false, Ordering::Relaxed);
            is_first.then(|| invalid_call(asked))
        });
        let mut request = to_ross(&scratch.world.name, "Pay the bill.");
        request["stream"] = json!(is_streamed);
        request["tools"] = json!([{ "type": "function", "function": tool }]);
        let before = provider.count();

        let answer = ask(&api, CHAT, None, Some(&request)).await;

        assert_eq!(answer.status, 200, "{}", answer.text);
        assert!(!answer.text.contains("tool_calls"), "{}", answer.text);
        assert_eq!(provider.count() - before, 2);
    }
}
