//! Measures runs in which everybody's companions talk. The baseline is the fastest bare bulk write
//! of the same rows into the same tables. It also measures the latency of reads during a run.

use crate::command::{self, to_its_end};
use crate::report::{Figure, Report, Target};
use crate::setting::{Servers, Setting};
use anyhow::{Context, ensure};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use parlor_sandbox::process::{RunningServer, address_in};
use parlor_sandbox::{Samples, ServerProcess};
use reqwest::Client;
use serde_json::{Value, json};
use sqlx::postgres::{PgConnection, PgPoolCopyExt};
use sqlx::{AssertSqlSafe, Connection, PgPool};
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};
use tempfile::TempDir;
use tokio::fs::File;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::process::Command;

/// Companions of each person.
const COMPANIONS: u32 = 8;
/// Connections that write the bare rows.
const WRITERS: u32 = 4;
/// The tables that a run inserts into, each with the column that its rows are split by.
const TABLES: [(&str, &str); 4] = [
    ("conversations", "id"),
    ("messages", "conversation_id"),
    ("conversation_participants", "conversation_id"),
    ("notifications", "owner"),
];
/// People who sign in and read.
const READERS: usize = 50;
/// Reads per second during a run.
const READS_PER_S: u32 = 100;
/// Reads per second of stored data.
const STORED_READS_PER_S: u32 = 500;
/// How long those reads last.
const STORED_READS_FOR: Duration = Duration::from_secs(30);
const COPIED_AT_ONCE: usize = 1 << 20;
const MIB: f64 = 1_048_576.0;
/// The time limit for a run of 100,000 people.
const SECONDS_MAX: f64 = 30.0;
/// The time limit for a run of 1,000,000 people.
const LARGE_SECONDS_MAX: f64 = 240.0;
/// A run's time limit, as a multiple of the bare write's time.
const RATIO_MAX: f64 = 1.6;

/// A run, measured from outside.
pub(crate) struct Run {
    pub(crate) took: Duration,
    pub(crate) peak_mib: f64,
    summary: Value,
}

/// Measures a run for this many people, on PostgreSQL and on SQLite.
pub(crate) async fn measure(
    setting: &Setting,
    report: &mut Report,
    people: u32,
) -> anyhow::Result<()> {
    let mut bare = Vec::new();
    let mut runs = Vec::new();
    let mut ratios = Vec::new();
    let mut peaks = Vec::new();
    let mut sqlite = Vec::new();
    let mut reads = Vec::new();
    let mut rows = 0;
    for round in 0..setting.rounds {
        let servers = setting.servers(&format!("gen{round}")).await?;
        let dir = tempfile::tempdir()?;
        seed(setting, &servers.postgres_url, dir.path(), people).await?;
        let run = generate(setting, &servers.postgres_url, dir.path()).await?;
        ensure!(run.summary["conversations"] == people, "{}", run.summary);

        let (took, written) = write_bare(setting, &servers, round, people).await?;
        rows = written;
        bare.push(took.as_secs_f64());
        ratios.push(run.took.as_secs_f64() / took.as_secs_f64());
        runs.push(run.took.as_secs_f64());
        peaks.push(run.peak_mib);
        reads.push(reads_meanwhile(setting, &servers, dir.path()).await?);
        servers.end().await?;

        let path = format!("sqlite:{}", dir.path().join("town.db").display());
        seed(setting, &path, dir.path(), people).await?;
        let run = generate(setting, &path, dir.path()).await?;
        ensure!(run.summary["conversations"] == people, "{}", run.summary);
        sqlite.push(run.took.as_secs_f64());
    }

    let spread = |values: Vec<f64>| values.into_iter().collect::<Samples>().spread();
    let name = format!("a run for {people} people");
    let baseline = format!("bare COPY of its {rows} rows, {WRITERS} connections");
    report.add(Figure::new(baseline, "s", spread(bare)));
    let most = SECONDS_MAX * share(people);
    let figure = Figure::new(format!("{name}, PostgreSQL"), "s", spread(runs));
    report.add(figure.target(Target::AtMost(most)));
    let figure = Figure::new(format!("{name} ÷ bare COPY"), "", spread(ratios));
    report.add(
        figure
            .target(Target::AtMost(RATIO_MAX))
            .multiple_of_bare_time(),
    );
    let figure = Figure::new(format!("{name}: peak memory"), "MiB", spread(peaks));
    report.add(figure.target(Target::AtMost(500e6 / MIB)));
    let figure = Figure::new(format!("{name}, SQLite"), "s", spread(sqlite));
    report.add(figure.target(Target::AtMost(most)));
    let name = format!("reads meanwhile, {READS_PER_S} a second, p99");
    let figure = Figure::new(name, "ms", spread(reads));
    report.add(figure.target(Target::AtMost(50.0)));
    Ok(())
}

