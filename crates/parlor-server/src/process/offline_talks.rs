//! The service for talks in a command, which has a store but runs no server.

use crate::config::Settings;
use crate::process::catalogue::{CastVersions, CatalogueState};
use crate::process::placeholders::ClosedFile;
use crate::process::runtime;
use crate::process::stored_cards::OwnedCastReader;
use parlor_model::{Clock, Slug, SystemClock};
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use parlor_runtime::ProcessRuntime;
use parlor_talks::Talks;
use parlor_talks::talk::parts::TalkParts;
use parlor_world::World;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// Builds a service that can delete this person's data, and answers no lines. `running_worlds` are those that a server
/// runs.
pub async fn for_deleting(
    settings: &Settings,
    store: Arc<dyn Store>,
    running_worlds: &[Arc<World>],
    person: Uuid,
) -> anyhow::Result<Talks> {
    let process = Arc::new(ProcessRuntime::new(
        Vec::new(),
        store.clone(),
        Arc::new(SystemClock),
    ));
    let talks = Talks::of_process(TalkParts::new(process.clone()));
    let rooms = talks.rooms_ever_joined(person).await?;
    let names: BTreeSet<_> = rooms.into_iter().map(|room| room.world).collect();

    let has_bots = false;
    let versions = CastVersions::read(&*store, has_bots).await?;
    let mut owned = OwnedCastReader::new(&process.data_cache);
    owned.follow(&*store, &versions.catalogues).await?;

    // Load the world of each room that the person has joined, with its whole cast.
    for name in names {
        // A world without a file is not needed for withholding answers, unless it is the home of people's characters.
        let file = match world_file(settings, &*store, running_worlds, &name).await? {
            Some(file) => file,
            None if owned.homes().any(|home| *home == name) => {
                Arc::new(ClosedFile::Gone.placeholder(&name)?)
            }
            None => continue,
        };

        let with_catalogue = CatalogueState::new(file.clone(), &process.data_cache)
            .follow(&*store, &versions, SystemClock.now())
            .await?;
        let world = with_catalogue.unwrap_or(file).with_owned(&owned.cast);
        // Nobody speaks in this world, so its seed, pace and models don't matter.
        let (seed, pace, models) = (0, Duration::ZERO, None);
        process.add_world(runtime::runtime(world, seed, pace, models)?);
    }

    Ok(talks)
}

/// The world of this name as a server runs it, or else as its file has it. `None` if no file can be read.
async fn world_file(
    settings: &Settings,
    store: &dyn Store,
    running_worlds: &[Arc<World>],
    name: &Slug,
) -> PortResult<Option<Arc<World>>> {
    if let Some(running) = running_worlds.iter().find(|world| world.name == *name) {
        return Ok(Some(running.clone()));
    }
    Ok(ClosedFile::find(settings, store, name)
        .await?
        .world()
        .cloned())
}
