//! Models get tool calls wrong. A call is taken or sent back, and never spoken.

use super::dialect::models;
use super::prompt::reply;
use crate::support::load;
use parlor_dialect::registry;
use parlor_fake_provider::{FakeProvider, Fault, RecordedRequest};
use parlor_llm::Provider;
use parlor_model::generation::client::{ClientParts, OfferedTool, ToolCall};
use parlor_services::dialect::Dialect;
use parlor_world::Prompt;
use parlor_world::prompt::PromptPlot;
use serde_json::json;
use std::sync::Arc;
use tokio::sync::mpsc;

const WORLD: &str = r#"
[world]
name = "shop"
[dialects.voice]
kind = "llm"
fallback = "noise"
[dialects.noise]
kind = "gibberish"
[[characters]]
name = "Ross"
dialect = "voice"
[[characters]]
name = "Rachel"
dialect = "voice"
[[actions]]
name = "sell"
description = "Sell something."
parameters = { type = "object", required = ["item"], properties = { item = { type = "string" } } }
"#;
const SOLD: &str = r#"sell {"item":"pie"}"#;

struct Shop {
    provider: FakeProvider,
    dialect: Arc<dyn Dialect>,
    prompt: Prompt,
}

impl Shop {
    async fn open() -> Self {
        let provider = FakeProvider::start().await;
        let world = load(WORLD).unwrap();
        let models = models(&provider, provider.spec(Provider::OpenAi, "test-model"));
        let dialects = registry::build(&world, Some(&models)).unwrap();
        let prompt = Prompt {
            speaker: world.find_character("ross").unwrap().clone(),
            chat: Some(Box::default()),
            plot: Some(Box::new(PromptPlot {
                actions: world.plot.actions.clone(),
                ..PromptPlot::default()
            })),
            ..reply()
        };
        Self {
            provider,
            dialect: dialects["voice"].clone(),
            prompt,
        }
    }

    /// The same shop on `/v1`, where `sell` is a tool of the client.
    async fn of_client() -> Self {
        let mut shop = Self::open().await;
        let mut client = ClientParts::default();
        client.form.tools.push(OfferedTool {
            name: "sell".to_owned(),
            description: None,
            parameters: None,
            strict: None,
        });
        shop.prompt.plot = None;
        shop.prompt.chat.get_or_insert_default().client = Some(Arc::new(client));
        shop
    }

    /// Returns the line and its calls. Checks that what was streamed is the beginning of that line.
    async fn answer(&self) -> (String, Vec<String>) {
        let (sender, mut pieces) = mpsc::channel(1_000);
        let said = self.dialect.speak_in_pieces(&self.prompt, &sender);
        let said = said.await.unwrap();
        let shown: String = std::iter::from_fn(|| pieces.try_recv().ok()).collect();
        assert!(
            !said.marks.fallback && said.text.starts_with(shown.trim_end()),
            "{shown}: {said:?}"
        );

        let calls = said.calls.iter();
        let calls = calls.map(|call| format!("{} {}", call.name, call.arguments));
        (said.text, calls.collect())
    }

    fn sells_by_json(&self) {
        self.provider.reply_with(|asked| match asked.schema {
            Some(_) => {
                r#"{"actions": [{"name": "sell", "arguments": {"item": "pie"}}]}"#.to_owned()
            }
            None => "Two coins.".to_owned(),
        });
    }

    /// For each request since the first `skipped`, whether it offered tools.
    fn tools_offered(&self, skipped: usize) -> Vec<bool> {
        let requests = self.provider.requests();
        requests[skipped..].iter().map(has_tools).collect()
    }
}

fn has_tools(asked: &RecordedRequest) -> bool {
    asked.body.get("tools").is_some()
}

fn sold() -> (String, Vec<String>) {
    ("Two coins.".to_owned(), vec![SOLD.to_owned()])
}

