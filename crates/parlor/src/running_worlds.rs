//! Finds the worlds that a server runs, for commands that were given no `--world`.

use chrono::{DateTime, Utc};
use parlor_console::direct_client;
use parlor_model::Slug;
use parlor_ports::presence::{RoleRecord, RoleStatus};
use parlor_ports::store::Store;
use parlor_world::World;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

/// The world that `parlor up` starts when none is named.
pub(crate) const DEFAULT_WORLD: &str = "friends";
/// Maximum number of roles whose reports are read.
pub(crate) const ROLES_MAX: u32 = 10_000;
const GATEWAY_TIME_MAX: Duration = Duration::from_secs(3);

/// The worlds of a server.
#[derive(Default)]
pub(crate) struct RunningWorlds {
    pub(crate) loaded: Vec<Arc<World>>,
    /// The worlds whose files this process can't read, such as those in another container.
    pub(crate) unreadable: Vec<Slug>,
}

/// The names of worlds, each with its file if a role has reported one.
type WorldFiles = BTreeMap<Slug, Option<String>>;

impl RunningWorlds {
    /// Asks the roles' reports in the store, and then the gateway. The result is empty if no server runs. Errors of
    /// either source count as an empty answer, because the caller reports them when it uses that source itself.
    pub(crate) async fn find(
        store: Option<&dyn Store>,
        gateway: Option<&str>,
        now: DateTime<Utc>,
    ) -> Self {
        let mut files = WorldFiles::new();
        if let Some(store) = store {
            files = reported_worlds(store.roles(ROLES_MAX).await.unwrap_or_default(), now);
        }
        if let Some(url) = gateway {
            for name in fetch_served_worlds(url).await.unwrap_or_default() {
                files.entry(name).or_default();
            }
        }
        Self::load(files)
    }

    /// The worlds that have data in the store, for when no server runs.
    pub(crate) async fn stored(store: &dyn Store) -> Self {
        let names = store.worlds().await.unwrap_or_default();
        Self::load(names.into_iter().map(|name| (name, None)).collect())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.loaded.is_empty() && self.unreadable.is_empty()
    }

    fn load(files: WorldFiles) -> Self {
        let mut worlds = Self::default();
        for (name, file) in files {
            // A file may have the name of a bundled world, so a reported file never falls back to that world.
            let world = match file {
                Some(file) => parlor_world_files::load(&file),
                None => parlor_world_files::load_bundled(name.as_str())
                    .or_else(|_| parlor_world_files::load(&format!("{name}.toml"))),
            };
            match world {
                Ok(world) if world.name == name => worlds.loaded.push(world),
                _ => worlds.unreadable.push(name),
            }
        }
        worlds
    }
}

/// The worlds of the roles that are alive. If none is, those of the roles that stopped reporting a short while ago.
fn reported_worlds(mut records: Vec<RoleRecord>, now: DateTime<Utc>) -> WorldFiles {
    let is_alive = |record: &RoleRecord| record.status(now) == RoleStatus::Up;
    if records.iter().any(is_alive) {
        records.retain(is_alive);
    }

    let mut files = WorldFiles::new();
    for mut report in records.into_iter().map(|record| record.report) {
        for name in report.worlds {
            let file = report.world_files.remove(&name);
            let known_file = files.entry(name).or_default();
            // A role that reports no file doesn't erase the file that another role has reported.
            *known_file = file.or(known_file.take());
        }
    }
    files
}

async fn fetch_served_worlds(url: &str) -> anyhow::Result<Vec<Slug>> {
    #[derive(Deserialize)]
    struct Listing {
        items: Vec<ListedWorld>,
    }
    #[derive(Deserialize)]
    struct ListedWorld {
        name: Slug,
    }

    let address = format!("{}/api/worlds", url.trim_end_matches('/'));
    let response = direct_client(GATEWAY_TIME_MAX)?.get(address).send().await?;
    let listing: Listing = response.error_for_status()?.json().await?;
    Ok(listing.items.into_iter().map(|world| world.name).collect())
}
