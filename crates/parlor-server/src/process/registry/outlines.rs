//! Keeps the store's outline of each world file up to date, and keeps a world away from another's data.

use super::{RegistryEntry, WorldRegistry};
use anyhow::bail;
use parlor_ports::world_records::WorldOutline;
use parlor_world::World;
use parlor_world_files::identity;
use parlor_world_files::own::history_of_started;
use std::path::Path;
use std::sync::Arc;

impl WorldRegistry {
    /// Compares a world with its outline in the store. Returns the world with the times since which its characters have
    /// their names, and its new outline if that differs. A bundled world has none. Fails if the world would take over
    /// another's data, or if it would reveal a secret.
    pub(super) async fn recognise(
        &self,
        file: Arc<World>,
        text: &str,
    ) -> anyhow::Result<(Arc<World>, Option<WorldOutline>)> {
        if file.edition.file.is_none() {
            return Ok((file, None));
        }

        let stored = self.store().world_outline(&file.name).await?;
        if let Some(why) = identity::mistaken_identity(self.store(), &file, stored.as_ref()).await?
        {
            bail!(why);
        }

        let is_of_other_world =
            |outline: &WorldOutline| outline.uid.zip(file.uid).is_some_and(|(a, b)| a != b);
        let earlier = stored
            .filter(|outline| !is_of_other_world(outline))
            .unwrap_or_default();
        if let Some(why) = identity::revealed_secret(self.store(), &file, text, &earlier).await? {
            bail!(why);
        }
        self.move_history(&file, &earlier);
        self.report_stranded_talks(&file, &earlier).await;

        let outline = identity::outline_of(&file, &earlier, self.runner().clock().now());
        let file = identity::with_arrivals(file, &outline);
        Ok((file, (outline != earlier).then_some(outline)))
    }

    /// Logs the talks whose character has left the world's file. A failure is only logged, because the world can run
    /// without this report.
    async fn report_stranded_talks(&self, world: &World, earlier: &WorldOutline) {
        match identity::stranded_talks(self.store(), world, earlier).await {
            Ok(reports) => {
                for report in reports {
                    tracing::warn!(world.name = %world.name, "{report}");
                }
            }
            Err(error) => tracing::warn!(world.name = %world.name, %error,
                "it is not known whether any talks have lost their character"),
        }
    }

    /// Moves the earlier versions of a world's file if its path has changed, because the editor finds them by that
    /// path.
    fn move_history(&self, world: &World, earlier: &WorldOutline) {
        let (Some(old), Some(new)) = (&earlier.file, &world.edition.file) else {
            return;
        };
        let data_dir = &self.admission().settings.data_dir;
        let [from, to] =
            [old, new].map(|file| history_of_started(data_dir, &world.name, Path::new(file)));
        if from.is_dir()
            && !to.exists()
            && let Err(error) = parlor_os::files::rename(&from, &to)
        {
            tracing::warn!(world.name = %world.name, dir = %from.display(), %error,
                "the earlier versions of the world's file stay where the editor doesn't find them");
        }
    }

    /// Stores the outline of a version that has begun to run. A failure is only logged, so that a full disk doesn't
    /// keep a world from running.
    pub(super) async fn record_outline(&self, entry: &mut RegistryEntry) {
        if let Some(outline) = entry.unrecorded_outline.take()
            && let Err(error) = self.store().put_world_outline(entry.name(), &outline).await
        {
            tracing::warn!(world.name = %entry.name(), %error,
                "the store doesn't know this version of the world until it next starts or changes");
        }
    }
}
