//! Journeys on Kafka and PostgreSQL: how much longer than the pace a move takes, and moves per second.
//!
//! The measured world is Hogwarts with `parlor up --split`, so every place has its own process.
//! Both figures come from the times that the places stored: when a group left, and when the next
//! place received it. That includes the time to load the place and to wait for the previous batch.
//! The pace keeps the rate at about 500 moves a second. A move is published when its pace has
//! elapsed, but never before its commit, so a commit that takes longer than the pace adds to the
//! figure.

use crate::raw::kafka::{Passing, RawKafka};
use crate::report::{Figure, Report, Target};
use crate::setting::{Kafka, Servers, Setting, Stageplay, up_args};
use anyhow::{Context, ensure};
use parlor_sandbox::process::address_in;
use parlor_sandbox::{Samples, ServerProcess};
use reqwest::Client;
use serde_json::{Value, json};
use sqlx::{Connection as _, PgConnection};
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use toml::{Table, Value as Toml};
use uuid::Uuid;

/// Gateway, sign-in, relay and seven places.
const ROLES: usize = 10;
/// The bundled cast, in as many groups as it can fill.
const SCHOOL: Crowd = Crowd {
    copies: 1,
    groups: 21,
};
/// About a thousand characters, so that each place handles many moves at once.
const CROWD: Crowd = Crowd {
    copies: 24,
    groups: 336,
};
/// At this travel time they make about 500 moves per second.
const PACE_MS: u32 = 39;
/// The number of records for the bare round trips, and their rate per second.
const TRIPS: usize = 5_000;
const TRIPS_PER_S: u32 = 500;
/// The number of records that warm up the broker.
const WARM_UP: usize = 20_000;
/// The assumed size of a move, until the first run has measured it.
const BODY_BYTES: usize = 700;
/// How long a run may take.
const TIMEOUT: Duration = Duration::from_secs(180);
/// How often to check whether the run has finished. Rarely, since each check counts all moves.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Who travels in the measured world.
#[derive(Clone, Copy)]
struct Crowd {
    /// The number of copies of each bundled character.
    copies: usize,
    /// Groups on their way at once.
    groups: u32,
}

/// What a run left in the store.
struct Run {
    per_s: f64,
    /// Time beyond the pace.
    took: Vec<Duration>,
    body_bytes: usize,
}

/// Figures of all rounds.
#[derive(Default)]
struct Rounds {
    trips: [Vec<f64>; 2],
    hops: [Vec<f64>; 2],
    ratios: [Vec<f64>; 2],
    rates: Vec<f64>,
    loops: [Loops; 2],
}

/// Loop throughput of records and moves, for all rounds.
#[derive(Default)]
struct Loops {
    /// The bare client, one record after the other.
    single: Vec<f64>,
    /// The bare client, in batches of whatever has arrived.
    bare: Vec<f64>,
    moves: Vec<f64>,
}

/// Runs the benchmark.
pub(crate) async fn measure(
    setting: &Setting,
    report: &mut Report,
    moves: u32,
) -> anyhow::Result<()> {
    let kafka = Kafka::up().await?;
    let brokers = kafka.brokers.as_str();
    let servers = setting.servers("journeys").await?;
    let mut rounds = Rounds::default();
    let mut body_bytes = BODY_BYTES;

    // A new broker is slow until its code has been compiled, and the baseline would bear that alone.
    RawKafka::open(brokers, &setting.name("warm-up"))
        .await?
        .loop_per_s(WARM_UP, SCHOOL.groups as usize, Passing::Singly, body_bytes)
        .await?;

    for round in 0..setting.rounds {
        let mut hops = None;

        for (crowd, loops) in [SCHOOL, CROWD].into_iter().zip(&mut rounds.loops) {
            let tokens = usize::try_from(crowd.groups)?;
            for (passing, rates) in [
                (Passing::Singly, &mut loops.single),
                (Passing::InBatches, &mut loops.bare),
            ] {
                let name = setting.name(&format!("j{round}-{tokens}-{passing:?}"));
                let raw = RawKafka::open(brokers, &name).await?;
                let n = usize::try_from(moves)?;
                rates.push(raw.loop_per_s(n, tokens, passing, body_bytes).await?);
            }

            let part = format!("journeys{round}-{tokens}");
            let play = hogwarts(setting, &part, crowd, moves)?;
            let house = House::up(setting, &servers, &play, brokers).await?;
            house.run(Duration::ZERO, moves).await?;
            let fast = house.run(Duration::ZERO, moves).await?;
            loops.moves.push(fast.per_s);
            body_bytes = fast.body_bytes;
            if crowd.groups == SCHOOL.groups {
                let pace = Duration::from_millis(PACE_MS.into());
                let steady = house.run(pace, moves).await?;
                hops = Some(steady);
            }
            house.down().await?;
            crate::raw::kafka::remove(brokers, play.world.name.as_str()).await?;
        }

        let raw = RawKafka::open(brokers, &setting.name(&format!("j{round}"))).await?;
        let trips = raw.latencies(TRIPS, TRIPS_PER_S, body_bytes).await?;
        raw.close().await?;
        if let Some(steady) = hops {
            rounds.add(trips, &steady);
        }
    }

    servers.end().await?;
    kafka.end().await?;
    rounds.add_to_report(report, body_bytes);
    Ok(())
}