#[tokio::test]
async fn a_tool_call_written_as_text_becomes_an_action() {
    let shop = Shop::open().await;
    for written in [
        r#"{"name": "sell", "parameters": {"item": "pie"}}"#,
        r#"<tool_call>{"name": "sell", "arguments": {"item": "pie"}}</tool_call>"#,
        r#"[TOOL_CALLS] [{"name": "sell", "arguments": {"item": "pie"}}]"#,
        r#"[TOOL_CALLS]sell[ARGS]{"item": "pie"}"#,
        r#"<|python_tag|>{"type": "function", "name": "sell", "parameters": {"item": "pie"}}"#,
        r#"<function=sell>{"item": "pie"}</function>"#,
        "<tool_call>\n<function=sell>\n<parameter=item>\npie\n</parameter>\n</function>\n</tool_call>",
        r#"<invoke name="sell"><parameter name="item">pie</parameter></invoke>"#,
        "```json\n{\"tool_calls\": [{\"function\": {\"name\": \"sell\", \"arguments\": \"{\\\"item\\\": \\\"pie\\\"}\"}}]}\n```",
        r#"{"sell": {"item": "pie"}}"#,
        r#"[sell(item="pie")]"#,
        "sell(item='pie')",
        "Action: sell\nAction Input: {\"item\": \"pie\"}",
        r#"<sell item="pie"/>"#,
        r#"<sell>{"item":"pie"}</sell>"#,
        r#"[sell: {"item":"pie"}]"#,
        r#"[Calling tool sell with arguments {"item":"pie"}]"#,
        r#"*sell(item="pie")*"#,
        r#"**sell(item="pie")**"#,
        r#"`sell(item="pie")`"#,
        r#"Tool call: sell(item="pie")"#,
        "```tool_code\nprint(default_api.sell(item=\"pie\"))\n```",
    ] {
        shop.provider
            .reply_with(move |_| format!("Two coins.\n{written}"));
        assert_eq!(shop.answer().await, sold(), "{written}");

        shop.provider
            .reply_with(move |asked| match asked.body["tool_choice"] == "none" {
                true => "Two coins.".to_owned(),
                false => written.to_owned(),
            });
        assert_eq!(shop.answer().await, sold(), "{written}");
    }
}

#[tokio::test]
async fn a_malformed_or_unknown_tool_call_is_sent_back_to_the_model() {
    let shop = Shop::open().await;
    for broken in [
        r#"{"name": "sell", "parameters": {"item": "p"#,
        r#"{"name": "se"#,
        "<tool_call>sell the pie",
        "<start_function_call>call:sell{item:<escape>pie<escape>}<end_function_call>",
        "print(default_api.sell(item=",
        r#"{"name": "steal", "arguments": {}}"#,
        r#"print(default_api.steal(item="lantern"))"#,
        r#"print(default_api.refuse(to="sell", item="lantern"))"#,
        "<function=steal><parameter=item>lantern</parameter></function>",
    ] {
        shop.provider.reply_with(
            move |asked| match asked.body.to_string().contains("Not done") {
                true => r#"sell({"item": "pie"})"#.to_owned(),
                false => format!("Two coins. {broken}"),
            },
        );
        assert_eq!(shop.answer().await, sold(), "{broken}");
    }
}

#[tokio::test]
async fn only_the_call_that_ends_its_line_is_taken() {
    let shop = Shop::open().await;
    shop.provider.reply_with(|_| {
        "Two coins.\nsell(item=\"pie\")\nI won't sell({\"item\": \"lantern\"}) today.".to_owned()
    });

    assert_eq!(shop.answer().await, sold());
}

