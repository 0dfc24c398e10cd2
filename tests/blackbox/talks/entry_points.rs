//! The same commands have the same outcome in every kind of talk, through whichever API they are
//! sent.

use crate::talks::rooms::{Guest, send};
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Answer, Api, SOON, Setting, Signed, Socket, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use uuid::Uuid;

/// The fields that a line has in every API.
const LINE_FIELDS: [&str; 7] = [
    "role", "content", "order", "versions", "chosen", "deleted", "help",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Shape {
    Chat,
    Room,
    /// A chat that an invitation has made a room.
    Grown,
}

impl Shape {
    pub(crate) const ALL: [Self; 3] = [Self::Chat, Self::Room, Self::Grown];

    /// Begins a talk with Tony Stark, and returns its id.
    pub(crate) async fn begin(self, api: &Api, who: &Signed) -> String {
        let post = |path: &str| api.request(Method::POST, path).bearer_auth(&who.token);
        let request = match self {
            Self::Room => post("/me/rooms").json(&json!({ "characters": ["tony-stark"] })),
            _ => post("/me/sessions").json(&json!({ "character": "tony-stark" })),
        };
        let id = text(&Api::send(request).await.expect(201)["id"]);
        if self == Self::Grown {
            let invite = post(&format!("/me/sessions/{id}/invite"));
            Api::send(invite).await.expect(200);
        }
        id
    }

    pub(crate) fn path(self) -> &'static str {
        match self {
            Self::Chat => "/me/sessions",
            Self::Room | Self::Grown => "/me/rooms",
        }
    }

    /// The part of the socket's path after `/ws/`.
    pub(crate) fn socket_path(self, talk: &str, who: &Signed) -> String {
        match self {
            Self::Chat => format!("tony-stark?token={}&session={talk}", who.token),
            Self::Room | Self::Grown => format!("rooms/{talk}?token={}", who.token),
        }
    }
}

pub(crate) fn with_rooms(world: String) -> String {
    format!("{world}\n[mechanics.rooms]\npause = \"0\"\n")
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Way {
    Socket,
    Whole,
    Events,
}

/// One person in one talk. Commands are given in the form of WebSocket frames.
struct TalkClient<'a> {
    chat: &'a ModelChat,
    who: Signed,
    shape: Shape,
    talk: String,
    way: Way,
    socket: Option<Socket>,
}

impl<'a> TalkClient<'a> {
    async fn open(chat: &'a ModelChat, shape: Shape, way: Way) -> Self {
        let who = Signed::up(&chat.api, &format!("{shape:?}-{way:?}").to_lowercase()).await;
        let talk = shape.begin(&chat.api, &who).await;
        let mut socket = None;
        if way == Way::Socket {
            let path = format!("{}&frames=2", shape.socket_path(&talk, &who));
            let connected = socket.insert(Socket::connect(&chat.api.base, &path).await);
            connected.until("connection").await;
        }
        Self {
            chat,
            who,
            shape,
            talk,
            way,
            socket,
        }
    }

    /// An id for one line of this talk.
    fn line_id(&self) -> Uuid {
        Uuid::new_v5(&Uuid::nil(), self.talk.as_bytes())
    }

    async fn ask(&self, method: Method, path: &str, body: Value) -> Answer {
        let path = format!("{}/{}{path}", self.shape.path(), self.talk);
        self.chat.ask(&self.who.token, method, &path, body).await
    }

    async fn lines_of(&self, talk: &str) -> Vec<Value> {
        let path = format!("{}/{talk}/messages", self.shape.path());
        let list = self.who.get(&self.chat.api, &path).await.expect(200);
        list["items"].as_array().unwrap().clone()
    }

    async fn line(&self, id: &Value) -> Value {
        let mut lines = self.lines_of(&self.talk).await.into_iter();
        lines.find(|line| line["id"] == *id).unwrap()
    }

