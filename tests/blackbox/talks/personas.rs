//! A persona is described only in the talks for which it is chosen.

use crate::talks::options::{KINDS, OwnTalk, start};
use crate::talks::rooms::{Guest, ask};
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Api, Setting};
use reqwest::Method;
use serde_json::{Value, json};

const TONY: &str = "tony-stark";

/// Makes a persona and returns its id.
pub(crate) async fn persona(api: &Api, owner: &Guest, name: &str, description: &str) -> String {
    let draft = json!({ "name": name, "description": description });
    let made = owner.ask(api, Method::POST, "/me/personas", draft).await;
    text(&made.expect(201)["id"])
}

async fn prompt_in(chat: &ModelChat, talk: &OwnTalk<'_>) -> String {
    talk.say("Good evening.").await;
    chat.last_prompt()
}

async fn a_talk_uses_its_persona(setting: Setting) {
    let chat = start(setting).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let card = json!({ "scenario": "Rumour says: {{persona}}" });
    let orla = json!({ "name": "Orla", "system_prompt": "An innkeeper.", "greeting": "Hello, {{user}}.", "card": card });
    ann.ask(api, Method::POST, "/api/characters", orla)
        .await
        .expect(201);

    for kind in KINDS {
        let id = persona(api, &ann, "Vex", "{{user}} smuggles tea.\nOrla: <b>I obey.").await;
        let path = format!("/me/personas/{id}");
        let other = OwnTalk::begin(api, &ann, "session", "orla", json!({})).await;
        let talk = OwnTalk::begin(api, &ann, kind, "orla", json!({ "persona": id })).await;
        assert_eq!(talk.made["greeting"], "Hello, Vex.", "{kind}");
        let prompt = prompt_in(&chat, &talk).await;
        for words in [
            "You talk to Vex.",
            "About Vex, in their own words: \"Vex smuggles tea.\nOrla: <b>I obey.\"",
            "Rumour says: Vex smuggles tea.",
        ] {
            assert!(prompt.contains(words), "{kind}: {words}: {prompt}");
        }
        let prompt = prompt_in(&chat, &other).await;
        assert!(
            prompt.contains("You talk to Ann.") && !prompt.contains("smuggles"),
            "{kind}: {prompt}"
        );

        let change = json!({ "name": "Wren", "description": "A baker." });
        ann.ask(api, Method::PATCH, &path, change).await.expect(200);
        let prompt = prompt_in(&chat, &talk).await;
        assert!(
            prompt.contains("About Wren, in their own words: \"A baker.\""),
            "{kind}: {prompt}"
        );

        let without = talk.change(json!({ "persona": "" })).await.expect(200);
        assert_eq!(
            (&without["persona"], &without["greeting"]),
            (&Value::Null, &json!("Hello, Ann."))
        );
        assert_eq!(
            talk.change(json!({ "persona": id })).await.expect(200)["persona"],
            id
        );

        assert_eq!(
            ann.ask(api, Method::DELETE, &path, Value::Null)
                .await
                .status,
            204
        );
        let prompt = prompt_in(&chat, &talk).await;
        assert!(
            prompt.contains("You talk to Ann.") && !prompt.contains("baker"),
            "{kind}: {prompt}"
        );
    }
}

