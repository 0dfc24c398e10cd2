//! Saving, loading and starting over, as a game and its players meet them.

use super::{Backend, Detective, INES, TONY, id_in, start};
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Api, Setting, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;

impl Detective {
    fn playthrough(&self) -> String {
        format!("/me/playthroughs/{}", self.world)
    }

    async fn save(&self, name: &str) {
        let path = format!("{}/saves/{name}", self.playthrough());
        self.send(Method::PUT, &path, json!({"data": {"name": name}}))
            .await
            .expect(200);
    }

    /// Returns the paths of the loaded talks.
    async fn load(&self, name: &str) -> Vec<String> {
        let path = format!("{}/saves/{name}/load", self.playthrough());
        let loaded = self.post(&path, json!({})).await.expect(200);
        assert_eq!(loaded["data"]["name"], name);
        paths_of(&loaded["talks"])
    }

    /// Everything that the player can read of their playthrough, and the prompts of answers in all of its talks and in
    /// new ones.
    async fn all_traces(&self, chat: &ModelChat, talks: &[String]) -> String {
        let mut traces = self.case().await.to_string();
        for talk in talks {
            traces += &self.get(&format!("{talk}/messages")).await.text;
            self.say(talk, "Tony, what about all that?").await;
            traces += &chat.last_prompt();
        }
        for character in [TONY, INES] {
            traces += &self.prompt_of(chat, character).await;
            traces += &self.get(&format!("/me/memories/{character}")).await.text;
        }
        traces
    }
}

fn paths_of(talks: &Value) -> Vec<String> {
    let path = |talk: &Value| {
        let list = if talk["kind"] == "chat" {
            "sessions"
        } else {
            "rooms"
        };
        format!("/me/{list}/{}", text(&talk["id"]))
    };
    talks.as_array().unwrap().iter().map(path).collect()
}

/// Leaves a marker word in each part of a playthrough. Each of the returned words is the marker and the part.
async fn leave_traces(
    game: &Backend,
    ann: &Detective,
    talks: &[String],
    marker: &str,
) -> Vec<String> {
    let parts = ["chat", "room", "told", "event", "given", "date", "note"];
    let [chat, room, told, event, given, date, note] = parts.map(|part| format!("{marker}{part}"));
    ann.say(&talks[0], &format!("I keep a {chat}.")).await;
    ann.say(&talks[1], &format!("Tony, I keep a {room}.")).await;

    for (method, path, body) in [
        (
            Method::POST,
            "facts",
            json!({"text": format!("A {told} fell."), "talk": id_in(&talks[0])}),
        ),
        (
            Method::POST,
            "facts",
            json!({"text": format!("A {event} fell."), "player": "ann"}),
        ),
        (
            Method::POST,
            "players/ann/facts",
            json!({"text": format!("A {given} fell.")}),
        ),
        (Method::PUT, "players/ann/date", json!({"date": date})),
    ] {
        let answer = game.send(method, path, body).await;
        assert!(answer.status.is_success(), "{}", answer.text);
    }
    let entry = json!({"text": format!("She likes {note}.")});
    ann.post(&format!("/me/memories/{TONY}/entries"), entry)
        .await
        .expect(201);
    vec![chat, room, told, event, given, date, note]
}

