//! Rooms: each knows only what they witnessed, whatever is killed.

use crate::with_model::ModelChat;
use parlor_blackbox::{
    Answer, Api, Scratch, Server, Setting, Signed, Socket, command, ended, until,
};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};
use uuid::Uuid;

/// Somebody with a name of their own.
pub(crate) struct Guest(pub(crate) Signed);

impl Guest {
    pub(crate) async fn up(api: &Api, name: &str) -> Self {
        let guest = Self(Signed::up(api, &format!("{}-login", name.to_lowercase())).await);
        guest
            .ask(api, Method::PATCH, "/me", json!({ "name": name }))
            .await
            .expect(200);
        guest
    }

    pub(crate) async fn ask(&self, api: &Api, method: Method, path: &str, body: Value) -> Answer {
        Api::send(
            api.request(method, path)
                .bearer_auth(&self.0.token)
                .json(&body),
        )
        .await
    }

    pub(crate) async fn make(&self, api: &Api, payload: Value) -> Value {
        self.ask(api, Method::POST, "/me/rooms", payload)
            .await
            .expect(201)
    }

    pub(crate) async fn accept(&self, api: &Api, room: &Value) -> Answer {
        self.ask(
            api,
            Method::POST,
            "/me/rooms/join",
            json!({ "invite": room["link"] }),
        )
        .await
    }

    async fn connect(&self, api: &Api, room: &Value, query: &str) -> Socket {
        Socket::connect(
            &api.base,
            &format!("rooms/{}?token={}{query}", text(&room["id"]), self.0.token),
        )
        .await
    }

    pub(crate) async fn sit(&self, api: &Api, room: &Value, query: &str) -> Socket {
        let mut socket = self.connect(api, room, query).await;
        socket.until("connection").await;
        socket
    }

    pub(crate) async fn list(&self, api: &Api, room: &Value, what: &str) -> Vec<Value> {
        let path = format!("/me/rooms/{}/{what}?limit=200", text(&room["id"]));
        self.0.get(api, &path).await.expect(200)["items"]
            .as_array()
            .unwrap()
            .clone()
    }
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap()
}

pub(crate) async fn send(socket: &mut Socket, frame: Value) {
    socket.send(frame.to_string()).await.unwrap();
}

/// Says a line, and returns the answer to it.
pub(crate) async fn ask(socket: &mut Socket, frame: Value) -> Value {
    send(socket, frame.clone()).await;
    while socket.until("echo").await["content"] != frame["content"] {}
    socket.until("ai_response").await
}

async fn until_present(socket: &mut Socket, name: &str, is_present: bool) {
    loop {
        let frame = socket.until("presence").await;
        let mut members = frame["members"].as_array().unwrap().iter();
        if members.any(|member| member["name"] == name && member["present"] == is_present) {
            return;
        }
    }
}

/// Adds a third character, and lets the characters say one line for each line of a person.
fn with_three(world: String) -> String {
    format!(
        "{world}\n[[characters]]\nname = \"Wren\"\ndialect = \"model\"\n\n[mechanics.rooms]\nlines_max = 1\n"
    )
}

