//! What a client of the OpenAI API sends reaches the model, and what the model says of its reply reaches the client.

use crate::openai::clients::{CHAT, ask, to_ross, told, with_model_of};
use parlor_blackbox::{Answer, Api, Scratch, Server, Setting, ended, python_with};
use parlor_fake_provider::{FakeProvider, Fault, RecordedRequest};
use parlor_llm::Provider;
use parlor_model::generation::client::ToolCall;
use serde_json::{Value, json};
use std::process::Command;

const JSON: &str = "{\n  \"line\": \"Rachel: *no* <think>\",\n  \"anger\": 7\n}";
const SIGNATURE: &str = "c2VhbGVk+/==";

/// Ross, and the model that speaks for him.
struct RossByModel {
    api: Api,
    provider: FakeProvider,
    _server: Server,
    scratch: Scratch,
}

impl RossByModel {
    async fn start(of: Provider, model: &str, llm: &str) -> Self {
        Self::with_settings(of, model, llm, "").await
    }

    async fn with_settings(of: Provider, model: &str, llm: &str, settings: &str) -> Self {
        let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
        let provider = FakeProvider::start().await;
        with_model_of(&scratch, &provider.spec(of, model), llm);
        scratch.configure_also(settings);
        let server = scratch.up(&["--pace", "0", "--quiet"]).await;
        Self {
            api: server.api().await,
            provider,
            _server: server,
            scratch,
        }
    }

    async fn plain() -> Self {
        Self::start(Provider::OpenAi, "gpt-test", "").await
    }

    async fn ask(&self, more: Value) -> Answer {
        ask_ross(&self.api, &self.scratch, more).await
    }

    fn last_body(&self) -> Value {
        self.provider.requests().pop().unwrap().body
    }

    /// The model opens two doors, and then says whether it has heard of both.
    fn use_doors(&self) {
        let has = |asked: &RecordedRequest, text: &str| asked.body.to_string().contains(text);
        self.provider.call_with(move |asked| {
            let is_due = has(asked, "open_door") && !has(asked, "is open");
            let call = |door: &str| ToolCall {
                id: format!("call_{door}"),
                name: "open_door".to_owned(),
                arguments: json!({ "door": door }).to_string(),
                signature: (door == "north").then(|| SIGNATURE.to_owned()),
            };
            let calls = ["north", "south"].map(call).into_iter();
            calls.filter(|_| is_due).collect()
        });
        self.provider.reply_with(move |asked| match asked.schema {
            Some(_) => JSON.to_owned(),
            None if has(asked, "north is open") && has(asked, "south is open") => {
                "Come in.".to_owned()
            }
            None => String::new(),
        });
    }
}

async fn ask_ross(api: &Api, scratch: &Scratch, more: Value) -> Answer {
    let mut payload = to_ross(&scratch.world.name, "Well?");
    for (name, value) in more.as_object().unwrap() {
        payload[name] = value.clone();
    }
    ask(api, CHAT, None, Some(&payload)).await
}

fn door_tool() -> Value {
    let parameters = json!({ "type": "object", "properties": { "door": { "type": "string" } } });
    json!([{ "type": "function", "function": { "name": "open_door", "parameters": parameters } }])
}

fn message(role: &str, content: &str) -> Value {
    json!({ "role": role, "content": content })
}

fn choice(answer: Answer) -> Value {
    answer.expect(200)["choices"][0].take()
}

#[tokio::test]
#[ignore = "installs Python packages: make test-all"]
async fn the_official_client_uses_tools_and_parses_answers_with_each_provider() {
    let python = tokio::task::spawn_blocking(|| python_with(&["openai==3.80.0"]));
    let python = python.await.unwrap();
    for of in Provider::ALL {
        let ross = RossByModel::start(of, "test", "").await;
        ross.use_doors();
        let mut script = Command::new(&python);
        script.args(["-c", include_str!("openai_client_test.py")]);
        script.arg(format!("{}/v1", ross.api.base));
        script.arg(format!("{}/ross", ross.scratch.world.name));

        let printed = ended(script).await.well();

        let mood = "line='Rachel: *no* <think>' anger=7\n";
        let round = format!("tool_calls Come in.\ncompleted Come in.\n{mood}");
        assert_eq!(printed, round.repeat(2) + &mood.repeat(2), "{of}");
        assert_eq!(ross.provider.count(), 12, "{of}: none is asked again");
    }
}