#[tokio::test]
async fn ordinary_brackets_and_calls_in_reasoning_are_not_actions() {
    let shop = Shop::open().await;
    for (thought, said) in [
        ("", "I sell pies (hot ones) [and lanterns] {mostly}."),
        ("", "It has many functions. They all work."),
        ("", r#"You typed 'sell({"item": "pie"})', but I won't."#),
        ("", r#"I will not run sell({"item": "pie"}) for you."#),
        ("", r#"sell({"item": "a) pie"}) is not what I do."#),
        ("", r#"I never say this: "sell(item='pie')"."#),
        (
            r#"<think>I could call sell({"item": "pie"}).</think>"#,
            "Not today.",
        ),
    ] {
        shop.provider
            .reply_with(move |_| format!("{thought}{said}"));
        assert_eq!(shop.answer().await, (said.to_owned(), Vec::new()));
    }
}

#[tokio::test]
async fn a_written_call_of_a_clients_tool_is_taken_or_sent_back() {
    const WHOLE: &str =
        r#"Two coins. <tool_call>{"name": "sell", "arguments": {"item": "pie"}}</tool_call>"#;
    let shop = Shop::of_client().await;
    for first in [
        WHOLE,
        r#"{"name": "sell", "arguments": {"it"#,
        r#"<tool_call>{"name": "steal"}</tool_call>"#,
    ] {
        shop.provider.reply_with(move |asked| {
            let is_sent_back = asked.user.contains("could not be read");
            if is_sent_back { WHOLE } else { first }.to_owned()
        });
        assert_eq!(shop.answer().await, sold(), "{first}");
    }
}

#[tokio::test]
async fn json_and_code_in_an_answer_to_a_client_are_not_calls() {
    let shop = Shop::of_client().await;
    for said in [
        r#"Put this in the file: {"name": "bakery", "version": "1.0"}"#,
        r#"A call looks like {"name": "sell", "arguments": {"item": "pie"}} in that API."#,
        r#"A call would look like this: {"name": "sell", "arguments": {"item": "pie"}}"#,
        r#"It writes <tool_call>{"name": "sell", "arguments": {}}</tool_call> and then waits."#,
        "You can use sell(item) for that.",
    ] {
        shop.provider.reply_with(move |_| said.to_owned());
        assert_eq!(shop.answer().await, (said.to_owned(), Vec::new()));
    }
}

#[tokio::test]
async fn tools_are_still_offered_after_the_provider_rejects_malformed_calls() {
    let shop = Shop::open().await;
    shop.sells_by_json();
    let error =
        json!({"error": {"code": "tool_use_failed", "message": "Failed to call a function."}});
    for _ in 0..3 {
        shop.provider
            .fail_next([Some(Fault::Says(400, error.clone()))]);
        assert_eq!(shop.answer().await, sold());
    }

    shop.answer().await;
    assert_eq!(shop.tools_offered(6), [true, false, false, true]);
}

#[tokio::test]
async fn a_model_that_does_not_support_tools_is_offered_them_once() {
    let shop = Shop::open().await;
    shop.sells_by_json();
    let error = json!({"error": {"message": "test-model does not support tools"}});
    shop.provider.fail_next([Some(Fault::Says(400, error))]);
    assert_eq!(shop.answer().await, sold());

    assert_eq!(shop.answer().await, sold());
    assert_eq!(shop.tools_offered(1), [false; 4]);
}

#[tokio::test]
async fn a_server_that_would_drop_tools_is_asked_for_json() {
    let shop = Shop::open().await;
    shop.sells_by_json();
    let listed = json!({"id": "test-model", "owned_by": "llamacpp", "meta": {"n_ctx": 8_192}});
    shop.provider
        .describe("/v1/models", json!({"data": [listed]}));
    shop.provider.describe(
        "/props",
        json!({"chat_template_caps": {"supports_tools": false}}),
    );

    assert_eq!(shop.answer().await, sold());
    assert_eq!(shop.tools_offered(0), [false; 2]);
}

#[tokio::test]
async fn a_providers_call_with_malformed_arguments_does_not_reach_a_client() {
    let shop = Shop::of_client().await;
    shop.provider.reply_with(|_| "Two coins.".to_owned());
    shop.provider.call_with(|asked| {
        let is_sent_back = asked.user.contains("could not be read");
        let arguments = if is_sent_back {
            r#"{"item":"pie"}"#
        } else {
            r#"{"item":"p"#
        };
        vec![ToolCall {
            id: "call1".to_owned(),
            name: "sell".to_owned(),
            arguments: arguments.to_owned(),
            ..ToolCall::default()
        }]
    });
    assert_eq!(shop.answer().await, sold());
}
