//! Replaces a running world when its files change. If they can't be used, the old version keeps running.

use super::{RegistryEntry, WorldRegistry, departed};
use crate::process::{admission, runtime, strangers};
use anyhow::anyhow;
use parlor_model::Slug;
use parlor_ports::PortError;
use parlor_world::{Origin, World};
use parlor_world_files::watched::{self, FileStamps, WorldReading};
use std::sync::Arc;
use std::time::Duration;
use tokio::task::spawn_blocking;

/// How long changed files must stay the same before they are read. Half of a file may be a valid world with half of
/// the cast.
const SETTLED_AFTER: Duration = Duration::from_millis(200);

impl WorldRegistry {
    /// Reads a running world's files now. The outcome is in its [`super::RunningFile`].
    pub(crate) async fn reload(&self, name: &Slug) {
        let mut entries = self.entries.lock().await;
        if let Some(index) = entries.iter().position(|entry| entry.name() == name) {
            self.reload_entry(&mut entries, index).await;
        }
    }

    /// Checks, without changing anything, that a world would take no inbox of another running world.
    pub(crate) async fn check_own_inboxes(&self, world: &World) -> anyhow::Result<()> {
        check_new_inboxes(world, &self.entries.lock().await)
    }

    /// Reloads the worlds whose files have changed, and have been written completely.
    pub(super) async fn reload_changed(&self, entries: &mut [RegistryEntry]) {
        for index in 0..entries.len() {
            let seen_stamps = &entries[index].seen_stamps;
            if seen_stamps.is_empty() {
                continue;
            }
            let new_stamps = current_stamps(seen_stamps).await;
            if new_stamps == *seen_stamps {
                continue;
            }

            tokio::time::sleep(SETTLED_AFTER).await;
            if current_stamps(seen_stamps).await == new_stamps {
                self.reload_entry(entries, index).await;
            }
        }
    }

    /// Reads a world's files again and runs the new version. If that fails, the entry records the problem, which is
    /// logged once.
    async fn reload_entry(&self, entries: &mut [RegistryEntry], index: usize) {
        let location = entries[index].file.location.clone();
        let Ok(read) = spawn_blocking(move || watched::read(location)).await else {
            return;
        };
        let (stamps, outcome) = match read {
            Ok(reading) => (
                reading.stamps.clone(),
                self.replace(entries, index, reading).await,
            ),
            Err(failed) => (failed.stamps, Err(failed.error)),
        };

        entries[index].note_reload(stamps, outcome);
    }

    /// Replaces a running world. Everything that can reject the new version is done before the first change.
    async fn replace(
        &self,
        entries: &mut [RegistryEntry],
        index: usize,
        reading: WorldReading,
    ) -> anyhow::Result<()> {
        let running = &entries[index];
        if reading.text == running.file.text
            && reading.stamps.has_same_named_files(&running.running_stamps)
        {
            return Ok(());
        }

        let file = self.admit_successor(&reading, running, entries)?;

        let files = std::slice::from_ref(&file);
        let (entry, world) = self.prepare(reading, file.clone()).await?;
        // This only checks that the models can be built.
        runtime::travel_models(files, self.options.models.models())?;
        let next_runtime = self.runtime_of(world.clone())?;

        // From here on, the running world is changed.
        let before = self
            .worlds()
            .get(&world.name)
            .unwrap_or_else(|| world.clone());
        if before.retention != world.retention {
            self.record_retention(files).await;
        }

        self.runner()
            .note_departures(&before, &world, former_recipients(&before, &world));
        self.runner().process.recast(next_runtime);
        entries[index] = entry;
        self.record_outline(&mut entries[index]).await;
        tracing::info!(world.name = %world.name, "the world's file has changed, and the new version runs");
        if before.access != world.access {
            strangers::warn(files, &self.options.models.current().config);
        }

        if let Err(error) = self.clean_up_after(&before, &world).await {
            tracing::warn!(world.name = %world.name, error = format!("{error:#}"),
                "conversations of the world's earlier version may stay open until they time out");
        }
        if let Err(error) = self.renew_travel_models() {
            tracing::warn!(world.name = %world.name, error = format!("{error:#}"),
                "travel is still decided by the models of the world's earlier version");
        }
        Ok(())
    }

    /// Applies this server's settings to the world in `reading`, and checks that it can take the place of `running`,
    /// which is one of the `entries`.
    fn admit_successor(
        &self,
        reading: &WorldReading,
        running: &RegistryEntry,
        entries: &[RegistryEntry],
    ) -> anyhow::Result<Arc<World>> {
        let file = self.admit(reading)?;
        admission::check_replaces(&file, running.catalogue.file())
            .map_err(|fixed| anyhow!("{fixed}: undo that change, or restart the server"))?;
        admission::check_startable(&file)?;
        check_new_inboxes(&file, entries)?;
        Ok(file)
    }
}

impl RegistryEntry {
    /// Records the `outcome` of reloading the files that had these `stamps`.
    fn note_reload(&mut self, stamps: watched::FileStamps, outcome: anyhow::Result<()>) {
        let error = outcome.err();
        // If the store or the bus is away, the same files are tried again at the next check.
        let cause = error
            .as_ref()
            .and_then(anyhow::Error::downcast_ref::<PortError>);
        if !cause.is_some_and(PortError::is_retryable) {
            self.seen_stamps = stamps;
        }

        let problem = error.map(|error| format!("{error:#}"));
        if problem != self.file.problem
            && let Some(problem) = &problem
        {
            tracing::warn!(world.name = %self.name(),
                "the world's file has changed but can't be used, so its earlier version keeps running: {problem}");
        }
        self.file.problem = problem;
    }
}

/// The present stamps of the same files.
async fn current_stamps(stamps: &FileStamps) -> FileStamps {
    let copy = stamps.clone();
    spawn_blocking(move || copy.now())
        .await
        .unwrap_or_else(|_| stamps.clone())
}

/// Checks that a world takes no inbox of the other worlds, unless its running version does so already.
fn check_new_inboxes(world: &World, entries: &[RegistryEntry]) -> anyhow::Result<()> {
    let files = entries.iter().map(|entry| entry.catalogue.file());
    let running = files.clone().find(|file| file.name == world.name);
    let checked = admission::check_own_inboxes(world, files.clone());
    if checked.is_err()
        && running.is_some_and(|running| admission::check_own_inboxes(running, files).is_err())
    {
        return Ok(());
    }
    checked
}

/// The characters and places of the earlier version whose inboxes may still hold events that the new one refuses.
fn former_recipients(before: &World, world: &World) -> Vec<Slug> {
    let moved = before.cast.iter().filter(|who| {
        who.origin == Origin::World
            && world
                .character(&who.slug)
                .is_some_and(|current| world.inbox_of(current) != before.inbox_of(who))
    });
    let characters = departed(before, world)
        .filter(|who| who.origin != Origin::Registered)
        .chain(moved);

    let places = before.places.iter().filter(|place| {
        world
            .place(&place.slug)
            .is_none_or(|current| world.inbox_of_place(current) != before.inbox_of_place(place))
    });
    characters
        .map(|who| who.slug.clone())
        .chain(places.map(|place| place.slug.clone()))
        .collect()
}
