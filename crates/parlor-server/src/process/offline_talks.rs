//! The service for talks in a command, which has a store but runs no server.

use crate::config::Settings;
use crate::process::catalogue::{CastVersions, CatalogueState};
use crate::process::placeholders::ClosedFile;
use crate::process::runtime;
use crate::process::stored_cards::OwnedCastReader;
use parlor_model::{Clock, SystemClock};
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

    for name in names {
        let file = match running_worlds.iter().find(|world| world.name == name) {
            Some(running) => Some(running.clone()),
            None => ClosedFile::find(settings, &*store, &name)
                .await?
                .world()
                .cloned(),
        };
        let file = match file {
            Some(file) => file,
            None if owned.homes().any(|home| *home == name) => {
                Arc::new(ClosedFile::Gone.placeholder(&name)?)
            }
            // The world is not needed for withholding answers.
            None => continue,
        };

        let grown = CatalogueState::new(file.clone(), &process.data_cache)
            .follow(&*store, &versions, SystemClock.now())
            .await?;
        let world = grown.unwrap_or(file).with_owned(&owned.cast);
        process.add_world(runtime::runtime(world, 0, Duration::ZERO, None)?);
    }

    Ok(talks)
}