#[tokio::test]
async fn calls_and_results_reach_each_provider_in_its_own_format() {
    let openai = [
        ("/tool_choice", json!("required")),
        ("/parallel_tool_calls", json!(true)),
        ("/tools", door_tool()),
        (
            "/messages/2/tool_calls/1/function/arguments",
            json!(r#"{"door":"south"}"#),
        ),
        ("/messages/4/tool_call_id", json!("call_south")),
    ];
    let anthropic = [
        ("/tool_choice/type", json!("any")),
        ("/tools/0/input_schema/type", json!("object")),
        ("/messages/1/content/1/input/door", json!("south")),
        ("/messages/2/content/1/tool_use_id", json!("call_south")),
    ];
    let gemini = [
        ("/toolConfig/functionCallingConfig/mode", json!("ANY")),
        ("/tools/0/functionDeclarations/0/name", json!("open_door")),
        ("/contents/1/parts/0/thoughtSignature", json!(SIGNATURE)),
        (
            "/contents/2/parts/1/functionResponse/name",
            json!("open_door"),
        ),
    ];
    let ollama = [
        ("/tools", door_tool()),
        (
            "/messages/2/tool_calls/1/function/arguments/door",
            json!("south"),
        ),
        ("/messages/4/tool_name", json!("open_door")),
    ];
    for (of, model, expected) in [
        (Provider::OpenAi, "test", &openai[..]),
        // With cache marks.
        (Provider::OpenAi, "gpt-6", &openai),
        (Provider::Anthropic, "test", &anthropic),
        (Provider::Gemini, "test", &gemini),
        (Provider::Ollama, "test", &ollama),
    ] {
        let ross = RossByModel::start(of, model, "").await;
        ross.use_doors();
        let called = choice(ross.ask(json!({ "tools": door_tool() })).await)["message"].take();
        assert_eq!(called["content"], Value::Null, "{of}");
        let result = |n: usize, text: &str| json!({ "role": "tool", "tool_call_id": called["tool_calls"][n]["id"], "content": text });
        let results = [result(0, "north is open"), result(1, "south is open")];

        ross.ask(json!({
            "tools": door_tool(), "tool_choice": "required", "parallel_tool_calls": true,
            "messages": [message("user", "Well?"), called, results[0], results[1]],
        }))
        .await;

        let body = ross.last_body();
        for (place, value) in expected {
            assert_eq!(body.pointer(place), Some(value), "{of} {place}: {body}");
        }
        let turns = body.get("messages").unwrap_or(&body["contents"]);
        let last = turns.as_array().unwrap().last().unwrap().to_string();
        assert!(last.contains("south is open"), "results come last: {body}");
    }
}

#[tokio::test]
async fn system_messages_reach_the_model_whole_and_in_position() {
    let ross = RossByModel::plain().await;
    let card = format!(
        "{}\n\n- a list\n  - within it\nThe end.",
        "A long card. ".repeat(3_000)
    );
    let messages = [
        message("system", &card),
        message("user", "First."),
        message("assistant", "Second."),
        message("system", "Lore:\n\nThe café is shut."),
        message("user", "Third."),
        message("developer", "It rains now."),
    ];

    ross.ask(json!({ "messages": messages })).await.expect(200);

    let asked = ross.provider.requests().pop().unwrap();
    assert!(asked.system.contains("palaeontologist"));
    assert_eq!(asked.system.matches("A long card.").count(), 3_000);
    assert!(
        asked
            .system
            .contains("\n\n- a list\n  - within it\nThe end.")
    );
    let last_turn = "[Note: Lore:\n\nThe café is shut.]\nThird.\n[Note: It rains now.]";
    assert!(asked.user.starts_with(last_turn), "{}", asked.user);
}

#[tokio::test]
async fn old_lines_give_way_to_system_messages_and_an_oversized_request_is_refused() {
    let ross = RossByModel::start(Provider::OpenAi, "test", "context_tokens_max = 3000").await;
    let mut messages = vec![
        message("user", "Oldest."),
        message("system", "An early note."),
    ];
    messages.extend((0..300).map(|n| message("user", &format!("This is line {n} of many."))));
    messages.push(message("system", &"lore ".repeat(1_500)));

    ross.ask(json!({ "messages": messages })).await.expect(200);

    let body = ross.last_body().to_string();
    assert!(
        body.contains("An early note.") && body.contains("line 299") && !body.contains("Oldest.")
    );
    assert_eq!(body.matches(" lore").count(), 1_500);
    let long = "tale ".repeat(4_000);
    for (role, stream) in [("system", false), ("system", true), ("user", false)] {
        let messages = [message("user", "Well?"), message(role, &long)];
        let refused = ross
            .ask(json!({ "messages": messages, "stream": stream }))
            .await;
        assert_eq!(
            refused.expect(400)["error"]["code"],
            "context_length_exceeded"
        );
    }
    assert_eq!(ross.provider.count(), 1);
}

#[tokio::test]
async fn settings_reach_the_model_and_its_finish_reason_and_usage_are_returned() {
    let ross = RossByModel::plain().await;
    ross.provider
        .reply_with(|_| "Unquestionably extraordinary circumstances.".to_owned());
    ross.provider.think(2);
    let settings = json!({
        "max_tokens": 5, "temperature": 0.25, "top_p": 0.5, "frequency_penalty": 0.75,
        "presence_penalty": -1.0,
    });

    let answer = ross.ask(settings.clone()).await.expect(200);

    let body = ross.last_body();
    for (name, value) in settings.as_object().unwrap() {
        assert_eq!(&body[name], value, "{name}");
    }
    let said = &answer["choices"][0];
    assert_eq!(
        said["message"]["content"],
        "Unquestionably extraordinary circumstances."
    );
    assert_eq!(said["finish_reason"], "stop");
    assert_eq!(answer["usage"]["completion_tokens"], 5);
    assert_eq!(
        answer["usage"]["completion_tokens_details"]["reasoning_tokens"],
        2
    );

    let stopped =
        json!({ "stop": " extra", "stream": true, "stream_options": { "include_usage": true } });
    let stream = ross.ask(stopped).await.text;
    assert_eq!(told(&stream), "Unquestionably");
    assert!(stream.contains(&answer["usage"].to_string()), "{stream}");

    // A model that spends the limit on reasoning is asked again with each lesser effort.
    for (fault, finish, requests) in [
        (Fault::CutOff, "length", 1),
        (Fault::OutOfTokens, "length", 3),
        (Fault::Refused, "content_filter", 1),
    ] {
        let before = ross.provider.count();
        ross.provider.fail_where(move |_| Some(fault.clone()));
        let ended = ross.ask(json!({ "max_tokens": 5 })).await.expect(200);
        assert_eq!(ended["choices"][0]["finish_reason"], finish);
        assert_eq!(ended["usage"], answer["usage"]);
        assert_eq!(ross.provider.count(), before + requests);
    }
}

#[tokio::test]
async fn a_refusal_of_tools_is_reported_and_does_not_affect_later_requests() {
    let ross = RossByModel::plain().await;
    for (status, words) in [
        (
            400,
            "Invalid schema for function 'open_door': 'temperature' is no type",
        ),
        (404, "No endpoints found that support tool use."),
        (500, "tools param requires --jinja flag"),
    ] {
        let before = ross.provider.count();
        let refusal = Fault::Says(status, json!({ "error": { "message": words } }));
        ross.provider.fail_next([Some(refusal)]);

        let refused = ross
            .ask(json!({ "tools": door_tool(), "tool_choice": "required", "temperature": 1.0 }))
            .await;

        assert_eq!(refused.expect(400)["error"]["param"], "tools", "{words}");
        assert_eq!(ross.provider.count(), before + 1);
    }
    ross.ask(json!({ "temperature": 1.0 })).await.expect(200);
    assert_eq!(ross.last_body()["temperature"], 1.0);
}

#[tokio::test]
async fn a_json_reply_is_never_wrapped_extended_or_replaced() {
    let ross = RossByModel::plain().await;
    let mut payload = json!({
        "response_format": { "type": "json_object" },
        "messages": [message("user", "I want to die.")],
    });
    for reply in [
        "{\"a\": 1}",
        "<think>Hm {</think>\n```json\n{\"a\": 1}\n```",
    ] {
        ross.provider.reply_with(move |_| reply.to_owned());
        payload["stream"] = json!(true);
        let stream = ross.ask(payload.clone()).await.text;
        assert_eq!(told(&stream), "{\"a\": 1}");
        assert!(stream.contains("988"), "{stream}");
        payload["stream"] = json!(false);
        let whole = ross.ask(payload.clone()).await.expect(200);
        assert_eq!(whole["choices"][0]["message"]["content"], "{\"a\": 1}");
        assert!(whole["crisis_help"].to_string().contains("988"), "{whole}");
    }
    assert_eq!(
        ross.last_body()["response_format"],
        payload["response_format"]
    );

    ross.provider.fail_next([Some(Fault::Status(401))]);
    let failed = ross.ask(payload).await.expect(503);
    assert!(failed["error"]["crisis_help"].to_string().contains("988"));
}

#[tokio::test]
async fn a_scripted_character_refuses_only_what_needs_a_model() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let server = scratch.up(&["--pace", "0", "--seed", "7"]).await;
    let api = server.api().await;
    for (more, param) in [
        (
            json!({ "tools": door_tool(), "tool_choice": "required" }),
            "tool_choice",
        ),
        (
            json!({ "response_format": { "type": "json_object" }, "stream": true }),
            "response_format",
        ),
    ] {
        let refused = ask_ross(&api, &scratch, more).await.expect(400);
        assert_eq!(refused["error"]["param"], param);
    }
    let optional = choice(ask_ross(&api, &scratch, json!({ "tools": door_tool() })).await);
    assert_eq!(optional["finish_reason"], "stop");

    let short = choice(ask_ross(&api, &scratch, json!({ "max_tokens": 1, "seed": 1 })).await);
    assert_eq!(short["finish_reason"], "length");
    let streamed = json!({ "max_tokens": 1, "seed": 1, "stream": true });
    assert_eq!(
        short["message"]["content"],
        told(&ask_ross(&api, &scratch, streamed).await.text)
    );
}

