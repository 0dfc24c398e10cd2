//! What a model has written among characters comes back to it.

use super::prompt::{sent, voiced};
use crate::talks::options::OwnTalk;
use crate::talks::rooms::Guest;
use parlor_blackbox::{SOON, Scratch, Server, Setting, command, ended, until, within};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use serde_json::{Value, json};
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

const SPILL: &str = "I broke your lamp and blamed the cat.";

pub(super) fn llm_flag(provider: &FakeProvider) -> String {
    format!("--llm={}", provider.spec(Provider::OpenAi, "test-model"))
}

fn prompts_of(provider: &FakeProvider, speaker: &str) -> Vec<String> {
    let prompts = provider.requests().iter().map(sent).collect::<Vec<_>>();
    let is_theirs = |prompt: &String| prompt.contains(&format!("You are {speaker}, a character"));
    prompts.into_iter().filter(is_theirs).collect()
}

pub(super) async fn up(dir: &Path, world: &str, provider: &FakeProvider, args: &[&str]) -> Server {
    let mut parlor = command(dir);
    parlor.args([
        "up",
        world,
        "--listen=127.0.0.1:0",
        "--data-dir=data",
        &llm_flag(provider),
    ]);
    parlor.args(args).env("OPENAI_API_KEY", FAKE_KEY);
    let mut server = Server::start("parlor up", parlor);
    server.ready().await;
    server
}

/// Copies a bundled world into `dir`, and returns the path of its file from there.
pub(super) async fn copy_of(bundled: &str, dir: &Path) -> &'static str {
    let mut new = command(dir);
    new.args(["new", "copy", "--copy", bundled]);
    ended(new).await.well();
    "copy/copy.toml"
}

#[tokio::test]
async fn an_errand_passes_through_three_friends_and_reaches_nobody_else() {
    const ERRAND: &str = "The audition has moved to Friday.";
    let provider = FakeProvider::start().await;
    let count = AtomicUsize::new(0);
    // Whoever knows of it opens their next conversation with it.
    provider.reply_with(move |request| {
        let prompt = sent(request);
        match prompt.contains("(You begin") && prompt.contains(ERRAND) {
            true => ERRAND.to_owned(),
            false => format!(
                "That is remark {} of mine, and it is about as long as the lines of a real model are.",
                count.fetch_add(1, Ordering::Relaxed)
            ),
        }
    });
    let dir = tempfile::tempdir().unwrap();
    let file = copy_of("friends", dir.path()).await;
    let world = std::fs::read_to_string(dir.path().join(file)).unwrap();
    let world = world
        .replace("probability = 0.10", "probability = 0")
        .replace("probability = 0.25", "probability = 0");
    std::fs::write(dir.path().join(file), world).unwrap();
    let server = up(dir.path(), file, &provider, &["--no-start", "--pace=0"]).await;
    let api = server.api().await;
    let talk = async |request| {
        let id = api.start("copy", &request).await;
        api.closed(&id).await;
        api.lines(&id).await
    };

    talk(json!({ "from": "ross", "to": "rachel", "message": ERRAND })).await;
    talk(json!({ "from": "chandler", "to": "joey" })).await;
    for outsider in ["Chandler", "Joey"] {
        assert!(!prompts_of(&provider, outsider).concat().contains(ERRAND));
    }

    for (from, to) in [("rachel", "joey"), ("joey", "chandler")] {
        let lines = talk(json!({ "from": from, "to": to })).await;
        assert_eq!(lines[0]["text"], ERRAND, "{from}");
    }
}

