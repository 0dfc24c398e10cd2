//! Covering. A process that falls behind also speaks for the characters of other processes, so that its chains do not
//! have to stop at those characters (docs/decisions/the-step.md).

use super::StepRunner;
use parlor_model::Slug;
use parlor_model::conversations::pace::Pace;
use parlor_ports::presence::{RoleReport, RoleStatus};
use parlor_ports::store::SceneRecord;
use parlor_world::Character;

/// A process with at least this many unsettled deliveries is behind, and its conversations are waiting for the broker.
const BEHIND_THRESHOLD: u64 = 256;
const ROLES_MAX: u32 = 1_000;

/// The processes that this one may cover for.
#[derive(Default)]
pub(super) struct CoveredRoles(Vec<RoleReport>);

impl CoveredRoles {
    pub(super) fn has(&self, world: &Slug, character: &Character) -> bool {
        self.0
            .iter()
            .any(|process| process.acts_for(world, &character.slug))
    }
}

impl StepRunner {
    /// Returns the processes to cover for in the batch to which `scene` belongs: none, unless this process is behind.
    /// Only running processes are covered. The characters of a killed or stopped process stay silent, and their
    /// inboxes fill up.
    pub(super) async fn covered_roles(&self, scene: &SceneRecord) -> CoveredRoles {
        let world = &scene.conversation.world;
        let is_quick = self.process.running(world).is_some_and(|running| {
            let own_pace = running.runtime.engine.pace();
            scene.pace.map_or(own_pace, Pace::duration).is_zero() && !running.is_slow
        });
        // Other processes can have characters only on a durable bus, and only if this one lacks some of the cast.
        let has_others = !self.outbox_is_the_durability() && !self.local_cast.has_all(world);
        if !is_quick || !has_others || self.traffic.unsettled() < BEHIND_THRESHOLD {
            return CoveredRoles::default();
        }

        // If the roles can't be read, nobody is covered.
        let roles = self.store().roles(ROLES_MAX).await.unwrap_or_default();
        let now = self.clock().now();
        let running = roles.into_iter().filter(|role| {
            let is_named = role.report.role == "character" && !role.report.names.is_empty();
            is_named && role.status(now) == RoleStatus::Up
        });
        CoveredRoles(running.map(|role| role.report).collect())
    }
}
