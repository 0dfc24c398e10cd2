//! The worlds that run only for people's own characters: the built-in home, and one in place of each home that is not open.

use crate::config::Settings;
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use parlor_world::World;
use parlor_world_files::own::OwnWorlds;
use parlor_world_files::{load_built_in_home, load_bundled};
use std::path::Path;
use std::sync::Arc;

/// What can be found of the file of a world that is not open.
pub(super) enum ClosedFile {
    Bundled(Arc<World>),
    Written(Arc<World>),
    /// The file is there, but has a mistake.
    Unreadable(String),
    Gone,
}

impl ClosedFile {
    /// Reads the file from which the world of this name last ran, or else the one that was made on the page, or the bundled one.
    pub(super) async fn find(
        settings: &Settings,
        store: &dyn Store,
        name: &Slug,
    ) -> PortResult<Self> {
        let outline = store.world_outline(name).await?;
        let path = outline.and_then(|outline| outline.file);
        let own_worlds = OwnWorlds::in_data_dir(&settings.data_dir);
        let name = name.clone();

        let reading =
            tokio::task::spawn_blocking(move || Self::read(&name, path.as_deref(), &own_worlds));
        Ok(reading
            .await
            .unwrap_or_else(|error| Self::Unreadable(error.to_string())))
    }

    /// The blocking part of [`Self::find`]. `last_path` is the file from which the world last ran.
    fn read(name: &Slug, last_path: Option<&str>, own_worlds: &OwnWorlds) -> Self {
        if let Some(path) = last_path.filter(|path| Path::new(path).is_file()) {
            match parlor_world_files::load(path) {
                Ok(world) if world.name == *name => return Self::Written(world),
                // The file holds a world of another name by now, and is ignored.
                Ok(_) => {}
                Err(error) => return Self::Unreadable(format!("{error:#}")),
            }
        }

        if own_worlds.has(name) {
            return own_worlds
                .load(name)
                .map_or_else(Self::Unreadable, Self::Written);
        }
        load_bundled(name.as_str()).map_or(Self::Gone, Self::Bundled)
    }

    pub(super) fn world(&self) -> Option<&Arc<World>> {
        match self {
            Self::Bundled(world) | Self::Written(world) => Some(world),
            Self::Unreadable(_) | Self::Gone => None,
        }
    }

    /// What runs in place of the closed world. Talks keep the settings of its file, and without one get those of the built-in
    /// home.
    pub(super) fn placeholder(&self, name: &Slug) -> anyhow::Result<World> {
        if let Some(world) = self.world().filter(|world| world.has_chat()) {
            return Ok(World::clone(world).without_cast());
        }

        let mut world = World {
            name: name.clone(),
            ..load_built_in_home()?
        };
        // The unreadable file may name a model of its own to keep its talks from the server's provider, so a script
        // speaks.
        if let Self::Unreadable(error) = self {
            tracing::warn!(world.name = %name, %error,
                "people's characters in this closed world have no language model until its file is corrected and the server is restarted");
            let script = world.dialects["general"].clone();
            world.dialects.insert("voice".to_owned(), script);
        }
        Ok(world.indexed())
    }
}
