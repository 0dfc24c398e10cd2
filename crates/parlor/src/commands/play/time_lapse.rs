//! `parlor play --hours`: runs a whole world on a simulated clock.

use super::{show, simulated_store};
use crate::args::PlayArgs;
use anyhow::{bail, ensure};
use parlor_console::ExitStatus;
use parlor_engine::Engine;
use parlor_engine::mechanics::bots::Bots;
use parlor_model::{Dice, ManualClock, Slug};
use parlor_ports::store::{Change, Store};
use parlor_runtime::WorldRuntime;
use parlor_server::config::Config;
use parlor_server::early_end::EarlyEnd;
use parlor_server::process::{models, wiring};
use parlor_store_sqlite::{LineRetention, SqliteOptions};
use parlor_workers::StepRunner;
use parlor_workers::time_lapse::{SimulatedServer, TimeLapseOptions, time_lapse};
use parlor_world::World;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// How many conversations a character opens per hour, unless the world file or a flag sets it.
const TALKS_PER_HOUR: f64 = 1.0;
/// The number of bots in a play without `--hours`, and how long they post.
const FEW_BOTS: u32 = 6;
const POSTING: Duration = Duration::from_secs(8 * 60);

/// Prints what is said in `hours`, then the totals. The same seed prints the same bytes.
pub(super) async fn run(
    config: &Config,
    args: &PlayArgs,
    hours: f64,
) -> anyhow::Result<ExitStatus> {
    let world = parlor_world_files::load_with_files(&args.world)?.world;
    check_supported(&world, args)?;
    let seed = wiring::seed_of(&config.settings, &world);
    let pace = wiring::pace_of(&config.settings, &world);
    let opening_key = Uuid::new_v5(&Uuid::NAMESPACE_OID, &seed.to_le_bytes());
    let rules = rules_of(&Engine::new(world.clone(), seed, pace)?, args);
    let world = with_bots(world, &rules, Dice::new(seed, opening_key));
    let characters = world.public_cast().count();
    ensure!(
        characters > 1,
        "'{}' has nobody to talk with: add characters, or --bots N",
        world.name
    );

    // The conversations and the bots' posts are simulated separately, each with its own store and clock.
    let (talk_store, talk_clock) = new_store().await?;
    let (feed_store, feed_clock) = new_store().await?;
    let early_end = EarlyEnd::new(args.calls);
    let models = models::for_play(config, talk_store.clone(), &early_end)?;
    let talk_runtime = wiring::runtime(world.clone(), seed, pace, models.clone())?;
    let talks = simulated_server(talk_runtime, talk_store, talk_clock);
    let feed_runtime = wiring::runtime(world.clone(), seed, pace, models.clone())?;
    let feeds = simulated_server(feed_runtime, feed_store, feed_clock);

    let options = TimeLapseOptions {
        world: world.name.clone(),
        span: Duration::from_secs_f64(hours * 3_600.0),
        rules,
        key: opening_key,
    };
    let print = |change: &Change| {
        if !args.lapse.quiet {
            early_end.printed(show(&change.happening, args.format));
        }
    };
    early_end.run(async {
        let totals = time_lapse(talks, feeds, options, print).await?;
        eprintln!(
            "{} · seed {seed} · {characters} characters in {hours} h: {} conversations, {} lines, {} posts",
            world.title, totals.conversations, totals.lines, totals.posts
        );
        Ok(())
    })
    .await
}

fn simulated_server(
    runtime: WorldRuntime,
    store: Arc<dyn Store>,
    clock: Arc<ManualClock>,
) -> SimulatedServer {
    let runner = Arc::new(StepRunner::new(vec![runtime], store, clock.clone(), false));
    SimulatedServer { runner, clock }
}

/// Adds a few bots to the world, if it has any. They do not repost, because a repost would look
/// like a repeated line in the transcript.
pub(super) fn with_few_bots(world: Arc<World>, seed: u64, key: Uuid) -> anyhow::Result<Arc<World>> {
    let engine = Engine::new(world.clone(), seed, Duration::ZERO)?;
    let Some(world_rules) = engine.bots() else {
        return Ok(world);
    };
    let rules = Bots {
        count: FEW_BOTS,
        ..world_rules.clone()
    };
    let mut world = Arc::unwrap_or_clone(world);
    if let Some(feed) = world.mechanics.get_mut("feed") {
        feed["repost"] = 0.0.into();
    }
    Ok(with_bots(Arc::new(world), &rules, Dice::new(seed, key)))
}

/// Shows what a world's bots post in their first minutes, with conversations switched off.
pub(super) async fn first_posts(
    world: &Slug,
    key: Uuid,
    new_runtime: &impl Fn() -> anyhow::Result<WorldRuntime>,
    show: impl FnMut(&Change),
) -> anyhow::Result<()> {
    let (talk_store, talk_clock) = new_store().await?;
    let talks = simulated_server(new_runtime()?, talk_store, talk_clock);
    let (feed_store, feed_clock) = new_store().await?;
    let feeds = simulated_server(new_runtime()?, feed_store, feed_clock);

    let options = TimeLapseOptions {
        world: world.clone(),
        span: POSTING,
        rules: Bots {
            opens_per_minute: 0.0,
            ..Bots::default()
        },
        key,
    };
    time_lapse(talks, feeds, options, show).await?;
    Ok(())
}

/// A store that keeps only the latest lines, and its clock.
async fn new_store() -> anyhow::Result<(Arc<dyn Store>, Arc<ManualClock>)> {
    let options = SqliteOptions {
        lines: LineRetention::Passing,
        ..SqliteOptions::memory()
    };
    simulated_store(options).await
}

/// Refuses worlds and arguments that `--hours` can't simulate.
fn check_supported(world: &World, args: &PlayArgs) -> anyhow::Result<()> {
    let name = &world.name;
    if world.mechanics.contains_key("group") {
        bail!("the companions of '{name}' talk in runs: use `parlor forecast` to see their days");
    }
    if world.has_travel() || world.has_chat() {
        bail!(
            "'{name}' depends on travel or on people, which --hours does not simulate: use `parlor up`"
        );
    }
    if args.lapse.bots.is_some() && !world.has_bots() {
        bail!("'{name}' has no bots: leave --bots out, or add [mechanics.bots] to its file");
    }
    Ok(())
}

/// Returns the number of bots and the rate of conversations, taken from the flags or else from the
/// world.
fn rules_of(engine: &Engine, args: &PlayArgs) -> Bots {
    let world_rules = engine.bots().cloned().unwrap_or_else(|| Bots {
        count: 0,
        opens_per_minute: TALKS_PER_HOUR / 60.0,
        ..Bots::default()
    });
    let requested_per_minute = args.lapse.talks_per_hour.map(|per_hour| per_hour / 60.0);
    Bots {
        count: args.lapse.bots.unwrap_or(world_rules.count),
        opens_per_minute: requested_per_minute.unwrap_or(world_rules.opens_per_minute),
        ..world_rules
    }
}

/// Adds `rules.count` bots with distinct random names to the world's cast.
fn with_bots(world: Arc<World>, rules: &Bots, dice: Dice) -> Arc<World> {
    if rules.count == 0 {
        return world;
    }
    let mut names = BTreeSet::new();
    let mut roll = dice.roll("names");
    while names.len() < rules.count as usize {
        names.insert(rules.names.draw(&mut roll));
    }
    let bots = names
        .into_iter()
        .map(|name| world.bot_of(name, None, false));
    Arc::new(world.with_newcomers(bots.map(Arc::new)).0)
}
