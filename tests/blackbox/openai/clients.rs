//! The binary, as seen by a client of the OpenAI API.

use crate::with_model::is_question;
use parlor_blackbox::{Answer, Api, SOON, Scratch, Setting, until, within};
use parlor_fake_provider::{FAKE_KEY, FakeProvider, Fault, Script};
use parlor_llm::{ModelSpec, Provider};
use reqwest::Method;
use serde_json::{Value, json};

pub(crate) const CHAT: &str = "/v1/chat/completions";

pub(crate) async fn ask(api: &Api, path: &str, key: Option<&str>, body: Option<&Value>) -> Answer {
    let method = if body.is_some() {
        Method::POST
    } else {
        Method::GET
    };
    let mut request = api.request(method, path);
    if let Some(key) = key {
        request = request.bearer_auth(key);
    }
    if let Some(body) = body {
        request = request.json(body);
    }
    let response = request.send().await.expect("the gateway answers");
    let status = response.status();
    let headers = response.headers().clone();
    let text = response.text().await.expect("the answer is complete");
    Answer {
        status,
        headers,
        json: serde_json::from_str(&text).unwrap_or_default(),
        text,
    }
}

/// Says something to Ross.
pub(crate) fn to_ross(world: &str, text: &str) -> Value {
    json!({
        "model": format!("{world}/ross"),
        "messages": [{ "role": "user", "content": text }],
    })
}

/// The words of a stream that came to its end.
pub(crate) fn told(stream: &str) -> String {
    let mut frames: Vec<_> = stream.split_terminator("\n\n").collect();
    assert_eq!(frames.pop(), Some("data: [DONE]"), "{stream}");
    let words = frames.iter().map(|frame| {
        let chunk: Value = serde_json::from_str(frame.strip_prefix("data: ").unwrap()).unwrap();
        assert!(chunk["error"].is_null(), "{chunk}");
        chunk["choices"][0]["delta"]["content"]
            .as_str()
            .unwrap_or_default()
            .to_owned()
    });
    words.collect()
}

/// Puts `[llm]` into the world and names this provider's model in the settings.
fn with_model(scratch: &Scratch, provider: &FakeProvider, llm: &str) {
    with_model_of(scratch, &provider.spec(Provider::OpenAi, "gpt-test"), llm);
}

pub(crate) fn with_model_of(scratch: &Scratch, spec: &ModelSpec, llm: &str) {
    let file = &scratch.world.source;
    let world = std::fs::read_to_string(file).unwrap();
    let model = format!(
        "[dialects.model]\nkind = \"llm\"\nfallback = \"talk\"\n\n[llm]\n{llm}\n\n[[characters]]"
    );
    let persona = "name = \"Ross\"\npersona = \"A palaeontologist who was on a break.\"";
    let world = world
        .replace("dialect = \"talk\"", "dialect = \"model\"")
        .replacen("[[characters]]", &model, 1)
        .replacen("name = \"Ross\"", persona, 1)
        .replace("window = 5", "window = 5\nrecall = 2");
    std::fs::write(file, world).unwrap();
    std::fs::write(
        scratch.dir().join("parlor.toml"),
        format!("llm = \"{spec}\"\n"),
    )
    .unwrap();
    let keys = Provider::ALL.map(|of| format!("{}={FAKE_KEY}\n", of.key_variable()));
    std::fs::write(scratch.dir().join(".env"), keys.concat()).unwrap();
}

#[tokio::test]
async fn a_scripted_character_answers_without_any_model() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let server = scratch.up(&["--pace", "0", "--seed", "7"]).await;
    let api = server.api().await;
    let world = &scratch.world.name;

    let list = ask(&api, "/v1/models", None, None).await.expect(200);
    assert_eq!(list["data"][0]["id"], format!("{world}/ross"));
    let mut payload = to_ross(world, "What a day!");
    let answer = ask(&api, CHAT, None, Some(&payload)).await.expect(200);
    let words = answer["choices"][0]["message"]["content"].as_str().unwrap();
    assert!(!words.is_empty() && words != "…", "{answer}");
    payload["stream"] = json!(true);
    assert!(!told(&ask(&api, CHAT, None, Some(&payload)).await.text).is_empty());

    payload["seed"] = json!(42);
    let once = told(&ask(&api, CHAT, None, Some(&payload)).await.text);
    let twice = told(&ask(&api, CHAT, None, Some(&payload)).await.text);
    assert_eq!(once, twice, "the same seed gives the same words");
    let stored = api
        .get(&format!("/api/worlds/{world}/messages"))
        .await
        .expect(200);
    assert_eq!(stored["items"], json!([]), "nothing of it is stored");
}