/// One run for very many people into PostgreSQL.
pub(crate) async fn measure_large(
    setting: &Setting,
    report: &mut Report,
    people: u32,
) -> anyhow::Result<()> {
    let run = into_postgres(setting, people).await?;
    let name = format!("a run for {people} people");
    let figure = Figure::new(name.clone(), "s", one(run.took.as_secs_f64()));
    report.add(figure.target(Target::AtMost(
        LARGE_SECONDS_MAX * (share(people) / 10.0).max(1.0),
    )));
    let figure = Figure::new(format!("{name}: peak memory"), "MiB", one(run.peak_mib));
    report.add(figure.target(Target::AtMost(1e9 / MIB)));
    Ok(())
}

/// One run into a new database.
pub(crate) async fn into_postgres(setting: &Setting, people: u32) -> anyhow::Result<Run> {
    let servers = setting.servers("genlarge").await?;
    let dir = tempfile::tempdir()?;
    seed(setting, &servers.postgres_url, dir.path(), people).await?;
    let run = generate(setting, &servers.postgres_url, dir.path()).await?;
    ensure!(run.summary["conversations"] == people, "{}", run.summary);
    servers.end().await?;
    Ok(run)
}

/// Measures reads of conversations once at least `messages` messages are stored.
pub(crate) async fn measure_reads(
    setting: &Setting,
    report: &mut Report,
    people: u32,
    messages: u64,
) -> anyhow::Result<()> {
    let servers = setting.servers("genreads").await?;
    let dir = tempfile::tempdir()?;
    seed(setting, &servers.postgres_url, dir.path(), people).await?;
    let house = House::open(setting, &servers, dir.path()).await?;

    let mut stored = 0;
    while stored < messages {
        let run = generate(setting, &servers.postgres_url, dir.path()).await?;
        stored += run.summary["messages"].as_u64().unwrap_or(0);
    }
    analyze(&servers).await?;

    let paths = ["/api/chatroom/conversations"];
    let end = tokio::time::sleep(STORED_READS_FOR);
    let times = house.read(STORED_READS_PER_S, &paths, end).await?;
    house.server.stop().await?;
    servers.end().await?;

    let name = format!(
        "GET {} at {stored} messages, {STORED_READS_PER_S} a second",
        paths[0]
    );
    report.add(Figure::new(
        format!("{name}, p50"),
        "ms",
        one(times.quantile(0.5)),
    ));
    let figure = Figure::new(format!("{name}, p99"), "ms", one(times.quantile(0.99)));
    report.add(figure.target(Target::AtMost(20.0)));
    Ok(())
}

fn one(value: f64) -> parlor_sandbox::Spread {
    std::iter::once(value).collect::<Samples>().spread()
}

/// `people` as a multiple of the 100,000 that the targets assume, and at least 1.
fn share(people: u32) -> f64 {
    (f64::from(people) / 100_000.0).max(1.0)
}

fn parlor(setting: &Setting, store: &str, dir: &Path, args: &[&str]) -> Command {
    let mut command = command::parlor(setting, dir, args);
    command.args(["--store", store]);
    command
}

async fn seed(setting: &Setting, store: &str, dir: &Path, people: u32) -> anyhow::Result<()> {
    let people = people.to_string();
    let companions = COMPANIONS.to_string();
    let args = [
        "seed",
        "chatlings",
        "--users",
        &people,
        "--companions",
        &companions,
    ];
    let done = parlor(setting, store, dir, &args)
        .stdout(Stdio::null())
        .status()
        .await?;
    ensure!(done.success(), "parlor seed: {done}");
    Ok(())
}

