//! The conversation with which `parlor up` begins reads well on a terminal.

use parlor_blackbox::{SOON, Server, command, within};
use std::collections::BTreeSet;

/// The rows that are printed for the first conversation and its gossip, each split into its tag and the rest.
async fn first_conversation(seed: u64) -> Vec<(String, String)> {
    let dir = tempfile::tempdir().unwrap();
    let mut parlor = command(dir.path());
    parlor.args([
        "up",
        "--listen=127.0.0.1:0",
        "--data-dir=data",
        "--pace=1ms",
    ]);
    parlor.arg(format!("--seed={seed}"));
    let mut server = Server::start("parlor up", parlor);
    let api = server.ready().await.api().await;
    server.log_with("── the end, after 10 lines").await;
    api.quiet("friends").await;

    let listed = api
        .get("/api/conversations?world=friends")
        .await
        .expect(200);
    let threads = listed["items"].as_array().unwrap().len();
    let printed = within(SOON, "every thread is printed", async || {
        let printed = server.log_with("── the end").await;
        (printed.matches("── the end").count() >= threads).then_some(printed)
    })
    .await;

    let rows = printed.lines().filter_map(|row| row.split_once(' '));
    let rows = rows.filter(|(tag, _)| tag.len() == 4 && u16::from_str_radix(tag, 16).is_ok());
    rows.map(|(tag, rest)| (tag.to_owned(), rest.to_owned()))
        .collect()
}

/// A conversation's id is new each time, so the test starts servers until it has seen three with gossip. One that is longer
/// than this may have used up a character's lines.
const ROWS_MAX: usize = 50;

#[tokio::test]
async fn nobody_repeats_a_line_and_each_thread_is_printed_in_one_piece() {
    let mut with_gossip = 0;
    for seed in 1..=40 {
        let rows = first_conversation(seed).await;
        if rows.len() > ROWS_MAX {
            continue;
        }

        let said = rows
            .iter()
            .filter_map(|(_, row)| row.split_once(" → ")?.1.split_once(": "));
        let lines = Vec::from_iter(said.map(|(_, text)| text));
        assert_eq!(BTreeSet::from_iter(&lines).len(), lines.len(), "{rows:#?}");
        assert!(lines.iter().all(|line| !line.contains("…\"")), "{rows:#?}");

        let mut tags = Vec::from_iter(rows.iter().map(|(tag, _)| tag));
        tags.dedup();
        assert_eq!(BTreeSet::from_iter(&tags).len(), tags.len(), "{rows:#?}");

        with_gossip += usize::from(tags.len() > 1);
        if with_gossip == 3 {
            return;
        }
    }
    panic!("only {with_gossip} conversations had gossip");
}
