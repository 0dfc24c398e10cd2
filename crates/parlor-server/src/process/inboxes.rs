//! Declares the inboxes of a cast on the bus.
//!
//! Every process declares the inboxes of a world's characters. The inbox of a bot is different: the process that
//! hosts the bot creates it, and deletes it when the bot leaves. The other processes learn of both events late, so
//! they would bring back a deleted inbox if they declared it too.

use parlor_model::world::{InboxKind, Topology};
use parlor_model::{Character, Origin, World};
use parlor_ports::PortResult;
use parlor_ports::bus::Bus;
use std::sync::Arc;

/// Declares everything that a world needs on the bus, except the inboxes that belong to its bots.
pub(super) async fn declare_world(bus: &dyn Bus, world: &World) -> PortResult<()> {
    let (bots, others) = split(world, &world.cast);
    bus.declare(&world.topology_of_those(&others)).await?;
    add_routes(bus, world, &bots).await
}

/// Prepares the bus for characters that have joined a running world.
pub(super) async fn declare_newcomers(
    bus: &dyn Bus,
    world: &World,
    newcomers: &[Arc<Character>],
) -> PortResult<()> {
    let (bots, others) = split(world, newcomers);
    if !others.is_empty() {
        bus.declare(&world.topology_of_all(&others)).await?;
    }
    add_routes(bus, world, &bots).await
}

/// The inboxes of these characters, without the one in which the whole world's answers wait.
pub(super) fn topology_of(world: &World, characters: &[Arc<Character>]) -> Topology {
    let mut topology = world.topology_of_all(characters);
    let answers = world.routing.answers.as_ref();
    topology
        .inboxes
        .retain(|binding| Some(&binding.inbox) != answers);
    topology
}

async fn add_routes(bus: &dyn Bus, world: &World, bots: &[Arc<Character>]) -> PortResult<()> {
    if bots.is_empty() {
        return Ok(());
    }
    bus.add_routes(&topology_of(world, bots)).await
}

/// Separates the bots that have an inbox of their own from the rest of `cast`.
fn split(world: &World, cast: &[Arc<Character>]) -> (Vec<Arc<Character>>, Vec<Arc<Character>>) {
    cast.iter().cloned().partition(|character| {
        let has_own_inbox =
            world.routing.inbox == InboxKind::Character || character.inbox.is_some();
        character.origin == Origin::Registered && has_own_inbox
    })
}
