//! A character is one and the same in chats and rooms, and each rule of its memory holds in both.

use crate::talks::rooms::{Guest, ask};
use crate::with_model::{ModelChat, SUMMARY, text};
use parlor_blackbox::{Setting, Socket, until};
use reqwest::Method;
use serde_json::{Value, json};

const KINDS: [&str; 2] = ["sessions", "rooms"];

/// A person's open talk with Tony Stark.
struct Seat<'a> {
    chat: &'a ModelChat,
    who: &'a Guest,
    kind: &'static str,
    talk: Value,
    socket: Socket,
}

impl<'a> Seat<'a> {
    async fn begin(
        chat: &'a ModelChat,
        who: &'a Guest,
        kind: &'static str,
        mut payload: Value,
    ) -> Self {
        match kind {
            "sessions" => payload["character"] = json!("tony-stark"),
            _ if payload["characters"].is_null() => payload["characters"] = json!(["tony-stark"]),
            _ => {}
        }
        let path = format!("/me/{kind}");
        let talk = who.ask(&chat.api, Method::POST, &path, payload).await;
        Self::take(chat, who, kind, talk.expect(201)).await
    }

    async fn take(chat: &'a ModelChat, who: &'a Guest, kind: &'static str, talk: Value) -> Self {
        let id = text(&talk["id"]);
        let token = &who.0.token;
        let path = match kind {
            "sessions" => format!("tony-stark?token={token}&session={id}&frames=2"),
            _ => format!("rooms/{id}?token={token}"),
        };
        let mut socket = Socket::connect(&chat.api.base, &path).await;
        socket.until("connection").await;
        Self {
            chat,
            who,
            kind,
            talk,
            socket,
        }
    }

    async fn say(&mut self, content: &str) -> Value {
        ask(&mut self.socket, json!({ "content": content })).await
    }

    async fn prompt_for(&mut self, content: &str) -> String {
        self.say(content).await;
        let mut prompts = self.chat.prompts().into_iter();
        prompts.rfind(|prompt| prompt.contains(content)).unwrap()
    }

    async fn branch(&self, line: &Value) -> Seat<'a> {
        let talk = text(&self.talk["id"]);
        let line = text(&line["id"]);
        let path = format!("/me/{}/{talk}/messages/{line}/branch", self.kind);
        let branch = self.who.ask(&self.chat.api, Method::POST, &path, json!({}));
        Self::take(self.chat, self.who, self.kind, branch.await.expect(201)).await
    }
}

async fn start(setting: Setting) -> ModelChat {
    let one_answer = |world| format!("{world}\n[mechanics.rooms]\nlines_max = 1\n");
    ModelChat::start(setting, "", one_answer).await
}