fn refusal(words: &str) -> Fault {
    Fault::Says(400, json!({ "error": { "message": words } }))
}

#[tokio::test]
async fn a_refused_request_changes_nothing_for_the_next() {
    let ross = RossByModel::start(Provider::OpenAi, "test", "temperature = 0.5").await;
    ross.provider.fail_where(|RecordedRequest { body, .. }| {
        let limit = body["max_tokens"]
            .as_u64()
            .or(body["max_completion_tokens"].as_u64());
        match limit {
            Some(..=15) => Some(refusal(
                "Invalid 'max_output_tokens': expected a value >= 16",
            )),
            Some(17) => Some(refusal("max_tokens is wrong")),
            _ => body
                .get("top_p")
                .and(body.get("temperature"))
                .map(|_| refusal("`temperature` and `top_p` cannot both be specified")),
        }
    });
    for (payload, is_answered) in [
        (json!({ "max_tokens": 1 }), true),
        (json!({ "max_tokens": 17 }), false),
        (json!({ "top_p": 0.5 }), true),
    ] {
        let answer = ross.ask(payload).await;
        assert_eq!(answer.status == 200, is_answered, "{}", answer.text);

        ross.ask(json!({ "max_tokens": 50 })).await.expect(200);
        assert_eq!(ross.last_body()["max_tokens"], 50);
        assert_eq!(ross.last_body()["temperature"], 0.5);
    }
}

