//! The summaries of an imported chat are estimated beforehand, and can be declined.

use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Api, Setting, Signed, until};
use reqwest::Method;
use serde_json::{Value, json};

const FAST: &str = "[limits]\nlines_per_minute = 1000";

/// A chat of about 18,000 tokens, in which every line has the word "timber".
fn long_chat() -> String {
    let words = "It takes timber, rope and patience, and somebody who holds the ladder. ".repeat(3);
    let rows = (0..300).map(|n| {
        let name = ["Ann", "Tony Stark"][n % 2];
        json!({"name": name, "is_user": n % 2 == 0, "mes": format!("Plan {n}. {words}")})
            .to_string()
    });
    rows.collect::<Vec<_>>().join("\n")
}

async fn upload(chat: &ModelChat, who: &Signed, path: &str, status: u16) -> Value {
    let request = chat
        .api
        .request(Method::POST, &format!("/me/sessions/{path}"));
    let request = request.bearer_auth(&who.token).body(long_chat());
    Api::send(request).await.expect(status)
}

async fn continue_talk(chat: &ModelChat, who: &Signed, imported: &Value, line: &str) {
    let path = format!("/me/sessions/{}/messages", text(&imported["session"]["id"]));
    let said = chat.ask(&who.token, Method::POST, &path, json!({"content": line}));
    said.await.expect(200);
}

/// What the model was given to summarize, for each call.
fn summarized(chat: &ModelChat) -> Vec<String> {
    let requests = chat.provider.requests().into_iter();
    let summaries = requests.filter(|asked| asked.system.starts_with("You keep a summary"));
    summaries.map(|asked| asked.user).collect()
}

#[tokio::test]
async fn estimating_an_import_stores_nothing_and_predicts_its_summary_calls() {
    let settings = format!("{FAST}\n[prices]\n\"openai:gpt-test\" = {{ in = 1, out = 5 }}");
    let chat = ModelChat::start(Setting::Embedded, &settings, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;

    let estimate = upload(&chat, &ann, "import/estimate?character=tony-stark", 200).await;
    let talks = ann.get(&chat.api, "/me/sessions").await.expect(200);
    assert_eq!(talks["items"], json!([]));
    assert!(
        estimate["total"]["cost"].as_f64() > Some(0.03),
        "{estimate}"
    );

    let story = &estimate["story"];
    let per_summary = story["tokens_out"].as_u64().unwrap() / story["calls"].as_u64().unwrap();
    assert!(
        (400..700).contains(&per_summary),
        "a story has up to 500 words: {estimate}"
    );

    let imported = upload(&chat, &ann, "import?character=tony-stark", 201).await;
    assert_eq!(imported["estimate"], estimate);
    assert_eq!(chat.provider.count(), 0);

    continue_talk(&chat, &ann, &imported, "What do we build next?").await;
    until("the person's summary has reached the end", || async {
        summarized(&chat)
            .iter()
            .any(|lines| lines.contains("Plan 299."))
    })
    .await;
    let made = summarized(&chat).len() as u64;
    let estimated = estimate["total"]["calls"].as_u64().unwrap();
    assert!(made.abs_diff(estimated) <= 1, "{made} calls for {estimate}");
}

#[tokio::test]
async fn lines_that_were_imported_without_summaries_are_in_none() {
    let mut chat = ModelChat::start(Setting::Embedded, FAST, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let imported = upload(
        &chat,
        &ann,
        "import?character=tony-stark&summaries=false",
        201,
    )
    .await;
    assert_eq!(imported["estimate"]["total"]["calls"], 0);
    chat.crash_and_restart().await;

    for n in 0..12 {
        continue_talk(
            &chat,
            &ann,
            &imported,
            &format!("Today I counted {n} herons."),
        )
        .await;
    }

    until("the new lines are summarized", || async {
        !summarized(&chat).is_empty()
    })
    .await;
    assert!(
        summarized(&chat)
            .iter()
            .all(|lines| !lines.contains("timber"))
    );
    assert!(chat.last_prompt().contains("timber"));
}
