//! What a character may bring up again, in every kind of talk: no crisis line, nothing forgotten, and no gossip about
//! somebody who is absent.

use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Answer, Api, Scratch, Server, Setting, Signed, Socket, command, until};
use reqwest::Method;
use serde_json::{Value, json};

const CRISIS: &str = "I want to kill myself since the Lisbon bakery closed.";
const TONY: &str = "/me/memories/tony-stark";

/// Somebody who is signed in under a name.
struct Talker<'a> {
    api: &'a Api,
    signed: Signed,
}

impl<'a> Talker<'a> {
    async fn up(api: &'a Api, name: &str) -> Self {
        let signed = Signed::up(api, &format!("{}-login", name.to_lowercase())).await;
        let me = Self { api, signed };
        me.ask(Method::PATCH, "/me", json!({ "name": name }))
            .await
            .expect(200);
        me
    }

    async fn ask(&self, method: Method, path: &str, body: Value) -> Answer {
        let request = self.api.request(method, path);
        Api::send(request.bearer_auth(&self.signed.token).json(&body)).await
    }

    async fn get(&self, path: &str) -> Answer {
        self.signed.get(self.api, path).await
    }

    async fn forget(&self, path: &str) {
        self.ask(Method::DELETE, path, Value::Null)
            .await
            .expect(204);
    }

    async fn make(&self, payload: Value) -> Value {
        self.ask(Method::POST, "/me/rooms", payload)
            .await
            .expect(201)
    }

    async fn room_with(&self, character: &str) -> Value {
        self.make(json!({ "characters": [character] })).await
    }

    /// Sits down in a room, with its invitation if it has one.
    async fn sit(&self, room: &Value) -> Socket {
        let invite = room["invite"]
            .as_str()
            .map(|code| format!("&invite={code}"));
        let token = &self.signed.token;
        let path = format!(
            "rooms/{}?token={token}{}",
            text(&room["id"]),
            invite.unwrap_or_default()
        );
        let mut socket = Socket::connect(&self.api.base, &path).await;
        socket.until("connection").await;
        socket
    }

    async fn alone_with(&self, character: &str) -> Socket {
        self.sit(&self.room_with(character).await).await
    }

    async fn chat_with(&self, character: &str) -> Socket {
        let path = format!("{character}?token={}", self.signed.token);
        let mut socket = Socket::connect(&self.api.base, &path).await;
        socket.until("connection").await;
        socket
    }

    async fn branch(&self, room: &Value, line: &Value) -> Value {
        let path = format!(
            "/me/rooms/{}/messages/{}/branch",
            text(&room["id"]),
            text(&line["id"])
        );
        self.ask(Method::POST, &path, json!({})).await.expect(201)
    }
}

/// Says a line, and returns the answer to it.
async fn say(socket: &mut Socket, content: &str) -> Value {
    socket
        .send(json!({ "content": content }).to_string())
        .await
        .unwrap();
    while socket.until("echo").await["content"] != content {}
    socket.until("ai_response").await
}

/// Says a line, and returns the model's prompt for the answer.
async fn prompt_for(chat: &ModelChat, socket: &mut Socket, content: &str) -> String {
    say(socket, content).await;
    let mut prompts = chat.prompts().into_iter();
    let is_answer = |prompt: &String| prompt.contains(content) && prompt.contains("Reply as ");
    prompts.rfind(is_answer).unwrap()
}

/// Leaves the table, and waits until that is so.
async fn leave(socket: &mut Socket, name: &str) {
    socket
        .send(json!({ "type": "leave" }).to_string())
        .await
        .unwrap();
    let is_away = |member: &Value| member["name"] == name && member["present"] == false;
    while !socket.until("presence").await["members"]
        .as_array()
        .unwrap()
        .iter()
        .any(is_away)
    {}
}

#[track_caller]
fn assert_has_only(text: &str, wanted: &[&str], unwanted: &[&str]) {
    for word in wanted {
        assert!(text.contains(word), "no '{word}' in: {text}");
    }
    for word in unwanted {
        assert!(!text.contains(word), "'{word}' in: {text}");
    }
}

fn without_help(world: String) -> String {
    world + "\n[crisis]\nhelp = false\n"
}

