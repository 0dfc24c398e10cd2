//! What the notebook says is what the next prompt does.

use super::{KINDS, Screen, assert_has_only, path_of, start};
use crate::accounts::guests::Browser;
use crate::talks::rooms::Guest;
use crate::with_model::{ModelChat, SUMMARY, text};
use parlor_blackbox::{Setting, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;

const TONY: [&str; 1] = ["tony-stark"];
const WYVERN: &str = "I lost my left hand to a wyvern.";

impl Screen<'_> {
    /// A request about the notebook that Tony uses in this talk. `path` ends with `?` or `&`.
    async fn notebook(&self, method: Method, path: &str, body: Value, status: u16) -> Value {
        let path = format!("/me/memories/tony-stark{path}talk={}", self.id);
        let answer = self.who.ask(&self.chat.api, method, &path, body).await;
        answer.expect(status)
    }

    async fn add_entry(&self, words: &str) -> Value {
        let entry = json!({ "text": words, "pinned": true });
        self.notebook(Method::POST, "/entries?", entry, 201).await
    }

    /// The path of the best entry for this word, or `None` if there is none.
    async fn entry_with(&self, word: &str) -> Option<String> {
        let search = format!("/entries?q={word}&");
        let found = self.notebook(Method::GET, &search, Value::Null, 200).await;
        Some(format!("/entries/{}?", found["items"][0]["id"].as_str()?))
    }

    async fn forget_everything(&self) {
        self.notebook(Method::DELETE, "?", Value::Null, 204).await;
    }
}

#[tokio::test]
async fn after_forgetting_everything_no_earlier_line_is_in_a_talk_that_goes_on() {
    let chat = start(Setting::Embedded, "").await;
    for (kind, name) in KINDS.into_iter().zip(["Ann", "Bea"]) {
        let who = Guest::up(&chat.api, name).await;
        let options = json!({ "greeting": "You wear a grey cloak." });
        let screen = Screen::begin(&chat, &who, kind, &TONY, options).await;
        screen.say("My sister is called Ruth.").await;
        let said = screen.say("I live in Bristol.").await;
        let ruth = screen.entry_with("Ruth").await.unwrap();
        screen
            .notebook(Method::DELETE, &ruth, Value::Null, 204)
            .await;
        let bristol = screen.entry_with("Bristol").await.unwrap();
        let correction = json!({ "text": "I live in Glasgow." });
        screen
            .notebook(Method::PATCH, &bristol, correction, 200)
            .await;
        screen.add_entry(WYVERN).await;
        let prompt = screen.prompt_for("I keep an axolotl.").await;
        assert_has_only(&prompt, &["Glasgow", WYVERN], &["Ruth", "Bristol"]);

        screen.forget_everything().await;
        let gone = [
            "Ruth",
            "Bristol",
            "Glasgow",
            WYVERN,
            "axolotl",
            "cloak",
            "That is answer",
        ];
        assert_has_only(&screen.prompt_for("I am a baker.").await, &["baker"], &gone);
        assert_eq!(screen.marks().await[4..], ["cleared", "cleared", "", ""]);
        let again = format!("{}/regenerate", path_of(&said["answer"]));
        screen.request(Method::POST, &again, json!({}), 422).await;

        // Neither a branch, a new talk nor setting the talk apart brings anything back.
        let gone = &gone[..6];
        let branch = screen.branch_at(&said["answer"]).await;
        assert_has_only(&branch.prompt_for("Who am I?").await, &[], gone);
        let next = Screen::begin(&chat, &who, kind, &TONY, json!({})).await;
        assert_has_only(&next.prompt_for("Who am I?").await, &["baker"], gone);
        screen.change(json!({ "separate": true })).await;
        assert_has_only(&screen.prompt_for("Who am I?").await, &["baker"], gone);
    }
}

