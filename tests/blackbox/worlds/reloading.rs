//! A world's file changes while the server runs.

use parlor_blackbox::{Api, Scratch, Setting, Signed, Socket, until};
use parlor_fake_provider::FakeProvider;
use parlor_llm::Provider;
use serde_json::{Value, json};
use std::fs;

const CLEO: &str = "\n[[characters]]\nname = \"Cleo\"\ndialect = \"talk\"\n";

fn edit(scratch: &Scratch, change: impl FnOnce(String) -> String) {
    let before = fs::read_to_string(&scratch.world.source).unwrap();
    let after = change(before.clone());
    assert_ne!(after, before);
    fs::write(&scratch.world.source, after).unwrap();
}

async fn items(api: &Api, path: &str) -> Vec<Value> {
    let list = api.get(path).await.expect(200);
    list["items"].as_array().unwrap().clone()
}

async fn until_cast(api: &Api, world: &str, name: &str, is_there: bool) {
    let path = format!("/api/worlds/{world}/characters");
    until(&format!("{name} is in the cast: {is_there}"), || async {
        items(api, &path)
            .await
            .iter()
            .any(|who| who["name"] == name)
            == is_there
    })
    .await;
}

async fn assert_no_dead_letters(api: &Api, world: &str) {
    let dead = api.get(&format!("/api/dead-letters?world={world}")).await;
    assert_eq!(dead.expect(200)["items"], json!([]));
}

