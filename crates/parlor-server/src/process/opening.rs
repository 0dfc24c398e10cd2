//! Opens and closes bundled worlds while a server runs, and remembers which are open.

use crate::process::lifecycle::Lifecycle;
use crate::process::server::Server;
use crate::process::workers::WorldRoles;
use crate::process::{opened_file, wiring};
use crate::worlds;
use async_trait::async_trait;
use parlor_model::World;
use parlor_ports::bundled_worlds::{BundledState, BundledWorldError, BundledWorlds};
use std::sync::Arc;
use tokio::sync::{Mutex, OnceCell};

/// The bundled worlds of a server that has all roles. Cheap to clone.
#[derive(Clone)]
pub struct WorldOpener(Arc<OpenerState>);

struct OpenerState {
    /// The process, with the worlds that it was started with.
    server: Server,
    roles: WorldRoles,
    /// Loaded on first use, so that they don't delay startup.
    bundled: OnceCell<Vec<Arc<World>>>,
    /// The opened worlds in their order, each with its tasks. Held while one is opened or closed.
    open: Mutex<Vec<(String, Lifecycle)>>,
}

impl WorldOpener {
    pub fn new(server: &Server, roles: WorldRoles) -> Self {
        Self(Arc::new(OpenerState {
            server: Server {
                parts: server.parts.handles(),
                lifecycle: server.lifecycle.clone(),
            },
            roles,
            bundled: OnceCell::new(),
            open: Mutex::default(),
        }))
    }

    /// Opens the worlds that were open when this server last ran. One that can't be opened doesn't stop the others.
    pub async fn reopen(&self) {
        let parts = &self.0.server.parts;
        let mut open = self.0.open.lock().await;
        for name in opened_file::read(&parts.settings.data_dir, &parts.worlds) {
            match self.0.start(&name).await {
                Ok(tasks) => open.push((name, tasks)),
                Err(error) => {
                    tracing::warn!(world.name = name, %error, "a world that was open stays closed");
                }
            }
        }
    }
}

#[async_trait]
impl BundledWorlds for WorldOpener {
    async fn list(&self) -> Vec<(Arc<World>, BundledState)> {
        let read = async || {
            let names = worlds::bundled_names().into_iter();
            let all = move || names.flat_map(worlds::load_bundled).collect();
            tokio::task::spawn_blocking(all).await.unwrap_or_default()
        };
        let bundled = self.0.bundled.get_or_init(read).await;

        let running = self.0.server.parts.runner.worlds();
        let state = |world: &World| match running.get(&world.name) {
            Some(_) if self.0.is_fixed(world.name.as_str()) => BundledState::Fixed,
            Some(_) => BundledState::Open,
            None => BundledState::Closed,
        };
        let with_state = |world: &Arc<World>| (world.clone(), state(world));
        bundled.iter().map(with_state).collect()
    }

    async fn open(&self, name: &str) -> Result<(), BundledWorldError> {
        run_to_completion(self.0.clone().open(name.to_owned())).await
    }

    async fn close(&self, name: &str) -> Result<(), BundledWorldError> {
        run_to_completion(self.0.clone().close(name.to_owned())).await
    }
}

impl OpenerState {
    async fn open(self: Arc<Self>, name: String) -> Result<(), BundledWorldError> {
        let mut open = self.open.lock().await;
        if self.is_fixed(&name) || open.iter().any(|(other, _)| *other == name) {
            return Ok(());
        }

        let tasks = self.start(&name).await?;
        let names = open.iter().map(|(name, _)| name).chain([&name]);
        if let Err(error) = self.remember(names) {
            self.stop(&name, &tasks).await;
            return Err(error);
        }

        tracing::info!(world.name = name, "a world was opened");
        open.push((name, tasks));
        Ok(())
    }

    async fn close(self: Arc<Self>, name: String) -> Result<(), BundledWorldError> {
        if self.is_fixed(&name) {
            return Err(BundledWorldError::Fixed);
        }
        check_is_bundled(&name)?;

        let mut open = self.open.lock().await;
        let Some(place) = open.iter().position(|(other, _)| *other == name) else {
            return Ok(());
        };

        let names = open.iter().map(|(name, _)| name);
        self.server
            .parts
            .models
            .switches
            .forget(&name)
            .map_err(refused)?;
        self.remember(names.filter(|other| **other != name))?;

        let (_, tasks) = open.remove(place);
        self.stop(&name, &tasks).await;
        tracing::info!(world.name = name, "a world was closed");
        Ok(())
    }

    fn is_fixed(&self, name: &str) -> bool {
        let mut fixed = self.server.parts.worlds.iter();
        fixed.any(|world| world.name.as_str() == name)
    }

    /// Adds a world to the process, and starts its roles.
    async fn start(&self, name: &str) -> Result<Lifecycle, BundledWorldError> {
        check_is_bundled(name)?;
        let parts = wiring::add_world(&self.server.parts, name).await;
        let server = Server {
            parts: parts.map_err(refused)?,
            lifecycle: self.server.lifecycle.part(),
        };

        if server.has_talks() && !self.server.has_talks() {
            server.start_webhooks();
        }
        if let Err(error) = server.start_worlds(&self.roles) {
            self.stop(name, &server.lifecycle).await;
            return Err(refused(error));
        }
        Ok(server.lifecycle)
    }

    async fn stop(&self, name: &str, tasks: &Lifecycle) {
        tasks.end_part().await;
        if let Some(follower) = &self.server.parts.follower {
            follower.remove(name).await;
        }
    }

    fn remember<'a>(
        &self,
        names: impl Iterator<Item = &'a String>,
    ) -> Result<(), BundledWorldError> {
        let parts = &self.server.parts;
        let names = names.cloned().collect();
        opened_file::write(&parts.settings.data_dir, &parts.worlds, names).map_err(refused)
    }
}

fn check_is_bundled(name: &str) -> Result<(), BundledWorldError> {
    let is_bundled = worlds::bundled_names().contains(&name);
    is_bundled.then_some(()).ok_or(BundledWorldError::Unknown)
}

fn refused(error: anyhow::Error) -> BundledWorldError {
    BundledWorldError::Refused(format!("{error:#}"))
}

/// Runs the change in its own task, so that a cancelled caller doesn't leave a world half open.
async fn run_to_completion(
    change: impl Future<Output = Result<(), BundledWorldError>> + Send + 'static,
) -> Result<(), BundledWorldError> {
    let ended = tokio::spawn(change).await;
    ended.map_err(|error| refused(error.into()))?
}
