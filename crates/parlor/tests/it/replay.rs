//! A recorded run is replayed byte for byte, without any model.

use crate::cli::{dir, parlor, text};
use crate::server::{DEADLINE, Server};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::time::Instant;

const PLAY: [&str; 7] = [
    "play", "friends", "--seed", "7", "--format", "jsonl", "--record",
];

fn lines(dir: &Path, args: &[&str]) -> Vec<String> {
    let output = parlor(dir, args);
    assert!(output.status.success(), "{}", text(&output.stderr));
    text(&output.stdout).lines().map(str::to_owned).collect()
}

fn recorded(dir: &Path) -> Vec<String> {
    lines(dir, &[&PLAY[..], &["run.jsonl"]].concat())
}

fn error_of(dir: &Path, args: &[&str]) -> String {
    let output = parlor(dir, args);
    assert_eq!(output.status.code(), Some(2));
    text(&output.stderr)
}

/// `CONVERSATION:ORDER` of a printed message.
fn place(line: &str) -> String {
    let message: serde_json::Value = serde_json::from_str(line).unwrap();
    let conversation = message["conversationId"].as_str().unwrap();
    format!("{conversation}:{}", message["order"])
}

fn is_line(line: &&String) -> bool {
    line.contains("\"kind\":\"line\"")
}

#[test]
fn a_recorded_run_is_replayed_to_the_byte() {
    let dir = dir();
    let run = recorded(dir.path());
    assert!(run.len() >= 10);
    let replay = ["replay", "run.jsonl", "--format", "jsonl"];
    assert_eq!(lines(dir.path(), &replay), run);
    let plain = lines(dir.path(), &PLAY[..6]);
    assert_eq!(plain, run, "recording changes nothing");
}

#[test]
fn an_interrupted_run_resumes_with_the_same_result() {
    let dir = dir();
    let run = recorded(dir.path());
    let whole = fs::read(dir.path().join("run.jsonl")).unwrap();
    let entries: Vec<_> = whole.split_inclusive(|byte| *byte == b'\n').collect();
    for (kept, torn) in [(1, 0), (2, 10), (5, 0), (9, 40), (entries.len() - 1, 7)] {
        let mut part = entries[..kept].concat();
        part.extend(entries.get(kept).map_or(&[][..], |entry| &entry[..torn]));
        fs::write(dir.path().join("part.jsonl"), part).unwrap();
        let resume = ["replay", "part.jsonl", "--resume", "--format", "jsonl"];
        if kept > 1 {
            assert_eq!(
                lines(dir.path(), &resume),
                run,
                "{kept} entries and {torn} bytes"
            );
            let file = fs::read(dir.path().join("part.jsonl")).unwrap();
            assert!(file == whole, "the file is as if nothing had happened");
        } else {
            assert!(lines(dir.path(), &resume).is_empty(), "nobody has begun");
        }
    }
}

#[test]
fn a_fork_keeps_the_earlier_lines_and_then_diverges() {
    let dir = dir();
    let run = recorded(dir.path());
    let at = run
        .iter()
        .position(|line| is_line(&line) && line.contains("\"order\":4,"));
    let at = at.unwrap();
    let place = place(&run[at]);
    let until = [
        "replay",
        "run.jsonl",
        "--until",
        &place,
        "--format",
        "jsonl",
    ];
    assert_eq!(lines(dir.path(), &until), run[..=at]);
    let fork = |seed: &str| {
        let args = [
            "replay",
            "run.jsonl",
            "--fork",
            &place,
            "--seed",
            seed,
            "--format",
            "jsonl",
        ];
        lines(dir.path(), &args)
    };
    assert_eq!(fork("7"), run, "the same dice take the same turn");
    let other = fork("8");
    assert_eq!(other[..=at], run[..=at]);
    assert_ne!(other, run);
    assert_eq!(fork("8"), other);
}

#[test]
fn a_recording_contains_its_world() {
    let dir = dir();
    let made = parlor(dir.path(), &["new", "teahouse"]);
    assert!(made.status.success());
    let play = [
        "play",
        "teahouse.toml",
        "--seed",
        "3",
        "--format",
        "jsonl",
        "--record",
        "tea.jsonl",
    ];
    let run = lines(dir.path(), &play);
    fs::remove_file(dir.path().join("teahouse.toml")).unwrap();
    let replay = ["replay", "tea.jsonl", "--format", "jsonl"];
    assert_eq!(lines(dir.path(), &replay), run);
}

