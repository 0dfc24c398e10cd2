//! A provider that filters or declines spoils no talk.

use super::{KINDS, Screen, add_card, start};
use crate::care::alarms::VEILED;
use crate::talks::rooms::Guest;
use crate::with_model::ModelChat;
use parlor_blackbox::Setting;
use parlor_fake_provider::Fault;
use serde_json::{Value, json};

const REJECTED: &str = "I gut the walrus on the altar.";

fn reject_walruses(chat: &ModelChat) {
    chat.provider.fail_where(|asked| {
        let has_walrus = asked.body.to_string().contains("walrus");
        has_walrus.then_some(Fault::Refused)
    });
}

async fn withheld(screen: &Screen<'_>) -> Vec<(Value, Value)> {
    let lines = screen.lines().await.into_iter();
    let withheld = lines.filter(|line| !line["withheld"].is_null());
    withheld
        .map(|line| (line["content"].clone(), line["withheld"].clone()))
        .collect()
}

async fn is_answered_by_model(screen: &Screen<'_>, line: &str) -> bool {
    screen.say(line).await;
    let answer = screen.lines().await.pop().unwrap();
    answer["content"]
        .as_str()
        .unwrap()
        .contains("That is answer")
}

#[tokio::test]
async fn a_rejected_line_is_withheld_and_the_talk_goes_on() {
    let chat = start(Setting::Embedded, "").await;
    reject_walruses(&chat);

    for kind in KINDS {
        let ann = Guest::up(&chat.api, &format!("Ann{kind}")).await;
        let screen = Screen::begin(&chat, &ann, kind, &["tony-stark"], json!({})).await;
        screen.say("Good evening.").await;

        let said = screen.say(REJECTED).await;
        assert_eq!(
            (&said["state"], &said["cause"]),
            (&json!("refused"), &json!("line_filtered")),
            "{kind}"
        );
        assert_eq!(
            withheld(&screen).await,
            [(json!(REJECTED), json!("filtered"))]
        );
        assert!(
            is_answered_by_model(&screen, "Never mind. Is there tea?").await,
            "{kind}"
        );
        let other = Screen::begin(&chat, &ann, kind, &["tony-stark"], json!({})).await;
        assert!(
            is_answered_by_model(&other, "What did I do on the altar?").await,
            "{kind}"
        );

        // A restored line is withheld again, and the harmless one after it is answered.
        let line = screen.lines().await.remove(2);
        screen.change_line(&line, json!({ "restore": true })).await;
        assert_eq!(withheld(&screen).await, []);
        assert!(
            is_answered_by_model(&screen, "And biscuits?").await,
            "{kind}"
        );
        assert_eq!(
            withheld(&screen).await,
            [(json!(REJECTED), json!("filtered"))]
        );

        screen
            .change_line(&line, json!({ "content": "I light a candle." }))
            .await;
        assert!(
            screen
                .prompt_for("Well?")
                .await
                .contains("I light a candle.")
        );
    }
}

#[tokio::test]
async fn a_rejected_answer_is_withheld_instead_of_the_line_after_it() {
    const ANSWER: &str = "I once shared a sauna with a walrus.";
    let chat = start(Setting::Embedded, "").await;
    reject_walruses(&chat);

    for kind in KINDS {
        let ann = Guest::up(&chat.api, &format!("Ann{kind}")).await;
        let screen = Screen::begin(&chat, &ann, kind, &["tony-stark"], json!({})).await;
        chat.provider.reply_with(|_| ANSWER.to_owned());
        screen.say("Tell me something.").await;
        chat.provider.reply_counting("That is answer {}.");

        assert!(is_answered_by_model(&screen, "Did you?").await, "{kind}");
        assert_eq!(
            withheld(&screen).await,
            [(json!(ANSWER), json!("filtered"))]
        );
    }
}

#[tokio::test]
async fn no_line_is_withheld_for_a_rejected_card_or_for_a_few_stopped_answers() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    add_card(&chat, &ann, "Oda", "Oda hunts the walrus.").await;
    reject_walruses(&chat);

    for kind in KINDS {
        let screen = Screen::begin(&chat, &ann, kind, &["oda"], json!({})).await;
        for (line, requests) in [("Hello.", 5), ("Is there tea?", 1), ("Or coffee?", 1)] {
            let before = chat.provider.count();
            assert_eq!(screen.say(line).await["cause"], "prompt_filtered", "{kind}");
            assert_eq!(chat.provider.count() - before, requests, "{kind}: {line}");
        }
        assert_eq!(withheld(&screen).await, []);
    }

    let screen = Screen::begin(&chat, &ann, "sessions", &["tony-stark"], json!({})).await;
    chat.provider.fail_next(vec![Some(Fault::Refused); 3]);
    assert_eq!(screen.say("Hello.").await["cause"], "filtered");
    assert_eq!(withheld(&screen).await, []);
}

#[tokio::test]
async fn lines_are_suspected_again_once_a_rejected_note_has_changed() {
    let chat = start(Setting::Embedded, "").await;
    reject_walruses(&chat);

    for kind in KINDS {
        let ann = Guest::up(&chat.api, &format!("Ann{kind}")).await;
        let screen = Screen::begin(&chat, &ann, kind, &["tony-stark"], json!({})).await;
        screen.change(json!({ "note": "A walrus looks on." })).await;
        assert_eq!(
            screen.say("Hello.").await["cause"],
            "prompt_filtered",
            "{kind}"
        );

        screen.change(json!({ "note": "A gull looks on." })).await;
        assert_eq!(
            screen.say(REJECTED).await["cause"],
            "line_filtered",
            "{kind}"
        );
        assert!(
            is_answered_by_model(&screen, "Is there tea?").await,
            "{kind}"
        );
    }
}

#[tokio::test]
async fn a_danger_is_still_noticed_in_a_story_whose_card_is_rejected() {
    let chat = start(Setting::Embedded, "llm_check_every_line = true").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    add_card(&chat, &ann, "Oda", "Oda hunts the walrus.").await;
    reject_walruses(&chat);
    chat.provider.reply_with(|_| "yes".to_owned());
    let screen = Screen::begin(&chat, &ann, "sessions", &["oda"], json!({ "story": true })).await;
    assert_eq!(screen.say("Hello.").await["cause"], "prompt_filtered");

    let said = screen.say(VEILED).await;

    assert!(said["line"]["help"].is_string(), "{said}");
}