impl Rounds {
    fn add(&mut self, trips: Vec<Duration>, steady: &Run) {
        let trips: Samples = trips.into_iter().collect();
        let hops: Samples = steady.took.iter().copied().collect();
        for (n, quantile) in [0.5, 0.99].into_iter().enumerate() {
            let trip = trips.quantile(quantile);
            let hop = hops.quantile(quantile);
            self.trips[n].push(trip);
            self.hops[n].push(hop);
            self.ratios[n].push(hop / trip);
        }
        self.rates.push(steady.per_s);
    }

    fn add_to_report(self, report: &mut Report, body_bytes: usize) {
        let spread = |values: &[f64]| values.iter().copied().collect::<Samples>().spread();
        let mut add = |name: &str, unit, values: &[f64], target: Option<Target>| {
            let figure = Figure::new(name, unit, spread(values));
            report.add(match target {
                Some(target) => figure.target(target),
                None => figure,
            });
        };

        let record =
            format!("bare Kafka at {TRIPS_PER_S} records/s ({body_bytes} B): sent to heard");
        let hop = "journeys, eight processes on Kafka: due to received";
        let most = [10.0, 50.0];
        for (n, name) in ["p50", "p99"].into_iter().enumerate() {
            add(&format!("{record}, {name}"), "ms", &self.trips[n], None);
            let target = Some(Target::AtMost(most[n]));
            add(&format!("{hop}, {name}"), "ms", &self.hops[n], target);
            add(
                &format!("{hop} ÷ bare Kafka, {name}"),
                "",
                &self.ratios[n],
                None,
            );
        }
        add("journeys at that pace", "moves/s", &self.rates, None);

        for (crowd, loops) in [SCHOOL, CROWD].into_iter().zip(&self.loops) {
            let groups = crowd.groups;
            let bare =
                format!("bare Kafka: consume, produce, commit, {groups} records going round");
            let name = format!("journeys on Kafka + PostgreSQL, {groups} groups");
            report.add(Figure::new(&name, "moves/s", spread(&loops.moves)));

            for (way, rates, is_floor) in [
                ("one after the other", &loops.single, false),
                ("in batches", &loops.bare, true),
            ] {
                report.add(Figure::new(
                    format!("{bare}, {way}"),
                    "moves/s",
                    spread(rates),
                ));
                let shares: Vec<_> = loops.moves.iter().zip(rates).map(|(m, b)| m / b).collect();
                let share = Figure::new(format!("{name} ÷ bare Kafka, {way}"), "", spread(&shares))
                    .target(Target::AtLeast(0.5));
                report.add(if is_floor {
                    share.share_of_bare_rate()
                } else {
                    share
                });
            }
        }
    }
}

/// Hogwarts with its own rules under a unique name, for runs of this many moves.
fn hogwarts(setting: &Setting, part: &str, crowd: Crowd, moves: u32) -> anyhow::Result<Stageplay> {
    let name = setting.name(part);
    let scenario = setting.scenario("hogwarts")?.named(&name).with(|file| {
        file.remove("trigger");
        if let Some(routing) = file.get_mut("routing").and_then(Toml::as_table_mut) {
            routing.insert("queue".into(), format!("{name}-{{place}}-messages").into());
        }

        let travel = file.get_mut("mechanics").and_then(|m| m.get_mut("travel"));
        if let Some(travel) = travel.and_then(Toml::as_table_mut) {
            travel.remove("mind");
            travel.insert("groups".into(), i64::from(crowd.groups).into());
            travel.insert("group_max".into(), 2.into());
            travel.insert("max_moves".into(), i64::from(moves).into());
        }

        let places = file.get_mut("places").and_then(Toml::as_array_mut);
        for place in places.into_iter().flatten().filter_map(Toml::as_table_mut) {
            let place: &mut Table = place;
            place.remove("port");
            if let Some(Toml::Integer(capacity)) = place.get_mut("capacity") {
                *capacity = capacity.saturating_mul(i64::try_from(crowd.copies).unwrap_or(1));
            }
        }

        let cast = file.get_mut("characters").and_then(Toml::as_array_mut);
        if let Some(cast) = cast {
            let copies = (1..crowd.copies).flat_map(|n| cast.iter().map(move |who| double(who, n)));
            let copies: Vec<_> = copies.collect();
            cast.extend(copies);
        }
    });

    let dir = tempfile::tempdir()?;
    Ok(Stageplay {
        world: scenario.world()?,
        file: scenario.write(dir.path())?,
        dir,
    })
}

