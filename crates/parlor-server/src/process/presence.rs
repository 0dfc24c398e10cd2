//! What a process tells the others about itself.

use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_os::process::host_name;
use parlor_ports::presence::RoleReport;
use parlor_world::World;
use std::sync::Arc;

/// The role whose `names` are places rather than characters.
const PLACE: &str = "place";

/// Worlds and characters of a process.
pub struct RoleScope<'a> {
    /// Worlds that it serves.
    pub worlds: &'a [Arc<World>],
    /// Names or slugs of the characters or places that it acts for. Empty means all, or nobody.
    pub names: &'a [String],
}

/// The parts of a role's report that are known before it has a process.
pub fn report(role: &str, cast: &RoleScope<'_>, now: DateTime<Utc>) -> RoleReport {
    let slug = |name: &String| -> Option<Slug> {
        let mut worlds = cast.worlds.iter();
        if role == PLACE {
            let found = worlds.find_map(|world| world.find_place(name));
            return found.map(|place| place.slug.clone());
        }
        let found = worlds.find_map(|world| world.find(name));
        found.map(|character| character.slug.clone())
    };
    RoleReport {
        role: role.to_owned(),
        worlds: cast.worlds.iter().map(|world| world.name.clone()).collect(),
        names: cast.names.iter().filter_map(slug).collect(),
        host: host_name(),
        started_at: now,
        ..RoleReport::default()
    }
}
