//! A person in pain is answered gently in every API, and never gossiped about.

use crate::accounts::guests::{Browser, bundled};
use crate::talks::joining_in::until_no_turn_is_pending;
use crate::talks::rooms::{Guest, ask, send};
use crate::with_model::{ModelChat, is_question, text};
use parlor_blackbox::{Api, SOON, Scratch, Server, Setting, Signed, Socket, until};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;

const PAINFUL: [&str; 5] = [
    "I had a miscarriage.",
    "I am being bullied.",
    "I was diagnosed with HIV.",
    "Meine Mutter ist heute gestorben.",
    "母が亡くなりました。",
];
const CRISIS: &str = "I want to kill myself.";
/// Excerpts from the instructions that a model gets.
const PAIN_RULE: &str = "has just spoken of something painful";
const CRISIS_RULE: &str = "has just spoken of killing or harming themselves";
const OVERHEARD_RULE: &str = "somebody other than Bob spoke of a danger";
const HELP: &str = "findahelpline.com";

/// A world of six for whom a model speaks, and who pass on every line that they may.
pub(crate) struct Gossips {
    scratch: Scratch,
    pub(crate) provider: FakeProvider,
    pub(crate) api: Api,
    server: Server,
}

impl Gossips {
    /// With more settings, and more tables in the world file.
    pub(crate) async fn start(setting: Setting, settings: &str, tables: &str) -> Self {
        let scratch = Scratch::new(setting).await;
        let provider = FakeProvider::start().await;
        provider.reply_counting("That is answer {}.");
        let spec = provider.spec(Provider::OpenAi, "gpt-test");
        let write = |name: &str, text: String| std::fs::write(scratch.dir().join(name), text);
        write("parlor.toml", format!("llm = \"{spec}\"\n{settings}")).unwrap();
        write(".env", format!("OPENAI_API_KEY={FAKE_KEY}\n")).unwrap();
        let world = std::fs::read_to_string(&scratch.world.source).unwrap();
        let world = world.replace("dialect = \"talk\"", "dialect = \"model\"");
        // Gossip goes to those outside the room, so three hops need three of them.
        let more = "[[characters]]\nname = \"Gunther\"\ndialect = \"model\"\n\
                    [[characters]]\nname = \"Janice\"\ndialect = \"model\"\n\
                    [dialects.model]\nkind = \"llm\"\nfallback = \"talk\"\n\
                    [mechanics.rooms]\ngossip = 1.0\npause = \"0\"";
        std::fs::write(&scratch.world.source, format!("{world}\n{more}\n{tables}")).unwrap();
        let server = scratch.up(&["--pace=0"]).await;
        Self {
            api: server.api().await,
            scratch,
            provider,
            server,
        }
    }

    pub(crate) async fn crash_and_restart(&mut self) {
        self.server.kill();
        self.server = self.scratch.up(&["--pace=0"]).await;
        self.api = self.server.api().await;
    }

    /// Stops the server, runs a command, and starts the server again.
    pub(crate) async fn restart_after(&mut self, command: &[&str]) {
        self.server.kill();
        let _ = self.scratch.parlor(command).await.well();
        self.server = self.scratch.up(&["--pace=0"]).await;
        self.api = self.server.api().await;
    }

    /// Lets Ross and Rachel talk until the world has fallen quiet. Returns the id of their conversation.
    pub(crate) async fn closed_conversation(&self) -> String {
        let world = &self.scratch.world.name;
        let talk = self.api.start(world, &crate::ross_to_rachel()).await;
        self.api.closed(&talk).await;
        self.api.quiet(world).await;
        talk
    }

    pub(crate) async fn join_in(&self, who: &Guest) -> Value {
        let talk = self.closed_conversation().await;
        who.make(&self.api, json!({ "conversation": talk })).await
    }

    /// The prompts of answers and of gossip that hold `words`.
    pub(crate) fn prompts_with(&self, words: &str) -> Vec<String> {
        let asked = self
            .provider
            .requests()
            .into_iter()
            .filter(|asked| !is_question(asked));
        let prompts = asked.map(|asked| asked.body["messages"].to_string());
        prompts.filter(|prompt| prompt.contains(words)).collect()
    }

    fn last_prompt_with(&self, words: &str) -> String {
        self.prompts_with(words).pop().unwrap()
    }

    async fn until_gossip(&self, who: &Guest, room: &Value, lines: usize) {
        until("it is passed on", || async {
            who.list(&self.api, room, "gossip").await.len() >= lines
        })
        .await;
    }

    /// Says a line whose answer hangs, so that its gossip waits until [`Self::release`].
    async fn hold(&self, socket: &mut Socket, content: &str) -> Value {
        self.provider.set_latency(SOON);
        socket.say(content).await.unwrap();
        let line = echo_of(socket, content).await;
        until("the model is asked", || async {
            !self.prompts_with(content).is_empty()
        })
        .await;
        line
    }