#[tokio::test]
async fn an_old_line_comes_back_with_its_answer_when_somebody_uses_its_words() {
    const ANSWER: &str = "Then you owe me forty dollars.";
    let provider = FakeProvider::start().await;
    let count = AtomicUsize::new(0);
    let padding = " and then there was the matter of the coffee".repeat(4);
    provider.reply_with(move |_| match count.fetch_add(1, Ordering::Relaxed) {
        0 => ANSWER.to_owned(),
        number => format!("Remark {number}{padding}."),
    });
    let dir = tempfile::tempdir().unwrap();
    let file = copy_of("friends", dir.path()).await;
    let world = std::fs::read_to_string(dir.path().join(file)).unwrap();
    let world = world
        .replace("probability = 0.10", "probability = 0")
        .replace("probability = 0.25", "probability = 0")
        .replace("flare_up = 0.04", "flare_up = 0");
    std::fs::write(dir.path().join(file), world).unwrap();
    let server = up(dir.path(), file, &provider, &["--no-start", "--pace=0"]).await;
    let api = server.api().await;
    for message in [SPILL, "Hi.", "Hi.", "Hi.", "Hi.", "Hi.", "Hi."] {
        let request = json!({ "from": "ross", "to": "rachel", "message": message });
        api.closed(&api.start("copy", &request).await).await;
    }

    let ann = Guest::up(&api, "Ann").await;
    let cases = [("Where is the bus?", false), ("Where are the lamps?", true)];
    for (question, comes_back) in cases {
        let before = provider.requests().len();
        let chat = OwnTalk::begin(&api, &ann, "session", "rachel", json!({})).await;
        chat.say(question).await;
        let in_chat = String::from_iter(provider.requests()[before..].iter().map(sent));

        let before = provider.requests().len();
        let request = json!({ "from": "joey", "to": "rachel", "message": question });
        api.closed(&api.start("copy", &request).await).await;
        let among_characters = String::from_iter(provider.requests()[before..].iter().map(sent));

        for prompt in [in_chat, among_characters] {
            assert!(prompt.contains(question), "{prompt}");
            assert_eq!(prompt.contains(SPILL), comes_back, "{prompt}");
            assert_eq!(prompt.contains(ANSWER), comes_back, "{prompt}");
        }
    }
}

#[tokio::test]
async fn a_drawn_topic_is_a_suggestion_and_a_given_one_is_not() {
    for (topic, wanted) in [
        (Value::Null, "If nothing is pending, you might talk about: "),
        (json!("the lamp"), "What it is about: the lamp"),
    ] {
        // Each has a server of its own, because an aside may be asked for after its conversation has ended.
        let provider = FakeProvider::start().await;
        provider.reply_counting("That is remark {} of mine.");
        let dir = tempfile::tempdir().unwrap();
        let server = up(
            dir.path(),
            "friends",
            &provider,
            &["--no-start", "--pace=0"],
        )
        .await;
        let api = server.api().await;

        let request = json!({ "from": "ross", "to": "rachel", "topic": topic });
        api.start("friends", &request).await;
        api.quiet("friends").await;
        let prompt = sent(&provider.requests()[0]);
        assert!(prompt.contains(wanted), "{prompt}");
    }
}

#[tokio::test]
async fn the_suspects_of_a_mystery_bring_no_line_from_another_conversation() {
    let provider = FakeProvider::start().await;
    provider.reply_counting("That is remark {} of mine.");
    let dir = tempfile::tempdir().unwrap();
    let file = copy_of("mystery", dir.path()).await;
    let world = std::fs::read_to_string(dir.path().join(file)).unwrap();
    let open = world.replace("access = \"session\"", "access = \"open\"");
    std::fs::write(dir.path().join(file), open).unwrap();
    let server = up(dir.path(), file, &provider, &["--no-start", "--pace=0"]).await;
    let api = server.api().await;
    let cast = api.get("/api/worlds/copy/characters").await.expect(200);
    let [first, second, third] = [0, 1, 2].map(|n| cast["items"][n]["slug"].clone());

    let told = json!({ "from": first, "to": second, "message": SPILL });
    api.closed(&api.start("copy", &told).await).await;
    api.quiet("copy").await;
    let before = provider.requests().len();
    let next = json!({ "from": second, "to": third });
    api.closed(&api.start("copy", &next).await).await;

    let prompts = String::from_iter(provider.requests()[before..].iter().map(sent));
    assert!(!prompts.is_empty() && !prompts.contains(SPILL));
}

#[tokio::test]
async fn a_gossip_keeps_the_news_for_the_whole_thread() {
    let provider = FakeProvider::start().await;
    provider.reply_counting("You will never guess number {}.");
    let scratch = Scratch::with_gossip(Setting::Embedded, 1.0).await;
    voiced(&scratch);
    let world = std::fs::read_to_string(&scratch.world.source).unwrap();
    // Chandler would otherwise overhear the news himself, and rightly remember it.
    let asides = "[mechanics.aside]\nby = \"chandler\"\nprobability = 0.25\n";
    let world = world.replace(asides, "").replace("max = 10", "max = 4");
    std::fs::write(&scratch.world.source, world).unwrap();
    let server = scratch.up(&["--pace", "0", &llm_flag(&provider)]).await;
    let api = server.api().await;
    let payload = json!({ "from": "ross", "to": "rachel", "message": SPILL });
    let id = api.start(&scratch.world.name, &payload).await;
    assert_eq!(api.closed(&id).await["topic"], Value::Null);
    api.quiet(&scratch.world.name).await;

    let in_threads: Vec<_> = prompts_of(&provider, "Rachel")
        .into_iter()
        .filter(|prompt| !prompt.contains("You talk to Ross"))
        .collect();
    assert!(
        in_threads.len() > 1 && in_threads.iter().all(|prompt| prompt.contains(SPILL)),
        "{in_threads:#?}"
    );
    for confidant in ["Joey", "Chandler"] {
        let gossip = prompts_of(&provider, confidant)
            .into_iter()
            .filter(|prompt| prompt.contains("You talk to Rachel"));
        let gossip = String::from_iter(gossip);
        assert!(!gossip.contains(SPILL), "{gossip}");
    }
}

