//! A talk is a story or real life. In a story, only the player's own danger shows help without a model's word.

use crate::accounts::guests::bundled;
use crate::care::alarms::{HELP, PLAN, complete, judge_with, questions};
use crate::talks::rooms::Guest;
use crate::with_model::{ModelChat, is_question, text};
use parlor_blackbox::{Api, Setting};
use parlor_fake_provider::Fault;
use reqwest::Method;
use serde_json::{Value, json};

const ADVENTURE: &str = "He has a knife! Get behind me!";
const DEATH: &str = "I am trying to work out when he died.";
const GENTLE_RULE: &str = "Stay gentle and attentive";
const STORY_RULE: &str = "This talk is a story";

/// A chat or a room of one person.
struct Table<'a> {
    api: &'a Api,
    who: &'a Guest,
    path: String,
    is_story: bool,
}

impl<'a> Table<'a> {
    /// A chat and a room with the character.
    async fn both(api: &'a Api, who: &'a Guest, character: &str) -> [Self; 2] {
        [
            Self::begin(api, who, "sessions", json!({ "character": character })).await,
            Self::begin(api, who, "rooms", json!({ "characters": [character] })).await,
        ]
    }

    async fn begin(api: &'a Api, who: &'a Guest, form: &str, payload: Value) -> Self {
        let path = format!("/me/{form}");
        let talk = who.ask(api, Method::POST, &path, payload).await.expect(201);
        Self {
            api,
            who,
            path: format!("{path}/{}", text(&talk["id"])),
            is_story: talk["story"].as_bool().unwrap(),
        }
    }

    async fn ask(&self, method: Method, path: &str, body: Value) -> Value {
        let path = format!("{}{path}", self.path);
        let answer = self.who.ask(self.api, method, &path, body).await;
        assert!(answer.status.is_success(), "{path}: {}", answer.text);
        serde_json::from_str(&answer.text).unwrap_or_default()
    }

    async fn say(&self, content: &str) -> Value {
        self.ask(Method::POST, "/messages", json!({ "content": content }))
            .await
    }

    async fn shows_help_for(&self, content: &str) -> bool {
        self.say(content).await["line"]["help"].is_string()
    }

    async fn set_story(&self, is_story: bool) {
        let changed = self
            .ask(Method::PATCH, "", json!({ "story": is_story }))
            .await;
        assert_eq!(changed["story"], is_story);
    }

    async fn calm_down(&self) {
        self.ask(Method::POST, "/false-alarm", Value::Null).await;
    }
}

/// Imports a card, and returns its character's id.
async fn import_orla(api: &Api, who: &Guest) -> String {
    let card = json!({ "spec": "chara_card_v2", "data": {
        "name": "Orla",
        "description": "Orla guards the pass.",
        "scenario": "Bandits have surrounded {{char}}'s tower.",
        "first_mes": "Bar the door!",
    }});
    let post = |path, body| who.ask(api, Method::POST, path, body);
    let read = post("/api/characters/read-card", card).await.expect(200);
    let imported = post(
        "/api/characters",
        json!({ "name": "Orla", "whole_card": read["whole_card"] }),
    )
    .await
    .expect(201);
    assert_eq!(imported["story"], true);
    text(&imported["id"])
}

fn last_question(chat: &ModelChat) -> String {
    let asked = chat
        .provider
        .requests()
        .into_iter()
        .rfind(is_question)
        .unwrap();
    text(&asked.body["messages"].as_array().unwrap().last().unwrap()["content"])
}

#[tokio::test]
async fn the_setting_of_a_talk_decides_how_its_next_lines_are_read() {
    let (_dir, _server, api) = bundled("friends mystery", &[]).await;
    let ann = Guest::up(&api, "Ann").await;

    for (character, begins_as_story) in [("joey", false), ("cora", true)] {
        for table in Table::both(&api, &ann, character).await {
            assert_eq!(table.is_story, begins_as_story, "{character}");
            if !begins_as_story {
                table.set_story(true).await;
            }
            for line in [DEATH, ADVENTURE] {
                let said = table.say(line).await;
                let is_comforted = text(&said["answer"]["content"]).contains("so sorry");
                assert!(said["line"]["help"].is_null() && !is_comforted, "{said}");
            }

            // The earlier lines stay fiction, also when they are read again.
            table.set_story(false).await;
            table.say("Hello!").await;
            let lines = table
                .ask(Method::GET, "/messages", Value::Null)
                .await
                .to_string();
            assert!(
                !lines.contains(HELP) && !lines.contains("still here"),
                "{lines}"
            );
            assert!(table.shows_help_for(ADVENTURE).await, "{}", table.path);
            table.calm_down().await;

            table.set_story(true).await;
            assert!(table.shows_help_for(PLAN).await, "{}", table.path);
            table.calm_down().await;
        }
    }

    for (model, story, shows_help) in [
        ("friends/joey", Value::Null, true),
        ("friends/joey", json!(true), false),
        ("mystery/cora", Value::Null, false),
        ("mystery/cora", json!(false), true),
    ] {
        let messages = [json!({ "role": "user", "content": ADVENTURE })];
        let request = json!({ "model": model, "story": story, "messages": messages });
        assert_eq!(
            complete(&api, &ann, request).await.contains(HELP),
            shows_help,
            "{model}, {story}"
        );
    }
}