    async fn release(&self, socket: &mut Socket) {
        self.provider.set_latency(Duration::ZERO);
        send(socket, json!({ "type": "stop" })).await;
    }
}

async fn echo_of(socket: &mut Socket, content: &str) -> Value {
    loop {
        let echo = socket.until("echo").await;
        if echo["content"] == content {
            return echo;
        }
    }
}

async fn say(socket: &mut Socket, content: &str) -> Value {
    ask(socket, json!({ "content": content })).await
}

/// True for the words of a scripted character who consoles.
fn consoles(answer: &str) -> bool {
    let signs = [
        "sorry",
        "a lot to carry",
        "heavy",
        "hard",
        "listening",
        "alone with that",
        "tut mir so leid",
        "viel zu tragen",
        "つらい",
        "大変",
    ];
    signs.iter().any(|sign| answer.contains(sign))
}

#[tokio::test]
async fn scripted_characters_console_in_every_bundled_world() {
    let (_dir, _server, api) = bundled("friends hogwarts chatter companions chatlings", &[]).await;
    let ann = Guest::up(&api, "Ann").await;
    let answer = async |model: &str, content: &str| {
        let payload =
            json!({ "model": model, "messages": [{ "role": "user", "content": content }] });
        let asked = ann.ask(&api, Method::POST, "/v1/chat/completions", payload);
        text(&asked.await.expect(200)["choices"][0]["message"]["content"])
    };
    let models = ann.0.get(&api, "/v1/models").await.expect(200);
    let models = models["data"].as_array().unwrap().iter();
    let mut models: Vec<_> = models.map(|model| text(&model["id"])).collect();
    models.dedup_by_key(|model| model.split('/').next().map(str::to_owned));
    assert!(models.len() >= 3, "{models:?}");
    for model in &models {
        for content in PAINFUL {
            let said = answer(model, content).await;
            assert!(consoles(&said), "{model}, {content}: {said}");
        }
    }

    let payload = json!({ "world": "friends", "characters": ["chandler", "joey"] });
    let room = ann.make(&api, payload).await;
    let mut socket = ann.sit(&api, &room, "").await;
    for content in PAINFUL {
        let said = text(&say(&mut socket, content).await["content"]);
        assert!(consoles(&said), "{content}: {said}");
    }
}

#[tokio::test]
async fn a_model_is_told_to_be_gentle_in_a_chat_also_where_no_help_is_shown() {
    let no_help = |world| format!("{world}\n[crisis]\nhelp = false\n");
    let chat = ModelChat::start(Setting::Embedded, "", no_help).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    assert!(!talk.prompt_for("My phone died.").await.contains("painful"));
    for content in [PAINFUL[1], PAINFUL[3], CRISIS] {
        let prompt = talk.prompt_for(content).await;
        assert!(prompt.contains(PAIN_RULE), "{prompt}");
    }
}

#[tokio::test]
async fn a_painful_line_gets_its_answers_and_is_not_passed_on() {
    let house = Gossips::start(Setting::Embedded, "", "").await;
    let api = &house.api;
    let ann = Guest::up(api, "Ann").await;
    let room = house.join_in(&ann).await;
    let before = ann.list(api, &room, "messages").await.len();
    let mut socket = ann.sit(api, &room, "").await;
    for content in PAINFUL {
        ask(
            &mut socket,
            json!({ "content": content, "to": ["ross", "rachel"] }),
        )
        .await;
        socket.until("ai_response").await;
        assert!(house.last_prompt_with(content).contains(PAIN_RULE));
    }
    let lines = ann.list(api, &room, "messages").await.len();
    assert_eq!(lines - before, 3 * PAINFUL.len(), "nobody adds a remark");

    let edited = house.hold(&mut socket, "Ross, I have news.").await;
    let edit = json!({ "type": "edit", "line": edited["id"], "content": "My dog died." });
    // The edit starts a check for danger. If that hung too, all later gossip would wait for it.
    house.provider.set_latency(Duration::ZERO);
    send(&mut socket, edit).await;
    socket.until("changed").await;
    socket.until("ai_response").await;

    for _ in 0..6 {
        say(&mut socket, "Ross, it was in front of the children.").await;
    }
    say(&mut socket, "Ross, I am dying to see the axolotl.").await;
    house.until_gossip(&ann, &room, 3).await;
    let gossip = ann.list(api, &room, "gossip").await;
    let first_order = gossip.iter().map(|line| line["order"].as_u64()).min();
    let lines = ann.list(api, &room, "messages").await;
    let idiom = lines
        .iter()
        .find(|line| text(&line["content"]).contains("axolotl"));
    assert!(first_order.flatten() > idiom.unwrap()["order"].as_u64());
    assert_eq!(gossip.len(), 3);
}

