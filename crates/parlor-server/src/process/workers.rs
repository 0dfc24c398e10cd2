//! Starts the workers of a world: its characters, places, bots and jobs.

use crate::ids::random_id;
use crate::process::server::Server;
use anyhow::{Context, bail};
use parlor_gateway::RoleTrigger;
use parlor_model::world::TriggerStart;
use parlor_model::{Slug, World};
use parlor_ports::bus::Bus;
use parlor_workers::bots::directory::DirectoryRole;
use parlor_workers::bots::{BotsOptions, BotsRole};
use parlor_workers::chat::ChatParts;
use parlor_workers::jobs::JobsRole;
use parlor_workers::travel::PlaceWatch;
use parlor_workers::worker::cast::{CastFilter, CastRole};
use parlor_workers::worker::character::{Concurrency, RoleFactory};
use parlor_workers::worker::place::place_role;
use parlor_workers::{BotApiRole, BotService, RelayHandle, StepRunner};
use std::sync::Arc;

/// How a process that has all roles runs a world.
#[derive(Clone)]
pub struct WorldRoles {
    pub chat: ChatParts,
    /// How many bots to start, overriding the world's number.
    pub bots: Option<u32>,
    pub starts: Starts,
}

impl Server {
    /// Starts all roles of these parts' worlds.
    pub(crate) fn start_worlds(&self, roles: &WorldRoles) -> anyhow::Result<()> {
        self.start_local_answers(&roles.chat);
        for world in &self.parts.worlds {
            if world.has_chat() {
                self.start_responder(world, &roles.chat);
                self.start_dispatcher(world, &roles.chat);
                continue;
            }

            self.start_cast(world, CastFilter::All);
            self.start_places(world, &[])?;
            if world.has_bots() {
                self.start_directory(world);
                let count = roles.bots.unwrap_or_else(|| self.usual_bots(world));
                self.start_bots(world, &[], Some(count), None)?;
            }
            if roles.starts != Starts::None {
                self.start_jobs(world, roles.starts);
                self.start_schedule(world)?;
            }
        }
        Ok(())
    }

    /// How many bots a world starts with.
    fn usual_bots(&self, world: &World) -> u32 {
        let runtime = self.parts.runner.runtime(&world.name);
        let bots = runtime.as_ref().and_then(|runtime| runtime.engine.bots());
        bots.map_or(0, |bots| bots.count)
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

    /// Acts for the characters that are named.
    pub(crate) fn start_characters(
        &self,
        world: &Arc<World>,
        names: &[String],
    ) -> anyhow::Result<()> {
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
            self.parts.runner.local_cast.add(&world.name, slug);
            let inbox = world.inbox_of(character);
            if !inboxes.contains(&inbox) {
                inboxes.push(inbox);
            }
        }

        let role = self.role_factory().role(world.clone(), inboxes);
        self.lifecycle.vital("character", role.run(self.shutdown()));
        Ok(())
    }

    /// A character that runs alone serves its world's trigger aliases, and speaks first itself.
    pub(crate) fn trigger_of(&self, names: &[String]) -> Option<RoleTrigger> {
        let world = self.parts.worlds.first()?;
        Some(RoleTrigger {
            world: world.clone(),
            from: world.find(names.first()?)?.slug.clone(),
            director: self.parts.director.clone(),
            ids: Arc::new(random_id),
        })
    }

    /// Starts the roles of the named places of a world, or of all places if none is named.
    pub(crate) fn start_places(&self, world: &Arc<World>, names: &[String]) -> anyhow::Result<()> {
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
            let role = place_role(world, place, self.role_factory());
            self.lifecycle.vital("place", role.run(self.shutdown()));
        }

        // A process that serves all places already knows that they are up.
        if !names.is_empty() {
            let (runner, _, relay) = self.step_handles();
            let watch = PlaceWatch::new(world.name.clone(), runner, relay);
            self.lifecycle.helper(watch.run(self.shutdown()));
        }
        Ok(())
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
        let served = BotApiRole {
            world: world.name.clone(),
            api: self.bot_service(),
        };

        self.lifecycle.vital("desk", served.run(self.shutdown()));
        let (runner, bus, _) = self.step_handles();
        let role = DirectoryRole::new(world.name.clone(), runner, bus);
        self.lifecycle.helper(role.run(self.shutdown()));
    }

    /// Starts the role that begins conversations in a world, according to its trigger and to `starts`.
    pub(crate) fn start_jobs(&self, world: &World, starts: Starts) {
        // Bots start conversations themselves, and a mystery's suspects would reveal their clues.
        if world.has_chat() || world.has_bots() || world.plot.mystery.is_some() {
            return;
        }

        let always = world.trigger.start == TriggerStart::Always || starts == Starts::Endless;
        // A world with a schedule waits for its scheduled times.
        if world.trigger.start == TriggerStart::Cron || (!always && starts == Starts::None) {
            return;
        }

        let role = JobsRole {
            world: world.name.clone(),
            travels: world.travels(),
            always,
            keys: Arc::new(random_id),
            store: self.parts.store.clone(),
            director: self.parts.director.clone(),
        };
        self.lifecycle.helper(role.run(self.shutdown()));
    }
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
        match (once, keep_going) {
            (_, true) => Self::Endless,
            (true, false) => Self::One,
            (false, false) => Self::None,
        }
    }

    /// Describes for people what a world will do by itself.
    pub fn in_words(self, world: &World) -> String {
        match (self, world.trigger.start) {
            _ if world.has_chat() => {
                "they wait for somebody to sign up and talk, at /chat or /rooms".to_owned()
            }
            _ if world.plot.mystery.is_some() => "the suspects wait to be questioned".to_owned(),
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
