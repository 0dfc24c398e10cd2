//! Accidents under load: roles that are killed, a broker and a database that go away and come
//! back, a server that crashes over and over. Afterwards every conversation has reached its end,
//! every message is stored exactly once and nothing is left on its way. The counts are printed
//! (`--nocapture`).

use parlor_blackbox::{
    Api, Database, Dice, Instance, Ledger, Plain, Scratch, Server, Setting, Tally, amqp_url,
    fresh_name, repeats, within,
};
use reqwest::Method;
use serde_json::{Value, json};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use tokio::sync::Mutex;
use tokio::task::JoinHandle;
use tokio::time::{MissedTickBehavior, interval, sleep};

/// Longest time between two accidents.
const BETWEEN: Duration = Duration::from_millis(1_500);
/// How many clients start conversations concurrently, and how often each does.
const PEOPLE: usize = 6;
const START_EVERY: Duration = Duration::from_millis(200);
/// Conversations that are started at once.
const BURST: usize = 100;
/// How long nothing may happen after the last accident before everything is over: a role that was
/// killed often is started again after a growing pause.
const END_WITHIN: Duration = Duration::from_secs(90);
const LOOK_EVERY: Duration = Duration::from_millis(500);

/// Only one test with accidents runs at a time, so that the tests don't disturb each other.
static ONE_AT_A_TIME: Mutex<()> = Mutex::const_new(());

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn roles_killed_many_times_lose_and_repeat_nothing() {
    let kills = repeats(15, 50);
    let _alone = ONE_AT_A_TIME.lock().await;
    let scratch = Scratch::new(Setting::Split).await;
    // Every line passes through the broker until a role falls behind. Then the others use chains to cover for it.
    scratch.configure("tuning.chain = 32");
    let server = Arc::new(scratch.up(&["--pace", "0", "--quiet"]).await);
    let mut dice = Dice::printed("kills of roles");
    let load = Load::on(&server, &scratch).await;
    for _ in 0..kills {
        let victim = within(END_WITHIN, "a role that runs", || {
            let roles = server.roles();
            let ready: Vec<_> = roles
                .into_values()
                .filter(|role| role.pid.is_some() && role.address.is_some())
                .collect();
            let victim = (!ready.is_empty()).then(|| dice.pick(&ready).clone());
            async move { victim }
        })
        .await;
        victim.kill();
        dice.moment(BETWEEN).await;
    }
    let started = load.ends().await;
    all_is_well("role kills", kills, &scratch, &started).await;
}

/// With chains, workers say many lines in one commit and are soon done, so each kill follows a burst of conversations.
#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn workers_killed_under_load_lose_and_repeat_nothing() {
    let kills = repeats(6, 30);
    let _alone = ONE_AT_A_TIME.lock().await;
    let scratch = Scratch::new(Setting::Split).await;
    scratch.configure("tuning.chain = 32");
    let server = scratch.launch(&["--pace", "0", "--quiet", "--no-start", "--workers", "2"]);
    let workers = [1, 2].map(|n| format!("{}-{n}", scratch.world.name));
    let mut dice = Dice::printed("kills of workers");
    let mut started = Vec::new();
    for kill in 0..kills {
        server
            .roles_ready(&["gateway", "relay", &workers[0], &workers[1]])
            .await;
        let api = server.api().await;
        let payload = json!({});
        let burst = (0..BURST).map(|_| api.start(&scratch.world.name, &payload));
        started.extend(futures::future::join_all(burst).await);
        dice.moment(BETWEEN / 30).await;
        server.roles()[&workers[kill % 2]].kill();
    }
    assert!(!server.roles().contains_key("ross"));
    all_is_well_with(2, "worker kills", kills, &scratch, &started).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_broker_that_restarts_and_crashes_loses_and_repeats_nothing() {
    let _alone = ONE_AT_A_TIME.lock().await;
    let broker = Instance::up(&["rabbitmq"]).await;
    let amqp = broker.url("rabbitmq").to_owned();
    let scratch = Scratch::on(Setting::Split, amqp, Database::fresh().await).await;
    let server = Arc::new(scratch.up(&["--pace", "0", "--quiet"]).await);
    let restarts = outages(&broker, &server, &scratch, &[false, true]).await;
    all_is_well("broker restarts", restarts.0, &scratch, &restarts.1).await;
}

