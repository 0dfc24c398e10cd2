//! Opens and closes worlds while a server runs, and remembers which are open. These are the bundled worlds, and those
//! that were made on the page. Such a world rests while nobody watches it, unless the server is told to keep going.

use crate::process::opened_file;
use crate::process::role_keeper::RoleKeeper;
use crate::process::server::Server;
use crate::process::wiring::ServerParts;
use async_trait::async_trait;
use parlor_macros::outlined;
use parlor_model::Slug;
use parlor_services::bundled_worlds::{
    BundledState, BundledWorldError, BundledWorlds, OpenableWorld,
};
use parlor_world::World;
use parlor_world_files::own::{self, OwnWorlds};
use parlor_world_files::{WorldLocation, watched};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use tokio::sync::{Mutex, OnceCell};
use tokio::task::spawn_blocking;

/// Opens and closes the worlds of a server that has all roles. Cheap to clone.
#[derive(Clone)]
pub struct WorldOpener(Arc<OpenerState>);

struct OpenerState {
    parts: ServerParts,
    keeper: Arc<RoleKeeper>,
    /// The worlds that were made on the page.
    own_worlds: Arc<OwnWorlds>,
    /// Loaded on first use, so that they don't delay startup.
    bundled: OnceCell<Vec<Arc<World>>>,
    /// The opened worlds in their order, including those that could not be reopened. Held while one is opened or closed.
    opened: Mutex<Vec<String>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum OpenedBy {
    /// Whoever asks for it is about to watch it.
    Request,
    Restart,
}

impl WorldOpener {
    pub(super) fn new(server: &Server, keeper: Arc<RoleKeeper>) -> Self {
        Self(Arc::new(OpenerState {
            parts: server.parts.handles(),
            keeper,
            own_worlds: Arc::new(OwnWorlds::in_data_dir(&server.parts.settings.data_dir)),
            bundled: OnceCell::new(),
            opened: Mutex::default(),
        }))
    }

    pub(super) fn own_worlds(&self) -> Arc<OwnWorlds> {
        self.0.own_worlds.clone()
    }

    /// Opens the worlds that were open when this server last ran. One that can't be opened doesn't stop the others.
    pub async fn reopen(&self) {
        let parts = &self.0.parts;
        let mut opened = self.0.opened.lock().await;
        *opened = opened_file::read(&parts.settings.data_dir, &parts.started);
        let bundled = parlor_world_files::bundled_names()
            .into_iter()
            .flat_map(Slug::new);
        for name in bundled.chain(self.0.own_worlds.names()) {
            parts.registry.worlds().note_openable(name, true);
        }
        opened_file::note_start(&parts.settings.data_dir, &parts.started);
        for name in opened.iter() {
            if let Err(error) = self.0.start(name, OpenedBy::Restart).await {
                tracing::warn!(world.name = name, %error, "a world that was open stays closed");
            }
        }
    }
}

#[async_trait]
#[outlined]
impl BundledWorlds for WorldOpener {
    async fn list(&self) -> Vec<OpenableWorld> {
        let bundled = self.0.bundled.get_or_init(load_bundled_worlds).await;

        let state = self.0.clone();
        let own = spawn_blocking(move || state.load_own_worlds())
            .await
            .unwrap_or_default();

        let running = self.0.parts.registry.worlds();
        let openable = |world: Arc<World>, is_own| OpenableWorld {
            state: match running.get_open(&world.name) {
                Some(_) if self.0.is_fixed(world.name.as_str()) => BundledState::Fixed,
                Some(_) => BundledState::Open,
                None => BundledState::Closed,
            },
            world,
            is_own,
        };
        bundled
            .iter()
            .map(|world| openable(world.clone(), false))
            .chain(own.into_iter().map(|world| openable(world, true)))
            .collect()
    }

    async fn open(&self, name: &str) -> Result<(), BundledWorldError> {
        run_to_completion(self.0.clone().open(name.to_owned())).await
    }

    async fn close(&self, name: &str) -> Result<(), BundledWorldError> {
        run_to_completion(self.0.clone().close(name.to_owned())).await
    }
}

async fn load_bundled_worlds() -> Vec<Arc<World>> {
    let names = parlor_world_files::bundled_names();
    spawn_blocking(move || {
        names
            .into_iter()
            .flat_map(parlor_world_files::load_bundled)
            .collect()
    })
    .await
    .unwrap_or_default()
}

impl OpenerState {
    /// The worlds that were made on the page, except for closed ones whose files have mistakes.
    fn load_own_worlds(&self) -> Vec<Arc<World>> {
        let running = self.parts.registry.worlds();
        self.own_worlds
            .names()
            .into_iter()
            .filter_map(|name| {
                running
                    .get_open(&name)
                    .or_else(|| self.own_worlds.load(&name).ok())
            })
            .collect()
    }

