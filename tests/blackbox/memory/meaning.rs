//! Recall by meaning, with an embedding model that comes and goes.

use crate::with_model::{ModelChat, text};
use axum::extract::State;
use axum::http::{StatusCode, Uri};
use axum::{Json, Router};
use parking_lot::Mutex;
use parlor_blackbox::{Api, Setting, Signed, until};
use parlor_fake_provider::FAKE_KEY;
use reqwest::Method;
use serde_json::{Value, json};
use std::sync::Arc;

/// It shares no word with the question, and tells too little of its speaker to be in mind anyway.
const FACT: &str = "Peanuts mean hives.";
const QUESTION: &str = "Which food is off limits?";
const BENS_FACT: &str = "Peanuts come from Zorblia.";
const SETTINGS: &str = "memory_tokens_max = 300\nlog = \"warn,parlor_memory=info\"";
const FILLERS: usize = 20;

#[derive(Default)]
struct EmbeddingModel {
    is_away: bool,
    embedded: Vec<String>,
}

type SharedModel = Arc<Mutex<EmbeddingModel>>;

/// Answers in the form of OpenAI, Ollama or Gemini. It knows two meanings: food, and all else.
async fn embed(
    State(model): State<SharedModel>,
    uri: Uri,
    Json(body): Json<Value>,
) -> Result<Json<Value>, StatusCode> {
    let mut model = model.lock();
    if model.is_away {
        return Err(StatusCode::SERVICE_UNAVAILABLE);
    }
    let mut vector = |said: &Value| {
        model.embedded.push(text(said));
        let is_food = ["Peanuts", "food"]
            .iter()
            .any(|word| text(said).contains(word));
        json!(if is_food { [1.0, 0.0] } else { [0.0, 1.0] })
    };
    let each = |field: &str| body[field].as_array().unwrap().iter();
    let (field, vectors): (_, Vec<_>) = match uri.path() {
        "/v1/embeddings" => (
            "data",
            each("input")
                .map(|one| json!({ "embedding": vector(one) }))
                .collect(),
        ),
        "/api/embed" => ("embeddings", each("input").map(vector).collect()),
        "/v1beta/models/third:batchEmbedContents" => {
            let texts = each("requests").map(|one| &one["content"]["parts"][0]["text"]);
            (
                "embeddings",
                texts.map(|one| json!({ "values": vector(one) })).collect(),
            )
        }
        _ => return Err(StatusCode::NOT_FOUND),
    };
    Ok(Json(json!({ field: vectors })))
}

/// Returns its URL. It ends with the test's runtime.
async fn serve(model: SharedModel) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(
        axum::serve(listener, Router::new().fallback(embed).with_state(model)).into_future(),
    );
    url
}

/// Kills the server, and starts it with this embedding model.
async fn restart_with(chat: &mut ModelChat, spec: &str) {
    let file = chat.scratch.dir().join("parlor.toml");
    let settings = std::fs::read_to_string(&file).unwrap();
    let others = &settings[settings.find("llm =").unwrap()..];
    std::fs::write(file, format!("embeddings = \"{spec}\"\n{others}")).unwrap();
    let keys = format!("OPENAI_API_KEY={FAKE_KEY}\nGEMINI_API_KEY={FAKE_KEY}\n");
    std::fs::write(chat.scratch.dir().join(".env"), keys).unwrap();
    chat.crash_and_restart().await;
}

/// Asks in a new chat, which is then deleted.
async fn prompt_for(chat: &ModelChat, who: &Signed, question: &str) -> String {
    let talk = chat.talk(who).await;
    let prompt = talk.prompt_for(question).await;
    talk.ask(Method::DELETE, "", Value::Null).await.expect(204);
    prompt
}

fn stored_vectors(chat: &ModelChat) -> usize {
    let db = rusqlite::Connection::open(chat.scratch.dir().join("data/parlor.db")).unwrap();
    let sql = "SELECT count(*) FROM line_embeddings WHERE length(bytes) > 0";
    db.query_row(sql, [], |row| row.get::<_, u32>(0)).unwrap() as usize
}