/// The broker crashes while each role runs in its own process.
#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_kafka_crash_loses_and_repeats_nothing() {
    let _alone = ONE_AT_A_TIME.lock().await;
    let broker = Instance::up(&["kafka"]).await;
    let bus = format!("kafka://{}?partitions=3", broker.url("kafka"));
    let scratch = Scratch::on(Setting::Split, bus, Database::fresh().await).await;
    let server = Arc::new(scratch.up(&["--pace", "0", "--quiet"]).await);
    let restarts = outages(&broker, &server, &scratch, &[true]).await;
    all_is_well("Kafka crashes", restarts.0, &scratch, &restarts.1).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_database_that_restarts_and_crashes_loses_and_repeats_nothing() {
    let _alone = ONE_AT_A_TIME.lock().await;
    let postgres = Instance::up(&["postgres"]).await;
    let database = Database::fresh_on(postgres.url("postgres")).await;
    let scratch = Scratch::on(Setting::Split, amqp_url(), database).await;
    let server = Arc::new(scratch.up(&["--pace", "0", "--quiet"]).await);
    let crashes = repeats(&[false, true][..], &[false, true, false, true]);
    let restarts = outages(&postgres, &server, &scratch, crashes).await;
    all_is_well("database restarts", restarts.0, &scratch, &restarts.1).await;
}

/// Restarts the servers of `instance` under load. A value of true stands for a crash.
async fn outages(
    instance: &Instance,
    server: &Arc<Server>,
    scratch: &Scratch,
    crashes: &[bool],
) -> (usize, Vec<String>) {
    let mut dice = Dice::printed("restarts");
    let load = Load::on(server, scratch).await;
    for crash in crashes {
        dice.moment(BETWEEN * 2).await;
        instance.restart(*crash).await;
    }
    dice.moment(BETWEEN).await;
    (crashes.len(), load.ends().await)
}

#[tokio::test]
async fn a_server_that_crashes_over_and_over_loses_and_repeats_nothing() {
    let kills = repeats(8, 20);
    let _alone = ONE_AT_A_TIME.lock().await;
    let scratch = Scratch::new(Setting::Embedded).await;
    let mut dice = Dice::printed("kills of the server");
    let mut started = Vec::new();
    for _ in 0..kills {
        let mut server = scratch.up(&["--pace", "0", "--quiet"]).await;
        let api = server.api().await;
        let path = format!("/api/worlds/{}/conversations", scratch.world.name);
        // However slow the machine is, each kill interrupts some work.
        started.extend(start_once(&api, &path, &fresh_name()).await);
        let load = tokio::spawn(async move {
            let mut started = Vec::new();
            while let Some(id) = start_once(&api, &path, &fresh_name()).await {
                started.push(id);
            }
            started
        });
        dice.moment(BETWEEN / 3).await;
        server.kill();
        started.extend(load.await.unwrap());
    }
    let _server = scratch.up(&["--pace", "0", "--quiet"]).await;
    all_is_well("server kills", kills, &scratch, &started).await;
}

/// People who start conversations until they are stopped. Half use the gateway that has accidents and half one that
/// stays up, so that there is always load.
struct Load {
    stop: Arc<AtomicBool>,
    people: Vec<JoinHandle<Vec<String>>>,
    _standing: Arc<Server>,
}

impl Load {
    async fn on(server: &Arc<Server>, scratch: &Scratch) -> Self {
        let standing = Arc::new(scratch.role("gateway", &[]).await);
        let stop = Arc::new(AtomicBool::new(false));
        let path = format!("/api/worlds/{}/conversations", scratch.world.name);
        let person = |n: usize| {
            let way = if n.is_multiple_of(2) {
                server
            } else {
                &standing
            };
            tokio::spawn(start_on(way.clone(), path.clone(), stop.clone()))
        };
        Self {
            people: (0..PEOPLE).map(person).collect(),
            stop,
            _standing: standing,
        }
    }

    /// Stops them, and returns the ids of the conversations they started.
    async fn ends(self) -> Vec<String> {
        self.stop.store(true, Ordering::Relaxed);
        let mut started = Vec::new();
        for person in self.people {
            started.extend(person.await.unwrap());
        }
        started
    }
}

