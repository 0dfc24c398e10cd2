//! Starts the workers of a world: its characters, places, bots and jobs.

use crate::process::models;
use crate::process::registry::CHECK_EVERY;
use crate::process::server::Server;
use anyhow::{Context, bail};
use futures::FutureExt;
use parlor_gateway::RoleTrigger;
use parlor_model::Slug;
use parlor_ports::bus::Bus;
use parlor_runtime::ids::random_id;
use parlor_services::director::DirectorError;
use parlor_workers::bots::directory::DirectoryRole;
use parlor_workers::bots::{BotsOptions, BotsRole};
use parlor_workers::jobs::JobsRole;
use parlor_workers::travel::PlaceWatch;
use parlor_workers::worker::cast::{CastFilter, CastRole};
use parlor_workers::worker::character::{Concurrency, RoleFactory};
use parlor_workers::worker::place::place_role;
use parlor_workers::{BotApiRole, BotService, RelayHandle, StepRunner};
use parlor_world::{Access, Character, Place, TriggerStart, World};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

impl Server {
    /// How many bots a world starts with.
    pub(super) fn usual_bots(&self, world: &World) -> u32 {
        self.parts
            .runner
            .runtime(&world.name)
            .as_ref()
            .and_then(|runtime| runtime.engine.bots())
            .map_or(0, |bots| bots.count)
    }

    /// The handles that every role that runs steps needs.
    fn step_handles(&self) -> (Arc<StepRunner>, Arc<dyn Bus>, RelayHandle) {
        let relay = self.parts.relay_handle.clone();
        (self.parts.runner.clone(), self.parts.bus.clone(), relay)
    }

    fn role_factory(&self) -> RoleFactory {
        let (runner, bus, relay) = self.step_handles();
        RoleFactory::new(runner, bus, relay, self.concurrency())
    }

    pub(super) fn concurrency(&self) -> Concurrency {
        let settings = &self.parts.settings;
        Concurrency {
            prefetch: settings.tuning.prefetch,
            batch_max: settings.tuning.batch,
            lanes: settings.tuning.lanes,
            chain: settings.chain(),
            subscribe_wait: settings.wait.duration(),
            // More concurrent calls would only queue at the provider, and time out there.
            slow_max: u16::try_from(settings.llm_concurrency_max).unwrap_or(u16::MAX),
            ..Concurrency::default()
        }
    }

    /// Acts for the cast of a world, or a part of it, as it grows.
    pub(crate) fn start_cast(&self, world: &World, whom: CastFilter) {
        let role = CastRole {
            world: world.name.clone(),
            whom,
            factory: self.role_factory(),
        };
        self.lifecycle
            .vital("characters", role.run(self.shutdown()));
    }

    /// Acts for these characters.
    pub(crate) fn start_characters(&self, world: &Arc<World>, characters: &[&Arc<Character>]) {
        let mut inboxes = Vec::new();
        for character in characters {
            let slug = std::slice::from_ref(&character.slug);
            self.parts.runner.local_cast.add(&world.name, slug);
            let inbox = world.inbox_of(character);
            if !inboxes.contains(&inbox) {
                inboxes.push(inbox);
            }
        }

        let role = self.role_factory().role(world.clone(), inboxes);
        self.lifecycle.vital("character", role.run(self.shutdown()));
    }

    /// A character that runs alone serves its world's trigger aliases, and speaks first itself.
    pub(crate) fn trigger_of(&self, names: &[String]) -> anyhow::Result<Option<RoleTrigger>> {
        let worlds = self.parts.worlds();
        let speaker = worlds.first().zip(names.first());
        let Some((world, from)) =
            speaker.and_then(|(world, name)| Some((world, world.find_character(name)?)))
        else {
            return Ok(None);
        };

        let current = self.parts.models.current();
        Ok(Some(RoleTrigger {
            world: world.clone(),
            from: from.slug.clone(),
            uses_model: models::serves_own_life(world, &current.config.settings, &current.keys),
            networks: self.network_limits()?,
            director: self.parts.director.clone(),
            ids: Arc::new(random_id),
        }))
    }