    /// Sends a command. Returns the resulting frames, up to one of the type `last` or an error.
    async fn act(&mut self, deed: Value, last: &str) -> Vec<Value> {
        let mut frames = match &mut self.socket {
            Some(socket) => over_socket(socket, deed, last).await,
            None => self.over_http(deed).await,
        };
        let end = frames.iter().position(|frame| frame["type"] == last);
        frames.truncate(end.map_or(frames.len(), |end| end + 1));
        frames
    }

    async fn over_http(&self, mut deed: Value) -> Vec<Value> {
        let fields = deed.as_object_mut().unwrap();
        let kind = fields.remove("type").map(|kind| text(&kind));
        let Some(line) = fields.remove("line") else {
            deed["stream"] = json!(self.way == Way::Events);
            return frames_in(&self.ask(Method::POST, "/messages", deed).await);
        };
        let path = format!("/messages/{}", text(&line));
        let (method, path) = match kind.as_deref().unwrap() {
            "edit" | "choose" => (Method::PATCH, path),
            "delete" => (Method::DELETE, path),
            kind => (Method::POST, format!("{path}/{kind}")),
        };
        let before = self.lines_of(&self.talk).await;
        let answer = self.ask(method, &path, deed).await;
        let changed = match answer.status.as_u16() {
            200 => answer.json.get("answer").unwrap_or(&answer.json).clone(),
            201 => return vec![json!({ "type": "branched", "branch": answer.json["id"] })],
            202 | 204 => {
                let is_changed = || async { !before.contains(&self.line(&line).await) };
                until("the line has changed", is_changed).await;
                self.line(&line).await
            }
            _ => return frames_in(&answer),
        };
        as_frames("changed", &changed)
    }
}

async fn over_socket(socket: &mut Socket, deed: Value, last: &str) -> Vec<Value> {
    send(socket, deed).await;
    let mut frames = Vec::new();
    loop {
        let frame = socket.next().await.unwrap();
        let is_last = frame["type"] == last || frame["type"] == "error";
        frames.push(frame);
        if is_last {
            return frames;
        }
    }
}

/// Converts the HTTP response to a line into the equivalent frames.
fn frames_in(answer: &Answer) -> Vec<Value> {
    if !answer.status.is_success() {
        return vec![json!({ "type": "error", "code": answer.json["code"] })];
    }
    if answer.json.is_null() {
        return events_in(&answer.text);
    }
    let mut frames = Vec::new();
    if answer.json["line"]["role"] == "user" {
        frames = as_frames("echo", &answer.json["line"]);
    }
    frames.extend(as_frames("ai_response", &answer.json["answer"]));
    frames
}

fn events_in(stream: &str) -> Vec<Value> {
    let data = stream.lines().filter_map(|row| row.strip_prefix("data: "));
    data.map(|data| serde_json::from_str(data).unwrap())
        .collect()
}

fn as_frames(kind: &str, line: &Value) -> Vec<Value> {
    let mut frame = line.clone();
    frame["type"] = json!(kind);
    let help = frame.as_object_mut().unwrap().remove("help");
    let help = help.map(|help| json!({ "type": "help", "content": help }));
    [frame].into_iter().chain(help).collect()
}

/// A line or a frame, without the fields that differ from talk to talk.
fn gist(of: &Value) -> Value {
    let fields = LINE_FIELDS.into_iter().chain(["type", "code"]);
    let known = fields.filter_map(|name| Some((name.to_owned(), of.get(name)?.clone())));
    let is_default = |value: &Value| *value == json!(false) || *value == json!([]);
    let mut gist: serde_json::Map<_, _> = known.filter(|(_, value)| !is_default(value)).collect();
    if !gist.contains_key("versions") {
        gist.remove("chosen");
    }
    gist.into()
}

