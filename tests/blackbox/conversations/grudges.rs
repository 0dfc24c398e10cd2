//! The Friends' quarrels outlast their conversation, their topic and a restart, until the two make up.

use crate::talks::options::OwnTalk;
use crate::talks::rooms::{Guest, ask};
use parlor_blackbox::{Api, SOON, Scratch, Server, Setting, command, ended, within};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use serde_json::{Value, json};

const INSULT: &str = "You idiot! You and your turquoise hat.";

/// A running copy of the Friends.
struct Couch {
    server: Server,
    api: Api,
    world: String,
}

/// Copies the Friends under a name of their own. They neither gossip nor flare up, so that only the test's conversations
/// and quarrels take place. Nobody apologises unasked.
async fn friends(setting: Setting) -> Scratch {
    let mut scratch = Scratch::new(setting).await;
    let name = scratch.world.name.clone();
    let mut copy = command(&scratch.dir());
    copy.args(["new", &name, "--copy", "friends"]);
    ended(copy).await.well();

    let file = scratch.dir().join(&name).join(format!("{name}.toml"));
    let text = std::fs::read_to_string(&file).unwrap();
    let text = text.replace("probability = 0.10", "probability = 0");
    let text = text.replace("flare_up = 0.04", "flare_up = 0");
    std::fs::write(&file, text.replace("make_up = 0.2", "make_up = 0")).unwrap();
    scratch.world.source = file.display().to_string();
    scratch.world.queue_prefix = format!("{name}.q-");
    scratch
}

impl Couch {
    async fn start(scratch: &Scratch) -> Self {
        let server = scratch.up(&["--pace", "0"]).await;
        Self {
            api: server.api().await,
            world: scratch.world.name.clone(),
            server,
        }
    }

    /// Plays a conversation to its end, and returns its lines.
    async fn talk(&self, request: Value) -> Vec<Value> {
        let id = self.api.start(&self.world, &request).await;
        self.api.closed(&id).await;
        self.api.lines(&id).await
    }

    /// The prompts for a conversation about the weather.
    async fn prompts(&self, provider: &FakeProvider, from: &str, to: &str) -> Vec<String> {
        let before = provider.requests().len();
        self.talk(json!({ "from": from, "to": to, "topic": "the weather" }))
            .await;
        let requests = provider.requests().into_iter().skip(before);
        let prompts = requests.map(|request| request.system);
        prompts.filter(|text| !text.contains("overhear")).collect()
    }

    async fn quarrel(&self) -> Value {
        let path = format!("/api/worlds/{}/quarrels", self.world);
        self.api.get(&path).await.expect(200)["items"][0].take()
    }
}

fn ross_says(message: &str) -> Value {
    json!({ "from": "ross", "to": "rachel", "topic": "lunch", "message": message })
}

async fn with_model(scratch: &Scratch, reply: &'static str) -> FakeProvider {
    let provider = FakeProvider::start().await;
    provider.reply_counting(reply);
    let spec = provider.spec(Provider::OpenAi, "gpt-test");
    scratch.configure(&format!("llm = \"{spec}\"\n"));
    let key = format!("{}={FAKE_KEY}\n", Provider::OpenAi.key_variable());
    std::fs::write(scratch.dir().join(".env"), key).unwrap();
    provider
}

/// The model says the same kind of line throughout, whose words would read as an insult.
async fn the_dice_decide_a_models_quarrel(setting: Setting) {
    let scratch = friends(setting).await;
    let file = &scratch.world.source;
    let text = std::fs::read_to_string(file).unwrap();
    let text = text.replace("flare_up = 0", "flare_up = 1");
    std::fs::write(file, text.replace("make_up = 0", "make_up = 1")).unwrap();
    let provider = with_model(&scratch, "You killed it {} times last night, you monster!").await;

    let mut couch = Couch::start(&scratch).await;
    let lines = couch.talk(json!({ "from": "ross", "to": "rachel" })).await;
    couch.server.terminate().await;

    let couch = Couch::start(&scratch).await;
    let quarrel = couch.quarrel().await;
    assert_eq!(quarrel["holders"], json!(["Ross"]));
    assert_eq!(quarrel["insults"], json!([lines[2]]));

    let prompts = couch.prompts(&provider, "rachel", "ross").await;
    assert!(prompts[0].contains("Ross holds a grudge against you, and gave the reason"));
    assert!(prompts[4].contains("apologise to Ross"));
    within(SOON, "Rachel has apologised", || async {
        (couch.quarrel().await["apology"]["from"] == "Rachel").then_some(())
    })
    .await;
}

