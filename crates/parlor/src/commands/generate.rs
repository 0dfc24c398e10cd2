//! `parlor generate`: generates one run of conversations between a world's companions.

use super::{named_account, open_store};
use anyhow::{Context, bail};
use clap::Args;
use parlor_console::ExitStatus;
use parlor_console::bar::progress_bar;
use parlor_console::output::say;
use parlor_dialect::registry;
use parlor_llm::UsageMeter;
use parlor_model::{AccountId, Clock, SystemClock};
use parlor_ports::companions::{GenerationRun, NewCompanionRun, RunStatus, RunTotals};
use parlor_ports::presence::RoleStatus;
use parlor_ports::store::{CompanionWorkStore, Store};
use parlor_server::config::Config;
use parlor_server::process::models::{self, ModelUse};
use parlor_server::process::schedule::producer;
use parlor_server::process::wiring;
use parlor_server::topics;
use parlor_workers::companions::{
    Authors, CurrentAuthors, GenerationOptions, Producer, TopicSource, work,
};
use parlor_world::World;
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::mpsc;
use uuid::Uuid;

/// The default number of workers when no server is using the store.
const WORKERS_ALONE: usize = 4;
/// The maximum number of roles that are read to find a running one.
const ROLES_MAX: u32 = 1_000;
/// The number of people read per query in a dry run.
const READ_AT_ONCE: u32 = 1_000;

#[derive(Debug, Args)]
pub(crate) struct GenerateArgs {
    /// A world file, or the name of a bundled world
    #[arg(default_value = "chatlings")]
    world: String,
    /// At most this many people, in the order of their ids
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    users: Option<u64>,
    /// Only this percentage of the people. The same people are chosen each time, and a larger
    /// percentage includes them
    #[arg(long, value_name = "PERCENT", default_value_t = 100.0, value_parser = percent)]
    percent: f64,
    /// Only the companions of the person with this username
    #[arg(long, value_name = "USERNAME", conflicts_with_all = ["users", "percent", "resume"])]
    account: Option<String>,
    /// Force this companion (name or id) to run away, for tests and demonstrations
    #[arg(long, value_name = "COMPANION", requires = "account")]
    runaway: Option<String>,
    /// Write nothing, only report what would be written
    #[arg(long, conflicts_with = "resume")]
    dry_run: bool,
    /// Resume the latest run; does nothing if it is finished
    #[arg(long, conflicts_with_all = ["users", "percent"])]
    resume: bool,
    /// Workers that share the run [default: 4, or 2 while a server uses the store]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=64))]
    workers: Option<u64>,
    /// Show no progress bar; the last line is the summary as JSON
    #[arg(long)]
    json: bool,
}

fn percent(text: &str) -> Result<f64, String> {
    match text.trim_end_matches('%').parse() {
        Ok(number @ 0.0..=100.0) => Ok(number),
        Ok(_) => Err("write a percentage from 0 to 100".to_owned()),
        Err(_) => Err("not a number".to_owned()),
    }
}

/// Begins or resumes a run, and works on it until it is done.
pub(crate) async fn run(config: &Config, args: GenerateArgs) -> anyhow::Result<ExitStatus> {
    let world = parlor_world_files::load(&args.world)?;
    let scripted_producer = producer(&world)?;
    let clock: Arc<dyn Clock> = Arc::new(SystemClock);
    let store = open_store(config).await?;
    let meter =
        UsageMeter::with_rules(store.clone(), clock.clone(), config.settings.price_rules()?);
    let single_account = SingleAccount::from_args(&*store, &world, &args).await?;

    let authors = authors(config, &world, &meter, &clock)?;
    let authors: CurrentAuthors = Arc::new(move || authors.clone());
    let source = topics::source(
        &scripted_producer.generator().rules().pool,
        &world.about,
        authors.clone(),
    );
    let producer = Arc::new(
        scripted_producer
            .with_authors(authors)
            .with_runaway(single_account.runaway),
    );

    let seed = wiring::seed_of(&config.settings, &world);
    let new_run = NewCompanionRun {
        percent: args.percent,
        accounts_max: args.users,
        only_account: single_account.owner,
        ..NewCompanionRun::of(&world.name, world.run_batch(), seed, clock.now())
    };

    let started_at = Instant::now();
    if args.dry_run {
        let run = dry_run(&*store, &producer, source.as_deref(), new_run).await?;
        print_summary(&run, started_at, args.json, "would be written")?;
        store.close().await;
        return Ok(ExitStatus::Success);
    }

    let run = if args.resume {
        run_to_resume(&*store, &world).await?
    } else {
        begin_run(&*store, &producer, source.as_deref(), &new_run).await?
    };
    let finished_run = if run.status == RunStatus::Done {
        run
    } else {
        let options = GenerationOptions::with_lease(config.settings.tuning.run_lease_seconds);
        generate(&producer, &store, &clock, run, options, &args).await?
    };

    print_summary(&finished_run, started_at, args.json, "written")?;
    meter.close().await;
    store.close().await;
    Ok(ExitStatus::Success)
}

