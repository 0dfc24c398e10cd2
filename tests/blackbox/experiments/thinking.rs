//! Crowds in which a language model decides for some accounts, tested with a model that counts its
//! calls.

use super::{parlor, root};
use parlor_blackbox::{Ended, command, until};
use parlor_fake_provider::{FAKE_KEY, FakeProvider, Fault, RecordedRequest};
use parlor_llm::Provider;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::process::Stdio;
use std::time::Duration;
use tempfile::TempDir;

/// Most calls in flight at once.
const AT_ONCE: usize = 4;

/// The example's town in a directory, with a model of its own.
pub(super) struct ThinkingTown {
    dir: TempDir,
    pub(super) model: FakeProvider,
    pub(super) llm: String,
}

/// The model's answer, which depends only on the question.
fn reply(asked: &RecordedRequest) -> String {
    let number = asked.user.bytes().map(usize::from).sum::<usize>();
    let reply = if asked.user.contains("Your timeline") {
        let deed = ["repost", "repost", "reply"][number % 3];
        json!({ "actions": [{ "post": 1, "do": deed, "text": "=1+1" }] })
    } else if asked.user.contains("whole number") {
        json!({ "answer": number % 5 + 1 })
    } else {
        json!({ "text": format!("Words, {number} of them.") })
    };
    reply.to_string()
}

impl ThinkingTown {
    pub(super) async fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let model = FakeProvider::start().await;
        for file in ["town.toml", "town-people.csv", "town-follows.csv"] {
            fs::copy(
                root().join("examples/experiments").join(file),
                dir.path().join(file),
            )
            .unwrap();
        }
        fs::write(
            dir.path().join("parlor.toml"),
            format!("llm_concurrency_max = {AT_ONCE}\n"),
        )
        .unwrap();
        fs::write(
            dir.path().join(".env"),
            format!("OPENAI_API_KEY={FAKE_KEY}\n"),
        )
        .unwrap();
        model.reply_with(reply);
        let llm = format!("--llm=openai:mock@{}", model.url(Provider::OpenAi));
        Self { dir, model, llm }
    }

    fn args<'a>(&'a self, more: &[&'a str]) -> Vec<&'a str> {
        [
            &["experiment", "run", "town.toml", "--json", &self.llm],
            more,
        ]
        .concat()
    }

    pub(super) async fn run(&self, more: &[&str]) -> Ended {
        parlor(self.dir.path(), &self.args(more)).await
    }

    pub(super) async fn summary(&self, more: &[&str]) -> Value {
        self.run(more).await.json_lines().remove(0)
    }

    pub(super) fn change(&self, file: &str, from: &str, to: &str) {
        let path = self.dir.path().join(file);
        let text = self.text(file);
        assert!(text.contains(from), "{from}");
        fs::write(path, text.replace(from, to)).unwrap();
    }

    pub(super) fn text(&self, file: &str) -> String {
        fs::read_to_string(self.dir.path().join(file)).unwrap()
    }

    fn results(&self, out: &str) -> BTreeMap<String, String> {
        let names = fs::read_dir(self.dir.path().join(out))
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap());
        names
            .map(|name| (name.clone(), self.text(&format!("{out}/{name}"))))
            .collect()
    }

    /// How many calls there were beyond one for each repetition and prompt.
    fn asked_again(&self) -> usize {
        let question = |line| {
            let reply: Value = serde_json::from_str(line).unwrap();
            ["seed", "system", "prompt"].map(|key| reply[key].to_string())
        };
        let replies = self.text("town/replies.jsonl");
        self.model.requests().len() - BTreeSet::from_iter(replies.lines().map(question)).len()
    }

    pub(super) fn manifest(&self, out: &str) -> Value {
        serde_json::from_str(&self.text(&format!("{out}/manifest.json"))).unwrap()
    }

    /// Begins a run, and sends it a signal once the model has been asked 50 times more.
    async fn interrupt(&self, signal: Signal, more: &[&str]) -> Option<i32> {
        let before = self.model.count();
        self.model.set_latency(Duration::from_millis(40));
        let mut parlor = command(self.dir.path());
        let mut child = parlor
            .args(self.args(more))
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        until("the model is asked", || async {
            self.model.count() >= before + 50
        })
        .await;
        kill_process(Pid::from_child(&child), signal).unwrap();
        self.model.set_latency(Duration::ZERO);
        tokio::task::spawn_blocking(move || child.wait().unwrap().code())
            .await
            .unwrap()
    }
}