#[tokio::test]
async fn a_friends_prompt_has_five_real_lines_and_their_life_within_its_size() {
    let provider = FakeProvider::start().await;
    let count = AtomicUsize::new(0);
    let padding = " and then there was the matter of the coffee".repeat(4);
    provider
        .reply_with(move |_| format!("Remark {}{padding}.", count.fetch_add(1, Ordering::Relaxed)));
    let dir = tempfile::tempdir().unwrap();
    let file = copy_of("friends", dir.path()).await;
    let world = std::fs::read_to_string(dir.path().join(file)).unwrap();
    let without_gossip = world.replace("probability = 0.10", "probability = 0");
    let with_asides = without_gossip.replace("probability = 0.25", "probability = 1");
    std::fs::write(dir.path().join(file), with_asides).unwrap();

    let server = up(dir.path(), file, &provider, &["--no-start", "--pace=20ms"]).await;
    let api = server.api().await;
    for _ in 0..3 {
        let id = api
            .start("copy", &json!({ "from": "ross", "to": "rachel" }))
            .await;
        api.closed(&id).await;
    }

    let prompts = [
        prompts_of(&provider, "Ross"),
        prompts_of(&provider, "Rachel"),
    ]
    .concat();
    let with_asides = prompts
        .iter()
        .filter(|prompt| prompt.contains("(aside)") && prompt.contains("This is the last line"));
    let turns =
        Vec::from_iter(with_asides.filter_map(|prompt| Some(prompt.split_once("</rules>")?.1)));
    let real_lines =
        |turns: &&str| turns.matches("Remark").count() - turns.matches("(aside)").count();
    assert!(
        !turns.is_empty() && turns.iter().map(real_lines).all(|lines| lines >= 5),
        "{turns:#?}"
    );

    assert!(
        prompts[0].contains("Your life. Keep to these facts")
            && prompts[0].contains("About Rachel: ")
    );
    assert!(
        prompts
            .iter()
            .all(|prompt| parlor_llm::tokens::estimate(prompt) <= 1_500)
    );
}

#[tokio::test]
async fn what_comes_of_a_scene_reaches_the_next_place_and_the_owl_post() {
    const VILLAGE: &str = r#"
        world = { name = "village" }
        routing = { inbox = "place" }
        mechanics.travel = { max_moves = 4, groups = 1, mind = "teller" }
        dialects.teller = { kind = "llm", fallback = "mumble" }
        dialects.mumble = { kind = "gibberish" }
        places = [{ name = "Mill" }, { name = "Harbour" }, { name = "Inn" }]
        characters = [
            { name = "Ada", place = "mill", dialect = "teller", persona = "A miller who trusts nobody." },
            { name = "Bo", place = "mill", dialect = "teller" },
        ]
    "#;

    // Ada goes to the harbour and comes back. Bo has watched that, and takes the news to the inn.
    const MOVES: [[&str; 3]; 4] = [
        ["Ada", "Harbour", "The thief is the baker."],
        ["Ada", "Mill", "The boat is gone."],
        ["Bo", "Inn", "The door is locked."],
        ["Bo", "Mill", "The beer is sour."],
    ];

    let provider = FakeProvider::start().await;
    let count = AtomicUsize::new(0);
    provider.reply_with(move |_| {
        let [who, to, outcome] = MOVES[count.fetch_add(1, Ordering::Relaxed).min(3)];
        json!({ "go": [who], "to": to, "scene": "A cat looks on.", "consequence": outcome })
            .to_string()
    });

    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("village.toml"), VILLAGE).unwrap();
    let server = up(dir.path(), "village.toml", &provider, &["--pace=10ms"]).await;
    until("the last outcome is printed", async || {
        server.printed("Outcome: The beer is sour.")
    })
    .await;

    let prompts = Vec::from_iter(provider.requests().iter().map(sent));
    assert!(prompts[0].contains("A miller who trusts nobody."));
    assert!(prompts[1].contains("What came of it: The thief is the baker."));
    assert!(
        prompts[3].contains("The thief is the baker.") && !prompts[3].contains("The boat is gone.")
    );
}