/// The latest run of a world. Fails if it has none.
async fn run_to_resume(store: &dyn Store, world: &World) -> anyhow::Result<GenerationRun> {
    let latest_run = store.runs(&world.name, 1).await?.pop();
    latest_run.with_context(|| format!("world '{}' has no run to resume", world.name))
}

/// Refreshes the pool of topics from `source`, if there is one, and stores the new run.
async fn begin_run(
    store: &dyn Store,
    producer: &Producer,
    source: Option<&dyn TopicSource>,
    new_run: &NewCompanionRun,
) -> anyhow::Result<GenerationRun> {
    if let Some(source) = source {
        producer.refresh_pool(store, source, new_run.at).await?;
    }
    Ok(store.begin_run(new_run).await?)
}

/// The language models that write the conversations, if the world has such a dialect.
fn authors(
    config: &Config,
    world: &Arc<World>,
    meter: &Arc<UsageMeter>,
    clock: &Arc<dyn Clock>,
) -> anyhow::Result<Authors> {
    if !world.has_model_dialect() {
        return Ok(Authors::new());
    }
    meter.limit_server(config.settings.daily_limits());
    let models = models::assemble(config, ModelUse::BySettings, meter, clock.clone())?;
    registry::authors(world, models.as_deref()).with_context(|| format!("world '{}'", world.name))
}

/// The person that a run is limited to, if any.
#[derive(Default)]
struct SingleAccount {
    owner: Option<AccountId>,
    /// Their companion that is forced to run away.
    runaway: Option<Uuid>,
}

impl SingleAccount {
    /// Looks up the account that `--account` names, and its companion that `--runaway` names by name or id.
    async fn from_args(
        store: &dyn Store,
        world: &World,
        args: &GenerateArgs,
    ) -> anyhow::Result<Self> {
        let Some(username) = &args.account else {
            return Ok(Self::default());
        };
        let account = named_account(store, username).await?;
        let username = &account.username;
        let household = store.household(&world.name, account.id).await?;
        let companions = household.map_or_else(Vec::new, |household| household.companions);
        if companions.is_empty() {
            bail!(
                "{username} has no companions in world '{0}': parlor seed {0} --account {username}",
                world.name
            );
        }

        let runaway = match &args.runaway {
            Some(name_or_id) => {
                let found = companions.iter().find(|companion| {
                    companion.id.to_string() == *name_or_id
                        || companion.name.to_lowercase() == name_or_id.to_lowercase()
                });
                let Some(companion) = found else {
                    let names: Vec<_> = companions
                        .iter()
                        .map(|companion| companion.name.as_str())
                        .collect();
                    let names = names.join(", ");
                    bail!("{username} has no companion '{name_or_id}': there are {names}");
                };
                Some(companion.id)
            }
            None => None,
        };
        Ok(Self {
            owner: Some(account.id),
            runaway,
        })
    }
}

async fn generate(
    producer: &Arc<Producer>,
    store: &Arc<dyn Store>,
    clock: &Arc<dyn Clock>,
    run: GenerationRun,
    options: GenerationOptions,
    args: &GenerateArgs,
) -> anyhow::Result<GenerationRun> {
    let workers = match args.workers {
        Some(workers) => usize::try_from(workers).unwrap_or(1),
        None => default_workers(&**store, &**clock).await?,
    };
    let options = GenerationOptions { workers, ..options };
    let (sender, receiver) = mpsc::channel(64);
    let work_store: Arc<dyn CompanionWorkStore> = store.clone();
    let work = work(producer, &work_store, clock, &run, options, sender);
    let (finished_run, ()) = tokio::join!(work, show_progress(&run, receiver, !args.json));
    Ok(finished_run?)
}

/// Returns enough workers to keep the store busy, or fewer while a server is running, so that its
/// requests are not delayed.
async fn default_workers(store: &dyn Store, clock: &dyn Clock) -> anyhow::Result<usize> {
    let roles = store.roles(ROLES_MAX).await?;
    let now = clock.now();
    let has_running_server = roles.iter().any(|role| role.status(now) == RoleStatus::Up);
    Ok(if has_running_server {
        GenerationOptions::default().workers
    } else {
        WORKERS_ALONE
    })
}

