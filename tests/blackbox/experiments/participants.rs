//! People who take part in an experiment, on its page.

use super::parlor;
use parlor_blackbox::command;
use std::fs;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::Stdio;

const FILE: &str = r#"
experiment = { name = "live", hours = 6 }
follows = { file = "follows.csv" }
feed = { by = "time", reads_per_hour = 2, posts_per_hour = 0, repost = 0 }
participants = { accounts = ["bo"], wait = "5m" }
posts = [{ name = "news", who = "ann", text = "<script>alert(1)</script>" }]
survey = [{ name = "end", at = ["6h"], only_thinking = true, questions = [{ name = "trust", text = "Do you?", scale = [1, 5] }] }]
"#;

fn write(dir: &Path, file: &str) {
    fs::write(dir.join("live.toml"), file).unwrap();
    fs::write(dir.join("follows.csv"), "source,target\nbo,ann\ncy,bo\n").unwrap();
}

#[tokio::test]
async fn a_person_passes_a_post_on_and_answers_and_is_not_asked_again() {
    parlor_llm::install_tls();
    let dir = tempfile::tempdir().unwrap();
    write(dir.path(), FILE);
    let mut parlor_run = command(dir.path());
    let mut child = parlor_run
        .args(["experiment", "run", "live.toml"])
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap())
        .lines()
        .map(Result::unwrap);
    let link = lines
        .find_map(|line| Some(line.strip_prefix("participant 1: ")?.to_owned()))
        .unwrap();
    let client = reqwest::Client::new();
    let send = async |form: &'static str| {
        let request = client
            .post(&link)
            .header("content-type", "application/x-www-form-urlencoded");
        request
            .body(form)
            .send()
            .await
            .unwrap()
            .text()
            .await
            .unwrap()
    };
    assert_eq!(
        client
            .get(format!("{link}0"))
            .send()
            .await
            .unwrap()
            .status(),
        404
    );
    let timeline = client
        .get(&link)
        .send()
        .await
        .unwrap()
        .text()
        .await
        .unwrap();
    assert!(
        timeline.contains("You are bo") && timeline.contains("&lt;script&gt;"),
        "{timeline}"
    );
    assert!(
        send("question=1&repost-0=on&reply-0=Really%3F")
            .await
            .contains("Do you?")
    );
    // A form that is sent twice, and an answer beside the scale, count for nothing.
    assert!(send("question=1&text=1").await.contains("Do you?"));
    assert!(
        send("question=2&text=9")
            .await
            .contains("Please give an answer")
    );
    assert!(
        send("question=2&text=4")
            .await
            .contains("The experiment is over")
    );
    assert!(child.wait().unwrap().success());
    let table =
        |name: &str| fs::read_to_string(dir.path().join(format!("live/{name}.csv"))).unwrap();
    let before = ["events", "decisions", "answers"].map(table);
    assert!(before[0].contains(",saw,cy,bo,news\n"), "{}", before[0]);
    assert!(
        before[1].contains(",bo,person,reply,ann,news,,Really?\n"),
        "{}",
        before[1]
    );
    assert!(
        before[2].ends_with(",bo,everybody,trust,person,answered,4,4\n"),
        "{}",
        before[2]
    );
    let _ = parlor(dir.path(), &["experiment", "run", "live.toml", "--resume"])
        .await
        .well();
    assert_eq!(["events", "decisions", "answers"].map(table), before);
}

#[tokio::test]
async fn an_absent_participant_delays_nobody_for_long() {
    let dir = tempfile::tempdir().unwrap();
    write(dir.path(), &FILE.replace("5m", "0.1s"));
    let ended = parlor(dir.path(), &["experiment", "run", "live.toml"]).await;
    assert!(
        ended
            .err
            .contains("2 questions to participants got no answer"),
        "{}",
        ended.err
    );
    assert_eq!(ended.code, Some(0));
}