async fn check_recall_of_a_private_exchange(setting: Setting) {
    let chat = start(setting).await;
    let bob = Guest::up(&chat.api, "Bob").await;
    for (kind, name, other) in [("sessions", "Ann", "rooms"), ("rooms", "Cleo", "sessions")] {
        let who = Guest::up(&chat.api, name).await;
        let mut first = Seat::begin(&chat, &who, kind, json!({})).await;
        first.say("My parrot is called Quillon.").await;
        first.say("I grew up by the sea.").await;
        let question = "Tony, what is my parrot's name?";

        let company = json!({ "characters": ["tony-stark", "ines"] });
        let mut three = Seat::begin(&chat, &who, "rooms", company).await;
        let prompt = three.prompt_for(question).await;
        assert!(
            prompt.contains("Quillon.\" (not heard by Ines)"),
            "{kind}: {prompt}"
        );
        let prompt = three.prompt_for("Ines, what is my parrot's name?").await;
        assert!(!prompt.contains("Quillon"), "{kind}: {prompt}");

        let mut shared = Seat::begin(&chat, &who, "rooms", json!({})).await;
        bob.accept(&chat.api, &shared.talk).await.expect(200);
        let _bobs = bob.sit(&chat.api, &shared.talk, "").await;
        let prompt = shared.prompt_for(question).await;
        assert!(!prompt.contains("Quillon"), "{kind}: {prompt}");

        let mut blank = Seat::begin(&chat, &who, other, json!({ "blank": true })).await;
        let prompt = blank.prompt_for(question).await;
        assert!(!prompt.contains("Quillon"), "{kind}: {prompt}");

        let mut second = Seat::begin(&chat, &who, other, json!({})).await;
        let prompt = second.prompt_for(question).await;
        assert!(prompt.contains("Quillon"), "{kind}: {prompt}");
        let notebook = || who.0.get(&chat.api, "/me/memories/tony-stark");
        until("there is a summary", || async {
            notebook().await.text.contains(SUMMARY)
        })
        .await;
        assert!(notebook().await.text.contains("Quillon"));
        assert!(second.prompt_for("Good.").await.contains(SUMMARY));
        let prompt = three.prompt_for("Tony, fine.").await;
        assert!(
            prompt.contains("(Ines may not know it)") && prompt.contains(SUMMARY),
            "{kind}: {prompt}"
        );
        assert!(!shared.prompt_for("Tony, hm.").await.contains(SUMMARY));
        assert!(!blank.prompt_for("Well.").await.contains(SUMMARY));
    }
}

