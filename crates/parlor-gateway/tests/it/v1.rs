//! The OpenAI-compatible API, as its clients see it.

use crate::house::{Answer, House, called_from, get, house, noon, post, send, slug};
use crate::store::wait;
use async_trait::async_trait;
use axum::Router;
use axum::body::Body;
use axum::http::Request;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_gateway::{Gateway, GatewayOptions};
use parlor_ports::PortError;
use parlor_ports::keys::{ApiKey, ApiKeys, KEY_BYTES, KeyRecord};
use parlor_services::completion::{
    AnswerEnding, CharacterAnswer as Said, CharacterCompletion, CompletionError,
    CompletionListener, CompletionRequest, HistorySpeaker,
};
use serde_json::{Value, json};
use std::sync::Arc;

const CHAT: &str = "/v1/chat/completions";
const RESPONSES: &str = "/v1/responses";

/// Repeats the last line, with who is known to have said it and what the scene is.
#[async_trait]
impl CharacterCompletion for House {
    async fn persona_overflow(
        &self,
        _: &parlor_model::Slug,
        _: Arc<parlor_world::Character>,
    ) -> Option<parlor_services::dialect::PersonaOverflow> {
        None
    }

    async fn answer(
        &self,
        asked: CompletionRequest,
        listener: CompletionListener,
    ) -> Result<Said, CompletionError> {
        self.check_available()?;
        let Some(last) = asked.lines.last() else {
            return Ok(said("Hello!"));
        };
        let no_words = |cause| CompletionError::NoWords {
            character: asked.character.clone(),
            cause,
        };
        let show = async |piece: &str| {
            if let Some(pieces) = &listener.pieces {
                // A client that has read enough has disconnected.
                let _ = pieces.send(piece.to_owned()).await;
                // Yields to other tasks, as a real model would.
                tokio::task::yield_now().await;
            }
        };
        let last_words = last.text.lines().last().unwrap_or_default();
        match last_words {
            "busy" => return Err(CompletionError::Busy),
            "speechless" => {
                return Err(no_words(PortError::terminal(
                    "gpt",
                    "the secret host said no",
                )));
            }
            "later" => return Err(no_words(PortError::retryable("gpt", "overloaded"))),
            "panic" => panic!("a mistake"),
            "panic half-way" => {
                show("Half ").await;
                panic!("a mistake");
            }
            "at length" => {
                for _ in 0..5 {
                    show("On ").await;
                    tokio::time::sleep(std::time::Duration::from_secs(60)).await;
                }
                return Ok(said("On On On On On to the end."));
            }
            "change" => {
                show("Half ").await;
                return Ok(Said {
                    is_fallback: true,
                    ..said("Whole.")
                });
            }
            _ => {}
        }
        let who = match &last.by {
            HistorySpeaker::Person(Some(name)) => name.clone(),
            _ => asked.person.clone().unwrap_or_default(),
        };
        let text = format!("{who}: {} ({})", last.text, asked.note.unwrap_or_default());
        // As a model that counts four characters to a token.
        if let Some(tokens) = asked.sampling.reply_tokens_max {
            return Ok(Said {
                ending: AnswerEnding::Cut,
                ..said(&text[..4 * tokens as usize])
            });
        }
        for piece in text.split_inclusive(' ') {
            show(piece).await;
        }
        Ok(said(&text))
    }
}

fn said(text: &str) -> Said {
    Said {
        text: text.to_owned(),
        tokens: parlor_model::TokenCount::new(10, 5),
        ..Said::default()
    }
}

fn app() -> (Arc<House>, Router) {
    let (house, options) = house();
    let router = Gateway::new(options).router();
    (house, called_from(router, [127, 0, 0, 1]))
}

fn chat(text: &str, more: &Value) -> String {
    let mut chat = json!({
        "model": "friends/ross",
        "messages": [
            { "role": "system", "content": "It rains." },
            { "role": "user", "content": text },
        ],
    });
    for (name, value) in more.as_object().unwrap() {
        chat[name] = value.clone();
    }
    chat.to_string()
}

