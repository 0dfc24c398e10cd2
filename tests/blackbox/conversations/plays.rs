//! `parlor play` in every bundled world.

use parlor_blackbox::{command, ended};
use serde_json::Value;
use std::collections::HashSet;

async fn play(words: &str) -> String {
    let dir = tempfile::tempdir().unwrap();
    let mut play = command(dir.path());
    play.arg("play").args(words.split(' '));
    ended(play).await.well()
}

/// The words of a line, or the scene of a move.
fn text_of(json: &str) -> String {
    let said: Value = serde_json::from_str(json).unwrap();
    let text = said["text"].as_str().or(said["scene"].as_str());
    text.unwrap().to_owned()
}

#[tokio::test]
async fn a_play_ends_and_repeats_none_of_its_first_lines() {
    for world in [
        "friends",
        "companions",
        "chatlings",
        "chatter",
        "hogwarts",
        "hogwarts --from ron",
    ] {
        for seed in [4, 14] {
            let words = format!("{world} --seed {seed} --format jsonl");
            let transcript = play(&words).await;
            let first: Vec<_> = transcript.lines().take(24).map(text_of).collect();
            let different: HashSet<_> = first.iter().collect();
            assert!(first.len() > 5, "{words}: {transcript}");
            assert_eq!(different.len(), first.len(), "{words}: {first:#?}");
        }
    }
}

#[tokio::test]
async fn a_play_shows_what_its_world_is_about_and_is_reproducible() {
    for (words, part) in [
        ("hogwarts --seed 7", "Sent To: "),
        ("chatter --seed 7 --format jsonl", "\"feed\""),
        ("chatter --seed 7", "the end, after"),
    ] {
        let transcript = play(words).await;
        assert!(transcript.contains(part), "{words}: {transcript}");
        assert_eq!(play(words).await, transcript, "{words}");
    }
}
