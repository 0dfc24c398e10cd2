//! The service for talks in a command, which has a store but runs no server.

use crate::config::Settings;
use crate::process::catalogue::{CastVersions, CatalogueState};
use crate::process::runtime;
use parlor_memory::MemoryParts;
use parlor_model::{Clock, Slug, SystemClock, World};
use parlor_ports::store::Store;
use parlor_runtime::ProcessRuntime;
use parlor_runtime::ids::random_id;
use parlor_talks::Talks;
use parlor_talks::talk::parts::TalkParts;
use parlor_worlds::own::OwnWorlds;
use parlor_worlds::starters;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// Builds a service that can delete this person's data, and answers no lines. `known` are the worlds that a server runs.
pub async fn for_deleting(
    settings: &Settings,
    store: Arc<dyn Store>,
    known: &[Arc<World>],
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

    let versions = CastVersions::read(&*store, false).await?;
    for name in names {
        let file = match known.iter().find(|world| world.name == name) {
            Some(world) => world.clone(),
            None => world_without_server(settings, &name)?,
        };
        let grown = CatalogueState::of(file.clone())
            .follow(&*store, &versions, SystemClock.now())
            .await?;
        process.add_world(runtime::runtime(
            grown.unwrap_or(file),
            0,
            Duration::ZERO,
            None,
        )?);
    }

    Ok(talks)
}

/// The world of this name that was made on the page or is bundled, or else the template. A world's file only tells which
/// words a character has from its author, so without it more answers are withheld, and never fewer.
fn world_without_server(settings: &Settings, name: &Slug) -> anyhow::Result<Arc<World>> {
    let own = OwnWorlds::in_data_dir(&settings.data_dir).load(name);
    own.or_else(|_| parlor_worlds::load_bundled(name.as_str()))
        .or_else(|_| {
            let bundle = starters::from_template(name, name.as_str(), true)?.bundle;
            Ok(parlor_worlds::load_from(name.as_str(), &bundle.text, &bundle.files)?.0)
        })
}