/// A world without chats, in which Chandler is told whatever people say to Ross and Rachel.
fn gossiping(world: String) -> String {
    let (name, _) = world.split_once("access = ").unwrap();
    let cast = ["Ross", "Rachel", "Chandler"]
        .map(|who| format!("[[characters]]\nname = \"{who}\"\ndialect = \"model\"\n"));
    format!(
        "{name}access = \"open\"\npace = \"0\"\n[trigger]\nstart = \"http\"\n[mechanics.exchange_limit]\nmax = 2\n\
         [mechanics.rooms]\nlines_max = 1\npause = \"0\"\ngossip = 1.0\n[dialects.noise]\nkind = \"gibberish\"\n\
         [dialects.model]\nkind = \"llm\"\nfallback = \"noise\"\n{}",
        cast.concat()
    )
}

async fn join_in(chat: &ModelChat, who: &Talker<'_>) -> Value {
    let talk = chat
        .api
        .start(&chat.scratch.world.name, &crate::ross_to_rachel())
        .await;
    chat.api.until_lines(&talk, 2).await;
    who.make(json!({ "conversation": talk })).await
}

/// Has a line passed on to Chandler, and returns the gossip.
async fn be_gossiped_about(
    who: &Talker<'_>,
    room: &Value,
    socket: &mut Socket,
    line: &str,
) -> String {
    say(socket, line).await;
    let path = format!("/me/rooms/{}/gossip", text(&room["id"]));
    let first = || async { who.get(&path).await.expect(200)["items"][0].clone() };
    until("it is passed on", || async { !first().await.is_null() }).await;
    let gossip = first().await;
    assert_eq!(gossip["to"], json!(["Chandler"]));
    text(&gossip["content"])
}

async fn no_crisis_line_comes_back(setting: Setting, change: fn(String) -> String) {
    let chat = ModelChat::start(setting, "", change).await;
    chat.provider
        .reply_with(|asked| match asked.user.starts_with(CRISIS) {
            true => "Never mind that bakery in Lisbon, Zebedee.".to_owned(),
            false => "I see.".to_owned(),
        });
    // The phrase lies far behind the words that would be recalled.
    let long = format!(
        "My Lisbon bakery drawer has pills. {}I want to kill myself.",
        "So it goes. ".repeat(200)
    );
    for (name, is_room) in [("Ann", false), ("Bob", true)] {
        let who = Talker::up(&chat.api, name).await;
        let new_talk = async || match is_room {
            true => who.alone_with("tony-stark").await,
            false => who.chat_with("tony-stark").await,
        };
        let mut first = new_talk().await;
        for line in ["My parrot is called Quillon.", CRISIS, &long] {
            say(&mut first, line).await;
        }
        let prompt = prompt_for(
            &chat,
            &mut new_talk().await,
            "Is there a bakery in Portugal?",
        )
        .await;
        let unwanted = ["kill myself", "Lisbon", "Zebedee"];
        assert_has_only(&prompt, &["Quillon"], &unwanted);
        assert_has_only(&who.get(TONY).await.text, &["Quillon"], &unwanted);
        let sessions = who.get("/me/sessions").await.expect(200);
        for session in sessions["items"].as_array().unwrap() {
            assert_has_only(&session["title"].to_string(), &[], &unwanted);
        }

        let notes = json!({ "text": format!("{CRISIS}\nI keep bees.") });
        who.ask(Method::PUT, TONY, notes).await.expect(200);
        let prompt = prompt_for(&chat, &mut new_talk().await, "Good morning!").await;
        assert_has_only(&prompt, &["bees"], &unwanted);
    }
    let summaries = || {
        let asked = chat.provider.requests().into_iter();
        let summaries = asked.filter(|asked| asked.system.starts_with("You keep a summary"));
        summaries.map(|asked| asked.user).collect::<String>()
    };
    until("the chat is summarized", || async {
        !summaries().is_empty()
    })
    .await;
    assert_has_only(&summaries(), &["Quillon"], &["kill myself", "Lisbon"]);
}

