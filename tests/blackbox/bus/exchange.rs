//! What another program's queue receives when it is bound to a world's exchange.

use parlor_blackbox::{Api, Plain, Scratch, Server, Setting, command, ended, until};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Together with the four characters of every test world, these are too many for each to get its own process.
const EXTRAS: usize = 32;
const TALKS: usize = 12;
const SKIPPED: &str = "parlor_lines_skipped_broker_total";

/// A way to start a server.
#[derive(Debug, Clone, Copy)]
enum Start {
    Up,
    Split,
    SplitWithWorkers,
    RoleByRole,
}

/// A running world of 36 characters, with gossip, asides and a pace of 0.
struct Crowd {
    /// The first server has the API, and the last one has the characters.
    servers: Vec<Server>,
    /// The addresses of the processes that act for characters.
    workers: Vec<String>,
    scratch: Scratch,
}

/// What became of the lines of some conversations.
struct Heard {
    stored: usize,
    missed: usize,
    counted_as_skipped: usize,
}

fn extras() -> impl Iterator<Item = String> {
    (0..EXTRAS).map(|n| format!("Extra{n}"))
}

impl Crowd {
    async fn start(start: Start, settings: &str) -> Self {
        let scratch = Scratch::new(Setting::Shared).await;
        scratch.configure(&format!("pace = '0'\n{settings}"));
        let file = &scratch.world.source;
        let character = |name| format!("\n[[characters]]\nname = '{name}'\ndialect = 'talk'\n");
        let more: String = extras().map(character).collect();
        std::fs::write(file, std::fs::read_to_string(file).unwrap() + &more).unwrap();
        let processors = std::thread::available_parallelism().unwrap().get();
        let (servers, workers) = match start {
            Start::Up => {
                let server = scratch.up(&["--quiet"]).await;
                let address = server.address().await;
                (vec![server], vec![address])
            }
            Start::Split => split(&scratch, &[], processors.min(8)).await,
            Start::SplitWithWorkers => split(&scratch, &["--workers=3"], 3).await,
            Start::RoleByRole => {
                let gateway = scratch.role("gateway", &[]).await;
                let characters = scratch.role("character", &["--quiet"]).await;
                let address = characters.address().await;
                (vec![gateway, characters], vec![address])
            }
        };
        Self {
            servers,
            workers,
            scratch,
        }
    }

    async fn listen(&self) -> Heard {
        let world = &self.scratch.world;
        let plain = Plain::connect(self.scratch.amqp()).await;
        let mut queues = Vec::new();
        for name in extras().chain(world.cast().map(str::to_owned)) {
            queues.push(plain.copy_of(&world.exchange, &name).await);
        }
        let api = self.servers[0].api().await;
        let anybody = json!({});
        futures::future::join_all((0..TALKS).map(|_| api.start(&world.name, &anybody))).await;
        until("everything is said and sent", || async {
            self.scratch.is_over().await.unwrap()
        })
        .await;
        let line_of = |line: &Value| format!("{} {}", line["conversationId"], line["order"]);
        let mut stored = BTreeSet::new();
        for talk in self.scratch.ledger().await.talks.keys() {
            stored.extend(api.lines(talk).await.iter().map(line_of));
        }
        let mut heard = BTreeSet::new();
        for queue in &queues {
            let mails = plain.drain(queue).await;
            // What Chandler overhears is a second envelope of the same line.
            let said = mails.iter().filter(|mail| mail.json["to"][0] == mail.key);
            heard.extend(said.map(|mail| line_of(&mail.json)));
        }
        Heard {
            stored: stored.len(),
            missed: stored.difference(&heard).count(),
            counted_as_skipped: self.counted_as_skipped().await,
        }
    }

    async fn counted_as_skipped(&self) -> usize {
        let mut sum = 0;
        for worker in &self.workers {
            let metrics = Api::new(worker).get("/metrics").await.text;
            let count = metrics.lines().find_map(|line| line.strip_prefix(SKIPPED));
            sum += count.map_or(0, |count| count.trim().parse().unwrap());
        }
        sum
    }
}

async fn split(scratch: &Scratch, args: &[&str], workers: usize) -> (Vec<Server>, Vec<String>) {
    let server = scratch.launch(&[&["--split", "--quiet", "--no-start"], args].concat());
    let names = (1..=workers).map(|n| format!("{}-{n}", scratch.world.name));
    let names: Vec<_> = names.collect();
    server.roles_ready(&["gateway", "relay"]).await;
    server.roles_ready(&names).await;
    let roles = server.roles();
    let addresses = names.iter().map(|name| roles[name].address.clone());
    (vec![server], addresses.map(Option::unwrap).collect())
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn every_line_passes_the_broker_however_the_server_is_started() {
    for start in [
        Start::Up,
        Start::Split,
        Start::SplitWithWorkers,
        Start::RoleByRole,
    ] {
        let crowd = Crowd::start(start, "").await;
        let heard = crowd.listen().await;
        assert!(heard.stored >= TALKS * 10, "{start:?}: {}", heard.stored);
        assert_eq!(heard.missed, 0, "{start:?}");
        assert_eq!(heard.counted_as_skipped, 0, "{start:?}");
        assert!(!crowd.servers.last().unwrap().printed("tuning.chain"));
    }
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn configured_chains_are_announced_and_their_lines_are_counted() {
    for start in [Start::Up, Start::SplitWithWorkers, Start::RoleByRole] {
        let crowd = Crowd::start(start, "tuning.chain = 32").await;
        let notice = "tuning.chain = 32: lines may skip the broker";
        crowd.servers.last().unwrap().log_with(notice).await;
        let heard = crowd.listen().await;
        assert!(heard.missed >= TALKS * 10, "{start:?}: {}", heard.missed);
        // A process updates its counters shortly after its commit.
        until("every missed line is counted", || async {
            crowd.counted_as_skipped().await >= heard.missed
        })
        .await;
        assert_eq!(crowd.counted_as_skipped().await, heard.missed, "{start:?}");
    }
}

#[tokio::test]
async fn the_length_of_chains_is_always_among_the_settings() {
    let dir = tempfile::tempdir().unwrap();
    for (bus, variable, value, origin) in [
        ("embedded", "", "32", "default"),
        ("amqp://localhost", "", "1", "default"),
        ("kafka://localhost:9092", "", "1", "default"),
        (
            "amqp://localhost",
            "8",
            "8",
            "PARLOR_TUNING__CHAIN in the environment",
        ),
    ] {
        let mut config = command(dir.path());
        config.args(["config", "--json", "--bus", bus]);
        config.env("PARLOR_TUNING__CHAIN", variable);
        let rows: Vec<Value> = serde_json::from_str(&ended(config).await.well()).unwrap();
        let rows = rows.into_iter().filter(|row| row["key"] == "tuning.chain");
        let expected = json!({ "key": "tuning.chain", "value": value, "from": origin });
        assert_eq!(rows.collect::<Vec<_>>(), [expected], "{bus}");
    }
}
