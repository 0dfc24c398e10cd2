//! `parlor forecast`: simulates a year of a world's companions and their people in a separate
//! store, and reports the outcome month by month. This shows the effect of a change to the world's
//! rules.
//!
//! Runs, topics, attempts and meditation work as on a server, but with a simulated clock. All figures are computed
//! from the rows in the store afterwards.

mod people;
mod report;

use anyhow::{Context, bail};
use chrono::{DateTime, Datelike, Days, NaiveDate, TimeDelta, Utc};
use clap::Args;
use parlor_console::ExitStatus;
use parlor_console::bar::progress_bar;
use parlor_console::output::say;
use parlor_engine::companions::CompanionRules;
use parlor_model::people::companion::DEFAULT_BATCH;
use parlor_model::{Clock, ManualClock, SystemClock};
use parlor_runtime::ids::random_id;
use parlor_server::config::{Config, Settings};
use parlor_server::process::{resolve, wiring};
use parlor_server::topics;
use parlor_workers::companions::schedule::ScheduleRole;
use parlor_workers::companions::{GenerationOptions, TopicSource};
use parlor_world::{Schedule, World};
use people::SimulatedPeople;
use report::YearReport;
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;

const SEED_DEFAULT: u64 = 7;
/// When companions talk if the world has no schedule.
const DEFAULT_SCHEDULE: [&str; 2] = ["0 6 * * *", "0 18 * * *"];

#[derive(Debug, Args)]
pub(crate) struct ForecastArgs {
    /// A world file, or the name of a bundled world
    #[arg(default_value = "chatlings")]
    world: String,
    /// How many people sign up on the first day
    #[arg(long, value_name = "N", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    people: u32,
    /// How many days to simulate
    #[arg(long, value_name = "N", default_value_t = 365, value_parser = clap::value_parser!(u32).range(1..=3_660))]
    days: u32,
    /// The first day [default: the first of this year]
    #[arg(long, value_name = "DATE")]
    from: Option<NaiveDate>,
    /// Keep the store, in a new SQLite file
    #[arg(long, value_name = "FILE")]
    keep: Option<PathBuf>,
    /// Print as JSON
    #[arg(long)]
    json: bool,
}

/// Runs the simulation and prints its report.
pub(crate) async fn run(config: &Config, args: ForecastArgs) -> anyhow::Result<ExitStatus> {
    let world = parlor_world_files::load(&args.world)?;
    let producer = Arc::new(parlor_server::process::schedule::producer(&world)?);
    let seed = config.settings.seed.unwrap_or(SEED_DEFAULT);

    let start = start_time(args.from)?;
    let clock = Arc::new(ManualClock::new(start));

    // The simulation gets a new store, which is deleted afterwards unless `--keep` names its file.
    if let Some(file) = &args.keep {
        parlor_os::files::check_name(file)?;
    }
    let scratch = ScratchDir::new()?;
    let file = match &args.keep {
        Some(file) if file.exists() => {
            bail!("'{}' is there already: name a new file", file.display())
        }
        Some(file) => file.clone(),
        None => scratch.0.join("forecast.db"),
    };
    let settings = Settings {
        store: format!("sqlite:{}", file.display()),
        ..config.settings.clone()
    };
    let store = resolve::store(&settings, clock.clone()).await?;
    let no_migrate = false;
    wiring::migrate(&*store, no_migrate).await?;

    // The same role as on a server runs the schedule, with the simulated clock.
    let end = start + Days::new(u64::from(args.days));
    let rules = producer.generator().rules();
    let people = SimulatedPeople::sign_up(&*store, &world, rules, seed, args.people, start).await?;
    let schedule = schedule_of(&world)?;
    let role = ScheduleRole {
        schedule: Some(schedule.clone()),
        seed,
        holder: random_id(),
        source: local_source(&world, rules),
        work: GenerationOptions {
            workers: 1,
            ..GenerationOptions::default()
        },
        producer: producer.clone(),
        store: store.clone(),
        clock: clock.clone(),
        contact: Arc::default(),
    };
    simulate(&schedule, &role, &clock, start..end, &people).await?;

    let report = YearReport::from_store(&*store, &world.name, &people.ids, start).await?;
    store.close().await;
    if args.json {
        say(&serde_json::to_string(&report)?)?;
    } else {
        report.print()?;
    }
    Ok(ExitStatus::Success)
}

/// When the simulation begins: at midnight UTC on the day `from`, or else on the first day of this year.
fn start_time(from: Option<NaiveDate>) -> anyhow::Result<DateTime<Utc>> {
    let year = SystemClock.now().year();
    let first_day = from
        .or(NaiveDate::from_ymd_opt(year, 1, 1))
        .context("the first day of this year is not a valid date: give --from")?;
    Ok(first_day.and_time(chrono::NaiveTime::MIN).and_utc())
}

/// A temporary directory, deleted on drop.
struct ScratchDir(PathBuf);

impl ScratchDir {
    fn new() -> anyhow::Result<Self> {
        let name = format!("parlor-forecast-{}", random_id());
        let dir = std::env::temp_dir().join(name);
        std::fs::create_dir(&dir)
            .with_context(|| format!("'{}' can't be made: set TMPDIR", dir.display()))?;
        Ok(Self(dir))
    }
}

impl Drop for ScratchDir {
    fn drop(&mut self) {
        // If this fails, the system cleans up its temporary directory eventually.
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

/// Runs the companions' conversations on schedule. People visit an hour after each day's last run.
async fn simulate(
    schedule: &Schedule,
    role: &ScheduleRole,
    clock: &ManualClock,
    period: Range<DateTime<Utc>>,
    people: &SimulatedPeople<'_>,
) -> anyhow::Result<()> {
    let days_since_start = |at: DateTime<Utc>| (at - period.start).num_days().unsigned_abs();
    let bar = progress_bar("days", 0..days_since_start(period.end), true);
    let mut previous_run_at = period.start;
    while let Some(due_at) = schedule
        .next_after(previous_run_at)
        .filter(|at| *at < period.end)
    {
        clock.set(due_at);
        role.look(previous_run_at, due_at).await?;
        let next = schedule.next_after(due_at);
        let is_last_run_of_day = next.is_none_or(|next| next.date_naive() != due_at.date_naive());
        if is_last_run_of_day {
            let evening = due_at + TimeDelta::hours(1);
            clock.set(evening);
            people.look_after(evening).await?;
        }
        previous_run_at = due_at;
        bar.set_position(days_since_start(previous_run_at));
    }
    Ok(())
}

fn schedule_of(world: &World) -> anyhow::Result<Schedule> {
    if let Some(schedule) = &world.schedule {
        return Ok(schedule.clone());
    }
    Schedule::new(&DEFAULT_SCHEDULE.map(str::to_owned), "UTC", DEFAULT_BATCH)
        .map_err(|_| anyhow::anyhow!("the default schedule is invalid"))
}

/// The source of new topics, unless it is a language model or a URL: a year would query it 52 times.
fn local_source(world: &World, rules: &CompanionRules) -> Option<Arc<dyn TopicSource>> {
    let source = rules.pool.source.as_ref()?;
    if source.contains("://") || source == parlor_world_files::topics::MODEL {
        return None;
    }
    topics::source(&rules.pool, &world.about, Arc::new(BTreeMap::new))
}
