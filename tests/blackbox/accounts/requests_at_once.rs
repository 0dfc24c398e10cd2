//! An account has only a few requests in progress.

use crate::with_model::ModelChat;
use futures::future::select_all;
use parlor_blackbox::{Api, Setting, Signed, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::cell::RefCell;
use std::time::Duration;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;

const NO_OPERATORS: &str = "ops = \"off\"";

/// Begins a request whose body never arrives, so that it stays in progress until the connection is dropped.
async fn unfinished_request(api: &Api, who: &Signed, method_and_path: &str) -> TcpStream {
    let address = api.base.trim_start_matches("http://");
    let head = format!(
        "{method_and_path} HTTP/1.1\r\nhost: {address}\r\nauthorization: Bearer {}\r\n\
         content-type: application/json\r\ncontent-length: 100\r\n\r\n",
        who.token
    );
    let mut connection = TcpStream::connect(address).await.unwrap();
    connection.write_all(head.as_bytes()).await.unwrap();
    connection
}

#[tokio::test]
async fn an_account_with_a_full_queue_is_refused_but_can_stop_an_answer_and_get_help() {
    let chat = ModelChat::start(Setting::Embedded, NO_OPERATORS, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let ben = Signed::up(&chat.api, "ben").await;
    let talk = chat.talk(&ann).await;

    let mut unfinished = Vec::new();
    for _ in 0..260 {
        unfinished.push(unfinished_request(&chat.api, &ann, "POST /me/rooms").await);
    }
    let unfinished = RefCell::new(unfinished);
    until("her further requests are refused", async || {
        // The previous try may have taken the last place in the queue from one of those.
        let another = unfinished_request(&chat.api, &ann, "POST /me/rooms").await;
        unfinished.borrow_mut().push(another);
        let request = chat.api.request(Method::GET, "/me").bearer_auth(&ann.token);
        let answer = Api::try_send(request.timeout(Duration::from_secs(1))).await;
        answer.is_ok_and(|answer| answer.status == 429 && answer.json["code"] == "too_fast")
    })
    .await;

    talk.ask(Method::POST, "/stop", Value::Null)
        .await
        .expect(204);
    ann.get(
        &chat.api,
        &format!("/api/worlds/{}/help", chat.scratch.world.name),
    )
    .await
    .expect(200);
    chat.talk(&ben).await.say("Is anybody there?").await;

    drop(unfinished);
    until("she is served again", async || {
        ann.get(&chat.api, "/me").await.status == 200
    })
    .await;
}

#[tokio::test]
async fn uploads_and_requests_that_wait_for_a_model_do_not_count_as_in_progress() {
    let chat = ModelChat::start(Setting::Embedded, NO_OPERATORS, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let mut talks = Vec::new();
    let mut uploads = Vec::new();
    for _ in 0..6 {
        talks.push(chat.talk(&ann).await);
        uploads.push(unfinished_request(&chat.api, &ann, "POST /api/characters/add-card").await);
    }

    chat.provider.set_latency(Duration::from_secs(600));
    let line = json!({ "content": "Take your time." });
    let first_response = select_all(
        talks
            .iter()
            .map(|talk| Box::pin(talk.ask(Method::POST, "/messages", line.clone()))),
    );
    let all_are_asked = until("the model has all six lines", async || {
        chat.provider.running() >= talks.len()
    });
    tokio::select! {
        biased;
        () = all_are_asked => {}
        _ = first_response => panic!("a request gave up waiting before the others had begun"),
    }
}