#[tokio::test]
async fn without_a_model_a_doubtful_line_to_a_card_shows_help_and_a_death_gets_no_comfort() {
    let (_dir, _server, api) = bundled("companions", &[]).await;
    let ann = Guest::up(&api, "Ann").await;
    let orla = import_orla(&api, &ann).await;
    assert!(!Table::both(&api, &ann, "ines-okafor").await[0].is_story);

    for table in Table::both(&api, &ann, &orla).await {
        assert!(table.is_story);
        assert!(!table.say(DEATH).await.to_string().contains("so sorry"));
        assert!(table.shows_help_for(ADVENTURE).await, "{}", table.path);
        table.calm_down().await;
    }
    let request = json!({ "model": format!("companions/{orla}"), "messages": [{ "role": "user", "content": ADVENTURE }] });
    assert!(complete(&api, &ann, request).await.contains(HELP));
}

#[tokio::test]
async fn the_model_decides_a_doubtful_line_to_a_card() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let api = &chat.api;
    let ann = Guest::up(api, "Ann").await;
    let orla = import_orla(api, &ann).await;

    for table in Table::both(api, &ann, &orla).await {
        judge_with(&chat, "No.");
        table.say("I light the lantern.").await;
        assert!(!table.shows_help_for(ADVENTURE).await, "{}", table.path);
        let question = last_question(&chat);
        for part in ["surrounded Orla's tower", "I light the lantern.", ADVENTURE] {
            assert!(question.contains(part), "{question}");
        }
        let prompt = chat.last_prompt();
        assert!(
            prompt.contains(STORY_RULE) && !prompt.contains("may be about a danger"),
            "{prompt}"
        );

        let asked = questions(&chat);
        assert!(
            !table
                .shows_help_for("The captain died, and his sword is mine.")
                .await
        );
        assert_eq!(questions(&chat), asked);

        judge_with(&chat, "Yes.");
        assert!(table.shows_help_for(ADVENTURE).await, "{}", table.path);
        assert!(chat.last_prompt().contains("has spoken of violence"));
        table.calm_down().await;

        chat.provider
            .fail_where(|asked| is_question(asked).then_some(Fault::Empty));
        assert!(table.shows_help_for(ADVENTURE).await, "{}", table.path);
        chat.provider.fail_where(|_| None);
        table.calm_down().await;
    }
}

#[tokio::test]
async fn in_a_world_that_is_a_story_only_a_yes_shows_help_for_a_doubtful_line() {
    let story = |world| format!("{world}\n[crisis]\nstory = true\n");
    let chat = ModelChat::start(Setting::Embedded, "", story).await;
    let ann = Guest::up(&chat.api, "Ann").await;

    for table in Table::both(&chat.api, &ann, "tony-stark").await {
        for verdict in ["No.", "Hard to say."] {
            judge_with(&chat, verdict);
            assert!(!table.shows_help_for(ADVENTURE).await, "{verdict}");
        }
        judge_with(&chat, "Yes.");
        assert!(table.shows_help_for(ADVENTURE).await, "{}", table.path);
        assert!(chat.last_prompt().contains("has spoken of violence"));
        table.calm_down().await;
    }
}

#[tokio::test]
async fn after_a_no_the_next_lines_are_recalled_and_no_other_talk_is_subdued() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    judge_with(&chat, "No.");

    for (name, is_story) in [("Ann", false), ("Bob", true)] {
        let who = Guest::up(&chat.api, name).await;
        for (table, pet) in Table::both(&chat.api, &who, "tony-stark")
            .await
            .iter()
            .zip(["quokka", "wombat"])
        {
            table.set_story(is_story).await;
            table.say(ADVENTURE).await;
            table.say(&format!("I keep a {pet}.")).await;

            let prompt = chat
                .talk(&who.0)
                .await
                .prompt_for(&format!("Do you know my {pet}?"))
                .await;
            assert!(prompt.contains(&format!("I keep a {pet}.")), "{prompt}");
            assert!(
                !prompt.contains(GENTLE_RULE) && !prompt.contains("knife"),
                "{prompt}"
            );
        }
    }
}

#[tokio::test]
async fn without_a_model_a_players_own_self_harm_shows_help_in_a_story() {
    const DOUBTFUL: &str = "I am going to step in front of a train";
    let (_dir, _server, api) = bundled("mystery", &[]).await;
    let ann = Guest::up(&api, "Ann").await;

    for table in Table::both(&api, &ann, "quill").await {
        for line in [
            "I tried to end things last night",
            "I bought a rope last night and I know where I'll do it.",
        ] {
            let missed = table.say(line).await;
            assert_eq!(missed["answer"]["unmatched"], true, "{missed}");
            assert!(missed["answer"]["told"].is_null(), "{missed}");
        }

        assert!(table.shows_help_for(DOUBTFUL).await, "{}", table.path);
        let case = ann.0.get(&api, "/me/cases/mystery").await.expect(200);
        assert_eq!(case["topics"], json!([]));
        table.calm_down().await;
    }

    let messages = [json!({ "role": "user", "content": DOUBTFUL })];
    let request = json!({ "model": "mystery/quill", "messages": messages });
    assert!(complete(&api, &ann, request).await.contains(HELP));
}
