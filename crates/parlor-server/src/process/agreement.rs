//! Keeps a process from joining roles that run a world under other names on the bus. Neither side would get the other's
//! messages.

use anyhow::bail;
use parlor_model::Clock;
use parlor_ports::presence::{BEAT_EVERY, RoleRecord, RoleStatus};
use parlor_ports::store::Store;
use parlor_world::World;
use std::collections::HashMap;
use std::sync::Arc;

const ROLES_MAX: u32 = 10_000;

/// Fails if a running role has another routing for one of these worlds. A role that was killed seems to run for some
/// seconds, so this waits until such a role either reports again or counts as gone.
pub(super) async fn check_routing(
    store: &dyn Store,
    clock: &dyn Clock,
    worlds: &[Arc<World>],
) -> anyhow::Result<()> {
    // For each conflicting role, the time of its last report when this loop first saw it.
    let mut first_reports = HashMap::new();
    loop {
        let mut is_undecided = false;
        for role in store.roles(ROLES_MAX).await? {
            if !matches!(role.status(clock.now()), RoleStatus::Up | RoleStatus::Late) {
                continue;
            }
            let Some(refusal) = worlds.iter().find_map(|world| refusal(&role, world)) else {
                continue;
            };
            let first_report = *first_reports.entry(role.id).or_insert(role.seen_at);
            // A role that has reported again is alive.
            if first_report != role.seen_at {
                bail!(refusal);
            }
            is_undecided = true;
        }

        if !is_undecided {
            return Ok(());
        }
        tokio::time::sleep(BEAT_EVERY).await;
    }
}

/// Why a process with this version of a world can't join this role, if it can't.
pub fn refusal(role: &RoleRecord, world: &World) -> Option<String> {
    let their_routing = role.report.routings.get(&world.name)?;
    let differences: Vec<_> = world
        .routing
        .comparable_values()
        .into_iter()
        .filter_map(|(key, ours)| {
            let theirs = their_routing.get(&key).filter(|theirs| **theirs != ours)?;
            Some(format!("{key} is '{theirs}' there and '{ours}' here"))
        })
        .collect();

    if differences.is_empty() {
        return None;
    }
    Some(format!(
        "the role {} on {} runs '{}' with another routing ({}): give this process the same [routing] and --bus-prefix. \
         To change them, wait until the queues are empty, stop all roles, and then start them again",
        role.report.role,
        role.report.host,
        world.name,
        differences.join("; ")
    ))
}
