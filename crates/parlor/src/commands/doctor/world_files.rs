//! Checks that the worlds in the store have their files.

use super::Finding;
use crate::running_worlds::RunningWorlds;
use chrono::{DateTime, Utc};
use parlor_ports::store::Store;
use parlor_ports::world_records::WorldStakes;
use parlor_world::World;
use parlor_world_files::whereabouts::MissingWorld;
use std::path::Path;
use std::sync::Arc;

const CHECK: &str = "files";

/// Names each world whose file is missing, unless it is among the `examined` ones. The check fails if people have something
/// in such a world, unless the gateway serves it and may have its file on another machine.
pub(super) async fn findings(
    store: &dyn Store,
    data_dir: &Path,
    examined: &[Arc<World>],
    url: &str,
    now: DateTime<Utc>,
) -> Vec<Finding> {
    let mut missing = match MissingWorld::all(store, data_dir).await {
        Ok(missing) if missing.is_empty() => return Vec::new(),
        Ok(missing) => missing,
        Err(error) => {
            return vec![Finding::undecided(
                CHECK,
                "which worlds the store needs",
                error,
            )];
        }
    };

    let running = RunningWorlds::find(None, Some(url), now).await;
    missing.retain(|world| examined.iter().all(|other| other.name != world.name));
    missing
        .iter()
        .map(|world| finding(world, &running, data_dir))
        .collect()
}

fn finding(world: &MissingWorld, running: &RunningWorlds, data_dir: &Path) -> Finding {
    let is_running = running.unreadable.contains(&world.name)
        || running.loaded.iter().any(|other| other.name == world.name);
    if is_running && !was_on_this_machine(world, data_dir) {
        Finding::good(
            CHECK,
            format!(
                "{}; it runs, so its server may have the file elsewhere",
                world.problem()
            ),
        )
    } else if world.past.stakes == WorldStakes::default() {
        // People have nothing in this world, so they lose nothing without its file.
        Finding::good(CHECK, world.problem())
    } else {
        Finding::bad(CHECK, world.problem(), world.remedy())
    }
}

/// True if the world's file was last in this data directory, or in a directory that exists here.
fn was_on_this_machine(world: &MissingWorld, data_dir: &Path) -> bool {
    world
        .last_file
        .as_deref()
        .map(Path::new)
        .is_some_and(|file| {
            file.parent().is_some_and(Path::is_dir)
                || std::path::absolute(data_dir).is_ok_and(|dir| file.starts_with(dir))
        })
}
