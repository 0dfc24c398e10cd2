//! PostgreSQL is killed for longer than any lease lasts, under rooms, chats, bots, places and a run at once.

use super::client::{Client, TALKATIVE, Table, with_one_answer};
use crate::companions::generating::Town;
use crate::orders;
use futures::future::join_all;
use parlor_blackbox::{
    Api, Database, Instance, Scratch, Server, Setting, Signed, Socket, amqp_url, fresh_name, until,
};
use reqwest::Method;
use serde_json::{Value, json};
use sqlx::{Connection, PgConnection};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// It equals the time that a process gets to reconnect, so a shorter lease would not shorten the aftermath.
const SHORT_LEASE: &str = "[tuning]\nroom_lease_seconds = 15\nchat_lease_seconds = 15\n";
/// Longer than every lease in this test.
const OUTAGE: Duration = Duration::from_secs(18);
/// After this time, everybody has renewed their lease, and rooms, bots and places check for expiry again.
const AFTERMATH: Duration = Duration::from_secs(22);
const ROOMS: usize = 10;
const CHATS: usize = 6;
const PEOPLE_IN_RUN: i64 = 1_500;

async fn number(url: &str, sql: &'static str) -> i64 {
    let mut connection = PgConnection::connect(url).await.unwrap();
    let found = sqlx::query_scalar(sql).fetch_one(&mut connection).await;
    found.unwrap()
}

fn line() -> Value {
    let id = Uuid::from_u128(u128::from_str_radix(&fresh_name(), 16).unwrap());
    json!({"content": "Ines, how is the kettle?", "id": id})
}

/// Each room has Ann on one gateway and Bob on the other.
struct Rooms {
    tables: Vec<(Table, [Client; 2])>,
    people: [Signed; 2],
    api: Api,
    _gateways: [Server; 2],
    _scratch: Scratch,
}

impl Rooms {
    async fn open(database: Database) -> Self {
        let scratch = Scratch::for_people_on(amqp_url(), database).await;
        let world = std::fs::read_to_string(&scratch.world.source).unwrap();
        std::fs::write(&scratch.world.source, with_one_answer(world)).unwrap();
        std::fs::write(
            scratch.dir().join("parlor.toml"),
            [TALKATIVE, SHORT_LEASE].concat(),
        )
        .unwrap();
        let cache = scratch.shared_cache();
        let gateways = [
            scratch.role("gateway", &[&cache]).await,
            scratch.role("gateway", &[&cache]).await,
        ];
        let api = gateways[0].api().await;
        let other = gateways[1].api().await;
        let people = [Signed::up(&api, "ann").await, Signed::up(&api, "bob").await];
        let mut tables = Vec::new();
        for _ in 0..ROOMS {
            let table = Table::of(&api, &people[0]).await;
            let anns = table.sit(&api, &people[0]).await;
            let bobs = table.sit(&other, &people[1]).await;
            anns.until_present(&bobs.greeting["you"], true).await;
            tables.push((table, [anns, bobs]));
        }
        Self {
            tables,
            people,
            api,
            _gateways: gateways,
            _scratch: scratch,
        }
    }

    /// One line and its answer in each room, from either gateway.
    async fn talk(&self) {
        let speakers = self.tables.iter().zip([0, 1].into_iter().cycle());
        join_all(speakers.map(|((_, clients), who)| clients[who].ask(line()))).await;
    }

    fn presences(&self) -> usize {
        let clients = self.tables.iter().flat_map(|(_, clients)| clients);
        clients.map(|one| one.frames(&["presence"]).len()).sum()
    }

    async fn check(&self, rounds: usize) {
        let all: Vec<_> = (1..=2 * rounds as u64).collect();
        for (table, clients) in &self.tables {
            for (client, who) in clients.iter().zip(&self.people) {
                client.until_lines(all.len()).await;
                assert_eq!(orders(&client.lines()), all);
                assert_eq!(orders(&table.stored(&self.api, who).await), all);
                assert!(client.is_open());
            }
        }
    }
}

struct Chats {
    clients: Vec<Client>,
    server: Server,
    _scratch: Scratch,
}

impl Chats {
    async fn open(database: Database) -> Self {
        let mut scratch = Scratch::for_people_on(amqp_url(), database).await;
        scratch.setting = Setting::Shared;
        scratch.configure(SHORT_LEASE);
        let server = scratch.up(&[]).await;
        let api = server.api().await;
        let path = format!("ines?token={}", Signed::up(&api, "ann").await.token);
        let mut clients = Vec::new();
        for _ in 0..CHATS {
            clients.push(Client::connect(&api, &path).await);
        }
        Self {
            clients,
            server,
            _scratch: scratch,
        }
    }

    async fn check(&self) {
        for client in &self.clients {
            client.ask(line()).await;
        }
        assert!(!self.server.printed("closed sessions"));
    }
}

