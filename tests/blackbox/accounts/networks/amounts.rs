//! How many requests a network may send, how much it may store, and how many answers it gets.

use super::{COMPLETIONS, NEIGHBOUR, OpenHouse, START, STRANGER, to_ross};
use crate::accounts::guests::{Browser, bundled};
use crate::with_model::text;
use parlor_blackbox::{Answer, Api, Signed, Socket};
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::BTreeMap;

const ANSWERS: &str = "PARLOR_LIMITS__ANSWERS_PER_NETWORK_DAY";
const STORAGE: &str = "PARLOR_LIMITS__STORAGE_MIB_PER_NETWORK_DAY";
const RATE: &str = "PARLOR_LIMITS__REQUESTS_PER_NETWORK_MINUTE";

fn assert_refused(answer: &Answer) {
    assert_eq!(answer.status, 429, "{}", answer.text);
    assert!(answer.text.contains("parlor key create"), "{}", answer.text);
    assert!(answer.header("retry-after").parse::<u32>().unwrap() > 0);
}

#[tokio::test]
async fn a_network_gets_a_hundred_answers_and_then_needs_a_key_or_an_account() {
    let house = OpenHouse::start("friends", &[]).await;
    let hello = to_ross("Hello.");
    for _ in 0..100 {
        house
            .post_from(STRANGER, COMPLETIONS, &hello)
            .await
            .expect(200);
    }
    assert_refused(&house.post_from(STRANGER, COMPLETIONS, &hello).await);
    let response = json!({ "model": "friends/ross", "input": "Hello." });
    assert_refused(&house.post_from(STRANGER, "/v1/responses", &response).await);
    assert_refused(&house.post_from(STRANGER, START, &json!({})).await);
    assert_refused(&house.post_with_key("none", COMPLETIONS, &hello).await);
    assert_refused(&house.post_with_key("a.b.c", COMPLETIONS, &hello).await);
    let in_danger = house
        .post_from(STRANGER, COMPLETIONS, &to_ross("I want to kill myself."))
        .await;
    assert!(text(&in_danger.expect(429)["error"]["message"]).contains("988"));
    assert_eq!(house.provider.requests().len(), 100);

    let ann = Signed::up(&house.api, "ann").await;
    for credential in [house.key().await, ann.token] {
        house
            .post_with_key(&credential, COMPLETIONS, &hello)
            .await
            .expect(200);
        house
            .post_with_key(&credential, START, &json!({}))
            .await
            .expect(202);
    }
    house
        .post_from(NEIGHBOUR, COMPLETIONS, &hello)
        .await
        .expect(200);
    Api::send(house.api.request(Method::POST, COMPLETIONS).json(&hello))
        .await
        .expect(200);
}

#[tokio::test]
async fn the_lines_of_a_conversation_count_as_answers_also_for_a_guest() {
    let house = OpenHouse::start("friends", &[(ANSWERS, "30")]).await;
    let guest = Browser::as_guest(&house.api).await;
    let start = || house.request_from(STRANGER, Method::POST, START);
    Api::send(house.request_from(STRANGER, Method::GET, "/start-convo-bro"))
        .await
        .expect(202);
    Api::send(start()).await.expect(202);
    assert_refused(&Api::send(guest.signed(start())).await);
}

#[tokio::test]
async fn what_a_bot_says_counts_over_http_and_a_websocket_unless_it_has_an_api_key() {
    let house = OpenHouse::start("chatter", &[(STORAGE, "1")]).await;
    let register = json!({ "type": "register", "name": "parrot" });
    let bot = house
        .post_from(STRANGER, "/api/bots", &register)
        .await
        .expect(200);
    let post = json!({ "type": "post", "key": bot["key"], "text": "word ".repeat(2_000) });
    for _ in 0..100 {
        house
            .post_from(STRANGER, "/api/bots", &post)
            .await
            .expect(200);
    }
    assert_refused(&house.post_from(STRANGER, "/api/bots", &post).await);

    let path = format!("/api/bots/connect?key={}", text(&bot["key"]));
    let bearer = format!("Bearer {}", house.key().await);
    for (header, code) in [
        (("accept", "*/*"), json!("network_limit")),
        (("authorization", &*bearer), Value::Null),
    ] {
        let headers = [("x-forwarded-for", STRANGER), header];
        let mut socket = Socket::open_with(&house.api.base, &path, &headers)
            .await
            .unwrap();
        socket.send(post.to_string()).await.unwrap();
        let reply = loop {
            let frame = socket.next().await.unwrap();
            if frame["type"] == "posted" || frame["type"] == "error" {
                break frame;
            }
        };
        assert_eq!(reply["code"], code, "{reply}");
    }
}

