//! People chatting with characters: memory per open session, latency, and end-to-end throughput.
//!
//! The measured world is Companions with `parlor up --split` on RabbitMQ, PostgreSQL and Redis; people
//! connect to its chat-ws, from this process. The baseline is a bare echo server on axum, in a process
//! of its own, to which the same client sends the same lines.

use crate::people::{AT_ONCE, Person, Socket, many};
use crate::processors::{Shares, Ticks, other_work};
use crate::raw::amqp::RawBroker;
use crate::raw::echo;
use crate::raw::postgres::RawPostgres;
use crate::report::{Figure, Report, Target, spread};
use crate::setting::{Servers, Setting, Stageplay, up_args};
use crate::split_roles::SplitRoles;
use anyhow::{Context, ensure};
use futures::FutureExt;
use futures::stream::{self, StreamExt, TryStreamExt};
use parlor_sandbox::process::{RunningServer, rss_bytes};
use parlor_sandbox::{Samples, ServerProcess};
use serde_json::json;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tokio::task::JoinSet;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::tungstenite::http::{HeaderValue, header};
use toml::{Table, Value as Toml};

/// Roles that must be up before anyone connects.
const ROLES: [&str; 5] = ["gateway", "auth", "chat-ws", "mind", "dispatcher"];
/// Accounts that all the sessions belong to.
const ACCOUNTS: usize = 20;
/// Sessions opened before memory is sampled, so that one-time allocations are not counted.
const WARM_UP: usize = 200;
/// The full rate, in lines per second. Half the rate runs first, to show how much of the time is
/// spent waiting for a processor.
const RATE: usize = 500;
/// Each rate to measure, with the `nice` value of the processes that keep all processors busy
/// meanwhile, if any.
const RATES: [(usize, Option<u8>); 4] = [
    (RATE / 2, None),
    (RATE, None),
    (RATE, Some(19)),
    (RATE, Some(0)),
];
const TALKERS: usize = 1_000;
const TALK: Duration = Duration::from_secs(10);
/// The number of people who send their next line as soon as they are answered.
const EAGER: usize = 256;
/// Size of a bare body: about that of a line on the bus.
const BODY_BYTES: usize = 450;
/// Rows that a bare client commits, one after the other.
const COMMITS: usize = 300;
/// Messages for the bare two-hop baseline.
const BARE: usize = 30_000;

fn beside(nice: u8) -> String {
    format!(", all processors busy at nice {nice}")
}

/// A person's line. No two are the same, as the server caches the results of its checks.
fn line() -> String {
    static COUNT: AtomicU64 = AtomicU64::new(0);
    let n = COUNT.fetch_add(1, Ordering::Relaxed);
    json!({ "content": format!("I have been thinking about the weather on mountain {n}.") })
        .to_string()
}

/// Percentiles of each round, in milliseconds.
#[derive(Default)]
struct Times {
    p50: Vec<f64>,
    p99: Vec<f64>,
}

impl Times {
    fn add(&mut self, times: Vec<Duration>) {
        let samples: Samples = times.into_iter().collect();
        self.p50.push(samples.quantile(0.5));
        self.p99.push(samples.quantile(0.99));
    }

    fn add_to_report(&self, report: &mut Report, name: &str, p99_max_ms: Option<f64>) {
        report.add(Figure::new(format!("{name}, p50"), "ms", spread(&self.p50)));
        let p99 = Figure::new(format!("{name}, p99"), "ms", spread(&self.p99));
        report.add(match p99_max_ms {
            Some(most) => p99.target(Target::AtMost(most)),
            None => p99,
        });
    }
}

/// The results at one rate.
#[derive(Default)]
struct Talk {
    echo: Times,
    answer: Times,
    idle: Vec<f64>,
    stolen: Vec<f64>,
}

impl Talk {
    fn add(&mut self, said: LineTimes) {
        let (echoes, answers) = said.times.into_iter().unzip();
        self.echo.add(echoes);
        self.answer.add(answers);
        self.idle.push(said.processors.idle);
        self.stolen.push(said.processors.stolen);
    }

    fn add_to_report(&self, report: &mut Report, (rate, nice): (usize, Option<u8>)) {
        let beside = nice.map(beside).unwrap_or_default();
        let at = format!("{rate} lines/s, {TALKERS} people{beside}");
        // Targets apply at the full rate.
        let most = |ms: f64| (rate == RATE).then_some(ms);
        self.echo.add_to_report(
            report,
            &format!("echo at {at}"),
            most(15.0).filter(|_| nice.is_none()),
        );
        let name = format!("line to the character's answer at {at}");
        self.answer
            .add_to_report(report, &name, most(50.0).filter(|_| nice.is_none()));
        for (what, shares) in [("idle", &self.idle), ("stolen", &self.stolen)] {
            let name = format!("processors {what} at {at}");
            report.add(Figure::new(name, "%", spread(shares)));
        }
    }
}

