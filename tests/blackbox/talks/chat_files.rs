//! One chat leaves as a file, and comes back as history.

use crate::talks::options::{OwnTalk, start};
use crate::talks::rooms::Guest;
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Answer, Api, Receiver, Setting, until};
use reqwest::Method;
use serde_json::{Value, json};

const TAVERN: &str = r#"{"user_name":"unused","character_name":"unused","chat_metadata":{"note_prompt":"It rains."}}
{"name":"Orla","is_user":false,"send_date":"2024-06-05T15:12:07.000Z","mes":"Welcome back, {{user}}."}
{"name":"Ann","is_user":true,"send_date":"2024-06-05T15:13:00.000Z","mes":"My boat is called Marzipan."}
{"name":"Orla","is_user":false,"send_date":"2024-06-05T15:14:00.000Z","mes":"A sweet name.","swipes":["Odd.","A sweet name."],"swipe_id":1}
{"name":"Ann","is_user":true,"send_date":"2024-06-05T15:15:00.000Z","mes":"Will you sail with me?"}
"#;

const GROUP: &str = r#"{"name":"Orla","original_avatar":"Orla.png","mes":"The ferry is late."}
{"name":"Maeve","original_avatar":"Maeve.png","mes":"It always is."}
"#;

/// Follows the lines of a chat or of a group.
const HIDDEN_AND_STRAY: &str = r#"{"name":"Ann","is_user":true,"is_system":true,"mes":"My parrot is called Quince."}
{"name":"Tony Stark","mes":"I am watching you.","extra":{"api":"manual"}}
{"name":"Ann","is_user":true,"mes":{"message":"Who was that?"}}
{"name":"System","is_system":true,"mes":"A bell tolls.","extra":{"type":"narrator"}}
{"name":"Ann","is_user":true,"is_system":true,"mes":"Quince is a green parrot."}
"#;

/// Ann, who has just made Orla.
async fn ann_with_orla(api: &Api) -> Guest {
    let ann = Guest::up(api, "Ann").await;
    let orla =
        json!({ "name": "Orla", "system_prompt": "An innkeeper.", "greeting": "Mind the cat." });
    ann.ask(api, Method::POST, "/api/characters", orla)
        .await
        .expect(201);
    ann
}

async fn upload(chat: &ModelChat, who: &Guest, path: &str, file: &str) -> Answer {
    let request = chat
        .api
        .request(Method::POST, path)
        .bearer_auth(&who.0.token);
    Api::send(request.body(file.to_owned())).await
}

async fn import(chat: &ModelChat, who: &Guest, file: &str) -> Answer {
    upload(chat, who, "/me/sessions/import?character=orla", file).await
}

async fn an_imported_chat_is_history(setting: Setting) {
    let chat = start(setting).await;
    let api = &chat.api;
    let receiver = Receiver::start(|_, _| (204, String::new())).await;
    chat.scratch
        .parlor(&["webhook", "add", &receiver.url])
        .await
        .well();
    let ann = ann_with_orla(api).await;

    let imported = import(&chat, &ann, TAVERN).await.expect(201);
    assert_eq!(imported["notes"], json!([]));
    assert_eq!(imported["session"]["greeting"], Value::Null);
    let path = format!("/me/sessions/{}/messages", text(&imported["session"]["id"]));
    let lines = ann.0.get(api, &path).await.expect(200)["items"].clone();
    assert_eq!(lines[0]["content"], "Welcome back, Ann.");
    assert_eq!(lines[2]["versions"], json!(["Odd.", "A sweet name."]));
    assert_eq!(lines[3]["timestamp"], "2024-06-05T15:15:00Z");

    // The card is newer than the lines, which it remembers all the same.
    let said = ann
        .ask(api, Method::POST, &path, json!({ "content": "Well?" }))
        .await;
    assert_eq!(said.expect(200)["answer"]["order"], 6);
    let [prompt] = chat.prompts().try_into().unwrap();
    assert!(
        prompt.contains("A sweet name.") && prompt.contains("It rains."),
        "{prompt}"
    );
    assert!(!prompt.contains("Mind the cat."), "{prompt}");

    let later = OwnTalk::begin(api, &ann, "session", "orla", json!({ "date": "real" })).await;
    later.say("What is my boat called?").await;
    let prompt = chat.last_prompt();
    assert!(
        prompt.contains("Marzipan") && prompt.contains("2024"),
        "{prompt}"
    );

    a_group_becomes_a_room(&chat, &ann).await;
    hidden_lines_wait_to_be_restored(&chat, &ann, "session", TAVERN).await;
    hidden_lines_wait_to_be_restored(&chat, &ann, "room", GROUP).await;

    let told = || String::from_iter(receiver.received().into_iter().map(|request| request.body));
    until("the new line is delivered", || async {
        told().contains("Well?") && told().contains("Maeve, shall we walk?")
    })
    .await;
    assert!(!told().contains("A sweet name."), "{}", told());
    assert!(!told().contains("It always is."), "{}", told());
}