async fn loading_leaves_nothing_of_the_abandoned_future(setting: Setting) {
    let mut chat = start(setting).await;
    let mut game = Backend::of(&chat).await;
    let mut ann = game.player("ann").await;
    let talks = [ann.talk(&[TONY]).await, ann.talk(&[TONY, INES]).await];
    let past = leave_traces(&game, &ann, &talks, "walrus").await;
    ann.save("early").await;
    let future = leave_traces(&game, &ann, &talks, "zebra").await;
    ann.say(
        &ann.talk(&[INES]).await,
        "Say: The mill flooded on Tuesday.",
    )
    .await;
    ann.save("late").await;

    let loaded = ann.load("early").await;
    chat.crash_and_restart().await;
    game.api = Api::new(&chat.api.base);
    ann.api = Api::new(&chat.api.base);
    ann.get(&format!("{}/messages", talks[0])).await.expect(404);
    let traces = ann.all_traces(&chat, &loaded).await;
    assert!(
        !traces.contains("zebra") && !traces.contains("cuckoo"),
        "{traces}"
    );
    assert!(past.iter().all(|word| traces.contains(word)), "{traces}");

    // Going on from one save changes neither it nor another.
    leave_traces(&game, &ann, &loaded, "otter").await;
    let traces = ann.all_traces(&chat, &ann.load("late").await).await;
    assert!(
        !traces.contains("otter") && traces.contains("cuckoo"),
        "{traces}"
    );
    assert!(future.iter().all(|word| traces.contains(word)), "{traces}");
    let traces = ann.all_traces(&chat, &ann.load("early").await).await;
    assert!(
        !traces.contains("otter") && !traces.contains("zebra"),
        "{traces}"
    );

    ann.send(Method::DELETE, &ann.playthrough(), json!({}))
        .await
        .expect(204);
    let fresh = ann.get(&ann.playthrough()).await.expect(200);
    assert_eq!(
        (&fresh["talks"], &fresh["date"]),
        (&json!([]), &json!("real"))
    );
    assert_eq!(fresh["saves"].as_array().unwrap().len(), 2);
    assert!(!ann.all_traces(&chat, &[]).await.contains("walrus"));
    assert!(ann.get("/me/export").await.text.contains("zebrachat"));
}

