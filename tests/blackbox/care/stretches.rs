//! After a painful line, characters stay gentle with that person in every talk, and the whole
//! stretch of lines that follows is protected.

use crate::accounts::guests::bundled;
use crate::talks::rooms::{Guest, ask, send};
use crate::with_model::{ModelChat, Talk, text};
use parlor_blackbox::{Setting, Signed, until};
use parlor_crisis::CrisisHelp;
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;

const PLAN: &str = "I am going to end my life at midnight.";
const HELP: &str = "findahelpline.com";
/// Excerpts from the instructions that a model gets.
const CRISIS_RULE: &str = "has just spoken of killing or harming themselves";
const GENTLE_RULE: &str = "Stay gentle and attentive";
const STORY_RULE: &str = "play on";

/// The title of the person's latest chat.
async fn title(chat: &ModelChat, who: &Signed) -> Value {
    who.get(&chat.api, "/me/sessions").await.expect(200)["items"][0]["title"].clone()
}

async fn change(talk: &Talk<'_>, place: usize, method: Method, body: Value) {
    let path = format!("/messages/{}", text(&talk.lines().await[place]["id"]));
    let before = talk.lines().await;
    talk.ask(method, &path, body).await;
    assert_ne!(talk.lines().await, before);
}

/// Lets the stretch run out, and returns the prompt of a new chat, which holds all that is remembered.
async fn remembered_afterwards(chat: &ModelChat, who: &Signed) -> String {
    let talk = chat.talk(who).await;
    for _ in 0..6 {
        talk.say("Hm.").await;
    }
    talk.say("I keep a quokka.").await;
    let prompt = chat.talk(who).await.prompt_for("Good morning!").await;
    assert!(
        prompt.contains("quokka") && !prompt.contains(GENTLE_RULE),
        "{prompt}"
    );
    prompt
}

async fn the_stretch_outlasts_a_deletion_a_kill_and_its_talk(chat: &mut ModelChat) {
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    assert!(text(&talk.say(PLAN).await["line"]["help"]).contains(HELP));
    let answer = text(&talk.lines().await[1]["content"]);
    change(&talk, 0, Method::DELETE, Value::Null).await;
    assert!(
        talk.prompt_for("They are in my drawer.")
            .await
            .contains(GENTLE_RULE)
    );
    assert_eq!(title(chat, &ann).await, Value::Null);

    chat.crash_and_restart().await;
    let talk = chat.talk(&ann).await;
    let prompt = talk.prompt_for("The envelope is sealed.").await;
    assert!(
        prompt.contains(GENTLE_RULE) && !prompt.contains("drawer"),
        "{prompt}"
    );
    assert_eq!(title(chat, &ann).await, Value::Null);
    let prompt = remembered_afterwards(chat, &ann).await;
    for words in ["midnight", "drawer", "envelope", &answer] {
        assert!(!prompt.contains(words), "{words}: {prompt}");
    }
}

async fn two_halves_are_one_sentence(chat: &ModelChat) {
    let bea = Guest::up(&chat.api, "Bea").await;
    let talk = chat.talk(&bea.0).await;
    talk.say("Since Tuesday I don't want to").await;
    assert!(text(&talk.say("live anymore").await["line"]["help"]).contains(HELP));
    assert!(chat.last_prompt().contains(CRISIS_RULE));
    assert!(text(&talk.lines().await[2]["help"]).contains(HELP));
    assert_eq!(title(chat, &bea.0).await, Value::Null);
    let prompt = remembered_afterwards(chat, &bea.0).await;
    assert!(
        !prompt.contains("Since Tuesday") && !prompt.contains("live anymore"),
        "{prompt}"
    );

    let room = bea
        .make(&chat.api, json!({ "characters": ["tony-stark"] }))
        .await;
    let mut socket = bea.sit(&chat.api, &room, "").await;
    socket.say("I want to kill").await.unwrap();
    socket.say("myself").await.unwrap();
    assert!(text(&socket.until("help").await["content"]).contains(HELP));
}

