//! Accidents while people talk with characters over a gateway, in every shape of talk: each of the services is killed, and each of
//! the servers that they need crashes. Nothing is lost, nothing is said twice, the order is kept, and soon
//! everybody is served again. `PARLOR_TEST_PEOPLE=500` makes it a crowd that says 200 lines a second; the
//! counts are printed (`--nocapture`).

use crate::talks::entry_points::{Shape, with_rooms};
use parlor_blackbox::{Api, Database, Instance, SOON, Scratch, Server, Signed, Socket};
use parlor_model::MessageId;
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Accounts whose talks these are: signing up costs more than talking.
const ACCOUNTS: usize = 20;
/// How often each person says something: 500 of them say 200 lines a second.
const SAY_EVERY: Duration = Duration::from_millis(2_500);
/// A line that has no answer by then is said again; see [`Hall::patience`].
const PATIENCE: Duration = Duration::from_secs(4);
/// Everybody must be served again by then, beside other tests too; how long it took is printed.
const AGAIN_WITHIN: Duration = Duration::from_secs(90);
/// Between accidents.
const PEACE: Duration = Duration::from_secs(2);
const SERVICES: [&str; 7] = [
    "gateway",
    "auth",
    "characters",
    "chat-ws",
    "mind",
    "dispatcher",
    "relay",
];
const SERVERS: [&str; 3] = ["rabbitmq", "redis", "postgres"];

/// When somebody was served last, in milliseconds since the test began.
#[derive(Default)]
struct Served(AtomicU64);

/// State shared by all.
struct Hall {
    base: String,
    began: Instant,
    stop: AtomicBool,
    /// One item for each person, followed by those of the clients that look around and sign in.
    served: Vec<Served>,
}

impl Hall {
    fn now(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap()
    }

    fn serves(&self, who: usize) {
        self.served[who].0.store(self.now(), Ordering::Relaxed);
    }

    /// Grows while somebody is not served: on a busy machine, a crowd that gives up early keeps itself from being
    /// served at all.
    fn patience(&self, who: usize) -> Duration {
        let served = self.served[who].0.load(Ordering::Relaxed);
        PATIENCE.max(Duration::from_millis(self.now().saturating_sub(served) / 2))
    }