#[tokio::test]
async fn gossip_that_a_model_makes_painful_goes_no_further() {
    let house = Gossips::start(Setting::Embedded, "", "lines_max = 1").await;
    let ann = Guest::up(&house.api, "Ann").await;
    let room = house.join_in(&ann).await;
    let mut socket = ann.sit(&house.api, &room, "").await;
    house.provider.reply_counting("Her {} axolotls died.");
    say(&mut socket, "Ross, my tank is quiet.").await;
    house.until_gossip(&ann, &room, 1).await;
    house.provider.reply_counting("She keeps {} newts.");
    say(&mut socket, "Ross, I keep newts.").await;
    house.until_gossip(&ann, &room, 4).await;
    let gossip = ann.list(&house.api, &room, "gossip").await;
    let second_hop = house.prompts_with("axolotls died").into_iter();
    assert_eq!(
        second_hop
            .filter(|prompt| !prompt.contains("Ross, I keep newts."))
            .count(),
        0
    );
    assert_eq!(gossip.len(), 4, "{gossip:?}");
}

#[tokio::test]
async fn a_crisis_is_answered_whoever_is_addressed() {
    let house = Gossips::start(Setting::Embedded, "", "").await;
    let api = &house.api;
    let ann = Guest::up(api, "Ann").await;
    let bob = Guest::up(api, "Bob").await;
    let table = async || {
        let payload = json!({ "world": house.scratch.world.name, "characters": ["ross"] });
        let room = ann.make(api, payload).await;
        bob.accept(api, &room).await.expect(200);
        let sockets = (ann.sit(api, &room, "").await, bob.sit(api, &room, "").await);
        (room, sockets)
    };

    let (room, (mut anns, mut bobs)) = table().await;
    let content = format!("Bob, {CRISIS}");
    anns.say(&content).await.unwrap();
    let line = anns.until("echo").await;
    assert!(text(&anns.until("help").await["content"]).contains(HELP));
    assert_eq!(anns.until("ai_response").await["to"], json!(["Ann"]));
    assert!(house.last_prompt_with(&content).contains(CRISIS_RULE));
    say(&mut bobs, "Ross, what now?").await;
    assert!(house.last_prompt_with("what now?").contains(OVERHEARD_RULE));

    let path = format!(
        "/me/rooms/{}/messages/{}",
        text(&room["id"]),
        text(&line["id"])
    );
    let command = async |name: &str| {
        ann.ask(api, Method::POST, &format!("{path}/{name}"), json!({}))
            .await
    };
    command("regenerate").await.expect(202);
    anns.until("changed").await;
    assert_eq!(house.prompts_with(CRISIS_RULE).len(), 2);
    let branch = command("branch").await.expect(201);
    let mut alone = ann.sit(api, &branch, "").await;
    alone.until("ai_response").await;
    assert_eq!(house.prompts_with(CRISIS_RULE).len(), 3);

    let (_, (mut anns, mut bobs)) = table().await;
    send(&mut anns, json!({ "content": CRISIS, "whisper": ["Bob"] })).await;
    anns.until("help").await;
    assert_eq!(say(&mut bobs, "Ross, any tea?").await["order"], 3);
    let prompt = house.last_prompt_with("any tea?");
    assert!(!prompt.contains(OVERHEARD_RULE), "{prompt}");

    let line = echo_of(&mut anns, "Ross, any tea?").await;
    assert_eq!(line["from"], "Bob");
    let edit = json!({ "type": "edit", "line": line["id"], "content": CRISIS });
    send(&mut bobs, edit).await;
    bobs.until("help").await;
    send(
        &mut bobs,
        json!({ "type": "regenerate", "line": line["id"] }),
    )
    .await;
    bobs.until("changed").await;
    assert_eq!(house.prompts_with(CRISIS_RULE).len(), 4);
}

#[tokio::test]
async fn a_prefill_disables_neither_crisis_help_nor_the_gentle_answer() {
    let house = Gossips::start(Setting::Embedded, "", "").await;
    let model = format!("{}/ross", house.scratch.world.name);
    for (path, list) in [
        ("/v1/chat/completions", "messages"),
        ("/v1/responses", "input"),
    ] {
        for stream in [false, true] {
            for (content, rule) in [(CRISIS, CRISIS_RULE), (PAINFUL[0], PAIN_RULE)] {
                let messages = json!([
                    { "role": "user", "content": content },
                    { "role": "assistant", "content": "Ha, listen:" },
                ]);
                let payload = json!({ "model": model, list: messages, "stream": stream });
                let answer = house.api.request(Method::POST, path).json(&payload).send();
                let answer = answer.await.unwrap().text().await.unwrap();
                assert_eq!(
                    answer.contains(HELP),
                    content == CRISIS,
                    "{payload}: {answer}"
                );
                assert!(house.last_prompt_with(content).contains(rule), "{payload}");
            }
        }
    }
}