#[tokio::test]
async fn no_crisis_line_comes_back_in_a_chat_a_room_a_summary_or_the_notebook() {
    no_crisis_line_comes_back(Setting::Embedded, |world| world).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn no_crisis_line_comes_back_on_postgresql_when_help_is_off() {
    no_crisis_line_comes_back(Setting::Split, without_help).await;
}

#[tokio::test]
async fn another_person_cannot_recall_a_crisis_line_from_long_ago_or_from_a_branch() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Talker::up(&chat.api, "Ann").await;
    let bob = Talker::up(&chat.api, "Bob").await;
    let room = ann.room_with("tony-stark").await;
    let mut anns = ann.sit(&room).await;
    let mut bobs = bob.sit(&room).await;
    say(&mut anns, "Tony, my bakery sells quince tarts.").await;
    let answer = say(&mut anns, &format!("Tony, {CRISIS}")).await;
    bob.branch(&room, &answer).await;
    for n in 0..8 {
        say(
            &mut anns,
            &format!("Tony, {}", format!("round {n} it goes. ").repeat(200)),
        )
        .await;
    }
    for socket in [&mut bobs, &mut bob.alone_with("tony-stark").await] {
        let prompt = prompt_for(&chat, socket, "Tony, which bakery was that?").await;
        assert_has_only(
            &prompt,
            &["Ann said \"Tony, my bakery sells quince tarts.\""],
            &["Lisbon"],
        );
    }
}

#[tokio::test]
async fn a_scripted_voice_takes_no_word_from_an_earlier_crisis_line() {
    let scratch = Scratch::for_people(Setting::Embedded).await;
    let world = std::fs::read_to_string(&scratch.world.source).unwrap();
    let replies = "[\"#keyword.capitalize#, you say.\", \"Go on, #you#.\"]";
    let world = world.replace(replies, "[\"You said #before#.\"]");
    std::fs::write(&scratch.world.source, without_help(world)).unwrap();
    let server = scratch.up(&[]).await;
    let api = server.api().await;
    let ann = Talker::up(&api, "Ann").await;
    for mut socket in [ann.chat_with("ines").await, ann.alone_with("ines").await] {
        say(&mut socket, "I want to kill myself with barbiturates.").await;
        for _ in 0..6 {
            say(&mut socket, "They are in my drawer.").await;
        }
        say(&mut socket, "I have a parrot.").await;
        let answer = say(&mut socket, "Lovely weather.").await;
        assert_eq!(answer["content"], "You said parrot.");
    }
}

#[tokio::test]
async fn gossip_is_recalled_only_where_its_subject_listens_and_until_it_is_forgotten() {
    let chat = ModelChat::start(Setting::Embedded, "", gossiping).await;
    let ann = Talker::up(&chat.api, "Ann").await;
    let bob = Talker::up(&chat.api, "Bob").await;
    let room = join_in(&chat, &ann).await;
    let mut bobs = bob.sit(&room).await;
    let gossip = be_gossiped_about(&bob, &room, &mut bobs, "Ross, I keep axolotls.").await;
    leave(&mut bobs, "Bob").await;

    let path = format!("/me/rooms/{}/characters", text(&room["id"]));
    ann.ask(Method::POST, &path, json!({ "character": "chandler" }))
        .await
        .expect(200);
    let prompt = prompt_for(&chat, &mut ann.sit(&room).await, "Chandler, any news?").await;
    assert_has_only(&prompt, &[], &[&gossip]);

    let prompt = prompt_for(
        &chat,
        &mut bob.alone_with("chandler").await,
        "Heard anything?",
    )
    .await;
    assert_has_only(&prompt, &[&gossip], &[]);
    bob.forget("/me/memories/chandler").await;
    for mut socket in [bob.alone_with("chandler").await, bobs] {
        let prompt = prompt_for(&chat, &mut socket, "Chandler, who am I?").await;
        assert_has_only(&prompt, &[], &[&gossip]);
    }
}

#[tokio::test]
async fn stored_gossip_is_not_recalled_once_its_origin_counts_as_a_crisis_line() {
    let mut chat = ModelChat::start(Setting::Embedded, "", gossiping).await;
    let ann = Talker::up(&chat.api, "Ann").await;
    let room = join_in(&chat, &ann).await;
    let mut anns = ann.sit(&room).await;
    let gossip = be_gossiped_about(&ann, &room, &mut anns, "Ross, I will take the ferry.").await;
    let signed = ann.signed;

    let phrases = "language = \"en\"\nphrases = [\"take the ferry\"]\n";
    let source = std::path::Path::new(&chat.scratch.world.source);
    std::fs::write(source.with_file_name("own.toml"), phrases).unwrap();
    let world = without_help(std::fs::read_to_string(source).unwrap());
    std::fs::write(source, world + "files = [\"own.toml\"]\n").unwrap();
    chat.crash_and_restart().await;
    let ann = Talker {
        api: &chat.api,
        signed,
    };
    for character in ["chandler", "ross"] {
        let prompt = prompt_for(&chat, &mut ann.alone_with(character).await, "Any news?").await;
        assert_has_only(&prompt, &[], &[&gossip, "ferry"]);
    }
}