#[tokio::test]
async fn a_stopped_or_killed_run_resumes_to_the_same_bytes_without_repeating_calls() {
    let town = ThinkingTown::new().await;
    town.change("town.toml", "repeats = 3", "repeats = 8");
    assert_eq!(town.interrupt(Signal::TERM, &[]).await, Some(1));
    assert!(town.text("town/manifest.json").contains("interrupted"));
    assert_eq!(town.interrupt(Signal::KILL, &["--resume"]).await, None);
    let torn = town.text("town/replies.jsonl") + "{\"key\":\"00";
    fs::write(town.dir.path().join("town/replies.jsonl"), torn).unwrap();
    town.summary(&["--resume"]).await;
    // Only the calls that were in flight at the kill are repeated.
    assert!(town.asked_again() <= AT_ONCE, "{}", town.asked_again());
    town.summary(&["--out=whole", "--threads=1"]).await;
    let resumed = town.results("town");
    let whole = town.results("whole");
    // If midnight has passed, the files that have dates differ.
    let is_same_day = town.manifest("town")["calls"] == town.manifest("whole")["calls"];
    for (name, text) in whole
        .iter()
        .filter(|(name, _)| is_same_day || name.ends_with(".csv"))
    {
        assert!(resumed[name] == *text, "{name}");
    }
    assert!(town.text("town/decisions.csv").contains(",'=1+1\n"));
}

#[tokio::test]
async fn a_changed_intervention_asks_only_what_changed() {
    let town = ThinkingTown::new().await;
    let first = town.summary(&[]).await["asked"]["calls"].as_u64().unwrap();
    assert_eq!(town.summary(&["--resume"]).await["asked"]["calls"], 0);
    assert_eq!(
        town.summary(&["--out=other", "--replies=town"]).await["asked"]["calls"],
        0
    );
    assert!(town.results("town") == town.results("other"));
    town.change("town.toml", "passed_on = 3", "passed_on = 1");
    let again = town.summary(&["--resume"]).await["asked"]["calls"]
        .as_u64()
        .unwrap();
    assert!(again > 0 && again < first / 2, "{again} of {first}");
    assert_eq!((town.model.count(), town.asked_again()), (first + again, 0));
}

#[tokio::test]
async fn an_estimate_makes_no_calls_and_is_close_to_the_real_usage() {
    let town = ThinkingTown::new().await;
    let estimate = town.summary(&["--estimate"]).await;
    assert_eq!(town.model.count(), 0);
    assert!(!town.dir.path().join("town").exists());
    let number = |key: &str| estimate[key].as_f64().unwrap();
    assert!(
        (number("cost") - (number("tokens_in") * 0.1 + number("tokens_out") * 0.4) / 1e6).abs()
            < 1e-9
    );
    let calls = town.summary(&[]).await["asked"]["calls"].as_f64().unwrap();
    assert!(
        (0.7..1.4).contains(&(number("calls") / calls)),
        "{estimate} {calls}"
    );
    assert_eq!(town.summary(&["--estimate", "--resume"]).await["calls"], 0);
}

#[tokio::test]
async fn a_cap_stops_a_run_cleanly_and_still_applies_after_a_resume() {
    let town = ThinkingTown::new().await;
    for more in [&["--max-calls=40"][..], &["--max-calls=40", "--resume"]] {
        let ended = town.run(more).await;
        assert_eq!(
            (ended.code, town.model.count()),
            (Some(1), 40),
            "{}",
            ended.err
        );
        assert!(
            ended.err.contains("the cap of 40 calls is reached") && ended.err.contains("--resume")
        );
        assert!(town.text("town/manifest.json").contains("\"stopped\""));
        assert!(town.text("town/answers.csv").lines().count() > 16);
    }
    let spent = || {
        let replies = town.text("town/replies.jsonl");
        let replies = replies
            .lines()
            .map(|line| serde_json::from_str::<Value>(line).unwrap());
        let cost = |one: Value| {
            one["tokens_in"].as_f64().unwrap() * 1e-7 + one["tokens_out"].as_f64().unwrap() * 4e-7
        };
        replies.map(cost).sum::<f64>()
    };
    // The budget allows a few calls, the longest of which costs 0.00028.
    let before = spent();
    let cap = spent() + 0.0004;
    let ended = town.run(&[&format!("--max-cost={cap}"), "--resume"]).await;
    assert_eq!(ended.code, Some(1));
    assert!(before < spent() && spent() <= cap, "{before} {}", spent());
    assert_eq!(town.summary(&["--resume"]).await["stopped"], Value::Null);
    assert_eq!(town.asked_again(), 0);
}

#[tokio::test]
async fn a_failing_model_stops_the_run_and_nonsense_replies_are_reported() {
    let town = ThinkingTown::new().await;
    town.model.fail_where(|_| Some(Fault::Status(401)));
    let ended = town.run(&[]).await;
    assert!(
        ended.code == Some(2) && ended.err.contains("--resume"),
        "{}",
        ended.err
    );
    town.model.fail_where(|_| None);
    town.model.reply_with(|_| "{ well".to_owned());
    let ended = town.run(&["--resume"]).await;
    assert!(
        ended.code == Some(0) && ended.err.contains("replies could not be read"),
        "{}",
        ended.err
    );
}

#[tokio::test]
async fn bad_profiles_are_reported_before_any_call() {
    let town = ThinkingTown::new().await;
    town.change("town-people.csv", "bruno,", "ada,");
    let ended = town.run(&[]).await;
    assert_eq!((ended.code, town.model.count()), (Some(1), 0));
    assert!(
        ended
            .err
            .contains("town-people.csv:3:1: 'ada' is there twice"),
        "{}",
        ended.err
    );
    assert!(
        ended
            .err
            .contains("town-follows.csv:7:1: 'bruno' has no profile"),
        "{}",
        ended.err
    );
}