/// Each line's latency at one rate: to its echo and to its answer.
struct LineTimes {
    times: Vec<(Duration, Duration)>,
    processors: Shares,
}

/// Figures of all rounds.
#[derive(Default)]
struct Rounds {
    bare_kb: Vec<f64>,
    open_kb: Vec<f64>,
    answered_kb: Vec<f64>,
    bare_echo: Times,
    bare_echo_busy: Times,
    bare_commit: Times,
    bare_commit_busy: Times,
    talks: [Talk; RATES.len()],
    bare_hops: Vec<f64>,
    lines: Vec<f64>,
    share: Vec<f64>,
}

/// Runs the benchmark.
pub(crate) async fn measure(
    setting: &Setting,
    report: &mut Report,
    sessions: u32,
) -> anyhow::Result<()> {
    let sessions = usize::try_from(sessions)?;
    let cache = std::env::var("PARLOR_TEST_REDIS_URL")
        .context("PARLOR_TEST_REDIS_URL is not set: use bench/run")?;

    let mut rounds = Rounds::default();
    for round in 0..setting.rounds {
        // One database per round: the previous one holds ten thousand abandoned sessions.
        let servers = setting.servers(&format!("companions{round}")).await?;
        let bare = bare(sessions).await?;
        rounds.bare_kb.push(bare.0);
        rounds.bare_echo.add(bare.1);
        rounds.bare_echo_busy.add(bare.2);

        // An echo confirms that the line is on disk, so it can't be faster than a commit.
        let mut postgres = RawPostgres::open(&servers.postgres_url).await?;
        let commits = postgres.commits(COMMITS, BODY_BYTES).await?;
        rounds.bare_commit.add(commits);
        let others = other_work(0)?;
        let commits = postgres.commits(COMMITS * 3, BODY_BYTES).await?;
        rounds.bare_commit_busy.add(commits);
        drop(others);
        postgres.close().await?;

        let play = companions(setting, &format!("talk{round}"))?;
        let house = House::up(setting, &servers, &play, &cache).await?;
        for (talk, said) in rounds.talks.iter_mut().zip(house.steady().await?) {
            talk.add(said);
        }
        let name = setting.name(&format!("c{round}"));
        let broker = RawBroker::open(&servers, &name, BODY_BYTES).await?;
        let hops = broker.two_hops_per_s(BARE).await;
        broker.close().await?;
        let hops = hops?;
        let lines = house.eager().await?;
        rounds.bare_hops.push(hops);
        rounds.lines.push(lines);
        rounds.share.push(lines / hops);
        house.down(&servers, &play).await?;

        // Use a second server: thousands of disconnects keep the first one busy.
        let play = companions(setting, &format!("crowd{round}"))?;
        let house = House::up(setting, &servers, &play, &cache).await?;
        let (open, answered) = house.crowd(sessions).await?;
        rounds.open_kb.push(open);
        rounds.answered_kb.push(answered);
        house.down(&servers, &play).await?;
        servers.end().await?;
    }

    rounds.add_to_report(report, sessions);
    Ok(())
}

impl Rounds {
    fn add_to_report(&self, report: &mut Report, sessions: usize) {
        let name = format!("{sessions} sessions open: memory of each");
        let mut add = |name: String, unit, values: &[f64], target: Option<Target>| {
            let figure = Figure::new(name, unit, spread(values));
            report.add(match target {
                Some(target) => figure.target(target),
                None => figure,
            });
        };
        add(format!("bare axum echo, {name}"), "kB", &self.bare_kb, None);
        let most = Some(Target::AtMost(15.0));
        add(format!("chat-ws, {name}"), "kB", &self.open_kb, most);
        let name = format!("{name}, once all were answered");
        add(format!("chat-ws, {name}"), "kB", &self.answered_kb, most);

        let at = format!("{RATE} lines/s, {TALKERS} people");
        self.bare_echo
            .add_to_report(report, &format!("bare axum echo at {at}"), None);
        let name = format!("bare axum echo at {at}{}", beside(0));
        self.bare_echo_busy.add_to_report(report, &name, None);
        self.bare_commit
            .add_to_report(report, "bare PostgreSQL commit, alone", None);
        self.bare_commit_busy.add_to_report(
            report,
            &format!("bare PostgreSQL commit{}", beside(0)),
            None,
        );

        for (talk, rate) in self.talks.iter().zip(RATES) {
            talk.add_to_report(report, rate);
        }
        let name = "bare broker: publish, pass on, consume";
        report.add(Figure::new(name, "lines/s", spread(&self.bare_hops)));
        let name = format!("lines answered, {EAGER} people who wait for nothing else");
        report.add(Figure::new(name.clone(), "lines/s", spread(&self.lines)));
        let share = Figure::new(format!("{name} ÷ bare broker"), "", spread(&self.share));
        report.add(share.target(Target::AtLeast(0.6)).share_of_bare_rate());
    }
}