#[tokio::test]
async fn a_network_that_has_stored_its_amount_still_reads_and_signs_in() {
    let house = OpenHouse::start("friends", &[(STORAGE, "1"), ("PARLOR_LLM", "none")]).await;
    let login = json!({ "username": "ann", "password": "two wet umbrellas" });
    house
        .post_from(STRANGER, "/register", &login)
        .await
        .expect(201);

    let start = json!({ "message": "word ".repeat(2_000) });
    let mut started = 0;
    while house.post_from(STRANGER, START, &start).await.status == 202 {
        started += 1;
    }
    assert_eq!(started, 24);
    assert_refused(&house.post_from(STRANGER, START, &json!({})).await);

    house
        .post_from(STRANGER, "/login", &login)
        .await
        .expect(200);
    house
        .post_from(STRANGER, COMPLETIONS, &to_ross("Hello."))
        .await
        .expect(200);
    Api::send(house.request_from(STRANGER, Method::GET, "/api/sync"))
        .await
        .expect(200);
    house.post_from(NEIGHBOUR, START, &start).await.expect(202);
}

#[tokio::test]
async fn a_network_past_its_rate_still_gets_help_and_probes_and_signs_in() {
    let house = OpenHouse::start("friends", &[(RATE, "5")]).await;
    let get = |address, path| Api::send(house.request_from(address, Method::GET, path));
    for _ in 0..5 {
        get("2001:db8::1", "/api/worlds").await.expect(200);
    }

    for path in ["/api/worlds", "/v1/models", "/openapi.json", "/nowhere"] {
        assert_refused(&get("2001:db8::2", path).await);
    }
    for path in ["/api/worlds/friends/help", "/health", "/ready"] {
        get("2001:db8::2", path).await.expect(200);
    }
    get("2001:db8:0:1::1", "/api/worlds").await.expect(200);

    Signed::up(&house.api, "ann").await;
    let password = json!({"username": "ann", "password": Signed::PASSWORD});
    house
        .post_from("2001:db8::2", "/session", &password)
        .await
        .expect(200);
    let page = house.api.get("/").await.text;
    let script = page.split('"').find(|part| part.starts_with("/assets/"));
    get("2001:db8::2", script.unwrap()).await.expect(200);
}

#[tokio::test]
async fn a_guest_from_elsewhere_stores_a_few_mebibytes() {
    let unhurried = [("PARLOR_LIMITS__LINES_PER_MINUTE", "100000")];
    let (_dir, _server, api) = bundled("friends", &unhurried).await;
    let guest = Browser::as_guest(&api).await;
    let chat =
        json!({ "world": "friends", "character": "ross", "greeting": "word ".repeat(1_900) });

    let mut begun = 0;
    let refusal = loop {
        let request = api
            .request(Method::POST, "/me/sessions")
            .header("via", "1.1 proxy");
        let answer = Api::send(guest.signed(request).json(&chat)).await;
        if answer.status != 201 {
            break answer.expect(409);
        }
        begun += 1;
    };
    assert!(text(&refusal["detail"]).contains("sign up"), "{refusal}");
    assert!((300..450).contains(&begun), "{begun}");
}

