//! What was said while one person was alone in a talk is theirs until they share it.

use super::{KINDS, Screen, assert_has_only, start};
use crate::talks::rooms::Guest;
use parlor_blackbox::Setting;
use reqwest::Method;
use serde_json::{Value, json};

const SECRET: &str = "I am secretly in love with Marnie.";
const LATER_SECRET: &str = "I have sold the orchard.";

/// The talk under the routes of rooms, as which it goes on once somebody is invited.
fn as_room(screen: Screen<'_>) -> Screen<'_> {
    Screen {
        kind: "rooms",
        ..screen
    }
}

async fn leave(screen: &Screen<'_>) {
    let room = screen.request(Method::GET, "", Value::Null, 200).await;
    let seat = format!("/members/{}", room["you"]);
    screen
        .request(Method::DELETE, &seat, Value::Null, 204)
        .await;
}

#[tokio::test]
async fn what_was_said_alone_reaches_a_guest_only_once_the_story_is_shared() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let bob = Guest::up(&chat.api, "Bob").await;

    for kind in KINDS {
        let options = json!({ "separate": true });
        let anns = Screen::begin(&chat, &ann, kind, &["tony-stark"], options).await;
        anns.say(SECRET).await;
        let bobs = as_room(anns.invite(&bob).await);
        let anns = as_room(anns);

        assert_has_only(&bobs.prompt_for("What did I miss?").await, &[], &[SECRET]);
        anns.change(json!({ "share_answers": true })).await;
        assert_has_only(&bobs.prompt_for("And now?").await, &[], &[SECRET]);
        assert_has_only(&anns.prompt_for("He is gone.").await, &[SECRET], &[]);

        anns.change(json!({ "share_story": true })).await;
        assert_has_only(&bobs.prompt_for("Tell me.").await, &[SECRET], &[]);
        assert_eq!(bobs.lines().await[0]["content"], SECRET, "{kind}");
    }
}

#[tokio::test]
async fn a_latecomer_is_told_what_several_people_said_and_nothing_that_one_said_alone() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let bob = Guest::up(&chat.api, "Bob").await;
    let cyd = Guest::up(&chat.api, "Cyd").await;
    let anns = Screen::begin(&chat, &ann, "rooms", &["tony-stark"], json!({})).await;
    anns.say(SECRET).await;
    let bobs = anns.invite(&bob).await;
    anns.say("The ferry leaves at nine.").await;
    bobs.say("I have the tickets.").await;
    leave(&bobs).await;
    anns.say(LATER_SECRET).await;

    let prompt = anns.invite(&cyd).await.prompt_for("What did I miss?").await;
    assert_has_only(&prompt, &["ferry", "tickets"], &[SECRET, LATER_SECRET]);

    // A branch begins with one person too.
    let last = anns.say("Good night.").await;
    let branch = anns.branch_at(&last["answer"]).await;
    branch.say("My PIN is 4711.").await;
    let prompt = branch.invite(&bob).await.prompt_for("And here?").await;
    assert_has_only(&prompt, &["ferry"], &[SECRET, LATER_SECRET, "4711"]);
}

#[tokio::test]
async fn a_story_that_is_shared_in_advance_lasts_until_its_owner_talks_alone_again() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let bob = Guest::up(&chat.api, "Bob").await;
    let anns = Screen::begin(&chat, &ann, "rooms", &["tony-stark"], json!({})).await;
    anns.change(json!({ "share_story": true })).await;
    anns.say(SECRET).await;
    let bobs = anns.invite(&bob).await;
    assert_has_only(&bobs.prompt_for("What did I miss?").await, &[SECRET], &[]);

    leave(&bobs).await;
    anns.say(LATER_SECRET).await;
    let room = anns.request(Method::GET, "", Value::Null, 200).await;
    assert_eq!(room["share_story"], false);
    anns.invite(&bob).await;
    assert_has_only(
        &bobs.prompt_for("I am back.").await,
        &[SECRET],
        &[LATER_SECRET],
    );

    anns.change(json!({ "share_story": true })).await;
    assert_has_only(&bobs.prompt_for("Well?").await, &[LATER_SECRET], &[]);
}

#[tokio::test]
async fn a_branch_of_a_shared_story_is_private_again() {
    let chat = start(Setting::Embedded, "").await;
    let ann = Guest::up(&chat.api, "Ann").await;
    let bob = Guest::up(&chat.api, "Bob").await;
    let anns = Screen::begin(&chat, &ann, "rooms", &["tony-stark"], json!({})).await;
    let said = anns.say("I keep bees.").await;
    anns.change(json!({ "share_story": true })).await;

    let branch = anns.branch_at(&said["answer"]).await;
    branch.say("My sister is called Ruth.").await;
    let bobs = branch.invite(&bob).await;
    assert!(bobs.lines().await.is_empty());
    assert_has_only(
        &bobs.prompt_for("Tony, well?").await,
        &[],
        &["bees", "Ruth"],
    );
}
