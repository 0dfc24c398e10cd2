//! The prompt behind an answer shows a person only what they may know.

use crate::talks::options::{KINDS, OwnTalk, start};
use crate::talks::personas::persona;
use crate::talks::rooms::{Guest, ask};
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Answer, Api, Scratch, Setting};
use reqwest::Method;
use serde_json::{Value, json};

/// Asks as somebody who comes through a proxy, and so doesn't operate the server.
async fn behind(api: &Api, who: &Guest, kind: &str, talk: &Value, line: &Value) -> Answer {
    let path = format!(
        "/me/{kind}s/{}/messages/{}/prompt",
        text(&talk["id"]),
        text(&line["id"])
    );
    let request = api.request(Method::GET, &path).bearer_auth(&who.0.token);
    Api::send(request.header("x-forwarded-for", "203.0.113.9")).await
}

/// The names of the parts whose text is withheld.
fn withheld(view: &Value) -> Vec<String> {
    let parts = view["parts"].as_array().unwrap().iter();
    let hidden = parts.filter(|part| part["text"].is_null() && part["tokens"] != 0);
    hidden.map(|part| text(&part["name"])).collect()
}

/// A public character with lore in the note, and a prompt between the lines.
async fn make_orla(api: &Api, owner: &Guest) {
    let book = json!({ "entries": [{ "keys": ["bed"], "content": "The beds are cardlore." }] });
    let extensions = json!({ "depth_prompt": { "prompt": "She is carddepth.", "depth": 1 } });
    let data = json!({
        "description": "A cardwho.", "scenario": "A cardscene.", "mes_example": "{{char}}: A cardexample.",
        "system_prompt": "Be cardsystem.", "post_history_instructions": "Stay cardafter.", "first_mes": "Come in.",
        "character_book": book, "extensions": extensions,
    });
    let draft = json!({ "name": "Orla", "visibility": "public", "whole_card": { "data": data } });
    owner
        .ask(api, Method::POST, "/api/characters", draft)
        .await
        .expect(201);
}

async fn the_owner_reads_what_was_sent(setting: Setting) {
    let chat = start(setting).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    make_orla(api, &ann).await;
    let vex = persona(api, &ann, "Vex", "A smuggler.").await;

    for kind in KINDS {
        let payload = json!({ "persona": vex, "note": "It rains.", "blank": true });
        let talk = OwnTalk::begin(api, &ann, kind, "orla", payload).await;
        let answer = talk.say("A bed, please.").await;
        let sent = chat.last_prompt();
        talk.say("This comes later.").await;
        let calls = chat.provider.requests().len();

        let view = behind(api, &ann, kind, &talk.made, &answer)
            .await
            .expect(200);
        assert!(text(&view["explanation"]).contains("built just now"));
        assert_eq!(chat.provider.requests().len(), calls);
        let parts = view["parts"].as_array().unwrap();
        let shown = Vec::from_iter(parts.iter().map(|part| text(&part["text"]))).join("\n");
        let shown = shown.replace("[user] ", "").replace("[assistant] ", "");
        for row in shown.lines() {
            assert!(sent.contains(row), "{kind}: '{row}' is not in {sent}");
        }
        for row in sent
            .lines()
            .map(|row| row.rsplit("[Note: ").next().unwrap())
        {
            let row = row.trim_matches(['(', ')', ']']);
            assert!(shown.contains(row), "{kind}: '{row}' is not in {shown}");
        }
    }
}

