//! Whatever a player does to the story, and whenever the server is killed, the values agree with the lines on the screen.
//!
//! The model names its action in its words, so the test works out the values from the text of the lines alone.

use super::{call, is_offered, shop};
use crate::plot::{Backend, Detective, INES, TONY, id_in};
use crate::with_model::{ModelChat, is_question, text};
use parking_lot::Mutex;
use parlor_blackbox::{Api, Dice, Setting, within};
use parlor_fake_provider::RecordedRequest;
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

const STEPS: u64 = 90;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Step {
    Say,
    Regenerate,
    Choose,
    Delete,
    Save,
    Load,
    /// The server is killed while it answers.
    Kill,
}

struct Play {
    chat: ModelChat,
    game: Backend,
    ann: Detective,
    dice: Dice,
    /// The action that the model takes if it is offered.
    next_action: Arc<Mutex<&'static str>>,
    talks: Vec<String>,
    /// The actions that a game has carried out, and those of them that it has taken back.
    delivered: BTreeMap<String, String>,
    withdrawn: BTreeSet<String>,
    refusals: usize,
}

fn coins_for(action: &str) -> i64 {
    match action {
        "sell" => -4,
        "pay" => 3,
        _ => 0,
    }
}

impl Play {
    async fn start(setting: Setting) -> Self {
        let (chat, game, _) = shop(setting).await;
        // A plain player's token can't change the earlier answers.
        let editor = json!({"user": "ann", "name": "ann", "may_edit": true});
        let ann = game.player_with(&game.tokens(editor).await);
        let next_action = Arc::new(Mutex::new("sell"));
        let to_call = next_action.clone();
        let taken =
            move |asked: &RecordedRequest| Some(*to_call.lock()).filter(|it| is_offered(asked, it));
        let called = taken.clone();
        chat.provider
            .call_with(move |asked| Vec::from_iter(called(asked).map(call)));
        let count = AtomicUsize::new(0);
        chat.provider
            .reply_with(move |asked| match is_question(asked) {
                true => "No.".to_owned(),
                false => {
                    let number = count.fetch_add(1, Ordering::Relaxed);
                    format!("I {} number {number}.", taken(asked).unwrap_or("shrug"))
                }
            });

        let mut talks = Vec::new();
        for with in [&[TONY][..], &[TONY, INES]] {
            talks.push(format!(
                "/me/rooms/{}/messages",
                id_in(&ann.talk(with).await)
            ));
        }
        let play = Self {
            chat,
            game,
            ann,
            dice: Dice::printed("the player's moves"),
            next_action,
            talks,
            delivered: BTreeMap::new(),
            withdrawn: BTreeSet::new(),
            refusals: 0,
        };
        play.save().await;
        play
    }

    async fn save(&self) {
        let data = json!({"data": [self.delivered, self.withdrawn]});
        self.game
            .send(Method::PUT, "players/ann/saves/quick", data)
            .await
            .expect(200);
    }

    async fn load(&mut self) {
        let loaded = self
            .game
            .send(Method::POST, "players/ann/saves/quick/load", json!({}));
        let mut loaded = loaded.await.expect(200);
        (self.delivered, self.withdrawn) = serde_json::from_value(loaded["data"].take()).unwrap();
        let talks = loaded["talks"].as_array().unwrap().iter();
        self.talks = talks
            .map(|talk| format!("/me/rooms/{}/messages", text(&talk["id"])))
            .collect();
    }

    /// The characters' lines in both talks, oldest first, each with the path of its talk.
    async fn answers(&self) -> Vec<(String, Value)> {
        let mut answers = Vec::new();
        for talk in &self.talks {
            let mut page = self.ann.get(&format!("{talk}?limit=200")).await.expect(200);
            let lines = page["items"].as_array_mut().unwrap().drain(..);
            let own = lines.filter(|line| line["role"] == "ai");
            answers.extend(own.map(|line| (talk.clone(), line)));
        }
        answers.sort_by_key(|(_, line)| {
            chrono::DateTime::parse_from_rfc3339(&text(&line["timestamp"])).unwrap()
        });
        answers
    }

