//! Gives the running worlds people's own characters, and runs a placeholder for each of their homes that is not open.

use super::WorldRegistry;
use crate::process::catalogue::{CastVersions, CatalogueState};
use crate::process::placeholders::ClosedFile;
use crate::process::stored_cards::OwnedCastReader;
use crate::process::{models, runtime};
use parlor_engine::Engine;
use parlor_model::Slug;
use parlor_model::process::cached::DataCache;
use parlor_runtime::WorldRuntime;
use parlor_world::{World, WorldEdition, WorldStanding};
use std::sync::Arc;
use std::time::Duration;

/// What a process that serves people knows of their characters.
pub(super) struct PeopleState {
    reader: OwnedCastReader,
    /// The cast of the built-in home, once that runs.
    built_in: Option<CatalogueState>,
}

impl PeopleState {
    pub(super) fn new(cache: &DataCache) -> Self {
        Self {
            reader: OwnedCastReader::new(cache),
            built_in: None,
        }
    }
}

impl WorldRegistry {
    /// Reads the changes to people's characters, and passes them on. The caller holds the entries.
    pub(super) async fn follow_people(&self, versions: &CastVersions) -> anyhow::Result<()> {
        if !self.options.serves_people {
            return Ok(());
        }
        let mut people = self.people.lock().await;
        let PeopleState { reader, built_in } = &mut *people;

        reader.follow(self.store(), &versions.catalogues).await?;
        if reader.has_changed {
            *self.owned.lock() = reader.cast.clone();
            self.share_owned()?;
            reader.has_changed = false;
        }

        self.follow_built_in(built_in, versions).await?;
        for home in reader.homes() {
            if self.worlds().get(home).is_none() {
                self.run_placeholder(home).await?;
            }
        }
        Ok(())
    }

    /// Stops running a world, and leaves a placeholder if people's characters are at home in it. The caller holds the
    /// entries.
    pub(super) async fn withdraw(&self, name: &Slug) {
        let is_home = self
            .people
            .lock()
            .await
            .reader
            .homes()
            .any(|home| home == name);
        // If this fails, the next check for changes tries again.
        if !is_home || self.run_placeholder(name).await.is_err() {
            self.runner().process.remove_world(name);
        }
    }

    /// Replaces the worlds for chats by copies with the current characters. Their dialects depend only on their casts.
    fn share_owned(&self) -> anyhow::Result<()> {
        let owned = self.owned.lock().clone();
        for world in self.worlds().with_placeholders() {
            if world.has_chat()
                && let Some(before) = self.runner().runtime(&world.name)
            {
                let engine = &before.engine;
                self.runner().process.recast(WorldRuntime {
                    engine: Engine::new(world.with_owned(&owned), engine.seed(), engine.pace())?,
                    dialects: before.dialects.clone(),
                });
            }
        }
        Ok(())
    }

    /// Starts the built-in home if it doesn't run yet, and applies the changes to its cast.
    async fn follow_built_in(
        &self,
        built_in: &mut Option<CatalogueState>,
        versions: &CastVersions,
    ) -> anyhow::Result<()> {
        let catalogue = match built_in {
            Some(catalogue) => catalogue,
            None => {
                let file = parlor_world_files::load_built_in_home()?;
                let is_bundled = true;
                let file = self.admit_placeholder(file, is_bundled, WorldStanding::BuiltIn)?;
                if self.worlds().get_open(&file.name).is_some() {
                    // An operator's world of the same name serves in its place.
                    return Ok(());
                }
                self.runner()
                    .process
                    .add_world(self.runtime_of(file.clone())?);
                built_in.insert(CatalogueState::new(file, &self.runner().process.data_cache))
            }
        };

        let now = self.runner().clock().now();
        if let Some(world) = catalogue.follow(self.store(), versions, now).await? {
            self.runner().process.recast(self.runtime_of(world)?);
        }
        Ok(())
    }

    async fn run_placeholder(&self, name: &Slug) -> anyhow::Result<()> {
        let file = ClosedFile::find(&self.admission().settings, self.store(), name).await?;
        let is_gone = matches!(file, ClosedFile::Gone);
        self.worlds().note_openable(name.clone(), !is_gone);

        let is_bundled = !matches!(file, ClosedFile::Written(_));
        let world =
            self.admit_placeholder(file.placeholder(name)?, is_bundled, WorldStanding::Closed)?;
        self.runner().process.add_world(self.runtime_of(world)?);
        Ok(())
    }

    fn admit_placeholder(
        &self,
        world: World,
        is_bundled: bool,
        standing: WorldStanding,
    ) -> anyhow::Result<Arc<World>> {
        let mut world = self.admission().admit(Arc::new(world), is_bundled)?;
        world.edition = WorldEdition {
            number: self.next_edition(),
            file: None,
            standing,
        };
        Ok(Arc::new(world))
    }

    /// Builds a placeholder's runtime. If its model can't be used, it is scripted: nobody has asked for the
    /// placeholder, so it must not stop the server.
    pub(super) fn placeholder_runtime(
        &self,
        world: Arc<World>,
        seed: u64,
    ) -> anyhow::Result<WorldRuntime> {
        let slot = &self.options.models;
        let built = models::check_prices(std::slice::from_ref(&world), &slot.current().config)
            .and_then(|()| runtime::runtime(world.clone(), seed, Duration::ZERO, slot.models()));

        built.or_else(|error| {
            tracing::warn!(world.name = %world.name, error = format!("{error:#}"),
                "people's characters in this world have no language model");
            runtime::runtime(world, seed, Duration::ZERO, None)
        })
    }
}
