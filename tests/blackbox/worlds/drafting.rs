//! A model drafts a world on the command line and through the routes, and `parlor check` proves a mystery.

use crate::plot::solutions::follow;

use parlor_blackbox::{Answer, Api, Ended, SOON, Server, command, ended, until, within};
use parlor_fake_provider::{FAKE_KEY, FakeProvider, Fault};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Map, Value, json};
use std::fs;
use std::sync::atomic::{AtomicUsize, Ordering};
use tempfile::TempDir;

const KEEPERS: &str = "three lighthouse keepers, one of whom is lying";
const NAME: &str = "three-lighthouse-keepers";
/// The parts of a mystery with three suspects.
const PARTS: u64 = 16;

/// A directory to work in, and a model that fills every field with words of its own.
struct Studio {
    dir: TempDir,
    provider: FakeProvider,
}

impl Studio {
    async fn new() -> Self {
        let provider = FakeProvider::start().await;
        let count = AtomicUsize::new(0);
        provider.reply_with(move |asked| {
            let keys = asked.schema.as_ref().unwrap()["properties"]
                .as_object()
                .unwrap()
                .keys();
            let field = |key: &String| {
                let ask = asked
                    .user
                    .split_once(&format!("- {key}: "))
                    .unwrap()
                    .1
                    .lines()
                    .next()
                    .unwrap();
                let number = count.fetch_add(1, Ordering::Relaxed);
                let word: String = [number % 26, number / 26, number % 7]
                    .map(|at| char::from(b'a' + at as u8))
                    .iter()
                    .collect();
                let value = match key.trim_end_matches(char::is_numeric) {
                    "crime" => "theft".to_owned(),
                    "language" => if asked.user.contains("Nonnen") {
                        "German"
                    } else {
                        "English"
                    }
                    .to_owned(),
                    "premise" => asked.user.split('"').nth(1).unwrap().to_owned(),
                    "portrait" | "quirk" => format!("Z{word} is {ask}"),
                    "question" => format!("Is it {word}?"),
                    "grudge" | "how" => {
                        format!("It was {word}, {}", ask.rsplit_once(": ").unwrap().1)
                    }
                    _ => format!("Z{word} Y{word}"),
                };
                (key.clone(), Value::String(value))
            };
            Value::Object(keys.map(field).collect::<Map<_, _>>()).to_string()
        });
        Self {
            dir: tempfile::tempdir().unwrap(),
            provider,
        }
    }

    fn llm(&self) -> String {
        format!("--llm=openai:mock@{}", self.provider.url(Provider::OpenAi))
    }

    fn command(&self, args: &[&str]) -> std::process::Command {
        let mut parlor = command(self.dir.path());
        parlor.args(args).arg("--data-dir=data");
        parlor.env(Provider::OpenAi.key_variable(), FAKE_KEY);
        parlor
    }

    async fn parlor(&self, args: &[&str]) -> Ended {
        ended(self.command(args)).await
    }

    async fn up(&self, args: &[&str]) -> (Server, Api) {
        let mut parlor = self.command(&[
            "up",
            "--quiet",
            "--no-start",
            "--pace=0",
            "--listen=127.0.0.1:0",
        ]);
        parlor
            .args(args)
            .env("PARLOR_LIMITS__LINES_PER_MINUTE", "10000");
        let mut server = Server::start("parlor up", parlor);
        let api = server.ready().await.api().await;
        (server, api)
    }

    /// Lets this many calls through, and never answers the next.
    fn stall_after(&self, calls: usize) {
        self.provider
            .fail_next(std::iter::repeat_n(None, calls).chain([Some(Fault::Silence)]));
    }

    async fn wait_for_calls(&self, calls: u64) {
        until("the model is asked", || async {
            self.provider.count() >= calls
        })
        .await;
    }

    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.dir.path().join(file)).unwrap()
    }

    fn write(&self, file: &str, content: impl AsRef<[u8]>) {
        fs::write(self.dir.path().join(file), content).unwrap();
    }
}