    /// Starts the role of a place.
    pub(crate) fn start_place(&self, world: &Arc<World>, place: &Place) {
        let role = place_role(world, place, self.role_factory());
        self.lifecycle.vital("place", role.run(self.shutdown()));
    }

    /// Starts tracking which of a world's places are down.
    pub(crate) fn start_place_watch(&self, world: &World) {
        let (runner, _, relay) = self.step_handles();
        let watch = PlaceWatch::new(world.name.clone(), runner, relay);
        self.lifecycle.helper(watch.run(self.shutdown()));
    }

    /// Replaces the current run of a world whose characters travel, if there is one. A run knows only the characters and
    /// places that there were when it began.
    pub(crate) fn begin_run_anew(&self, world: &World) {
        let name = world.name.clone();
        let store = self.parts.store.clone();
        let director = self.parts.director.clone();
        // The other processes must have read the new file before they meet its characters and places.
        let delay = if self.runs_apart() {
            2 * CHECK_EVERY
        } else {
            Duration::ZERO
        };

        let begin = async move {
            tokio::time::sleep(delay).await;
            let begun = match store.run(&name).await {
                Ok(Some(_)) => director.begin_run(&name, random_id()).await.map(drop),
                Ok(None) => Ok(()),
                Err(error) => Err(DirectorError::from(error)),
            };
            if let Err(error) = begun {
                tracing::warn!(world.name = %name, %error, "the cast or the places have changed: begin a new run");
            }
        };
        let begin = self.shutdown().run_until_cancelled_owned(begin);
        self.lifecycle.helper(begin.map(drop));
    }

    /// Starts `count` bots; by default as many as are named, or one.
    pub(crate) fn start_bots(
        &self,
        world: &World,
        names: &[String],
        count: Option<u32>,
        dialect: Option<String>,
    ) -> anyhow::Result<()> {
        let names: Vec<Slug> = names.iter().map(Slug::new).collect::<Result<_, _>>()?;
        let name_count = u32::try_from(names.len()).unwrap_or(u32::MAX);
        let count = count.unwrap_or_else(|| name_count.max(1));
        if count < name_count {
            bail!("there are {name_count} names for {count} bots: leave --count out, or raise it");
        }

        if let Some(dialect) = &dialect
            && !world.dialects.contains_key(dialect)
        {
            let dialect_names: Vec<_> = world.dialects.keys().map(String::as_str).collect();
            bail!(
                "there is no dialect '{dialect}' in '{}'; it has: {}",
                world.name,
                dialect_names.join(", ")
            );
        }

        let options = BotsOptions {
            world: world.name.clone(),
            count,
            names,
            dialect,
            host: random_id(),
            keys: Arc::new(random_id),
            load: self.concurrency(),
        };
        let (runner, bus, relay) = self.step_handles();
        let role = BotsRole::new(options, runner, bus, relay, self.parts.director.clone())?;
        self.lifecycle.vital("bots", role.run(self.shutdown()));
        Ok(())
    }

    /// The API for bots that run elsewhere.
    pub(super) fn bot_service(&self) -> Arc<BotService> {
        let (runner, bus, relay) = self.step_handles();
        let director = self.parts.director.clone();
        let ids = Arc::new(random_id);
        Arc::new(BotService {
            runner,
            bus,
            relay,
            director,
            ids,
        })
    }

    /// Starts the role that maintains a world's directory, and serves the API for bots on the bus.
    pub(crate) fn start_directory(&self, world: &World) {
        let bot_api = BotApiRole {
            world: world.name.clone(),
            api: self.bot_service(),
            subscribe_wait: self.parts.settings.wait.duration(),
        };

        self.lifecycle.vital("desk", bot_api.run(self.shutdown()));
        let (runner, bus, _) = self.step_handles();
        let role = DirectoryRole::new(world.name.clone(), runner, bus);
        self.lifecycle.helper(role.run(self.shutdown()));
    }