#[tokio::test]
async fn the_summary_and_an_answer_under_way_are_forgotten_too() {
    for kind in KINDS {
        let chat = start(Setting::Embedded, "llm_context_tokens_max = 4000").await;
        let ann = Guest::up(&chat.api, "Ann").await;
        let options = json!({ "story": true, "separate": true });
        let screen = Screen::begin(&chat, &ann, kind, &TONY, options).await;
        let long_line = "We walk on through the rain. ".repeat(30);
        while !screen.prompt_for(&long_line).await.contains(SUMMARY) {}

        chat.provider.set_latency(Duration::from_millis(1_500));
        tokio::join!(screen.say("Is that a dragon?"), async {
            until("the model is asked", || async {
                chat.last_prompt().contains("dragon")
            })
            .await;
            screen.forget_everything().await;
        });
        chat.provider.set_latency(Duration::ZERO);

        let gone = [SUMMARY, "the rain", "dragon", "That is answer"];
        assert_has_only(&screen.prompt_for("Where are we?").await, &[], &gone);
    }
}

#[tokio::test]
async fn a_story_that_is_kept_apart_has_a_notebook_of_its_own() {
    let chat = start(Setting::Embedded, "").await;
    for (kind, name) in KINDS.into_iter().zip(["Ann", "Bea"]) {
        let who = Guest::up(&chat.api, name).await;
        let usual = Screen::begin(&chat, &who, kind, &TONY, json!({})).await;
        let story = Screen::begin(&chat, &who, kind, &TONY, json!({ "separate": true })).await;
        usual.say("My sister is called Ruth.").await;
        usual.add_entry("I keep bees.").await;
        let said = story.say("My horse is called Brennock.").await;
        assert_eq!(story.add_entry(WYVERN).await["talk_id"], Value::Null);

        let of_story = [WYVERN, "Brennock"];
        let of_usual = ["bees", "Ruth"];
        assert_has_only(&story.prompt_for("Well?").await, &of_story, &of_usual);
        assert_has_only(&usual.prompt_for("Well?").await, &of_usual, &of_story);
        for (screen, own, other) in [(&story, of_story, of_usual), (&usual, of_usual, of_story)] {
            let shown = screen.notebook(Method::GET, "?", Value::Null, 200).await;
            assert_has_only(&shown.to_string(), &own[..1], &other);
            assert!(screen.entry_with(own[1]).await.is_some());
            assert_eq!(screen.entry_with(other[1]).await, None);
        }

        // Each notebook is forgotten by itself. A branch begins with a copy of its source's.
        let save = story.branch_at(&said["answer"]).await;
        usual.forget_everything().await;
        assert_has_only(&story.prompt_for("Well?").await, &of_story, &[]);
        usual.say("I am a baker.").await;
        story.forget_everything().await;
        assert_has_only(&story.prompt_for("Well?").await, &[], &of_story);
        assert_has_only(&usual.prompt_for("Well?").await, &["baker"], &of_usual);
        assert_has_only(&save.prompt_for("Well?").await, &of_story, &[]);
        let later_save = story.branch_at(&said["answer"]).await;
        assert_has_only(&later_save.prompt_for("Well?").await, &[], &of_story);

        // A story that is no longer kept apart keeps its lines, and brings its entries along.
        save.change(json!({ "separate": false })).await;
        assert_has_only(&save.prompt_for("Well?").await, &of_story, &of_usual);
        assert_has_only(&usual.prompt_for("Well?").await, &[WYVERN], &[]);
    }
}

#[tokio::test]
async fn a_storys_notebook_is_deleted_with_it() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    for kind in KINDS {
        let story = Screen::begin(&chat, &ann, kind, &TONY, json!({ "separate": true })).await;
        story.add_entry(WYVERN).await;
        assert!(
            ann.0
                .get(&chat.api, "/me/export")
                .await
                .text
                .contains(WYVERN)
        );

        story.request(Method::DELETE, "", Value::Null, 204).await;
        assert!(
            !ann.0
                .get(&chat.api, "/me/export")
                .await
                .text
                .contains(WYVERN)
        );
    }
}