fn assert_refused(ended: &Ended, words: &str) {
    assert!(
        ended.code == Some(2) && ended.err.contains(words),
        "{ended:?}"
    );
}

async fn send(api: &Api, method: Method, path: &str, body: Value) -> Answer {
    Api::send(api.request(method, path).json(&body)).await
}

async fn draft_when(api: &Api, state: &str) -> Value {
    within(SOON, state, || async {
        let draft = api.get(&format!("/api/drafts/{NAME}")).await.expect(200);
        (draft["state"] == state).then_some(draft)
    })
    .await
}

#[tokio::test]
async fn the_solution_that_check_prints_for_low_water_solves_it_on_a_server() {
    let studio = Studio::new().await;
    let checked = studio.parlor(&["check", "mystery"]).await;
    assert_eq!(checked.err, "");

    let (_server, api) = studio.up(&["mystery"]).await;
    assert_eq!(
        follow(&api, "mystery", &checked.well()).await["solved"],
        true
    );
}

#[tokio::test]
async fn a_broken_chain_fails_the_check_but_is_only_a_warning_without_clears_or_accuses() {
    let studio = Studio::new().await;
    studio
        .parlor(&["new", "copy", "--copy=mystery"])
        .await
        .well();
    let broken = studio
        .read("copy/copy.toml")
        .replace("tell_if = { knows = [\"boat\"] }\n", "");
    studio.write("copy/copy.toml", &broken);
    let checked = studio.parlor(&["check", "copy/copy.toml", "--json"]).await;
    assert_eq!(checked.code, Some(1));
    let first = serde_json::from_str::<Value>(&checked.out).unwrap()[0].take();
    assert!(
        first["message"]
            .as_str()
            .unwrap()
            .starts_with("no player can hear 'cry'"),
        "{first}"
    );
    assert_eq!(
        broken
            .lines()
            .nth(first["line"].as_u64().unwrap() as usize - 1),
        Some("secret = true")
    );

    let older = broken
        .lines()
        .filter(|line| !line.starts_with("clears") && !line.starts_with("accuses"));
    let older = older.collect::<Vec<_>>().join("\n");
    studio.write(
        "copy/copy.toml",
        older.replace(
            "Genial, chatty",
            "He can't name one of his professors. Chatty",
        ),
    );
    let checked = studio.parlor(&["check", "copy/copy.toml"]).await;
    for words in [
        "note: the mystery is not proved",
        "no player can hear 'cry'",
        "warning: the persona of Felix Quill",
    ] {
        assert!(checked.err.contains(words), "{}", checked.err);
    }
    assert_eq!(checked.well(), "copy/copy.toml: good\n");
}

#[tokio::test]
async fn a_mystery_is_drafted_across_a_kill_without_its_solution_and_can_be_played_without_a_model()
{
    let studio = Studio::new().await;
    let new = ["new", "--from", KEEPERS, "--hide-solution", &studio.llm()];
    studio.stall_after(5);
    let mut first = Server::start("parlor new", studio.command(&new));
    studio.wait_for_calls(6).await;
    assert_refused(&studio.parlor(&new).await, "another process is drafting");
    first.kill();

    let second = studio.parlor(&new).await;
    assert!(second.err.contains("16 of 16  truth"), "{}", second.err);
    let said = second.well();
    for words in [
        "5 of its 16 parts stay",
        "expected: about 11 calls",
        "spent: 11 calls",
        "can be solved",
    ] {
        assert!(said.contains(words), "{said}");
    }
    assert_eq!(studio.provider.count(), PARTS + 1);

    let file = format!("{NAME}.toml");
    assert!(!studio.read(&file).contains("plain fallback"));
    assert_eq!(
        studio
            .parlor(&["check", &file])
            .await
            .well()
            .lines()
            .count(),
        2
    );
    assert!(
        !studio
            .parlor(&["draft", "show", NAME])
            .await
            .well()
            .contains("grudge")
    );

    let solution = studio.parlor(&["check", &file, "--solution"]).await.well();
    studio.write(
        "broken.toml",
        studio.read(&file).replace("clears", "accuses"),
    );
    let broken = studio.parlor(&["check", "broken.toml"]).await;
    assert!(
        broken
            .err
            .starts_with("broken.toml:1:1: the mystery can't be solved (--solution"),
        "{broken:?}"
    );
    assert_eq!((broken.code, broken.err.lines().count()), (Some(1), 2));

    let (_server, api) = studio.up(&[&file]).await;
    assert_eq!(follow(&api, NAME, &solution).await["solved"], true);
}

