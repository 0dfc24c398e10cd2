//! A server, or a part of one, inside this process.

use crate::scenario::runtime;
use anyhow::Context;
use parlor_model::Clock;
use parlor_ports::bus::Bus;
use parlor_ports::store::Store;
use parlor_runtime::WorldRuntime;
use parlor_server::process::steps::StepParts;
use parlor_services::director::Director;
use parlor_workers::worker::character::{CharacterRole, Concurrency, RoleFactory};
use parlor_workers::{RelayHandle, StepRunner};
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

pub struct NodeOptions {
    pub world: Arc<World>,
    /// Pause between lines.
    pub pace: Duration,
    /// Any store, migrated.
    pub store: Arc<dyn Store>,
    pub bus: Arc<dyn Bus>,
    pub clock: Arc<dyn Clock>,
    /// Display names of the characters it acts for. If empty, it only directs and relays.
    pub acts_for: Vec<String>,
    /// Whether it sweeps up outbox rows that nobody else sends.
    pub sweeps_outbox: bool,
}

/// A running node. Dropping it simulates a crash: its tasks are aborted.
pub struct Node {
    runner: Arc<StepRunner>,
    director: Arc<dyn Director>,
    cancel: CancellationToken,
    tasks: JoinSet<anyhow::Result<()>>,
}

impl Node {
    /// Declares the world's inboxes and starts the roles.
    pub async fn start(options: NodeOptions) -> anyhow::Result<Self> {
        let runtime = runtime(&options.world, options.pace)?;
        Self::start_with(options, runtime).await
    }

    /// Like [`Node::start`], but with the caller's own dialects or rules for the world in `options`.
    pub async fn start_with(options: NodeOptions, runtime: WorldRuntime) -> anyhow::Result<Self> {
        let world = &options.world;
        let bus = &options.bus;
        bus.declare(&world.topology()).await?;
        let StepParts {
            runner,
            relay,
            relay_handle,
            director,
        } = StepParts::new(
            vec![runtime],
            options.store.clone(),
            bus.clone(),
            options.clock.clone(),
            options.sweeps_outbox,
        );
        let cancel = CancellationToken::new();
        let mut tasks = JoinSet::new();
        let stop = cancel.clone();
        tasks.spawn(async move {
            relay.run(stop).await;
            Ok(())
        });
        if !options.acts_for.is_empty() {
            let role = characters(&options, &runner, &relay_handle)?;
            let stop = cancel.clone();
            tasks.spawn(async move { Ok(role.run(stop).await?) });
        }
        Ok(Self {
            runner,
            director,
            cancel,
            tasks,
        })
    }

    pub fn runner(&self) -> &Arc<StepRunner> {
        &self.runner
    }

    /// A director that sends commands through this node.
    pub fn director(&self) -> Arc<dyn Director> {
        self.director.clone()
    }

    /// Stops gracefully, finishing work in flight. Returns the error of a role that failed earlier.
    pub async fn stop(mut self) -> anyhow::Result<()> {
        self.cancel.cancel();
        while let Some(ended) = self.tasks.join_next().await {
            ended.context("a role of the node panicked")??;
        }
        Ok(())
    }

    /// Aborts the node's tasks, as if the process were killed. Batches in flight to the store or the bus may still
    /// arrive, as they may after a kill.
    pub fn crash(self) {
        drop(self);
    }
}

fn characters(
    options: &NodeOptions,
    runner: &Arc<StepRunner>,
    relay: &RelayHandle,
) -> anyhow::Result<CharacterRole> {
    let world = &options.world;
    let mut inboxes = Vec::with_capacity(options.acts_for.len());
    for name in &options.acts_for {
        let character = world
            .character_named(name)
            .with_context(|| format!("there is no '{name}' in the world '{}'", world.name))?;
        let inbox = world.inbox_of(character);
        if !inboxes.contains(&inbox) {
            inboxes.push(inbox);
        }
    }
    let bus = options.bus.clone();
    let load = Concurrency::default();
    let factory = RoleFactory::new(runner.clone(), bus, relay.clone(), load);
    let mut role = factory.role(world.clone(), inboxes);
    role.group = format!("{}-sandbox", world.name);
    Ok(role)
}

/// Display names of a whole cast.
pub fn whole_cast(world: &World) -> Vec<String> {
    world.cast.iter().map(|one| one.name.to_string()).collect()
}
