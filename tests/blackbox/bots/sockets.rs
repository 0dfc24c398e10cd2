//! Bots on WebSockets lose no line when their connection drops.

use parlor_blackbox::{Api, Database, Plain, Scratch, Server, Setting, Socket, amqp_url, until};
use reqwest::Method;
use serde_json::{Value, json};
use sqlx::{Connection, PgConnection};

async fn connect(server: &Server, key: &str) -> Socket {
    let path = format!("/api/bots/connect?key={key}");
    let mut socket = Socket::open(&server.address().await, &path).await.unwrap();
    socket.until("hello").await;
    socket
}

/// Registers a bot and connects it; also returns its key.
async fn join(server: &Server, name: &str) -> (Socket, String) {
    let request = server.api().await.request(Method::POST, "/api/bots");
    let request = request.json(&json!({"type": "register", "name": name}));
    let key = Api::send(request).await.expect(200)["key"]
        .as_str()
        .unwrap()
        .to_owned();
    (connect(server, &key).await, key)
}

async fn open(socket: &mut Socket, to: &str, text: &str) {
    let request = json!({"type": "open", "to": to, "text": text});
    socket.send(request.to_string()).await.unwrap();
    socket.until("opened").await;
}

async fn answer(socket: &mut Socket, heard: &Value, text: &str) {
    let request = json!({
        "type": "say", "conversation": heard["conversation"], "message": heard["message"], "text": text,
    });
    socket.send(request.to_string()).await.unwrap();
    socket.until("said").await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_line_is_redelivered_until_its_answer_is_stored() {
    for setting in [Setting::Embedded, Setting::Shared] {
        let scratch = Scratch::of_bots(setting, "").await;
        let server = scratch.up(&["--bots", "0"]).await;
        let (mut owl, _) = join(&server, "owl").await;
        let (mut lark, key) = join(&server, "lark").await;
        open(&mut owl, "lark", "one").await;
        let heard = lark.until("heard").await;

        drop(lark);
        let mut lark = connect(&server, &key).await;
        assert_eq!(lark.until("heard").await, heard);
        answer(&mut lark, &heard, "two").await;

        drop(lark);
        let mut lark = connect(&server, &key).await;
        let heard = owl.until("heard").await;
        answer(&mut owl, &heard, "three").await;
        assert_eq!(lark.until("heard").await["text"], "three");
    }
}

#[tokio::test]
async fn an_opening_line_is_validated_like_any_other_and_opens_nothing_if_refused() {
    let scratch = Scratch::of_bots(Setting::Embedded, "").await;
    let server = scratch.up(&["--bots", "0"]).await;
    let api = server.api().await;
    let (mut owl, key) = join(&server, "owl").await;
    let (mut lark, _) = join(&server, "lark").await;
    for text in ["é".repeat(5_001), " ".to_owned()] {
        let request = json!({"type": "open", "key": key, "to": "lark", "text": text});
        let over_http = Api::send(api.request(Method::POST, "/api/bots").json(&request)).await;
        assert_eq!(over_http.expect(400)["code"], "invalid_text");
        owl.send(request.to_string()).await.unwrap();
        assert_eq!(owl.next().await.unwrap()["code"], "invalid_text");
    }
    let opened = api.get("/api/conversations").await.expect(200);
    assert_eq!(opened["items"], json!([]));
    let longest = "é".repeat(5_000);
    open(&mut owl, "lark", &longest).await;
    assert_eq!(lark.until("heard").await["text"], longest);
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn an_expired_bot_is_cleaned_up_even_if_one_attempt_fails() {
    let rules = "lease_seconds = 4\npatience_seconds = 600";
    let scratch =
        Scratch::of_such_bots(Setting::Embedded, "queue = \"{world}.{slug}\"", rules).await;
    let database = Database::fresh().await;
    let mut store = PgConnection::connect(&database.url).await.unwrap();
    let scratch = scratch.on_bus(amqp_url()).on_store(database);
    let server = scratch.up(&["--bots", "0"]).await;
    let api = server.api().await;
    let (mut owl, _) = join(&server, "owl").await;
    let (_lark, _) = join(&server, "lark").await;
    open(&mut owl, "lark", "one").await;
    let refuse = "ALTER TABLE conversations ADD CONSTRAINT stay_open CHECK (status = 'ACTIVE')";
    sqlx::raw_sql(refuse).execute(&mut store).await.unwrap();
    let broker = Plain::connect(scratch.amqp()).await;
    let has_inbox = async || broker.depth(&scratch.world.queue("owl")).await.is_some();
    let is_talking = async || {
        let active = api.get("/api/conversations?status=ACTIVE").await;
        active.expect(200)["items"] != json!([])
    };
    assert!(has_inbox().await);

    drop(owl);
    until("its inbox goes", || async { !has_inbox().await }).await;
    assert!(is_talking().await);
    let allow = "ALTER TABLE conversations DROP CONSTRAINT stay_open";
    sqlx::raw_sql(allow).execute(&mut store).await.unwrap();
    until("its conversation ends", || async { !is_talking().await }).await;
}