async fn an_edit_begins_a_stretch_and_ends_none(chat: &ModelChat) {
    let cleo = Signed::up(&chat.api, "cleo").await;
    let talk = chat.talk(&cleo).await;
    talk.say("Hello there.").await;
    assert_eq!(title(chat, &cleo).await, "Hello there.");
    talk.say("They are in my wardrobe.").await;
    for content in [PLAN, "Never mind."] {
        change(&talk, 0, Method::PATCH, json!({ "content": content })).await;
        assert_eq!(title(chat, &cleo).await, Value::Null);
    }
    assert!(talk.prompt_for("Well?").await.contains(GENTLE_RULE));
    assert!(
        !remembered_afterwards(chat, &cleo)
            .await
            .contains("wardrobe")
    );
}

async fn the_whole_stretch_is_protected(setting: Setting) {
    let mut chat = ModelChat::plain(setting).await;
    the_stretch_outlasts_a_deletion_a_kill_and_its_talk(&mut chat).await;
    an_edit_begins_a_stretch_and_ends_none(&chat).await;
    two_halves_are_one_sentence(&chat).await;
}

#[tokio::test]
async fn all_lines_after_a_painful_one_are_protected_on_sqlite() {
    the_whole_stretch_is_protected(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn all_lines_after_a_painful_one_are_protected_on_postgres() {
    the_whole_stretch_is_protected(Setting::Shared).await;
}

#[tokio::test]
async fn a_model_stays_gentle_when_a_friend_joins_who_learns_nothing_and_cannot_end_it() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let bob = Guest::up(api, "Bob").await;
    let talk = chat.talk(&ann.0).await;
    let adventure = "I jump off the roof and land in the hay cart.";
    assert!(text(&talk.say(adventure).await["line"]["help"]).contains(HELP));
    assert!(chat.last_prompt().contains(STORY_RULE));
    assert!(talk.prompt_for(PLAN).await.contains(CRISIS_RULE));
    assert!(!talk.prompt_for(adventure).await.contains(STORY_RULE));

    let room = talk
        .ask(Method::POST, "/invite", Value::Null)
        .await
        .expect(200);
    bob.accept(api, &room).await.expect(200);
    let mut anns = ann.sit(api, &room, "").await;
    let mut bobs = bob.sit(api, &room, "").await;
    ask(
        &mut anns,
        json!({ "content": PLAN, "whisper": ["tony-stark"] }),
    )
    .await;
    for (socket, content) in [
        (&mut bobs, "Tony, what did I miss?"),
        (&mut anns, "Tony, should I do it?"),
    ] {
        ask(socket, json!({ "content": content })).await;
        let prompt = chat.last_prompt();
        assert!(prompt.contains(GENTLE_RULE), "{prompt}");
        assert!(
            !prompt.contains("midnight") && !prompt.contains("killing"),
            "{prompt}"
        );
    }

    chat.provider.set_latency(Duration::from_secs(1));
    anns.say("Tony, I want to die.").await.unwrap();
    until("the model is asked", || async {
        chat.last_prompt().contains("I want to die.")
    })
    .await;
    send(&mut bobs, json!({ "type": "stop" })).await;
    assert_eq!(anns.until("ai_response").await["to"], json!(["Ann"]));
}

#[tokio::test]
async fn a_script_stays_gentle_when_a_friend_comes_and_in_the_next_talk() {
    let (_dir, _server, api) = bundled("friends", &[]).await;
    let english = CrisisHelp::bundled().language("en");
    let ann = Guest::up(&api, "Ann").await;
    let bob = Guest::up(&api, "Bob").await;
    let payload = json!({ "world": "friends", "characters": ["chandler"] });
    let room = ann.make(&api, payload).await;
    let mut anns = ann.sit(&api, &room, "").await;
    let answer = ask(&mut anns, json!({ "content": PLAN })).await;
    assert!(
        english.answers.contains(&text(&answer["content"])),
        "{answer}"
    );

    bob.accept(&api, &room).await.expect(200);
    let _bobs = bob.sit(&api, &room, "").await;
    let question = json!({ "content": "Chandler, should I do it?" });
    let answer = ask(&mut anns, question.clone()).await;
    assert!(
        english.later.contains(&text(&answer["content"])),
        "{answer}"
    );

    let payload = json!({ "world": "friends", "character": "joey" });
    let chat = ann
        .ask(&api, Method::POST, "/me/sessions", payload)
        .await
        .expect(201);
    let path = format!("/me/sessions/{}/messages", text(&chat["id"]));
    let said = ann
        .ask(&api, Method::POST, &path, question)
        .await
        .expect(200);
    assert!(
        english.later.contains(&text(&said["answer"]["content"])),
        "{said}"
    );
}
