//! `parlor seed`: creates people with companions, for testing. Nobody can sign in as one of them.

use super::{named_account, open_or_create_store};
use chrono::{DateTime, Utc};
use clap::Args;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_engine::companions::newcomers;
use parlor_engine::settings::runaway::Runaway;
use parlor_model::people::companion::COMPANIONS_MAX;
use parlor_model::{AccountId, Clock, Dice, SystemClock};
use parlor_ports::store::Store;
use parlor_runtime::ids::random_id;
use parlor_server::config::Config;
use uuid::Uuid;

/// The number of people written per batch.
const WRITTEN_AT_ONCE: u64 = 1_000;
const SEED_DEFAULT: u64 = 7;

#[derive(Debug, Args)]
pub(crate) struct SeedArgs {
    /// A world file, or the name of a bundled world
    #[arg(default_value = "chatlings")]
    world: String,
    /// How many people to create. They are the same each time, and existing ones are not changed
    #[arg(long, value_name = "N", default_value_t = 100, value_parser = clap::value_parser!(u64).range(1..=10_000_000))]
    users: u64,
    /// How many companions each person gets
    #[arg(long, value_name = "N", default_value_t = 8, value_parser = clap::value_parser!(u64).range(1..=COMPANIONS_MAX as u64))]
    companions: u64,
    /// Give the companions to the person with this username instead
    #[arg(long, value_name = "USERNAME", conflicts_with = "users")]
    account: Option<String>,
    /// Coins to give the person as well
    #[arg(long, value_name = "N", default_value_t = 0, requires = "account", value_parser = clap::value_parser!(u32).range(..=1_000_000))]
    coins: u32,
}

/// Gives companions to the account that `--account` names, or else creates `--users` people with companions.
pub(crate) async fn run(config: &Config, args: SeedArgs) -> anyhow::Result<ExitStatus> {
    let world = parlor_world_files::load(&args.world)?;
    // A world whose companions could never talk is refused before anything is written.
    let producer = parlor_server::process::schedule::producer(&world)?;
    let rules = producer.generator().rules();
    let seed = config.settings.seed.unwrap_or(SEED_DEFAULT);
    let count = usize::try_from(args.companions)?;
    let companions_of = |id| newcomers::draw_companions(&world, rules, count, Dice::new(seed, id));

    let store = open_or_create_store(config).await?;
    if let Some(username) = &args.account {
        let account = named_account(&*store, username).await?;
        let companions = companions_of(account.id.0);
        let now = SystemClock.now();
        let household = store
            .give_companions(&world.name, account.id, &companions, now)
            .await?;
        give_coins(&*store, account.id, args.coins.into(), now).await?;

        store.close().await;
        say(&format!(
            "{} has {} companions in world '{}'",
            account.username,
            household.companions.len(),
            world.name
        ))?;
        return Ok(ExitStatus::Success);
    }

    // Nobody will come to help these companions, so they are made old enough to run away at once.
    let grace = rules.runaway.as_ref().map(Runaway::grace);
    let moved_in_at = SystemClock.now() - grace.unwrap_or_default();
    let mut created = 0;
    while created < args.users {
        let batch_end = args.users.min(created + WRITTEN_AT_ONCE);
        let households: Vec<_> = (created..batch_end)
            .map(|number| {
                let name = format!("parlor seed {seed} {number}");
                let id = Uuid::new_v5(&Uuid::NAMESPACE_OID, name.as_bytes());
                (AccountId(id), companions_of(id))
            })
            .collect();
        store
            .seed_households(&world.name, &households, moved_in_at)
            .await?;
        created = batch_end;
    }

    store.close().await;
    say(&format!(
        "{} people with {} companions each are in world '{}'",
        args.users, args.companions, world.name
    ))?;
    Ok(ExitStatus::Success)
}

/// Adds coins to an account. Each call pays again, because its idempotency key is random.
async fn give_coins(
    store: &dyn Store,
    account: AccountId,
    coins: i64,
    now: DateTime<Utc>,
) -> anyhow::Result<()> {
    if coins > 0 {
        let idempotency_key = format!("seed {}", random_id());
        store.pay(account, coins, &idempotency_key, now).await?;
    }
    Ok(())
}