/// Runs `parlor generate` and measures it.
async fn generate(setting: &Setting, store: &str, dir: &Path) -> anyhow::Result<Run> {
    let args = ["generate", "chatlings", "--json"];
    let ended = to_its_end(parlor(setting, store, dir, &args)).await?;
    let last = ended.stdout.lines().last().context("a summary")?;
    Ok(Run {
        summary: serde_json::from_str(last)?,
        took: ended.took,
        peak_mib: ended.peak_mib,
    })
}

/// Copies a run's rows into another database with the same people and tables, over [`WRITERS`] connections
/// with one transaction each. Returns the time and the row count.
async fn write_bare(
    setting: &Setting,
    from: &Servers,
    round: u32,
    people: u32,
) -> anyhow::Result<(Duration, u64)> {
    let dir = tempfile::tempdir()?;
    let columns = copy_out(from, dir.path()).await?;
    let servers = setting.servers(&format!("bare{round}")).await?;
    seed(setting, &servers.postgres_url, dir.path(), people).await?;

    let mut connections = Vec::new();
    for _ in 0..WRITERS {
        connections.push(PgConnection::connect(&servers.postgres_url).await?);
    }

    let started = Instant::now();
    let parts = connections
        .into_iter()
        .enumerate()
        .map(|(quarter, connection)| copy_in(connection, dir.path(), quarter, &columns));
    let rows: Vec<u64> = futures::future::try_join_all(parts).await?;
    let took = started.elapsed();
    servers.end().await?;
    Ok((took, rows.iter().sum()))
}

fn part(dir: &Path, table: &str, quarter: usize) -> std::path::PathBuf {
    dir.join(format!("{table}.{quarter}"))
}

/// Copies each table's rows to files, one per writer. Returns the column list of each table.
async fn copy_out(from: &Servers, dir: &Path) -> anyhow::Result<Vec<String>> {
    let pool = PgPool::connect(&from.postgres_url).await?;
    let mut all = Vec::new();
    for (table, key) in TABLES {
        let columns: String = sqlx::query_scalar(
            "SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute
             WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped
               AND attgenerated = '' AND attidentity <> 'a'",
        )
        .bind(table)
        .fetch_one(&pool)
        .await?;

        for quarter in 0..WRITERS as usize {
            // The first two bits of an id are effectively random.
            let first_bits = format!("get_byte(uuid_send({key}), 0) >> 6 = {quarter}");
            let copy = format!(
                "COPY (SELECT {columns} FROM {table} WHERE {first_bits}) TO STDOUT (FORMAT binary)"
            );
            let mut rows = pool.copy_out_raw(&copy).await?;
            let mut file = File::create(part(dir, table, quarter)).await?;
            while let Some(bytes) = rows.next().await {
                file.write_all(&bytes?).await?;
            }
            file.flush().await?;
        }
        all.push(columns);
    }
    pool.close().await;
    Ok(all)
}

async fn copy_in(
    mut connection: PgConnection,
    dir: &Path,
    quarter: usize,
    columns: &[String],
) -> anyhow::Result<u64> {
    let mut transaction = connection.begin().await?;
    let mut rows = 0;
    for ((table, _), columns) in TABLES.iter().zip(columns) {
        let statement = format!("COPY {table} ({columns}) FROM STDIN (FORMAT binary)");
        let mut file = File::open(part(dir, table, quarter)).await?;
        let mut copy = transaction.copy_in_raw(&statement).await?;
        let mut buffer = vec![0; COPIED_AT_ONCE];
        loop {
            let read = file.read(&mut buffer).await?;
            if read == 0 {
                break;
            }
            copy.send(&buffer[..read]).await?;
        }
        rows += copy.finish().await?;
    }
    transaction.commit().await?;
    Ok(rows)
}

async fn analyze(servers: &Servers) -> anyhow::Result<()> {
    let mut connection = PgConnection::connect(&servers.postgres_url).await?;
    sqlx::raw_sql(AssertSqlSafe("VACUUM ANALYZE"))
        .execute(&mut connection)
        .await?;
    Ok(())
}