/// The Companions world under a unique name.
fn companions(setting: &Setting, part: &str) -> anyhow::Result<Stageplay> {
    let name = setting.name(part);
    let scenario = setting.scenario("companions")?.named(&name).with(|file| {
        if let Some(routing) = file.get_mut("routing").and_then(Toml::as_table_mut) {
            for (key, part) in [("queue", "user"), ("key", "user"), ("answers", "ai")] {
                let routing: &mut Table = routing;
                routing.insert(key.into(), format!("{name}.{part}.msg").into());
            }
        }
    });

    let dir = tempfile::tempdir()?;
    // All sessions share a few accounts here.
    let settings =
        "llm = \"none\"\n[limits]\nlines_per_minute = 100000000\nconnections_per_person = 100000\n";
    std::fs::write(dir.path().join("parlor.toml"), settings)?;
    Ok(Stageplay {
        world: scenario.world()?,
        file: scenario.write(dir.path())?,
        dir,
    })
}

/// Measures the bare echo server: memory per connection in kB, and latency on a quiet machine and
/// on a busy one.
async fn bare(sessions: usize) -> anyhow::Result<(f64, Vec<Duration>, Vec<Duration>)> {
    let echo = echo::start().await?;
    let request =
        || -> anyhow::Result<_> { Ok(format!("ws://{}/", echo.address).into_client_request()?) };
    let connect = |_| async { Socket::connect(echo.address, request()?).await };
    let warm: Vec<_> = many(WARM_UP, connect).await?;
    let before = rss_bytes(echo.pid()?)?;
    let mut open: Vec<_> = many(sessions, connect).await?;
    let kb = kb_each(before, rss_bytes(echo.pid()?)?, sessions);

    drop(warm);
    open.truncate(TALKERS);
    let (open, quiet) = at_a_rate(open, RATE, until_echoed).await?;
    let _others = other_work(0)?;
    let (_, busy) = at_a_rate(open, RATE, until_echoed).await?;
    Ok((kb, quiet, busy))
}

fn until_echoed(socket: &mut Socket) -> futures::future::BoxFuture<'_, anyhow::Result<Duration>> {
    Box::pin(async move {
        let sent = Instant::now();
        socket.send(line()).await?;
        socket.next().await?;
        Ok(sent.elapsed())
    })
}

/// The running processes.
struct House {
    server: RunningServer,
    chat: SocketAddr,
    chat_pid: u32,
    tokens: Vec<String>,
}

impl House {
    async fn up(
        setting: &Setting,
        servers: &Servers,
        play: &Stageplay,
        cache: &str,
    ) -> anyhow::Result<Self> {
        let mut args = up_args(play);
        args.extend(["--bus".into(), servers.amqp_url.clone()]);
        args.extend(["--store".into(), servers.postgres_url.clone()]);
        args.extend(["--cache".into(), cache.to_owned(), "--split".into()]);
        let mut server = ServerProcess::start(&setting.program, &args, play.dir.path())?;

        let SplitRoles {
            addresses: ready,
            pids,
        } = SplitRoles::wait_for(&mut server, &ROLES).await?;

        let gateway = ready.get("gateway").context("the gateway is ready")?;
        Ok(Self {
            server: server.drain(),
            chat: *ready.get("chat-ws").context("chat-ws is ready")?,
            chat_pid: *pids.get("chat-ws").context("chat-ws has a process")?,
            tokens: sign_up(*gateway, play.world.name.as_str()).await?,
        })
    }

    async fn down(self, servers: &Servers, play: &Stageplay) -> anyhow::Result<()> {
        self.server.stop().await?;
        servers.remove(&play.world.topology()).await
    }

    async fn sit_down(&self, n: usize) -> anyhow::Result<Socket> {
        let token = &self.tokens[n % self.tokens.len()];
        let url = format!("ws://{}/ws/tony-stark", self.chat);
        let mut request = url.into_client_request()?;
        let value = HeaderValue::try_from(format!("Bearer {token}"))?;
        request.headers_mut().insert(header::AUTHORIZATION, value);
        let mut socket = Socket::connect(self.chat, request).await?;
        socket.until("connection").await?;
        Ok(socket)
    }

    /// Opens the sessions and gets an answer in each. Returns kB per session, after opening and after the answer.
    async fn crowd(&self, sessions: usize) -> anyhow::Result<(f64, f64)> {
        let warm: Vec<_> = many(WARM_UP, |n| self.sit_down(n)).await?;
        let warm: Vec<_> = all_answered(warm).await?;
        let before = rss_bytes(self.chat_pid)?;
        let open: Vec<_> = many(sessions, |n| self.sit_down(n)).await?;
        let open_kb = kb_each(before, rss_bytes(self.chat_pid)?, sessions);
        let open = all_answered(open).await?;
        ensure!(open.len() == sessions, "not everybody was answered");
        let answered_kb = kb_each(before, rss_bytes(self.chat_pid)?, sessions);
        drop(warm);
        Ok((open_kb, answered_kb))
    }

