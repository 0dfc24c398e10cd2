//! What people have stored can't end the server, however it is used.

use futures::future::join_all;
use parlor_blackbox::memory_load::{MemoryLoad, MemoryLoadSize, chat_of_lines, swelling_greeting};
use parlor_blackbox::{Api, Server, Signed, Socket, command, until};
use reqwest::{Method, Response};
use serde_json::{Value, json};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

const MIB: usize = 1 << 20;
const SMALL_SERVER: &str = "ops = \"off\"\n[tuning]\ndata_cache_mib = 8\n\
    [limits]\ncard_mib_for_everybody = 4\npicture_mib_for_everybody = 20\nlines_per_minute = 10000\n";
const SMALL_LOAD: MemoryLoadSize = MemoryLoadSize {
    accounts: 10,
    picture_side: 512,
    picture_bytes: 6 * MIB,
    collectors: 3,
    chat_bytes: 2 * MIB,
    personas: 1,
};

async fn up(dir: &Path, settings: &str) -> (Server, Api) {
    std::fs::write(dir.join("parlor.toml"), settings).unwrap();
    let mut parlor = command(dir);
    parlor.args([
        "up",
        "companions",
        "--quiet",
        "--listen=127.0.0.1:0",
        "--data-dir=data",
    ]);
    let mut server = Server::start("parlor up", parlor);
    let api = server.ready().await.api().await;
    (server, api)
}

async fn post(api: &Api, person: &Signed, path: &str, body: impl Into<Vec<u8>>) -> Value {
    let request = api.request(Method::POST, path).bearer_auth(&person.token);
    let request = request.header("content-type", "application/json");
    let answer = Api::send(request.body(body.into())).await;
    assert!(answer.status.is_success(), "{path}: {:.300}", answer.text);
    answer.json
}

async fn delete(api: &Api, person: &Signed, path: &str) {
    let request = api.request(Method::DELETE, path).bearer_auth(&person.token);
    Api::send(request).await.expect(204);
}

