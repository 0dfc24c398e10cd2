//! A chat becomes a room, and the newcomer knows nothing of what was said before.

use crate::care::gentle_answers::Gossips;
use crate::orders;
use crate::talks::any_character::{begin, lines, say, say_unanswered, with_rachel};
use crate::talks::rooms::{Guest, ask, send};
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Answer, Api, Setting, Socket, until};
use reqwest::Method;
use serde_json::{Value, json};

const SECRET: &str = "My axolotl is called Zanzibar.";

async fn invite(api: &Api, who: &Guest, chat: &str) -> Answer {
    let path = format!("{chat}/invite");
    who.ask(api, Method::POST, &path, Value::Null).await
}

async fn bring(api: &Api, who: &Guest, chat: &str, character: &str) -> Answer {
    let path = format!("{chat}/characters");
    let payload = json!({ "character": character });
    who.ask(api, Method::POST, &path, payload).await
}

fn room_at(chat: &str) -> String {
    chat.replace("/sessions/", "/rooms/")
}

async fn an_invited_person_learns_nothing(setting: Setting) {
    let house = ModelChat::plain(setting).await;
    let api = &house.api;
    let ann = Guest::up(api, "Ann").await;
    let bob = Guest::up(api, "Bob").await;
    let talk = house.talk(&ann.0).await;
    let chat = format!("/me/sessions/{}", talk.id);
    talk.say(SECRET).await;
    let mut old = talk.socket("").await;
    assert_eq!(
        invite(api, &bob, &chat).await.expect(404)["code"],
        "unknown_session"
    );

    invite(api, &ann, &chat).await.expect(200);
    let room = invite(api, &ann, &chat).await.expect(200);
    assert_eq!(room["id"], talk.id);
    assert_eq!(old.end().await, Some(4410));
    let again = format!("tony-stark?token={}&session={}", ann.0.token, talk.id);
    assert_eq!(
        Socket::connect(&api.base, &again).await.end().await,
        Some(4404)
    );
    let chats = ann.0.get(api, "/me/sessions").await.expect(200);
    assert_eq!(chats["items"], json!([]));

    let mut anns = ann.sit(api, &room, "").await;
    ask(
        &mut anns,
        json!({ "content": "What is my Mexican pet called?" }),
    )
    .await;
    assert!(house.last_prompt().contains("Zanzibar"), "they are alone");
    let seen = bob.accept(api, &room).await.expect(200);
    let mut bobs = bob.sit(api, &room, "").await;
    ask(
        &mut bobs,
        json!({ "content": "Tony, what is her axolotl called?" }),
    )
    .await;
    let prompt = house.last_prompt();
    assert!(
        !prompt.contains("Zanzibar") && !prompt.contains("Mexican"),
        "{prompt}"
    );
    let export = bob.0.get(api, "/me/export").await.expect(200);
    assert!(!json!([seen, export]).to_string().contains("Zanzibar"));
    assert_eq!(orders(&lines(api, &bob, &room_at(&chat)).await), [5, 6]);
    assert_eq!(
        orders(&lines(api, &ann, &room_at(&chat)).await),
        [1, 2, 3, 4, 5, 6]
    );

    let path = room_at(&chat);
    let share = json!({ "share_story": true });
    bob.ask(api, Method::PATCH, &path, share.clone())
        .await
        .expect(403);
    ann.ask(api, Method::PATCH, &path, share).await.expect(200);
    bobs.until("outdated").await;
    assert_eq!(orders(&lines(api, &bob, &path).await), [1, 2, 3, 4, 5, 6]);
    ask(&mut bobs, json!({ "content": "Tony, and now?" })).await;
    assert!(house.last_prompt().contains("Zanzibar"));
}