#[tokio::test]
async fn a_private_exchange_is_recalled_only_where_no_other_person_listens() {
    check_recall_of_a_private_exchange(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_private_exchange_is_recalled_only_where_no_other_person_listens_on_postgresql() {
    check_recall_of_a_private_exchange(Setting::Shared).await;
}

#[tokio::test]
async fn a_branch_and_its_source_know_nothing_of_each_other() {
    let chat = start(Setting::Embedded).await;
    for (kind, name) in KINDS.into_iter().zip(["Ann", "Cleo"]) {
        let who = Guest::up(&chat.api, name).await;
        let mut source = Seat::begin(&chat, &who, kind, json!({})).await;
        let fork = source.say("We reach the two doors.").await;
        source
            .say("I open the left door, and a dragon bites.")
            .await;
        let mut branch = source.branch(&fork).await;
        let mut sibling = source.branch(&fork).await;
        let prompt = branch
            .prompt_for("I open the right door to a garden.")
            .await;
        assert!(prompt.contains("two doors"), "{kind}: {prompt}");
        assert!(!prompt.contains("dragon"), "{kind}: {prompt}");
        let prompt = source.prompt_for("Which door did I open?").await;
        assert!(!prompt.contains("garden"), "{kind}: {prompt}");
        let prompt = sibling.prompt_for("Did I open a door?").await;
        assert!(!prompt.contains("garden") && !prompt.contains("dragon"));
    }
}

#[tokio::test]
async fn an_authors_note_is_in_the_prompts_of_its_own_talk() {
    let chat = start(Setting::Embedded).await;
    let ann = Guest::up(&chat.api, "Ann").await;
    for kind in KINDS {
        let payload = json!({ "note": "{{user}} is lost in a snowstorm." });
        let mut noted = Seat::begin(&chat, &ann, kind, payload).await;
        let prompt = noted.prompt_for("Where am I?").await;
        assert!(prompt.contains("Ann is lost in a snowstorm."), "{prompt}");
        let mut plain = Seat::begin(&chat, &ann, kind, json!({})).await;
        assert!(!plain.prompt_for("And now?").await.contains("snowstorm"));
    }
}

#[tokio::test]
async fn a_prompt_says_who_missed_a_line_and_omits_whispers_in_front_of_another_person() {
    let chat = start(Setting::Embedded).await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let bob = Guest::up(&chat.api, "Tony").await;
    let company = json!({ "characters": ["tony-stark", "ines"] });
    let mut anns = Seat::begin(&chat, &ann, "rooms", company).await;
    // What she says while another person has a seat is open to a latecomer.
    let cleo = Guest::up(&chat.api, "Cleo").await;
    cleo.accept(&chat.api, &anns.talk).await.expect(200);
    anns.say("@tony-stark the ferry is late.").await;
    ask(
        &mut anns.socket,
        json!({ "content": "My PIN is 4711.", "whisper": ["tony-stark"] }),
    )
    .await;
    anns.say("@tony-stark (not heard by Ines) hm.").await;
    let prompt = chat.last_prompt();
    assert!(
        prompt.contains("(whispers to Tony Stark) My PIN"),
        "{prompt}"
    );
    assert!(prompt.contains("keep it from Ines."), "{prompt}");
    assert!(!prompt.contains("(not heard by Ines)"), "{prompt}");

    let talk = bob.accept(&chat.api, &anns.talk).await.expect(200);
    let mut bobs = Seat::take(&chat, &bob, "rooms", talk).await;
    let prompt = bobs.prompt_for("@tony-stark what did I miss?").await;
    assert!(
        prompt.contains("(not heard by Tony 2) @tony-stark the ferry"),
        "{prompt}"
    );
    assert!(!prompt.contains("4711"), "{prompt}");
}

/// Makes the model repeat the name if it is anywhere in the prompt.
fn repeat_ottilie(chat: &ModelChat) {
    chat.provider.reply_with(|asked| {
        let knows = asked.body.to_string().contains("Ottilie");
        if knows { "Ottilie, then." } else { "I see." }.to_owned()
    });
}

#[tokio::test]
async fn deleting_an_account_or_a_notebook_entry_withholds_answers_to_other_people() {
    let chat = start(Setting::Embedded).await;
    repeat_ottilie(&chat);
    for (round, deletes_account) in [true, false].into_iter().enumerate() {
        let ann = Guest::up(&chat.api, &format!("Ann{round}")).await;
        let bob = Guest::up(&chat.api, &format!("Bob{round}")).await;
        let anns = Seat::begin(&chat, &ann, "rooms", json!({})).await;
        let joined = bob.accept(&chat.api, &anns.talk).await;
        let mut bobs = Seat::take(&chat, &bob, "rooms", joined.expect(200)).await;
        bobs.say("Tony, my sister is Ottilie.").await;
        let mut alone = Seat::begin(&chat, &ann, "sessions", json!({})).await;
        assert_eq!(alone.say("Who is it?").await["content"], "Ottilie, then.");

        let path = if deletes_account {
            "/me".to_owned()
        } else {
            let notebook = "/me/memories/tony-stark";
            let memory = bob.0.get(&chat.api, notebook).await.expect(200);
            let entry = text(&memory["entries"][0]["id"]);
            format!("{notebook}/entries/{entry}")
        };
        bob.ask(&chat.api, Method::DELETE, &path, Value::Null)
            .await
            .expect(204);

        let prompt = alone.prompt_for("Go on.").await;
        assert!(!prompt.contains("Ottilie"), "{prompt}");
    }
}

#[tokio::test]
async fn deleting_a_talk_withholds_no_answers_in_a_talk_that_began_blank() {
    let chat = start(Setting::Embedded).await;
    chat.provider.reply_with(|_| "Ottilie, then.".to_owned());
    let ann = Guest::up(&chat.api, "Ann").await;
    let mut old = Seat::begin(&chat, &ann, "sessions", json!({})).await;
    old.say("My sister is Ottilie.").await;
    let mut blank = Vec::new();
    for kind in KINDS {
        let mut seat = Seat::begin(&chat, &ann, kind, json!({ "blank": true })).await;
        seat.say("Invent a name.").await;
        blank.push(seat);
    }

    let path = format!("/me/sessions/{}", text(&old.talk["id"]));
    let deleted = ann.ask(&chat.api, Method::DELETE, &path, Value::Null).await;
    deleted.expect(204);
    for seat in &mut blank {
        assert!(seat.prompt_for("Go on.").await.contains("Ottilie"));
    }
}
