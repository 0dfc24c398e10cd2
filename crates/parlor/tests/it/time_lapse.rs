//! `parlor play --hours`: a whole world on a simulated clock.

use crate::cli::{dir, parlor, text};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The transcript and the totals.
fn play(args: &str) -> (String, String) {
    let args = format!("play --format jsonl {args}");
    let output = parlor(dir().path(), &args.split(' ').collect::<Vec<_>>());
    assert!(output.status.success(), "{}", text(&output.stderr));
    (text(&output.stdout), text(&output.stderr))
}

fn lines(transcript: &str) -> Vec<Value> {
    let lines = transcript.lines();
    lines
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

#[test]
fn a_simulated_day_has_complete_conversations_at_all_hours() {
    let (transcript, totals) = play("friends --hours 24 --seed 7");
    let said = lines(&transcript);
    let times: Vec<_> = said
        .iter()
        .map(|m| m["createdAt"].as_str().unwrap())
        .collect();
    assert!(times.iter().all(|at| at.starts_with("2000-01-01T")));
    let hours: BTreeSet<_> = times.iter().map(|at| &at[11..13]).collect();
    assert!(hours.len() > 18, "{hours:?}");
    let mut orders: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for line in said.iter().filter(|message| message["kind"] == "line") {
        let of = orders.entry(line["conversationId"].as_str().unwrap());
        of.or_default().push(line["order"].as_u64().unwrap());
    }
    assert!(
        orders
            .values()
            .all(|o| o.iter().copied().eq(1..=o.len() as u64))
    );
    // Four characters, who each open a conversation once an hour.
    let whole = orders.values().filter(|orders| orders.len() == 10).count();
    assert!((70..=125).contains(&whole), "{whole}");
    let expected = format!("{} conversations, {} lines", orders.len(), said.len());
    assert!(totals.contains(&expected), "{totals}, not {expected}");
}

#[test]
fn the_same_seed_gives_the_same_conversations_and_posts_of_bots() {
    let args = "chatter --bots 30 --talks-per-hour 20 --hours 0.2 --seed";
    let (transcript, totals) = play(&format!("{args} 7"));
    assert!(
        totals.contains("30 characters") && !totals.contains(" 0 posts"),
        "{totals}"
    );
    let speakers: BTreeSet<_> = lines(&transcript)
        .iter()
        .map(|m| m["from"].to_string())
        .collect();
    assert_eq!(speakers.len(), 30);
    assert_eq!(play(&format!("{args} 7")).0, transcript);
    assert_ne!(play(&format!("{args} 8")).0, transcript);
    assert_eq!(play(&format!("{args} 7 --quiet")), (String::new(), totals));
}

#[test]
fn unsupported_worlds_and_flags_are_refused_with_a_remedy() {
    for (args, remedy) in [
        (&["hogwarts", "--hours", "1"][..], "parlor up"),
        (&["chatlings", "--hours", "1"], "parlor forecast"),
        (
            &["friends", "--hours", "1", "--bots", "9"],
            "leave --bots out",
        ),
        (&["friends", "--hours", "NaN"], "such as 24"),
    ] {
        let output = parlor(dir().path(), &[&["play"], args].concat());
        assert_eq!(output.status.code(), Some(2), "{args:?}");
        assert!(
            text(&output.stderr).contains(remedy),
            "{}",
            text(&output.stderr)
        );
    }
}