async fn a_group_becomes_a_room(chat: &ModelChat, ann: &Guest) {
    let api = &chat.api;
    let refusal = import(chat, ann, GROUP).await.expect(422);
    assert_eq!(refusal["missing"], json!(["Maeve"]));
    assert!(text(&refusal["detail"]).contains("(Maeve)"), "{refusal}");
    assert_eq!(
        ann.0.get(api, "/me/rooms").await.expect(200)["items"],
        json!([])
    );

    let maeve = json!({ "name": "Maeve", "system_prompt": "A sailor.", "visibility": "private" });
    ann.ask(api, Method::POST, "/api/characters", maeve)
        .await
        .expect(201);
    let imported = import(chat, ann, GROUP).await.expect(201);
    assert_eq!(imported["room"]["greeting"], Value::Null);

    let path = format!("/me/rooms/{}/messages", text(&imported["room"]["id"]));
    let line = json!({ "content": "Maeve, shall we walk?" });
    ann.ask(api, Method::POST, &path, line).await.expect(200);
    let lines = ann.0.get(api, &path).await.expect(200);
    let speakers = lines["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|line| text(&line["from"]));
    assert_eq!(Vec::from_iter(speakers), ["Orla", "Maeve", "Ann", "Maeve"]);
    assert!(chat.prompts().concat().contains("Orla: The ferry is late."));
}

async fn hidden_lines_wait_to_be_restored(chat: &ModelChat, ann: &Guest, kind: &str, start: &str) {
    let api = &chat.api;
    let event = format!("A bell tolls in the {kind}.");
    let file = format!("{start}{HIDDEN_AND_STRAY}").replace("A bell tolls.", &event);
    let imported = import(chat, ann, &file).await.expect(201);
    let talk = format!("/me/{kind}s/{}", text(&imported[kind]["id"]));
    let path = format!("{talk}/messages");
    let lines = ann.0.get(api, &path).await.expect(200);
    let all = lines["items"].as_array().unwrap().iter();
    let hidden = Vec::from_iter(all.filter(|line| line["withheld"] == "hidden"));
    assert_eq!(hidden.len(), 3, "{lines}");
    if kind == "session" {
        let export = ann
            .0
            .get(api, &format!("{talk}/export?format=sillytavern"))
            .await;
        assert_eq!(export.text.matches(r#""is_system":true"#).count(), 3);
    }

    let earlier = chat.prompts().len();
    let question = json!({ "content": "Orla, what is my parrot called?" });
    ann.ask(api, Method::POST, &path, json!({ "content": "" }))
        .await
        .expect(200);
    ann.ask(api, Method::POST, &path, question.clone())
        .await
        .expect(200);
    let prompts = chat.prompts()[earlier..].concat();
    assert!(
        !prompts.contains("Quince") && !prompts.contains(&event),
        "{prompts}"
    );
    let (before, _) = prompts.split_once("Who was that?").unwrap();
    assert!(
        before.contains("Tony Stark — I am watching you."),
        "{prompts}"
    );

    let narration = format!("{path}/{}", text(&hidden[1]["id"]));
    ann.ask(api, Method::PATCH, &narration, json!({ "restore": true }))
        .await
        .expect(200);
    ann.ask(api, Method::POST, &path, question)
        .await
        .expect(200);
    assert!(chat.prompts().concat().contains(&event));
}

#[tokio::test]
async fn an_imported_chat_is_remembered_but_neither_answered_nor_announced() {
    an_imported_chat_is_history(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_chat_is_imported_with_separate_roles_on_postgresql() {
    an_imported_chat_is_history(Setting::Split).await;
}

#[tokio::test]
async fn an_exported_chat_comes_back_the_same_in_both_formats() {
    let chat = start(Setting::Embedded).await;
    let ann = ann_with_orla(&chat.api).await;
    let talk = OwnTalk::begin(
        &chat.api,
        &ann,
        "session",
        "orla",
        json!({ "note": "It rains." }),
    )
    .await;
    let answer = talk.say("A bed, please.").await;
    let regenerate = format!("/messages/{}/regenerate", text(&answer["id"]));
    talk.ask(Method::POST, &regenerate, json!({}))
        .await
        .expect(200);
    let event = json!({ "content": "The door opens.", "narration": true });
    talk.ask(Method::POST, "/messages", event).await.expect(200);

    for format in ["parlor", "sillytavern"] {
        let export = async |id: &Value| {
            let path = format!("/me/sessions/{}/export?format={format}", text(id));
            ann.0.get(&chat.api, &path).await.text
        };
        let file = export(&talk.made["id"]).await;
        for words in [
            "Mind the cat.",
            "answer 0",
            "answer 1",
            "The door opens.",
            "It rains.",
        ] {
            assert!(file.contains(words), "{words}: {file}");
        }
        let imported = import(&chat, &ann, &file).await.expect(201);
        assert_eq!(export(&imported["session"]["id"]).await, file);
    }
}

#[tokio::test]
async fn an_import_says_that_it_changed_a_date_in_the_future() {
    let chat = start(Setting::Embedded).await;
    let ann = ann_with_orla(&chat.api).await;

    let file = TAVERN.replace("2024-06-05T15:15", "2999-06-05T15:15");
    let imported = import(&chat, &ann, &file).await.expect(201);
    assert_eq!(
        imported["notes"],
        json!(["Messages that are dated in the future, and get the time of the import: 1."])
    );
}

#[tokio::test]
async fn an_import_takes_the_persona_of_the_files_person_or_says_that_the_name_changes() {
    let chat = start(Setting::Embedded).await;
    let ann = ann_with_orla(&chat.api).await;
    let file = TAVERN.replace("\"Ann\"", "\"Kai\"");

    let imported = import(&chat, &ann, &file).await.expect(201);
    assert!(text(&imported["notes"][0]).contains("Kai"), "{imported}");

    let kai = json!({ "name": "Kai" });
    let kai = ann
        .ask(&chat.api, Method::POST, "/me/personas", kai)
        .await
        .expect(201);
    let imported = import(&chat, &ann, &file).await.expect(201);
    assert_eq!(imported["notes"], json!([]));
    assert_eq!(imported["session"]["persona"], kai["id"]);
}

#[tokio::test]
async fn a_chat_keeps_its_greeting_when_the_card_changes() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = ann_with_orla(api).await;
    let talk = OwnTalk::begin(api, &ann, "session", "orla", json!({})).await;
    talk.say("A bed, please.").await;

    let change = json!({ "greeting": "We are full." });
    ann.ask(api, Method::PATCH, "/api/characters/id/orla", change)
        .await
        .expect(200);
    let path = format!("/me/sessions/{}/export", text(&talk.made["id"]));
    let file = ann.0.get(api, &path).await.text;
    assert!(
        file.contains("Mind the cat.") && !file.contains("We are full."),
        "{file}"
    );

    talk.say("And a meal.").await;
    assert!(chat.last_prompt().contains("Mind the cat."));
    let later = OwnTalk::begin(api, &ann, "session", "orla", json!({})).await;
    assert_eq!(later.made["greeting"], "We are full.");
}

#[tokio::test]
async fn a_wrong_file_or_command_says_what_it_has_been_given() {
    let chat = start(Setting::Embedded).await;
    let ann = ann_with_orla(&chat.api).await;
    let broken = import(&chat, &ann, &TAVERN[..TAVERN.len() - 9]).await;
    assert_eq!(broken.expect(400)["code"], "invalid_chat");
    assert_eq!(
        ann.0.get(&chat.api, "/me/sessions").await.expect(200)["items"],
        json!([])
    );

    let as_card = upload(&chat, &ann, "/api/characters/read-card", TAVERN).await;
    assert!(
        as_card.text.contains("a chat of SillyTavern"),
        "{}",
        as_card.text
    );

    let id = text(&import(&chat, &ann, TAVERN).await.expect(201)["session"]["id"]);
    for command in ["export", "prompt"] {
        let refusal = chat.scratch.parlor(&[command, &id]).await.err;
        assert!(
            refusal.contains(&format!("GET /me/rooms/{id}/export")),
            "{refusal}"
        );
    }
}