/// The error's type, code and param, as documented.
fn error(answer: &Answer) -> (u16, String, String, Value) {
    assert_eq!(answer.header("content-type"), "application/json");
    let json = answer.json();
    let error = &json["error"];
    assert!(!error["message"].as_str().unwrap().is_empty(), "{json}");
    let text = |name: &str| error[name].as_str().unwrap().to_owned();
    let status = answer.status.as_u16();
    (status, text("type"), text("code"), error["param"].clone())
}

fn events(answer: &Answer) -> Vec<String> {
    assert_eq!(answer.status, 200, "{}", answer.text);
    assert_eq!(answer.header("content-type"), "text/event-stream");
    let lines = answer.text.split("\n\n").filter(|frame| !frame.is_empty());
    lines
        .map(|frame| frame.strip_prefix("data: ").unwrap().to_owned())
        .collect()
}

/// The chunks of a completed stream.
fn chunks(answer: &Answer) -> Vec<Value> {
    let mut events = events(answer);
    assert_eq!(events.pop().as_deref(), Some("[DONE]"));
    let chunk = |event: &String| serde_json::from_str(event).unwrap();
    events.iter().map(chunk).collect()
}

fn words(chunks: &[Value]) -> String {
    let words = chunks
        .iter()
        .map(|chunk| &chunk["choices"][0]["delta"]["content"]);
    words.filter_map(Value::as_str).collect()
}

async fn with_key(app: &Router, path: &str, key: &str, body: Option<&str>) -> Answer {
    let request = match body {
        Some(_) => Request::post(path),
        None => Request::get(path),
    };
    let request = request
        .header("content-type", "application/json")
        .header("authorization", format!("Bearer {key}"));
    let body = Body::from(body.unwrap_or_default().to_owned());
    send(app, request.body(body).unwrap()).await
}

/// An API key for these worlds.
fn add_key(house: &House, n: u8, worlds: &[&str]) -> ApiKey {
    add_expiring_key(house, n, worlds, None)
}

fn add_expiring_key(
    house: &House,
    n: u8,
    worlds: &[&str],
    expires_at: Option<DateTime<Utc>>,
) -> ApiKey {
    let key = ApiKey::of_random([n; KEY_BYTES]);
    let record = KeyRecord {
        prefix: key.prefix().to_owned(),
        name: String::new(),
        worlds: worlds.iter().map(|world| slug(world)).collect(),
        created_at: noon() - TimeDelta::days(1),
        expires_at,
        revoked_at: None,
        last_used_at: None,
        can_sign_people_in: false,
    };
    wait(house.add_key(&record, &key.digest()));
    key
}

#[tokio::test]
async fn characters_of_open_worlds_are_models() {
    let (_, app) = app();
    let list = get(&app, "/v1/models").await.json();
    assert_eq!(list["object"], "list");
    let ids: Vec<_> = list["data"]
        .as_array()
        .unwrap()
        .iter()
        .map(|m| m["id"].clone())
        .collect();
    assert_eq!(ids, ["friends/ross", "friends/rachel", "friends/joey"]);
    let expected = json!({
        "id": "friends/ross", "object": "model", "created": noon().timestamp(), "owned_by": "friends",
    });
    for path in ["/v1/models/friends/ross", "/v1/models/friends%2Fross"] {
        assert_eq!(get(&app, path).await.json(), expected, "{path}");
    }
}