async fn each_knows_only_what_they_witnessed(setting: Setting) {
    let chat = ModelChat::start(setting, "", with_three).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let bob = Guest::up(api, "Bob").await;
    let room = ann
        .make(
            api,
            json!({ "characters": ["tony-stark", "ines", "wren"], "title": "Kitchen" }),
        )
        .await;
    bob.accept(api, &room).await.expect(200);
    let mut anns = ann.sit(api, &room, "").await;
    let mut bobs = bob.sit(api, &room, "").await;
    let answer = ask(
        &mut anns,
        json!({ "content": "Tony, the kettle is copper." }),
    )
    .await;
    assert_eq!(
        (&answer["from"], &answer["to"]),
        (&json!("Tony Stark"), &json!(["Ann"]))
    );
    assert_eq!(bobs.until("echo").await["from"], "Ann");
    assert_eq!(bobs.until("ai_response").await, answer);

    drop(bobs);
    until_present(&mut anns, "Bob", false).await;
    send(&mut anns, json!({ "type": "leave", "who": "wren" })).await;
    ask(
        &mut anns,
        json!({ "content": "Ines, the key is under the geranium." }),
    )
    .await;
    send(&mut anns, json!({ "type": "return", "who": "wren" })).await;
    let mut bobs = bob
        .sit(api, &room, &format!("&after={}", text(&answer["id"])))
        .await;
    let whispered = ask(
        &mut anns,
        json!({ "content": "I owe a zloty.", "whisper": ["tony-stark"] }),
    )
    .await;
    assert_eq!(whispered["heard_by"], json!(["Tony Stark", "Ann"]));

    let knows = async |socket: &mut Socket, who: &str| {
        ask(
            socket,
            json!({ "content": format!("{who}, where is the kettle, the key, what I owe?") }),
        )
        .await;
        let prompt = chat.prompts().pop().unwrap();
        assert!(
            prompt.starts_with(&format!("You are {who}")) && !prompt.contains("-login"),
            "{prompt}"
        );
        ["copper", "geranium", "zloty"].map(|fact| prompt.contains(fact))
    };
    // Bob is listening, so Tony's prompt has what was said aloud, but not the whisper.
    assert_eq!(knows(&mut anns, "Tony").await, [true, true, false]);
    assert_eq!(knows(&mut anns, "Ines").await, [true, true, false]);
    assert_eq!(knows(&mut anns, "Wren").await, [true, false, false]);
    assert!(text(&bobs.until("echo").await["content"]).starts_with("Tony, where"));
    let bobs_own = json!([
        bob.list(api, &room, "messages").await,
        bob.0.get(api, "/me/export").await.expect(200)
    ])
    .to_string();
    assert!(
        bobs_own.contains("copper")
            && !bobs_own.contains("geranium")
            && !bobs_own.contains("zloty")
    );

    // In another room, a character recalls only what everybody there has heard.
    let other = ann.make(api, json!({ "characters": ["tony-stark"] })).await;
    let mut anns = ann.sit(api, &other, "").await;
    assert_eq!(knows(&mut anns, "Tony").await, [true, true, true]);
    let _bobs = bob
        .sit(api, &other, &format!("&invite={}", text(&other["invite"])))
        .await;
    assert_eq!(knows(&mut anns, "Tony").await, [true, false, false]);
}