#[tokio::test]
async fn a_world_from_a_story_talks_without_a_model_and_redoing_a_part_overwrites_no_edits() {
    let studio = Studio::new().await;
    let utf16 = "\u{feff}Vier Nonnen und ein Geheimnis"
        .encode_utf16()
        .flat_map(u16::to_le_bytes);
    studio.write("Das Kloster.txt", utf16.collect::<Vec<_>>());
    let said = studio
        .parlor(&["new", "--from", "Das Kloster.txt", &studio.llm()])
        .await
        .well();
    assert!(
        said.starts_with("das-kloster: a world with 4 characters, in German"),
        "{said}"
    );

    let lines = studio
        .parlor(&["play", "das-kloster.toml", "--format=jsonl"])
        .await
        .json_lines();
    let asks = |line: &&Value| line["text"].as_str().unwrap().contains("Is it ");
    assert_eq!(
        (lines.len(), lines.iter().filter(asks).count()),
        (6, 5),
        "{lines:#?}"
    );

    let drafted = studio.read("das-kloster.toml");
    studio
        .parlor(&["draft", "lock", "das-kloster", "person-1"])
        .await
        .well();
    assert_refused(
        &studio
            .parlor(&["draft", "redo", "das-kloster", "cast", &studio.llm()])
            .await,
        "unlock it first",
    );
    studio.write("das-kloster.toml", format!("# Mine.\n{drafted}"));
    let calls = studio.provider.count();
    let redo = [
        "draft",
        "redo",
        "das-kloster.toml",
        "person-2",
        &studio.llm(),
        "--force",
    ];
    assert_refused(&studio.parlor(&redo[..5]).await, "--force");
    studio.parlor(&redo).await.well();
    assert_eq!(studio.provider.count(), calls + 1);
    assert_ne!(studio.read("das-kloster.toml"), drafted);

    studio
        .parlor(&["draft", "unlock", "das-kloster", "person-1"])
        .await
        .well();
    studio
        .parlor(&["draft", "redo", "das-kloster", "cast", &studio.llm()])
        .await
        .well();
}

#[tokio::test]
async fn a_draft_that_cannot_begin_says_why_and_leaves_no_file() {
    let studio = Studio::new().await;
    let llm = studio.llm();
    assert_refused(
        &studio.parlor(&["new", "--from", KEEPERS]).await,
        &format!("template: parlor new {NAME}"),
    );
    assert_refused(
        &studio
            .parlor(&["new", "--from", "my story.txt", &llm])
            .await,
        "there is no file",
    );
    let estimate = studio
        .parlor(&["new", "--from", KEEPERS, "--mystery", "--estimate", &llm])
        .await;
    assert!(estimate.well().contains("expected: about 16 calls"));

    assert_eq!(fs::read_dir(studio.dir.path()).unwrap().count(), 0);
    assert_eq!(studio.provider.count(), 0);
}

#[tokio::test]
async fn a_draft_stops_at_the_daily_limit_and_its_calls_are_counted() {
    let studio = Studio::new().await;
    studio.write("parlor.toml", "llm_calls_per_day_max = 4\n");
    let new = ["new", "--from", KEEPERS, &studio.llm()];
    for _ in 0..2 {
        assert_refused(
            &studio.parlor(&new).await,
            &format!("parlor draft resume {NAME}"),
        );
        assert_eq!(studio.provider.count(), 4);
    }
}