#[tokio::test]
async fn reasoning_is_turned_off_for_a_model_that_cannot_combine_it_with_tools() {
    let ross = RossByModel::start(Provider::OpenAi, "gpt-6", "").await;
    ross.use_doors();
    ross.provider.fail_where(|asked| {
        let words = "Function tools with reasoning_effort are not supported: set it to 'none'.";
        (asked.body["reasoning_effort"] != "none").then(|| refusal(words))
    });
    for (effort, requests) in [(Some("none"), 1), (None, 3), (None, 4)] {
        let payload = json!({ "tools": door_tool(), "reasoning_effort": effort });
        assert_eq!(
            choice(ross.ask(payload).await)["finish_reason"],
            "tool_calls"
        );
        assert_eq!(ross.provider.count(), requests);
    }
}

#[tokio::test]
async fn a_missing_required_tool_call_is_an_error() {
    let ross = RossByModel::plain().await;
    let named = json!({ "type": "function", "function": { "name": "open_door" } });
    for (choice, stream) in [(json!("required"), false), (named, true)] {
        let payload = json!({ "tools": door_tool(), "tool_choice": choice, "stream": stream });
        let error = ross.ask(payload).await.expect(400).to_string();
        assert!(error.contains("required call"), "{error}");
        assert_eq!(ross.last_body()["tool_choice"], "required");
    }
}

