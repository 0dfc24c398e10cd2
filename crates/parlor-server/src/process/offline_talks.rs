//! The service for talks in a command, which has a store but runs no server.

use crate::config::Settings;
use crate::process::catalogue::{CastVersions, CatalogueState};
use crate::process::runtime;
use parlor_model::{Clock, Slug, SystemClock};
use parlor_ports::store::Store;
use parlor_runtime::ProcessRuntime;
use parlor_talks::Talks;
use parlor_talks::talk::parts::TalkParts;
use parlor_world::World;
use parlor_world_files::own::OwnWorlds;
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
        let running = known.iter().find(|world| world.name == name).cloned();
        let Some(file) = running.or_else(|| world_without_server(settings, &name)) else {
            continue;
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

/// The world of this name that was made on the page or is bundled. Answers are withheld without it, too.
fn world_without_server(settings: &Settings, name: &Slug) -> Option<Arc<World>> {
    OwnWorlds::in_data_dir(&settings.data_dir)
        .load(name)
        .or_else(|_| parlor_world_files::load_bundled(name.as_str()))
        .ok()
}