    async fn open(self: Arc<Self>, name: String) -> Result<(), BundledWorldError> {
        let mut opened = self.opened.lock().await;
        if self.is_fixed(&name) {
            return Ok(());
        }

        let slug = self.start(&name, OpenedBy::Request).await?;
        if opened.contains(&name) {
            return Ok(());
        }
        if let Err(error) = self.save_opened(opened.iter().chain([&name])) {
            // The world would be closed after a restart, so opening it is undone.
            self.keeper.close(&slug).await;
            return Err(error);
        }

        tracing::info!(world.name = name, "a world was opened");
        opened.push(name);
        Ok(())
    }

    async fn close(self: Arc<Self>, name: String) -> Result<(), BundledWorldError> {
        if self.is_fixed(&name) {
            return Err(BundledWorldError::Fixed);
        }
        let mut opened = self.opened.lock().await;
        if !opened.contains(&name) {
            // It is closed already, so only an unknown name is an error.
            return self.locate(&name).map(drop);
        }

        self.parts.models.switches.forget(&name).map_err(refused)?;
        self.save_opened(opened.iter().filter(|other| **other != name))?;
        opened.retain(|other| *other != name);

        if let Ok(slug) = Slug::new(&name) {
            self.keeper.close(&slug).await;
        }
        tracing::info!(world.name = name, "a world was closed");
        Ok(())
    }

    /// Whether the server was started with this world, which therefore can't be closed.
    fn is_fixed(&self, name: &str) -> bool {
        self.parts
            .started
            .iter()
            .any(|fixed| fixed.as_str() == name)
    }

    fn locate(&self, name: &str) -> Result<(Slug, WorldLocation), BundledWorldError> {
        let slug = Slug::new(name).map_err(|_| BundledWorldError::Unknown)?;
        // If a later release bundles a world with the name of one that was made here, the one made here wins.
        let location = if self.own_worlds.has(&slug) {
            WorldLocation::File(self.own_worlds.file_of(&slug))
        } else if parlor_world_files::bundled_names().contains(&name) {
            WorldLocation::Bundled(name.to_owned())
        } else {
            return Err(BundledWorldError::Unknown);
        };
        Ok((slug, location))
    }

    /// Adds a world to the process and starts its roles, unless it runs already.
    async fn start(&self, name: &str, opened_by: OpenedBy) -> Result<Slug, BundledWorldError> {
        let (slug, location) = self.locate(name)?;
        if self.parts.registry.worlds().get_open(&slug).is_some() {
            return Ok(slug);
        }

        let reading = spawn_blocking(move || watched::read(location))
            .await
            .map_err(|error| refused(error.into()))?
            .map_err(|failed| refused(failed.error))?;
        own::check_name(&reading.world, &slug).map_err(BundledWorldError::Refused)?;

        // Unless the server keeps going, the world rests while nobody watches it. A request to open it counts as
        // watching.
        let worlds = self.parts.runner.worlds();
        let keeps_going = self
            .parts
            .models
            .switches
            .keeps_going
            .load(Ordering::Relaxed);
        if !keeps_going {
            worlds.watchers().let_rest(&slug);
        }
        if opened_by == OpenedBy::Request {
            worlds.watchers().note_look(Some(&slug));
        }

        self.parts.registry.open(reading).await.map_err(refused)?;
        if let Err(error) = self.keeper.serve(&slug).await {
            self.keeper.close(&slug).await;
            return Err(refused(error));
        }
        Ok(slug)
    }

    fn save_opened<'a>(
        &self,
        names: impl Iterator<Item = &'a String>,
    ) -> Result<(), BundledWorldError> {
        let names = names.cloned().collect();
        opened_file::write(&self.parts.settings.data_dir, &self.parts.started, names)
            .map_err(refused)
    }
}

fn refused(error: anyhow::Error) -> BundledWorldError {
    BundledWorldError::Refused(format!("{error:#}"))
}

/// Runs the change in its own task, so that a cancelled caller doesn't leave a world half open.
async fn run_to_completion(
    change: impl Future<Output = Result<(), BundledWorldError>> + Send + 'static,
) -> Result<(), BundledWorldError> {
    tokio::spawn(change)
        .await
        .map_err(|error| refused(error.into()))?
}