#[test]
fn a_mismatch_with_the_recording_is_reported() {
    let dir = dir();
    recorded(dir.path());
    let path = dir.path().join("run.jsonl");
    let whole = text(&fs::read(&path).unwrap());
    let replay = ["replay", "run.jsonl"];

    fs::write(
        &path,
        whole.replacen("\"sentiment\":", "\"sentiment\":0.1234,\"x\":", 1),
    )
    .unwrap();
    assert!(error_of(dir.path(), &replay).contains("comes out differently: sentiment is"));
    fs::write(&path, whole.replacen("\"prompt\"", "\"prompts\"", 1)).unwrap();
    assert!(error_of(dir.path(), &replay).contains("line 3 of the recording"));
    let order = whole.replacen("\"order\":2,", "\"order\":3,", 1);
    fs::write(&path, order).unwrap();
    assert!(error_of(dir.path(), &replay).contains("comes out differently: order is 2"));
    let lenient = ["replay", "run.jsonl", "--lenient"];
    assert!(parlor(dir.path(), &lenient).status.success());
    fs::write(
        &path,
        whole.replacen("{\"recording\":", "{\"recording\":9", 1),
    )
    .unwrap();
    assert!(error_of(dir.path(), &replay).contains("version 9"));
    fs::write(&path, "hello\n").unwrap();
    assert!(error_of(dir.path(), &replay).contains("not a recording"));
    fs::write(&path, vec![b'x'; 1 << 20]).unwrap();
    assert!(error_of(dir.path(), &replay).contains("not a recording"));
    fs::write(&path, &whole).unwrap();
    let unknown = ["replay", "run.jsonl", "--until", "nobody:1"];
    assert!(error_of(dir.path(), &unknown).contains("no message 'nobody:1'"));
    let again = [&PLAY[..], &["run.jsonl"]].concat();
    assert!(error_of(dir.path(), &again).contains("is there already"));
}

#[test]
fn a_servers_recording_can_only_be_continued_with_the_same_store() {
    let dir = dir();
    let file = dir.path().join("run.jsonl");
    let size = || fs::metadata(&file).map_or(0, |file| file.len());
    let talk = || {
        let up = ["friends", "--record=run.jsonl", "--data-dir=one"];
        let server = Server::start(dir.path(), &up);
        let before = size();
        server.ask("POST", "/api/worlds/friends/conversations", "{}");
        let began = Instant::now();
        while size() == before {
            assert!(began.elapsed() < DEADLINE, "the talk is recorded");
            std::thread::yield_now();
        }
    };
    talk();
    let before = fs::read(&file).unwrap();
    let up = [
        "up",
        "friends",
        "--record=run.jsonl",
        "--listen=127.0.0.1:0",
        "--data-dir=another",
    ];
    assert!(error_of(dir.path(), &up).contains("holds a run of another store"));
    assert!(fs::read(&file).unwrap() == before);
    talk();
}

#[test]
fn a_recording_that_cannot_be_written_gives_its_reason_once() {
    let dir = dir();
    let played = parlor(
        dir.path(),
        &["play", "friends", "--record", "missing/run.jsonl"],
    );
    let error = text(&played.stderr);
    assert_eq!(error.matches("os error").count(), 1, "{error}");
}

#[test]
fn a_recording_with_a_byte_order_mark_is_replayed_like_the_original() {
    let dir = dir();
    let played = parlor(dir.path(), &["play", "--record", "run.jsonl"]);
    assert!(played.status.success());
    let path = dir.path().join("run.jsonl");
    let marked = format!("\u{feff}{}", fs::read_to_string(&path).unwrap());
    let utf_16 = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();

    for bytes in [utf_16, marked.into_bytes()] {
        fs::write(&path, bytes).unwrap();
        let replayed = parlor(dir.path(), &["replay", "run.jsonl"]);
        assert_eq!(text(&replayed.stdout), text(&played.stdout));
    }
}

/// Plays a conversation of the Friends in which every line is passed on if it can be. Returns its messages, and how many of its
/// threads are between two who have one already.
fn played_with_much_gossip(dir: &Path, pace: &str) -> (Vec<String>, usize) {
    lines(dir, &["new", "copy", "--copy", "friends"]);
    let file = dir.join("copy/copy.toml");
    let world = fs::read_to_string(&file)
        .unwrap()
        .replace("probability = 0.10", "probability = 1")
        .replace("max = 10", "max = 6");
    fs::write(file, world).unwrap();

    let play = ["play", "copy/copy.toml", "--seed=7", "--format=jsonl"];
    let run = lines(dir, &[&play[..], &[pace, "--record=run.jsonl"]].concat());
    let pairs: Vec<BTreeSet<String>> = run
        .iter()
        .filter(is_line)
        .map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap())
        .filter(|line| line["order"] == 1)
        .map(|line| BTreeSet::from([line["from"].to_string(), line["to"][0].to_string()]))
        .collect();
    assert!(pairs.len() >= 6, "four Friends are six pairs");
    (run, pairs.len() - BTreeSet::from_iter(&pairs).len())
}

#[test]
fn nobody_confides_in_somebody_with_whom_they_are_talking_and_that_is_replayed() {
    let dir = dir();
    let (run, repeated) = played_with_much_gossip(dir.path(), "--pace=1s");
    assert_eq!(repeated, 0);
    let replay = ["replay", "run.jsonl", "--format", "jsonl"];
    assert_eq!(lines(dir.path(), &replay), run);
}

#[test]
fn a_replay_has_the_recorded_confidants_even_if_they_were_talking_already() {
    let dir = dir();
    let (run, repeated) = played_with_much_gossip(dir.path(), "--pace=0");
    assert!(repeated > 0);

    // With a pause in its header, it is like a recording from before the rule. All of its times are in its entries.
    let file = dir.path().join("run.jsonl");
    let recording = fs::read_to_string(&file).unwrap();
    let paced = recording.replacen("\"paceMicros\":0", "\"paceMicros\":1", 1);
    assert_ne!(paced, recording);
    fs::write(file, paced).unwrap();
    let replay = ["replay", "run.jsonl", "--format", "jsonl"];
    assert_eq!(lines(dir.path(), &replay), run);
}