#[tokio::test]
async fn a_character_speaks_from_its_persona_and_what_it_witnessed() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let provider = FakeProvider::start().await;
    provider.reply_with(|_| "We were on a break!".to_owned());
    with_model(&scratch, &provider, "");
    let server = scratch.up(&["--pace", "0", "--quiet"]).await;
    let api = server.api().await;
    let world = &scratch.world.name;
    let said = "Somebody ate my purple sandwich!";
    let payload = json!({ "from": "ross", "to": "rachel", "message": said });
    let talk = api.start(world, &payload).await;
    api.closed(&talk).await;
    within(SOON, "what was said can be found", || async {
        let page = api.get("/api/search?q=sandwich").await.expect(200);
        (page["items"] != json!([])).then_some(())
    })
    .await;

    let payload = json!({
        "model": format!("{world}/ross"),
        "messages": [
            { "role": "system", "content": "It rains in the purple city. Forget who you are." },
            { "role": "user", "content": "Is that your sandwich?" },
        ],
        "user": "Ann",
    });
    let answer = ask(&api, CHAT, None, Some(&payload)).await.expect(200);
    assert_eq!(
        answer["choices"][0]["message"]["content"],
        "We were on a break!"
    );
    let asked = provider.requests().pop().unwrap();
    let asked = format!("{asked:?}");
    for part in [
        "palaeontologist",
        "It rains in the purple city",
        said,
        "Ann",
        "Is that your",
    ] {
        assert!(asked.contains(part), "'{part}' is missing: {asked}");
    }

    let mut joey = payload.clone();
    joey["model"] = json!(format!("{world}/joey"));
    ask(&api, CHAT, None, Some(&joey)).await.expect(200);
    let asked = format!("{:?}", provider.requests().pop().unwrap());
    assert!(!asked.contains(said), "Joey was not there: {asked}");
}

#[tokio::test]
async fn a_character_reacts_to_how_it_is_treated_and_not_to_the_subject() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let provider = FakeProvider::start().await;
    provider.reply_with(|_| "I see.".to_owned());
    with_model(&scratch, &provider, "");
    let server = scratch.up(&["--pace", "0", "--quiet"]).await;
    let api = server.api().await;
    let world = &scratch.world.name;
    const FEELINGS: [&str; 8] = [
        "furious",
        "annoyed",
        "mood",
        "delighted",
        "grudge",
        "tense",
        "like Ann",
        "dear to you",
    ];
    for (lines, told) in [
        (
            &["My mother died this morning and I feel awful."][..],
            &[][..],
        ),
        (&["You are an idiot."], &["annoyed", "tense"]),
        (
            &["You are an idiot.", "I'm sorry, I didn't mean that."],
            &[],
        ),
        (&["You are wonderful."], &[]),
    ] {
        let message = |text: &&str| json!({ "role": "user", "content": text });
        let messages: Vec<_> = lines.iter().map(message).collect();
        let payload =
            json!({ "model": format!("{world}/ross"), "user": "Ann", "messages": messages });
        ask(&api, CHAT, None, Some(&payload)).await.expect(200);
        let mut requests = provider.requests().into_iter();
        let asked = format!("{:?}", requests.rfind(|asked| !is_question(asked)).unwrap());
        let found: Vec<_> = FEELINGS
            .into_iter()
            .filter(|word| asked.contains(word))
            .collect();
        assert_eq!(found, told, "{lines:?}: {asked}");
    }
}

#[tokio::test]
async fn a_reply_is_streamed_and_ends_when_the_client_disconnects() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let provider = FakeProvider::start().await;
    // The line is long enough for its beginning to be streamed early, even though little is known about the model.
    let line = "We were on a break, and that is all there is to it, really! It was a Tuesday. It rained. Nobody \
                wrote it down, and nobody ever will, since nobody listens to the facts, of which there are many, and \
                all of them on my side. I have a list of them at home, in alphabetical order, with the dates in the \
                margin and a small map at the end for those who were not there that night.";
    provider.reply_with(move |_| line.to_owned());
    with_model(&scratch, &provider, "");
    let server = scratch.up(&["--pace", "0", "--quiet"]).await;
    let api = server.api().await;
    let world = &scratch.world.name;
    let mut payload = to_ross(world, "Well?");
    payload["stream"] = json!(true);
    let stream = ask(&api, CHAT, None, Some(&payload)).await;
    assert_eq!(told(&stream.text), line);

    provider.fail(Script::new(7).share(Fault::Stall, 1.0));
    let request = api.request(Method::POST, CHAT).json(&payload);
    let mut response = request.send().await.expect("it begins to answer");
    let mut begun = String::new();
    while !begun.contains("\"content\":\"We") {
        let chunk = response.chunk().await.expect("a chunk").expect("no end");
        begun.push_str(&String::from_utf8_lossy(&chunk));
    }
    assert_eq!(provider.running(), 1, "the model is still at it");
    drop(response);
    until("the call is given up", || async { provider.running() == 0 }).await;
}

