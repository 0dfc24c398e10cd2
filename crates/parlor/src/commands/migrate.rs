//! `parlor migrate`: brings the store and the bus up to what this program expects, and exits.

use super::store_reader::{self, MissingStore, StoreAccess};
use crate::running_worlds::DEFAULT_WORLD;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_model::{Clock, SystemClock};
use parlor_ports::bus::Bus;
use parlor_ports::store::Store;
use parlor_server::config::Config;
use parlor_server::process::{ownership, resolve};
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;

#[derive(Debug, clap::Args)]
pub(crate) struct MigrateArgs {
    /// World files, or names of bundled worlds
    #[arg(long = "world", value_name = "WORLD", default_value = DEFAULT_WORLD)]
    worlds: Vec<String>,
    /// Change nothing, and fail if a migration is pending
    #[arg(long)]
    check: bool,
    /// Take over the worlds' queues and topics from another store that no longer exists
    #[arg(long, conflicts_with = "check")]
    take_over: bool,
}

/// Applies pending migrations and declares the inboxes of `worlds`. With `check` it only reports what is pending;
/// with `take_over` the inboxes may have belonged to another store. Safe to run twice, even concurrently.
pub(crate) async fn run(config: &Config, args: MigrateArgs) -> anyhow::Result<ExitStatus> {
    if !args.check {
        parlor_world_files::conversion::convert_own_worlds(&config.settings.data_dir);
    }
    let worlds = parlor_world_files::load_all(&args.worlds)?;
    let worlds = config.settings.bus_prefix.on(worlds);
    let clock: Arc<dyn Clock> = Arc::new(SystemClock);
    let wait = config.settings.wait.duration();
    let access = if args.check {
        StoreAccess::Read
    } else {
        StoreAccess::Create
    };
    match store_reader::check(config, access) {
        Err(error) if error.is::<MissingStore>() => {
            say(&format!("pending: all migrations, because {error}"))?;
            return Ok(ExitStatus::FoundProblems);
        }
        result => result?,
    }
    let store = resolve::waiting(wait, || resolve::store(&config.settings, clock.clone())).await?;

    let pending = resolve::waiting(wait, || store.pending_migrations()).await?;
    if args.check {
        store.close().await;
        report_migrations("pending", &pending)?;
        return Ok(ExitStatus::success_if(pending.is_empty()));
    }

    resolve::waiting(wait, || store.migrate()).await?;
    report_migrations("applied", &pending)?;
    if store_reader::is_empty(&config.settings, &pending) {
        store_reader::report_creation(&config.settings);
    }

    let bus = resolve::waiting(wait, || {
        resolve::bus(&config.settings, &store, clock.clone())
    })
    .await?;
    if bus.capabilities().is_shared {
        declare_inboxes(&*bus, &*store, &worlds, &args, wait).await?;
    }

    bus.close().await;
    store.close().await;
    Ok(ExitStatus::Success)
}

/// Claims the `worlds` on a shared bus for this store, and declares their inboxes. Each request is retried for as long
/// as `wait`.
async fn declare_inboxes(
    bus: &dyn Bus,
    store: &dyn Store,
    worlds: &[Arc<World>],
    args: &MigrateArgs,
    wait: Duration,
) -> anyhow::Result<()> {
    if args.take_over {
        resolve::waiting(wait, || ownership::take_over(bus, worlds)).await?;
    }
    resolve::waiting(wait, || ownership::claim(bus, store, worlds)).await?;
    for world in worlds {
        let topology = world.topology();
        resolve::waiting(wait, || bus.declare(&topology)).await?;
        say(&format!("declared: the inboxes of {}", world.name))?;
    }
    Ok(())
}

fn report_migrations(state: &str, names: &[String]) -> anyhow::Result<()> {
    if names.is_empty() {
        say("the store is up to date")
    } else {
        say(&format!("{state}: {}", names.join(", ")))
    }
}