    fn is_over(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    /// Waits until everybody has been served again, and returns how long that took.
    async fn all_served(&self, accident: &str) -> Duration {
        let from = self.now();
        let waiting = Instant::now();
        loop {
            let left: Vec<usize> = (0..self.served.len())
                .filter(|who| self.served[*who].0.load(Ordering::Relaxed) <= from)
                .collect();
            if left.is_empty() {
                return waiting.elapsed();
            }
            assert!(
                waiting.elapsed() < AGAIN_WITHIN,
                "after {accident} nobody served these within {AGAIN_WITHIN:?}: {left:?}"
            );
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
}

/// Somebody who talks.
struct Person {
    who: usize,
    account: Signed,
    hall: Arc<Hall>,
    shape: Shape,
    talk: String,
    /// The last line that they received.
    last: Option<(String, u64)>,
    said: u64,
    again: u64,
    connections: u64,
}

impl Person {
    fn id(&self, line: u64) -> Uuid {
        Uuid::from_u128((self.who as u128 + 1) << 64 | u128::from(line))
    }

    async fn connect(&mut self) -> Option<Socket> {
        let mut path = self.shape.socket_path(&self.talk, &self.account);
        if let Some((last, _)) = &self.last {
            path += &format!("&after={last}");
        }
        let connecting = Socket::try_connect(&self.hall.base, &path);
        let patience = self.hall.patience(self.who);
        let mut socket = tokio::time::timeout(patience, connecting)
            .await
            .ok()?
            .ok()?;
        let hello = tokio::time::timeout(patience, socket.next()).await.ok()?;
        let hello = hello.ok()?;
        assert_eq!(hello["type"], "connection", "{hello}");
        assert_eq!(hello["session_id"], self.talk);
        self.connections += 1;
        Some(socket)
    }

    /// Takes a line; true for the answer to line `n`.
    fn hear(&mut self, frame: &Value, n: u64) -> bool {
        let order = frame["order"].as_u64().unwrap();
        let told = self.last.as_ref().map_or(0, |(_, order)| *order);
        if order <= told {
            // It was said again, and is echoed again.
            assert_eq!(frame["type"], "echo", "received twice: {frame}");
            return false;
        }
        assert_eq!(order, told + 1, "{} missed something: {frame}", self.who);
        self.last = Some((frame["id"].as_str().unwrap().to_owned(), order));
        frame["type"] == "ai_response" && order == 2 * n
    }

    /// Says line `n`, unless it was said before, and waits for its answer. Returns false if the connection is no longer
    /// usable.
    async fn exchange(&mut self, socket: &mut Socket, n: u64) -> bool {
        if self.last.as_ref().is_some_and(|(_, order)| *order >= 2 * n) {
            return true;
        }
        let frame = json!({ "content": format!("line {n}"), "id": self.id(n) });
        if socket.send(frame.to_string()).await.is_err() {
            return false;
        }
        let patience = self.hall.patience(self.who);
        loop {
            let Ok(Ok(frame)) = tokio::time::timeout(patience, socket.next()).await else {
                return false;
            };
            match frame["type"].as_str().unwrap() {
                "echo" | "ai_response" if self.hear(&frame, n) => return true,
                "echo" | "ai_response" => {}
                "error" => {
                    assert_eq!(frame["code"], "unavailable", "{frame}");
                    return false;
                }
                _ => {}
            }
        }
    }

    /// Talks until the test ends, and finishes the exchange that is in progress then.
    async fn talk(mut self) -> Self {
        let mut socket = None;
        // Stagger the people, so that they don't all speak at the same moment.
        let share = SAY_EVERY / u32::try_from(self.hall.served.len()).unwrap();
        tokio::time::sleep(share * u32::try_from(self.who).unwrap()).await;
        let mut tick = tokio::time::interval(SAY_EVERY);
        tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        while !self.hall.is_over() {
            tick.tick().await;
            let n = self.said + 1;
            loop {
                if socket.is_none() {
                    socket = self.connect().await;
                }
                if let Some(open) = &mut socket
                    && self.exchange(open, n).await
                {
                    break;
                }
                socket = None;
                self.again += 1;
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
            self.said = n;
            self.hall.serves(self.who);
        }
        self
    }
}

/// Looks at the gallery and signs in, over and over. It signs in so often that the first sign-ins expire before the
/// last: an account has 100.
async fn look_around(api: Api, mut ann: Signed, hall: Arc<Hall>, who: usize) {
    while !hall.is_over() {
        let asked = async {
            let request = api.request(Method::GET, "/characters");
            let request = request.bearer_auth(&ann.token).send().await.ok()?;
            let gallery = request.status() == 200;
            let request = api
                .request(Method::POST, "/login")
                .header("content-type", "application/x-www-form-urlencoded")
                .body(format!(
                    "username={}&password=a+long+walk+by+the+sea+77",
                    ann.username
                ));
            let signed: Value = request.send().await.ok()?.json().await.ok()?;
            let token = signed["access_token"].as_str()?.to_owned();
            Some((gallery, token))
        };
        let asked = tokio::time::timeout(hall.patience(who), asked).await;
        if let Ok(Some((gallery, token))) = asked {
            ann.token = token;
            if gallery {
                hall.serves(who);
            }
        }
        tokio::time::sleep(Duration::from_millis(300)).await;
    }
}

async fn accidents(hall: &Hall, server: &Server, servers: &[(&str, Instance)]) {
    hall.all_served("the beginning").await;
    for name in SERVICES {
        tokio::time::sleep(PEACE).await;
        server.roles()[name].kill();
        let again = hall.all_served(name).await;
        println!("{name} killed: everybody served again after {again:.1?}");
    }
    for (name, instance) in servers {
        tokio::time::sleep(PEACE).await;
        let away = Instant::now();
        instance.restart(true).await;
        let away = away.elapsed();
        let again = hall.all_served(name).await;
        println!("{name} crashed, away {away:.1?}: everybody served {again:.1?} after it is back");
    }
    tokio::time::sleep(PEACE).await;
}

/// Asserts that every line of a person is stored exactly once, in order, and has its answer.
async fn is_whole(api: &Api, person: &Person) -> usize {
    let talk = format!("{}/{}", person.shape.path(), person.talk);
    let mut lines = Vec::new();
    let mut after = 0;
    loop {
        let path = format!("{talk}/messages?limit=200&after={after}");
        let page = person.account.get(api, &path).await.expect(200);
        let page = page["items"].as_array().unwrap().clone();
        let Some(last) = page.last() else { break };
        after = last["order"].as_u64().unwrap();
        lines.extend(page);
    }
    let ids: BTreeSet<_> = lines.iter().map(|line| line["id"].to_string()).collect();
    assert_eq!(ids.len(), lines.len());
    assert_eq!(lines.len() as u64, 2 * person.said);
    for (line, order) in lines.iter().zip(1_u64..) {
        assert_eq!(line["order"], order);
        if order % 2 == 1 {
            let n = order.div_ceil(2);
            assert_eq!(line["id"], json!(person.id(n)));
            assert_eq!(
                (&line["role"], &line["content"]),
                (&json!("user"), &json!(format!("line {n}")))
            );
        } else {
            assert_eq!(line["role"], "ai");
        }
    }
    lines.len()
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn nothing_is_lost_or_said_twice_whatever_is_killed() {
    let people: usize = std::env::var("PARLOR_TEST_PEOPLE")
        .map_or(60, |people| people.parse().expect("a number of people"));
    let mut servers = Vec::new();
    for name in SERVERS {
        servers.push((name, Instance::up(&[name]).await));
    }
    let url = |n: usize| servers[n].1.url(servers[n].0).to_owned();
    let database = Database::fresh_on(&url(2)).await;
    let scratch = Scratch::for_people_on(url(0), database).await;
    // The limit on lines per minute is irrelevant here.
    let settings = "[limits]\nlines_per_minute = 1000000\n";
    std::fs::write(scratch.dir().join("parlor.toml"), settings).unwrap();
    let world = std::fs::read_to_string(&scratch.world.source).unwrap();
    std::fs::write(&scratch.world.source, with_rooms(world)).unwrap();
    let server = scratch.launch(&["--no-start", "--quiet", "--cache", &url(1)]);
    server.roles_ready(&SERVICES).await;
    let api = Api::new(server.roles()["gateway"].address.clone().unwrap());
    let mut accounts = Vec::new();
    for n in 0..ACCOUNTS {
        accounts.push(Signed::up(&api, &format!("person-{n}")).await);
    }
    let hall = Arc::new(Hall {
        base: api.base.clone(),
        began: Instant::now(),
        stop: AtomicBool::new(false),
        served: (0..=people).map(|_| Served::default()).collect(),
    });
    let mut talks = Vec::new();
    for (who, shape) in (0..people).zip(Shape::ALL.into_iter().cycle()) {
        let account = accounts[who % ACCOUNTS].clone();
        let person = Person {
            who,
            talk: shape.begin(&api, &account).await,
            shape,
            account,
            hall: hall.clone(),
            last: None,
            said: 0,
            again: 0,
            connections: 0,
        };
        talks.push(tokio::spawn(person.talk()));
    }
    let visitor = Signed::up(&api, "visitor").await;
    let looking = look_around(Api::new(api.base.clone()), visitor, hall.clone(), people);
    let looking = tokio::spawn(looking);
    accidents(&hall, &server, &servers).await;
    hall.stop.store(true, Ordering::Relaxed);
    looking.await.unwrap();
    let mut said = 0;
    let mut lines = 0;
    let mut again = 0;
    let mut connections = 0;
    for talk in talks {
        let person = talk.await.unwrap();
        lines += is_whole(&api, &person).await;
        said += person.said;
        again += person.again;
        connections += person.connections;
    }
    let took = hall.began.elapsed();
    println!(
        "{said} lines of {people} people in {took:.0?}, all answered: {lines} stored, none lost, none \
         twice, all in order; {connections} connections, {again} attempts failed"
    );
}

/// The number of lines said while the bus accepts nothing. It exceeds the batches that a chat-ws has in flight.
const UNSENT: u64 = 60;

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn people_do_not_wait_for_a_bus_that_accepts_nothing() {
    let broker = Instance::up(&["rabbitmq"]).await;
    let memory = |most| broker.tool("rabbitmq", &["set_vm_memory_high_watermark", most]);
    let url = broker.url("rabbitmq").to_owned();
    let scratch = Scratch::for_people_on(url, Database::fresh().await).await;
    let redis = std::env::var("PARLOR_TEST_REDIS_URL").expect("tests/services run");
    let cache = format!("{redis}?prefix={}", scratch.world.name);
    let server = scratch.launch(&["--no-start", "--quiet", "--cache", &cache]);
    server.roles_ready(&SERVICES).await;
    let api = Api::new(server.roles()["gateway"].address.clone().unwrap());
    let ann = Signed::up(&api, "ann").await;
    let mut socket = Socket::connect(&api.base, &format!("tony-stark?token={}", ann.token)).await;
    assert_eq!(socket.next().await.unwrap()["type"], "connection");

    memory("0.0001");
    for n in 1..=UNSENT {
        let frame = json!({ "content": format!("line {n}"), "id": Uuid::from_u128(n.into()) });
        socket.send(frame.to_string()).await.unwrap();
        let echo = tokio::time::timeout(SOON, said(&mut socket)).await;
        let echo = echo.unwrap_or_else(|_| panic!("line {n} has no echo"));
        assert_eq!((&echo["type"], &echo["order"]), (&json!("echo"), &json!(n)));
    }
    memory("0.4");
    for n in 1..=UNSENT {
        let answer = tokio::time::timeout(SOON, said(&mut socket)).await;
        let answer = answer.unwrap_or_else(|_| panic!("line {n} has no answer"));
        let id = MessageId::answer_id(MessageId(Uuid::from_u128(n.into())));
        assert_eq!(
            answer["id"],
            json!(id),
            "not the answer to line {n}: {answer}"
        );
    }
}

/// The next frame that carries a line.
async fn said(socket: &mut Socket) -> Value {
    loop {
        let frame = socket.next().await.unwrap();
        if frame["type"] != "typing" {
            return frame;
        }
    }
}