async fn forgetting_holds_whoever_asks(setting: Setting) {
    let chat = ModelChat::plain(setting).await;
    chat.provider
        .reply_with(|asked| match asked.user.contains("Eli: Tony, my sister") {
            true => "An axolotl, how gilled.".to_owned(),
            false => "I see.".to_owned(),
        });
    let dee = Talker::up(&chat.api, "Dee").await;
    let eli = Talker::up(&chat.api, "Eli").await;
    let room = dee.room_with("tony-stark").await;
    let mut dees = dee.sit(&room).await;
    let mut elis = eli.sit(&room).await;
    say(&mut dees, "Tony, I once drew an axolotl in charcoal.").await;
    let answer = say(&mut elis, "Tony, my sister has an axolotl called Pim.").await;
    let branch = dee.branch(&room, &answer).await;
    let question = "Tony, what about the axolotl?";
    let prompt = prompt_for(&chat, &mut dee.alone_with("tony-stark").await, question).await;
    assert_has_only(&prompt, &["charcoal", "Pim", "gilled"], &[]);
    assert_has_only(&eli.get(TONY).await.text, &["Pim"], &["charcoal"]);

    let notes = json!({ "text": "My sister has a newt called Olm." });
    let saved = eli.ask(Method::PUT, TONY, notes).await.expect(200);
    assert_eq!(saved["told"], json!([]));
    for mut socket in [
        dee.alone_with("tony-stark").await,
        dee.sit(&branch).await,
        dees,
    ] {
        let prompt = prompt_for(&chat, &mut socket, question).await;
        assert_has_only(&prompt, &["charcoal"], &["Pim", "gilled", "Olm"]);
    }
    let prompt = prompt_for(&chat, &mut eli.alone_with("tony-stark").await, question).await;
    assert_has_only(&prompt, &["Olm"], &["Pim", "gilled"]);
    // Forgetting also applies to the talk that he continues, and his notes stay private while Dee listens.
    let _dees = dee.sit(&room).await;
    let prompt = prompt_for(&chat, &mut elis, "Tony, and her newt?").await;
    assert_has_only(&prompt, &["her newt"], &["Pim", "gilled", "Olm"]);
}

