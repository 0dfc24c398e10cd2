//! The binary with a language model that fails: a real provider's API, served by this test.

use crate::ross_to_rachel;
use futures::StreamExt;
use futures::stream;
use parlor_blackbox::{Api, Scratch, Server, Setting, Signed, command, repeats, until, within};
use parlor_fake_provider::{FAKE_KEY, FakeProvider, Fault, Script};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};
use std::io::{BufRead, BufReader};
use std::process::{Child, Stdio};
use std::time::Duration;

/// Lines of a conversation.
const LINES: usize = 10;
/// How long a run of thousands of lines may take on a busy machine.
const LONG: Duration = Duration::from_secs(280);

/// A server whose characters speak through `provider`.
struct Stage {
    scratch: Scratch,
    provider: FakeProvider,
    settings: String,
}

impl Stage {
    /// `settings` go into `parlor.toml`, `llm` into the world's `[llm]`.
    async fn new(settings: &str, llm: &str) -> Self {
        let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
        let file = &scratch.world.source;
        let world = std::fs::read_to_string(file).unwrap();
        let model = format!(
            "[dialects.model]\nkind = \"llm\"\nfallback = \"talk\"\n\n[llm]\n{llm}\n\n[[characters]]"
        );
        let world = world
            .replace("dialect = \"talk\"", "dialect = \"model\"")
            .replacen("[[characters]]", &model, 1)
            .replace("probability = 0.25", "probability = 0.0");
        std::fs::write(file, world).unwrap();
        let provider = FakeProvider::start().await;
        provider.reply_counting("Could this be any more of a line than number {}?");
        let spec = provider.spec(Provider::OpenAi, "gpt-test");
        let settings = format!("llm = \"{spec}\"\n{settings}\n");
        std::fs::write(scratch.dir().join("parlor.toml"), &settings).unwrap();
        std::fs::write(
            scratch.dir().join(".env"),
            format!("OPENAI_API_KEY={FAKE_KEY}\n"),
        )
        .unwrap();
        Self {
            scratch,
            provider,
            settings,
        }
    }

    async fn up(&self) -> Server {
        assert!(!self.settings.is_empty());
        self.scratch.up(&["--pace", "0", "--quiet"]).await
    }

    /// Starts this many conversations, a few at a time.
    async fn talk(&self, api: &Api, conversations: usize) {
        let world = &self.scratch.world.name;
        stream::iter(0..conversations)
            .for_each_concurrent(16, |_| async {
                api.start(world, &json!({})).await;
            })
            .await;
    }

    async fn until_over(&self, what: &str) {
        within(LONG, what, || async {
            self.scratch.is_over().await.unwrap().then_some(())
        })
        .await;
    }

    /// Today's figures of the world (null before the first are written), and its budget.
    async fn usage(&self, api: &Api) -> (Value, Value) {
        let path = format!("/api/usage?world={}&days=1", self.scratch.world.name);
        let report = api.get(&path).await.expect(200);
        let first = |list: &str| report[list].get(0).cloned().unwrap_or_default();
        (first("items"), first("budgets"))
    }

    async fn fallbacks(&self, api: &Api) -> usize {
        let path = format!("/api/worlds/{}/messages?limit=200", self.scratch.world.name);
        let said = api.all(&path, "cursor").await;
        said.iter().filter(|m| m["fallback"] == true).count()
    }
}

