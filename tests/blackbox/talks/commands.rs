//! Each command has the same outcome in a chat and in a room, with and without a model.

use crate::talks::entry_points::Shape;
use crate::talks::rooms::{Guest, ask, send};
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Setting, Socket, until};
use parlor_fake_provider::Fault;
use serde_json::{Value, json};
use std::time::Duration;
use uuid::Uuid;

/// Ann, connected to a new talk with Tony Stark.
struct Seat<'a> {
    chat: &'a ModelChat,
    ann: &'a Guest,
    shape: Shape,
    talk: String,
    socket: Socket,
}

impl<'a> Seat<'a> {
    async fn take(chat: &'a ModelChat, ann: &'a Guest, shape: Shape) -> Self {
        let talk = shape.begin(&chat.api, &ann.0).await;
        let path = format!("{}&frames=2&stream=1", shape.socket_path(&talk, &ann.0));
        let mut socket = Socket::connect(&chat.api.base, &path).await;
        socket.until("connection").await;
        Self {
            chat,
            ann,
            shape,
            talk,
            socket,
        }
    }

    /// Sends a frame, and returns the next one of this kind.
    async fn act(&mut self, frame: Value, kind: &str) -> Value {
        send(&mut self.socket, frame).await;
        self.socket.until(kind).await
    }

    /// The words of all lines of a talk of this shape.
    async fn stored(&self, talk: &str) -> Vec<String> {
        let path = format!("{}/{talk}/messages", self.shape.path());
        let list = self.ann.0.get(&self.chat.api, &path).await.expect(200);
        let lines = list["items"].as_array().unwrap().iter();
        lines.map(|line| text(&line["content"])).collect()
    }
}

fn on(line: &Value, kind: &str) -> Value {
    json!({ "type": kind, "line": line["id"] })
}

fn with(mut frame: Value, field: &str, value: impl Into<Value>) -> Value {
    frame[field] = value.into();
    frame
}

async fn names_are_filled_in(seat: &mut Seat<'_>) {
    let typed = json!({ "content": "{{Char}}, I am {{user}}. {{roll:6}}" });
    let mine = seat.act(typed, "echo").await;
    assert_eq!(mine["content"], "Tony Stark, I am Ann. {{roll:6}}");
    let theirs = seat.socket.until("ai_response").await;
    for line in [mine, theirs] {
        let edit = with(on(&line, "edit"), "content", "{{char}} and {{user}}");
        let changed = seat.act(edit, "changed").await;
        assert_eq!(changed["content"], "Tony Stark and Ann");
    }
}

async fn an_empty_line_means_go_on(seat: &mut Seat<'_>) {
    let go_on = json!({ "content": " \n", "id": Uuid::new_v5(&Uuid::nil(), seat.talk.as_bytes()) });
    let too_early = seat.act(go_on.clone(), "error").await;
    assert_eq!(too_early["code"], "invalid_content");
    ask(&mut seat.socket, json!({ "content": "Tell me a story." })).await;
    let further = seat.act(go_on.clone(), "ai_response").await;
    assert_eq!(further["order"], 3);

    send(&mut seat.socket, go_on).await;
    let next = ask(&mut seat.socket, json!({ "content": "Thank you." })).await;
    assert_eq!(next["order"], 5, "the same id asks for no second line");
    let stored = seat.stored(&seat.talk).await;
    assert!(stored.iter().all(|words| !words.trim().is_empty()));
}

async fn a_line_is_continued_and_regenerated(seat: &mut Seat<'_>) {
    let line = ask(&mut seat.socket, json!({ "content": "What is new?" })).await;
    let first = text(&line["content"]);
    let rewriting = seat.act(on(&line, "continue"), "rewriting").await;
    assert_eq!(rewriting["continues"], true);
    let longer = text(&seat.socket.until("changed").await["content"]);
    assert!(
        longer.starts_with(&first) && longer.len() > first.len(),
        "{longer}"
    );

    let anew = seat.act(on(&line, "regenerate"), "changed").await;
    assert_eq!(anew["versions"], json!([longer, anew["content"]]));
    let chosen = seat.act(with(on(&line, "choose"), "version", 0), "changed");
    assert_eq!(chosen.await["content"], longer);
    assert_eq!(seat.stored(&seat.talk).await, ["What is new?", &longer]);
}

async fn a_deleted_line_is_removed_from_branches(seat: &mut Seat<'_>) {
    let mine = seat.act(json!({ "content": "I hid a key." }), "echo").await;
    let theirs = seat.socket.until("ai_response").await;
    let branch = text(&seat.act(on(&theirs, "branch"), "branched").await["branch"]);
    let answer = text(&theirs["content"]);
    assert_eq!(seat.stored(&branch).await, ["I hid a key.", &answer]);
    let deleted = seat.act(on(&mine, "delete"), "changed").await;
    assert_eq!(deleted["deleted"], true);
    for talk in [&seat.talk, &branch] {
        assert_eq!(seat.stored(talk).await, ["", &answer]);
    }
}

