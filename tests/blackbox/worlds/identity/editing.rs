//! A world is edited while people have talks, notes and saves in it.

use super::{FILE, INN, Lodger, Machine, assert_says, check, save, saved_text, send, upload};
use parlor_blackbox::{Database, until};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};

fn set(pointer: &str, value: &str) -> Value {
    json!({ "op": "set", "pointer": pointer, "value": value })
}

async fn edits_say_who_loses_what_and_give_nothing_to_strangers(store: &str) {
    let machine = Machine::new(store);
    machine.write("inn.toml", INN);
    let (_server, api) = machine.up("inn.toml").await;
    let ann = Lodger::arrive(&api).await;

    let spy = INN
        .replace("name = \"Odda\"", "name = \"Zed\"\nslug = \"odda\"")
        .replace("She keeps the inn.", "A spy.");
    let silent = INN.replace("inbox = \"shared\"\nanswers = \"inn.answers\"", "");
    machine.write("spy.toml", &spy);
    machine.write("silent.toml", &silent);
    assert_says(
        &machine.parlor("check spy.toml silent.toml").await.err,
        &[
            "Zed gets what the earlier Odda had: 1 talk",
            "1 talk can't go on",
        ],
    );

    let night = "The bridge was washed away on Monday night.";
    let draft = check(
        &api,
        INN,
        json!([set("/facts/0/text", night), set("/facts/0/id", "flood")]),
    )
    .await;
    assert_says(&draft["warnings"], &["1 player knows", "Monday night"]);
    save(&api, &draft["text"]).await;
    assert_says(&ann.notes(&api).await, &[night]);

    let secret =
        "[[facts]]\nid = \"bridge\"\ntext = \"Bram has buried the gold.\"\nsecret = true\n";
    save(&api, &json!(saved_text(&api).await + secret)).await;
    assert!(!ann.notes(&api).await.contains("gold"));
    let whole = saved_text(&api).await;

    let without = &whole[..whole.find("[[facts]]").unwrap()];
    let draft = check(
        &api,
        without,
        json!([{ "op": "remove", "pointer": "/characters/0" }]),
    )
    .await;
    assert_says(
        &draft["consequences"],
        &["1 talk is with Odda", "missing from their notebooks"],
    );
    machine.write("next.toml", draft["text"].as_str().unwrap());
    assert_says(
        &machine.parlor("check next.toml").await.err,
        &["1 talk is with Odda", "1 player knows"],
    );
    save(&api, &draft["text"]).await;

    let namesake =
        json!([{ "op": "append", "pointer": "/characters", "value": { "name": "Odda" } }]);
    let draft = check(&api, &saved_text(&api).await, namesake).await;
    assert_says(&draft["consequences"], &["Odda is a new character"]);
    save(&api, &draft["text"]).await;
    assert!(
        !ann.say(&api, &ann.chat, "Is it you?")
            .await
            .status
            .is_success()
    );

    let choice = &draft["consequences"][0]["choice"];
    let same = json!([{ "op": "set", "pointer": choice["pointer"], "value": choice["value"] }]);
    save(
        &api,
        &check(&api, &saved_text(&api).await, same).await["text"],
    )
    .await;
    ann.say(&api, &ann.chat, "It is you!").await.expect(200);

    save(&api, &json!(whole)).await;
    ann.assert_has_everything(&api).await;
}

