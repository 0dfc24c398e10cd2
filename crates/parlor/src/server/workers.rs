//! Starts the workers of a world: its characters, places, bots and jobs.

use crate::config::Settings;
use crate::ids::random_id;
use crate::server::lifecycle::Lifecycle;
use anyhow::{Context, bail};
use parlor_gateway::RoleTrigger;
use parlor_model::world::TriggerStart;
use parlor_model::{Slug, World};
use parlor_ports::bus::Bus;
use parlor_ports::director::Director;
use parlor_ports::store::Store;
use parlor_workers::bots::directory::DirectoryRole;
use parlor_workers::bots::{BotsOptions, BotsRole};
use parlor_workers::jobs::{JobsOptions, JobsRole};
use parlor_workers::travel::PlaceWatch;
use parlor_workers::worker::cast::{CastFilter, CastOptions, CastRole};
use parlor_workers::worker::character::{CharacterOptions, CharacterRole, Concurrency, Handling};
use parlor_workers::worker::place::place_role;
use parlor_workers::{BotApiRole, BotService, RelayHandle, StepRunner};
use std::sync::Arc;
use uuid::Uuid;

/// Where keys of new conversations come from.
pub(crate) struct ConversationKeys(pub(crate) Arc<dyn Fn() -> Uuid + Send + Sync>);

impl Default for ConversationKeys {
    fn default() -> Self {
        Self(Arc::new(random_id))
    }
}

/// Starts the roles of the named places of a world, or of all places if none is named.
pub(crate) fn places(
    lifecycle: &Lifecycle,
    world: &Arc<World>,
    names: &[String],
    settings: &Settings,
    (runner, bus, relay): (&Arc<StepRunner>, &Arc<dyn Bus>, &RelayHandle),
) -> anyhow::Result<()> {
    let find = |name: &String| {
        world.find_place(name).with_context(|| {
            let places = first_few(world.places.iter().map(|place| place.slug.as_str()));
            format!(
                "there is no place '{name}' in '{}'; its places: {places}",
                world.name
            )
        })
    };
    let chosen: Vec<_> = match names {
        [] => world.places.iter().collect(),
        _ => names.iter().map(find).collect::<anyhow::Result<_>>()?,
    };
    for place in chosen {
        let (runner, bus, relay) = (runner.clone(), bus.clone(), relay.clone());
        let role = place_role(world, place, concurrency(settings), runner, bus, relay);
        lifecycle.vital("place", role.run(lifecycle.shutdown.clone()));
    }
    // A process that serves all places already knows that they are up.
    if !names.is_empty() {
        let watch = PlaceWatch::new(world.name.clone(), runner.clone(), relay.clone());
        lifecycle.helper(watch.run(lifecycle.shutdown.clone()));
    }
    Ok(())
}

/// Lists the first names, for an error message.
fn first_few<'a>(names: impl Iterator<Item = &'a str>) -> String {
    names.take(20).collect::<Vec<_>>().join(", ")
}

pub(crate) fn concurrency(settings: &Settings) -> Concurrency {
    Concurrency {
        prefetch: settings.tuning.prefetch,
        batch_max: settings.tuning.batch,
        lanes: settings.tuning.lanes,
        chain: settings.tuning.chain.unwrap_or(1),
        // More concurrent calls would only queue at the provider, and time out there.
        slow_max: u16::try_from(settings.llm_concurrency_max).unwrap_or(u16::MAX),
        ..Concurrency::default()
    }
}

/// Bots that a process is to hold.
pub(crate) struct BotPlan {
    pub(crate) count: u32,
    pub(crate) names: Vec<Slug>,
    pub(crate) dialect: Option<String>,
}

impl BotPlan {
    /// Builds the plan from the names and count that a caller gave.
    ///
    /// # Errors
    /// Fails if a name is invalid, there are fewer bots than names, or the dialect doesn't exist.
    pub(crate) fn named(
        world: &World,
        names: &[String],
        count: Option<u32>,
        dialect: Option<String>,
    ) -> anyhow::Result<Self> {
        let names: Vec<Slug> = names.iter().map(Slug::new).collect::<Result<_, _>>()?;
        let named = u32::try_from(names.len()).unwrap_or(u32::MAX);
        let count = count.unwrap_or_else(|| named.max(1));
        if count < named {
            bail!("there are {named} names for {count} bots: leave --count out, or raise it");
        }
        if let Some(dialect) = &dialect
            && !world.dialects.contains_key(dialect)
        {
            let known: Vec<_> = world.dialects.keys().map(String::as_str).collect();
            bail!(
                "there is no dialect '{dialect}' in '{}'; it has: {}",
                world.name,
                known.join(", ")
            );
        }
        Ok(Self {
            count,
            names,
            dialect,
        })
    }
}

/// Starts bots.
pub(crate) fn start_bots(
    lifecycle: &Lifecycle,
    world: &World,
    bots: BotPlan,
    settings: &Settings,
    (runner, bus, relay, director): (
        &Arc<StepRunner>,
        &Arc<dyn Bus>,
        &RelayHandle,
        &Arc<dyn Director>,
    ),
    keys: &ConversationKeys,
) -> anyhow::Result<()> {
    let options = BotsOptions {
        world: world.name.clone(),
        count: bots.count,
        names: bots.names,
        dialect: bots.dialect,
        host: random_id(),
        keys: keys.0.clone(),
        load: concurrency(settings),
    };
    let (runner, bus) = (runner.clone(), bus.clone());
    let role = BotsRole::new(options, runner, bus, relay.clone(), director.clone())?;
    lifecycle.vital("bots", role.run(lifecycle.shutdown.clone()));
    Ok(())
}