/// A new character speaks the new words at once, and a conversation that is under way loses no line.
async fn a_changed_file_takes_effect(setting: Setting) {
    let scratch = Scratch::with_gossip(setting, 0.0).await;
    let server = scratch.up(&["--pace=300ms"]).await;
    let api = server.api().await;
    let world = &scratch.world.name;
    let under_way = api
        .start(world, &json!({ "from": "ross", "to": "rachel" }))
        .await;
    api.until_lines(&under_way, 1).await;

    edit(&scratch, |text| {
        let text = text.replace(r#""lamp", "kettle", "umbrella", "piano""#, r#""zither""#);
        text.replace("/start-convo-bro", "/knock") + CLEO
    });
    until_cast(&api, world, "Cleo", true).await;
    let new = api
        .start(world, &json!({ "from": "cleo", "to": "joey" }))
        .await;

    for id in [&under_way, &new] {
        api.closed(id).await;
        let orders = api
            .lines(id)
            .await
            .into_iter()
            .map(|line| line["order"].as_u64().unwrap());
        assert_eq!(Vec::from_iter(orders), Vec::from_iter(1..=10));
    }
    let lines = api.lines(&new).await;
    assert!(
        lines
            .iter()
            .all(|line| line["text"].as_str().unwrap().contains("zither")),
        "{lines:?}"
    );
    assert_eq!(api.get("/start-convo-bro").await.status, 404);
    assert!(api.get("/knock").await.status.is_success());
    assert_no_dead_letters(&api, world).await;

    if setting == Setting::Split {
        let cleo = server.roles()["cleo"].pid.unwrap();
        edit(&scratch, |text| text.replace(CLEO, ""));
        until("her process has ended", || async {
            !parlor_blackbox::exists(cleo)
        })
        .await;
    }
}

#[tokio::test]
async fn a_changed_file_takes_effect_in_one_process() {
    a_changed_file_takes_effect(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_changed_file_takes_effect_in_roles_that_run_apart() {
    a_changed_file_takes_effect(Setting::Split).await;
}

#[tokio::test]
async fn a_broken_file_leaves_the_old_version_running_and_says_why() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let server = scratch.up(&["--pace=0"]).await;
    let api = server.api().await;
    let world = &scratch.world.name;
    let good = fs::read_to_string(&scratch.world.source).unwrap();
    let problem = || async { items(&api, "/api/world-files").await[0]["problem"].clone() };

    for (broken, why) in [
        (
            good.replace("window = 5", "windoww = 5") + CLEO,
            "did you mean 'window'?",
        ),
        (
            good.replace("-q-", "-other-") + CLEO,
            "[routing] can't change while the world runs",
        ),
        (
            good.replacen(world, "another", 1) + CLEO,
            "the world's name can't change",
        ),
        (String::new(), "there is no [world]"),
    ] {
        fs::write(&scratch.world.source, broken).unwrap();
        assert!(
            server
                .log_with(why)
                .await
                .contains("its earlier version keeps running")
        );
        assert!(problem().await.as_str().unwrap().contains(why));
        until_cast(&api, world, "Cleo", false).await;
    }
    fs::remove_file(&scratch.world.source).unwrap();
    server.log_with("can't be read").await;
    let id = api.start(world, &json!({})).await;
    api.closed(&id).await;

    fs::write(&scratch.world.source, good + CLEO).unwrap();
    until_cast(&api, world, "Cleo", true).await;
    assert_eq!(problem().await, Value::Null);
}

#[tokio::test]
async fn the_conversations_of_a_removed_or_renamed_character_end_without_dead_letters() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    edit(&scratch, |text| {
        text.replace("max = 10", "max = 1000") + CLEO
    });
    let server = scratch.up(&["--pace=20ms"]).await;
    let api = server.api().await;
    let world = &scratch.world.name;
    let mut ended = Vec::new();
    for who in ["cleo", "joey"] {
        let id = api
            .start(world, &json!({ "from": who, "to": "ross" }))
            .await;
        api.until_lines(&id, 2).await;
        ended.push(id);
    }
    let untouched = api
        .start(world, &json!({ "from": "rachel", "to": "ross" }))
        .await;

    edit(&scratch, |text| {
        text.replace(CLEO, "")
            .replace("name = \"Joey\"", "name = \"Joseph\"\nslug = \"joey\"")
    });
    for id in &ended {
        api.closed(id).await;
    }
    let renamed = api
        .start(world, &json!({ "from": "joey", "to": "ross" }))
        .await;
    assert_eq!(api.until_lines(&renamed, 10).await[0]["from"], "Joseph");
    assert_eq!(api.conversation(&untouched).await["status"], "ACTIVE");
    assert_no_dead_letters(&api, world).await;
}

#[tokio::test]
async fn a_changed_file_beside_the_world_takes_effect_too() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let grammar = scratch.dir().join("talk.json");
    fs::write(&grammar, r#"{"origin": ["Before."]}"#).unwrap();
    edit(&scratch, |text| {
        text + "[dialects.own]\nkind = \"grammar\"\nfile = \"talk.json\"\n"
            + &CLEO.replace("talk", "own")
    });
    let server = scratch.up(&["--pace=0"]).await;
    let api = server.api().await;

    fs::write(&grammar, r#"{"origin": ["And after."]}"#).unwrap();
    until("she speaks the new words", || async {
        let id = api
            .start(
                &scratch.world.name,
                &json!({ "from": "cleo", "to": "ross" }),
            )
            .await;
        api.until_lines(&id, 1).await[0]["text"] == "And after."
    })
    .await;
}

#[tokio::test]
async fn an_open_chat_goes_on_with_the_new_persona_and_name() {
    let provider = FakeProvider::start().await;
    provider.reply_counting("Number {}.");
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let cleo = "[[characters]]\nname = \"Cleo\"\nslug = \"cleo\"\ndialect = \"voice\"\npersona = \"She keeps bees.\"\n";
    edit(&scratch, |text| {
        text + "[dialects.voice]\nkind = \"llm\"\nfallback = \"talk\"\n" + cleo
    });
    let llm = format!("--llm=ollama:fake@{}", provider.url(Provider::Ollama));
    let server = scratch.up(&[&llm]).await;
    let api = server.api().await;
    let ann = Signed::up(&api, "ann").await;

    // The world had no talks when the server started.
    edit(&scratch, |text| {
        text + "[mechanics.rooms]\n" + &CLEO.replace("Cleo", "Dora")
    });
    until_cast(&api, &scratch.world.name, "Dora", true).await;
    let mut chat = Socket::connect(&api.base, &format!("cleo?token={}", ann.token)).await;
    chat.say("My cat is called Tamarind.").await.unwrap();
    chat.until("ai_response").await;

    edit(&scratch, |text| {
        text.replace("keeps bees", "mends clocks")
            .replace("\"Cleo\"", "\"Cleopatra\"")
    });
    until_cast(&api, &scratch.world.name, "Cleopatra", true).await;
    chat.say("What do you do?").await.unwrap();
    chat.until("ai_response").await;

    let prompt = provider.requests().last().unwrap().body.to_string();
    for part in ["mends clocks", "Cleopatra", "Tamarind"] {
        assert!(prompt.contains(part), "{part}: {prompt}");
    }
    assert!(!prompt.contains("keeps bees"));
}

#[tokio::test]
async fn travellers_find_a_new_place_and_leave_a_removed_one() {
    let dir = tempfile::tempdir().unwrap();
    let scratch = Scratch::bundled(
        Setting::Embedded,
        parlor_blackbox::TestWorld::journeys(dir.path()),
    )
    .await;
    let mut server = scratch.launch(&["--pace=20ms", "--quiet"]);
    let api = server.ready().await.api().await;
    let world = &scratch.world.name;
    let moves = format!("/api/worlds/{world}/moves");
    until("they travel", || async {
        !items(&api, &moves).await.is_empty()
    })
    .await;

    edit(&scratch, |text| text.replace("station", "harbour"));
    for end in ["to", "from"] {
        until(&format!("somebody moves {end} the harbour"), || async {
            items(&api, &moves)
                .await
                .iter()
                .any(|made| made[end].to_string().contains("harbour"))
        })
        .await;
    }
    assert_no_dead_letters(&api, world).await;
}