/// A copy of `who`, with their own friends.
fn double(who: &Toml, n: usize) -> Toml {
    let mut double = who.clone();
    if let Some(Toml::String(name)) = double.get_mut("name") {
        name.push_str(&format!(" {n}"));
    }
    let friends = double.get_mut("friends").and_then(Toml::as_array_mut);
    for friend in friends.into_iter().flatten() {
        if let Toml::String(slug) = friend {
            slug.push_str(&format!("-{n}"));
        }
    }
    double
}

/// The running processes and how to reach them.
struct House {
    server: parlor_sandbox::process::RunningServer,
    gateway: SocketAddr,
    client: Client,
    world: String,
    postgres_url: String,
}

impl House {
    async fn up(
        setting: &Setting,
        servers: &Servers,
        play: &Stageplay,
        brokers: &str,
    ) -> anyhow::Result<Self> {
        let mut args = up_args(play);
        args.extend(["--bus".into(), format!("kafka://{brokers}")]);
        args.extend(["--store".into(), servers.postgres_url.clone()]);
        args.push("--split".into());
        let mut server = ServerProcess::start(&setting.program, &args, play.dir.path())?;

        let mut gateway = None;
        for _ in 0..ROLES {
            let (line, _) = server
                .line(|line| line.contains(" ready on http://"))
                .await?;
            if line.contains("gateway ready on") {
                gateway = address_in(&line);
            }
        }
        Ok(Self {
            server: server.drain(),
            gateway: gateway.context("the gateway has no address")?,
            client: Client::builder().no_proxy().build()?,
            world: play.world.name.to_string(),
            postgres_url: servers.postgres_url.clone(),
        })
    }

    async fn down(self) -> anyhow::Result<()> {
        self.server.stop().await
    }

    /// Starts a new run at this pace and waits for it to finish.
    async fn run(&self, pace: Duration, moves: u32) -> anyhow::Result<Run> {
        let world = format!("http://{}/api/worlds/{}", self.gateway, self.world);
        let body = json!({"pace": format!("{}ms", pace.as_millis())});
        let paced = self.client.patch(&world).json(&body).send().await?;
        paced.error_for_status()?;

        let begun = self.client.post(format!("{world}/runs")).send().await?;
        let begun: Value = begun.error_for_status()?.json().await?;
        let id = begun["run"].as_str();
        let id: Uuid = id.context("the run has no id")?.parse()?;

        let mut database = PgConnection::connect(&self.postgres_url).await?;
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let sql = "SELECT count(*) FROM moves \
                       WHERE run = $1 AND made_by <> 'start' AND state = 'arrived'";
            let arrived: i64 = sqlx::query_scalar(sql)
                .bind(id)
                .fetch_one(&mut database)
                .await?;
            if arrived >= i64::from(moves) {
                break;
            }
            ensure!(
                Instant::now() < deadline,
                "{arrived} of {moves} moves in {TIMEOUT:?}"
            );
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        read(&mut database, id, pace).await
    }
}

/// Reads a run's timings from the moves that the places stored.
async fn read(database: &mut PgConnection, run: Uuid, pace: Duration) -> anyhow::Result<Run> {
    let sql = "SELECT extract(epoch FROM arrived_at - sent_at)::float8, length(data)::bigint, \
               extract(epoch FROM max(arrived_at) OVER () - min(sent_at) OVER ())::float8 \
               FROM moves WHERE run = $1 AND made_by <> 'start'";
    let rows: Vec<(f64, i64, f64)> = sqlx::query_as(sql).bind(run).fetch_all(database).await?;
    let (_, _, all_s) = *rows.first().context("nobody moved")?;
    let took = |s: f64| Duration::from_secs_f64(s.max(0.0)).saturating_sub(pace);
    let bytes: i64 = rows.iter().map(|(_, bytes, _)| bytes).sum();
    #[expect(clippy::cast_precision_loss, reason = "far below 2^52")]
    let count = rows.len() as f64;
    Ok(Run {
        per_s: count / all_s,
        took: rows.iter().map(|(s, _, _)| took(*s)).collect(),
        body_bytes: usize::try_from(bytes)? / rows.len(),
    })
}