async fn import(api: &Api, person: &Signed, chat: impl Into<Vec<u8>>) -> String {
    let imported = post(
        api,
        person,
        "/me/sessions/import?character=tony-stark",
        chat,
    )
    .await;
    imported["session"]["id"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn a_full_server_stays_small_beside_stalled_downloads_and_finishes_them_for_slow_readers() {
    let dir = tempfile::tempdir().unwrap();
    let (server, api) = up(dir.path(), SMALL_SERVER).await;
    let load = MemoryLoad::store(&api, SMALL_LOAD).await;
    assert_eq!(load.counts()[1], 3);

    let idle = server.reset_peak_memory();
    load.use_what_is_stored().await;
    let is_rush_over = AtomicBool::new(false);
    let slow = load.stall(7).await.into_iter();
    let slow = join_all(slow.map(|response| read_slowly(response, &is_rush_over)));
    let rush = async {
        // If each held its own bytes, they would take 300 MiB.
        let _stalled = load.stall(105).await;
        is_rush_over.store(true, Ordering::Relaxed);
        server.peak_memory() - idle
    };
    let (slow, taken) = tokio::join!(slow, rush);
    assert!(taken < 120 * MIB, "it took {} MiB", taken / MIB);

    for (read, request) in slow.into_iter().zip(load.downloads()) {
        let quick = request.send().await.unwrap();
        let url = quick.url().clone();
        assert!(read == quick.bytes().await.unwrap(), "{url}");
    }
}

/// Reads about 100 kB a second until the rush is over, during which the cache drops its bytes again and again.
async fn read_slowly(mut response: Response, is_rush_over: &AtomicBool) -> Vec<u8> {
    let mut read = Vec::new();
    let mut seconds = tokio::time::interval(Duration::from_secs(1));
    let mut allowed = 0;
    while let Some(chunk) = response.chunk().await.unwrap() {
        read.extend_from_slice(&chunk);
        while read.len() > allowed && !is_rush_over.load(Ordering::Relaxed) {
            seconds.tick().await;
            allowed += 100_000;
        }
    }
    read
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn a_download_ends_when_its_reader_stalls() {
    let dir = tempfile::tempdir().unwrap();
    let (server, api) = up(dir.path(), "").await;
    let ann = Signed::up(&api, "ann").await;
    let line = json!({ "name": "Bo", "is_user": false, "mes": "rain ".repeat(50_000) });
    let chat = import(&api, &ann, format!("{line}\n").repeat(40)).await;

    let fresh = Api::new(server.address().await);
    let request = fresh.request(Method::GET, &format!("/me/sessions/{chat}/export"));
    let request = request
        .bearer_auth(&ann.token)
        .timeout(parlor_blackbox::SOON * 2);
    drop(api);
    let stalled = request.send().await.unwrap();
    let port = stalled.url().port().unwrap();
    until("the server closes the connection", async || {
        !has_connection_on(port)
    })
    .await;

    assert!(stalled.bytes().await.is_err());
}

/// True if a process has an established connection whose own end has this port.
fn has_connection_on(port: u16) -> bool {
    let table = std::fs::read_to_string("/proc/net/tcp").unwrap();
    table.lines().any(|row| {
        let columns = Vec::from_iter(row.split_whitespace());
        columns[1].ends_with(&format!(":{port:04X}")) && columns[3] == "01"
    })
}

#[tokio::test]
async fn macro_expansion_in_a_stored_card_is_capped_and_the_card_can_be_deleted() {
    let dir = tempfile::tempdir().unwrap();
    let (server, api) = up(dir.path(), "").await;
    let ann = Signed::up(&api, "ann").await;
    let card = json!({ "name": "Bo", "alternate_greetings": vec![swelling_greeting(); 499] });
    let added = post(&api, &ann, "/api/characters/add-card", card.to_string()).await;
    assert!(added["warnings"].to_string().contains("insert more than"));

    drop(server);
    let (_server, api) = up(dir.path(), "").await;
    let path = format!(
        "/api/characters/id/{}",
        added["character"]["id"].as_str().unwrap()
    );
    let shown = ann.get(&api, &path).await;
    assert!(shown.text.len() < MIB);
    assert_eq!(shown.json["greetings"][498]["text"], "Hello.");
    delete(&api, &ann, &path).await;
}

#[tokio::test]
async fn pages_of_characters_with_long_greetings_end_early_and_leave_nothing_out() {
    let dir = tempfile::tempdir().unwrap();
    let (_server, api) = up(dir.path(), "").await;
    let ann = Signed::up(&api, "ann").await;
    let greetings = vec!["rain ".repeat(6_000); 9];
    for number in 0..20 {
        let card = json!({ "name": format!("Bo {number}"), "first_mes": "Hi.", "alternate_greetings": greetings });
        post(&api, &ann, "/api/characters/add-card", card.to_string()).await;
    }

    let list = "/characters?own=true&limit=50";
    let mut pages = vec![ann.get(&api, list).await.expect(200)];
    while let Some(cursor) = pages.last().unwrap()["nextCursor"].as_str() {
        pages.push(
            ann.get(&api, &format!("{list}&cursor={cursor}"))
                .await
                .expect(200),
        );
    }

    let items = pages
        .iter()
        .flat_map(|page| page["items"].as_array().unwrap());
    let mut ids = Vec::from_iter(items.map(|item| item["id"].to_string()));
    assert!(pages.len() > 1 && ids.len() == 20);
    ids.sort();
    ids.dedup();
    assert_eq!(ids.len(), 20);
}

#[tokio::test]
async fn every_list_cuts_a_greeting_after_its_macros_are_filled_in() {
    let dir = tempfile::tempdir().unwrap();
    let (_server, api) = up(dir.path(), "").await;
    let ann = Signed::up(&api, "ann").await;
    let greeting = [
        "{{setvar::a::",
        &"дождь ".repeat(300),
        "}}",
        &"{{getvar::a}}".repeat(15),
    ]
    .concat();
    let card = json!({ "name": "Bo", "first_mes": greeting });
    post(&api, &ann, "/api/characters/add-card", card.to_string()).await;
    post(
        &api,
        &ann,
        "/me/sessions",
        json!({ "character": "bo" }).to_string(),
    )
    .await;
    post(
        &api,
        &ann,
        "/me/rooms",
        json!({ "characters": ["bo"] }).to_string(),
    )
    .await;

    for list in [
        "/characters?own=true",
        "/me/sessions",
        "/me/rooms",
        "/me/rooms?chats=true",
    ] {
        let page = ann.get(&api, list).await.expect(200);
        let last = page["items"].as_array().unwrap().last().unwrap();
        let shown = last["greeting"].as_str().unwrap();
        assert!(
            (32_000..=32 << 10).contains(&shown.len()),
            "{list}: {}",
            shown.len()
        );
        assert!(shown.starts_with("дождь") && shown.ends_with('…'), "{list}");
    }
}

#[tokio::test]
async fn a_chat_that_is_read_in_pieces_arrives_whole_in_every_form() {
    let dir = tempfile::tempdir().unwrap();
    let (server, api) = up(dir.path(), "").await;
    let ann = Signed::up(&api, "ann").await;
    let texts = Vec::from_iter((0..12).map(|number| format!("{number}{}", " rain".repeat(30_000))));
    let rows = texts.iter().map(|text| {
        format!(
            "{}\n",
            json!({ "name": "Bo", "is_user": false, "mes": text })
        )
    });
    let chat = import(&api, &ann, String::from_iter(rows)).await;

    let has_all = |lines: &Value| {
        let lines = lines.as_array().unwrap().iter();
        lines
            .map(|line| line["content"].as_str().unwrap())
            .eq(&texts)
    };
    let get = async |path: &str| ann.get(&api, &path.replace("ID", &chat)).await.expect(200);
    assert!(has_all(&get("/me/sessions/ID/messages").await["items"]));
    assert!(has_all(
        &get("/me/sessions/ID/messages?before=13").await["items"]
    ));
    assert!(has_all(&get("/me/sessions/ID/export").await["lines"]));
    assert!(has_all(&get("/me/export").await["sessions"][0]["lines"]));

    let mut socket = Socket::connect(&server.address().await, &from_the_start(&chat, &ann)).await;
    let mut missed = Vec::new();
    while missed.len() < texts.len() {
        missed.push(next_line(&mut socket).await);
    }
    assert!(has_all(&missed.into()));
}

/// The path that resumes a chat from its beginning.
fn from_the_start(chat: &str, person: &Signed) -> String {
    let unknown = uuid::Uuid::from_u128(1);
    format!(
        "tony-stark?session={chat}&after={unknown}&token={}",
        person.token
    )
}

async fn next_line(socket: &mut Socket) -> Value {
    loop {
        let frame = socket.next().await.unwrap();
        if frame["content"].is_string() {
            return frame;
        }
    }
}

#[tokio::test]
async fn idle_websockets_free_their_memory_after_sending_a_long_line() {
    let dir = tempfile::tempdir().unwrap();
    let (server, api) = up(dir.path(), SMALL_SERVER).await;
    let ann = Signed::up(&api, "ann").await;
    let text = "🦜".repeat(260_000);
    let line = json!({ "name": "Bo", "is_user": false, "mes": text });
    let chat = import(&api, &ann, format!("{line}\n{line}\n")).await;
    let (address, path) = (server.address().await, from_the_start(&chat, &ann));

    let mut sockets = Vec::new();
    let mut idle = 0;
    for number in 0..50 {
        if number == 5 {
            idle = server.reset_peak_memory();
        }
        let mut socket = Socket::connect(&address, &path).await;
        for _ in 0..2 {
            assert!(next_line(&mut socket).await["content"] == text);
        }
        sockets.push(socket);
    }
    let kept = server.reset_peak_memory().saturating_sub(idle);
    assert!(kept < 30 * MIB, "they keep {} MiB", kept / MIB);
}

#[tokio::test]
async fn deleting_the_latest_talk_reads_none_of_the_past() {
    let dir = tempfile::tempdir().unwrap();
    let (server, api) = up(dir.path(), "").await;
    let ann = Signed::up(&api, "ann").await;
    import(&api, &ann, chat_of_lines(200)).await;
    let talk = post(&api, &ann, "/me/sessions", r#"{"character":"tony-stark"}"#).await;
    let talk = format!("/me/sessions/{}", talk["id"].as_str().unwrap());
    post(
        &api,
        &ann,
        &format!("{talk}/messages"),
        r#"{"content":"I have a parrot called Quill."}"#,
    )
    .await;
    import(&api, &ann, chat_of_lines(200)).await;

    drop(server);
    let (_server, api) = up(dir.path(), "").await;
    let has_read_the_past = async || {
        api.get("/metrics")
            .await
            .text
            .contains("\nparlor_recall_read_bytes_total ")
    };
    delete(&api, &ann, &talk).await;
    assert!(!has_read_the_past().await);

    ann.get(&api, "/me/memories/tony-stark").await.expect(200);
    assert!(has_read_the_past().await);
}
