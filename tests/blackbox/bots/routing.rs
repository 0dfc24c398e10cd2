//! Two routing choices of a world with bots: who owns the queues, and when a message is
//! acknowledged.

use parlor_blackbox::{Api, Instance, Plain, SOON, Scratch, Server, Setting, until, within};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

/// Queues by name, and their consumers, as `rabbitmqctl` lists them.
fn queues(broker: &Instance) -> BTreeMap<String, u32> {
    let listed = broker.tool("rabbitmq", &["-q", "list_queues", "name", "consumers"]);
    let lines = listed.lines().skip(1).filter_map(|line| {
        let (name, consumers) = line.split_once('\t')?;
        Some((name.to_owned(), consumers.parse().ok()?))
    });
    lines.collect()
}

/// Active conversations, by the name that their queue should have.
async fn pairs(api: &Api) -> BTreeSet<String> {
    let open = api
        .all("/api/conversations?status=ACTIVE&limit=200", "cursor")
        .await;
    let name = |one: &Value| {
        let who = one["participants"].as_array().unwrap().iter();
        let who: Vec<_> = who.map(|name| name.as_str().unwrap()).collect();
        who.join("-")
    };
    open.iter().map(name).collect()
}

fn is_pair(queue: &str) -> bool {
    let names: Vec<_> = queue.split('-').collect();
    names.len() == 2 && names.iter().all(|name| name.len() == 6)
}