#[tokio::test]
async fn the_owner_of_a_card_reads_the_whole_prompt_as_it_was_sent() {
    the_owner_reads_what_was_sent(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_prompt_is_rebuilt_with_separate_roles_on_postgresql() {
    the_owner_reads_what_was_sent(Setting::Split).await;
}

#[tokio::test]
async fn nobody_reads_another_persons_card_or_a_secret() {
    let secret = "\n[[facts]]\ntext = \"The key is in the cuckoo clock.\"\nknown_by = [\"tony-stark\"]\nsecret = true\n";
    let described = "name = \"Tony Stark\"\npersona = \"An inventor.\"";
    let change = |world: String| world.replace("name = \"Tony Stark\"", described) + secret;
    let chat = ModelChat::start(Setting::Embedded, "", change).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let ben = Guest::up(api, "Ben").await;
    make_orla(api, &ann).await;

    let talk = OwnTalk::begin(api, &ben, "session", "orla", json!({})).await;
    let answer = talk.say("A bed, please.").await;
    let path = format!("/messages/{}/prompt", text(&answer["id"]));
    let view = talk.ask(Method::GET, &path, Value::Null).await.expect(200);
    let of_card = [
        "Instructions",
        "Character",
        "Scenario",
        "Example dialogue",
        "Lorebook",
        "Closing instructions",
    ];
    assert_eq!(withheld(&view), of_card, "not even as the operator");
    let all = view.to_string();
    assert!(all.contains("A bed, please."), "{all}");
    for part in [
        "who", "scene", "example", "system", "after", "lore", "depth",
    ] {
        let words = format!("card{part}");
        assert!(
            chat.last_prompt().contains(&words) && !all.contains(&words),
            "{words}: {all}"
        );
    }

    let talk = OwnTalk::begin(api, &ben, "session", "tony-stark", json!({})).await;
    let answer = talk.say("Where is the key?").await;
    assert!(chat.last_prompt().contains("cuckoo"));
    let path = format!("/messages/{}/prompt", text(&answer["id"]));
    let as_operator = talk.ask(Method::GET, &path, Value::Null).await.expect(200);
    assert_eq!(withheld(&as_operator), ["Facts and secrets"]);
    assert!(!as_operator.to_string().contains("cuckoo"));
    let as_visitor = behind(api, &ben, "session", &talk.made, &answer)
        .await
        .expect(200);
    assert!(withheld(&as_visitor).contains(&"Character".to_owned()));
    assert!(
        as_operator.to_string().contains("inventor")
            && !as_visitor.to_string().contains("inventor")
    );
}

#[tokio::test]
async fn a_member_of_a_room_reads_nothing_that_belongs_to_the_others() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let ben = Guest::up(api, "Ben").await;
    let vex = persona(api, &ann, "Vex", "An annsmuggler.").await;
    let payload = json!({ "characters": ["tony-stark"], "persona": vex });
    let room = ann.make(api, payload).await;
    // With Cleo at the table, what Ann says before Ben comes may be in the prompts that answer him.
    let cleo = Guest::up(api, "Cleo").await;
    cleo.accept(api, &room).await.expect(200);
    let mut anns = ann.sit(api, &room, "").await;
    ask(&mut anns, json!({ "content": "Tony, this is annearly." })).await;

    ben.accept(api, &room).await.expect(200);
    let path = format!("/me/rooms/{}", text(&room["id"]));
    ann.ask(api, Method::PATCH, &path, json!({ "note": "An annnote." }))
        .await
        .expect(200);
    let mut bens = ben.sit(api, &room, "").await;
    let whisper = json!({ "content": "This is annwhisper.", "whisper": "tony-stark" });
    let whispered = ask(&mut anns, whisper).await;
    let to_ann = ask(&mut anns, json!({ "content": "Tony, say hello." })).await;
    let to_ben = ask(&mut bens, json!({ "content": "Tony, what is new?" })).await;
    let sent = chat.last_prompt();

    let view = behind(api, &ben, "room", &room, &to_ben).await.expect(200);
    for words in ["annsmuggler", "annearly", "annnote"] {
        assert!(
            sent.contains(words) && !view.to_string().contains(words),
            "{words}: {view}"
        );
    }
    assert!(!view.to_string().contains("annwhisper"));
    assert_eq!(
        behind(api, &ben, "room", &room, &to_ann).await.expect(422)["code"],
        "impossible"
    );
    assert_eq!(
        behind(api, &ben, "room", &room, &whispered)
            .await
            .expect(404)["code"],
        "unknown_line"
    );
}

#[tokio::test]
async fn a_scripted_answer_has_no_prompt_and_says_why() {
    let scratch = Scratch::for_people(Setting::Embedded).await;
    let server = scratch.up(&[]).await;
    let api = server.api().await;
    let ann = Guest::up(&api, "Ann").await;
    let talk = OwnTalk::begin(&api, &ann, "session", "tony-stark", json!({})).await;
    let answer = talk.say("Hello.").await;

    let view = behind(&api, &ann, "session", &talk.made, &answer)
        .await
        .expect(200);
    assert_eq!(
        (&view["tokens"], &view["parts"]),
        (&Value::Null, &json!([]))
    );
    assert!(text(&view["explanation"]).starts_with("No language model speaks for Tony Stark"));
}