/// Bots of the server, of another process, and of a program on a WebSocket.
struct Bots {
    api: Api,
    /// Their names, and since when they are there.
    before: Vec<[Value; 2]>,
    socket: Socket,
    server: Server,
    _host: Server,
    _scratch: Scratch,
}

impl Bots {
    async fn open(database: Database) -> Self {
        let scratch = Scratch::of_such_bots(Setting::Embedded, "", "lease_seconds = 10").await;
        let scratch = scratch.on_bus(amqp_url()).on_store(database);
        let server = scratch.up(&["--bots=2", "--pace=1s"]).await;
        let host = scratch.role("bot", &["--count=2", "--pace=1s"]).await;
        let api = server.api().await;
        let register = api.request(Method::POST, "/api/bots");
        let bot = Api::send(register.json(&json!({"type": "register"}))).await;
        let bot = bot.expect(200);
        let path = format!("/api/bots/connect?key={}", bot["key"].as_str().unwrap());
        let socket = Socket::open(&api.base, &path).await.unwrap();
        until("all are there", || async {
            Self::listed(&api).await.len() == 5
        })
        .await;
        Self {
            before: Self::listed(&api).await,
            api,
            socket,
            server,
            _host: host,
            _scratch: scratch,
        }
    }

    async fn listed(api: &Api) -> Vec<[Value; 2]> {
        let bots = api.all("/api/directory?limit=200", "cursor").await;
        let fields = |bot: &Value| [bot["name"].clone(), bot["since"].clone()];
        bots.iter().map(fields).collect()
    }

    async fn check(&mut self) {
        assert_eq!(Self::listed(&self.api).await, self.before);
        let renew = json!({"type": "renew"}).to_string();
        self.socket.send(renew).await.unwrap();
        self.socket.until("renewed").await;
        assert!(!self.server.printed("bots disappeared"));
    }
}

/// Seven places in two processes.
struct Places {
    url: String,
    hosts: Vec<Server>,
    _others: [Server; 2],
    _scratch: Scratch,
}

impl Places {
    async fn open(database: Database) -> Self {
        let url = database.url.clone();
        let scratch = Scratch::journeys(Setting::Split, amqp_url(), database).await;
        let gateway = scratch.role("gateway", &[]).await;
        let relay = scratch.role("relay", &[]).await;
        let mut hosts = Vec::new();
        for places in ["hall library hut", "garden pitch town station"] {
            let names = places.split(' ').flat_map(|place| ["--name", place]);
            let args: Vec<_> = names.chain(["--pace=1s"]).collect();
            hosts.push(scratch.role("place", &args).await);
        }
        let begin = format!("/api/worlds/{}/runs", scratch.world.name);
        gateway.api().await.post(&begin).await.expect(202);
        Self {
            url,
            hosts,
            _others: [gateway, relay],
            _scratch: scratch,
        }
    }

    fn times_down(&self) -> usize {
        let times = |host: &Server| host.log().matches("this place is down").count();
        self.hosts.iter().map(times).sum()
    }

    async fn until_they_travel(&self) {
        let moves = || number(&self.url, "SELECT count(*) FROM moves");
        let before = moves().await;
        until("they travel", || async { moves().await > before }).await;
    }
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn nobody_expires_and_nothing_is_lost_while_the_store_is_down() {
    const SAID_SQL: &str = "SELECT count(*) FROM conversations";
    let postgres = Instance::up(&["postgres"]).await;
    let fresh = || Database::fresh_on(postgres.url("postgres"));
    let of_run = fresh().await;
    let town = Town::of(PEOPLE_IN_RUN.unsigned_abs(), of_run.url.clone()).await;
    let places = Places::open(fresh().await).await;
    let mut bots = Bots::open(fresh().await).await;
    let chats = Chats::open(fresh().await).await;
    let rooms = Rooms::open(fresh().await).await;
    places.until_they_travel().await;
    rooms.talk().await;
    rooms.check(1).await;
    let generate = town.parlor(&["generate", "chatlings", "--json", "--workers=1"]);
    let mut run = Server::start("generate", generate);
    until("the run is under way", || async {
        number(&of_run.url, SAID_SQL).await > 0
    })
    .await;
    let presences = rooms.presences();
    let times_down = places.times_down();

    postgres.kill().await;
    let outage = async {
        tokio::time::sleep(OUTAGE).await;
        postgres.start().await;
    };
    tokio::join!(outage, rooms.talk());
    let back_at = Instant::now();
    let mut rounds = 2;
    let mut pace = tokio::time::interval(Duration::from_secs(1));
    while back_at.elapsed() < AFTERMATH {
        pace.tick().await;
        rooms.talk().await;
        rounds += 1;
    }

    rooms.check(rounds).await;
    assert_eq!(rooms.presences(), presences, "nobody was marked as away");
    chats.check().await;
    bots.check().await;
    places.until_they_travel().await;
    assert_eq!(places.times_down(), times_down);
    until("the run ends", || std::future::ready(!run.runs())).await;
    assert_eq!(number(&of_run.url, SAID_SQL).await, PEOPLE_IN_RUN);
}