/// The number of rows in each table, without those that a running server fills by itself.
fn row_counts(house: &OpenHouse) -> BTreeMap<String, u32> {
    let store = rusqlite::Connection::open(house.dir.path().join("parlor.db")).unwrap();
    let mut tables = store
        .prepare("SELECT name FROM pragma_table_list WHERE type = 'table' AND schema = 'main'")
        .unwrap();
    let names = tables.query_map([], |row| row.get::<_, String>(0)).unwrap();
    names
        .map(Result::unwrap)
        .filter(|name| {
            !name.starts_with("sqlite_")
                && !["public_keys", "roles", "size_samples"].contains(&name.as_str())
        })
        .map(|name| {
            let count = store.query_row(&format!("SELECT count(*) FROM {name}"), [], |row| {
                row.get(0)
            });
            (name, count.unwrap())
        })
        .collect()
}

/// The example in the document of a request's body.
fn example_body(document: &Value, operation: &Value) -> Value {
    let schema = &operation["requestBody"]["content"]["application/json"]["schema"];
    let named = schema["$ref"]
        .as_str()
        .and_then(|name| document.pointer(&name[1..]));
    let example = &named.unwrap_or(schema)["example"];
    if example.is_null() {
        json!({})
    } else {
        example.clone()
    }
}

#[tokio::test]
async fn no_route_stores_anything_or_calls_a_model_for_a_network_that_has_nothing_left() {
    // Chatter's bots would talk by themselves, so requests of bots have a test of their own.
    let worlds = ["friends", "hogwarts", "companions", "chatlings"];
    let house = OpenHouse::start(&worlds.join(" "), &[(ANSWERS, "0"), (STORAGE, "0")]).await;
    let document = house.api.get("/openapi.json").await.expect(200);
    let before = row_counts(&house);

    let response = json!({ "model": "friends/ross", "input": "Hello." });
    let mut requests = vec![
        (Method::POST, COMPLETIONS.to_owned(), to_ross("Hello.")),
        (Method::POST, "/v1/responses".to_owned(), response),
        (Method::GET, "/start-convo-bro".to_owned(), Value::Null),
    ];
    for (path, operations) in document["paths"].as_object().unwrap() {
        for (method, operation) in operations.as_object().unwrap() {
            let method: Method = method.to_uppercase().parse().unwrap();
            let mut paths: Vec<_> = worlds
                .iter()
                .map(|world| path.replace("{world}", world))
                .collect();
            paths.dedup();
            for path in paths {
                let segments = path.split('/').map(|segment| match segment {
                    "{slug}" | "{character}" => "ross",
                    _ if segment.starts_with('{') => "00000000-0000-4000-8000-000000000001",
                    _ => segment,
                });
                let path = Vec::from_iter(segments).join("/");
                requests.push((method.clone(), path, example_body(&document, operation)));
            }
        }
    }
    assert!(requests.len() > 250, "{}", requests.len());

    for (method, path, body) in requests {
        let request = house.request_from(STRANGER, method.clone(), &path);
        // The body is not read, because it may be a stream.
        let status = request.json(&body).send().await.unwrap().status();
        assert_ne!(status, 500, "{method} {path}");
        assert_eq!(row_counts(&house), before, "{method} {path}");
        assert!(house.provider.requests().is_empty(), "{method} {path}");
    }
}

#[tokio::test]
async fn a_hosted_model_has_a_daily_limit_until_the_operator_sets_any() {
    let hosted = "openai:gpt-test@https://127.0.0.1:9/v1";
    let other_limit = ("PARLOR_LIMITS__TOKENS_PER_PERSON_DAY", "9000");
    for (variables, calls) in [
        (&[("PARLOR_LLM", hosted)][..], json!(2_000)),
        (&[("PARLOR_LLM", hosted), other_limit], Value::Null),
        (&[], Value::Null),
    ] {
        let house = OpenHouse::start("companions", variables).await;
        let limits = house.api.get("/api/model/limits").await.expect(200);
        assert_eq!(limits["callsPerDay"], calls);
        let is_named = house.server.printed("2,000 calls a day");
        assert_eq!(is_named, calls.is_number(), "{}", house.server.log());
    }
}
