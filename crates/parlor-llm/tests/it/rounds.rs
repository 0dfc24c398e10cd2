//! The reasoning behind a call of a tool goes back with its result.

use super::support::{Watcher, client, delta, finish, options, request, streams, turn};
use parlor_fake_provider::FakeProvider;
use parlor_llm::Provider;
use parlor_llm::model::TurnRole;
use parlor_model::generation::client::ToolUse;
use serde_json::{Value, json};

/// The model's own message after these events: in the request with the result, and in the one for the next line.
async fn sent_back(of: Provider, events: Vec<Value>) -> (Value, Value) {
    let provider = FakeProvider::start().await;
    provider.fail_next([streams(events)]);
    let model = client(&provider, of, &options());
    let mut asked = request("Roll.");
    asked.form.tools = vec![serde_json::from_value(json!({"name": "roll"})).unwrap()];
    let reply = model.complete(&asked, Some(&mut Watcher::default())).await;
    let mut round = turn(TurnRole::Assistant, "");
    round.uses.push(ToolUse {
        call: reply.unwrap().calls.remove(0),
        result: "6".to_owned(),
    });
    asked.turns.push(round);
    model.complete(&asked, None).await.unwrap();
    let body = provider.requests().pop().unwrap().body;
    let messages = body["messages"].as_array().unwrap();
    let place = messages.len() - 2;

    asked.turns.push(turn(TurnRole::Assistant, "A six."));
    asked.turns.push(turn(TurnRole::User, "Well done."));
    model.complete(&asked, None).await.unwrap();
    let later = provider.requests().pop().unwrap().body;
    (messages[place].clone(), later["messages"][place].clone())
}

#[tokio::test]
async fn compatible_servers_get_their_own_fields_back() {
    let listed = |field: &str, item: &Value| json!({"choices": [{"delta": {field: [item]}}]});
    let detail = |field: &str, text: &str| {
        listed(
            "reasoning_details",
            &json!({"type": "reasoning.text", "index": 0, field: text}),
        )
    };
    let sealed = json!({"type": "reasoning.encrypted", "index": 0, "data": "xyz"});
    let extra = json!({"google": {"thought_signature": "abc"}});
    let function = json!({"name": "roll", "arguments": "{}"});
    let call = json!({"index": 0, "id": "a", "function": function, "extra_content": extra});
    let events = vec![
        delta("reasoning_content", "A "),
        delta("reasoning_content", "die."),
        detail("text", "A "),
        detail("text", "die."),
        detail("signature", "s"),
        listed("reasoning_details", &sealed),
        listed("tool_calls", &call),
        finish("tool_calls"),
    ];

    let (said, later) = sent_back(Provider::OpenAi, events).await;

    let whole = json!({"type": "reasoning.text", "index": 0, "text": "A die.", "signature": "s"});
    assert_eq!(said["reasoning_content"], "A die.");
    assert_eq!(said["reasoning_details"], json!([whole, sealed]));
    assert_eq!(said["tool_calls"][0]["extra_content"], extra);
    assert_eq!(later["reasoning_content"], "A die.");
    assert_eq!(later["reasoning_details"], Value::Null);
}

#[tokio::test]
async fn anthropic_gets_its_thinking_block_back_only_until_the_turn_is_finished() {
    let start = |index: u8, block: &Value| json!({"type": "content_block_start", "index": index, "content_block": block});
    let piece = |field: &str, text: &str| {
        let delta = json!({"type": format!("{field}_delta"), field: text});
        json!({"type": "content_block_delta", "index": 0, "delta": delta})
    };
    let call = json!({"type": "tool_use", "id": "a", "name": "roll", "input": {}});
    let events = vec![
        start(0, &json!({"type": "thinking", "thinking": ""})),
        piece("thinking", "A die."),
        piece("signature", "s"),
        start(1, &call),
        json!({"type": "message_delta", "delta": {"stop_reason": "tool_use"}}),
    ];

    let (said, later) = sent_back(Provider::Anthropic, events).await;

    let thought = json!({"type": "thinking", "thinking": "A die.", "signature": "s"});
    assert_eq!(said["content"], json!([thought, call]));
    assert_eq!(later["content"], json!([call]));
}