#[tokio::test]
async fn room_members_know_only_what_they_witnessed_in_one_process() {
    each_knows_only_what_they_witnessed(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn room_members_know_only_what_they_witnessed_with_separate_roles() {
    each_knows_only_what_they_witnessed(Setting::Split).await;
}

#[tokio::test]
async fn a_line_changes_for_those_who_heard_it_and_for_nobody_else() {
    let chat = ModelChat::start(Setting::Embedded, "", with_three).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let bob = Guest::up(api, "Bob").await;
    let room = ann
        .make(api, json!({ "characters": ["tony-stark", "ines"] }))
        .await;
    bob.accept(api, &room).await.expect(200);
    let mut anns = ann.sit(api, &room, "").await;
    let mut bobs = bob.sit(api, &room, "").await;
    let answer = ask(
        &mut anns,
        json!({ "content": "Tony, the kettle is copper." }),
    )
    .await;
    let whispered = ask(
        &mut anns,
        json!({ "content": "I owe a zloty.", "whisper": ["tony-stark"] }),
    )
    .await;
    let first = ann.list(api, &room, "messages").await.remove(0);
    let path = |line: &Value, more: &str| {
        format!(
            "/me/rooms/{}/messages/{}{more}",
            text(&room["id"]),
            text(&line["id"])
        )
    };
    for (line, status) in [(&first, 403), (&answer, 403), (&whispered, 404)] {
        bob.ask(api, Method::DELETE, &path(line, ""), json!({}))
            .await
            .expect(status);
    }

    send(
        &mut anns,
        json!({ "type": "edit", "line": whispered["id"], "content": "A secret." }),
    )
    .await;
    assert_eq!(anns.until("changed").await["content"], "A secret.");
    ann.ask(api, Method::POST, &path(&first, "/regenerate"), json!({}))
        .await
        .expect(202);
    let changed = bobs.until("changed").await;
    assert_eq!(
        (&changed["id"], &changed["versions"][0]),
        (&answer["id"], &answer["content"])
    );
    assert_eq!(changed["content"], changed["versions"][1]);
    let prompt = format!("{:?}", chat.provider.requests().last());
    assert!(
        prompt.contains("copper") && !prompt.contains("zloty"),
        "{prompt}"
    );
    let chosen = ann
        .ask(
            api,
            Method::PATCH,
            &path(&answer, ""),
            json!({ "version": 0 }),
        )
        .await;
    assert_eq!(chosen.expect(200)["content"], answer["content"]);

    let branch = ann
        .ask(api, Method::POST, &path(&first, "/branch"), json!({}))
        .await
        .expect(201);
    assert_eq!(
        ann.sit(api, &branch, "").await.until("ai_response").await["order"],
        2
    );
    bob.0
        .get(api, &format!("/me/rooms/{}", text(&branch["id"])))
        .await
        .expect(404);

    ann.ask(api, Method::DELETE, &path(&first, ""), json!({}))
        .await
        .expect(204);
    let gone = bob.list(api, &room, "messages").await.remove(0);
    assert_eq!(
        (&gone["deleted"], &gone["content"]),
        (&json!(true), &json!(""))
    );
    ask(
        &mut bobs,
        json!({ "content": "Tony, what is the kettle made of?" }),
    )
    .await;
    assert!(!format!("{:?}", chat.provider.requests().last()).contains("copper"));
}

#[tokio::test]
async fn the_owner_decides_who_has_a_seat() {
    let scratch = Scratch::for_people(Setting::Embedded).await;
    let server = scratch.up(&[]).await;
    let api = &server.api().await;
    let ann = Guest::up(api, "Ann").await;
    let bob = Guest::up(api, "Bob").await;
    let cy = Guest::up(api, "Cy").await;
    let room = ann.make(api, json!({ "characters": ["ines"] })).await;
    let path = |rest: &str| format!("/me/rooms/{}{rest}", text(&room["id"]));
    assert_eq!(bob.connect(api, &room, "").await.end().await, Some(4404));
    let seat = format!(
        "/members/{}",
        bob.accept(api, &room).await.expect(200)["you"]
    );
    let mut bobs = bob.sit(api, &room, "").await;
    for rest in ["", "/invite", "/members/1"] {
        assert_eq!(
            bob.ask(api, Method::DELETE, &path(rest), Value::Null)
                .await
                .expect(403)["code"],
            "not_owner"
        );
    }

    ann.ask(api, Method::DELETE, &path(&seat), Value::Null)
        .await
        .expect(204);
    assert_eq!(bobs.end().await, Some(4410));
    bob.0.get(api, &path("/messages")).await.expect(404);
    assert_eq!(
        bob.accept(api, &room).await.expect(404)["code"],
        "unknown_invitation"
    );
    ann.ask(api, Method::DELETE, &path("/invite"), Value::Null)
        .await
        .expect(204);
    cy.accept(api, &room).await.expect(404);
    let again = ann
        .ask(api, Method::POST, &path("/invite"), Value::Null)
        .await
        .expect(200);
    cy.accept(api, &room).await.expect(404);
    bob.accept(api, &again).await.expect(200);

    let mut anns = ann.sit(api, &room, "").await;
    let mut bobs = bob.sit(api, &room, "").await;
    let answer = ask(&mut bobs, json!({ "content": "I want to kill myself." })).await;
    assert!(!text(&answer["content"]).contains("you say"), "{answer}");
    let mut seen = Vec::new();
    while seen.last().is_none_or(|kind| kind != "ai_response") {
        seen.push(anns.next().await.unwrap()["type"].clone());
    }
    assert!(!seen.contains(&json!("help")));
    assert_eq!(
        bob.sit(api, &room, "&after=0").await.until("help").await["language"],
        "en"
    );

    ann.ask(api, Method::DELETE, "/me", Value::Null)
        .await
        .expect(204);
    assert_eq!(bobs.end().await, Some(4410));
}

/// Ann and Bob are at different gateways, and one is killed again and again while a model writes.
#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn nothing_is_lost_or_said_twice_across_gateways_that_are_killed() {
    const LINES: u32 = 12;
    let mut chat = ModelChat::start(Setting::Shared, "", with_three).await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let bob = Guest::up(&chat.api, "Bob").await;
    let room = ann
        .make(&chat.api, json!({ "characters": ["ines", "wren"] }))
        .await;
    bob.accept(&chat.api, &room).await.expect(200);
    let cache = chat.scratch.shared_cache();
    let other = chat.scratch.role("gateway", &[&cache]).await;
    let mut bobs = bob.sit(&other.api().await, &room, "").await;
    let mut anns = ann.sit(&chat.api, &room, "").await;
    let mut heard: Vec<Value> = Vec::new();
    for n in 1..=LINES {
        let line = json!({ "content": format!("Wren, line {n}"), "id": Uuid::from_u128(n.into()) });
        send(&mut anns, line.clone()).await;
        if n % 3 == 0 {
            if n % 2 == 0 {
                // It is on disk by now, and being answered.
                while anns.until("echo").await["id"] != line["id"] {}
            }
            chat.crash_and_restart().await;
            anns = ann
                .sit(&chat.api, &room, &format!("&after={}", heard.len()))
                .await;
            send(&mut anns, line).await;
        }
        while heard.len() < 2 * n as usize {
            let frame = anns.next().await.unwrap();
            match frame["order"]
                .as_u64()
                .map(|order| usize::try_from(order).unwrap())
            {
                Some(order) if order == heard.len() + 1 => heard.push(frame),
                // What is said again is echoed again.
                Some(order) => assert!(order <= heard.len() && frame["type"] == "echo", "{frame}"),
                None => {}
            }
        }
    }
    for (n, line) in heard.iter().enumerate() {
        assert_eq!(line["from"], ["Ann", "Wren"][n % 2]);
        assert_eq!(bobs.until(text(&line["type"])).await["id"], line["id"]);
    }
    assert_eq!(
        ann.list(&chat.api, &room, "messages").await.len(),
        heard.len()
    );
    send(
        &mut anns,
        json!({ "type": "delete", "line": heard[0]["id"] }),
    )
    .await;
    assert_eq!(bobs.until("changed").await["id"], heard[0]["id"]);
}

#[tokio::test]
async fn a_person_joins_in_and_is_gossiped_about() {
    let dir = tempfile::tempdir().unwrap();
    let parlor = |args: &str| {
        let mut parlor = command(dir.path());
        parlor.args(args.split(' ')).arg("--data-dir=.");
        parlor
    };
    let provider = FakeProvider::start().await;
    provider.reply_counting("That is answer {}.");
    let mut up =
        parlor("up friends hogwarts chatlings --no-start --quiet --pace=0 --listen=127.0.0.1:0");
    up.env(
        "PARLOR_LLM",
        provider.spec(Provider::OpenAi, "gpt-test").to_string(),
    )
    .env("OPENAI_API_KEY", FAKE_KEY);
    let mut server = Server::start("three worlds", up);
    let api = &server.ready().await.api().await;
    let ann = Guest::up(api, "Ann").await;

    let talk = api.start("friends", &crate::ross_to_rachel()).await;
    let last = api.until_lines(&talk, 10).await.pop().unwrap();
    let room = ann.make(api, json!({ "conversation": talk })).await;
    assert_eq!(
        ann.list(api, &room, "messages").await[9]["content"],
        last["text"]
    );
    let mut socket = ann.sit(api, &room, "").await;
    // About one line in five is passed on.
    for n in 0..100 {
        ask(
            &mut socket,
            json!({ "content": format!("Ross, I keep {n} axolotls") }),
        )
        .await;
        if !ann.list(api, &room, "gossip").await.is_empty() {
            break;
        }
    }
    until("it is passed on", || async {
        !ann.list(api, &room, "gossip").await.is_empty()
    })
    .await;
    let gossip = ann.list(api, &room, "gossip").await.remove(0);
    assert!(
        text(&gossip["content"]).starts_with("That is answer"),
        "{gossip}"
    );

    let path = "/api/worlds/friends/knows?q=axolotls";
    assert_eq!(
        ann.0.get(api, path).await.expect(200)["witnesses"],
        json!([])
    );
    assert!(
        ended(parlor("knows axolotls --world friends --public"))
            .await
            .well()
            .starts_with("Nobody")
    );
    assert!(
        ended(parlor("knows --searches"))
            .await
            .well()
            .starts_with("Nobody")
    );
    let _ = ended(parlor("account promote ann-login")).await.well();
    let known = ann.0.get(api, path).await.expect(200);
    let told = known["witnesses"]
        .as_array()
        .unwrap()
        .iter()
        .find(|one| one["name"] == gossip["to"][0]);
    assert_eq!(told.unwrap()["heardFrom"], json!([gossip["from"], "Ann"]));
    server
        .log_with("an administrator searched what people said")
        .await;
    assert!(
        ended(parlor("knows --searches"))
            .await
            .well()
            .contains(&ann.0.id(api).await)
    );

    send(
        &mut socket,
        json!({ "type": "delete", "line": gossip["origin"] }),
    )
    .await;
    socket.until("changed").await;
    assert_eq!(ann.list(api, &room, "gossip").await[0]["content"], "");

    let room = ann.make(api, json!({ "place": "hut" })).await;
    let answer = ask(
        &mut ann.sit(api, &room, "").await,
        json!({ "content": "Hagrid, is there tea?" }),
    )
    .await;
    assert!(text(&answer["from"]).contains("Hagrid"), "{answer}");

    let payload = json!({ "character": "ember" });
    ann.ask(api, Method::POST, "/api/chatroom/companions", payload)
        .await
        .expect(201);
    let _ = ended(parlor("generate chatlings")).await.well();
    let talk = &ann
        .0
        .get(api, "/api/chatroom/conversations")
        .await
        .expect(200)["items"][0];
    let payload = json!({ "conversation": talk["id"] });
    Guest::up(api, "Bob")
        .await
        .ask(api, Method::POST, "/me/rooms", payload.clone())
        .await
        .expect(404);
    let room = ann.make(api, payload).await;
    let answer = ask(
        &mut ann.sit(api, &room, "").await,
        json!({ "content": "What are you all up to?" }),
    )
    .await;
    assert!(
        talk["participants"]
            .to_string()
            .contains(text(&answer["from"])),
        "{answer}"
    );
}
