//! Bots on WebSockets lose no line when their connection drops.

use parlor_blackbox::{Api, Scratch, Server, Setting, Socket};
use reqwest::Method;
use serde_json::{Value, json};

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
async fn a_line_comes_again_until_its_answer_is_stored() {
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