    /// Starts the role that begins conversations in a world, according to its trigger and to `starts`.
    pub(crate) fn start_jobs(&self, world: &World, starts: Starts) {
        // Bots start conversations themselves, and a mystery's suspects would reveal their clues.
        if world.has_chat()
            || world.has_bots()
            || world.plot.mystery.is_some()
            || world.has_lone_character()
        {
            return;
        }

        let starts = starts.in_world(world);
        let always = world.trigger.start == TriggerStart::Always || starts == Starts::Endless;
        // A world with a schedule waits for its scheduled times.
        if world.trigger.start == TriggerStart::Cron || (!always && starts == Starts::None) {
            return;
        }

        let role = JobsRole {
            world: world.name.clone(),
            begins_travel_run: world.has_travel(),
            runs_forever: always,
            keys: Arc::new(random_id),
            worlds: self.parts.runner.worlds().clone(),
            store: self.parts.store.clone(),
            director: self.parts.director.clone(),
        };
        self.lifecycle.helper(role.run(self.shutdown()));
    }
}

/// The characters of a world that have these names or slugs.
pub(super) fn named_characters<'w>(
    world: &'w World,
    names: &[String],
) -> anyhow::Result<Vec<&'w Arc<Character>>> {
    names
        .iter()
        .map(|name| named_character(world, name))
        .collect()
}

fn named_character<'w>(world: &'w World, name: &str) -> anyhow::Result<&'w Arc<Character>> {
    world.find_character(name).with_context(|| {
        let cast = first_few(world.cast.iter().map(|character| character.name.as_str()));
        format!(
            "there is no character '{name}' in '{}'; its cast: {cast}",
            world.name
        )
    })
}

/// The named places of a world, or all of its places if none is named.
pub(super) fn named_places<'w>(
    world: &'w World,
    names: &[String],
) -> anyhow::Result<Vec<&'w Arc<Place>>> {
    match names {
        [] => Ok(world.places.iter().collect()),
        _ => names.iter().map(|name| named_place(world, name)).collect(),
    }
}

fn named_place<'w>(world: &'w World, name: &str) -> anyhow::Result<&'w Arc<Place>> {
    world.find_place(name).with_context(|| {
        let places = first_few(world.places.iter().map(|place| place.slug.as_str()));
        format!(
            "there is no place '{name}' in '{}'; its places: {places}",
            world.name
        )
    })
}

/// Lists the first names, for an error message.
fn first_few<'a>(names: impl Iterator<Item = &'a str>) -> String {
    names.take(20).collect::<Vec<_>>().join(", ")
}

/// How many conversations are started in a world whose own trigger starts none.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Starts {
    None,
    One,
    /// Another whenever none is going on.
    Endless,
}

impl Starts {
    pub fn of(once: bool, keep_going: bool) -> Self {
        if keep_going {
            Self::Endless
        } else if once {
            Self::One
        } else {
            Self::None
        }
    }

    /// What this means in `world`. The one conversation at the start is for visitors, so a world that is closed to them has
    /// none.
    pub fn in_world(self, world: &World) -> Self {
        let starts_on_request = world.trigger.start == TriggerStart::Http && !world.has_travel();
        match self {
            Self::One if starts_on_request && world.access != Access::Open => Self::None,
            _ => self,
        }
    }

    /// Describes for people what a world will do by itself.
    pub fn in_words(self, world: &World) -> String {
        match (self.in_world(world), world.trigger.start) {
            _ if world.has_chat() => {
                "they wait for somebody to sign up and talk, at /chat or /rooms".to_owned()
            }
            _ if world.plot.mystery.is_some() => "the suspects wait to be questioned".to_owned(),
            _ if world.has_lone_character() => "the character waits for somebody to talk with".to_owned(),
            _ if world.has_bots() => "bots come, talk and go by themselves".to_owned(),
            (Self::None, _) => "nothing begins until it is asked for".to_owned(),
            (_, TriggerStart::Cron) => format!(
                "they talk at the times of [schedule]; at once by: parlor generate {}",
                as_argument(world)
            ),
            _ if world.has_travel() => "they set out, or go on from where they were".to_owned(),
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

/// What a command line calls a world: its file, or the name of a bundled one.
fn as_argument(world: &World) -> String {
    let Some(file) = &world.edition.file else {
        return world.name.to_string();
    };

    let working_dir = std::env::current_dir().unwrap_or_default();
    let path = Path::new(file);
    let path = path
        .strip_prefix(working_dir)
        .unwrap_or(path)
        .display()
        .to_string();
    if path.contains(' ') {
        format!("\"{path}\"")
    } else {
        path
    }
}