async fn mistakes_are_refused(seat: &mut Seat<'_>) {
    let mine = seat.act(json!({ "content": "Hello." }), "echo").await;
    let theirs = seat.socket.until("ai_response").await;
    for (frame, code) in [
        (on(&mine, "continue"), "impossible"),
        (with(on(&theirs, "choose"), "version", 7), "impossible"),
        (with(on(&mine, "edit"), "content", " "), "invalid_content"),
        (on(&json!({ "id": Uuid::nil() }), "delete"), "unknown_line"),
    ] {
        let error = seat.act(frame.clone(), "error").await;
        assert_eq!(error["code"], code, "{:?}: {frame}", seat.shape);
    }
    seat.act(on(&theirs, "delete"), "changed").await;
    for kind in ["continue", "regenerate", "branch", "delete"] {
        let error = seat.act(on(&theirs, kind), "error").await;
        assert_eq!(error["code"], "unknown_line", "{:?}: {kind}", seat.shape);
    }
}

async fn do_all_deeds(chat: &ModelChat) {
    let ann = Guest::up(&chat.api, "Ann").await;
    for shape in Shape::ALL {
        let seat = || Seat::take(chat, &ann, shape);
        names_are_filled_in(&mut seat().await).await;
        an_empty_line_means_go_on(&mut seat().await).await;
        a_line_is_continued_and_regenerated(&mut seat().await).await;
        a_deleted_line_is_removed_from_branches(&mut seat().await).await;
        mistakes_are_refused(&mut seat().await).await;
    }
}

const MANY_LINES: &str = "[limits]\nlines_per_minute = 600";

#[tokio::test]
async fn each_command_has_the_same_outcome_in_chats_and_rooms_with_a_model() {
    do_all_deeds(&ModelChat::start(Setting::Embedded, MANY_LINES, |world| world).await).await;
}

fn scripted(world: String) -> String {
    world.replace("dialect = \"model\"", "dialect = \"talk\"")
}

#[tokio::test]
async fn each_command_has_the_same_outcome_in_chats_and_rooms_with_a_script() {
    do_all_deeds(&ModelChat::start(Setting::Embedded, MANY_LINES, scripted).await).await;
}

/// The script has two replies, so it often picks the one that the line ends with.
#[tokio::test]
async fn a_script_adds_words_every_time_that_a_line_is_continued() {
    let chat = ModelChat::start(Setting::Embedded, MANY_LINES, scripted).await;
    let ann = Guest::up(&chat.api, "Ann").await;
    for shape in Shape::ALL {
        let mut seat = Seat::take(&chat, &ann, shape).await;
        let line = ask(&mut seat.socket, json!({ "content": "What is new?" })).await;
        let mut words = text(&line["content"]);
        for _ in 0..20 {
            let longer = text(&seat.act(on(&line, "continue"), "changed").await["content"]);
            assert!(longer.len() > words.len(), "{shape:?}: {longer}");
            words = longer;
        }
    }
}

#[tokio::test]
async fn each_command_has_the_same_outcome_when_mind_writes_for_rooms() {
    let settings = format!("rooms_by_mind = true\n{MANY_LINES}");
    do_all_deeds(&ModelChat::start(Setting::Embedded, &settings, |world| world).await).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_room_gets_each_answer_once_even_if_mind_is_killed() {
    let chat = ModelChat::start(Setting::Split, "rooms_by_mind = true", |world| world).await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let mut seat = Seat::take(&chat, &ann, Shape::Room).await;
    let mut expected = Vec::new();
    for role in ["mind", "dispatcher"] {
        let asked = chat.provider.count();
        chat.provider.set_latency(Duration::from_secs(1));
        send(&mut seat.socket, json!({ "content": role })).await;
        until("the model is asked", || async {
            chat.provider.count() > asked
        })
        .await;
        chat.server.roles()[role].kill();
        let answer = seat.socket.until("ai_response").await;
        expected.extend([role.to_owned(), text(&answer["content"])]);
        // The model is called again only if the process that was calling it was killed.
        let calls = if role == "mind" { 2 } else { 1 };
        assert_eq!(chat.provider.count(), asked + calls, "{role}");
    }
    assert_eq!(seat.stored(&seat.talk).await, expected);

    chat.provider
        .reply_with(|_| (0..40).map(|n| format!("Here is thought {n}. ")).collect());
    chat.provider.fail_next([Some(Fault::Stall)]);
    seat.act(json!({ "content": "And now?" }), "delta").await;
    let kept = seat.act(json!({ "type": "stop" }), "ai_response").await;
    assert!(text(&kept["content"]).starts_with("Here"), "{kept}");
    until("the call ends", || async { chat.provider.running() == 0 }).await;
}

#[tokio::test]
async fn the_continuation_of_a_whisper_is_whispered_too() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let bob = Guest::up(api, "Bob").await;
    let payload = json!({ "characters": ["tony-stark", "ines"] });
    let room = ann.make(api, payload).await;
    bob.accept(api, &room).await.expect(200);
    let _bobs = bob.sit(api, &room, "").await;
    let mut anns = ann.sit(api, &room, "").await;
    let secret = json!({ "content": "I owe a zloty.", "whisper": ["tony-stark"] });
    let answer = ask(&mut anns, secret).await;

    send(&mut anns, json!({ "content": "", "to": ["ines"] })).await;
    assert_eq!(anns.until("error").await["code"], "impossible");
    send(&mut anns, json!({ "content": "" })).await;
    let further = anns.until("ai_response").await;
    assert_eq!(further["heard_by"], answer["heard_by"]);
    assert_eq!(bob.list(api, &room, "messages").await, [] as [Value; 0]);
}