#[tokio::test]
async fn loading_leaves_nothing_of_the_abandoned_future_in_one_process() {
    loading_leaves_nothing_of_the_abandoned_future(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn loading_leaves_nothing_of_the_abandoned_future_with_separate_roles_on_postgresql() {
    loading_leaves_nothing_of_the_abandoned_future(Setting::Split).await;
}

#[tokio::test]
async fn a_room_with_another_person_stays_but_no_longer_counts_after_the_save() {
    let chat = start(Setting::Embedded).await;
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;
    let ben = game.player("ben").await;
    let room = ann.room_with(&ben).await;
    let _at_the_table = ben.sit_in(&room).await;
    ann.say(&room, "Tony, I keep a walrus.").await;
    ann.save("early").await;
    ann.say(
        &room,
        "Ines, I keep a zebra. Say: The mill flooded on Tuesday.",
    )
    .await;
    assert_eq!(ann.case().await["facts"].as_array().unwrap().len(), 1);

    assert_eq!(ann.load("early").await, Vec::<String>::new());
    assert_eq!(ann.case().await["facts"], json!([]));
    assert_eq!(ben.case().await["facts"].as_array().unwrap().len(), 1);
    let alone = ann.prompt_of(&chat, TONY).await;
    assert!(
        alone.contains("walrus") && !alone.contains("zebra"),
        "{alone}"
    );
    ann.say(&room, "Tony, what do I keep?").await;
    assert!(!chat.last_prompt().contains("zebra"));
    ben.say(&room, "Tony, what does she keep?").await;
    assert!(chat.last_prompt().contains("zebra"));
}

async fn a_shared_line_that_was_edited_after_the_save_no_longer_counts(setting: Setting) {
    let chat = start(setting).await;
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;
    let room = ann.room_with(&game.player("ben").await).await;
    for line in ["Tony, I keep a hen.", "Tony, I ride a mule."] {
        ann.say(&room, line).await;
    }
    let lines = ann.get(&format!("{room}/messages")).await.expect(200);
    let edit = async |old: &str, new: &str| {
        let mut lines = lines["items"].as_array().unwrap().iter();
        let line = lines.find(|line| line.to_string().contains(old)).unwrap();
        let path = format!("{room}/messages/{}", text(&line["id"]));
        let edited = ann.send(Method::PATCH, &path, json!({"content": new}));
        edited.await.expect(200);
    };

    edit("a hen", "Tony, I keep a walrus.").await;
    ann.save("early").await;
    edit("a mule", "Tony, I ride a zebra.").await;
    ann.load("early").await;

    let traces = ann.all_traces(&chat, &[]).await;
    assert!(
        traces.contains("walrus") && !traces.contains("zebra"),
        "{traces}"
    );
}

#[tokio::test]
async fn a_shared_line_that_was_edited_after_the_save_no_longer_counts_on_sqlite() {
    a_shared_line_that_was_edited_after_the_save_no_longer_counts(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_shared_line_that_was_edited_after_the_save_no_longer_counts_on_postgresql() {
    a_shared_line_that_was_edited_after_the_save_no_longer_counts(Setting::Split).await;
}

#[tokio::test]
async fn an_answer_that_is_being_written_while_a_save_is_loaded_is_never_stored() {
    let chat = start(Setting::Embedded).await;
    let ann = Backend::of(&chat).await.player("ann").await;
    let talk = ann.talk(&[TONY]).await;
    ann.say(&talk, "Good day.").await;
    ann.save("early").await;

    chat.provider.set_latency(Duration::from_secs(1));
    let path = format!("{talk}/messages");
    let asking = ann.post(&path, json!({"content": "Say: A zebra!"}));
    let loading = async {
        until("the model is asked", || async {
            chat.provider.running() > 0
        })
        .await;
        ann.load("early").await
    };
    let (_, loaded) = tokio::join!(asking, loading);
    until("the model has answered", || async {
        chat.provider.running() == 0
    })
    .await;
    chat.provider.set_latency(Duration::ZERO);
    assert!(!ann.all_traces(&chat, &loaded).await.contains("zebra"));
}

/// The server is killed while it loads two saves in turn. Whichever it had reached, the playthrough is that one, whole.
async fn a_kill_never_leaves_a_mix_of_two_saves(setting: Setting) {
    let mut chat = start(setting).await;
    let game = Backend::of(&chat).await;
    let mut ann = game.player("ann").await;
    let talks = [ann.talk(&[TONY]).await, ann.talk(&[TONY, INES]).await];
    let mut whole = Vec::new();
    for name in ["walrus", "zebra"] {
        leave_traces(&game, &ann, &talks, name).await;
        ann.save(name).await;
        whole.push(counts(&ann).await);
    }

    for round in 1..=3 {
        let loading = async {
            for name in ["walrus", "zebra"].iter().cycle() {
                ann.load(name).await;
            }
        };
        let _ = tokio::time::timeout(Duration::from_millis(37 * round), loading).await;
        chat.crash_and_restart().await;
        ann.api = Api::new(&chat.api.base);
        let found = counts(&ann).await;
        assert!(whole.contains(&found), "{found:?} is none of {whole:?}");
    }
}

/// The numbers of lines in each talk, of notebook entries and of known facts, and the date.
async fn counts(ann: &Detective) -> (Vec<usize>, Value) {
    let mut playthrough = ann.get(&ann.playthrough()).await.expect(200);
    let mut lists = Vec::new();
    for talk in paths_of(&playthrough["talks"]) {
        lists.push(ann.get(&format!("{talk}/messages")).await.expect(200)["items"].take());
    }
    lists.sort_by_key(|lines| lines.as_array().unwrap().len());
    lists.push(ann.get(&format!("/me/memories/{TONY}")).await.expect(200)["entries"].take());
    lists.push(ann.case().await["facts"].take());

    let lengths = lists.iter().map(|list| list.as_array().unwrap().len());
    (lengths.collect(), playthrough["date"].take())
}

#[tokio::test]
async fn a_kill_never_leaves_a_mix_of_two_saves_on_sqlite() {
    a_kill_never_leaves_a_mix_of_two_saves(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_kill_never_leaves_a_mix_of_two_saves_on_postgresql() {
    a_kill_never_leaves_a_mix_of_two_saves(Setting::Split).await;
}