#[tokio::test]
async fn an_interview_questions_an_account_as_it_was_at_that_time() {
    let town = ThinkingTown::new().await;
    town.summary(&["--seed=3"]).await;
    for (at, has_heard) in [("--at=30m", false), ("--at=12h", true)] {
        let before = town.model.count();
        let args = [
            "experiment",
            "interview",
            "town.toml",
            &town.llm,
            "--who=Carla",
            "--run=2",
            at,
            "What is new?",
        ];
        let printed = parlor(town.dir.path(), &args).await.well();
        assert!(
            printed.starts_with("What is new?\n  carla: Words, "),
            "{printed}"
        );
        let asked = town.model.requests().pop().unwrap();
        assert_eq!(town.model.count(), before + 1);
        assert!(asked.system.contains("Mother of twins"));
        assert_eq!(
            asked.user.contains("makes you forget names"),
            has_heard,
            "{}",
            asked.user
        );
    }
    assert_eq!(town.text("town/interviews.csv").lines().count(), 3);
}

#[tokio::test]
async fn each_repetition_makes_its_own_calls_unless_the_results_are_from_an_older_version() {
    let town = ThinkingTown::new().await;
    town.change("town.toml", "share = 0.5", "share = 0.0");
    town.change("town.toml", r#"["0", "12h"]"#, r#"["0"]"#);
    assert_eq!(town.summary(&[]).await["asked"]["calls"], 3 * 16);
    assert!(town.manifest("town")["calls"][0]["date"].is_string());
    let old = json!({ "key": "0", "model": "m", "system": "", "prompt": "", "reply": "", "tokens_in": 1, "tokens_out": 1 });
    fs::write(
        town.dir.path().join("town/replies.jsonl"),
        format!("{old}\n"),
    )
    .unwrap();
    assert_eq!(town.summary(&["--resume"]).await["asked"]["calls"], 16);
    assert!(
        town.text("town/report.html")
            .contains("repetitions shared them")
    );
}

#[tokio::test]
async fn a_long_tracked_post_is_refused_or_shown_whole() {
    let town = ThinkingTown::new().await;
    let ending = " And so they say, again and again.".repeat(50) + " The water is SAFE";
    town.change(
        "town.toml",
        "forget names.",
        &format!("forget names.{ending}"),
    );
    let checked = parlor(town.dir.path(), &["check", "town.toml"]).await;
    assert_eq!(checked.code, Some(1));
    assert_eq!((town.run(&[]).await.code, town.model.count()), (Some(1), 0));

    let (_, remedy) = checked.err.split_once("(write ").unwrap();
    let (setting, _) = remedy.split_once(" under").unwrap();
    town.change("town.toml", "calls_max = 2_000", setting);
    town.change(
        "town.toml",
        "repost = 0.2",
        "repost = 0.2\nposts_per_hour = 2",
    );
    let ended = town.run(&["--repeats=1"]).await;
    assert!(
        ended.err.contains("raise 'prompt_tokens_max'"),
        "{}",
        ended.err
    );
    assert!(town.text("town/report.html").contains("Posts shortened"));

    let mut showing = town.model.requests();
    showing.retain(|asked| asked.user.contains("They say the"));
    assert!(!showing.is_empty());
    assert!(showing.iter().all(|asked| asked.user.contains(&ending)));
}

#[tokio::test]
async fn the_results_record_the_settings_that_were_sent() {
    let mut town = ThinkingTown::new().await;
    let key = format!("ANTHROPIC_API_KEY={FAKE_KEY}\n");
    fs::write(town.dir.path().join(".env"), key).unwrap();
    town.llm = format!(
        "--llm=anthropic:mock@{}",
        town.model.url(Provider::Anthropic)
    );
    let sweep = r#""interventions.correction.at" = ["never", "0"]"#;
    town.change("town.toml", sweep, r#""thinking.temperature" = [1.0, 1.8]"#);

    let warning = "don't differ in what the model is sent";
    assert!(town.run(&["--estimate"]).await.err.contains(warning));
    town.summary(&["--repeats=1"]).await;
    let sent = town.model.requests().into_iter();
    let sent =
        sent.map(|asked| ["temperature", "max_tokens"].map(|key| asked.body[key].to_string()));
    let replies = town.text("town/replies.jsonl");
    let recorded = replies.lines().map(|line| {
        let reply: Value = serde_json::from_str(line).unwrap();
        ["temperature", "tokens_out_max"].map(|key| reply[key].to_string())
    });
    assert_eq!(BTreeSet::from_iter(sent), BTreeSet::from_iter(recorded));

    let replayed = town
        .run(&["--repeats=1", "--replies=town", "--out=again"])
        .await;
    assert!(replayed.err.contains(warning), "{}", replayed.err);
    assert_eq!(
        town.manifest("again")["conditions"][1]["calls"][0]["temperature"],
        1.0
    );
    assert!(
        town.text("again/report.html")
            .contains("is sent to anthropic:mock as 1.")
    );
}