/// 30 of 100 requests fail, 10 are never answered, 5 answered with nonsense.
fn moody() -> Script {
    Script::new(7)
        .share(Fault::Status(500), 0.15)
        .share(Fault::RateLimited(None), 0.15)
        .share(Fault::Silence, 0.10)
        .share(Fault::Html, 0.02)
        .share(Fault::Truncated, 0.02)
        .share(Fault::Empty, 0.01)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow: make test-all"]
async fn all_lines_are_finished_despite_a_failing_model() {
    // Only the provider is to make a call fail. The wait for the processor counts against a call's time too, so
    // the timeout is several times what a slow machine needs for all of them.
    const AT_ONCE: usize = 100;
    let conversations = repeats(AT_ONCE, 10 * AT_ONCE);
    let settings =
        format!("llm_timeout = \"5s\"\nllm_attempts_max = 2\nllm_concurrency_max = {AT_ONCE}");
    let stage = Stage::new(&settings, "on_failure = \"fallback\"").await;
    stage.provider.fail(moody());
    let server = stage.up().await;
    let api = server.api().await;
    for _ in 0..conversations / AT_ONCE {
        stage.talk(&api, AT_ONCE).await;
        stage.until_over("every conversation is over").await;
    }

    let tally = stage.scratch.ledger().await.tally();
    let fallbacks = stage.fallbacks(&api).await;
    let lost = conversations * LINES - tally.lines;
    println!(
        "lines {}, lost {lost}, duplicated {}, fallbacks {fallbacks}, requests {}",
        tally.lines,
        tally.duplicates,
        stage.provider.count()
    );
    assert!(tally.is_flawless(), "{tally:?}");
    assert_eq!((lost, tally.conversations), (0, conversations));
    assert!(fallbacks > 0, "some lines failed twice");
    assert!(fallbacks < tally.lines / 2, "most were said by the model");
    until("the books are written", || async {
        stage.usage(&api).await.0["fallbacks"] == fallbacks
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_world_that_waits_for_its_model_says_every_line_without_a_fallback() {
    const CONVERSATIONS: usize = 30;
    let settings = "llm_timeout = \"400ms\"\nllm_attempts_max = 2\nllm_concurrency_max = 64";
    let stage = Stage::new(settings, "on_failure = \"wait\"").await;
    let fails = Script::new(7)
        .share(Fault::Status(503), 0.30)
        .share(Fault::Silence, 0.10);
    stage.provider.fail(fails);
    let server = stage.up().await;
    let api = server.api().await;
    stage.talk(&api, CONVERSATIONS).await;
    stage.until_over("every conversation is over").await;

    let tally = stage.scratch.ledger().await.tally();
    assert!(tally.is_flawless(), "{tally:?}");
    assert_eq!(tally.lines, CONVERSATIONS * LINES);
    assert_eq!(stage.fallbacks(&api).await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_killed_server_loses_no_call_in_flight_and_keeps_to_the_budget() {
    const CONVERSATIONS: usize = 40;
    const LIMIT: u64 = 300;
    let settings = "llm_timeout = \"5s\"\nllm_attempts_max = 1\nllm_concurrency_max = 64";
    let stage = Stage::new(settings, &format!("calls_per_day_max = {LIMIT}")).await;
    stage.provider.set_latency(Duration::from_millis(150));
    let mut server = stage.up().await;
    stage.talk(&server.api().await, CONVERSATIONS).await;
    for _ in 0..3 {
        let before = stage.provider.count();
        until("some calls are in flight", || async {
            stage.provider.running() > 0 && stage.provider.count() > before + 10
        })
        .await;
        server.kill();
        server = stage.up().await;
    }
    stage.until_over("every conversation is over").await;

    let tally = stage.scratch.ledger().await.tally();
    assert!(tally.is_flawless(), "{tally:?}");
    assert_eq!(
        tally.lines,
        CONVERSATIONS * LINES,
        "nothing lost, nothing twice"
    );
    let count = stage.provider.count();
    assert!(count <= LIMIT, "{count} requests, {LIMIT} allowed");
    let api = server.api().await;
    assert!(
        stage.fallbacks(&api).await > 0,
        "the budget was too small for all"
    );
    let (_, budget) = stage.usage(&api).await;
    assert!(
        budget["calls"]["spent"].as_u64().unwrap() >= count,
        "{budget}"
    );
    assert_eq!(budget["calls"]["max"], LIMIT);
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn a_spent_budget_lets_the_line_wait_until_it_is_raised() {
    let settings = "llm_timeout = \"5s\"";
    let llm = "on_failure = \"wait\"\ncalls_per_day_max = 3";
    let stage = Stage::new(settings, llm).await;
    let mut server = stage.up().await;
    let api = server.api().await;
    let id = api
        .start(&stage.scratch.world.name, &ross_to_rachel())
        .await;
    api.until_lines(&id, 3).await;
    until("the next line waits", || async {
        stage.scratch.ledger().await.parked == 1
    })
    .await;
    assert_eq!(stage.provider.count(), 3);
    let words = ["usage", "--world", &stage.scratch.world.source];
    let shown = stage.scratch.parlor(&words).await.well();
    assert!(shown.contains("3 of 3 spent, 0 left"), "{shown}");

    server.terminate().await;
    let file = &stage.scratch.world.source;
    let raised = std::fs::read_to_string(file)
        .unwrap()
        .replace("_max = 3", "_max = 300");
    std::fs::write(file, raised).unwrap();
    let server = stage.up().await;
    let api = server.api().await;
    within(Duration::from_secs(60), "the talk goes on", || async {
        (api.conversation(&id).await["status"] == "CLOSED").then_some(())
    })
    .await;
    assert_eq!(api.lines(&id).await.len(), LINES);
    assert_eq!(stage.fallbacks(&api).await, 0);
}

#[tokio::test]
async fn a_call_ends_when_its_conversation_is_closed() {
    let stage = Stage::new("", "").await;
    stage
        .provider
        .fail(Script::new(1).share(Fault::Silence, 1.0));
    let server = stage.up().await;
    let api = server.api().await;
    let talk = api.start(&stage.scratch.world.name, &json!({})).await;
    until("the model is asked", || async {
        stage.provider.running() == 1
    })
    .await;

    let close = format!("/api/conversations/{talk}/close");
    Api::send(api.request(Method::POST, &close))
        .await
        .expect(200);

    until("it is left alone", || async {
        stage.provider.running() == 0
    })
    .await;
    assert!(api.lines(&talk).await.is_empty());
}

/// A play with the highest exchange limit, which would go on for days. What it prints is read on this thread, and the
/// provider answers on another.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_play_ends_when_its_output_is_closed_or_at_the_call_limit() {
    let stage = Stage::new("", "").await;
    let file = &stage.scratch.world.source;
    let world = std::fs::read_to_string(file).unwrap();
    std::fs::write(file, world.replace("max = 10\n", "max = 1000000\n")).unwrap();

    let stopped = stage
        .scratch
        .parlor(&["play", file, "--max-calls", "12"])
        .await;
    assert!(stopped.err.contains("--max-calls"), "{}", stopped.err);
    assert_eq!((stopped.code, stage.provider.count()), (Some(0), 12));

    let play = |format: &str| {
        let mut play = command(&stage.scratch.dir());
        play.args(["play", file, "--format", format]);
        play.stdout(Stdio::piped()).stderr(Stdio::piped());
        play.spawn().unwrap()
    };
    let ended = async |play: Child| {
        let ended = tokio::task::spawn_blocking(|| play.wait_with_output()).await;
        let ended = ended.unwrap().unwrap();
        assert_eq!(ended.status.code(), Some(141), "as other programs end");
        assert!(!String::from_utf8_lossy(&ended.stderr).contains("parlor:"));
        until("the model is left alone", || async {
            stage.provider.running() == 0
        })
        .await;
    };
    for format in ["text", "jsonl"] {
        let mut play = play(format);
        let lines = BufReader::new(play.stdout.take().unwrap()).lines();
        assert_eq!(lines.map_while(Result::ok).take(3).count(), 3);
        ended(play).await;
    }
    stage
        .provider
        .fail(Script::new(1).share(Fault::Silence, 1.0));
    let mut play = play("text");
    until("the model is asked", || async {
        stage.provider.running() == 1
    })
    .await;
    drop(play.stdout.take());
    ended(play).await;
}

#[tokio::test]
async fn a_conversation_and_its_gossip_are_charged_to_the_starter_and_never_wait_for_their_budget()
{
    for (budget, is_enough) in [(1_000_000, true), (5, false)] {
        let settings = format!("[limits]\ntokens_per_person_day = {budget}");
        let stage = Stage::new(&settings, "on_failure = \"wait\"").await;
        let file = &stage.scratch.world.source;
        let world = std::fs::read_to_string(file).unwrap();
        let gossipy = "[mechanics.gossip]\nprobability = 0.3";
        let world = world.replace("[mechanics.gossip]\nprobability = 0.0", gossipy);
        assert!(world.contains(gossipy));
        std::fs::write(file, world).unwrap();
        let server = stage.up().await;
        let api = server.api().await;
        let ann = Signed::up(&api, "ann").await;
        let path = format!("/api/worlds/{}/conversations", stage.scratch.world.name);

        let start = api.request(Method::POST, &path).json(&ross_to_rachel());
        Api::send(start.bearer_auth(&ann.token)).await.expect(202);
        stage.until_over("the conversation ends").await;

        let requests = stage.provider.requests().into_iter();
        let calls = requests
            .filter(|asked| asked.body["messages"].is_array())
            .count();
        assert_eq!(calls > 1, is_enough, "{calls} calls");
        until("she has paid every call", || async {
            ann.get(&api, "/me/usage").await.expect(200)["items"][0]["calls"] == calls
        })
        .await;
    }
}
