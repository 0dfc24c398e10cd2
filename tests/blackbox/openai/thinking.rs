//! Claude signs its reasoning together with the system text, the tools and the messages before it, and refuses it behind
//! any others. Cache marks are not part of what it signs.

use crate::openai::clients::{CHAT, ask, to_ross, told, with_model_of};
use parlor_blackbox::{Api, Scratch, Server, Setting};
use parlor_fake_provider::{FakeProvider, Fault, RecordedRequest};
use parlor_llm::Provider;
use serde_json::{Value, json};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

const REFUSAL: &str = "messages.1.content.0: Invalid `signature` in `thinking` block. The block is bound to a \
    different conversation. Remove the block, or set `thinking.block_binding.prefix_mismatch_behavior` to \"drop_block\".";

/// The signature of reasoning that follows the first `count` messages of a request.
fn signature(body: &Value, count: usize) -> String {
    let messages = &body["messages"].as_array().unwrap()[..count];
    let contents = messages.iter().map(|message| &message["content"]);
    let mut hasher = DefaultHasher::new();
    body["tools"].to_string().hash(&mut hasher);
    for content in std::iter::once(&body["system"]).chain(contents) {
        let mut content = content.clone();
        for block in content.as_array_mut().into_iter().flatten() {
            block.as_object_mut().unwrap().remove("cache_control");
        }
        content.to_string().hash(&mut hasher);
    }
    hasher.finish().to_string()
}

/// Thinks and calls a tool when it is asked to roll, and refuses reasoning behind a changed prefix.
fn claude(asked: &RecordedRequest) -> Option<Fault> {
    let body = &asked.body;
    let messages = body["messages"].as_array()?;
    for (place, message) in messages.iter().enumerate() {
        let signed = message["content"][0]["signature"].as_str();
        if signed.is_some_and(|signed| signed != signature(body, place)) {
            let error = json!({ "type": "invalid_request_error", "message": REFUSAL });
            return Some(Fault::Says(400, json!({ "type": "error", "error": error })));
        }
    }
    if !asked.user.starts_with("Roll") {
        return None;
    }

    let signed = signature(body, messages.len());
    let blocks = [
        json!({ "type": "thinking", "thinking": "A die.", "signature": signed }),
        json!({ "type": "tool_use", "id": format!("roll{signed}"), "name": "roll", "input": {} }),
    ];
    if !asked.streamed {
        let usage = json!({ "input_tokens": 1, "output_tokens": 1 });
        let reply = json!({ "content": blocks, "stop_reason": "tool_use", "usage": usage });
        return Some(Fault::Says(200, reply));
    }

    let mut events = Vec::new();
    for (index, block) in blocks.iter().enumerate() {
        events
            .push(json!({ "type": "content_block_start", "index": index, "content_block": block }));
        events.push(json!({ "type": "content_block_stop", "index": index }));
    }
    events.push(json!({ "type": "message_delta", "delta": { "stop_reason": "tool_use" } }));
    events.push(json!({ "type": "message_stop" }));
    Some(Fault::Streams(events, Duration::ZERO))
}

struct RossByClaude {
    api: Api,
    provider: FakeProvider,
    _server: Server,
    scratch: Scratch,
}

impl RossByClaude {
    async fn start(llm: &str) -> Self {
        let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
        let provider = FakeProvider::start().await;
        provider.fail_where(claude);
        provider.reply_counting("That is answer {}.");
        with_model_of(&scratch, &provider.spec(Provider::Anthropic, "test"), llm);
        let server = scratch.up(&["--pace", "0", "--quiet"]).await;
        Self {
            api: server.api().await,
            provider,
            _server: server,
            scratch,
        }
    }

    /// Adds `message` to the talk, and then Ross's answer, which is also returned.
    async fn answer(&self, talk: &mut Vec<Value>, message: Value, is_streamed: bool) -> Value {
        talk.push(message);
        let mut request = to_ross(&self.scratch.world.name, "");
        request["messages"] = json!(talk);
        request["stream"] = json!(is_streamed);
        request["tools"] = json!([{ "type": "function", "function": { "name": "roll" } }]);

        let answer = ask(&self.api, CHAT, None, Some(&request)).await;
        assert_eq!(answer.status, 200, "{}", answer.text);
        let message = if is_streamed {
            streamed_message(&answer.text)
        } else {
            answer.json["choices"][0]["message"].clone()
        };
        talk.push(message.clone());
        message
    }

    /// Has Ross call the tool, and returns what he says about its result.
    async fn roll(&self, talk: &mut Vec<Value>, result: &str, is_streamed: bool) -> Value {
        let called = self.answer(talk, user("Roll a die."), is_streamed).await;
        let id = &called["tool_calls"][0]["id"];
        let result = json!({ "role": "tool", "tool_call_id": id, "content": result });
        self.answer(talk, result, is_streamed).await
    }

    /// For each request so far, the number of signed blocks in it.
    fn signed_blocks(&self) -> Vec<usize> {
        let requests = self.provider.requests();
        let bodies = requests.iter().map(|asked| asked.body.to_string());
        bodies
            .inspect(|body| assert!(body.contains("cache_control"), "{body}"))
            .map(|body| body.matches("\"signature\"").count())
            .collect()
    }
}

fn streamed_message(stream: &str) -> Value {
    let frames = stream.lines().filter_map(|row| row.strip_prefix("data: "));
    let calls = frames
        .filter_map(|frame| serde_json::from_str::<Value>(frame).ok())
        .find_map(|chunk| chunk["choices"][0]["delta"].get("tool_calls").cloned());
    json!({ "role": "assistant", "content": told(stream), "tool_calls": calls })
}

fn user(text: &str) -> Value {
    json!({ "role": "user", "content": text })
}

#[tokio::test]
async fn claude_goes_on_after_a_tool_was_used() {
    for is_streamed in [false, true] {
        let ross = RossByClaude::start("").await;
        let mut talk = Vec::new();

        let first = ross.roll(&mut talk, "6", is_streamed).await;
        let next = ross.answer(&mut talk, user("Good."), is_streamed).await;
        let second = ross.roll(&mut talk, "2", is_streamed).await;

        for answer in [first, next, second] {
            let text = answer["content"].as_str().unwrap();
            assert!(text.starts_with("That is answer"), "{text}");
        }
        assert_eq!(ross.signed_blocks(), [0, 1, 0, 0, 1]);
    }
}

#[tokio::test]
async fn claude_goes_on_when_a_long_result_pushes_old_lines_out() {
    let ross = RossByClaude::start("context_tokens_max = 2048").await;
    let line = |n| {
        let role = ["user", "assistant"][n % 2];
        json!({ "role": role, "content": format!("Line {n}. {}", "And so on. ".repeat(10)) })
    };
    let mut talk: Vec<_> = (0..40_usize).map(line).collect();

    let answer = ross.roll(&mut talk, &"six ".repeat(800), false).await;

    let text = answer["content"].as_str().unwrap();
    assert!(text.starts_with("That is answer"), "{text}");
    assert_eq!(ross.signed_blocks(), [0, 1, 0]);
}
