//! `parlor dead-letters`: lists, replays or drops messages that could not be handled.

use super::store_reader::{self, StoreAccess};
use crate::args::{DeadLetterSelection, DeadLetters};
use crate::running_worlds::{DEFAULT_WORLD, RunningWorlds};
use anyhow::bail;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_model::{Clock, SystemClock};
use parlor_ports::bus::Bus;
use parlor_ports::store::Store;
use parlor_server::config::Config;
use parlor_server::process::resolve;
use parlor_world::World;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Runs a subcommand on the dead letters of the named world, or else of the one that is running.
pub(crate) async fn run(config: &Config, command: DeadLetters) -> anyhow::Result<ExitStatus> {
    let world_name = match &command {
        DeadLetters::List { which, .. } => &which.world,
        DeadLetters::Replay(selection) | DeadLetters::Drop(selection) => &selection.which.world,
    };
    let named_world = world_name
        .as_deref()
        .map(parlor_world_files::load)
        .transpose()?;

    let access = match command {
        DeadLetters::List { .. } => StoreAccess::Read,
        _ => StoreAccess::Change,
    };
    let store = store_reader::open(config, access).await?;

    let world = match named_world {
        Some(world) => world,
        None => running_world(&*store).await?,
    };
    let world = config.settings.bus_prefix.on_one(world);
    let bus = resolve::bus(&config.settings, &store.store, Arc::new(SystemClock)).await?;
    bus.declare(&world.topology()).await?;

    let mut status = ExitStatus::Success;
    match command {
        DeadLetters::List { json, limit, .. } => list(&*bus, &world, json, limit).await?,
        DeadLetters::Replay(selection) => {
            let ids = distinct_ids(selection);
            let sent = bus.replay_dead_letters(&world.name, &ids).await?;
            say(&format!("sent again: {sent}"))?;
            status = exit_status(&world, sent, &ids);
        }
        DeadLetters::Drop(selection) => {
            let ids = distinct_ids(selection);
            let dropped = bus.drop_dead_letters(&world.name, &ids).await?;
            say(&format!("thrown away: {dropped}"))?;
            status = exit_status(&world, dropped, &ids);
        }
    }

    bus.close().await;
    Ok(status)
}

/// The deduplicated ids; empty means all.
fn distinct_ids(selection: DeadLetterSelection) -> Vec<String> {
    let ids: BTreeSet<_> = selection.ids.into_iter().collect();
    ids.into_iter().collect()
}

/// Reports a problem if nothing was done for some of these ids.
fn exit_status(world: &World, handled_count: u64, ids: &[String]) -> ExitStatus {
    let requested_count = u64::try_from(ids.len()).unwrap_or(u64::MAX);
    if handled_count >= requested_count {
        return ExitStatus::Success;
    }
    let unhandled = match ids {
        [id] => format!("'{id}'"),
        _ => format!("{} of these ids", requested_count - handled_count),
    };
    eprintln!(
        "parlor: nothing was done for {unhandled}: 'parlor dead-letters list' shows those of \
         '{}'; messages from other programs can't be sent again",
        world.name
    );
    ExitStatus::FoundProblems
}

/// The world to use when none is named: the only one that runs, or else the default one if it runs or nothing does.
async fn running_world(store: &dyn Store) -> anyhow::Result<Arc<World>> {
    let running = RunningWorlds::find(Some(store), None, SystemClock.now()).await;
    if running.is_empty() {
        return parlor_world_files::load(DEFAULT_WORLD);
    }

    let is_only_world = running.loaded.len() + running.unreadable.len() == 1;
    let mut loaded = running.loaded.iter();
    if let Some(world) = loaded.find(|world| is_only_world || world.name.as_str() == DEFAULT_WORLD)
    {
        return Ok(world.clone());
    }

    let names: Vec<_> = running
        .loaded
        .iter()
        .map(|world| &world.name)
        .chain(&running.unreadable)
        .map(|name| name.as_str())
        .collect();
    bail!(
        "the server runs {}: name a world or its file with --world",
        names.join(", ")
    )
}

async fn list(bus: &dyn Bus, world: &World, json: bool, limit: usize) -> anyhow::Result<()> {
    let letters = bus.dead_letters(&world.name, limit).await?;
    for letter in &letters {
        if json {
            say(&serde_json::to_string(letter)?)?;
        } else {
            let at = letter.at.format("%Y-%m-%d %H:%M:%S");
            let reason = parlor_console::render::plain(&letter.reason);
            say(&format!("{}  {at}  {}  {reason}", letter.id, letter.inbox))?;
        }
    }
    if letters.is_empty() && !json {
        say("none")?;
    }
    Ok(())
}
