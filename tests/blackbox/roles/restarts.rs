//! Conversations survive crashes and orderly shutdowns.

use crate::{orders, ross_to_rachel};
use parlor_blackbox::{Api, Scratch, Server, Setting, exists, until};
use reqwest::Method;
use std::time::Duration;

#[tokio::test]
async fn a_conversation_goes_on_after_a_crash_on_the_embedded_default() {
    crash_in_the_middle(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_conversation_goes_on_after_a_crash_on_rabbitmq_and_postgresql() {
    crash_in_the_middle(Setting::Shared).await;
}

async fn crash_in_the_middle(setting: Setting) {
    let scratch = Scratch::new(setting).await;
    let mut server = scratch.up(&["--pace", "200ms", "--seed", "3"]).await;
    let id = server
        .api()
        .await
        .start(&scratch.world.name, &ross_to_rachel())
        .await;
    let before = server.api().await.until_lines(&id, 3).await;
    server.kill();
    let server = scratch.up(&["--pace", "50ms", "--seed", "3"]).await;
    let api = server.api().await;
    api.closed(&id).await;
    let after = api.lines(&id).await;
    assert_eq!(orders(&after), (1..=10).collect::<Vec<_>>());
    assert_eq!(
        after[..before.len()],
        before[..],
        "the earlier lines are unchanged"
    );
    until("nothing is on its way", || async {
        scratch.ledger().await.is_over()
    })
    .await;
    let tally = scratch.ledger().await.tally();
    assert!(tally.is_flawless(), "{tally:?}");
}

#[tokio::test]
async fn a_conversation_runs_even_if_the_request_that_started_it_timed_out() {
    let scratch = Scratch::new(Setting::Embedded).await;
    let server = scratch.up(&["--pace", "0"]).await;
    let api = server.api().await;
    let database = scratch.dir().join("data").join("parlor.db");
    let writer = rusqlite::Connection::open(database).unwrap();
    writer.execute_batch("BEGIN IMMEDIATE").unwrap();
    let path = format!("/api/worlds/{}/conversations", scratch.world.name);
    let request = api.request(Method::POST, &path).json(&ross_to_rachel());
    let hasty = request.timeout(Duration::from_secs(2)).send().await;
    assert!(hasty.unwrap_err().is_timeout());
    writer.execute_batch("ROLLBACK").unwrap();
    // Find the first conversation, since it may have led to others.
    let begun = || async {
        let found = api.get("/api/conversations").await.expect(200);
        let first = found["items"].as_array().unwrap().last()?;
        Some(first["id"].as_str().unwrap().to_owned())
    };
    until("it has begun", || async { begun().await.is_some() }).await;
    let id = begun().await.unwrap();
    api.closed(&id).await;
    assert_eq!(orders(&api.lines(&id).await), (1..=10).collect::<Vec<_>>());
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_shutdown_is_quick_and_clean_in_the_middle_of_a_conversation() {
    for setting in [Setting::Embedded, Setting::Shared] {
        let scratch = Scratch::new(setting).await;
        let mut server = scratch.up(&["--pace", "300ms"]).await;
        let api = server.api().await;
        let id = api.start(&scratch.world.name, &ross_to_rachel()).await;
        api.until_lines(&id, 2).await;
        ends_well(&mut server).await;
        let server = scratch.up(&["--pace", "0"]).await;
        server.api().await.closed(&id).await;
        assert_eq!(
            orders(&server.api().await.lines(&id).await),
            (1..=10).collect::<Vec<_>>()
        );
    }
}

#[tokio::test]
async fn a_live_reader_does_not_delay_the_shutdown() {
    let scratch = Scratch::new(Setting::Embedded).await;
    let mut server = scratch.up(&["--pace", "0"]).await;
    let mut stream = parlor_blackbox::Events::open(&server.address().await, "", None).await;
    ends_well(&mut server).await;
    assert_eq!(stream.next().await, None, "the stream ends with the server");
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_supervisor_ends_its_roles_in_order_and_they_do_not_outlive_its_crash() {
    let scratch = Scratch::new(Setting::Split).await;
    for crash in [false, true] {
        let mut server = scratch.up(&["--pace", "0"]).await;
        let pids: Vec<u32> = server
            .roles()
            .values()
            .filter_map(|role| role.pid)
            .collect();
        assert_eq!(pids.len(), scratch.roles().len());
        if crash {
            server.kill();
        } else {
            ends_well(&mut server).await;
        }
        until("no role is left", || async {
            !pids.iter().any(|pid| exists(*pid))
        })
        .await;
    }
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_others_go_on_when_one_role_is_killed() {
    let scratch = Scratch::with_gossip(Setting::Split, 0.0).await;
    let server = scratch.up(&["--pace", "0", "--no-restart"]).await;
    let api = server.api().await;
    server.roles()["joey"].kill();
    until("joey's end is seen", || async {
        server.printed("[joey] ended")
    })
    .await;
    let id = api.start(&scratch.world.name, &ross_to_rachel()).await;
    api.closed(&id).await;
    assert_eq!(orders(&api.lines(&id).await), (1..=10).collect::<Vec<_>>());
    assert_eq!(
        server.roles()["joey"].pid,
        None,
        "--no-restart leaves it down"
    );
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_killed_gateway_is_restarted_and_the_conversation_has_continued() {
    let scratch = Scratch::with_gossip(Setting::Split, 0.0).await;
    let server = scratch.up(&["--pace", "100ms"]).await;
    let id = server
        .api()
        .await
        .start(&scratch.world.name, &ross_to_rachel())
        .await;
    server.roles()["gateway"].kill();
    until("the gateway's end is seen", || async {
        server.printed("[gateway] ended")
    })
    .await;
    let api: Api = server.api().await;
    api.closed(&id).await;
    assert_eq!(orders(&api.lines(&id).await), (1..=10).collect::<Vec<_>>());
}

/// Sends SIGTERM, and asserts that the server soon exits with code 0, even on a busy machine.
async fn ends_well(server: &mut Server) {
    let (status, took) = server.terminate().await;
    assert!(status.success(), "{status}\n{}", server.log());
    assert!(took < Duration::from_secs(20), "it took {took:?}");
}

#[tokio::test]
async fn the_time_to_the_first_line_is_short() {
    let scratch = Scratch::friends(Setting::Embedded).await;
    let server = scratch.launch(&[]);
    let first = server.first_line().await;
    println!("from start to the first line: {} ms", first.as_millis());
    assert!(first < Duration::from_secs(10), "{first:?}");
}
