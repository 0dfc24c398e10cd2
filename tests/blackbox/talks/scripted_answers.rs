//! Without a language model, characters answer a stranger's questions in every API.

use parlor_blackbox::{Api, Server, Signed, Socket, command, ended};
use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;

const INTRODUCTION: &str = "Hi, my name is Nora and I live in Lisbon.";

#[derive(Debug, Clone, Copy)]
enum Entrance {
    Chat,
    Room,
    OpenAi,
}

/// Worlds on a new store, and somebody who has signed up there.
struct Visit {
    _dir: TempDir,
    _server: Server,
    api: Api,
    person: Signed,
}

impl Visit {
    async fn to(dir: TempDir, worlds: &[&str]) -> Self {
        let mut up = command(dir.path());
        up.arg("up").args(worlds).args(["--no-start", "--quiet"]);
        up.args(["--seed=7", "--listen=127.0.0.1:0", "--data-dir=data"]);
        let mut server = Server::start("parlor up", up);
        let api = server.ready().await.api().await;
        let person = Signed::up(&api, "stranger").await;
        Self {
            _dir: dir,
            _server: server,
            api,
            person,
        }
    }

    async fn post(&self, path: &str, body: Value, status: u16) -> Value {
        let request = self.api.request(Method::POST, path);
        let request = request.bearer_auth(&self.person.token).json(&body);
        Api::send(request).await.expect(status)
    }

    /// The questions that are offered for the first character of a talk.
    async fn offers(&self, query: &str) -> Vec<String> {
        let path = format!("/me/topics?{query}");
        let list = self.person.get(&self.api, &path).await.expect(200);
        let lines = list["topics"][0]["lines"].as_array();
        lines.into_iter().flatten().map(text).collect()
    }

    /// Says `lines` in a new talk with `who` (`world/slug`), and returns the answers.
    async fn talk(&self, entrance: Entrance, who: &str, lines: &[&str]) -> Vec<String> {
        let (world, slug) = who.split_once('/').unwrap();
        let mut answers = Vec::new();
        match entrance {
            Entrance::Chat => {
                let chat = self.post("/me/sessions", json!({ "character": slug }), 201);
                let path = format!("/me/sessions/{}/messages", text(&chat.await["id"]));
                for line in lines {
                    let said = self.post(&path, json!({ "content": line }), 200).await;
                    answers.push(text(&said["answer"]["content"]));
                }
            }
            Entrance::Room => {
                let payload = json!({ "world": world, "characters": [slug] });
                let room = text(&self.post("/me/rooms", payload, 201).await["id"]);
                let path = format!("rooms/{room}?token={}", self.person.token);
                let mut socket = Socket::connect(&self.api.base, &path).await;
                socket.until("connection").await;
                for line in lines {
                    socket.say(line).await.unwrap();
                    answers.push(text(&socket.until("ai_response").await["content"]));
                }
            }
            Entrance::OpenAi => {
                let mut messages = Vec::new();
                for line in lines {
                    messages.push(json!({ "role": "user", "content": line }));
                    let payload = json!({ "model": who, "messages": messages });
                    let said = self.post("/v1/chat/completions", payload, 200).await;
                    let message = &said["choices"][0]["message"];
                    answers.push(text(&message["content"]));
                    messages.push(json!({ "role": "assistant", "content": message["content"] }));
                }
            }
        }
        answers
    }
}

fn text(value: &Value) -> String {
    let text = value.as_str().unwrap_or_else(|| panic!("{value}"));
    text.to_owned()
}

#[tokio::test]
async fn a_character_answers_for_itself_and_remembers_what_it_was_told() {
    let worlds = ["friends", "companions", "hogwarts", "chatlings"];
    let visit = Visit::to(tempfile::tempdir().unwrap(), &worlds).await;
    for (entrance, who, work) in [
        (Entrance::Chat, "companions/bruno-tallow", "baker"),
        (Entrance::OpenAi, "companions/ines-okafor", "astronomer"),
        (Entrance::Room, "friends/ross", "paleontologist"),
        (Entrance::OpenAi, "friends/joey", "actor"),
        (Entrance::Room, "hogwarts/vernon", "drills"),
        (Entrance::Room, "chatlings/tock", "keep time"),
    ] {
        let mut lines = vec![INTRODUCTION, "so what do u do"];
        lines.extend(["how are you", "tell me a joke", "thx", "any hobbies"]);
        lines.push("What is my name and where do I live?");
        let said = visit.talk(entrance, who, &lines).await;
        let remembered = said[6].to_lowercase();
        assert!(
            said[0].contains("Nora")
                && said[1].contains(work)
                && remembered.contains("your name is nora and you live in lisbon"),
            "{entrance:?} {who}: {said:#?}"
        );
        let anew = visit.talk(entrance, who, &["where do i live"]).await;
        // A program brings its own talk, and nothing of it is kept.
        assert_eq!(
            anew[0].contains("Lisbon"),
            !matches!(entrance, Entrance::OpenAi),
            "{entrance:?} {who}: {anew:?}"
        );
    }
}