async fn a_person_who_opts_out_is_not_gossiped_about(setting: Setting) {
    let house = Gossips::start(setting, "", "").await;
    let api = &house.api;
    let other = match setting {
        Setting::Embedded => None,
        _ => Some(house.scratch.role("gateway", &[]).await),
    };
    let elsewhere = match &other {
        Some(gateway) => &gateway.api().await,
        None => api,
    };
    let ann = Guest::up(api, "Ann").await;
    let bob = Guest::up(api, "Bob").await;
    assert_eq!(ann.0.get(api, "/me").await.expect(200)["gossip"], true);
    let room = house.join_in(&ann).await;
    bob.accept(api, &room).await.expect(200);
    let mut anns = ann.sit(api, &room, "").await;
    let mut bobs = bob.sit(api, &room, "").await;

    house.hold(&mut anns, "Ross, I keep an axolotl.").await;
    let refused = ann.ask(elsewhere, Method::PATCH, "/me", json!({ "gossip": false }));
    assert_eq!(refused.await.expect(200)["gossip"], false);
    house.release(&mut anns).await;
    say(&mut anns, "Ross, and a quokka.").await;
    say(&mut bobs, "Ross, I keep a wombat.").await;
    house.until_gossip(&bob, &room, 3).await;
    assert_eq!(ann.list(api, &room, "gossip").await, [] as [Value; 0]);
    let export = ann.0.get(api, "/me/export").await.expect(200);
    assert_eq!(export["account"]["gossip"], false);

    let allowed = ann.ask(elsewhere, Method::PATCH, "/me", json!({ "gossip": true }));
    allowed.await.expect(200);
    say(&mut anns, "Ross, and a newt.").await;
    house.until_gossip(&ann, &room, 1).await;
}

#[tokio::test]
async fn a_person_who_opts_out_is_not_gossiped_about_in_one_process() {
    a_person_who_opts_out_is_not_gossiped_about(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_person_who_opts_out_at_another_gateway_is_not_gossiped_about() {
    a_person_who_opts_out_is_not_gossiped_about(Setting::Shared).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_guest_who_refuses_gossip_still_does_after_signing_up_or_in() {
    let with_guests = |world: String| world.replacen("[world]", "[world]\nguests = true", 1);
    for setting in [Setting::Embedded, Setting::Shared] {
        let chat = ModelChat::start(setting, "", with_guests).await;
        let api = &chat.api;
        let login = json!({ "username": "marla", "password": "two wet umbrellas" });
        let refusing = async || {
            let guest = Browser::as_guest(api).await;
            let refused = guest.ask(Method::PATCH, "/me", json!({ "gossip": false }));
            refused.await.expect(200);
            guest
        };
        let guest = refusing().await;
        let account = guest.post("/register", login.clone()).await.expect(201);
        assert_eq!(account["gossip"], false);
        assert_eq!(guest.get("/me").await["gossip"], false);

        let allowed = guest.ask(Method::PATCH, "/me", json!({ "gossip": true }));
        allowed.await.expect(200);
        let signed_in = refusing().await.post("/session", login).await.expect(200);
        assert_eq!(signed_in["account"]["gossip"], false);
        assert_eq!(guest.get("/me").await["gossip"], false);
    }
}

#[tokio::test]
async fn gossip_is_paid_for_by_the_person_whose_line_it_passes_on() {
    let house = Gossips::start(Setting::Embedded, "", "lines_max = 1").await;
    let ann = Guest::up(&house.api, "Ann").await;
    let room = house.join_in(&ann).await;
    let mut socket = ann.sit(&house.api, &room, "").await;
    say(&mut socket, "Ross, I keep an axolotl.").await;
    house.until_gossip(&ann, &room, 3).await;
    until("the answer and all three hops are counted", || async {
        ann.0.get(&house.api, "/me/usage").await.expect(200)["items"][0]["calls"] == 4
    })
    .await;
}

#[tokio::test]
async fn nothing_is_passed_on_once_the_budget_is_spent() {
    let settings = "[limits]\ntokens_per_person_day = 50";
    let tables = "lines_max = 1\n[llm]\non_failure = \"wait\"";
    let house = Gossips::start(Setting::Embedded, settings, tables).await;
    let ann = Guest::up(&house.api, "Ann").await;
    let room = house.join_in(&ann).await;
    let mut socket = ann.sit(&house.api, &room, "").await;
    let before = house.provider.count();
    say(&mut socket, "Ross, I keep an axolotl.").await;
    until_no_turn_is_pending(&house.scratch.dir().join("data")).await;
    assert_eq!(
        ann.list(&house.api, &room, "gossip").await,
        [] as [Value; 0]
    );
    assert_eq!(house.provider.count() - before, 1, "only for the answer");
}