#[tokio::test]
async fn a_chat_prompt_includes_only_the_conversations_that_the_character_has_witnessed() {
    let provider = FakeProvider::start().await;
    provider.reply_counting("That is remark {} of mine.");
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    voiced(&scratch);
    let world = std::fs::read_to_string(&scratch.world.source).unwrap();
    std::fs::write(&scratch.world.source, world + "\n[mechanics.rooms]\n").unwrap();
    let server = scratch.up(&["--pace", "0", &llm_flag(&provider)]).await;
    let api = server.api().await;
    let payload = json!({ "from": "ross", "to": "rachel", "message": SPILL });
    let id = api.start(&scratch.world.name, &payload).await;
    api.closed(&id).await;

    let ann = Guest::up(&api, "Ann").await;
    for (character, knows) in [("rachel", true), ("joey", false)] {
        let before = provider.requests().len();
        let chat = OwnTalk::begin(&api, &ann, "session", character, json!({})).await;
        chat.say("What was all that about?").await;
        let prompts = String::from_iter(provider.requests()[before..].iter().map(sent));
        assert!(prompts.contains("What was all that about?"));
        assert_eq!(prompts.contains(SPILL), knows, "{prompts}");
    }
}

#[tokio::test]
async fn a_traveller_can_tell_a_visitor_the_scenes_that_it_has_seen_and_where_it_is() {
    const VILLAGE: &str = r#"
        world = { name = "village" }
        routing = { inbox = "place" }
        mechanics.travel = { max_moves = 2, groups = 1, mind = "teller" }
        mechanics.rooms = {}
        dialects.teller = { kind = "llm", fallback = "mumble" }
        dialects.mumble = { kind = "gibberish" }
        places = [{ name = "Mill" }, { name = "Harbour" }, { name = "Inn" }]
        characters = [
            { name = "Ada", place = "mill", dialect = "teller" },
            { name = "Bo", place = "mill", dialect = "teller" },
        ]
    "#;
    const DRAGON: &str = "Ada hatches a dragon.";
    const BOAT: &str = "Ada sinks a boat.";
    let provider = FakeProvider::start().await;
    let count = AtomicUsize::new(0);
    provider.reply_with(move |_| {
        let (to, scene) = match count.fetch_add(1, Ordering::Relaxed) {
            0 => ("Harbour", DRAGON),
            1 => ("Inn", BOAT),
            _ => return "Well.".to_owned(),
        };
        json!({ "go": ["Ada"], "to": to, "scene": scene, "consequence": "Off she goes." })
            .to_string()
    });
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("village.toml"), VILLAGE).unwrap();
    let server = up(dir.path(), "village.toml", &provider, &["--pace=10ms"]).await;
    server.log_with(BOAT).await;

    let api = server.api().await;
    until("Ada has arrived", async || {
        let moves = api.get("/api/worlds/village/moves").await.expect(200);
        moves["items"][0]["arrivedAt"].is_string()
    })
    .await;
    let ann = Guest::up(&api, "Ann").await;
    for (character, place, has_seen_boat) in [("ada", "Inn", true), ("bo", "Mill", false)] {
        let before = provider.requests().len();
        let chat = OwnTalk::begin(&api, &ann, "session", character, json!({})).await;
        chat.say("What just happened?").await;

        let prompts = String::from_iter(provider.requests()[before..].iter().map(sent));
        assert!(prompts.contains(DRAGON), "{prompts}");
        assert_eq!(prompts.contains(BOAT), has_seen_boat, "{prompts}");
        assert!(prompts.contains(&format!("You are at {place} now.")));
    }
}

