//! Lets a world's companions talk at the times of its schedule.

use crate::config::Settings;
use crate::ids::random_id;
use crate::server::lifecycle::Lifecycle;
use crate::server::wiring::{self, Authors};
use crate::topics;
use parlor_dialect::registry;
use parlor_engine::companions::CompanionRules;
use parlor_model::world::TriggerStart;
use parlor_model::{Clock, Slug, World};
use parlor_ports::store::Store;
use parlor_workers::companions::schedule::{ScheduleOptions, ScheduleRole};
use parlor_workers::companions::{GenerationOptions, Producer};
use std::collections::HashMap;
use std::sync::Arc;

/// Starts the service if the world's people have companions, and otherwise does nothing.
///
/// # Errors
/// Fails if a character has no template dialect, or the world has a schedule but no companions.
pub(crate) fn start(
    lifecycle: &Lifecycle,
    world: &Arc<World>,
    settings: &Settings,
    (store, clock): (&Arc<dyn Store>, &Arc<dyn Clock>),
    authors: &HashMap<Slug, Authors>,
) -> anyhow::Result<()> {
    let is_timed = world.trigger.start == TriggerStart::Cron;
    let Some(rules) = CompanionRules::of(world)? else {
        if is_timed {
            anyhow::bail!(
                "world '{}' starts by [schedule], which lets companions talk: add \
                 [mechanics.group], or set [trigger] start to \"http\" or \"always\"",
                world.name
            );
        }
        return Ok(());
    };
    let authors = authors.get(&world.name).cloned().unwrap_or_default();
    let source = topics::source(&rules.pool, &world.about, &authors);
    let options = ScheduleOptions {
        schedule: world.schedule.clone().filter(|_| is_timed),
        seed: wiring::seed_of(settings, world),
        holder: random_id(),
        source,
        work: GenerationOptions::default(),
    };
    let producer = Arc::new(producer(world)?.with_authors(authors));
    let role = ScheduleRole::new(options, producer, store.clone(), clock.clone());
    lifecycle.helper(role.run(lifecycle.shutdown.clone()));
    Ok(())
}

/// The producer that decides a world's conversations and puts them into words.
///
/// # Errors
/// Fails if the world has no companions, or a character has no template dialect.
pub(crate) fn producer(world: &Arc<World>) -> anyhow::Result<Producer> {
    let books = registry::phrasing(world)?;
    Ok(Producer::new(Arc::clone(world), &books)?)
}
