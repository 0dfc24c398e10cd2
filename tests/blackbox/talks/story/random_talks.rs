//! In random talks, every line on the screen is in the prompt, in order and under the right name, or is summarized, or is
//! marked. Each line ends with a marker of its own, and the model's summary lists the markers that it was given.

use super::{KINDS, Screen, path_of, start};
use crate::talks::personas::persona;
use crate::talks::rooms::Guest;
use crate::with_model::{ModelChat, SUMMARY, is_question, text};
use parlor_blackbox::{Dice, Setting, repeats};
use parlor_fake_provider::RecordedRequest;
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

const STEPS: usize = 30;
/// About ten lines fit into this.
const SETTINGS: &str = "llm_context_tokens_max = 4000";

#[derive(Debug, Clone, Copy)]
enum TalkDeed {
    Nothing,
    Edit,
    Delete,
    Restore,
    Branch,
    Persona,
    Invite,
    Narrate,
    Save,
    Load,
}

/// The words of a text that consist of `letter` and a number.
fn numbered(text: &str, letter: char) -> Vec<&str> {
    text.split(|c: char| !c.is_alphanumeric())
        .filter(|word| {
            word.strip_prefix(letter)
                .is_some_and(|number| number.parse::<u32>().is_ok())
        })
        .collect()
}

fn marker_of(line: &Value) -> &str {
    numbered(line["content"].as_str().unwrap(), 'q')[0]
}

/// Writes the lines of people and of the model, and remembers the prompt behind each answer.
#[derive(Default)]
struct MarkerScript {
    count: AtomicUsize,
    prompts: parking_lot::Mutex<HashMap<String, RecordedRequest>>,
}

impl MarkerScript {
    /// A long line that ends with its marker. Without a topic, it introduces one.
    fn line(&self, topic: Option<&str>) -> String {
        let number = self.count.fetch_add(1, Ordering::Relaxed);
        let filler: Vec<_> = (0..40).map(|word| format!("f{number}x{word}")).collect();
        let topic = topic.map_or_else(|| format!("t{number}"), str::to_owned);
        format!("On {topic} {} q{number}.", filler.join(" "))
    }

    /// An answer repeats the latest topic, so it is withheld when that is taken back.
    fn reply(&self, asked: &RecordedRequest) -> String {
        if asked.system.starts_with("You keep a summary of a story") {
            return format!("So far {}", numbered(&asked.user, 'q').join(" "));
        }
        if asked.system.starts_with("You keep a summary") || is_question(asked) {
            return SUMMARY.to_owned();
        }

        let answer = self.line(numbered(&asked.user, 't').first().copied());
        self.prompts
            .lock()
            .insert(numbered(&answer, 'q')[0].to_owned(), asked.clone());
        answer
    }
}

/// The markers in a prompt's history, in order, each with the name that the model must take for its speaker's.
fn history_of(prompt: &RecordedRequest) -> Vec<(String, String)> {
    let after = |words| {
        Some(
            prompt
                .system
                .split_once(words)?
                .1
                .split('.')
                .next()?
                .to_owned(),
        )
    };
    let turns = &prompt.body["messages"].as_array().unwrap()[1..];

    let mut history = Vec::new();
    for turn in turns {
        for row in text(&turn["content"]).lines() {
            let speaker = match row.split_once(": ") {
                _ if turn["role"] == "assistant" => after("You are "),
                _ if row.contains("This happens: ") || row.starts_with("- ") => {
                    Some("Narrator".to_owned())
                }
                // Recalled lines are in quotation marks, and don't count.
                _ if row.contains('"') => None,
                Some((label, _)) => label.split(" (to ").next().map(str::to_owned),
                None => after("You talk to "),
            };
            history.extend(
                numbered(row, 'q')
                    .first()
                    .map(ToString::to_string)
                    .zip(speaker),
            );
        }
    }
    history
}