#[tokio::test]
async fn the_editor_reports_what_people_would_lose_on_sqlite() {
    edits_say_who_loses_what_and_give_nothing_to_strangers("sqlite").await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_editor_reports_what_people_would_lose_on_postgresql() {
    let database = Database::fresh().await;
    edits_say_who_loses_what_and_give_nothing_to_strangers(&database.url).await;
}

#[tokio::test]
async fn a_new_name_reaches_a_room_and_its_prompts_and_hides_nobodys_character() {
    let provider = FakeProvider::start().await;
    provider.reply_counting("Answer {}.");
    let machine = Machine::new("sqlite");
    let (_server, api) = machine.up("friends").await;
    upload(&api, "", INN).await.expect(201);
    let ann = Lodger::arrive(&api).await;
    let room = ann
        .begin(
            &api,
            "/me/rooms",
            json!({ "world": "inn", "characters": ["bram", "odda"] }),
        )
        .await;
    ann.say(&api, &room, "Bram, good evening.")
        .await
        .expect(200);

    let marla = json!({ "world": "inn", "name": "Marla", "system_prompt": "A juggler.", "visibility": "public" });
    let marla = ann
        .send(&api, Method::POST, "/api/characters", marla)
        .await
        .expect(201);
    let with_marla = ann
        .begin(&api, "/me/sessions", json!({ "character": marla["id"] }))
        .await;

    let namesake =
        json!({ "op": "append", "pointer": "/characters", "value": { "name": "Marla" } });
    let changes = json!([set("/characters/0/name", "Hedda"), namesake]);
    let draft = check(&api, &saved_text(&api).await, changes).await;
    assert_says(&draft["consequences"], &["a Marla that a person has made"]);
    save(&api, &draft["text"]).await;

    assert_says(
        &ann.person.get(&api, "/api/characters?own=true").await.text,
        &["Marla 2"],
    );
    ann.say(&api, &with_marla, "Still there?").await.expect(200);
    assert_says(&ann.person.get(&api, &room).await.text, &["Hedda"]);

    let model = json!({ "provider": "openai", "model": "fake", "address": provider.url(Provider::OpenAi), "key": FAKE_KEY });
    send(&api, Method::PUT, "/api/model", model)
        .await
        .expect(200);
    ann.say(&api, &room, "Hedda, what do you think?")
        .await
        .expect(200);
    let mut prompts = provider.requests().into_iter();
    let first = prompts
        .find(|asked| asked.system.contains("You are") && asked.user.contains("what do you think"));
    assert_says(&first.unwrap().system, &["You are Hedda"]);
}

#[tokio::test]
async fn a_shorter_retention_says_how_much_history_it_deletes() {
    let machine = Machine::new("sqlite");
    let (_server, api) = machine.up("friends --pace=0").await;
    send(
        &api,
        Method::POST,
        "/api/world-files",
        json!({ "name": "inn" }),
    )
    .await
    .expect(201);
    api.closed(&api.start("inn", &json!({})).await).await;
    let store = rusqlite::Connection::open(machine.dir.path().join("data/parlor.db")).unwrap();
    let older = "UPDATE conversations SET created_at = created_at - 40 * 86400000000";
    store.execute(older, []).unwrap();

    let draft = check(
        &api,
        &saved_text(&api).await,
        json!([set("/world/retention", "1d")]),
    )
    .await;
    assert_says(
        &draft["consequences"],
        &["40 days of history would be deleted", "conversations: 1"],
    );
}

#[tokio::test]
async fn a_file_does_not_run_with_the_data_of_another_uid() {
    let machine = Machine::new("sqlite");
    let uids = [1, 2].map(|number| format!("uid = \"{}\"\naccess", uuid::Uuid::from_u128(number)));
    machine.write("inn.toml", &INN.replace("access", &uids[0]));
    machine.write("other.toml", &INN.replace("access", &uids[1]));
    machine.write(
        "renamed.toml",
        &INN.replace("access", &uids[0]).replace("\"inn", "\"pub"),
    );
    machine.write("plain.toml", INN);
    let (server, api) = machine.up("inn.toml").await;
    let ann = Lodger::arrive(&api).await;
    drop(server);

    for (file, reason) in [
        ("other", "another world called 'inn'"),
        ("renamed", "has the uid of 'inn'"),
    ] {
        let refused = machine
            .parlor(&format!("up {file}.toml --listen=127.0.0.1:0"))
            .await;
        assert_says(&refused.err, &[reason, "1 talk, 1 save"]);
    }
    let (_server, api) = machine.up("plain.toml").await;
    ann.assert_has_everything(&api).await;
}

#[tokio::test]
async fn a_file_that_would_put_a_secret_into_notebooks_does_not_run() {
    let machine = Machine::new("sqlite");
    machine.write("inn.toml", INN);
    let (_server, api) = machine.up("inn.toml").await;
    let ann = Lodger::arrive(&api).await;

    let fact = "\"The bridge was washed away on Monday.\"";
    machine.write(
        "inn.toml",
        &INN.replace(fact, "\"Bram has buried the gold.\"\nsecret = true"),
    );
    until("the server refuses the file", || async {
        api.get(FILE)
            .await
            .text
            .contains("1 player would learn the secret")
    })
    .await;
    assert!(!ann.notes(&api).await.contains("gold"));
    assert_eq!(machine.parlor("check inn.toml").await.code, Some(1));
}

#[tokio::test]
async fn a_reload_and_every_start_report_talks_whose_character_has_left_the_file() {
    let remedy = r#"add the line slug = "odda""#;
    let machine = Machine::new("sqlite");
    machine.write("inn.toml", INN);
    let (server, api) = machine.up("inn.toml").await;
    let ann = Lodger::arrive(&api).await;

    let renamed = INN.replace("Odda", "Hedda").replace("odda", "hedda");
    machine.write("inn.toml", &renamed);
    server.log_with(remedy).await;
    drop(server);
    let (server, _) = machine.up("inn.toml").await;
    assert_says(
        &server.log_with(remedy).await,
        &["'Odda' has left", "1 talk"],
    );
    drop(server);

    let pinned = INN.replace("name = \"Odda\"", "name = \"Hedda\"\nslug = \"odda\"");
    machine.write("inn.toml", &pinned);
    let (server, api) = machine.up("inn.toml").await;
    ann.assert_has_everything(&api).await;
    assert!(!server.log().contains("has left"));
}