#[tokio::test]
async fn the_dice_begin_and_end_a_models_quarrel_whatever_its_words() {
    the_dice_decide_a_models_quarrel(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_dice_decide_a_quarrel_with_separate_roles_on_postgresql() {
    the_dice_decide_a_models_quarrel(Setting::Split).await;
}

#[tokio::test]
async fn a_fallback_without_lines_for_a_quarrel_neither_begins_nor_ends_one() {
    let scratch = friends(Setting::Embedded).await;
    let file = &scratch.world.source;
    let text = std::fs::read_to_string(file).unwrap();
    let text = text
        .replace("flare_up = 0", "flare_up = 1")
        .replace("make_up = 0", "make_up = 1");
    let text = text.replace("fallback = \"banter\"", "fallback = \"mumble\"");
    std::fs::write(file, text + "\n[dialects.mumble]\nkind = \"gibberish\"\n").unwrap();

    let couch = Couch::start(&scratch).await;
    couch.talk(ross_says(INSULT)).await;
    couch.talk(json!({ "from": "ross", "to": "rachel" })).await;
    couch.talk(json!({ "from": "joey", "to": "rachel" })).await;
    let path = format!("/api/worlds/{}/quarrels", couch.world);
    let quarrels = couch.api.get(&path).await.expect(200)["items"].take();
    assert_eq!(quarrels.as_array().unwrap().len(), 1);
    assert_eq!(
        (&quarrels[0]["holders"], &quarrels[0]["apology"]),
        (&json!(["Rachel"]), &Value::Null)
    );
}

async fn a_grudge_lasts_until_an_apology(setting: Setting) {
    let scratch = friends(setting).await;
    let provider = with_model(&scratch, "I count {} clouds.").await;

    let mut couch = Couch::start(&scratch).await;
    couch.talk(ross_says(INSULT)).await;
    couch.server.terminate().await;

    let couch = Couch::start(&scratch).await;
    let quarrel = couch.quarrel().await;
    assert_eq!(quarrel["insults"][0]["text"], INSULT);
    assert_eq!(quarrel["topic"], "lunch");
    assert_eq!(quarrel["apology"], Value::Null);

    let prompts = couch.prompts(&provider, "rachel", "ross").await;
    assert!(prompts[0].contains("You hold a grudge against Ross"));
    assert!(prompts[1].contains("Rachel holds a grudge against you"));
    assert!(prompts.iter().all(|prompt| prompt.contains(INSULT)));
    let prompts = couch.prompts(&provider, "rachel", "joey").await;
    assert!(prompts[0].contains("not on good terms with Ross"));
    assert!(prompts[0].contains(INSULT) && !prompts[1].contains("turquoise"));

    couch.talk(ross_says("I'm sorry, Rachel.")).await;
    within(SOON, "the two have made up", || async {
        (couch.quarrel().await["apology"]["from"] == "Ross").then_some(())
    })
    .await;
    let prompts = couch.prompts(&provider, "rachel", "ross").await;
    assert!(!prompts.concat().contains("grudge"));
}

#[tokio::test]
async fn a_grudge_is_in_the_prompts_until_the_two_make_up() {
    a_grudge_lasts_until_an_apology(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_grudge_lasts_with_separate_roles_on_postgresql() {
    a_grudge_lasts_until_an_apology(Setting::Split).await;
}

#[tokio::test]
async fn a_scripted_friend_quotes_the_insult_after_a_crash_and_tells_a_person() {
    let scratch = friends(Setting::Embedded).await;
    let mut couch = Couch::start(&scratch).await;
    couch.talk(ross_says(INSULT)).await;
    couch.server.kill();

    let couch = Couch::start(&scratch).await;
    let ann = Guest::up(&couch.api, "Ann").await;
    let chat = OwnTalk::begin(&couch.api, &ann, "session", "rachel", json!({})).await;
    let answer = chat.say("What do you think of Ross?").await.to_string();
    assert!(answer.contains(INSULT), "{answer}");

    let lines = couch.talk(json!({ "from": "rachel", "to": "ross" })).await;
    let first = lines[0]["text"].as_str().unwrap();
    assert!(first.contains(INSULT), "{first}");
}

#[tokio::test]
async fn the_offered_questions_begin_with_a_quarrel_and_then_turn_to_the_others() {
    let scratch = friends(Setting::Embedded).await;
    let couch = Couch::start(&scratch).await;
    couch.talk(ross_says(INSULT)).await;
    let api = &couch.api;
    let ann = Guest::up(api, "Ann").await;
    let room = ann
        .make(api, json!({ "characters": ["joey", "chandler", "rachel"] }))
        .await;
    let mut socket = ann.sit(api, &room, "").await;

    let mut asked = Vec::new();
    for _ in 0..4 {
        let path = format!("/me/topics?talk={}", room["id"].as_str().unwrap());
        let first = ann.0.get(api, &path).await.expect(200)["topics"][0].take();
        let line = json!({ "content": first["lines"][0], "to": first["character"] });
        let answer = ask(&mut socket, line.clone()).await;
        asked.push((line, answer));
    }

    let whom: Vec<_> = asked.iter().map(|(line, _)| &line["to"]).collect();
    assert_eq!(whom, ["rachel", "joey", "chandler", "rachel"]);
    let (question, answer) = &asked[0];
    assert_eq!(question["content"], "Why are you cross with Ross?");
    assert!(
        answer["content"].to_string().contains("turquoise hat"),
        "{answer}"
    );
    assert_ne!(asked[3].0, *question);
}