struct RandomTalk<'a> {
    screen: Screen<'a>,
    guest: &'a Guest,
    script: Arc<MarkerScript>,
    dice: &'a mut Dice,
    /// The owner's names, by the id of the persona.
    personas: Vec<(String, String)>,
    /// The name that each line's speaker had, by its id.
    speakers: HashMap<String, String>,
    /// The id that the talk had when it was last saved.
    saved: Option<String>,
    summarized: usize,
}

impl RandomTalk<'_> {
    /// Says a line, and checks the prompt of each answer.
    async fn speak(&mut self, screen: &Screen<'_>, name: &str) {
        let is_event = name == "Narrator";
        let mut to = self.dice.pick(&[vec![1], vec![2], vec![1, 2]]).clone();
        if is_event {
            to.truncate(1);
        }

        let line = json!({ "content": self.script.line(None), "to": to, "narration": is_event });
        let said = screen.send(line).await;
        self.speakers
            .insert(text(&said["line"]["id"]), name.to_owned());

        let lines = screen.lines().await;
        let place = lines
            .iter()
            .position(|line| line["id"] == said["line"]["id"])
            .unwrap();
        assert!(place + 1 < lines.len(), "no answer: {said}");
        for end in place + 1..lines.len() {
            self.check(&lines[..end], &lines[end]);
        }
    }

    fn check(&mut self, shown: &[Value], answer: &Value) {
        let prompt = self.script.prompts.lock()[marker_of(answer)].clone();
        let story = prompt
            .system
            .split_once("The story so far")
            .map_or("", |(_, story)| story);
        let story = numbered(story, 'q');
        let history = history_of(&prompt);

        let mut next = 0;
        for line in shown.iter().filter(|line| line["deleted"] != true) {
            let marker = marker_of(line);
            let place = history.iter().position(|(found, _)| found == marker);
            let context = format!("{marker} in {story:?} {history:?}");
            if line["withheld"].is_string() {
                assert!(
                    place.is_none() && !story.contains(&marker),
                    "marked, but there: {context}"
                );
            } else if next == 0 && story.contains(&marker) {
                self.summarized += 1;
            } else {
                let place = place.unwrap_or_else(|| panic!("lost: {context}"));
                let name = self
                    .speakers
                    .get(&text(&line["id"]))
                    .map(String::as_str)
                    .or(line["from"].as_str());
                assert!(place >= next, "out of order: {context}");
                assert_eq!(history[place].1, name.unwrap_or("Tony Stark"), "{context}");
                next = place + 1;
            }
        }
    }

    async fn speak_as_owner(&mut self) {
        let talk = self.screen.change(json!({ "title": "A story" })).await;
        let chosen = talk["persona"].as_str().unwrap_or_default();
        let (_, name) = self
            .personas
            .iter()
            .find(|(id, _)| id == chosen)
            .unwrap()
            .clone();
        self.speak(&self.screen.clone(), &name).await;
    }

    /// A random line that the owner may change, if one is fit.
    async fn pick_line(&mut self, is_fit: impl Fn(&Value) -> bool) -> Option<Value> {
        let mut lines = self.screen.lines().await;
        lines.retain(|line| {
            line["deleted"] != true
                && line["narration"] != true
                && line["from"] != "Bob"
                && is_fit(line)
        });
        (!lines.is_empty()).then(|| self.dice.pick(&lines).clone())
    }

    /// Returns `None` if the deed is not possible now.
    async fn carry_out(&mut self, deed: TalkDeed) -> Option<()> {
        let screen = self.screen.clone();
        let api = &screen.chat.api;
        let save = format!(
            "/me/playthroughs/{}/saves/one",
            screen.chat.scratch.world.name
        );
        match deed {
            TalkDeed::Edit => {
                let line = self.pick_line(|_| true).await?;
                screen
                    .change_line(&line, json!({ "content": self.script.line(None) }))
                    .await;
            }
            TalkDeed::Delete => {
                let line = self.pick_line(|_| true).await?;
                screen
                    .request(Method::DELETE, &path_of(&line), Value::Null, 204)
                    .await;
            }
            TalkDeed::Restore => {
                let line = self
                    .pick_line(|line| line["withheld"] == "taken_back")
                    .await?;
                let restored = screen.change_line(&line, json!({ "restore": true })).await;
                assert_eq!(restored["withheld"], Value::Null);
            }
            TalkDeed::Branch => {
                let latest = screen.lines().await.last()?["order"].as_u64()?;
                let line = self
                    .pick_line(|line| {
                        line["role"] == "ai" && line["order"].as_u64().unwrap() + 6 > latest
                    })
                    .await?;
                let path = format!("{}/branch", path_of(&line));
                self.screen.id =
                    text(&screen.request(Method::POST, &path, json!({}), 201).await["id"]);
            }
            TalkDeed::Persona => {
                screen
                    .change(json!({ "persona": self.dice.pick(&self.personas).0 }))
                    .await;
            }
            TalkDeed::Invite if screen.kind == "rooms" => {
                let _listening = screen.who.sit(api, &json!({ "id": screen.id }), "").await;
                self.speak(&screen.invite(self.guest).await, "Bob").await;
            }
            TalkDeed::Narrate => self.speak(&screen, "Narrator").await,
            TalkDeed::Save => {
                screen
                    .who
                    .ask(api, Method::PUT, &save, json!({}))
                    .await
                    .expect(200);
                self.saved = Some(screen.id);
            }
            TalkDeed::Load => {
                let saved = self.saved.take()?;
                let loaded = screen
                    .who
                    .ask(api, Method::POST, &format!("{save}/load"), json!({}))
                    .await
                    .expect(200);
                // A room with another person is not replaced, and keeps its id.
                let copy = loaded["talks"]
                    .as_array()?
                    .iter()
                    .find(|talk| talk["saved_as"] == saved);
                self.screen.id = copy.map_or(saved, |talk| text(&talk["id"]));
            }
            TalkDeed::Nothing | TalkDeed::Invite => {}
        }
        Some(())
    }
}

