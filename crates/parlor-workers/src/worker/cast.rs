//! The cast role: acts for a whole cast, also for those who join it while the role runs.

use crate::relay::RelayHandle;
use crate::step::StepRunner;
use crate::worker::character::{CharacterOptions, CharacterRole, Concurrency, Handling};
use parlor_model::world::InboxKind;
use parlor_model::{Character, Origin, Slug, World};
use parlor_ports::PortError;
use parlor_ports::bus::Bus;
use std::collections::HashSet;
use std::sync::Arc;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// Which members of a cast to act for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CastFilter {
    /// Everyone except those who register themselves; their own host acts for them.
    All,
    /// Those who are not in the world's file.
    Newcomers,
}

pub struct CastOptions {
    /// The world, which the runner must have.
    pub world: Slug,
    pub whom: CastFilter,
    /// The concurrency limits for each group of characters that joined together.
    pub load: Concurrency,
}

/// The service: a [`CharacterRole`] for those who are there at first, and one for each group that
/// joins.
pub struct CastRole {
    world: Slug,
    whom: CastFilter,
    factory: RoleFactory,
}

impl CastRole {
    pub fn new(
        options: CastOptions,
        runner: Arc<StepRunner>,
        bus: Arc<dyn Bus>,
        relay: RelayHandle,
    ) -> Self {
        let CastOptions { world, whom, load } = options;
        let factory = RoleFactory {
            runner,
            bus,
            relay,
            load,
            handling: Handling::default(),
        };
        Self {
            world,
            whom,
            factory,
        }
    }

    /// Runs until cancelled, finishing the batches in flight first.
    ///
    /// # Errors
    /// Fails if the bus permanently refuses a subscription.
    pub async fn run(self, cancel: CancellationToken) -> Result<(), PortError> {
        let cancel = cancel.child_token();
        let mut changes = self.factory.runner.worlds().changes();
        if self.whom == CastFilter::All {
            self.factory.runner.local_cast().add_all(&self.world);
        }
        let mut served = HashSet::new();
        let mut roles = JoinSet::new();
        let ended = loop {
            changes.borrow_and_update();
            if let Some(role) = self.role_for_newcomers(&mut served) {
                roles.spawn(role.run(cancel.clone()));
            }
            tokio::select! {
                () = cancel.cancelled() => break Ok(()),
                // The runner, which announces the changes, lives as long as this role.
                _ = changes.changed() => {}
                Some(ended) = roles.join_next() => match ended {
                    Ok(Ok(())) => {}
                    Ok(Err(error)) => break Err(error),
                    Err(error) => break Err(PortError::terminal("can't act for a cast", error)),
                },
            }
        };
        cancel.cancel();
        while roles.join_next().await.is_some() {}
        ended
    }

    /// A role for the inboxes that nobody serves yet, if there are any.
    fn role_for_newcomers(&self, served: &mut HashSet<String>) -> Option<CharacterRole> {
        let world = self.factory.runner.worlds().get(&self.world)?;
        let mut inboxes = inboxes(&world, self.whom);
        inboxes.retain(|inbox| !served.contains(inbox));
        if inboxes.is_empty() {
            return None;
        }
        served.extend(inboxes.iter().cloned());
        Some(self.factory.role(world, inboxes))
    }
}

/// Makes roles for the character inboxes of a world, as they appear.
#[derive(Clone)]
pub(crate) struct RoleFactory {
    pub(crate) runner: Arc<StepRunner>,
    pub(crate) bus: Arc<dyn Bus>,
    pub(crate) relay: RelayHandle,
    pub(crate) load: Concurrency,
    pub(crate) handling: Handling,
}

impl RoleFactory {
    pub(crate) fn role(&self, world: Arc<World>, inboxes: Vec<String>) -> CharacterRole {
        let options = CharacterOptions {
            group: group_of(&world),
            world,
            inboxes,
            load: self.load,
            handling: self.handling,
        };
        let (runner, bus) = (self.runner.clone(), self.bus.clone());
        CharacterRole::new(options, runner, bus, self.relay.clone())
    }
}

/// The consumer group for a world's character inboxes, whether they are consumed together or separately. On Kafka a
/// group with another name would receive all messages again.
pub fn group_of(world: &World) -> String {
    world.topology_of_all(&[]).cast_group
}

/// The inboxes of a cast, each once, in the order of the cast.
fn inboxes(world: &World, whom: CastFilter) -> Vec<String> {
    if world.routing.inbox == InboxKind::Place {
        // Their messages go to their places, which have their own roles.
        return Vec::new();
    }
    let mut seen = HashSet::new();
    let cast = world.cast.iter();
    let wanted = |character: &&Arc<Character>| match character.origin {
        Origin::World => whom == CastFilter::All,
        Origin::Catalogue => true,
        Origin::Registered => false,
    };
    cast.filter(wanted)
        .map(|character| world.inbox_of(character))
        .filter(|inbox| seen.insert(inbox.clone()))
        .collect()
}