#[tokio::test]
async fn a_traveller_who_has_not_arrived_yet_is_on_the_way() {
    const VILLAGE: &str = r#"
        world = { name = "village" }
        routing = { inbox = "place" }
        mechanics = { travel = { groups = 1 }, rooms = {} }
        dialects.teller = { kind = "llm", fallback = "mumble" }
        dialects.mumble = { kind = "gibberish" }
        places = [{ name = "Mill" }, { name = "Harbour" }]
        characters = [
            { name = "Ada", place = "mill", dialect = "teller" },
            { name = "Bo", place = "mill", dialect = "teller" },
        ]
    "#;
    let provider = FakeProvider::start().await;
    provider.reply_counting("That is remark {} of mine.");
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("village.toml"), VILLAGE).unwrap();
    let server = up(dir.path(), "village.toml", &provider, &["--pace=10m"]).await;
    let api = server.api().await;
    let slug = within(SOON, "somebody has left", || async {
        let moves = api.get("/api/worlds/village/moves").await.expect(200);
        moves["items"][0]["slugs"][0].as_str().map(str::to_owned)
    })
    .await;

    let ann = Guest::up(&api, "Ann").await;
    let chat = OwnTalk::begin(&api, &ann, "session", slug.leak(), json!({})).await;
    chat.say("Where are you?").await;
    let prompts = String::from_iter(provider.requests().iter().map(sent));
    assert!(
        prompts.contains("You are on your way to Harbour now."),
        "{prompts}"
    );
}

#[tokio::test]
async fn a_model_writes_each_scene_of_a_storyline_from_its_draft() {
    const VILLAGE: &str = r#"
        world = { name = "village" }
        routing = { inbox = "place" }
        dialects.teller = { kind = "llm", fallback = "mumble" }
        dialects.mumble = { kind = "gibberish" }
        places = [{ name = "Mill" }, { name = "Harbour" }]
        characters = [
            { name = "Ada", place = "mill", dialect = "teller" },
            { name = "Bo", place = "harbour", dialect = "teller" },
        ]

        [mechanics.travel]
        max_moves = 2
        groups = 1
        mind = "teller"

        [[mechanics.travel.storylines]]
        title = "The lost key"
        chance = 1.0
        who = { a = ["ada", "bo"] }
        scenes = [{ part = 1, lines = ["{a} loses a key."] }, { part = 2, lines = ["{a} finds it."] }]
    "#;
    let provider = FakeProvider::start().await;
    provider.reply_with(|request| {
        let prompt = sent(request);
        let settled = prompt.split_once("It is settled who goes on: ").unwrap().1;
        let (who, to) = settled
            .split_once('.')
            .unwrap()
            .0
            .split_once(", to ")
            .unwrap();
        let outcome = format!("The gull flies to the {to}.");
        json!({ "go": [who], "to": to, "scene": "A gull has the key.", "consequence": outcome })
            .to_string()
    });

    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("village.toml"), VILLAGE).unwrap();
    let server = up(dir.path(), "village.toml", &provider, &["--pace=10ms"]).await;
    let printed = server.log_with("Story: The lost key (part 2 of 2)").await;
    assert!(printed.contains("Scene: A gull has the key.") && !printed.contains("loses a key"));

    let prompts = Vec::from_iter(provider.requests().iter().map(sent));
    assert_eq!(prompts.len(), 2);
    assert!(prompts[0].contains("part 1 of 2") && prompts[0].contains("loses a key."));
    assert!(
        prompts[1].contains("It ends that story")
            && prompts[1].contains("What came of it: The gull flies")
    );
}

#[tokio::test]
async fn a_chat_prompt_includes_what_the_character_has_overheard() {
    const YARD: &str = r#"
        world = { name = "yard", dialect = "voice" }
        mechanics = { exchange_limit = { max = 2 }, aside = { by = "quill", all = true }, rooms = {} }
        dialects.voice = { kind = "llm", fallback = "mumble" }
        dialects.mumble = { kind = "gibberish" }
        characters = [{ name = "Ada" }, { name = "Bo" }, { name = "Quill" }]
    "#;
    let provider = FakeProvider::start().await;
    provider.reply_counting("That is remark {} of mine.");
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("yard.toml"), YARD).unwrap();
    let server = up(
        dir.path(),
        "yard.toml",
        &provider,
        &["--pace=0", "--no-start"],
    )
    .await;
    let api = server.api().await;
    let id = api
        .start(
            "yard",
            &json!({ "from": "ada", "to": "bo", "message": SPILL }),
        )
        .await;
    api.closed(&id).await;
    api.quiet("yard").await;

    let ann = Guest::up(&api, "Ann").await;
    let chat = OwnTalk::begin(&api, &ann, "session", "quill", json!({})).await;
    chat.say("What was all that about?").await;
    let prompts = String::from_iter(provider.requests().iter().map(sent));
    let (_, overheard) = prompts.split_once("You overheard Bo and Ada").unwrap();
    assert!(overheard.contains(SPILL));
}