#[tokio::test]
async fn a_draft_on_the_server_survives_a_kill_becomes_an_open_world_and_can_be_redone() {
    let studio = Studio::new().await;
    let payload = json!({ "text": KEEPERS, "mystery": true });
    let run = format!("/api/drafts/{NAME}/run");
    let (mut server, api) = studio.up(&["friends"]).await;
    assert_eq!(
        send(&api, Method::POST, "/api/drafts", payload.clone())
            .await
            .expect(409)["code"],
        "no_model"
    );
    server.kill();

    let (mut server, api) = studio.up(&["friends", &studio.llm()]).await;
    let estimate = send(&api, Method::POST, "/api/draft-estimates", payload.clone())
        .await
        .expect(200);
    assert_eq!(estimate["expected"]["calls"], PARTS);
    studio.stall_after(3);
    send(&api, Method::POST, "/api/drafts", payload.clone())
        .await
        .expect(201);
    studio.wait_for_calls(4).await;
    send(&api, Method::POST, &run, json!({})).await.expect(409);
    let other = send(&api, Method::POST, "/api/draft-estimates", payload)
        .await
        .expect(200);
    assert_eq!(other["name"], format!("{NAME}-2"));
    server.kill();

    let (_server, api) = studio.up(&["friends", &studio.llm()]).await;
    assert_eq!(
        draft_when(&api, "stopped").await["expected"]["calls"],
        PARTS - 3
    );
    send(&api, Method::POST, &run, json!({})).await.expect(200);
    assert_eq!(draft_when(&api, "done").await["spent"]["calls"], PARTS);
    api.get(&format!("/api/worlds/{NAME}")).await.expect(200);

    let path = format!("/api/world-files/{NAME}");
    let file = api.get(&path).await.expect(200);
    let edited = format!("# Mine.\n{}", file["text"].as_str().unwrap());
    let checked = send(
        &api,
        Method::POST,
        &format!("{path}/check"),
        json!({ "text": edited }),
    )
    .await
    .expect(200);
    assert_ne!(checked["solution"], json!([]));
    send(
        &api,
        Method::PUT,
        &path,
        json!({ "text": edited, "version": file["version"] }),
    )
    .await
    .expect(200);
    let refused = send(&api, Method::POST, &run, json!({ "redo": ["truth"] })).await;
    assert_eq!(refused.expect(409)["code"], "edited_since_draft");

    send(
        &api,
        Method::POST,
        &run,
        json!({ "redo": ["truth"], "replaceEdits": true }),
    )
    .await
    .expect(200);
    draft_when(&api, "done").await;
    assert_eq!(
        api.get(&format!("{path}/versions/2")).await.expect(200)["text"],
        edited
    );
    send(&api, Method::DELETE, &path, json!({}))
        .await
        .expect(204);
    assert_eq!(api.get("/api/drafts").await.expect(200)["items"], json!([]));
}

#[tokio::test]
async fn a_locked_part_can_be_unlocked() {
    let studio = Studio::new().await;
    let (_server, api) = studio.up(&["friends", &studio.llm()]).await;
    send(
        &api,
        Method::POST,
        "/api/drafts",
        json!({ "text": KEEPERS }),
    )
    .await
    .expect(201);
    draft_when(&api, "done").await;

    let path = format!("/api/drafts/{NAME}");
    for (method, is_locked) in [(Method::PUT, true), (Method::DELETE, false)] {
        let draft = send(&api, method, &format!("{path}/locks/setting"), json!({})).await;
        assert_eq!(draft.expect(200)["parts"][0]["locked"], is_locked);
    }
}

#[tokio::test]
async fn discarding_a_draft_keeps_its_world() {
    let studio = Studio::new().await;
    let (_server, api) = studio.up(&["friends", &studio.llm()]).await;
    send(
        &api,
        Method::POST,
        "/api/drafts",
        json!({ "text": KEEPERS }),
    )
    .await
    .expect(201);
    draft_when(&api, "done").await;

    let path = format!("/api/drafts/{NAME}");
    send(&api, Method::DELETE, &path, json!({}))
        .await
        .expect(204);
    api.get(&path).await.expect(404);
    api.get(&format!("/api/world-files/{NAME}"))
        .await
        .expect(200);
}