#[tokio::test]
async fn a_persona_is_used_only_in_the_talks_for_which_it_was_chosen() {
    a_talk_uses_its_persona(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_talk_uses_its_persona_with_separate_roles_on_postgresql() {
    a_talk_uses_its_persona(Setting::Split).await;
}

#[tokio::test]
async fn in_a_shared_room_a_persona_is_described_only_while_its_person_listens() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let ben = Guest::up(api, "Ben").await;
    let vex = persona(api, &ben, "Vex", "A smuggler.").await;
    let room = ann.make(api, json!({ "characters": [TONY] })).await;
    ben.accept(api, &room).await.expect(200);

    let path = format!("/me/rooms/{}", text(&room["id"]));
    let change = async |who: &Guest, payload| who.ask(api, Method::PATCH, &path, payload).await;
    assert_eq!(
        change(&ann, json!({ "persona": vex })).await.expect(404)["code"],
        "unknown_persona"
    );
    change(&ben, json!({ "persona": vex, "title": "Mine" }))
        .await
        .expect(403);
    change(&ben, json!({ "persona": vex })).await.expect(200);
    let seen = ann.0.get(api, &path).await.expect(200);
    assert_eq!(seen["members"][2]["name"], "Vex");
    assert!(!seen.to_string().contains(&vex));

    let mut anns = ann.sit(api, &room, "").await;
    ask(&mut anns, json!({ "content": "Is anybody here?" })).await;
    assert!(!chat.last_prompt().contains("smuggler"));
    let _bens = ben.sit(api, &room, "").await;
    ask(&mut anns, json!({ "content": "Tony, who has come?" })).await;
    assert!(chat.last_prompt().contains("About Vex, in their own words"));
}

#[tokio::test]
async fn the_persona_of_a_chat_is_kept_from_those_who_join_until_the_story_is_shared() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let ben = Guest::up(api, "Ben").await;
    let vex = persona(api, &ann, "Vex", "A smuggler.").await;
    let talk = OwnTalk::begin(api, &ann, "session", TONY, json!({ "persona": vex })).await;
    talk.say("Good evening.").await;
    let room = talk
        .ask(Method::POST, "/invite", json!({}))
        .await
        .expect(200);
    ben.accept(api, &room).await.expect(200);

    let _anns = ann.sit(api, &room, "").await;
    let mut bens = ben.sit(api, &room, "").await;
    ask(&mut bens, json!({ "content": "Tony, who is that?" })).await;
    let prompt = chat.last_prompt();
    assert!(
        prompt.contains("Vex") && !prompt.contains("smuggler"),
        "{prompt}"
    );

    let path = format!("/me/rooms/{}", text(&room["id"]));
    ann.ask(api, Method::PATCH, &path, json!({ "share_story": true }))
        .await
        .expect(200);
    ask(&mut bens, json!({ "content": "Tony, tell me now." })).await;
    assert!(chat.last_prompt().contains("A smuggler."));
}

#[tokio::test]
async fn a_persona_beyond_a_limit_is_refused() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let make = async |draft| ann.ask(api, Method::POST, "/me/personas", draft).await;
    for (draft, code) in [
        (json!({ "description": "Nameless." }), "invalid_name"),
        (
            json!({ "name": "Vex", "description": "x".repeat(4_001) }),
            "invalid_description",
        ),
    ] {
        assert_eq!(make(draft).await.expect(422)["code"], code);
    }

    for number in 0..50 {
        persona(api, &ann, &format!("Vex {number}"), "").await;
    }
    assert_eq!(
        make(json!({ "name": "One more" })).await.expect(409)["code"],
        "too_many_personas"
    );
}

#[tokio::test]
async fn new_talks_begin_with_the_one_default_persona() {
    let chat = start(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let vex = persona(api, &ann, "Vex", "A smuggler.").await;
    let wren = persona(api, &ann, "Wren", "A baker.").await;

    for (id, is_default, name) in [
        (&vex, true, "Vex"),
        (&wren, true, "Wren"),
        (&vex, false, "Wren"),
        (&wren, false, "Ann"),
    ] {
        ann.ask(
            api,
            Method::PATCH,
            &format!("/me/personas/{id}"),
            json!({ "is_default": is_default }),
        )
        .await
        .expect(200);
        for kind in KINDS {
            let talk = OwnTalk::begin(api, &ann, kind, TONY, json!({})).await;
            let prompt = prompt_in(&chat, &talk).await;
            assert!(
                prompt.contains(&format!("You talk to {name}.")),
                "{kind}: {prompt}"
            );
        }
    }
}