/// The API for bots that run elsewhere.
pub(crate) fn bot_service(
    runner: &Arc<StepRunner>,
    bus: &Arc<dyn Bus>,
    relay: &RelayHandle,
    director: &Arc<dyn Director>,
) -> Arc<BotService> {
    Arc::new(BotService::new(
        runner.clone(),
        bus.clone(),
        relay.clone(),
        director.clone(),
        Arc::new(random_id),
    ))
}

/// Looks after the directory of a world, and serves its API for bots on the bus.
pub(crate) fn look_after_directory(
    lifecycle: &Lifecycle,
    world: &World,
    runner: &Arc<StepRunner>,
    bus: &Arc<dyn Bus>,
    bot_service: Arc<BotService>,
) {
    let served = BotApiRole::new(world.name.clone(), bot_service);
    lifecycle.vital("desk", served.run(lifecycle.shutdown.clone()));
    let role = DirectoryRole::new(world.name.clone(), runner.clone(), bus.clone());
    lifecycle.helper(role.run(lifecycle.shutdown.clone()));
}

/// A role that acts for the cast of a world, or a part of it, as it grows.
pub(crate) fn cast_role(
    world: &World,
    whom: CastFilter,
    settings: &Settings,
    runner: Arc<StepRunner>,
    bus: Arc<dyn Bus>,
    relay: RelayHandle,
) -> CastRole {
    let options = CastOptions {
        world: world.name.clone(),
        whom,
        load: concurrency(settings),
    };
    CastRole::new(options, runner, bus, relay)
}

/// A role that acts for the characters that are named.
pub(crate) fn chosen(
    world: &Arc<World>,
    names: &[String],
    settings: &Settings,
    runner: Arc<StepRunner>,
    bus: Arc<dyn Bus>,
    relay: RelayHandle,
) -> anyhow::Result<CharacterRole> {
    let mut inboxes = Vec::new();
    for name in names {
        let Some(character) = world.find(name) else {
            let cast = first_few(world.cast.iter().map(|c| c.name.as_str()));
            bail!(
                "there is no character '{name}' in '{}'; its cast: {cast}",
                world.name
            );
        };
        let slug = std::slice::from_ref(&character.slug);
        runner.local_cast().add(&world.name, slug);
        let inbox = world.inbox_of(character);
        if !inboxes.contains(&inbox) {
            inboxes.push(inbox);
        }
    }
    let options = CharacterOptions {
        world: world.clone(),
        group: parlor_workers::worker::cast::group_of(world),
        inboxes,
        load: concurrency(settings),
        handling: Handling::default(),
    };
    Ok(CharacterRole::new(options, runner, bus, relay))
}

/// A character that runs alone serves its world's trigger aliases, and speaks first itself.
pub(crate) fn trigger_of(
    worlds: &[Arc<World>],
    names: &[String],
    director: &Arc<dyn Director>,
    keys: &ConversationKeys,
) -> Option<RoleTrigger> {
    let (world, name) = (worlds.first()?, names.first()?);
    let from: Slug = world.find(name)?.slug.clone();
    Some(RoleTrigger {
        world: world.clone(),
        from,
        director: director.clone(),
        ids: keys.0.clone(),
    })
}

/// How many conversations are started in a world whose own trigger starts none.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Starts {
    None,
    One,
    /// Another whenever none is going on.
    Endless,
}

impl Starts {
    pub(crate) fn of(once: bool, keep_going: bool) -> Self {
        match (once, keep_going) {
            (_, true) => Self::Endless,
            (true, false) => Self::One,
            (false, false) => Self::None,
        }
    }

    /// Describes for people what a world will do by itself.
    pub(crate) fn in_words(self, world: &World) -> String {
        match (self, world.trigger.start) {
            _ if world.has_chat() => {
                "they wait for somebody to sign up and talk, at /chat or /rooms".to_owned()
            }
            _ if world.has_bots() => "bots come, talk and go by themselves".to_owned(),
            (Self::None, _) => "nothing begins until it is asked for".to_owned(),
            (_, TriggerStart::Cron) => format!(
                "they talk at the times of [schedule]; at once by: parlor generate {}",
                world.name
            ),
            _ if world.travels() => "they set out, or go on from where they were".to_owned(),
            (Self::Endless, _) | (_, TriggerStart::Always) => {
                "one conversation after the other".to_owned()
            }
            (Self::One, _) => {
                "one conversation, and another when it is asked for or somebody looks (--keep-going: no end)"
                    .to_owned()
            }
        }
    }
}

/// Keeps a world going as its trigger says, or as it is asked to.
pub(crate) fn jobs(
    lifecycle: &Lifecycle,
    world: &Arc<World>,
    starts: Starts,
    store: &Arc<dyn Store>,
    director: &Arc<dyn Director>,
    keys: &ConversationKeys,
) {
    // Bots begin by themselves.
    if world.has_chat() || world.has_bots() {
        return;
    }
    let always = world.trigger.start == TriggerStart::Always || starts == Starts::Endless;
    // A world with a schedule waits for its scheduled times.
    if world.trigger.start == TriggerStart::Cron || (!always && starts == Starts::None) {
        return;
    }
    let options = JobsOptions {
        world: world.name.clone(),
        travels: world.travels(),
        always,
        keys: keys.0.clone(),
    };
    let role = JobsRole::new(options, store.clone(), director.clone());
    lifecycle.helper(role.run(lifecycle.shutdown.clone()));
}
