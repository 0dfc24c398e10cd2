//! Nothing that a caller sends holds the server's workers or its memory.

use super::{COMPLETIONS, NEIGHBOUR, OpenHouse, STRANGER, to_ross};
use parlor_blackbox::{Api, command, until};
use reqwest::Method;
use serde_json::json;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::timeout;

const HEALTH: &str = "GET /health HTTP/1.1\r\nhost: localhost\r\n";

async fn connect(house: &OpenHouse, from: &str) -> TcpStream {
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind(format!("{from}:0").parse().unwrap()).unwrap();
    let address = house.api.base.trim_start_matches("http://");
    socket.connect(address.parse().unwrap()).await.unwrap()
}

/// The status of the response; `None` if the server closes the connection instead.
async fn status_of(stream: &mut TcpStream, head: &str) -> Option<u16> {
    stream
        .write_all(format!("{head}\r\n").as_bytes())
        .await
        .ok()?;
    let mut response = [0; 1_000];
    let length = stream.read(&mut response).await.ok()?;
    str::from_utf8(response[..length].get(9..12)?)
        .ok()?
        .parse()
        .ok()
}

#[tokio::test]
async fn headers_have_a_size_and_a_time_limit() {
    let house = OpenHouse::start("friends", &[]).await;
    let mut silent = connect(&house, "127.0.0.1").await;
    silent.write_all(HEALTH.as_bytes()).await.unwrap();

    for (bytes, end, status) in [(30_000, "\r\n", 200), (33_000, "", 431)] {
        let head = format!("{HEALTH}cookie: a={}{end}", "x".repeat(bytes));
        assert_eq!(
            status_of(&mut connect(&house, "127.0.0.1").await, &head).await,
            Some(status)
        );
    }

    let closed = timeout(Duration::from_secs(60), silent.read_to_end(&mut Vec::new()))
        .await
        .is_ok();
    assert!(closed);
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn one_address_leaves_connections_for_the_others() {
    let house = OpenHouse::start("friends", &[("PARLOR_LIMITS__CONNECTIONS", "40")]).await;
    let mut open = Vec::new();
    loop {
        let mut stream = connect(&house, "127.0.0.2").await;
        if status_of(&mut stream, HEALTH).await.is_none() {
            break;
        }
        open.push(stream);
    }
    assert_eq!(open.len(), 30);
    house.api.get("/health").await.expect(200);

    open.clear();
    until("the connections are free again", || async {
        status_of(&mut connect(&house, "127.0.0.2").await, HEALTH).await == Some(200)
    })
    .await;
}

#[tokio::test]
async fn a_network_has_a_number_of_event_streams_and_none_where_all_worlds_need_signing_in() {
    let house = OpenHouse::start("friends", &[]).await;
    let listen = async |address| {
        house
            .request_from(address, Method::GET, "/api/events?after=0-0")
            .send()
            .await
            .unwrap()
    };
    let mut open = Vec::new();
    for _ in 0..200 {
        open.push(listen(STRANGER).await.error_for_status().unwrap());
    }
    assert_eq!(listen(STRANGER).await.status(), 429);
    assert_eq!(listen(NEIGHBOUR).await.status(), 200);
    open.pop();
    until("a stream is free again", || async {
        listen(STRANGER).await.status() == 200
    })
    .await;

    let closed = OpenHouse::start("friends", &[("PARLOR_REQUIRE_SIGN_IN", "true")]).await;
    Api::send(closed.request_from(STRANGER, Method::GET, "/api/events"))
        .await
        .expect(401);
}

#[tokio::test]
async fn a_text_that_cannot_fit_is_refused_and_patterns_share_one_budget() {
    let house = OpenHouse::start("friends", &[("PARLOR_LLM_CONTEXT_TOKENS_MAX", "8192")]).await;
    let long = "word ".repeat(200_000);
    let mut with_system = to_ross("Hello.");
    with_system["messages"]
        .as_array_mut()
        .unwrap()
        .insert(0, json!({ "role": "system", "content": long }));
    for request in [with_system, to_ross(&long)] {
        let refusal = house
            .post_from(STRANGER, COMPLETIONS, &request)
            .await
            .expect(400);
        assert_eq!(refusal["error"]["code"], "context_length_exceeded");
    }

    let entries = (0..100).map(|number| json!({ "keys": [format!("/[ab]*a[ab]{{400}}c{number}|key{number}$/")], "content": format!("Lore {number}."), "use_regex": true }));
    let book = json!({ "entries": Vec::from_iter(entries) });
    let card = json!({ "spec": "chara_card_v2", "data": { "name": "Orla", "description": "A guard.", "character_book": book } });
    let import = house
        .api
        .request(Method::POST, "/api/characters/import?world=friends");
    let imported = Api::send(import.json(&card)).await;
    assert!(
        imported
            .text
            .contains("91 keys of the lorebook are not used"),
        "{}",
        imported.text
    );

    let mut line = to_ross("It is key8");
    line["model"] = json!("friends/orla");
    house
        .post_from(STRANGER, COMPLETIONS, &line)
        .await
        .expect(200);
    assert!(
        house
            .provider
            .requests()
            .pop()
            .unwrap()
            .body
            .to_string()
            .contains("Lore 8.")
    );
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn a_server_whose_log_cannot_be_written_starts_and_answers() {
    let dir = tempfile::tempdir().unwrap();
    let mut up = tokio::process::Command::from(command(dir.path()));
    let mut server = up
        .args(["up", "friends", "--listen=127.0.0.1:0", "--data-dir=."])
        .env("PARLOR_LOG", "debug")
        .stdout(std::process::Stdio::piped())
        .stderr(std::fs::File::create("/dev/full").unwrap())
        .kill_on_drop(true)
        .spawn()
        .unwrap();

    let mut lines =
        tokio::io::AsyncBufReadExt::lines(tokio::io::BufReader::new(server.stdout.take().unwrap()));
    let address = loop {
        let line = lines.next_line().await.unwrap().unwrap();
        if let Some(address) = line
            .split_whitespace()
            .find(|word| word.starts_with("http://"))
        {
            break address.to_owned();
        }
    };
    let api = Api::new(address);
    let id = api.start("friends", &json!({})).await;
    api.until_lines(&id, 1).await;
}