/// Returns the p99 latency of API reads while another process generates a run.
async fn reads_meanwhile(setting: &Setting, servers: &Servers, dir: &Path) -> anyhow::Result<f64> {
    let house = House::open(setting, servers, dir).await?;
    let run = generate(setting, &servers.postgres_url, dir);
    let paths = [
        "/api/chatroom/conversations",
        "/api/chatroom/moods",
        "/api/chatroom/unread",
    ];
    let times = house.read(READS_PER_S, &paths, run).await?;
    house.server.stop().await?;
    Ok(times.quantile(0.99))
}

/// A server, and people who have signed in there and have companions.
struct House {
    server: RunningServer,
    url: String,
    client: Client,
    tokens: Vec<String>,
    /// Its working directory.
    _dir: TempDir,
}

impl House {
    async fn open(setting: &Setting, servers: &Servers, town: &Path) -> anyhow::Result<Self> {
        let dir = tempfile::tempdir()?;
        let words = [
            "up",
            "chatlings",
            "--quiet",
            "--listen",
            "127.0.0.1:0",
            "--store",
            &servers.postgres_url,
            "--data-dir",
        ];
        let mut args = words.map(str::to_owned).to_vec();
        args.push(dir.path().join("data").display().to_string());
        let mut server = ServerProcess::start(&setting.program, &args, dir.path())?;
        let (line, _) = server.line(|line| address_in(line).is_some()).await?;
        let address = address_in(&line).context("an address")?;
        let url = format!("http://{address}");
        let client = Client::builder().build()?;

        let mut tokens = Vec::with_capacity(READERS);
        for number in 0..READERS {
            let name = format!("reader{number}");
            tokens.push(signed_in(&client, &url, &name).await?);
            let companions = COMPANIONS.to_string();
            let args = [
                "seed",
                "chatlings",
                "--account",
                &name,
                "--companions",
                &companions,
            ];
            let given = parlor(setting, &servers.postgres_url, town, &args)
                .stdout(Stdio::null())
                .status()
                .await?;
            ensure!(given.success(), "parlor seed --account: {given}");
        }
        Ok(Self {
            server: server.drain(),
            url,
            client,
            tokens,
            _dir: dir,
        })
    }

    /// Reads at a steady rate until `end`. Returns latencies in milliseconds, from when each read was due.
    async fn read<T>(
        &self,
        per_s: u32,
        paths: &[&str],
        end: impl Future<Output = T>,
    ) -> anyhow::Result<Samples> {
        let mut end = std::pin::pin!(end);
        let mut beat = tokio::time::interval(Duration::from_secs(1) / per_s);
        let mut asked = FuturesUnordered::new();
        let mut times = Vec::new();
        let mut number = 0;
        loop {
            tokio::select! {
                _ = &mut end => break,
                due = beat.tick() => {
                    asked.push(self.ask(paths[number % paths.len()], number, due.into_std()));
                    number += 1;
                }
                Some(took) = asked.next() => times.push(took?),
            }
        }

        while let Some(took) = asked.next().await {
            times.push(took?);
        }
        Ok(times.into_iter().collect())
    }

    async fn ask(&self, path: &str, number: usize, due: Instant) -> anyhow::Result<Duration> {
        let token = &self.tokens[number % self.tokens.len()];
        let url = format!("{}{path}", self.url);
        let answer = self.client.get(url).bearer_auth(token).send().await?;
        ensure!(answer.status().is_success(), "{path}: {}", answer.status());
        answer.bytes().await?;
        Ok(due.elapsed())
    }
}

/// Creates an account, signs in and returns the token.
async fn signed_in(client: &Client, url: &str, name: &str) -> anyhow::Result<String> {
    let password = "two wet umbrellas";
    let registration = json!({ "username": name, "name": name, "password": password });
    // If the account already exists, just sign in.
    client
        .post(format!("{url}/register"))
        .json(&registration)
        .send()
        .await?;
    let answer = client
        .post(format!("{url}/login"))
        .header("content-type", "application/x-www-form-urlencoded")
        .body(format!("username={name}&password=two+wet+umbrellas"))
        .send()
        .await?;
    ensure!(answer.status().is_success(), "/login: {}", answer.status());
    let tokens: Value = answer.json().await?;
    let token = tokens["access_token"].as_str();
    Ok(token.context("an access token")?.to_owned())
}
