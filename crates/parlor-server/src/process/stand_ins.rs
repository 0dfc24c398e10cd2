//! The worlds that run only for people's own characters: the built-in home, and one in place of each home that is not open.

use crate::config::Settings;
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use parlor_world::World;
use parlor_world_files::own::OwnWorlds;
use parlor_world_files::{load_built_in_home, load_bundled};
use std::sync::Arc;

/// A world that is not open, as far as its file can still be found.
pub(super) struct ClosedFile {
    pub(super) world: Arc<World>,
    pub(super) is_bundled: bool,
}

/// Reads the file from which the world of this name last ran, or else the one that was made on the page, or the bundled one.
pub(super) async fn closed_file(
    settings: &Settings,
    store: &dyn Store,
    name: &Slug,
) -> PortResult<Option<ClosedFile>> {
    let path = store
        .world_outline(name)
        .await?
        .and_then(|outline| outline.file);
    let own = OwnWorlds::in_data_dir(&settings.data_dir);
    let name = name.clone();

    let reading = tokio::task::spawn_blocking(move || {
        let from_path = path.and_then(|path| parlor_world_files::load(&path).ok());
        let file = from_path
            .filter(|world| world.name == name)
            .or_else(|| own.load(&name).ok());
        let is_bundled = file.is_none();
        let world = file.or_else(|| load_bundled(name.as_str()).ok())?;
        Some(ClosedFile { world, is_bundled })
    });
    Ok(reading.await.unwrap_or_default())
}

/// What runs in place of a closed world. Talks keep the settings of its file, and without one get those of the built-in home.
pub(super) fn in_place_of(name: &Slug, file: Option<Arc<World>>) -> anyhow::Result<World> {
    if let Some(file) = file.filter(|file| file.has_chat()) {
        return Ok(Arc::unwrap_or_clone(file).without_cast());
    }
    let renamed = World {
        name: name.clone(),
        ..load_built_in_home()?
    };
    Ok(renamed.indexed())
}
