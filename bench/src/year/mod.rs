//! Runs the five bundled worlds for a year on a simulated clock. With retention, month twelve
//! should cost about the same as month three.

mod life;

use crate::report::{Figure, Report, Target, spread};
use crate::setting::Setting;
use anyhow::ensure;
use chrono::{DateTime, TimeDelta, Utc};
use life::FiveWorlds;
use parlor_model::retention::ClockRecord;
use parlor_model::{Clock, ManualClock};
use parlor_ports::archive::Month;
use parlor_ports::store::Store;
use parlor_sandbox::Samples;
use parlor_sandbox::process::rss_bytes;
use parlor_store_postgres::{PostgresOptions, PostgresStore};
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_workers::retention::{RetentionPolicy, RetentionRole};
use sqlx::{Connection, PgConnection};
use std::sync::Arc;
use std::time::Instant;

/// The retention period for people's talks and for Friends, whose file keeps everything.
const RETENTION: &str = "30d";
const READS: usize = 1_000;
const MIB: f64 = 1_048_576.0;
/// What is measured at the end of a month, its unit, and how much it may grow.
const FIGURES: [(&str, &str, f64); 3] = [
    ("size", "MiB", 1.25),
    ("memory", "MiB", 1.25),
    ("a read, p99", "ms", 1.5),
];

/// Runs the benchmark, once for each store. The worlds are active on one day in `every`.
pub(crate) async fn measure(
    setting: &Setting,
    report: &mut Report,
    every: usize,
) -> anyhow::Result<()> {
    let january: Month = "2025-01".parse()?;
    let clock = Arc::new(ManualClock::new(january.begins()));
    let mut year = SimulatedYear {
        january,
        clock: clock.clone(),
        every,
        vacuum: None,
    };

    let dir = tempfile::tempdir()?;
    let sqlite = SqliteStore::open(
        SqliteOptions::file(dir.path().join("year.db")),
        clock.clone(),
    )
    .await?;
    year.run("SQLite", Arc::new(sqlite), report).await?;

    let servers = setting.servers("year").await?;
    year.vacuum = Some(PgConnection::connect(&servers.postgres_url).await?);
    let postgres =
        PostgresStore::connect(&servers.postgres_url, PostgresOptions::default(), clock).await?;
    year.run("PostgreSQL", Arc::new(postgres), report).await?;
    servers.end().await
}

struct SimulatedYear {
    january: Month,
    clock: Arc<ManualClock>,
    every: usize,
    /// A connection for running `VACUUM` in place of autovacuum, which uses the real clock.
    vacuum: Option<PgConnection>,
}

/// Confirms the clock, which skips days here, and any retention that is announced.
async fn confirm_retention(store: &dyn Store, now: DateTime<Utc>) -> anyhow::Result<()> {
    let (mut state, revision) = store.retention_state().await?;
    state.clock = Some(ClockRecord::trusting(now));
    for (scope, _) in state.clone().notices() {
        state.confirm(&scope);
    }
    store.replace_retention_state(revision, &state).await?;
    Ok(())
}

impl SimulatedYear {
    async fn run(
        &mut self,
        name: &str,
        store: Arc<dyn Store>,
        report: &mut Report,
    ) -> anyhow::Result<()> {
        let mut month = self.january;
        self.clock.set(month.begins());
        store.migrate().await?;
        let mut worlds = FiveWorlds::begin(store.clone(), self.clock.clone()).await?;

        let policy = RetentionPolicy {
            talks: Some(RETENTION.parse()?),
            ..RetentionPolicy::default()
        };
        policy
            .record(&*store, &worlds.all(), month.begins())
            .await?;
        let mut retention = RetentionRole::new(store.clone(), self.clock.clone(), policy);

        let mut measured = Vec::new();
        for number in 1..=12 {
            for day in days_of(month).step_by(self.every) {
                worlds.live(day).await?;
                while store.index_words(1_000).await? > 0 {}
                confirm_retention(&*store, self.clock.now()).await?;
                retention.round(&worlds.all()).await?;
                if let Some(connection) = &mut self.vacuum {
                    sqlx::raw_sql("VACUUM ANALYZE").execute(connection).await?;
                }
            }
            if [3, 12].contains(&number) {
                measured.push(figures(&*store, &worlds).await?);
            }
            month = month.next();
        }

        store.close().await;

        for (((what, unit, most), early), late) in
            FIGURES.into_iter().zip(measured[0]).zip(measured[1])
        {
            let name = format!("a year on {name}: {what}");
            report.add(Figure::new(
                format!("{name}, month 3"),
                unit,
                spread(&[early]),
            ));
            report.add(Figure::new(
                format!("{name}, month 12"),
                unit,
                spread(&[late]),
            ));
            let ratio = Figure::new(
                format!("{name}, month 12 ÷ month 3"),
                "",
                spread(&[late / early]),
            );
            report.add(ratio.target(Target::AtMost(most)));
        }
        Ok(())
    }
}

fn days_of(month: Month) -> impl Iterator<Item = DateTime<Utc>> {
    let days = (month.ends() - month.begins()).num_days();
    (0..days).map(move |day| month.begins() + TimeDelta::days(day))
}

/// In the order of [`FIGURES`].
async fn figures(store: &dyn Store, worlds: &FiveWorlds) -> anyhow::Result<[f64; 3]> {
    let mut times = Vec::with_capacity(READS);
    for number in 0..READS {
        let began = Instant::now();
        ensure!(
            worlds.read(number).await? > 0,
            "read {number} finds nothing: a world has stopped"
        );
        times.push(began.elapsed().as_secs_f64() * 1e3);
    }
    Ok([
        store.size().await?.bytes as f64 / MIB,
        rss_bytes(std::process::id())? as f64 / MIB,
        times.into_iter().collect::<Samples>().quantile(0.99),
    ])
}