    /// Latency of the echo and of the character's answer, at each of [`RATES`].
    async fn steady(&self) -> anyhow::Result<Vec<LineTimes>> {
        let open: Vec<_> = many(TALKERS, |n| self.sit_down(n)).await?;
        let mut open = all_answered(open).await?;

        let mut said = Vec::with_capacity(RATES.len());
        for (rate, nice) in RATES {
            let _others = nice.map(other_work).transpose()?;
            let before = Ticks::now()?;
            let (still_open, times) = at_a_rate(open, rate, |socket| {
                async move {
                    let sent = Instant::now();
                    socket.send(line()).await?;
                    socket.until("echo").await?;
                    let echoed = sent.elapsed();
                    socket.until("ai_response").await?;
                    Ok((echoed, sent.elapsed()))
                }
                .boxed()
            })
            .await?;
            open = still_open;
            let processors = Ticks::now()?.since(before);
            said.push(LineTimes { times, processors });
        }
        Ok(said)
    }

    /// Measures lines answered per second when everybody sends the next line as soon as they are
    /// answered.
    async fn eager(&self) -> anyhow::Result<f64> {
        let open: Vec<_> = many(EAGER, |n| self.sit_down(n)).await?;
        let started = Instant::now();
        let mut people = JoinSet::new();
        for mut socket in open {
            people.spawn(async move {
                let mut answered = 0.0;
                while started.elapsed() < TALK {
                    socket.send(line()).await?;
                    socket.until("ai_response").await?;
                    answered += 1.0;
                }
                anyhow::Ok(answered)
            });
        }

        let mut answered = 0.0;
        while let Some(person) = people.join_next().await {
            answered += person??;
        }
        Ok(answered / started.elapsed().as_secs_f64())
    }
}

/// Sends a line on every socket and waits for each answer.
async fn all_answered(open: Vec<Socket>) -> anyhow::Result<Vec<Socket>> {
    stream::iter(open)
        .map(|mut socket| async move {
            socket.send(line()).await?;
            socket.until("ai_response").await?;
            anyhow::Ok(socket)
        })
        .buffer_unordered(AT_ONCE)
        .try_collect()
        .await
}

/// People send lines on a fixed schedule, `rate` per second in total, without waiting for answers.
/// Nobody disconnects until all are done, since that would affect the measurement.
async fn at_a_rate<T: Send + 'static>(
    open: Vec<Socket>,
    rate: usize,
    say: impl for<'s> Fn(&'s mut Socket) -> futures::future::BoxFuture<'s, anyhow::Result<T>>
    + Clone
    + Send
    + Sync
    + 'static,
) -> anyhow::Result<(Vec<Socket>, Vec<T>)> {
    let people = u32::try_from(open.len())?;
    let every = Duration::from_secs(1) * people / u32::try_from(rate)?;
    let started = tokio::time::Instant::now() + Duration::from_millis(100);
    let mut talking = JoinSet::new();
    for (n, mut socket) in (0u32..).zip(open) {
        let say = say.clone();
        talking.spawn(async move {
            let mut times = Vec::new();
            let mut due = started + every * n / people;
            while due < started + TALK {
                tokio::time::sleep_until(due).await;
                times.push(say(&mut socket).await?);
                due += every;
            }
            anyhow::Ok((socket, times))
        });
    }

    let mut times = Vec::new();
    let mut done = Vec::new();
    while let Some(person) = talking.join_next().await {
        let (socket, said) = person??;
        done.push(socket);
        times.extend(said);
    }
    Ok((done, times))
}

fn kb_each(before: u64, after: u64, n: usize) -> f64 {
    #[expect(clippy::cast_precision_loss, reason = "far below 2^52")]
    let bytes_each = after.saturating_sub(before) as f64 / n as f64;
    bytes_each / 1_000.0
}

/// The tokens of the accounts that all sessions belong to.
async fn sign_up(gateway: SocketAddr, world: &str) -> anyhow::Result<Vec<String>> {
    // Account names are unique per installation, and the servers of a round share a database.
    let round: String = world
        .chars()
        .filter(char::is_ascii_alphanumeric)
        .skip(5)
        .collect();
    let mut tokens = Vec::with_capacity(ACCOUNTS);
    for n in 0..ACCOUNTS {
        tokens.push(
            Person::sign_up(gateway, &format!("{round}x{n}"), "Somebody")
                .await?
                .token,
        );
    }
    Ok(tokens)
}