#[tokio::test]
async fn another_person_keeps_their_own_lines_and_loses_the_answers_that_repeat_what_is_forgotten()
{
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let bob = Guest::up(&chat.api, "Bob").await;
    let anns = Screen::begin(&chat, &ann, "rooms", &TONY, json!({})).await;
    let bobs = anns.invite(&bob).await;
    anns.say("My sister is called Ruth.").await;
    chat.provider
        .reply_with(|_| "Her sister is Ruth.".to_owned());
    bobs.say("I keep bees. What did she say?").await;
    chat.provider.reply_with(|_| "I see.".to_owned());

    anns.forget_everything().await;
    assert_has_only(&bobs.prompt_for("Well?").await, &["bees"], &["Ruth"]);
}

async fn a_guest_who_signs_in_brings_only_their_own_forgetting(setting: Setting) {
    let with_guests = |world: String| world.replacen("[world]", "[world]\nguests = true", 1);
    let chat = ModelChat::start(setting, "", with_guests).await;
    let login = json!({ "username": "marla", "password": "two wet umbrellas" });
    let marla = Browser::as_guest(&chat.api).await;
    marla.post("/register", login.clone()).await.expect(201);
    let guest = Browser::as_guest(&chat.api).await;

    let mut paths = Vec::new();
    for (who, said) in [
        (&marla, "I keep bees."),
        (&guest, "My sister is called Ruth."),
    ] {
        let talk = who
            .post("/me/sessions", json!({ "character": TONY[0] }))
            .await
            .expect(201);
        let path = format!("/me/sessions/{}/messages", text(&talk["id"]));
        who.post(&path, json!({ "content": said }))
            .await
            .expect(200);
        paths.push(path);
    }
    let forgotten = guest.ask(Method::DELETE, "/me/memories/tony-stark", Value::Null);
    forgotten.await.expect(204);
    let marla = Browser::after(&chat.api, guest.post("/session", login).await);

    for path in paths {
        marla
            .post(&path, json!({ "content": "Who am I?" }))
            .await
            .expect(200);
        assert_has_only(&chat.last_prompt(), &["bees"], &["Ruth"]);
    }
}

#[tokio::test]
async fn a_guests_forgetting_does_not_reach_the_talks_of_their_account_on_sqlite() {
    a_guest_who_signs_in_brings_only_their_own_forgetting(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_guests_forgetting_does_not_reach_the_talks_of_their_account_on_postgres() {
    a_guest_who_signs_in_brings_only_their_own_forgetting(Setting::Shared).await;
}

#[tokio::test]
async fn an_edit_that_keeps_ones_own_branches_still_changes_those_of_other_people() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let bob = Guest::up(&chat.api, "Bob").await;
    let anns = Screen::begin(&chat, &ann, "rooms", &TONY, json!({ "story": false })).await;
    let bobs = anns.invite(&bob).await;
    let _listening = bob.sit(&chat.api, &json!({ "id": anns.id }), "").await;
    chat.provider.reply_with(|_| "So Ruth it is.".to_owned());
    let said = anns.say("Tony, my sister is called Ruth.").await;
    chat.provider.reply_with(|_| "I see.".to_owned());
    let own_branch = anns.branch_at(&said["answer"]).await;
    let his_branch = bobs.branch_at(&said["answer"]).await;
    let saved = own_branch.lines().await;

    let path = format!("{}?keep_branches=true", path_of(&said["line"]));
    let edit = json!({ "content": "I have a sister." });
    anns.request(Method::PATCH, &path, edit, 200).await;

    assert_eq!(own_branch.lines().await, saved);
    assert_has_only(
        &own_branch.prompt_for("Well?").await,
        &["called Ruth", "So Ruth"],
        &[],
    );
    for screen in [&anns, &bobs, &his_branch] {
        assert_has_only(
            &screen.prompt_for("Tony, well?").await,
            &["a sister"],
            &["Ruth"],
        );
    }
}