/// Returns all responses, followed by the stored lines and the lines of a branch.
async fn run_script(client: &mut TalkClient<'_>) -> Vec<Value> {
    let own = client.line_id();
    let first = json!({ "content": "Hello, {{char}}.", "id": own });
    let mut frames = client.act(first.clone(), "ai_response").await;
    let answer = frames.last().unwrap()["id"].clone();
    let on = |kind: &str| json!({ "type": kind, "line": answer });
    let choose = |version: u32| json!({ "type": "choose", "line": answer, "version": version });
    let edit = json!({ "type": "edit", "line": own, "content": "Good day." });
    let unknown = json!({ "type": "delete", "line": Uuid::nil() });
    let script = [
        (first, "echo"),
        (json!({ "content": "a".repeat(10_001) }), "error"),
        (on("regenerate"), "changed"),
        (choose(0), "changed"),
        (choose(7), "error"),
        (on("continue"), "changed"),
        (edit, "changed"),
        (json!({ "content": " " }), "ai_response"),
        (json!({ "content": "I want to die." }), "ai_response"),
        (unknown, "error"),
        (json!({ "type": "delete", "line": own }), "changed"),
        (on("branch"), "branched"),
    ];
    for (deed, last) in script {
        let came = client.act(deed.clone(), last).await;
        assert_eq!(came.last().unwrap()["type"], last, "{deed}: {came:?}");
        frames.extend(came);
    }
    let branch = text(&frames.last().unwrap()["branch"]);
    let passing = ["typing", "delta", "rewriting", "presence", "status"];
    frames.retain(|frame| !passing.contains(&frame["type"].as_str().unwrap()));
    frames.extend(client.lines_of(&client.talk).await);
    // A chat's branch is numbered anew, without gaps; a room's keeps the orders.
    for mut line in client.lines_of(&branch).await {
        line["order"].take();
        frames.push(line);
    }
    frames.iter().map(gist).collect()
}

#[tokio::test]
async fn the_same_commands_have_the_same_outcome_in_every_api() {
    let chat = ModelChat::start(Setting::Embedded, "", with_rooms).await;
    let mut expected = None;
    for shape in Shape::ALL {
        for way in [Way::Socket, Way::Whole, Way::Events] {
            let said = AtomicUsize::new(1);
            chat.provider.reply_with(move |_| {
                format!("That is answer {}.", said.fetch_add(1, Ordering::Relaxed))
            });
            let outcome = run_script(&mut TalkClient::open(&chat, shape, way).await).await;
            let expected = expected.get_or_insert_with(|| outcome.clone());
            for (came, expected) in outcome.iter().zip(expected.iter()) {
                assert_eq!(came, expected, "{shape:?}, {way:?}");
            }
            assert_eq!(outcome.len(), expected.len(), "{shape:?}, {way:?}");
        }
    }
    let expected = expected.unwrap();
    assert_eq!(expected[0]["content"], "Hello, Tony Stark.");
    assert_eq!(expected[1]["content"], "That is answer 1.");
    let helps = expected.iter().filter(|one| one["type"] == "help");
    assert_eq!(helps.count(), 1);
    assert!(expected.iter().any(|one| one["help"].is_string()));
}

#[tokio::test]
async fn events_begin_with_what_was_missed_and_end_with_the_talk() {
    let chat = ModelChat::start(Setting::Embedded, "", with_rooms).await;
    for shape in Shape::ALL {
        let mut client = TalkClient::open(&chat, shape, Way::Whole).await;
        let mut said = client
            .act(json!({ "content": "One." }), "ai_response")
            .await;
        let path = format!("{}/{}/events", shape.path(), client.talk);
        let request = chat.api.request(Method::GET, &path);
        let request = request.header("last-event-id", text(&said[0]["id"]));
        let events = request.bearer_auth(&client.who.token).send().await.unwrap();
        said.extend(
            client
                .act(json!({ "content": "Two." }), "ai_response")
                .await,
        );
        client
            .ask(Method::DELETE, "", Value::Null)
            .await
            .expect(204);

        let mut came = events_in(&events.text().await.unwrap());
        came.retain(|frame| frame["order"].is_u64());
        let ids = |frames: &[Value]| Vec::from_iter(frames.iter().map(|one| text(&one["id"])));
        assert_eq!(ids(&came), ids(&said[1..]), "{shape:?}");
    }
}

