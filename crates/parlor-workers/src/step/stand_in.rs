//! Standing in: a process that falls behind also speaks for characters of other processes, so that its chains need
//! not end at them (docs/decisions/the-step.md).

use super::StepRunner;
use parlor_model::{Character, Slug};
use parlor_ports::presence::{RoleReport, RoleStatus};

/// With this many unsettled deliveries a process is behind: the broker is then what conversations wait for.
const BEHIND_FROM: u64 = 256;
const ROLES_MAX: u32 = 1_000;

/// The processes that this one may stand in for.
#[derive(Default)]
pub(super) struct StandIns(Vec<RoleReport>);

impl StandIns {
    pub(super) fn has(&self, world: &Slug, character: &Character) -> bool {
        let mut processes = self.0.iter();
        processes.any(|process| process.acts_for(world, &character.slug))
    }
}

impl StepRunner {
    /// Nobody while this process keeps up. Otherwise the characters whose own process runs right now: one that was
    /// killed or stopped stays silent, and its inbox fills.
    pub(super) async fn stand_ins(&self, world: &Slug) -> StandIns {
        let is_behind = !self.outbox_is_the_durability()
            && !self.is_slow(world)
            && self.traffic.unsettled() >= BEHIND_FROM;
        if !is_behind {
            return StandIns::default();
        }
        // If the roles can't be read, every line takes the bus.
        let roles = self.store.roles(ROLES_MAX).await.unwrap_or_default();
        let now = self.clock.now();
        let running = roles.into_iter().filter(|role| {
            let is_named = role.report.role == "character" && !role.report.names.is_empty();
            is_named && role.status(now) == RoleStatus::Up
        });
        StandIns(running.map(|role| role.report).collect())
    }
}