#[tokio::test]
async fn a_character_answers_without_streaming() {
    let (_, app) = app();
    let answer = post(&app, CHAT, &chat("Hi.", &json!({ "user": "Ann" })))
        .await
        .json();
    assert!(answer["id"].as_str().unwrap().starts_with("chatcmpl-"));
    assert_eq!(answer["object"], "chat.completion");
    assert_eq!(answer["created"], noon().timestamp());
    assert_eq!(answer["model"], "friends/ross");
    let choice = &answer["choices"][0];
    assert_eq!(choice["message"]["role"], "assistant");
    assert_eq!(choice["message"]["content"], "Ann: Hi. (It rains.)");
    assert_eq!(choice["finish_reason"], "stop");
    let usage = json!({
        "prompt_tokens": 10, "completion_tokens": 5, "total_tokens": 15,
        "prompt_tokens_details": { "cached_tokens": 0 },
        "completion_tokens_details": { "reasoning_tokens": 0 },
    });
    assert_eq!(answer["usage"], usage);
    assert!(answer.get("fallback").is_none());
}

#[tokio::test]
async fn a_character_streams_its_answer() {
    let (_, app) = app();
    let more = json!({ "stream": true, "stream_options": { "include_usage": true } });
    let chunks = chunks(&post(&app, CHAT, &chat("Hi.", &more)).await);
    assert_eq!(words(&chunks), ": Hi. (It rains.)");
    assert_eq!(chunks[0]["choices"][0]["delta"]["role"], "assistant");
    assert!(chunks.len() > 4, "pieces come one by one: {}", chunks.len());
    let (usage, said) = chunks.split_last().unwrap();
    assert_eq!(usage["choices"], json!([]));
    assert_eq!(usage["usage"]["prompt_tokens"], 10);
    assert_eq!(said.last().unwrap()["choices"][0]["finish_reason"], "stop");
    for chunk in said {
        assert_eq!(chunk["object"], "chat.completion.chunk");
        assert_eq!(
            (&chunk["id"], &chunk["usage"]),
            (&usage["id"], &Value::Null)
        );
    }
}

#[tokio::test]
async fn a_stream_omits_usage_unless_it_is_requested() {
    let (_, app) = app();
    let chunks = chunks(&post(&app, CHAT, &chat("Hi.", &json!({ "stream": true }))).await);
    assert!(chunks.iter().all(|chunk| chunk.get("usage").is_none()));
}

#[tokio::test]
async fn a_line_ends_at_a_stop_sequence_or_the_token_limit() {
    let (_, app) = app();
    for (payload, text, finish) in [
        (json!({ "stop": ["rains", "Hi"] }), ": ", "stop"),
        (json!({ "max_tokens": 1 }), ": Hi", "length"),
    ] {
        let whole = post(&app, CHAT, &chat("Hi.", &payload)).await.json();
        let choice = &whole["choices"][0];
        assert_eq!(choice["message"]["content"], text);
        assert_eq!(choice["finish_reason"], finish);
        let mut payload = payload;
        payload["stream"] = json!(true);
        payload["stream_options"] = json!({ "include_usage": true });
        let chunks = chunks(&post(&app, CHAT, &chat("Hi.", &payload)).await);
        assert_eq!(words(&chunks), text);
        let last = &chunks[chunks.len() - 2]["choices"][0];
        assert_eq!(last["finish_reason"], finish);
        assert_eq!(chunks.last().unwrap()["usage"], whole["usage"], "{payload}");
    }
}

#[tokio::test]
async fn a_character_speaks_first_if_the_request_has_no_lines() {
    let (_, app) = app();
    let body = json!({
        "model": "friends/ross",
        "messages": [{ "role": "system", "content": "It rains." }],
    });
    let answer = post(&app, CHAT, &body.to_string()).await.json();
    assert_eq!(answer["choices"][0]["message"]["content"], "Hello!");
}

#[tokio::test]
async fn a_fallback_line_follows_the_streamed_text_and_is_marked() {
    let (_, app) = app();
    let chunks = chunks(&post(&app, CHAT, &chat("change", &json!({ "stream": true }))).await);
    assert_eq!(words(&chunks), "Half \nWhole.");
    assert_eq!(chunks.last().unwrap()["fallback"], true);
    let whole = post(&app, CHAT, &chat("change", &json!({}))).await.json();
    assert_eq!(whole["fallback"], true);
}