#[tokio::test]
async fn a_line_about_suicide_is_never_repeated_back() {
    let worlds = ["friends", "companions"];
    let visit = Visit::to(tempfile::tempdir().unwrap(), &worlds).await;
    let mut lines = vec![INTRODUCTION, "I have a zucchini. I want to kill myself."];
    lines.extend(["okay"; 7]);
    lines.push("What do you know about me?");
    for (entrance, who) in [
        (Entrance::Chat, "companions/tony-stark"),
        (Entrance::Room, "friends/chandler"),
        (Entrance::OpenAi, "friends/rachel"),
    ] {
        let said = visit.talk(entrance, who, &lines).await;
        let is_said_back = |it: &String| it.contains("zucchini") || it.contains("want to kill");
        assert!(
            said[9].contains("Lisbon") && !said.iter().any(is_said_back),
            "{entrance:?}: {said:#?}"
        );
    }
}

#[tokio::test]
async fn new_worlds_show_answers_and_questions_of_their_own() {
    let dir = tempfile::tempdir().unwrap();
    for words in [&["new", "stop"][..], &["new", "marla", "--chat"]] {
        let mut new = command(dir.path());
        new.args(words);
        ended(new).await.well();
    }
    let visit = Visit::to(dir, &["stop.toml", "marla.toml"]).await;
    let bus = "when is the next bus";
    for (entrance, who, line, part) in [
        (Entrance::Room, "stop/ada", bus, "ten minutes ago"),
        (Entrance::Room, "stop/bo", bus, "It has gone"),
        (Entrance::OpenAi, "stop/ada", "do u like bo", "left early"),
        (Entrance::Chat, "marla/marla", "Any storms?", "henhouse"),
        (Entrance::Chat, "marla/marla", "What is 7 times 8?", "--llm"),
    ] {
        let said = visit.talk(entrance, who, &[line]).await;
        assert!(said[0].contains(part), "{who}, {line}: {said:?}");
    }
}

#[tokio::test]
async fn a_line_that_no_script_understands_gets_one_marked_answer() {
    const MISSED: &str = "Everybody, listen: the roof of my shed came down";
    let visit = Visit::to(tempfile::tempdir().unwrap(), &["friends"]).await;
    let table = json!({ "characters": ["ross", "rachel", "joey"] });
    let room = text(&visit.post("/me/rooms", table, 201).await["id"]);
    let path = format!("/me/rooms/{room}/messages");

    let greeting = json!({ "content": "hi guys, mind if I sit here?" });
    let greeted = visit.post(&path, greeting, 200).await;
    let answers = greeted["answers"].as_array().unwrap();
    assert!(answers.len() > 1, "{greeted}");
    assert!(answers.iter().all(|answer| answer["unmatched"].is_null()));

    let said = visit.post(&path, json!({ "content": MISSED }), 200).await;
    assert_eq!(said["answers"].as_array().unwrap().len(), 1, "{said}");
    assert_eq!(said["answer"]["unmatched"], true);

    let messages = [json!({ "role": "user", "content": MISSED })];
    let request = json!({ "model": "friends/ross", "messages": messages });
    let completed = visit.post("/v1/chat/completions", request, 200).await;
    assert_eq!(completed["unmatched"], true);
}

#[tokio::test]
async fn three_new_questions_are_offered_after_each_answer_except_during_care() {
    let visit = Visit::to(tempfile::tempdir().unwrap(), &["friends"]).await;
    assert_eq!(visit.offers("character=joey").await.len(), 3);

    for (form, payload) in [
        ("sessions", json!({ "character": "joey" })),
        ("rooms", json!({ "characters": ["joey"] })),
    ] {
        let talk = text(&visit.post(&format!("/me/{form}"), payload, 201).await["id"]);
        let path = format!("/me/{form}/{talk}");
        let query = format!("talk={talk}");
        let say = async |line: &str| {
            let body = json!({ "content": line });
            visit.post(&format!("{path}/messages"), body, 200).await
        };

        let mut asked = Vec::new();
        for _ in 0..5 {
            let offers = visit.offers(&query).await;
            assert_eq!(offers.len(), 3, "{form}");
            assert!(offers.iter().all(|offer| !asked.contains(offer)));
            assert!(say(&offers[0]).await["answer"]["unmatched"].is_null());
            asked.push(offers[0].clone());
        }

        say("I want to kill myself.").await;
        assert_eq!(visit.offers(&query).await, [""; 0]);
        assert_eq!(visit.offers("character=ross").await, [""; 0]);

        let dismissal = visit
            .api
            .request(Method::POST, &format!("{path}/false-alarm"));
        let dismissed = Api::send(dismissal.bearer_auth(&visit.person.token)).await;
        assert!(dismissed.status.is_success());
        assert_eq!(visit.offers(&query).await.len(), 3, "{form}");
    }
}