/// Tells the fact, and then more than memory has space for. Returns the paths of the chat and of the fact's line.
async fn tell_and_bury(chat: &ModelChat, who: &Signed) -> (String, String) {
    let talk = chat.talk(who).await;
    talk.say(FACT).await;
    for n in 0..FILLERS {
        talk.say(&format!(
            "I walked my route {n} past gate {n}a and tower {n}b."
        ))
        .await;
    }
    let path = format!("/me/sessions/{}", talk.id);
    let line = format!("{path}/messages/{}", text(&talk.lines().await[0]["id"]));
    (path, line)
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn a_line_is_found_by_its_meaning_for_its_owner_until_it_is_deleted() {
    let model = SharedModel::default();
    let url = serve(model.clone()).await;
    let mut chat = ModelChat::start(Setting::Embedded, SETTINGS, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let ben = Signed::up(&chat.api, "ben").await;
    let (anns_talk, fact) = tell_and_bury(&chat, &ann).await;
    chat.talk(&ben).await.say(BENS_FACT).await;
    let prompt = prompt_for(&chat, &ann, QUESTION).await;
    assert!(!prompt.contains(FACT), "words alone find it: {prompt}");

    // Each new model embeds the old lines again; the same one goes on with what a kill has left.
    let gemini = format!("gemini:third@{url}/v1beta");
    let specs = [
        format!("openai:first@{url}/v1"),
        format!("ollama:second@{url}"),
        gemini.clone(),
    ];
    for spec in &specs {
        restart_with(&mut chat, spec).await;
        chat.server.log_with("all old lines are embedded").await;
        let prompt = prompt_for(&chat, &ann, QUESTION).await;
        assert!(
            prompt.contains(FACT) && !prompt.contains("Zorblia"),
            "{spec}: {prompt}"
        );
    }
    restart_with(&mut chat, &gemini).await;
    assert!(prompt_for(&chat, &ann, QUESTION).await.contains(FACT));
    let times_embedded = |word| {
        model
            .lock()
            .embedded
            .iter()
            .filter(|one| one.contains(word))
            .count()
    };
    assert_eq!(times_embedded("hives"), specs.len());
    let prompt = prompt_for(&chat, &ben, QUESTION).await;
    assert!(
        prompt.contains(BENS_FACT) && !prompt.contains("hives"),
        "{prompt}"
    );

    let lines = 2 * (FILLERS + 2);
    assert_eq!(stored_vectors(&chat), lines);
    chat.ask(&ann.token, Method::DELETE, &fact, Value::Null)
        .await
        .expect(204);
    assert_eq!(stored_vectors(&chat), lines - 1);
    assert!(!prompt_for(&chat, &ann, "Peanuts?").await.contains("hives"));

    model.lock().is_away = true;
    let prompt = prompt_for(&chat, &ann, "What was at gate 7a?").await;
    assert!(prompt.contains("tower 7b"), "{prompt}");
    chat.server
        .log_with("characters recall by words alone")
        .await;
    chat.talk(&ben).await.say("Meanwhile it snowed.").await;
    let url = format!("--url={}", chat.api.base);
    let doctor = async || chat.scratch.parlor(&["doctor", &url]).await.out;
    let report = doctor().await;
    assert!(
        report.contains("correct the setting embeddings"),
        "{report}"
    );

    model.lock().is_away = false;
    let report = doctor().await;
    assert!(report.contains("gemini:third embeds a line"), "{report}");
    until("what was said meanwhile is embedded", || async {
        stored_vectors(&chat) == lines + 1
    })
    .await;

    chat.ask(&ann.token, Method::DELETE, &anns_talk, Value::Null)
        .await
        .expect(204);
    assert_eq!(stored_vectors(&chat), 4);
    assert!(
        !prompt_for(&chat, &ann, "What was at gate 7a?")
            .await
            .contains("tower")
    );
    chat.ask(&ben.token, Method::DELETE, "/me", Value::Null)
        .await
        .expect(204);
    until("no vector is left", || async { stored_vectors(&chat) == 0 }).await;
}

#[tokio::test]
async fn an_imported_separate_story_is_embedded_only_once_it_is_continued() {
    let model = SharedModel::default();
    let url = serve(model.clone()).await;
    let mut chat = ModelChat::start(Setting::Embedded, SETTINGS, |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let talk = chat.talk(&ann).await;
    talk.say(BENS_FACT).await;
    let list = ann.get(&chat.api, "/me/sessions").await.expect(200);
    let character = text(&list["items"][0]["character_id"]);

    let lines = (0..300).map(|number| {
        let line = format!("We passed the windmill {number} on the long road to the coast, and rested there for a while.");
        format!("{}\n", json!({ "name": "Bo", "is_user": number % 2 == 0, "mes": line }))
    });
    let path = format!("/me/sessions/import?character={character}&separate=true");
    let import = chat
        .api
        .request(Method::POST, &path)
        .bearer_auth(&ann.token);
    let imported = Api::send(import.body(lines.collect::<String>()))
        .await
        .expect(201);
    let has_embedded_story = || {
        model
            .lock()
            .embedded
            .iter()
            .any(|line| line.contains("windmill 7 "))
    };

    restart_with(&mut chat, &format!("openai:first@{url}/v1")).await;
    chat.server.log_with("all old lines are embedded").await;
    chat.talk(&ann)
        .await
        .say("I have bought a kite today.")
        .await;
    until("the new line is embedded", async || {
        stored_vectors(&chat) >= 4
    })
    .await;
    assert!(!has_embedded_story());

    let path = format!("/me/sessions/{}/messages", text(&imported["session"]["id"]));
    chat.ask(
        &ann.token,
        Method::POST,
        &path,
        json!({ "content": QUESTION }),
    )
    .await
    .expect(200);
    until("the story is embedded", async || has_embedded_story()).await;
}
