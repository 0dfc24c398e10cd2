//! Lets a world's companions talk at the times of its schedule.

pub use crate::process::admission::producer;

use crate::process::admission::companion_rules;
use crate::process::model_slot::ModelSlot;
use crate::process::server::Server;
use crate::process::wiring;
use crate::topics;
use parlor_dialect::registry;
use parlor_runtime::ids::random_id;
use parlor_workers::companions::schedule::ScheduleRole;
use parlor_workers::companions::{CurrentAuthors, GenerationOptions};
use parlor_world::{TriggerStart, World};
use std::sync::Arc;

impl Server {
    /// Starts the service if the world's people have companions, and otherwise does nothing.
    pub(crate) fn start_schedule(&self, world: &Arc<World>) -> anyhow::Result<()> {
        let is_timed = world.trigger.start == TriggerStart::Cron;
        let Some(rules) = companion_rules(world)? else {
            return Ok(());
        };

        let parts = &self.parts;
        let authors = current_authors(world.clone(), parts.models.clone());
        let source = topics::source(&rules.pool, &world.about, authors.clone());
        let role = ScheduleRole {
            schedule: world.schedule.clone().filter(|_| is_timed),
            seed: wiring::seed_of(&parts.settings, world),
            holder: random_id(),
            source,
            work: GenerationOptions::with_lease(parts.settings.tuning.run_lease_seconds),
            producer: Arc::new(producer(world)?.with_authors(authors)),
            store: parts.store.clone(),
            clock: parts.clock.clone(),
            contact: parts.runner.process.contact.clone(),
        };

        self.lifecycle.helper(role.run(self.shutdown()));
        Ok(())
    }
}

fn current_authors(world: Arc<World>, models: Arc<ModelSlot>) -> CurrentAuthors {
    // This can't fail: the world's dialects were built from the same models, and would have failed first.
    Arc::new(move || registry::authors(&world, models.models().as_deref()).unwrap_or_default())
}