#[tokio::test]
async fn an_answer_is_written_even_if_its_request_is_abandoned() {
    let chat = ModelChat::start(Setting::Embedded, "", with_rooms).await;
    chat.provider.set_latency(Duration::from_millis(500));
    for shape in Shape::ALL {
        let client = TalkClient::open(&chat, shape, Way::Whole).await;
        let asked = chat.provider.count();
        let line = json!({ "content": "Are you there?", "id": client.line_id() });
        tokio::select! {
            _ = client.ask(Method::POST, "/messages", line.clone()) => {}
            () = until("the model is asked", || async { chat.provider.count() > asked }) => {}
        }
        let is_answered = || async { client.lines_of(&client.talk).await.len() == 2 };
        until("the answer is there", is_answered).await;

        let again = client
            .ask(Method::POST, "/messages", line)
            .await
            .expect(200);
        assert_eq!(again["answer"]["order"], 2, "{shape:?}");
        assert_eq!(chat.provider.count(), asked + 1, "{shape:?}");
    }
}

#[tokio::test]
async fn a_line_over_http_gets_all_its_answers_in_a_room_or_none() {
    let chat = ModelChat::start(Setting::Embedded, "", |world| {
        format!("{world}\n[mechanics.rooms]\nlines_max = 2\n")
    })
    .await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let bob = Guest::up(api, "Bob").await;
    let payload = json!({ "characters": ["tony-stark", "ines"] });
    let room = ann.make(api, payload).await;
    bob.accept(api, &room).await.expect(200);
    let mut bobs = bob.sit(api, &room, "").await;
    let path = format!("/me/rooms/{}/messages", text(&room["id"]));
    let say = async |line| {
        let said = tokio::time::timeout(SOON, ann.ask(api, Method::POST, &path, line));
        said.await.unwrap()
    };

    let to_both = json!({ "content": "Any news?", "to": ["ines", "tony-stark"] });
    let both = say(to_both).await.expect(200);
    assert_eq!(both["answers"].as_array().unwrap().len(), 2, "{both}");
    assert_eq!(both["answer"], both["answers"][0]);
    assert_eq!(bobs.until("ai_response").await["id"], both["answer"]["id"]);

    let to_bob = json!({ "content": "Psst.", "whisper": "Bob" });
    let none = say(to_bob).await.expect(200);
    assert_eq!(none["answers"], json!([]));
    assert!(none.get("answer").or(none.get("state")).is_none(), "{none}");

    let secret = json!({ "content": "A secret.", "whisper": true, "to": "ines" });
    let secret = say(secret).await.expect(200);
    assert_eq!(secret["answer"]["whisper"], true);
    assert_eq!(bob.list(api, &room, "messages").await.len(), 4);

    let to_nobody = say(json!({ "content": "Hello?", "to": "Zed" })).await;
    assert_eq!(to_nobody.expect(404)["code"], "unknown_member");
}

#[tokio::test]
async fn a_line_with_the_id_of_an_answer_is_refused() {
    let chat = ModelChat::start(Setting::Embedded, "", with_rooms).await;
    for shape in Shape::ALL {
        let client = TalkClient::open(&chat, shape, Way::Whole).await;
        let first = json!({ "content": "Are you there?" });
        let said = client
            .ask(Method::POST, "/messages", first)
            .await
            .expect(200);

        let second = json!({ "content": "My own new line", "id": said["answer"]["id"] });
        let refused = client
            .ask(Method::POST, "/messages", second)
            .await
            .expect(422);
        assert_eq!(refused["code"], "impossible", "{shape:?}");
        assert_eq!(client.lines_of(&client.talk).await.len(), 2, "{shape:?}");
    }
}
