//! Declares the inboxes of a cast on the bus.
//!
//! Every process declares the inboxes of a world's characters. The inbox of a bot is different: the process that
//! hosts the bot creates it, and deletes it when the bot leaves. The other processes learn of both events late, so
//! they would bring back a deleted inbox if they declared it too.

use parlor_model::steps::topology::Topology;
use parlor_ports::PortResult;
use parlor_ports::bus::Bus;
use parlor_world::{Character, InboxKind, Origin, World};
use std::collections::HashSet;
use std::sync::Arc;

/// Declares everything that a world needs on the bus, except the inboxes that belong to its bots.
pub(super) async fn declare_world(bus: &dyn Bus, world: &World) -> PortResult<()> {
    let (bots, others) = split_off_bots(world, &world.cast);
    bus.declare(&world.topology_with_cast(&others)).await?;
    add_routes(bus, world, &bots).await
}

/// Prepares the bus for characters that have joined a running world.
pub(super) async fn declare_newcomers(
    bus: &dyn Bus,
    world: &World,
    newcomers: &[Arc<Character>],
) -> PortResult<()> {
    let (bots, others) = split_off_bots(world, newcomers);
    if !others.is_empty() {
        bus.declare(&world.topology_of_all(&others)).await?;
    }
    add_routes(bus, world, &bots).await
}

/// The inboxes of these characters, without the one in which the whole world's answers wait.
fn topology_of(world: &World, characters: &[Arc<Character>]) -> Topology {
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
fn split_off_bots(
    world: &World,
    cast: &[Arc<Character>],
) -> (Vec<Arc<Character>>, Vec<Arc<Character>>) {
    cast.iter().cloned().partition(|character| {
        let has_own_inbox =
            world.routing.inbox == InboxKind::Character || character.has_dedicated_inbox();
        character.origin == Origin::Registered && has_own_inbox
    })
}

/// Declares what a world needs on the bus. If the bus refuses that for the characters who joined its cast, the world
/// continues with the cast in its `file`.
pub(super) async fn declare(
    bus: &dyn Bus,
    world: &mut Arc<World>,
    file: &Arc<World>,
) -> anyhow::Result<()> {
    match declare_world(bus, world).await {
        Err(error) if !error.is_retryable() && !Arc::ptr_eq(world, file) => {
            tracing::warn!(world.name = %file.name, %error,
                "the catalogue's characters are left out of the cast: remove those that the bus refuses from the catalogue");
            bus.declare(&file.topology()).await?;
            *world = file.clone();
        }
        declared => declared?,
    }
    Ok(())
}

/// The characters of `world` that `other` lacks, or has with a different inbox.
///
/// Unchanged characters are recognized by their address in memory, because a cast may have a million bots.
pub(super) fn missing_from(other: &World, world: &World) -> Vec<Arc<Character>> {
    world
        .cast
        .iter()
        .filter(|character| {
            other.character(&character.slug).is_none_or(|counterpart| {
                !Arc::ptr_eq(counterpart, character)
                    && other.inbox_of(counterpart) != world.inbox_of(character)
            })
        })
        .cloned()
        .collect()
}

/// The inboxes that a world had `before` and no longer needs `now`.
pub(super) fn unused_inboxes(before: &World, now: &World) -> Vec<String> {
    let departed_bindings = topology_of(before, &missing_from(now, before)).inboxes;
    let departed_inboxes = departed_bindings.into_iter().map(|binding| binding.inbox);
    if now.routing.inbox == InboxKind::Character {
        return departed_inboxes.collect();
    }

    // A character that stays may share the inbox.
    let inboxes_in_use: HashSet<_> = now
        .topology()
        .inboxes
        .into_iter()
        .map(|binding| binding.inbox)
        .collect();
    departed_inboxes
        .filter(|inbox| !inboxes_in_use.contains(inbox))
        .collect()
}
