//! An answer to a person is delivered, stored and prompted again as the model wrote it, and so is what the person wrote.

use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Setting, Signed, Socket};
use parlor_fake_provider::Fault;
use reqwest::Method;
use serde_json::{Value, json};

const ANSWER: &str = "## Flatbread\n\nYou will need:\n\n- 300 g flour\n    - fine,  not coarse\n        - sifted\n\
    - 1 tsp salt\n\n| oven | minutes |\n|:--|--:|\n| 250 | 8 |\n\n\
    ```python\ndef area(r, a):\n    if r <a:\n\t\treturn \"<div>\"\n\n\n    return 2*r*r + a**2\n```\n\n\
    Status\nDana: 12 HP\nTony: 30 HP\n\n*He leans in, **very** close.* Knead it until it stops sticking, let it rest for an \
    hour under a damp cloth, and bake it on the hottest stone that you own. Models write `<think>` first.";
const QUESTION: &str = "Why does this fail?\n\n```yaml\nserver:\n  user: root\n  model: List<String>\n\n\n\t# tab\n```\nThanks.";

/// Tony Stark as he is bundled, without a `style`. Every line of a person's gets one answer.
fn as_bundled(world: String) -> String {
    let world = world.replace("\nstyle = \"roleplay\"", "");
    format!("{world}\n[mechanics.rooms]\nlines_max = 1\n")
}

async fn start() -> (ModelChat, Signed) {
    let chat = ModelChat::start(Setting::Embedded, "", as_bundled).await;
    chat.provider.reply_with(|_| ANSWER.to_owned());
    let dana = Signed::up(&chat.api, "dana").await;
    let name = json!({ "name": "Dana" });
    chat.ask(&dana.token, Method::PATCH, "/me", name)
        .await
        .expect(200);
    (chat, dana)
}

/// Says a line, and returns the pieces of its answer put together, and the answer.
async fn answer_to(socket: &mut Socket, line: &Value) -> (String, String) {
    socket.send(line.to_string()).await.unwrap();
    let mut shown = String::new();
    loop {
        let frame = socket.next().await.unwrap();
        match frame["type"].as_str() {
            Some("delta") => shown += &text(&frame["content"]),
            Some("ai_response") => return (shown, text(&frame["content"])),
            _ => {}
        }
    }
}

/// `line` holds any additional fields that the frame of a line needs.
async fn assert_shapes_are_kept(
    chat: &ModelChat,
    who: &Signed,
    socket: &mut Socket,
    path: &str,
    mut line: Value,
) {
    line["content"] = json!(QUESTION);
    let (shown, answer) = answer_to(socket, &line).await;
    assert_eq!(answer, ANSWER);
    assert!(!shown.is_empty() && ANSWER.starts_with(&shown), "{shown}");

    let stored = who.get(&chat.api, path).await.expect(200);
    let stored = stored["items"].as_array().unwrap().iter();
    let stored: Vec<_> = stored.map(|line| text(&line["content"])).collect();
    assert_eq!(stored, [QUESTION, ANSWER]);

    line["content"] = json!("Once more, please.");
    answer_to(socket, &line).await;
    let prompt = chat.last_prompt();
    assert!(prompt.contains(QUESTION), "{prompt}");
    assert!(prompt.contains(ANSWER), "{prompt}");
}

#[tokio::test]
async fn code_tables_and_lists_keep_their_shape_in_a_chat_and_over_v1() {
    let (chat, dana) = start().await;
    let talk = chat.talk(&dana).await;
    let path = format!("/me/sessions/{}/messages", talk.id);
    assert_shapes_are_kept(
        &chat,
        &dana,
        &mut talk.socket("&stream=1").await,
        &path,
        json!({}),
    )
    .await;

    let asked = json!({
        "model": format!("{}/tony-stark", chat.scratch.world.name),
        "messages": [{ "role": "user", "content": QUESTION }],
    });
    let said = chat.ask(&dana.token, Method::POST, "/v1/chat/completions", asked);
    let said = said.await.expect(200);
    assert_eq!(said["choices"][0]["message"]["content"], ANSWER);
    assert!(chat.last_prompt().contains(QUESTION));
}

#[tokio::test]
async fn code_tables_and_lists_keep_their_shape_in_a_room() {
    let (chat, dana) = start().await;
    let payload = json!({ "characters": ["tony-stark", "ines"] });
    let room = chat.ask(&dana.token, Method::POST, "/me/rooms", payload);
    let id = text(&room.await.expect(201)["id"]);
    let mut socket = Socket::connect(
        &chat.api.base,
        &format!("rooms/{id}?token={}&stream=1", dana.token),
    )
    .await;
    socket.until("connection").await;
    let path = format!("/me/rooms/{id}/messages");
    assert_shapes_are_kept(&chat, &dana, &mut socket, &path, json!({ "to": ["1"] })).await;
}

#[tokio::test]
async fn a_continuation_loses_no_word_and_no_paragraph() {
    let (chat, dana) = start().await;
    let talk = chat.talk(&dana).await;
    chat.provider.fail_where(|_| Some(Fault::CutOff));
    chat.provider
        .reply_with(|_| "She drew her sword and".to_owned());
    let mut answer = talk.say("Tell me a story.").await["answer"].clone();
    let path = format!("/messages/{}/continue", text(&answer["id"]));
    for more in [
        " charged.",
        "\n\nThe drawbr",
        "idge fell.\n\n```\nif late:\n  ",
        "  run()\n```",
    ] {
        let before = text(&answer["content"]);
        chat.provider.reply_with(move |_| more.to_owned());
        answer = talk.ask(Method::POST, &path, json!({})).await.expect(200)["answer"].clone();
        assert_eq!(answer["content"], before + more);
    }
}
