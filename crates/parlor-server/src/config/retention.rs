//! Builds the retention policy from the settings.

use super::Config;
use include_dir::File;
use parlor_model::Slug;
use parlor_model::retention::Retention;
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use parlor_workers::retention::RetentionPolicy;
use parlor_world_files::bundled::BUNDLED;

impl Config {
    /// The retention that a process with these settings asks for.
    pub(crate) async fn retention_policy(&self, store: &dyn Store) -> PortResult<RetentionPolicy> {
        let mut policy = RetentionPolicy {
            setting: self.settings.retention,
            talks: self
                .is_set("talk_retention")
                .then_some(self.settings.talk_retention),
            ..RetentionPolicy::default()
        };
        if store.predates_retention().await? {
            policy.came_by_upgrade = BUNDLED.files().filter_map(retention_of).collect();
        }
        Ok(policy)
    }
}

/// The name and retention of a bundled world. `None` if the file is not a world, or sets no
/// retention.
fn retention_of(file: &File<'_>) -> Option<(Slug, Retention)> {
    if file.path().extension()? != "toml" {
        return None;
    }
    let file: toml::Table = file.contents_utf8()?.parse().ok()?;
    let world = file.get("world")?;
    let name = Slug::new(world.get("name")?.as_str()?).ok()?;
    let retention = world.get("retention")?.as_str()?.parse().ok()?;
    Some((name, retention))
}