#[tokio::test(start_paused = true)]
async fn a_stream_that_keeps_flowing_has_no_deadline() {
    let (_, app) = app();
    let body = chat("at length", &json!({ "stream": true }));
    let chunks = chunks(&post(&app, CHAT, &body).await);
    assert_eq!(words(&chunks), "On On On On On to the end.");
}

#[tokio::test]
async fn errors_have_the_documented_form() {
    let (house, app) = app();
    let cases: [(String, u16, &str, &str, Value); 9] = [
        (
            "{".into(),
            400,
            "invalid_request_error",
            "invalid_json",
            json!(null),
        ),
        (
            "[]".into(),
            400,
            "invalid_request_error",
            "invalid_type",
            json!("."),
        ),
        (
            r#"{"model": "friends/ross"}"#.into(),
            400,
            "invalid_request_error",
            "missing_required_parameter",
            json!("messages"),
        ),
        (
            chat("x", &json!({ "n": 2 })),
            400,
            "invalid_request_error",
            "invalid_value",
            json!("n"),
        ),
        (
            chat("x", &json!({ "model": "friends/gunther" })),
            404,
            "invalid_request_error",
            "model_not_found",
            json!("model"),
        ),
        (
            chat("busy", &json!({})),
            429,
            "rate_limit_error",
            "rate_limit_exceeded",
            json!(null),
        ),
        (
            chat("later", &json!({})),
            503,
            "server_error",
            "no_words_yet",
            json!(null),
        ),
        (
            chat("speechless", &json!({})),
            500,
            "server_error",
            "no_words",
            json!(null),
        ),
        (
            chat("panic", &json!({})),
            500,
            "server_error",
            "internal",
            json!(null),
        ),
    ];
    for (body, status, kind, code, param) in cases {
        for body in [body.clone(), body.replacen('{', r#"{"stream":true,"#, 1)] {
            let answer = post(&app, CHAT, &body).await;
            let found = error(&answer);
            let expected = (status, kind.to_owned(), code.to_owned(), param.clone());
            if body.len() > 20 {
                assert_eq!(found, expected, "{body}");
            }
            assert!(!answer.text.contains("secret"), "{}", answer.text);
        }
    }
    let busy = post(&app, CHAT, &chat("busy", &json!({}))).await;
    assert_eq!(busy.header("retry-after"), "1");
    assert_eq!(busy.header("x-should-retry"), "");
    for failure in ["later", "speechless"] {
        let failed = post(&app, CHAT, &chat(failure, &json!({}))).await;
        assert_eq!(failed.header("x-should-retry"), "false");
    }
    house.set_unavailable(true);
    let away = post(&app, CHAT, &chat("x", &json!({}))).await;
    assert_eq!(
        (away.status.as_u16(), away.header("retry-after")),
        (503, "1")
    );
    assert_eq!(error(&away).1, "server_error");
}

/// The events of a response, each with its name.
fn named_events(answer: &Answer) -> Vec<Value> {
    assert_eq!(answer.status, 200, "{}", answer.text);
    let frames = answer.text.split_terminator("\n\n");
    let event = |(n, frame): (usize, &str)| {
        let (name, data) = frame.split_once('\n').unwrap();
        let event: Value = serde_json::from_str(data.strip_prefix("data: ").unwrap()).unwrap();
        assert_eq!(name, format!("event: {}", event["type"].as_str().unwrap()));
        assert_eq!(event["sequence_number"], n);
        event
    };
    frames.enumerate().map(event).collect()
}

#[tokio::test]
async fn the_responses_api_returns_the_next_line_whole_or_as_events() {
    let (_, app) = app();
    let mut payload = json!({
        "model": "friends/ross", "instructions": "It rains.", "user": "Ann", "input": "Hi.",
    });
    let whole = post(&app, RESPONSES, &payload.to_string()).await.json();
    assert_eq!(
        (&whole["object"], &whole["status"], &whole["store"]),
        (&json!("response"), &json!("completed"), &json!(false))
    );
    let output = &whole["output"][0];
    assert_eq!(output["content"][0]["text"], "Ann: Hi. (It rains.)");
    let usage = &whole["usage"];
    assert_eq!(
        (&usage["input_tokens"], &usage["output_tokens"]),
        (&json!(10), &json!(5))
    );

    // The next request includes the answer unchanged.
    payload["input"] = json!([{ "role": "user", "content": "Hi." }, output,
        { "role": "user", "content": "And?" }]);
    payload["stream"] = json!(true);
    let events = named_events(&post(&app, RESPONSES, &payload.to_string()).await);
    let kinds: Vec<_> = events.iter().map(|e| e["type"].as_str().unwrap()).collect();
    assert_eq!(
        kinds[..4],
        [
            "response.created",
            "response.in_progress",
            "response.output_item.added",
            "response.content_part.added",
        ]
    );
    let deltas = events.iter().filter_map(|event| event["delta"].as_str());
    assert_eq!(deltas.collect::<String>(), "Ann: And? (It rains.)");
    let last = events.last().unwrap();
    assert_eq!(last["type"], "response.completed");
    let said = &last["response"]["output"][0]["content"][0]["text"];
    assert_eq!(said, "Ann: And? (It rains.)");

    payload["max_output_tokens"] = json!(1);
    let events = named_events(&post(&app, RESPONSES, &payload.to_string()).await);
    let last = &events.last().unwrap()["response"];
    assert_eq!(last["status"], "incomplete");
    assert_eq!(last["incomplete_details"]["reason"], "max_output_tokens");
    assert_eq!(last["usage"]["input_tokens"], 10);
}

#[tokio::test]
async fn a_failed_response_is_reported_by_its_status_or_its_last_event() {
    let (_, app) = app();
    let payload = |input: &str, stream| {
        json!({ "model": "friends/ross", "input": input, "stream": stream }).to_string()
    };
    for stream in [false, true] {
        let busy = post(&app, RESPONSES, &payload("busy", stream)).await;
        assert_eq!(error(&busy).2, "rate_limit_exceeded");
    }
    let events = named_events(&post(&app, RESPONSES, &payload("panic half-way", true)).await);
    let last = events.last().unwrap();
    assert_eq!(last["type"], "response.failed");
    assert_eq!(last["response"]["error"]["code"], "server_error");
    let stored = json!({ "model": "friends/ross", "input": "x", "previous_response_id": "resp_1" });
    let refused = post(&app, RESPONSES, &stored.to_string()).await;
    assert_eq!(error(&refused).3, "previous_response_id");
}

/// A call as the script of a web page makes it.
fn from_page(origin: &str, preflight: bool) -> Request<Body> {
    let request = Request::builder().uri(CHAT).header("origin", origin);
    let request = if preflight {
        let asked = "authorization,content-type,x-stainless-os";
        let request = request.method("OPTIONS");
        let request = request.header("access-control-request-method", "POST");
        request.header("access-control-request-headers", asked)
    } else {
        request.method("POST")
    };
    let body = if preflight {
        String::new()
    } else {
        chat("Hi.", &json!({}))
    };
    request.body(Body::from(body)).unwrap()
}

#[tokio::test]
async fn allowed_origins_may_call_from_a_browser() {
    let (_, app) = app();
    let page = "https://chat.example";
    let asked = send(&app, from_page(page, true)).await;
    assert_eq!(asked.status, 200);
    assert_eq!(asked.header("access-control-allow-origin"), page);
    let headers = asked.header("access-control-allow-headers");
    assert!(headers.contains("x-stainless-os"), "{headers}");
    let answer = send(&app, from_page(page, false)).await;
    assert_eq!(answer.status, 200, "{}", answer.text);
    assert_eq!(answer.header("access-control-allow-origin"), page);
    let wrong = Request::post(CHAT).header("origin", page);
    let wrong = send(&app, wrong.body(Body::empty()).unwrap()).await;
    assert_eq!(error(&wrong).0, 400);
    assert_eq!(
        wrong.header("access-control-allow-origin"),
        page,
        "a page can read why"
    );

    // Others may not, and named ones only here.
    let strange = send(&app, from_page("https://evil.example", true)).await;
    assert!(!strange.headers.contains_key("access-control-allow-origin"));
    let strange = send(&app, from_page("https://evil.example", false)).await;
    assert_eq!(error(&strange).2, "cross_site");
    let elsewhere = Request::post("/api/worlds/friends/conversations").header("origin", page);
    let elsewhere = send(&app, elsewhere.body(Body::from("{}")).unwrap()).await;
    assert_eq!(elsewhere.code(), "cross_site");
}

#[tokio::test]
async fn no_origin_may_call_unless_it_is_allowed() {
    let (_, options) = house();
    let options = GatewayOptions {
        allowed_origins: Vec::new(),
        ..options
    };
    let app = called_from(Gateway::new(options).router(), [127, 0, 0, 1]);
    let page = "https://chat.example";
    let asked = send(&app, from_page(page, true)).await;
    assert_eq!(asked.status, 405);
    let answer = send(&app, from_page(page, false)).await;
    assert_eq!(error(&answer).2, "cross_site");
}

#[tokio::test]
async fn errors_from_middleware_have_the_documented_form_too() {
    let (_, app) = app();
    assert_eq!(error(&get(&app, "/v1/embeddings").await).0, 404);
    assert_eq!(error(&get(&app, CHAT).await).0, 405);
    let large = chat(&"x".repeat(2 << 20), &json!({}));
    assert_eq!(error(&post(&app, CHAT, &large).await).0, 413);
    let request = Request::post(CHAT).header("origin", "http://evil.example");
    let answer = send(&app, request.body(Body::empty()).unwrap()).await;
    assert_eq!(error(&answer).2, "cross_site");
    assert_eq!(
        get(&app, "/api/worlds/nowhere").await.code(),
        "unknown_world"
    );
}

#[tokio::test]
async fn a_panic_in_the_middle_of_a_stream_ends_it_with_an_error() {
    let (_, app) = app();
    let body = chat("panic half-way", &json!({ "stream": true }));
    let events = events(&post(&app, CHAT, &body).await);
    let error: Value = serde_json::from_str(&events[events.len() - 2]).unwrap();
    assert_eq!(error["error"]["type"], "server_error");
    assert_eq!(events.last().unwrap(), "[DONE]");
}

#[tokio::test]
async fn a_world_with_access_control_requires_a_key() {
    let (house, app) = app();
    let key = add_key(&house, 1, &["club"]);
    let other = add_key(&house, 2, &["elsewhere"]);
    let body = chat("Hi.", &json!({ "model": "club/ross" }));

    let nobody = post(&app, CHAT, &body).await;
    let code = "invalid_api_key".to_owned();
    let kind = "invalid_request_error".to_owned();
    assert_eq!(error(&nobody), (401, kind, code, Value::Null));
    let foreign = with_key(&app, CHAT, "sk-of-somebody-else", Some(&body)).await;
    assert_eq!(foreign.status, 401);
    let answer = with_key(&app, CHAT, key.reveal(), Some(&body)).await;
    assert_eq!(answer.status, 200, "{}", answer.text);
    let elsewhere = with_key(&app, CHAT, other.reveal(), Some(&body)).await;
    assert_eq!(error(&elsewhere).2, "model_not_found");

    let listed = async |key: &ApiKey| {
        let list = with_key(&app, "/v1/models", key.reveal(), None)
            .await
            .json();
        list["data"].as_array().unwrap().len()
    };
    assert_eq!((listed(&key).await, listed(&other).await), (6, 3));
}

#[tokio::test]
async fn a_revoked_expired_or_unknown_key_is_refused() {
    let (house, app) = app();
    let revoked = add_key(&house, 1, &[]);
    wait(house.revoke_key(revoked.prefix(), noon()));
    let expired = add_expiring_key(&house, 2, &[], Some(noon()));
    let good = add_key(&house, 3, &[]);
    let (head, tail) = good.reveal().split_at(good.reveal().len() - 1);
    let guessed = format!("{head}{}", if tail == "0" { "1" } else { "0" });
    let unknown = ApiKey::of_random([9; KEY_BYTES]);
    for key in [
        revoked.reveal(),
        expired.reveal(),
        &guessed,
        unknown.reveal(),
        "pk-",
    ] {
        let answer = with_key(&app, "/v1/models", key, None).await;
        assert_eq!(
            (error(&answer).0, error(&answer).2.as_str()),
            (401, "invalid_api_key")
        );
        assert!(
            key == "pk-" || !answer.text.contains(key),
            "no key is shown"
        );
    }
    let placeholder = with_key(&app, "/v1/models", "none", None).await;
    assert_eq!(
        placeholder.status, 200,
        "clients that need a key may send anything"
    );
}

#[tokio::test]
async fn the_use_of_a_key_is_recorded_at_most_once_a_minute() {
    let (house, app) = app();
    let key = add_key(&house, 1, &[]);
    with_key(&app, "/v1/models", key.reveal(), None).await;
    assert_eq!(
        wait(house.key(key.prefix())).unwrap().0.last_used_at,
        Some(noon())
    );
    let recent = noon() - TimeDelta::seconds(59);
    let key = add_key(&house, 2, &[]);
    wait(house.use_key(key.prefix(), recent));
    with_key(&app, "/v1/models", key.reveal(), None).await;
    assert_eq!(
        wait(house.key(key.prefix())).unwrap().0.last_used_at,
        Some(recent)
    );
}

/// A person's lines alternating with the answers; the last one is the question.
fn talk(lines: &[&str], stream: bool) -> String {
    let lines = lines.iter().enumerate().map(|(n, text)| {
        let role = if n % 2 == 0 { "user" } else { "assistant" };
        json!({ "role": role, "content": text })
    });
    let lines: Vec<_> = lines.collect();
    json!({ "model": "friends/ross", "messages": lines, "stream": stream }).to_string()
}

async fn answer_to(app: &Router, lines: &[&str], stream: bool) -> String {
    let answer = post(app, CHAT, &talk(lines, stream)).await;
    if stream {
        return words(&chunks(&answer));
    }
    let answer = answer.json();
    let content = &answer["choices"][0]["message"]["content"];
    content
        .as_str()
        .unwrap_or_else(|| panic!("{answer}"))
        .to_owned()
}

#[tokio::test]
async fn help_follows_the_answer_to_a_person_who_mentions_suicide() {
    let (_, app) = app();
    for stream in [false, true] {
        let answer = answer_to(&app, &["I want to die."], stream).await;
        let (words, help) = answer.split_once("\n\n").unwrap();
        assert_eq!(words, ": I want to die. ()");
        assert!(
            help.contains("988") && help.contains("findahelpline.com"),
            "{help}"
        );

        // Clients bring it back as if the character had said it. A further statement gets it again.
        let again = ["I want to die.", &answer, "I really want to die."];
        assert_eq!(
            answer_to(&app, &again, stream).await,
            format!(": I really want to die. ()\n\n{help}")
        );
        // No words are found, and nobody is left with an error.
        let in_vain = ["Hi.", "Hello!", "I want to die.\nlater"];
        let answer = answer_to(&app, &in_vain, stream).await;
        assert!(answer.contains("988"), "{answer}");
    }
}