#[tokio::test]
async fn an_invited_person_learns_nothing_in_one_process() {
    an_invited_person_learns_nothing(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn an_invited_person_learns_nothing_with_roles_apart() {
    an_invited_person_learns_nothing(Setting::Split).await;
}

#[tokio::test]
async fn a_pending_line_is_answered_and_an_added_character_hears_neither_line_nor_answer() {
    let house = Gossips::start(Setting::Embedded, "", "lines_max = 1").await;
    let api = &house.api;
    let ann = Guest::up(&house.api, "Ann").await;
    let (mut old, chat) = with_rachel(api, &ann).await;
    say_unanswered(&house, &mut old, SECRET).await;
    house.provider.reply_counting("Zanzibar, and {} more!");
    let room = bring(api, &ann, &chat, "ross").await.expect(200);
    assert_eq!(room["title"], "Rachel, Ross");
    assert_eq!(old.end().await, Some(4410));
    let path = room_at(&chat);
    until("it is answered although nobody is connected", || async {
        lines(api, &ann, &path).await.len() == 2
    })
    .await;
    assert_eq!(
        lines(api, &ann, &path).await[1]["heard_by"],
        json!(["Rachel", "Ann"])
    );

    house.provider.reply_counting("That is answer {}.");
    let mut socket = ann.sit(api, &room, "").await;
    for who in ["Ross", "Rachel"] {
        let content = format!("{who}, what is my axolotl called?");
        let answer = ask(&mut socket, json!({ "content": content })).await;
        assert_eq!(answer["from"], who);
        let prompt = house.prompts_with(&content).pop().unwrap();
        assert_eq!(prompt.contains("Zanzibar"), who == "Rachel", "{prompt}");
        assert_eq!(prompt.contains("(not heard by Ross)"), who == "Rachel");
    }
}

#[tokio::test]
async fn a_line_whose_answer_was_stopped_stays_unanswered() {
    let house = Gossips::start(Setting::Embedded, "", "").await;
    let api = &house.api;
    let ann = Guest::up(&house.api, "Ann").await;
    let (mut old, chat) = with_rachel(api, &ann).await;
    say_unanswered(&house, &mut old, SECRET).await;
    send(&mut old, json!({ "type": "stop" })).await;
    while old.until("status").await["state"] != "stopped" {}
    let room = invite(api, &ann, &chat).await.expect(200);
    let mut socket = ann.sit(api, &room, "").await;
    ask(&mut socket, json!({ "content": "Hello again." })).await;
    let said = lines(api, &ann, &room_at(&chat)).await;
    assert_eq!(text(&said[1]["content"]), "Hello again.");
}

#[tokio::test]
async fn a_refused_newcomer_leaves_the_chat_a_chat_and_a_chosen_title_is_kept() {
    let house = Gossips::start(Setting::Embedded, "", "characters_max = 1").await;
    let api = &house.api;
    let ann = Guest::up(&house.api, "Ann").await;
    let chat = begin(api, &ann, json!({ "character": "rachel" })).await;
    let unknown = bring(api, &ann, &chat, "nobody").await.expect(404);
    assert_eq!(unknown["code"], "unknown_character");
    assert_eq!(
        bring(api, &ann, &chat, "ross").await.expect(409)["code"],
        "room_full"
    );
    say(api, &ann, &chat, SECRET).await;
    let renamed = ann.ask(api, Method::PATCH, &chat, json!({ "title": "Coffee" }));
    renamed.await.expect(200);
    assert_eq!(
        invite(api, &ann, &chat).await.expect(200)["title"],
        "Coffee"
    );
}

#[tokio::test]
async fn a_deletion_reaches_the_branch_whichever_of_the_two_has_become_a_room() {
    let house = Gossips::start(Setting::Embedded, "", "").await;
    let api = &house.api;
    let ann = Guest::up(&house.api, "Ann").await;
    for shared in [0, 1] {
        let chat = begin(api, &ann, json!({ "character": "rachel" })).await;
        say(api, &ann, &chat, SECRET).await;
        let said = lines(api, &ann, &chat).await;
        let path = format!("{chat}/messages/{}/branch", text(&said[1]["id"]));
        let branch = ann.ask(api, Method::POST, &path, Value::Null).await;
        let mut talks = [
            chat,
            format!("/me/sessions/{}", text(&branch.expect(201)["id"])),
        ];
        invite(api, &ann, &talks[shared]).await.expect(200);
        talks[shared] = room_at(&talks[shared]);

        let path = format!("{}/messages/{}", talks[0], text(&said[0]["id"]));
        ann.ask(api, Method::DELETE, &path, Value::Null).await;
        let export = ann.0.get(api, "/me/export").await.expect(200).to_string();
        assert!(!export.contains("Zanzibar"), "{shared}: {export}");
    }
}