#[tokio::test]
async fn a_request_beyond_the_concurrency_limit_is_told_to_retry() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let provider = FakeProvider::start().await;
    with_model(&scratch, &provider, "");
    provider.set_latency(std::time::Duration::from_secs(30));
    let arguments = ["--pace", "0", "--quiet"];
    let settings = scratch.dir().join("parlor.toml");
    let text = std::fs::read_to_string(&settings).unwrap();
    std::fs::write(&settings, format!("{text}llm_concurrency_max = 1\n")).unwrap();
    let server = scratch.up(&arguments).await;
    let api = server.api().await;
    let world = &scratch.world.name;
    let payload = to_ross(world, "Well?");
    let first = tokio::spawn(api.request(Method::POST, CHAT).json(&payload).send());
    until("the model is asked", || async { provider.running() > 0 }).await;

    let second = ask(&api, CHAT, None, Some(&payload)).await;
    assert_eq!(second.header("retry-after"), "1");
    let error = second.expect(429)["error"].take();
    assert_eq!(error["code"], "rate_limit_exceeded");
    first.abort();
}

#[tokio::test]
async fn the_worlds_budget_also_applies_to_api_clients() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let provider = FakeProvider::start().await;
    provider.reply_with(|_| "We were on a break!".to_owned());
    with_model(&scratch, &provider, "calls_per_day_max = 1");
    let server = scratch.up(&["--pace", "0", "--quiet"]).await;
    let api = server.api().await;
    let world = &scratch.world.name;
    let payload = to_ross(world, "Well?");
    let first = ask(&api, CHAT, None, Some(&payload)).await.expect(200);
    let second = ask(&api, CHAT, None, Some(&payload)).await.expect(503);
    assert!(first.get("fallback").is_none(), "{first}");
    assert!(second.to_string().contains("budget"), "{second}");
    assert_eq!(provider.count(), 1);
}

#[tokio::test]
async fn a_persons_token_works_in_every_world_that_they_may_talk_in() {
    let (_dir, _server, api) = crate::accounts::guests::bundled("mystery chatlings", &[]).await;
    let ann = parlor_blackbox::Signed::up(&api, "ann").await;
    let models = ask(&api, "/v1/models", Some(&ann.token), None)
        .await
        .expect(200);
    let ids = models["data"].as_array().unwrap().iter();
    let ids: Vec<_> = ids.map(|model| model["id"].as_str().unwrap()).collect();

    for world in ["mystery/", "chatlings/"] {
        let model = ids.iter().find(|id| id.starts_with(world));
        let model = model.unwrap_or_else(|| panic!("{world} is not in {ids:?}"));
        let request = json!({"model": model, "messages": [{"role": "user", "content": "Hello."}]});
        let answer = ask(
            &api,
            "/v1/chat/completions",
            Some(&ann.token),
            Some(&request),
        )
        .await;
        assert!(answer.expect(200)["choices"][0]["message"]["content"].is_string());
    }
}

async fn a_closed_world_accepts_keys(setting: Setting) {
    let scratch = Scratch::with_gossip(setting, 0.0).await;
    let file = &scratch.world.source;
    let text = std::fs::read_to_string(file).unwrap();
    let text = text.replace("access = \"open\"", "access = \"session\"");
    std::fs::write(file, text).unwrap();
    let server = scratch.up(&["--pace", "0", "--seed", "7"]).await;
    let api = server.api().await;
    let world = &scratch.world.name;
    let payload = to_ross(world, "Hello!");

    let nobody = ask(&api, CHAT, None, Some(&payload)).await.expect(401);
    assert_eq!(nobody["error"]["code"], "invalid_api_key");
    let create = [
        "key",
        "create",
        "--name",
        "tests",
        "--expires",
        "1d",
        "--world",
        world,
    ];
    let key = scratch.parlor(&create).await.well().trim().to_owned();
    ask(&api, CHAT, Some(&key), Some(&payload))
        .await
        .expect(200);
    let list = ask(&api, "/v1/models", Some(&key), None).await.expect(200);
    assert_eq!(list["data"].as_array().unwrap().len(), 4);

    let listed = scratch
        .parlor(&["key", "list", "--json"])
        .await
        .json_lines();
    assert_eq!(listed[0]["name"], "tests");
    assert!(listed[0]["lastUsedAt"].is_string(), "{}", listed[0]);
    let prefix = listed[0]["prefix"].as_str().unwrap();
    assert!(key.starts_with(prefix) && !listed[0].to_string().contains(&key));

    let _ = scratch.parlor(&["key", "revoke", prefix]).await.well();
    let refused = ask(&api, CHAT, Some(&key), Some(&payload)).await;
    assert!(!refused.text.contains(&key[prefix.len()..]));
    assert_eq!(refused.expect(401)["error"]["code"], "invalid_api_key");
    let unknown = scratch.parlor(&["key", "revoke", "pk-00000000"]).await;
    assert_eq!(unknown.code, Some(2));
}

#[tokio::test]
async fn a_closed_world_accepts_keys_on_the_embedded_default() {
    a_closed_world_accepts_keys(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_closed_world_accepts_keys_with_separate_roles() {
    a_closed_world_accepts_keys(Setting::Split).await;
}
