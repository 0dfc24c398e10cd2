//! Announces a process to the others.

use crate::ids::random_id;
use crate::server::lifecycle::Lifecycle;
use chrono::{DateTime, Utc};
use parlor_model::{Slug, World};
use parlor_ports::presence::RoleReport;
use parlor_workers::{PresenceOptions, PresenceRole, StepRunner};
use std::sync::Arc;
use uuid::Uuid;

/// The role whose `names` are places rather than characters.
const PLACE: &str = "place";

/// Worlds and characters of a process.
pub(crate) struct RoleScope<'a> {
    /// Worlds that it serves.
    pub(crate) worlds: &'a [Arc<World>],
    /// Names or slugs of the characters or places that it acts for. Empty means all, or nobody.
    pub(crate) names: &'a [String],
}

/// Announces this process until shutdown. `place` is a supervisor's id for it, and `deliveries` is where it receives
/// updates from others.
pub(crate) fn announce(
    lifecycle: &Lifecycle,
    runner: &Arc<StepRunner>,
    role: &str,
    cast: &RoleScope<'_>,
    place: Option<Uuid>,
    deliveries: Option<String>,
) {
    let report = RoleReport {
        pid: Some(std::process::id()),
        deliveries,
        ..report(role, cast, runner.clock().now())
    };
    let id = place.unwrap_or_else(random_id);
    let service = PresenceRole::new(PresenceOptions { id, report }, runner.clone());
    lifecycle.helper(service.run(lifecycle.shutdown.clone()));
}

pub(crate) fn host_name() -> String {
    let system = rustix::system::uname();
    system.nodename().to_string_lossy().into_owned()
}

/// The parts of a role's report that are known before it has a process.
pub(crate) fn report(role: &str, cast: &RoleScope<'_>, now: DateTime<Utc>) -> RoleReport {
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
