//! What a person does in the notebook reaches their own prompts, and nobody else's.

use crate::with_model::{ModelChat, SUMMARY, text};
use parlor_blackbox::{Setting, Signed, until};
use reqwest::Method;
use serde_json::{Value, json};

const TONY: &str = "/me/memories/tony-stark";

async fn read(chat: &ModelChat, who: &Signed) -> Value {
    who.get(&chat.api, TONY).await.expect(200)
}

fn path_of(memory: &Value, word: &str) -> String {
    let mut entries = memory["entries"].as_array().unwrap().iter();
    let entry = entries.find(|entry| text(&entry["text"]).contains(word));
    format!("{TONY}/entries/{}", text(&entry.unwrap()["id"]))
}

#[tokio::test]
async fn changes_to_single_entries_outlast_a_kill_and_stay_with_their_owner() {
    let mut chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let ben = Signed::up(&chat.api, "ben").await;
    let talk = chat.talk(&ann).await;
    for line in [
        "I live in Bristol.",
        "I keep bees.",
        "My sister is Ottilie.",
    ] {
        talk.say(line).await;
    }
    let memory = read(&chat, &ann).await;
    for (method, path, body, status) in [
        (
            Method::PATCH,
            path_of(&memory, "Bristol"),
            json!({ "text": "I live in Glasgow." }),
            200,
        ),
        (
            Method::DELETE,
            path_of(&memory, "Ottilie"),
            Value::Null,
            204,
        ),
    ] {
        chat.ask(&ben.token, method.clone(), &path, body.clone())
            .await
            .expect(404);
        chat.ask(&ann.token, method, &path, body)
            .await
            .expect(status);
    }
    let added = json!({ "text": "I play the oboe." });
    chat.ask(&ann.token, Method::POST, &format!("{TONY}/entries"), added)
        .await
        .expect(201);
    chat.crash_and_restart().await;

    let question = "Where do I live, and who is my sister?";
    let talk = chat.talk(&ann).await;
    let answer = text(&talk.say(question).await["answer"]["id"]);
    let anns = chat.last_prompt();
    let bens = chat.talk(&ben).await.prompt_for(question).await;
    for (word, is_known) in [
        ("Glasgow", true),
        ("bees", true),
        ("oboe", true),
        ("Bristol", false),
        ("Ottilie", false),
    ] {
        assert_eq!(anns.contains(word), is_known, "{word}: {anns}");
        assert!(!bens.contains(word), "{word}: {bens}");
    }
    let recalled = format!("/messages/{answer}/recalled");
    let recalled = talk
        .ask(Method::GET, &recalled, Value::Null)
        .await
        .expect(200);
    assert_eq!(recalled["items"][0]["text"], "I live in Glasgow.");

    // PUT accepts everything that GET returns, and the summary can be deleted by itself.
    chat.talk(&ann).await.say("Hello again.").await;
    until("there is a summary", || async {
        read(&chat, &ann).await["text"] == SUMMARY
    })
    .await;
    let mut memory = read(&chat, &ann).await;
    for summary in [SUMMARY, ""] {
        memory["text"] = json!(summary);
        assert_eq!(
            chat.ask(&ann.token, Method::PUT, TONY, memory.clone())
                .await
                .expect(200),
            memory
        );
    }
}

#[tokio::test]
async fn a_name_is_no_longer_recalled_once_its_entry_or_its_talk_is_deleted() {
    let mut chat = ModelChat::plain(Setting::Embedded).await;
    chat.provider.reply_with(|asked| {
        let knows = asked.body.to_string().contains("Ottilie");
        if knows {
            "Greet Ottilie for me."
        } else {
            "I see."
        }
        .to_owned()
    });

    let mut people = Vec::new();
    for name in ["forgets", "deletes"] {
        let who = Signed::up(&chat.api, name).await;
        let first = chat.talk(&who).await;
        first.say("My sister is Ottilie.").await;
        let second = chat.talk(&who).await;
        let answer = second.say("Who is my sister?").await;
        assert!(text(&answer["answer"]["content"]).contains("Ottilie"));

        let path = match name {
            "forgets" => path_of(&read(&chat, &who).await, "Ottilie"),
            _ => format!("/me/sessions/{}", first.id),
        };
        let deleted = chat.ask(&who.token, Method::DELETE, &path, Value::Null);
        deleted.await.expect(204);
        let second = second.id;
        people.push((who, second));
    }
    chat.crash_and_restart().await;

    for (who, second) in people {
        let prompt = chat.talk(&who).await.prompt_for("Who is my sister?").await;
        assert!(!prompt.contains("Ottilie"), "{prompt}");

        let path = format!("/me/sessions/{second}/messages");
        let line = json!({ "content": "Go on." });
        let said = chat.ask(&who.token, Method::POST, &path, line).await;
        // Deleting one talk leaves the history of another as it is.
        let expected = match who.username.as_str() {
            "deletes" => "Greet Ottilie for me.",
            _ => "I see.",
        };
        assert_eq!(said.expect(200)["answer"]["content"], expected);
        let shown = who.get(&chat.api, &path).await.expect(200);
        assert!(shown.to_string().contains("Greet Ottilie"), "{shown}");
    }
}