#[tokio::test]
async fn the_directory_shows_the_inbox_that_an_external_bot_was_given() {
    let scratch = Scratch::of_bots(Setting::Embedded, "inbox = \"shared\"").await;
    let server = scratch.up(&["--bots", "0"]).await;
    let api = server.api().await;

    let request = json!({ "type": "register", "name": "parrot" });
    let request = api
        .request(reqwest::Method::POST, "/api/bots")
        .json(&request);
    let registered: serde_json::Value = request.send().await.unwrap().json().await.unwrap();
    let inbox = format!("{}.bot.parrot", scratch.world.name);
    assert_eq!(registered["inbox"], inbox);

    let bots = api.get("/api/directory").await.expect(200);
    assert_eq!(bots["items"][0]["inbox"], inbox);
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn each_pair_has_a_queue_for_as_long_as_it_talks() {
    let broker = Instance::up(&["rabbitmq"]).await;
    let scratch = Scratch::of_bots(Setting::Shared, "inbox = \"conversation\"").await;
    let scratch = scratch.on_bus(broker.url("rabbitmq").to_owned());
    let mut server = scratch.up(&["--bots", "4", "--pace", "1s"]).await;
    let api = server.api().await;
    let stay = within(SOON, "the server has its bots", || async {
        let bots = api.get("/api/directory").await.expect(200);
        let names = bots["items"].as_array().unwrap().iter();
        let names = names.map(|bot| bot["name"].as_str().unwrap().to_owned());
        Some(names.collect::<BTreeSet<_>>()).filter(|names| names.len() == 4)
    })
    .await;
    let mut other = scratch.role("bot", &["--count", "4", "--pace", "1s"]).await;

    // Each conversation gets a queue for its pair, and that queue has a consumer.
    until(
        "a pair has its queue, to which somebody listens",
        || async {
            // On a busy machine, listing the queues takes longer than a conversation lasts.
            let mut talk = pairs(&api).await;
            let queues = queues(&broker);
            talk.extend(pairs(&api).await);
            let of_them = queues.iter().filter(|(name, _)| talk.contains(*name));
            of_them.filter(|(_, consumers)| **consumers == 1).count() >= 2
        },
    )
    .await;
    let mut seen: Vec<_> = queues(&broker).into_keys().filter(|q| is_pair(q)).collect();
    assert!(!seen.is_empty());

    // A conversation that somebody else starts also gets a queue, and runs to its end.
    let bots = api.get("/api/directory").await.expect(200);
    let name = |at: usize| bots["items"][at]["name"].clone();
    let payload = json!({ "from": name(0), "to": name(7) });
    let id = api.start(&scratch.world.name, &payload).await;
    let closed = api.closed(&id).await;
    assert_eq!(closed["status"], "CLOSED");
    let lines = api.lines(&id).await;
    assert!(lines.len() > 1, "{lines:?}");
    assert_eq!(
        crate::orders(&lines),
        (1..=lines.len() as u64).collect::<Vec<_>>()
    );
    let listed = api.all("/api/bus/inboxes?limit=200", "cursor").await;
    assert!(
        listed
            .iter()
            .any(|inbox| inbox["kind"] == "conversation" && inbox["consumers"] == 1),
        "{listed:?}"
    );

    // The queues of finished conversations are removed. This also holds if a process was killed during a conversation,
    // or just after one that its bots had begun and before it could remove the queue.
    let open = Mutex::new(BTreeSet::new());
    let over = || async {
        let now = pairs(&api).await;
        let before = std::mem::replace(&mut *open.lock().unwrap(), now.clone());
        let over = before.difference(&now);
        let mut theirs = over.filter(|pair| !stay.contains(pair.split_once('-').unwrap().0));
        theirs.next().cloned()
    };
    seen.push(within(SOON, "a conversation of the other process is over", over).await);
    other.kill();
    until("queues are those of conversations that go on", || async {
        let queues = queues(&broker);
        let left: BTreeSet<_> = queues.into_keys().filter(|queue| is_pair(queue)).collect();
        let talk = pairs(&api).await;
        seen.iter()
            .all(|queue| !left.contains(queue) || talk.contains(queue))
    })
    .await;
    let dead = api.get("/api/dead-letters").await.expect(200);
    assert_eq!(dead["items"], json!([]));
    // The broker eventually removes what the killed process left behind.
    server.terminate().await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn pair_inboxes_work_on_the_embedded_bus_and_are_refused_on_kafka() {
    let scratch = Scratch::of_bots(Setting::Embedded, "inbox = \"conversation\"").await;
    let server = scratch.up(&["--bots", "6"]).await;
    let api = server.api().await;
    until("three conversations have come to their end", || async {
        let over = api
            .get("/api/conversations?status=CLOSED")
            .await
            .expect(200);
        let over = over["items"].as_array().unwrap().clone();
        over.iter()
            .filter(|one| one["exchanges"].as_u64() > Some(1))
            .count()
            >= 3
    })
    .await;
    let brokers = std::env::var("PARLOR_TEST_KAFKA_BROKERS").expect("the tests have a Kafka");
    let kafka = format!("--bus=kafka://{brokers}");
    let elsewhere = Scratch::of_bots(Setting::Embedded, "inbox = \"conversation\"").await;
    let refused = elsewhere
        .parlor(&[
            "up",
            &elsewhere.world.source,
            "--listen=127.0.0.1:0",
            &kafka,
        ])
        .await;
    assert_ne!(refused.code, Some(0));
    assert!(
        refused
            .err
            .contains("gives every conversation an inbox of its own")
            && refused.err.contains("inbox = \"character\""),
        "{}",
        refused.err
    );
}

/// Counts the active conversations that have been silent for longer than any bot here takes. Those that were closed
/// along with their bots are left out, because they may have been silent for a long time without any loss.
async fn standing_still(api: &Api) -> usize {
    const LONG: chrono::TimeDelta = chrono::TimeDelta::seconds(5);
    let time = |value: &Value| {
        let text = value.as_str()?;
        chrono::DateTime::parse_from_rfc3339(text).ok()
    };
    #[expect(clippy::disallowed_methods, reason = "the test's own watch")]
    let now = chrono::Utc::now().fixed_offset();
    let mut still = 0;
    let path = "/api/conversations?limit=200&status=ACTIVE";
    for one in api.all(path, "cursor").await {
        let lines = api.lines(one["id"].as_str().unwrap()).await;
        let last = lines
            .last()
            .map_or(&one["createdAt"], |line| &line["createdAt"]);
        still += usize::from(now - time(last).unwrap() > LONG);
    }
    still
}

/// Bots in several processes that share one queue, which is never empty.
struct Crowd {
    scratch: Scratch,
    server: Server,
    _stays: Server,
    queue: Plain,
}

impl Crowd {
    const STAY: u32 = 16;

    async fn gathered(acknowledge: &str) -> Self {
        let mechanic = format!(
            "acknowledge = \"{acknowledge}\"\neffort_ms = 100\nlease_seconds = 8\npatience_seconds = 600"
        );
        let scratch = Scratch::of_such_bots(Setting::Shared, "inbox = \"shared\"", &mechanic).await;
        let server = scratch.up(&["--bots", "0"]).await;
        let stays = scratch
            .role("bot", &["--count", &Self::STAY.to_string()])
            .await;
        let queue = Plain::connect(scratch.amqp()).await;
        Self {
            scratch,
            server,
            _stays: stays,
            queue,
        }
    }

    /// Starts more bots, kills them while all bots have work, and waits until their absence is noticed.
    async fn lose_some(&self) {
        let work = format!("{}.work", self.scratch.world.name);
        let mut goes = self.scratch.role("bot", &["--count", "2"]).await;
        until("everybody has work, and more is waiting", || async {
            self.queue
                .depth(&work)
                .await
                .is_some_and(|(ready, consumers)| ready > 1 && consumers == 2)
        })
        .await;
        goes.kill();
        let api = self.server.api().await;
        until("its bots are gone", || async {
            let bots = api.get("/api/directory").await.expect(200);
            bots["count"] == Self::STAY
        })
        .await;
    }

    async fn messages_lost(&self) -> u64 {
        let api = self.server.api().await;
        let stats = api
            .get(&format!("/api/stats?world={}", self.scratch.world.name))
            .await
            .expect(200);
        stats["messagesLost"].as_u64().unwrap()
    }
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn acknowledging_after_the_work_loses_nothing() {
    let crowd = Crowd::gathered("manual").await;
    for _ in 0..2 {
        crowd.lose_some().await;
    }
    let api = crowd.server.api().await;
    until("every conversation goes on", || async {
        standing_still(&api).await == 0
    })
    .await;
    assert_eq!(crowd.messages_lost().await, 0);
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn acknowledging_before_the_work_loses_messages_and_counts_them() {
    const PROCESSES_MAX: usize = 10;
    let crowd = Crowd::gathered("auto").await;
    let api = crowd.server.api().await;

    // A kill doesn't always interrupt a conversation. The process may die between two messages, or after it has answered
    // a message and before it has recorded that, in which case the message is counted although it was not lost.
    for _ in 0..PROCESSES_MAX {
        crowd.lose_some().await;
        let still = within(SOON, "all that stand still are counted", || async {
            let still = standing_still(&api).await as u64;
            let lost = crowd.messages_lost().await;
            eprintln!("{lost} are counted, {still} conversations stand still");
            (still <= lost).then_some(still)
        })
        .await;
        if still > 0 {
            return;
        }
    }
    panic!("{PROCESSES_MAX} were killed at work, and no conversation stands still");
}