async fn start_on(server: Arc<Server>, path: String, stop: Arc<AtomicBool>) -> Vec<String> {
    let mut started = Vec::new();
    let mut tick = interval(START_EVERY);
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    while !stop.load(Ordering::Relaxed) {
        tick.tick().await;
        // The key makes it safe to repeat a start whose answer was lost.
        let key = fresh_name();
        let id = within(END_WITHIN, "a conversation can be started", || async {
            let api = Api::new(server.address_now()?);
            start_once(&api, &path, &key).await
        });
        started.push(id.await);
    }
    started
}

/// Tries to start a conversation; `None` if there is no answer, or it says to retry.
async fn start_once(api: &Api, path: &str, key: &str) -> Option<String> {
    let request = api
        .request(Method::POST, path)
        .header("idempotency-key", key);
    let answer = Api::try_send(request.json(&json!({})).timeout(Duration::from_secs(10)))
        .await
        .ok()?;
    match answer.status.as_u16() {
        202 => answer.json["conversationId"].as_str().map(str::to_owned),
        503 => None,
        other => panic!("a start is answered by {other}: {}", answer.text),
    }
}

/// Waits for everything to end, prints the counts, and checks them against the guarantees.
async fn all_is_well(accident: &str, count: usize, scratch: &Scratch, started: &[String]) {
    all_is_well_with(1, accident, count, scratch, started).await;
}

/// The same checks, for inboxes that each have this many consumers.
async fn all_is_well_with(
    consumers: u32,
    accident: &str,
    count: usize,
    scratch: &Scratch,
    started: &[String],
) {
    let since = Instant::now();
    let ledger = once_over(scratch).await;
    let tally = ledger.tally();
    println!(
        "{accident}: {count}; conversations {} (of these gossip {}), lines {}, asides {}; \
         open {}, duplicates {}, gaps {}, of wrong length {}; all over {:.1} s after the last",
        tally.conversations,
        tally.side,
        tally.lines,
        tally.asides,
        tally.open,
        tally.duplicates,
        tally.gaps,
        tally.wrong_length,
        since.elapsed().as_secs_f64(),
    );
    assert!(tally.is_flawless(), "{tally:?}");
    assert!(
        started.len() >= count.min(10),
        "there was load: {}",
        started.len()
    );
    each_start_is_there(
        &ledger.talks.keys().map(|id| id.replace('-', "")).collect(),
        started,
        &tally,
    );
    nothing_is_left(scratch, consumers).await;
}

/// Waits until every conversation is over and nothing is in flight, for as long as more is being written.
async fn once_over(scratch: &Scratch) -> Ledger {
    let mut written = 0;
    let mut since = Instant::now();
    loop {
        if scratch.is_over().await.unwrap_or(false) {
            return scratch.ledger().await;
        }
        if let Ok(ledger) = scratch.try_ledger().await {
            if ledger.messages() > written {
                (written, since) = (ledger.messages(), Instant::now());
            }
            assert!(
                since.elapsed() < END_WITHIN,
                "nothing was written for {END_WITHIN:?}; on their way {}, parked {}, {:?}",
                ledger.in_hand,
                ledger.parked,
                ledger.tally()
            );
        }
        sleep(LOOK_EVERY).await;
    }
}

fn each_start_is_there(
    stored: &std::collections::HashSet<String>,
    started: &[String],
    tally: &Tally,
) {
    let missing: Vec<_> = started
        .iter()
        .filter(|id| !stored.contains(&id.replace('-', "")))
        .collect();
    assert!(missing.is_empty(), "confirmed, but not stored: {missing:?}");
    // There may also be a conversation whose start was never confirmed.
    assert!(
        tally.conversations - tally.side >= started.len(),
        "{tally:?}"
    );
}

/// No inbox holds a message, and there are no dead letters.
async fn nothing_is_left(scratch: &Scratch, consumers: u32) {
    let letters = scratch.dead_letters(&["list", "--json"]).await;
    assert_eq!(letters.json_lines(), Vec::<Value>::new());
    // Messages stay in a topic; the bus's own tests check the group's lag.
    if scratch.setting == Setting::Embedded || scratch.amqp().starts_with("kafka") {
        return;
    }
    let plain = Plain::connect(scratch.amqp()).await;
    for who in scratch.world.cast() {
        let queue = scratch.world.queue(who);
        within(
            END_WITHIN,
            &format!("{queue} is empty and has its consumer"),
            || async { (plain.depth(&queue).await == Some((0, consumers))).then_some(()) },
        )
        .await;
    }
}