/// Decides every batch without beginning the run. Returns the run as it would be, with its totals.
async fn dry_run(
    store: &dyn Store,
    producer: &Producer,
    source: Option<&dyn TopicSource>,
    new_run: NewCompanionRun,
) -> anyhow::Result<GenerationRun> {
    let world = producer.world();
    let run = unstored_run(store, &new_run).await?;

    let pool = producer
        .pool_after_refresh(store, source, new_run.at)
        .await?;
    let agenda = producer.agenda(&pool, new_run.at);
    let mut tally = RunTotals::default();
    let mut after = None;
    let accounts_max = new_run.accounts_max.unwrap_or(u64::MAX);
    while tally.accounts < accounts_max {
        let limit = u32::try_from(accounts_max - tally.accounts).unwrap_or(u32::MAX);
        let households = match (new_run.only_account, after) {
            (None, _) => {
                let limit = limit.min(READ_AT_ONCE);
                store.households_after(&world.name, after, limit).await?
            }
            (Some(owner), None) => {
                let household = store.household(&world.name, owner).await?;
                household.into_iter().collect()
            }
            // The only account's household has been read already.
            (Some(_), Some(_)) => Vec::new(),
        };
        let Some(last_household) = households.last() else {
            break;
        };
        after = Some(last_household.owner);

        let batch = parlor_ports::companions::ClaimedBatch {
            number: 0,
            households,
        };
        tally.add(
            &producer
                .decide(&run, &agenda, &batch, &HashSet::new())
                .totals,
        );
    }

    Ok(GenerationRun {
        totals: tally,
        ..run
    })
}

/// The run that `new_run` would become if it were begun now.
async fn unstored_run(
    store: &dyn Store,
    new_run: &NewCompanionRun,
) -> anyhow::Result<GenerationRun> {
    let last_run = store.runs(&new_run.world, 1).await?.pop();
    let ordinal = last_run.map_or(0, |run| run.ordinal) + 1;
    Ok(GenerationRun {
        id: new_run.id(ordinal),
        world: new_run.world.clone(),
        ordinal,
        seed: new_run.seed,
        at: new_run.at,
        due_at: None,
        ended_at: None,
        percent: new_run.percent,
        status: RunStatus::Running,
        planned: 0,
        totals: RunTotals::default(),
    })
}

/// Prints a run's totals. `verb` says what has become of its conversations, such as "written".
fn print_summary(
    run: &GenerationRun,
    started_at: Instant,
    json: bool,
    verb: &str,
) -> anyhow::Result<()> {
    let tally = &run.totals;
    let seconds = (started_at.elapsed().as_secs_f64() * 1_000.0).round() / 1_000.0;
    if json {
        let summary = serde_json::json!({
            "run": run.id,
            "accounts": tally.accounts,
            "conversations": tally.conversations,
            "messages": tally.messages,
            "participants": tally.participants,
            "skipped": tally.skipped,
            "runaways": tally.runaways,
            "seconds": seconds,
        });
        return say(&summary.to_string());
    }

    say(&format!(
        "run {}: {} people, {} conversations and {} messages {verb}, {} companions ran away, {seconds:.1} s",
        run.id, tally.accounts, tally.conversations, tally.messages, tally.runaways
    ))?;
    let sizes: Vec<_> = tally
        .participants
        .iter()
        .map(|(size, count)| format!("{size}: {count}"))
        .collect();
    if !sizes.is_empty() {
        say(&format!("  taking part  {}", sizes.join(", ")))?;
    }
    for (reason, count) in &tally.skipped {
        let reason = reason.replace('_', " ");
        say(&format!("  skipped      {count} ({reason})"))?;
    }
    Ok(())
}

/// Draws a bar while the totals of finished batches arrive.
async fn show_progress(
    run: &GenerationRun,
    mut batch_totals: mpsc::Receiver<RunTotals>,
    shows_bar: bool,
) {
    let bar = progress_bar("people", run.totals.accounts..run.planned, shows_bar);
    while let Some(totals) = batch_totals.recv().await {
        bar.inc(totals.accounts);
    }
    // The bar stays as it is, also if the run was interrupted.
    bar.abandon();
    if !bar.is_hidden() {
        eprintln!();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_percentage_is_a_number_from_0_to_100() {
        assert_eq!(percent("12.5"), Ok(12.5));
        assert_eq!(percent("5%"), Ok(5.0));
        assert!(percent("101").is_err() && percent("-1").is_err() && percent("all").is_err());
    }
}
