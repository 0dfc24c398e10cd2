//! Allows one store per world on a broker: servers with different stores would take each other's messages.

use anyhow::bail;
use parlor_ports::PortResult;
use parlor_ports::bus::{Bus, Ownership, StoreIdentity};
use parlor_ports::store::Store;
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// How long a killed process may still appear to be connected.
const GONE_WITHIN: Duration = Duration::from_secs(12);
const CHECK_EVERY: Duration = Duration::from_millis(100);

/// Claims the worlds' resources on the bus for a store, which must already be migrated.
///
/// # Errors
/// Fails with a remedy if they belong to another store.
pub async fn claim(bus: &dyn Bus, store: &dyn Store, worlds: &[Arc<World>]) -> anyhow::Result<()> {
    if !bus.capabilities().is_shared {
        return Ok(());
    }

    let identity = store.identity().await?;
    let deadline = Instant::now() + GONE_WITHIN;
    for world in worlds {
        while is_taken(bus, world, &identity).await? {
            // Only a store that ends with its process waits: the owner may be this process's predecessor, which has
            // just ended.
            if !identity.is_ephemeral || Instant::now() >= deadline {
                bail!(refusal(world));
            }
            tokio::time::sleep(CHECK_EVERY).await;
        }
    }
    Ok(())
}

/// True if a server with another store takes the world's messages. Otherwise the world is claimed for `identity`.
async fn is_taken(bus: &dyn Bus, world: &World, identity: &StoreIdentity) -> PortResult<bool> {
    match bus.claim(&world.owner_mark(), identity).await? {
        Ownership::Ours => Ok(false),
        Ownership::Theirs => Ok(true),
        Ownership::Nobodys => has_consumers(bus, world).await,
        Ownership::Unknown(why) => {
            tracing::warn!(world.name = %world.name, why,
                "can't see whether a server with another store takes this world's messages");
            Ok(false)
        }
    }
}

fn refusal(world: &World) -> String {
    format!(
        "what '{0}' has on this broker belongs to another store, and two servers would take each other's \
         messages. Give this one names of its own with --bus-prefix (PARLOR_BUS_PREFIX), such as \
         --bus-prefix ann. ; or, if the other store is gone for good, take over with: parlor migrate \
         --take-over --world {0}",
        world.name
    )
}

/// Takes the worlds over from a store whose server is gone for good.
///
/// # Errors
/// Fails if a server is still consuming their inboxes.
pub async fn take_over(bus: &dyn Bus, worlds: &[Arc<World>]) -> anyhow::Result<()> {
    let deadline = Instant::now() + GONE_WITHIN;
    for world in worlds {
        while has_consumers(bus, world).await? {
            if Instant::now() >= deadline {
                bail!(
                    "a server still reads what '{}' has on this broker: stop it first, or give this one names \
                     of its own with --bus-prefix",
                    world.name
                );
            }
            tokio::time::sleep(CHECK_EVERY).await;
        }
        bus.disown(&world.owner_mark()).await?;
    }
    Ok(())
}

async fn has_consumers(bus: &dyn Bus, world: &World) -> PortResult<bool> {
    let names: Vec<_> = world
        .topology()
        .inboxes
        .into_iter()
        .map(|binding| binding.inbox)
        .collect();
    let inboxes = bus.inboxes(&names).await?;
    Ok(inboxes.iter().any(|inbox| inbox.consumers > 0))
}