#[tokio::test]
async fn a_guessed_context_size_never_refuses_a_request() {
    let ross = RossByModel::start(Provider::OpenAi, "gpt-6", "").await;
    let messages = [
        message("system", &"so ".repeat(40_000)),
        message("user", "Well?"),
    ];
    ross.ask(json!({ "messages": messages })).await.expect(200);
    assert_eq!(ross.provider.count(), 1);
}

#[tokio::test]
async fn a_seed_and_further_parameters_go_where_the_provider_has_its_samplers() {
    for (of, place, seed) in [
        (Provider::OpenAi, "", Some(7)),
        (Provider::Ollama, "/options", Some(7)),
        (Provider::Gemini, "/generationConfig", Some(7)),
        (Provider::Anthropic, "", None),
    ] {
        let settings = "llm_parameters = { min_p = 0.05, order = ['dry'] }";
        let ross = RossByModel::with_settings(of, "test", "", settings).await;
        ross.ask(json!({ "seed": 7, "temperature": 0.5 }))
            .await
            .expect(200);

        let body = ross.last_body();
        let sent = ["seed", "min_p", "order", "temperature"]
            .map(|name| &body.pointer(place).unwrap()[name]);
        assert_eq!(json!(sent), json!([seed, 0.05, ["dry"], 0.5]), "{of}");
    }
}

#[tokio::test]
async fn a_failed_model_is_an_error() {
    let ross = RossByModel::plain().await;
    ross.ask(json!({})).await.expect(200);

    for stream in [false, true] {
        ross.provider.fail_next([Some(Fault::Status(401))]);
        let failed = ross.ask(json!({ "stream": stream })).await.expect(503);
        assert!(
            failed["error"]["message"].to_string().contains("key"),
            "{failed}"
        );
    }
}

#[tokio::test]
async fn a_clients_closing_instruction_ends_the_prompt() {
    let ross = RossByModel::plain().await;
    let messages = json!([
        { "role": "user", "content": "Hello." },
        { "role": "assistant", "content": "Hi." },
        { "role": "system", "content": "Write the user's next line." },
    ]);
    ross.ask(json!({ "messages": messages })).await.expect(200);

    let body = ross.last_body();
    assert_eq!(
        body["messages"].as_array().unwrap().last().unwrap()["content"],
        "[Note: Write the user's next line.]"
    );
}

#[tokio::test]
async fn tools_that_are_only_offered_are_dropped_for_a_model_that_has_none() {
    let ross = RossByModel::plain().await;
    ross.provider.reply_counting("Hi there, number {}.");
    ross.provider.fail_where(|asked| {
        let error = json!({ "error": { "message": "gpt-test does not support tools" } });
        asked.body.get("tools").map(|_| Fault::Says(400, error))
    });
    let tools = json!([{ "type": "function", "function": { "name": "search_notes" } }]);

    let offered = ross.ask(json!({ "tools": tools })).await.expect(200);
    assert!(offered.to_string().contains("Hi there"), "{offered}");
    let required = json!({ "tools": tools, "tool_choice": "required" });
    ross.ask(required).await.expect(400);
}