    async fn take(&mut self, number: u64, step: Step) {
        *self.next_action.lock() = *self.dice.pick(&["sell", "sell", "pay", "pay", "nothing"]);
        let talk = self.dice.pick(&self.talks).clone();
        let id = uuid::Uuid::from_u64_pair(1, number);
        let line = json!({"id": id, "content": "Tony, what now?"});
        match step {
            Step::Say => drop(self.ann.post(&talk, line).await.expect(200)),
            Step::Save => self.save().await,
            Step::Load => self.load().await,
            Step::Kill => {
                let killing = self.dice.moment(Duration::from_millis(40));
                tokio::select! {
                    _ = self.ann.post(&talk, line.clone()) => {}
                    () = killing => {}
                }
                self.chat.crash_and_restart().await;
                self.ann.api = Api::new(&self.chat.api.base);
                self.game.api = Api::new(&self.chat.api.base);
                let answered = || async {
                    (self.ann.post(&talk, line.clone()).await.status == 200).then_some(())
                };
                within(Duration::from_secs(90), "the line is answered", answered).await;
            }
            Step::Regenerate | Step::Choose | Step::Delete => self.change_an_answer(step).await,
        }
    }

    async fn change_an_answer(&mut self, step: Step) {
        let mut answers = self.answers().await;
        answers.retain(|(_, line)| {
            line["deleted"].is_null() && (step != Step::Choose || line["versions"].is_array())
        });
        if answers.is_empty() {
            return;
        }

        let (talk, line) = self.dice.pick(&answers[answers.len().saturating_sub(5)..]);
        let path = format!("{talk}/{}", text(&line["id"]));
        let response = match step {
            Step::Regenerate => {
                self.ann
                    .post(&format!("{path}/regenerate"), json!({"wait": true}))
                    .await
            }
            Step::Choose => {
                let versions = Vec::from_iter(0..line["versions"].as_array().unwrap().len());
                let version = json!({"version": self.dice.pick(&versions)});
                self.ann.send(Method::PATCH, &path, version).await
            }
            _ => self.ann.send(Method::DELETE, &path, Value::Null).await,
        };

        if ![200, 204].contains(&response.status.as_u16()) {
            let refusal = response.expect(409);
            assert!(
                text(&refusal["detail"]).contains("coins would be"),
                "{refusal}"
            );
            self.refusals += 1;
        }
    }

    async fn check(&mut self, history: &[Step]) {
        let answers = self.answers().await;
        let mut coins = 6;
        let mut lit = false;
        for (_, line) in &answers {
            let words = text(&line["content"]);
            let action = words.split(' ').nth(1).unwrap_or_default();
            coins += coins_for(action);
            lit = action == "sell" || (lit && action != "pay");

            for action in line["actions"].as_array().into_iter().flatten() {
                self.delivered
                    .insert(text(&action["id"]), text(&action["name"]));
            }
            self.withdrawn
                .extend(line["withdrawn"].as_array().into_iter().flatten().map(text));
        }

        let values = self.game.values_of("ann").await;
        assert_eq!(
            values,
            json!({"coins": coins, "lit": lit, "luck": 777}),
            "{history:?}\n{answers:#?}"
        );
        assert!((0..=12).contains(&coins), "{history:?}");
        let kept = self
            .delivered
            .iter()
            .filter(|(id, _)| !self.withdrawn.contains(*id));
        let paid: i64 = kept.map(|(_, action)| coins_for(action)).sum();
        assert_eq!(
            6 + paid,
            coins,
            "what the game has carried out: {history:?}"
        );
    }
}

async fn values_agree_with_the_story(setting: Setting) {
    use Step::{Choose, Delete, Kill, Load, Regenerate, Save, Say};
    let usual = [
        Say, Say, Say, Say, Regenerate, Regenerate, Regenerate, Choose, Choose, Choose, Delete,
        Save, Load,
    ];
    let mut play = Play::start(setting).await;
    let mut history = Vec::new();
    for number in 1..=STEPS {
        let step = if number % 30 == 20 {
            Kill
        } else {
            *play.dice.pick(&usual)
        };
        history.push(step);
        play.take(number, step).await;
        play.check(&history).await;
    }
    println!("{} changes were refused", play.refusals);
}

#[tokio::test]
async fn the_values_agree_with_the_story_after_any_moves_on_sqlite() {
    values_agree_with_the_story(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_values_agree_with_the_story_after_any_moves_with_separate_roles_on_postgresql() {
    values_agree_with_the_story(Setting::Split).await;
}
