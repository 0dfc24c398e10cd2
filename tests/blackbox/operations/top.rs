//! `parlor top` on a real terminal, beside a real server.

use crate::ross_to_rachel;
use parlor_blackbox::{SOON, Scratch, Setting, Terminal, TestWorld, until, within};
use serde_json::json;

const SMALL: (u16, u16) = (80, 24);
const ESCAPE: &str = "\u{1b}";
const DOWN: &str = "j";
const CONTROL_C: &str = "\u{3}";

#[tokio::test]
async fn top_shows_bots_their_inboxes_and_what_they_say() {
    let scratch = Scratch::bundled(Setting::Embedded, TestWorld::bundled("chatter")).await;
    let server = scratch.up(&["--pace", "1s"]).await;
    let api = server.api().await;
    let url = server.address().await;
    let mut top = Terminal::start(&scratch.dir(), SMALL, &["top", &url]);
    top.shows("chatter.").await;
    top.shows("Who is there 20").await;
    top.press("2");
    top.shows("banter").await;
    top.press("3");
    top.shows("goes on").await;
    // Pause the world, so that no conversation finishes before it is opened.
    api.post("/api/worlds/chatter/pause").await.expect(200);
    let opened = async || {
        top.press("\r");
        let is_open = |text: &str| text.contains("listening") || text.contains("have finished");
        let open = || async { Some(top.text()).filter(|text| is_open(text)) };
        within(SOON, "a conversation opens", open).await
    };
    while !opened().await.contains("listening") {
        top.press(ESCAPE);
        top.shows("Enter listen").await;
        top.press(DOWN);
    }
    let before = top.text();
    api.post("/api/worlds/chatter/resume").await.expect(200);
    until("somebody says something", || async { top.text() != before }).await;
    top.press(ESCAPE);
    top.shows("Enter listen").await;
    top.resize(120, 40);
    top.shows("Kind").await;
    assert!(!top.is_clean(), "it draws on a screen of its own");
    top.press("q");
    assert!(top.ended().await.success());
    assert!(top.is_clean(), "{}", top.text());
}

#[tokio::test]
async fn top_shows_the_cast_and_waits_for_a_server_that_went_away() {
    let scratch = Scratch::new(Setting::Embedded).await;
    let mut server = scratch.up(&["--pace", "0"]).await;
    let url = server.address().await;
    let api = server.api().await;
    let id = api.start(&scratch.world.name, &ross_to_rachel()).await;
    api.closed(&id).await;
    let mut top = Terminal::start(&scratch.dir(), SMALL, &["top", &url]);
    top.press("2");
    top.shows("Rachel").await;
    top.press("3");
    top.shows("over").await;
    server.kill();
    top.shows("trying again").await;
    assert!(top.text().contains("Ross, Rachel"), "what was known stays");
    let listen = url.replace("http://", "--listen=");
    let again = scratch.launch(&["--pace", "0", &listen]);
    top.shows("live").await;
    drop(again);
    top.press(CONTROL_C);
    assert!(top.ended().await.success());
    assert!(top.is_clean(), "{}", top.text());
}

#[tokio::test]
async fn top_leaves_the_terminal_clean_when_it_is_told_to_end() {
    let scratch = Scratch::new(Setting::Embedded).await;
    let server = scratch.up(&["--pace", "0"]).await;
    server
        .api()
        .await
        .start(&scratch.world.name, &json!({}))
        .await;
    let mut top = Terminal::start(&scratch.dir(), SMALL, &["top", &server.address().await]);
    top.shows("live").await;
    assert!(top.terminate().await.success());
    assert!(top.is_clean(), "{}", top.text());
}

#[tokio::test]
async fn top_exits_when_its_terminal_closes() {
    let scratch = Scratch::new(Setting::Embedded).await;
    let server = scratch.up(&["--pace", "0"]).await;
    let mut top = Terminal::start(&scratch.dir(), SMALL, &["top", &server.address().await]);
    top.shows("live").await;
    assert!(top.close().await.success());
}

#[tokio::test]
async fn top_reports_a_missing_terminal_or_server() {
    let scratch = Scratch::new(Setting::Embedded).await;
    let piped = scratch.parlor(&["top"]).await;
    assert_eq!(piped.code, Some(2));
    assert!(piped.err.contains("parlor watch"), "{}", piped.err);
    let mut json = Terminal::start(&scratch.dir(), SMALL, &["top", "--json"]);
    json.shows("parlor watch --format jsonl").await;
    assert_eq!(json.ended().await.code(), Some(2));
    let mut alone = Terminal::start(&scratch.dir(), SMALL, &["top", "http://127.0.0.1:9"]);
    alone.shows("start one with `parlor up`").await;
    assert_eq!(alone.ended().await.code(), Some(2));
}
