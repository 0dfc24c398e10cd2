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
pub fn report(role: &str, scope: &RoleScope<'_>, now: DateTime<Utc>) -> RoleReport {
    RoleReport {
        role: role.to_owned(),
        worlds: scope
            .worlds
            .iter()
            .map(|world| world.name.clone())
            .collect(),
        names: scope
            .names
            .iter()
            .filter_map(|name| find_slug(role, scope, name))
            .collect(),
        host: host_name(),
        started_at: now,
        ..RoleReport::default()
    }
}

/// The slug of the place or the character that a role was started for.
fn find_slug(role: &str, scope: &RoleScope<'_>, name: &str) -> Option<Slug> {
    scope.worlds.iter().find_map(|world| {
        if role == PLACE {
            world.find_place(name).map(|place| place.slug.clone())
        } else {
            world
                .find_character(name)
                .map(|character| character.slug.clone())
        }
    })
}