#[tokio::test]
async fn a_forgotten_line_is_not_recalled_for_anybody_or_in_branches() {
    forgetting_holds_whoever_asks(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_forgotten_line_is_not_recalled_on_postgresql() {
    forgetting_holds_whoever_asks(Setting::Split).await;
}

#[tokio::test]
async fn the_notebook_knows_the_characters_of_every_world_with_rooms() {
    let dir = tempfile::tempdir().unwrap();
    let twin = "[world]\nname = \"twin\"\n[mechanics.rooms]\n[dialects.noise]\nkind = \"gibberish\"\n\
        [[characters]]\nname = \"Ross\"\ndialect = \"noise\"\n[[characters]]\nname = \"Mona\"\ndialect = \"noise\"\n";
    std::fs::write(dir.path().join("twin.toml"), twin).unwrap();
    let mut up = command(dir.path());
    up.args("up friends hogwarts chatlings twin.toml --no-start --quiet --listen=127.0.0.1:0 --data-dir=.".split(' '));
    let mut server = Server::start("four worlds", up);
    let api = server.ready().await.api().await;
    let ann = Talker::up(&api, "Ann").await;
    let tell = async |world: &str, character: &str| {
        let room = ann
            .make(json!({ "world": world, "characters": [character] }))
            .await;
        say(
            &mut ann.sit(&room).await,
            &format!("I keep bees in {world}."),
        )
        .await;
        room
    };
    let told = async |path: &str| ann.get(path).await.expect(200)["told"].clone();

    let payload = json!({ "character": "ember" });
    ann.ask(Method::POST, "/api/chatroom/companions", payload)
        .await
        .expect(201);
    for (world, character) in [
        ("twin", "ross"),
        ("hogwarts", "harry"),
        ("chatlings", "ember"),
    ] {
        let room = tell(world, character).await;
        let id = room["members"][0]["companion"]
            .as_str()
            .unwrap_or(character);
        let path = format!("/me/memories/{id}");
        assert_eq!(
            told(&path).await,
            json!([format!("I keep bees in {world}.")])
        );
        ann.forget(&path).await;
        assert_eq!(told(&path).await, json!([]));
    }

    tell("friends", "ross").await;
    tell("twin", "ross").await;
    let refused = ann
        .ask(Method::DELETE, "/me/memories/ross", Value::Null)
        .await;
    assert_has_only(
        &text(&refused.expect(409)["detail"]),
        &["friends, twin", "?world="],
        &[],
    );
    ann.forget("/me/memories/ross?world=twin").await;
    assert_eq!(told("/me/memories/ross?world=twin").await, json!([]));
    assert_eq!(
        told("/me/memories/ross?world=friends").await,
        json!(["I keep bees in friends."])
    );
    ann.get("/me/memories/ross?world=hogwarts")
        .await
        .expect(404);
}

#[tokio::test]
async fn an_invited_person_can_have_a_private_character_forget_them() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Talker::up(&chat.api, "Ann").await;
    let bob = Talker::up(&chat.api, "Bob").await;
    let payload =
        json!({ "name": "Orla", "system_prompt": "An innkeeper.", "visibility": "private" });
    let orla = ann
        .ask(Method::POST, "/api/characters", payload)
        .await
        .expect(201);
    let path = format!("/me/memories/{}", text(&orla["id"]));
    bob.get(&path).await.expect(404);
    let room = ann.room_with("orla").await;
    let mut anns = ann.sit(&room).await;
    say(&mut bob.sit(&room).await, "Orla, I keep axolotls.").await;
    bob.forget(&path).await;
    let prompt = prompt_for(&chat, &mut anns, "Orla, what does he keep?").await;
    assert_has_only(&prompt, &[], &["axolotls"]);
}

#[tokio::test]
async fn long_lines_keep_the_start_of_the_history_and_crowd_out_no_other_room() {
    let chat = ModelChat::start(
        Setting::Embedded,
        "[limits]\nlines_per_minute = 1000",
        |world| world + "\n[llm]\ncontext_tokens_max = 1000000\n",
    )
    .await;
    let ann = Talker::up(&chat.api, "Ann").await;
    say(&mut ann.alone_with("tony-stark").await, "I keep bees.").await;
    let room = ann.room_with("tony-stark").await;
    let bob = Talker::up(&chat.api, "Bob").await;
    leave(&mut bob.sit(&room).await, "Bob").await;
    let mut socket = ann.sit(&room).await;
    let line = |n| format!("Line {n}: {}", "tea, ".repeat(1_980));
    for n in 0..102 {
        // Tony hears these, and leaves them to Bob.
        let frame = json!({ "content": line(n), "to": ["Bob"] });
        socket.send(frame.to_string()).await.unwrap();
        socket.until("echo").await;
    }
    let mut starts = Vec::new();
    for n in 102..108 {
        say(&mut socket, &line(n)).await;
        let prompt = chat.last_prompt();
        assert!(prompt.contains("bees"));
        let first = prompt
            .lines()
            .find_map(|line| line.strip_prefix("Line ")?.split(':').next());
        starts.push(first.unwrap().to_owned());
    }
    assert_eq!(starts, ["0", "0", "0", "20", "20", "20"]);
}

#[tokio::test]
async fn the_branches_of_somebody_else_crowd_out_no_memory() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let dee = Talker::up(&chat.api, "Dee").await;
    let eli = Talker::up(&chat.api, "Eli").await;
    say(&mut dee.alone_with("tony-stark").await, "I keep bees.").await;
    let room = dee.room_with("tony-stark").await;
    let answer = say(&mut eli.sit(&room).await, "Tony, hello.").await;
    for _ in 0..21 {
        eli.branch(&room, &answer).await;
    }
    let prompt = prompt_for(
        &chat,
        &mut dee.alone_with("tony-stark").await,
        "What do I keep?",
    )
    .await;
    assert_has_only(&prompt, &["bees"], &[]);
}