/// Plays one talk, and returns how often a line was found in a summary.
async fn play(
    chat: &ModelChat,
    guest: &Guest,
    kind: &'static str,
    name: &str,
    dice: &mut Dice,
) -> usize {
    use TalkDeed::*;
    let script = Arc::new(MarkerScript::default());
    let model = script.clone();
    chat.provider.reply_with(move |asked| model.reply(asked));

    let owner = Guest::up(&chat.api, name).await;
    let mut personas = vec![(String::new(), name.to_owned())];
    for name in ["Tobin", "Lisle"] {
        personas.push((persona(&chat.api, &owner, name, "").await, name.to_owned()));
    }

    // An answer that draws on another talk would rightly be kept from a guest.
    let options = json!({ "blank": kind == "rooms" });
    let mut talk = RandomTalk {
        screen: Screen::begin(chat, &owner, kind, &["tony-stark", "ines"], options).await,
        guest,
        script,
        dice,
        personas,
        speakers: HashMap::new(),
        saved: None,
        summarized: 0,
    };
    for _ in 0..STEPS {
        talk.speak_as_owner().await;
        let deed = *talk.dice.pick(&[
            Nothing, Edit, Edit, Delete, Restore, Branch, Persona, Invite, Narrate, Save, Load,
        ]);
        println!("{name}: {deed:?}");
        talk.carry_out(deed).await;
    }
    talk.summarized
}

async fn check_random_talks(setting: Setting) {
    let chat = start(setting, SETTINGS).await;
    let guest = Guest::up(&chat.api, "Bob").await;
    let mut dice = Dice::printed("deeds");
    let mut summarized = 0;
    for round in 0..repeats(1, 6) {
        for kind in KINDS {
            summarized += play(&chat, &guest, kind, &format!("Ann{kind}{round}"), &mut dice).await;
        }
    }
    assert!(summarized > 0, "no talk outgrew its prompt");
}

#[tokio::test]
async fn every_line_on_the_screen_is_in_the_prompt_or_summarized_or_marked() {
    check_random_talks(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn no_line_is_lost_from_a_prompt_with_separate_roles_on_postgresql() {
    check_random_talks(Setting::Split).await;
}
